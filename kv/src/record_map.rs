//! The ordered map inside of an engine.
//!
//! A `BTreeMap` would spend a tenth of a simulator's time on searching. But a peer mostly writes in
//! two ways: it overwrites a few keys again and again, and it adds or removes neighbouring log
//! entries. This map remembers where it wrote, so that most writes need no search.

use bytes::Bytes;

use crate::key::{Key, SMALL_HASH_BITS};

/// A key and its value.
pub type Record = (Key, Bytes);

/// The most records in one block. An insertion moves up to this number of records.
const BLOCK_MAX: usize = 32;
/// The number of slots in `RecordMap::hints`: one for each value of [`Key::small_hash`].
const HINTS: usize = 1 << SMALL_HASH_BITS;

/// Records in the order of their keys.
#[derive(Clone, Debug, Default)]
pub(crate) struct RecordMap {
    /// The records in key order, split into blocks. No block is empty.
    blocks: Vec<Vec<Record>>,
    len: usize,
    /// The place behind the last record that was added or removed.
    cursor: RecordLocation,
    /// The places of overwritten records, by [`Key::small_hash`]. Empty until a record is
    /// overwritten. A place is stored as `block * BLOCK_MAX + position`, if that fits. Like
    /// `cursor`, it may be outdated, so each use compares the key.
    hints: Vec<u16>,
}

/// The number of a block, and a position in that block.
type RecordLocation = (usize, usize);

impl RecordMap {
    pub(crate) fn len(&self) -> usize {
        self.len
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = &Record> {
        self.blocks.iter().flatten()
    }

    pub(crate) fn get(&self, key: &Key) -> Option<&Bytes> {
        let (block, position) = self.hint(key).or_else(|| self.find(key).ok())?;
        Some(&self.blocks[block][position].1)
    }

    /// The records with keys in `start..end`. Empty if `end` is before `start`.
    pub(crate) fn range<'a>(
        &'a self,
        start: &Key,
        end: &Key,
    ) -> impl DoubleEndedIterator<Item = &'a Record> + use<'a> {
        let from = self.lower_bound(start);
        let to = self.lower_bound(end).max(from);
        (from.0..self.blocks.len().min(to.0 + 1)).flat_map(move |block| {
            let records = &self.blocks[block];
            let first = if block == from.0 { from.1 } else { 0 };
            &records[first..if block == to.0 { to.1 } else { records.len() }]
        })
    }

    /// Writes `value` at `key` and returns the old value.
    #[inline]
    pub(crate) fn insert(&mut self, key: Key, value: Bytes) -> Option<Bytes> {
        match self.hint(&key) {
            Some((block, position)) => {
                Some(std::mem::replace(&mut self.blocks[block][position].1, value))
            }
            None => self.find_and_insert(key, value),
        }
    }

    fn find_and_insert(&mut self, key: Key, value: Bytes) -> Option<Bytes> {
        match self.find(&key) {
            Ok((block, position)) => {
                self.hints.resize(HINTS, 0);
                let hint = u16::try_from(block * BLOCK_MAX + position);
                self.hints[key.small_hash()] = hint.unwrap_or_default();
                Some(std::mem::replace(&mut self.blocks[block][position].1, value))
            }
            Err(place) => {
                let (block, position) = self.make_room(place);
                self.blocks[block].insert(position, (key, value));
                self.cursor = (block, position + 1);
                self.len += 1;
                None
            }
        }
    }

    /// Deletes `key` and returns its value.
    pub(crate) fn remove(&mut self, key: &Key) -> Option<Bytes> {
        let (block, position) = self.hint(key).or_else(|| self.find(key).ok())?;
        let records = &mut self.blocks[block];
        let (_, value) = records.remove(position);
        if records.is_empty() {
            self.blocks.remove(block);
        } else if position > 0 && records.len() < records.capacity() / 4 {
            // Blocks are never merged, so free the unused memory. Skip this if the first record was
            // removed: the log is then being compacted, and the block is usually empty soon.
            records.shrink_to_fit();
        }
        self.cursor = (block, position);
        self.len -= 1;
        Some(value)
    }

    fn key_at(&self, (block, position): RecordLocation) -> Option<&Key> {
        Some(&self.blocks.get(block)?.get(position)?.0)
    }

    /// The remembered place of `key`, if it is still right.
    #[inline]
    fn hint(&self, key: &Key) -> Option<RecordLocation> {
        let hint = usize::from(*self.hints.get(key.small_hash())?);
        let place = (hint / BLOCK_MAX, hint % BLOCK_MAX);
        (self.key_at(place)? == key).then_some(place)
    }

    /// Returns `Ok` with the place of `key`, or `Err` with the place at which to insert it.
    fn find(&self, key: &Key) -> Result<RecordLocation, RecordLocation> {
        if let Some(next) = self.key_at(self.cursor) {
            let (block, position) = self.cursor;
            if key == next {
                return Ok(self.cursor);
            }
            if position > 0 && key < next && self.blocks[block][position - 1].0 < *key {
                return Err(self.cursor);
            }
        }
        let place = self.lower_bound(key);
        if self.key_at(place) == Some(key) { Ok(place) } else { Err(place) }
    }

    /// The place of the first record whose key is not less than `key`, or the end of the last
    /// block.
    fn lower_bound(&self, key: &Key) -> RecordLocation {
        let Some((_, earlier)) = self.blocks.split_last() else { return (0, 0) };
        let is_before = |record: &Record| record.0 < *key;
        let block = earlier.partition_point(|records| records.last().is_some_and(is_before));
        (block, self.blocks[block].partition_point(is_before))
    }

    /// Splits the block of a place if the block is full. Returns where that place is after the
    /// split.
    fn make_room(&mut self, (block, position): RecordLocation) -> RecordLocation {
        let Some(records) = self.blocks.get_mut(block) else {
            self.blocks.push(Vec::new());
            return (0, 0);
        };
        if records.len() < BLOCK_MAX {
            return (block, position);
        }
        // New log entries are inserted near the end of a block. Splitting there, and not in the
        // middle, keeps the earlier blocks full.
        let split = position.max(BLOCK_MAX / 2);
        let mut later = Vec::with_capacity(BLOCK_MAX);
        later.extend(records.drain(split..));
        self.blocks.insert(block + 1, later);
        if position < split { (block, position) } else { (block + 1, position - split) }
    }
}

impl PartialEq for RecordMap {
    fn eq(&self, other: &Self) -> bool {
        self.len == other.len && self.iter().eq(other.iter())
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use proptest::prelude::*;
    use proptest::test_runner::{Config, RngSeed};

    use super::*;

    /// Keys in the order of their numbers. Every fifth is too long to be stored inline.
    fn key(number: u16) -> Key {
        let tail = if number.is_multiple_of(5) { 30 } else { 0 };
        Key::of(&[&number.to_be_bytes(), &vec![7; tail]])
    }

    /// Generates runs of operations. A run is the first key, the number of keys, the step between
    /// keys, and true to write or false to delete them.
    fn runs() -> impl Strategy<Value = Vec<(u16, u16, u16, bool)>> {
        prop::collection::vec((0..300_u16, 1..90_u16, 0..4_u16, prop::bool::weighted(0.6)), 1..30)
    }

    proptest! {
        #![proptest_config(Config { rng_seed: RngSeed::Fixed(1), ..Config::with_cases(100) })]

        #[test]
        fn it_behaves_like_the_map_of_the_standard_library(runs in runs()) {
            let (mut map, mut model) = (RecordMap::default(), BTreeMap::new());
            for (first, count, distance, writes) in runs {
                for step in 0..count {
                    let (key, value) = (key(first + step * distance), key(step).to_bytes());
                    prop_assert_eq!(map.get(&key), model.get(&key));
                    if writes {
                        let old = map.insert(key.clone(), value.clone());
                        prop_assert_eq!(old, model.insert(key, value));
                    } else {
                        prop_assert_eq!(map.remove(&key), model.remove(&key));
                    }
                }
                prop_assert_eq!(map.len(), model.len());
                prop_assert!(map.iter().map(|(key, value)| (key, value)).eq(&model));
                let (start, end) = (key(count), key(first));
                let wanted = || model.keys().filter(|key| (&start..&end).contains(key));
                let found = || map.range(&start, &end).map(|(key, _)| key);
                prop_assert!(found().eq(wanted()) && found().rev().eq(wanted().rev()));
            }
        }
    }

    #[test]
    fn a_growing_log_fills_its_blocks() {
        let mut map = RecordMap::default();
        for number in std::iter::once(u16::MAX).chain(0..3_100) {
            map.insert(key(number), Bytes::new());
        }
        assert_eq!(map.blocks.len(), 3_100 / (BLOCK_MAX - 1));
    }
}
