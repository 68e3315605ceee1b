//! How often a leader sends something again: once for each heartbeat interval, and not later.

use raft_core::eraftpb::ConfChangeType::AddLearnerNode;
use raft_core::eraftpb::Message;
use raft_core::eraftpb::MessageType::{MsgAppendResponse, MsgSnapshot};
use raft_core::{Appends, SnapshotStatus};

use super::cluster::{Cluster, in_background, simple};

const TICKS: usize = 4;

/// Lets the ticks pass with many rounds of reads in each. Every snapshot fails.
fn read_busily(cluster: &mut Cluster) {
    cluster.network.heal();
    cluster.sent.clear();
    cluster.holds = Some(MsgSnapshot);
    for _ in 0..TICKS {
        cluster.tick(1);
        for _ in 0..20 {
            for snapshot in std::mem::take(&mut cluster.held) {
                cluster[1].node.report_snapshot(snapshot.to, SnapshotStatus::Failure);
            }
            cluster.read(1, "r");
        }
    }
    assert_eq!(cluster[1].reads.len(), 20 * TICKS);
}

#[test]
fn reads_do_not_repeat_a_failed_snapshot() {
    for appends in [Appends::Coalesced, Appends::Eager] {
        let mut cluster = Cluster::with_leader(3, |config| config.appends = appends);
        cluster.isolate(3);
        cluster.propose(1, "a");
        cluster[1].compact();
        read_busily(&mut cluster);
        assert_eq!(cluster.count_sent(MsgSnapshot), TICKS);
    }
}

#[test]
fn reads_do_not_repeat_a_failed_snapshot_that_the_follower_has_requested() {
    let mut cluster = Cluster::with_leader(3, |_| {});
    cluster[1].compact();
    cluster[3].node.request_snapshot().unwrap();
    read_busily(&mut cluster);
    let sent = cluster.count_sent(MsgSnapshot);
    assert!((TICKS..=TICKS + 1).contains(&sent), "{sent} snapshots");
}

#[test]
fn reads_do_not_repeat_the_appends_to_a_follower_that_is_writing() {
    for probed in [false, true] {
        let mut cluster = Cluster::with_leader(3, in_background);
        cluster[3].disk_hangs = true;
        cluster.propose(1, "a");
        if probed {
            cluster[1].node.report_unreachable(3);
        }
        read_busily(&mut cluster);
        assert_eq!(cluster.sent.len() - 4 * 21 * TICKS, TICKS, "messages besides heartbeats");
    }
}

#[test]
fn a_late_rejection_does_not_hold_back_the_next_append() {
    let mut cluster = Cluster::with_leader(3, |_| {});
    cluster[1].node.report_unreachable(2);
    let msg_type = MsgAppendResponse.into();
    let answer = Message { msg_type, from: 2, to: 1, term: 1, ..Message::default() };
    cluster.deliver(Message { index: 1, reject: true, ..answer });
    cluster.propose(1, "a");
    assert_eq!(cluster.texts(), ["a"; 3]);
}

#[test]
fn a_slow_snapshot_for_a_peer_without_members_is_sent_once() {
    let mut cluster = Cluster::with_leader(3, |config| {
        (config.async_persist, config.safeguards) = (true, false);
    });
    cluster.start_new_peer();
    cluster.change(simple(AddLearnerNode, 4));
    let applied = cluster[1].applied;
    cluster[1].node.store_mut().create_snapshot(applied, None, "").unwrap();
    cluster.holds = Some(MsgSnapshot);
    for _ in 0..TICKS {
        cluster.tick(1);
        cluster.read(1, "r");
    }
    assert_eq!(cluster.count_sent(MsgSnapshot), 1);
    cluster.release();
    assert_eq!(cluster.members(4), cluster.members(1));
}
