//! A store with its disk.

use raft_core::{EntryId, Storage as _};
use raft_kv::{Engines, Outbox, Store, StoreConfig};

use crate::error::Result;
use crate::store::NativeStore;

/// A store with its peer and its file. The caller provides the time and the network.
#[derive(Debug)]
pub struct Replica {
    store: Store,
    disk: NativeStore,
    /// The index of the last log entry on disk.
    logged: u64,
}

impl Replica {
    /// Starts or restarts a store with an opened file.
    ///
    /// # Errors
    /// See [`Store::open`].
    pub fn new(config: &StoreConfig, disk: NativeStore, engines: &Engines) -> Result<Self> {
        let store = Store::open(config, engines, ())?;
        let logged = store.peer().map_or(Ok(0), |peer| peer.storage().last_index());
        let logged = logged.map_err(raft_kv::Error::from)?;
        Ok(Self { store, disk, logged })
    }

    /// The store, for reading its state.
    pub fn store(&self) -> &Store {
        &self.store
    }

    /// The store, for ticks, messages and proposals. Call [`drive`](Self::drive) after each of
    /// them.
    pub fn store_mut(&mut self) -> &mut Store {
        &mut self.store
    }

    /// The file, for example to compact it.
    pub fn disk_mut(&mut self) -> &mut NativeStore {
        &mut self.disk
    }

    /// Returns true if the entry `id` may be on the disk. If it returns false, no other peer has
    /// received the entry either, so its command has no effect if the disk fails now.
    pub fn may_be_logged(&self, id: EntryId) -> bool {
        id.index <= self.logged
    }

    /// Writes all pending data of the peer and returns the messages and answers that can be sent
    /// now. If there is no work and the file is much larger than its records, it compacts the file.
    /// A compaction may take longer than an election time-out.
    ///
    /// # Errors
    /// Returns an error if the disk or the peer fails. The replica must then be dropped and can be
    /// restarted from the disk. [`Error::Full`](crate::Error::Full) means that the disk is full.
    pub fn drive(&mut self) -> Result<Outbox> {
        let mut output = self.store.take_outbox();
        let mut idle = output.is_empty();
        while let Some(work) = self.store.handle_ready()? {
            idle = false;
            self.disk.commit(&work.batches, work.must_sync)?;
            self.logged = work.appended.last().map_or(self.logged, |entry| entry.index);
            append(&mut output, Outbox { messages: work.messages, answers: work.answers });
            // `persisted` may destroy the peer, so take the peer's outbox first.
            append(&mut output, self.store.take_outbox());
            self.store.persisted(work.number)?;
            append(&mut output, self.store.take_outbox());
        }
        if idle && self.disk.is_worth_compacting()? {
            self.disk.compact()?;
        }
        Ok(output)
    }
}

fn append(output: &mut Outbox, more: Outbox) {
    output.messages.extend(more.messages);
    output.answers.extend(more.answers);
}
