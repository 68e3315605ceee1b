//! The disk of a peer. It distinguishes the data that the peer sees from the data that survives a
//! crash.
//!
//! The peer sees every write immediately. The writes become durable later, in order. After a crash
//! all synced writes are left, and some of the following ones, because a disk may complete a write
//! that nobody waited for.

use std::collections::VecDeque;

use raft_core::eraftpb::{ConfState, Entry, HardState, Snapshot};
use raft_core::{MemStorage, RaftState, Ready, Storage, StorageError};

use crate::app::App;
use crate::bare::Bare;
use crate::plain::{Liberty, PlainLog};

/// A write to a disk.
#[derive(Clone, Debug)]
pub enum Write {
    /// Replaces the hard state.
    HardState(HardState),
    /// Replaces all entries from the first index on.
    Entries(Vec<Entry>),
    /// Replaces the log by a received snapshot.
    Snapshot(Snapshot),
    /// Stores the state machine.
    Checkpoint(App),
    /// Removes the log entries up to this index.
    Compact(u64),
}

impl Write {
    /// The writes that a `Ready` needs.
    pub fn all_of(ready: &Ready) -> Vec<Self> {
        let snapshot = ready.snapshot.as_ref().map(|snapshot| Self::Snapshot((**snapshot).clone()));
        let entries = (!ready.entries.is_empty()).then(|| Self::Entries(ready.entries.clone()));
        let hard_state = ready.hard_state.map(Self::HardState);
        [snapshot, entries, hard_state].into_iter().flatten().collect()
    }

    fn apply_to_plain(&self, log: &mut PlainLog) {
        match self {
            Self::HardState(_) => {}
            Self::Entries(entries) => log.append(entries),
            Self::Snapshot(snapshot) => log.install(App::of(snapshot)),
            Self::Checkpoint(app) => log.save(app.clone()),
            Self::Compact(index) => log.compact(*index),
        }
    }

    fn apply_to(self, log: &mut MemStorage) -> Result<(), StorageError> {
        match self {
            Self::HardState(state) => log.set_hard_state(state),
            Self::Entries(entries) => log.append(&entries)?,
            Self::Snapshot(snapshot) => log.apply_snapshot(snapshot)?,
            Self::Checkpoint(app) => {
                match log.create_snapshot(app.index, Some(app.members), app.data) {
                    // The disk contains this state or a newer one.
                    Ok(_) | Err(StorageError::SnapshotOutOfDate) => {}
                    Err(error) => return Err(error),
                }
            }
            // These entries may already be gone.
            Self::Compact(index) if index <= log.truncated().index => {}
            Self::Compact(index) => log.compact(index)?,
        }
        Ok(())
    }
}

/// Writes a `Ready` to a plain log, for tests that do not need a [`Disk`].
pub fn persist(log: &mut MemStorage, ready: &Ready) {
    complete(log, Write::all_of(ready));
}

/// The snapshots that a peer can send.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Snapshots {
    /// The current state machine.
    #[default]
    Current,
    /// The state machine that was stored last.
    Stored,
    /// There is no snapshot at the moment.
    Unavailable,
    /// The snapshot has neither data nor members. The log must stay complete.
    Empty,
}

/// The methods of `Storage` that a disk implements.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Methods {
    Required,
    #[default]
    AllButMembersIndex,
    All,
}

/// A disk, and the state machine in the memory of its peer.
#[derive(Clone, Debug, Default)]
pub struct Disk {
    /// The data that the peer sees.
    log: MemStorage,
    /// The data that no crash can undo.
    synced: MemStorage,
    /// If there is one, the peer reads it instead of `log`, which then serves only the checks.
    plain: Option<PlainLog>,
    plain_synced: Option<PlainLog>,
    /// The writes that are not synced yet, in order, grouped with the number of their `Ready`. A
    /// crash keeps or loses a group as a whole.
    unsynced: VecDeque<(u64, Vec<Write>)>,
    /// The state machine in memory.
    pub app: App,
    /// The snapshots that the peer can send.
    pub snapshots: Snapshots,
    /// True if the members are stored with the log. Otherwise they are part of the state machine.
    pub members_beside_log: bool,
    /// The last members that were stored with the log, and the index of their change.
    last_change: (u64, ConfState),
    /// The optional methods of `Storage` that the disk implements.
    pub methods: Methods,
}

impl Disk {
    /// A disk with this state machine and an empty log after it.
    pub fn new(app: App, snapshots: Snapshots) -> Self {
        let mut log = MemStorage::new();
        if app.index > 0 {
            log.apply_snapshot(app.snapshot()).unwrap();
        } else {
            log.set_conf_state(app.members.clone());
        }
        Self {
            synced: log.clone(),
            log,
            unsynced: VecDeque::new(),
            last_change: (app.index, app.members.clone()),
            app,
            snapshots,
            ..Self::default()
        }
    }

    /// A disk whose peer reads a storage with this liberty instead of a `MemStorage`.
    pub fn plain(members: ConfState, liberty: Liberty) -> Self {
        let mut app = App { members, ..App::default() };
        if liberty == Liberty::LateStart && !app.members.voters.is_empty() {
            (app.index, app.term) = (5, 5);
        }
        let plain = Some(PlainLog::new(liberty, app.clone()));
        Self { plain_synced: plain.clone(), plain, ..Self::new(app, Snapshots::Stored) }
    }

    /// Returns true if the storage has begun a snapshot, which `store_app` completes.
    pub fn is_creating_snapshot(&self) -> bool {
        self.plain.as_ref().is_some_and(|plain| plain.is_snapshot_wanted.get())
    }

    /// Writes and syncs the hard state.
    pub fn set_hard_state(&mut self, state: HardState) {
        self.log.set_hard_state(state);
        self.synced.set_hard_state(state);
    }

    /// Gives the state machine new members. With `members_beside_log` they are synced now, after
    /// all earlier writes.
    pub fn set_members(&mut self, members: ConfState) {
        if self.members_beside_log {
            self.sync(u64::MAX);
            let (index, indexed) = (self.app.index, self.methods == Methods::All);
            for log in [&mut self.log, &mut self.synced] {
                if indexed {
                    log.set_members(index, members.clone());
                } else {
                    log.set_conf_state(members.clone());
                }
            }
            if !indexed || index >= self.last_change.0 {
                self.last_change = (index, members.clone());
            }
        }
        self.app.members = members;
    }

    /// The members that a start would find, and the index at which they were stored.
    pub fn stored_members(&self) -> (u64, ConfState) {
        if !self.members_beside_log {
            return (self.app.index, self.app.members.clone());
        }
        let App { index, members, .. } = App::of(&self.log.snapshot().unwrap());
        if index > self.last_change.0 { (index, members) } else { self.last_change.clone() }
    }

    /// Writes data of the `Ready` with this number. A crash keeps all of `writes` or none.
    ///
    /// # Errors
    /// The log does not accept the data.
    pub fn write(&mut self, number: u64, writes: Vec<Write>) -> Result<(), StorageError> {
        for write in &writes {
            write.clone().apply_to(&mut self.log)?;
            self.plain.iter_mut().for_each(|plain| write.apply_to_plain(plain));
        }
        self.unsynced.push_back((number, writes));
        Ok(())
    }

    /// Syncs all writes up to the `Ready` with this number.
    pub fn sync(&mut self, number: u64) {
        while let Some((_, writes)) = self.unsynced.pop_front_if(|(of, _)| *of <= number) {
            self.make_durable(writes);
        }
    }

    fn make_durable(&mut self, writes: Vec<Write>) {
        if let Some(plain) = &mut self.plain_synced {
            writes.iter().for_each(|write| write.apply_to_plain(plain));
        }
        complete(&mut self.synced, writes);
    }

    /// Stores the state machine, and removes the log entries up to index `compact`.
    ///
    /// # Errors
    /// The log does not contain the entry at `compact`.
    pub fn store_app(&mut self, compact: Option<u64>) -> Result<(), StorageError> {
        let number = self.unsynced.back().map_or(0, |(number, _)| *number);
        let checkpoint = Write::Checkpoint(self.app.clone());
        self.write(number, [checkpoint].into_iter().chain(compact.map(Write::Compact)).collect())
    }

    /// Simulates a power failure. `pick` decides how many unsynced writes are left, starting with
    /// the oldest.
    pub fn crash(&mut self, pick: usize) {
        let left = pick % (self.unsynced.len() + 1);
        for (_, writes) in std::mem::take(&mut self.unsynced).into_iter().take(left) {
            self.make_durable(writes);
        }
        (self.log, self.plain) = (self.synced.clone(), self.plain_synced.clone());
        self.app = App::of(&self.log.snapshot().unwrap());
    }

    /// The log that the peer sees.
    pub fn log(&self) -> &MemStorage {
        &self.log
    }

    /// The log that no crash can undo.
    pub fn synced(&self) -> &MemStorage {
        &self.synced
    }

    /// The last index of the log that the peer sees.
    pub fn last(&self) -> u64 {
        self.log.last_index().unwrap()
    }

    /// The hard state that the peer sees.
    pub fn hard_state(&self) -> HardState {
        self.log.initial_state().unwrap().hard_state
    }
}

/// Applies `writes` to `log`. Panics if one fails.
fn complete(log: &mut MemStorage, writes: Vec<Write>) {
    writes.into_iter().for_each(|write| write.apply_to(log).unwrap());
}

impl Storage for Disk {
    fn initial_state(&self) -> Result<RaftState, StorageError> {
        let conf_state = match &self.plain {
            Some(plain) => plain.in_own_order(self.stored_members().1),
            None if self.members_beside_log && self.methods != Methods::Required => {
                return self.log.initial_state();
            }
            None => self.stored_members().1,
        };
        Ok(RaftState { hard_state: self.hard_state(), conf_state })
    }

    fn entries(&self, low: u64, high: u64, max_size: u64) -> Result<Vec<Entry>, StorageError> {
        match &self.plain {
            Some(plain) => plain.entries(low, high, max_size),
            None => self.log.entries(low, high, max_size),
        }
    }

    fn term(&self, index: u64) -> Result<u64, StorageError> {
        self.plain.as_ref().map_or_else(|| self.log.term(index), |plain| plain.term(index))
    }

    fn first_index(&self) -> Result<u64, StorageError> {
        Ok(self.plain.as_ref().map_or(self.log.truncated(), |plain| plain.truncated).index + 1)
    }

    fn last_index(&self) -> Result<u64, StorageError> {
        Ok(self.plain.as_ref().map_or(self.last(), PlainLog::last_index))
    }

    fn snapshot(&self) -> Result<Snapshot, StorageError> {
        if let Some(plain) = &self.plain {
            return plain.snapshot(&self.app);
        }
        match self.snapshots {
            Snapshots::Current => Ok(self.app.snapshot()),
            Snapshots::Stored => self.log.snapshot(),
            Snapshots::Empty => Ok(Snapshot::default()),
            Snapshots::Unavailable => Err(StorageError::SnapshotTemporarilyUnavailable),
        }
    }

    fn members_index(&self) -> Option<u64> {
        match self.methods {
            Methods::All if self.members_beside_log && self.plain.is_none() => {
                self.log.members_index()
            }
            Methods::All => Some(self.stored_members().0),
            Methods::Required | Methods::AllButMembersIndex => Bare(self).members_index(),
        }
    }

    fn earlier_members(&self, index: u64) -> Option<(u64, ConfState)> {
        match &self.plain {
            Some(plain) if plain.liberty == Liberty::OwnEarlierMembers => {
                Some((0, plain.first_members()?))
            }
            None if self.methods != Methods::Required => self.log.earlier_members(index),
            _ => Bare(self).earlier_members(index),
        }
    }
}
