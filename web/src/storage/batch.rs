//! A batch of writes, and the transaction that executes the batch.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use bytes::Bytes;
use js_sys::Uint8Array;
use wasm_bindgen::prelude::*;
use web_sys::{IdbObjectStore, IdbTransaction};

use super::checksum::{CHECKSUM_BYTES, RecordIndex, ValueLocation, encode_peer_checksums};
use super::engine::Engine;
use super::error::{BrowserError, DiskLost};
use super::idb::{self, CLUSTER, Database, EPOCH, META, PEER_CHECKSUMS, SEQUENCE};
use super::rollback_detector::CommitPosition;

/// Engine, peer and key of a record.
type Key = (Engine, u64, Bytes);

/// A set of writes that become durable together. The writes may belong to different peers.
///
/// A batch holds each key once, with its last value.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Batch {
    /// Delete everything before the writes.
    clear: bool,
    /// Delete all records of these peers before the writes.
    wiped: BTreeSet<u64>,
    writes: BTreeMap<Key, Option<Bytes>>,
    /// Peers that will count as damaged when the database is loaded again.
    marked_damaged: BTreeSet<u64>,
    cluster: Option<Bytes>,
    merged: u64,
}

impl Batch {
    pub fn put(&mut self, peer: u64, engine: Engine, key: Bytes, value: Bytes) {
        self.writes.insert((engine, peer, key), Some(value));
    }

    /// Removes `key`. A missing key is not an error.
    pub fn delete(&mut self, peer: u64, engine: Engine, key: Bytes) {
        self.writes.insert((engine, peer, key), None);
    }

    pub fn set_cluster(&mut self, record: Bytes) {
        self.cluster = Some(record);
    }

    /// Deletes everything that is stored, and everything that this batch has written so far.
    pub fn clear(&mut self) {
        self.clear = true;
        self.wiped.clear();
        self.writes.clear();
        self.marked_damaged.clear();
        self.cluster = None;
    }

    /// Deletes all records of a peer, including damaged ones and those that this batch has written
    /// so far.
    pub fn wipe(&mut self, peer: u64) {
        self.writes.retain(|(_, other, _), _| *other != peer);
        self.marked_damaged.remove(&peer);
        self.wiped.insert(peer);
    }

    /// Marks a peer as damaged for the next load. A copy of a cluster uses this, so that a damaged
    /// peer is also damaged in the copy.
    pub(super) fn mark_damaged(&mut self, peer: u64) {
        self.marked_damaged.insert(peer);
    }

    pub fn is_empty(&self) -> bool {
        !self.clear && self.wiped.is_empty() && self.writes.is_empty() && self.cluster.is_none()
    }

    /// Adds a later batch.
    pub fn merge(&mut self, later: Self) {
        self.merged += later.batch_count();
        if later.clear {
            self.clear();
        }
        later.wiped.iter().for_each(|&peer| self.wipe(peer));
        self.writes.extend(later.writes);
        self.marked_damaged.extend(later.marked_damaged);
        self.cluster = later.cluster.or_else(|| self.cluster.take());
    }

    /// Returns the number of batches merged into this one, itself included. Each has its own
    /// sequence number.
    pub(super) fn batch_count(&self) -> u64 {
        self.merged + 1
    }

    pub(crate) fn clears(&self) -> bool {
        self.clear
    }

    pub(crate) fn wiped(&self) -> &BTreeSet<u64> {
        &self.wiped
    }

    pub(crate) fn writes(&self) -> impl Iterator<Item = (&Key, Option<&Bytes>)> {
        self.writes.iter().map(|(key, value)| (key, value.as_ref()))
    }

    pub(super) fn marked_damaged(&self) -> &BTreeSet<u64> {
        &self.marked_damaged
    }

    pub(crate) fn cluster(&self) -> Option<&Bytes> {
        self.cluster.as_ref()
    }

    /// Writes the batch in one strict transaction. Aborts if the stored epoch is not `epoch`. The
    /// caller must have applied the batch to `index`, because the stored checksums come from there.
    pub(super) async fn write(
        &self,
        database: &Database,
        epoch: u64,
        next: CommitPosition,
        index: &RecordIndex,
    ) -> Result<(), DiskLost> {
        let transaction = database.write()?;
        let fenced = fence(&transaction, epoch)?;
        let outcome = self.send(&transaction, next, index).await;
        if fenced.get() { Err(DiskLost::Fenced) } else { outcome }
    }

    /// Sends the requests of the batch, and resolves when the transaction is complete.
    ///
    /// There is no await between the requests, because a transaction without a pending request
    /// commits by itself.
    pub(super) async fn send(
        &self,
        transaction: &IdbTransaction,
        next: CommitPosition,
        index: &RecordIndex,
    ) -> Result<(), DiskLost> {
        if let Err(loss) = self.request(transaction, next, index) {
            // `abort` fails only if the transaction has ended, and then there is nothing to undo.
            let _ = transaction.abort();
            return Err(loss);
        }
        Ok(idb::until_complete(transaction).await?)
    }

    fn request(
        &self,
        transaction: &IdbTransaction,
        next: CommitPosition,
        index: &RecordIndex,
    ) -> Result<(), DiskLost> {
        let raft = idb::store(transaction, Engine::Raft.name())?;
        let kv = idb::store(transaction, Engine::Kv.name())?;
        let meta = idb::store(transaction, META)?;
        if self.clear {
            clear(&raft, &kv, &meta)?;
        }
        for &peer in &self.wiped {
            let range = idb::peer_range(peer)?;
            raft.delete(&range).map_err(BrowserError::from)?;
            kv.delete(&range).map_err(BrowserError::from)?;
        }
        for ((engine, peer, key), value) in &self.writes {
            let location = ValueLocation::Record(*engine, *peer, key);
            let key = idb::key(*peer, key).ok_or(DiskLost::PeerId(*peer))?;
            let store = match engine {
                Engine::Raft => &raft,
                Engine::Kv => &kv,
            };
            match value {
                Some(value) => put(store, &key, &with_checksum(location, value))?,
                None => store.delete(&key).map(drop).map_err(BrowserError::from)?,
            }
        }
        if let Some(record) = &self.cluster {
            put(&meta, &CLUSTER.into(), &with_checksum(ValueLocation::Cluster, record))?;
        }
        let checksums =
            with_checksum(ValueLocation::PeerChecksums, &encode_peer_checksums(index.checksums()));
        put(&meta, &PEER_CHECKSUMS.into(), &checksums)?;
        put(&meta, &EPOCH.into(), &idb::from_u64(next.epoch))?;
        put(&meta, &SEQUENCE.into(), &idb::from_u64(next.sequence))
    }
}

/// The stored form of a value: the checksum, then the value.
pub(super) fn with_checksum(location: ValueLocation<'_>, value: &[u8]) -> Uint8Array {
    // The length fits in a `u32`, because a cluster's size limit is far below 4 GiB.
    let length = u32::try_from(value.len()).unwrap_or(u32::MAX).saturating_add(CHECKSUM_BYTES);
    let stored = Uint8Array::new_with_length(length);
    stored.subarray(0, CHECKSUM_BYTES).copy_from(&location.checksum(value).to_le_bytes());
    stored.subarray(CHECKSUM_BYTES, length).copy_from(value);
    stored
}

/// Deletes all records, but keeps the epoch and the sequence number.
pub(super) fn clear(
    raft: &IdbObjectStore,
    kv: &IdbObjectStore,
    meta: &IdbObjectStore,
) -> Result<(), BrowserError> {
    raft.clear()?;
    kv.clear()?;
    meta.delete(&CLUSTER.into())?;
    meta.delete(&PEER_CHECKSUMS.into())?;
    Ok(())
}

/// Deletes all records, readable or not. It writes nothing, so it works without free space.
pub(super) async fn erase(database: &Database) -> Result<(), BrowserError> {
    let transaction = database.write()?;
    let [raft, kv] = Engine::ALL.map(|store| idb::store(&transaction, store.name()));
    clear(&raft?, &kv?, &idb::store(&transaction, META)?)?;
    idb::until_complete(&transaction).await
}

pub(super) fn put(store: &IdbObjectStore, key: &JsValue, value: &JsValue) -> Result<(), DiskLost> {
    store.put_with_key(value, key).map(drop).map_err(|thrown| BrowserError::from(thrown).into())
}

/// If the stored epoch is not `epoch`, aborts the transaction and sets the returned cell to true.
///
/// The epoch is read before the transaction can commit, so the abort also undoes all later
/// requests.
fn fence(transaction: &IdbTransaction, epoch: u64) -> Result<Rc<Cell<bool>>, BrowserError> {
    let fenced = Rc::new(Cell::new(false));
    let request = idb::store(transaction, META)?.get(&EPOCH.into())?;
    let check = Closure::once_into_js({
        let (transaction, fenced) = (transaction.clone(), Rc::clone(&fenced));
        let request = request.clone();
        move || {
            if idb::counter(request.result()) != epoch {
                fenced.set(true);
                let _ = transaction.abort();
            }
        }
    });
    request.set_onsuccess(Some(check.unchecked_ref()));
    Ok(fenced)
}
