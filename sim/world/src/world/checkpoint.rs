//! Checkpoints: copies of a world, which let a timeline return to an earlier moment.

use raft_model::scenario::{TimedCommand, long_bytes};

use super::World;
use super::checks::history::KeptHistory;
use super::latest_happenings::LatestHappenings;

/// Size of a machine with an empty log and an empty store.
const NODE_BYTES: u64 = 8_000;
/// Size of one record of an engine: its key, the handle of its value, and its share of a block.
/// All copies share the value itself.
const RECORD_BYTES: u64 = 110;
/// Size of one decoded entry of a log.
const ENTRY_BYTES: u64 = 100;
const FLIGHT_BYTES: u64 = 24;
const HAPPENING_BYTES: u64 = 140;
const REQUEST_BYTES: u64 = 330;

impl World {
    /// A copy without the journal and without the commands of the scenario. A timeline keeps the
    /// commands once for all copies.
    pub(crate) fn checkpoint(&mut self) -> Self {
        let journal = self.journal.take();
        let commands = std::mem::take(&mut self.scenario.commands);
        let copy = self.clone();
        (self.journal, self.scenario.commands) = (journal, commands);
        copy
    }

    /// Returns a copy of the world on which the judge can run an extra check. To be cheap, the copy
    /// leaves out the journal, the commands of the scenario and the history of the clients.
    pub(crate) fn copy_without_past(&mut self) -> Self {
        let past = self.past.take();
        let copy = self.checkpoint();
        self.past = past;
        copy
    }

    /// As [`checkpoint`](Self::checkpoint), for a world that is no longer needed.
    pub(crate) fn into_checkpoint(mut self) -> Self {
        self.journal = None;
        self.scenario.commands = Vec::new();
        (self.apply_cache, self.spare_work) = Default::default();
        self
    }

    /// Gives a checkpoint the commands of its scenario again. A checkpoint is stored without them.
    pub(crate) fn set_commands(&mut self, commands: Vec<TimedCommand>) {
        self.long_bytes = long_bytes(&commands);
        self.scenario.commands = commands;
    }

    /// Approximate size of a checkpoint in bytes.
    pub(crate) fn checkpoint_bytes(&self) -> u64 {
        let mut bytes = 0;
        for (_, node) in self.nodes.iter() {
            let disk = node.disk();
            bytes += NODE_BYTES + RECORD_BYTES * (disk.raft.len() + disk.kv.len()) as u64;
            if let Some(peer) = node.peer() {
                let log = peer.raft().log();
                let first = log.first_index().unwrap_or(0);
                bytes += ENTRY_BYTES * (log.last_index() + 1).saturating_sub(first);
                bytes += RECORD_BYTES * peer.kv().len() as u64;
            }
        }
        let happenings = self.happenings.as_ref().map_or(0, |all| all.len()) as u64;
        let values = self.happenings.as_ref().map_or(0, LatestHappenings::value_bytes);
        let values = (values + self.clients.value_bytes()) as u64;
        let past = self.past.as_ref().map_or(0, KeptHistory::len) as u64;
        bytes
            + FLIGHT_BYTES * self.flights.iter().count() as u64
            + HAPPENING_BYTES * happenings
            + REQUEST_BYTES * (self.clients.iter().count() as u64 + past)
            + values
            + self.queue.bytes()
    }
}
