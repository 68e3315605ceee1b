//! The programs that people write without reading the manual: `Config::new`, TinyKV's loop, a storage
//! without optional methods, or a `MemStorage` that each start fills in some order. A power cut keeps
//! only what `must_sync` has flushed, and a removed machine is switched off.
//!
//! Some clusters begin without `Config::safeguards`, as a log of version 0.7.0 does, and upgrade peer
//! by peer. Only those follow the manual, and create the snapshots that their leader awaits.

use std::collections::{BTreeMap, VecDeque};
use std::panic::catch_unwind;

use raft_core::eraftpb::ConfChangeType::{AddLearnerNode, AddNode, RemoveNode};
use raft_core::eraftpb::{ConfChangeSingle, ConfChangeV2, ConfState, Entry, Message, Snapshot};
use raft_core::{
    Config, MemStorage, RaftState, RawNode, Ready, Result, StateRole, Status, Storage,
    StorageError, conf_change_of,
};
use raft_test_support::{App, Network, Rng, all_members, persist};

use super::setting;
use crate::storage_kit::loading::{Files, load};

const PEERS: u64 = 4;
const EVENTS: u32 = 80;
const TICKS_TO_RECOVER: u32 = 500;

#[derive(Clone, Copy, Debug, PartialEq)]
enum Call {
    Members,
    Entries,
    HardState,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Program {
    /// The manual's function loads the storage.
    Manual,
    /// The same, on a log that begins without safeguards.
    Upgraded,
    /// The storage has only the required methods, and no snapshot until the program takes one.
    OwnStorage,
    /// The files have neither the first members nor an index of the latest ones.
    Reloads([Call; 3]),
    /// A file has the last result of `apply_conf_change`, also after a newer snapshot. It is loaded
    /// last.
    MembersFile,
    /// The same file, in a storage with only the required methods.
    OwnMembersFile,
}

const PROGRAMS: [Program; 11] = [
    Program::Manual,
    Program::Upgraded,
    Program::OwnStorage,
    Program::Reloads([Call::Members, Call::Entries, Call::HardState]),
    Program::Reloads([Call::Members, Call::HardState, Call::Entries]),
    Program::Reloads([Call::HardState, Call::Members, Call::Entries]),
    Program::Reloads([Call::HardState, Call::Entries, Call::Members]),
    Program::Reloads([Call::Entries, Call::HardState, Call::Members]),
    Program::Reloads([Call::Entries, Call::Members, Call::HardState]),
    Program::MembersFile,
    Program::OwnMembersFile,
];

impl Program {
    fn reload(self, old: &MemStorage, file: Option<&ConfState>) -> MemStorage {
        let calls = match self {
            Self::Manual | Self::Upgraded => return load(Files::of(old)).unwrap(),
            Self::OwnStorage | Self::OwnMembersFile => return old.clone(),
            Self::MembersFile => [Call::Entries, Call::HardState, Call::Members],
            Self::Reloads(calls) => calls,
        };
        let (state, snapshot) = (old.initial_state().unwrap(), old.snapshot().unwrap());
        let mut storage = MemStorage::new();
        if App::of(&snapshot).index > 0 {
            storage.apply_snapshot(snapshot).unwrap();
        }
        for call in calls {
            match call {
                Call::Members => storage.set_conf_state(file.unwrap_or(&state.conf_state).clone()),
                Call::Entries => storage.append(old.all_entries()).unwrap(),
                Call::HardState => storage.set_hard_state(state.hard_state),
            }
        }
        storage
    }
}

struct Store {
    data: MemStorage,
    program: Program,
    members_file: Option<ConfState>,
}

impl Storage for Store {
    fn initial_state(&self) -> Result<RaftState, StorageError> {
        let state = self.data.initial_state()?;
        let file = self.members_file.clone().filter(|_| self.program == Program::OwnMembersFile);
        Ok(RaftState { conf_state: file.unwrap_or(state.conf_state), ..state })
    }

    fn entries(&self, low: u64, high: u64, max_size: u64) -> Result<Vec<Entry>, StorageError> {
        self.data.entries(low, high, max_size)
    }

    fn term(&self, index: u64) -> Result<u64, StorageError> {
        self.data.term(index)
    }

    fn first_index(&self) -> Result<u64, StorageError> {
        self.data.first_index()
    }

    fn last_index(&self) -> Result<u64, StorageError> {
        self.data.last_index()
    }

    fn snapshot(&self) -> Result<Snapshot, StorageError> {
        let snapshot = self.data.snapshot()?;
        let exists = self.program != Program::OwnStorage || App::of(&snapshot).index > 0;
        exists.then_some(snapshot).ok_or(StorageError::SnapshotTemporarilyUnavailable)
    }

    fn members_index(&self) -> Option<u64> {
        self.data.members_index()
    }
}

struct Peer {
    node: RawNode<Store>,
    config: Config,
    app: App,
    /// What a power cut leaves.
    flushed: MemStorage,
    /// With `async_persist`, the disk lags behind.
    unwritten: VecDeque<Ready>,
    is_on: bool,
}

impl Peer {
    fn write(&mut self, ready: &Ready) {
        persist(&mut self.node.store_mut().data, ready);
        ready.snapshot.iter().for_each(|snapshot| self.app = App::of(snapshot));
        if ready.must_sync {
            self.flushed = self.node.store().data.clone();
        }
    }

    /// `history` has the state machine of the peer that was the first to apply each index.
    fn apply(&mut self, entries: &[Entry], history: &mut History) -> Result<()> {
        for entry in entries {
            self.app.apply(entry);
            if let Some(change) = conf_change_of(entry)? {
                self.app.members = self.node.apply_conf_change(&change)?;
                let Store { data, program, members_file } = self.node.store_mut();
                if matches!(program, Program::MembersFile | Program::OwnMembersFile) {
                    *members_file = Some(self.app.members.clone());
                }
                match program {
                    Program::Manual | Program::Upgraded => {
                        data.set_members(entry.index, self.app.members.clone());
                    }
                    _ => data.set_conf_state(self.app.members.clone()),
                }
                let members = history.members.entry(entry.index);
                assert_eq!(*members.or_insert(self.app.members.clone()), self.app.members);
            }
            assert!(entry.context.is_empty(), "a context that nobody proposed: {entry:?}");
            let first = history.apps.entry(entry.index).or_insert_with(|| self.app.clone());
            assert_eq!((first.term, &first.data), (self.app.term, &self.app.data));
        }
        Ok(())
    }

    /// Takes a snapshot, and keeps some entries before it.
    fn compact(&mut self, kept: u64) -> Result<()> {
        let (App { index, members, data, .. }, store) = (self.app.clone(), self.node.store_mut());
        if index > App::of(&store.data.snapshot()?).index {
            let members = (store.program == Program::OwnStorage).then_some(members);
            store.data.create_snapshot(index, members, data)?;
            if index > store.data.truncated().index + kept {
                store.data.compact(index - kept)?;
            }
            self.flushed = store.data.clone();
        }
        Ok(())
    }
}

#[derive(Default)]
struct History {
    apps: BTreeMap<u64, App>,
    /// The members after each change, and the first ones at index 0.
    members: BTreeMap<u64, ConfState>,
    leaders: BTreeMap<u64, u64>,
}

struct Run {
    rng: Rng,
    program: Program,
    founders: Vec<u64>,
    compacts: bool,
    /// The number of starts that still use the old version.
    old_starts: u64,
    peers: BTreeMap<u64, Peer>,
    network: Network<Message>,
    history: History,
}

impl Run {
    fn new(seed: u64, program: Program) -> Self {
        let (mut rng, mut history) = (Rng::new(seed), History::default());
        let founders = Vec::from_iter(1..=rng.pick(&[1, 1, 2, 3]).unwrap());
        history.members.insert(0, App::with_voters(founders.clone()).members);
        let old_starts = if program == Program::Upgraded { rng.between(1, 16) } else { 0 };
        let (compacts, peers, network) = (rng.coin(), BTreeMap::new(), Network::default());
        Self { rng, program, founders, compacts, old_starts, peers, network, history }
    }

    /// Starts or restarts a peer. Some founders begin with an empty storage, as new peers do.
    fn start(&mut self, id: u64) -> Result<()> {
        let may_begin_empty = id > 1
            && self.program != Program::Upgraded
            && !(self.program == Program::OwnStorage && self.compacts);
        let members_file = self.peers.get(&id).and_then(|it| it.node.store().members_file.clone());
        let (data, saved) = match self.peers.remove(&id) {
            // Version 0.7.0 does not flush enough for a power cut.
            Some(peer) if peer.config.safeguards && self.rng.coin() => {
                (self.program.reload(&peer.flushed, members_file.as_ref()), None)
            }
            Some(Peer { node, app, .. }) => (
                self.program.reload(&node.store().data, members_file.as_ref()),
                self.rng.coin().then_some(app),
            ),
            None if self.founders.contains(&id) && !(may_begin_empty && self.rng.coin()) => {
                (MemStorage::with_voters(self.founders.clone()), None)
            }
            None => (MemStorage::new(), None),
        };
        let app = saved.unwrap_or(App::of(&data.snapshot()?));
        let config = Config {
            applied: app.index,
            seed: self.rng.number(),
            election_tick: 4,
            max_size_per_msg: if self.rng.coin() { 0 } else { 1 << 20 },
            async_persist: self.rng.chance(250),
            ..if self.old_starts > 0 { Config::tinykv(id) } else { Config::new(id) }
        };
        self.old_starts = self.old_starts.saturating_sub(1);
        let node = RawNode::new(
            &config,
            Store { data: data.clone(), program: self.program, members_file },
        )?;
        if let Some((_, members)) = self.history.members.range(..=app.index).next_back() {
            // A peer never starts with members from before its applied index.
            let started = node.raft().tracker().conf_state();
            let mut later = self.history.members.range(app.index..).map(|(_, members)| members);
            assert!(
                app.index == 0 || started == *members || later.any(|it| *it == started),
                "{started:?}"
            );
        }
        let unwritten = VecDeque::new();
        self.peers.insert(id, Peer { node, config, app, flushed: data, unwritten, is_on: true });
        Ok(())
    }

    fn drive(&mut self, id: u64) -> Result<()> {
        let Some(peer) = self.peers.get_mut(&id).filter(|peer| peer.is_on) else { return Ok(()) };
        while peer.node.has_ready() {
            let mut ready = peer.node.ready()?;
            self.network.send_all(ready.messages.drain(..));
            if peer.config.async_persist {
                peer.apply(&ready.committed_entries, &mut self.history)?;
                peer.node.on_applied(peer.app.index)?;
                peer.unwritten.push_back(ready);
            } else {
                peer.write(&ready);
                peer.apply(&ready.committed_entries, &mut self.history)?;
                peer.node.advance(ready)?;
            }
        }
        if peer.node.raft().role() == StateRole::Leader {
            let leader = self.history.leaders.entry(peer.node.raft().term()).or_insert(id);
            assert_eq!(*leader, id, "two leaders");
        }
        if self.program == Program::Upgraded && peer.node.awaited_snapshots().next().is_some() {
            peer.compact(u64::from(u32::MAX))?;
        }
        Ok(())
    }

    /// Lets a tick pass, and delivers at most this many `messages`.
    fn tick(&mut self, messages: u64) -> Result<()> {
        for peer in self.peers.values_mut().filter(|peer| peer.is_on) {
            peer.node.tick()?;
            while let Some(ready) = peer.unwritten.pop_front() {
                peer.write(&ready);
                self.network.send_all(peer.node.on_persisted(ready.number)?);
            }
        }
        (1..=PEERS).try_for_each(|id| self.drive(id))?;
        for _ in 0..messages {
            let Some(message @ Message { from, to, .. }) = self.network.take_oldest() else {
                break;
            };
            let receiver = self.peers.get_mut(&to).filter(|peer| peer.is_on);
            if let Some(peer) = receiver.filter(|_| self.network.carries(from, to)) {
                drop(peer.node.step(message));
                self.drive(to)?;
            }
        }
        self.switch_off_removed_peers();
        Ok(())
    }

    /// The latest members, and the index of their change.
    fn members(&self) -> (u64, Vec<u64>) {
        let (&index, members) = self.history.members.last_key_value().unwrap();
        (index, all_members(members).into_iter().collect())
    }

    /// The operator waits until all members have applied the removal.
    fn switch_off_removed_peers(&mut self) {
        let (index, members) = self.members();
        let knows = |id| self.peers.get(id).is_some_and(|peer| peer.app.index >= index);
        if index > 0 && members.iter().all(knows) {
            self.peers.iter_mut().for_each(|(id, peer)| peer.is_on &= members.contains(id));
        }
    }

    fn leading(&mut self) -> impl Iterator<Item = &mut RawNode<Store>> {
        let nodes = self.peers.values_mut().filter(|peer| peer.is_on).map(|peer| &mut peer.node);
        nodes.filter(|node| node.raft().role() == StateRole::Leader)
    }

    fn change_members(&mut self) {
        let mut change = ConfChangeV2::default();
        for _ in 0..self.rng.pick(&[1, 1, 1, 2]).unwrap() {
            let kind = self.rng.pick(&[AddNode, AddNode, AddLearnerNode, RemoveNode]).unwrap();
            let node_id = 1 + self.rng.below(PEERS);
            change.changes.push(ConfChangeSingle { change_type: kind.into(), node_id });
        }
        self.leading().for_each(|node| drop(node.propose_conf_change(change.clone())));
    }

    fn event(&mut self) -> Result<()> {
        let id = 1 + self.rng.below(PEERS);
        match (self.rng.below(17), self.peers.get_mut(&id)) {
            (0, _) | (1..4, Some(_)) => self.start(id)?,
            (4, _) => self.network.disconnect(&[id]),
            (5..8, _) => self.network.heal(),
            (8..12, _) => self.change_members(),
            (12, Some(peer)) if self.compacts => peer.compact(self.rng.below(3))?,
            _ => self.leading().for_each(|node| drop(node.propose("command"))),
        }
        let messages = self.rng.below(40);
        self.tick(messages)
    }

    /// After the faults and one more restart, all members must apply a new entry.
    fn play(&mut self) -> Result<()> {
        (1..=self.founders.len() as u64 / 2 + 1).try_for_each(|id| self.start(id))?;
        (0..EVENTS).try_for_each(|_| self.event())?;
        self.network.heal();
        self.old_starts = 0;
        let running = self.peers.iter().filter(|(_, peer)| peer.is_on).map(|(id, _)| *id);
        Vec::from_iter(running).into_iter().try_for_each(|id| self.start(id))?;
        let last = self.peers.values().map(|peer| peer.node.raft().log().last_index()).max();
        for _ in 0..TICKS_TO_RECOVER {
            let (_, members) = self.members();
            for id in &members {
                if self.peers.get(id).is_none_or(|peer| !peer.is_on) {
                    self.start(*id)?;
                }
            }
            if members.iter().all(|id| Some(self.peers[id].app.index) > last) {
                return Ok(());
            }
            self.leading().for_each(|node| drop(node.propose("command")));
            self.tick(1_000)?;
        }
        let states = self.peers.values().map(|Peer { node, is_on, .. }| {
            let Status { id, hard_state, soft_state, applied, configuration, .. } = node.status();
            let (last, awaited) =
                (node.raft().log().last_index(), Vec::from_iter(node.awaited_snapshots()));
            format!(
                "\n{id}: on: {is_on}, {soft_state:?}, {hard_state:?}, applied {applied} of {last}, \
                 {configuration}, awaits {awaited:?}"
            )
        });
        panic!("no progress: {}\n{:?}", String::from_iter(states), self.history.members);
    }
}

/// The programs take turns, so the number of a cluster also names its own.
fn check_programs(first: u64, count: u64) {
    let fails = |&seed: &u64| {
        let program = PROGRAMS[usize::try_from(seed).unwrap() % PROGRAMS.len()];
        let run = || Run::new(seed, program).play().unwrap();
        catch_unwind(run).inspect_err(|_| println!("in cluster {seed}, {program:?}")).is_err()
    };
    let failed = Vec::from_iter((first..first + count).filter(fails));
    assert!(failed.is_empty(), "FUZZ_CLUSTERS=1 FUZZ_FIRST=… repeats one of {failed:?}");
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn clusters_of_natural_programs_agree_and_commit_again() {
    check_programs(setting("FUZZ_FIRST", 0), setting("FUZZ_CLUSTERS", super::CLUSTERS));
}

#[test]
fn a_few_clusters_of_natural_programs_agree_and_commit_again() {
    check_programs(0, 132);
}
