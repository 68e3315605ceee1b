//! Five peers in one process. They elect a leader, agree on commands, lose their leader and
//! continue. When the old leader returns, the others have already compacted the log that it missed,
//! so it needs a snapshot. Then a sixth peer joins.
//!
//! ```text
//! cargo run --example cluster
//! ```
//!
//! Each peer is a thread with an inbox and uses the clock of this machine. Its disk is memory that
//! outlives the thread. `Node` contains everything that an application must do, and restarts from
//! that disk alone. The order of the steps in `Node::drive` is important. For a service of your own,
//! copy `examples/tcp/`: it adds files, sockets, addresses, and retries that are applied only once.

use std::collections::BTreeMap;
use std::error::Error;
use std::hash::{BuildHasher as _, RandomState};
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

use raft_core::eraftpb::{ConfChange, ConfChangeType, ConfChangeV2, Entry, Message, Snapshot};
use raft_core::prost::{self, Message as _};
use raft_core::{
    Config, EntryId, MemStorage, Proposal, RawNode, ReadState, SnapshotStatus, StateRole,
    Storage as _, conf_change_of,
};

const TICK: Duration = Duration::from_millis(10);
/// The number of applied entries from one snapshot to the next.
const SNAPSHOT_INTERVAL: u64 = 20;
/// The number of entries that stay in the log, so that a peer that is only a little behind needs no
/// snapshot.
const KEPT_LOG: u64 = 5;
/// The log keeps at most this many entries for a follower that is catching up.
const LOG_MAX: u64 = 10_000;
/// The time that a client waits for an answer before it asks again.
const PATIENCE: Duration = Duration::from_secs(1);

type Result<T, E = Box<dyn Error + Send + Sync>> = std::result::Result<T, E>;

/// The state machine: all commands so far. A snapshot contains them in encoded form.
#[derive(Clone, PartialEq, prost::Message)]
#[prost(prost_path = "raft_core::prost")]
pub(crate) struct Machine {
    #[prost(string, repeated, tag = "1")]
    pub(crate) commands: Vec<String>,
    /// The last applied index.
    #[prost(uint64, tag = "2")]
    pub(crate) applied: u64,
}

/// The messages in a peer's inbox. If the channel for an answer is closed, the client must ask
/// again, perhaps another peer.
pub(crate) enum Mail {
    Raft(Message),
    /// The answer is sent when the command is applied.
    Command(String, Sender<()>),
    Change(ConfChangeV2, Sender<()>),
    /// The answer contains the effects of all commands that were answered before.
    Read(Sender<Machine>),
    /// Stop immediately, as in a power failure.
    Stop,
}

/// The inboxes of all running peers.
pub(crate) type Network = Arc<Mutex<BTreeMap<u64, Sender<Mail>>>>;

fn post(network: &Network, to: u64, mail: Mail) -> bool {
    let inboxes = network.lock().unwrap_or_else(PoisonError::into_inner);
    inboxes.get(&to).is_some_and(|inbox| inbox.send(mail).is_ok())
}

/// One of the three ways to start a peer: `RawNode::first_start`, `restart` or `join`.
type Begin = fn(&Config, MemStorage) -> raft_core::Result<RawNode<MemStorage>>;

pub(crate) struct Node {
    pub(crate) raft: RawNode<MemStorage>,
    pub(crate) machine: Machine,
    network: Network,
    /// Clients that wait for the entry at an index. The entry must have the given term.
    proposals: BTreeMap<u64, (u64, Sender<()>)>,
    /// Clients that wait for a read, by its context.
    readers: BTreeMap<Vec<u8>, Sender<Machine>>,
    /// The number of reads since the last start.
    read_count: u64,
    /// Reads that can be answered when their index is applied.
    reads: Vec<ReadState>,
    /// The followers that were sent a snapshot, and the index after which they need the log.
    catching_up: BTreeMap<u64, u64>,
}

impl Node {
    /// Starts a peer. Its state machine begins at the snapshot on `disk`, and applies the log again.
    pub(crate) fn start(id: u64, begin: Begin, disk: MemStorage, network: Network) -> Result<Self> {
        let machine = Machine::decode(disk.snapshot()?.data)?;
        let config = Config {
            applied: machine.applied,
            // A client that asks the wrong peer must ask another one.
            forward_proposals: false,
            ..Config::new(id)
        };
        let mut raft = begin(&config, disk)?;
        // With a random number, the peer can tell replies to its reads from those to an earlier start.
        raft.set_start_id(RandomState::new().hash_one(id));
        Ok(Self {
            raft,
            machine,
            network,
            proposals: BTreeMap::new(),
            readers: BTreeMap::new(),
            read_count: 0,
            reads: Vec::new(),
            catching_up: BTreeMap::new(),
        })
    }

    /// Runs until the power failure. Returns the disk.
    fn run(mut self, inbox: &Receiver<Mail>) -> Result<MemStorage> {
        let mut next_tick = Instant::now() + TICK;
        loop {
            // An error ends the peer. It can be restarted from its disk.
            self.drive()?;
            match inbox.recv_timeout(next_tick.saturating_duration_since(Instant::now())) {
                // Raft tolerates lost messages, so an error can be ignored here.
                Ok(Mail::Raft(message)) => drop(self.raft.step(message)),
                Ok(Mail::Command(command, answer)) => {
                    let proposal = self.raft.propose(command);
                    self.await_proposal(&proposal, answer);
                }
                Ok(Mail::Change(change, answer)) => {
                    let proposal = self.raft.propose_conf_change(change);
                    self.await_proposal(&proposal, answer);
                }
                Ok(Mail::Read(answer)) => self.start_read(answer),
                Ok(Mail::Stop) | Err(RecvTimeoutError::Disconnected) => {
                    return Ok(self.raft.store().clone());
                }
                Err(RecvTimeoutError::Timeout) => {}
            }
            if Instant::now() >= next_tick {
                // Check the clock after each message, because the inbox may never be empty. Missed
                // ticks are not repeated. Otherwise the peer would campaign immediately after the
                // machine was suspended.
                self.raft.tick()?;
                next_tick = Instant::now() + TICK;
            }
        }
    }

    pub(crate) fn start_read(&mut self, answer: Sender<Machine>) {
        self.read_count += 1;
        let context = self.read_count.to_be_bytes().to_vec();
        if self.raft.read_index(context.clone()).is_ok() {
            self.readers.insert(context, answer);
        }
    }

    fn await_proposal(&mut self, proposal: &raft_core::Result<Proposal>, answer: Sender<()>) {
        if let Ok(Proposal::Appended { term, index }) = *proposal {
            self.proposals.insert(index, (term, answer));
        }
    }

    /// Does the work in a `Ready`, in this order: write, send, apply, advance.
    pub(crate) fn drive(&mut self) -> Result<()> {
        while self.raft.has_ready() {
            let mut ready = self.raft.ready()?;
            // The snapshot comes first, because it replaces the log, the members and the state
            // machine.
            if let Some(snapshot) = ready.snapshot.take() {
                self.install(*snapshot)?;
            }
            self.raft.store_mut().append(&ready.entries)?;
            if let Some(state) = ready.hard_state {
                self.raft.store_mut().set_hard_state(state);
            }
            // The messages depend on the data that is now on disk.
            ready.messages.drain(..).for_each(|message| self.send(message));
            for entry in ready.committed_entries.drain(..) {
                self.apply(&entry)?;
            }
            self.answer_reads(&mut ready.read_states);
            for read in ready.dropped_reads.drain(..) {
                self.readers.remove(&read.context[..]);
            }
            if ready.soft_state.is_some_and(|state| state.role == StateRole::Leader) {
                println!(
                    "peer {} became leader at term {}",
                    self.raft.raft().id(),
                    self.raft.raft().term()
                );
            }
            self.raft.advance(ready)?;
            self.compact()?;
        }
        Ok(())
    }

    fn install(&mut self, snapshot: Snapshot) -> Result<()> {
        let machine = Machine::decode(&snapshot.data[..])?;
        self.raft.store_mut().apply_snapshot(snapshot)?;
        println!(
            "peer {} installed a snapshot at index {}",
            self.raft.raft().id(),
            machine.applied
        );
        self.machine = machine;
        // The snapshot may or may not contain these entries.
        self.proposals.clear();
        Ok(())
    }

    fn send(&mut self, message: Message) {
        let (to, snapshot) = (message.to, message.snapshot.as_deref().map(EntryId::of_snapshot));
        let sent = post(&self.network, to, Mail::Raft(message));
        // The leader sends nothing else to this peer until it knows the result of the snapshot.
        if let Some(snapshot) = snapshot {
            self.catching_up.insert(to, snapshot.index);
            let status = if sent { SnapshotStatus::Finish } else { SnapshotStatus::Failure };
            self.raft.report_snapshot(to, status);
        } else if !sent {
            self.raft.report_unreachable(to);
        }
    }

    fn apply(&mut self, entry: &Entry) -> Result<()> {
        if let Some(change) = conf_change_of(entry)? {
            // From now on the core uses the majorities of these members, also after a restart.
            let members = self.raft.apply_conf_change(&change)?;
            self.raft.store_mut().set_members(entry.index, members);
        } else if !entry.data.is_empty() {
            // The first entry of a new leader is empty.
            self.machine.commands.push(String::from_utf8(entry.data.to_vec())?);
        }
        self.machine.applied = entry.index;
        if let Some((term, answer)) = self.proposals.remove(&entry.index)
            && term == entry.term
        {
            // The client may have stopped waiting.
            let _ = answer.send(());
        }
        Ok(())
    }

    fn answer_reads(&mut self, new: &mut Vec<ReadState>) {
        self.reads.append(new);
        for read in self.reads.extract_if(.., |read| read.index <= self.machine.applied) {
            if let Some(answer) = self.readers.remove(&read.context[..]) {
                let _ = answer.send(self.machine.clone());
            }
        }
    }

    /// Compacts the older part of a long log into a snapshot of the state machine.
    fn compact(&mut self) -> Result<()> {
        let applied = self.machine.applied;
        // Count from the snapshot: a crash between the two writes leaves the log uncompacted.
        if applied < EntryId::of_snapshot(&self.raft.store().snapshot()?).index + SNAPSHOT_INTERVAL
        {
            return Ok(());
        }
        // A follower needs the entries after the snapshot that it was sent. Without them it would
        // need the next snapshot, and might never catch up.
        let (raft, usual_end) = (self.raft.raft(), applied - KEPT_LOG);
        self.catching_up.retain(|&id, index| {
            let Some(progress) = raft.progress(id) else { return false };
            *index = progress.matched.max(*index);
            raft.role() == StateRole::Leader && applied < *index + LOG_MAX && *index < usual_end
        });
        let end = self.catching_up.values().copied().fold(usual_end, u64::min);
        let log = self.raft.store_mut();
        log.create_snapshot(applied, None, self.machine.encode_to_vec())?;
        if end > log.truncated().index {
            log.compact(end)?;
        }
        Ok(())
    }
}

/// The peers as their clients see them.
#[derive(Default)]
struct Cluster {
    network: Network,
    threads: BTreeMap<u64, JoinHandle<Result<MemStorage>>>,
}

impl Cluster {
    fn start(&mut self, id: u64, begin: Begin, disk: MemStorage) -> Result<()> {
        let node = Node::start(id, begin, disk, self.network.clone())?;
        let (outbox, inbox) = channel();
        self.network.lock().unwrap_or_else(PoisonError::into_inner).insert(id, outbox);
        let run =
            move || node.run(&inbox).inspect_err(|error| eprintln!("peer {id} stopped: {error}"));
        self.threads.insert(id, thread::spawn(run));
        Ok(())
    }

    fn stop(&mut self, id: u64) -> Result<MemStorage> {
        post(&self.network, id, Mail::Stop);
        let thread = self.threads.remove(&id).ok_or("the peer is not running")?;
        thread.join().map_err(|_| "the peer panicked")?
    }

    /// Asks one peer after another until one answers. Returns its id and the answer.
    fn ask<T>(&self, ids: &[u64], mail: impl Fn(Sender<T>) -> Mail) -> (u64, T) {
        loop {
            for &id in ids {
                let (sender, answer) = channel();
                post(&self.network, id, mail(sender));
                match answer.recv_timeout(PATIENCE) {
                    Ok(answer) => return (id, answer),
                    // The peer is not the leader. There will soon be a new one.
                    Err(_) => thread::sleep(TICK),
                }
            }
        }
    }

    fn running(&self) -> Vec<u64> {
        self.threads.keys().copied().collect()
    }

    /// Executes a command and returns the leader. If the request is repeated, the command may be
    /// executed twice.
    fn command(&self, command: &str) -> u64 {
        self.ask(&self.running(), |answer| Mail::Command(command.to_owned(), answer)).0
    }

    /// The state of each running peer, with the effects of all commands that were answered before.
    fn read_all(&self) -> Vec<Machine> {
        self.running().iter().map(|&id| self.ask(&[id], Mail::Read).1).collect()
    }
}

/// Returns the final state machines of all six peers.
pub(crate) fn play() -> Result<Vec<Machine>> {
    let mut cluster = Cluster::default();
    for id in 1..=5 {
        cluster.start(id, RawNode::first_start, MemStorage::with_voters([1, 2, 3, 4, 5]))?;
    }
    let first = cluster.command("x = 1");
    println!("peer {first} applied x = 1; simulating a power failure");
    let disk = cluster.stop(first)?;

    let mut second = 0;
    for x in 2..=40 {
        second = cluster.command(&format!("x = {x}"));
    }
    // The log is compacted when its entries are applied.
    cluster.read_all();
    println!("peer {second} applied 39 more commands; restarting peer {first}");
    cluster.start(first, RawNode::restart, disk)?;

    println!("peer 6 joins with an empty disk");
    cluster.start(6, RawNode::join, MemStorage::default())?;
    let change_type = ConfChangeType::AddNode.into();
    let change = ConfChangeV2::from(ConfChange { change_type, node_id: 6, ..Default::default() });
    cluster.ask(&cluster.running(), |answer| Mail::Change(change.clone(), answer));

    let machines = cluster.read_all();
    for (id, machine) in cluster.running().iter().zip(&machines) {
        println!("peer {id} has {} commands", machine.commands.len());
    }
    for id in cluster.running() {
        cluster.stop(id)?;
    }
    Ok(machines)
}

fn main() -> Result<()> {
    play().map(drop)
}
