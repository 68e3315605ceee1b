//! A failing seed is reduced to a short scenario that a person can read.

use raft_world::bugs::Bug;
use raft_world::judge::judge;
use raft_world::search::first_detection;

/// Finds a run that shows the bug and shrinks it. Returns the number of commands that are left.
fn shrunk(id: u32, start: u64, tries: usize) -> usize {
    let bug = Bug::by_id(id).unwrap();
    let (trial, detection) =
        (bug.trial().unwrap(), first_detection(bug, start, 200).expect("it is caught"));
    let started = std::time::Instant::now();
    let shrunk = trial.shrink(&detection.scenario, &detection.violation, tries, || {});
    let small = &shrunk.scenario;
    println!(
        "bug {id}, {} from seed {}: {} commands to {} in {} tries, {:?}: {}",
        detection.violation.invariant,
        detection.seed,
        detection.scenario.commands.len(),
        small.commands.len(),
        shrunk.tries,
        started.elapsed(),
        serde_json::to_string(small).unwrap()
    );
    let verdict = judge(small, trial.variant).unwrap();
    assert_eq!(verdict.violation.unwrap().invariant, detection.violation.invariant);
    small.commands.len()
}

#[test]
fn a_run_with_two_votes_in_a_term_becomes_a_handful_of_commands() {
    assert!(shrunk(4, 0, 1_000) <= 10);
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_run_that_commits_an_older_term_becomes_a_handful_of_commands() {
    assert!(shrunk(1, 0, 1_000) <= 50);
}
