//! Decides for each line whether it is a peer's log, the indexes, or other text.
//!
//! A line is *labelled* if it has a role, or an id like the others (`S1`, `S2`). The *logs* are the
//! labelled lines with terms. If there are fewer than two, they are the lines with terms that have
//! the most common delimiter. Each line then answers three questions, in this order: is it clearly
//! the indexes, is it clearly a peer, and may it be a peer? The last yes is a refusal.

use super::columns::cells;
use super::line::{Delimiter, Line};
use super::report::{ParseError, Problem};
use super::tokens::{plain, separator_of};
use crate::what_if::logs::PEERS_MAX;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    Peer,
    Indexes,
    Text,
}

/// A line among the others.
struct Row<'a> {
    line: &'a Line,
    /// The logs in other lines.
    others: Vec<&'a Line>,
    is_log: bool,
    is_labelled: bool,
    /// True if another line has the log of the peer that this line names.
    has_owner: bool,
    /// True if no other name has the pattern of this one.
    is_lone: bool,
    /// True above the rule of a Markdown table.
    is_head: bool,
    is_below_header: bool,
    /// True if the next line is a log, and no further away than the logs are from each other.
    is_above_log: bool,
    /// True if no log and no header is above it, so that it may be a title.
    is_first: bool,
    is_last: bool,
    /// True if it has the delimiter of the logs.
    is_alike: bool,
    /// True if no blank line and no other text parts it from the logs.
    is_beside: bool,
}

/// The kind of each line. `head` is the number of the line above the rule of a Markdown table.
///
/// # Errors
/// No line is a log, or one has two readings.
pub(super) fn kinds(lines: &[Line], head: Option<usize>) -> Result<Vec<Kind>, ParseError> {
    let candidates = candidates(lines)?;
    let ids = ids(lines, &candidates);
    let owned = Vec::from_iter((0..lines.len()).map(|at| has_owner(lines, &candidates, &ids, at)));
    let is_labelled = |at: &usize| ids[*at].is_some() || lines[*at].name.has_role();
    let is_empty_log = |at: &usize| {
        let line = &lines[*at];
        let is_row = line.is_blank_row() || ids[*at].is_some() && line.is_row() && line.is_blank();
        is_row && is_labelled(at) && line.name.is_label()
    };
    let all = (0..lines.len()).filter(|at| candidates.contains(at) || is_empty_log(at));
    let all = Vec::from_iter(all.filter(|at| !owned[*at]));
    let mut logs = Vec::from_iter(all.iter().copied().filter(is_labelled));
    let delimiter = common_delimiter(lines, if logs.len() > 1 { &logs } else { &all });
    if logs.len() < 2 {
        logs = all.into_iter().filter(|at| Some(lines[*at].delimiter) == delimiter).collect();
    }
    let (first, last) = logs.first().zip(logs.last()).ok_or(Problem::NoLogs.at(0))?;
    let is_head = |at: usize| Some(lines[at].number) == head;
    let gap = |at: usize| if is_head(at) { 1 } else { lines[at + 1].number - lines[at].number };
    let spacing = (*first..*last).map(gap).min().unwrap_or(1).max(1);
    let goes_on = |at: usize| {
        let line @ Line { name, .. } = &lines[at];
        let ends = name.is_title() || name.is_corner() || name.is_variable() || line.has_full_stop;
        logs.contains(&at) || Some(line.delimiter) == delimiter && !ends
    };
    let kind = |(at, line): (usize, &Line)| {
        let pattern = line.name.pattern();
        let row = Row {
            line,
            others: logs.iter().filter(|it| **it != at).map(|it| &lines[*it]).collect(),
            is_log: logs.contains(&at),
            is_labelled: is_labelled(&at),
            has_owner: owned[at],
            is_lone: lines.iter().filter(|it| it.name.pattern() == pattern).count() == 1,
            is_head: is_head(at),
            is_below_header: lines[..at.min(*first)].iter().any(Line::counts_up),
            is_above_log: logs.contains(&(at + 1)) && gap(at) <= spacing,
            is_first: at <= *first && !(at > 0 && (is_head(at - 1) || lines[at - 1].counts_up())),
            is_last: at >= *last,
            is_alike: Some(line.delimiter) == delimiter,
            is_beside: (at..*first).all(|it| gap(it) <= spacing && goes_on(it + 1))
                && (*last..at).all(|it| gap(it) <= spacing && goes_on(it)),
        };
        let problem = || line.body.problem.clone().unwrap_or(Problem::TwoReadings);
        row.kind().ok_or_else(|| problem().at(line.number))
    };
    lines.iter().enumerate().map(kind).collect()
}

/// The positions of the lines that may be logs. `terms: 1 2` is one only if nothing else is.
fn candidates(lines: &[Line]) -> Result<Vec<usize>, ParseError> {
    let choices: [fn(&Line) -> bool; 3] = [
        |it| it.has_log() && !it.is_phrase() && !it.is_variable() && !it.is_title(),
        |it| {
            it.name.id_pattern().is_some()
                && !it.name.is_title()
                && it.is_row()
                && (it.has_log() || it.is_blank_row())
        },
        |it| it.has_log() && !it.is_phrase() && !it.is_value() && !it.name.has_index(),
    ];
    let positions = |choice: &fn(&Line) -> bool| {
        let fits = |it: &Line| !it.is_comment && !it.is_header() && choice(it);
        Vec::from_iter((0..lines.len()).filter(|at| fits(&lines[*at])))
    };
    choices.iter().map(positions).find(|it| !it.is_empty()).ok_or_else(|| {
        let mistake = |line: &Line| Some(line.body.problem.clone()?.at(line.number));
        let typed = lines.iter().filter(|line| line.name.words() < 3);
        let may_be_log = lines.iter().find(|line| line.is_header() && !line.name.is_index());
        let doubt = may_be_log.map(|line| Problem::TwoReadings.at(line.number));
        typed.filter_map(mistake).next().or(doubt).unwrap_or(Problem::NoLogs.at(0))
    })
}

/// For each line, the part of its name that is numbered or lettered as most logs are.
fn ids(lines: &[Line], logs: &[usize]) -> Vec<Option<String>> {
    let is_row = |at: &usize| logs.contains(at) || lines[*at].is_blank_row();
    let has_role = (0..lines.len()).filter(is_row).any(|at| lines[at].name.has_role());
    let ids_like = |Line { name, delimiter, .. }: &Line| {
        let pattern = name.id_pattern()?;
        let ids = Vec::from_iter(lines.iter().map(|it| it.name.id(&pattern)));
        let is_alike = |at: usize| lines[at].delimiter == *delimiter && !lines[at].has_full_stop;
        let with_id = (0..lines.len()).filter(|at| ids[*at].is_some());
        let rows = Vec::from_iter(with_id.filter(|at| logs.contains(at) || is_alike(*at)));
        // Answers are lettered, too, but have no lists.
        let has_lists = rows.len() > 1 && rows.iter().any(|at| lines[*at].numbers().len() > 1);
        let is_shared = rows.len() > 1 || has_role && name.is_label() && !name.is_heading();
        is_shared.then_some(((has_lists, rows.len()), ids))
    };
    let models = (logs[0]..lines.len()).filter(is_row).take(2 * PEERS_MAX);
    let best = models.filter_map(|at| ids_like(&lines[at])).max_by_key(|(rank, _)| *rank);
    best.map_or_else(|| vec![None; lines.len()], |(_, ids)| ids)
}

/// Returns true for `S1 sends` or `Leader term` beside the log of `S1` or `Leader`.
fn has_owner(lines: &[Line], logs: &[usize], ids: &[Option<String>], at: usize) -> bool {
    let line @ Line { name, .. } = &lines[at];
    let is_of_leader = name.is_leader() && !name.text.contains(char::is_numeric);
    let rank = |at: usize| (!logs.contains(&at), lines[at].is_state(), at);
    logs.iter().any(|&other| {
        let owner = &lines[other].name;
        // `10.0.0.1` and `10.0.0.2` differ after their id, as do `7(a)` and `7(b)`.
        let is_sibling = || {
            (name.words() > 2 || owner.text.ends_with(')'))
                && name != owner
                && name.pattern() == owner.pattern()
        };
        match &ids[at] {
            Some(_) => ids[at] == ids[other] && !is_sibling() && rank(other) < rank(at),
            None => name.extends(owner) && (line.is_state() || line.is_header() || is_of_leader),
        }
    })
}

/// One number may be a title, and numbers that count up a header, so other lines go first.
fn common_delimiter(lines: &[Line], logs: &[usize]) -> Option<Delimiter> {
    let counts = |delimiter: &Delimiter| {
        let own = || logs.iter().map(|at| &lines[*at]).filter(|it| it.delimiter == *delimiter);
        let has_name = *delimiter != Delimiter::NoName;
        let is_clear = |it: &&Line| !it.has_one_number() && (has_name || !it.counts_up());
        let clear = own().filter(is_clear).count();
        (clear, own().count(), has_name == (clear == 0))
    };
    logs.iter().map(|at| lines[*at].delimiter).max_by_key(counts)
}

impl Row<'_> {
    /// `None` if the line has two readings.
    fn kind(&self) -> Option<Kind> {
        if self.line.is_comment {
            Some(Kind::Text)
        } else if self.is_indexes() {
            Some(Kind::Indexes)
        } else if !self.is_log && self.may_name_columns() {
            None
        } else if self.is_peer() {
            Some(Kind::Peer)
        } else {
            (!self.is_log && !self.may_be_peer()).then_some(Kind::Text)
        }
    }

    fn is_indexes(&self) -> bool {
        let line @ Line { name, .. } = self.line;
        // No entry has term 0, and few exercises begin with term 10.
        let first = line.numbers().first().copied().unwrap_or(1);
        let is_no_term = (first == 0 || first >= 10 && !self.is_log) && !self.fits(1);
        match line.delimiter {
            _ if line.is_header() => name.is_index() || self.has_owner && !self.is_last,
            _ if self.is_labelled || line.is_variable() => false,
            Delimiter::NoName if !self.is_log && line.is_value() && !line.is_phrase() => {
                self.is_first && self.is_as_wide() && !line.text.starts_with(char::is_numeric)
            }
            Delimiter::NoName if !self.is_log => {
                line.counts_up() && (self.is_first || self.is_as_wide() && self.others.len() > 1)
            }
            _ if !self.may_be_header() || self.is_log && line.body.is_list => false,
            _ if self.is_log => {
                name.is_unspecific() && (self.is_head || name.text.is_empty() && is_no_term)
            }
            _ => {
                is_no_term
                    || name.is_corner()
                    || self.is_head && name.text.starts_with(char::is_uppercase)
            }
        }
    }

    fn is_peer(&self) -> bool {
        let line @ Line { name, .. } = self.line;
        let (is_label, has_id) = (self.is_labelled && name.is_label(), self.has_id());
        let is_repeated = self.others.iter().any(|it| it.name == *name);
        match line.delimiter {
            // The table's editor writes a new peer like this.
            Delimiter::Colon if name.text.is_empty() && line.has_log() => true,
            _ if line.is_header() => false,
            // A second log of a peer is refused by its name.
            _ if self.has_owner || line.is_variable() && !self.is_log => {
                is_repeated && line.has_log() && !line.is_phrase()
            }
            Delimiter::Cell if !line.has_log() && line.is_blank() && !self.is_log => match has_id {
                true => self.is_beside && !(self.is_first && name.is_heading()),
                false => self.is_between() && self.is_named_alike(),
            },
            _ if !line.has_log() => {
                line.is_blank() && (self.is_log || is_label && has_id && !self.is_first)
            }
            _ if line.is_phrase() && !self.is_log => {
                let is_named = is_label || self.is_labelled && line.is_row();
                is_named && self.is_alike && (!line.has_full_stop || is_label && line.is_row())
            }
            _ if is_label => true,
            // `S3 is down` and `The leader has crashed` say nothing of a log.
            Delimiter::Space if self.is_labelled && line.numbers().is_empty() => !line.body.is_down,
            _ if self.is_labelled && line.has_one_number() && !self.is_alike => false,
            _ if name.is_progress() => false,
            _ if has_id => self.is_beside || self.is_alike && self.fits(1),
            _ if self.is_labelled => {
                let is_clear =
                    !line.is_value() || self.fits(1) || name.text.contains(char::is_numeric);
                let may_be_title = name.is_heading() && (self.is_last || line.has_one_number());
                !line.is_state() && (self.is_between() || is_clear && !may_be_title)
            }
            _ if self.is_log => self.is_no_other_row(),
            _ => self.fits_although_unlike(),
        }
    }

    /// Returns true if a line that is named unlike the logs has an id of its own or stands among
    /// them, and begins like one of them.
    fn fits_although_unlike(&self) -> bool {
        let line @ Line { name, .. } = self.line;
        let is_numbered = name.is_id() || name.pattern().ends_with('0');
        let is_id = is_numbered && (!line.has_one_number() || name.text == "L");
        let is_placed = self.is_between() && !name.text.is_empty()
            || self.is_beside && self.is_named_alike() && !line.has_one_number();
        let fits = self.fits(1) || line.numbers().is_empty() || is_id && name.is_id();
        let may_be_other = name.is_heading()
            || line.is_state()
            || self.may_be_header() && (line.delimiter == Delimiter::Cell || !name.is_id());
        (is_id || is_placed) && fits && self.is_lone && !may_be_other
    }

    /// Returns true if a log without a label cannot be a header, a title or a summary.
    fn is_no_other_row(&self) -> bool {
        let line @ Line { name, .. } = self.line;
        let fits = self.fits(1) || self.others.iter().all(|it| it.numbers().is_empty());
        let has_commands = |it: &Line| it.body.entries().any(|entry| !entry.is_number());
        match line.numbers()[..] {
            [0 | 1, _, _, ..] if name.text.is_empty() && self.may_be_header() && self.fits(1) => {
                !line.has_separator || line.body.is_list || self.fits(2)
            }
            [_, _, _, ..] if name.text.is_empty() => self.fits(1) || !self.may_be_header(),
            _ if name.text.is_empty() || self.others.iter().all(|it| it.name == *name) => true,
            [_, ..] if name.mentions_variable() && !fits => false,
            _ if self.is_between() && !self.may_be_header() => true,
            _ if name.is_heading() || line.is_state() || self.has_sums() => false,
            _ if self.may_be_header() => line.delimiter == Delimiter::Colon && self.fits(1),
            _ if !line.has_one_number() => true,
            _ if has_commands(line) && self.others.iter().any(|it| has_commands(it)) => true,
            // `Sprint 1` has the form of a title, and `Ann: 1` that of a log.
            _ if self.is_first => {
                let is_row = line.is_row() && self.is_above_log && self.is_named_alike();
                fits && (name.is_lower_case() || is_row)
            }
            _ => self.has_case_of_others() && (fits || name.is_lower_case() && line.is_row()),
        }
    }

    /// Returns true if to skip the line may drop a log.
    fn may_be_peer(&self) -> bool {
        let line @ Line { name, .. } = self.line;
        let (count, has_log) = (line.numbers().len(), line.has_log());
        let (is_row, is_clear_log) = (self.is_alike && line.is_row(), has_log && !line.is_phrase());
        let may_be_title =
            |it: &&Line| it.has_one_number() && !it.name.is_label() && !it.name.text.is_empty();
        let names_log = |it: &&Line| line.body.remarks == [&*it.name.text];
        match line.delimiter {
            _ if line.is_header() => true,
            _ if line.is_variable() || self.has_owner && line.is_state() => false,
            _ if name.is_total() && self.is_last => false,
            // A list of terms beside the logs is never prose.
            _ if self.is_beside && line.has_terms() => true,
            _ if self.has_owner => is_clear_log,
            _ if is_clear_log
                && !line.has_one_number()
                && (count > 0 || self.is_alike || line.body.has_filler) =>
            {
                true
            }
            // Beside `Week: 3` alone, nothing says that `ann 1` is the title.
            _ if is_clear_log
                && !line.is_title()
                && !line.is_state()
                && self.others.iter().all(may_be_title) =>
            {
                true
            }
            _ if line.body.problem == Some(Problem::Groups) => !line.is_sentence(),
            // `Leader: S1`
            _ if count == 0 && self.others.iter().any(names_log) => false,
            _ if self.is_labelled && name.is_label() && (is_row || !line.has_full_stop) => {
                has_log || self.is_alike && !self.others.iter().all(|it| it.name.is_unspecific())
            }
            _ if line.has_full_stop => {
                let is_statement = self.is_beside
                    && name.text.contains(char::is_numeric)
                    && !line.text.contains('?');
                self.has_id() && has_log && (count == 0 || is_statement)
            }
            _ if line.body.problem.is_some() && count > 0 && self.is_alike => !line.is_sentence(),
            _ if self.has_id() && line.is_blank_row() => true,
            _ if !self.is_beside => is_row && is_clear_log && self.fits(1) && !name.is_heading(),
            _ if self.has_id() => has_log || is_row,
            _ if self.is_between() && (is_clear_log && !line.is_state() || is_row) => {
                has_log || !self.others.iter().all(|it| it.name.is_unspecific())
            }
            _ if !self.is_alike => {
                is_clear_log && (name.text.is_empty() || self.is_labelled && count > 0)
            }
            _ if count > 0 || has_log => {
                let is_title =
                    name.is_title() || name.is_corner() && line.is_value() && self.is_first;
                !is_title || is_clear_log && line.is_row() && !name.is_corner()
            }
            _ if name.is_title() || name.is_corner() || self.is_head => false,
            Delimiter::Cell if line.is_blank() => line.name_cells.is_empty() || !self.is_first,
            _ => self.is_named_alike() && (line.is_blank() || line.is_row()),
        }
    }

    fn has_id(&self) -> bool {
        self.is_labelled && self.line.name.id_pattern().is_some()
    }

    fn is_between(&self) -> bool {
        !self.is_first && !self.is_last && self.is_beside
    }

    /// Returns true if another log begins with the same `length` terms.
    fn fits(&self, length: usize) -> bool {
        let own = self.line.numbers();
        self.others.iter().any(|it| it.numbers().get(..length) == own.get(..length))
    }

    fn has_case_of_others(&self) -> bool {
        self.others.iter().any(|it| it.name.is_lower_case() == self.line.name.is_lower_case())
    }

    /// Returns true for a word such as `eve` beside `ann` or `ben`.
    fn is_named_alike(&self) -> bool {
        let is_word = |it: &Line| it.name.is_plain_word() && !it.name.is_unspecific();
        let is_alike =
            |it: &&Line| is_word(it) && it.name.is_lower_case() == self.line.name.is_lower_case();
        is_word(self.line) && !self.line.name.is_heading() && self.others.iter().any(is_alike)
    }

    fn may_be_header(&self) -> bool {
        let is_above = self.others.first().is_some_and(|it| it.number > self.line.number);
        is_above && !self.is_below_header && self.line.counts_up() && self.is_as_wide()
    }

    fn is_as_wide(&self) -> bool {
        // A line without a name may begin with its peer's number.
        let has_corner = |it: &Line| it.name.text.is_empty() && !self.line.name.text.is_empty();
        let width = self.line.numbers().len();
        self.others.iter().all(|it| it.numbers().len() <= width + usize::from(has_corner(it)))
    }

    /// Returns true if the last line has the sums of the columns above it.
    fn has_sums(&self) -> bool {
        let sum = |column: usize| {
            let terms = self.others.iter().filter_map(|it| it.numbers().get(column).copied());
            terms.fold(0, u64::saturating_add)
        };
        let numbers = self.line.numbers();
        let are_sums = numbers.iter().enumerate().all(|(at, it)| *it == sum(at));
        let logs = self.others.iter().filter(|it| !it.numbers().is_empty()).count();
        self.is_last && logs > 1 && numbers.len() > 1 && are_sums
    }

    /// Returns true for a word above each column of a table whose rows have no names.
    fn may_name_columns(&self) -> bool {
        let names = cells(&self.line.text);
        let separator = |line: &Line| separator_of(&plain(&line.text));
        let fits = |row: &&Line| row.name.text.is_empty() && row.numbers().len() <= names.len();
        self.is_first
            && self.is_beside
            && !self.line.has_full_stop
            && self.others.iter().all(fits)
            && separator(self.line).is_some()
            && self.others.first().is_some_and(|it| separator(it) == separator(self.line))
            && names.iter().filter(|name| name.contains(char::is_alphabetic)).count() > 1
    }
}
