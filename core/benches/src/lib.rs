//! Runs the same work with `raft-core` and with the crate `raft` 0.7 (raft-rs) in one process.
//!
//! Both use the same loop: take a `Ready`, write it to memory, deliver its messages, advance, until
//! there is nothing left to do. Each crate uses its own storage, which is a vector of entries in
//! both cases. The rounds of both alternate, and their medians are compared. Other load on the
//! machine then slows down both, so only the ratios within one run are meaningful.
//!
//! The headline row runs `examples/minimal.rs` itself, and raft-rs with the same queue and the same
//! state machine. The other rows deliver each message at once, and have no state machine.
//!
//! Nothing is encoded. Both crates have windows of 256 appends and 1 MiB a message, and count a
//! leader's own appends when they are persisted. All other settings are the defaults. raft-rs copies
//! the payload. It sends an append for each proposal unless `batch_append` is on, which is not safe
//! (`docs/divergence.md`). A commit has six `Ready`s and eight messages, as `tests/costs.rs`
//! asserts. Peers with other rules than the paper's, and wasm, take more instructions.
//!
//! In the rows for 10,000 groups, each group has elected a leader and committed one command before.
//! Each second writes to other groups: 256 B for the times, and 16 B for the counts. Memory is the
//! sum of all live allocations.
//!
//! ```text
//! cargo xtask bench --prost    # raft-rs with the codec that the core has
//! cargo xtask bench --wasm     # the core as wasm (in node) next to native code
//! cargo bench --profile release-lto -p raft-bench --features divan    # the distribution of one figure
//! ```

pub mod example;
pub mod ours;
pub mod work;

#[cfg(feature = "raft-rs")]
pub mod rows;
#[cfg(feature = "raft-rs")]
pub mod theirs;

use bytes::Bytes;

/// The number of entries between two compactions.
pub const COMPACT_EVERY: u64 = 1024;

/// A cluster in one process with peer 1 as the leader.
pub trait Cluster: Sized {
    /// Creates a cluster with the peers 1 to `peers`. Peer 1 is the leader, and all logs are equal.
    fn new(peers: u64) -> Self {
        Self::with_heartbeat(peers, 1)
    }

    /// Like [`new`](Self::new), with `ticks` between two heartbeats. The election time-out is ten
    /// times as long.
    fn with_heartbeat(peers: u64, ticks: u32) -> Self;

    /// Proposes a command to the leader. `raft-core` takes a shared buffer, and raft-rs takes a new
    /// vector, as their interfaces require.
    fn propose(&mut self, payload: &Bytes);

    /// Requests a read index from the leader.
    fn read(&mut self);

    /// Delivers messages and handles `Ready`s until there is nothing left to do.
    fn pump(&mut self);

    /// Removes the log entries that all peers have applied.
    fn compact(&mut self);

    /// Disconnects peer `id` or connects it again.
    fn set_connected(&mut self, id: u64, connected: bool);

    /// Restarts peer 2, which then applies its whole log again, 1 MiB in each `Ready`.
    fn restart_second(&mut self);

    /// Advances the leader's clock by one tick.
    fn tick_leader(&mut self);

    /// The number of ticks in which no timer fires, or 0 if the implementation does not report it.
    fn idle_ticks(&self) -> u32 {
        0
    }

    /// Advances the clocks of all peers. Returns false if no peer has work.
    fn tick(&mut self, ticks: u32) -> bool;

    /// Lets peer 2 campaign.
    fn campaign_second(&mut self);

    /// Calculates the highest index that a quorum has.
    fn quorum_index(&mut self) -> u64;

    /// The counters of the cluster.
    fn counters(&self) -> Counters;
}

/// The counters of a cluster.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Counters {
    /// The number of `Ready`s on all peers.
    pub readies: u64,
    /// The number of delivered messages.
    pub messages: u64,
    /// The number of applied entries on all peers.
    pub applied: u64,
    /// The number of answered reads.
    pub reads: u64,
}
