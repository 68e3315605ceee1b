//! The number of allocations, messages and bytes for a commit. These numbers are the same on every
//! machine.

use allocation_counter::AllocationInfo;
use bytes::Bytes;
use raft_bench::example::Example;
use raft_bench::ours::{self, Ours};
use raft_bench::work::{GROUPS, Groups, NO_HEARTBEATS, TICKS_A_SECOND};
use raft_bench::{Cluster, work};

const COMMITS: u64 = 1_000;

/// A cluster whose vectors already have their final size.
fn warm(peers: u64, payload: &Bytes) -> Ours {
    let mut cluster = Ours::new(peers);
    work::commit(&mut cluster, payload, 1, 3_000);
    cluster
}

fn of_commits(payload: &Bytes) -> AllocationInfo {
    let mut cluster = warm(3, payload);
    allocation_counter::measure(|| work::commit(&mut cluster, payload, 1, COMMITS))
}

#[test]
fn a_commit_of_three_nodes_takes_one_allocation_for_each_append() {
    let info = of_commits(&Bytes::from_static(&[7; 16]));
    assert!(info.count_total <= 8 * COMMITS, "the bound of all: {info:?}");
    assert_eq!(info.count_total, 2 * COMMITS, "{info:?}");
}

#[test]
fn the_loop_of_the_example_allocates_no_more() {
    let (mut cluster, payload) = (Example::start(), Bytes::from_static(&[7; 16]));
    cluster.commit(&payload, 2 * raft_bench::COMPACT_EVERY);
    let info = allocation_counter::measure(|| cluster.commit(&payload, COMMITS));
    assert_eq!(info.count_total, 2 * COMMITS, "{info:?}");
}

#[test]
fn no_allocation_grows_with_the_payload() {
    let small = of_commits(&Bytes::from(vec![7; 16]));
    let large = of_commits(&Bytes::from(vec![7; 64 * 1024]));
    assert_eq!(small.count_total, large.count_total);
    assert_eq!(small.bytes_total, large.bytes_total);
}

#[test]
fn an_idle_tick_allocates_nothing() {
    let mut peer = ours::idle(0);
    let info = allocation_counter::measure(|| {
        for _ in 0..10_000 {
            peer.tick().unwrap();
        }
    });
    assert_eq!(info.count_total, 0, "{info:?}");
}

/// An idle group must need only a few cache lines for each member.
#[test]
#[ignore = "counts the allocations of optimised code: cargo xtask test slow"]
fn an_idle_group_takes_little_memory() {
    let info = allocation_counter::measure(|| {
        let group = Box::new(ours::idle(0));
        std::mem::forget(group);
    });
    assert!(info.bytes_current <= 1_280, "{info:?}");
}

/// One append to each follower, then the commit index, and two answers.
#[test]
fn a_commit_takes_four_messages_for_each_follower() {
    for (peers, expected) in [(3, 8), (5, 16)] {
        let payload = Bytes::from_static(&[7; 16]);
        let mut cluster = warm(peers, &payload);
        let before = cluster.counters().messages;
        work::commit(&mut cluster, &payload, 1, COMMITS);
        assert_eq!(cluster.counters().messages - before, expected * COMMITS, "{peers} peers");
    }
}

#[test]
fn a_burst_takes_as_many_messages_as_one_command() {
    let payload = Bytes::from_static(&[7; 16]);
    let mut cluster = warm(3, &payload);
    let before = cluster.counters().messages;
    work::commit(&mut cluster, &payload, 64, 64);
    assert_eq!(cluster.counters().messages - before, 8);
}

/// The size of the messages for one commit, with payloads of 16 and 4096 bytes. The payload is sent
/// once to each follower, and everything else is small.
#[test]
fn a_commit_takes_few_bytes_beside_its_payload() {
    for (peers, size, expected) in [(3, 16, 152), (3, 4096, 8_316), (5, 16, 304), (5, 4096, 16_632)]
    {
        let mut cluster = Ours::new(peers);
        cluster.count_bytes();
        cluster.propose(&Bytes::from(vec![7; size]));
        cluster.pump();
        assert_eq!(cluster.bytes(), expected, "{peers} peers, payload of {size}");
    }
}

/// The `Ready`s and messages of each group in a busy second, and the allocations of all groups.
fn of_busy_second(count: u64, heartbeat_tick: u32) -> (Vec<(u64, u64)>, u64) {
    let payload = Bytes::from_static(&[7; 16]);
    let mut groups = Groups::<Ours>::new(count, heartbeat_tick, &payload);
    // The first heartbeat creates the outboxes for heartbeats and their answers.
    groups.busy_second(&payload);
    let before: Vec<_> = groups.all.iter().map(Ours::counters).collect();
    let info = allocation_counter::measure(|| groups.busy_second(&payload));
    let after = groups.all.iter().map(Ours::counters);
    let work = after.zip(before).map(|(a, b)| (a.readies - b.readies, a.messages - b.messages));
    (work.collect(), info.count_total)
}

/// Returns true if the group has a write in the second that [`of_busy_second`] measures.
fn has_write(position: usize) -> bool {
    position % Groups::<Ours>::WRITE_EVERY == 1
}

#[test]
fn a_group_without_news_has_no_ready_and_allocates_nothing() {
    let (work, allocations) = of_busy_second(GROUPS, NO_HEARTBEATS);
    for (position, work) in work.into_iter().enumerate() {
        assert_eq!(work, if has_write(position) { (6, 8) } else { (0, 0) }, "group {position}");
    }
    let (_, of_one_write) = of_busy_second(2, NO_HEARTBEATS);
    assert_eq!(allocations, 100 * of_one_write);
}

#[test]
fn a_group_wakes_only_for_a_write_or_a_heartbeat() {
    let payload = Bytes::from_static(&[7; 16]);
    for (heartbeat_tick, heartbeats) in [(NO_HEARTBEATS, 0), (TICKS_A_SECOND, 1_000)] {
        let mut groups = Groups::<Ours>::new(1_000, heartbeat_tick, &payload);
        groups.busy_second(&payload);
        assert_eq!(groups.wakings, 10 + heartbeats);
    }
}

#[test]
fn a_heartbeat_takes_one_ready_for_each_peer_and_allocates_nothing() {
    let (work, allocations) = of_busy_second(GROUPS, TICKS_A_SECOND);
    for (position, work) in work.into_iter().enumerate() {
        assert_eq!(work, if has_write(position) { (9, 12) } else { (3, 4) }, "group {position}");
    }
    let (_, of_one_write) = of_busy_second(2, TICKS_A_SECOND);
    assert_eq!(allocations, 100 * of_one_write);
}
