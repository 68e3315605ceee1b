//! A storage in memory, for tests and for applications that write to disk themselves.

use alloc::boxed::Box;
use alloc::vec::Vec;

use bytes::Bytes;

use super::members::{changes_of, in_snapshot, log_explains, may_contain, members_at};
use super::{RaftState, Storage, count_within};
use crate::EntryId;
use crate::error::StorageError;
use crate::proto::eraftpb::{ConfState, Entry, HardState, Snapshot, SnapshotMetadata};

/// A log, a hard state and a snapshot in memory (TinyKV's `MemoryStorage`).
#[derive(Clone, Debug, Default, PartialEq)]
pub struct MemStorage {
    hard_state: HardState,
    /// Until the first snapshot is created, a placeholder with index 0, no data and the first
    /// members.
    snapshot: Snapshot,
    /// The last entry that was removed from the log.
    truncated: EntryId,
    entries: Vec<Entry>,
    /// `None` while all known members are in the snapshot. This is true for most peers.
    members: Option<Box<Members>>,
}

/// Members that are not in the snapshot.
#[derive(Clone, Debug, Default, PartialEq)]
struct Members {
    /// The members that were stored last.
    stored: ConfState,
    /// They contain no change after this index.
    stored_up_to: u64,
    /// True if they contain all changes up to it, because the application has named the index.
    is_indexed: bool,
    /// The members at the last entry that was removed from the log.
    truncated: ConfState,
    /// True if `truncated` are only the oldest known members, and may contain changes of the log.
    lacks_first: bool,
}

impl MemStorage {
    /// Creates an empty storage: term 0, no members, and a log that starts at index 1.
    pub fn new() -> Self {
        Self::default()
    }

    /// Creates an empty storage with the first voters of a new cluster. A peer that
    /// [joins](crate::RawNode::join) later begins with [`new`](Self::new).
    pub fn with_voters(voters: impl Into<Vec<u64>>) -> Self {
        let mut storage = Self::new();
        storage.set_conf_state(ConfState { voters: voters.into(), ..ConfState::default() });
        storage
    }

    /// Replaces the term, the vote and the commit index.
    pub fn set_hard_state(&mut self, hard_state: HardState) {
        self.hard_state = hard_state;
    }

    /// Stores the result of [`apply_conf_change`](crate::RawNode::apply_conf_change) for the entry
    /// at `index`. Does nothing if the stored members have a higher index, as in a replay.
    pub fn set_members(&mut self, index: u64, stored: ConfState) {
        if index < self.members_index().unwrap_or(0).max(self.snapshot_index()) {
            return;
        }
        if index == 0 {
            self.start_with(stored.clone());
        }
        let old = self.members();
        // A replay behind members from `set_conf_state` may return members with later changes.
        let (is_indexed, stored_up_to) = (index >= old.stored_up_to, index.max(old.stored_up_to));
        self.keep_members(Members { stored, stored_up_to, is_indexed, ..old });
    }

    /// Replaces the members without naming their index. Call it with the first members before the
    /// peer starts for the first time. After a change, prefer [`set_members`](Self::set_members).
    ///
    /// Members that are set before the first entry count as the first ones. To load a storage from
    /// a disk, follow "Loading a `MemStorage`" in `docs/library.md`: the snapshot or else
    /// [`set_first_members`](Self::set_first_members), the entries, the hard state, and then
    /// `set_members`.
    pub fn set_conf_state(&mut self, conf_state: ConfState) {
        if self.last() == 0 {
            // The peer has not started yet, so these are the first members.
            return self.start_with(conf_state);
        }
        let mut members = self.members();
        (members.stored, members.stored_up_to, members.is_indexed) =
            (conf_state, self.last(), false);
        let Members { truncated: before, stored, .. } = &members;
        let changes = changes_of(&self.entries);
        let has_refused = || !before.voters.is_empty() && log_explains(before, &changes, stored);
        if self.members_at(self.last(), &members).is_none() && !has_refused() {
            members.lacks_first = changes.iter().any(|change| may_contain(stored, change));
            members.truncated = members.stored.clone();
            if self.snapshot_index() == 0 {
                let first_members = (!members.lacks_first).then(|| members.stored.clone());
                self.snapshot.metadata.get_or_insert_default().conf_state = first_members;
            }
        }
        self.keep_members(members);
    }

    /// Stores [`Ready::first_members`](crate::Ready::first_members), unless the storage already
    /// contains members.
    pub fn set_first_members(&mut self, conf_state: ConfState) {
        if self.members().stored == ConfState::default() {
            self.start_with(conf_state);
        }
    }

    fn start_with(&mut self, first_members: ConfState) {
        if self.snapshot_index() > 0 {
            return self.set_conf_state(first_members);
        }
        self.snapshot.metadata.get_or_insert_default().conf_state = Some(first_members);
        self.members = None;
    }

    fn snapshot_members(&self) -> Option<&ConfState> {
        self.snapshot.metadata.as_ref()?.conf_state.as_ref()
    }

    fn members(&self) -> Members {
        self.members.as_deref().cloned().unwrap_or_else(|| {
            let stored = self.snapshot_members().cloned().unwrap_or_default();
            Members { truncated: stored.clone(), stored, ..Members::default() }
        })
    }

    fn keep_members(&mut self, members: Members) {
        let known = !members.is_indexed
            && !members.lacks_first
            && self.snapshot_members() == Some(&members.stored)
            && members.truncated == members.stored
            && members.stored_up_to <= self.snapshot_index();
        self.members = (!known).then(|| Box::new(members));
    }

    /// Returns the members at `index`, or `None` if the changes in the log do not lead to the
    /// members that were stored last.
    fn members_at(&self, index: u64, members: &Members) -> Option<ConfState> {
        if members.is_indexed && members.stored_up_to <= index {
            return Some(members.stored.clone());
        }
        members_at(index, &members.truncated, &self.entries, &members.stored)
    }

    /// The last entry that was removed from the log.
    pub fn truncated(&self) -> EntryId {
        self.truncated
    }

    /// All entries in the log.
    pub fn all_entries(&self) -> &[Entry] {
        &self.entries
    }

    fn first(&self) -> u64 {
        self.truncated.index + 1
    }

    fn last(&self) -> u64 {
        self.truncated.index + self.entries.len() as u64
    }

    fn snapshot_index(&self) -> u64 {
        self.snapshot.metadata.as_ref().map_or(0, |metadata| metadata.index)
    }

    /// The position of `index` in `entries`.
    fn position(&self, index: u64) -> Result<usize, StorageError> {
        let offset = index.checked_sub(self.first()).ok_or(StorageError::Compacted)?;
        match usize::try_from(offset) {
            Ok(position) if position < self.entries.len() => Ok(position),
            _ => Err(StorageError::Unavailable),
        }
    }

    /// Replaces the whole log by a snapshot. The storage also accepts the snapshot that it already
    /// has, because the peer may have requested that snapshot, or may be repeating a write. It then
    /// keeps the entries after the snapshot, which the peer may have acknowledged since.
    ///
    /// # Errors
    /// Returns [`StorageError::SnapshotOutOfDate`] if the storage already has a newer snapshot, or
    /// a different one with the same index. Nothing changes.
    pub fn apply_snapshot(&mut self, snapshot: Snapshot) -> Result<(), StorageError> {
        let (own, included) =
            (EntryId::of_snapshot(&self.snapshot), EntryId::of_snapshot(&snapshot));
        let same = own == included && own.index > 0;
        if own.index >= included.index && !same {
            return Err(StorageError::SnapshotOutOfDate);
        }
        let keeps = same && self.truncated.index <= included.index;
        self.entries.retain(|entry| keeps && entry.index > included.index);
        self.truncated = included;
        self.members = None;
        self.snapshot = snapshot;
        Ok(())
    }

    /// Creates a snapshot at `index` with the state `data`. Without `conf_state` it contains the
    /// members that the log had at `index`. An application that refuses membership changes must
    /// pass `conf_state`, because the log does not show a refusal. The log stays the same.
    ///
    /// # Errors
    /// - [`StorageError::SnapshotOutOfDate`] if the current snapshot is not older
    /// - [`StorageError::Unavailable`] after the last index
    pub fn create_snapshot(
        &mut self,
        index: u64,
        conf_state: Option<ConfState>,
        data: impl Into<Bytes>,
    ) -> Result<&Snapshot, StorageError> {
        if index <= self.snapshot_index() {
            return Err(StorageError::SnapshotOutOfDate);
        }
        let term = self.term(index)?;
        let mut members = self.members();
        let included = match conf_state {
            Some(given) => {
                self.note_members(&mut members, index, &given);
                given
            }
            None => self.members_at(index, &members).unwrap_or_else(|| members.stored.clone()),
        };
        let metadata = Some(SnapshotMetadata { conf_state: Some(included), index, term });
        self.snapshot = Snapshot { metadata, data: data.into() };
        self.keep_members(members);
        Ok(&self.snapshot)
    }

    /// Records `given`, the members of a new snapshot at `index`, as the stored members. Some
    /// applications store members only in snapshots. The members from `set_conf_state` stay if they
    /// are newer, that is, if the changes after `index` lead from `given` to them.
    fn note_members(&self, known: &mut Members, index: u64, given: &ConfState) {
        let rest = &self.entries[self.entries.partition_point(|entry| entry.index <= index)..];
        let newer = known.stored_up_to > index
            && (known.is_indexed || members_at(index, given, rest, &known.stored).is_some());
        if !newer {
            known.stored_up_to = known.stored_up_to.max(index);
            known.stored = given.clone();
        }
    }

    /// Removes all entries up to `index` from the log. The application must have a snapshot or must
    /// not need these entries.
    ///
    /// # Errors
    /// - [`StorageError::Compacted`] if the entries are already removed
    /// - [`StorageError::Unavailable`] after the last index
    pub fn compact(&mut self, index: u64) -> Result<(), StorageError> {
        let position = self.position(index)?;
        let mut members = self.members();
        members.truncated =
            self.members_at(index, &members).unwrap_or_else(|| members.stored.clone());
        self.keep_members(members);
        self.truncated = EntryId::new(self.entries[position].term, index);
        self.entries.drain(..=position);
        Ok(())
    }

    /// Appends entries and replaces all entries from their first index on. Entries that are already
    /// compacted are skipped.
    ///
    /// # Errors
    /// Returns [`StorageError::Gap`] if there would be a gap in the log. Nothing changes.
    pub fn append(&mut self, entries: &[Entry]) -> Result<(), StorageError> {
        let skip = self.make_room(entries)?;
        self.entries.extend_from_slice(&entries[skip..]);
        Ok(())
    }

    /// Like [`append`](Self::append), without copying. Afterwards `entries` is empty and keeps its
    /// memory.
    ///
    /// # Errors
    /// See [`append`](Self::append). After an error `entries` is unchanged.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub fn append_from(&mut self, entries: &mut Vec<Entry>) -> Result<(), StorageError> {
        if entries.is_empty() {
            return Ok(());
        }
        let skip = self.make_room(entries)?;
        if skip > 0 {
            entries.drain(..skip);
        }
        self.entries.append(entries);
        Ok(())
    }

    /// Removes the entries that `entries` replace. Returns how many of the new entries are already
    /// compacted.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    fn make_room(&mut self, entries: &[Entry]) -> Result<usize, StorageError> {
        let continues = entries.first().is_none_or(|entry| entry.index == self.last() + 1);
        if continues { Ok(0) } else { self.remove_overlap(entries) }
    }

    #[cold]
    fn remove_overlap(&mut self, entries: &[Entry]) -> Result<usize, StorageError> {
        let skip = entries.partition_point(|entry| entry.index < self.first());
        let Some(first_new) = entries.get(skip).map(|entry| entry.index) else {
            return Ok(entries.len());
        };
        if first_new > self.last() + 1 {
            return Err(StorageError::Gap { last: self.last(), first: first_new });
        }
        let keep = self.position(first_new).unwrap_or(self.entries.len());
        self.entries.truncate(keep);
        Ok(skip)
    }
}

impl Storage for MemStorage {
    fn initial_state(&self) -> Result<RaftState, StorageError> {
        let stored = match &self.members {
            Some(members) => Some(&members.stored),
            None => self.snapshot_members(),
        };
        Ok(RaftState {
            hard_state: self.hard_state,
            conf_state: stored.cloned().unwrap_or_default(),
        })
    }

    fn entries(&self, low: u64, high: u64, max_size: u64) -> Result<Vec<Entry>, StorageError> {
        if low >= high {
            return if low < self.first() { Err(StorageError::Compacted) } else { Ok(Vec::new()) };
        }
        let (from, to) = (self.position(low)?, self.position(high - 1)?);
        let range = &self.entries[from..=to];
        Ok(range[..count_within(range, max_size)].to_vec())
    }

    fn term(&self, index: u64) -> Result<u64, StorageError> {
        if index == self.truncated.index {
            return Ok(self.truncated.term);
        }
        Ok(self.entries[self.position(index)?].term)
    }

    fn first_index(&self) -> Result<u64, StorageError> {
        Ok(self.first())
    }

    fn last_index(&self) -> Result<u64, StorageError> {
        Ok(self.last())
    }

    fn snapshot(&self) -> Result<Snapshot, StorageError> {
        Ok(self.snapshot.clone())
    }

    fn members_index(&self) -> Option<u64> {
        self.members.as_ref().filter(|members| members.is_indexed).map(|it| it.stored_up_to)
    }

    fn earlier_members(&self, index: u64) -> Option<(u64, ConfState)> {
        in_snapshot(self, index).or_else(|| {
            let (at, Members { truncated, lacks_first, .. }) =
                (self.truncated.index, self.members());
            (at > 0 || !lacks_first).then_some((at, truncated))
        })
    }
}
