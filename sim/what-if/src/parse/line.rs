//! One line, read as a name and a body. Whether it is a peer's log depends on the other lines.

use super::body::Body;
use super::entry::{Entry, Field};
use super::name::{Keyword, Name, has_field, is_variable};
use super::tokens::{
    Item, SEPARATORS, counts_up, group, has_index_label, is_down_mark, is_filler, is_number, items,
    means_nothing, outside, plain, separator_of, split_outside, starts_with_digit,
};
use crate::logs::TERM_MAX;

/// What stands between a name and its entries.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Delimiter {
    /// A colon or an equals sign.
    Colon,
    /// The end of a table's cell.
    Cell,
    Space,
    NoName,
}

/// What follows a name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Content {
    /// Several entries, entries in brackets, or a mark such as `-` or `down`.
    List,
    /// One entry, which may be the number of a title.
    Number,
    Blank,
    /// Words around at most one entry, or a list with a mistake.
    Prose,
}

/// What only the other lines tell about a line.
#[derive(Default)]
pub(super) struct Hints {
    /// The lines whose first number belongs to their name.
    pub(super) numbered: Vec<usize>,
    /// The brackets that enclose single entries.
    pub(super) tuple_brackets: Vec<char>,
    /// True if a log has its name in a cell of its own.
    pub(super) has_name_cells: bool,
}

#[derive(Clone, Debug)]
pub(super) struct Line {
    /// Counted from 1. Several peers may share a line.
    pub(super) number: usize,
    /// As the user wrote it.
    pub(super) text: String,
    pub(super) name: Name,
    /// The further cells of a table that were taken for the name, such as a role.
    pub(super) name_cells: Vec<String>,
    pub(super) delimiter: Delimiter,
    pub(super) body: Body,
    /// True if a separator stands between its entries, or after the only one.
    pub(super) has_separator: bool,
    /// True for a comment, and for the title in Markdown.
    pub(super) is_comment: bool,
    /// True if it ends like a sentence.
    pub(super) has_full_stop: bool,
}

impl Line {
    /// Reads a line that is neither blank nor a rule. It may have several peers.
    pub(super) fn read(number: usize, written: &str, hints: &Hints) -> Vec<Self> {
        let whole = plain(written);
        let (text, remark) = split_remark(&whole);
        let is_comment = text.trim().is_empty();
        let is_table = text.trim_start().starts_with('|') || written.contains(['"', '\t']);
        let text = without_bullet(text);
        // A spreadsheet pads a sentence with blank cells. A lone `?` stands for an entry.
        let is_gap = |c| c == ' ' || SEPARATORS.contains(&c);
        let sentence = text.trim_end_matches(is_gap).strip_suffix(['.', ':', '?', '!']);
        let has_full_stop = sentence.is_some_and(|it| !it.ends_with(is_gap) && !it.ends_with('.'));
        let text = text.strip_suffix('.').filter(|_| has_full_stop).unwrap_or(text);
        let parts = split_peers(text);
        let line = |part: &&str| {
            let has_name_cell = hints.has_name_cells || part.starts_with('|');
            let (name, delimiter, rest) =
                split_name(part, hints.numbered.contains(&number), has_name_cell);
            let cells =
                split_outside(name, separator_of(part).as_slice()).into_iter().map(str::trim);
            let cells = cells.filter(|it| delimiter != Delimiter::Colon && !it.is_empty());
            let name_cells = cells.skip(1).map(String::from).collect();
            let (name, is_down) = Name::read(name);
            let mut body = Body::read(rest, is_table, &hints.tuple_brackets);
            body.is_down |= is_down;
            Self {
                number,
                text: if parts.len() == 1 { written } else { part }.to_owned(),
                name,
                name_cells,
                delimiter,
                body,
                has_separator: rest.contains(SEPARATORS),
                is_comment,
                has_full_stop: has_full_stop
                    && !(delimiter == Delimiter::Colon && rest.chars().all(is_gap)),
            }
        };
        let mut lines: Vec<Self> = parts.iter().map(line).collect();
        lines.iter_mut().rev().take(1).for_each(|last| last.body.add_remark(remark));
        lines
    }

    /// The first number of each entry.
    pub(super) fn numbers(&self) -> Vec<u64> {
        self.body.entries().map(Entry::first_number).collect()
    }

    /// A number that only a space separates from a name without one. It may belong to that name.
    pub(super) fn loose_number(&self) -> Option<u64> {
        let first = self.body.cells.first()?.as_ref().filter(|entry| is_number(&entry.text))?;
        let is_loose = self.delimiter == Delimiter::Space && !self.is_variable();
        let has_id = self.name.text.contains(char::is_numeric) || self.name.text.starts_with('(');
        (is_loose && !has_id && !self.body.is_list).then(|| first.first_number())
    }

    /// Returns true if the body reads as a log, which may be empty.
    pub(super) fn has_log(&self) -> bool {
        let Body { has_filler, is_list, is_down, problem, .. } = &self.body;
        // A spreadsheet pads its title with blank cells, but a Markdown table has no title.
        let is_drawn = self.is_blank()
            && !self.body.cells.is_empty()
            && self.name_cells.is_empty()
            && self.text.trim_start().starts_with(['|', '│']);
        let is_marked = *has_filler || *is_list || *is_down || is_drawn;
        problem.is_none() && (self.body.entries().next().is_some() || is_marked)
    }

    /// Like `has_log`, but also true for a log with a mistake.
    pub(super) fn has_entry(&self) -> bool {
        self.has_log() || self.body.entries().next().is_some()
    }

    /// Returns true if no entry and no word follows the name.
    pub(super) fn is_blank(&self) -> bool {
        self.body.entries().next().is_none() && self.body.remarks.is_empty()
    }

    pub(super) fn is_blank_row(&self) -> bool {
        self.delimiter == Delimiter::Cell && self.is_blank()
    }

    /// Returns true if two terms follow each other anywhere in the line.
    pub(super) fn has_terms(&self) -> bool {
        let is_term = |item: &Item<'_>| {
            item.text
                .trim_matches('_')
                .trim_end_matches(".0")
                .parse()
                .is_ok_and(|it: u64| it <= TERM_MAX)
        };
        let has_two = |part: &str| {
            items(part.trim_end_matches(['.', ' '])).windows(2).any(|two| two.iter().all(is_term))
        };
        // A bracket parts the numbers of `Problem 2 (8 points)`, but not those of `[1][2]`.
        let text = plain(&self.text).replace(['[', '{'], "(").replace([']', '}'], ")");
        let text = text.replace(")(", " ").replace(") (", " ").replace(')', " ");
        self.numbers().len() > 1 || text.split('(').any(has_two)
    }

    /// Returns true for `spare: none`, `eve has no entries` and `eve is down`.
    pub(super) fn may_be_empty_log(&self) -> bool {
        let words = Name::new(&plain(&self.text).replace(['(', ')'], " ")).words;
        let has_subject = self.name.keyword.is_none() && !self.text.contains(['?', '=']);
        let says_so = |it: &String| means_nothing(it) || is_filler(it) || is_down_mark(it);
        let start = if self.is_row() { self.name.words.len() } else { 2 };
        match words.get(start..).filter(|_| has_subject) {
            Some([no, noun, ..]) if no == "no" => matches!(&**noun, "entries" | "log"),
            Some([article, word, ..]) if article == "an" => says_so(word),
            Some([.., verb, word]) if verb == "is" && word == "empty" => true,
            Some([word] | [word, _]) => says_so(word),
            _ => false,
        }
    }

    /// Returns true if a colon or the end of a cell follows the name.
    pub(super) fn is_row(&self) -> bool {
        matches!(self.delimiter, Delimiter::Colon | Delimiter::Cell)
    }

    /// Returns true if the name says nothing but a variable. `terms (S1): 1 2` says more.
    pub(super) fn is_variable(&self) -> bool {
        let is_whole = self.is_state() || !self.name.text.contains('(');
        self.name.is(Keyword::Index) || self.name.is(Keyword::Variable) && is_whole
    }

    /// Returns true for `S1 term: 2` and `term of S1: 2`, which may be a variable of a peer.
    pub(super) fn is_state(&self) -> bool {
        let name = &self.name;
        let has_variable =
            || name.ends_in_variable() || name.words.first().is_some_and(|it| is_variable(it));
        has_field(&name.words) || self.content() == Content::Number && has_variable()
    }

    /// Returns true for `index: 1 2 3` and `S1 index: 1 2 3`.
    pub(super) fn is_header(&self) -> bool {
        let name = &self.name;
        let is_of_peer = || name.keyword.is_none() && name.ends_in_variable() && !self.is_state();
        has_index_label(&name.text) && self.counts_up() && (name.is(Keyword::Index) || is_of_peer())
    }

    pub(super) fn counts_up(&self) -> bool {
        let numbers = self.numbers();
        let has_only_numbers = self.body.entries().all(Entry::is_number);
        self.has_log() && has_only_numbers && numbers.len() > 1 && counts_up(&numbers)
    }

    pub(super) fn content(&self) -> Content {
        let Body { has_loose_words, has_filler, is_down, is_list, .. } = self.body;
        // `Logs in term 3` and `S3 is down` are sentences.
        let is_phrase = |it: &Entry| it.text.contains(' ') && !it.text.contains([',', ':', '=']);
        let has_verb =
            self.has_full_stop || self.body.cells.is_empty() && self.name.words.len() > 1;
        let is_sentence = self.delimiter == Delimiter::Space
            && !self.text.contains('[')
            && (self.body.entries().any(is_phrase)
                || has_verb && !is_list && !self.name.is_label());
        let is_marked = has_filler || is_down || self.has_notation() || self.text.starts_with('|');
        match self.numbers()[..] {
            _ if !self.has_log() && self.is_blank() => Content::Blank,
            _ if !self.has_log() => Content::Prose,
            [] | [_] if !is_list && has_loose_words || is_sentence => Content::Prose,
            // `112` stands for three terms.
            [it] if !is_marked && (it < 111 || !it.to_string().starts_with("11")) => {
                Content::Number
            }
            _ => Content::List,
        }
    }

    /// Returns true for `[1]`, `t1`, `1:x=3` and `(1, a)`, as no title has its number.
    pub(super) fn has_notation(&self) -> bool {
        let is_marked = |text: &str| text.starts_with(['t', 'T']) || text.contains(['=', '(', '{']);
        self.body.is_list || self.body.entries().any(|it| is_marked(&it.text))
    }

    /// Returns true for a log, and for `S1: 1 and slow`, which is one only with such a name.
    pub(super) fn may_be_row(&self) -> bool {
        let is_sentence = !self.is_row() && self.content() == Content::Prose;
        self.has_log() && !is_sentence && !self.is_variable() && !self.is_header()
    }

    pub(super) fn may_be_log(&self) -> bool {
        self.may_be_row() && self.content() != Content::Prose
    }
}

/// Splits before `<-`, `//` or `#`, and drops that sign.
pub(super) fn split_remark(line: &str) -> (&str, &str) {
    let sign = |(at, c): (usize, char)| {
        let (before, after) = line.split_at(at);
        let is_comment = c == '#'
            && (before.trim().is_empty() || before.ends_with(' ') && after.starts_with("# "));
        (is_comment || after.starts_with("<-") || after.starts_with("//"))
            .then_some((before, after))
    };
    let (text, remark) = outside(line).find_map(sign).unwrap_or((line, ""));
    (text, remark.trim_start_matches(['<', '-', '/', '#']))
}

fn without_bullet(line: &str) -> &str {
    let line = line.trim_start_matches(['>', '•', '·', ' ']).trim_end_matches(' ');
    // A dash is also an empty log.
    let has_name = |rest: &&str| rest.contains(':') && !starts_with_digit(rest);
    line.strip_prefix("- ").filter(has_name).unwrap_or(line)
}

/// Splits a line such as `S1: 1 2; S2: 1` before each name that follows a log.
fn split_peers(line: &str) -> Vec<&str> {
    let (mut parts, mut start) = (Vec::new(), 0);
    let colons: Vec<usize> = outside(line).filter(|(_, c)| *c == ':').map(|(at, _)| at).collect();
    for two in colons.windows(2) {
        let between = line[two[0] + 1..two[1]].trim_end();
        let last = |signs: &[char]| outside(between).filter(|(_, c)| signs.contains(c)).last();
        let begins_name = |(at, _): &(usize, char)| {
            let (log, name) = between.split_at(*at);
            let name = name[1..].trim_start();
            let has_log = items(log).iter().any(|it| is_cell(it.text) || it.text.starts_with('['));
            has_log && !is_cell(name) && name.contains(char::is_alphabetic)
        };
        let cut = [last(&[';', ',']), last(&[' ', '\t'])].into_iter().flatten().find(begins_name);
        if let Some((at, _)) = cut {
            parts.push(&line[std::mem::replace(&mut start, two[0] + at + 2)..=two[0] + at]);
        }
    }
    parts.push(&line[start..]);
    parts.into_iter().map(|part| part.trim_matches(' ')).collect()
}

fn is_cell(item: &str) -> bool {
    Entry::of(item).is_some() || is_filler(item)
}

/// Splits off a name such as `S1:`, `(a)`, `2.`, `Server 3 =` or `leader of term 4`.
fn split_name(text: &str, is_numbered: bool, has_name_cell: bool) -> (&str, Delimiter, &str) {
    let after_cell = |rest| str::strip_prefix(rest, SEPARATORS);
    if let Some(at) = name_colon(text).or_else(|| name_equals(text)) {
        let (name, rest) = (&text[..at], text[at + 1..].trim_start());
        // Of `S1: log: 1` and `Logs: S1: 1`, the part with a number is the name.
        let inner = name_colon(rest).map(|at| (&rest[..at], rest[at + 1..].trim_start()));
        let (name, rest) = match inner.filter(|(_, rest)| !rest.contains(':')) {
            Some((_, rest)) if name.contains(char::is_numeric) => (name, rest),
            Some(inner) => inner,
            None => (name, rest),
        };
        return (name, Delimiter::Colon, after_cell(rest).unwrap_or(rest));
    }
    let mut length = name_length(text, is_numbered);
    if has_name_cell && length > 0 {
        let end =
            outside(&text[length..]).find(|(_, c)| SEPARATORS.contains(c)).map_or(0, |it| it.0);
        let is_log = items(&text[length..][..end])
            .windows(2)
            .any(|two| two.iter().all(|it| is_number(it.text)));
        // `S1 1,1,2` has its number already.
        let is_entry =
            text[..length].ends_with(char::is_numeric) && is_number(text[length..][..end].trim());
        length += if is_log || is_entry || text[length..][..end].contains('[') { 0 } else { end };
    }
    let (name, rest) = text.split_at(length);
    match after_cell(rest.trim_start_matches(' ')) {
        _ if name.is_empty() => (name, Delimiter::NoName, rest.strip_prefix('|').unwrap_or(rest)),
        Some(rest) => (name, Delimiter::Cell, rest),
        None => (name, Delimiter::Space, rest),
    }
}

/// The first colon, unless it is within an entry such as `1:x=3` or follows entries.
fn name_colon(text: &str) -> Option<usize> {
    let (at, _) = outside(text).find(|(_, c)| *c == ':')?;
    let (before, after) = (items(&text[..at]), &text[at + 1..]);
    let Some((last, earlier)) = before.split_last() else { return Some(at) };
    let is_entry = |item: &Item<'_>| group(item.text).is_none() && Entry::of(item.text).is_some();
    let next = items(after);
    let is_within_entry = is_entry(last)
        && match after.chars().next() {
            _ if earlier.last().is_some_and(|it| text[it.end()..at].contains(SEPARATORS)) => true,
            None | Some(' ' | '\t' | '[' | '-') => false,
            Some('0'..='9') => next.get(1).is_some_and(|it| is_entry(it) && it.text.contains(':')),
            Some(_) => true,
        };
    let follows_entries = earlier.first().is_some_and(|first| is_number(first.text))
        && !(after.starts_with(' ') && next.first().is_some_and(|it| is_cell(it.text)))
        || earlier.windows(2).any(|two| two.iter().all(|item| is_number(item.text)));
    (!is_within_entry && !follows_entries).then_some(at)
}

/// The equals sign of `S1 = 1 2` or `log=[1, 2]`, but not that of a command.
fn name_equals(text: &str) -> Option<usize> {
    let mut signs = outside(text).filter(|(_, c)| *c == '=');
    let (at, _) = signs.next().filter(|_| signs.next().is_none())?;
    let (name, rest) = (text[..at].trim_end(), &text[at + 1..]);
    let stands_alone = rest.starts_with([' ', '[']) && !name.contains(SEPARATORS);
    let is_one_word = items(name).len() == 1;
    let is_entry = items(name).first().is_some_and(|it| starts_with_digit(it.text));
    (!is_entry && (stands_alone || is_one_word)
        || stands_alone && (is_number(name) || rest.starts_with(" [")))
    .then_some(at)
}

/// The length of the words before the first entry, and of their number if `is_numbered`.
fn name_length(text: &str, is_numbered: bool) -> usize {
    let (all, mut end) = (items(text), 0);
    let has_label = |item: &Item<'_>, field| {
        Entry::of(item.text).is_some_and(|entry| entry.get(field).is_some())
    };
    for (at, item) in all.iter().enumerate() {
        let next = all.get(at + 1);
        let is_before_log =
            next.is_some_and(|next| starts_with_digit(next.text) || next.text.starts_with('['));
        let is_in_name = match group(item.text) {
            _ if is_filler(item.text) || is_down_mark(item.text) || has_equals_sign(item) => false,
            Some((_, content)) if is_number(content) => {
                at == 0 && next.is_some_and(|next| is_number(next.text))
            }
            Some((_, content)) if is_cell(item.text) => {
                at > 0 && is_before_log && content.starts_with(char::is_alphabetic)
            }
            Some((_, content)) => content.starts_with(char::is_alphabetic),
            // In `Term 1 1 2`, the word labels the line and not its first number.
            None if at == 0 && has_label(item, Field::Term) && !item.text.contains('(') => {
                let labels_line = !next.is_some_and(|next| has_label(next, Field::Term));
                let word = item.text.find(|c: char| !c.is_alphabetic()).filter(|_| labels_line);
                return word.map_or(0, |length| item.start + length);
            }
            None if has_label(item, Field::Term) => is_before_log,
            None if has_label(item, Field::T) => at == 0 && is_before_log,
            None if starts_with_digit(item.text) => {
                let number = item.text.strip_suffix(['.', ')']).filter(|it| is_number(it));
                // In a table, the first cell is all name: `Server 1 | 1 | 2`.
                let ends_cell = text[item.end()..].trim_start_matches(' ').starts_with(['|', '\t']);
                let is_in_cell = end > 0 && !text[..item.start].contains(char::is_numeric);
                let shares_cell = is_in_cell && !text[end..item.start].contains(SEPARATORS);
                at == 0 && number.is_some() && is_before_log
                    || shares_cell && (ends_cell || is_numbered) && is_number(item.text)
            }
            None => item.text.contains(char::is_alphabetic) || item.text.starts_with('#'),
        };
        if !is_in_name {
            break;
        }
        end = item.end();
    }
    end
}

fn has_equals_sign(item: &Item<'_>) -> bool {
    outside(item.text).any(|(_, c)| c == '=')
}
