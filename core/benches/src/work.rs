//! The workloads, which are the same for both implementations.

use bytes::Bytes;

use crate::{COMPACT_EVERY, Cluster};

/// The size of a large command, in bytes.
pub const LARGE: usize = 16 << 10;
static PAYLOAD: [u8; LARGE] = [7; LARGE];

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

/// Creates a cluster in which peer 3 lacks `behind` entries of `size` bytes.
pub fn cluster_with_laggard<C: Cluster>(behind: u64, size: usize) -> C {
    let (mut cluster, payload) = (C::new(3), Bytes::from_static(&PAYLOAD[..size]));
    cluster.set_connected(3, false);
    let mut left = behind;
    while left > 0 {
        let burst = left.min(1000);
        for _ in 0..burst {
            cluster.propose(&payload);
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

/// Restarts peer 2, and lets it apply its log again.
pub fn replay<C: Cluster>(cluster: &mut C) {
    cluster.restart_second();
    cluster.pump();
}

/// The number of groups in a process with many regions.
pub const GROUPS: u64 = 10_000;
/// The number of ticks in a second of [`Groups`].
pub const TICKS_A_SECOND: u32 = 10;
/// A distance between heartbeats that no measurement reaches, in ticks.
pub const NO_HEARTBEATS: u32 = 1_000_000;

/// Many groups of three peers in one process. A group sleeps while none of its timers can fire.
pub struct Groups<C> {
    /// One cluster for each group.
    pub all: Vec<C>,
    /// The tick up to which each group's clock has advanced, and the last tick of its sleep.
    clocks: Vec<(u32, u32)>,
    now: u32,
    /// The number of times that a group got ticks.
    pub wakings: u64,
}

impl<C: Cluster> Groups<C> {
    /// One group in this many has a write in each second.
    pub const WRITE_EVERY: usize = 100;

    /// Creates `count` groups with `heartbeat_tick` ticks between two heartbeats. Each group has
    /// elected a leader and committed one command.
    pub fn new(count: u64, heartbeat_tick: u32, payload: &Bytes) -> Self {
        let group = |_| {
            let mut group = C::with_heartbeat(3, heartbeat_tick);
            commit(&mut group, payload, 1, 1);
            group
        };
        let all: Vec<C> = (0..count).map(group).collect();
        let clocks = all.iter().map(|group| (0, group.idle_ticks())).collect();
        Self { all, clocks, now: 0, wakings: 0 }
    }

    /// Does the work of one second: a write in one group of a hundred, and the ticks of all peers.
    /// The next second writes to other groups, so their memory is not in the caches.
    pub fn busy_second(&mut self, payload: &Bytes) {
        let first = (self.now / TICKS_A_SECOND) as usize % Self::WRITE_EVERY;
        for position in (first..self.all.len()).step_by(Self::WRITE_EVERY) {
            self.wake(position, |group| commit(group, payload, 1, 1));
        }
        for _ in 0..TICKS_A_SECOND {
            self.now += 1;
            for position in 0..self.all.len() {
                if self.clocks[position].1 < self.now {
                    self.wake(position, |_| {});
                }
            }
        }
    }

    /// Gives a group the ticks that it has missed, does `work`, and lets it sleep again.
    fn wake(&mut self, position: usize, work: impl FnOnce(&mut C)) {
        let (group, (ticked, _)) = (&mut self.all[position], self.clocks[position]);
        if group.tick(self.now - ticked) {
            group.pump();
        }
        work(group);
        self.clocks[position] = (self.now, self.now + group.idle_ticks());
        self.wakings += 1;
    }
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
