//! Compares each message with the states of its sender and its receiver. `wrong_message.rs` says
//! what becomes of the breaches.
//!
//! | who | reported even without an effect, as minor | reported only to explain a failure |
//! | --- | --- | --- |
//! | sender | `AppendEntries` or `InstallSnapshot` in a term that another peer leads; a wrong `lastLogTerm` or `prevLogTerm` | a wrong `lastLogIndex`, `leaderCommit` or `lastIncludedTerm` |
//! | any handler | acts on an older term, or on a newer one without adopting it | does not become a follower, or omits its term from the reply |
//! | `RequestVote` | votes for an older log | rejects without a reason; does not restart the timer |
//! | `AppendEntries` | appends after an entry of another term | acknowledges entries that it lacks; commits beyond the request |
//! | `InstallSnapshot` | installs a snapshot older than its own | drops entries that match the snapshot |
//! | caller | leads without a majority of votes | ignores a newer term in a reply |
//!
//! The middle column is reported on its own only by `peers` and for 6.824 labs, and for handlers
//! only if each reply identifies its request.

mod duties;
mod handlers;
mod replies;
mod report;
mod requests;
mod timers;

use raft_core::EntryId;
use raft_model::invariants::evidence::Evidence;

use self::duties::Duties;
use self::handlers::Handlers;
use self::replies::Replies;
pub(in crate::recording) use self::report::report;
use self::requests::Requests;
use self::timers::Timers;
use super::commits::Commits;
use super::{Change, EventAtPeer};
use crate::recording::wrong_message::{MessageRule, WrongMessage};
use crate::recording::{Action, Message, MessageType, RecordedLog, RecordedPeer, Recording, stage};

/// A rule, the two numbers that disagree, and the proof of a certain breach.
type Breach = (MessageRule, [u64; 2], Option<Evidence>);

/// A message from one peer to another.
#[derive(Clone, Copy)]
struct Sent<'a> {
    /// The position of its `Send`.
    line: usize,
    /// The number of its sender.
    from: u64,
    message: &'a Message,
    /// The position of the request that it answers, if the recording says so.
    request: Option<usize>,
}

impl<'a> Sent<'a> {
    fn at(recording: &'a Recording, line: usize) -> Option<Self> {
        let (from, _, message) = recording.events[line].action.sent()?;
        let request = recording.flights.all.get(recording.flights.begun_by(line).start)?.request;
        (from != message.to).then_some(Self { line, from, message, request })
    }

    /// The message whose arrival begins this event.
    fn arriving(recording: &'a Recording, event: u64) -> Option<Self> {
        let line = recording.lines_of(event).start;
        let Action::Receive { .. } = recording.events[line].action else { return None };
        Self::at(recording, recording.flights.all.get(recording.flights.ended_by(line))?.send)
    }

    /// None if the sender has left the field unset.
    fn term(self) -> Option<u64> {
        self.message.term.filter(|term| *term > 0)
    }

    /// The entry that a request names: the last of a log or a snapshot, or the one before its entries.
    fn entry(self) -> Option<EntryId> {
        Some(EntryId::new(self.message.log_term?, self.message.index.filter(|index| *index > 0)?))
    }

    fn is_of_leader(self) -> bool {
        use MessageType::{Append, Heartbeat, Snapshot};
        matches!(self.message.kind, Append | Heartbeat | Snapshot)
    }

    /// A pre-vote does not count: it changes no state.
    fn is_request(self) -> bool {
        self.is_of_leader() || self.message.kind == MessageType::Vote
    }

    fn is_grant(self) -> bool {
        self.message.kind == MessageType::VoteResponse && self.message.reject == Some(false)
    }

    fn is_reply(self) -> bool {
        use MessageType::{AppendResponse, HeartbeatResponse, SnapshotResponse, VoteResponse};
        matches!(
            self.message.kind,
            AppendResponse | HeartbeatResponse | SnapshotResponse | VoteResponse
        )
    }
}

/// The entry at an index. A snapshot ends with the committed one: its recorded term is a guess.
fn entry_at(log: &RecordedLog, index: u64, commits: &Commits) -> Option<EntryId> {
    match log.entry(index) {
        Some(entry) => Some(EntryId::new(entry.term, index)),
        None if index <= log.snapshot_index() => Some(commits.first_of(index)?.0),
        None => None,
    }
}

fn last_entry(log: &RecordedLog, commits: &Commits) -> Option<EntryId> {
    entry_at(log, log.last_index()?, commits)
}

/// The breaches of a recording, and the evidence that its fields mean what the paper's do.
#[derive(Default)]
pub(super) struct Breaches {
    all: Vec<WrongMessage>,
    /// The requests that carried their sender's term, less those that did not.
    fitting_terms: i64,
    /// The appends whose entries landed after their index, less those that landed elsewhere.
    fitting_indexes: i64,
}

impl Breaches {
    /// Adds a breach of the changing peer. The positions are those of the message's `Send`, of
    /// the breach's beginning, and of the event to quote.
    fn add(&mut self, change: &Change<'_>, [send, begin, line]: [usize; 3], breach: Breach) {
        let (rule, numbers, proof) = breach;
        let (id, moment) = (change.place.id, change.recording.moment_of(begin));
        self.all.push(WrongMessage { rule, id, moment, send, line, numbers, proof });
    }

    /// The breaches that rest on no guess, and on nothing that a student has yet to be taught.
    pub(super) fn trusted(mut self, recording: &Recording) -> Vec<WrongMessage> {
        use MessageRule::*;
        if recording.header.tasks {
            self.all.retain(|it| stage::is_reached(recording.header.stage, it.stage(recording)));
            self.all.sort_by_key(|it| it.moment);
            return self.all;
        }
        let is_exact = self.fitting_terms > 0
            && !recording.header.incomplete
            && recording.header.understood.is_none()
            && stage::is_reached(recording.header.stage, stage::REPAIR);
        self.all.retain(|it| match it.rule {
            WrongPrevLogTerm | WrongLeaderCommit | WrongSnapshotTerm | MismatchAccepted
            | EntriesNotStored | CommitBeyondRequest => is_exact && self.fitting_indexes > 0,
            _ => is_exact,
        });
        self.all
    }
}

/// What the rules remember about one cluster.
#[derive(Default)]
pub(super) struct Messages {
    requests: Requests,
    handlers: Handlers,
    replies: Replies,
    duties: Duties,
    timers: Timers,
}

impl Messages {
    /// Sees a peer before its change.
    pub(super) fn prepare(
        &mut self,
        recording: &Recording,
        place: EventAtPeer,
        peer: &RecordedPeer,
        commits: &Commits,
    ) {
        let Some(sent) = Sent::arriving(recording, place.event) else { return };
        if recording.header.tasks {
            self.duties.receive(recording, place, sent, (peer, commits));
        }
        match sent.message.kind {
            _ if sent.is_request() => self.handlers.begin(recording, place, sent, (peer, commits)),
            _ if sent.is_reply() => self.replies.receive(recording, place, sent, peer),
            MessageType::Other(_) if recording.header.tasks => self.handlers.disturb(place),
            _ => {}
        }
    }

    pub(super) fn check(&mut self, change: &Change<'_>, commits: &Commits, found: &mut Breaches) {
        let recording = change.recording;
        self.requests.follow(change, commits, found);
        self.handlers.follow(change, found);
        self.replies.follow(change, found);
        if recording.header.tasks {
            self.duties.follow(change, found);
        }
        if recording.header.tasks && recording.header.steady {
            self.timers.follow(change, found);
        }
        for sent in recording.lines_of(change.place.event).filter_map(|it| Sent::at(recording, it))
        {
            if sent.is_request() {
                self.requests.check(change, sent, commits, found);
                self.replies.check_request(change, sent, found);
            } else if sent.is_reply() {
                self.handlers.end(change, sent, commits, found);
            }
        }
    }
}
