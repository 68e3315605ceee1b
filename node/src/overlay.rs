//! Uncommitted writes on top of the stored rows. Each operation takes a constant number of searches.
//!
//! Deleted rows are kept as *gaps*: ranges that reach from a deleted row to the next stored row that
//! is not deleted. An ordered read skips a gap in one step, however many rows it has. All calls
//! must get the same stored rows.

use std::collections::BTreeMap;
use std::ops::Bound::{Excluded, Included, Unbounded};

use bytes::Bytes;
use raft_kv::{MemEngine, WriteBatch};

/// Each key begins with the name of its column family, so this one follows them all.
const END: &[u8] = &[u8::MAX];

#[derive(Clone, Default)]
pub(crate) struct Overlay {
    /// They also count within a gap.
    written: BTreeMap<Vec<u8>, Bytes>,
    /// The start of each gap, and its exclusive end.
    gaps: BTreeMap<Vec<u8>, Vec<u8>>,
}

/// What a write has replaced.
pub(crate) struct Undo {
    key: Vec<u8>,
    written: Option<Bytes>,
    has_hidden_row: bool,
}

impl Overlay {
    pub(crate) fn get<'a>(&'a self, stored: &'a MemEngine, key: &[u8]) -> Option<&'a Bytes> {
        self.written.get(key).or_else(|| stored.get(key).filter(|_| self.gap_at(key).is_none()))
    }

    /// `None` deletes the row.
    pub(crate) fn write(&mut self, stored: &MemEngine, key: Vec<u8>, value: Option<Bytes>) -> Undo {
        let has_hidden_row = value.is_none() && self.hide(stored, &key);
        Undo { written: self.replace(&key, value), key, has_hidden_row }
    }

    /// Takes back the last write that is not undone yet.
    pub(crate) fn undo(&mut self, stored: &MemEngine, Undo { key, written, has_hidden_row }: Undo) {
        self.replace(&key, written);
        let Some((start, end)) = self.gap_at(&key).filter(|_| has_hidden_row) else { return };
        let parts = [(start.clone(), key.clone()), (key_after(stored, &key), end.clone())];
        self.gaps.remove(&parts[0].0);
        self.gaps.extend(parts.into_iter().filter(|(start, end)| start < end));
    }

    fn replace(&mut self, key: &[u8], value: Option<Bytes>) -> Option<Bytes> {
        match value {
            Some(value) => self.written.insert(key.to_vec(), value),
            None => self.written.remove(key),
        }
    }

    /// Returns false if `key` is not stored, or is already in a gap.
    fn hide(&mut self, stored: &MemEngine, key: &[u8]) -> bool {
        if stored.get(key).is_none() || self.gap_at(key).is_some() {
            return false;
        }
        let next = key_after(stored, key);
        let end = self.gaps.remove(&next).unwrap_or(next);
        match self.gaps.range_mut::<[u8], _>((Unbounded, Excluded(key))).next_back() {
            Some((_, previous_end)) if previous_end == key => *previous_end = end,
            _ => _ = self.gaps.insert(key.to_vec(), end),
        }
        true
    }

    fn gap_at(&self, key: &[u8]) -> Option<(&Vec<u8>, &Vec<u8>)> {
        let gap = self.gaps.range::<[u8], _>((Unbounded, Included(key))).next_back();
        gap.filter(|(_, end)| key < &end[..])
    }

    /// The first or the last row in `start..end`.
    pub(crate) fn outer_row<'a>(
        &'a self,
        stored: &'a MemEngine,
        (mut start, mut end): (&'a [u8], &'a [u8]),
        last: bool,
    ) -> Option<(&'a [u8], &'a Bytes)> {
        let written = self.written.range::<[u8], _>((Included(start), Excluded(end.max(start))));
        let written = outer(written, last).map(|(key, value)| (&key[..], value));
        let kept = loop {
            let row = outer(stored.range(start, end), last).map(|(key, value)| (&key[..], value));
            match row.and_then(|(key, _)| self.gap_at(key)) {
                Some((gap_start, _)) if last => end = gap_start,
                Some((_, gap_end)) => start = gap_end,
                None => break row,
            }
        };
        let is_further = |kept, written| if last { kept > written } else { kept < written };
        kept.filter(|kept| written.is_none_or(|written| is_further(kept.0, written.0))).or(written)
    }

    pub(crate) fn into_writes(self, stored: &MemEngine) -> WriteBatch {
        let mut batch = WriteBatch::default();
        let hidden = self.gaps.iter().flat_map(|(start, end)| stored.range(start, end));
        for (key, _) in hidden.filter(|(key, _)| !self.written.contains_key(&key[..])) {
            batch.delete(key.clone());
        }
        self.written.into_iter().for_each(|(key, value)| batch.put(key.as_slice().into(), value));
        batch
    }
}

fn outer<T>(mut rows: impl DoubleEndedIterator<Item = T>, last: bool) -> Option<T> {
    #[cfg(test)]
    tests::STEPS.set(tests::STEPS.get() + 1);
    if last { rows.next_back() } else { rows.next() }
}

fn key_after(stored: &MemEngine, key: &[u8]) -> Vec<u8> {
    outer(stored.range(&successor(key), END), false).map_or(END, |(key, _)| key).to_vec()
}

/// The lowest possible key after `key`.
pub(crate) fn successor(key: &[u8]) -> Vec<u8> {
    [key, &[0]].concat()
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::*;
    use crate::rng::Rng;

    thread_local! {
        /// The number of rows that searches have visited.
        pub(super) static STEPS: Cell<u32> = const { Cell::new(0) };
    }

    #[test]
    fn random_operations_agree_with_an_ordered_map_and_take_three_steps_at_most() {
        for seed in 0..60 {
            let rng = &mut Rng::new(seed);
            let (keys, puts) = (1 + rng.below(200_u8), rng.below(6));
            let key = |rng: &mut Rng| vec![rng.below(keys)];
            let value = |rng: &mut Rng| Bytes::from(rng.number().to_string());
            let mut model = BTreeMap::from_iter((0..keys).map(|_| (key(rng), value(rng))));
            let mut stored =
                MemEngine::from_iter(model.iter().map(|(key, it)| (key[..].into(), it.clone())));
            let (mut overlay, mut history) = (Overlay::default(), Vec::new());
            for _ in 0..400 {
                let (range, last) = (key(rng)..successor(&key(rng)), rng.below(2) == 0);
                let expected = outer(model.iter().filter(|(key, _)| range.contains(*key)), last);
                STEPS.set(0);
                let found = overlay.outer_row(&stored, (&range.start, &range.end), last);
                assert_eq!(found, expected.map(|(key, value)| (&key[..], value)), "seed {seed}");
                assert!(STEPS.take() <= 3, "seed {seed}: a read visits deleted rows");

                // Writing the row that a read has found is how a command drains a table.
                let key = found.filter(|_| rng.below(2) == 0).map_or(key(rng), |it| it.0.to_vec());
                assert_eq!(overlay.get(&stored, &key), model.get(&key), "seed {seed}");
                let (key, value) =
                    if let Some((undo, before)) = history.pop_if(|_| rng.below(3) == 0) {
                        overlay.undo(&stored, undo);
                        before
                    } else {
                        let value = (rng.below(10) < puts).then(|| value(rng));
                        let undo = overlay.write(&stored, key.clone(), value.clone());
                        history.push((undo, (key.clone(), model.get(&key).cloned())));
                        (key, value)
                    };
                assert!(STEPS.take() <= 1, "seed {seed}: a write visits other rows");
                model.remove(&key);
                model.extend(value.map(|value| (key, value)));
            }
            stored.write_owned(overlay.into_writes(&stored));
            assert!(stored.iter().map(|(key, value)| (key.to_vec(), value.clone())).eq(model));
        }
    }
}
