//! Installing a snapshot, and destroying the peer.

use std::sync::Arc;

use raft_core::EntryId;
use raft_core::Ready;
use raft_core::eraftpb::{ConfState, HardState, Snapshot};
use raft_core::proto::metapb::Region;
use raft_core::proto::raft_serverpb::{PeerState, RegionLocalState};

use super::PeerStorage;
use crate::engine::{Batches, Record};
use crate::error::Result;
use crate::error_detail::ErrorDetail;
use crate::key::Key;
use crate::key_layout;
use crate::sessions::Sessions;

/// The records of a snapshot.
#[derive(Clone, Debug)]
pub(crate) struct Installation {
    pub(crate) region: Region,
    pub(crate) former_peers: Vec<u64>,
    pub(crate) records: Vec<Record>,
}

impl PeerStorage {
    /// Adds the data of a `Ready` with a snapshot to the batches. They replace the old state by the
    /// new one as one atomic unit (TinyKV `ApplySnapshot`).
    ///
    /// # Errors
    /// Returns an error if the snapshot has no members, if a session in it cannot be decoded, or if
    /// there would be a gap between the snapshot and the entries.
    pub(crate) fn install(
        &mut self,
        snapshot: &Snapshot,
        installation: Installation,
        ready: &Ready,
        batches: &mut Batches,
    ) -> Result<()> {
        let id = EntryId::of_snapshot(snapshot);
        let metadata = snapshot.metadata.as_ref();
        let conf_state = metadata.and_then(|metadata| metadata.conf_state.clone());
        let conf_state = conf_state.ok_or(ErrorDetail::SnapshotWithoutMembers)?;
        self.clear_meta(batches);
        self.clear_data(batches);
        self.region = Arc::new(installation.region);
        self.former_peers = installation.former_peers;
        let mut writer = self.writer(&mut batches.kv);
        for (key, value) in installation.records {
            writer.put(key, value);
        }
        self.sessions = Sessions::load(self.region.id, &self.kv)?;
        self.set_conf_state(conf_state);
        self.truncated = id;
        self.hard_state = ready.hard_state.unwrap_or(self.hard_state);
        // All entries in the snapshot are committed, even if the hard state does not say so yet.
        self.hard_state.commit = self.hard_state.commit.max(id.index);
        self.append(&ready.entries, &mut batches.raft)?;
        self.write_raft_state(&mut batches.raft);
        self.set_applied(id.index, &mut batches.kv);
        self.write_region_state(&mut batches.kv);
        Ok(())
    }

    fn set_conf_state(&mut self, conf_state: ConfState) {
        self.conf_state = (self.rules.snapshot_members)(&self.conf_state, conf_state);
    }

    /// Deletes the records of the region and its log (TinyKV `ClearMeta`).
    fn clear_meta(&mut self, batches: &mut Batches) {
        let region = self.region.id;
        while let Some(entry) = self.log.pop_up_to(u64::MAX) {
            batches.raft.delete(key_layout::raft_log(region, entry.index));
        }
        batches.raft.delete(key_layout::raft_state(region));
        let mut writer = self.writer(&mut batches.kv);
        writer.delete(&key_layout::apply_state(region));
        writer.delete(&key_layout::region_state(region));
    }

    /// Deletes the state machine: the user data and the sessions.
    fn clear_data(&mut self, batches: &mut Batches) {
        let ranges = key_layout::CFS
            .map(key_layout::family)
            .into_iter()
            .chain([key_layout::sessions(self.region.id)]);
        let doomed: Vec<Key> = ranges
            .flat_map(|(start, end)| self.kv.range(&start, &end).map(|(key, _)| key.clone()))
            .collect();
        let mut writer = self.writer(&mut batches.kv);
        for key in &doomed {
            writer.delete(key);
        }
    }

    /// Deletes the log and the state machine, and writes a tombstone. The tombstone stops late
    /// messages from creating this peer again (TinyKV `destroyPeer`).
    pub(crate) fn destroy(&mut self, batches: &mut Batches) {
        self.clear_meta(batches);
        self.clear_data(batches);
        let state = RegionLocalState {
            state: PeerState::Tombstone.into(),
            region: Some(self.region().clone()),
            conf_state: None,
            removed: self.own,
            former_peers: Vec::new(),
        };
        let (key, value) =
            (key_layout::region_state(self.region.id), prost::Message::encode_to_vec(&state));
        self.writer(&mut batches.kv).put(key, value.into());
        (self.truncated, self.applied_index) = (EntryId::default(), 0);
        self.hard_state = HardState::default();
        self.sessions = Sessions::default();
    }
}
