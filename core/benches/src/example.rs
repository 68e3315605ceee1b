//! The loop that users write: the peers of `examples/minimal.rs`, with a queue as their network.

#[path = "../../../examples/minimal.rs"]
#[allow(dead_code, reason = "the example's `main` has no use here")]
mod minimal;

use std::collections::VecDeque;

use bytes::Bytes;
use raft_core::MemStorage;
use raft_core::eraftpb::Message;

use self::minimal::Peer;
use crate::COMPACT_EVERY;

/// Three peers of the example. Peer 1 leads.
pub struct Example {
    peers: Vec<Peer>,
    network: VecDeque<Message>,
}

impl Example {
    /// Starts the peers, and elects the leader.
    pub fn start() -> Self {
        let start =
            |id| Peer::start(id, MemStorage::with_voters([1, 2, 3])).expect("first members");
        let mut cluster = Self { peers: (1..=3).map(start).collect(), network: VecDeque::new() };
        cluster.peers[0].raft.campaign().expect("memory can be read");
        cluster.run();
        cluster
    }

    /// Commits `count` commands, one at a time.
    pub fn commit(&mut self, payload: &Bytes, count: u64) {
        for done in 1..=count {
            self.peers[0].raft.propose(payload.clone()).expect("peer 1 leads");
            self.run();
            if done.is_multiple_of(COMPACT_EVERY) {
                for peer in &mut self.peers {
                    assert!(peer.text.len() >= COMPACT_EVERY as usize * payload.len());
                    peer.text.clear();
                    peer.raft.store_mut().compact(peer.applied).expect("entries are applied");
                }
            }
        }
    }

    /// As the example's `run`, which drives every peer after each message.
    fn run(&mut self) {
        loop {
            for peer in &mut self.peers {
                peer.drive(&mut self.network).expect("memory can be read");
            }
            let Some(message) = self.network.pop_front() else { return };
            let receiver = &mut self.peers[message.to as usize - 1];
            receiver.raft.step(message).expect("a message of a correct peer");
        }
    }
}
