//! The lines of a recording as values. Peers have the user's own numbers here.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use raft_core::StateRole;
use raft_model::scenario::Moment;
use strum::{EnumString, IntoStaticStr, VariantNames};

use super::client_action::ClientAction;
use super::message::Message;
use super::note::{Note, NoteKind};
use super::raftstore_rule::RaftstoreRule;

/// The first line of a recording.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Header {
    /// The numbers of the peers. Peers that occur only in the events are added to this list.
    pub peers: Vec<u64>,
    /// The name of the program or of the university course that the recording comes from.
    pub made_by: String,
    /// The name of the test; empty if the run was not a test.
    pub test: String,
    /// True if there is no clock, and times count steps of [`STEP_US`](super::STEP_US).
    pub steps: bool,
    /// True if the set of voters may differ from the set of peers. Majorities are then not checked.
    pub members_change: bool,
    /// True if lines of the run are missing. A gap among the applied entries then proves nothing.
    /// A damaged file keeps this mark when it is shared.
    pub incomplete: bool,
    /// The moment that the page shows first. The page writes it when the user shares a recording.
    pub open_at: Option<Moment>,
    /// The Go package that ran.
    pub package: String,
    /// True if the run has faults that no line shows, such as a fast clock.
    pub hidden_faults: bool,
    /// The stage that a Raft which is being written has reached.
    pub stage: Option<u64>,
    /// True if each sentence of the stages' tasks is binding, also where a breach does no harm.
    pub tasks: bool,
    /// True if no clock is fast or slow, and no disk is slow. Only then times prove anything.
    pub steady: bool,
    /// True if the Raft cannot replicate yet.
    pub elections_only: bool,
    /// The reason why only a safety violation counts in this run, such as an interruption.
    pub set_aside: Option<String>,
    /// The cause for which the recording was saved.
    pub cause: Option<String>,
    /// The position of that cause among the findings, if it is one.
    pub finding: Option<usize>,
    /// The region of TinyKV's raftstore that the recording shows.
    pub region: Option<u64>,
    /// The rules of the raftstore that its recorder has judged in the run.
    pub raftstore_rules: BTreeSet<RaftstoreRule>,
    /// True if the test has failed, and nothing ties that to this region.
    pub fails_elsewhere: bool,
    /// For a plain log: how many of its lines the patterns understood, and how many it has.
    pub understood: Option<[u64; 2]>,
    /// For a plain log: what was guessed while it was read, each with its first `file:number`.
    pub doubts: BTreeMap<String, String>,
    /// The texts of lines, by `file:number`.
    pub quotes: BTreeMap<String, String>,
}

impl Header {
    /// Returns true if the peers have reported the run themselves, by the peer protocol.
    pub(crate) fn is_of_driver(&self) -> bool {
        self.hidden_faults && self.understood.is_none()
    }
}

/// A place in the user's code or log, and its callers, the innermost first.
pub type Source = Arc<[Box<str>]>;

/// One line of a recording.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Event {
    /// The time in microseconds.
    pub at_us: u64,
    /// The content of the line.
    pub action: Action,
    /// The line of the user that did it.
    pub source: Option<Source>,
}

impl Event {
    /// An event without a source.
    pub fn new(at_us: u64, action: Action) -> Self {
        Self { at_us, action, source: None }
    }
}

/// The kinds of lines. `docs/recording.md` explains their fields.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Action {
    /// A peer starts, for the first time or after a crash.
    Start { peer: u64 },
    /// A peer stops. `error` is set if the peer stopped by itself, as in a panic.
    Crash { peer: u64, error: Option<String> },
    /// A peer's state has changed. The fields of `state` that are `None` were not reported.
    State { peer: u64, state: State },
    /// The peer's log after index `after` now consists of exactly `entries`.
    Log { peer: u64, after: u64, entries: Vec<Entry> },
    /// A snapshot replaces the log up to this index.
    Snapshot { peer: u64, index: u64, term: Option<u64> },
    /// The state machine gets an entry, or a snapshot up to this index.
    Apply { peer: u64, index: u64, command: Option<Arc<str>>, snapshot: bool },
    /// A client gives the peer a command.
    Propose { peer: u64, command: Arc<str> },
    /// The election timer runs out.
    Timeout { peer: u64 },
    /// A message leaves.
    Send { peer: u64, id: u64, message: Box<Message> },
    /// A message arrives.
    Receive { peer: u64, id: u64 },
    /// A message will never arrive.
    Lost { id: u64 },
    /// The caller gets the answer to a call. A [`Recording`](super::Recording) replaces this line
    /// by a `Send` and a `Receive`.
    Reply { id: u64, term: Option<u64>, reject: Option<bool> },
    /// Only peers of one group reach each other.
    Partition { groups: Vec<Vec<u64>> },
    /// All peers reach each other.
    Heal,
    /// A text for the reader.
    Note(Box<Note>),
    /// A test builds a new cluster.
    Case,
    /// One of these healthy peers must lead by now, and all must have applied the command.
    Expect { since_us: u64, peers: Vec<u64>, command: Option<Arc<str>> },
    /// The test is over.
    End { passed: bool, text: String },
    /// From now on, the peer counts these peers for a majority.
    Members { peer: u64, voters: Vec<u64> },
    /// The bytes of a snapshot should hold the state up to `index`, but hold it up to `holds`.
    SnapshotBytes { peer: u64, index: u64, holds: u64, place: BytesIn },
    /// A thread of the peer has been stuck for seconds, at the source of this line. With `own_lock`,
    /// it waits for a lock that it holds itself.
    Blocked { peer: u64, how: Blockage, own_lock: bool },
    /// A client of a key-value service does or learns something.
    Client(Box<ClientAction>),
}

/// The place where the bytes of a snapshot are wrong.
#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumString, IntoStaticStr, VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum BytesIn {
    /// The peer has saved them.
    Disk,
    /// They came in the last snapshot that the peer received.
    Message,
    /// The peer has handed them to its service.
    Service,
}

/// What a stuck thread did at a line.
#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumString, IntoStaticStr, VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum Blockage {
    /// It took the peer's lock there.
    TookLock,
    /// It waits there, and still holds the lock.
    WaitsWithLock,
    /// It waits there for the lock.
    WaitsForLock,
    /// It belongs to the service, which reads no more entries.
    ServiceWaits,
    /// It is the worker of a raftstore, and waits there in a call of `HandleRaftReady`.
    InHandleRaftReady,
    /// The same in `HandleMsg`.
    InHandleMsg,
    /// The same in `proposeRaftCommand`.
    InProposeRaftCommand,
    /// That call has returned after all.
    Returned,
}

impl Blockage {
    pub(super) fn is_about_lock(self) -> bool {
        matches!(self, Self::TookLock | Self::WaitsWithLock | Self::WaitsForLock)
    }

    /// The function from which a raftstore's worker has not returned.
    pub(super) fn open_call(self) -> Option<&'static str> {
        match self {
            Self::InHandleRaftReady => Some("HandleRaftReady"),
            Self::InHandleMsg => Some("HandleMsg"),
            Self::InProposeRaftCommand => Some("proposeRaftCommand"),
            _ => None,
        }
    }
}

/// The state of a peer, without its log. None means unknown.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct State {
    pub term: Option<u64>,
    pub role: Option<StateRole>,
    pub vote: Option<Vote>,
    pub commit: Option<u64>,
}

/// A peer's vote in its current term.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Vote {
    /// The peer has not voted.
    Nobody,
    /// The peer has voted for the peer with this number.
    For(u64),
}

/// An entry of a recorded log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    /// The term of the leader that created the entry.
    pub term: u64,
    /// The command as text; none if it was not recorded.
    pub command: Option<Arc<str>>,
    /// The index that the entry itself carries, if that is not its position in the log.
    pub stated_index: Option<u64>,
}

impl Entry {
    /// Returns true if the terms differ, or if both commands are known and differ.
    pub(super) fn differs_from(&self, other: &Self) -> bool {
        let commands = self.command.as_ref().zip(other.command.as_ref());
        self.term != other.term || commands.is_some_and(|(one, other)| one != other)
    }
}

impl Action {
    /// A note that has only a text.
    pub fn note(text: String) -> Self {
        Self::Note(Box::new(Note { text, ..Note::default() }))
    }

    /// None if this is not a recorder's note.
    pub(super) fn note_kind(&self) -> Option<NoteKind> {
        let Self::Note(note) = self else { return None };
        note.kind
    }

    /// The sender, the id and the message of a `Send`.
    pub fn sent(&self) -> Option<(u64, u64, &Message)> {
        let Self::Send { peer, id, message } = self else { return None };
        Some((*peer, *id, message))
    }

    /// The peer that acts; none for lines about the network, clients or the test.
    pub fn peer(&self) -> Option<u64> {
        match *self {
            Self::Start { peer }
            | Self::Crash { peer, .. }
            | Self::State { peer, .. }
            | Self::Log { peer, .. }
            | Self::Snapshot { peer, .. }
            | Self::Apply { peer, .. }
            | Self::Propose { peer, .. }
            | Self::Timeout { peer }
            | Self::Send { peer, .. }
            | Self::Receive { peer, .. }
            | Self::Members { peer, .. }
            | Self::SnapshotBytes { peer, .. }
            | Self::Blocked { peer, .. } => Some(peer),
            Self::Lost { .. }
            | Self::Reply { .. }
            | Self::Partition { .. }
            | Self::Heal
            | Self::Note(_)
            | Self::Case
            | Self::Client(_)
            | Self::Expect { .. }
            | Self::End { .. } => None,
        }
    }
}
