//! The choices of a seed. They do not depend on the core that runs.

use raft_test_support::Rng;

/// The ticks before load and faults begin, in which the cluster elects a leader.
pub(crate) const WARM_UP_TICKS: u64 = 50;
/// The ticks after the load within which a write may still succeed.
pub(crate) const RECOVERY_TICKS: u64 = 1_000;

/// The settings of all peers. Most are fields of `Config`. The election timeout is 10 to 19 ticks.
#[derive(Clone, Debug, Default)]
pub struct Settings {
    pub pre_vote: bool,
    pub check_quorum: bool,
    pub leases: bool,
    pub async_persist: bool,
    pub heartbeat_tick: u64,
    pub max_pending_reads: u64,
    pub max_inflight_msgs: u64,
    pub max_size_per_msg: u64,
    pub max_uncommitted_size: u64,
    /// The peer with a higher priority than the others.
    pub preferred: Option<u64>,
    /// True for a `Storage` with only the required methods, false for `MemStorage`.
    pub bare_storage: bool,
    /// True if the application stores the members in `MemStorage` with their index.
    pub names_index: bool,
}

/// The peer that a request or a fault goes to.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) enum Target {
    #[default]
    Any,
    Leader,
    /// The running follower with the lowest id.
    Follower,
}

/// What the state machine does after a restart.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Recovery {
    /// It is durable, and continues after its last entry.
    #[default]
    Resume,
    /// It applies the log again, from the last snapshot or from index 0.
    Replay,
    /// Like `Replay`, but it refuses the changes that its stored members contain.
    ReplayWithoutChanges,
}

/// The parameters of a run. A rate is a number of events in 1,000 ticks.
#[derive(Clone, Debug, Default)]
pub struct Plan {
    pub(crate) seed: u64,
    pub(crate) settings: Settings,
    /// The ticks with load and faults.
    pub(crate) load_ticks: u64,
    pub(crate) voters: u64,
    /// The number of peers that wait to be added.
    pub(crate) spares: u64,
    pub(crate) recovery: Recovery,
    /// The number of applied entries after which a peer compacts its log.
    pub(crate) compact_after: Option<u64>,
    /// Needs `async_persist`.
    pub(crate) applies_per_tick: Option<u64>,

    /// The shortest and the longest flush of a slow disk.
    pub(crate) flush_ticks: (u64, u64),
    /// The only peer with a slow disk. With `None` all disks are slow.
    pub(crate) slow_disk: Option<Target>,
    /// The shortest and the longest time that a message takes.
    pub(crate) latency_ticks: (u64, u64),
    pub(crate) loss_permille: u64,
    pub(crate) duplicate_permille: u64,
    pub(crate) drops_entry_context: bool,

    pub(crate) write_rate: u64,
    pub(crate) writer: Target,
    pub(crate) read_rate: u64,
    pub(crate) reader: Target,
    /// The rate of reads that a limit allows while there is a leader. More answers do not count.
    pub(crate) allowed_read_rate: Option<u64>,

    pub(crate) crash_rate: u64,
    pub(crate) partition_rate: u64,
    /// The longest time that a crash or a partition lasts.
    pub(crate) outage_ticks: u64,
    /// True if one follower is down for as long as the load lasts.
    pub(crate) loses_follower: bool,
    /// True if the leader stops for good when the load begins.
    pub(crate) loses_leader: bool,
    /// True if a spare becomes a voter when the load begins, but starts only when it ends.
    pub(crate) adds_stopped_voter: bool,
    /// True if the leader's disk hangs for good when the load ends. Needs `bare_storage`.
    pub(crate) hangs_leader: bool,
    pub(crate) transfer_rate: u64,
    pub(crate) change_rate: u64,
    /// The share of the membership changes that all peers refuse.
    pub(crate) refusal_permille: u64,
}

impl Plan {
    /// A cluster with light load and without faults.
    pub(crate) fn calm(rng: &mut Rng) -> Self {
        let settings = Settings {
            pre_vote: rng.coin(),
            check_quorum: rng.coin(),
            async_persist: rng.coin(),
            bare_storage: rng.coin(),
            heartbeat_tick: rng.between(1, 3),
            max_pending_reads: 4096,
            max_inflight_msgs: 256,
            max_size_per_msg: 1 << rng.between(10, 20),
            ..Settings::default()
        };
        let seed = rng.number();
        Self {
            seed,
            settings: Settings { names_index: seed.is_multiple_of(2), ..settings },
            load_ticks: 300,
            voters: if rng.chance(250) { rng.between(4, 5) } else { 3 },
            latency_ticks: (1, 1),
            write_rate: rng.between(200, 600),
            read_rate: rng.between(200, 600),
            outage_ticks: rng.between(5, 60),
            ..Self::default()
        }
    }

    /// The tick at which the load and the faults end.
    pub(crate) fn end(&self) -> u64 {
        WARM_UP_TICKS + self.load_ticks
    }

    /// The same cluster without load, on fast disks and a fast network.
    pub(crate) fn recovered(&self) -> Self {
        let Self { seed, load_ticks, recovery, compact_after, .. } = *self;
        let (settings, latency_ticks) = (self.settings.clone(), (1, 1));
        Self {
            seed,
            settings,
            load_ticks,
            recovery,
            compact_after,
            latency_ticks,
            ..Self::default()
        }
    }
}
