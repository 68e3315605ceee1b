//! A storage that shares no code with `MemStorage`, in several designs and with mistakes on demand.

use std::cell::Cell;
use std::collections::BTreeMap;

use raft_core::bytes::Bytes;
use raft_core::eraftpb::{ConfState, Entry, HardState, Snapshot, SnapshotMetadata};
use raft_core::prost::Message;
use raft_core::storage_kit::Fixture;
use raft_core::{EntryId, RaftState, Ready, Storage, StorageError};

use self::Mistake::*;

type Result<T> = std::result::Result<T, StorageError>;

#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Mistake {
    FirstIndexIsZero,
    VoteIsSavedOnlyWithNewTerm,
    RangeIncludesItsEnd,
    RangeIsCutToTheLog,
    MissingTermIsZero,
    MaxSizeIsIgnored,
    MaxSizeLeavesNothing,
    MaxSizeCountsOnlyData,
    ContextIsNotSaved,
    EntryTypeIsNotSaved,
    LongerTailStays,
    LongerTailStaysOnDisk,
    CommittedEntriesAreRefused,
    LearnersNextAreNotSaved,
    AutoLeaveIsNotSaved,
    MembersIndexIsNotUpdated,
    EarlierMembersAreTheLatest,
    CompactionForgetsTheTerm,
    CompactionRemovesOneMore,
    CompactedIsUnavailable,
    SnapshotHasTheCurrentTerm,
    SnapshotDataIsNotSaved,
    SnapshotIsNeverFinished,
    OutdatedSnapshotIsServed,
    SnapshotHasTheLatestMembers,
    RequestedIndexIsIgnored,
    SnapshotKeepsTheOldMembers,
    SnapshotKeepsOldLearners,
    /// Writes a file for each applied change, and loads it after the snapshot.
    LastChangeOutranksTheSnapshot,
    SnapshotKeepsConflictingTail,
    RepeatedSnapshotIsRefused,
    RepeatedSnapshotClearsTheLog,
    EmptyStorageStartsLate,
    VoteHas32Bits,
    /// Takes a membership change in the log for committed, and never removes it.
    TailWithAChangeStays,
}

#[derive(Clone, Copy, Default)]
pub(crate) struct Design {
    /// The entry before the first one of a new cluster.
    pub(crate) start: EntryId,
    /// Snapshots are created in the background, after the core has asked for one.
    pub(crate) on_demand: bool,
    /// A compaction removes only whole segments of four entries.
    pub(crate) keeps_segments: bool,
    pub(crate) atomic: bool,
    pub(crate) mistake: Option<Mistake>,
}

#[derive(Default)]
pub(crate) struct Store {
    design: Design,
    log: BTreeMap<u64, Entry>,
    /// Entries that are removed in memory, but not on the disk.
    left_on_disk: BTreeMap<u64, Entry>,
    truncated: EntryId,
    hard_state: HardState,
    saved_vote: u64,
    members: ConfState,
    result_of_last_change: Option<ConfState>,
    applied: EntryId,
    snapshot: Snapshot,
    snapshot_wanted: Cell<bool>,
}

impl Store {
    fn has(&self, mistake: Mistake) -> bool {
        self.design.mistake == Some(mistake)
    }

    fn last(&self) -> u64 {
        self.log.keys().next_back().copied().unwrap_or(self.truncated.index)
    }

    fn compacted(&self) -> StorageError {
        if self.has(CompactedIsUnavailable) {
            return StorageError::Unavailable;
        }
        StorageError::Compacted
    }

    fn take_snapshot(&mut self, data: Bytes) {
        let EntryId { mut term, index } = self.applied;
        if self.has(SnapshotHasTheCurrentTerm) {
            term = self.hard_state.term;
        }
        let metadata = SnapshotMetadata { conf_state: Some(self.members.clone()), index, term };
        self.snapshot = Snapshot { data, metadata: Some(metadata) };
    }

    fn install(&mut self, snapshot: &Snapshot) -> Result<()> {
        let id = EntryId::of_snapshot(snapshot);
        let repeated = id == EntryId::of_snapshot(&self.snapshot);
        if repeated && self.has(RepeatedSnapshotIsRefused) {
            return Err(StorageError::SnapshotOutOfDate);
        }
        let keeps_tail = self.has(SnapshotKeepsConflictingTail)
            || self.term(id.index) == Ok(id.term) && !self.has(RepeatedSnapshotClearsTheLog);
        self.log.retain(|&index, _| keeps_tail && index > id.index);
        let metadata = snapshot.metadata.clone().unwrap_or_default();
        let mut members = metadata.conf_state.unwrap_or_default();
        if self.has(SnapshotKeepsOldLearners) {
            members.learners.append(&mut self.members.learners);
        }
        if !self.has(SnapshotKeepsTheOldMembers) {
            self.members = members;
        }
        (self.truncated, self.applied, self.snapshot) = (id, id, snapshot.clone());
        Ok(())
    }

    fn append(&mut self, entries: &[Entry]) -> Result<()> {
        let Some(first) = entries.first().map(|entry| entry.index) else { return Ok(()) };
        if self.has(CommittedEntriesAreRefused) && first <= self.hard_state.commit {
            return Err(StorageError::Corrupt("overwrites a committed entry"));
        }
        let mut tail = self.log.split_off(&first);
        let has_change = tail.values().any(|entry| entry.entry_type != 0);
        if self.has(LongerTailStays) || has_change && self.has(TailWithAChangeStays) {
            self.log.append(&mut tail);
        } else if self.has(LongerTailStaysOnDisk) {
            self.left_on_disk.append(&mut tail);
        }
        for entry in entries {
            self.left_on_disk.remove(&entry.index);
            self.log.insert(entry.index, entry.clone());
        }
        Ok(())
    }
}

impl Storage for Store {
    fn initial_state(&self) -> Result<RaftState> {
        Ok(RaftState { hard_state: self.hard_state, conf_state: self.members.clone() })
    }

    fn entries(&self, low: u64, high: u64, max_size: u64) -> Result<Vec<Entry>> {
        if low <= self.truncated.index {
            return Err(self.compacted());
        }
        if high > self.last() + 1 && !self.has(RangeIsCutToTheLog) {
            return Err(StorageError::Unavailable);
        }
        let high = high + u64::from(self.has(RangeIncludesItsEnd));
        let (mut entries, mut size) = (Vec::new(), 0);
        for (_, entry) in self.log.range(low..high) {
            let only_data = self.has(MaxSizeCountsOnlyData);
            size += if only_data { entry.data.len() } else { entry.encoded_len() } as u64;
            let required = entries.is_empty() && !self.has(MaxSizeLeavesNothing);
            if size > max_size && !required && !self.has(MaxSizeIsIgnored) {
                break;
            }
            entries.push(entry.clone());
        }
        Ok(entries)
    }

    fn term(&self, index: u64) -> Result<u64> {
        match self.log.get(&index) {
            Some(entry) => Ok(entry.term),
            None if index == self.truncated.index => Ok(self.truncated.term),
            None if self.has(MissingTermIsZero) => Ok(0),
            None if index < self.truncated.index => Err(self.compacted()),
            None => Err(StorageError::Unavailable),
        }
    }

    fn first_index(&self) -> Result<u64> {
        let zero = self.log.is_empty() && self.has(FirstIndexIsZero);
        Ok(if zero { 0 } else { self.truncated.index + 1 })
    }

    fn last_index(&self) -> Result<u64> {
        Ok(self.last())
    }

    fn snapshot(&self) -> Result<Snapshot> {
        let oldest = if self.has(OutdatedSnapshotIsServed) { 0 } else { self.truncated.index };
        self.snapshot_from(oldest)
    }

    fn members_index(&self) -> Option<u64> {
        Some(if self.has(MembersIndexIsNotUpdated) { 0 } else { self.applied.index })
    }

    fn earlier_members(&self, index: u64) -> Option<(u64, ConfState)> {
        let is_known = index == self.applied.index || self.has(EarlierMembersAreTheLatest);
        is_known.then(|| (index, self.members.clone()))
    }

    fn snapshot_reaching(&self, index: u64, _to: u64) -> Result<Snapshot> {
        if self.has(RequestedIndexIsIgnored) {
            return self.snapshot();
        }
        self.snapshot_from(index.max(self.truncated.index))
    }
}

impl Store {
    fn snapshot_from(&self, index: u64) -> Result<Snapshot> {
        if EntryId::of_snapshot(&self.snapshot).index < index {
            self.snapshot_wanted.set(self.design.on_demand);
            return Err(StorageError::SnapshotTemporarilyUnavailable);
        }
        let mut snapshot = self.snapshot.clone();
        if self.has(SnapshotHasTheLatestMembers) {
            snapshot.metadata.get_or_insert_default().conf_state = Some(self.members.clone());
        }
        Ok(snapshot)
    }
}

impl Fixture for Design {
    type Storage = Store;
    type Error = StorageError;

    fn create(&mut self, members: &ConfState) -> Result<Store> {
        let mut store = Store { design: *self, members: members.clone(), ..Store::default() };
        if store.has(EmptyStorageStartsLate) {
            store.truncated = EntryId::new(5, 5);
        } else if !members.voters.is_empty() {
            store.truncated = self.start;
        }
        store.applied = store.truncated;
        if !self.on_demand {
            store.take_snapshot(Bytes::new());
        }
        Ok(store)
    }

    fn write(&mut self, store: &mut Store, ready: &Ready) -> Result<()> {
        if let Some(snapshot) = &ready.snapshot {
            store.install(snapshot)?;
        }
        store.append(&ready.entries)?;
        if let Some(hard_state) = ready.hard_state {
            if hard_state.term > store.hard_state.term || !store.has(VoteIsSavedOnlyWithNewTerm) {
                store.saved_vote = hard_state.vote;
            }
            store.hard_state = hard_state;
        }
        Ok(())
    }

    fn apply(&mut self, store: &mut Store, entry: &Entry, new: Option<&ConfState>) -> Result<()> {
        store.applied = EntryId::of(entry);
        if let Some(members) = new {
            store.members = members.clone();
            store.result_of_last_change = Some(members.clone());
        }
        Ok(())
    }

    fn create_snapshot(&mut self, store: &mut Store, _: u64, data: Bytes) -> Result<()> {
        if !self.on_demand {
            store.take_snapshot(data);
        }
        Ok(())
    }

    fn compact(&mut self, store: &mut Store, index: u64) -> Result<()> {
        let index = if self.keeps_segments { index / 4 * 4 } else { index };
        let index = index + u64::from(store.has(CompactionRemovesOneMore));
        if index > store.truncated.index {
            let term = if store.has(CompactionForgetsTheTerm) { 0 } else { store.term(index)? };
            store.truncated = EntryId::new(term, index);
            store.log = store.log.split_off(&(index + 1));
        }
        Ok(())
    }

    fn reopen(&mut self, mut store: Store) -> Result<Store> {
        store.hard_state.vote = store.saved_vote;
        store.log.append(&mut store.left_on_disk);
        match self.mistake {
            Some(ContextIsNotSaved) => store.log.values_mut().for_each(|e| e.context.clear()),
            Some(EntryTypeIsNotSaved) => store.log.values_mut().for_each(|e| e.entry_type = 0),
            Some(LearnersNextAreNotSaved) => store.members.learners_next.clear(),
            Some(AutoLeaveIsNotSaved) => store.members.auto_leave = false,
            Some(LastChangeOutranksTheSnapshot) => {
                store.members = store.result_of_last_change.clone().unwrap_or(store.members);
            }
            Some(SnapshotDataIsNotSaved) => store.snapshot.data.clear(),
            Some(VoteHas32Bits) => store.hard_state.vote &= u64::from(u32::MAX),
            _ => {}
        }
        Ok(store)
    }

    fn wait_for_snapshot(&mut self, store: &mut Store) -> Result<()> {
        if store.snapshot_wanted.take() && !store.has(SnapshotIsNeverFinished) {
            store.take_snapshot("the state machine".into());
        }
        Ok(())
    }

    fn writes_atomically(&self) -> bool {
        self.atomic
    }

    fn keeps_snapshot_data(&self) -> bool {
        !self.on_demand
    }
}
