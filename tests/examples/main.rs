//! Tests of `examples/minimal.rs` and `examples/cluster.rs`, exactly as they are written, and of
//! the recipes in the manual.
//!
//! The examples name `raft_core::MemStorage`. In this program `raft_core` is the program itself: it
//! has all items of the core, but a storage that can crash before any write.

#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, reason = "a test may panic")]

extern crate raft_core as real_core;
extern crate self as raft_core;

mod adapters;
#[allow(dead_code, reason = "nothing calls its `main`")]
#[path = "../../examples/cluster.rs"]
mod cluster;
#[allow(dead_code, reason = "the doc test calls its `main`")]
#[path = "../../examples/minimal.rs"]
mod minimal;
mod random_run;
mod recipes;
mod storage;

use std::collections::VecDeque;

use real_core::*;

use self::adapters::{ClusterPeer, Example, MinimalPeer};
use self::random_run::{Mistake, Violation};
use self::recipes::{ON_DISK, ON_DISK_WITHOUT_RESET, PORTED, PORTED_WITHOUT_ASYNC, Recipe};
use self::storage::MemStorage;

/// The first violation with one of the seeds `0..seeds`, and that seed.
fn search<E: Example>(seeds: u64, mistake: Option<Mistake>) -> Option<(u64, Violation)> {
    (0..seeds).find_map(|seed| Some((seed, random_run::run::<E>(seed, mistake).err()?)))
}

#[test]
fn the_examples_are_safe_under_crashes_and_restarts_with_a_few_seeds() {
    assert_eq!(search::<MinimalPeer>(5, None), None);
    assert_eq!(search::<ClusterPeer>(5, None), None);
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn the_examples_are_safe_under_crashes_and_restarts() {
    let seeds = std::env::var("EXAMPLE_SEEDS").map_or(300, |seeds| seeds.parse().unwrap());
    assert_eq!(search::<MinimalPeer>(seeds, None), None);
    assert_eq!(search::<ClusterPeer>(seeds, None), None);
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_constant_start_id_would_cause_a_stale_read() {
    let found = search::<MinimalPeer>(300, Some(Mistake::ConstantStartId));
    assert!(matches!(found, Some((_, Violation::StaleRead { .. }))), "{found:?}");
}

#[test]
fn a_forgotten_hard_state_would_be_noticed() {
    assert!(search::<ClusterPeer>(300, Some(Mistake::ForgetsHardState)).is_some());
}

#[test]
fn the_peers_of_the_example_cluster_agree_after_a_restart_a_snapshot_and_a_new_member() {
    let machines = cluster::play().unwrap();
    assert_eq!(machines.len(), 6);
    assert!(machines[0].commands.len() >= 40, "{:?}", machines[0]);
    assert!(machines.iter().all(|machine| machine.commands == machines[0].commands));
}

/// Peer 3 is down at first. Then a snapshot takes 30 ticks to reach it, and holds up later messages.
#[test]
fn a_slow_follower_of_the_example_cluster_catches_up_while_the_log_is_compacted() {
    let start = |id| ClusterPeer::start(id, MemStorage::with_voters([1, 2, 3])).unwrap();
    let (mut peers, mut slow_link) = ([1, 2, 3].map(start), VecDeque::new());
    let (mut snapshots, mut arrival) = (0, 0);
    peers[0].raft().campaign().unwrap();
    for tick in 0..300 {
        peers[0].raft().tick().unwrap();
        (0..3).for_each(|_| drop(peers[0].raft().propose("x")));
        for at in [0, 1, 0, 2, 0] {
            peers[at].drive().unwrap();
            for message in peers[at].take_messages() {
                if message.to != 3 {
                    drop(peers[usize::from(message.to == 2)].raft().step(message));
                } else if tick > 50 {
                    let is_snapshot = u32::from(message.snapshot.is_some());
                    snapshots += is_snapshot;
                    arrival = arrival.max(tick) + 30 * is_snapshot;
                    slow_link.push_back((arrival, message));
                }
            }
            while let Some((_, message)) = slow_link.pop_front_if(|(due, _)| *due <= tick) {
                drop(peers[2].raft().step(message));
            }
        }
    }
    let [leader, _, follower] = peers.each_ref().map(|peer| peer.state().len());
    assert_eq!((snapshots, leader > 800, leader - follower < 10), (1, true, true));
    assert!(peers[0].raft().store().all_entries().len() < 50);
}

#[test]
fn the_recipes_are_safe_under_crashes_and_restarts_with_a_few_seeds() {
    assert_eq!(search::<Recipe<PORTED>>(5, None), None);
    assert_eq!(search::<Recipe<ON_DISK>>(5, None), None);
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn the_recipes_are_safe_under_crashes_and_restarts() {
    let seeds = std::env::var("EXAMPLE_SEEDS").map_or(200, |seeds| seeds.parse().unwrap());
    assert_eq!(search::<Recipe<PORTED>>(seeds, None), None);
    assert_eq!(search::<Recipe<ON_DISK>>(seeds, None), None);
}

#[test]
fn a_port_that_sends_first_without_async_persist_would_be_unsafe() {
    let found = search::<Recipe<PORTED_WITHOUT_ASYNC>>(300, None);
    assert!(matches!(found, Some((_, Violation::AcknowledgedUnwritten { .. }))), "{found:?}");
}

#[test]
fn a_database_ahead_of_its_log_would_not_restart_without_the_reset() {
    let found = search::<Recipe<ON_DISK_WITHOUT_RESET>>(300, None);
    assert!(matches!(found, Some((_, Violation::Error { .. }))), "{found:?}");
}
