//! The kinds of runs. Each changes the plan of a calm cluster.

use raft_test_support::Rng;

use crate::plan::{Plan, Recovery, Target};

/// A kind of run, whose parameters are drawn from a seed.
pub struct Workload {
    pub name: &'static str,
    draw: fn(&mut Plan, &mut Rng),
}

impl Workload {
    pub fn plan(&self, seed: u64) -> Plan {
        let mut rng = Rng::new(seed);
        let mut plan = Plan::calm(&mut rng);
        (self.draw)(&mut plan, &mut rng);
        plan
    }
}

/// Each workload is judged alone, so that a gain in one cannot hide a loss in another.
pub const WORKLOADS: &[Workload] = &[
    Workload { name: "calm", draw: |_, _| {} },
    Workload { name: "crashes-partitions", draw: crashes_and_partitions },
    Workload { name: "leases", draw: leases },
    Workload { name: "slow-disks", draw: slow_disks },
    Workload { name: "one-slow-disk", draw: one_slow_disk },
    Workload { name: "slow-disk-in-quorum", draw: slow_disk_in_quorum },
    Workload { name: "slow-elections", draw: slow_elections },
    Workload { name: "slow-network", draw: slow_network },
    Workload { name: "slow-disks-recover", draw: slow_disks_recover },
    Workload { name: "slow-network-recovers", draw: slow_network_recovers },
    Workload { name: "hung-leader", draw: hung_leader },
    Workload { name: "hung-leader-lagging", draw: hung_leader_and_lagging_follower },
    Workload { name: "hung-leader-joining", draw: hung_leader_and_new_voter },
    Workload { name: "write-overload", draw: write_overload },
    Workload { name: "leader-overload", draw: leader_overload },
    Workload { name: "follower-overload", draw: follower_overload },
    Workload { name: "follower-reads", draw: follower_reads },
    Workload { name: "lossy-reads", draw: lossy_reads },
    Workload { name: "no-entry-context", draw: no_entry_context },
    Workload { name: "membership", draw: membership },
    Workload { name: "replay-mem-storage", draw: |plan, rng| replay(plan, rng, false) },
    Workload { name: "replay-bare-storage", draw: |plan, rng| replay(plan, rng, true) },
    Workload { name: "replay-skips-changes", draw: replay_skips_changes },
    Workload { name: "unapplied-log", draw: unapplied_log },
    Workload { name: "transfers", draw: transfers },
    Workload { name: "priorities", draw: priorities },
];

fn crashes_and_partitions(plan: &mut Plan, rng: &mut Rng) {
    plan.crash_rate = rng.between(5, 30);
    plan.partition_rate = rng.between(5, 30);
    plan.loss_permille = rng.below(100);
    plan.duplicate_permille = rng.below(100);
    plan.flush_ticks = (0, rng.below(3));
    plan.latency_ticks = (1, rng.between(1, 3));
    plan.compact_after = rng.coin().then(|| rng.between(10, 50));
}

fn leases(plan: &mut Plan, rng: &mut Rng) {
    crashes_and_partitions(plan, rng);
    plan.settings.leases = true;
    plan.settings.check_quorum = true;
}

fn slow_disks(plan: &mut Plan, rng: &mut Rng) {
    let shortest = rng.between(2, 50);
    plan.flush_ticks = (shortest, shortest + rng.below(shortest));
}

fn one_slow_disk(plan: &mut Plan, rng: &mut Rng) {
    slow_disks(plan, rng);
    plan.slow_disk = rng.pick(&[Target::Leader, Target::Any]);
}

fn slow_disk_in_quorum(plan: &mut Plan, rng: &mut Rng) {
    one_slow_disk(plan, rng);
    plan.voters = rng.between(3, 4);
    plan.loses_follower = true;
}

fn slow_elections(plan: &mut Plan, rng: &mut Rng) {
    plan.flush_ticks = (rng.between(1, 5), rng.between(5, 25));
    plan.crash_rate = rng.between(5, 20);
}

fn slow_network(plan: &mut Plan, rng: &mut Rng) {
    let shortest = rng.between(2, 15);
    plan.latency_ticks = (shortest, shortest + rng.below(shortest));
}

/// The others have to elect a leader during a slowness that lasts long, and then ends.
fn long_election(plan: &mut Plan, rng: &mut Rng) {
    plan.load_ticks = rng.between(500, 4_000);
    plan.loses_leader = true;
    (plan.write_rate, plan.read_rate) = (20, 20);
}

fn slow_disks_recover(plan: &mut Plan, rng: &mut Rng) {
    long_election(plan, rng);
    let flush = rng.between(50, 400);
    plan.flush_ticks = (flush, flush);
}

fn slow_network_recovers(plan: &mut Plan, rng: &mut Rng) {
    long_election(plan, rng);
    // Without it the terms outrun the requests, and nobody gets a late reply.
    plan.settings.pre_vote = true;
    let latency = rng.between(100, 300);
    plan.latency_ticks = (latency, latency);
}

fn hung_leader(plan: &mut Plan, rng: &mut Rng) {
    plan.load_ticks = 100;
    plan.hangs_leader = true;
    plan.settings.async_persist = true;
    plan.settings.bare_storage = true;
    plan.compact_after = Some(rng.between(2, 10));
}

/// The others are a quorum only with a follower that needs a snapshot.
fn hung_leader_and_lagging_follower(plan: &mut Plan, rng: &mut Rng) {
    hung_leader(plan, rng);
    plan.voters = rng.between(3, 4);
    plan.loses_follower = true;
}

fn hung_leader_and_new_voter(plan: &mut Plan, rng: &mut Rng) {
    hung_leader(plan, rng);
    (plan.voters, plan.spares) = (rng.between(2, 3), 1);
    plan.adds_stopped_voter = true;
}

fn write_overload(plan: &mut Plan, rng: &mut Rng) {
    plan.settings.max_uncommitted_size = rng.between(16, 128);
    plan.settings.max_inflight_msgs = rng.between(1, 4);
    plan.settings.max_size_per_msg = rng.between(16, 64);
    plan.write_rate = rng.between(2_000, 6_000);
    plan.writer = if rng.coin() { Target::Leader } else { Target::Any };
}

/// Asks for up to three times the reads that `max_pending_reads` allows if each takes `hops`
/// messages in a row. Returns the rate that the limit allows.
fn read_overload(plan: &mut Plan, rng: &mut Rng, hops: u64) -> u64 {
    let latency = rng.between(1, 2);
    plan.latency_ticks = (latency, latency);
    plan.settings.max_pending_reads = rng.between(4, 16);
    let allowed = plan.settings.max_pending_reads * 1_000 / (hops * latency);
    plan.read_rate = rng.between(allowed, 3 * allowed);
    allowed
}

fn leader_overload(plan: &mut Plan, rng: &mut Rng) {
    plan.reader = Target::Leader;
    read_overload(plan, rng, 2);
}

fn follower_overload(plan: &mut Plan, rng: &mut Rng) {
    plan.reader = Target::Follower;
    // A follower owes only the rate that its limit allows.
    plan.allowed_read_rate = Some(read_overload(plan, rng, 4));
}

fn follower_reads(plan: &mut Plan, rng: &mut Rng) {
    plan.reader = Target::Follower;
    plan.crash_rate = rng.below(40);
    plan.flush_ticks = (0, rng.below(5));
    plan.compact_after = rng.coin().then(|| rng.between(10, 50));
    if rng.coin() {
        plan.write_rate = 0;
    }
}

/// The load stays below the limit, unless lost reads use it up.
fn lossy_reads(plan: &mut Plan, rng: &mut Rng) {
    plan.reader = Target::Follower;
    plan.settings.max_pending_reads = rng.between(8, 32);
    plan.loss_permille = rng.between(20, 200);
    plan.latency_ticks = (1, rng.between(1, 3));
}

fn no_entry_context(plan: &mut Plan, rng: &mut Rng) {
    follower_reads(plan, rng);
    plan.drops_entry_context = true;
}

fn membership(plan: &mut Plan, rng: &mut Rng) {
    plan.voters = rng.between(1, 3);
    plan.spares = 3;
    plan.change_rate = rng.between(20, 60);
    plan.refusal_permille = if rng.coin() { rng.between(100, 400) } else { 0 };
    plan.crash_rate = rng.between(5, 25);
    plan.partition_rate = rng.below(10);
    plan.flush_ticks = (0, rng.below(2));
    plan.compact_after = rng.chance(250).then(|| rng.between(10, 50));
}

fn replay(plan: &mut Plan, rng: &mut Rng, bare_storage: bool) {
    membership(plan, rng);
    plan.recovery = Recovery::Replay;
    plan.settings.bare_storage = bare_storage;
}

fn replay_skips_changes(plan: &mut Plan, rng: &mut Rng) {
    membership(plan, rng);
    plan.recovery = Recovery::ReplayWithoutChanges;
}

fn unapplied_log(plan: &mut Plan, rng: &mut Rng) {
    plan.settings.async_persist = true;
    plan.settings.bare_storage = true;
    plan.settings.max_size_per_msg = rng.between(256, 1_024);
    plan.write_rate = rng.between(3_000, 6_000);
    plan.applies_per_tick = Some(rng.between(1, 2));
    plan.crash_rate = rng.between(10, 40);
    plan.change_rate = rng.below(10);
    plan.spares = 1;
}

fn transfers(plan: &mut Plan, rng: &mut Rng) {
    plan.transfer_rate = rng.between(10, 150);
    plan.partition_rate = rng.below(10);
    plan.loses_follower = rng.chance(250);
    plan.flush_ticks = (0, rng.below(3));
}

fn priorities(plan: &mut Plan, rng: &mut Rng) {
    plan.voters = rng.between(3, 5);
    plan.settings.preferred = Some(rng.between(1, plan.voters));
    plan.crash_rate = rng.below(10);
    plan.change_rate = rng.below(40);
    plan.transfer_rate = rng.below(20);
    // Priorities decide only between equal logs.
    plan.write_rate = rng.below(200);
}
