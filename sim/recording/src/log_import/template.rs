//! The left side of a pattern: a line of a log with placeholders.

use super::pattern_error::PatternProblem;
use super::time;

/// The number of bytes of the longest word that is read.
const WORD_MAX: usize = 64;

/// The kind of text that a placeholder matches.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Shape {
    Number,
    Word,
    /// Any text up to the next part of the template.
    Text,
}

/// The names of all placeholders except `time`. The fields of the events have the same names.
const FIELDS: [(&str, Shape); 21] = [
    ("peer", Shape::Number),
    ("to", Shape::Number),
    ("from", Shape::Number),
    ("term", Shape::Number),
    ("vote", Shape::Number),
    ("commit", Shape::Number),
    ("index", Shape::Number),
    ("after", Shape::Number),
    ("log_term", Shape::Number),
    ("entries", Shape::Number),
    ("id", Shape::Number),
    ("number", Shape::Number),
    ("role", Shape::Word),
    ("type", Shape::Word),
    ("reject", Shape::Word),
    ("success", Shape::Word),
    ("granted", Shape::Word),
    ("command", Shape::Text),
    ("error", Shape::Text),
    ("text", Shape::Text),
    ("*", Shape::Text),
];

/// The units that a placeholder such as `{time:ms}` may name. With the number `n`, one unit is
/// `10^n` microseconds.
const UNITS: [(&str, i32); 8] = [
    ("ns", -3),
    ("us", 0),
    ("10us", 1),
    ("100us", 2),
    ("ms", 3),
    ("10ms", 4),
    ("100ms", 5),
    ("s", 6),
];

/// The names of all placeholders, for a message.
pub fn placeholder_names() -> String {
    FIELDS.iter().fold("time".into(), |names, (name, _)| names + ", " + name)
}

pub(super) fn field(name: &str) -> Option<(&'static str, Shape)> {
    FIELDS.iter().find(|(known, _)| *known == name).copied()
}

#[derive(Clone, Debug, PartialEq)]
enum TemplateToken {
    Character(char),
    /// One or more blanks.
    Blank,
    /// A time, with the unit if the template names one.
    Time(Option<i32>),
    Field(&'static str, Shape),
}

/// The values that a line has at the placeholders.
#[derive(Debug, Default)]
pub(super) struct Captures<'a> {
    pub(super) time_us: Option<u64>,
    values: Vec<(&'a str, &'a str)>,
    /// True if the template itself must match what follows the digits of a time.
    leaves_suffix: bool,
    has_seen_suffix: bool,
}

impl<'a> Captures<'a> {
    pub(super) fn get(&self, name: &str) -> Option<&'a str> {
        self.values.iter().find(|(other, _)| *other == name).map(|(_, value)| *value)
    }
}

/// A template matches anywhere in a line, so its first part is always `{*}`.
#[derive(Clone, Debug)]
pub(super) struct Template {
    parts: Vec<TemplateToken>,
    /// The longest run of ordinary characters. Searching for it rules out most lines quickly.
    longest_word: String,
}

impl Template {
    pub(super) fn read(mut text: &str) -> Result<Self, PatternProblem> {
        let mut parts = vec![TemplateToken::Field("*", Shape::Text)];
        while let Some(first) = text.chars().next() {
            let (part, rest) = match placeholder(text) {
                Some((name, rest)) => (TemplateToken::named(name)?, rest),
                None if first.is_whitespace() => (TemplateToken::Blank, text.trim_start()),
                None => (TemplateToken::Character(first), &text[first.len_utf8()..]),
            };
            parts.push(part);
            text = rest;
        }
        let letter = |part: &TemplateToken| match part {
            TemplateToken::Character(letter) => *letter,
            _ => ' ',
        };
        let letters: String = parts.iter().map(letter).collect();
        let longest_word = letters.split(' ').max_by_key(|word| word.len()).unwrap_or("").into();
        Ok(Self { parts, longest_word })
    }

    pub(super) fn has(&self, name: &str) -> bool {
        self.parts
            .iter()
            .any(|part| matches!(part, TemplateToken::Field(other, _) if *other == name))
    }

    /// Matches a line. A unit or PM after a time belongs to the time, unless the template matches
    /// only without it, as `{time}ms` does.
    pub(super) fn find<'a>(&self, line: &'a str) -> Option<Captures<'a>> {
        if !line.contains(&self.longest_word) {
            return None;
        }
        let mut captures = Captures::default();
        if self.capture(line, &mut captures).is_none() {
            captures.has_seen_suffix.then_some(())?;
            captures = Captures { leaves_suffix: true, ..Captures::default() };
            self.capture(line, &mut captures)?;
        }
        Some(captures)
    }

    /// Each free text ends at the first place where the following parts match.
    /// Without backtracking, the time depends only on the length of the line, not on the number of
    /// ways to divide the line.
    fn capture<'a>(&self, mut line: &'a str, captures: &mut Captures<'a>) -> Option<()> {
        let mut parts = &self.parts[..];
        while let [TemplateToken::Field(name, Shape::Text), behind @ ..] = parts {
            let fixed = behind
                .iter()
                .take_while(|part| !matches!(part, TemplateToken::Field(_, Shape::Text)));
            let (fixed, later) = behind.split_at(fixed.count());
            let (text, rest) =
                if behind.is_empty() { (line, "") } else { search(fixed, line, captures)? };
            captures.values.push((name, text.trim()));
            (line, parts) = (rest, later);
        }
        Some(())
    }
}

/// The name of a placeholder at the start of a text, and the rest. Other braces, such as those of
/// Go's `{Term:3 Success:true}`, are ordinary text.
pub(super) fn placeholder(text: &str) -> Option<(&str, &str)> {
    let (name, rest) = text.strip_prefix('{')?.split_once('}')?;
    let is_name =
        !name.is_empty() && name.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'_' | b'*'));
    (is_name || name.starts_with("time:")).then_some((name, rest))
}

/// The text before and after the first place where the parts match.
fn search<'a>(
    parts: &[TemplateToken],
    line: &'a str,
    captures: &mut Captures<'a>,
) -> Option<(&'a str, &'a str)> {
    let (known, mut previous) = (captures.values.len(), '\0');
    for (at, next) in line.char_indices() {
        // A match begins neither within a number nor within blanks.
        let is_within = previous.is_ascii_digit() && next.is_ascii_digit()
            || previous.is_whitespace() && next.is_whitespace();
        previous = next;
        if !is_within
            && let Some(rest) =
                parts.iter().try_fold(&line[at..], |rest, part| part.take(rest, captures))
            && !cuts_id(parts.first(), line, at)
            && !cuts_id(parts.last(), line, line.len() - rest.len())
        {
            return Some((&line[..at], rest));
        }
        captures.values.truncate(known);
    }
    None
}

/// Returns true if a placeholder at the edge of a match begins or ends within an id. Within the
/// match, the template itself says what stands beside a number, as in `C{commit}A{index}`.
fn cuts_id(edge: Option<&TemplateToken>, line: &str, at: usize) -> bool {
    let (before, after) = line.split_at(at);
    let start = before.bytes().rev().take(WORD_MAX).take_while(u8::is_ascii_alphanumeric).count();
    matches!(edge, Some(TemplateToken::Field(..) | TemplateToken::Time(_)))
        && start > 0
        && after.starts_with(|it: char| it.is_ascii_alphanumeric())
        && hexadecimal_id(&line[at - start..]).is_some()
}

/// The length of the word at the start of a text, if it is an id such as `4aa1c0de`. A short word
/// such as `C1` is rather a name and a number.
pub(super) fn hexadecimal_id(text: &str) -> Option<usize> {
    let length = text.bytes().take(WORD_MAX).take_while(u8::is_ascii_alphanumeric).count();
    let word = &text.as_bytes()[..length];
    let is_mixed = word.iter().any(u8::is_ascii_digit) && !word.iter().all(u8::is_ascii_digit);
    let length_min = if word.iter().any(u8::is_ascii_uppercase) { 8 } else { 4 };
    (is_mixed && length >= length_min && word.iter().all(u8::is_ascii_hexdigit)).then_some(length)
}

impl TemplateToken {
    fn named(name: &str) -> Result<Self, PatternProblem> {
        let part = match name.strip_prefix("time:") {
            Some(unit) => {
                UNITS.iter().find(|known| known.0 == unit).map(|unit| Self::Time(Some(unit.1)))
            }
            None if name == "time" => Some(Self::Time(None)),
            None => field(name).map(|(name, shape)| Self::Field(name, shape)),
        };
        part.ok_or_else(|| PatternProblem::Placeholder(name.into()))
    }

    /// Matches the start of a text, and returns the rest.
    fn take<'a>(&self, text: &'a str, captures: &mut Captures<'a>) -> Option<&'a str> {
        let (name, length) = match *self {
            Self::Character(character) => return text.strip_prefix(character),
            Self::Blank => return Some(text.trim_start()).filter(|rest| rest.len() < text.len()),
            Self::Time(places) => {
                let time = time::read(text, places)?;
                captures.time_us = Some(time.us);
                captures.has_seen_suffix |= time.after_suffix.len() < time.rest.len();
                return Some(if captures.leaves_suffix { time.rest } else { time.after_suffix });
            }
            // Labs write -1 for no vote.
            Self::Field(name @ "vote", _) if text.starts_with("-1") => (name, 2),
            Self::Field(name @ "number", _) if text.starts_with('-') => {
                (name, 1 + time::digits(&text[1..]))
            }
            Self::Field(name, Shape::Number) => (name, time::digits(text)),
            Self::Field(name, _) => {
                let is_letter = |byte: &u8| byte.is_ascii_alphanumeric() || *byte == b'_';
                (name, text.bytes().take(WORD_MAX).take_while(is_letter).count())
            }
        };
        let (value, rest) = text.split_at(length);
        captures.values.push((name, value));
        (length > 0).then_some(rest)
    }
}
