//! The input of the checkers: plain facts, so that a test can write a trace by hand.
//!
//! The world reports facts in the order in which they became true. Within one event, changes of the
//! log come before the state that follows from them.

use raft_core::eraftpb::MessageType;
use raft_core::{EntryId, StateRole};

use super::hash::Hash;

/// One observation of the world.
#[derive(Clone, Copy, Debug)]
pub enum Fact<'a> {
    /// A peer starts from its disk. Its log follows, entry by entry, as [`Fact::Loaded`].
    Started { peer: u64, state: State, base: EntryId },
    /// A peer that starts has this entry on its disk.
    Loaded { peer: u64, entry: Logged },
    /// A peer's log in memory now ends at `last`. All later entries are gone.
    Cut { peer: u64, last: u64 },
    /// A peer appended this entry to its log in memory. It replaces any entries from its index on.
    Appended { peer: u64, entry: Logged },
    /// A snapshot that ends at `base` replaced a peer's whole log in memory.
    Replaced { peer: u64, base: EntryId },
    /// A peer's state in memory, after an event.
    State { peer: u64, state: State },
    /// A leader's knowledge of another peer's log.
    Progress { peer: u64, progress: FollowerProgress },
    /// An entry became durable. It replaced any entries on the disk from its index on.
    Stored { peer: u64, entry: Logged },
    /// Term, vote, commit index and the last log index became durable.
    StoredHard { peer: u64, hard: DurableNumbers },
    /// The applied state up to `applied` became durable. The log on the disk now begins after
    /// `base`.
    StoredApplied { peer: u64, applied: u64, base: EntryId },
    /// A peer was removed from the cluster, and its data was deleted from the disk.
    Destroyed { peer: u64 },
    /// A peer has no writes that wait to become durable.
    AtRest { peer: u64 },
    /// A message left a peer.
    Sent { peer: u64, message: SentMessage },
    /// A peer applied an entry. `state` is a hash of the state machine after it, if known.
    Applied { peer: u64, entry: Logged, state: Option<u64> },
    /// A peer made a snapshot of its state machine.
    SnapshotMade { peer: u64, snapshot: Snapshot },
    /// A snapshot replaced a peer's state machine.
    Installed { peer: u64, snapshot: Snapshot },
    /// A peer uses these members from now on. If `changed` is true, the entry at `index` changed
    /// the members. Otherwise the peer read them from a snapshot or its disk, and they were the
    /// members at `index`.
    Configured { peer: u64, index: u64, changed: bool, members: &'a Members },
    /// A client sent a request.
    Invoked { request: u64 },
    /// An attempt of a request reaches the peer on a store, which must refuse or answer it.
    Asked { store: u64, request: u64, attempt: u32 },
    /// The store refuses an attempt at once.
    Refused { store: u64, request: u64, attempt: u32 },
    /// The store answers an attempt that it did not refuse.
    Replied { store: u64, request: u64, attempt: u32 },
    /// The process on a store ends. Its pending answers are no longer expected.
    Stopped { store: u64 },
    /// A peer answers a read from its state machine, which has applied everything up to `version`.
    /// The read had to wait for `read_index`, if that is known.
    Served { peer: u64, request: u64, version: u64, read_index: Option<u64> },
    /// A client received an answer to its request.
    Answered { request: u64, answer: ClientReply },
    /// A client stopped waiting for its request.
    GaveUp { request: u64 },
    /// A peer applied a client's command.
    Executed { peer: u64, command: Executed },
}

/// A log entry: its id, a hash of its data, and whether it changes the members.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Logged {
    pub id: EntryId,
    pub hash: u64,
    pub change: bool,
}

/// The state of a peer in memory.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct State {
    pub term: u64,
    /// The candidate that this peer voted for in `term`; 0 if it has not voted.
    pub vote: u64,
    pub role: StateRole,
    /// The id of the known leader; 0 if there is none.
    pub leader: u64,
    pub commit: u64,
    pub applied: u64,
    /// The index of the last entry that a snapshot has replaced. The log begins after this index.
    pub base: u64,
    pub last: EntryId,
    /// True if the peer has accepted a snapshot but not applied it yet.
    pub installing: bool,
}

/// A leader's knowledge of another peer's log.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct FollowerProgress {
    pub of: u64,
    pub matched: u64,
    pub next: u64,
}

/// The hard state and the last log index that a peer has on its disk.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct DurableNumbers {
    pub term: u64,
    pub vote: u64,
    pub commit: u64,
    pub last: u64,
}

/// The fields of a message between peers that the invariants use.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SentMessage {
    pub kind: MessageType,
    pub to: u64,
    /// 0 if the message belongs to no term.
    pub term: u64,
    pub index: u64,
    pub reject: bool,
    /// Set if the message asks for a snapshot: the last entry of the sender's log. The checker
    /// treats this as an acknowledgement of that entry.
    pub holds: Option<EntryId>,
}

/// A snapshot: the id of its last entry, and hashes of its contents, if known.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Snapshot {
    pub id: EntryId,
    /// A hash of the state machine with its sessions.
    pub state: Option<u64>,
    /// A hash of the members.
    pub members: Option<u64>,
}

/// The voters of a configuration. `outgoing` is empty unless the configuration is joint.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Members {
    pub incoming: Vec<u64>,
    pub outgoing: Vec<u64>,
}

/// The answer that a client received.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClientReply {
    /// The write became this log entry.
    Written(EntryId),
    /// The client read the state after the entry at this index.
    Read(u64),
    /// The client received an acknowledgement, but no peer that answered had made an entry for the
    /// write.
    Unlogged,
}

/// A client's command that a peer has applied.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Executed {
    pub client: u64,
    pub sequence: u64,
    /// The index of the entry with the command.
    pub index: u64,
    /// False if the peer recognized a repetition, which changes nothing.
    pub effect: bool,
    /// A hash of the reply.
    pub reply: u64,
}

impl Members {
    /// The groups of voters that must each agree: two in a joint configuration, otherwise one.
    pub(crate) fn halves(&self) -> impl Iterator<Item = &[u64]> {
        let outgoing = Some(&self.outgoing[..]).filter(|ids| !ids.is_empty());
        std::iter::once(&self.incoming[..]).chain(outgoing)
    }

    pub(crate) fn is_joint(&self) -> bool {
        !self.outgoing.is_empty()
    }
}

impl Members {
    /// Returns a hash of the voters. A voter in `incoming` and the same voter in `outgoing` give
    /// different hashes.
    pub fn hash(&self) -> u64 {
        let half = |hash: Hash, ids: &[u64]| {
            ids.iter().fold(hash.number(ids.len() as u64), |hash, &id| hash.number(id))
        };
        half(half(Hash::new(), &self.incoming), &self.outgoing).value()
    }
}

impl SentMessage {
    /// The peer that `sender` votes for with this message, if it is a vote. A candidate votes for
    /// itself.
    pub(crate) fn vote(&self, sender: u64) -> Option<u64> {
        match self.kind {
            MessageType::MsgRequestVoteResponse if !self.reject => Some(self.to),
            MessageType::MsgRequestVote => Some(sender),
            _ => None,
        }
    }
}

impl Fact<'_> {
    /// The peer or the store of the fact; 0 if the fact is about a client.
    pub(crate) fn peer(&self) -> u64 {
        match *self {
            Self::Started { peer, .. }
            | Self::Loaded { peer, .. }
            | Self::Cut { peer, .. }
            | Self::Appended { peer, .. }
            | Self::Replaced { peer, .. }
            | Self::State { peer, .. }
            | Self::Progress { peer, .. }
            | Self::Stored { peer, .. }
            | Self::StoredHard { peer, .. }
            | Self::StoredApplied { peer, .. }
            | Self::AtRest { peer }
            | Self::Destroyed { peer }
            | Self::Sent { peer, .. }
            | Self::Applied { peer, .. }
            | Self::SnapshotMade { peer, .. }
            | Self::Installed { peer, .. }
            | Self::Configured { peer, .. }
            | Self::Served { peer, .. }
            | Self::Executed { peer, .. } => peer,
            Self::Asked { store, .. }
            | Self::Refused { store, .. }
            | Self::Replied { store, .. }
            | Self::Stopped { store } => store,
            Self::Invoked { .. } | Self::Answered { .. } | Self::GaveUp { .. } => 0,
        }
    }
}
