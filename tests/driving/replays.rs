//! Random histories of membership changes, replayed behind the stored members. The oracle is the
//! list of members that the first application of the log gave. `REPLAY_SEEDS=100000` runs more.

mod edges;

use std::cell::Cell;

use raft_core::confchange::{Changer, restore};
use raft_core::eraftpb::ConfChangeType::{AddLearnerNode, AddNode, RemoveNode};
use raft_core::eraftpb::{
    ConfChangeV2, ConfState, Entry, HardState, Message, MessageType, Snapshot,
};
use raft_core::{
    ConfChangeError, Config, Error, MemStorage, ProgressTracker, RaftState, RawNode, Result,
    Storage, StorageError, conf_change_of,
};
use raft_test_support::Rng;

use super::cluster::{joint, leave_joint, simple};

#[derive(Clone, Copy, Debug)]
struct Driver {
    names_index: bool,
    has_snapshot: bool,
    /// Refuses the changes that its stored members contain.
    skips: bool,
}

/// Has only the required methods, and says nothing.
const BARE: Driver = Driver { names_index: false, has_snapshot: false, skips: false };

#[derive(Clone)]
struct Disk {
    log: MemStorage,
    driver: Driver,
    entries_read: Cell<usize>,
    snapshots_read: Cell<usize>,
}

impl Disk {
    fn store(&mut self, index: u64, members: ConfState) {
        if self.driver.names_index {
            self.log.set_members(index, members);
        } else {
            self.log.set_conf_state(members);
        }
    }
}

impl Storage for Disk {
    fn initial_state(&self) -> Result<RaftState, StorageError> {
        self.log.initial_state()
    }

    fn entries(&self, low: u64, high: u64, max_size: u64) -> Result<Vec<Entry>, StorageError> {
        let entries = self.log.entries(low, high, max_size)?;
        self.entries_read.update(|count| count + entries.len());
        Ok(entries)
    }

    fn term(&self, index: u64) -> Result<u64, StorageError> {
        self.log.term(index)
    }

    fn first_index(&self) -> Result<u64, StorageError> {
        self.log.first_index()
    }

    fn last_index(&self) -> Result<u64, StorageError> {
        self.log.last_index()
    }

    fn snapshot(&self) -> Result<Snapshot, StorageError> {
        self.snapshots_read.update(|count| count + 1);
        let snapshot = self.log.snapshot().ok().filter(|_| self.driver.has_snapshot);
        snapshot.ok_or(StorageError::SnapshotTemporarilyUnavailable)
    }

    fn members_index(&self) -> Option<u64> {
        self.log.members_index()
    }
}

struct History {
    entries: Vec<Entry>,
    refused: Vec<u64>,
    /// The members at each index, from 0 on.
    members: Vec<ConfState>,
}

impl History {
    fn new(voters: u64) -> Self {
        let first = ConfState { voters: (1..=voters).collect(), ..ConfState::default() };
        Self { entries: Vec::new(), refused: Vec::new(), members: vec![first] }
    }

    fn random(rng: &mut Rng) -> Self {
        let mut history = Self::new(rng.between(1, 3));
        history.push(Entry::default(), history.at(0).clone());
        let (length, refusals) = (rng.between(2, 10), rng.pick(&[0, 250]).unwrap());
        while history.last() < length {
            let shape = rng.below(5);
            let mut step = || {
                let kind = rng.pick(&[AddNode, AddNode, AddLearnerNode, RemoveNode]).unwrap();
                simple(kind, 1 + rng.below(5))
            };
            let change = match shape {
                0 => leave_joint(),
                1 | 2 => {
                    let changes = (0..=shape).flat_map(|_| step().changes).collect();
                    ConfChangeV2 { changes, ..joint(AddNode, 1) }
                }
                _ => step(),
            };
            history.propose(change, rng.chance(refusals));
        }
        history
    }

    /// Appends the change if a leader would.
    fn propose(&mut self, change: ConfChangeV2, refused: bool) {
        let before = restore(&ProgressTracker::new(1, 0), self.at(self.last()), 0).unwrap();
        if let Ok(after) = (Changer { tracker: &before, last_index: 0 }).change(&change) {
            self.push(change.into(), if refused { before } else { after }.conf_state());
            self.refused.extend(refused.then_some(self.last()));
        }
    }

    fn push(&mut self, entry: Entry, members: ConfState) {
        self.entries.push(Entry { term: 1, index: self.last() + 1, ..entry });
        self.members.push(members);
    }

    fn last(&self) -> u64 {
        self.entries.len() as u64
    }

    fn at(&self, index: u64) -> &ConfState {
        &self.members[usize::try_from(index).unwrap()]
    }

    /// The disk of a peer that has stored its members up to `stored`.
    fn disk(&self, driver: Driver, stored: u64, commit: u64) -> Disk {
        let mut disk = Disk {
            log: MemStorage::new(),
            driver,
            entries_read: Cell::new(0),
            snapshots_read: Cell::new(0),
        };
        disk.store(0, self.at(0).clone());
        disk.log.append(&self.entries).unwrap();
        disk.log.set_hard_state(HardState { term: 1, vote: 0, commit });
        for index in (1..=stored).filter(|index| !self.refused.contains(index)) {
            disk.store(index, self.at(index).clone());
        }
        disk
    }

    /// Applies the committed entries up to `end`. Returns the result of each change with its index.
    fn replay(
        &self,
        node: &mut RawNode<Disk>,
        skipped: u64,
        end: u64,
    ) -> Result<Vec<(u64, ConfState)>> {
        let mut results = Vec::new();
        while node.has_ready() {
            let ready = node.ready()?;
            for entry @ &Entry { index, .. } in &ready.committed_entries {
                if index > end {
                    return Ok(results);
                }
                let Some(change) = conf_change_of(entry)? else { continue };
                if index <= skipped || self.refused.contains(&index) {
                    node.refuse_conf_change();
                } else {
                    let members = node.apply_conf_change(&change)?;
                    node.store_mut().store(index, members.clone());
                    results.push((index, members));
                }
            }
            node.advance(ready)?;
        }
        Ok(results)
    }
}

fn restart(disk: Disk, applied: u64, batch_size: u64) -> RawNode<Disk> {
    let config = Config { applied, max_committed_size_per_ready: batch_size, ..Config::new(1) };
    RawNode::restart(&config, disk).unwrap()
}

fn from_peer_2(kind: MessageType) -> Message {
    Message { msg_type: kind.into(), from: 2, to: 1, term: 1, ..Message::default() }
}

/// Returns the name of the first property that the replay of this seed breaks.
fn broken_property(seed: u64, driver: Driver) -> Result<Option<&'static str>> {
    let rng = &mut Rng::new(seed);
    let history = History::random(rng);
    let (last, batch_size) = (history.last(), rng.below(2));
    let mut stored = if rng.coin() { last } else { rng.below(last + 1) };
    let mut applied = if rng.coin() { 0 } else { rng.below(stored + 1) };
    let skipped = if driver.skips { stored } else { 0 };
    let mut disk = history.disk(driver, stored, last - rng.below(2));
    // Some applications begin to name the index at this restart.
    disk.driver.names_index |= rng.chance(200);
    if rng.chance(300) {
        let (mut node, end) = (restart(disk, applied, batch_size), applied.max(rng.below(last)));
        history.replay(&mut node, skipped, end)?;
        (disk, stored) = (node.store().clone(), stored.max(end));
        applied = if rng.coin() { end } else { applied };
    }
    let mut node = restart(disk, applied, batch_size);
    let mut results = history.replay(&mut node, skipped, last)?;
    // The peer may campaign now, before it knows whether the last change is committed.
    let early = node.raft().tracker().conf_state();
    let needs_quorum_of = |index| {
        let ConfState { voters, voters_outgoing, .. } = history.at(index);
        early.voters == *voters
            && (voters_outgoing.is_empty() || early.voters_outgoing == *voters_outgoing)
    };
    node.step(Message { commit: last, ..from_peer_2(MessageType::MsgHeartbeat) })?;
    results.extend(history.replay(&mut node, skipped, last)?);
    let is_known = driver.has_snapshot
        && !driver.skips
        && applied == 0
        && (driver.names_index || history.refused.is_empty());
    let is_exact = results.iter().all(|(index, members)| members == history.at(*index));
    let properties = [
        ("members at the end", node.raft().tracker().conf_state() == *history.at(last)),
        ("stored members", node.store().initial_state()?.conf_state == *history.at(last)),
        (
            "voters of a campaign",
            needs_quorum_of(last - 1)
                || stored == last && needs_quorum_of(last)
                || early == *history.at(last),
        ),
        ("results on the way", is_exact || !is_known && applied < stored),
    ];
    Ok(properties.iter().find(|(_, holds)| !holds).map(|(name, _)| *name))
}

fn check_replays(seeds: u64) {
    let mut failures = std::collections::BTreeMap::<_, Vec<u64>>::new();
    let mut errors = 0;
    // With refusals or a second crash, the log leads to the stored members by chance.
    let rare = [6_329, 13_596, 23_888, 81_830, 146_847, 393_427, 498_234];
    for (seed, bits) in (0..seeds).chain(rare).flat_map(|seed| (0..8).map(move |bits| (seed, bits)))
    {
        let [names_index, has_snapshot, skips] = [1, 2, 4].map(|bit| bits & bit != 0);
        let driver = Driver { names_index, has_snapshot, skips };
        match broken_property(seed, driver) {
            Ok(None) => {}
            // `Storage::members_index` states this limit.
            Err(Error::ConfChange(ConfChangeError::NoVoters) | Error::MembersIndexUnknown(_))
                if !names_index =>
            {
                errors += 1;
            }
            failure => failures.entry(format!("{driver:?}: {failure:?}")).or_default().push(seed),
        }
    }
    println!("{errors} replays without an index ended with an error");
    assert!(errors <= 10 + seeds / 1_000);
    for (failure, seeds) in &failures {
        println!("{failure} for {} seeds, first for {}", seeds.len(), seeds[0]);
    }
    assert!(failures.is_empty());
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn every_replay_ends_with_the_members_of_the_first_run() {
    check_replays(std::env::var("REPLAY_SEEDS").map_or(3_000, |text| text.parse().unwrap()));
}

#[test]
fn a_few_replays_end_with_the_members_of_the_first_run() {
    check_replays(50);
}

#[test]
fn a_replay_with_two_possible_results_needs_the_index() {
    let mut history = History::new(3);
    for change in [joint(AddNode, 4), leave_joint(), joint(AddNode, 4)] {
        history.propose(change, false);
    }
    let last_result = |driver| {
        let mut disk = history.disk(driver, 1, 3);
        disk.log.compact(1).unwrap();
        history.replay(&mut restart(disk, 1, 0), 0, 3).map(|mut results| results.pop().unwrap().1)
    };
    assert_eq!(last_result(BARE), Err(Error::MembersIndexUnknown(2)));
    assert_eq!(last_result(Driver { names_index: true, ..BARE }).as_ref(), Ok(history.at(3)));
}

#[test]
fn a_driver_that_stores_older_members_and_then_skips_changes_gets_an_error() {
    let mut history = History::new(1);
    (2..=3).for_each(|id| history.propose(simple(AddNode, id), false));
    let mut node = restart(history.disk(Driver { has_snapshot: true, ..BARE }, 2, 2), 0, 0);
    history.refused.push(2);
    assert_eq!(history.replay(&mut node, 0, 2), Err(Error::MembersNotStored(2)));
    assert_eq!(node.raft().tracker().conf_state(), *history.at(2));
}

#[test]
fn a_start_and_votes_read_no_committed_entries_and_campaigns_read_them_once() {
    let mut history = History::new(3);
    for index in 1..=5_000 {
        history.push(Entry::default(), history.at(history.last()).clone());
        if index == 1_000 {
            history.propose(simple(AddLearnerNode, 4), false);
        }
    }
    let mut node = restart(history.disk(BARE, 0, history.last()), 0, 0);
    node.step(from_peer_2(MessageType::MsgRequestVote)).unwrap();
    assert_eq!(node.store().entries_read.get(), 0);
    node.tick_many(200).unwrap();
    assert_eq!((node.store().entries_read.get(), node.raft().term()), (1_024, 1));
}

#[test]
fn a_replay_from_between_two_changes_returns_the_members_of_each_index() {
    let mut history = History::new(3);
    for change in
        [simple(AddLearnerNode, 9), joint(AddNode, 4), leave_joint(), joint(RemoveNode, 2)]
    {
        history.propose(change, false);
    }
    for names_index in [false, true] {
        let driver = Driver { names_index, has_snapshot: true, ..BARE };
        let mut node = restart(history.disk(driver, 4, 4), 1, 0);
        assert!(node.is_replaying());
        let expected = (2..=4).map(|index| (index, history.at(index).clone())).collect();
        assert_eq!((history.replay(&mut node, 0, 4), node.is_replaying()), (Ok(expected), false));
    }
}

#[test]
fn a_replay_works_after_learners_have_replaced_all_voters() {
    let mut history = History::new(1);
    for (kind, id) in
        [(AddLearnerNode, 2), (AddLearnerNode, 3), (AddNode, 2), (AddNode, 3), (RemoveNode, 1)]
    {
        history.propose(simple(kind, id), false);
    }
    let results = history.replay(&mut restart(history.disk(BARE, 5, 5), 0, 0), 0, 5).unwrap();
    assert_eq!(results.last(), Some(&(5, history.at(5).clone())));
}

#[test]
fn refusing_a_change_without_effect_keeps_the_results_exact() {
    let mut history = History::new(2);
    (2..=4).for_each(|id| history.propose(simple(AddNode, id), id == 2));
    let mut node = restart(history.disk(Driver { has_snapshot: true, ..BARE }, 3, 3), 0, 0);
    assert_eq!(history.replay(&mut node, 0, 3).unwrap()[0], (2, history.at(2).clone()));
}

#[test]
fn a_snapshot_with_the_members_of_later_changes_is_an_error() {
    let mut history = History::new(1);
    (2..=4).for_each(|id| history.propose(simple(AddNode, id), id == 2));
    for (names_index, error) in [(false, Some(Error::SnapshotDuringReplay(2))), (true, None)] {
        let driver = Driver { names_index, has_snapshot: true, ..BARE };
        let mut node = restart(history.disk(driver, 3, 3), 0, 0);
        let (index, members) = history.replay(&mut node, 0, 2).unwrap().remove(0);
        node.store_mut().log.create_snapshot(index, Some(members), "").unwrap();
        assert_eq!(node.apply_conf_change(&simple(AddNode, 4)).err(), error);
    }
}

/// Takes a snapshot at a random change of a replay without an index. Returns whether its members are
/// those of the first run, and how the rest of the replay ends.
fn snapshot_in_replay(seed: u64) -> Option<(bool, Result<()>)> {
    let rng = &mut Rng::new(seed);
    let history = History::random(rng);
    let stored = rng.below(history.last() + 1);
    let (applied, at) = (rng.below(stored + 1), rng.between(1, history.last()));
    let driver = Driver { has_snapshot: true, ..BARE };
    let mut node = restart(history.disk(driver, stored, history.last()), applied, 1);
    let mut is_exact = None;
    while node.has_ready() {
        let ready = node.ready().unwrap();
        for entry in &ready.committed_entries {
            let Some(change) = conf_change_of(entry).unwrap() else { continue };
            if history.refused.contains(&entry.index) {
                node.refuse_conf_change();
                continue;
            }
            let members = match node.apply_conf_change(&change) {
                Ok(members) => members,
                Err(error) => return Some((is_exact?, Err(error))),
            };
            node.store_mut().store(entry.index, members.clone());
            if entry.index == at {
                is_exact = Some(members == *history.at(at));
                node.store_mut().log.create_snapshot(at, Some(members), "").unwrap();
            }
        }
        if let Err(error) = node.advance(ready) {
            return Some((is_exact?, Err(error)));
        }
    }
    Some((is_exact?, Ok(())))
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_snapshot_in_a_replay_has_the_right_members_or_ends_the_replay() {
    let runs: Vec<_> =
        (0..5_000).filter_map(|seed| Some((seed, snapshot_in_replay(seed)?))).collect();
    let seeds = |is_exact, is_ok| -> Vec<u64> {
        let found = runs.iter().filter(|(_, run)| (run.0, run.1.is_ok()) == (is_exact, is_ok));
        found.map(|(seed, _)| *seed).collect()
    };
    assert_eq!(seeds(false, true), [0; 0], "wrong members without an error");
    assert!(seeds(false, false).len() > 20, "too few snapshots had later members");
    assert!(seeds(true, false).len() * 100 < seeds(true, true).len(), "too many were refused");
}

#[test]
fn a_few_snapshots_in_replays_have_the_right_members_or_end_the_replay() {
    let runs: Vec<_> = (0..100).filter_map(snapshot_in_replay).collect();
    assert!(runs.iter().any(|(is_exact, _)| !is_exact), "no snapshot had later members");
    assert!(runs.iter().all(|(is_exact, result)| *is_exact || result.is_err()));
}

#[test]
fn a_storage_that_had_no_snapshot_at_the_start_may_take_one_in_the_replay() {
    let mut history = History::new(3);
    for kind in [AddNode, RemoveNode] {
        history.propose(simple(kind, 4), false);
    }
    let mut node = restart(history.disk(BARE, 0, 2), 0, 0);
    let (index, members) = history.replay(&mut node, 0, 1).unwrap().remove(0);
    node.store_mut().driver.has_snapshot = true;
    node.store_mut().log.create_snapshot(index, Some(members), "").unwrap();
    assert_eq!(node.apply_conf_change(&simple(RemoveNode, 4)).as_ref(), Ok(history.at(2)));
}

#[test]
fn an_invalid_change_casts_no_doubt_on_a_later_snapshot() {
    let mut history = History::new(1);
    let removal = simple(RemoveNode, 1);
    (0..2).for_each(|_| history.push(removal.clone().into(), history.at(0).clone()));
    let mut node = restart(history.disk(Driver { has_snapshot: true, ..BARE }, 0, 2), 0, 0);
    node.ready().unwrap();
    let no_voters = Err(Error::ConfChange(ConfChangeError::NoVoters));
    let first = node.apply_conf_change(&removal);
    node.store_mut().log.create_snapshot(1, Some(history.at(0).clone()), "").unwrap();
    assert_eq!([first, node.apply_conf_change(&removal)], [no_voters.clone(), no_voters]);
}
