//! Times as programs write them into their logs.

use raft_model::input::json::Decimal;
use raft_model::sorting;

use crate::recording::STEP_US;

pub(super) const SECOND_US: u64 = 1_000_000;
const DAY_S: u64 = 86_400;
/// The number of digits of the longest number that is read.
const DIGITS_MAX: usize = 30;

/// Returns true for a time since a date. Only other clocks start again with each run.
pub(super) fn has_date(time_us: u64) -> bool {
    time_us > 365 * DAY_S * SECOND_US
}

/// The number of digits at the start of a text.
pub(super) fn digits(text: &str) -> usize {
    text.bytes().take(DIGITS_MAX).take_while(u8::is_ascii_digit).count()
}

/// A time at the start of a text.
pub(super) struct Time<'a> {
    pub(super) us: u64,
    /// The text after the digits.
    pub(super) rest: &'a str,
    /// The text after the unit, AM or PM, or a zone that a space sets apart.
    pub(super) after_suffix: &'a str,
}

/// Reads a time at the start of a text.
///
/// The time is a clock time with an optional date before it, a duration with its units, or a number
/// of units of `10^places` microseconds. Without `places`, the digits of a Unix time show its unit,
/// a number with a fraction counts seconds, and an integer counts milliseconds.
pub(super) fn read(text: &str, places: Option<i32>) -> Option<Time<'_>> {
    let whole = Some(digits(text)).filter(|whole| *whole > 0)?;
    clock(text).or_else(|| minutes(text)).or_else(|| duration(text)).or_else(|| {
        let usual = if text[whole..].starts_with('.') { 6 } else { 3 };
        let (us, rest) = decimal(text, places.or_else(|| unix_places(text)).unwrap_or(usual))?;
        Some(Time { us, rest, after_suffix: rest })
    })
}

/// The time that a logger has put somewhere into a line, in UTC if it names a zone.
pub(super) fn stamp_in(line: &str) -> Option<u64> {
    let numbers = || {
        let starts = line.match_indices(|it: char| it.is_ascii_digit()).map(|(at, _)| at);
        starts.map(|at| line.split_at(at)).filter(|(before, _)| !before.ends_with(char::is_numeric))
    };
    let dated = |(_, text): (&str, &str)| {
        let (clock_text, time) = (date(text)?.1, clock(text)?);
        let written = &clock_text[..clock_text.len() - time.after_suffix.len()];
        time.us.checked_add_signed(-zone_us(written).unwrap_or(0))
    };
    // zap's default is a floating-point number of seconds, which its console prints as `1.7e+09`.
    let unix = |(before, text): (&str, &str)| {
        let is_stamp = before.is_empty() || before.trim_end().ends_with("\"ts\":");
        let (number, _) = is_stamp.then_some(text)?.split_once([',', '\t'])?;
        u64::try_from(Decimal::parse(number)?.in_parts(unix_places(text).unwrap_or(6))?).ok()
    };
    // The journal puts a coarser time without a year before that of the logger.
    (numbers().find_map(dated))
        .or_else(|| numbers().find_map(unix))
        .or_else(|| numbers().find_map(|(_, text)| Some(clock(text)?.us)))
}

/// Reads the `+08:00` or `-0700` at the end of a clock time.
fn zone_us(clock: &str) -> Option<i64> {
    let zone: i64 = clock[clock.find(['+', '-'])?..].replace(':', "").parse().ok()?;
    Some((zone / 100 * 60 + zone % 100) * 60_000_000)
}

/// Loggers count seconds, milliseconds, microseconds or nanoseconds since 1970. The number of
/// digits shows the unit.
pub(super) fn unix_places(text: &str) -> Option<i32> {
    let places = match digits(text) {
        10 => 6,
        13 => 3,
        16 => 0,
        19 => -3,
        _ => return None,
    };
    text.starts_with(['1', '2']).then_some(places)
}

/// Reads `15:04:05.000123`, `2024/01/02 3:04:05 PM` or `2024-01-02T15:04:05Z`. It ignores a zone.
fn clock(text: &str) -> Option<Time<'_>> {
    let (days, text) = date(text).unwrap_or((0, text));
    let (hours, text) = part(text, b":")?;
    let (minutes, text) = part(text, b":")?;
    let (seconds_us, text) = seconds(text)?;
    let zone = match text.as_bytes() {
        [b'Z', ..] => 1,
        [b'+' | b'-', zone @ ..] if days > 0 => {
            1 + zone.iter().take(5).take_while(|byte| matches!(byte, b'0'..=b':')).count()
        }
        _ => 0,
    };
    let rest = &text[zone..];
    let (hours, after_suffix) =
        half_of_day(hours, rest).unwrap_or((hours, after_spaced_zone(rest, days)));
    let minute_us = (days * DAY_S + hours * 3_600 + minutes * 60) * SECOND_US;
    Some(Time { us: minute_us.checked_add(seconds_us)?, rest, after_suffix })
}

/// Skips the ` +08:00` of TiKV or the ` -0700` of Go, which follow a date.
fn after_spaced_zone(text: &str, days: u64) -> &str {
    let zone = text.strip_prefix(" +").or_else(|| text.strip_prefix(" -")).filter(|_| days > 0);
    match zone.map(|zone| (digits(zone), zone)) {
        Some((4, zone)) => &zone[4..],
        Some((2, zone)) if zone[2..].strip_prefix(':').map(digits) == Some(2) => &zone[5..],
        _ => text,
    }
}

/// Reads AM or PM. Returns the hours since midnight.
fn half_of_day(hours: u64, text: &str) -> Option<(u64, &str)> {
    let (word, rest) = word(text.strip_prefix(' ').unwrap_or(text));
    let start = match word {
        "AM" | "am" => 0,
        "PM" | "pm" => 12,
        _ => return None,
    };
    (1..=12).contains(&hours).then_some((start + hours % 12, rest))
}

/// Reads `04:05.123`, a clock without hours.
fn minutes(text: &str) -> Option<Time<'_>> {
    let (minutes, text) = part(text, b":").filter(|(_, text)| digits(text) == 2)?;
    let (seconds_us, rest) = seconds(text)?;
    Some(Time { us: minutes * 60 * SECOND_US + seconds_us, rest, after_suffix: rest })
}

/// Reads the seconds of a clock. Python and Java write `05,123`, and some programs `05:123`.
fn seconds(text: &str) -> Option<(u64, &str)> {
    let (seconds_us, text) = decimal(text, 6)?;
    let millis = text.strip_prefix([',', ':']).filter(|rest| digits(rest) == 3);
    let (millis_us, text) = millis.and_then(|rest| decimal(rest, 3)).unwrap_or((0, text));
    Some((seconds_us.checked_add(millis_us)?, text))
}

/// Reads `150ms`, `1.2s` or `1m2.5s`, as Go prints a duration.
fn duration(text: &str) -> Option<Time<'_>> {
    let (_, rest) = decimal(text, 0)?;
    let (mut us, mut after_suffix) = amount(text)?;
    // Go writes at most hours, minutes and seconds.
    for _ in 0..2 {
        let Some((more_us, later)) = amount(after_suffix) else { break };
        (us, after_suffix) = (us.checked_add(more_us)?, later);
    }
    Some(Time { us, rest, after_suffix })
}

/// Reads a number and its unit.
fn amount(text: &str) -> Option<(u64, &str)> {
    let (unit, rest) = word(decimal(text, 0)?.1);
    let (places, factor) = match unit {
        "ns" => (-3, 1),
        "us" | "µs" | "μs" => (0, 1),
        "ms" => (3, 1),
        "s" => (6, 1),
        "m" => (6, 60),
        "h" => (6, 3_600),
        _ => return None,
    };
    Some((decimal(text, places)?.0.checked_mul(factor)?, rest))
}

/// Splits a text after its first letters. No unit has more than two.
fn word(text: &str) -> (&str, &str) {
    let is_letter = |letter: &char| letter.is_ascii_alphabetic() || matches!(letter, 'µ' | 'μ');
    text.split_at(text.chars().take(3).take_while(is_letter).map(char::len_utf8).sum())
}

/// Handles logs without dates that cross midnight. If all times are in the evening or the early
/// morning, the morning times belong to the next day.
fn past_midnight(times: &[Option<u64>]) -> Vec<Option<u64>> {
    const DAY_US: u64 = DAY_S * SECOND_US;
    let quarter = |time_us: u64| time_us / (DAY_US / 4);
    let is_night = times.iter().flatten().all(|time_us| matches!(quarter(*time_us), 0 | 3 | 4));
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
