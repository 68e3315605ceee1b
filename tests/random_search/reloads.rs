//! Clusters that change their members while each start fills a new `MemStorage`, in every order of
//! calls. Unlike the drivers of `cluster/`, the application knows only what the core tells it: it
//! takes a snapshot if its leader awaits one and `is_replaying` allows it.

use std::collections::{BTreeMap, BTreeSet};
use std::panic::catch_unwind;

use raft_core::ConfChangeError::NoVoters;
use raft_core::eraftpb::ConfChangeType::{self, AddLearnerNode, AddNode, RemoveNode};
use raft_core::eraftpb::{ConfChangeSingle, ConfChangeV2, ConfState, HardState, Message};
use raft_core::{
    Config, Error, MemStorage, RawNode, Result, StateRole, Status, Storage as _, conf_change_of,
};
use raft_test_support::{App, Network, Rng, all_members, persist};

use super::setting;
use crate::storage_kit::loading::{Files, load};

const PEERS: u64 = 4;
const EVENTS: u32 = 60;
const TICKS_TO_RECOVER: u32 = 500;

#[derive(Clone, Copy, Debug, PartialEq)]
enum Call {
    Members,
    Entries,
    HardState,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Loading {
    /// The manual's function, which passes the storage kit.
    Manual,
    /// The files have neither the first members nor an index of the latest ones.
    Calls([Call; 3]),
}

const LOADINGS: [Loading; 7] = [
    Loading::Manual,
    Loading::Calls([Call::Members, Call::Entries, Call::HardState]),
    Loading::Calls([Call::Members, Call::HardState, Call::Entries]),
    Loading::Calls([Call::HardState, Call::Members, Call::Entries]),
    Loading::Calls([Call::HardState, Call::Entries, Call::Members]),
    Loading::Calls([Call::Entries, Call::HardState, Call::Members]),
    Loading::Calls([Call::Entries, Call::Members, Call::HardState]),
];

impl Loading {
    fn reload(self, old: &MemStorage) -> MemStorage {
        let Self::Calls(calls) = self else { return load(Files::of(old)).unwrap() };
        let (state, snapshot) = (old.initial_state().unwrap(), old.snapshot().unwrap());
        let mut storage = MemStorage::new();
        if App::of(&snapshot).index > 0 {
            storage.apply_snapshot(snapshot).unwrap();
        }
        for call in calls {
            match call {
                Call::Members => storage.set_conf_state(state.conf_state.clone()),
                Call::Entries => storage.append(old.all_entries()).unwrap(),
                Call::HardState => storage.set_hard_state(state.hard_state),
            }
        }
        storage
    }

    fn misstates_first_members(self) -> bool {
        let Self::Calls(calls) = self else { return false };
        calls.into_iter().find(|call| *call != Call::HardState) == Some(Call::Members)
    }
}

struct Peer {
    node: RawNode<MemStorage>,
    app: App,
    /// A power failure loses a later commit index.
    flushed: HardState,
}

struct Run {
    rng: Rng,
    loading: Loading,
    founders: Vec<u64>,
    peers: BTreeMap<u64, Peer>,
    network: Network<Message>,
    leaders: BTreeMap<u64, u64>,
    /// The state machine of the peer that was the first to apply each index.
    history: BTreeMap<u64, App>,
    /// The peers that a proposed change makes voters.
    added: BTreeSet<u64>,
    /// The first applied change about each peer.
    first_changes: BTreeMap<u64, ConfChangeType>,
    has_wrong_first_members: bool,
}

impl Run {
    fn new(seed: u64, loading: Loading) -> Self {
        let mut rng = Rng::new(seed);
        let founders = Vec::from_iter(1..=rng.pick(&[1, 1, 2, 3]).unwrap());
        Self {
            rng,
            loading,
            founders,
            peers: BTreeMap::new(),
            network: Network::default(),
            leaders: BTreeMap::new(),
            history: BTreeMap::new(),
            added: BTreeSet::new(),
            first_changes: BTreeMap::new(),
            has_wrong_first_members: false,
        }
    }

    /// Starts or restarts a peer. Some founders begin with an empty storage, as new peers do.
    fn start(&mut self, id: u64) -> Result<()> {
        let (storage, saved) = match self.peers.remove(&id) {
            Some(Peer { mut node, app, flushed }) => {
                if self.rng.coin() {
                    node.store_mut().set_hard_state(flushed);
                }
                (self.loading.reload(node.store()), self.rng.chance(250).then_some(app))
            }
            None if id == 1 || self.founders.contains(&id) && self.rng.coin() => {
                (MemStorage::with_voters(self.founders.clone()), None)
            }
            None => (MemStorage::new(), None),
        };
        let app = saved.unwrap_or(App::of(&storage.snapshot()?));
        let config = Config {
            applied: app.index,
            seed: self.rng.number(),
            election_tick: 4,
            pre_vote: true,
            check_quorum: true,
            max_size_per_msg: if self.rng.coin() { 0 } else { 1 << 20 },
            ..Config::new(id)
        };
        let flushed = storage.initial_state()?.hard_state;
        self.peers.insert(id, Peer { node: RawNode::new(&config, storage)?, app, flushed });
        Ok(())
    }

    fn drive(&mut self, id: u64) -> Result<()> {
        let Some(Peer { node, app, flushed }) = self.peers.get_mut(&id) else { return Ok(()) };
        while node.has_ready() {
            let mut ready = node.ready()?;
            if let Some(members) = ready.first_members.take() {
                let votes = members.voters.contains(&id) || members.voters_outgoing.contains(&id);
                let is_new = !self.founders.contains(&id)
                    && self.first_changes.get(&id) != Some(&RemoveNode);
                assert!(!(votes && is_new), "new peer {id} is handed {members:?}");
                let is_wrong = *members != App::with_voters(self.founders.clone()).members;
                assert!(!is_wrong || self.loading.misstates_first_members(), "wrong {members:?}");
                self.has_wrong_first_members |= is_wrong;
                node.store_mut().set_first_members(*members);
            }
            persist(node.store_mut(), &ready);
            ready.snapshot.iter().for_each(|snapshot| *app = App::of(snapshot));
            if ready.must_sync {
                *flushed = node.store().initial_state()?.hard_state;
            }
            self.network.send_all(ready.messages.drain(..));
            for entry in &ready.committed_entries {
                if let Some(change) = conf_change_of(entry)? {
                    for step in &change.changes {
                        self.first_changes.entry(step.node_id).or_insert(step.change_type());
                    }
                    let members = node.apply_conf_change(&change)?;
                    match self.loading {
                        Loading::Manual => node.store_mut().set_members(entry.index, members),
                        Loading::Calls(_) => node.store_mut().set_conf_state(members),
                    }
                }
                app.apply(entry);
                app.members = node.store().initial_state()?.conf_state;
                let first = self.history.entry(app.index).or_insert_with(|| app.clone());
                assert_eq!((first.term, &first.data), (app.term, &app.data), "histories differ");
            }
            node.advance(ready)?;
        }
        if node.raft().role() == StateRole::Leader {
            assert_eq!(*self.leaders.entry(node.raft().term()).or_insert(id), id, "two leaders");
        }
        self.create_awaited_snapshot(id)
    }

    fn create_awaited_snapshot(&mut self, id: u64) -> Result<()> {
        let Peer { node, app, .. } = self.peers.get_mut(&id).unwrap();
        for (waiting, index) in Vec::from_iter(node.awaited_snapshots()) {
            let is_added_again = self.founders.contains(&waiting)
                && self.added.contains(&waiting)
                && self.first_changes.get(&waiting) != Some(&RemoveNode);
            assert!(self.loading != Loading::Manual || is_added_again, "peer {waiting} waits");
            let latest = App::of(&node.store().snapshot()?).index;
            if !node.is_replaying() && (latest + 1..=app.index).contains(&index) {
                let members = Some(app.members.clone());
                node.store_mut().create_snapshot(app.index, members, app.data.clone())?;
            }
        }
        Ok(())
    }

    /// Lets a tick pass, and delivers at most this many `messages`.
    fn tick(&mut self, messages: u64) -> Result<()> {
        self.peers.values_mut().try_for_each(|peer| peer.node.tick())?;
        (1..=PEERS).try_for_each(|id| self.drive(id))?;
        for _ in 0..messages {
            let Some(message @ Message { from, to, .. }) = self.network.take_oldest() else {
                break;
            };
            if let Some(peer) = self.peers.get_mut(&to).filter(|_| self.network.carries(from, to)) {
                drop(peer.node.step(message));
                self.drive(to)?;
            }
        }
        Ok(())
    }

    fn leading(&mut self) -> impl Iterator<Item = &mut RawNode<MemStorage>> {
        let nodes = self.peers.values_mut().map(|peer| &mut peer.node);
        nodes.filter(|node| node.raft().role() == StateRole::Leader)
    }

    fn change_members(&mut self) {
        let mut change = ConfChangeV2::default();
        for _ in 0..self.rng.pick(&[1, 1, 1, 2]).unwrap() {
            let kind = self.rng.pick(&[AddNode, AddNode, AddLearnerNode, RemoveNode]).unwrap();
            let node_id = 1 + self.rng.below(PEERS);
            change.changes.push(ConfChangeSingle { change_type: kind.into(), node_id });
        }
        if self.leading().any(|node| node.propose_conf_change(change.clone()).is_ok()) {
            let additions = change.changes.iter().filter(|step| step.change_type() == AddNode);
            self.added.extend(additions.map(|step| step.node_id));
        }
    }

    fn event(&mut self) -> Result<()> {
        let id = 1 + self.rng.below(PEERS);
        match self.rng.below(16) {
            0 => self.start(id)?,
            1..4 if self.peers.contains_key(&id) => self.start(id)?,
            4 => self.network.disconnect(&[id]),
            5..8 => self.network.heal(),
            8..12 => self.change_members(),
            _ => self.leading().for_each(|node| drop(node.propose("command"))),
        }
        let messages = self.rng.below(40);
        self.tick(messages)
    }

    /// The manual's remedy for a leader that has no committed entry to take a snapshot of.
    fn supply_first_members(&mut self) -> Result<()> {
        let Some(leader) = self.leading().find(|node| node.raft().log().committed() == 0) else {
            return Ok(());
        };
        let (leader, waiting) = (leader.raft().id(), Vec::from_iter(leader.awaited_snapshots()));
        for (id, _) in waiting {
            let members = App::with_voters(self.founders.clone()).members;
            self.peers.get_mut(&id).unwrap().node.store_mut().set_first_members(members);
            self.start(id)?;
        }
        self.start(leader)
    }

    fn is_documented(&self, error: &Error) -> bool {
        let replays = self.peers.values().any(|peer| peer.node.is_replaying());
        let needs_index =
            matches!(error, Error::ConfChange(NoVoters) | Error::MembersIndexUnknown(_));
        needs_index && replays && self.loading != Loading::Manual
            || self.has_wrong_first_members && matches!(error, Error::ConfChange(_))
    }

    /// After the faults, all members must apply a new entry.
    fn play(&mut self) -> Result<()> {
        (1..=self.founders.len() as u64 / 2 + 1).try_for_each(|id| self.start(id))?;
        (0..EVENTS).try_for_each(|_| self.event())?;
        self.network.heal();
        (1..=PEERS).try_for_each(|id| self.start(id))?;
        let last = self.peers.values().map(|peer| peer.node.raft().log().last_index()).max();
        for tick in 0..TICKS_TO_RECOVER {
            if tick == TICKS_TO_RECOVER / 2 {
                self.supply_first_members()?;
            }
            self.leading().for_each(|node| drop(node.propose("command")));
            self.tick(1_000)?;
            let have_applied = |members: &ConfState| {
                all_members(members).iter().all(|id| Some(self.peers[id].app.index) > last)
            };
            if self.history.last_key_value().is_some_and(|(_, app)| have_applied(&app.members)) {
                return Ok(());
            }
        }
        let states = self.peers.values().map(|Peer { node, .. }| {
            let entries = node.store().all_entries().iter();
            let changes = entries.filter_map(|it| Some((it.index, conf_change_of(it).ok()??)));
            let Status { id, hard_state, soft_state, applied, configuration, .. } = node.status();
            let (changes, awaited) =
                (Vec::from_iter(changes), Vec::from_iter(node.awaited_snapshots()));
            format!(
                "\n{id}: {soft_state:?}, {hard_state:?}, applied {applied}, {configuration}, \
                 awaits {awaited:?}, {changes:?}"
            )
        });
        panic!("no progress: {}", String::from_iter(states));
    }
}

/// The ways of loading take turns, so the number of a cluster also names its own.
fn check_reloads(first: u64, count: u64) {
    let fails = |&seed: &u64| {
        let loading = LOADINGS[usize::try_from(seed).unwrap() % LOADINGS.len()];
        let run = || {
            let mut run = Run::new(seed, loading);
            if let Err(error) = run.play() {
                assert!(run.is_documented(&error), "{error}");
            }
        };
        catch_unwind(run).inspect_err(|_| println!("in cluster {seed}, {loading:?}")).is_err()
    };
    let failed = Vec::from_iter((first..first + count).filter(fails));
    assert!(failed.is_empty(), "FUZZ_CLUSTERS=1 FUZZ_FIRST=… repeats one of {failed:?}");
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn clusters_with_every_order_of_loading_agree_and_commit_again() {
    check_reloads(setting("FUZZ_FIRST", 0), setting("FUZZ_CLUSTERS", super::CLUSTERS));
}

#[test]
fn a_few_reloaded_clusters_agree_and_commit_again() {
    check_reloads(0, 140);
}
