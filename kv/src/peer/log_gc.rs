//! Removal of old log entries.
//!
//! The leader proposes it to all replicas (TinyKV `onRaftGCLogTick`). Each replica also shortens
//! its own log if it is still too long or too large. The start of the log is not part of the state
//! machine, so it may differ between replicas.
//!
//! While a follower receives a snapshot, clients continue to write. The leader keeps the entries
//! after the snapshot until the follower has caught up. Otherwise the follower would need one
//! snapshot after another.

use raft_core::proto::raft_cmdpb::{
    AdminCmdType, AdminRequest, AdminResponse, CompactLogResponse, RaftCmdRequest, RaftCmdResponse,
};
use raft_core::{EntryId, Proposal, Storage, Tracer};

use super::{DriverWork, Peer};
use crate::error::Result;
use crate::rules::excess_entries;
use crate::snapshot::PATIENCE_TIMEOUTS;

/// A follower that receives a snapshot and then the entries after it.
#[derive(Clone, Debug)]
pub(super) struct CatchUp {
    peer: u64,
    /// The last entry that the follower no longer needs, because it has the entry or will get it
    /// with the snapshot.
    has: u64,
    /// Ticks since the last message from the follower.
    silent_ticks: u32,
}

impl CatchUp {
    pub(super) fn peer(&self) -> u64 {
        self.peer
    }
}

impl<T: Tracer> Peer<T> {
    /// `peer` gets a snapshot that ends at `index`. The leader keeps the later entries, so that the
    /// peer needs no second snapshot.
    pub(super) fn begin_catch_up(&mut self, peer: u64, index: u64) {
        self.end_catch_up(peer);
        self.catch_ups.push(CatchUp { peer, has: index, silent_ticks: 0 });
    }

    pub(super) fn end_catch_up(&mut self, peer: u64) {
        self.catch_ups.retain(|follower| follower.peer != peer);
    }

    /// Records that a message from `peer` has arrived, so that the leader goes on keeping entries
    /// for it.
    pub(super) fn reset_silence(&mut self, peer: u64) {
        if let Some(follower) = self.catch_ups.iter_mut().find(|follower| follower.peer == peer) {
            follower.silent_ticks = 0;
        }
    }

    /// Stops keeping entries for a follower that has caught up, or that has sent no message for
    /// `PATIENCE_TIMEOUTS` election time-outs.
    pub(super) fn tick_catch_ups(&mut self) {
        if self.catch_ups.is_empty() {
            return;
        }
        let patience = self.config.election_tick.saturating_mul(PATIENCE_TIMEOUTS);
        let (raft, applied) = (self.node.raft(), self.storage().applied_index());
        self.catch_ups.retain_mut(|follower| {
            let matched = raft.progress(follower.peer).map_or(0, |progress| progress.matched);
            follower.has = follower.has.max(matched);
            follower.silent_ticks += 1;
            matched < applied && follower.silent_ticks < patience
        });
    }

    /// The highest index up to which no follower in `catch_ups` needs the log. `None` if no
    /// follower is catching up.
    fn last_unneeded(&self) -> Option<u64> {
        self.catch_ups.iter().map(|follower| follower.has).min()
    }

    /// Removes log entries as requested by a command. Entries are kept if they are not applied or
    /// if a follower needs them for catching up.
    pub(super) fn apply_compaction(
        &mut self,
        admin: &AdminRequest,
        index: u64,
        work: &mut DriverWork,
    ) -> RaftCmdResponse {
        if let Some(compact) = admin.compact_log {
            let mut to = EntryId::new(compact.compact_term, compact.compact_index);
            if let Some(last) = self.last_unneeded().filter(|&last| last < to.index) {
                // The entry may already be removed. Then there is nothing to do.
                to = EntryId::new(self.storage().term(last).unwrap_or_default(), last);
            }
            // Remove only entries before this command. Later entries are not applied yet.
            if to.index < index {
                self.node.store_mut().compact(to, &mut work.batches);
            }
        }
        self.admin_response(AdminResponse {
            cmd_type: AdminCmdType::CompactLog.into(),
            compact_log: Some(CompactLogResponse {}),
            ..AdminResponse::default()
        })
    }

    /// Removes old entries of this replica if the log is too long or too large. The batch must also
    /// contain the applied index.
    pub(super) fn shorten_log(&mut self, applied: u64, work: &mut DriverWork) -> Result<()> {
        if self.config.log_gc.tick_interval == 0 {
            return Ok(());
        }
        let (storage, limit) = (self.storage(), self.config.log_gc.count_limit);
        let long = excess_entries(storage.truncated().index, applied, limit);
        if let Some(to) = long.filter(|_| !self.is_leader()) {
            let to = EntryId::new(storage.term(to)?, to);
            self.node.store_mut().compact(to, &mut work.batches);
        }
        if let Some(to) = self.storage().excess_log(applied, self.log_bytes_max()) {
            self.node.store_mut().compact(to, &mut work.batches);
            // A follower that needed a removed entry now needs a new snapshot. Stop keeping entries
            // for it.
            self.catch_ups.retain(|follower| follower.has >= to.index);
        }
        Ok(())
    }

    /// The maximum size of the log. While a follower is catching up, the log may be as large as the
    /// state machine. A larger log would cost more than another snapshot.
    fn log_bytes_max(&self) -> u64 {
        let max = self.config.log_bytes_max;
        if self.catch_ups.is_empty() { max } else { max.max(self.storage().state_bytes()) }
    }

    /// Proposes to remove old entries if this leader's log is long enough (TinyKV
    /// `onRaftGCLogTick`).
    pub(super) fn collect_log_garbage(&mut self) -> Result<()> {
        let gc = self.config.log_gc;
        if gc.tick_interval == 0
            || !self.ticks.is_multiple_of(gc.tick_interval)
            || !self.is_leader()
        {
            return Ok(());
        }
        let (storage, last) = (self.storage(), self.last_compaction);
        // Allow only one such proposal at a time. Each proposal is also an entry and could
        // otherwise trigger the next one.
        if last.term == self.raft().term() && last.index > storage.applied_index() {
            return Ok(());
        }
        let (first, applied) = (storage.truncated().index + 1, storage.applied_index());
        // `compact_to` removes entries up to `end - 1`, so `end` is the first entry that must stay.
        let end = self.last_unneeded().map_or(applied, |last| applied.min(last + 1));
        let to = (self.config.store_rules.compact_to)(first, end, gc.count_limit);
        let Some(to) = to else { return Ok(()) };
        let term = storage.term(to)?;
        let request = RaftCmdRequest {
            admin_request: Some(crate::command::compact_log(to, term).into()),
            ..RaftCmdRequest::default()
        };
        // Nobody waits for this proposal. If it fails, the next check repeats it.
        if let Ok(Proposal::Appended { term, index }) =
            self.node.propose(prost::Message::encode_to_vec(&request))
        {
            self.last_compaction = EntryId::new(term, index);
        }
        Ok(())
    }
}
