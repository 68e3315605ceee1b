//! The lines outside of the family: headers, titles, variables, prose, and peers with other names.

use super::{Kind, Table};
use crate::what_if::parse::columns::cells;
use crate::what_if::parse::family::Family;
use crate::what_if::parse::line::{Delimiter, Line};
use crate::what_if::parse::report::Problem;
use crate::what_if::parse::tokens::{plain, separator_of};

impl Table<'_> {
    pub(super) fn other(&self, at: usize) -> Option<Kind> {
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
            _ if line.is_header() && (name.is_index() || self.members.last() > Some(&at)) => {
                Some(Kind::Indexes)
            }
            _ if self.may_name_columns(at) => None,
            _ if self.is_variable(at) => Some(Kind::Text),
            _ if is_head && line.counts_up() => (!is_named).then_some(Kind::Indexes),
            _ if is_head && !line.has_log() && !is_named && !line.has_terms() => Some(Kind::Text),
            // Below a log, such a line may continue it.
            Delimiter::NoName if line.counts_up() => {
                let is_repeated =
                    self.lines[..at].iter().any(|it| it.name == *name && it.counts_up());
                (is_above || is_repeated || self.is_as_wide(at)).then_some(Kind::Indexes)
            }
            _ if may_be_header && !is_named && !self.members.contains(&at) => {
                let length = if line.delimiter == Delimiter::Colon { 1 } else { 2 };
                (name.is_corner() || !self.shares(at, length)).then_some(Kind::Indexes)
            }
            Delimiter::Cell if may_be_header && !name.has_role() => None,
            _ if !is_named && self.is_total(at) => {
                (!self.members.contains(&at)).then_some(Kind::Text)
            }
            _ if !line.has_log() && line.is_blank() => self.without_entries(at),
            _ if !line.has_log() || line.is_phrase() => self.with_words(at),
            _ if self.is_row_between(at) && (has_list && self.shares(at, 1) || line.is_blank()) => {
                Some(Kind::Peer)
            }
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
        let separator = |at: usize| separator_of(&plain(&self.lines[at].text));
        let fits = |row: &Line| row.name.text.is_empty() && row.numbers().len() <= names.len();
        at + 1 == self.members[0]
            && separator(at).is_some()
            && separator(at) == separator(at + 1)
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
        let is_plain = matches!(self.family, Family::Delimiter(_)) && line.name_cells.is_empty();
        let may_be_name = !is_title && (is_below || is_plain);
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
        let is_row =
            self.is_alike(at) && matches!(line.delimiter, Delimiter::Colon | Delimiter::Cell);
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
            _ if self.is_named_as_peer(at) && self.is_alike(at) => {
                (is_empty || self.shares(at, 1)).then_some(Kind::Peer)
            }
            _ if is_row && is_beside || self.is_between(at) => None,
            Delimiter::Space if !is_empty && !line.wide_gaps().contains(&true) => Some(Kind::Text),
            _ => (!(self.is_alike(at) && is_beside)).then_some(Kind::Text),
        }
    }

    /// Returns true for `commitIndex: 2`, and for a variable of a role or of a peer with a log.
    fn is_variable(&self, at: usize) -> bool {
        let (line, name) = (&self.lines[at], &self.lines[at].name);
        let may_be_log = (line.has_terms()
            || line.body.is_list
            || line.body.entries().any(|it| !it.is_number()))
            && !name.is_progress();
        match name.is_variable() {
            true => !(may_be_log && (name.has_role() || name.text.contains('('))),
            false => name.mentions_variable() && !may_be_log && self.is_about_other(at),
        }
    }

    /// Returns true if the name contains that of another log, as `S1 sends` does.
    pub(super) fn is_about_other(&self, at: usize) -> bool {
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
}
