//! The result of handling a message, as data: the rule that decided and the facts that it compared.

use core::fmt;

use crate::EntryId;
use crate::error::ConfChangeError;
use crate::proto::eraftpb::MessageType;
use crate::rules::VoteVerdict;
use crate::types::StateRole;

/// The result of [`step`](crate::RawNode::step).
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The message had its normal effect.
    Handled,
    /// The message did not have its normal effect. The receiver may still have learned something
    /// from it, for example a commit index. In some cases the receiver also answers, for example to
    /// tell the sender its commit index or to ask for a snapshot.
    Ignored(Ignored),
    /// The message was rejected, and the sender is informed.
    Rejected(Rejected),
}

/// The kind of a vote.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Ballot {
    /// A question whether the voter would vote for the candidate. The answer is not binding (thesis
    /// 9.6).
    PreVote,
    /// A real vote (5.2).
    Vote,
}

/// The reason why a message did not have its normal effect.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Ignored {
    /// The message has an older term (5.1).
    LowerTerm {
        /// The type of the message.
        kind: MessageType,
        /// The sender.
        from: u64,
        /// The term of the message.
        theirs: u64,
        /// The receiver's term.
        own: u64,
    },
    /// The voter received a message from its leader less than an election time-out ago, so it does
    /// not vote for another peer (thesis 4.2.3).
    LeaseInForce {
        /// The kind of the requested vote.
        ballot: Ballot,
        /// The id of the peer that asked for the vote.
        candidate: u64,
        /// The candidate's last entry.
        candidate_last: EntryId,
        /// The id of the leader that the voter follows.
        leader: u64,
        /// Ticks until the lease ends.
        remaining: u32,
    },
    /// The sender is not a member.
    NotMember(u64),
    /// The sender is not a voter, so its vote does not count.
    NotVoter(u64),
    /// The sender has already answered this vote request. The first answer counts.
    RepeatedVote {
        /// The kind of the vote.
        ballot: Ballot,
        /// The voter.
        from: u64,
        /// The first answer.
        granted: bool,
    },
    /// The membership change cannot be proposed now. An empty entry replaces it.
    ConfChange(ConfChangeError),
    /// A heartbeat contains a commit index after the end of the log, so one of the two peers has
    /// lost data. The peer answers, and the leader then checks the log.
    CommitBeyondLog {
        /// The leader's commit index.
        commit: u64,
        /// The last index of the log.
        last: u64,
    },
    /// The peer does not accept the append, because it does not know the members of the cluster. It
    /// asks the leader for the members.
    MembersUnknown,
    /// The peer ignores the append, because it waits for a snapshot. It asks the leader for the
    /// snapshot again.
    AwaitingSnapshot {
        /// The lowest index that the snapshot must contain.
        requested: u64,
    },
    /// A follower asked for a snapshot, but the leader has already sent it one.
    SnapshotOnItsWay {
        /// The receiver of the snapshot.
        to: u64,
        /// The last index of the snapshot.
        index: u64,
    },
    /// The peer has no leader to forget, because it is not a follower or does not know a leader.
    NoLeaderToForget(StateRole),
    /// A peer in this role does not handle such messages.
    NotForRole {
        /// The type of the message.
        kind: MessageType,
        /// The receiver's role.
        role: StateRole,
    },
    /// The peer is already the leader.
    AlreadyLeader,
    /// The peer may not campaign, because it is not a voter or has an unwritten snapshot.
    NotPromotable,
    /// The peer may not campaign, because a committed membership change is not yet applied. It
    /// could count the wrong majority.
    UnappliedConfChange {
        /// The applied index.
        applied: u64,
        /// The commit index.
        committed: u64,
    },
    /// The highest possible term is reached. This happens only with forged messages.
    NoTermLeft(u64),
    /// The peer knows no leader to forward the request to.
    NoLeader(MessageType),
    /// The append starts at an index that the peer has already committed. The peer ignores the
    /// entries and tells the leader its commit index.
    StaleAppend {
        /// The entry before the append.
        previous: EntryId,
        /// The commit index.
        committed: u64,
    },
    /// The acknowledgement contains nothing new.
    StaleAcknowledgement {
        /// The acknowledged index.
        index: u64,
        /// The highest index that is known to be equal.
        matched: u64,
    },
    /// The rejection answers an append that is no longer relevant.
    StaleRejection {
        /// The rejected index.
        rejected: u64,
        /// The highest index that is known to be equal.
        matched: u64,
        /// The next index to send.
        next: u64,
    },
    /// The follower rejected an entry that it had acknowledged. The rejection may be outdated, or
    /// the follower has lost the end of its log. The leader checks that log again, and does not
    /// count this follower for a commit until the answer arrives.
    DeniedEntry {
        /// The follower.
        from: u64,
        /// The index of the entry, up to which the logs were known to be equal.
        matched: u64,
    },
    /// The application reported the result of a snapshot transfer, but the leader does not wait for
    /// a snapshot to reach the peer with this id.
    NoSnapshotPending(u64),
    /// The snapshot contains nothing new (7).
    StaleSnapshot {
        /// The last index of the snapshot.
        index: u64,
        /// The commit index.
        committed: u64,
    },
    /// The snapshot names no voters, so the peer cannot use it.
    SnapshotOfOthers(EntryId),
    /// The log already contains all entries of the snapshot. Only the commit index has changed.
    SnapshotInLog(EntryId),
    /// The target of the leadership transfer is a learner.
    TransferToLearner(u64),
    /// The leader is already transferring its leadership to the peer with this id.
    TransferInProgress(u64),
    /// The target of the leadership transfer is already the leader.
    TransferToSelf,
    /// The follower does not forget its leader, because reads use leases. The leader's lease relies
    /// on this follower not voting for another peer.
    LeaseBased,
    /// The answer to a heartbeat confirms a read position that the leader has not sent. The leader
    /// numbers its reads, and these numbers are called positions.
    UnknownRead {
        /// The position in the answer.
        position: u64,
        /// The highest position that was sent.
        sent: u64,
    },
    /// The answer to a read has this number of entries instead of one.
    ReadWithoutContext(usize),
    /// The context in the answer to a heartbeat has this number of bytes instead of eight.
    UnknownContext(usize),
    /// A heartbeat contains a commit index, but the peer cannot tell whether its entries up to that
    /// index are the leader's. The peer answers, and the leader then checks the log.
    CommitUnchecked {
        /// The leader's commit index.
        commit: u64,
        /// The peer's commit index.
        committed: u64,
    },
    /// The message belongs to a read of this peer that is already answered or dropped, or was
    /// requested before a restart.
    OutdatedRead,
}

/// The reason why a message was rejected. The sender is informed.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Rejected {
    /// The peer refused its vote.
    Vote {
        /// The kind of the vote.
        ballot: Ballot,
        /// The id of the peer that asked for the vote.
        candidate: u64,
        /// The verdict of the rule, with its facts.
        verdict: VoteVerdict,
    },
    /// The log does not contain the entry before the append (5.3).
    Append {
        /// The entry before the append.
        previous: EntryId,
        /// The term of the local entry at this index, if there is one.
        own_term: Option<u64>,
    },
    /// The message has an older term. The peer answers with its newer term, because the sender
    /// might never learn that term otherwise.
    LowerTerm {
        /// The type of the message.
        kind: MessageType,
        /// The sender.
        from: u64,
        /// The term of the message.
        theirs: u64,
        /// The receiver's term.
        own: u64,
    },
}

impl fmt::Display for Ballot {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::PreVote => "pre-vote",
            Self::Vote => "vote",
        })
    }
}
