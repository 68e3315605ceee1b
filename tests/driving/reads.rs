//! Reads whose context is used again, and leases among peers with different settings.

use raft_core::eraftpb::Message;
use raft_core::eraftpb::MessageType::{MsgHeartbeat, MsgPropose, MsgReadIndexResp};
use raft_core::{Config, ReadOnly};

use crate::cluster::Cluster;

fn indices(cluster: &Cluster, id: u64) -> Vec<u64> {
    cluster[id].reads.iter().map(|read| read.index).collect()
}

#[test]
fn an_answer_from_before_a_restart_confirms_no_read() {
    let mut cluster = Cluster::with_leader(3, |_| {});
    cluster.holds = Some(MsgReadIndexResp);
    for _ in 0..3 {
        cluster.read(3, "1");
        // Peer 3 misses a write, so it restarts in the state in which it has asked.
        cluster.isolate(3);
        cluster.propose(1, "a");
        cluster.restart(3);
        cluster.network.heal();
        let msg_type = MsgHeartbeat.into();
        cluster.deliver(Message { msg_type, from: 1, to: 3, term: 1, ..Message::default() });
    }
    let written = cluster[1].applied;
    cluster.read(3, "1");
    cluster.release();
    assert!(matches!(indices(&cluster, 3)[..], [index] if index >= written));
}

#[test]
fn a_late_or_repeated_answer_confirms_no_later_read_with_its_context() {
    let mut cluster = Cluster::with_leader(3, |_| {});
    cluster.holds = Some(MsgReadIndexResp);
    cluster.read(3, "r");
    cluster.propose(1, "a");
    cluster.read(3, "r");
    cluster.held.extend(cluster.held.clone());
    cluster.release();
    assert_eq!(indices(&cluster, 3), [1, 2]);
}

#[test]
fn reads_that_follow_each_other_with_one_context_are_all_answered() {
    let mut cluster = Cluster::with_leader(3, |_| {});
    for _ in 0..20 {
        cluster[3].node.read_index("r").unwrap();
        cluster.round();
    }
    assert_eq!(cluster[3].reads.len(), 16, "four are on their way");
}

#[test]
fn reads_after_a_restart_cost_an_idle_cluster_one_entry() {
    let mut cluster = Cluster::with_leader(3, |_| {});
    cluster.restart(3);
    cluster.tick(1);
    for context in ["1", "2", "3"] {
        cluster[3].node.read_index(context).unwrap();
    }
    cluster.run();
    cluster.read(3, "4");
    assert_eq!((indices(&cluster, 3), cluster.count_sent(MsgPropose)), (vec![2; 4], 1));
}

#[test]
fn a_follower_gives_back_reads_beyond_its_limit_and_those_for_an_old_leader() {
    let mut cluster = Cluster::with_leader(3, |config| config.max_pending_reads = 2);
    cluster.holds = Some(MsgReadIndexResp);
    ["1", "2", "3"].into_iter().for_each(|context| cluster.read(3, context));
    assert_eq!(cluster[3].dropped_reads, 1);
    cluster.campaign(2);
    assert_eq!(cluster[3].dropped_reads, 3);
}

fn with_leases(config: &mut Config) {
    (config.read_only, config.check_quorum) = (ReadOnly::LeaseBased, true);
}

/// Peer 1 is cut off, and is asked to read at each tick after the others have a new leader.
fn reads_of_a_deposed_leader(cluster: &mut Cluster) -> Vec<u64> {
    cluster.tick(1);
    cluster.isolate(1);
    for id in [2, 3] {
        cluster[id].node.forget_leader();
    }
    cluster.campaign(2);
    for _ in 0..40 {
        if cluster.leaders().len() == 2 {
            cluster.read(1, "r");
        }
        cluster.tick(1);
    }
    assert_ne!(cluster.leaders(), [1]);
    indices(cluster, 1)
}

#[test]
fn a_lease_is_no_longer_than_the_election_timeout_of_the_followers() {
    let mut cluster = Cluster::with_leader(3, |config| {
        with_leases(config);
        config.election_tick = if config.id == 1 { 30 } else { 10 };
    });
    cluster.tick(1);
    cluster[1].node.read_index("r").unwrap();
    cluster.work();
    assert_eq!(cluster[1].reads.drain(..).count(), 1, "the lease answers without a message");
    assert_eq!(reads_of_a_deposed_leader(&mut cluster), []);
}

#[test]
fn a_leader_has_no_lease_from_followers_that_do_not_use_leases() {
    let mut cluster = Cluster::with_leader(3, |config| {
        config.check_quorum = true;
        if config.id == 1 {
            with_leases(config);
        }
    });
    cluster.read(1, "r");
    assert_eq!(cluster[1].reads.drain(..).count(), 1, "a quorum confirms the read");
    assert_eq!(reads_of_a_deposed_leader(&mut cluster), []);
}

#[test]
fn a_read_by_lease_does_not_overtake_one_that_waits_for_a_quorum() {
    let mut cluster = Cluster::with_leader(3, with_leases);
    cluster[1].node.tick().unwrap();
    cluster.round();
    cluster.work();
    // The answers that start the lease are on their way, but do not confirm this read.
    cluster[1].node.read_index("first").unwrap();
    cluster.network.take_all(|_| true).into_iter().for_each(|answer| cluster.deliver(answer));
    cluster.read(1, "second");
    let contexts: Vec<_> = cluster[1].reads.iter().map(|read| read.context.clone()).collect();
    assert_eq!(contexts, ["first", "second"]);
}
