//! Comparison of the answers of a storage with the model.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::failure::{Checked, Mismatch, equal, succeeds, within};
use super::model::{MODEL, Model, members_of, snapshot_data};
use crate::EntryId;
use crate::error::StorageError;
use crate::proto::eraftpb::{ConfState, Entry, Snapshot};
use crate::storage::{MemStorage, Storage, encoded_size};

/// A storage, and a `MemStorage` with the log that it must have.
pub(super) struct Comparison<'a, S> {
    storage: &'a S,
    model: &'a Model,
    expected: MemStorage,
    first: u64,
    last: u64,
}

impl<'a, S: Storage> Comparison<'a, S> {
    /// Compares the first and the last index.
    pub(super) fn new(storage: &'a S, model: &'a Model) -> Checked<Self> {
        let mut expected = model.log.clone();
        let (first, last) = (succeeds("first_index()", storage.first_index())?, model.last().index);
        let lowest = expected.truncated().index + 1;
        // A storage may drop what its snapshot contains at any time, for example when it is loaded.
        within("first_index()", lowest, model.snapshot_index + 1, first)?;
        equal("last_index()", &Ok(last), &storage.last_index())?;
        if first > lowest {
            succeeds(MODEL, expected.compact(first - 1))?;
        }
        Ok(Self { storage, model, expected, first, last })
    }

    /// Compares the hard state, the members, the whole log and all terms.
    pub(super) fn content(&self) -> Checked {
        let state = succeeds("initial_state()", self.storage.initial_state())?;
        equal("initial_state().hard_state", &self.model.hard_state, &state.hard_state)?;
        let members = self.model.members_at(self.model.applied);
        equal("initial_state().conf_state", &sorted(members), &sorted(state.conf_state))?;
        if let Some(index) = self.storage.members_index() {
            within("members_index()", self.model.members_index(), self.model.applied, index)?;
        }
        if self.first <= self.last {
            self.entries(self.first, self.last + 1, u64::MAX)?;
        }
        (self.first - 1..=self.last).try_for_each(|index| self.term(index))
    }

    /// Compares every range of the log. The core never asks for an empty one.
    pub(super) fn ranges(&self) -> Checked {
        (self.first..=self.last).try_for_each(|low| {
            (low + 1..=self.last + 1).try_for_each(|high| self.entries(low, high, u64::MAX))
        })
    }

    pub(super) fn errors(&self) -> Checked {
        let (first, last) = (self.first, self.last);
        for index in [0, first.saturating_sub(2), last + 1, last + 2] {
            self.term(index)?;
        }
        if first > 1 {
            self.entries(first - 1, first, u64::MAX)?;
            self.entries(first - 1, last + 1, u64::MAX)?;
        }
        self.entries(first, last + 2, u64::MAX)?;
        self.entries(last + 1, last + 2, u64::MAX)
    }

    /// Compares the limits at which one more entry just fits, and just does not fit.
    pub(super) fn size_limits(&self) -> Checked {
        let mut size = 0;
        for entry in self.expected.all_entries() {
            size += encoded_size(entry);
            self.entries(entry.index, self.last + 1, 0)?;
            self.entries(self.first, self.last + 1, size - 1)?;
            self.entries(self.first, self.last + 1, size)?;
        }
        Ok(())
    }

    /// Checks a snapshot that must contain the entry at `index`.
    pub(super) fn snapshot(&self, call: &str, snapshot: &Snapshot, index: u64) -> Checked {
        let id = EntryId::of_snapshot(snapshot);
        let min = index.max(self.first - 1);
        let index_call = format!("{call}.metadata.index");
        if min > self.model.applied {
            let expected = format!("Err({:?})", StorageError::SnapshotTemporarilyUnavailable);
            return Err(Mismatch::new(call, expected, format!("a snapshot at {id}")));
        }
        within(&index_call, min, self.model.applied, id.index)?;
        let term = succeeds(MODEL, self.expected.term(id.index))?;
        equal(&format!("{call}.metadata.term"), &term, &id.term)?;
        let members = sorted(members_of(snapshot));
        // `Check::FirstMembers` decides whether the storage can do without them.
        if id.index == 0 && members == ConfState::default() {
            return Ok(());
        }
        let call = format!("{call}.metadata.conf_state at index {}", id.index);
        equal(&call, &sorted(self.model.members_at(id.index)), &members)
    }

    /// Checks the members that the storage knows for each index of the log that is applied.
    pub(super) fn earlier_members(&self) -> Checked {
        (self.first - 1..=self.model.applied).try_for_each(|index| {
            let Some((at, members)) = self.storage.earlier_members(index) else { return Ok(()) };
            let call = format!("earlier_members({index})");
            within(&call, self.first - 1, index, at)?;
            equal(&call, &sorted(self.model.members_at(at)), &sorted(members))
        })
    }

    pub(super) fn snapshot_data(&self, call: &str, snapshot: &Snapshot) -> Checked {
        let index = EntryId::of_snapshot(snapshot).index;
        if index == self.model.start.index {
            return Ok(());
        }
        equal(&format!("{call}.data"), &snapshot_data(index), &snapshot.data)
    }

    fn term(&self, index: u64) -> Checked {
        equal(&format!("term({index})"), &self.expected.term(index), &self.storage.term(index))
    }

    fn entries(&self, low: u64, high: u64, max_size: u64) -> Checked {
        let expected = self.expected.entries(low, high, max_size);
        let found = self.storage.entries(low, high, max_size);
        if expected == found {
            return Ok(());
        }
        let call = match max_size {
            u64::MAX => format!("entries({low}, {high}, u64::MAX)"),
            _ => format!("entries({low}, {high}, {max_size})"),
        };
        let ids = |result: &Result<Vec<Entry>, StorageError>| match result {
            Ok(entries) => format!("[{}]", ids_of(entries)),
            Err(error) => format!("Err({error:?})"),
        };
        if ids(&expected) != ids(&found) {
            return Err(Mismatch::new(&call, ids(&expected), ids(&found)));
        }
        let mut pairs = expected.iter().flatten().zip(found.iter().flatten());
        pairs.try_for_each(|(expected, found)| equal(&call, expected, found))
    }
}

pub(super) fn ids_of(entries: &[Entry]) -> String {
    entries.iter().map(|entry| format!("{}", EntryId::of(entry))).collect::<Vec<_>>().join(", ")
}

/// The core does not rely on the order of the members.
fn sorted(mut members: ConfState) -> ConfState {
    let ConfState { voters, learners, voters_outgoing, learners_next, .. } = &mut members;
    for ids in [voters, learners, voters_outgoing, learners_next] {
        ids.sort_unstable();
    }
    members
}
