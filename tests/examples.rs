//! Tests of `examples/cluster.rs`. The tests of `examples/tcp/` are in its folder.

#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]
#![allow(dead_code, reason = "the program is whole, a test uses a part")]

use std::sync::mpsc::channel;

use raft_core::eraftpb::{Message, MessageType};
use raft_core::{MemStorage, RawNode};

#[path = "../examples/cluster.rs"]
mod cluster;

use cluster::{Cluster, Disk, Mail, post};

#[test]
fn the_peers_of_the_example_cluster_agree_after_a_restart_a_snapshot_and_a_new_member() {
    let machines = cluster::play().unwrap();
    assert_eq!(machines.len(), 6);
    assert!(machines[0].commands.len() >= 40, "{:?}", machines[0]);
    assert!(machines.iter().all(|machine| machine.commands == machines[0].commands));
}

/// Acts as the leader of peer 1, and returns the context of a read that peer 1 forwards.
fn forwarded_context(cluster: &Cluster) -> Vec<u8> {
    let (sender, inbox) = channel();
    cluster.network.lock().unwrap().insert(2, sender);
    let msg_type = MessageType::MsgHeartbeat.into();
    let heartbeat = Message { msg_type, from: 2, to: 1, term: 1, ..Message::default() };
    loop {
        // Peer 1 forgets its leader if this thread pauses, so both are repeated.
        post(&cluster.network, 1, Mail::Raft(heartbeat.clone()));
        post(&cluster.network, 1, Mail::Read(channel().0));
        if let Mail::Raft(message) = inbox.recv().unwrap()
            && message.msg_type() == MessageType::MsgReadIndex
        {
            return message.entries[0].data.to_vec();
        }
    }
}

#[test]
fn a_read_of_the_example_cluster_has_a_new_context_after_a_restart() {
    let mut cluster = Cluster::default();
    let disk = Disk { log: MemStorage::with_voters([1, 2]), ..Disk::default() };
    cluster.start(1, RawNode::first_start, disk).unwrap();
    let before = forwarded_context(&cluster);
    let disk = cluster.stop(1).unwrap();
    cluster.start(1, RawNode::restart, disk).unwrap();
    assert_ne!(forwarded_context(&cluster), before);
    cluster.stop(1).unwrap();
}
