//! Which violations are known to follow from which.
//!
//! Real labs have several bugs, so a later violation is not the consequence of an earlier one just
//! because it is later. It is one only if correct code would show it, too, once the earlier one has
//! happened. The links follow the proof of safety: terms and votes give one leader, one leader gives
//! matching logs, and these give equal state machines.
//!
//! Many violations do no harm in most runs, so the run must also connect the two: by the entry, by the
//! peer, or at least by the term. A new term begins with new votes, and its leader checks each log anew.
//! So an entry or an election of a later term goes wrong only by a further mistake.

use raft_model::invariants::Invariant::{CommitDurability, SnapshotFidelity, StateMachineSafety};

use super::Symptom::{self, *};
use super::finding::Occurrence;
use super::raftstore_rule::RaftstoreRule::{self, *};
use super::{Action, Event, Finding, MessageType, Recording};
use crate::go_test::Complaint;

impl Finding {
    /// The oldest term of the entries or the election that it is about, if that is known.
    fn term_at_stake(&self) -> Option<u64> {
        let peers = self.sightings.iter().map(|it| &it.peer);
        match (self.symptom, self.index) {
            (TwoLeaders | TwoVotes, _) => peers.map(|it| it.state.term).min()?,
            // These go wrong within one peer, whatever the entry.
            (symptom, _) if symptom.is_of_applying() || symptom == EntriesLost => None,
            (_, index) => peers.filter_map(|it| it.log.term(index?)).min(),
        }
    }
}

impl Recording {
    /// The first event that can have had an effect on the finding: the beginning of its term.
    pub(super) fn earliest_cause_of(&self, finding: &Finding) -> u64 {
        let Some(term) = finding.term_at_stake() else { return 0 };
        let begins = |it: &Event| matches!(it.action, Action::State { state, .. } if state.term >= Some(term));
        self.events.iter().position(begins).map_or(0, |line| self.moment_of(line).events)
    }

    /// Returns true if `later` follows from `earlier`.
    pub fn leads_to(&self, earlier: &Finding, later: &Finding) -> bool {
        let (effect, since) = (later.occurrences[0], self.earliest_cause_of(later));
        let is_connected = |it: &Occurrence| match earlier.symptom {
            // The later violation contradicts this very commit.
            _ if earlier.symptom.commits_early() => {
                effect.events.contains(&it.events[1]) || it.index == effect.index
            }
            // Only the peer that has forgotten its term obeys an old leader.
            TermLost | TermFalls if later.index.is_some() => effect.ids.contains(&it.ids[1]),
            _ if later.symptom.is_of_applying() => effect.ids.contains(&it.ids[1]),
            _ => since <= it.events[1],
        };
        let mut before = earlier.occurrences.iter().filter(|it| it.events[1] <= effect.events[1]);
        earlier.symptom.leads_to(later.symptom) && before.any(is_connected)
    }

    /// Returns true if the run's panic is that of a peer whose data the finding has damaged, or if it
    /// has ended a unit test with this finding.
    pub fn leads_to_crash(&self, finding: &Finding) -> bool {
        let Some(panic) = self.panic() else { return self.leads_to_assertion(finding) };
        let is_damaged = |it: &Occurrence| it.ids[1] == self.id_of(panic.peer);
        (finding.symptom.damages_data() || finding.symptom == FollowerCommitsAlone)
            && finding.occurrences.iter().any(is_damaged)
    }

    /// Returns true if the cluster in which a unit test has failed has had this finding before.
    pub fn leads_to_assertion(&self, finding: &Finding) -> bool {
        let Some(failed) = self.assertion_line else { return false };
        let case = self.events[..failed].iter().rposition(|it| it.action == Action::Case);
        let lines = case.unwrap_or(0)..failed;
        // A test sees logs and commits, but no vote.
        (finding.symptom.damages_data() || finding.symptom.commits_early())
            && finding
                .occurrences
                .iter()
                .any(|it| lines.contains(&self.lines_of(it.events[1]).start))
    }

    /// The actions after the violation of this rule, up to the event `until` or the end.
    fn actions_after(
        &self,
        rule: RaftstoreRule,
        until: Option<u64>,
    ) -> impl Iterator<Item = &Action> {
        let start = self.raftstore_lines.iter().find(|it| it.1 == rule).map(|it| it.0);
        let end = until.map_or(self.events.len(), |event| self.lines_of(event).end);
        self.events[..end].iter().skip(start.unwrap_or(end)).map(|event| &event.action)
    }

    /// Returns true if the run's panic is that of the store which has violated this rule.
    pub fn panics_in_store_of(&self, rule: RaftstoreRule) -> bool {
        let Some(panic) = self.panic() else { return false };
        self.raftstore_findings().iter().any(|it| it.rule == rule && it.peer == Some(panic.peer))
    }

    /// Returns true if a store has been stopped after the violation of this rule. Its next start may
    /// panic before it has a line.
    pub fn stops_after(&self, rule: RaftstoreRule) -> bool {
        self.actions_after(rule, None).any(|it| matches!(it, Action::Crash { .. }))
    }

    /// Returns true if a restart or a snapshot has read a store's disk after the violation of this
    /// rule, and by the event `until`.
    pub fn reads_disk_after(&self, rule: RaftstoreRule, until: Option<u64>) -> bool {
        let mut has_stopped = false;
        self.actions_after(rule, until).any(|action| {
            has_stopped |= matches!(action, Action::Crash { .. });
            let sends_snapshot = action.sent().is_some_and(|it| it.2.kind == MessageType::Snapshot);
            sends_snapshot || has_stopped && matches!(action, Action::Start { .. })
        })
    }
}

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
            TermFalls | OldTermCommitted | IndexesOutOfOrder => false,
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
            | AnswersContradict => self.damages_state() || self.is_wrong_reply(),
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

    /// Returns true if a tester that makes this complaint has seen the same violation. Its other messages
    /// about wrong data have no complaint.
    pub fn shows_as(self, complaint: Option<Complaint>, is_of_wrong_data: bool) -> bool {
        let differs = matches!(self, CommitsDiffer | AppliesDiffer);
        match complaint {
            Some(Complaint::TwoLeaders) => self == TwoLeaders,
            Some(Complaint::CommitWithoutMajority) => self.invariant() == CommitDurability,
            Some(Complaint::ApplyOutOfOrder | Complaint::WrongSnapshot) => {
                self.damages_state() && !differs
            }
            _ => is_of_wrong_data && (self.damages_state() || self.is_wrong_reply()),
        }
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

    /// Returns true if a state machine may be wrong after it. A damaged log harms one only through
    /// such a further violation.
    fn damages_state(self) -> bool {
        matches!(self.invariant(), StateMachineSafety | SnapshotFidelity)
    }

    /// Returns true if a peer hands its own entries or its snapshot over in the wrong order.
    fn is_of_applying(self) -> bool {
        matches!(
            self,
            AppliesOutOfOrder | AppliesBehindSnapshot | SnapshotNotApplied | SnapshotGoesBack
        )
    }

    fn commits_early(self) -> bool {
        matches!(self, OldTermCommitted | CommitWithoutMajority | FollowerCommitsAlone)
    }

    pub(super) fn damages_logs(self) -> bool {
        matches!(
            self,
            TwoLeaders
                | EntriesLost
                | LeaderCutsLog
                | LogsDiffer
                | TermsOutOfOrder
                | IndexesOutOfOrder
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
            ReplicasDiffer | StaleRead | EpochReused => earlier.damages_state(),
            _ => false,
        }
    }

    pub(crate) fn damages_region(self) -> bool {
        matches!(self, RegionUnsaved | StoreMetaDiffers | MembersDiffer | EpochReused)
    }
}
