//! Which violations are known to follow from which.
//!
//! Real labs have several bugs, so a later violation is not the consequence of an earlier one just
//! because it is later. It is one only if correct code would show it, too, once the earlier one has
//! happened. The links follow the proof of safety: terms and votes give one leader, one leader gives
//! matching logs, and these give equal state machines.

use super::Symptom::{self, *};
use super::raftstore_rule::RaftstoreRule::{self, *};

impl Symptom {
    /// Returns true if correct code may show `later` after this.
    pub fn leads_to(self, later: Self) -> bool {
        if let WrongMessage(_) = self {
            return self.as_violation().leads_to(later);
        }
        let forgets = matches!(self, TermLost | VoteLost | EntriesLost);
        match later {
            _ if self.is_harmless() => false,
            WrongMessage(_) => self.leads_to(later.as_violation()),
            // One missing write loses all three.
            TermLost | VoteLost => forgets,
            EntriesLost => forgets || self.damages_logs(),
            TwoVotes | OwnVoteGivenAway => forgets || self == TermFalls,
            TwoLeaders => forgets || matches!(self, TermFalls | TwoVotes),
            // No other peer can make a peer do these.
            TermFalls | OldTermCommitted => false,
            LeaderCutsLog | LogsDiffer | TermsOutOfOrder | TailKept | CommitWithoutMajority => {
                self.damages_logs() || matches!(self, TermLost | TermFalls)
            }
            LeaderLacksEntry | CommittedEntryCut | CommitsDiffer | FollowerCommitsAlone
            | CommitFalls => {
                self.damages_logs() || self.commits_early() || matches!(self, TermLost | TermFalls)
            }
            AppliesDiffer => self.damages_data() || self.commits_early(),
            AppliesOutOfOrder
            | AppliesBehindSnapshot
            | SnapshotNotApplied
            | SnapshotGoesBack
            | SnapshotNotSaved
            | SnapshotErased
            | WrongSnapshotSent
            | WrongSnapshotApplied => self.damages_data(),
            WriteTwice
            | WriteMissed
            | WriteLost
            | ValueNeverWritten
            | RefusedPutTakesEffect
            | AnswersContradict => self.damages_data() || self.is_wrong_reply(),
            NoLeader | NoAgreement | EndlessElections | RequestFails | ClientWaits => {
                self.can_stall()
            }
        }
    }

    /// Returns true if a cluster of correct peers may not recover from it.
    pub fn can_stall(self) -> bool {
        // A leader does not resend what it counts as stored, and a follower keeps what it has committed.
        matches!(self.as_violation(), CommitWithoutMajority | FollowerCommitsAlone)
            || self.as_violation().damages_data()
            || self.invariant().is_liveness()
    }

    /// Returns true if a log, a snapshot or a state machine may be wrong after it.
    pub(crate) fn damages_data(self) -> bool {
        self.damages_logs()
            || matches!(
                self,
                AppliesDiffer
                    | AppliesOutOfOrder
                    | AppliesBehindSnapshot
                    | SnapshotNotApplied
                    | WrongSnapshotSent
                    | WrongSnapshotApplied
            )
    }

    pub fn commits_early(self) -> bool {
        matches!(self, OldTermCommitted | CommitWithoutMajority | FollowerCommitsAlone)
    }

    fn damages_logs(self) -> bool {
        matches!(
            self,
            TwoLeaders
                | EntriesLost
                | LeaderCutsLog
                | LogsDiffer
                | TermsOutOfOrder
                | TailKept
                | LeaderLacksEntry
                | CommittedEntryCut
                | CommitsDiffer
                | SnapshotGoesBack
                | SnapshotNotSaved
                | SnapshotErased
        )
    }

    fn is_wrong_reply(self) -> bool {
        matches!(
            self,
            WriteTwice
                | WriteMissed
                | WriteLost
                | ValueNeverWritten
                | RefusedPutTakesEffect
                | AnswersContradict
        )
    }
}

impl RaftstoreRule {
    pub fn leads_to(self, later: Self) -> bool {
        match later {
            RaftStateUnsaved => self == StateFalls,
            StateFalls => matches!(self, RaftStateUnsaved | ApplyStateUnsaved | RegionUnsaved),
            StoreMetaDiffers | MembersDiffer | EpochReused => self.damages_region(),
            ReplicasDiffer => self.damages_region() || self == ApplyStateUnsaved,
            StaleRead => self.damages_region() || self == ReplicasDiffer,
            _ => false,
        }
    }

    pub fn leads_to_symptom(self, later: Symptom) -> bool {
        match self {
            RaftStateUnsaved => matches!(later, TermLost | VoteLost | EntriesLost),
            StateFalls => matches!(later, TermLost | VoteLost | TermFalls | CommitFalls),
            ApplyStateUnsaved => {
                matches!(later, AppliesOutOfOrder | AppliesBehindSnapshot | SnapshotGoesBack)
            }
            // Peers that disagree about the members count different majorities.
            _ => self.damages_region() && (later == TwoLeaders || TwoLeaders.leads_to(later)),
        }
    }

    pub fn follows_symptom(self, earlier: Symptom) -> bool {
        match self {
            StateFalls => matches!(earlier, TermFalls | TermLost | SnapshotGoesBack),
            ReplicasDiffer | StaleRead | EpochReused => earlier.damages_data(),
            _ => false,
        }
    }

    pub fn can_stall(self) -> bool {
        self.damages_region() || self == NeverAnswered
    }

    pub(crate) fn damages_region(self) -> bool {
        matches!(self, RegionUnsaved | StoreMetaDiffers | MembersDiffer | EpochReused)
    }
}
