//! One interface to a peer of either example.

use std::collections::VecDeque;
use std::error::Error;
use std::sync::mpsc::{Receiver, channel};

use real_core::eraftpb::Message;
use real_core::{EntryId, RawNode, Storage as _};

use crate::cluster::{Machine, Mail, Network, Node};
use crate::minimal::Peer;
use crate::storage::MemStorage;

pub(crate) type Result<T = ()> = std::result::Result<T, Box<dyn Error + Send + Sync>>;

/// The peers 1 to 3 found the cluster, and peer 4 is added.
pub(crate) const FOUNDERS: [u64; 3] = [1, 2, 3];
pub(crate) const NEW_PEER: u64 = 4;

pub(crate) trait Example: Sized {
    fn storage_of_new_peer() -> MemStorage;
    fn start(id: u64, storage: MemStorage) -> Result<Self>;
    fn raft(&mut self) -> &mut RawNode<MemStorage>;
    /// Begins the read with this number. Each start counts from 0.
    fn read(&mut self, number: usize);
    fn drive(&mut self) -> Result;
    /// The messages that were sent since the last call.
    fn take_messages(&mut self) -> Vec<Message>;
    /// The number and the result of each read that has finished since the last call.
    fn take_replies(&mut self) -> Vec<(usize, String)>;
    /// The applied commands, joined.
    fn state(&self) -> String;
}

pub(crate) struct MinimalPeer {
    peer: Peer,
    outbox: VecDeque<Message>,
}

impl Example for MinimalPeer {
    fn storage_of_new_peer() -> MemStorage {
        MemStorage::with_voters(FOUNDERS)
    }

    fn start(id: u64, storage: MemStorage) -> Result<Self> {
        Ok(Self { peer: Peer::start(id, storage)?, outbox: VecDeque::new() })
    }

    fn raft(&mut self) -> &mut RawNode<MemStorage> {
        &mut self.peer.raft
    }

    fn read(&mut self, number: usize) {
        drop(self.peer.raft.read_index(number.to_string()));
    }

    /// The example leaves compaction to its reader, and this is the manual's recipe.
    fn drive(&mut self) -> Result {
        self.peer.drive(&mut self.outbox)?;
        let Peer { raft, text, applied, .. } = &mut self.peer;
        let saved = EntryId::of_snapshot(&raft.store().snapshot()?).index;
        if *applied >= saved + 15 {
            raft.store_mut().create_snapshot(*applied, None, text.clone())?;
            raft.store_mut().compact(*applied)?;
        }
        Ok(())
    }

    fn take_messages(&mut self) -> Vec<Message> {
        self.outbox.drain(..).collect()
    }

    fn take_replies(&mut self) -> Vec<(usize, String)> {
        let number = |context: &[u8]| str::from_utf8(context).unwrap().parse().unwrap();
        self.peer.replies.drain(..).map(|(context, text)| (number(&context), text)).collect()
    }

    fn state(&self) -> String {
        self.peer.text.clone()
    }
}

pub(crate) struct ClusterPeer {
    node: Node,
    /// Receives the mail for all other peers.
    outbox: Receiver<Mail>,
    readers: Vec<(usize, Receiver<Machine>)>,
}

impl Example for ClusterPeer {
    fn storage_of_new_peer() -> MemStorage {
        MemStorage::default()
    }

    fn start(id: u64, storage: MemStorage) -> Result<Self> {
        let (network, (sender, outbox)) = (Network::default(), channel());
        network.lock().unwrap().extend((1..=NEW_PEER).map(|to| (to, sender.clone())));
        let is_new = storage.data == real_core::MemStorage::default();
        let begin = if is_new { RawNode::join } else { RawNode::restart };
        Ok(Self { node: Node::start(id, begin, storage, network)?, outbox, readers: Vec::new() })
    }

    fn raft(&mut self) -> &mut RawNode<MemStorage> {
        &mut self.node.raft
    }

    fn read(&mut self, number: usize) {
        let (reply, reader) = channel();
        self.node.start_read(reply);
        self.readers.push((number, reader));
    }

    fn drive(&mut self) -> Result {
        self.node.drive()
    }

    fn take_messages(&mut self) -> Vec<Message> {
        let message = |mail| if let Mail::Raft(message) = mail { Some(message) } else { None };
        self.outbox.try_iter().filter_map(message).collect()
    }

    fn take_replies(&mut self) -> Vec<(usize, String)> {
        let readers = self.readers.iter();
        readers
            .filter_map(|(number, it)| Some((*number, it.try_recv().ok()?.commands.concat())))
            .collect()
    }

    fn state(&self) -> String {
        self.node.machine.commands.concat()
    }
}
