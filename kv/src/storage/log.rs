//! The entries of a log in memory, and their size.

use std::collections::VecDeque;
use std::ops::Deref;

use raft_core::EntryId;
use raft_core::eraftpb::Entry;

/// The approximate size of an entry without its payload. It is the same on every platform.
const ENTRY_OVERHEAD: u64 = 64;

/// Entries without gaps, oldest first.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Log {
    entries: VecDeque<Entry>,
    bytes: u64,
}

impl Log {
    pub(super) fn reserve(&mut self, count: usize) {
        self.entries.reserve(count);
    }

    pub(super) fn push(&mut self, entry: Entry) {
        self.bytes += size(&entry);
        self.entries.push_back(entry);
    }

    /// Removes the oldest entry if its index is at most `last`.
    pub(super) fn pop_up_to(&mut self, last: u64) -> Option<Entry> {
        let entry = self.entries.pop_front_if(|entry| entry.index <= last)?;
        self.bytes -= size(&entry);
        Some(entry)
    }

    /// Keeps the first `count` entries.
    pub(super) fn truncate(&mut self, count: usize) {
        let removed = self.entries.drain(count.min(self.entries.len())..);
        self.bytes -= removed.map(|entry| size(&entry)).sum::<u64>();
    }

    /// The last entry to remove if the log is larger than `bytes_max`. The log then shrinks to at
    /// most half of `bytes_max`, except that the entry at `applied` and all later ones are never
    /// removed.
    pub(super) fn excess(&self, applied: u64, bytes_max: u64) -> Option<EntryId> {
        if self.bytes <= bytes_max {
            return None;
        }
        let mut left = self.bytes;
        let is_excess = |entry: &&Entry| {
            let drop = left > bytes_max / 2 && entry.index < applied;
            left -= size(entry);
            drop
        };
        self.entries.iter().take_while(is_excess).last().map(EntryId::of)
    }
}

impl Deref for Log {
    type Target = VecDeque<Entry>;

    fn deref(&self) -> &VecDeque<Entry> {
        &self.entries
    }
}

fn size(entry: &Entry) -> u64 {
    entry.data.len() as u64 + ENTRY_OVERHEAD
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Entries starting at index 1 with these sizes, including the overhead.
    fn log(sizes: &[usize]) -> Log {
        let mut log = Log::default();
        for (index, size) in (1..).zip(sizes) {
            let data = vec![0; size - 64].into();
            log.push(Entry { term: 1, index, data, ..Entry::default() });
        }
        log
    }

    #[test]
    fn the_size_follows_every_change() {
        let mut log = log(&[100, 200, 300, 400]);
        assert_eq!(log.bytes, 1_000);
        assert_eq!(log.pop_up_to(1).map(|entry| entry.index), Some(1));
        assert_eq!(log.pop_up_to(1), None);
        assert_eq!(log.bytes, 900);
        log.truncate(9);
        assert_eq!((log.len(), log.bytes), (3, 900));
        log.truncate(1);
        assert_eq!((log.len(), log.bytes), (1, 200));
        log.truncate(0);
        assert_eq!((log.len(), log.bytes), (0, 0));
    }

    #[test]
    fn a_log_that_is_too_large_keeps_half_and_all_that_is_not_applied() {
        let log = log(&[100; 10]);
        let excess = |applied, bytes_max| log.excess(applied, bytes_max).map(|id| id.index);
        assert_eq!(excess(10, 1_000), None);
        assert_eq!(excess(10, 999), Some(6), "the first at which no more than half is left");
        assert_eq!(excess(4, 999), Some(3));
        assert_eq!(excess(1, 999), None);
        assert_eq!(excess(10, 0), Some(9), "the last applied entry stays");
    }
}
