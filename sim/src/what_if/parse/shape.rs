//! Decides which lines are the logs of peers.
//!
//! The lines of the [`Family`] are logs. Each other line needs evidence. It is a header if it counts
//! up, a row of totals if it sums the columns, and a peer if it has a role or an id, or stands between
//! logs. Otherwise two readings may remain, which the functions here return as `None`.

use std::ops::RangeInclusive;

use super::columns::cells;
use super::family::{Family, block, ids};
use super::line::{Delimiter, Line};
use super::report::{ParseError, Problem};
use super::tokens::separator_of;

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
                !line.has_log()
                    && (may_be_header || !line.is_blank() && line.body.word_cell.is_none())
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
            Family::Delimiter(_) if !self.is_between(at) && self.stands_out(at) => true,
            Family::Delimiter(delimiter) => {
                // `alice: 1 2 3` is a log among its like.
                let is_typed = delimiter == Delimiter::Colon
                    && self.shares(at, 1)
                    && !line.name.is_corner()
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
        let are_words = names.iter().all(|it| it.is_word_like(names[0]));
        let is_odd_number = line.numbers().len() == 1 && !line.name.is_word_like(names[0]);
        line.name.is_plain_word() && names.iter().filter(|it| it.is_label()).count() > 1
            || names.len() > 1
                && are_words
                && is_odd_number
                && line.name.text.starts_with(char::is_uppercase)
    }

    /// A line outside of the family.
    fn other(&self, at: usize) -> Option<Kind> {
        let (line, is_named) = (&self.lines[at], self.is_named_as_peer(at));
        let (name, is_above) = (&line.name, at <= self.members[0]);
        let may_be_header = line.counts_up() && is_above && self.is_as_wide(at);
        let is_head = Some(line.number) == self.head;
        let has_list = line.numbers().len() > 1 || line.body.is_list;
        match line.delimiter {
            _ if line.is_comment => Some(Kind::Text),
            // The table's editor writes a new peer like this.
            Delimiter::Colon if name.text.is_empty() && line.has_log() => Some(Kind::Peer),
            _ if line.has_log()
                && self.is_alike(at)
                && self.has_new_id(at)
                && !line.is_phrase() =>
            {
                Some(Kind::Peer)
            }
            _ if line.counts_up() && (name.is_index() || name.has_index() && is_above) => {
                Some(Kind::Indexes)
            }
            _ if self.is_variable(at) => Some(Kind::Text),
            _ if is_head && line.counts_up() => (!is_named).then_some(Kind::Indexes),
            _ if self.may_name_columns(at) => None,
            _ if is_head && !line.has_log() && !is_named && !line.has_terms() => Some(Kind::Text),
            // Below a log, such a line may continue it.
            Delimiter::NoName if line.counts_up() => {
                let is_repeated =
                    self.lines[..at].iter().any(|it| it.name == *name && it.counts_up());
                (is_above || is_repeated || self.is_as_wide(at)).then_some(Kind::Indexes)
            }
            _ if may_be_header && !is_named => {
                let length = if line.delimiter == Delimiter::Colon { 1 } else { 2 };
                (name.is_corner() || !self.shares(at, length)).then_some(Kind::Indexes)
            }
            Delimiter::Cell if may_be_header && !name.has_role() => None,
            _ if !is_named && self.is_total(at) => {
                (!self.members.contains(&at)).then_some(Kind::Text)
            }
            _ if !line.has_log() && line.is_blank() => self.without_entries(at),
            _ if !line.has_log() || line.is_phrase() => self.with_words(at),
            _ if self.is_row_between(at) => Some(Kind::Peer),
            _ if name.mentions_variable() => {
                let is_apart = !self.is_beside(at) && self.ids[at].is_none();
                (is_apart || !has_list && !self.is_alike(at)).then_some(Kind::Text)
            }
            _ if has_list => {
                (is_named && (name.is_label() || self.is_beside(at))).then_some(Kind::Peer)
            }
            _ => self.with_one_number(at),
        }
    }

    /// Returns true for a word above each column of a table whose rows have no names.
    fn may_name_columns(&self, at: usize) -> bool {
        let names = cells(&self.lines[at].text);
        let fits = |row: &Line| row.name.text.is_empty() && row.numbers().len() <= names.len();
        at + 1 == self.members[0]
            && separator_of(&self.lines[at].text) == separator_of(&self.lines[at + 1].text)
            && separator_of(&self.lines[at].text).is_some()
            && names.iter().filter(|name| name.contains(char::is_alphabetic)).count() > 1
            && self.others(at).all(fits)
    }

    /// A heading, or an empty log without a mark. That needs a name like the others.
    fn without_entries(&self, at: usize) -> Option<Kind> {
        let (line, is_below) = (&self.lines[at], at > self.members[0]);
        let (name, is_row) = (&line.name, line.delimiter == Delimiter::Cell);
        let is_like = self.others(at).any(|it| it.name.is_word_like(name));
        let is_title =
            name.text.ends_with(['.', '?']) || !is_below && name.text.ends_with(char::is_numeric);
        let may_be_name = !is_title && (is_below || matches!(self.family, Family::Delimiter(_)));
        match self.is_alike(at) && (line.delimiter != Delimiter::Space || name.is_label()) {
            false => Some(Kind::Text),
            _ if is_row && (name.has_role() && name.is_label() || self.has_new_id(at)) => {
                Some(Kind::Peer)
            }
            _ if is_row && is_like && self.is_between(at) => Some(Kind::Peer),
            _ if self.is_named_as_peer(at)
                && (name.is_label() || is_row && is_below && self.is_beside(at)) =>
            {
                None
            }
            _ if is_row => {
                (!(self.is_between(at) || self.is_beside(at) && may_be_name)).then_some(Kind::Text)
            }
            _ => (!(self.is_beside(at) && is_like && is_below)).then_some(Kind::Text),
        }
    }

    /// A line with words among its numbers: a sentence, or a log with a remark or a typo.
    fn with_words(&self, at: usize) -> Option<Kind> {
        let (line, is_named) = (&self.lines[at], self.is_named_as_peer(at));
        let (count, is_beside) = (line.numbers().len(), self.is_beside(at));
        let is_row = self.is_alike(at)
            && line.delimiter != Delimiter::Space
            && line.delimiter != Delimiter::NoName;
        let has_typo = line.body.problem.is_some() && count > 0;
        match line.delimiter {
            Delimiter::Colon if is_named && line.has_log() => Some(Kind::Peer),
            _ if is_beside && line.has_terms() => None,
            _ if line.name.is_label()
                && count == 0
                && (line.has_log()
                    || is_named && self.is_alike(at) && line.body.problem.is_none()) =>
            {
                None
            }
            // Among logs without names, `- is behind` may be an empty one.
            Delimiter::NoName if line.has_log() && count == 0 && self.is_alike(at) => None,
            _ if is_beside
                && self.has_new_id(at)
                && (line.has_log() || is_row)
                && !line.has_full_stop =>
            {
                None
            }
            _ if line.is_sentence() => Some(Kind::Text),
            _ if is_row && is_beside && (line.has_log() || self.is_row_between(at)) => None,
            _ if line.body.problem == Some(Problem::Groups) => None,
            _ if !self.is_alike(at) && !is_named => Some(Kind::Text),
            _ => (!has_typo && (count == 0 || !is_beside)).then_some(Kind::Text),
        }
    }

    /// "Question 3" is a title, but a peer with at most one entry can look the same.
    fn with_one_number(&self, at: usize) -> Option<Kind> {
        let line = &self.lines[at];
        let (is_empty, is_beside) = (line.numbers().is_empty(), self.is_beside(at));
        let is_row = line.name.has_role()
            || self.has_new_id(at)
            || line.has_separator && at > self.members[0];
        match line.delimiter {
            _ if self.is_named_as_peer(at) && self.is_alike(at) => (is_empty
                || self.shares(at, 1)
                || line.name.has_role() && line.delimiter == Delimiter::Colon)
                .then_some(Kind::Peer),
            _ if is_row && is_beside || self.is_between(at) => None,
            Delimiter::Space if !is_empty && !line.wide_gaps().contains(&true) => Some(Kind::Text),
            _ => (!(self.is_alike(at) && is_beside)).then_some(Kind::Text),
        }
    }

    /// Returns true for `commitIndex: 2`, and for a variable of a role or of a peer with a log.
    fn is_variable(&self, at: usize) -> bool {
        let (line, name) = (&self.lines[at], &self.lines[at].name);
        let may_be_log = (line.has_terms() || line.body.is_list) && !name.is_progress();
        match name.is_variable() {
            true => !(may_be_log && (name.has_role() || name.text.contains('('))),
            false => name.mentions_variable() && !may_be_log && self.is_about_other(at),
        }
    }

    /// Returns true if the name contains that of another log, as `S1 sends` does.
    fn is_about_other(&self, at: usize) -> bool {
        let text = self.lines[at].name.text.to_lowercase();
        let has = |name: &str| {
            text.match_indices(name).any(|(start, _)| {
                let after = text[start + name.len()..].trim_start_matches('s');
                let is_part = |c: char| c.is_ascii_alphanumeric();
                !text[..start].ends_with(is_part) && !after.starts_with(is_part)
            })
        };
        self.others(at).any(|it| !it.name.text.is_empty() && has(&it.name.text.to_lowercase()))
    }

    /// Returns true for a role, and for an id that belongs to no second list, such as one of answers.
    fn is_named_as_peer(&self, at: usize) -> bool {
        let name = &self.lines[at].name;
        let is_lone =
            || self.lines.iter().filter(|it| it.name.pattern() == name.pattern()).count() == 1;
        name.has_role()
            || name.is_id() && (self.family == Family::Roles || is_lone())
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

    fn is_between(&self, at: usize) -> bool {
        self.members[0] < at && self.members.last() > Some(&at)
    }

    /// Returns true for a line between logs that is written like them, and belongs to none of them.
    fn is_row_between(&self, at: usize) -> bool {
        let line = &self.lines[at];
        let is_lone =
            || self.lines.iter().filter(|it| it.name.pattern() == line.name.pattern()).count() == 1;
        let has_label = line.delimiter != Delimiter::Space || line.numbers().len() > 1;
        self.is_between(at)
            && self.is_alike(at)
            && has_label
            && is_lone()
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
        is_last && logs.len() > 1 && numbers.len() > 1 && self.is_as_wide(at) && has_sums
    }
}
