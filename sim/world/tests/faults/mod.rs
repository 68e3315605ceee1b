//! Each fault has its effect, and only after its command.

mod clients;
mod disks;
mod docs;
mod links;
mod processes;
mod rules;

use raft_model::scenario::{ClockFault, Command, Outcome, Reply, Scenario, Settings};
use raft_world::{HappeningKind, World};

use crate::cluster::*;

/// A cluster that has elected a leader, and the leader's id.
fn led(seed: u64) -> (World, u64) {
    led_with(seed, |_| {})
}

fn led_with(seed: u64, change: impl Fn(&mut Settings)) -> (World, u64) {
    let mut scenario = Scenario::new(seed);
    change(&mut scenario.settings);
    let mut world = World::new(&scenario).unwrap();
    let leader = elect(&mut world);
    world.run_until(world.now_us() + SECOND);
    (world, leader)
}

fn apply(world: &mut World, command: Command) {
    world.apply(command).unwrap();
}

fn run_for(world: &mut World, us: u64) {
    world.run_until(world.now_us() + us);
    assert_eq!(world.violation(), None);
}

/// The number of recorded happenings that match.
fn count(world: &World, like: impl Fn(&HappeningKind) -> bool) -> usize {
    world.happenings().filter(|happening| like(&happening.what)).count()
}

/// Returns true if exactly this happening was recorded.
fn happened(world: &World, what: &HappeningKind) -> bool {
    count(world, |recorded| recorded == what) > 0
}
