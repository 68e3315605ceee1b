//! Follows a peer through its Ready loop, for the page's view of its inside.
//!
//! While the world listens, each machine keeps a summary of its last `Ready` that did more than
//! keep in touch, a list of the clients that wait, and what last changed each field. Nothing here
//! changes a run.

mod changes;
pub(crate) mod summary;

use std::collections::VecDeque;

use bytes::Bytes;
use raft_core::eraftpb::{Entry, HardState};
use raft_core::proto::raft_serverpb::RaftMessage;
use raft_core::{EntryId, StateRole, Tracer};
use raft_kv::{Accepted, Answer, DriverWork, Key, Peer, Token, WriteBatch, key_layout};
use raft_model::scenario::Moment;

use self::changes::{Changes, NUMBERS};
use super::client::token::attempt_of;

pub use self::changes::{Change, Effect, Field};
pub use self::summary::{
    Input, Marks, MessageSummary, Phase, Position, ReadySummary, Reply, SavedState, StateRecords,
};

/// The number of written keys that a summary keeps.
const KEYS_MAX: usize = 6;

/// An accepted request that has no reply yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WaitingClient {
    /// The id of the request.
    pub request: u64,
    /// The entry that must be applied first. None for a read, which has no entry.
    pub entry: Option<EntryId>,
    token: Token,
}

/// How well an input explains the next `Ready`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
enum Relevance {
    #[default]
    Routine,
    Heartbeat,
    Request,
    ChangedState,
}

/// What is known of one machine's loop. A crash leaves it as it was, until the next start.
#[derive(Clone, Debug, Default)]
pub struct ReadyLoop {
    /// The latest turn.
    pub last: ReadySummary,
    /// The clients that wait, oldest first.
    pub waiting: VecDeque<WaitingClient>,
    /// True if the peer led after its last input.
    pub leads: bool,
    region: u64,
    /// True until the peer has advanced past `last`.
    is_open: bool,
    /// The cause of the next `Ready`.
    input: (Relevance, Input),
    /// The hard state and the last index after the last input.
    state: (HardState, u64),
    /// The hard state at the last `Ready`.
    saved_state: HardState,
    /// The last serial number that was used, by a summary or by a `Ready` without one.
    serial: u64,
    changes: Changes,
}

impl ReadyLoop {
    /// The loop of a peer that starts from the state `saved` now. `old` is the machine's last loop.
    pub(crate) fn start(
        old: Option<&Self>,
        now: Moment,
        saved: StateRecords,
        region: u64,
        peer: Option<&Peer<impl Tracer>>,
    ) -> Self {
        let serial = old.map_or(0, |old| old.serial + 1);
        let last = ReadySummary {
            serial,
            previous: old.map(|old| old.last.serial),
            event: now.events,
            before: saved.clone(),
            after: saved,
            ..ReadySummary::default()
        };
        let (saved_state, changes) =
            (last.after.decode().hard, Changes::new(numbers_of(peer, 0), now));
        Self { last, region, saved_state, serial, changes, ..Self::default() }
    }

    /// What last changed `field` since the peer has started.
    pub fn last_change(&self, field: Field) -> Option<Change> {
        self.changes.latest(field)
    }

    pub(crate) fn set_now(&mut self, now: Moment) {
        self.changes.now = now;
    }

    /// Notes an input that `peer` has just handled.
    pub(crate) fn note_input(&mut self, input: Input, peer: Option<&Peer<impl Tracer>>) {
        let raft = peer.map(Peer::raft);
        let state =
            raft.map(|raft| (raft.hard_state(), raft.log().last_index())).unwrap_or_default();
        let relevance = match input {
            _ if state != self.state => Relevance::ChangedState,
            Input::Step(message) if message.is_heartbeat() => Relevance::Heartbeat,
            Input::Step(_) | Input::Propose(_) | Input::Campaign => Relevance::Request,
            Input::Start | Input::Tick | Input::Advance | Input::Refused(_) => Relevance::Routine,
        };
        // Without a write in progress, each input gets its own `Ready`.
        if !self.is_open || relevance >= self.input.0 {
            self.input = (relevance, input);
        }
        // Most inputs are ticks and heartbeats, which change none of the numbers.
        if relevance > Relevance::Heartbeat || input == Input::Advance {
            self.changes.note_numbers(numbers_of(peer, self.waiting.len()), input);
        }
        self.state = state;
        self.leads = raft.is_some_and(|raft| raft.role() == StateRole::Leader);
    }

    /// Notes what a peer has made of a request in this event, and returns that as an input.
    pub(crate) fn note_proposal(
        &mut self,
        token: Token,
        result: &raft_kv::Result<Accepted>,
        event: u64,
    ) -> Input {
        let (request, _) = attempt_of(token);
        let mut wait_for = |entry| self.waiting.push_back(WaitingClient { request, entry, token });
        match result {
            Ok(Accepted::Entry(id)) => wait_for(Some(*id)),
            Ok(Accepted::Read) => wait_for(None),
            Ok(Accepted::Answered) => {}
            Err(error) => {
                let input = Input::Refused(Reply::new(request, Some(&error.to_pb())));
                if !self.is_open {
                    self.last = self.next_summary(input, event);
                }
                return input;
            }
        }
        Input::Propose(request)
    }

    pub(crate) fn note_reply(&mut self, token: Token) {
        if let Some(at) = self.waiting.iter().position(|client| client.token == token) {
            self.waiting.remove(at);
            self.changes.note_waiting(self.waiting.len() as u64, self.last.input);
        }
    }

    fn next_summary(&mut self, input: Input, event: u64) -> ReadySummary {
        self.serial += 1;
        let (before, after) = (self.last.after.clone(), self.last.after.clone());
        ReadySummary {
            serial: self.serial,
            previous: Some(self.last.serial),
            event,
            input,
            before,
            after,
            ..ReadySummary::default()
        }
    }

    /// Notes a `Ready` that `peer` has just taken.
    pub(crate) fn note_ready(&mut self, work: &DriverWork, peer: Option<&Peer<impl Tracer>>) {
        let (_, input) = std::mem::take(&mut self.input);
        self.changes.note_ready(
            work.number,
            input,
            &[(Field::SoftState, work.soft_state.is_some())],
        );
        let summary =
            |it: &RaftMessage| MessageSummary::of(it, it.to_peer.map_or(0, |to| to.store_id));
        let (messages, writes) = (work.messages.iter().map(summary), !work.batches.is_empty());
        if !writes && work.answers.is_empty() && messages.clone().all(|it| it.is_routine()) {
            // Links name a `Ready` by its serial number, so all but heartbeats still use one.
            self.serial += u64::from(!messages.clone().all(|it| it.is_heartbeat()));
            return;
        }
        self.note_fields(work, peer, input);
        let (marks, event) = (marks_of(peer), self.changes.now.events);
        let indices = |entries: &[Entry]| Some(entries.first()?.index..=entries.last()?.index);
        let last = |entries: &[Entry]| entries.last().map(EntryId::of).or(work.installed);
        let advanced = Marks {
            stabled: last(&work.appended).map_or(marks.stabled, |id| id.index),
            applied: last(&work.applied).map_or(marks.applied, |id| id.index),
        };
        let reply = |answer: &Answer| {
            let error = answer.response.header.as_ref().and_then(|header| header.error.as_deref());
            Reply::new(attempt_of(answer.token).0, error)
        };
        let next = self.next_summary(input, event);
        self.last = ReadySummary {
            number: Some(work.number),
            has_soft_state: work.soft_state.is_some(),
            after: self.last.after.after(&work.batches, self.region),
            appended: indices(&work.appended),
            applied: indices(&work.applied),
            last_applied: work.applied.last().cloned(),
            snapshot: work.installed,
            keys: written_keys(&work.batches.kv),
            messages: messages.collect(),
            replies: work.answers.iter().map(reply).collect(),
            marks: [marks, advanced],
            writes,
            ..next
        };
        self.is_open = true;
    }

    fn note_fields(&mut self, work: &DriverWork, peer: Option<&Peer<impl Tracer>>, input: Input) {
        let hard = peer.map_or(self.saved_state, |peer| peer.raft().hard_state());
        let fields = [
            (Field::HardState, std::mem::replace(&mut self.saved_state, hard) != hard),
            (Field::Entries, !work.appended.is_empty()),
            (Field::CommittedEntries, !work.applied.is_empty()),
            (Field::Messages, !work.messages.is_empty()),
            (Field::Replies, !work.answers.is_empty()),
        ];
        self.changes.note_ready(work.number, input, &fields);
        // Applying a GC entry moves the first index.
        self.changes.note_numbers(numbers_of(peer, self.waiting.len()), input);
    }

    pub(crate) fn note_finished(&mut self, phase: Phase) {
        self.last.finished[phase as usize] |= self.is_open;
        if self.is_open && phase == Phase::Persist {
            let ReadySummary { number, input, before, after, .. } = &self.last;
            let [raft, kv] = before.differ_from(after);
            let fields = [(Field::RaftDb, raft || self.last.appended.is_some()), (Field::KvDb, kv)];
            self.changes.note_ready(number.unwrap_or(0), *input, &fields);
        }
    }

    /// Notes that so many more messages of the present `Ready` have left.
    pub(crate) fn note_sent(&mut self, count: usize) {
        if self.is_open {
            self.last.sent += count;
            self.last.finished[Phase::Send as usize] = self.last.sent == self.last.messages.len();
        }
    }

    /// Notes that `peer` has advanced. `before` are its marks before that.
    pub(crate) fn note_advance(&mut self, before: Marks, peer: Option<&Peer<impl Tracer>>) {
        self.note_input(Input::Advance, peer);
        self.note_finished(Phase::Advance);
        if std::mem::take(&mut self.is_open) && peer.is_some() {
            self.last.marks = [before, marks_of(peer)];
        }
    }

    pub(crate) fn note_stop(&mut self) {
        self.last.is_interrupted |= std::mem::take(&mut self.is_open);
    }
}

pub(crate) fn marks_of(peer: Option<&Peer<impl Tracer>>) -> Marks {
    let log = peer.map(|peer| peer.raft().log());
    log.map(|log| Marks { stabled: log.stabled(), applied: log.applied() }).unwrap_or_default()
}

/// The fields that are numbers, in the order of [`Field`].
fn numbers_of(peer: Option<&Peer<impl Tracer>>, waiting: usize) -> [u64; NUMBERS] {
    let Some(raft) = peer.map(Peer::raft) else { return [0; NUMBERS] };
    let (HardState { term, vote, commit }, log) = (raft.hard_state(), raft.log());
    let (first, last) = (log.first_index().unwrap_or(0), log.last_index());
    [term, vote, commit, first, last, log.stabled(), log.applied(), waiting as u64]
}

/// The first keys of users that a batch sets, each with its last value.
fn written_keys(batch: &WriteBatch) -> Vec<(Key, Bytes)> {
    let mut keys: Vec<(Key, Bytes)> = Vec::new();
    for (key, value) in batch.iter().filter(|(key, _)| key_layout::user_key(key).is_some()) {
        keys.retain(|(other, _)| other != key);
        if let Some(value) = value.filter(|_| keys.len() < KEYS_MAX) {
            keys.push((key.clone(), value.clone()));
        }
    }
    keys
}
