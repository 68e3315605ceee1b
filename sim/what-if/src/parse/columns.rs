//! Tables whose columns are not all entries: one for each peer, or one for a variable.

use std::ops::Range;

use super::entry::Entry;
use super::layout::Numbered;
use super::line::{Delimiter, Line};
use super::name::{Keyword, Name, is_noun};
use super::report::{ParseError, Problem, Reading};
use super::tokens::{counts_up, is_filler, items, plain, separator_of, split_outside};

/// Turns such a table into one with a line for each peer. These lines have the header's number.
///
/// # Errors
/// Only spaces separate the columns, so a blank cell cannot be seen. Or the columns may be entries.
pub(super) fn turn_into_lines(texts: &mut Vec<Numbered>) -> Result<Option<Reading>, ParseError> {
    for at in 0..texts.len() {
        let (number, mut names) = (texts[at].0, cells(&texts[at].1));
        // A spreadsheet may save blank columns.
        while names.pop_if(|name| name.is_empty()).is_some() {}
        let has_separator = separator_of(&plain(&texts[at].1)).is_some();
        let Some(peers) = columns_of_peers(&names) else { continue };
        let rows = texts[at + 1..].iter().map(|(_, text)| cells(text));
        let rows: Vec<_> = rows.take_while(|row| is_row(row)).collect();
        let indexes: Option<Vec<u64>> = rows.iter().map(|row| row.first()?.parse().ok()).collect();
        let has_indexes = peers.start == 1 && indexes.is_some_and(|it| counts_up(&it));
        let may_be_sentence = !has_separator && !has_indexes && peers.len() < names.len();
        if rows.is_empty() || may_be_sentence {
            continue;
        }
        if !has_separator && rows.iter().any(|it| it.len() != names.len()) {
            return Err(Problem::Columns.at(number));
        }
        let has_names =
            rows[0].iter().any(|it| Entry::of(it).is_none() && Name::new(it).is_label());
        if has_names
            || rows.iter().any(|row| row.iter().skip(names.len()).any(|cell| !cell.is_empty()))
        {
            return Err(Problem::TwoReadings.at(number));
        }
        // Only a role or a column of indexes tells `S1,S2` from the header `Entry 1,Entry 2`.
        let has_role = names.iter().any(|name| Name::read(name).0.has_role());
        let has_corner = names[0].is_empty() || Name::read(&names[0]).0.is(Keyword::Index);
        let may_be_peer = Name::read(&names[0]).0.has_role();
        if !(has_indexes && !may_be_peer && (has_corner || has_role)
            || peers.start == 0 && has_role)
        {
            return Err(Problem::TwoReadings.at(number));
        }
        let line = |(column, name): (usize, &String)| {
            let name = if column < peers.start { "index" } else { name };
            let cells: Vec<_> =
                rows.iter().map(|row| row.get(column).map_or("", |it| it)).collect();
            (number, format!("|{name}|{}|", cells.join("|")))
        };
        let lines: Vec<_> = names.iter().enumerate().map(line).collect();
        texts.splice(at..=at + rows.len(), lines);
        return Ok(Some(Reading::Columns(number)));
    }
    Ok(None)
}

/// # Errors
/// A word stands above each column of logs without names, so the columns may be the peers.
pub(super) fn check_names(peers: &[Line], texts: &[Line]) -> Result<(), ParseError> {
    let has_names = |line: &&Line| {
        let names = cells(&line.text);
        peers.iter().all(|it| it.name.text.is_empty() && it.numbers().len() <= names.len())
            && separator(line).is_some_and(|it| Some(it) == separator(&peers[0]))
            && names.iter().filter(|name| name.contains(char::is_alphabetic)).count() > 1
    };
    let above =
        texts.iter().rfind(|it| it.number < peers[0].number && !it.is_comment && !it.has_full_stop);
    above.filter(has_names).map_or(Ok(()), |it| Err(Problem::TwoReadings.at(it.number)))
}

/// # Errors
/// The numbers of the logs stand under unlike headings, such as `currentTerm` and `entry 1`.
pub(super) fn check_headings(peers: &[Line], lines: &[Line]) -> Result<(), ParseError> {
    let above = lines.iter().rfind(|it| it.number < peers[0].number && !it.is_comment);
    let Some(header) = above.filter(|it| !it.has_full_stop && !it.text.starts_with("||")) else {
        return Ok(());
    };
    // Without separators, only a corner such as `Node` tells a header from a title.
    let has_corner =
        header.name.words.first().is_some_and(|it| is_noun(it) || it == "name" || it == "id");
    let is_drawn = has_corner && header.text.contains("  ") && header.name.words.len() > 1;
    let split = match separator(header) {
        _ if is_drawn && header.name_cells.is_empty() => drawn_cells,
        None if !has_corner || header.is_row() || header.name.keyword.is_none() => return Ok(()),
        _ => cells,
    };
    let is_in_table = |it: &&Line| {
        let is_row = it.delimiter != Delimiter::Colon && separator(it) == separator(header);
        !it.body.is_list && (is_row || separator(header).is_none())
    };
    let rows = Vec::from_iter(peers.iter().filter(is_in_table).map(|it| split(&it.text)));
    let headings = split(&header.text);
    let is_entry = |cell: &String| items(cell).first().and_then(|it| Entry::of(it.text)).is_some();
    let has_entries = |at: &usize| rows.iter().any(|row| row.get(*at).is_some_and(is_entry));
    let mut used = Vec::from_iter((1..headings.len()).filter(has_entries).map(|at| &*headings[at]));
    while used.pop_if(|it| it.is_empty()).is_some() {}
    let is_numbered = |it: &&str| it.len() == 1 || it.contains(char::is_numeric);
    let are_alike = used.iter().all(is_numbered)
        || used.iter().all(|it| *it == used[0])
        || used[0].to_ascii_lowercase().starts_with("first");
    if are_alike { Ok(()) } else { Err(Problem::Headings.at(header.number)) }
}

fn separator(line: &Line) -> Option<char> {
    separator_of(&plain(&line.text))
}

fn drawn_cells(text: &str) -> Vec<String> {
    text.replace('|', "  ")
        .split("  ")
        .map(str::trim)
        .filter(|it| !it.is_empty())
        .map(String::from)
        .collect()
}

fn cells(text: &str) -> Vec<String> {
    let text = plain(text);
    let text = text.trim_matches(' ');
    let text = text.strip_prefix('|').unwrap_or(text).trim_end_matches('|');
    let cells = match separator_of(text) {
        Some(separator) => split_outside(text, &[separator]),
        None => items(text).iter().map(|item| item.text).collect(),
    };
    cells.into_iter().map(|cell| cell.trim().to_owned()).collect()
}

/// Returns true if the cells begin without a name.
fn is_row(cells: &[String]) -> bool {
    cells.first().is_some_and(|cell| is_filler(cell) || Entry::of(cell).is_some())
}

/// The cells that name peers, if there are several, with at most one other cell on each side.
fn columns_of_peers(cells: &[String]) -> Option<Range<usize>> {
    let names: Vec<Name> = cells.iter().map(|cell| Name::read(cell).0).collect();
    let is_numbered = |name: &Name| !name.is_plain_word() && name.pattern().ends_with(['0', 'a']);
    let pattern = names.iter().rfind(|name| is_numbered(name)).map(Name::pattern);
    let is_peer = |at: &usize| {
        let (name, cell) = (&names[*at], &cells[*at]);
        let is_word = Entry::of(cell).is_none() && name.words.len() < 3 && !cell.contains(':');
        is_word && (Some(name.pattern()) == pattern || name.has_role())
    };
    let start = (0..cells.len()).find(is_peer)?;
    let end = start + (start..cells.len()).take_while(is_peer).count();
    (start <= 1 && end - start > 1 && cells.len() - end <= 1).then_some(start..end)
}
