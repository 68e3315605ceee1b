//! The left side of a pattern: a line of a log with placeholders.

use super::pattern_error::PatternProblem;
use super::time;

/// The kind of text that a placeholder matches.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Shape {
    Number,
    Word,
    /// Any text up to the next part of the template.
    Text,
}

/// The names of all placeholders except `time`. The fields of the events have the same names.
const FIELDS: [(&str, Shape); 19] = [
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
    ("role", Shape::Word),
    ("type", Shape::Word),
    ("reject", Shape::Word),
    ("success", Shape::Word),
    ("command", Shape::Text),
    ("error", Shape::Text),
    ("text", Shape::Text),
    ("*", Shape::Text),
];

/// The units that a placeholder such as `{time:ms}` may name. With the number `n`, one unit is
/// `10^n` microseconds.
const UNITS: [(&str, i32); 5] = [("ns", -3), ("us", 0), ("100us", 2), ("ms", 3), ("s", 6)];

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
}

impl<'a> Captures<'a> {
    pub(super) fn get(&self, name: &str) -> Option<&'a str> {
        self.values.iter().find(|(other, _)| *other == name).map(|(_, value)| *value)
    }
}

/// A template matches anywhere in a line, so its first part is always `{*}`.
#[derive(Clone, Debug)]
pub(super) struct Template(Vec<TemplateToken>);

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
        Ok(Self(parts))
    }

    pub(super) fn has(&self, name: &str) -> bool {
        self.0.iter().any(|part| matches!(part, TemplateToken::Field(other, _) if *other == name))
    }

    /// Matches a line. Each free text ends at the first place where the following parts match.
    /// Without backtracking, the time depends only on the length of the line, not on the number of
    /// ways to divide the line.
    pub(super) fn find<'a>(&self, mut line: &'a str) -> Option<Captures<'a>> {
        let (mut captures, mut parts) = (Captures::default(), &self.0[..]);
        while let [TemplateToken::Field(name, Shape::Text), behind @ ..] = parts {
            let fixed = behind
                .iter()
                .take_while(|part| !matches!(part, TemplateToken::Field(_, Shape::Text)));
            let (fixed, later) = behind.split_at(fixed.count());
            let (text, rest) =
                if behind.is_empty() { (line, "") } else { search(fixed, line, &mut captures)? };
            captures.values.push((name, text.trim()));
            (line, parts) = (rest, later);
        }
        Some(captures)
    }
}

/// The name of a placeholder at the start of a text, and the rest. Other braces, such as those of
/// Go's `{Term:3 Success:true}`, are ordinary text.
fn placeholder(text: &str) -> Option<(&str, &str)> {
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
        {
            return Some((&line[..at], rest));
        }
        captures.values.truncate(known);
    }
    None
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
        const WORD_MAX: usize = 64;
        let (name, length) = match *self {
            Self::Character(character) => return text.strip_prefix(character),
            Self::Blank => return Some(text.trim_start()).filter(|rest| rest.len() < text.len()),
            Self::Time(places) => {
                let (time_us, rest) = time::read(text, places)?;
                captures.time_us = Some(time_us);
                return Some(rest);
            }
            // Labs write -1 for no vote.
            Self::Field(name @ "vote", _) if text.starts_with("-1") => (name, 2),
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
