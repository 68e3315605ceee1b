//! A compact record of the entries that were seen at each log index.

use std::collections::VecDeque;

use rustc_hash::FxHashMap;

/// One record for each index, without gaps. Indices before the first or far beyond the last record
/// are not stored.
#[derive(Clone, Debug, Default)]
pub(crate) struct IndexedRing<T> {
    first: u64,
    items: VecDeque<T>,
}

/// An index is not stored if it is at least this far beyond the end of the ring. A correct log has
/// no such gap, and filling the gap with empty records would waste memory.
const GAP_MAX: u64 = 1 << 16;

impl<T: Copy + Default> IndexedRing<T> {
    fn position(&self, index: u64) -> Option<usize> {
        usize::try_from(index.checked_sub(self.first)?).ok()
    }

    pub(crate) fn get(&self, index: u64) -> Option<T> {
        self.items.get(self.position(index)?).copied()
    }

    /// The record at `index`, which is created if necessary. Returns none if the index is not
    /// stored.
    pub(crate) fn slot(&mut self, index: u64) -> Option<&mut T> {
        if self.items.is_empty() {
            self.first = index;
        }
        let next = self.first + self.items.len() as u64;
        if index >= next + GAP_MAX {
            return None;
        }
        for _ in next..=index {
            self.items.push_back(T::default());
        }
        let position = self.position(index)?;
        self.items.get_mut(position)
    }

    /// Drops all records up to and including index `floor`.
    pub(crate) fn forget(&mut self, floor: u64) {
        while self.first <= floor && self.items.pop_front().is_some() {
            self.first += 1;
        }
        if self.items.len() < self.items.capacity() / 4 {
            self.items.shrink_to(self.items.len() * 2);
        }
    }

    pub(crate) fn len(&self) -> usize {
        self.items.len()
    }
}

/// An entry as it was first seen: a hash of its data, and the term of the entry before it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Slot {
    pub(crate) term: u64,
    pub(crate) hash: u64,
    pub(crate) previous_term: u64,
}

/// All entries that were ever in a log, by index and term.
#[derive(Clone, Debug, Default)]
pub(crate) struct Slots {
    floor: u64,
    /// The entry that was seen first at each index. Term 0 means none.
    first_seen: IndexedRing<Slot>,
    /// Entries that were seen later at the same index, with another term.
    others: FxHashMap<(u64, u64), Slot>,
}

impl Slots {
    /// The entry with this index and term, as it was first seen.
    pub(crate) fn get(&self, index: u64, term: u64) -> Option<Slot> {
        let slot = self.first_seen.get(index).filter(|slot| slot.term == term);
        // Most indices have only one entry, so this lookup is rare.
        slot.or_else(|| self.others.get(&(index, term)).copied())
    }

    /// Stores an entry, unless there is one with the same index and term.
    pub(crate) fn add(&mut self, index: u64, slot: Slot) {
        if index <= self.floor {
            return;
        }
        match self.first_seen.slot(index) {
            Some(first) if first.term == 0 => *first = slot,
            Some(first) if first.term == slot.term => {}
            _ => {
                self.others.entry((index, slot.term)).or_insert(slot);
            }
        }
    }

    /// Drops all entries up to `floor`. No correct peer appends there any more.
    pub(crate) fn forget(&mut self, floor: u64) {
        self.floor = self.floor.max(floor);
        self.first_seen.forget(floor);
        self.others.retain(|&(index, _), _| index > floor);
    }

    pub(crate) fn len(&self) -> usize {
        self.first_seen.len() + self.others.len()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn slot(term: u64, hash: u64) -> Slot {
        Slot { term, hash, previous_term: 1 }
    }

    #[test]
    fn the_first_sight_of_an_entry_stays() {
        let mut slots = Slots::default();
        slots.add(7, slot(2, 20));
        slots.add(7, slot(2, 21));
        slots.add(7, slot(3, 30));
        slots.add(6, slot(2, 19));
        assert_eq!(slots.get(7, 2), Some(slot(2, 20)));
        assert_eq!(slots.get(7, 3), Some(slot(3, 30)));
        assert_eq!(slots.get(6, 2), Some(slot(2, 19)), "before the first");
        assert_eq!(slots.get(8, 2), None);
    }

    #[test]
    fn forgotten_slots_stay_empty() {
        let mut slots = Slots::default();
        for index in 1..=100 {
            slots.add(index, slot(1, index));
            slots.add(index, slot(2, index));
        }
        slots.forget(90);
        assert_eq!(slots.len(), 20);
        slots.add(90, slot(1, 1));
        assert_eq!((slots.get(90, 1), slots.get(91, 1)), (None, Some(slot(1, 91))));
    }

    #[test]
    fn a_far_index_costs_no_memory_for_the_gap() {
        let mut slots = Slots::default();
        slots.add(1, slot(1, 1));
        slots.add(u64::MAX / 2, slot(1, 2));
        assert_eq!(slots.len(), 2);
        assert_eq!(slots.get(u64::MAX / 2, 1), Some(slot(1, 2)));
    }
}
