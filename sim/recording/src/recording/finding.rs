//! A broken invariant in a recording: how it shows, and the two moments that disagree.

use raft_model::invariants::{Invariant, Violation};
use raft_model::scenario::Moment;

use super::RecordedPeer;
use super::wrong_message::{MessageRule, WrongMessage};

/// A way to break an invariant. Each has its own usual causes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Symptom {
    TwoLeaders,
    TwoVotes,
    VoteLost,
    TermLost,
    EntriesLost,
    TermFalls,
    CommitFalls,
    LeaderCutsLog,
    CommittedEntryCut,
    LogsDiffer,
    TermsOutOfOrder,
    IndexesOutOfOrder,
    LeaderLacksEntry,
    OldTermCommitted,
    CommitWithoutMajority,
    FollowerCommitsAlone,
    CommitsDiffer,
    AppliesDiffer,
    AppliesOutOfOrder,
    NoLeader,
    NoAgreement,
    OwnVoteGivenAway,
    TailKept,
    SnapshotGoesBack,
    AppliesBehindSnapshot,
    SnapshotNotApplied,
    SnapshotNotSaved,
    SnapshotErased,
    WrongSnapshotSent,
    WrongSnapshotApplied,
    EndlessElections,
    WriteTwice,
    WriteMissed,
    WriteLost,
    ValueNeverWritten,
    RefusedPutTakesEffect,
    AnswersContradict,
    RequestFails,
    ClientWaits,
    /// A message that is wrong by itself, and has caused no other finding.
    WrongMessage(MessageRule),
}

impl Symptom {
    /// For a wrong message, the violation that its rule prevents. Any other symptom stays as it is.
    pub fn as_violation(self) -> Self {
        match self {
            Self::WrongMessage(rule) => rule.symptoms()[0],
            other => other,
        }
    }

    /// Returns true if it is a mistake even in a Raft that does not replicate yet.
    pub(super) fn is_of_elections(self) -> bool {
        use Symptom::*;
        matches!(
            self,
            TwoLeaders
                | TwoVotes
                | OwnVoteGivenAway
                | VoteLost
                | TermLost
                | TermFalls
                | NoLeader
                | EndlessElections
        )
    }

    /// The invariant that is broken.
    pub fn invariant(self) -> Invariant {
        match self {
            Self::TwoLeaders => Invariant::ElectionSafety,
            Self::TwoVotes | Self::VoteLost | Self::OwnVoteGivenAway => Invariant::VoteOnce,
            Self::TermLost | Self::TermFalls | Self::CommitFalls => Invariant::Monotonicity,
            Self::EntriesLost => Invariant::Outbox,
            Self::LeaderCutsLog => Invariant::LeaderAppendOnly,
            Self::CommittedEntryCut => Invariant::Truncation,
            Self::LogsDiffer | Self::TailKept => Invariant::LogMatching,
            Self::TermsOutOfOrder | Self::IndexesOutOfOrder => Invariant::LogOrder,
            Self::LeaderLacksEntry => Invariant::LeaderCompleteness,
            Self::OldTermCommitted => Invariant::CommitRule,
            Self::CommitWithoutMajority | Self::FollowerCommitsAlone => Invariant::CommitDurability,
            Self::CommitsDiffer
            | Self::AppliesDiffer
            | Self::AppliesOutOfOrder
            | Self::AppliesBehindSnapshot
            | Self::SnapshotNotApplied => Invariant::StateMachineSafety,
            Self::SnapshotGoesBack
            | Self::SnapshotNotSaved
            | Self::SnapshotErased
            | Self::WrongSnapshotSent
            | Self::WrongSnapshotApplied => Invariant::SnapshotFidelity,
            Self::EndlessElections => Invariant::Quiet,
            Self::WriteTwice => Invariant::ExactlyOnce,
            Self::WriteMissed => Invariant::ReadFreshness,
            Self::WriteLost => Invariant::AcknowledgedWrites,
            Self::ValueNeverWritten | Self::RefusedPutTakesEffect | Self::AnswersContradict => {
                Invariant::Linearizability
            }
            Self::NoLeader | Self::RequestFails | Self::ClientWaits => Invariant::MajorityProgress,
            Self::NoAgreement => Invariant::Convergence,
            Self::WrongMessage(_) => self.as_violation().invariant(),
        }
    }
}

/// The first time that an invariant is broken.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// The way in which the invariant is broken.
    pub symptom: Symptom,
    /// The invariant and its two facts. Peers have their ids in the world.
    pub violation: Violation,
    /// The index of the entry that the facts are about.
    pub index: Option<u64>,
    /// The peer and the moment of each of the two facts.
    pub sightings: [Sighting; 2],
    /// The wrong message that it is about, or that has caused it.
    pub wrong_message: Option<WrongMessage>,
    /// This time and each later one with the same symptom. The first is often the one without effect.
    pub(super) occurrences: Vec<Occurrence>,
}

/// Where the two facts of a violation are.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Occurrence {
    /// The numbers of their events.
    pub(super) events: [u64; 2],
    /// The ids of their peers. The second has committed the violation.
    pub(super) ids: [u64; 2],
    pub(super) index: Option<u64>,
}

/// A peer at the moment of a fact.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sighting {
    /// The moment just after the fact.
    pub moment: Moment,
    /// The id of the peer in the world; 0 if the fact is about no single peer.
    pub id: u64,
    /// The peer as it was then.
    pub peer: RecordedPeer,
}

impl Finding {
    /// The moment just after the invariant broke.
    pub fn moment(&self) -> Moment {
        self.sightings[1].moment
    }

    /// The wrong message that is this finding by itself.
    pub(super) fn own_message(&self) -> Option<&WrongMessage> {
        self.wrong_message.as_ref().filter(|_| matches!(self.symptom, Symptom::WrongMessage(_)))
    }

    /// The wrong message that has caused this finding.
    pub(super) fn message_before(&self) -> Option<&WrongMessage> {
        self.wrong_message.as_ref().filter(|_| self.own_message().is_none())
    }
}
