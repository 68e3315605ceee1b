//! What follows a line's name: entries, their commands, and remarks.

use super::entry::{Entry, Field};
use super::name::describes_peer;
use super::report::Problem;
use super::tokens::{
    Item, SEPARATORS, group, has_index_label, is_down_mark, is_filler, items, outside,
    separator_of, split_outside, starts_with_digit,
};

/// After a log, these stand for leader, follower and candidate.
const ROLE_LETTERS: [&str; 3] = ["L", "F", "C"];

#[derive(Clone, Debug, Default)]
pub(super) struct Body {
    /// `None` for a blank cell or a dash.
    pub(super) cells: Vec<Option<Entry>>,
    /// Why this cannot be a log.
    pub(super) problem: Option<Problem>,
    /// The text beside the entries.
    pub(super) remarks: Vec<String>,
    /// True if words follow the entries without brackets or an arrow, as in a sentence.
    pub(super) has_loose_words: bool,
    pub(super) has_commands: bool,
    /// True if a dash or a word marks a cell as empty.
    pub(super) has_filler: bool,
    /// A word that stands where an entry could.
    pub(super) stray: Option<String>,
    /// The first word that has a cell of its own, and the position of that cell.
    pub(super) word_cell: Option<(usize, String)>,
    /// True if the entries stand in one pair of brackets.
    pub(super) is_list: bool,
    /// True for a list such as `(1, 2)`, which may as well be one entry with its index.
    pub(super) is_pair: bool,
    /// True if "..." stands before the first entry.
    pub(super) begins_with_dots: bool,
    pub(super) is_down: bool,
}

impl Body {
    /// In a table, a cell has one entry or the whole log. `tuple_brackets` enclose single entries.
    pub(super) fn read(text: &str, is_table: bool, tuple_brackets: &[char]) -> Self {
        let mut body = Self::default();
        match only_list(&items(text), tuple_brackets) {
            Some((list, content)) => {
                body.is_list = true;
                body.add_remark(&text[..list.start]);
                body.add_cells(content, false);
                body.is_pair = body.cells.len() == 2 && !list.text.starts_with('[');
                if let Some(next) =
                    items(&text[list.end()..]).first().filter(|it| !it.text.starts_with('('))
                {
                    let is_box = body.cells.len() == 1 && is_box(next.text);
                    body.note_stray(next.text.trim_matches(['[', ']']), is_box);
                }
                body.add_remark(&text[list.end()..]);
            }
            None => body.add_cells(text, is_table),
        }
        body
    }

    pub(super) fn entries(&self) -> impl Iterator<Item = &Entry> {
        self.cells.iter().flatten()
    }

    /// A remark marks the peer as down only if that is all that it says.
    pub(super) fn add_remark(&mut self, text: &str) {
        let text = text.trim_matches(|c| c == ' ' || c == '-' || SEPARATORS.contains(&c));
        if is_down_mark(group(text).map_or(text, |(_, content)| content)) {
            self.is_down = true;
        } else if !text.is_empty() {
            // In `1:a 2:b 3:c (terms: 1, 1, 2)`, the remark has the log.
            let words = items(group(text).map_or(text, |(_, content)| content));
            if words.windows(3).any(|three| three.iter().all(|it| Entry::of(it.text).is_some())) {
                self.problem.get_or_insert(Problem::Groups);
            }
            self.remarks.push(text.into());
        }
    }

    fn add_cells(&mut self, text: &str, is_table: bool) {
        let cells = split_outside(text, separator_of(text).as_slice());
        let is_word = |item: &Item<'_>| item.text.starts_with(char::is_alphabetic);
        let mut before_words = items(text).into_iter().take_while(|item| !is_word(item));
        let has_numbers = before_words.any(|item| starts_with_digit(item.text));
        // Beside `1 1 2` or other brackets, brackets with words in them hold no entry.
        let first = items(text).iter().find_map(|item| Entry::of(item.text)?.tuple_bracket());
        let is_aside = |entry: &Entry| {
            let is_unlike =
                entry.tuple_bracket().is_some_and(|own| has_numbers || Some(own) != first);
            is_unlike && entry.text.contains(char::is_alphabetic)
        };
        let entry = |item: &Item<'_>| Entry::of(item.text).filter(|entry| !is_aside(entry));
        let begins_with_entry = |cell: &&str| items(cell).first().and_then(entry).is_some();
        let last_with_entry = cells.iter().rposition(begins_with_entry).unwrap_or(0);
        let (mut counts, mut asides, mut start) = (Vec::new(), Vec::<&str>::new(), 0);
        'cells: for (position, cell) in cells.iter().enumerate() {
            let (all, mut count) = (items(cell), 0);
            self.cells.extend((all.is_empty() && cells.len() > 1).then_some(None));
            for (at, item) in all.iter().enumerate() {
                if let Some(entry) = entry(item) {
                    // Between two entries stands a command, and before the first a remark.
                    for aside in std::mem::take(&mut asides) {
                        match self.cells.iter().any(Option::is_some) {
                            true => self.add_command(aside),
                            false => self.add_remark(aside),
                        }
                    }
                    self.cells.push(Some(entry));
                    count += 1;
                } else if is_filler(item.text) {
                    self.has_filler = true;
                    self.cells.push(None);
                } else if item.text == "..." && self.cells.is_empty() {
                    self.begins_with_dots = true;
                    self.add_remark(item.text);
                } else if is_down_mark(item.text) && !all.get(at + 1).is_some_and(is_word) {
                    self.is_down = true;
                } else if group(item.text).is_some() || count > 0 && is_assignment(item.text) {
                    self.note_stray(item.text, count == 0);
                    asides.push(item.text);
                } else if count == 1 && (position < last_with_entry || self.has_commands) {
                    self.add_command(&cell[item.start..]);
                    break;
                } else {
                    let is_remark = match all.get(at + 1) {
                        Some(next) => item.text == "a" && next.text.len() > 1 && is_word(next),
                        None => position + 1 == cells.len() && ROLE_LETTERS.contains(&item.text),
                    };
                    if !is_remark || self.is_list {
                        self.note_stray(item.text, true);
                    }
                    let is_cell = at == 0 && position > 0 && self.cells.len() == position;
                    self.word_cell = is_cell.then(|| (position, item.text.into()));
                    asides.push(&text[start + item.start..]);
                    self.add_loose_words(&text[start + item.start..]);
                    counts.push(count);
                    break 'cells;
                }
            }
            counts.push(count);
            start += cell.len() + 1;
        }
        // One number before entries such as `(t1, x)` is no log with remarks.
        let is_entry = |text: &&str| text.contains(',') && Entry::of(text).is_some();
        if self.entries().count() == 1 && asides.iter().any(is_entry) {
            self.problem.get_or_insert(Problem::Groups);
        }
        if (self.has_commands || self.is_list) && asides.len() > usize::from(self.has_loose_words) {
            self.add_command(asides.remove(0));
        }
        asides.into_iter().for_each(|text| self.add_remark(text));
        self.check_cells(counts, is_table);
    }

    pub(super) fn add_command(&mut self, text: &str) {
        self.has_commands = true;
        if let Some(entry) = self.cells.iter_mut().flatten().last() {
            entry.command += text;
        }
    }

    /// A list holds only entries. Elsewhere, a symbol such as `P`, `e3` or `?` may be one, if it has
    /// the brackets of the entries.
    fn note_stray(&mut self, item: &str, stands_alone: bool) {
        let bracket = |text: &str| group(text).map(|(bracket, _)| bracket);
        let word = group(item).map_or(item, |(_, content)| content.trim());
        let letters = word.trim_end_matches(|c: char| c.is_ascii_digit() || c == '′');
        let is_symbol = word.starts_with('?')
            || word.starts_with("..")
            || matches!(letters.parse(), Ok('a'..='z' | 'A'..='Z' | 'α'..='ω'));
        let is_alike = self.entries().all(|entry| bracket(&entry.text) == bracket(item));
        let is_box = is_box(item) && self.entries().next().is_some();
        let has_number = bracket(item).is_some() && outside(item).any(|(_, c)| c.is_ascii_digit());
        if self.is_list && stands_alone || (is_symbol || is_box) && is_alike || has_number {
            self.stray.get_or_insert_with(|| word.into());
        }
    }

    /// Words end the log. A number among them may be a further entry after a typo.
    fn add_loose_words(&mut self, text: &str) {
        let all = items(text);
        let has_label = |it: &Entry| it.get(Field::T).is_some() && group(&it.text).is_none();
        let has_labels = self.entries().any(has_label);
        let is_entry = |(at, item): (usize, &Item<'_>)| {
            let is_labelled =
                at > 0 && (has_index_label(all[at - 1].text) || at > 1 && all[at - 1].text == "=");
            let content = group(item.text).map_or(item.text, |(_, content)| content);
            starts_with_digit(content.trim_start_matches('-')) && !is_labelled
                || has_labels && Entry::of(item.text).as_ref().is_some_and(has_label)
        };
        self.has_loose_words = true;
        let are_in_brackets = self.entries().next().is_some_and(|it| group(&it.text).is_some());
        let is_like_entries =
            |(_, item): &(usize, &Item<'_>)| !are_in_brackets || group(item.text).is_some();
        // In `1 2  2 entries behind`, the last number belongs to the words.
        let is_unit = text.starts_with("entr") && !are_in_brackets && self.entries().count() > 1;
        if is_unit || all.iter().enumerate().filter(is_like_entries).any(is_entry) {
            self.problem = all.first().map(|word| Problem::no_term(word.text));
        }
    }

    /// `counts` has the number of entries in each cell.
    fn check_cells(&mut self, mut counts: Vec<usize>, is_table: bool) {
        counts.retain(|count| *count > 0);
        if counts.iter().all(|count| *count == 1) {
            return;
        }
        if counts.len() > 1 && (is_table || counts.iter().all(|count| *count == counts[0])) {
            self.problem.get_or_insert(Problem::Groups);
        }
        // The cell with the whole log may have blank ones before it.
        if is_table {
            self.cells.retain(Option::is_some);
        }
    }
}

pub(super) fn is_assignment(word: &str) -> bool {
    word.split_once('=').is_some_and(|(key, value)| !key.is_empty() && !value.is_empty())
}

/// Returns true for `[new]`, which may be an entry after `[1]`, unlike `[leader]`.
pub(super) fn is_box(item: &str) -> bool {
    let Some(('[', word)) = group(item) else { return false };
    !describes_peer(word) && !is_down_mark(word) && !is_filler(word)
}

/// Returns true for `term=2, cmd=x`, which is one entry.
fn is_record(text: &str) -> bool {
    let all = items(text);
    let entries = all.iter().filter_map(|it| Entry::of(it.text));
    all.len() > 1 && all.iter().all(|it| is_assignment(it.text)) && entries.count() == 1
}

/// The brackets around a whole log, and their content. Square brackets go before others.
fn only_list<'a>(all: &[Item<'a>], tuple_brackets: &[char]) -> Option<(Item<'a>, &'a str)> {
    let is_cell = |item: &Item<'_>| Entry::of(item.text).is_some() || is_filler(item.text);
    let list = |item: &Item<'a>| {
        let (bracket, content) = group(item.text)?;
        let is_list = match bracket {
            '[' if is_record(content) => false,
            '[' => items(content).first().is_none_or(|it| is_cell(it) || it.text == "..."),
            _ => items(content).iter().all(is_cell),
        };
        (is_list && item.text.len() > 1 && !tuple_brackets.contains(&bracket))
            .then_some((*item, content))
    };
    let mut lists: Vec<_> = all.iter().filter_map(list).collect();
    let is_square = |(item, _): &(Item<'_>, &str)| item.text.starts_with('[');
    if lists.iter().any(is_square) {
        lists.retain(is_square);
    }
    let [only] = lists[..] else { return None };
    // Beside the list, a number needs a label, as in `term 3` or `commit 2`.
    let is_entry = |(at, item): (usize, &Item<'_>)| match group(item.text) {
        Some((bracket, _)) => {
            item.start != only.0.start && only.0.text.starts_with(bracket) && is_cell(item)
        }
        None => {
            let follows_word = at > 0 && all[at - 1].text.starts_with(char::is_alphabetic);
            let has_label = Entry::of(item.text).is_some_and(|it| it.get(Field::Term).is_some());
            let is_dash_of_remark = is_filler(item.text) && item.start > only.0.start;
            is_cell(item)
                && !has_label
                && !is_dash_of_remark
                && (!follows_word || is_cell(&all[at - 1]))
        }
    };
    (!all.iter().enumerate().any(is_entry)).then_some(only)
}
