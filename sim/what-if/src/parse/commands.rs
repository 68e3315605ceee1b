//! The answers use only terms. These checks refuse logs that anything else tells apart.

use super::body::{is_assignment, is_box};
use super::entry::Entry;
use super::line::{Line, split_remark};
use super::name::{Name, describes_peer};
use super::report::{ParseError, Problem};
use super::tokens::{is_number, items, means_nothing, plain};
use crate::logs::{Log, common_length};

/// # Errors
/// A word before the terms stands in a column in which another log has an entry.
pub(super) fn check_starts(peers: &[Line]) -> Result<(), ParseError> {
    let logs = || peers.iter().filter(|line| line.body.entries().next().is_some());
    let first = logs().map(|line| line.name_cells.len()).min().unwrap_or(0);
    let error = |line: &Line| {
        let word = line.name_cells.get(first).filter(|it| !Name::read(it).0.has_role())?;
        Some(Problem::no_term(word).at(line.number))
    };
    logs().find_map(error).map_or(Ok(()), Err)
}

/// Under the last heading `Commands`, a cell has the command of each entry, or of the last one.
pub(super) fn read_column(peers: &mut [Line], texts: &[Line]) {
    let mut headings = texts.iter().filter_map(|it| it.name_cells.last());
    if !headings.any(|it| it.to_ascii_lowercase().contains("command")) {
        return;
    }
    for Line { body, .. } in peers {
        let Some(cell) = body.remarks.last().cloned() else { continue };
        let words = items(&cell);
        if words.len() == body.entries().count() {
            body.cells
                .iter_mut()
                .flatten()
                .zip(words)
                .for_each(|(it, word)| it.command += word.text);
            (body.stray, body.word_cell) = (None, None);
        } else {
            body.add_command(&cell);
        }
    }
}

/// Decides whether the text after each log is its last command, a remark or a further entry.
///
/// # Errors
/// It may be an entry.
pub(super) fn read_ends(peers: &mut [Line]) -> Result<(), ParseError> {
    let has_commands = peers.iter().any(|line| line.body.has_commands);
    let last = peers.iter().filter_map(|it| it.body.cells.iter().rposition(Option::is_some)).max();
    for Line { number, text: written, name, body, .. } in peers {
        // A single entry does not show that commands follow the terms.
        let lacks_command = has_commands && body.entries().count() == 1 && body.word_cell.is_none();
        let has_only_terms = !body.has_commands && body.entries().all(is_bare);
        let is_command = |(at, text): &(usize, &String)| {
            let is_write = is_assignment(text) && !describes_peer(text) && !body.is_list;
            let is_comment = split_remark(&plain(written)).1.contains(*text);
            // The command of `2[noop]` follows its term without a space.
            let is_attached = is_box(text)
                && written.split(*text).next().is_some_and(|it| it.ends_with(char::is_numeric));
            *at == 0 && (lacks_command || is_write || is_attached)
                || Name::new(text).begins_as_command() && !is_comment
        };
        let command = body.remarks.iter().enumerate().find(is_command).map(|it| it.1.clone());
        if let Some(text) = command.filter(|_| has_only_terms) {
            body.add_command(&text);
        }
        let in_column =
            body.word_cell.as_ref().filter(|(at, word)| Some(*at) <= last && !describes_peer(word));
        let stray = body.stray.as_ref().filter(|_| !lacks_command).or(in_column.map(|it| &it.1));
        if let Some(word) = stray
            .filter(|it| !(means_nothing(it) || name.text.is_empty() && Name::new(it).names_peer()))
        {
            return Err(Problem::no_term(word).at(*number));
        }
    }
    Ok(())
}

/// If the text below or beside each log has a word for each entry, these words are the commands.
pub(super) fn read_rows(peers: &mut [Line], texts: &[Line]) {
    let commands = |peer: &Line| {
        let is_beside = |it: &Line| it.number == peer.number && it.name.begins_as_command();
        let below = texts
            .iter()
            .find(|it| is_beside(it) || it.number == peer.number + 1 && !it.is_comment)?;
        let text = Some(plain(&below.text)).filter(|it| !describes_peer(it))?;
        let words = Vec::from_iter(
            items(text.split_once(": ").map_or(&text, |it| it.1))
                .iter()
                .map(|it| it.text.to_owned()),
        );
        let label = words.len().checked_sub(peer.numbers().len()).filter(|it| *it <= 1)?;
        Some(words[label..].to_vec())
    };
    let rows: Option<Vec<_>> =
        peers.iter().map(|it| commands(it).or(it.is_blank().then(Vec::new))).collect();
    for (peer, row) in peers.iter_mut().zip(rows.unwrap_or_default()) {
        peer.body.cells.iter_mut().flatten().zip(row).for_each(|(it, word)| it.command += &word);
    }
}

/// # Errors
/// A legend such as `(term, value)` says that the term comes first, but another number was read.
pub(super) fn check_legend(peers: &[Line], texts: &[Line], logs: &[Log]) -> Result<(), ParseError> {
    let is_legend = |text: &str| ["(term,", "term:v", "term:c"].iter().any(|it| text.contains(it));
    let has_legend = texts.iter().any(|it| is_legend(&it.text.to_ascii_lowercase()));
    let other = peers.iter().zip(logs).find(|(it, log)| has_legend && !it.numbers().ends_with(log));
    other.map_or(Ok(()), |(it, _)| Err(Problem::Groups.at(it.number)))
}

/// # Errors
/// Two entries differ, although the terms of their logs are equal up to there.
pub(super) fn compare(peers: &[Line], logs: &[Log]) -> Result<(), ParseError> {
    let entries = |at: usize| {
        let dummies = peers[at].body.entries().count() - logs[at].len();
        peers[at].body.entries().skip(dummies)
    };
    for (a, b) in (0..peers.len()).flat_map(|b| (0..b).map(move |a| (a, b))) {
        let mut shared = entries(a).zip(entries(b)).take(common_length(&logs[a], &logs[b]));
        if let Some((theirs, own)) = shared.find(|(one, other)| differ(one, other)) {
            return Err(Problem::Commands([own, theirs].map(written)).at(peers[b].number));
        }
    }
    Ok(())
}

fn written(entry: &Entry) -> String {
    format!("{} {}", entry.text, entry.command).trim_end().into()
}

/// A bare term says nothing about its command.
fn differ(one: &Entry, other: &Entry) -> bool {
    let content = |entry: &Entry| -> String {
        let text = written(entry).replace("Term", "").replace("term", "");
        let words = text.split(|c| " ,:=()[]{}".contains(c));
        words.collect::<String>().trim_start_matches(['t', 'T']).into()
    };
    let texts = [one, other].map(content);
    texts[0] != texts[1] && (!(is_bare(one) || is_bare(other)) || texts.concat().contains('′'))
}

fn is_bare(entry: &Entry) -> bool {
    let is_term = entry.is_number()
        || is_number(entry.text.trim_start_matches("term ").trim_matches(['t', 'T', ':']));
    is_term && entry.command.is_empty()
}
