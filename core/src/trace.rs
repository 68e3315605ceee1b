//! A hook that receives each decision and state change of a peer, with the facts behind it.
//!
//! [`RawNode::with_tracer`](crate::RawNode::with_tracer) accepts any [`Tracer`]. Without a tracer
//! the compiler removes all events, because [`Tracer::ACTIVE`] is a constant.
//! [`describe::log_line`](crate::describe::log_line) turns an event into a log line of etcd.

use alloc::vec::Vec;

use bytes::Bytes;

use crate::EntryId;
use crate::error::{ConfChangeError, DropReason, StorageError};
use crate::outcome::{Ballot, Ignored, Rejected};
use crate::proto::eraftpb::{ConfChangeV2, ConfState, MessageType};
use crate::tracker::{Configuration, Progress, QuorumProgress, VoteCount};
use crate::types::StateRole;

/// Receives the events of a peer.
pub trait Tracer {
    /// False if this tracer never uses events. The compiler then removes them.
    const ACTIVE: bool = true;

    /// Returns false if the tracer does not need events now. They are then not created.
    fn listens(&self) -> bool {
        true
    }

    /// Receives an event of peer `id`.
    fn trace(&mut self, id: u64, event: Event);
}

/// A tracer that ignores all events, at no cost.
impl Tracer for () {
    const ACTIVE: bool = false;

    fn trace(&mut self, _: u64, _: Event) {}
}

/// Collects events, for tests and for applications that process them later.
impl Tracer for Vec<Event> {
    fn trace(&mut self, _: u64, event: Event) {
        self.push(event);
    }
}

/// The facts about a voter and a candidate when the voter answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct VoteFacts {
    /// The kind of the vote.
    pub ballot: Ballot,
    /// The id of the peer that asks for the vote.
    pub candidate: u64,
    /// The candidate's last entry.
    pub candidate_last: EntryId,
    /// The voter's last entry.
    pub own_last: EntryId,
    /// The peer that received the voter's vote in this term, or 0.
    pub vote: u64,
    /// The voter's term.
    pub term: u64,
}

/// The reason why a commit index increased.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum CommitBasis {
    /// The leader counted copies. [`Event::CommitCounted`] contains the numbers.
    Counted,
    /// An append contained the leader's commit index (figure 2, AppendEntries 5).
    Append {
        /// The leader's commit index.
        leader: u64,
        /// The last entry that the append confirmed.
        confirmed: u64,
    },
    /// A heartbeat contained the commit index.
    Heartbeat {
        /// The highest committed index that the leader knows to be in this peer's log.
        leader: u64,
    },
    /// A follower reported a higher commit index to the leader. The leader accepts it as far as
    /// both logs are known to be equal.
    Follower {
        /// The follower.
        from: u64,
        /// The follower's commit index.
        theirs: u64,
        /// The highest index that is known to be equal.
        matched: u64,
    },
    /// A vote request or a refused vote named a committed entry that this peer also has.
    Vote {
        /// The sender.
        from: u64,
        /// The committed entry.
        id: EntryId,
    },
    /// The answer to a read contained the commit index.
    Read,
}

/// The reason why a leader may serve a read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReadBasis {
    /// A quorum answered a heartbeat that was sent after the read arrived (section 8).
    Quorum,
    /// A quorum recently promised not to vote for another leader (thesis 6.4.1).
    Lease {
        /// Ticks since the heartbeat that the quorum answered.
        age: u64,
        /// The duration of a lease in ticks.
        length: u64,
    },
    /// The leader is the only voter.
    Alone,
}

/// An event inside a peer.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub enum Event {
    /// The peer started from its storage.
    Started {
        /// The ids of the voters in ascending order.
        voters: Vec<u64>,
        /// The current term.
        term: u64,
        /// The commit index.
        committed: u64,
        /// The applied index.
        applied: u64,
        /// The index and term of the last entry in the log.
        last: EntryId,
    },
    /// [`Config::peers`](crate::Config::peers) differ from the stored members. The stored members
    /// are used.
    PeersIgnored {
        /// The voters in the configuration.
        given: Vec<u64>,
        /// The members in the storage.
        stored: ConfState,
    },
    /// A committed membership change was not passed to
    /// [`apply_conf_change`](crate::RawNode::apply_conf_change). This peer now counts other
    /// majorities than the peers that applied it.
    ConfChangeNotApplied {
        /// The index of the change.
        index: u64,
    },
    /// A membership change is applied, but the storage still contains the old members. After a
    /// restart the peer would count the wrong majorities.
    MembersNotStored {
        /// The index of the change.
        index: u64,
        /// The members in the storage.
        stored: ConfState,
        /// The members after the change.
        members: ConfState,
    },
    /// The peer changed its role.
    Became {
        /// The new role.
        role: StateRole,
        /// The current term.
        term: u64,
        /// The leader that it follows, or 0.
        leader: u64,
    },
    /// The election timer fired. Further events show the result.
    ElectionTimedOut {
        /// Ticks without a leader.
        elapsed: u32,
        /// The random time-out of this peer in ticks.
        timeout: u32,
    },
    /// A campaign has started, because of the election timer or a request.
    CampaignStarted {
        /// The term before the campaign.
        term: u64,
    },
    /// The candidate requested a vote.
    VoteRequested {
        /// The kind of the vote.
        ballot: Ballot,
        /// The voter.
        to: u64,
        /// The candidate's last entry.
        last: EntryId,
        /// The candidate's term.
        term: u64,
    },
    /// The voter granted its vote.
    VoteCast(VoteFacts),
    /// The voter refused its vote. The [`Rejected`] event follows.
    VoteRefused(VoteFacts),
    /// The voter ignored a vote request because of a lease, with the remaining ticks. The
    /// [`Ignored`] event follows.
    VoteIgnored(VoteFacts, u32),
    /// The candidate received an answer to a vote request.
    VoteReceived {
        /// The kind of the vote.
        ballot: Ballot,
        /// The voter.
        from: u64,
        /// True if the vote was granted.
        granted: bool,
        /// The candidate's term.
        term: u64,
    },
    /// The candidate counted the votes.
    VotesCounted {
        /// The kind of the votes.
        ballot: Ballot,
        /// The number of granted votes.
        granted: usize,
        /// The number of refused votes.
        refused: usize,
        /// The votes in each majority that must agree: one, or two in a joint configuration.
        halves: Vec<VoteCount>,
    },
    /// A message with a newer term makes the peer a follower.
    HigherTerm {
        /// The type of the message.
        kind: MessageType,
        /// The sender.
        from: u64,
        /// The term of the message.
        theirs: u64,
        /// The old term of the receiver.
        own: u64,
    },
    /// The leader steps down, because no quorum has answered for a whole election time-out.
    QuorumLost {
        /// The number of active voters since the last check, including the leader.
        active: usize,
        /// The number that is needed.
        quorum: usize,
        /// The number of all voters.
        voters: usize,
    },
    /// A message did not have its normal effect.
    Ignored {
        /// Why the message was ignored.
        reason: Ignored,
        /// The sender.
        from: u64,
        /// The receiver's term.
        term: u64,
    },
    /// A message was rejected.
    Rejected(Rejected),
    /// A proposal was dropped.
    ProposalDropped {
        /// Why the proposal was dropped.
        reason: DropReason,
        /// The current term.
        term: u64,
    },
    /// A read request was dropped.
    ReadDropped {
        /// Why the request was dropped.
        reason: DropReason,
        /// The current term.
        term: u64,
    },
    /// A proposed membership change was refused. An empty entry replaces it.
    ConfChangeRefused {
        /// The refused change.
        change: ConfChangeV2,
        /// True if it was proposed in the old format, as a `ConfChange`.
        v1: bool,
        /// The configuration at that time.
        configuration: Configuration,
        /// Why the change was refused.
        reason: ConfChangeError,
    },
    /// A membership change took effect.
    ConfigurationChanged(Configuration),
    /// The leader proposes to leave a joint configuration automatically.
    AutoLeave {
        /// The joint configuration.
        configuration: Configuration,
        /// The reason, if the proposal was dropped.
        refused: Option<DropReason>,
    },
    /// New entries replace others from this index on.
    Conflict {
        /// The first index with a different term.
        index: u64,
        /// The old term at this index.
        existing: u64,
        /// The new term at this index.
        incoming: u64,
    },
    /// New entries replaced all entries in memory.
    UnstableReplaced {
        /// The first replaced index.
        from: u64,
    },
    /// New entries replaced some of the entries in memory.
    UnstableTruncated {
        /// The first replaced index.
        before: u64,
    },
    /// The confirmation of a write arrived in a newer term. It is ignored, because the entries may
    /// have been overwritten.
    StalePersist {
        /// The term of the write.
        theirs: u64,
        /// The current term.
        own: u64,
    },
    /// The confirmed entry is no longer in memory.
    PersistMissing {
        /// The index of the entry.
        index: u64,
    },
    /// A snapshot has replaced the confirmed entry.
    PersistOfSnapshot {
        /// The index of the entry.
        index: u64,
    },
    /// Another entry has replaced the confirmed one.
    PersistMismatch {
        /// The written entry.
        theirs: EntryId,
        /// The current entry at this index.
        own: EntryId,
    },
    /// A follower rejected an append.
    AppendRejected {
        /// The follower.
        from: u64,
        /// The rejected index.
        index: u64,
        /// The last entry in the follower's log at which the logs may be equal.
        hint: EntryId,
    },
    /// The leader will try an earlier index for a follower.
    ProgressDecreased {
        /// The follower.
        to: u64,
        /// Its new progress.
        progress: Progress,
    },
    /// A follower has lost entries that it had acknowledged, because its disk was damaged or
    /// replaced. The leader sends them again.
    LogEndLost {
        /// The follower.
        from: u64,
        /// The highest index that was known to be equal.
        matched: u64,
        /// The next index to send.
        next: u64,
    },
    /// A follower in the state `Snapshot` has caught up with the start of the leader's log, usually
    /// because it installed the snapshot. The leader can send entries again.
    SnapshotNoLongerNeeded {
        /// The follower.
        to: u64,
        /// Its old progress.
        progress: Progress,
    },
    /// A follower needs a snapshot, but it has not sent a message recently.
    SnapshotForInactive {
        /// The follower.
        to: u64,
    },
    /// A follower needs a snapshot, but the storage has no suitable one.
    SnapshotUnavailable {
        /// The follower.
        to: u64,
        /// The error of the storage.
        error: StorageError,
    },
    /// The leader sent a snapshot.
    SnapshotSent {
        /// The receiver.
        to: u64,
        /// The last entry in the snapshot.
        id: EntryId,
        /// The leader's first index.
        first: u64,
        /// The leader's commit index.
        committed: u64,
        /// The old progress of the receiver.
        before: Progress,
        /// The new progress of the receiver.
        after: Progress,
    },
    /// The transport reported the result of a snapshot transfer.
    SnapshotReported {
        /// The receiver.
        to: u64,
        /// True if the snapshot arrived.
        arrived: bool,
        /// The new progress of the receiver.
        progress: Progress,
    },
    /// The transport could not reach a follower.
    Unreachable {
        /// The follower.
        to: u64,
        /// Its new progress.
        progress: Progress,
    },
    /// A snapshot will replace the log. The fields describe the old log.
    SnapshotRestoring {
        /// The last entry in the snapshot.
        id: EntryId,
        /// The commit index.
        committed: u64,
        /// The applied index.
        applied: u64,
        /// The highest index that was handed out to be applied.
        applying: u64,
        /// The first index that is not known to be on disk.
        offset: u64,
        /// The first index that was not handed out to be written.
        offset_in_progress: u64,
        /// The number of entries in memory.
        unstable: usize,
    },
    /// A snapshot replaced the log.
    SnapshotRestored {
        /// The last entry in the snapshot.
        id: EntryId,
        /// The new commit index.
        committed: u64,
        /// The new last entry.
        last: EntryId,
    },
    /// A snapshot only increased the commit index, because the log already contains its entries.
    SnapshotFastForwarded {
        /// The last entry in the snapshot.
        id: EntryId,
        /// The old commit index.
        committed: u64,
        /// The last entry.
        last: EntryId,
    },
    /// The peer ignored a snapshot that names no voters.
    SnapshotForeign(ConfState),
    /// The peer ignored a snapshot.
    SnapshotIgnored {
        /// The last entry in the snapshot.
        id: EntryId,
        /// The commit index.
        committed: u64,
    },
    /// This follower rejected an append.
    AppendRefused {
        /// The sender.
        from: u64,
        /// The entry before the append.
        previous: EntryId,
        /// The term of the local entry at this index, or 0.
        own_term: u64,
    },
    /// A leadership transfer has started.
    TransferStarted {
        /// The target.
        to: u64,
        /// The current term.
        term: u64,
    },
    /// A newer request replaced a leadership transfer.
    TransferAborted {
        /// The old target.
        to: u64,
        /// The current term.
        term: u64,
    },
    /// A leadership transfer has ended. It took too long, or its target is no longer a voter, or
    /// the leader has stepped down as intended.
    TransferEnded {
        /// The target.
        to: u64,
        /// The current term.
        term: u64,
    },
    /// The leader asked its successor to campaign immediately.
    TimeoutNowSent {
        /// The successor.
        to: u64,
        /// True if the successor had to catch up first.
        after_catch_up: bool,
    },
    /// The leader asked this peer to campaign immediately.
    TimeoutNowReceived {
        /// The leader.
        from: u64,
        /// The current term.
        term: u64,
    },
    /// The peer has forgotten its leader.
    LeaderForgotten {
        /// The id of the forgotten leader.
        leader: u64,
        /// The current term.
        term: u64,
    },
    /// The commit index increased.
    Committed {
        /// The old commit index.
        from: u64,
        /// The new commit index.
        to: u64,
        /// The evidence that the entries are committed.
        by: CommitBasis,
    },
    /// The leader counted the copies of its entries.
    CommitCounted {
        /// The old commit index.
        committed: u64,
        /// The highest index that a quorum has. In a joint configuration both halves have it.
        quorum_index: u64,
        /// The term of the entry at this index. `None` if it is unknown or already committed.
        quorum_term: Option<u64>,
        /// The leader's term.
        term: u64,
        /// The new commit index.
        commit: u64,
        /// The progress in each majority that must agree.
        halves: Vec<QuorumProgress>,
    },
    /// A follower acknowledged entries, or the leader's own entries reached its disk.
    Acknowledged {
        /// The follower.
        from: u64,
        /// The acknowledged index.
        index: u64,
    },
    /// A read was confirmed. It can be served after the state machine has applied `index`.
    ReadConfirmed {
        /// The peer that requested the read.
        from: u64,
        /// The read index.
        index: u64,
        /// The context of the request.
        context: Bytes,
        /// The reason why the leader may serve the read.
        basis: ReadBasis,
    },
    /// A read must wait until the leader has committed an entry of its own term.
    ReadPostponed {
        /// The term of the entry at the commit index, if it is known.
        committed_term: Option<u64>,
        /// The leader's term.
        term: u64,
    },
    /// The leader counted the answers to the heartbeats that confirm its reads.
    ReadsCounted {
        /// The highest position that a quorum has answered.
        position: u64,
        /// The highest position that was sent.
        sent: u64,
        /// The highest position that was confirmed before.
        confirmed: u64,
        /// The answered positions in each majority that must agree.
        halves: Vec<QuorumProgress>,
    },
    /// The leader steps down, because its disk completes no write.
    DiskStalled {
        /// The highest index that is on disk.
        stabled: u64,
        /// The number of election time-outs that the leader has waited.
        timeouts: u32,
    },
    /// A peer has requested a snapshot that the storage does not have. See
    /// [`RawNode::awaited_snapshots`](crate::RawNode::awaited_snapshots).
    #[non_exhaustive]
    SnapshotAwaited {
        /// The peer that waits.
        by: u64,
        /// The index that the snapshot must reach.
        index: u64,
    },
}
