//! Tests for your own [`Storage`].
//!
//! The core only reads a storage, so it does not know how to write yours. A [`Fixture`] tells the
//! kit. [`check`] then writes what a peer would write, and compares the answers of the storage with
//! those of a [`MemStorage`](crate::MemStorage) after each step. Each [`Check`] runs twice: first
//! the kit reopens the storage at the end, then after every step.
//!
//! Copy this test, and replace `MemStorage` by your storage:
//!
//! ```
//! use raft_core::bytes::Bytes;
//! use raft_core::eraftpb::{ConfState, Entry};
//! use raft_core::storage_kit::{self, Fixture};
//! use raft_core::{MemStorage, Ready, StorageError};
//!
//! /// A fixture for files would keep their directory here.
//! struct Memory;
//!
//! impl Fixture for Memory {
//!     type Storage = MemStorage;
//!     type Error = StorageError;
//!
//!     fn create(&mut self, members: &ConfState) -> Result<MemStorage, StorageError> {
//!         let mut storage = MemStorage::new();
//!         storage.set_conf_state(members.clone());
//!         Ok(storage)
//!     }
//!
//!     fn write(&mut self, storage: &mut MemStorage, ready: &Ready) -> Result<(), StorageError> {
//!         if let Some(snapshot) = &ready.snapshot {
//!             storage.apply_snapshot((**snapshot).clone())?;
//!         }
//!         storage.append(&ready.entries)?;
//!         if let Some(hard_state) = ready.hard_state {
//!             storage.set_hard_state(hard_state);
//!         }
//!         Ok(())
//!     }
//!
//!     fn apply(
//!         &mut self,
//!         storage: &mut MemStorage,
//!         entry: &Entry,
//!         members: Option<&ConfState>,
//!     ) -> Result<(), StorageError> {
//!         if let Some(members) = members {
//!             storage.set_members(entry.index, members.clone());
//!         }
//!         Ok(())
//!     }
//!
//!     fn create_snapshot(
//!         &mut self,
//!         storage: &mut MemStorage,
//!         applied: u64,
//!         data: Bytes,
//!     ) -> Result<(), StorageError> {
//!         storage.create_snapshot(applied, None, data).map(drop)
//!     }
//!
//!     fn compact(&mut self, storage: &mut MemStorage, index: u64) -> Result<(), StorageError> {
//!         storage.compact(index)
//!     }
//!
//!     fn reopen(&mut self, storage: MemStorage) -> Result<MemStorage, StorageError> {
//!         // A fixture for files would drop `storage` and read the files again.
//!         Ok(storage)
//!     }
//! }
//!
//! let failures = storage_kit::check(&mut Memory, 0);
//! for failure in &failures {
//!     eprintln!("{failure}\n");
//! }
//! assert!(failures.is_empty());
//! ```
//!
//! The kit never interrupts a write and cannot cut the power. It does not show that a storage
//! flushes its data, or that it survives a crash in the middle of a [`Ready`].

mod compare;
mod failure;
mod model;
mod random;
mod run;
mod scripts;

use alloc::vec::Vec;
use core::fmt::Debug;

use bytes::Bytes;

pub use self::failure::{Check, Failure};
use self::run::{Reopen, Run};
use crate::proto::eraftpb::{ConfState, Entry};
use crate::raw_node::Ready;
use crate::storage::Storage;

/// The way in which an application creates, writes and reopens its storage. Call the application's
/// own code from these methods. The kit uses one storage at a time, and asks only for what a
/// correct peer could ask for, so each error is a [`Failure`].
pub trait Fixture {
    /// The storage under test.
    type Storage: Storage;
    /// The error of a write.
    type Error: Debug;

    /// Creates a storage without entries, and discards the data of the one before.
    ///
    /// With `members`, it is the storage for [`first_start`](crate::RawNode::first_start) or
    /// [`new`](crate::RawNode::new), and its log may start after index 1. If `members` is empty, it
    /// is the empty storage for [`join`](crate::RawNode::join).
    fn create(&mut self, members: &ConfState) -> Result<Self::Storage, Self::Error>;

    /// Writes and flushes the snapshot, the entries and the hard state of `ready`. A snapshot also
    /// replaces the members and the applied index.
    fn write(&mut self, storage: &mut Self::Storage, ready: &Ready) -> Result<(), Self::Error>;

    /// Records that `entry` is applied. If it has changed the members, `members` are the new ones.
    /// The data of a normal entry is arbitrary, so do not execute it.
    fn apply(
        &mut self,
        storage: &mut Self::Storage,
        entry: &Entry,
        members: Option<&ConfState>,
    ) -> Result<(), Self::Error>;

    /// Stores a snapshot with `data` at the applied index, which is after the previous snapshot. A
    /// storage that creates snapshots on demand does nothing here.
    fn create_snapshot(
        &mut self,
        storage: &mut Self::Storage,
        applied: u64,
        data: Bytes,
    ) -> Result<(), Self::Error>;

    /// Removes the entries up to `index`, which the latest snapshot contains. The storage may keep
    /// some of them, for example to remove only whole files.
    fn compact(&mut self, storage: &mut Self::Storage, index: u64) -> Result<(), Self::Error>;

    /// Closes the storage and opens it from its disk, as after a restart. An application that
    /// stores members only in snapshots must here apply its log again, up to the last entry that
    /// [`apply`](Self::apply) has received.
    fn reopen(&mut self, storage: Self::Storage) -> Result<Self::Storage, Self::Error>;

    /// Waits until the snapshot that the storage is creating is complete. The kit calls this after
    /// [`SnapshotTemporarilyUnavailable`](crate::StorageError::SnapshotTemporarilyUnavailable) and
    /// then asks again, three times at most.
    fn wait_for_snapshot(&mut self, _storage: &mut Self::Storage) -> Result<(), Self::Error> {
        Ok(())
    }

    /// Return true if a crash leaves either all of a [`write`](Self::write) or none of it.
    ///
    /// A `Ready` may repeat a snapshot together with the entries after it, which the peer may have
    /// acknowledged. If a crash can separate the two, the snapshot alone must keep these entries.
    fn writes_atomically(&self) -> bool {
        false
    }

    /// Return false if the storage takes the data of its snapshots from the state machine. The kit
    /// then compares only their metadata, and the fixture may replace the arbitrary data that the
    /// kit gives it.
    fn keeps_snapshot_data(&self) -> bool {
        true
    }
}

/// Runs every [`Check`], and returns the first failure of each. The simplest checks come first, so
/// start with the first failure. `seed` chooses the operations of [`Check::RandomOperations`].
#[must_use = "the storage has passed only if there are no failures"]
pub fn check<F: Fixture>(fixture: &mut F, seed: u64) -> Vec<Failure> {
    let mut failures = Vec::new();
    for (check, script) in scripts::all() {
        let mut modes = [Reopen::AtTheEnd, Reopen::AfterEachStep].into_iter();
        failures.extend(modes.find_map(|reopen| Run::play(fixture, check, reopen, script).err()));
    }
    failures.extend(random::check(fixture, seed).err());
    failures
}
