//! A run of an example's peers with writes, reads, a new member, late messages and power failures.

use std::collections::BTreeMap;
use std::panic::{self, AssertUnwindSafe};

use raft_test_support::Rng;
use real_core::eraftpb::{ConfChange, ConfChangeType, HardState, Message, MessageType};
use real_core::{StateRole, Storage as _};

use crate::adapters::{Example, FOUNDERS, NEW_PEER};
use crate::storage::{MemStorage, PowerFailure};

const TICKS_WITH_FAULTS: u64 = 600;
const TICKS_TO_RECOVER: u64 = 300;

/// A mistake that a test plants, to show that a run would notice it.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Mistake {
    ConstantStartId,
    ForgetsHardState,
}

#[derive(Debug, PartialEq)]
pub(crate) enum Violation {
    Error { peer: u64, error: String },
    TwoLeaders { term: u64 },
    Diverged { peer: u64 },
    StaleRead { peer: u64 },
    AcknowledgedUnwritten { peer: u64 },
    NoRecovery,
}

/// A running peer.
struct Process<E> {
    example: E,
    /// For each read, the length of the history when it began.
    reads: Vec<usize>,
    /// The length of the history that its latest reply had.
    replied: usize,
}

struct Run<E> {
    rng: Rng,
    mistake: Option<Mistake>,
    now: u64,
    peers: BTreeMap<u64, Process<E>>,
    /// The messages in flight, with the tick of their arrival.
    network: Vec<(u64, Message)>,
    /// The longest state of any peer so far. Each command in it may have been acknowledged.
    history: String,
    leaders: BTreeMap<u64, u64>,
}

/// After the faults, each peer must reply to a read with a write that began after them.
pub(crate) fn run<E: Example>(seed: u64, mistake: Option<Mistake>) -> Result<(), Violation> {
    let rng = Rng::new(seed);
    let mut run = Run::<E> {
        rng,
        mistake,
        now: 0,
        peers: BTreeMap::new(),
        network: Vec::new(),
        history: String::new(),
        leaders: BTreeMap::new(),
    };
    FOUNDERS.into_iter().try_for_each(|id| run.start(id, MemStorage::with_voters(FOUNDERS)))?;
    run.start(NEW_PEER, E::storage_of_new_peer())?;
    (0..TICKS_WITH_FAULTS).try_for_each(|_| run.tick())?;
    let before = run.history.len();
    for _ in 0..TICKS_TO_RECOVER {
        run.tick()?;
        if run.peers.values().all(|peer| peer.replied > before) {
            return Ok(());
        }
    }
    Err(Violation::NoRecovery)
}

impl<E: Example> Run<E> {
    /// Returns true with this chance in 1,000, while there are faults.
    fn fault(&mut self, permille: u64) -> bool {
        self.now < TICKS_WITH_FAULTS && self.rng.chance(permille)
    }

    fn start(&mut self, id: u64, storage: MemStorage) -> Result<(), Violation> {
        let example = E::start(id, MemStorage { writes_left: None, ..storage });
        let mut example =
            example.map_err(|error| Violation::Error { peer: id, error: error.to_string() })?;
        if self.mistake == Some(Mistake::ConstantStartId) {
            example.raft().set_start_id(1);
        }
        self.peers.insert(id, Process { example, reads: Vec::new(), replied: 0 });
        Ok(())
    }

    fn tick(&mut self) -> Result<(), Violation> {
        self.now += 1;
        for (_, message) in self.network.extract_if(.., |(arrival, _)| *arrival <= self.now) {
            drop(self.peers.get_mut(&message.to).unwrap().example.raft().step(message));
        }
        for id in 1..=NEW_PEER {
            self.request(id);
            self.drive(id)?;
        }
        Ok(())
    }

    fn request(&mut self, id: u64) {
        let Process { example, reads, .. } = self.peers.get_mut(&id).unwrap();
        example.raft().tick().unwrap();
        if self.rng.chance(300) {
            drop(example.raft().propose(format!("{id}@{} ", self.now)));
        }
        if self.rng.chance(200) {
            example.read(reads.len());
            reads.push(self.history.len());
        }
        if self.rng.chance(if self.now < TICKS_WITH_FAULTS { 5 } else { 100 }) {
            let change_type = ConfChangeType::AddNode.into();
            let change = ConfChange { change_type, node_id: NEW_PEER, ..ConfChange::default() };
            drop(example.raft().propose_conf_change(change));
        }
    }

    /// Lets a peer work, and restarts it if its power has failed meanwhile.
    fn drive(&mut self, id: u64) -> Result<(), Violation> {
        let writes_left = self.fault(60).then(|| self.rng.below(6));
        let example = &mut self.peers.get_mut(&id).unwrap().example;
        example.raft().store_mut().writes_left = writes_left;
        let has_crashed = match panic::catch_unwind(AssertUnwindSafe(|| example.drive())) {
            Ok(Ok(())) => false,
            Ok(Err(error)) => return Err(Violation::Error { peer: id, error: error.to_string() }),
            Err(payload) if payload.is::<PowerFailure>() => true,
            Err(payload) => panic::resume_unwind(payload),
        };
        let (messages, raft) = (example.take_messages(), example.raft());
        let (term, written) = (raft.raft().term(), raft.store().last_index().unwrap());
        let mut replies =
            messages.iter().filter(|it| it.msg_type() == MessageType::MsgAppendResponse);
        if replies.any(|it| !it.reject && it.term == term && it.index > written) {
            return Err(Violation::AcknowledgedUnwritten { peer: id });
        }
        messages.into_iter().for_each(|message| self.send(message));
        self.check(id)?;
        if !has_crashed {
            return Ok(());
        }
        let mut storage = self.peers.get_mut(&id).unwrap().example.raft().store().clone();
        if self.mistake == Some(Mistake::ForgetsHardState) {
            storage.data.set_hard_state(HardState::default());
        }
        self.start(id, storage)
    }

    /// A late message may outlast a restart of its receiver.
    fn send(&mut self, message: Message) {
        if self.fault(100) {
            self.network.push((self.now + self.rng.between(2, 60), message.clone()));
        }
        if !self.fault(100) {
            self.network.push((self.now + 1, message));
        }
    }

    fn check(&mut self, id: u64) -> Result<(), Violation> {
        let Process { example, reads, replied } = self.peers.get_mut(&id).unwrap();
        let raft = example.raft().raft();
        let term = raft.term();
        if raft.role() == StateRole::Leader && *self.leaders.entry(term).or_insert(id) != id {
            return Err(Violation::TwoLeaders { term });
        }
        let state = example.state();
        if state.starts_with(&self.history) {
            self.history = state;
        } else if !self.history.starts_with(&state) {
            return Err(Violation::Diverged { peer: id });
        }
        for (number, result) in example.take_replies() {
            if result.len() < reads[number] {
                return Err(Violation::StaleRead { peer: id });
            }
            *replied = result.len();
        }
        Ok(())
    }
}
