//! Decides which lines are the logs of peers.
//!
//! The lines of the [`Family`] are logs. Each other line needs evidence. It is a header if it counts
//! up, a row of totals if it sums the columns, and a peer if it has a role or an id, or stands between
//! logs. Otherwise two readings may remain, which the functions here return as `None`.

mod others;

use std::ops::RangeInclusive;

use super::family::{Family, block, ids};
use super::line::{Delimiter, Line};
use super::report::{ParseError, Problem};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    Peer,
    Indexes,
    Text,
}

struct Table<'a> {
    lines: &'a [Line],
    family: Family,
    /// The positions of the family's lines. There is at least one.
    members: Vec<usize>,
    /// The number of the line above the rule of a Markdown table.
    head: Option<usize>,
    /// The logs, and the lines that touch them.
    block: RangeInclusive<usize>,
    /// The part of each line's name that is numbered like the other logs.
    ids: Vec<Option<String>>,
}

/// The kind of each line.
///
/// # Errors
/// No line is a log, or two readings remain for one.
pub(super) fn kinds(lines: &[Line], head: Option<usize>) -> Result<Vec<Kind>, ParseError> {
    let Some(family) = Family::of(lines) else {
        let mistake = |line: &Line| Some(line.body.problem.clone()?.at(line.number));
        let typed = lines.iter().filter(|line| line.name.words() < 3);
        return Err(typed.filter_map(mistake).next().unwrap_or(Problem::NoLogs.at(0)));
    };
    let mut members: Vec<usize> = (0..lines.len()).filter(|at| family.has(&lines[*at])).collect();
    let is_plain = matches!(family, Family::Unnamed | Family::Delimiter(_));
    if is_plain
        && members.len() > 1
        && Some(lines[members[0]].number) == head
        && lines[members[0]].counts_up()
    {
        members.remove(0);
    }
    let (block, ids) = (block(lines, &members, head), ids(lines, &members));
    let table = Table { lines, family, members, head, block, ids };
    let kind = |(at, line): (usize, &Line)| {
        let kind = if table.members.contains(&at) { table.member(at) } else { table.other(at) };
        kind.ok_or_else(|| {
            line.body.problem.clone().unwrap_or(Problem::TwoReadings).at(line.number)
        })
    };
    let kinds = lines.iter().enumerate().map(kind).collect::<Result<Vec<_>, _>>()?;
    let peers: Vec<&Line> = (lines.iter().zip(&kinds))
        .filter_map(|(line, kind)| (*kind == Kind::Peer).then_some(line))
        .collect();
    if peers.is_empty() {
        return Err(Problem::NoLogs.at(0));
    }
    doubtful_number(&peers).or_else(|| repeated_name(&peers)).map_or(Ok(kinds), Err)
}

/// Alone, beside a `Leader` or beside itself, a word such as `Host` may not be the whole name.
fn doubtful_number(peers: &[&Line]) -> Option<ParseError> {
    let is_doubtful = |line: &&&Line| {
        let is_akin = |other: &&Line| {
            other.number != line.number && (other.name.has_role() || other.name == line.name)
        };
        // In `Follower 1  1 2`, the spaces set the log apart.
        let is_apart = line.wide_gaps().starts_with(&[false, true])
            && !peers.iter().any(|it| it.wide_gaps().ends_with(&[true; 2]));
        let may_be_value = line.delimiter == Delimiter::Space
            && line.has_separator
            && line.name.mentions_variable()
            && !line.body.is_list
            && !line.name.text.ends_with('s')
            && !line.name.is_variable();
        let is_word = line.name.is_plain_word() && (peers.len() == 1 || peers.iter().any(is_akin));
        may_be_value || line.loose_number().is_some() && (is_word || is_apart)
    };
    Some(Problem::NameOrTerm.at(peers.iter().find(is_doubtful)?.number))
}

/// A name that comes again begins a second example. Only followers need no names of their own.
fn repeated_name(peers: &[&Line]) -> Option<ParseError> {
    if peers.iter().all(|line| line.name == peers[0].name) {
        return None;
    }
    let repeats = |(at, line): &(usize, &&Line)| {
        let name = &line.name;
        let is_own = name.is_leader() || !name.pattern().is_empty();
        is_own && peers[..*at].iter().any(|earlier| earlier.name == *name)
    };
    let (_, line) = peers.iter().enumerate().find(repeats)?;
    Some(Problem::RepeatedName(line.name.short()).at(line.number))
}

impl Table<'_> {
    fn others(&self, at: usize) -> impl Iterator<Item = &Line> {
        self.members.iter().filter(move |it| **it != at).map(|it| &self.lines[*it])
    }

    /// A line of the family. Unless its name is like the others, it may still be a title or a header.
    fn member(&self, at: usize) -> Option<Kind> {
        let line = &self.lines[at];
        let is_first = at == self.members[0];
        let is_doubtful = match self.family {
            _ if self.members.len() == 1 => false,
            // `S1: votes for S2` says more about a peer that has its log in another line.
            Family::Pattern(_) if line.numbers().is_empty() && line.body.has_loose_words => {
                return self.others(at).any(|it| it.name == line.name).then_some(Kind::Text);
            }
            // `S3: (slow)` does not say that its log is empty, and `Server 1` may be a header.
            Family::Pattern(_) => {
                let may_be_header = is_first && line.delimiter == Delimiter::Space;
                !line.has_log() && (may_be_header || !line.is_blank())
            }
            // `Leader sends: [2]`, further down, is not a second leader.
            Family::Roles => {
                let is_second =
                    self.others(at).any(|it| it.name.is_leader() && it.number < line.number);
                line.name.is_leader() && is_second && !self.touches_family(at)
            }
            Family::Unnamed => {
                let (numbers, may_be_header) =
                    (line.numbers(), is_first && line.counts_up() && self.is_as_wide(at));
                let is_shared = |length| self.shares(at, length);
                match numbers[..] {
                    // No entry has term 0.
                    [0, ..] if may_be_header && !is_shared(1) => {
                        return (!line.body.is_list).then_some(Kind::Indexes);
                    }
                    [0 | 1, _, _, ..] => {
                        may_be_header && line.has_separator && !line.body.is_list && !is_shared(2)
                    }
                    [_, _, _, ..] => may_be_header && !is_shared(1),
                    _ => false,
                }
            }
            Family::Delimiter(_) if line.name.mentions_variable() => return self.other(at),
            Family::Delimiter(_) if self.is_named_as_peer(at) || line.name.is_id() => false,
            Family::Delimiter(Delimiter::Space) if line.numbers().len() == 1 => {
                if is_first && !self.touches_family(at) {
                    return Some(Kind::Text);
                }
                is_first || !self.shares(at, 1)
            }
            Family::Delimiter(_) if line.name.is_corner() && self.is_lone(at) => true,
            Family::Delimiter(_) if !self.is_between(at) && self.stands_out(at) => true,
            Family::Delimiter(delimiter) => {
                // `alice: 1 2 3` is a log among its like.
                let is_typed = delimiter == Delimiter::Colon
                    && self.shares(at, 1)
                    && !self.others(at).all(|it| it.name.is_label());
                self.is_total(at)
                    || is_first && line.counts_up() && self.is_as_wide(at) && !is_typed
            }
        };
        (!is_doubtful).then_some(Kind::Peer)
    }

    /// Returns true if a title or a summary could look like this line, unlike the other logs.
    fn stands_out(&self, at: usize) -> bool {
        let (line, names) = (&self.lines[at], Vec::from_iter(self.others(at).map(|it| &it.name)));
        let is_labelled = |it: &&Line| {
            it.delimiter == line.delimiter
                && it.has_log()
                && (it.name.is_label() || it.name.id_pattern().is_some())
        };
        let are_words = names.iter().all(|it| it.is_word_like(names[0]));
        let is_odd_number = line.numbers().len() == 1 && !line.name.is_word_like(names[0]);
        line.name.is_plain_word()
            && self.lines[self.block.clone()].iter().filter(is_labelled).count() > 1
            || names.len() > 1
                && are_words
                && is_odd_number
                && line.name.text.starts_with(char::is_uppercase)
    }

    /// Returns true for a role, and for an id that belongs to no second list, such as one of answers.
    fn is_named_as_peer(&self, at: usize) -> bool {
        let name = &self.lines[at].name;
        name.has_role()
            || name.is_id() && (self.family == Family::Roles || self.is_lone(at))
            || self.has_new_id(at)
    }

    /// Returns true for `S3 led term 2` beside `S1` and `S2`, unless `S3` has another line.
    fn has_new_id(&self, at: usize) -> bool {
        let is_taken = |other: usize| {
            other != at
                && self.lines[other].has_log()
                && self.ids[other] == self.ids[at]
                && (other < at && self.is_alike(other) || self.members.contains(&other))
        };
        self.ids[at].is_some() && self.is_beside(at) && !(0..self.lines.len()).any(is_taken)
    }

    fn is_lone(&self, at: usize) -> bool {
        let pattern = self.lines[at].name.pattern();
        self.lines.iter().filter(|it| it.name.pattern() == pattern).count() == 1
    }

    fn is_between(&self, at: usize) -> bool {
        self.members[0] < at && self.members.last() > Some(&at)
    }

    /// Returns true for a line between logs that is written like them, and belongs to none of them.
    fn is_row_between(&self, at: usize) -> bool {
        let line = &self.lines[at];
        let has_label = line.delimiter != Delimiter::Space || line.numbers().len() > 1;
        self.is_between(at)
            && self.is_alike(at)
            && has_label
            && self.is_lone(at)
            && !self.is_about_other(at)
    }

    fn is_beside(&self, at: usize) -> bool {
        self.block.contains(&at)
    }

    fn is_alike(&self, at: usize) -> bool {
        self.lines[at].delimiter == self.lines[self.members[0]].delimiter
    }

    /// Returns true if no blank line and no other text lies between this line and the family.
    fn touches_family(&self, at: usize) -> bool {
        self.others(at).any(|other| other.number.abs_diff(self.lines[at].number) <= 1)
    }

    /// Returns true if another log begins with the same `length` terms.
    fn shares(&self, at: usize, length: usize) -> bool {
        self.others(at)
            .any(|it| it.numbers().get(..length) == self.lines[at].numbers().get(..length))
    }

    fn is_as_wide(&self, at: usize) -> bool {
        // Lines without names may begin with their peer's number.
        let has_corner = self.family == Family::Unnamed && !self.lines[at].name.text.is_empty();
        let width = self.lines[at].numbers().len() + usize::from(has_corner);
        self.others(at).all(|other| other.numbers().len() <= width)
    }

    fn is_total(&self, at: usize) -> bool {
        let logs: Vec<Vec<u64>> = self.others(at).map(Line::numbers).collect();
        let sum = |column: usize| {
            logs.iter().filter_map(|log| log.get(column)).fold(0, |sum, it| it.saturating_add(sum))
        };
        let numbers = self.lines[at].numbers();
        let is_last = self.members.last().is_some_and(|last| *last <= at);
        let has_sums = numbers.iter().enumerate().all(|(column, it)| *it == sum(column));
        let blanks = self.lines[self.block.clone()]
            .iter()
            .filter(|it| it.is_blank_row() && !it.has_log())
            .count();
        let (line, name) = (&self.lines[at], &self.lines[at].name);
        let is_odd_row = line.delimiter == Delimiter::Cell
            && self.members.contains(&at)
            && name.is_plain_word()
            && self.others(at).all(|it| !it.name.is_plain_word());
        is_last
            && logs.len() + blanks > 1
            && (numbers.len() > 1 || is_odd_row)
            && self.is_as_wide(at)
            && has_sums
    }
}
