//! Clocks that start again: those without hours, without PM, or without a date.

use crate::log_import::time::SECOND_US;

const HOUR_US: u64 = 3_600 * SECOND_US;
const DAY_US: u64 = 24 * HOUR_US;
/// Such clocks start again after these times.
const PERIODS_US: [u64; 3] = [HOUR_US, 12 * HOUR_US, DAY_US];
/// The longest pause of a log in which its clock is seen to start again.
const PAUSE_US_MAX: u64 = 300 * SECOND_US;
/// A thread may read the clock this long before it prints.
const LATE_US_MAX: u64 = 100_000;

/// Returns true if a time is too early for a line that follows the other.
pub(super) fn jumps(earlier_us: u64, time_us: u64) -> bool {
    earlier_us.saturating_sub(time_us) > LATE_US_MAX
}

/// Makes the times go on where the clock starts again.
pub(super) fn add_periods<'a>(times_us: impl Iterator<Item = &'a mut u64>) {
    let period = |from_us: u64, to_us: u64| {
        let fall_us = from_us.checked_sub(to_us)?;
        let period =
            PERIODS_US.into_iter().find(|it| (it - PAUSE_US_MAX..=*it).contains(&fall_us))?;
        // With a date, only a clock without PM starts again: after 12:59.
        let is_noon = period == 12 * HOUR_US && from_us % DAY_US / HOUR_US == 12;
        (from_us < DAY_US || is_noon).then_some(period)
    };
    let (mut previous_us, mut added_us) = (0, 0_u64);
    for time_us in times_us {
        added_us += period(previous_us, *time_us).unwrap_or(0);
        // A late line, or the log of the next peer, is from before the clock started again.
        added_us -= period(*time_us, previous_us).filter(|it| *it <= added_us).unwrap_or(0);
        previous_us = std::mem::replace(time_us, time_us.saturating_add(added_us));
    }
}
