//! A log, reduced to the term at each index. That is all that the invariants compare.
//!
//! The checker verifies log matching, so index and term identify an entry and everything before it.
//! Terms never decrease along a log. So a log of a million entries takes only as many numbers as it
//! has different terms.

use raft_core::EntryId;

/// The terms of a log from its base on.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Terms {
    base: EntryId,
    last: u64,
    /// The sequences of consecutive entries with the same term, in ascending order.
    runs: Vec<Run>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Run {
    first: u64,
    term: u64,
}

impl Terms {
    /// An empty log after `base`.
    pub(crate) fn after(base: EntryId) -> Self {
        Self { base, last: base.index, runs: Vec::new() }
    }

    /// The id of the entry just before the log's first entry.
    pub fn base(&self) -> EntryId {
        self.base
    }

    /// The index of the last entry, or of the base if the log is empty.
    pub fn last(&self) -> u64 {
        self.last
    }

    /// The id of the last entry, or of the base if the log is empty.
    pub(crate) fn last_id(&self) -> EntryId {
        let term = self.runs.last().map_or(self.base.term, |run| run.term);
        EntryId::new(term, self.last)
    }

    /// The term at `index`. Returns none before the base and after the last entry.
    pub fn term(&self, index: u64) -> Option<u64> {
        if index > self.last || index < self.base.index {
            return None;
        }
        match self.runs.last() {
            Some(run) if run.first <= index => Some(run.term),
            _ => {
                let runs = self.runs.partition_point(|run| run.first <= index);
                Some(runs.checked_sub(1).map_or(self.base.term, |at| self.runs[at].term))
            }
        }
    }

    /// Returns true if the log has this entry, or if its index is before the base.
    pub(crate) fn covers(&self, id: EntryId) -> bool {
        id.index < self.base.index || self.term(id.index) == Some(id.term)
    }

    /// Removes all entries from the index of `id` on, and then appends `id`. If that would leave a
    /// gap, the log starts again with this entry, because the entries in the gap are unknown.
    pub(crate) fn push(&mut self, id: EntryId) {
        if id.index <= self.last {
            self.cut(id.index.saturating_sub(1));
        }
        if id.index > self.last + 1 || id.index <= self.base.index {
            *self = Self::after(EntryId::new(id.term, id.index.saturating_sub(1)));
        }
        self.last = id.index;
        if self.runs.last().is_none_or(|run| run.term != id.term) {
            self.runs.push(Run { first: id.index, term: id.term });
        }
    }

    /// Removes the entries after `last`, but never the base.
    pub(crate) fn cut(&mut self, last: u64) {
        self.last = self.last.min(last.max(self.base.index));
        while self.runs.last().is_some_and(|run| run.first > self.last) {
            self.runs.pop();
        }
    }

    /// Removes the entries up to `index`, which a snapshot replaces.
    pub(crate) fn compact(&mut self, index: u64) {
        let Some(term) = self.term(index).filter(|_| index > self.base.index) else { return };
        let gone = self.runs.partition_point(|run| run.first <= index);
        // Keep the run that continues after the new base, because it holds the terms of those
        // entries.
        let keep = gone.saturating_sub(usize::from(gone > 0 && self.runs_on(gone - 1, index)));
        self.runs.drain(..keep);
        if let Some(run) = self.runs.first_mut() {
            run.first = run.first.max(index + 1);
        }
        self.base = EntryId::new(term, index);
    }

    /// Returns true if run number `at` has entries after `index`.
    fn runs_on(&self, at: usize, index: u64) -> bool {
        let end = self.runs.get(at + 1).map_or(self.last, |next| next.first - 1);
        end > index
    }

    /// Applies a snapshot that ends at `base`. If the log has that entry, the later entries stay.
    /// Otherwise the snapshot replaces the whole log.
    pub(crate) fn rebase(&mut self, base: EntryId) {
        if base.index > self.base.index && self.term(base.index) == Some(base.term) {
            self.compact(base.index);
        } else if base != self.base {
            *self = Self::after(base);
        }
    }

    /// The last entry whose term is below `limit`.
    pub(crate) fn last_below(&self, limit: u64) -> Option<EntryId> {
        let mut end = self.last;
        for run in self.runs.iter().rev() {
            if run.term < limit {
                return Some(EntryId::new(run.term, end));
            }
            end = run.first - 1;
        }
        (self.base.term < limit).then_some(self.base)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn log(base: (u64, u64), terms: &[u64]) -> Terms {
        let mut log = Terms::after(EntryId::new(base.1, base.0));
        for (&term, index) in terms.iter().zip(base.0 + 1..) {
            log.push(EntryId::new(term, index));
        }
        log
    }

    fn terms(log: &Terms) -> Vec<u64> {
        (log.base().index..=log.last()).map(|index| log.term(index).unwrap()).collect()
    }

    #[test]
    fn a_log_has_a_term_at_each_of_its_indices() {
        let log = log((5, 5), &[5, 6, 6, 9]);
        assert_eq!(terms(&log), [5, 5, 6, 6, 9]);
        assert_eq!((log.term(4), log.term(10)), (None, None));
        assert_eq!(log.last_id(), EntryId::new(9, 9));
        assert!(log.covers(EntryId::new(1, 2)), "folded into the base");
        assert!(!log.covers(EntryId::new(8, 9)));
    }

    #[test]
    fn a_push_into_the_middle_removes_the_later_entries() {
        let mut log = log((5, 5), &[5, 6, 6, 9]);
        log.push(EntryId::new(7, 7));
        assert_eq!(terms(&log), [5, 5, 7]);
        log.cut(5);
        assert_eq!(log.last_id(), EntryId::new(5, 5));
        log.cut(0);
        assert_eq!(log.last(), 5, "the base stays");
    }

    #[test]
    fn compaction_changes_no_term_that_is_left() {
        for at in 5..=9 {
            let mut log = log((5, 5), &[5, 6, 6, 9]);
            let before: Vec<_> = (at..=9).map(|index| log.term(index)).collect();
            log.compact(at);
            assert_eq!((at..=9).map(|index| log.term(index)).collect::<Vec<_>>(), before);
            assert_eq!(log.term(at - 1), None);
            log.push(EntryId::new(9, 10));
            assert_eq!(log.last_id(), EntryId::new(9, 10));
        }
    }

    #[test]
    fn a_snapshot_keeps_only_a_log_that_goes_on_from_it() {
        let mut kept = log((5, 5), &[5, 6, 6, 9]);
        kept.rebase(EntryId::new(6, 8));
        assert_eq!(terms(&kept), [6, 9]);
        let mut replaced = log((5, 5), &[5, 6, 6, 9]);
        replaced.rebase(EntryId::new(7, 8));
        assert_eq!(terms(&replaced), [7]);
    }

    #[test]
    fn the_last_entry_below_a_term_is_found() {
        let log = log((5, 5), &[5, 6, 6, 9]);
        assert_eq!(log.last_below(10), Some(EntryId::new(9, 9)));
        assert_eq!(log.last_below(9), Some(EntryId::new(6, 8)));
        assert_eq!(log.last_below(6), Some(EntryId::new(5, 6)));
        assert_eq!(log.last_below(5), None);
    }
}
