//! The core's `MemStorage`, with a power failure before a chosen write.

use std::ops::Deref;
use std::panic;

use raft_test_support::App;
use real_core::bytes::Bytes;
use real_core::eraftpb::{ConfState, Entry, HardState, Snapshot};
use real_core::{RaftState, Storage, StorageError};

type Result<T = ()> = std::result::Result<T, StorageError>;

/// The payload with which the storage unwinds, so that the example runs no further line.
pub(crate) struct PowerFailure;

/// A state machine on disk, with its members.
#[derive(Clone)]
pub(crate) struct Database {
    pub(crate) current: App,
    pub(crate) flushed: App,
}

#[derive(Clone, Default)]
pub(crate) struct MemStorage {
    pub(crate) data: real_core::MemStorage,
    /// With a database, the peer reads only the log and the hard state from `data`.
    pub(crate) database: Option<Database>,
    /// The number of writes that succeed before the power fails.
    pub(crate) writes_left: Option<u64>,
}

impl MemStorage {
    pub(crate) fn with_voters(voters: impl Into<Vec<u64>>) -> Self {
        Self { data: real_core::MemStorage::with_voters(voters), ..Self::default() }
    }

    fn write(&mut self) -> &mut real_core::MemStorage {
        match &mut self.writes_left {
            Some(0) => panic::resume_unwind(Box::new(PowerFailure)),
            Some(left) => *left -= 1,
            None => {}
        }
        &mut self.data
    }

    /// Does nothing without a database.
    pub(crate) fn flush_database(&mut self, app: &App) {
        if self.database.is_some() {
            self.write();
            self.database = Some(Database { current: app.clone(), flushed: app.clone() });
        }
    }

    pub(crate) fn append(&mut self, entries: &[Entry]) -> Result {
        self.write().append(entries)
    }

    pub(crate) fn set_hard_state(&mut self, state: HardState) {
        self.write().set_hard_state(state);
    }

    pub(crate) fn set_members(&mut self, index: u64, members: ConfState) {
        self.write().set_members(index, members);
    }

    pub(crate) fn apply_snapshot(&mut self, snapshot: Snapshot) -> Result {
        self.write().apply_snapshot(snapshot)
    }

    pub(crate) fn create_snapshot(
        &mut self,
        index: u64,
        members: Option<ConfState>,
        data: impl Into<Bytes>,
    ) -> Result<&Snapshot> {
        self.write().create_snapshot(index, members, data)
    }

    pub(crate) fn compact(&mut self, index: u64) -> Result {
        self.write().compact(index)
    }
}

/// Without `DerefMut`, an example cannot use a write that has no power failure.
impl Deref for MemStorage {
    type Target = real_core::MemStorage;

    fn deref(&self) -> &Self::Target {
        &self.data
    }
}

impl Storage for MemStorage {
    fn initial_state(&self) -> Result<RaftState> {
        let mut state = self.data.initial_state()?;
        self.database.iter().for_each(|it| state.conf_state = it.current.members.clone());
        Ok(state)
    }

    fn entries(&self, low: u64, high: u64, max_size: u64) -> Result<Vec<Entry>> {
        self.data.entries(low, high, max_size)
    }

    fn term(&self, index: u64) -> Result<u64> {
        self.data.term(index)
    }

    fn first_index(&self) -> Result<u64> {
        self.data.first_index()
    }

    fn last_index(&self) -> Result<u64> {
        self.data.last_index()
    }

    fn snapshot(&self) -> Result<Snapshot> {
        self.database.as_ref().map_or_else(|| self.data.snapshot(), |it| Ok(it.current.snapshot()))
    }

    fn members_index(&self) -> Option<u64> {
        self.database.as_ref().map(|it| it.current.index).or(self.data.members_index())
    }

    fn earlier_members(&self, index: u64) -> Option<(u64, ConfState)> {
        self.data.earlier_members(index).filter(|_| self.database.is_none())
    }
}
