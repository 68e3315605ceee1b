//! The part of the log that is not yet on disk.

use alloc::boxed::Box;
use alloc::vec::Vec;

use crate::EntryId;
use crate::proto::eraftpb::{Entry, Snapshot};
use crate::storage::{bound, count_within};

/// Entries that must still be written, and at most one received snapshot.
///
/// `entries[i]` has the index `offset + i`. Everything below `offset` is in the storage or in
/// `snapshot`. The first `offered` entries were handed out in a `Ready`, and their write is not
/// confirmed yet.
#[derive(Clone, Debug)]
pub(crate) struct Unstable {
    snapshot: Option<Box<Snapshot>>,
    snapshot_offered: bool,
    entries: Vec<Entry>,
    offset: u64,
    offered: usize,
    /// Entries before `offset` that are on disk but were not handed out to be applied. They are
    /// kept, because they will be needed soon and need not be read from the disk.
    settled: Vec<Entry>,
    /// The [`bound`] of the size of `settled`.
    settled_bytes: u64,
}

/// Limits for `settled`. Without them a leader that has lost its followers would keep its whole log
/// in memory.
const MAX_SETTLED: usize = 1024;
const MAX_SETTLED_BYTES: u64 = 1024 * 1024;

/// The effect of a confirmed write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Persisted {
    /// The entries are now known to be on disk.
    Known,
    /// The entry is no longer in memory.
    Missing,
    /// A snapshot has replaced the entry.
    OfSnapshot,
    /// Another entry has replaced the written one. The value is the id of the new entry.
    Mismatch(EntryId),
}

/// The effect of an append on the entries in memory.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Rewrite {
    /// The new entries follow the old ones.
    #[default]
    None,
    /// All entries were replaced, starting at this index.
    Replaced(u64),
    /// The entries from this index on were replaced.
    Truncated(u64),
}

impl Unstable {
    /// Creates an `Unstable` without entries. `offset` is the storage's last index plus 1.
    pub(crate) fn new(offset: u64) -> Self {
        Self {
            snapshot: None,
            snapshot_offered: false,
            entries: Vec::new(),
            offset,
            offered: 0,
            settled: Vec::new(),
            settled_bytes: 0,
        }
    }

    /// The index of the first entry that is not known to be on disk.
    pub(crate) fn offset(&self) -> u64 {
        self.offset
    }

    /// The index of the first entry that was not handed out.
    pub(crate) fn offered(&self) -> u64 {
        self.offset + self.offered as u64
    }

    pub(crate) fn last_index(&self) -> u64 {
        self.offset + self.entries.len() as u64 - 1
    }

    /// The last entry in the received snapshot.
    pub(crate) fn snapshot_id(&self) -> Option<EntryId> {
        self.snapshot.as_deref().map(EntryId::of_snapshot)
    }

    pub(crate) fn snapshot(&self) -> Option<&Snapshot> {
        self.snapshot.as_deref()
    }

    pub(crate) fn entries(&self) -> &[Entry] {
        &self.entries
    }

    /// The term at `index`, if this part of the log contains the entry.
    #[inline]
    pub(crate) fn term(&self, index: u64) -> Option<u64> {
        self.entries.get(self.position(index)?).map(|entry| entry.term)
    }

    fn position(&self, index: u64) -> Option<usize> {
        usize::try_from(index.checked_sub(self.offset)?).ok()
    }

    /// The entries `low..high`, as far as this part contains them.
    pub(crate) fn slice(&self, low: u64, high: u64) -> &[Entry] {
        // `usize` has 32 bits in wasm. Treat an index that does not fit as past the end.
        let clamp = |index: u64| {
            let position = usize::try_from(index.saturating_sub(self.offset));
            position.unwrap_or(usize::MAX).min(self.entries.len())
        };
        let (from, to) = (clamp(low), clamp(high));
        self.entries.get(from..to).unwrap_or(&[])
    }

    /// Returns true if the next `Ready` must write something.
    pub(crate) fn has_unoffered(&self) -> bool {
        self.offered < self.entries.len() || self.snapshot.is_some() && !self.snapshot_offered
    }

    /// Returns the entries that were not handed out, and marks them as handed out.
    #[inline]
    pub(crate) fn offer_entries(&mut self) -> &[Entry] {
        let offered = core::mem::replace(&mut self.offered, self.entries.len());
        self.entries.get(offered..).unwrap_or(&[])
    }

    /// Returns the snapshot if it was not handed out, and marks it as handed out.
    #[inline]
    pub(crate) fn offer_snapshot(&mut self) -> Option<Box<Snapshot>> {
        let snapshot = self.snapshot.as_ref().filter(|_| !self.snapshot_offered)?;
        self.snapshot_offered = true;
        Some(snapshot.clone())
    }

    /// Marks everything as not handed out.
    pub(crate) fn offer_again(&mut self) {
        self.offered = 0;
        self.snapshot_offered = false;
    }

    /// Handles the confirmation that the entries up to `id` are on disk. It is ignored if `id` was
    /// replaced during the write. The new entry will then overwrite the one on disk.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub(crate) fn stable_to(&mut self, id: EntryId, applying: u64) -> Persisted {
        let Some(position) = self.position(id.index) else {
            let of_snapshot = self.snapshot_id().is_some_and(|own| own.index == id.index);
            return if of_snapshot { Persisted::OfSnapshot } else { Persisted::Missing };
        };
        let Some(own) = self.entries.get(position).map(EntryId::of) else {
            return Persisted::Missing;
        };
        if own.term != id.term {
            return Persisted::Mismatch(own);
        }
        self.settle(position + 1, applying);
        self.offset = id.index + 1;
        self.offered = self.offered.saturating_sub(position + 1);
        self.release_spare_memory();
        Persisted::Known
    }

    /// Removes the first `count` entries, which are now on disk. Those after the index `applying`
    /// move to `settled`, because the application must still apply them.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    fn settle(&mut self, count: usize, applying: u64) {
        if self.settled.is_empty() && count == self.entries.len() && applying < self.offset {
            core::mem::swap(&mut self.settled, &mut self.entries);
            self.settled_bytes = bound(&self.settled);
        } else {
            self.settle_part(count, applying);
        }
        if self.settled.len() > MAX_SETTLED || self.settled_bytes > MAX_SETTLED_BYTES {
            self.forget_settled();
        }
    }

    #[inline(never)]
    fn settle_part(&mut self, count: usize, applying: u64) {
        let continues = |last: &Entry| last.index + 1 == self.offset;
        if !self.settled.last().is_none_or(continues) {
            self.forget_settled();
        }
        let known = usize::try_from((applying + 1).saturating_sub(self.offset)).unwrap_or(count);
        self.settled_bytes += bound(&self.entries[known.min(count)..count]);
        self.settled.extend(self.entries.drain(..count).skip(known));
    }

    #[cold]
    fn forget_settled(&mut self) {
        self.settled = Vec::new();
        self.settled_bytes = 0;
    }

    /// Moves all settled entries to the empty vector `entries`, if they are the entries `low..high`
    /// and certainly fit into `max_size` bytes. Returns the [`bound`] of their size if they were
    /// moved.
    #[inline]
    pub(crate) fn take_all_settled(
        &mut self,
        low: u64,
        high: u64,
        max_size: u64,
        entries: &mut Vec<Entry>,
    ) -> Option<u64> {
        let fits = self.settled.first()?.index == low
            && self.settled.len() as u64 == high - low
            && self.settled_bytes <= max_size;
        if !fits {
            return None;
        }
        core::mem::swap(entries, &mut self.settled);
        self.settled.shrink_to(64);
        Some(core::mem::take(&mut self.settled_bytes))
    }

    /// Moves settled entries from `low..high` to `entries`, limited to `max_size` bytes. At least
    /// one entry is moved, if there is one. Returns the index after the last one.
    pub(crate) fn take_settled(
        &mut self,
        low: u64,
        high: u64,
        max_size: u64,
        entries: &mut Vec<Entry>,
    ) -> Option<u64> {
        if self.settled.first()?.index != low {
            self.forget_settled();
            return None;
        }
        let wanted = usize::try_from(high - low).unwrap_or(usize::MAX).min(self.settled.len());
        let count = count_within(&self.settled[..wanted], max_size);
        self.settled_bytes -= bound(&self.settled[..count]);
        entries.extend(self.settled.drain(..count));
        if self.settled.is_empty() {
            self.settled.shrink_to(64);
        }
        Some(low + count as u64)
    }

    /// Releases the memory that an unusually large batch needed.
    #[inline]
    fn release_spare_memory(&mut self) {
        const KEEP: usize = 64;
        if self.entries.capacity() > KEEP && self.entries.len() < self.entries.capacity() / 4 {
            self.entries.shrink_to(KEEP);
        }
    }

    /// Handles the confirmation that the snapshot that ends at `index` is on disk.
    pub(crate) fn stable_snapshot_to(&mut self, index: u64) {
        if self.snapshot_id().is_some_and(|id| id.index == index) {
            self.snapshot = None;
            self.snapshot_offered = false;
        }
    }

    /// Replaces the whole log by a snapshot that must be written.
    pub(crate) fn restore(&mut self, snapshot: Snapshot) {
        self.offset = EntryId::of_snapshot(&snapshot).index + 1;
        self.offered = 0;
        self.entries.clear();
        self.forget_settled();
        self.snapshot = Some(Box::new(snapshot));
        self.snapshot_offered = false;
    }

    /// Appends one entry.
    pub(crate) fn push(&mut self, entry: Entry) {
        debug_assert_eq!(entry.index, self.last_index() + 1);
        self.entries.push(entry);
    }

    /// Appends entries that follow the last one, and leaves `entries` empty.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub(crate) fn append(&mut self, entries: &mut Vec<Entry>) {
        let Some(first) = entries.first() else { return };
        debug_assert_eq!(first.index, self.last_index() + 1);
        if self.entries.is_empty() {
            core::mem::swap(&mut self.entries, entries);
        } else {
            self.entries.append(entries);
        }
    }

    /// Appends entries and replaces all entries from their first index on.
    pub(crate) fn truncate_and_append(&mut self, mut entries: Vec<Entry>) -> Rewrite {
        let Some(first) = entries.first().map(|entry| entry.index) else {
            return Rewrite::None;
        };
        let rewrite = if first > self.last_index() {
            Rewrite::None
        } else if first <= self.offset {
            self.offset = first;
            self.entries.clear();
            self.settled.retain(|entry| entry.index < first);
            self.settled_bytes = bound(&self.settled);
            Rewrite::Replaced(first)
        } else {
            self.entries.truncate(self.position(first).unwrap_or(0));
            Rewrite::Truncated(first)
        };
        self.offered = self.offered.min(self.entries.len());
        self.append(&mut entries);
        rewrite
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::log::tests::entry;
    use crate::proto::eraftpb::SnapshotMetadata;

    fn unstable(terms: &[u64], offset: u64) -> Unstable {
        let mut unstable = Unstable::new(offset);
        let ids = terms.iter().zip(offset..);
        unstable.truncate_and_append(ids.map(|(&term, index)| entry(term, index)).collect());
        unstable
    }

    fn snapshot(term: u64, index: u64) -> Snapshot {
        let metadata = SnapshotMetadata { term, index, conf_state: None };
        Snapshot { metadata: Some(metadata), ..Snapshot::default() }
    }

    #[test]
    fn entries_are_offered_once_until_they_are_replaced() {
        let mut log = unstable(&[1, 1, 1], 5);
        assert_eq!(log.offer_entries().len(), 3);
        assert_eq!(log.offer_entries(), []);
        log.truncate_and_append([entry(2, 6)].to_vec());
        assert_eq!(log.offer_entries(), [entry(2, 6)]);
        assert_eq!(log.entries(), [entry(1, 5), entry(2, 6)]);
    }

    #[test]
    fn persistence_of_a_replaced_entry_counts_for_nothing() {
        let mut log = unstable(&[1, 1], 5);
        log.offer_entries();
        log.truncate_and_append([entry(2, 6)].to_vec());
        log.stable_to(EntryId::new(1, 6), 0);
        assert_eq!(log.offset(), 5);
        log.stable_to(EntryId::new(2, 6), 0);
        assert_eq!((log.offset(), log.last_index()), (7, 6));
    }

    #[test]
    fn confirmations_outside_of_the_unstable_entries_are_ignored() {
        let mut log = unstable(&[1, 1], 5);
        log.stable_to(EntryId::new(1, 4), 0);
        log.stable_to(EntryId::new(1, 9), 0);
        assert_eq!((log.offset(), log.last_index()), (5, 6));
    }

    #[test]
    fn a_snapshot_replaces_everything_and_knows_its_own_term() {
        let mut log = unstable(&[1, 1], 5);
        log.offer_entries();
        log.restore(snapshot(3, 9));
        assert_eq!((log.offset(), log.last_index()), (10, 9));
        assert_eq!(log.snapshot_id(), Some(EntryId::new(3, 9)));
        assert_eq!(log.term(8), None);
        assert!(log.offer_snapshot().is_some());
        assert!(log.offer_snapshot().is_none());
        log.stable_snapshot_to(8);
        assert!(log.snapshot().is_some());
        log.stable_snapshot_to(9);
        assert!(log.snapshot().is_none());
    }

    #[test]
    fn memory_of_a_burst_is_released_once_it_is_persisted() {
        let burst = if cfg!(miri) { 300 } else { 10_000 };
        let mut log = unstable(&alloc::vec![1; burst], 1);
        log.stable_to(EntryId::new(1, burst as u64), 0);
        assert!(log.entries.capacity() <= 64);
    }

    #[test]
    fn settled_entries_are_handed_out_once_and_only_as_they_stand() {
        let mut log = unstable(&[1, 1, 1, 1], 5);
        log.stable_to(EntryId::new(1, 7), 5);
        let mut out = Vec::new();
        assert_eq!(log.take_settled(6, 7, u64::MAX, &mut out), Some(7));
        assert_eq!(out, [entry(1, 6)]);
        // A newer leader replaces entry 7.
        log.truncate_and_append([entry(2, 7)].to_vec());
        assert_eq!(log.take_settled(7, 8, u64::MAX, &mut out), None);
        log.stable_to(EntryId::new(2, 7), 6);
        assert_eq!(log.take_settled(7, 8, u64::MAX, &mut out), Some(8));
        assert_eq!(out, [entry(1, 6), entry(2, 7)]);
    }

    #[test]
    fn all_settled_entries_are_taken_only_if_all_are_wanted_and_fit() {
        let mut log = unstable(&[1, 1], 5);
        log.stable_to(EntryId::new(1, 6), 4);
        let mut out = Vec::new();
        for (low, high, max_size) in [(5, 6, 999), (5, 8, 999), (4, 6, 999), (5, 7, 1)] {
            assert_eq!(log.take_all_settled(low, high, max_size, &mut out), None);
        }
        assert_eq!(log.take_all_settled(5, 7, 999, &mut out), Some(bound(&out)));
        assert_eq!(out, [entry(1, 5), entry(1, 6)]);
    }

    #[test]
    fn too_many_settled_entries_are_left_to_the_storage() {
        let mut log = unstable(&[1; 2000], 1);
        log.stable_to(EntryId::new(1, 2000), 0);
        assert_eq!(log.take_settled(1, 3, u64::MAX, &mut Vec::new()), None);
    }

    #[test]
    fn slices_are_limited_to_the_unstable_entries() {
        let log = unstable(&[1, 2, 3], 5);
        assert_eq!(log.slice(1, 7), [entry(1, 5), entry(2, 6)]);
        assert_eq!(log.slice(7, u64::MAX), [entry(3, 7)]);
        assert_eq!(log.slice(7, 6), []);
    }
}
