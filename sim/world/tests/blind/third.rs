//! The third ten mistakes. None has shaped the search.

use raft_core::Rules;
use raft_core::proto::eraftpb::{ConfState, MessageType};
use raft_core::rules::{self, LeaseCheck, NonVoterProgress, TermCheck, TermVerdict, VoteRequest};
use raft_kv::StoreRules;
use raft_kv::rules::SessionVerdict;
use raft_world::ClusterVariant;

use super::Mistake;

pub(super) const MISTAKES: [Mistake; 10] = [
    ("a vote request of an older term is handled like a current one", grants_late_requests),
    ("the target of a transfer gets votes that were already given", votes_again_for_successor),
    ("a voter without a leader ignores candidates, too", protects_missing_leader),
    ("a lost probe is never sent again", never_repeats_probe),
    ("a heartbeat carries no commit index", heartbeat_without_commit),
    ("a majority of all members commits, whatever their half or role", counts_one_majority),
    ("the old voters of a joint configuration elect alone", old_half_elects),
    ("a snapshot's learners are not stored", snapshot_drops_learners),
    ("voters do not wait for the lease of their leader", votes_during_lease),
    ("a command with the session's last number is taken for a new one", executes_last_again),
];

/// Of five peers, B wins term 2 with the votes of A and D, while C has E's vote and its request to
/// A is delayed. Before A gets an entry from B, it enters term 3 and refuses D's shorter log there.
/// A then grants C's request of term 2, so C leads term 2, too.
fn grants_late_requests() -> ClusterVariant {
    let compare_terms = |check: &TermCheck| match rules::compare_terms(check) {
        TermVerdict::Stale if check.kind == MessageType::MsgRequestVote => TermVerdict::Current,
        verdict => verdict,
    };
    Rules { compare_terms, ..Rules::default() }.into()
}

/// Without check-quorum, leader A asks B to campaign while C times out and campaigns for the same
/// term. A votes for C, and gets B's request before C's first append. A votes for B, too, and both
/// lead the same term.
fn votes_again_for_successor() -> ClusterVariant {
    let grant_vote = |request: &VoteRequest| {
        let voted_for = if request.transfer { 0 } else { request.voted_for };
        rules::grant_vote(&VoteRequest { voted_for, ..*request })
    };
    Rules { grant_vote, ..Rules::default() }.into()
}

/// With pre-vote and check-quorum, leader A gives B one entry more than C and stays down, and C has
/// drawn the shortest election time-out. Each pre-vote of C restarts its timer and keeps this
/// time-out, so C ignores all of B's requests. B refuses C's shorter log, and no leader is elected.
fn protects_missing_leader() -> ClusterVariant {
    let lease_in_force = |check: &LeaseCheck| {
        check.check_quorum && !check.transfer && (check.promised || check.elapsed < check.timeout)
    };
    Rules { lease_in_force, ..Rules::default() }.into()
}

/// The first append of a new leader to one follower is lost, and the leader waits for its answer.
/// The follower answers each heartbeat, but this ends only the pause of a full window. The follower
/// gets no entries for as long as the leader leads.
fn never_repeats_probe() -> ClusterVariant {
    Rules { pause_lifted: |window_full| window_full, ..Rules::default() }.into()
}

/// A follower acknowledges the last write, and the append with the new commit index is lost, or is
/// not sent because `broadcast_commit` is off. The follower has all entries, so it gets only
/// heartbeats. It does not apply the write for as long as the cluster is idle.
fn heartbeat_without_commit() -> ClusterVariant {
    Rules { heartbeat_commit: |_, _| 0, ..Rules::default() }.into()
}

/// In a joint configuration of the old voters A, B, C and the new voters A, D, E, the peers B and C
/// are cut off. Leader A commits a write with D and E, because they are three of five members. Only
/// one of the three old voters has this write.
fn counts_one_majority() -> ClusterVariant {
    fn common_index(
        _quorum: usize,
        voters: &mut [u64],
        others: &mut dyn Iterator<Item = NonVoterProgress>,
    ) -> u64 {
        let mut members = voters.to_vec();
        members.extend(others.map(|other| other.reached));
        rules::common_index(rules::quorum(members.len()), &mut members, &mut std::iter::empty())
    }
    Rules { common_index, ..Rules::default() }.into()
}

/// Leader A commits the end of a joint configuration of the old voters A, B, C and the new voters
/// A, D, E, and crashes when only D and E know this. A partition separates B and C from D and E. B
/// wins with C's vote and D wins with E's vote, so both lead the same term.
fn old_half_elects() -> ClusterVariant {
    Rules { joint_tally: |_, outgoing| outgoing, ..Rules::default() }.into()
}

/// A voter installs a snapshot while the cluster has a learner, and restarts before the next
/// membership change. It then has other members than the other peers. If it becomes the leader, it
/// sends the learner no entries.
fn snapshot_drops_learners() -> ClusterVariant {
    let snapshot_members =
        |_: &ConfState, snapshot: ConfState| ConfState { learners: Vec::new(), ..snapshot };
    StoreRules { snapshot_members, ..StoreRules::default() }.into()
}

/// Reads use leases, and C is cut off from the idle leader A. Just before C campaigns, A renews its
/// lease with B and is then cut off from B, too. B votes for C at once and C commits a write, while
/// A still has its lease and answers a read with the old value.
fn votes_during_lease() -> ClusterVariant {
    Rules { lease_in_force: |_| false, ..Rules::default() }.into()
}

/// A session's command is committed, and its answer is lost. The client sends the command again
/// with the same number, and the store executes it a second time.
fn executes_last_again() -> ClusterVariant {
    let session_verdict = |last: Option<u64>, sequence: u64| match last {
        None => SessionVerdict::Expired,
        Some(last) if sequence >= last => SessionVerdict::Execute,
        Some(_) => SessionVerdict::Stale,
    };
    StoreRules { session_verdict, ..StoreRules::default() }.into()
}
