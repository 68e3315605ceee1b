//! Each checker notices a violation of its own rule. The tests break one decision of the core at a
//! time.

use raft_core::Rules;
use raft_core::rules::{TermCheck, TermVerdict};
use raft_model::invariants::{Invariant, Violation};
use raft_model::scenario::{Command, Scenario};
use raft_world::World;
use raft_world::bugs::Bug;

use crate::cluster::*;

/// Runs a cluster with random faults for each seed until one breaks a rule.
fn first_violation(rules: Rules, seeds: std::ops::Range<u64>) -> Option<(u64, Violation)> {
    seeds.into_iter().find_map(|seed| {
        let mut dice = Dice::new(seed);
        let mut world = World::with_rules(&scenario(seed, &mut dice), rules).unwrap();
        torment(&mut world, &mut dice);
        world.run_until(world.now_us() + 3 * SECOND);
        world.violation().map(|violation| (seed, violation.clone()))
    })
}

/// The broken decisions of a bug in the zoo.
fn of_bug(id: u32) -> Rules {
    Bug::by_id(id).and_then(Bug::trial).expect("it can be made").variant.rules
}

fn caught_by(rules: Rules) -> Invariant {
    caught_from(rules, 0)
}

/// The same as [`caught_by`], but starts at a seed shortly before the first one that shows the bug.
fn caught_from(rules: Rules, seed: u64) -> Invariant {
    let caught = first_violation(rules, seed..seed + 1_000);
    let (seed, violation) = caught.expect("a broken rule shows");
    println!("seed {seed}: {violation}");
    violation.invariant
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn the_papers_rules_hold_under_the_same_faults() {
    assert_eq!(first_violation(Rules::default(), 0..60), None);
}

#[test]
fn the_papers_rules_hold_under_the_faults_of_two_seeds() {
    assert_eq!(first_violation(Rules::default(), 0..2), None);
}

#[test]
fn a_quorum_of_half_elects_two_leaders_or_loses_entries() {
    let half = Rules { quorum: |voters| voters / 2, ..Rules::default() };
    let caught = caught_by(half);
    let expected = [Invariant::ElectionSafety, Invariant::CommitDurability];
    assert!(expected.contains(&caught), "{caught:?}");
}

#[test]
fn voting_twice_in_a_term_elects_two_leaders() {
    assert_eq!(caught_by(of_bug(4)), Invariant::VoteOnce);
}

#[test]
fn voting_for_a_shorter_log_makes_an_incomplete_leader() {
    assert_eq!(caught_by(of_bug(5)), Invariant::LeaderCompleteness);
}

#[test]
fn comparing_only_lengths_or_only_terms_makes_an_incomplete_leader() {
    assert_eq!(caught_from(of_bug(6), 400), Invariant::LeaderCompleteness);
    assert_eq!(caught_by(of_bug(7)), Invariant::LeaderCompleteness);
}

#[test]
fn forgetting_the_vote_within_a_term_is_noticed() {
    let rules = Rules { vote_in_term: |_, _, _| 0, ..Rules::default() };
    assert_eq!(caught_by(rules), Invariant::VoteOnce);
}

#[test]
fn a_candidate_that_wins_one_vote_too_early_is_noticed() {
    let early = |granted, refused, quorum, voters| {
        raft_core::rules::tally(granted + 1, refused, quorum, voters)
    };
    let rules = Rules { tally: early, ..Rules::default() };
    let expected = [Invariant::ElectionSafety, Invariant::LeaderCompleteness];
    let caught = caught_by(rules);
    assert!(expected.contains(&caught), "{caught:?}");
}

/// The first violation depends on the old message: a vote may count in a later term, or an append
/// may cut off a log.
#[test]
fn taking_messages_of_older_terms_is_noticed() {
    fn gullible(check: &TermCheck) -> TermVerdict {
        if check.theirs > check.own { TermVerdict::StepDown } else { TermVerdict::Current }
    }
    let rules = Rules { compare_terms: gullible, ..Rules::default() };
    let expected = [
        Invariant::ElectionSafety,
        Invariant::VoteOnce,
        Invariant::Truncation,
        Invariant::StateMachineSafety,
    ];
    let caught = caught_by(rules);
    assert!(expected.contains(&caught), "{caught:?}");
}

/// A late append removes entries that were acknowledged.
#[test]
fn cutting_the_log_without_a_conflict_undoes_acknowledgements() {
    let rules = Rules { conflicts: |_, _| true, ..Rules::default() };
    let expected = [
        Invariant::CommitDurability,
        Invariant::Outbox,
        Invariant::Truncation,
        // The leader notices that the match index decreased.
        Invariant::Monotonicity,
    ];
    let caught = caught_by(rules);
    assert!(expected.contains(&caught), "{caught:?}");
}

#[test]
fn a_heartbeat_that_commits_what_the_follower_may_not_hold_is_noticed() {
    let rules = Rules { heartbeat_commit: |committed, _| committed, ..Rules::default() };
    assert_eq!(caught_by(rules), Invariant::StateMachineSafety);
}

/// The start of figure 8 of the Raft paper. A leader has more entries of its own than fit in one
/// message, crashes, and is elected again. The first message of the new term contains only old
/// entries, so a majority stores them before any entry of the new term.
fn elected_again_with_old_entries(rules: Rules) -> World {
    let scenario = Scenario { peers: 3, ..Scenario::new(1) };
    let mut world = World::with_rules(&scenario, rules).unwrap();
    let old = elect(&mut world);
    world.apply(Command::Partition { groups: vec![vec![old]] }).unwrap();
    let value = "x".repeat(1_000);
    for number in 0..1_200 {
        send(&mut world, put_op(&number.to_string(), &value), Some(old));
    }
    world.run_until(world.now_us() + 150_000);
    world.apply(Command::Crash { peer: old }).unwrap();
    world.apply(Command::Heal).unwrap();
    world.apply(Command::Restart { peer: old }).unwrap();
    world.apply(Command::Campaign { peer: old }).unwrap();
    world.run_until(world.now_us() + SECOND);
    world
}

#[test]
fn committing_an_older_entry_by_counting_is_noticed_at_once() {
    let counting = |check: &raft_core::rules::CommitCheck| check.committed.max(check.quorum_index);
    let rules = Rules { leader_commit: counting, ..Rules::default() };
    let world = elected_again_with_old_entries(rules);
    let violation = world.violation().expect("a broken rule shows");
    assert_eq!(violation.invariant, Invariant::CommitRule, "{violation}");
    let entry = violation.entry.expect("it is about an entry");
    assert!(violation.now.contains(&entry.to_string()), "{violation}");

    let world = elected_again_with_old_entries(Rules::default());
    assert_eq!(world.violation(), None);
    let leader = leader(&world).unwrap();
    let log = world.node(leader).unwrap().peer().unwrap().raft().log();
    assert!(log.committed() > 1_200, "an entry of the own term takes them along");
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn appending_without_the_consistency_check_breaks_log_matching() {
    let rules = Rules { log_matches: |_, own_term| own_term.is_some(), ..Rules::default() };
    assert_eq!(caught_by(rules), Invariant::LogMatching);
}

#[test]
fn appending_without_any_check_acknowledges_what_is_not_there() {
    let rules = Rules { log_matches: |_, _| true, ..Rules::default() };
    let expected = [Invariant::LogMatching, Invariant::LogOrder, Invariant::Outbox];
    let caught = caught_by(rules);
    assert!(expected.contains(&caught), "{caught:?}");
}

#[test]
fn keeping_conflicting_entries_is_noticed() {
    let rules = Rules { conflicts: |_, _| false, ..Rules::default() };
    let caught = caught_by(rules);
    let expected =
        [Invariant::LogMatching, Invariant::StateMachineSafety, Invariant::CommitDurability];
    assert!(expected.contains(&caught), "{caught:?}");
}
