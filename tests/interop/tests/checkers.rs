//! These tests break one rule at a time on our nodes. The checks must notice it.

use raft_core::{RuleBook, Rules};
use raft_interop::Batch;
use raft_test_support::BrokenRule;

/// The first failure with the broken rule.
fn caught(broken: BrokenRule) -> String {
    caught_within(2_000, broken)
}

fn caught_within(seeds: u64, broken: BrokenRule) -> String {
    let rules = RuleBook::from(broken.rules());
    for start in (0..seeds).step_by(100) {
        let batch = Batch { start, seeds: 100, jobs: 2, rules: rules.clone() };
        if let Some(failure) = batch.run().failures.first() {
            println!("seed {}: {}", failure.seed, failure.what);
            return failure.what.clone();
        }
    }
    panic!("nobody notices")
}

#[test]
fn a_quorum_of_half() {
    caught(BrokenRule::HalfButAtLeastOne);
}

#[test]
fn two_votes_in_a_term() {
    let what = caught(BrokenRule::IgnoreOwnVote);
    assert!(what.contains("vote") || what.contains("election safety"), "{what}");
}

#[test]
fn a_vote_for_an_older_log() {
    caught(BrokenRule::IgnoreOwnLog);
}

/// The events of figure 8 need three leaders in the right order.
#[test]
#[ignore = "one seed in thousands: cargo xtask test long-interop"]
fn a_commit_of_another_term_by_counting() {
    caught_within(40_000, BrokenRule::CommitOldTerms);
}

#[test]
fn a_heartbeat_that_commits_what_the_follower_may_not_have() {
    let what = caught(BrokenRule::RashHeartbeats);
    assert!(what.contains("to_commit"), "theirs panics: {what}");
}

#[test]
fn conflicts_that_stay() {
    caught(BrokenRule::KeepConflicts);
}

#[test]
fn reads_that_nobody_confirmed() {
    let what = caught(BrokenRule::ReadUnconfirmed);
    assert!(what.starts_with("stale read"), "{what}");
}

#[test]
fn reads_before_the_first_own_commit() {
    let what = caught(BrokenRule::ReadAtOnce);
    assert!(what.starts_with("stale read"), "{what}");
}

#[test]
#[ignore = "one seed in thousands: cargo xtask test long-interop"]
fn one_half_of_a_joint_configuration() {
    caught_within(40_000, BrokenRule::NewVotersElect);
    caught_within(40_000, BrokenRule::NewVotersCommit);
}

#[test]
fn the_rules_as_they_are() {
    let batch = Batch { start: 0, seeds: 36, jobs: 2, rules: Rules::default().into() };
    assert_eq!(batch.run().failures, []);
}
