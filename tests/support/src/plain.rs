//! A log and a snapshot as an application would write them from the documentation of `Storage`.
//! They share no code with `MemStorage`, on whose habits the core must not rely.

use std::cell::Cell;

use raft_core::eraftpb::{ConfState, Entry, Snapshot};
use raft_core::{EntryId, StorageError, limit_size};

use crate::app::App;

/// A way in which the author of a storage may depart from the simplest one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Liberty {
    /// The storage has only the required methods.
    None,
    MembersIndex,
    /// `earlier_members` knows the first members and no others. There is no snapshot at index 0.
    OwnEarlierMembers,
    /// The snapshot is the current state machine.
    SnapshotOnDemand,
    /// The first snapshot is created some time after the core has asked for one.
    SnapshotInBackground,
    /// Entries are removed only in whole segments, even after a received snapshot.
    KeepsEntries,
    /// The log of a new cluster starts after index 1.
    LateStart,
    UnsortedMembers,
    /// There is no snapshot until the application creates one.
    NoFirstSnapshot,
    /// The snapshot at index 0 has no members.
    EmptyFirstSnapshot,
}

impl Liberty {
    pub const ALL: [Self; 10] = [
        Self::None,
        Self::MembersIndex,
        Self::OwnEarlierMembers,
        Self::SnapshotOnDemand,
        Self::SnapshotInBackground,
        Self::KeepsEntries,
        Self::LateStart,
        Self::UnsortedMembers,
        Self::NoFirstSnapshot,
        Self::EmptyFirstSnapshot,
    ];
}

const SEGMENT_ENTRIES: u64 = 32;

#[derive(Clone, Debug)]
pub(crate) struct PlainLog {
    pub(crate) liberty: Liberty,
    pub(crate) truncated: EntryId,
    entries: Vec<Entry>,
    /// The latest snapshot, or the first members at index 0.
    pub(crate) saved: App,
    pub(crate) is_snapshot_wanted: Cell<bool>,
}

impl PlainLog {
    pub(crate) fn new(liberty: Liberty, saved: App) -> Self {
        let truncated = EntryId::new(saved.term, saved.index);
        Self { liberty, truncated, entries: Vec::new(), saved, is_snapshot_wanted: false.into() }
    }

    pub(crate) fn append(&mut self, entries: &[Entry]) {
        for entry in entries {
            if let Ok(position) = self.position(entry.index) {
                self.entries.truncate(position);
                self.entries.push(entry.clone());
            }
        }
    }

    pub(crate) fn install(&mut self, snapshot: App) {
        if self.term(snapshot.index) == Ok(snapshot.term) {
            self.compact(snapshot.index);
            self.save(snapshot);
        } else {
            *self = Self::new(self.liberty, snapshot);
        }
    }

    pub(crate) fn save(&mut self, app: App) {
        if app.index > self.saved.index {
            (self.saved, self.is_snapshot_wanted) = (app, false.into());
        }
    }

    pub(crate) fn compact(&mut self, mut index: u64) {
        if self.liberty == Liberty::KeepsEntries {
            index -= index % SEGMENT_ENTRIES;
        }
        if let Ok(position) = self.position(index) {
            self.truncated = EntryId::of(&self.entries[position]);
            self.entries.drain(..=position);
        }
    }

    fn position(&self, index: u64) -> Result<usize, StorageError> {
        let offset = index.checked_sub(self.truncated.index + 1).ok_or(StorageError::Compacted)?;
        Ok(usize::try_from(offset).unwrap())
    }

    pub(crate) fn last_index(&self) -> u64 {
        self.truncated.index + self.entries.len() as u64
    }

    pub(crate) fn entries(
        &self,
        low: u64,
        high: u64,
        max_size: u64,
    ) -> Result<Vec<Entry>, StorageError> {
        let range = self.position(low)?..self.position(high)?;
        let mut entries = self.entries.get(range).ok_or(StorageError::Unavailable)?.to_vec();
        limit_size(&mut entries, max_size);
        Ok(entries)
    }

    pub(crate) fn term(&self, index: u64) -> Result<u64, StorageError> {
        if index == self.truncated.index {
            return Ok(self.truncated.term);
        }
        Ok(self.entries.get(self.position(index)?).ok_or(StorageError::Unavailable)?.term)
    }

    pub(crate) fn snapshot(&self, current: &App) -> Result<Snapshot, StorageError> {
        let app = match (self.liberty, self.saved.index) {
            (Liberty::SnapshotOnDemand, saved) if current.index >= saved => current,
            (Liberty::EmptyFirstSnapshot, 0) => return Ok(Snapshot::default()),
            (
                Liberty::NoFirstSnapshot
                | Liberty::OwnEarlierMembers
                | Liberty::SnapshotInBackground,
                0,
            ) => {
                self.is_snapshot_wanted.set(self.liberty == Liberty::SnapshotInBackground);
                return Err(StorageError::SnapshotTemporarilyUnavailable);
            }
            _ => &self.saved,
        };
        Ok(App { members: self.in_own_order(app.members.clone()), ..app.clone() }.snapshot())
    }

    pub(crate) fn first_members(&self) -> Option<ConfState> {
        let App { index, members, .. } = &self.saved;
        (*index == 0 && !members.voters.is_empty()).then(|| members.clone())
    }

    pub(crate) fn in_own_order(&self, mut members: ConfState) -> ConfState {
        if self.liberty == Liberty::UnsortedMembers {
            crate::app::lists_of(&mut members).into_iter().for_each(|ids| ids.reverse());
        }
        members
    }
}
