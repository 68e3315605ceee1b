//! Counts how often each rule of the core and of the store gave each answer.
//!
//! Rules are plain functions without memory, so each thread has one set of counters. A run stays on
//! one thread.

use std::cell::Cell;
use std::fmt;

use raft_core::rules::{
    self, CampaignCheck, CommitCheck, LeaseCheck, Rejection, Tally, TermCheck, TermVerdict,
    VoteRequest, VoteVerdict,
};
use raft_core::{EntryId, Rules};
use raft_kv::StoreRules;
use raft_kv::rules::{self as store, SessionVerdict};

use crate::world::ClusterVariant;

macro_rules! branches {
    ($($name:ident $text:literal)*) => {
        /// A rule and one of its answers.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum RuleOutcome { $($name),* }

        impl RuleOutcome {
            /// All answers, rule by rule.
            pub(crate) const ALL: [Self; [$($text),*].len()] = [$(Self::$name),*];

            /// The rule and its answer in words.
            pub(crate) fn name(self) -> &'static str {
                match self { $(Self::$name => $text),* }
            }
        }
    };
}

branches! {
    VoteGranted "grant_vote: granted"
    PreVoteGranted "grant_vote: pre-vote granted"
    VoteGiven "grant_vote: already voted"
    VoteHasLeader "grant_vote: has a leader"
    VoteLogBehind "grant_vote: log behind"
    VoteKept "vote_in_term: kept"
    VoteReset "vote_in_term: reset"
    ElectionWon "tally: won"
    ElectionLost "tally: lost"
    ElectionPending "tally: pending"
    AnswerFirst "answer_counts: yes"
    AnswerAgain "answer_counts: no"
    LeaseHolds "lease_in_force: yes"
    LeaseOver "lease_in_force: no"
    Campaigns "may_campaign: yes"
    CampaignRefused "may_campaign: no"
    CampaignFirst "campaign_term: after another role"
    CampaignAgain "campaign_term: after another campaign"
    TermStale "compare_terms: stale"
    TermCurrent "compare_terms: current"
    TermNewer "compare_terms: step down"
    TermHypothetical "compare_terms: hypothetical"
    TimerRuns "timer_survives_term: yes"
    TimerStarts "timer_survives_term: no"
    LogMatches "log_matches: yes"
    LogDiffers "log_matches: no"
    EntryConflicts "conflicts: yes"
    EntryKept "conflicts: no"
    CommitFollows "follower_commit: moves"
    CommitClamped "follower_commit: moves less far than the leader's"
    CommitStays "follower_commit: stays"
    AppendVouched "append_acknowledged: the whole log"
    AppendTail "append_acknowledged: less than the log"
    HeartbeatCommit "heartbeat_commit: the leader's"
    HeartbeatClamped "heartbeat_commit: less"
    Acknowledged "is_acknowledgement: yes"
    AppendRejected "is_acknowledgement: no"
    LeaderCommits "leader_commit: moves"
    LeaderOlderTerm "leader_commit: older term"
    LeaderNoNews "leader_commit: no news"
    ProbeBack "next_after_rejection: probes further back"
    ProbePipelined "next_after_rejection: back to what matches"
    RejectionOld "next_after_rejection: old news"
    PauseLifted "pause_lifted: with room in the window"
    WindowReopened "pause_lifted: with a full window"
    SnapshotTaken "accept_snapshot: yes"
    SnapshotOld "accept_snapshot: no"
    SnapshotInLog "snapshot_in_log: yes"
    SnapshotReplaces "snapshot_in_log: no"
    ReadAllowed "may_read: yes"
    ReadTooEarly "may_read: no"
    ReadAlone "read_position: no other is open"
    ReadBeside "read_position: others are open"
    ReadConfirmed "reads_confirmed: moves"
    ReadUnconfirmed "reads_confirmed: stays"
    ChangeAllowed "may_change_membership: yes"
    ChangeRefused "may_change_membership: no"
    JointWon "joint_tally: won"
    JointLost "joint_tally: lost"
    JointPending "joint_tally: pending"
    JointCommit "joint_commit"
    ServesRead "may_serve: yes"
    ReadWaits "may_serve: no"
    SessionExecutes "session_verdict: execute"
    SessionRepeats "session_verdict: repeat"
    SessionStale "session_verdict: stale"
    SessionExpired "session_verdict: expired"
    SnapshotCurrent "snapshot_index: all that is committed"
    SnapshotLags "snapshot_index: less than is committed"
    LogDropped "compact_to: drops"
    LogStays "compact_to: stays"
}

impl RuleOutcome {
    /// The reason why runs never, or almost never, get this answer. None if a sweep must cover the
    /// answer.
    pub(crate) fn out_of_reach(self) -> Option<&'static str> {
        Some(match self {
            Self::LeaderNoNews => "the core calls this rule only for new entries",
            Self::SnapshotOld => "a store discards the chunks of a stale snapshot",
            Self::SnapshotInLog => {
                "a leader sends a snapshot only to peers that lack its last entry"
            }
            _ => return None,
        })
    }
}

impl fmt::Display for RuleOutcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

const COUNT: usize = RuleOutcome::ALL.len();

/// The number of times that each `RuleOutcome` occurred.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct OutcomeCounts([u64; COUNT]);

impl Default for OutcomeCounts {
    fn default() -> Self {
        Self([0; COUNT])
    }
}

impl OutcomeCounts {
    pub(super) fn of(&self, branch: RuleOutcome) -> u64 {
        self.0[branch as usize]
    }

    pub(super) fn add(&mut self, other: &Self) {
        self.0.iter_mut().zip(other.0).for_each(|(own, count)| *own += count);
    }
}

thread_local! {
    static COUNTS: [Cell<u64>; COUNT] = const { [const { Cell::new(0) }; COUNT] };
}

fn count(branch: RuleOutcome) {
    COUNTS.with(|counts| {
        let counts = &counts[branch as usize];
        counts.set(counts.get() + 1);
    });
}

/// Sets all counters to 0.
pub(super) fn reset() {
    COUNTS.with(|counts| counts.iter().for_each(|counts| counts.set(0)));
}

/// The counters since [`reset`].
pub(super) fn counts() -> OutcomeCounts {
    let mut taken = OutcomeCounts::default();
    COUNTS.with(|counts| {
        taken.0.iter_mut().zip(counts).for_each(|(own, counts)| *own = counts.get());
    });
    taken
}

/// An honest cluster whose rules count their answers. These rules decide like the default rules, so
/// the runs do not change.
pub fn counting() -> ClusterVariant {
    let rules = Rules {
        grant_vote,
        vote_in_term,
        tally,
        answer_counts,
        joint_tally,
        joint_commit,
        lease_in_force,
        may_campaign,
        campaign_term,
        compare_terms,
        timer_survives_term,
        log_matches,
        conflicts,
        follower_commit,
        append_acknowledged,
        heartbeat_commit,
        is_acknowledgement,
        leader_commit,
        next_after_rejection,
        pause_lifted,
        accept_snapshot,
        snapshot_in_log,
        may_read,
        read_position,
        reads_confirmed,
        may_change_membership,
        ..Rules::default()
    };
    let store_rules = StoreRules {
        may_serve,
        session_verdict,
        snapshot_index,
        compact_to,
        ..StoreRules::default()
    };
    ClusterVariant { rules, store_rules, ..ClusterVariant::default() }
}

/// Counts an answer and returns it.
fn count_answer(answer: bool, yes: RuleOutcome, no: RuleOutcome) -> bool {
    count(if answer { yes } else { no });
    answer
}

fn grant_vote(request: &VoteRequest) -> VoteVerdict {
    let verdict = rules::grant_vote(request);
    match verdict {
        VoteVerdict::Grant if request.pre_vote_ahead => count(RuleOutcome::PreVoteGranted),
        VoteVerdict::Grant => count(RuleOutcome::VoteGranted),
        VoteVerdict::AlreadyVoted(_) => count(RuleOutcome::VoteGiven),
        VoteVerdict::HasLeader(_) => count(RuleOutcome::VoteHasLeader),
        VoteVerdict::LogBehind { .. } => count(RuleOutcome::VoteLogBehind),
        // The peers of a world have no priorities.
        VoteVerdict::LowPriority { .. } => {}
    }
    verdict
}

fn vote_in_term(old_term: u64, new_term: u64, vote: u64) -> u64 {
    count(if old_term == new_term { RuleOutcome::VoteKept } else { RuleOutcome::VoteReset });
    rules::vote_in_term(old_term, new_term, vote)
}

fn tally(granted: usize, refused: usize, quorum: usize, voters: usize) -> Tally {
    let tally = rules::tally(granted, refused, quorum, voters);
    count(match tally {
        Tally::Won => RuleOutcome::ElectionWon,
        Tally::Lost => RuleOutcome::ElectionLost,
        Tally::Pending => RuleOutcome::ElectionPending,
    });
    tally
}

fn answer_counts(earlier: Option<bool>) -> bool {
    count_answer(rules::answer_counts(earlier), RuleOutcome::AnswerFirst, RuleOutcome::AnswerAgain)
}

fn joint_tally(incoming: Tally, outgoing: Tally) -> Tally {
    let tally = rules::joint_tally(incoming, outgoing);
    count(match tally {
        Tally::Won => RuleOutcome::JointWon,
        Tally::Lost => RuleOutcome::JointLost,
        Tally::Pending => RuleOutcome::JointPending,
    });
    tally
}

fn joint_commit(incoming: u64, outgoing: u64) -> u64 {
    count(RuleOutcome::JointCommit);
    rules::joint_commit(incoming, outgoing)
}

fn lease_in_force(check: &LeaseCheck) -> bool {
    count_answer(rules::lease_in_force(check), RuleOutcome::LeaseHolds, RuleOutcome::LeaseOver)
}

fn may_campaign(check: &CampaignCheck) -> bool {
    count_answer(rules::may_campaign(check), RuleOutcome::Campaigns, RuleOutcome::CampaignRefused)
}

fn campaign_term(term: u64, is_candidate: bool) -> u64 {
    count(if is_candidate { RuleOutcome::CampaignAgain } else { RuleOutcome::CampaignFirst });
    rules::campaign_term(term, is_candidate)
}

fn compare_terms(check: &TermCheck) -> TermVerdict {
    let verdict = rules::compare_terms(check);
    count(match verdict {
        TermVerdict::Stale => RuleOutcome::TermStale,
        TermVerdict::Current => RuleOutcome::TermCurrent,
        TermVerdict::StepDown => RuleOutcome::TermNewer,
        TermVerdict::Hypothetical => RuleOutcome::TermHypothetical,
    });
    verdict
}

fn timer_survives_term(follows: bool, from_leader: bool) -> bool {
    let runs = rules::timer_survives_term(follows, from_leader);
    count_answer(runs, RuleOutcome::TimerRuns, RuleOutcome::TimerStarts)
}

fn log_matches(previous: EntryId, own_term: Option<u64>) -> bool {
    count_answer(
        rules::log_matches(previous, own_term),
        RuleOutcome::LogMatches,
        RuleOutcome::LogDiffers,
    )
}

fn conflicts(incoming: EntryId, own_term: u64) -> bool {
    count_answer(
        rules::conflicts(incoming, own_term),
        RuleOutcome::EntryConflicts,
        RuleOutcome::EntryKept,
    )
}

fn follower_commit(committed: u64, leader_commit: u64, last_new: u64) -> u64 {
    let index = rules::follower_commit(committed, leader_commit, last_new);
    count(match index {
        _ if index == committed => RuleOutcome::CommitStays,
        _ if index < leader_commit => RuleOutcome::CommitClamped,
        _ => RuleOutcome::CommitFollows,
    });
    index
}

fn append_acknowledged(last_new: u64, own_last: u64) -> u64 {
    count(if last_new < own_last { RuleOutcome::AppendTail } else { RuleOutcome::AppendVouched });
    rules::append_acknowledged(last_new, own_last)
}

fn heartbeat_commit(committed: u64, matched: u64) -> u64 {
    count(if matched < committed {
        RuleOutcome::HeartbeatClamped
    } else {
        RuleOutcome::HeartbeatCommit
    });
    rules::heartbeat_commit(committed, matched)
}

fn is_acknowledgement(reject: bool) -> bool {
    count_answer(
        rules::is_acknowledgement(reject),
        RuleOutcome::Acknowledged,
        RuleOutcome::AppendRejected,
    )
}

fn leader_commit(check: &CommitCheck) -> u64 {
    count(match check {
        _ if check.quorum_index <= check.committed => RuleOutcome::LeaderNoNews,
        _ if check.quorum_term != Some(check.term) => RuleOutcome::LeaderOlderTerm,
        _ => RuleOutcome::LeaderCommits,
    });
    rules::leader_commit(check)
}

fn next_after_rejection(rejection: &Rejection) -> Option<u64> {
    let next = rules::next_after_rejection(rejection);
    count(match next {
        None => RuleOutcome::RejectionOld,
        Some(_) if rejection.pipelined => RuleOutcome::ProbePipelined,
        Some(_) => RuleOutcome::ProbeBack,
    });
    next
}

fn pause_lifted(window_full: bool) -> bool {
    count(if window_full { RuleOutcome::WindowReopened } else { RuleOutcome::PauseLifted });
    rules::pause_lifted(window_full)
}

fn accept_snapshot(snapshot: u64, committed: u64) -> bool {
    let accepted = rules::accept_snapshot(snapshot, committed);
    count_answer(accepted, RuleOutcome::SnapshotTaken, RuleOutcome::SnapshotOld)
}

fn snapshot_in_log(snapshot: EntryId, own_term: Option<u64>) -> bool {
    let in_log = rules::snapshot_in_log(snapshot, own_term);
    count_answer(in_log, RuleOutcome::SnapshotInLog, RuleOutcome::SnapshotReplaces)
}

fn may_read(committed_term: Option<u64>, term: u64) -> bool {
    count_answer(
        rules::may_read(committed_term, term),
        RuleOutcome::ReadAllowed,
        RuleOutcome::ReadTooEarly,
    )
}

fn read_position(sent: u64, confirmed: u64) -> u64 {
    count(if sent > confirmed { RuleOutcome::ReadBeside } else { RuleOutcome::ReadAlone });
    rules::read_position(sent, confirmed)
}

fn reads_confirmed(quorum_position: u64, sent: u64, confirmed: u64) -> u64 {
    let position = rules::reads_confirmed(quorum_position, sent, confirmed);
    count(if position > confirmed {
        RuleOutcome::ReadConfirmed
    } else {
        RuleOutcome::ReadUnconfirmed
    });
    position
}

fn may_change_membership(pending: u64, applied: u64) -> bool {
    let may = rules::may_change_membership(pending, applied);
    count_answer(may, RuleOutcome::ChangeAllowed, RuleOutcome::ChangeRefused)
}

fn may_serve(applied: u64, read_index: u64) -> bool {
    count_answer(
        store::may_serve(applied, read_index),
        RuleOutcome::ServesRead,
        RuleOutcome::ReadWaits,
    )
}

fn session_verdict(last: Option<u64>, sequence: u64) -> SessionVerdict {
    let verdict = store::session_verdict(last, sequence);
    count(match verdict {
        SessionVerdict::Execute => RuleOutcome::SessionExecutes,
        SessionVerdict::Repeat => RuleOutcome::SessionRepeats,
        SessionVerdict::Stale => RuleOutcome::SessionStale,
        SessionVerdict::Expired => RuleOutcome::SessionExpired,
    });
    verdict
}

fn snapshot_index(applied: u64, committed: u64) -> u64 {
    count(if applied < committed {
        RuleOutcome::SnapshotLags
    } else {
        RuleOutcome::SnapshotCurrent
    });
    store::snapshot_index(applied, committed)
}

fn compact_to(first: u64, applied: u64, count_limit: u64) -> Option<u64> {
    let index = store::compact_to(first, applied, count_limit);
    count(if index.is_some() { RuleOutcome::LogDropped } else { RuleOutcome::LogStays });
    index
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_answer_is_counted_by_its_branch_and_handed_on() {
        reset();
        let ClusterVariant { rules, store_rules, .. } = counting();
        assert!((rules.log_matches)(EntryId::new(2, 7), Some(2)));
        assert!(!(rules.log_matches)(EntryId::new(2, 7), None));
        assert!(!(rules.log_matches)(EntryId::new(2, 7), Some(1)));
        assert_eq!((store_rules.session_verdict)(Some(3), 3), SessionVerdict::Repeat);
        let counted = counts();
        let of = |branches: [RuleOutcome; 4]| branches.map(|branch| counted.of(branch));
        let branches = [
            RuleOutcome::LogMatches,
            RuleOutcome::LogDiffers,
            RuleOutcome::SessionRepeats,
            RuleOutcome::SessionStale,
        ];
        assert_eq!(of(branches), [1, 2, 1, 0]);
        reset();
        assert_eq!(counts(), OutcomeCounts::default());
    }

    #[test]
    fn every_branch_has_a_name_of_its_own() {
        let mut names = RuleOutcome::ALL.map(RuleOutcome::name);
        names.sort_unstable();
        assert!(names.windows(2).all(|pair| pair[0] != pair[1]));
    }
}
