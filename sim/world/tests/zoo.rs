//! Each bug of the zoo has a minimal scenario. The broken cluster must break the stated rule in it,
//! and a correct cluster none. Each command must be necessary.

use raft_model::invariants::Violation;
use raft_model::scenario::Scenario;
use raft_world::ClusterVariant;
use raft_world::bugs::{Bug, MinimalScenario, ZOO};
use raft_world::judge::judge;
use raft_world::search::first_detection;

/// Bugs without a minimal scenario. They show only with a thousand sessions in a store, or with
/// more data than a leader sends at once.
const WITHOUT: &[u32] = &[68, 69, 70];
/// Scenarios that still depend on chance: which half of a write survives a crash, or which peer
/// campaigns first.
const BY_CHANCE: &[u32] = &[29, 57];

fn broken(bug: u32, scenario: &Scenario) -> Option<Violation> {
    Bug::by_id(bug).unwrap().play(scenario).unwrap().violation
}

fn shows_bug(minimal: &MinimalScenario, violation: Option<&Violation>) -> bool {
    violation.is_some_and(|violation| violation.invariant == minimal.invariant)
}

/// Checks all minimal scenarios and lists those with a problem.
fn check_all(wrong: impl Fn(&'static MinimalScenario) -> Option<String>) {
    let wrong: Vec<_> = MinimalScenario::all()
        .filter_map(|minimal| Some(format!("bug {}: {}", minimal.bug, wrong(minimal)?)))
        .collect();
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn every_implemented_bug_has_a_minimal_scenario() {
    let made = ZOO.iter().filter(|bug| bug.trial().is_some()).map(|bug| bug.id);
    let missing: Vec<_> = made.filter(|&bug| MinimalScenario::of(bug).is_none()).collect();
    assert_eq!(missing, WITHOUT);
    let mut minimal: Vec<_> = MinimalScenario::all().map(|minimal| minimal.bug).collect();
    minimal.sort_unstable();
    assert!(minimal.windows(2).all(|pair| pair[0] < pair[1]), "{minimal:?}");
    check_all(|minimal| {
        let bug = Bug::by_id(minimal.bug).unwrap();
        let short = minimal.story.len() < 400 && minimal.story.ends_with('.');
        let well = short && bug.expected.contains(&minimal.invariant) && bug.trial().is_some();
        (!well).then(|| format!("{} is told of {:?}", minimal.invariant, bug))
    });
}

fn check_broken_clusters(seeds: u64) {
    check_all(|minimal| {
        let mut scenario = minimal.scenario();
        let seeds = if BY_CHANCE.contains(&minimal.bug) { 1 } else { seeds };
        for _ in 0..seeds {
            let violation = broken(minimal.bug, &scenario);
            if !shows_bug(minimal, violation.as_ref()) {
                return Some(format!("seed {}: {violation:?}", scenario.seed));
            }
            scenario.seed += 1;
        }
        None
    });
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn the_broken_cluster_breaks_the_stated_rule_whatever_the_seed() {
    check_broken_clusters(6);
}

#[test]
fn the_broken_cluster_breaks_the_stated_rule() {
    check_broken_clusters(1);
}

#[test]
fn an_honest_cluster_breaks_nothing_in_the_minimal_scenarios() {
    check_all(|minimal| {
        let scenario = Bug::by_id(minimal.bug).unwrap().cured(&minimal.scenario());
        let verdict = judge(&scenario, ClusterVariant::default()).unwrap();
        verdict.violation.map(|violation| violation.to_string())
    });
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn every_command_of_a_minimal_scenario_is_necessary() {
    check_all(|minimal| {
        let scenario = minimal.scenario();
        let by_us = broken(minimal.bug, &scenario)?.at_us;
        let is_idle = |position: &usize| {
            let mut fewer = scenario.clone();
            fewer.commands.remove(*position);
            let violation = broken(minimal.bug, &fewer);
            violation.is_some_and(|v| v.invariant == minimal.invariant && v.at_us <= by_us)
        };
        let idle: Vec<_> = (0..scenario.commands.len()).filter(is_idle).collect();
        (!idle.is_empty()).then(|| format!("commands {idle:?} are idle"))
    });
}

/// Bugs of all kinds that a few seeds show. If one of them is not found, a checker does not work.
const CANARIES: &[u32] = &[8, 16, 17, 19, 23, 26, 33, 43, 50, 52, 54, 55];

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_few_seeds_catch_the_selected_bugs() {
    let wrong: Vec<_> = CANARIES
        .iter()
        .filter_map(|&id| {
            let bug = Bug::by_id(id).unwrap();
            let Some(detection) = first_detection(bug, 0, 15) else {
                return Some(format!("bug {id} lives"));
            };
            let odd = !bug.is_survived(&detection.scenario);
            odd.then(|| {
                format!("an honest cluster breaks seed {} of bug {id}, too", detection.seed)
            })
        })
        .collect();
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn a_few_seeds_catch_the_first_selected_bug() {
    let bug = Bug::by_id(CANARIES[0]).unwrap();
    assert!(bug.is_survived(&first_detection(bug, 0, 15).unwrap().scenario));
}

/// `raft-sim zoo --starts 5 --markdown` prints the table of the page, and the stories in it.
#[test]
fn the_docs_list_every_bug() {
    let page = include_str!("../../../docs/zoo.md");
    let rows = ZOO.iter().filter(|bug| page.contains(&format!("\n| {} | {} |", bug.id, bug.name)));
    assert_eq!(rows.count(), ZOO.len());
}
