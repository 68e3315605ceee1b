//! Times as programs write them into their logs.

use crate::input::json::Decimal;
use crate::recording::STEP_US;
use crate::sorting;

const SECOND_US: u64 = 1_000_000;
const DAY_S: u64 = 86_400;
/// The number of digits of the longest number that is read.
const DIGITS_MAX: usize = 30;

/// The number of digits at the start of a text.
pub(super) fn digits(text: &str) -> usize {
    text.bytes().take(DIGITS_MAX).take_while(u8::is_ascii_digit).count()
}

/// Reads a time at the start of a text. Returns it in microseconds, with the rest of the text.
///
/// The time is either a clock time with an optional date before it, or a number of units of
/// `10^places` microseconds. Without `places`, a number with a fraction counts seconds, and an
/// integer counts milliseconds.
pub(super) fn read(text: &str, places: Option<i32>) -> Option<(u64, &str)> {
    let has_fraction = text[digits(text)..].starts_with('.');
    clock(text).or_else(|| decimal(text, places.unwrap_or(if has_fraction { 6 } else { 3 })))
}

/// Reads `15:04:05.000123`, `2024/01/02 15:04:05` or `2024-01-02T15:04:05Z`. It ignores a zone.
fn clock(text: &str) -> Option<(u64, &str)> {
    let (days, text) = date(text).unwrap_or((0, text));
    let (hours, text) = part(text, b":")?;
    let (minutes, text) = part(text, b":")?;
    let (seconds_us, text) = decimal(text, 6)?;
    let (millis_us, text) = millis_after_comma(text).unwrap_or((0, text));
    let minute_us = (days * DAY_S + hours * 3_600 + minutes * 60) * SECOND_US + millis_us;
    let zone = match text.as_bytes() {
        [b'Z', ..] => 1,
        [b'+' | b'-', zone @ ..] if days > 0 => {
            1 + zone.iter().take(5).take_while(|byte| matches!(byte, b'0'..=b':')).count()
        }
        _ => 0,
    };
    Some((minute_us.checked_add(seconds_us)?, &text[zone..]))
}

/// Python and Java log `15:04:05,123`.
fn millis_after_comma(text: &str) -> Option<(u64, &str)> {
    decimal(text.strip_prefix(',').filter(|rest| digits(rest) == 3)?, 3)
}

/// Handles logs without dates that cross midnight. If all times are in the evening or the early
/// morning, the morning times belong to the next day.
fn past_midnight(times: &[Option<u64>]) -> Vec<Option<u64>> {
    const DAY_US: u64 = DAY_S * SECOND_US;
    let quarter = |time_us: u64| time_us / (DAY_US / 4);
    let is_night = times.iter().flatten().all(|time_us| matches!(quarter(*time_us), 0 | 3));
    let moved =
        |time_us| if is_night && quarter(time_us) == 0 { time_us + DAY_US } else { time_us };
    times.iter().map(|time| time.map(moved)).collect()
}

/// Reads a date as the number of days since the year 0.
fn date(text: &str) -> Option<(u64, &str)> {
    let (year, text) = part(text, b"/-")?;
    let (month, text) = part(text, b"/-")?;
    let (day, text) = part(text, b" T")?;
    // Years begin in March here, so that a leap day is the last day of its year.
    let (year, month) =
        if month > 2 { (year, month - 3) } else { (year.checked_sub(1)?, month + 9) };
    Some((year * 365 + year / 4 - year / 100 + year / 400 + (153 * month + 2) / 5 + day, text))
}

/// Reads up to four digits and one of the separators.
fn part<'a>(text: &'a str, separators: &[u8]) -> Option<(u64, &'a str)> {
    let (number, rest) = text.split_at(digits(text).min(4));
    let rest = separators.contains(rest.as_bytes().first()?).then(|| &rest[1..])?;
    Some((number.parse().ok()?, rest))
}

fn decimal(text: &str, places: i32) -> Option<(u64, &str)> {
    let whole = Some(digits(text)).filter(|&whole| whole > 0)?;
    let fraction = text[whole..].strip_prefix('.').map_or(0, digits);
    let (number, rest) = text.split_at(if fraction > 0 { whole + 1 + fraction } else { whole });
    Some((u64::try_from(Decimal::parse(number)?.in_parts(places)?).ok()?, rest))
}

/// Orders lines by their times. Returns each line's time since the first line, and its index.
///
/// A line without a time follows the line before it. Lines with the same time are moved one
/// microsecond apart, because a recording would treat them as one change. If no line has a time,
/// each line counts as one step.
pub(super) fn in_order(times: &[Option<u64>]) -> Vec<(u64, usize)> {
    let times = past_midnight(times);
    let Some(first_us) = times.iter().flatten().min() else {
        return (0..times.len()).map(|at| (at as u64 * STEP_US, at)).collect();
    };
    let (mut order, mut written_us) = (Vec::new(), 0);
    for (at, time) in times.iter().enumerate() {
        written_us = time.map_or(written_us, |time| time - first_us);
        order.push((written_us, at));
    }
    sorting::sort(&mut order);
    let mut free_us = 0;
    for (at_us, _) in &mut order {
        *at_us = free_us.max(*at_us);
        free_us = at_us.saturating_add(1);
    }
    order
}
