//! Three peers agree on a text. Their disks are memory, and their network is a queue.

use std::collections::VecDeque;

use raft_core::bytes::Bytes;
use raft_core::eraftpb::{Message, Snapshot};
use raft_core::{Config, EntryId, MemStorage, RawNode, ReadState, Result, Storage, conf_change_of};

/// One peer and its state machine: a text to which each command is appended.
pub(crate) struct Peer {
    pub(crate) raft: RawNode<MemStorage>,
    pub(crate) text: String,
    /// The last index that is applied to `text`.
    pub(crate) applied: u64,
    reads: Vec<ReadState>,
    /// The context of each finished read, and its result.
    pub(crate) replies: Vec<(Bytes, String)>,
    /// The context of each read that has failed, for example in an election. Its client may retry.
    pub(crate) failed_reads: Vec<Bytes>,
}

/// The state machine in a snapshot, and its applied index.
fn restore(snapshot: &Snapshot) -> (String, u64) {
    (String::from_utf8_lossy(&snapshot.data).into(), EntryId::of_snapshot(snapshot).index)
}

impl Peer {
    /// Starts a peer, for the first time or after a crash. Only `storage` has to survive: the state
    /// machine begins at its snapshot, and applies the log again.
    pub(crate) fn start(id: u64, storage: MemStorage) -> Result<Self> {
        let (text, applied) = restore(&storage.snapshot()?);
        let config = Config { applied, ..Config::new(id) };
        // This refuses a storage without members or data: a lost disk. A new peer of a running
        // cluster calls `RawNode::join` instead, with an empty storage.
        let raft = RawNode::restart(&config, storage)?;
        Ok(Self {
            raft,
            text,
            applied,
            reads: Vec::new(),
            replies: Vec::new(),
            failed_reads: Vec::new(),
        })
    }

    /// Call this after ticks, messages and requests: once for all that are waiting, so that they
    /// share a flush. After an error, drop the peer and start it again.
    pub(crate) fn drive(&mut self, network: &mut VecDeque<Message>) -> Result<()> {
        while self.raft.has_ready() {
            let mut ready = self.raft.ready()?;
            // 1. Write in this order, and flush. The snapshot replaces the log, the members and the
            //    state machine. A crash between two of these writes is safe.
            if let Some(snapshot) = ready.snapshot.take() {
                (self.text, self.applied) = restore(&snapshot);
                self.raft.store_mut().apply_snapshot(*snapshot)?;
            }
            self.raft.store_mut().append(&ready.entries)?;
            if let Some(hard_state) = ready.hard_state {
                self.raft.store_mut().set_hard_state(hard_state);
            }
            // 2. Send the messages. They depend on the data that is now on disk.
            network.extend(ready.messages.drain(..));
            // 3. Apply the entries. Store new members with the index of their entry.
            for entry in ready.committed_entries.drain(..) {
                if let Some(change) = conf_change_of(&entry)? {
                    let members = self.raft.apply_conf_change(&change)?;
                    self.raft.store_mut().set_members(entry.index, members);
                } else {
                    self.text.push_str(&String::from_utf8_lossy(&entry.data));
                }
                self.applied = entry.index;
            }
            // 4. Reply to the reads whose index is applied, and hand back those that were dropped.
            self.failed_reads.extend(ready.dropped_reads.drain(..).map(|read| read.context));
            self.reads.append(&mut ready.read_states);
            for read in self.reads.extract_if(.., |read| read.index <= self.applied) {
                self.replies.push((read.context, self.text.clone()));
            }
            // 5. Report that the work is done.
            self.raft.advance(ready)?;
        }
        Ok(())
    }
}

/// Delivers messages until there are none left.
fn run(peers: &mut [Peer]) -> Result<()> {
    let mut network = VecDeque::new();
    loop {
        for peer in &mut *peers {
            peer.drive(&mut network)?;
        }
        let Some(message) = network.pop_front() else { return Ok(()) };
        if let Some(peer) = peers.iter_mut().find(|peer| peer.raft.raft().id() == message.to) {
            // Raft tolerates lost messages, so an error can be ignored here.
            let _ = peer.raft.step(message);
        }
    }
}

/// Lets time pass. Heartbeats and elections need it, so a real peer ticks for as long as it runs,
/// for example every 100 ms.
fn tick(peers: &mut [Peer], ticks: u32) -> Result<()> {
    for _ in 0..ticks {
        peers.iter_mut().try_for_each(|peer| peer.raft.tick())?;
        run(peers)?;
    }
    Ok(())
}

fn main() -> Result<()> {
    let mut peers = Vec::new();
    for id in 1..=3 {
        peers.push(Peer::start(id, MemStorage::with_voters([1, 2, 3]))?);
    }
    // The peers elect a leader. A follower forwards requests to it.
    tick(&mut peers, 50)?;
    peers[0].raft.propose("hello")?;
    run(&mut peers)?;

    // The leader crashes. A read fails, and its retry succeeds with the next leader.
    let leader = peers[0].raft.status().soft_state.leader;
    peers.retain(|peer| peer.raft.raft().id() != leader);
    peers[0].raft.read_index("read 1")?;
    tick(&mut peers, 50)?;
    assert_eq!(peers[0].failed_reads, ["read 1"]);
    peers[0].raft.read_index("read 2")?;
    run(&mut peers)?;
    assert_eq!(peers[0].replies, [("read 2".into(), "hello".into())]);
    Ok(())
}
