//! The search of a sweep: aimed runs can be repeated, keep to their options, and meet more.

use raft_model::invariants::Invariant;
use raft_model::scenario::Command;
use raft_model::scenario::nemesis::{FaultClass, NemesisSettings};
use raft_world::bugs::Bug;
use raft_world::judge::{RunConfig, judge};
use raft_world::search::first_aimed_detection;

fn short() -> NemesisSettings {
    NemesisSettings { faults_us: Some(10_000_000), ..NemesisSettings::default() }
}

/// Returns the number of runs with a violation.
fn replay_aimed_runs(seeds: u64) -> u32 {
    let honest = RunConfig::honest(short());
    let buggy = RunConfig { nemesis: short(), ..Bug::by_id(5).unwrap().trial().unwrap() };
    let mut failures = 0;
    for seed in 0..seeds {
        for config in [&honest, &buggy] {
            let aimed = config.run_aimed(seed, seed / 2).unwrap().verdict;
            let again = judge(&aimed.scenario, config.variant).unwrap();
            assert_eq!((again.digest, again.events), (aimed.digest, aimed.events), "seed {seed}");
            assert_eq!(again.violation, aimed.violation, "seed {seed}");
            assert!(config.bug.is_some() || aimed.violation.is_none(), "seed {seed}");
            failures += u32::from(aimed.violation.is_some());
        }
    }
    failures
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn the_scenario_of_an_aimed_run_repeats_it() {
    let failures = replay_aimed_runs(12);
    assert!(failures >= 3, "{failures}");
}

#[test]
fn the_scenario_of_one_aimed_run_repeats_it() {
    replay_aimed_runs(1);
}

/// Returns the tick at which each run was healed.
fn replay_healed_runs(seeds: u64) -> Vec<u64> {
    let config = RunConfig::honest(NemesisSettings::default());
    let mut ticks = Vec::new();
    for seed in 0..seeds {
        let aimed = config.run_aimed(seed, seed).unwrap().verdict;
        let again = judge(&aimed.scenario, config.variant).unwrap();
        assert_eq!((again.digest, again.events), (aimed.digest, aimed.events), "seed {seed}");
        let last = aimed.scenario.commands.last().unwrap();
        assert_eq!((&last.command, aimed.violation), (&Command::HealAll, None), "seed {seed}");
        ticks.push(last.at_us / aimed.scenario.settings.tick_us);
    }
    ticks
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_run_whose_faults_end_early_is_healed_and_repeated_by_its_scenario() {
    let ticks = replay_healed_runs(12);
    assert!(ticks.contains(&600) && ticks.iter().any(|&ticks| ticks < 500), "{ticks:?}");
}

#[test]
fn one_run_is_healed_and_repeated_by_its_scenario() {
    replay_healed_runs(1);
}

#[test]
fn planned_faults_count_only_if_they_have_begun() {
    let classes = vec![FaultClass::Jumps];
    let config =
        RunConfig::honest(NemesisSettings { classes, peers: Some(9), ..Default::default() });
    let mut all_jumps = 0;
    for seed in 0..24 {
        let verdict = config.run_aimed(seed, seed).unwrap().verdict;
        let commands = verdict.scenario.commands.iter();
        let jumps = commands.filter(|timed| matches!(timed.command, Command::Clock { .. })).count();
        let counted = verdict.coverage.faults.get(&FaultClass::Jumps).copied().unwrap_or(0);
        assert_eq!(counted, jumps as u64, "seed {seed}");
        all_jumps += jumps;
    }
    assert!(all_jumps > 5, "{all_jumps}");
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn some_styles_are_plain_and_the_others_elect_more_leaders() {
    let config = RunConfig::honest(short());
    let (mut plain_styles, mut plain_elections, mut aimed_elections) = (0, 0, 0);
    for seed in 0..20 {
        let (plain, aimed) =
            (config.run(seed).unwrap(), config.run_aimed(seed, seed).unwrap().verdict);
        if plain.scenario == aimed.scenario {
            assert_eq!((plain.digest, &plain.coverage), (aimed.digest, &aimed.coverage));
            plain_styles += 1;
        } else {
            plain_elections += plain.coverage.elections();
            aimed_elections += aimed.coverage.elections();
        }
    }
    assert!((2..=10).contains(&plain_styles), "{plain_styles}");
    assert!(2 * aimed_elections > 3 * plain_elections, "{aimed_elections}, {plain_elections}");
}

#[test]
fn moves_keep_to_the_classes_and_the_load_that_were_asked_for() {
    let classes = vec![FaultClass::Crashes];
    let config =
        RunConfig::honest(NemesisSettings { classes, requests_per_second: Some(2), ..short() });
    for seed in 0..10 {
        for timed in config.run_aimed(seed, seed).unwrap().verdict.scenario.commands {
            let is_allowed = matches!(
                timed.command,
                Command::Crash { .. }
                    | Command::Restart { .. }
                    | Command::HealAll
                    | Command::Request { to: None, .. }
            );
            assert!(is_allowed, "seed {seed}: {timed:?}");
        }
    }
}

fn assert_survive(sizes: &[u64], seeds: u64) {
    for &peers in sizes {
        let config = RunConfig::honest(NemesisSettings { peers: Some(peers), ..short() });
        for seed in 0..seeds {
            let verdict = config.run_aimed(seed, seed).unwrap().verdict;
            assert_eq!(verdict.violation, None, "{peers} peers, seed {seed}");
        }
    }
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn clusters_of_all_sizes_survive_the_moves() {
    assert_survive(&[1, 2, 4, 9], 4);
}

#[test]
fn a_few_clusters_survive_the_moves() {
    assert_survive(&[4], 2);
}

/// Each of these bugs needs a move or a focus of its own, or the judge's stale candidate (34). To be
/// quick, the test takes a lucky one of the five starts of `raft-sim zoo`. The step `long-sweep`
/// judges all five.
#[test]
#[ignore = "slow: cargo xtask test slow"]
fn the_hardest_bugs_are_caught_soon() {
    let starts = [(13, 3), (32, 0), (34, 0), (72, 0), (73, 4), (79, 0), (86, 0), (88, 3), (90, 0)];
    for (id, start) in starts {
        let bug = Bug::by_id(id).unwrap();
        let detection = first_aimed_detection(bug, start * 1_000_000_000, 200)
            .unwrap_or_else(|| panic!("bug {id} is not caught"));
        assert!(bug.is_survived(&detection.scenario), "bug {id}");
        assert!(id != 34 || detection.violation.invariant == Invariant::MajorityProgress);
    }
}
