//! The second ten mistakes. The first, second and fourth have shaped the search.

use raft_core::proto::eraftpb::MessageType;
use raft_core::rules::{
    self, LeaseCheck, NonVoterProgress, Rejection, Tally, TermCheck, TermVerdict, VoteRequest,
};
use raft_core::{EntryId, Rules};
use raft_kv::StoreRules;
use raft_kv::rules::SessionVerdict;
use raft_world::ClusterVariant;

use super::Mistake;

pub(super) const MISTAKES: [Mistake; 10] = [
    ("the target of a transfer gets votes without a log check", trusts_log_of_successor),
    ("the newer term in a refused pre-vote is ignored", misses_term_of_refused_pre_vote),
    ("a voter protects its leader for as long as it knows one", protects_silent_leader),
    ("election time-outs are spread around the base, not above it", centres_timeouts),
    ("one half of a joint configuration elects unless the other refuses", elects_unless_refused),
    ("the upper median of the voters' indexes is committed", commits_upper_median),
    ("a rejection directly after the matched index is taken for outdated", misses_one_lost_entry),
    ("a snapshot beyond the log is taken for a compacted one", skips_snapshot_beyond_log),
    ("an answer to a heartbeat also confirms the next read", confirms_one_read_more),
    ("a repetition of the last command is refused as an old copy", refuses_repetitions),
];

/// Leader A asks B to campaign, but the message is delayed, so A cancels the transfer and commits a
/// write with C alone. The message then reaches B. C votes for B, and B leads without the committed
/// write.
fn trusts_log_of_successor() -> ClusterVariant {
    let grant_vote = |request: &VoteRequest| {
        let own_last = if request.transfer { request.candidate_last } else { request.own_last };
        rules::grant_vote(&VoteRequest { own_last, ..*request })
    };
    Rules { grant_vote, ..Rules::default() }.into()
}

/// C is cut off from leader A, wins a pre-vote with B and enters the next term, but its vote
/// requests are lost. A gives B one more entry and then stays down. B refuses C's shorter log, and
/// C refuses B's pre-votes for a term in which it has voted, so the majority never elects a leader.
fn misses_term_of_refused_pre_vote() -> ClusterVariant {
    let compare_terms = |check: &TermCheck| match rules::compare_terms(check) {
        TermVerdict::StepDown if check.kind == MessageType::MsgRequestPreVoteResponse => {
            TermVerdict::Hypothetical
        }
        verdict => verdict,
    };
    Rules { compare_terms, ..Rules::default() }.into()
}

/// With check-quorum, leader A and voter B commit and apply the promotion of learner C, and A stays
/// down before C learns this. C never campaigns, so it never forgets A and ignores each of B's
/// requests. B needs C's vote, so the majority never elects a leader.
fn protects_silent_leader() -> ClusterVariant {
    let lease_in_force =
        |check: &LeaseCheck| rules::lease_in_force(&LeaseCheck { elapsed: 0, ..*check });
    Rules { lease_in_force, ..Rules::default() }.into()
}

/// Reads use leases, and leader A has its lease from B alone, because C has long been cut off from
/// A. A is then cut off from B, too, and B campaigns after half an election time-out and commits a
/// write with C. A's lease is still valid, so A answers a read with the old value.
fn centres_timeouts() -> ClusterVariant {
    let election_timeout = |base: u32, draw: u32| rules::election_timeout(base.div_ceil(2), draw);
    Rules { election_timeout, ..Rules::default() }.into()
}

/// In a joint configuration of the old voters A, B, C and the new voters A, D, E, a partition
/// separates B and C from D and E, and leader A crashes. B wins the old half and D wins the new
/// half, and neither gets a refusal from the other half. Both lead the same term.
fn elects_unless_refused() -> ClusterVariant {
    let joint_tally = |incoming: Tally, outgoing: Tally| match (incoming, outgoing) {
        (Tally::Lost, _) | (_, Tally::Lost) => Tally::Lost,
        (Tally::Won, _) | (_, Tally::Won) => Tally::Won,
        _ => Tally::Pending,
    };
    Rules { joint_tally, ..Rules::default() }.into()
}

/// A cluster of three adds a fourth voter, and two followers are then cut off. The leader commits
/// and acknowledges a write that is on only two of the four disks.
fn commits_upper_median() -> ClusterVariant {
    fn common_index(
        _quorum: usize,
        voters: &mut [u64],
        _others: &mut dyn Iterator<Item = NonVoterProgress>,
    ) -> u64 {
        voters.sort_unstable();
        voters.get(voters.len() / 2).copied().unwrap_or(0)
    }
    Rules { common_index, ..Rules::default() }.into()
}

/// Only one append may be in flight, and an append with a single entry is lost. The follower
/// rejects each empty append that follows, at the index after the matched one. The leader ignores
/// these rejections, so the follower stays behind for as long as the leader leads.
fn misses_one_lost_entry() -> ClusterVariant {
    let next_after_rejection = |rejection: &Rejection| {
        let outdated = rejection.pipelined && rejection.rejected <= rejection.matched + 1;
        if outdated { None } else { rules::next_after_rejection(rejection) }
    };
    Rules { next_after_rejection, ..Rules::default() }.into()
}

/// A follower is down while the leader compacts its log, and then gets a snapshot that ends after
/// its own log. It finds no term at that index, so it commits its whole log and drops the snapshot.
/// It never catches up, and applies any uncommitted entries that it had.
fn skips_snapshot_beyond_log() -> ClusterVariant {
    let snapshot_in_log =
        |snapshot: EntryId, own_term: Option<u64>| own_term.is_none_or(|own| own == snapshot.term);
    Rules { snapshot_in_log, ..Rules::default() }.into()
}

/// Of five peers, leader A and follower B are cut off, and the other three elect a leader and
/// commit a write. A gets a read, and only B answers the heartbeat. The quorum is still at the
/// position before this read, but A confirms the read and returns the old value.
fn confirms_one_read_more() -> ClusterVariant {
    let reads_confirmed = |quorum_position: u64, sent: u64, confirmed: u64| {
        rules::reads_confirmed(quorum_position.saturating_add(1), sent, confirmed)
    };
    Rules { reads_confirmed, ..Rules::default() }.into()
}

/// A session's command is committed, and the leader crashes before it answers. The client sends the
/// command to the next leader. It gets an error instead of the stored answer, although the command
/// took effect.
fn refuses_repetitions() -> ClusterVariant {
    let session_verdict = |last: Option<u64>, sequence: u64| match last {
        None => SessionVerdict::Expired,
        Some(last) if sequence > last => SessionVerdict::Execute,
        Some(_) => SessionVerdict::Stale,
    };
    StoreRules { session_verdict, ..StoreRules::default() }.into()
}
