//! An exhaustive search of small clusters. It has three peers and a few terms and entries, and
//! tries every order of deliveries, losses, duplicates, time-outs and crashes up to a certain
//! number of steps.
//!
//! Use `--nocapture` to see the numbers. To search more than the default, set the maximum number of
//! states. Each state needs about 300 bytes:
//!
//! ```text
//! EXHAUSTIVE_STATES=20000000 \
//!     cargo test --release --test library exhaustive:: -- --ignored --nocapture --test-threads 1
//! ```

mod broken;
mod peer;
mod world;

use std::env;
use std::time::Instant;

use raft_core::eraftpb::{
    ConfChangeSingle, ConfChangeTransition, ConfChangeType, ConfChangeV2, ConfState, Entry,
    HardState,
};
use raft_core::{MemStorage, Rules};

use peer::Setup;
use world::{Bounds, Report, Search};

/// The setup with correct rules and fast disks.
fn sound() -> Setup {
    Setup {
        rules: Rules::default(),
        slow_disk: false,
        lying_disk: false,
        pre_vote: false,
        check_quorum: false,
        change: ConfChangeV2::default(),
    }
}

/// Two terms and at most three entries: the first one of each leader and one command.
fn small() -> Bounds {
    let states = env::var("EXHAUSTIVE_STATES").ok().and_then(|text| text.parse().ok());
    Bounds {
        led: false,
        max_term: 2,
        proposals: 1,
        changes: 0,
        reads: 0,
        transfers: 0,
        crashes: 0,
        beats: 0,
        max_states: states.unwrap_or(300_000),
    }
}

/// The disk of a peer that has reached `term`, with one entry for each of `terms`.
fn disk(terms: &[u64], term: u64) -> MemStorage {
    let mut disk = MemStorage::new();
    disk.set_conf_state(ConfState { voters: vec![1, 2, 3], ..ConfState::default() });
    let entry = |(&term, index)| Entry { term, index, ..Entry::default() };
    disk.append(&terms.iter().zip(1..).map(entry).collect::<Vec<_>>()).unwrap();
    disk.set_hard_state(HardState { term, ..HardState::default() });
    disk
}

fn empty() -> [MemStorage; 3] {
    [(); 3].map(|()| disk(&[], 0))
}

/// The dangerous state in figure 8 of the paper, with one peer less on each side. The first peer
/// has an entry of term 1 that the second one never received, and the third peer has an entry of
/// term 2.
fn figure_8() -> ([MemStorage; 3], Bounds) {
    let bounds = Bounds { max_term: 4, proposals: 0, ..small() };
    ([disk(&[1], 2), disk(&[], 2), disk(&[2], 2)], bounds)
}

/// A change from the voters 1 and 2 to the voter 3. The joint configuration ends automatically.
fn change_of_all() -> ([MemStorage; 3], Bounds, ConfChangeV2) {
    let single =
        |kind: ConfChangeType, node_id| ConfChangeSingle { change_type: kind.into(), node_id };
    let change = ConfChangeV2 {
        transition: ConfChangeTransition::Implicit.into(),
        changes: vec![
            single(ConfChangeType::RemoveNode, 1),
            single(ConfChangeType::RemoveNode, 2),
            single(ConfChangeType::AddNode, 3),
        ],
        ..ConfChangeV2::default()
    };
    let mut disks = empty();
    for disk in &mut disks {
        disk.set_conf_state(ConfState { voters: vec![1, 2], ..ConfState::default() });
    }
    (disks, Bounds { changes: 1, proposals: 0, max_term: 3, ..small() }, change)
}

fn search(name: &str, setup: Setup, bounds: Bounds, disks: [MemStorage; 3]) -> Report {
    let start = Instant::now();
    let report = Search::new(setup, bounds).run(disks);
    let Report { states, steps, parts: (peers, messages), depth, .. } = report;
    println!(
        "{name}: {states} states to depth {depth}, {steps} steps, {peers} states of peers, \
         {messages} messages, {:.1?}",
        start.elapsed()
    );
    if let Some((what, path)) = &report.violation {
        println!("  {what}\n    {}", path.join("\n    "));
    }
    report
}

/// Searches a cluster that must be safe. The search must reach at least this depth and a minimum
/// number of states.
fn holds(name: &str, setup: Setup, bounds: Bounds, disks: [MemStorage; 3], depth: u32) {
    let report = search(name, setup, bounds, disks);
    assert_eq!(report.violation, None);
    assert!(report.depth >= depth, "{name}: only to depth {}", report.depth);
    assert!(report.states >= 200_000, "{name}: only {} states", report.states);
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn every_interleaving_of_two_terms_is_safe() {
    holds("two terms", sound(), small(), empty(), 10);
}

#[test]
fn the_shortest_interleavings_of_two_terms_are_safe() {
    let report = search("shortest", sound(), Bounds { max_states: 5_000, ..small() }, empty());
    assert_eq!(report.violation, None);
    assert!(report.states >= 3_000, "only {} states", report.states);
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn every_interleaving_after_an_election_is_safe() {
    let bounds = Bounds { led: true, max_term: 3, proposals: 2, ..small() };
    holds("after an election", sound(), bounds, empty(), 8);
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn every_interleaving_with_heartbeats_is_safe() {
    let bounds = Bounds { beats: 2, proposals: 0, ..small() };
    holds("heartbeats", sound(), bounds, empty(), 9);
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn every_interleaving_with_slow_disks_and_a_crash_is_safe() {
    let setup = Setup { slow_disk: true, ..sound() };
    holds("slow disks", setup.clone(), Bounds { crashes: 1, ..small() }, empty(), 8);
    let bounds = Bounds { led: true, crashes: 1, ..small() };
    holds("slow disks later", setup, bounds, empty(), 8);
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn every_interleaving_with_crashes_is_safe() {
    let bounds = Bounds { crashes: 2, proposals: 0, ..small() };
    holds("crashes", sound(), bounds, empty(), 8);
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn every_interleaving_with_pre_vote_and_check_quorum_is_safe() {
    let setup = Setup { pre_vote: true, check_quorum: true, ..sound() };
    holds("pre-vote", setup, small(), empty(), 9);
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn every_interleaving_from_figure_8_is_safe() {
    let (disks, bounds) = figure_8();
    holds("figure 8", sound(), bounds, disks, 12);
}

/// All kinds of logs after two leaders, with a third leader that repairs them.
#[test]
#[ignore = "slow: cargo xtask test slow"]
fn every_interleaving_of_a_repair_is_safe() {
    let disks = [disk(&[1, 1], 2), disk(&[1, 1, 1], 2), disk(&[1, 2], 2)];
    let bounds = Bounds { max_term: 3, proposals: 0, ..small() };
    holds("repair", sound(), bounds, disks, 10);
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn every_interleaving_of_a_change_of_all_members_is_safe() {
    let (disks, bounds, change) = change_of_all();
    holds("members", Setup { change, ..sound() }, bounds, disks, 10);
}

/// Linearizability: a read must see all entries that were committed at the time of its request.
#[test]
#[ignore = "slow: cargo xtask test slow"]
fn every_interleaving_with_reads_is_safe() {
    let bounds = Bounds { led: true, reads: 2, proposals: 0, ..small() };
    holds("reads", sound(), bounds, empty(), 9);
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn every_interleaving_with_transfers_is_safe() {
    let bounds = Bounds { led: true, transfers: 2, max_term: 3, ..small() };
    holds("transfers", sound(), bounds, empty(), 8);
}
