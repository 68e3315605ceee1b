//! What one `Ready` contains, and how far the peer has got with it.

use std::ops::RangeInclusive;

use bytes::Bytes;
use prost::Message as _;
use raft_core::EntryId;
use raft_core::eraftpb::{Entry, HardState, MessageType};
use raft_core::proto::errorpb;
use raft_core::proto::raft_serverpb::{RaftApplyState, RaftLocalState, RaftMessage};
use raft_kv::{Batches, Engines, Key, WriteBatch, key_layout};
use strum::{IntoStaticStr, VariantArray};

/// What a peer does with a `Ready`, in the order of this store.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, VariantArray, IntoStaticStr,
)]
#[strum(serialize_all = "snake_case")]
pub enum Phase {
    /// Saves the log and applies the committed entries, in one atomic write.
    #[default]
    Persist,
    /// Sends the messages.
    Send,
    /// Replies to clients.
    Answer,
    /// Tells Raft that the `Ready` is handled.
    Advance,
    /// Nothing is left to do.
    Done,
}

impl Phase {
    /// All phases in order.
    pub const ALL: [Self; Self::VARIANTS.len()] = *Self::VARIANTS.as_array().unwrap();

    /// The name in links and lessons.
    pub fn code(self) -> &'static str {
        self.into()
    }

    /// The phase with this [`code`](Self::code).
    pub fn of_code(code: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|phase| phase.code() == code)
    }
}

/// A place in a peer's loop: just before one phase of one `Ready`. Later places are greater.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Position {
    /// See [`ReadySummary::serial`].
    pub serial: u64,
    /// The phase that comes next.
    pub phase: Phase,
}

impl Position {
    /// The smallest position after this one.
    pub fn next(self) -> Self {
        match Phase::ALL.get(self.phase as usize + 1) {
            Some(&phase) => Self { phase, ..self },
            None => Self { serial: self.serial + 1, phase: Phase::Persist },
        }
    }
}

/// A call of the peer's Raft.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Input {
    /// The peer has started from its disk.
    #[default]
    Start,
    /// A tick of the clock.
    Tick,
    /// A command has made the election timer fire.
    Campaign,
    /// A message of another peer.
    Step(MessageSummary),
    /// The request with this id.
    Propose(u64),
    /// A request that the peer has refused at once.
    Refused(Reply),
    /// The end of the previous `Ready`.
    Advance,
}

/// A message without its data.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MessageSummary {
    /// None for a message between stores, which Raft never sees.
    pub kind: Option<MessageType>,
    /// The store at the other end.
    pub peer: u64,
    /// The sender's term.
    pub term: u64,
    /// The field `index`, or the last index of a snapshot.
    pub index: u64,
    /// The number of entries.
    pub entries: u64,
    /// The field `commit`.
    pub commit: u64,
    /// The field `reject`.
    pub reject: bool,
}

impl MessageSummary {
    /// Summarises a message to or from the store `peer`.
    pub fn of(envelope: &RaftMessage, peer: u64) -> Self {
        let empty =
            Self { kind: None, peer, term: 0, index: 0, entries: 0, commit: 0, reject: false };
        match (&envelope.snapshot_chunk, &envelope.message) {
            (Some(chunk), _) => {
                Self { kind: Some(MessageType::MsgSnapshot), index: chunk.index, ..empty }
            }
            (None, Some(message)) => Self {
                kind: Some(message.msg_type()),
                peer,
                term: message.term,
                index: message.index,
                entries: message.entries.len() as u64,
                commit: message.commit,
                reject: message.reject,
            },
            (None, None) => empty,
        }
    }

    pub(super) fn is_heartbeat(&self) -> bool {
        matches!(self.kind, Some(MessageType::MsgHeartbeat | MessageType::MsgHeartbeatResponse))
    }

    /// Returns true for a heartbeat, an AppendEntries without entries, or a consent to either.
    pub(super) fn is_routine(&self) -> bool {
        let is_append =
            matches!(self.kind, Some(MessageType::MsgAppend | MessageType::MsgAppendResponse));
        self.is_heartbeat() || is_append && self.entries == 0 && !self.reject
    }
}

/// A peer's reply to a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Reply {
    /// The id of the request.
    pub request: u64,
    /// The name of the error in `errorpb`. None means success.
    pub error: Option<&'static str>,
}

impl Reply {
    /// The peer does not lead.
    pub const NOT_LEADER: &str = "NotLeader";
    /// The peer will never know the result.
    pub const STALE_COMMAND: &str = "StaleCommand";

    pub(super) fn new(request: u64, error: Option<&errorpb::Error>) -> Self {
        let name = |error: &errorpb::Error| {
            let names = [
                (error.not_leader.is_some(), Self::NOT_LEADER),
                (error.stale_command.is_some(), Self::STALE_COMMAND),
                (error.region_not_found.is_some(), "RegionNotFound"),
                (error.epoch_not_match.is_some(), "EpochNotMatch"),
                (error.server_is_busy.is_some(), "ServerIsBusy"),
                (error.session_expired.is_some(), "SessionExpired"),
            ];
            names.into_iter().find(|(is_set, _)| *is_set).map_or("Error", |(_, name)| name)
        };
        Self { request, error: error.map(name) }
    }
}

/// The records `RaftLocalState` and `RaftApplyState`. They stay encoded until somebody looks.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct StateRecords {
    raft: Bytes,
    apply: Bytes,
}

/// The content of [`StateRecords`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SavedState {
    /// Term, vote and commit index.
    pub hard: HardState,
    /// The index of the last entry.
    pub last: u64,
    /// The last index that the keys reflect.
    pub applied: u64,
    /// The last index that has left the log.
    pub truncated: u64,
}

impl StateRecords {
    /// The records of `region` on a disk.
    pub fn of(disk: &Engines, region: u64) -> Self {
        Self {
            raft: disk.raft.get(&key_layout::raft_state(region)).cloned().unwrap_or_default(),
            apply: disk.kv.get(&key_layout::apply_state(region)).cloned().unwrap_or_default(),
        }
    }

    pub(crate) fn after(&self, batches: &Batches, region: u64) -> Self {
        let record = |batch: &WriteBatch, key: Key, old: &Bytes| {
            let written = batch.iter().filter(|(other, _)| **other == key).last();
            written.map_or(Some(old), |(_, value)| value).cloned().unwrap_or_default()
        };
        Self {
            raft: record(&batches.raft, key_layout::raft_state(region), &self.raft),
            apply: record(&batches.kv, key_layout::apply_state(region), &self.apply),
        }
    }

    /// Whether `RaftLocalState` differs, and whether `RaftApplyState` does.
    pub(super) fn differ_from(&self, other: &Self) -> [bool; 2] {
        [self.raft != other.raft, self.apply != other.apply]
    }

    /// A missing or unreadable record gives zeros.
    pub fn decode(&self) -> SavedState {
        let raft = RaftLocalState::decode(self.raft.clone()).unwrap_or_default();
        let apply = RaftApplyState::decode(self.apply.clone()).unwrap_or_default();
        SavedState {
            hard: raft.hard_state.unwrap_or_default(),
            last: raft.last_index,
            applied: apply.applied_index,
            truncated: apply.truncated_state.unwrap_or_default().index,
        }
    }
}

/// The marks of `RaftLog` that `advance` moves.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Marks {
    /// The last index that Raft counts as saved.
    pub stabled: u64,
    /// The last index that Raft counts as applied.
    pub applied: u64,
}

/// One turn of a peer's loop: an input, and the `Ready` that follows from it.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ReadySummary {
    /// Grows from summary to summary of this machine. Unlike `number`, it goes on after a restart.
    pub serial: u64,
    /// The serial number of the summary before this one.
    pub previous: Option<u64>,
    /// The number of the `Ready`. None for a start or a refusal, which have no `Ready`.
    pub number: Option<u64>,
    /// The event in which the peer took the `Ready`.
    pub event: u64,
    /// The cause. If several inputs came during the previous write, the most important one.
    pub input: Input,
    /// True if the role or the leader has changed.
    pub has_soft_state: bool,
    /// The state before the write.
    pub before: StateRecords,
    /// The state after the write.
    pub after: StateRecords,
    /// The indices of the new entries.
    pub appended: Option<RangeInclusive<u64>>,
    /// The indices of the entries to apply.
    pub applied: Option<RangeInclusive<u64>>,
    /// The last entry to apply.
    pub last_applied: Option<Entry>,
    /// The last entry that the snapshot covers, if there is one to install.
    pub snapshot: Option<EntryId>,
    /// The first keys of users that the write sets, with their values.
    pub keys: Vec<(Key, Bytes)>,
    /// The messages in order.
    pub messages: Vec<MessageSummary>,
    /// The replies in order.
    pub replies: Vec<Reply>,
    /// The marks before and after `advance`. Until it has run, these are the expected values.
    pub marks: [Marks; 2],
    /// The number of messages that have left.
    pub sent: usize,
    /// True if the peer stopped before the end of this `Ready`.
    pub is_interrupted: bool,
    pub(super) writes: bool,
    /// A flag for each phase, because a buggy driver takes them in another order.
    pub(super) finished: [bool; 5],
}

impl ReadySummary {
    /// Returns false if the phase is empty.
    pub fn has_work_in(&self, phase: Phase) -> bool {
        match phase {
            Phase::Persist | Phase::Advance => self.writes,
            Phase::Send => !self.messages.is_empty(),
            Phase::Answer => !self.replies.is_empty(),
            Phase::Done => false,
        }
    }

    /// Returns true if the phase has work that the peer has not finished.
    pub fn is_pending(&self, phase: Phase) -> bool {
        self.has_work_in(phase) && !self.finished[phase as usize]
    }

    /// The first pending phase. An interrupted peer stopped before it.
    pub fn next_phase(&self) -> Phase {
        Phase::ALL.into_iter().find(|phase| self.is_pending(*phase)).unwrap_or(Phase::Done)
    }

    /// Where the peer is. An interrupted `Ready` is over.
    pub fn position(&self) -> Position {
        let phase = if self.is_interrupted { Phase::Done } else { self.next_phase() };
        Position { serial: self.serial, phase }
    }
}
