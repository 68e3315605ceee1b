//! Decides for each line whether it is a peer's log, the indexes, or other text.
//!
//! A line has a label, a content and a place. The grammar is three tables over these: `is_indexes`,
//! `is_log` and `is_prose`. A line that none of them accepts is refused.

use self::Place::{Apart, Between, First, Last};
use super::choice::Choice;
use super::entry::Entry;
use super::labels::Label::{Odd, Peer, Plain, Repeated, Several, Text, Title, Unnamed};
use super::labels::{Label, labels};
use super::line::Content::{Blank, List, Number, Prose};
use super::line::{Delimiter, Line};
use super::name::{Keyword, Name, describes_peer, has_field};
use super::report::{ParseError, Problem};
use super::tokens::starts_with_digit;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    Peer,
    Indexes,
    Text,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Place {
    /// No log and no header is above it, so it may be a title.
    First,
    Between,
    /// No log is below it, so it may be a summary.
    Last,
    /// A blank line, prose or a header parts it from the logs.
    Apart,
}

struct Row<'a> {
    line: &'a Line,
    label: Label,
    place: Place,
    /// The logs in other lines.
    others: Vec<&'a Line>,
    /// True if it has the delimiter of the logs.
    is_alike: bool,
    /// True above the rule of a Markdown table.
    is_head: bool,
    is_only_line: bool,
}

/// The kind of each line. `head` is the number of the line above the rule of a Markdown table.
///
/// # Errors
/// No line is a log, or one has two readings.
pub(super) fn kinds(
    lines: &[Line],
    head: Option<usize>,
    choices: &[Choice],
) -> Result<Vec<Kind>, ParseError> {
    let Some((labels, delimiter)) = labels(lines) else {
        let mistake = |line: &Line| {
            let doubt = line.has_terms().then_some(Problem::TwoReadings);
            Some(line.body.problem.clone().or(doubt)?.at(line.number))
        };
        return Err(lines.iter().find_map(mistake).unwrap_or(Problem::NoLogs.at(0)));
    };
    let is_log = |at: &usize| match (labels[*at], lines[*at].content()) {
        (Peer, _) => lines[*at].has_log() || lines[*at].is_blank_row(),
        (Plain | Unnamed, Number) => lines[*at].delimiter == delimiter,
        (Plain | Unnamed, List) => true,
        _ => false,
    };
    let logs = Vec::from_iter((0..lines.len()).filter(is_log));
    let kind = |at: usize, logs: &[usize]| {
        let line = &lines[at];
        let row = Row {
            line,
            label: labels[at],
            place: place(lines, logs, head, at),
            others: logs.iter().filter(|it| **it != at).map(|it| &lines[*it]).collect(),
            is_alike: line.delimiter == delimiter,
            is_head: Some(line.number) == head,
            is_only_line: lines.len() == 1,
        };
        let problem = || match row.others.iter().find(|it| it.name == line.name) {
            Some(it) if row.label == Repeated => Problem::RepeatedName(it.name.short()),
            _ if row.label == Several => Problem::SeveralPeers,
            _ => line.body.problem.clone().unwrap_or(Problem::TwoReadings),
        };
        row.kind().ok_or_else(|| problem().at(line.number))
    };
    // A title with a number looks like a log at first. It must not decide the place of other lines.
    let kept = Vec::from_iter(logs.iter().copied().filter(|at| kind(*at, &logs) != Ok(Kind::Text)));
    let chosen = |error: ParseError| match error.line {
        line if choices.contains(&Choice::Peer(line)) => Ok(Kind::Peer),
        line if choices.contains(&Choice::Skip(line)) => Ok(Kind::Text),
        _ => Err(error),
    };
    (0..lines.len()).map(|at| kind(at, &kept).or_else(chosen)).collect()
}

fn place(lines: &[Line], logs: &[usize], head: Option<usize>, at: usize) -> Place {
    let is_head = |at: usize| Some(lines[at].number) == head;
    let is_header = |at: usize| {
        let line @ Line { name, .. } = &lines[at];
        let has_corner = || name.words.first().is_some_and(|it| Name::new(it).is(Keyword::Corner));
        is_head(at) || line.counts_up() || !line.name_cells.is_empty() && has_corner()
    };
    let span = |logs: &[usize]| (*logs.first().unwrap_or(&at), *logs.last().unwrap_or(&at));
    // If blank lines stand between all logs, one more parts nothing.
    let gap = |at: usize| if is_head(at) { 1 } else { lines[at + 1].number - lines[at].number };
    let spacing = (span(logs).0..span(logs).1).map(gap).min().unwrap_or(1).max(1);
    let is_certain = |it: &usize| *it != at || lines[at].content() == List;
    let (first, last) = span(&Vec::from_iter(logs.iter().copied().filter(is_certain)));
    let parts =
        |at: usize| is_header(at) || lines[at].has_full_stop || lines[at].name.is(Keyword::Title);
    match at {
        _ if (at..first).chain(last..at).any(|it| gap(it) > spacing) => Apart,
        _ if (at + 1..first).chain(last + 1..at).any(parts) => Apart,
        _ if at <= first && !(0..at).any(is_header) => First,
        _ if at < last => Between,
        _ => Last,
    }
}

impl Row<'_> {
    /// `None` if the line has two readings.
    fn kind(&self) -> Option<Kind> {
        match self.label {
            _ if self.is_indexes() => Some(Kind::Indexes),
            _ if self.line.is_header() => None,
            Text => (!self.may_hide_log()).then_some(Kind::Text),
            _ if self.is_note_in_box() => Some(Kind::Text),
            _ if self.is_log() => Some(Kind::Peer),
            _ => self.is_prose().then_some(Kind::Text),
        }
    }

    fn is_indexes(&self) -> bool {
        let line @ Line { name, .. } = self.line;
        let is_above = self.others.iter().all(|it| it.number > line.number);
        let is_indented = !line.text.starts_with(char::is_numeric) && self.is_as_wide();
        // No entry has term 0, and few exercises begin with term 10.
        let has_no_terms = !self.shares(1) && !matches!(line.numbers()[..], [1..=9, ..]);
        match self.label {
            _ if line.is_header() => name.is(Keyword::Index) || self.label == Repeated,
            Odd if name.text.is_empty() && line.counts_up() => {
                is_above || is_indented || has_no_terms
            }
            Odd if name.text.is_empty() => line.numbers() == [1] && is_above && is_indented,
            _ if !is_above || !self.may_be_indexes() => false,
            Title => true,
            Unnamed => self.is_head || has_no_terms && line.numbers()[0] == 0 && !line.body.is_list,
            Odd if name.is_label() || name.is_extra_peer() => has_no_terms,
            Odd if self.is_head && (name.keyword.is_some() || self.fills_no_gap()) => true,
            Odd => has_no_terms || self.lacks_notation(),
            Plain => self.is_head && (has_no_terms || self.lacks_notation()),
            _ => false,
        }
    }

    fn is_log(&self) -> bool {
        let line @ Line { name, body, .. } = self.line;
        let is_cell = line.delimiter == Delimiter::Cell;
        match (self.label, line.content(), self.place) {
            (Peer, List, _) if name.is_label() || line.is_row() || !line.has_full_stop => true,
            (Peer, List, _) => self.shares_word() && self.others.iter().all(|it| it.has_full_stop),
            (Plain | Unnamed, List, First) if self.may_be_indexes() => self.is_typed_log(),
            (Plain, List, First) if self.is_head && line.numbers() == [1] => !self.is_as_wide(),
            (Plain, List | Number, Last) if is_cell => !self.has_sum(),
            (Plain, List, _) if name.text.ends_with('?') && !line.is_row() => false,
            (Plain, List, _) if !self.is_alike && line.numbers().len() == 1 => self.fits(),
            (Plain | Unnamed, List, _) | (Unnamed, Number, _) => true,
            (Peer, Number, place) if name.pattern().is_empty() => self.is_alike && place != Apart,
            (Peer, Number, place) => self.is_alike || name.is_label() && place != Apart,
            (Odd, List, Between) if name.text.is_empty() => {
                self.shares(2) && body.remarks.iter().any(|it| Name::new(it).is_leader())
            }
            _ if !self.is_alike || line.has_full_stop && !line.is_row() => false,

            (Plain, Number, First) => self.is_only_line || line.is_row() && self.fits(),
            (Plain, Number, place) => {
                place == Between
                    || place == Last && (self.fits() || self.has_only_lower_case_names())
            }
            (Odd, List, Last) => {
                name.is_extra_peer() && (self.shares(1) || line.numbers().is_empty())
            }
            (Odd, List, First) if self.is_head || line.counts_up() => false,
            (Odd, List, First) => self.shares(1) && name.is_arbitrary(),
            (Odd, List | Number, Between) => self.shares(1) || line.numbers().is_empty(),
            (Peer, Prose, _) => line.has_log() && (line.is_row() || name.is_label()),

            (_, Blank, _) if line.has_full_stop || line.has_terms() => false,
            (Peer, Blank, Apart) if is_cell => name.is_label() && self.begins_with_id(),
            (Peer, Blank, _) if is_cell => name.is_label() || self.begins_with_id(),
            (Peer, Blank, place) => {
                name.id_pattern() == Some(name.pattern()) && (line.is_row() || place != First)
            }
            (Plain, Blank, Between) => is_cell && name.is_plain_word(),
            _ => false,
        }
    }

    /// Returns true if a line that is not read as a log cannot be meant as one.
    fn is_prose(&self) -> bool {
        let line @ Line { name, body, .. } = self.line;
        let is_row = self.is_alike && line.is_row();
        let has_entry = line.has_entry();
        let follows_log = self.others.iter().any(|it| it.number == line.number);
        let has_typo = body.problem.is_some() && has_entry && self.is_alike;
        let is_phrase = !line.is_row() && body.entries().any(|it| it.text.starts_with("term "));
        let is_plain = self.label == Plain && !self.stands_out();
        let is_short = name.is_plain_word() || is_row && name.is_label();
        let is_name = is_plain && is_short && name.short() == name.text;
        let is_id = name.is_label() && name.text.contains('-');
        let has_noun = name.has_role_or_noun() && !line.text.contains('=');
        match (self.label, line.content(), self.place) {
            (Odd | Title, ..) if !line.has_terms() && self.has_other_form() => true,
            (_, List, _) | (Repeated | Several, Number, _) => false,
            (_, _, First | Between | Last) if line.has_terms() => false,
            (Repeated, ..) => !body.is_down,
            (Peer, ..) | (_, _, First | Between | Last) if line.may_be_empty_log() => false,
            (_, Prose, _) if body.problem == Some(Problem::Groups) => line.has_full_stop,
            (Plain | Unnamed, Prose, _) if has_typo => line.has_full_stop,

            (_, Prose, _) if !has_entry && self.lists_peers() => true,
            (Odd, Prose, _) if !has_entry && follows_log => true,
            (Peer, Prose, Apart) if !has_entry && name.pattern().is_empty() => true,
            (Peer, _, Apart | First) if !has_entry && !name.is_label() => !is_row,
            (Peer, ..) => !is_row && line.text.contains('?') || !self.is_alike && is_phrase,
            (Plain, _, First | Between | Last) if self.is_alike && self.shares_word() => false,
            _ if self.is_heading() => true,
            (Title, _, place) => place == Apart || !(is_row && line.has_log()),
            (Plain, Number, place) => !self.is_alike && (place == Apart || !self.shares(1)),
            (_, _, Apart) => !(is_row && self.shares(1)),
            (_, Number, place) => !self.is_alike && place != Between && !name.text.is_empty(),

            _ if !self.is_alike || line.has_full_stop && !(is_row && line.has_log()) => true,
            (_, Blank, First) if self.is_head || !line.name_cells.is_empty() => true,
            (_, _, Between) if is_row => false,
            (_, Blank, Last) if is_row && (is_plain || is_id || name.is_extra_peer()) => false,
            (_, Prose, _) => !(has_entry || is_row && (is_name || has_noun)),
            (_, Blank, _) => !(line.is_blank_row() || is_name),
        }
    }

    /// Returns true for `Version: 1.4` or a date beside bare terms, a field to fill in, and a question.
    fn has_other_form(&self) -> bool {
        let line @ Line { name, text, .. } = self.line;
        let is_bare = |it: &Line| it.body.entries().all(Entry::is_number);
        let logs = self.others.iter().filter(|it| !it.numbers().is_empty());
        let is_question = !line.is_row() && name.words.len() > 3 && text.contains("? ");
        let is_unlike = !is_bare(line) && logs.map(|it| is_bare(it)).min() == Some(true);
        is_unlike && (self.label == Title || matches!(line.numbers()[..], [2000..2100]))
            || is_question
            || line.is_blank() && text.contains("_____")
    }

    /// Returns true for `Leader: S1` and `Can win: S1, S2`.
    fn lists_peers(&self) -> bool {
        let Line { name, body, .. } = self.line;
        let is_peer = |text: &str| self.others.iter().any(|it| it.name.text == text.trim());
        let has_id = self.label == Peer && name.id_pattern().is_some();
        !has_id && matches!(&body.remarks[..], [list] if list.split([',', '>']).all(is_peer))
    }

    /// Returns true for `Week: 4` above `[1, 1]`, and for `Other side:` between two ids.
    fn is_heading(&self) -> bool {
        let line @ Line { name, .. } = self.line;
        let is_row = self.is_alike && line.is_row();
        let is_phrase = name.words.len() > 1 && name.text.contains(' ') || name.begins_as_command();
        match (self.label, line.content(), self.place) {
            _ if name.text.is_empty() || name.is_extra_peer() => false,
            (Title, Number, First) | (Odd, Number, Apart) if self.lacks_notation() => {
                !(is_row && self.shares(1))
            }
            (Odd, ..) if is_phrase && !name.has_role_or_noun() && self.fills_no_gap() => {
                !line.has_entry()
            }
            _ => false,
        }
    }

    /// Returns true for the comment `#3: 1 1`, and the variable `highest term: 1 1 7` among the logs.
    fn may_hide_log(&self) -> bool {
        let line @ Line { name, text, .. } = self.line;
        if !text.strip_prefix('#').is_some_and(starts_with_digit) {
            let is_vague = name.is(Keyword::Variable) && !has_field(&name.words);
            return is_vague && self.place == Between && self.shares(2);
        }
        let has_log = match text.split_once(':') {
            Some((_, log)) => {
                log.trim_start().starts_with(['[', '-']) || starts_with_digit(log.trim_start())
            }
            None => line.has_terms() && self.others.iter().any(|it| it.number < line.number),
        };
        has_log && self.place != Apart && self.others.iter().all(|it| !it.name.text.is_empty())
    }

    /// Returns true for `Log of Ann` beside `Log of Ben`.
    fn shares_word(&self) -> bool {
        let own = &self.line.name.words;
        let has = |it: &Line, at| {
            it.name.words.len() == own.len() && it.name.words.get(at) == own.get(at)
        };
        !self.others.is_empty()
            && (0..own.len()).any(|at: usize| self.others.iter().all(|it| has(it, at)))
    }

    /// Returns true for `| first gap |` beside `| S1: 1 2 |`, where the bars are no table.
    fn is_note_in_box(&self) -> bool {
        let line @ Line { name, body, .. } = self.line;
        let is_unmarked = !(body.has_filler || body.is_list || body.is_down || line.has_terms());
        !self.is_alike && line.is_blank_row() && line.has_log() && is_unmarked && !name.is_label()
    }

    /// Returns true above `S1`, and between `S1` and `S2`: no id is left for this line.
    fn fills_no_gap(&self) -> bool {
        let at = self.others.partition_point(|it| it.number < self.line.number);
        let above = self.others[..at].last().map_or(Some(0), |it| it.name.ordinal());
        let below = self.others.get(at).and_then(|it| it.name.ordinal());
        above
            .zip(below)
            .is_some_and(|(above, below)| matches!(below.checked_sub(above), Some(0 | 1)))
    }

    fn may_be_indexes(&self) -> bool {
        self.line.counts_up() && !self.others.is_empty() && self.is_as_wide()
    }

    /// Returns true for `ann: 1 2 3`, `[1, 2, 3]` and `1 2 3`, unlike the first row of a table.
    fn is_typed_log(&self) -> bool {
        let (line, numbers) = (self.line, self.line.numbers());
        let has_role = line.name.has_role() && !line.name.text.ends_with('s');
        match self.label {
            _ if has_role || line.body.is_list || numbers[0] > 1 && self.shares(1) => true,
            Unnamed if numbers.len() > 5 => self.shares(numbers.len() - 2),
            Unnamed => numbers.len() < 3 || self.shares(2) || numbers[0] < 2 && !line.has_separator,
            _ if line.delimiter != Delimiter::Colon => !self.is_alike && line.name.is_label(),
            _ => self.is_written_alike() && self.shares((numbers.len() - 2).max(1)),
        }
    }

    /// Returns true for `S2 slow` beside `S1`.
    fn begins_with_id(&self) -> bool {
        let mut patterns = self.others.iter().filter_map(|it| it.name.id_pattern());
        patterns.any(|it| self.line.name.pattern().starts_with(&it))
    }

    /// Returns true for `1 2 3` beside `[1, 1]` or `t1 t1`.
    fn lacks_notation(&self) -> bool {
        let logs = self.others.iter().filter(|it| !it.numbers().is_empty());
        !self.line.has_notation() && logs.map(|it| it.has_notation()).min() == Some(true)
    }

    /// Returns false for `Round: 1` beside `ann: 1 1` or `Ann: [1, 1]`.
    fn is_written_alike(&self) -> bool {
        let name = &self.line.name;
        !self.lacks_notation() && (!self.stands_out() || name.has_role() || name.is_label())
    }

    /// Returns true if only this name is capitalised.
    fn stands_out(&self) -> bool {
        let is_capitalised = |it: &Line| it.name.text.starts_with(char::is_uppercase);
        is_capitalised(self.line) && !self.others.iter().any(|it| is_capitalised(it))
    }

    /// Returns true for `eve: 2` beside `ann: 1 1`, where a summary would stand out.
    fn has_only_lower_case_names(&self) -> bool {
        let is_word = |it: &Line| it.is_row() && it.name.text.chars().all(char::is_lowercase);
        let is_name = is_word(self.line) && !describes_peer(&self.line.name.text);
        is_name && self.is_written_alike() && self.others.iter().all(|it| is_word(it))
    }

    /// Returns true if a single number begins another log, such as `1 1 2` or `112`.
    fn fits(&self) -> bool {
        let first = |it: &Line| it.numbers().first().map_or(String::new(), u64::to_string);
        self.is_written_alike()
            && self.others.iter().any(|it| first(it).starts_with(&first(self.line)))
    }

    /// Returns true if another log begins with the same `length` terms.
    fn shares(&self, length: usize) -> bool {
        let own = self.line.numbers();
        own.len() >= length && self.others.iter().any(|it| it.numbers().starts_with(&own[..length]))
    }

    fn is_as_wide(&self) -> bool {
        // A line without a name may begin with its peer's number.
        let has_corner = |it: &Line| it.name.text.is_empty() && !self.line.name.text.is_empty();
        let width = self.line.numbers().len();
        self.others.iter().all(|it| it.numbers().len() <= width + usize::from(has_corner(it)))
    }

    /// Returns true if the line may have the sums of the columns.
    fn has_sum(&self) -> bool {
        let firsts = self.others.iter().filter_map(|it| it.numbers().first().copied());
        let sum = firsts.fold(0, u64::saturating_add);
        self.line.numbers().starts_with(&[sum]) && self.is_as_wide() && !self.shares(1)
    }
}
