//! One peer as a state machine: a state and an input result in a new state and messages.
//!
//! Many states of the cluster contain the same state of a peer. Each different state of a peer is
//! therefore stored only once and has a number. The effect of each input on it is calculated only
//! once.
//!
//! The storage is a plain `MemStorage`, because the write history in a `raft_test_support::Disk`
//! would make equal states look different.

use std::collections::{HashMap, VecDeque};
use std::fmt::Write as _;
use std::rc::Rc;

use raft_core::eraftpb::{ConfChangeV2, Entry, Message};
use raft_core::{Config, Error, MemStorage, RawNode, Ready, Rules, StateRole, conf_change_of};
use raft_test_support::persist;

/// The number of a peer state.
pub(crate) type PeerId = u32;
/// The number of a message.
pub(crate) type MessageId = u32;

/// The events of a peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Input {
    /// A message arrives, for the first time or again.
    Deliver(MessageId),
    /// The peer's election timer fires.
    Campaign,
    /// The peer's heartbeat timer fires.
    Beat,
    /// A client proposes the command with this number.
    Propose(u8),
    /// An operator proposes the membership change.
    Change,
    /// A client sends the read with this number.
    Read(u8),
    /// An operator requests a leadership transfer to this peer.
    Transfer(u64),
    /// The disk completes the oldest pending write.
    Persist,
    /// The peer crashes and restarts from its disk.
    Crash,
}

/// The parts of an entry that matter for the safety properties: its term and its payload.
pub(crate) type Cell = (u64, Vec<u8>);

/// The facts about a peer that the safety properties need.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Facts {
    pub(crate) id: u64,
    pub(crate) term: u64,
    pub(crate) vote: u64,
    pub(crate) role: StateRole,
    pub(crate) log: Vec<Cell>,
    pub(crate) committed: usize,
    /// The number of `Ready`s that are not on disk yet.
    pub(crate) unwritten: usize,
}

/// The result of an input.
#[derive(Clone, Debug)]
pub(crate) struct Effect {
    pub(crate) peer: PeerId,
    pub(crate) messages: Vec<MessageId>,
    /// The answered reads, each with its number and its read index.
    pub(crate) served: Vec<(u8, u64)>,
    /// An error that no correct peer may cause, or a step backwards.
    pub(crate) scandal: Option<String>,
}

#[derive(Clone)]
struct Peer {
    node: RawNode<MemStorage>,
    /// The disk at the start of the search.
    first_disk: MemStorage,
    unwritten: VecDeque<Ready>,
}

/// All peers of one search share these rules, options and disk faults.
#[derive(Clone)]
pub(crate) struct Setup {
    pub(crate) rules: Rules,
    /// True if writes take time and are lost in a crash. Otherwise a peer completes all work of an
    /// input before the next one.
    pub(crate) slow_disk: bool,
    /// True if the disk reports writes as done but loses them in a crash.
    pub(crate) lying_disk: bool,
    pub(crate) pre_vote: bool,
    pub(crate) check_quorum: bool,
    /// The membership change that operators propose.
    pub(crate) change: ConfChangeV2,
}

/// All peer states and messages so far.
pub(crate) struct Catalogue {
    setup: Setup,
    peers: Vec<Peer>,
    facts: Vec<Rc<Facts>>,
    peer_ids: HashMap<String, PeerId>,
    messages: Vec<Message>,
    message_ids: HashMap<String, MessageId>,
    effects: HashMap<(PeerId, Input), Rc<Effect>>,
}

/// Timers never fire by themselves, because time-outs are inputs.
const NEVER: u32 = 1_000_000;

fn config(id: u64, setup: &Setup) -> Config {
    Config {
        election_tick: NEVER,
        heartbeat_tick: 1,
        // Each message contains one entry, so a log of three entries arrives in several parts.
        max_size_per_msg: 0,
        async_persist: setup.slow_disk,
        pre_vote: setup.pre_vote,
        check_quorum: setup.check_quorum,
        rules: setup.rules.into(),
        ..Config::new(id)
    }
}

impl Catalogue {
    pub(crate) fn new(setup: Setup) -> Self {
        Self {
            setup,
            peers: Vec::new(),
            facts: Vec::new(),
            peer_ids: HashMap::new(),
            messages: Vec::new(),
            message_ids: HashMap::new(),
            effects: HashMap::new(),
        }
    }

    /// The number of different peer states.
    pub(crate) fn peers(&self) -> usize {
        self.peers.len()
    }

    /// The number of different messages.
    pub(crate) fn messages(&self) -> usize {
        self.messages.len()
    }

    pub(crate) fn message(&self, id: MessageId) -> &Message {
        &self.messages[id as usize]
    }

    pub(crate) fn facts(&self, id: PeerId) -> Rc<Facts> {
        self.facts[id as usize].clone()
    }

    /// Creates a peer that starts from `disk`.
    pub(crate) fn start(&mut self, id: u64, disk: MemStorage) -> PeerId {
        let peer = self.boot(id, disk.clone(), disk);
        self.intern(peer)
    }

    fn boot(&self, id: u64, disk: MemStorage, first_disk: MemStorage) -> Peer {
        let node = RawNode::new(&config(id, &self.setup), disk).unwrap();
        Peer { node, first_disk, unwritten: VecDeque::new() }
    }

    /// Returns the effect of `input` on a peer.
    pub(crate) fn effect(&mut self, peer: PeerId, input: Input) -> Rc<Effect> {
        if let Some(effect) = self.effects.get(&(peer, input)) {
            return effect.clone();
        }
        let effect = Rc::new(self.play(peer, input));
        self.effects.insert((peer, input), effect.clone());
        effect
    }

    fn play(&mut self, id: PeerId, input: Input) -> Effect {
        let mut peer = self.peers[id as usize].clone();
        let mut messages = Vec::new();
        let refused = match input {
            Input::Deliver(id) => peer.node.step(self.messages[id as usize].clone()).map(drop),
            Input::Campaign => peer.node.campaign().map(drop),
            Input::Beat => peer.node.tick(),
            Input::Propose(number) => peer.node.propose(vec![number]).map(drop),
            Input::Read(number) => peer.node.read_index(vec![number]),
            Input::Transfer(to) => peer.node.transfer_leader(to).map(drop),
            Input::Change => peer.node.propose_conf_change(self.setup.change.clone()).map(drop),
            Input::Persist => {
                messages.extend(peer.persist());
                Ok(())
            }
            Input::Crash => {
                let first_disk = peer.first_disk.clone();
                let lies = self.setup.lying_disk;
                let disk = if lies { first_disk.clone() } else { peer.node.store().clone() };
                peer = self.boot(peer.node.raft().id(), disk, first_disk);
                Ok(())
            }
        };
        let scandal = match refused {
            Err(Error::ProposalDropped(_) | Error::ReadDropped(_) | Error::StepPeerNotFound(_))
            | Ok(()) => None,
            Err(error) => Some(format!("{error}")),
        };
        let mut served = Vec::new();
        peer.turn(&self.setup, &mut messages, &mut served);
        let messages = messages.into_iter().map(|message| self.intern_message(message)).collect();
        let before = self.facts(id);
        let peer = self.intern(peer);
        let lost = input != Input::Crash && before.goes_back_to(&self.facts(peer));
        let scandal = scandal.or_else(|| lost.then(|| format!("{before:?} went backwards")));
        Effect { peer, messages, served, scandal }
    }

    fn intern(&mut self, peer: Peer) -> PeerId {
        let key = peer.key();
        if let Some(&id) = self.peer_ids.get(&key) {
            return id;
        }
        let id = PeerId::try_from(self.peers.len()).unwrap();
        self.facts.push(Rc::new(peer.facts()));
        self.peers.push(peer);
        self.peer_ids.insert(key, id);
        id
    }

    fn intern_message(&mut self, message: Message) -> MessageId {
        let key = format!("{message:?}");
        let next = MessageId::try_from(self.messages.len()).unwrap();
        let id = *self.message_ids.entry(key).or_insert(next);
        if id == next {
            self.messages.push(message);
        }
        id
    }
}

impl Peer {
    /// A text with all state that influences the future of the peer. It does not contain clocks,
    /// because no timer fires by itself, nor the numbers of `Ready`s, rules and random numbers.
    fn key(&self) -> String {
        let raft = format!("{:?}", self.node.raft());
        let (_clocks, raft) = raft.split_once("role: ").unwrap();
        let (raft, _rules) = raft.split_once(" rules: ").unwrap();
        let mut key = String::from(raft);
        for ready in &self.unwritten {
            let _ = write!(key, " {:?} {:?}", ready.hard_state, ready.entries);
            for response in self.node.responses(ready.number) {
                let _ = write!(key, " {response:?}");
            }
        }
        key
    }

    fn facts(&self) -> Facts {
        let raft = self.node.raft();
        let entries = raft.log().all_entries().unwrap();
        let cell = |entry: &Entry| (entry.term, entry.data.to_vec());
        Facts {
            id: raft.id(),
            term: raft.term(),
            vote: raft.vote(),
            role: raft.role(),
            log: entries.iter().map(cell).collect(),
            committed: usize::try_from(raft.log().committed()).unwrap(),
            unwritten: self.unwritten.len(),
        }
    }

    /// Handles `Ready`s until there are none left. A fast disk writes them immediately.
    fn turn(&mut self, setup: &Setup, messages: &mut Vec<Message>, served: &mut Vec<(u8, u64)>) {
        let slow_disk = setup.slow_disk;
        for _ in 0..20 {
            if !self.node.has_ready() {
                return;
            }
            let mut ready = self.node.ready().unwrap();
            messages.append(&mut ready.messages);
            let reads = ready.read_states.iter();
            served.extend(reads.map(|read| (read.context[0], read.index)));
            self.change_members(&ready.committed_entries);
            if let Some(last) = ready.committed_entries.last().filter(|_| slow_disk) {
                self.node.on_applied(last.index).unwrap();
            }
            if slow_disk {
                self.unwritten.push_back(ready);
            } else {
                persist(self.node.store_mut(), &ready);
                self.node.advance(ready).unwrap();
            }
        }
        panic!("there is always something left to do");
    }

    fn change_members(&mut self, committed: &[Entry]) {
        for change in committed.iter().filter_map(|entry| conf_change_of(entry).unwrap()) {
            let members = self.node.apply_conf_change(&change).unwrap();
            self.node.store_mut().set_conf_state(members);
        }
    }

    fn persist(&mut self) -> Vec<Message> {
        let Some(ready) = self.unwritten.pop_front() else {
            return Vec::new();
        };
        persist(self.node.store_mut(), &ready);
        self.node.on_persisted(ready.number).unwrap()
    }
}

impl Facts {
    /// Returns true if the term or the commit index has decreased, or the vote has changed. This
    /// must not happen while a peer is running.
    fn goes_back_to(&self, after: &Self) -> bool {
        let revoted = after.term == self.term && self.vote != 0 && after.vote != self.vote;
        after.term < self.term || after.committed < self.committed || revoted
    }
}
