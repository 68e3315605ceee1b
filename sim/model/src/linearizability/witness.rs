//! Merges the orders of independent keys into one order of the whole history.

use super::history::History;
use crate::sorting;

/// The operations that have a place in the order.
#[derive(Debug)]
pub(super) struct Witness {
    /// For each operation: the time at which it takes effect, its rank, and its position in the
    /// history.
    places: Vec<(u64, usize, usize)>,
}

impl Witness {
    pub(super) fn new(history: &History) -> Self {
        Self { places: Vec::with_capacity(history.operations().len()) }
    }

    /// `time` must lie between the request and the answer of the operation. `rank` orders the
    /// operations on a key that take effect at the same time.
    pub(super) fn add(&mut self, time: u64, rank: usize, operation: usize) {
        self.places.push((time, rank, operation));
    }

    /// Adds operations in a valid order. Each takes effect as early as that order allows.
    pub(super) fn add_in_order(&mut self, history: &History, order: impl Iterator<Item = usize>) {
        let mut time = 0;
        for (rank, operation) in order.enumerate() {
            time = history.operations()[operation].invoked.max(time);
            self.add(time, rank, operation);
        }
    }

    /// Returns the ids of the operations in the merged order.
    pub(super) fn ids(mut self, history: &History) -> Vec<u64> {
        let operations = history.operations();
        let bits = |number: u64| u64::BITS - number.leading_zeros();
        let (times, ranks) =
            self.places.iter().fold((0, 0), |all, (time, rank, _)| (all.0 | time, all.1 | rank));
        let (rank_bits, operation_bits) = (bits(ranks as u64), bits(operations.len() as u64));
        if bits(times) + rank_bits + operation_bits > u64::BITS {
            sorting::sort(&mut self.places);
            return self.places.iter().map(|(.., operation)| operations[*operation].id).collect();
        }
        // The sort above would be a quarter of the whole check. Single numbers sort much faster.
        let packed = self.places.iter().map(|&(time, rank, operation)| {
            (time << rank_bits | rank as u64) << operation_bits | operation as u64
        });
        let mut packed: Vec<u64> = packed.collect();
        packed.sort_unstable();
        let operation = |packed: u64| usize::try_from(packed % (1 << operation_bits)).ok();
        packed
            .into_iter()
            .map(|packed| operation(packed).map_or(0, |at| operations[at].id))
            .collect()
    }
}
