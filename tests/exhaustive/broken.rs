//! These tests break one rule at a time. The search must then find a violation.

use raft_core::MemStorage;
use raft_core::eraftpb::HardState;
use raft_test_support::BrokenRule;

use super::peer::Setup;
use super::world::Bounds;
use super::{change_of_all, disk, empty, figure_8, search, small, sound};

/// Searches with the broken rule, and expects a violation of `property`.
fn notices(broken: BrokenRule, bounds: Bounds, disks: [MemStorage; 3], property: &str) {
    let setup = Setup { rules: broken.rules(), ..sound() };
    finds(&format!("{broken:?}"), setup, bounds, disks, property);
}

fn finds(name: &str, setup: Setup, bounds: Bounds, disks: [MemStorage; 3], property: &str) {
    let report = search(name, setup, bounds, disks);
    let what = report.violation.map_or_else(|| "nothing".into(), |(what, _)| what);
    assert!(what.contains(property), "{name}: {what:?} is no violation of {property}");
}

#[test]
fn it_notices_a_vote_for_everybody_who_asks() {
    notices(BrokenRule::VoteForAll, small(), empty(), "went backwards");
}

#[test]
fn it_notices_a_vote_that_is_forgotten_within_the_term() {
    notices(BrokenRule::ForgetVotes, small(), empty(), "went backwards");
}

#[test]
fn it_notices_a_vote_for_an_older_log() {
    notices(BrokenRule::VoteForOlderLog, small(), empty(), "leader completeness");
}

#[test]
fn it_notices_a_quorum_that_is_no_majority() {
    notices(BrokenRule::HalfIsEnough, small(), empty(), "election safety");
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn it_notices_entries_of_older_terms_that_commit_by_counting() {
    let (disks, bounds) = figure_8();
    notices(BrokenRule::CommitQuorumIndex, bounds, disks, "leader completeness");
}

#[test]
fn it_notices_an_append_without_the_consistency_check() {
    let disks = [disk(&[1, 1], 2), disk(&[1, 2], 2), disk(&[1, 2, 2], 2)];
    let bounds = Bounds { max_term: 3, proposals: 0, ..small() };
    notices(BrokenRule::AppendByIndex, bounds, disks, "log matching");
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn it_notices_a_follower_that_keeps_what_conflicts() {
    let (disks, bounds) = figure_8();
    notices(BrokenRule::KeepConflicts, bounds, disks, "state machine safety");
}

#[test]
fn it_notices_a_heartbeat_that_commits_what_was_not_checked() {
    // The new leader commits its first entry at index 3. The third peer has another entry there,
    // which it must not commit.
    let disks = [disk(&[1, 2], 2), disk(&[1, 2], 2), disk(&[1, 1, 1], 2)];
    let bounds = Bounds { max_term: 3, proposals: 0, beats: 1, ..small() };
    notices(BrokenRule::RashHeartbeats, bounds, disks, "state machine safety");
}

#[test]
fn it_notices_a_leader_that_does_not_hear_of_newer_terms() {
    notices(BrokenRule::ObeyOldTerms, small(), empty(), "election safety");
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn it_notices_new_members_that_decide_alone() {
    let (disks, bounds, change) = change_of_all();
    let setup = Setup { rules: BrokenRule::NewVotersElect.rules(), change, ..sound() };
    // The violation is 18 steps away.
    let bounds = Bounds { max_states: 400_000.max(bounds.max_states), ..bounds };
    finds("new voters alone", setup, bounds, disks, "leader completeness");
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn it_notices_reads_that_an_older_answer_confirms() {
    let bounds = Bounds { led: true, reads: 2, proposals: 0, ..small() };
    notices(BrokenRule::ReadUnconfirmed, bounds, empty(), "stale read");
}

#[test]
fn it_notices_reads_before_a_leader_knows_what_is_committed() {
    let mut disks = [disk(&[1], 1), disk(&[1], 1), disk(&[1], 1)];
    disks[0].set_hard_state(HardState { term: 1, vote: 0, commit: 1 });
    let bounds = Bounds { reads: 1, beats: 1, proposals: 0, ..small() };
    notices(BrokenRule::ReadAtOnce, bounds, disks, "stale read");
}

/// Here the rules are correct, but the driver is not.
#[test]
fn it_notices_a_disk_that_forgets_a_vote() {
    let setup = Setup { lying_disk: true, ..sound() };
    let bounds = Bounds { crashes: 1, ..small() };
    finds("lying disks", setup, bounds, empty(), "election safety");
}
