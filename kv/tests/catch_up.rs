//! Followers that catch up with a snapshot while clients continue to write, and the log entries
//! that are kept for them.

use std::cell::Cell;
use std::collections::BTreeSet;
use std::rc::Rc;

use raft_core::Storage as _;
use raft_core::eraftpb::ConfChangeType;
use raft_core::proto::raft_serverpb::RaftMessage;
use raft_kv::{LogGc, PeerConfig, command};

use crate::support::*;

const LIMIT: u64 = 10;

/// A group whose network delivers only a few snapshot chunks at a time.
struct SlowGroup {
    group: Group,
    /// The number of chunks that may still be delivered.
    remaining_chunks: Rc<Cell<u32>>,
    writes: u32,
}

impl SlowGroup {
    fn new(members: u64, configure: impl FnOnce(&mut PeerConfig)) -> Self {
        let mut group = Group::with_config(members, 1, |config| {
            config.log_gc = LogGc { tick_interval: 1, count_limit: LIMIT };
            // A peer that returns must not depose the leader.
            (config.pre_vote, config.check_quorum) = (true, true);
            configure(config);
        });
        let remaining_chunks = Rc::new(Cell::new(0_u32));
        let left = Rc::clone(&remaining_chunks);
        group.only(move |message| {
            if message.snapshot_chunk.is_none() {
                return true;
            }
            let passes = left.get() > 0;
            left.set(left.get().saturating_sub(1));
            passes
        });
        group.campaign(1);
        Self { group, remaining_chunks, writes: 0 }
    }

    /// Writes 320 KB. The peers in `away` then need a snapshot of five chunks.
    fn leave_behind(&mut self, away: &[u64]) {
        self.group.network.disconnect(away);
        for n in 0..40 {
            self.group.put(1, &format!("k{n:03}"), &"x".repeat(8_000));
        }
        self.group.ticks(4);
        self.group.network.heal();
        self.group.sent.clear();
    }

    /// Clients write at each tick, and one chunk arrives every ten ticks.
    fn write_for(&mut self, leader: u64, ticks: u32) {
        for _ in 0..ticks {
            self.writes += 1;
            if self.writes.is_multiple_of(10) {
                self.remaining_chunks.set(1);
            }
            self.group.put(leader, "count", &self.writes.to_string());
            self.group.ticks(1);
        }
    }

    /// The number of snapshots of which a store has received the first chunk.
    fn snapshots(&self, store: u64) -> usize {
        let chunk = |message: &RaftMessage| {
            let chunk = message.snapshot_chunk.as_ref()?;
            (message.to_peer?.store_id == store).then_some((chunk.term, chunk.index))
        };
        self.group.sent.iter().filter_map(chunk).collect::<BTreeSet<_>>().len()
    }

    fn has_all(&self, store: u64) -> bool {
        self.group.on_disk(store, "count") == Some(self.writes.to_string())
    }

    /// The number of applied entries in the log.
    fn log_length(&self, store: u64) -> u64 {
        let storage = self.group.peer(store).storage();
        storage.applied_index() - storage.truncated().index
    }

    fn log_bytes(&self, store: u64) -> usize {
        let storage = self.group.peer(store).storage();
        let (first, last) = (storage.first_index().unwrap(), storage.last_index().unwrap());
        let entries = storage.entries(first, last + 1, u64::MAX).unwrap();
        entries.iter().map(|entry| entry.data.len()).sum()
    }
}

#[test]
fn one_snapshot_is_enough_while_clients_write() {
    let mut slow = SlowGroup::new(3, |_| {});
    slow.leave_behind(&[3]);
    slow.write_for(1, 150);
    assert_eq!(slow.snapshots(3), 1);
    assert!(slow.has_all(3));
    assert!(slow.log_length(1) <= 2 * LIMIT, "nobody needs more any longer");
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn one_snapshot_is_enough_for_each_of_several_followers() {
    let mut slow = SlowGroup::new(5, |_| {});
    slow.leave_behind(&[4, 5]);
    slow.group.network.disconnect(&[5]);
    slow.write_for(1, 35);
    slow.group.network.heal();
    slow.write_for(1, 250);
    assert_eq!((slow.snapshots(4), slow.snapshots(5)), (1, 1));
    assert!(slow.has_all(4) && slow.has_all(5));
}

#[test]
fn one_snapshot_is_enough_for_a_new_member() {
    let mut slow = SlowGroup::new(3, |_| {});
    slow.leave_behind(&[]);
    slow.group.change(1, ConfChangeType::AddLearnerNode, id(4)).unwrap().unwrap();
    slow.write_for(1, 30);
    // Membership changes are kept like other entries.
    slow.group.change(1, ConfChangeType::AddNode, id(4)).unwrap().unwrap();
    slow.write_for(1, 120);
    assert_eq!(slow.snapshots(4), 1);
    assert!(slow.has_all(4));
    assert_eq!(slow.group.peer(4).storage().conf_state().voters, [1, 2, 3, 4]);
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_follower_that_never_comes_back_holds_no_log() {
    for goes_after in [25, 70] {
        let mut slow = SlowGroup::new(3, |_| {});
        slow.leave_behind(&[3]);
        // The follower goes offline during the snapshot or after it.
        slow.write_for(1, goes_after);
        slow.group.network.disconnect(&[3]);
        slow.write_for(1, 130);
        assert!(slow.log_length(1) <= 2 * LIMIT, "{}", slow.log_length(1));
    }
}

#[test]
fn a_follower_that_starts_again_gets_one_more_snapshot() {
    let mut slow = SlowGroup::new(3, |_| {});
    slow.leave_behind(&[3]);
    slow.write_for(1, 25);
    slow.group.start(3).unwrap();
    slow.write_for(1, 150);
    assert_eq!(slow.snapshots(3), 2);
    assert!(slow.has_all(3));
}

#[test]
fn a_new_leader_sends_one_more_snapshot() {
    let mut slow = SlowGroup::new(3, |_| {});
    slow.leave_behind(&[3]);
    slow.write_for(1, 25);
    slow.group.admin(1, command::transfer_leader(id(2))).unwrap().unwrap();
    assert_eq!(slow.group.leader(), Some(2));
    slow.write_for(2, 150);
    assert_eq!(slow.snapshots(3), 2);
    assert!(slow.has_all(3));
}

#[test]
fn a_client_that_drops_the_log_does_not_drop_what_a_follower_needs() {
    let mut slow = SlowGroup::new(3, |_| {});
    slow.leave_behind(&[3]);
    for _ in 0..10 {
        slow.write_for(1, 15);
        let storage = slow.group.peer(1).storage();
        let index = storage.applied_index();
        let compact = command::compact_log(index, storage.term(index).unwrap());
        slow.group.admin(1, compact).unwrap().unwrap();
    }
    assert_eq!(slow.snapshots(3), 1);
    assert!(slow.has_all(3));
}

#[test]
fn large_values_do_not_fill_the_log() {
    let mut slow = SlowGroup::new(3, |config| {
        (config.log_gc, config.log_bytes_max) = (LogGc::default(), 200_000);
    });
    for n in 0..60 {
        slow.group.put(1, "k", &"x".repeat(10_000 + n));
        for id in 1..=3 {
            assert!(slow.log_bytes(id) <= 220_000, "n{id}: {} bytes", slow.log_bytes(id));
        }
    }
    assert!(slow.log_bytes(1) > 90_000, "the newer half stays");
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn the_log_that_is_kept_for_a_snapshot_is_no_larger_than_the_data() {
    let mut slow = SlowGroup::new(3, |config| config.log_bytes_max = 50_000);
    slow.leave_behind(&[3]);
    let (data, mut most) = (330_000, 0);
    // No chunk of the snapshot arrives.
    for n in 0..80 {
        slow.group.put(1, "k000", &"x".repeat(10_000 + n));
        slow.group.ticks(1);
        most = most.max(slow.log_bytes(1));
        assert!(slow.log_bytes(1) < data + 15_000 && slow.log_bytes(2) < 65_000);
    }
    assert_eq!(slow.group.peer(1).transfers().count(), 1);
    assert!(most > data - 30_000, "{most}");
    slow.write_for(1, 250);
    assert!(slow.has_all(3));
}

/// Peer 3 has received the first chunks of a snapshot from store 1. Store 2 has the whole log.
fn with_half_a_snapshot() -> Group {
    let mut group = Group::new(3);
    group.campaign(1);
    group.network.disconnect(&[3]);
    for n in 0..20 {
        group.put(1, &format!("k{n:03}"), &"x".repeat(20_000));
    }
    group.restart_with_short_log(1);
    group.campaign(1);
    group.network.heal();
    group.only(|message| message.snapshot_chunk.as_ref().is_none_or(|chunk| chunk.number < 2));
    group.ticks(5);
    assert_eq!(group.peer(3).incoming_transfer(), Some((1, 2)));
    group
}

#[test]
fn half_a_snapshot_is_dropped_once_the_log_has_caught_up() {
    let mut group = with_half_a_snapshot();
    group.network.disconnect(&[1]);
    group.campaign(2);
    group.ticks(5);
    assert_eq!(group.peer(3).storage().truncated().index, 5, "it needed no snapshot");
    assert_eq!(group.peer(3).incoming_transfer(), None);
}

#[test]
fn half_a_snapshot_is_dropped_after_its_sender_has_stopped() {
    let mut group = with_half_a_snapshot();
    group.network.disconnect(&[3]);
    group.ticks(100);
    assert_eq!(group.peer(3).incoming_transfer(), Some((1, 2)), "it may go on");
    group.ticks(20);
    assert_eq!(group.peer(3).incoming_transfer(), None);
}
