//! The workloads, which are the same for both implementations.

use bytes::Bytes;

use crate::Cluster;

/// The number of entries between two compactions.
pub const COMPACT_EVERY: u64 = 1024;

/// Proposes `count` commands in groups of `burst`, and completes all work after each group.
pub fn commit<C: Cluster>(cluster: &mut C, payload: &Bytes, burst: u64, count: u64) {
    let mut done = 0;
    let mut since = 0;
    while done < count {
        for _ in 0..burst {
            cluster.propose(payload);
        }
        cluster.pump();
        done += burst;
        since += burst;
        if since >= COMPACT_EVERY {
            cluster.compact();
            since = 0;
        }
    }
}

/// Requests `count` reads. A quorum confirms each of them.
pub fn read<C: Cluster>(cluster: &mut C, count: u64) {
    for _ in 0..count {
        cluster.read();
        cluster.pump();
    }
}

/// Creates a cluster in which peer 3 lacks `behind` entries.
pub fn cluster_with_laggard<C: Cluster>(behind: u64) -> C {
    let mut cluster = C::new(3);
    cluster.set_connected(3, false);
    let mut left = behind;
    while left > 0 {
        let burst = left.min(1000);
        for _ in 0..burst {
            cluster.propose(&Bytes::from_static(&[7; 16]));
        }
        cluster.pump();
        left -= burst;
    }
    cluster.set_connected(3, true);
    cluster
}

/// Lets the slow peer catch up. A heartbeat shows that it is online, and appends do the rest.
pub fn catch_up<C: Cluster>(cluster: &mut C) {
    cluster.tick_leader();
    cluster.pump();
}

/// The number of commands of each kind in [`wasm_load`].
pub const WASM_COMMITS: u64 = 20_000;

/// The workload for comparing wasm with native code.
///
/// # Panics
/// Panics if a command is not applied on all peers.
pub fn wasm_load() {
    let mut cluster = crate::ours::Ours::new(5);
    let before = cluster.counters().applied;
    for burst in [1, 50] {
        commit(&mut cluster, &Bytes::from(vec![7; 256]), burst, WASM_COMMITS);
    }
    assert_eq!(cluster.counters().applied - before, 2 * 5 * WASM_COMMITS);
}
