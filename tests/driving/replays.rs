//! Random histories of membership changes, replayed behind the stored members. The oracle is the
//! list of members that the first application of the log gave. `REPLAY_SEEDS=100000` runs more.
//!
//! A log may begin with changes that do not state the members, as those of version 0.7.0.

use std::cell::Cell;

use raft_core::confchange::{Changer, restore};
use raft_core::eraftpb::ConfChangeType::{AddLearnerNode, AddNode, RemoveNode};
use raft_core::eraftpb::{
    ConfChangeV2, ConfState, Entry, HardState, Message, MessageType, Snapshot, SnapshotMetadata,
    StatedMembers,
};
use raft_core::prost::Message as _;
use raft_core::{
    Config, Error, MemStorage, ProgressTracker, RaftState, RawNode, Result, StateRole, Storage,
    StorageError, conf_change_of,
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
    /// A snapshot with the members that a replay has returned.
    from_replay: Option<Snapshot>,
    entries_read: Cell<usize>,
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
        let snapshot = self.log.snapshot().ok().filter(|_| self.driver.has_snapshot);
        self.from_replay.clone().or(snapshot).ok_or(StorageError::SnapshotTemporarilyUnavailable)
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
    /// The changes up to this index do not state the members.
    old_up_to: u64,
}

impl History {
    fn new(voters: u64) -> Self {
        let first = ConfState { voters: (1..=voters).collect(), ..ConfState::default() };
        Self { entries: Vec::new(), refused: Vec::new(), members: vec![first], old_up_to: u64::MAX }
    }

    fn random(rng: &mut Rng) -> Self {
        let mut history = Self::new(rng.between(1, 3));
        history.old_up_to = rng.pick(&[0, 0, 4, u64::MAX]).unwrap();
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
            let mut entry = Entry::from(change);
            if self.last() >= self.old_up_to {
                let members = Some(self.at(self.last()).encode_to_vec().into());
                entry.data =
                    [&entry.data, &*StatedMembers { members }.encode_to_vec()].concat().into();
            }
            self.push(entry, if refused { before } else { after }.conf_state());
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
        let (log, entries_read) = (MemStorage::new(), Cell::new(0));
        let mut disk = Disk { log, driver, from_replay: None, entries_read };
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

fn restart(disk: Disk, applied: u64, batch_size: u64) -> Result<RawNode<Disk>> {
    let config = Config { applied, max_committed_size_per_ready: batch_size, ..Config::new(1) };
    RawNode::restart(&config, disk)
}

fn from_peer_2(kind: MessageType) -> Message {
    Message { msg_type: kind.into(), from: 2, to: 1, term: 1, ..Message::default() }
}

/// Returns the name of the first property that the replay of this seed breaks.
fn broken_property(
    rng: &mut Rng,
    history: &History,
    driver: Driver,
) -> Result<Option<&'static str>> {
    let (last, batch_size) = (history.last(), rng.below(2));
    let mut stored = if rng.coin() { last } else { rng.below(last + 1) };
    let mut applied = if rng.coin() { 0 } else { rng.below(stored + 1) };
    let skipped = |stored| if driver.skips { stored } else { 0 };
    let mut disk = history.disk(driver, stored, last - rng.below(2));
    if rng.chance(300) {
        let (mut node, end) = (restart(disk, applied, batch_size)?, applied.max(rng.below(last)));
        history.replay(&mut node, skipped(stored), end)?;
        (disk, stored) = (node.store().clone(), stored.max(end));
        applied = if rng.coin() { end } else { applied };
    }
    let mut node = restart(disk, applied, batch_size)?;
    let mut results = history.replay(&mut node, skipped(stored), last)?;
    // The peer may campaign now, before it knows whether the last change is committed.
    let early = node.raft().tracker().conf_state();
    node.step(Message { commit: last, ..from_peer_2(MessageType::MsgHeartbeat) })?;
    results.extend(history.replay(&mut node, skipped(stored), last)?);
    let is_known = applied >= history.old_up_to.min(stored)
        || driver.has_snapshot && !driver.skips && history.refused.is_empty();
    let is_exact = results.iter().all(|(index, members)| members == history.at(*index));
    let properties = [
        ("members at the end", node.raft().tracker().conf_state() == *history.at(last)),
        ("stored members", node.store().initial_state()?.conf_state == *history.at(last)),
        ("voters of a campaign", [last - 1, last].iter().any(|at| early == *history.at(*at))),
        ("results on the way", is_exact || !is_known),
    ];
    Ok(properties.iter().find(|(_, holds)| !holds).map(|(name, _)| *name))
}

fn check_replays(seeds: u64) {
    let mut failures = std::collections::BTreeMap::<_, Vec<u64>>::new();
    for (seed, bits) in (0..seeds).flat_map(|seed| (0..8).map(move |bits| (seed, bits))) {
        let [names_index, has_snapshot, skips] = [1, 2, 4].map(|bit| bits & bit != 0);
        let (driver, rng) = (Driver { names_index, has_snapshot, skips }, &mut Rng::new(seed));
        let history = History::random(rng);
        // `Storage::members_index` states this limit.
        let may_need_index = history.old_up_to > 0 && !names_index;
        match broken_property(rng, &history, driver) {
            Ok(None) => {}
            Err(Error::MembersIndexUnknown(_) | Error::ConfChange(_)) if may_need_index => {}
            failure => failures.entry(format!("{driver:?}: {failure:?}")).or_default().push(seed),
        }
    }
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
    check_replays(100);
}

/// Takes a snapshot at `end` in a replay, applies the whole log, and restarts from that snapshot.
fn members_after_a_snapshot_in_a_replay(
    history: &History,
    stored: u64,
    end: u64,
) -> Result<ConfState> {
    let (driver, last) = (Driver { names_index: true, ..BARE }, history.last());
    let mut node = restart(history.disk(driver, stored, last), 0, 0)?;
    let conf_state = history.replay(&mut node, 0, end)?.pop().map(|(_, members)| members);
    let metadata = Some(SnapshotMetadata { conf_state, index: end, term: 1 });
    let from_replay = Some(Snapshot { metadata, ..Snapshot::default() });
    let mut disk = Disk { from_replay, ..node.store().clone() };
    for _ in 0..2 {
        node = restart(disk, end, 0)?;
        history.replay(&mut node, 0, last)?;
        disk = node.store().clone();
    }
    Ok(node.raft().tracker().conf_state())
}

#[test]
fn a_snapshot_from_a_replay_of_old_changes_survives_later_changes() {
    // In seed 652 the wrong members lead to the stored ones, unless a change is refused.
    for seed in (0..100).chain([652]) {
        let history = History::random(&mut Rng::new(seed));
        let last = history.last();
        for (stored, end) in (1..=last).flat_map(|stored| (1..stored).map(move |end| (stored, end)))
        {
            let members = members_after_a_snapshot_in_a_replay(&history, stored, end);
            assert_eq!(members.as_ref(), Ok(history.at(last)), "seed {seed}, {stored}, {end}");
        }
    }
}

#[test]
fn a_replay_of_old_changes_with_two_possible_results_needs_the_index() {
    let mut history = History::new(3);
    for change in [joint(AddNode, 4), leave_joint(), joint(AddNode, 4)] {
        history.propose(change, false);
    }
    let last_result = |driver| {
        let mut disk = history.disk(driver, 1, 3);
        disk.log.compact(1).unwrap();
        history.replay(&mut restart(disk, 1, 0)?, 0, 3).map(|mut results| results.pop().unwrap().1)
    };
    assert_eq!(last_result(BARE), Err(Error::MembersIndexUnknown(2)));
    assert_eq!(last_result(Driver { names_index: true, ..BARE }).as_ref(), Ok(history.at(3)));
}

#[test]
fn a_start_reads_the_log_up_to_its_next_change_and_campaigns_do_not_read_it_again() {
    let mut history = History { old_up_to: 0, ..History::new(3) };
    for index in 1..=5_000 {
        history.push(Entry::default(), history.at(history.last()).clone());
        if index == 1_000 {
            history.propose(simple(AddLearnerNode, 4), false);
        }
    }
    let mut node = restart(history.disk(BARE, 0, history.last()), 0, 0).unwrap();
    node.step(from_peer_2(MessageType::MsgRequestVote)).unwrap();
    assert_eq!(node.store().entries_read.take(), 1_024);
    node.tick_many(200).unwrap();
    assert_eq!((node.store().entries_read.get(), node.raft().role()), (0, StateRole::Follower));
}

#[test]
fn a_start_with_the_members_of_the_applied_index_reads_no_committed_entry() {
    let mut history = History { old_up_to: 0, ..History::new(3) };
    for _ in 1..=100 {
        history.push(Entry::default(), history.at(0).clone());
    }
    let disk = history.disk(Driver { names_index: true, ..BARE }, 10, 100);
    assert_eq!(restart(disk, 10, 0).unwrap().store().entries_read.get(), 0);
}
