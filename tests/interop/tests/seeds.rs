//! A few seeds, and a check that a seed always has the same
//! result. `cargo xtask test interop` runs thousands of seeds.

use raft_core::RuleBook;
use raft_interop::{Batch, digest_of, trace_of};

#[test]
fn mixed_clusters_keep_every_promise() {
    // Each mix of implementations runs four times.
    let batch = Batch { start: 0, seeds: 144, jobs: 2, rules: RuleBook::default() };
    assert_eq!(batch.run().failures, []);
}

#[test]
fn a_seed_always_gives_the_same_run() {
    for seed in 0..12 {
        let (digest, result) = digest_of(seed).unwrap();
        assert_eq!(digest_of(seed).unwrap(), (digest, result), "seed {seed}");
    }
    let trace = trace_of(3);
    assert!(trace.len() > 100, "{} lines", trace.len());
    assert_eq!(trace, trace_of(3));
}

/// In this run a voter of raft-rs does not learn from a removed node that the removal is committed.
#[test]
fn a_stalled_election_ends_once_the_removed_node_knows_the_term() {
    let batch = Batch { start: 15_245, seeds: 1, jobs: 1, rules: RuleBook::default() };
    assert_eq!(batch.run().failures, []);
}
