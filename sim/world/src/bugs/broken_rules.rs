//! Rules with one mistake each.

use raft_core::proto::eraftpb::{ConfState, MessageType};
use raft_core::rules::{
    CampaignCheck, CommitCheck, LeaseCheck, NonVoterProgress, Rejection, Tally, TermCheck,
    TermVerdict, VoteRequest, VoteVerdict, common_index, compare_terms, grant_vote, leader_commit,
    lease_in_force, may_campaign, next_after_rejection, tally,
};
use raft_core::{EntryId, Rules};
use raft_kv::StoreRules;
use raft_kv::rules::{SessionVerdict, session_verdict};

use crate::world::{ClusterVariant, DriverBugs, SendOrder, StoreBug};

/// An honest cluster with one wrong rule.
macro_rules! broken {
    ($($name:ident: $kind:ident { $field:ident: $rule:expr })*) => {
        $(pub(super) fn $name() -> ClusterVariant {
            $kind { $field: $rule, ..$kind::default() }.into()
        })*
    };
}

broken! {
    counts_older_terms: Rules { leader_commit: commit_by_counting }
    votes_twice: Rules { grant_vote: forget_vote }
    votes_without_log_check: Rules { grant_vote: ignore_log }
    compares_lengths: Rules { grant_vote: compare_length_only }
    compares_terms: Rules { grant_vote: compare_last_term_only }
    always_truncates: Rules { conflicts: |_, _| true }
    heartbeat_commits_too_much: Rules { heartbeat_commit: |committed, _| committed }
    reads_before_own_commit: Rules { may_read: |_, _| true }
    reads_without_quorum: Rules { reads_confirmed: |_, sent, _| sent }
    takes_older_terms: Rules { compare_terms: accept_older_terms }
    half_a_quorum: Rules { quorum: |voters| voters / 2 }
    takes_late_votes: Rules { compare_terms: accept_late_votes }
    takes_late_acknowledgements: Rules { compare_terms: accept_late_acknowledgements }
    pre_vote_raises_term: Rules { compare_terms: take_pre_vote_for_newer_term }
    rejection_is_success: Rules { is_acknowledgement: |_| true }
    keeps_votes: Rules { votes_survive: |_, _| true }
    keeps_term: Rules { campaign_term: |term, again| if again { term } else { term + 1 } }
    read_joins_older_round: Rules { read_position: |sent, confirmed| sent.max(confirmed + 1) }
    any_term_resets_timer: Rules { timer_survives_term: |_, _| false }
    counts_votes_twice: Rules { answer_counts: |_| true }
    keeps_tail_under_snapshot: Rules { snapshot_in_log: |_, own_term| own_term.is_some() }
    unsorted_quorum_index: Rules { common_index: take_unsorted }
    counts_removed_leader: Rules { common_index: count_removed_leader }
    counts_learners: Rules { common_index: count_learners }
    window_stays_full: Rules { pause_lifted: |window_full| !window_full }
    never_truncates: Rules { conflicts: |_, _| false }
    skips_log_check: Rules { log_matches: |_, _| true }
    checks_index_only: Rules { log_matches: |_, own_term| own_term.is_some() }
    vote_outlives_term: Rules { vote_in_term: |_, _, vote| vote }
    never_steps_back: Rules { next_after_rejection: never_step_back }
    fixed_timeouts: Rules { election_timeout: |base, _| base }
    never_steps_down: Rules { compare_terms: ignore_newer_terms }
    takes_old_snapshots: Rules { accept_snapshot: |_, _| true }
    changes_at_once: Rules { may_change_membership: |_, _| true }
    one_half_elects: Rules { joint_tally: |incoming, _| incoming }
    pre_votes_without_log_check: Rules { grant_vote: ignore_log_in_pre_vote }
    executes_again: StoreRules { session_verdict: |_, _| SessionVerdict::Execute }
    serves_too_early: StoreRules { may_serve: |_, _| true }
    snapshot_without_sessions: StoreRules { snapshot_sessions: || false }
    snapshot_without_members: StoreRules { snapshot_members: |own, _| own.clone() }
    snapshot_labelled_commit: StoreRules { snapshot_index: |_, committed| committed }
    acknowledges_too_early: DriverBugs { early_messages: true }
    writes_engines_separately: DriverBugs { torn_batches: true }
    forgets_votes: DriverBugs { forgotten_votes: true }
    forgets_terms: DriverBugs { forgotten_terms: true }
    keeps_tails: DriverBugs { kept_tails: true }
    counts_unwritten_entries: DriverBugs { early_receipts: true }
    mixes_up_snapshots: DriverBugs { stale_receipts: true }
    sends_no_snapshots: DriverBugs { unsent_snapshots: true }
    checks_no_quorum: DriverBugs { unchecked_quorum: true }
    sends_in_map_order: DriverBugs { order: SendOrder::Map }
    sends_in_hash_order: DriverBugs { order: SendOrder::Hash { bits: 64 } }
    changes_members_too_early: StoreRules { may_change_members: |_, _| true }
    loses_end_of_batch: DriverBugs { store: StoreBug::LosesEndOfBatch }
    deletes_end_of_range: DriverBugs { store: StoreBug::DeletesEndOfRange }
    miscounts_range: DriverBugs { store: StoreBug::MiscountsRange }
    scans_too_much: DriverBugs { store: StoreBug::ScansTooMuch }
    misses_empty_values: DriverBugs { store: StoreBug::MissesEmptyValues }
    hides_what_it_found: DriverBugs { store: StoreBug::HidesWhatItFound }
    forgets_answers: DriverBugs { store: StoreBug::ForgetsAnswers }
    acknowledges_lost_writes: DriverBugs { store: StoreBug::AcknowledgesLostWrites }
    hides_lost_writes: DriverBugs { store: StoreBug::HidesLostWrites }
    keeps_deleted: DriverBugs { store: StoreBug::KeepsDeleted }
    serves_forgotten_sessions: StoreRules { session_verdict: execute_in_forgotten_session }
    forgets_sessions_in_use: StoreRules { session_used: |_| 0 }
    snapshot_sees_later_writes: StoreRules { snapshot_stands_still: || false }
    one_half_commits: Rules { joint_commit: |incoming, _| incoming }
    takes_late_heartbeat_answers: Rules { compare_terms: accept_late_heartbeat_answers }
    forgets_promise: Rules { lease_in_force: ignore_promise }
    takes_newer_or_longer: Rules { grant_vote: accept_newer_or_longer }
    rounds_quorum_up: Rules { quorum: |voters| voters.div_ceil(2) }
    counts_answers: Rules { tally: tally_answers }
    executes_old_copies: StoreRules { session_verdict: execute_old_copies }
    keeps_later_terms: Rules { conflicts: |incoming, own_term| incoming.term > own_term }
    confirms_all_reads: Rules { reads_confirmed: confirm_all_reads }
    serves_one_entry_early: StoreRules { may_serve: |applied, index| applied + 1 >= index }
    new_role_clears_vote: Rules { vote_in_term: |_, _, _| 0 }
    misses_terms_of_answers: Rules { compare_terms: ignore_newer_terms_in_answers }
    takes_late_rejections: Rules { next_after_rejection: follow_every_rejection }
    heartbeat_commits_matched: Rules { heartbeat_commit: |_, matched| matched }
    commits_one_entry: Rules { leader_commit: commit_one_entry }
    takes_late_transfers: Rules { compare_terms: accept_late_transfers }
    snapshot_labelled_early: StoreRules { snapshot_index: |applied, _| applied.saturating_sub(1) }
    snapshot_adds_voters: StoreRules { snapshot_members: keep_own_voters }
    takes_gap_for_repeat: StoreRules { session_verdict: execute_next_number_only }
    campaigns_with_old_members: Rules { may_campaign: ignore_unapplied_change }
}

/// A leader that steps back exactly to the last common entry replaces a follower's stale tail with
/// its first append. A leader that steps back further is also correct, but sends earlier entries
/// first. Only such a leader exposes a follower that mistakes its own tail for the leader's
/// entries.
fn with_further_steps_back() -> Rules {
    Rules { next_after_rejection: step_back_one_more, ..Rules::default() }
}

pub(super) fn commits_own_tail() -> ClusterVariant {
    let follower_commit = |own: u64, leaders, _| own.max(leaders);
    Rules { follower_commit, ..with_further_steps_back() }.into()
}

pub(super) fn acknowledges_own_tail() -> ClusterVariant {
    Rules { append_acknowledged: |_, own_last| own_last, ..with_further_steps_back() }.into()
}

fn step_back_one_more(rejection: &Rejection) -> Option<u64> {
    let next = next_after_rejection(rejection)?;
    Some(next.saturating_sub(1).max(rejection.matched + 1))
}

fn commit_by_counting(check: &CommitCheck) -> u64 {
    check.committed.max(check.quorum_index)
}

fn forget_vote(request: &VoteRequest) -> VoteVerdict {
    grant_vote(&VoteRequest { voted_for: 0, leader: 0, ..*request })
}

fn ignore_log(request: &VoteRequest) -> VoteVerdict {
    grant_vote(&VoteRequest { own_last: request.candidate_last, ..*request })
}

fn ignore_log_in_pre_vote(request: &VoteRequest) -> VoteVerdict {
    if request.pre_vote_ahead { VoteVerdict::Grant } else { grant_vote(request) }
}

fn compare_length_only(request: &VoteRequest) -> VoteVerdict {
    let candidate_last = EntryId { term: request.own_last.term, ..request.candidate_last };
    grant_vote(&VoteRequest { candidate_last, ..*request })
}

fn compare_last_term_only(request: &VoteRequest) -> VoteVerdict {
    let candidate_last = EntryId { index: request.own_last.index, ..request.candidate_last };
    grant_vote(&VoteRequest { candidate_last, ..*request })
}

fn accept_older_terms(check: &TermCheck) -> TermVerdict {
    match compare_terms(check) {
        TermVerdict::Stale => TermVerdict::Current,
        verdict => verdict,
    }
}

fn accept_late_votes(check: &TermCheck) -> TermVerdict {
    let late_vote = check.kind == MessageType::MsgRequestVoteResponse;
    if late_vote { accept_older_terms(check) } else { compare_terms(check) }
}

fn accept_late_acknowledgements(check: &TermCheck) -> TermVerdict {
    let late_answer = check.kind == MessageType::MsgAppendResponse;
    if late_answer { accept_older_terms(check) } else { compare_terms(check) }
}

fn take_pre_vote_for_newer_term(check: &TermCheck) -> TermVerdict {
    match compare_terms(check) {
        // Do not change the verdict on a granted pre-vote. Otherwise no candidate could win.
        TermVerdict::Hypothetical if check.kind == MessageType::MsgRequestPreVote => {
            TermVerdict::StepDown
        }
        verdict => verdict,
    }
}

fn ignore_newer_terms(check: &TermCheck) -> TermVerdict {
    if check.theirs < check.own { TermVerdict::Stale } else { TermVerdict::Current }
}

/// Takes the index at the quorum's position without sorting the voters' indexes first.
fn take_unsorted(
    quorum: usize,
    voters: &mut [u64],
    _: &mut dyn Iterator<Item = NonVoterProgress>,
) -> u64 {
    let position = voters.len().checked_sub(quorum);
    position.and_then(|position| voters.get(position)).copied().unwrap_or(0)
}

/// Counts learners, too, for a majority of the voters.
fn count_learners(
    quorum: usize,
    voters: &mut [u64],
    others: &mut dyn Iterator<Item = NonVoterProgress>,
) -> u64 {
    let mut numbers: Vec<u64> = voters.to_vec();
    numbers.extend(others.map(|other| other.reached));
    common_index(quorum, &mut numbers, &mut std::iter::empty())
}

fn count_removed_leader(
    quorum: usize,
    voters: &mut [u64],
    others: &mut dyn Iterator<Item = NonVoterProgress>,
) -> u64 {
    count_learners(quorum, voters, &mut others.filter(|other| other.own))
}

fn execute_in_forgotten_session(last: Option<u64>, sequence: u64) -> SessionVerdict {
    match session_verdict(last, sequence) {
        SessionVerdict::Expired => SessionVerdict::Execute,
        verdict => verdict,
    }
}

fn never_step_back(rejection: &Rejection) -> Option<u64> {
    Some(rejection.next)
}

fn accept_late_heartbeat_answers(check: &TermCheck) -> TermVerdict {
    let late_answer = check.kind == MessageType::MsgHeartbeatResponse;
    if late_answer { accept_older_terms(check) } else { compare_terms(check) }
}

/// A voter refuses to vote only while it knows a leader. After a restart it knows no leader.
fn ignore_promise(check: &LeaseCheck) -> bool {
    lease_in_force(&LeaseCheck { promised: false, ..*check })
}

fn accept_newer_or_longer(request: &VoteRequest) -> VoteVerdict {
    let is_as_long = request.candidate_last.index >= request.own_last.index;
    if is_as_long { ignore_log(request) } else { grant_vote(request) }
}

/// A candidate also wins if a quorum has answered, and most of these answers are votes.
fn tally_answers(granted: usize, refused: usize, quorum: usize, voters: usize) -> Tally {
    let is_ahead = granted + refused >= quorum && granted > refused;
    if is_ahead { Tally::Won } else { tally(granted, refused, quorum, voters) }
}

fn execute_old_copies(last: Option<u64>, sequence: u64) -> SessionVerdict {
    match session_verdict(last, sequence) {
        SessionVerdict::Stale => SessionVerdict::Execute,
        verdict => verdict,
    }
}

fn confirm_all_reads(quorum_position: u64, sent: u64, confirmed: u64) -> u64 {
    if quorum_position > confirmed { sent } else { confirmed }
}

/// Only the handlers of requests check for a newer term.
fn ignore_newer_terms_in_answers(check: &TermCheck) -> TermVerdict {
    let is_answer = matches!(
        check.kind,
        MessageType::MsgAppendResponse
            | MessageType::MsgHeartbeatResponse
            | MessageType::MsgRequestVoteResponse
            | MessageType::MsgRequestPreVoteResponse
    );
    match compare_terms(check) {
        TermVerdict::StepDown if is_answer => TermVerdict::Stale,
        verdict => verdict,
    }
}

/// The leader follows the hint without checking whether the rejection is outdated.
fn follow_every_rejection(rejection: &Rejection) -> Option<u64> {
    Some(rejection.rejected.min(rejection.hint.saturating_add(1)))
}

fn commit_one_entry(check: &CommitCheck) -> u64 {
    leader_commit(check).min(check.committed + 1)
}

fn accept_late_transfers(check: &TermCheck) -> TermVerdict {
    let is_transfer = check.kind == MessageType::MsgTimeoutNow;
    if is_transfer { accept_older_terms(check) } else { compare_terms(check) }
}

/// Adds the snapshot's voters to the known voters, instead of replacing them.
fn keep_own_voters(own: &ConfState, mut snapshot: ConfState) -> ConfState {
    snapshot.voters.extend(own.voters.iter().filter(|id| !snapshot.learners.contains(id)));
    snapshot.voters.sort_unstable();
    snapshot.voters.dedup();
    snapshot
}

fn execute_next_number_only(last: Option<u64>, sequence: u64) -> SessionVerdict {
    match session_verdict(last, sequence) {
        SessionVerdict::Execute if last != sequence.checked_sub(1) => SessionVerdict::Repeat,
        verdict => verdict,
    }
}

fn ignore_unapplied_change(check: &CampaignCheck) -> bool {
    may_campaign(&CampaignCheck { unapplied_change: false, ..*check })
}
