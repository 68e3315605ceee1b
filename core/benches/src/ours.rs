//! Peers of `raft-core`.

use bytes::Bytes;

use raft_core::eraftpb::{ConfState, Entry, Message, MessageType};
use raft_core::{Config, MemStorage, RawNode, Ready, Rules};

use crate::{Cluster, Counters};

/// One peer.
pub type Peer = RawNode<MemStorage>;

/// Peers whose driver uses one `Ready` again and again, and passes messages by reference.
#[derive(Debug)]
pub struct Ours {
    peers: Vec<Peer>,
    /// One `Ready` serves all peers.
    ready: Ready,
    network: Network,
    reads: u64,
}

/// The links between the peers, and the counters of their work.
#[derive(Debug)]
struct Network {
    connected: Vec<bool>,
    counters: Counters,
    /// The encoded size of all messages, if it is counted.
    bytes: Option<u64>,
}

/// The settings for both implementations.
pub fn config(id: u64) -> Config {
    Config { max_inflight_msgs: 256, max_size_per_msg: 1 << 20, ..Config::new(id) }
}

/// Creates one peer of `peers` with an empty log. The election time-out lasts ten heartbeats.
///
/// # Panics
/// Panics if `heartbeat_tick` is 0.
pub fn peer(id: u64, peers: u64, heartbeat_tick: u32) -> Peer {
    let voters: Vec<u64> = (1..=peers).collect();
    let config = Config { heartbeat_tick, election_tick: 10 * heartbeat_tick, ..config(id) };
    RawNode::new(&config, MemStorage::with_voters(voters)).expect("valid settings")
}

/// Creates a follower of peer 1 in term 1, and `count` appends with `entries` entries each. Each
/// append commits the previous one.
pub fn follower_and_appends(count: u64, entries: u64, size: usize) -> (Peer, Vec<Message>) {
    let payload = Bytes::from(vec![7; size]);
    let entry = |index| Entry { term: 1, index, data: payload.clone(), ..Entry::default() };
    let append = |index: u64| Message {
        msg_type: MessageType::MsgAppend.into(),
        from: 1,
        to: 2,
        term: 1,
        log_term: u64::from(index > 0),
        index,
        commit: index,
        entries: (index + 1..=index + entries).map(entry).collect(),
        ..Message::default()
    };
    (peer(2, 3, 1), (0..count).map(|position| append(position * entries)).collect())
}

/// Passes one message to the peer and does the resulting work. Returns the number of messages to
/// send.
pub fn step(peer: &mut Peer, message: Message) -> usize {
    peer.step(message).expect("a message of a correct peer");
    let mut ready = peer.ready().expect("memory can be read");
    persist(peer, &mut ready);
    let sent = ready.messages.len();
    peer.advance(ready).expect("memory can be read");
    sent
}

#[inline(always)]
fn persist(peer: &mut Peer, ready: &mut Ready) {
    let storage = peer.store_mut();
    storage.append_from(&mut ready.entries).expect("entries continue the log");
    if let Some(state) = ready.hard_state {
        storage.set_hard_state(state);
    }
}

impl Ours {
    /// The encoded size of all delivered messages.
    pub fn bytes(&self) -> u64 {
        self.network.bytes.unwrap_or(0)
    }

    /// Starts to count the size of messages, which takes time.
    pub fn count_bytes(&mut self) {
        self.network.bytes = Some(0);
    }

    /// Lets the leader take a snapshot at `index`, and remove the log up to it.
    pub fn compact_leader(&mut self, index: u64) {
        let storage = self.peers[0].store_mut();
        storage.create_snapshot(index, None, "").expect("the entry is in the log");
        storage.compact(index).expect("the entry is in the log");
    }

    /// Delivers the messages of peer 3, and those to it, until the leader has a snapshot for it.
    pub fn offer_snapshot(&mut self) {
        self.tick_leader();
        loop {
            let mut ready = self.peers[0].ready().expect("memory can be read");
            let messages = Vec::from_iter(ready.messages.drain(..).filter(|it| it.to == 3));
            self.peers[0].advance(ready).expect("memory can be read");
            assert!(!messages.is_empty(), "the leader sends no snapshot");
            for message in messages {
                if message.snapshot.is_some() {
                    return;
                }
                self.peers[2].step(message).expect("a message of a correct peer");
            }
            self.handle(2);
        }
    }

    /// Does all work of peer `position` and delivers its messages. Returns false if there was none.
    fn handle(&mut self, position: usize) -> bool {
        let mut worked = false;
        while self.peers[position].has_ready() {
            worked = true;
            self.work(position);
        }
        worked
    }

    fn work(&mut self, position: usize) {
        let Self { peers, ready, network, .. } = self;
        peers[position].ready_into(ready).expect("memory can be read");
        persist(&mut peers[position], ready);
        network.count(ready);
        for message in &mut ready.messages {
            if let Some(to) = network.receiver(message) {
                peers[to].step_from(message).expect("a message of a correct peer");
            }
        }
        peers[position].advance_ref(ready).expect("memory can be read");
    }
}

impl Network {
    #[inline(always)]
    fn count(&mut self, ready: &Ready) {
        self.counters.readies += 1;
        self.counters.applied += ready.committed_entries.len() as u64;
        self.counters.reads += ready.read_states.len() as u64;
        self.counters.messages += ready.messages.len() as u64;
        if let Some(bytes) = &mut self.bytes {
            *bytes += ready.messages.iter().map(prost::Message::encoded_len).sum::<usize>() as u64;
        }
    }

    /// The position of the receiver, if both ends are connected.
    #[inline]
    fn receiver(&self, message: &Message) -> Option<usize> {
        let (from, to) = (message.from as usize - 1, message.to as usize - 1);
        (self.connected[from] && self.connected[to]).then_some(to)
    }
}

impl Cluster for Ours {
    fn with_heartbeat(peers: u64, ticks: u32) -> Self {
        let mut cluster = Self {
            peers: (1..=peers).map(|id| peer(id, peers, ticks)).collect(),
            ready: Ready::default(),
            network: Network {
                connected: vec![true; peers as usize],
                counters: Counters::default(),
                bytes: None,
            },
            reads: 0,
        };
        cluster.peers[0].campaign().expect("memory can be read");
        cluster.pump();
        cluster
    }

    fn propose(&mut self, payload: &Bytes) {
        self.peers[0].propose(payload.clone()).expect("peer 1 leads");
    }

    fn read(&mut self) {
        self.reads += 1;
        self.peers[0].read_index(self.reads.to_le_bytes().to_vec()).expect("peer 1 leads");
    }

    fn pump(&mut self) {
        // Call each peer once, even if the one before it had work to do.
        while (0..self.peers.len()).fold(false, |worked, peer| self.handle(peer) | worked) {}
    }

    fn compact(&mut self) {
        for peer in &mut self.peers {
            let applied = peer.raft().log().applied();
            // An error means that the log is already compacted.
            let _ = peer.store_mut().compact(applied);
        }
    }

    fn set_connected(&mut self, id: u64, connected: bool) {
        self.network.connected[id as usize - 1] = connected;
    }

    fn restart_second(&mut self) {
        let storage = std::mem::take(self.peers[1].store_mut());
        self.peers[1] = RawNode::restart(&config(2), storage).expect("a whole log");
    }

    fn tick_leader(&mut self) {
        self.peers[0].tick().expect("memory can be read");
    }

    fn idle_ticks(&self) -> u32 {
        self.peers.iter().map(|peer| peer.raft().idle_ticks()).min().unwrap_or(0)
    }

    fn tick(&mut self, ticks: u32) -> bool {
        self.peers.iter_mut().fold(false, |has_work, peer| {
            peer.tick_many(ticks).expect("memory can be read");
            has_work | peer.has_ready()
        })
    }

    fn campaign_second(&mut self) {
        self.peers[1].campaign().expect("memory can be read");
    }

    fn quorum_index(&mut self) -> u64 {
        self.peers[0].raft().tracker().quorum_index(&Rules::default())
    }

    fn counters(&self) -> Counters {
        self.network.counters
    }
}

/// Creates a follower in an idle group of five, one of ten thousand such groups.
pub fn idle(seed: u64) -> Peer {
    let mut storage = MemStorage::new();
    storage.set_conf_state(ConfState { voters: vec![1, 2, 3, 4, 5], ..ConfState::default() });
    // Its election time-out is so long that it never campaigns.
    let config = Config { election_tick: 1_000_000, seed, ..config(1) };
    RawNode::new(&config, storage).expect("valid settings")
}
