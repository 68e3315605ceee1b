//! The harness with the core of the working tree alone, which needs no history of git. Through
//! this file rustfmt and clippy also see the adapter.

#[path = "../adapter/mod.rs"]
mod adapter;

use raft_core as tested;
use raft_releases::{Count, Counts, Setup, WORKLOADS, Workload, run};

/// Asserts that both runs have the same counts, and returns them.
fn run_twice(workload: &Workload, seed: u64) -> Counts {
    let core = adapter::core("tree");
    let setup = Setup { first: core, upgrade: Some(core) };
    let [first, second] = [seed; 2].map(|seed| run(workload.plan(seed), setup, false));
    assert_eq!(first, second, "{}, seed {seed}", workload.name);
    first
}

#[test]
fn one_seed_of_each_workload_reproduces_its_counts() {
    for workload in WORKLOADS {
        run_twice(workload, 0);
    }
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn each_workload_makes_progress_and_a_seed_reproduces_its_counts() {
    for workload in WORKLOADS {
        let runs = Vec::from_iter((0..5).map(|seed| run_twice(workload, seed)));
        // These elect no leader while they are slow. A run that ends early has a wait of 0.
        let recovers = ["slow-disks-recover", "slow-network-recovers"].contains(&workload.name);
        let progresses = |run: &Counts| match recovers {
            true => (1..150).contains(&run[Count::Wait]),
            false => run[Count::WritesApplied] > 0,
        };
        assert!(runs.iter().any(progresses), "{}", workload.name);
    }
}
