//! The two storages of a run: the core's own, and one with only the required methods.

use std::cell::Cell;

use raft_releases::peer::{Fatal, Record};

use super::tested::eraftpb::{ConfState, Entry, Snapshot};
use super::tested::{MemStorage, RaftState, Storage, StorageError};
use super::{convert, convert_all, text};

/// A storage that the application can write.
pub(super) trait Store: Storage + Default + 'static {
    fn write(&mut self, record: &Record, names_index: bool) -> Result<(), Fatal>;
    fn hang(&mut self) -> Result<(), Fatal>;
    fn take_entries_read(&self) -> u64;
}

/// Stands in for the method that `MemStorage` has since 0.4.0.
#[allow(dead_code, reason = "only the older cores of the self-test use it")]
trait SetMembers {
    fn set_members(&mut self, index: u64, members: ConfState);
}

impl SetMembers for MemStorage {
    fn set_members(&mut self, _: u64, members: ConfState) {
        self.set_conf_state(members);
    }
}

impl Store for MemStorage {
    fn write(&mut self, record: &Record, names_index: bool) -> Result<(), Fatal> {
        match record {
            Record::HardState(state) => self.set_hard_state(convert(state)?),
            Record::Entries(entries) => self.append(&convert_all(entries)?).map_err(text)?,
            Record::Members(at, members) if names_index => self.set_members(*at, convert(members)?),
            Record::Members(_, members) => self.set_conf_state(convert(members)?),
            Record::Snapshot(snapshot) => self.apply_snapshot(convert(snapshot)?).map_err(text)?,
            Record::Compaction(app) => {
                let members = Some(convert(&app.members)?);
                self.create_snapshot(app.index, members, app.data.clone()).map_err(text)?;
                self.compact(app.index).map_err(text)?;
            }
        }
        Ok(())
    }

    fn hang(&mut self) -> Result<(), Fatal> {
        Err("only the bare storage can hang".to_owned())
    }

    /// A wrapper that counts would hide the optional methods that later versions add.
    fn take_entries_read(&self) -> u64 {
        0
    }
}

/// Knows only the latest members, and has no snapshot until the application stores one.
#[derive(Default)]
pub(super) struct BareStorage {
    log: MemStorage,
    members: ConfState,
    entries_read: Cell<u64>,
    hangs: bool,
}

impl Store for BareStorage {
    fn write(&mut self, record: &Record, names_index: bool) -> Result<(), Fatal> {
        match record {
            Record::Members(_, members) => self.members = convert(members)?,
            Record::Snapshot(_) => {
                self.log.write(record, names_index)?;
                self.members = self.log.initial_state().map_err(text)?.conf_state;
            }
            _ => self.log.write(record, names_index)?,
        }
        Ok(())
    }

    fn hang(&mut self) -> Result<(), Fatal> {
        self.hangs = true;
        Ok(())
    }

    fn take_entries_read(&self) -> u64 {
        self.entries_read.take()
    }
}

impl Storage for BareStorage {
    fn initial_state(&self) -> Result<RaftState, StorageError> {
        let hard_state = self.log.initial_state()?.hard_state;
        Ok(RaftState { hard_state, conf_state: self.members.clone() })
    }

    fn entries(&self, low: u64, high: u64, max_size: u64) -> Result<Vec<Entry>, StorageError> {
        let entries = self.log.entries(low, high, max_size)?;
        self.entries_read.update(|count| count + entries.len() as u64);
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
        if self.hangs || self.log.truncated().index == 0 {
            return Err(StorageError::SnapshotTemporarilyUnavailable);
        }
        self.log.snapshot()
    }
}
