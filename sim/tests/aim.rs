//! The search of a sweep: aimed runs can be repeated, keep to their options, and meet more.

use raft_sim::bugs::Bug;
use raft_sim::judge::{RunConfig, judge};
use raft_sim::search::first_aimed_detection;
use raft_sim::{Command, FaultClass, Invariant, NemesisSettings};

fn short() -> NemesisSettings {
    NemesisSettings { faults_us: Some(10_000_000), ..NemesisSettings::default() }
}

#[test]
fn the_scenario_of_an_aimed_run_repeats_it() {
    let honest = RunConfig::honest(short());
    let buggy = RunConfig { nemesis: short(), ..Bug::by_id(5).unwrap().trial().unwrap() };
    let mut failures = 0;
    for seed in 0..12 {
        for config in [&honest, &buggy] {
            let aimed = config.run_aimed(seed, seed / 2).unwrap().verdict;
            let again = judge(&aimed.scenario, config.variant).unwrap();
            assert_eq!((again.digest, again.events), (aimed.digest, aimed.events), "seed {seed}");
            assert_eq!(again.violation, aimed.violation, "seed {seed}");
            assert!(config.bug.is_some() || aimed.violation.is_none(), "seed {seed}");
            failures += u32::from(aimed.violation.is_some());
        }
    }
    assert!(failures >= 3, "{failures}");
}

#[test]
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

#[test]
fn clusters_of_all_sizes_survive_the_moves() {
    for peers in [1, 2, 4, 9] {
        let config = RunConfig::honest(NemesisSettings { peers: Some(peers), ..short() });
        for seed in 0..4 {
            let verdict = config.run_aimed(seed, seed).unwrap().verdict;
            assert_eq!(verdict.violation, None, "{peers} peers, seed {seed}");
        }
    }
}

/// Plain seeds need hundreds for bug 32, and for the stale reads of 72, 73 and 79. Bugs 86 and 90
/// need the narrow focuses, and bug 34 needs the judge's stale candidate.
#[test]
fn the_hardest_bugs_are_caught_soon() {
    for id in [32, 34, 72, 73, 79, 86, 90] {
        let bug = Bug::by_id(id).unwrap();
        let detection = first_aimed_detection(bug, 0, 100).unwrap();
        assert!(bug.is_survived(&detection.scenario), "bug {id}");
        assert!(id != 34 || detection.violation.invariant == Invariant::MajorityProgress);
    }
}
