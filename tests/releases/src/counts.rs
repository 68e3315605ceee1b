//! The result of a run, and the rule that says when one core is clearly worse than another.
//!
//! Two cores get the same plan from a seed, but one different message can change who wins an
//! election. So a single seed proves little, and the rule is a sign test over all seeds.

use std::ops::{Index, IndexMut};

/// Split votes can cause a wait of 15 election timeouts with any core.
const NORMAL_WAIT: u64 = 150;
/// With `async_persist`, each peer reads a batch with a membership change twice.
const REPEATED_READS: u64 = 300;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Count {
    /// 1 if the run broke a safety property.
    Violations,
    /// Errors and panics of the core.
    Errors,
    WritesApplied,
    ReadsAnswered,
    /// Ticks in which no majority follows a running leader.
    LeaderlessTicks,
    /// Ticks in which the peer with the highest priority leads, or the target of the last transfer.
    PreferredTicks,
    /// Entries that `Storage::entries` returned.
    EntriesRead,
    /// Ticks from the last fault until a leader has applied a new write.
    Wait,
}

impl Count {
    pub(crate) const ALL: [(Self, &str); 8] = [
        (Self::Violations, "violations"),
        (Self::Errors, "errors"),
        (Self::WritesApplied, "writes applied"),
        (Self::ReadsAnswered, "reads answered"),
        (Self::LeaderlessTicks, "leaderless ticks"),
        (Self::PreferredTicks, "preferred leads"),
        (Self::EntriesRead, "entries read"),
        (Self::Wait, "longest wait"),
    ];

    /// Returns true if `run` loses against `other`, which had the same seed.
    fn loses(self, run: &Counts, other: &Counts) -> bool {
        let exceeds = |high: u64, low: u64| high > low + (low / 10).max(5);
        match self {
            Self::Violations | Self::Errors => run[self] > other[self],
            Self::WritesApplied | Self::ReadsAnswered | Self::PreferredTicks => {
                exceeds(other[self], run[self])
            }
            Self::LeaderlessTicks => exceeds(run[self], other[self]),
            Self::Wait => run[self] > NORMAL_WAIT && exceeds(run[self], other[self]),
            // A run that lasts longer or applies more has to read more.
            Self::EntriesRead => {
                let does_more =
                    [Self::Violations, Self::WritesApplied].map(|it| it.loses(other, run));
                exceeds(run[self], other[self] + REPEATED_READS) && !does_more.contains(&true)
            }
        }
    }

    /// The sum, but of the waits the longest: their sum would hide a few long ones.
    pub(crate) fn total(self, runs: &[Counts]) -> u64 {
        let values = runs.iter().map(|run| run[self]);
        if self == Self::Wait { values.max().unwrap_or(0) } else { values.sum() }
    }

    /// The positions at which `runs` lose against `others`.
    pub(crate) fn losses(self, runs: &[Counts], others: &[Counts]) -> Vec<usize> {
        (0..runs.len()).filter(|&at| self.loses(&runs[at], &others[at])).collect()
    }

    /// Returns true if today's losses exceed its wins by three standard deviations of a fair coin.
    /// If the release has no violation or no error at all, one is enough.
    pub(crate) fn is_clearly_worse(self, today: &[Counts], release: &[Counts]) -> bool {
        let (lost, won) = (self.losses(today, release).len(), self.losses(release, today).len());
        let flawless = matches!(self, Self::Violations | Self::Errors) && self.total(release) == 0;
        lost > won && (flawless || (lost - won).pow(2) >= 9 * (lost + won))
    }
}

/// The value of each [`Count`] in one run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Counts([u64; Count::ALL.len()]);

impl Index<Count> for Counts {
    type Output = u64;

    fn index(&self, count: Count) -> &u64 {
        &self.0[count as usize]
    }
}

impl IndexMut<Count> for Counts {
    fn index_mut(&mut self, count: Count) -> &mut u64 {
        &mut self.0[count as usize]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each group has a number of seeds, today's value and the release's value.
    fn is_worse(count: Count, groups: &[(usize, u64, u64)]) -> bool {
        let run = |value| {
            let mut counts = Counts::default();
            counts[count] = value;
            counts
        };
        let pairs = groups.iter().flat_map(|&(seeds, new, old)| vec![(run(new), run(old)); seeds]);
        let (today, release): (Vec<_>, Vec<_>) = pairs.unzip();
        count.is_clearly_worse(&today, &release)
    }

    #[test]
    fn nine_losses_without_a_win_are_clearly_worse() {
        assert!(is_worse(Count::WritesApplied, &[(9, 80, 100), (91, 100, 100)]));
        assert!(!is_worse(Count::WritesApplied, &[(8, 80, 100), (92, 100, 100)]));
        assert!(is_worse(Count::LeaderlessTicks, &[(9, 100, 80)]));
    }

    #[test]
    fn small_differences_and_luck_are_not_clearly_worse() {
        assert!(!is_worse(Count::ReadsAnswered, &[(100, 95, 100)]));
        assert!(!is_worse(Count::ReadsAnswered, &[(60, 0, 100), (40, 100, 0)]));
    }

    #[test]
    fn a_few_long_waits_are_clearly_worse_although_most_waits_are_shorter() {
        assert!(is_worse(Count::Wait, &[(9, 200, 30), (91, 20, 30)]));
        assert!(!is_worse(Count::Wait, &[(100, NORMAL_WAIT, 30)]));
    }

    #[test]
    fn one_violation_is_clearly_worse_than_none() {
        assert!(is_worse(Count::Violations, &[(1, 1, 0), (99, 0, 0)]));
        assert!(!is_worse(Count::Violations, &[(2, 1, 0), (1, 0, 1)]));
    }
}
