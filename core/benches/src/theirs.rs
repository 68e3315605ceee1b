//! Peers of raft-rs with the same loop.

// These conversions are necessary with one codec and have no effect with the other.
#![allow(clippy::useless_conversion)]

use std::collections::VecDeque;

use bytes::Bytes;

use raft::eraftpb::{Entry, Message, MessageType};
use raft::storage::MemStorage;
use raft::{Config, RawNode, Storage as _};

use crate::{COMPACT_EVERY, Cluster, Counters};

/// One peer.
pub type Peer = RawNode<MemStorage>;

/// Peers of the crate `raft` 0.7.
pub struct Theirs {
    peers: Vec<Peer>,
    connected: Vec<bool>,
    counters: Counters,
    reads: u64,
}

fn logger() -> slog::Logger {
    slog::Logger::root(slog::Discard, slog::o!())
}

/// Creates one peer of `peers` with an empty log. The election time-out lasts ten heartbeats.
///
/// # Panics
/// Panics if `heartbeat_tick` is 0.
pub fn peer(id: u64, peers: u64, heartbeat_tick: usize, batch_append: bool) -> Peer {
    let voters: Vec<u64> = (1..=peers).collect();
    let storage = MemStorage::new_with_conf_state((voters, Vec::new()));
    let config = Config {
        id,
        election_tick: 10 * heartbeat_tick,
        heartbeat_tick,
        max_inflight_msgs: 256,
        max_size_per_msg: 1 << 20,
        batch_append,
        ..Config::default()
    };
    RawNode::new(&config, storage, &logger()).expect("valid settings")
}

/// Creates a follower of peer 1 in term 1, and `count` appends with `entries` entries each. Each
/// append commits the previous one.
pub fn follower_and_appends(count: u64, entries: u64, size: usize) -> (Peer, Vec<Message>) {
    let entry = |index| {
        let mut entry = Entry::default();
        (entry.term, entry.index, entry.data) = (1, index, vec![7; size].into());
        entry
    };
    let append = |index: u64| {
        let mut append = Message::default();
        append.set_msg_type(MessageType::MsgAppend);
        (append.from, append.to, append.term) = (1, 2, 1);
        (append.log_term, append.index, append.commit) = (u64::from(index > 0), index, index);
        append.entries = (index + 1..=index + entries).map(entry).collect::<Vec<_>>().into();
        append
    };
    (peer(2, 3, 1, false), (0..count).map(|position| append(position * entries)).collect())
}

/// Passes one message to the peer and does the resulting work. Returns the number of messages to
/// send.
pub fn step(peer: &mut Peer, message: Message) -> usize {
    peer.step(message).expect("a message of a correct peer");
    handle_ready(peer, &mut Counters::default(), |_| {}).iter().map(Vec::len).sum()
}

/// Handles a `Ready` as described in the crate's documentation. Returns the messages to send.
fn handle_ready(
    peer: &mut Peer,
    counters: &mut Counters,
    mut apply: impl FnMut(&Entry),
) -> [Vec<Message>; 3] {
    let mut ready = peer.ready();
    counters.readies += 1;
    let at_once = ready.take_messages();
    counters.applied += ready.take_committed_entries().iter().map(&mut apply).count() as u64;
    counters.reads += ready.take_read_states().len() as u64;
    let storage = peer.store().clone();
    if !ready.entries().is_empty() {
        storage.wl().append(ready.entries()).expect("entries continue the log");
    }
    if let Some(state) = ready.hs() {
        storage.wl().set_hardstate(state.clone());
    }
    let persisted = ready.take_persisted_messages();
    let mut light = peer.advance(ready);
    if let Some(commit) = light.commit_index() {
        storage.wl().mut_hard_state().commit = commit;
    }
    counters.applied += light.take_committed_entries().iter().map(&mut apply).count() as u64;
    peer.advance_apply();
    [at_once, persisted, light.take_messages()]
}

impl Theirs {
    /// Creates a cluster whose leaders add entries to an append that is not yet sent.
    pub fn batching(peers: u64) -> Self {
        Self::start(peers, 1, true)
    }

    fn start(peers: u64, heartbeat_tick: usize, batch_append: bool) -> Self {
        let mut cluster = Self {
            peers: (1..=peers).map(|id| peer(id, peers, heartbeat_tick, batch_append)).collect(),
            connected: vec![true; peers as usize],
            counters: Counters::default(),
            reads: 0,
        };
        cluster.peers[0].campaign().expect("an empty log can be read");
        cluster.pump();
        cluster
    }

    /// Does all work of peer `position` and delivers its messages. Returns false if there was none.
    fn handle(&mut self, position: usize) -> bool {
        let mut worked = false;
        while self.peers[position].has_ready() {
            worked = true;
            for messages in handle_ready(&mut self.peers[position], &mut self.counters, |_| {}) {
                for message in messages {
                    self.deliver(message);
                }
            }
        }
        worked
    }

    /// Does the work of [`Example::commit`](crate::example::Example::commit) in the same way.
    pub fn commit_as_example(&mut self, payload: &Bytes, count: u64) {
        let (mut texts, mut network) = (vec![String::new(); self.peers.len()], VecDeque::new());
        for done in 1..=count {
            self.propose(payload);
            loop {
                for (peer, text) in self.peers.iter_mut().zip(&mut texts) {
                    while peer.has_ready() {
                        let apply = |it: &Entry| text.push_str(&String::from_utf8_lossy(&it.data));
                        for messages in handle_ready(peer, &mut self.counters, apply) {
                            network.extend(messages);
                        }
                    }
                }
                let Some(message) = network.pop_front() else { break };
                let receiver = &mut self.peers[message.to as usize - 1];
                receiver.step(message).expect("a message of a correct peer");
            }
            if done.is_multiple_of(COMPACT_EVERY) {
                texts.iter_mut().for_each(String::clear);
                self.compact();
            }
        }
    }

    fn deliver(&mut self, message: Message) {
        self.counters.messages += 1;
        let (from, to) = (message.from as usize - 1, message.to as usize - 1);
        if self.connected[from] && self.connected[to] {
            self.peers[to].step(message).expect("a message of a correct peer");
        }
    }
}

impl Cluster for Theirs {
    fn with_heartbeat(peers: u64, ticks: u32) -> Self {
        Self::start(peers, ticks as usize, false)
    }

    fn propose(&mut self, payload: &Bytes) {
        self.peers[0].propose(Vec::new(), payload.to_vec()).expect("peer 1 leads");
    }

    fn read(&mut self) {
        self.reads += 1;
        self.peers[0].read_index(self.reads.to_le_bytes().to_vec());
    }

    fn pump(&mut self) {
        while (0..self.peers.len()).fold(false, |worked, peer| self.handle(peer) | worked) {}
    }

    fn compact(&mut self) {
        for peer in &mut self.peers {
            let applied = peer.raft.raft_log.applied;
            if peer.store().first_index().is_ok_and(|first| first < applied) {
                // An error means that the log is already compacted.
                let _ = peer.store().wl().compact(applied);
            }
        }
    }

    fn set_connected(&mut self, id: u64, connected: bool) {
        self.connected[id as usize - 1] = connected;
    }

    fn restart_second(&mut self) {
        let config = Config { id: 2, max_committed_size_per_ready: 1 << 20, ..Config::default() };
        let storage = self.peers[1].store().clone();
        self.peers[1] = RawNode::new(&config, storage, &logger()).expect("a whole log");
    }

    fn tick_leader(&mut self) {
        self.peers[0].tick();
    }

    fn tick(&mut self, ticks: u32) -> bool {
        // The result of `tick` is cheaper than `has_ready` in this crate.
        let tick = |peer: &mut Peer| (0..ticks).fold(false, |has_work, _| has_work | peer.tick());
        self.peers.iter_mut().fold(false, |has_work, peer| has_work | tick(peer))
    }

    fn campaign_second(&mut self) {
        self.peers[1].campaign().expect("memory can be read");
    }

    fn quorum_index(&mut self) -> u64 {
        self.peers[0].raft.mut_prs().maximal_committed_index().0
    }

    fn counters(&self) -> Counters {
        self.counters
    }
}

/// Creates a follower in an idle group of five, one of ten thousand such groups.
pub fn idle() -> Peer {
    peer(1, 5, 100_000, false)
}
