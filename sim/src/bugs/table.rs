//! All bugs of the catalogue, in the order of their numbers.

use super::Implementation::Missing;
use super::{BrokenCluster, Bug, Implementation, broken_rules as rules};
use crate::invariants::Invariant::{self, *};
use crate::scenario::nemesis::FaultClass;
use crate::scenario::{Reads, Settings, Span};
use crate::world::variant::ClusterVariant;

const fn bug(
    id: u32,
    name: &'static str,
    expected: &'static [Invariant],
    make: Implementation,
) -> Bug {
    Bug { id, name, expected, make }
}

/// A cluster with this bug, under all faults and with random settings.
const fn under_all_faults(variant: fn() -> ClusterVariant) -> Implementation {
    with_settings(variant, |_| {})
}

/// Like [`under_all_faults`], but `tweak` sets some of the settings.
const fn with_settings(
    variant: fn() -> ClusterVariant,
    tweak: fn(&mut Settings),
) -> Implementation {
    Implementation::Broken(BrokenCluster { variant, tweak, classes: &[], crowded: false })
}

/// Like [`with_settings`], but only under these faults.
const fn under_faults(
    classes: &'static [FaultClass],
    variant: fn() -> ClusterVariant,
    tweak: fn(&mut Settings),
) -> Implementation {
    Implementation::Broken(BrokenCluster { variant, tweak, classes, crowded: false })
}

/// Like [`under_faults`], but with few peers and many requests.
const fn busy_cluster(
    classes: &'static [FaultClass],
    variant: fn() -> ClusterVariant,
    tweak: fn(&mut Settings),
) -> Implementation {
    Implementation::Broken(BrokenCluster { variant, tweak, classes, crowded: true })
}

/// Campaigns while links hold messages back, so that late messages arrive all at once.
const CLOGS_AND_CAMPAIGNS: &[FaultClass] = &[FaultClass::Clogs, FaultClass::Campaigns];

/// Faults that can keep an old leader from learning that another peer was elected.
const DEPOSED_UNAWARE: &[FaultClass] = &[
    FaultClass::Isolation,
    FaultClass::Partitions,
    FaultClass::OneWayCuts,
    FaultClass::Clogs,
    FaultClass::Campaigns,
];

/// Faults that cut off a leader while clocks run at different speeds.
const CLOCKS_AND_CUTS: &[FaultClass] = &[
    FaultClass::Drift,
    FaultClass::Freezes,
    FaultClass::Pauses,
    FaultClass::Partitions,
    FaultClass::Isolation,
    FaultClass::Campaigns,
];

/// Each append carries one entry, and several appends are in flight.
fn one_entry_per_append(settings: &mut Settings) {
    settings.append_bytes_max = 1;
    settings.appends_in_flight_max = 8;
}

/// The state machine applies one entry with each write.
fn one_entry_per_write(settings: &mut Settings) {
    settings.apply_bytes_max = 1;
}

/// Leaders without a quorum step down. Reads use no lease, so they do not rely on this check.
fn check_quorum(settings: &mut Settings) {
    (settings.check_quorum, settings.pre_vote) = (true, true);
    settings.reads = Reads::Index;
}

fn quick_retries_and_leases(settings: &mut Settings) {
    quick_retries(settings);
    settings.reads = Reads::Lease;
    settings.check_quorum = true;
}

/// Clients do not wait for their earlier requests, and ask another peer after 300 ms. A leader does
/// not step down until it sees a later term.
fn quick_retries(settings: &mut Settings) {
    settings.sessions = false;
    settings.client_timeout_us = 300_000;
    quick_elections(settings);
}

/// Leaders do not check their quorum. Reads use no lease, because a lease needs this check.
fn no_check_quorum(settings: &mut Settings) {
    index_reads(settings);
    settings.check_quorum = false;
}

/// Elections are quick and without pre-votes, and leaders do not check their quorum.
fn quick_elections(settings: &mut Settings) {
    no_check_quorum(settings);
    settings.pre_vote = false;
    (settings.tick_us, settings.election_tick, settings.heartbeat_tick) = (20_000, 10, 1);
    settings.latency = Span { min_us: 500, max_us: 5_000 };
    settings.sync = Span { min_us: 1, max_us: 1_000 };
}

fn no_pre_vote(settings: &mut Settings) {
    settings.pre_vote = false;
}

/// Only pre-votes protect a leader from returning peers. Leaders do not check their quorum.
fn only_pre_vote(settings: &mut Settings) {
    no_check_quorum(settings);
    settings.pre_vote = true;
}

/// Logs keep all their entries, and each append carries one entry.
fn one_entry_per_append_and_no_snapshots(settings: &mut Settings) {
    one_entry_per_append(settings);
    no_check_quorum(settings);
    settings.log_gc_entries = 128_000;
}

/// Only one append is in flight.
fn one_append_in_flight(settings: &mut Settings) {
    settings.appends_in_flight_max = 1;
}

fn index_reads(settings: &mut Settings) {
    settings.reads = Reads::Index;
}

/// Logs are compacted early, so that a peer that was away needs a snapshot.
fn short_logs(settings: &mut Settings) {
    settings.log_gc_ticks = 1;
    settings.log_gc_entries = 2;
}

/// All messages take the same time, which is longer than a tick.
fn slow_network(settings: &mut Settings) {
    settings.tick_us = 50_000;
    settings.latency = Span { min_us: 100_000, max_us: 100_000 };
}

const NO_ROLL_BACK: &str = "members change when their entry is applied, and that is never cut";

/// The bugs of version 0.1.0. Programs written for that version expect an array of this length.
pub const ALL: [Bug; 57] = match BUGS.first_chunk() {
    Some(first) => *first,
    None => panic!("bugs are only added"),
};

/// All bugs, in the order of their numbers.
#[rustfmt::skip]
pub const BUGS: [Bug; 90] = [
    bug(1, "an older term's entry is committed by counting", &[CommitRule, LeaderCompleteness],
        with_settings(rules::counts_older_terms, one_entry_per_append)),
    bug(2, "the vote is not persisted", &[VoteOnce, DiskMirror],
        under_all_faults(rules::forgets_votes)),
    bug(3, "the term is not persisted", &[Outbox, VoteOnce, Monotonicity, DiskMirror],
        under_all_faults(rules::forgets_terms)),
    bug(4, "a peer votes twice in a term", &[VoteOnce, ElectionSafety],
        under_all_faults(rules::votes_twice)),
    bug(5, "votes do not ask how new a log is", &[LeaderCompleteness],
        under_all_faults(rules::votes_without_log_check)),
    bug(6, "logs are compared by length only", &[LeaderCompleteness],
        under_all_faults(rules::compares_lengths)),
    bug(7, "logs are compared by the last term only", &[LeaderCompleteness],
        under_all_faults(rules::compares_terms)),
    bug(8, "every append cuts the log", &[Truncation, CommitDurability, Outbox],
        under_all_faults(rules::always_truncates)),
    bug(9, "a follower commits its own tail", &[StateMachineSafety, CommitDurability],
        with_settings(rules::commits_own_tail, one_entry_per_append_and_no_snapshots)),
    bug(10, "a heartbeat commits what a follower may not hold",
        &[StateMachineSafety, Convergence],
        under_all_faults(rules::heartbeat_commits_too_much)),
    bug(11, "reads are served before a commit of the own term", &[ReadFreshness, Linearizability],
        with_settings(rules::reads_before_own_commit, index_reads)),
    bug(12, "reads are served without a quorum", &[ReadFreshness, Linearizability],
        busy_cluster(DEPOSED_UNAWARE, rules::reads_without_quorum, quick_retries)),
    bug(13, "a lease ignores that clocks drift", &[ReadFreshness, Linearizability],
        busy_cluster(CLOCKS_AND_CUTS, ClusterVariant::default, quick_retries_and_leases)),
    bug(14, "messages of older terms are taken",
        &[Truncation, StateMachineSafety, ElectionSafety, VoteOnce],
        under_all_faults(rules::takes_older_terms)),
    bug(15, "a follower vouches for its tail", &[CommitDurability, Outbox, StateMachineSafety],
        with_settings(rules::acknowledges_own_tail, one_entry_per_append_and_no_snapshots)),
    bug(16, "a rejection counts as success", &[CommitDurability, LogOrder, Convergence],
        under_all_faults(rules::rejection_is_success)),
    bug(17, "messages leave before their promise is durable", &[Outbox, VoteOnce, CommitDurability],
        under_all_faults(rules::acknowledges_too_early)),
    bug(18, "a leader counts its entry before it is durable", &[CommitDurability],
        under_all_faults(rules::counts_unwritten_entries)),
    bug(19, "a late vote counts in another term", &[ElectionSafety, LeaderCompleteness],
        under_faults(CLOGS_AND_CAMPAIGNS, rules::takes_late_votes, quick_elections)),
    bug(20, "votes of an earlier campaign count", &[ElectionSafety, Convergence],
        with_settings(rules::keeps_votes, no_pre_vote)),
    bug(21, "half of the peers are a quorum", &[CommitDurability, ElectionSafety],
        under_all_faults(rules::half_a_quorum)),
    bug(22, "a retried command is executed again", &[ExactlyOnce, Linearizability],
        under_all_faults(rules::executes_again)),
    bug(23, "entries in conflict are kept", &[StateMachineSafety, LogMatching, LogOrder, CommitDurability],
        under_all_faults(rules::never_truncates)),
    bug(24, "an append is taken without a look at what is before it",
        &[LogMatching, LogOrder, Outbox],
        under_all_faults(rules::skips_log_check)),
    bug(25, "an append is taken if the entry before it is there, of whatever term", &[LogMatching],
        under_all_faults(rules::checks_index_only)),
    bug(26, "a vote outlives its term", &[Convergence], under_all_faults(rules::vote_outlives_term)),
    bug(27, "a leader never steps back to where logs agree", &[Convergence],
        under_all_faults(rules::never_steps_back)),
    bug(28, "all election time-outs are equal", &[Convergence],
        under_faults(&[FaultClass::Isolation], rules::fixed_timeouts, slow_network)),
    bug(29, "a candidate campaigns again in the same term", &[Convergence, MajorityProgress],
        with_settings(rules::keeps_term, no_pre_vote)),
    bug(30, "a read is answered before its index is applied", &[ReadFreshness, Linearizability],
        with_settings(rules::serves_too_early, |settings| {
            index_reads(settings);
            one_entry_per_write(settings);
        })),
    bug(31, "a read reuses an older round", &[ReadFreshness, Linearizability],
        busy_cluster(CLOGS_AND_CAMPAIGNS, rules::read_joins_older_round, quick_retries)),
    bug(32, "an acknowledgement of an older term counts",
        &[StateMachineSafety, LogOrder, CommitDurability],
        under_all_faults(rules::takes_late_acknowledgements)),
    bug(33, "nobody steps down for a higher term", &[VoteOnce, Convergence, Quiet],
        under_all_faults(rules::never_steps_down)),
    bug(34, "a refused vote resets the election timer", &[Convergence, MajorityProgress],
        under_all_faults(rules::any_term_resets_timer)),
    bug(35, "one vote that comes twice counts twice",
        &[ElectionSafety, Membership, LeaderCompleteness],
        under_all_faults(rules::counts_votes_twice)),
    bug(36, "a snapshot has no sessions", &[ExactlyOnce, SnapshotFidelity],
        with_settings(rules::snapshot_without_sessions, short_logs)),
    bug(37, "a snapshot has no members", &[Membership, SnapshotFidelity],
        with_settings(rules::snapshot_without_members, short_logs)),
    bug(38, "an old snapshot is taken", &[Monotonicity, SnapshotFidelity, Truncation],
        with_settings(rules::takes_old_snapshots, short_logs)),
    bug(39, "a snapshot of what is applied is labelled with the commit index",
        &[SnapshotFidelity, StateMachineSafety], with_settings(rules::snapshot_labelled_commit, |settings| {
            short_logs(settings);
            one_entry_per_write(settings);
        })),
    bug(40, "a snapshot leaves a tail in conflict",
        &[StateMachineSafety, LogMatching, Truncation, Convergence],
        with_settings(rules::keeps_tail_under_snapshot, short_logs)),
    bug(41, "entries that were cut come back at a restart", &[DiskMirror, LeaderCompleteness],
        under_all_faults(rules::keeps_tails)),
    bug(42, "an older snapshot's write acknowledges a newer one", &[Outbox],
        with_settings(rules::mixes_up_snapshots, short_logs)),
    bug(43, "the quorum's index is taken from an unsorted list", &[CommitDurability],
        under_all_faults(rules::unsorted_quorum_index)),
    bug(44, "members change before a commit of the own term", &[Membership, LeaderCompleteness],
        under_all_faults(rules::changes_members_too_early)),
    bug(45, "two changes of members at once", &[Membership, ElectionSafety],
        under_all_faults(rules::changes_at_once)),
    bug(46, "one half of a joint configuration elects", &[Membership, ElectionSafety],
        under_all_faults(rules::one_half_elects)),
    bug(47, "members are not set back when their entry is cut", &[Membership],
        Missing(NO_ROLL_BACK)),
    bug(48, "a leader that was removed counts itself", &[CommitDurability, Membership],
        under_all_faults(rules::counts_removed_leader)),
    bug(49, "learners count", &[CommitDurability, Membership], under_all_faults(rules::counts_learners)),
    bug(50, "a pre-vote raises the term", &[Undisturbed, Convergence],
        with_settings(rules::pre_vote_raises_term, only_pre_vote)),
    bug(51, "a pre-vote does not ask how new a log is", &[Undisturbed, Quiet, Convergence],
        with_settings(rules::pre_votes_without_log_check, only_pre_vote)),
    bug(52, "no leader checks its quorum", &[Convergence],
        with_settings(rules::checks_no_quorum, check_quorum)),
    bug(53, "a leader drops what a follower lacks and sends no snapshot", &[Convergence],
        with_settings(rules::sends_no_snapshots, short_logs)),
    bug(54, "the window of appends is not freed by a loss", &[Convergence],
        with_settings(rules::window_stays_full, one_append_in_flight)),
    bug(55, "the order of a map or a clock decides", &[Determinism], under_all_faults(rules::sends_in_map_order)),
    bug(56, "a hash depends on the machine's word", &[Determinism], under_all_faults(rules::sends_in_hash_order)),
    bug(57, "the two engines are written one after the other",
        &[DiskMirror, Monotonicity, Convergence],
        under_all_faults(rules::writes_engines_separately)),
    bug(58, "the last write of a batch is lost", &[Linearizability, AcknowledgedWrites],
        under_all_faults(rules::loses_end_of_batch)),
    bug(59, "a range is deleted with the key at its end", &[Linearizability, AcknowledgedWrites],
        under_all_faults(rules::deletes_end_of_range)),
    bug(60, "a store miscounts the keys that it deletes", &[Linearizability],
        under_all_faults(rules::miscounts_range)),
    bug(61, "a scan returns more than its limit", &[Linearizability], under_all_faults(rules::scans_too_much)),
    bug(62, "an empty value is taken for a missing key", &[Linearizability],
        under_all_faults(rules::misses_empty_values)),
    bug(63, "a failed comparison hides what the key holds", &[Linearizability],
        under_all_faults(rules::hides_what_it_found)),
    bug(64, "a repeated command is answered with nothing", &[ExactlyOnce],
        under_all_faults(rules::forgets_answers)),
    bug(65, "a write is acknowledged although its entry was replaced", &[AcknowledgedWrites],
        under_all_faults(rules::acknowledges_lost_writes)),
    bug(66, "a write whose entry was replaced is never answered", &[ExactlyOnce],
        under_all_faults(rules::hides_lost_writes)),
    bug(67, "deleted keys stay on the disk",
        &[AcknowledgedWrites, StateMachineSafety, SnapshotFidelity, Linearizability],
        under_all_faults(rules::keeps_deleted)),
    bug(68, "a forgotten session is served", &[ExactlyOnce],
        under_all_faults(rules::serves_forgotten_sessions)),
    bug(69, "the session in use is forgotten first", &[ExactlyOnce],
        under_all_faults(rules::forgets_sessions_in_use)),
    bug(70, "a snapshot shows writes that came after it", &[SnapshotFidelity],
        with_settings(rules::snapshot_sees_later_writes, short_logs)),
    bug(71, "the new half of a joint configuration commits alone",
        &[Membership, CommitDurability],
        under_all_faults(rules::one_half_commits)),
    bug(72, "an answer to a heartbeat of an older term counts",
        &[ReadFreshness, Linearizability],
        under_all_faults(rules::takes_late_heartbeat_answers)),
    bug(73, "a restart forgets the promise behind a lease",
        &[ReadFreshness, Linearizability],
        under_all_faults(rules::forgets_promise)),
    bug(74, "a log wins a vote if it is newer or as long",
        &[LeaderCompleteness],
        under_all_faults(rules::takes_newer_or_longer)),
    bug(75, "half of an even number of voters is a quorum",
        &[CommitDurability, ElectionSafety, Membership, LeaderCompleteness],
        under_all_faults(rules::rounds_quorum_up)),
    bug(76, "a majority of the answers elects",
        &[ElectionSafety, Membership, LeaderCompleteness],
        under_all_faults(rules::counts_answers)),
    bug(77, "only the last command of a session is recognised",
        &[ExactlyOnce, Linearizability],
        under_all_faults(rules::executes_old_copies)),
    bug(78, "only an entry of a later term replaces another",
        &[LogMatching, StateMachineSafety, CommitDurability, LogOrder, Outbox],
        under_all_faults(rules::keeps_later_terms)),
    bug(79, "a confirmed read releases all that wait",
        &[ReadFreshness, Linearizability],
        under_all_faults(rules::confirms_all_reads)),
    bug(80, "a read is answered one entry too early",
        &[ReadFreshness, Linearizability],
        under_all_faults(rules::serves_one_entry_early)),
    bug(81, "a change of role clears the vote",
        &[VoteOnce, ElectionSafety],
        under_all_faults(rules::new_role_clears_vote)),
    bug(82, "a newer term in an answer is ignored",
        &[Convergence, MajorityProgress, Quiet, Undisturbed],
        under_all_faults(rules::misses_terms_of_answers)),
    bug(83, "an outdated rejection sets a leader back",
        &[Monotonicity, Convergence, Quiet],
        under_all_faults(rules::takes_late_rejections)),
    bug(84, "a heartbeat commits all that a follower holds",
        &[CommitDurability, Membership, StateMachineSafety, LeaderCompleteness, Truncation],
        under_all_faults(rules::heartbeat_commits_matched)),
    bug(85, "an acknowledgement commits one entry at most",
        &[CommitRule, Convergence, MajorityProgress],
        under_all_faults(rules::commits_one_entry)),
    bug(86, "a transfer of an older term is obeyed",
        &[ReadFreshness, Linearizability],
        under_all_faults(rules::takes_late_transfers)),
    bug(87, "a snapshot is labelled one entry too early",
        &[SnapshotFidelity, StateMachineSafety, Membership, Convergence],
        under_all_faults(rules::snapshot_labelled_early)),
    bug(88, "a snapshot adds voters and removes none",
        &[Membership, SnapshotFidelity, DiskMirror, Convergence],
        under_all_faults(rules::snapshot_adds_voters)),
    bug(89, "a command after a gap is taken for a repetition",
        &[Linearizability, AcknowledgedWrites, ExactlyOnce, Convergence],
        under_all_faults(rules::takes_gap_for_repeat)),
    bug(90, "a peer campaigns before it applies a change of members",
        &[LeaderCompleteness, ElectionSafety, Membership, CommitDurability, StateMachineSafety],
        under_all_faults(rules::campaigns_with_old_members)),
];
