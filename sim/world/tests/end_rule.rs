//! A scenario can name the rule that ends its run. Others are reported when they break, and the run
//! goes on.

use std::collections::BTreeSet;

use raft_model::invariants::Invariant;
use raft_model::scenario::{Command, Scenario, ScenarioError};
use raft_world::World;
use raft_world::bugs::MinimalScenario;
use raft_world::judge::judge_with_named_bug;
use raft_world::sharing::lesson::Check;
use raft_world::timeline::{MarkKind, Timeline};

/// The smallest run that shows a bug, ended by this rule.
fn run(bug: u32, end_rule: &str) -> Scenario {
    let minimal = MinimalScenario::all().find(|minimal| minimal.bug == bug).unwrap();
    Scenario { end_rule: Some(end_rule.into()), ..minimal.scenario() }
}

fn rules(world: &World) -> Vec<&'static str> {
    world.violations().iter().map(|violation| violation.invariant.id()).collect()
}

#[test]
fn a_run_goes_on_until_its_end_rule_is_broken() {
    // A snapshot that moves a peer back.
    let mut world = World::new(&run(39, "I6")).unwrap();
    world.run_until(2_500_000);
    assert_eq!((rules(&world), world.violation()), (vec!["I13"], None));
    world.run_until(10_000_000);
    assert_eq!(rules(&world), ["I13", "I6"]);
    let end = world.violation().unwrap();
    assert_eq!((end.invariant, end.at_us), (Invariant::StateMachineSafety, world.now_us()));
    assert!(!world.step(), "the run has ended");
}

#[test]
fn a_rule_that_ends_the_run_is_found_behind_another_one_of_the_same_event() {
    // The commit of an old entry breaks I8 first, and its contradiction to another commit is I6.
    let mut world = World::new(&run(6, "I6")).unwrap();
    world.run_until(10_000_000);
    let broken: Vec<_> =
        world.violations().iter().map(|broken| (broken.invariant.id(), broken.at_us)).collect();
    assert_eq!(broken, [("I5", 526_000), ("I8", 568_000), ("I6", 568_000)]);
    assert!(world.violation().is_some());
}

#[test]
fn without_an_end_rule_the_first_broken_rule_ends_the_run() {
    let mut world = World::new(&Scenario { end_rule: None, ..run(39, "I6") }).unwrap();
    world.run_until(10_000_000);
    assert_eq!(rules(&world), ["I13"]);
    assert_eq!(world.violation(), world.violations().first());
}

#[test]
fn every_cluster_of_the_zoo_goes_on_after_its_first_broken_rule() {
    for minimal in MinimalScenario::all() {
        let honest = Scenario { end_rule: None, ..minimal.scenario() };
        let last_us = honest.commands.last().map_or(0, |timed| timed.at_us);
        let play = |scenario: &Scenario| {
            let mut world = World::new(scenario).unwrap();
            world.run_until(last_us + 3_000_000);
            // The cluster may have ended.
            let _ = world.apply(Command::HealAll);
            world.run_until(last_us + 10_000_000);
            world
        };
        let (first, on) = (play(&honest), play(&run(minimal.bug, "I3")));
        assert_eq!(first.violations().first(), on.violations().first(), "bug {}", minimal.bug);
        let broken = rules(&on);
        let once: BTreeSet<_> = broken.iter().collect();
        assert_eq!(once.len(), broken.len(), "each rule once: {broken:?}");
    }
}

#[test]
fn a_timeline_marks_each_broken_rule_and_a_judge_stops_at_the_first() {
    let scenario = run(39, "I6");
    let mut timeline = Timeline::new(World::new(&scenario).unwrap());
    timeline.run_until(2_500_000, || true);
    assert!(Check::Violation { rule: Some("I13".into()) }.holds(timeline.world()));
    assert!(!Check::Violation { rule: Some("I6".into()) }.holds(timeline.world()));
    timeline.apply(Command::Heal).unwrap();
    timeline.run_until(10_000_000, || true);
    let marks = timeline.tape().marks_between(0, u64::MAX);
    assert_eq!(marks.filter(|mark| mark.kind == MarkKind::Violation).count(), 2);
    let verdict = judge_with_named_bug(&scenario).unwrap();
    assert_eq!(verdict.violation.unwrap().invariant, Invariant::SnapshotFidelity);
}

#[test]
fn only_a_rule_that_a_run_can_break_may_end_it() {
    for name in ["I20", "L1", "I0", "i6", ""] {
        assert_eq!(
            World::validate_scenario(&run(39, name)),
            Err(ScenarioError::NoEndRule(name.into()))
        );
    }
}
