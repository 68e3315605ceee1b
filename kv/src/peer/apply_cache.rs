//! The results of commands, shared by the replicas of a region that run in one process.

use std::collections::VecDeque;

use bytes::Bytes;
use raft_core::eraftpb::Entry;

use super::Executed;
use crate::storage::{LogRecords, StateChange};

/// The cache covers this many log indices. A peer that lags further executes commands itself.
const ENTRIES_MAX: usize = 256;
/// The maximum total size of the cached commands and values, in bytes.
const BYTES_MAX: usize = 8 << 20;

/// The results of the latest commands, for a simulator that runs all replicas of a region.
///
/// The first peer that applies a command executes it. Another peer repeats the cached writes if it
/// has the same entry, the same region and a state machine with the same fingerprint. Any other
/// peer executes the command itself. So each peer does exactly what it would do without the cache.
/// The peers also share the encoded form of their log entries.
///
/// All peers that use one cache must have the same [`StoreRules`](crate::StoreRules). Cloning a
/// cache returns an empty cache.
#[derive(Debug, Default)]
pub struct ApplyCache {
    /// The log index after the last result.
    end: u64,
    /// One slot for each log index. A slot is `None` if no result was cached for its entry.
    results: VecDeque<Option<CommandResult>>,
    bytes: usize,
    pub(super) log_records: LogRecords,
}

/// The result of one command.
#[derive(Debug)]
pub(super) struct CommandResult {
    pub(super) command: Bytes,
    pub(super) change: StateChange,
    pub(super) executed: Option<Executed>,
}

impl CommandResult {
    fn bytes(&self) -> usize {
        self.command.len() + self.change.bytes()
    }
}

impl Clone for ApplyCache {
    fn clone(&self) -> Self {
        Self::default()
    }
}

impl ApplyCache {
    /// The result that another peer had for this entry.
    pub(super) fn get(&self, entry: &Entry) -> Option<&CommandResult> {
        let distance = usize::try_from(self.end.checked_sub(entry.index)?).ok()?;
        let result = self.results.get(self.results.len().checked_sub(distance)?)?.as_ref();
        result.filter(|result| result.command == entry.data)
    }

    /// Returns true if no peer has added a result at this index or after it.
    pub(super) fn is_new(&self, index: u64) -> bool {
        index >= self.end
    }

    /// Adds the result at an index that [is new](Self::is_new).
    pub(super) fn push(&mut self, index: u64, result: CommandResult) {
        for _ in (self.end..index).take(ENTRIES_MAX) {
            self.results.push_back(None);
        }
        self.bytes += result.bytes();
        self.results.push_back(Some(result));
        self.end = index.saturating_add(1);
        while self.results.len() >= ENTRIES_MAX || self.bytes > BYTES_MAX {
            self.bytes -= self.results.pop_front().flatten().map_or(0, |result| result.bytes());
        }
    }
}
