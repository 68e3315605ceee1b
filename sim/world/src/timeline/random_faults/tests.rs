//! Tests of random faults on a timeline.

use std::collections::BTreeSet;

use raft_kv::key_layout;
use raft_model::scenario::{Links, Outcome, Scenario};

use super::*;

const SECOND: u64 = 1_000_000;

/// A cluster with a leader and a client that writes, at its first random fault.
fn started(seed: u64, by_hand: &[Command]) -> (RandomFaults, Timeline) {
    let mut scenario = Scenario { spares: 1, ..Scenario::new(seed) };
    scenario.settings.write_every_us = 400_000;
    let mut timeline = Timeline::new(World::new(&scenario).unwrap());
    timeline.run_until(2 * SECOND, || true);
    for command in by_hand {
        timeline.apply(command.clone()).unwrap();
    }
    let mut faults = RandomFaults::default();
    faults.start(EVERY_US, &mut timeline);
    (faults, timeline)
}

fn play(faults: &mut RandomFaults, timeline: &mut Timeline, span_us: u64) {
    let end_us = timeline.world().now_us() + span_us;
    while let Some(next_us) = faults.next_us().filter(|next_us| *next_us <= end_us) {
        timeline.run_until(next_us, || true);
        faults.apply_due(timeline);
    }
    timeline.run_until(end_us, || true);
}

/// The machines that are down, paused or have a faulty disk, and the links that are cut.
fn broken(world: &World) -> (Vec<u64>, Vec<(u64, u64)>) {
    let ids = || world.nodes().map(|(id, _)| id);
    let is_broken = |id: &u64| {
        let state = world.machine_state(*id).unwrap();
        !state.is_up || state.is_paused || state.disk.is_faulty()
    };
    let ways = ids().flat_map(|from| ids().map(move |to| (from, to)));
    let cut = ways.filter(|&(from, to)| from != to && !world.is_connected(from, to));
    (ids().filter(is_broken).collect(), cut.collect())
}

fn injected(timeline: &Timeline) -> Vec<Command> {
    let faults = timeline.branch().commands().filter(|(event, _)| is_injected_in(timeline, *event));
    faults.map(|(_, timed)| timed.command.clone()).collect()
}

fn is_healthy(world: &World) -> bool {
    broken(world) == (vec![], vec![])
}

#[test]
fn ten_minutes_of_faults_and_writes_end_with_equal_stores() {
    let (mut faults, mut timeline) = started(1, &[]);
    let mut answered = BTreeSet::new();
    for _ in 0..200 {
        assert!(!is_healthy(timeline.world()));
        play(&mut faults, &mut timeline, EVERY_US - 1);
        assert!(is_healthy(timeline.world()));
        let done = timeline.world().requests();
        answered
            .extend(done.filter(|it| matches!(it.outcome, Some(Outcome::Done(_)))).map(|it| it.id));
        play(&mut faults, &mut timeline, 1);
    }
    assert_eq!(count(&timeline), 201);
    faults.stop(&mut timeline);
    timeline.apply(Command::write_every(0)).unwrap();
    play(&mut faults, &mut timeline, 10 * SECOND);
    let world = timeline.world();
    assert!(is_healthy(world) && world.violation().is_none() && answered.len() > 400);
    assert!(world.nodes().all(|(_, node)| !node.is_outside_the_model()));
    let store = |id| {
        let kv = world.node(id).unwrap().peer().unwrap().kv();
        ["x", "y", "z"]
            .map(|key| kv.get(&key_layout::data("default", key.as_bytes())).cloned().unwrap())
    };
    assert!((2..=5).all(|id| store(id) == store(1)));
    let kind = |fault: &Command| match fault {
        Command::Partition { groups } => format!("{} apart", groups[0].len()),
        other => format!("{:?}", std::mem::discriminant(other)),
    };
    assert_eq!(injected(&timeline).iter().map(kind).collect::<BTreeSet<_>>().len(), 5);
    assert!(injected(&timeline).iter().all(|fault| fault.peer() != Some(6)), "6 is a spare");
}

#[test]
fn a_replay_of_the_scenario_has_the_same_faults() {
    let (mut faults, mut timeline) = started(2, &[]);
    play(&mut faults, &mut timeline, 10 * SECOND);
    let mut again = World::new(&timeline.scenario()).unwrap();
    again.run_until(timeline.world().now_us());
    assert_eq!(again.digest(), timeline.world().digest());
}

#[test]
fn a_stop_in_the_past_leaves_both_branches_healthy() {
    // A fault stands at 2.5 s and at the head, and none at 4 s.
    for (seed, at_us) in (0..6).zip([2_500_000, 4 * SECOND].into_iter().cycle()) {
        let (mut faults, mut timeline) = started(seed, &[]);
        play(&mut faults, &mut timeline, 7 * SECOND);
        timeline.go_to_time(at_us);
        assert_eq!(count(&timeline), 1);
        faults.stop(&mut timeline);
        assert_eq!(timeline.world().now_us(), at_us);
        for _ in 0..8 {
            assert!(is_healthy(timeline.world()), "seed {seed}");
            play(&mut faults, &mut timeline, SECOND);
        }
        timeline.switch(1).unwrap();
        assert!(is_healthy(timeline.head_world()), "seed {seed}");
    }
}

#[test]
fn a_branch_from_the_past_undoes_the_fault_that_stood_there() {
    for seed in 0..6 {
        let (mut faults, mut timeline) = started(seed, &[]);
        play(&mut faults, &mut timeline, 7 * SECOND);
        timeline.go_to_time(2_500_000);
        timeline.fork().unwrap();
        faults.apply_due(&mut timeline);
        play(&mut faults, &mut timeline, EVERY_US / 2);
        assert!(is_healthy(timeline.world()), "seed {seed}");
    }
}

#[test]
fn faults_that_were_set_by_hand_stay() {
    let sync = Span { min_us: 9_000, max_us: 9_000 };
    let slow = Command::Disk { peer: 2, fault: DiskFault::Slow { sync } };
    let cut = Command::Link { on: Links::One { from: 3, to: 4 }, fault: LinkFault::Cut };
    for seed in 0..12 {
        let (mut faults, mut timeline) = started(seed, &[Command::Crash { peer: 1 }, slow.clone()]);
        timeline.apply(cut.clone()).unwrap();
        play(&mut faults, &mut timeline, 7 * SECOND);
        faults.stop(&mut timeline);
        assert_eq!(broken(timeline.world()), (vec![1, 2], vec![(3, 4)]), "seed {seed}");
    }
}

#[test]
fn a_fault_that_the_user_has_set_again_is_theirs() {
    for seed in 0..6 {
        let (mut faults, mut timeline) = started(seed, &[]);
        let before = broken(timeline.world());
        timeline.apply(Command::HealAll).unwrap();
        timeline.apply(injected(&timeline).remove(0)).unwrap();
        faults.stop(&mut timeline);
        assert_eq!(broken(timeline.world()), before, "seed {seed}");
    }
}

#[test]
fn the_last_fault_within_the_limit_is_undone() {
    let (mut faults, mut timeline) = started(3, &[]);
    faults.start(1_000, &mut timeline);
    play(&mut faults, &mut timeline, 2 * SECOND);
    assert_eq!((count(&timeline), faults.next_us()), (FAULTS_MAX, None));
    assert!(is_healthy(timeline.world()));
}
