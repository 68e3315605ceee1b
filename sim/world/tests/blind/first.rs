//! The first ten mistakes. The first of them has shaped the check of L2.

use raft_core::proto::eraftpb::ConfState;
use raft_core::rules::{self, LeaseCheck, VoteRequest, VoteVerdict};
use raft_core::{EntryId, Rules};
use raft_kv::StoreRules;
use raft_kv::rules::SessionVerdict;
use raft_world::ClusterVariant;

use super::Mistake;

pub(super) const MISTAKES: [Mistake; 10] = [
    ("a log wins a vote only if it is as new and as long", refuses_shorter_logs),
    ("answers to a campaign are kept until the term changes", keeps_answers_within_term),
    ("voters protect a leader although check-quorum is off", protects_unchecked_leader),
    ("an entry of a later term passes the check before an append", matches_later_terms),
    ("a new commit index commits the whole append", commits_whole_append),
    ("a half of a joint configuration at index 0 is taken for empty", skips_silent_half),
    ("a snapshot always replaces the whole log", snapshot_discards_log),
    ("a snapshot's old half of a joint configuration is not stored", snapshot_drops_old_half),
    ("only an answer to the latest heartbeat confirms reads", confirms_latest_round_only),
    ("an old copy of a command is taken for a repetition", repeats_old_copies),
];

/// Of three peers, leader A is cut off and appends several entries, while B wins the next term and
/// commits one entry with C. B then stays down, and A returns. A refuses C's shorter log and C
/// refuses A's older log, so the majority never elects a leader.
fn refuses_shorter_logs() -> ClusterVariant {
    let grant_vote = |request: &VoteRequest| {
        let (theirs, own) = (request.candidate_last, request.own_last);
        match rules::grant_vote(request) {
            VoteVerdict::Grant if theirs.index < own.index => {
                VoteVerdict::LogBehind { theirs, own }
            }
            verdict => verdict,
        }
    };
    Rules { grant_vote, ..Rules::default() }.into()
}

/// With pre-vote and without check-quorum, C falls behind, and leader A and follower B refuse its
/// pre-vote. In the same term C catches up and gets an entry that B lacks, and then A stays down. C
/// loses each pre-vote to the old refusals and B's log is too short, so no leader is elected.
fn keeps_answers_within_term() -> ClusterVariant {
    Rules { votes_survive: |old_term, new_term| old_term == new_term, ..Rules::default() }.into()
}

/// Without pre-vote and check-quorum, a follower is cut off, raises its term and returns. The
/// others ignore its vote requests, and it drops the heartbeats of the older term without an
/// answer. It stays behind for as long as the leader leads.
fn protects_unchecked_leader() -> ClusterVariant {
    let lease_in_force =
        |check: &LeaseCheck| rules::lease_in_force(&LeaseCheck { check_quorum: true, ..*check });
    Rules { lease_in_force, ..Rules::default() }.into()
}

/// A leads term 2 and B leads term 3, and each stores an entry at the same index that no other peer
/// gets. A wins term 4 with C's vote and sends B the entry after that index. B accepts it and keeps
/// its own entry of term 3, so the two logs differ before an equal entry.
fn matches_later_terms() -> ClusterVariant {
    let log_matches =
        |previous: EntryId, own_term: Option<u64>| own_term.is_some_and(|own| own >= previous.term);
    Rules { log_matches, ..Rules::default() }.into()
}

/// Of five peers, one follower gets an append with a higher commit index and with an entry that is
/// not committed yet. The follower commits and applies this entry, too. The leader crashes, and the
/// other three elect a leader that replaces the entry.
fn commits_whole_append() -> ClusterVariant {
    let follower_commit = |committed: u64, leader_commit: u64, last_new: u64| {
        if leader_commit > committed { committed.max(last_new) } else { committed }
    };
    Rules { follower_commit, ..Rules::default() }.into()
}

/// A leader is elected in a joint configuration, and is then cut off from the majority of one half
/// before that majority acknowledges anything. The index of this half is still 0, so the leader
/// commits entries with the other half alone.
fn skips_silent_half() -> ClusterVariant {
    let joint_commit = |incoming: u64, outgoing: u64| match (incoming, outgoing) {
        (0, index) | (index, 0) => index,
        _ => rules::joint_commit(incoming, outgoing),
    };
    Rules { joint_commit, ..Rules::default() }.into()
}

/// Appends to a follower are delayed, so it rejects a later one, and the leader sends a snapshot
/// because it has compacted its log. The delayed appends arrive first and reach beyond the
/// snapshot, and the leader commits them with this follower's acknowledgement. The snapshot arrives
/// before the new commit index does, and deletes these committed entries.
fn snapshot_discards_log() -> ClusterVariant {
    Rules { snapshot_in_log: |_, _| false, ..Rules::default() }.into()
}

/// A follower installs a snapshot that was made in a joint configuration, and restarts before the
/// configuration ends. It then knows only the new voters, and can win an election without a
/// majority of the old ones.
fn snapshot_drops_old_half() -> ClusterVariant {
    let snapshot_members = |_: &ConfState, snapshot: ConfState| ConfState {
        voters: snapshot.voters,
        learners: snapshot.learners,
        ..ConfState::default()
    };
    StoreRules { snapshot_members, ..StoreRules::default() }.into()
}

/// Reads use leases, so each heartbeat has a new position, and a round trip takes longer than the
/// time between two heartbeats. Each answer arrives after the next heartbeat has left. The leader
/// never gets a lease and never confirms a read.
fn confirms_latest_round_only() -> ClusterVariant {
    let reads_confirmed = |quorum_position: u64, sent: u64, confirmed: u64| {
        if quorum_position == sent { sent } else { confirmed }
    };
    Rules { reads_confirmed, ..Rules::default() }.into()
}

/// A late copy of a session's command 1 reaches the log after command 2. The store gives it the
/// answer of command 2, and records 1 as the session's last number. A retry of command 2 is then
/// executed a second time.
fn repeats_old_copies() -> ClusterVariant {
    let session_verdict = |last: Option<u64>, sequence: u64| match last {
        None => SessionVerdict::Expired,
        Some(last) if sequence <= last => SessionVerdict::Repeat,
        Some(_) => SessionVerdict::Execute,
    };
    StoreRules { session_verdict, ..StoreRules::default() }.into()
}
