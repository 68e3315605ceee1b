//! A long list that grows at its end. Clones of the list share its chunks.

use std::collections::VecDeque;
use std::sync::Arc;

/// Number of elements in a chunk. Only the last chunk has fewer.
pub(super) const CHUNK_LENGTH: usize = 1_024;

/// A list whose elements are numbered from 1. The oldest ones may be dropped. A clone shares all
/// chunks until one of the two lists changes.
#[derive(Clone, Debug)]
pub(super) struct ChunkedList<T> {
    /// Number of dropped elements.
    dropped: u64,
    len: u64,
    chunks: VecDeque<Arc<Vec<T>>>,
}

impl<T: Copy> ChunkedList<T> {
    /// An empty list. Its first element gets the number after `dropped`.
    pub(super) fn after(dropped: u64) -> Self {
        Self { dropped, len: 0, chunks: VecDeque::new() }
    }

    /// Number of the oldest element that is left.
    pub(super) fn first(&self) -> u64 {
        self.dropped + 1
    }

    /// Number of the last element. For an empty list, this is `first() - 1`.
    pub(super) fn last(&self) -> u64 {
        self.dropped + self.len
    }

    pub(super) fn len(&self) -> u64 {
        self.len
    }

    pub(super) fn chunks(&self) -> impl Iterator<Item = &Arc<Vec<T>>> {
        self.chunks.iter()
    }

    fn place(&self, number: u64) -> Option<(usize, usize)> {
        let at = usize::try_from(number.checked_sub(self.first())?).ok()?;
        Some((at / CHUNK_LENGTH, at % CHUNK_LENGTH))
    }

    pub(super) fn get(&self, number: u64) -> Option<&T> {
        let (chunk, at) = self.place(number)?;
        self.chunks.get(chunk)?.get(at)
    }

    pub(super) fn get_mut(&mut self, number: u64) -> Option<&mut T> {
        let (chunk, at) = self.place(number)?;
        Arc::make_mut(self.chunks.get_mut(chunk)?).get_mut(at)
    }

    pub(super) fn push(&mut self, element: T) {
        match self.chunks.back_mut().filter(|chunk| chunk.len() < CHUNK_LENGTH) {
            Some(chunk) => Arc::make_mut(chunk).push(element),
            None => {
                let mut chunk = Vec::with_capacity(CHUNK_LENGTH);
                chunk.push(element);
                self.chunks.push_back(Arc::new(chunk));
            }
        }
        self.len += 1;
    }

    /// Drops all elements after number `last`.
    pub(super) fn truncate(&mut self, last: u64) {
        let keep = last.saturating_sub(self.dropped).min(self.len);
        let keep = usize::try_from(keep).unwrap_or(usize::MAX);
        self.chunks.truncate(keep.div_ceil(CHUNK_LENGTH));
        let rest = keep % CHUNK_LENGTH;
        if rest > 0
            && let Some(chunk) = self.chunks.back_mut().filter(|p| p.len() > rest)
        {
            *chunk = Arc::new(chunk[..rest].to_vec());
        }
        self.len = keep as u64;
    }

    /// Drops the oldest chunk, unless it is the only one.
    pub(super) fn drop_chunk(&mut self) {
        if self.chunks.len() > 1 && self.chunks.pop_front().is_some() {
            self.dropped += CHUNK_LENGTH as u64;
            self.len -= CHUNK_LENGTH as u64;
        }
    }

    /// Finds the first element for which `before` returns false, by bisection, and returns its
    /// number.
    pub(super) fn partition(&self, before: impl Fn(&T) -> bool) -> u64 {
        let chunk = self.chunks.partition_point(|chunk| chunk.last().is_some_and(&before));
        let within = self.chunks.get(chunk).map_or(0, |chunk| chunk.partition_point(&before));
        // The last chunk may have fewer elements.
        (self.first() + (chunk * CHUNK_LENGTH + within) as u64).min(self.last() + 1)
    }

    /// The elements from number `first` on, with their numbers.
    pub(super) fn from(&self, first: u64) -> impl DoubleEndedIterator<Item = (u64, &T)> {
        self.range(first, u64::MAX)
    }

    /// The elements from number `first` to `last`, both included, with their numbers.
    pub(super) fn range(
        &self,
        first: u64,
        last: u64,
    ) -> impl DoubleEndedIterator<Item = (u64, &T)> {
        let (first, last) = (first.max(self.first()), last.min(self.last()));
        (first..last + 1).filter_map(|number| Some((number, self.get(number)?)))
    }

    /// Changes every element for which `wants` returns true. Chunks without such an element stay
    /// shared.
    pub(super) fn change(&mut self, wants: impl Fn(&T) -> bool, mut change: impl FnMut(&mut T)) {
        for chunk in &mut self.chunks {
            if chunk.iter().any(&wants) {
                let changed = Arc::make_mut(chunk).iter_mut();
                changed.filter(|element| wants(element)).for_each(&mut change);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn roll(last: u64) -> ChunkedList<u64> {
        let mut roll = ChunkedList::after(0);
        (1..=last).for_each(|number| roll.push(number * 10));
        roll
    }

    #[test]
    fn elements_keep_their_numbers_whatever_is_dropped() {
        let mut roll = roll(5_000);
        roll.drop_chunk();
        roll.drop_chunk();
        assert_eq!((roll.first(), roll.last(), roll.len()), (2_049, 5_000, 2_952));
        assert_eq!((roll.get(2_048), roll.get(2_049)), (None, Some(&20_490)));
        assert_eq!((roll.get(5_000), roll.get(5_001)), (Some(&50_000), None));
        assert_eq!(roll.partition(|&n| n < 30_005), 3_001);
        assert_eq!(roll.partition(|_| true), 5_001);
        assert_eq!(roll.from(4_999).map(|(number, _)| number).collect::<Vec<_>>(), [4_999, 5_000]);
        (0..9).for_each(|_| roll.drop_chunk());
        assert_eq!(roll.first(), 4_097, "the last piece stays");
    }

    #[test]
    fn a_clone_shares_unchanged_chunks() {
        let one = roll(4_000);
        for last in [0, 1, 1_024, 1_025, 3_999, 4_000] {
            let mut two = one.clone();
            two.truncate(last);
            assert_eq!((two.last(), two.from(0).count() as u64), (last, last));
            two.push(7);
            assert_eq!(two.get(last + 1), Some(&7));
            assert_eq!(one.last(), 4_000, "the other keeps its own");
            let shared = one.chunks.iter().zip(&two.chunks).filter(|(a, b)| Arc::ptr_eq(a, b));
            assert_eq!(shared.count() as u64, last / CHUNK_LENGTH as u64);
        }
        let mut two = one.clone();
        two.change(|&n| n > 39_990, |n| *n = 0);
        let shared = one.chunks.iter().zip(&two.chunks).filter(|(a, b)| Arc::ptr_eq(a, b));
        assert_eq!((shared.count(), two.get(4_000), one.get(4_000)), (3, Some(&0), Some(&40_000)));
    }
}
