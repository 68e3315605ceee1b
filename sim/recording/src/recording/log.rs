//! The part of a peer's log that a recording shows. It may have gaps.

use std::sync::Arc;

use raft_core::EntryId;

use super::Entry;

/// The log is stored in pieces of at most this many entries. Clones of a world share the pieces,
/// which makes cloning cheap.
const PIECE_LENGTH: usize = 256;

/// A recorded log.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RecordedLog {
    snapshot_index: u64,
    snapshot_term: Option<u64>,
    last_index: Option<u64>,
    /// Entries that follow each other, with the index of the first one. No piece is empty.
    pieces: Vec<(u64, Arc<Vec<Entry>>)>,
}

impl RecordedLog {
    /// The last index that a snapshot has replaced; 0 without one.
    pub fn snapshot_index(&self) -> u64 {
        self.snapshot_index
    }

    /// The index of the last entry; none if the log was not recorded.
    pub fn last_index(&self) -> Option<u64> {
        self.last_index
    }

    /// The entry at this index, if it was recorded and no snapshot has replaced it.
    pub fn entry(&self, index: u64) -> Option<&Entry> {
        self.entries_from(index).next().filter(|(at, _)| *at == index).map(|(_, entry)| entry)
    }

    /// The term of the entry at this index. The index may be the last index of the snapshot.
    pub fn term(&self, index: u64) -> Option<u64> {
        if index == self.snapshot_index {
            return self.snapshot_term;
        }
        self.entry(index).map(|entry| entry.term)
    }

    /// The recorded entries from this index on, each with its index.
    pub fn entries_from(&self, index: u64) -> impl Iterator<Item = (u64, &Entry)> {
        let index = index.max(self.snapshot_index + 1);
        let earlier = self.pieces.partition_point(|(first, all)| first + all.len() as u64 <= index);
        self.pieces[earlier..].iter().flat_map(move |(first, all)| {
            (index.max(*first)..).zip(&all[distance(*first, index)..])
        })
    }

    /// Returns true if the log certainly does not have this entry. A snapshot may have it.
    pub(crate) fn lacks(&self, id: EntryId) -> bool {
        self.last_index.is_some_and(|last| last < id.index)
            || self.entry(id.index).is_some_and(|entry| entry.term != id.term)
    }

    /// The first index at which the log would change by [`replace`](Self::replace).
    pub(super) fn first_difference(&self, after: u64, entries: &[Entry]) -> u64 {
        let same = (after + 1..).zip(entries).take_while(|(index, new)| {
            self.entry(*index).is_some_and(|old| !old.differs_from(new))
        });
        after + 1 + same.count() as u64
    }

    /// Replaces all entries after index `after` by `entries`.
    pub(crate) fn replace(&mut self, after: u64, entries: &[Entry]) {
        if after < self.snapshot_index {
            (self.snapshot_index, self.snapshot_term) = (after, None);
        }
        self.pieces.truncate(self.pieces.partition_point(|(first, _)| *first <= after));
        if let Some((first, piece)) = self.pieces.last_mut() {
            Arc::make_mut(piece).truncate(distance(*first, after + 1));
        }
        for (index, entry) in (after + 1..).zip(entries) {
            match self.pieces.last_mut() {
                Some((first, piece))
                    if distance(*first, index) == piece.len() && piece.len() < PIECE_LENGTH =>
                {
                    Arc::make_mut(piece).push(entry.clone());
                }
                _ => self.pieces.push((index, Arc::new(vec![entry.clone()]))),
            }
        }
        self.last_index = Some(after + entries.len() as u64);
    }

    /// Replaces the entries up to this index by a snapshot.
    pub(crate) fn compact(&mut self, index: u64, term: Option<u64>) {
        (self.snapshot_index, self.snapshot_term) = (index, term.or(self.term(index)));
        self.last_index = self.last_index.map(|last| last.max(index));
        self.pieces.retain(|(first, all)| first + all.len() as u64 > index + 1);
    }
}

fn distance(from: u64, to: u64) -> usize {
    usize::try_from(to.saturating_sub(from)).unwrap_or(usize::MAX)
}
