//! Decides which lines are the logs of peers.
//!
//! The lines of the [`Family`] are logs. Each other line needs evidence. It is a header if it counts
//! up, a row of totals if it sums the columns, a peer if it has a role or an id, and text if it has no
//! list of numbers. Otherwise two readings remain, which the functions here return as `None`.

use super::family::Family;
use super::line::{Delimiter, Line};
use super::report::{ParseError, Problem};
use super::tokens::items;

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
    let table = Table { lines, family, members, head };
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
    doubtful_number(&peers).or_else(|| repeated_name(&peers)).map_or(Ok(kinds), Err)
}

/// Alone, beside a `Leader` or beside itself, a word such as `Host` may not be the whole name.
fn doubtful_number(peers: &[&Line]) -> Option<ParseError> {
    let is_doubtful = |line: &&&Line| {
        let is_akin = |other: &&Line| {
            other.number != line.number && (other.name.has_role() || other.name == line.name)
        };
        line.name.is_plain_word()
            && line.loose_number().is_some()
            && (peers.len() == 1 || peers.iter().any(is_akin))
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
        let is_odd_word = line.name.is_plain_word()
            && self.others(at).filter(|it| !it.name.is_plain_word()).count() > 1;
        let is_doubtful = match self.family {
            _ if self.members.len() == 1 => false,
            // `S1: votes for S2` says more about a peer that has its log in another line.
            Family::Pattern(_) if line.numbers().is_empty() && line.body.has_loose_words => {
                return self.others(at).any(|it| it.name == line.name).then_some(Kind::Text);
            }
            // `S3: (slow)` does not say that its log is empty, and `Server 1` may be a header.
            Family::Pattern(_) => {
                let may_be_header = is_first && line.delimiter == Delimiter::Space;
                !line.has_log() && (may_be_header || !line.body.remarks.is_empty())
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
                let is_shared =
                    |length| self.others(at).any(|it| it.numbers().starts_with(&numbers[..length]));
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
            Family::Delimiter(_) if line.name.has_role() || line.name.is_id() => false,
            Family::Delimiter(Delimiter::Space) if line.numbers().len() == 1 => {
                if is_first && !self.touches_family(at) {
                    return Some(Kind::Text);
                }
                is_first || !self.fits(at)
            }
            Family::Delimiter(_) if is_odd_word => true,
            Family::Delimiter(delimiter) => {
                // `alice: 1 2 3` is a log among its like.
                let is_typed = delimiter == Delimiter::Colon
                    && self.fits(at)
                    && self.others(at).all(|it| it.name.is_plain_word());
                self.is_total(at)
                    || is_first && line.counts_up() && self.is_as_wide(at) && !is_typed
            }
        };
        (!is_doubtful).then_some(Kind::Peer)
    }

    /// A line outside of the family.
    fn other(&self, at: usize) -> Option<Kind> {
        let (line, is_named) = (&self.lines[at], self.is_named_as_peer(at));
        let (name, count) = (&line.name, line.numbers().len());
        let may_be_header = line.counts_up() && at < self.members[0] && self.is_as_wide(at);
        let is_head = Some(line.number) == self.head;
        match line.delimiter {
            _ if line.is_comment => Some(Kind::Text),
            // The table's editor writes a new peer like this.
            Delimiter::Colon if name.text.is_empty() && line.has_log() => Some(Kind::Peer),
            _ if line.counts_up() && name.is_index() => Some(Kind::Indexes),
            _ if name.is_variable() || is_head && !line.has_log() => Some(Kind::Text),
            _ if is_head && line.counts_up() => (!is_named).then_some(Kind::Indexes),
            Delimiter::NoName if line.counts_up() => Some(Kind::Indexes),
            _ if may_be_header && !is_named => Some(Kind::Indexes),
            Delimiter::Cell if may_be_header && !name.has_role() => None,
            _ if !is_named && self.is_total(at) => Some(Kind::Text),
            _ if line.body.problem.is_some() || line.is_phrase() => self.with_words(at),
            // `Follower:` is a heading, or an empty log.
            _ if !line.has_log() => {
                (!(is_named && self.is_alike(at) && name.is_label())).then_some(Kind::Text)
            }
            _ if count > 1 || line.body.is_list => {
                (is_named && (name.is_label() || self.touches_family(at))).then_some(Kind::Peer)
            }
            _ => self.with_one_number(at),
        }
    }

    /// A line with words among its numbers: a sentence, or a log with a remark or a typo.
    fn with_words(&self, at: usize) -> Option<Kind> {
        const SHORT_WORDS_MAX: usize = 6;
        let (line, is_named) = (&self.lines[at], self.is_named_as_peer(at));
        let count = line.numbers().len();
        let words =
            items(&line.text).into_iter().filter(|it| it.text.starts_with(char::is_alphabetic));
        let is_long = line.name.words() > 2 || count < 2 && words.count() > SHORT_WORDS_MAX;
        let has_typo = line.body.problem.is_some() && count > 0;
        match line.delimiter {
            Delimiter::Colon if is_named && line.has_log() => Some(Kind::Peer),
            _ if line.name.is_label() && line.has_log() && count == 0 => None,
            // Among logs without names, `- is behind` may be an empty one.
            Delimiter::NoName if line.has_log() && count == 0 && self.is_alike(at) => None,
            _ if line.has_full_stop || is_long => Some(Kind::Text),
            _ if line.body.problem == Some(Problem::Groups) => None,
            _ if !self.is_alike(at) && !is_named => Some(Kind::Text),
            _ => (!has_typo && (count == 0 || !self.touches_family(at))).then_some(Kind::Text),
        }
    }

    /// "Question 3" is a title, but a peer with at most one entry can look the same.
    fn with_one_number(&self, at: usize) -> Option<Kind> {
        let (line, first) = (&self.lines[at], self.members[0]);
        let (is_empty, touches) = (line.numbers().is_empty(), self.touches_family(at));
        let is_row = line.name.has_role() || line.has_separator && at > first;
        match line.delimiter {
            _ if self.is_named_as_peer(at) && self.is_alike(at) => {
                (is_empty || self.fits(at)).then_some(Kind::Peer)
            }
            _ if is_row && touches || (first..*self.members.last()?).contains(&at) => None,
            Delimiter::Space => Some(Kind::Text),
            Delimiter::Cell | Delimiter::NoName if is_empty => Some(Kind::Text),
            _ => (!(self.is_alike(at) && touches)).then_some(Kind::Text),
        }
    }

    /// Returns true for a role, and for an id that belongs to no second list, such as one of answers.
    fn is_named_as_peer(&self, at: usize) -> bool {
        let name = &self.lines[at].name;
        let is_lone =
            self.lines.iter().filter(|it| it.name.pattern() == name.pattern()).count() == 1;
        name.has_role() || name.is_id() && (is_lone || self.family == Family::Roles)
    }

    fn is_alike(&self, at: usize) -> bool {
        self.lines[at].delimiter == self.lines[self.members[0]].delimiter
    }

    /// Returns true if no blank line and no other text lies between this line and the family.
    fn touches_family(&self, at: usize) -> bool {
        self.others(at).any(|other| other.number.abs_diff(self.lines[at].number) <= 1)
    }

    /// Returns true if another log begins with the same term.
    fn fits(&self, at: usize) -> bool {
        self.others(at).any(|other| other.numbers().first() == self.lines[at].numbers().first())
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
