//! What the name of each line says, given the names of the others.

use self::Label::{Doubtful, Odd, Peer, Plain, Repeated, Several, Text, Title, Unnamed};
use super::line::Content::{List, Number};
use super::line::{Delimiter, Line};
use super::name::Keyword::{Answer, Corner, Total, Variable};
use super::name::has_field;
use super::tokens::counts_up;
use crate::logs::PEERS_MAX;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Label {
    /// A role, or an id like the others with any words: `Leader`, `S3 led term 2`.
    Peer,
    /// Any name, if the peers have no ids: `ann`.
    Plain,
    /// No name or one such as `terms`, if the other logs have none either.
    Unnamed,
    /// A name unlike the others: `spare` beside `S1` and `S2`, or `safe prefix` beside `ann`.
    Odd,
    /// A variable or an answer that may also name a peer: `eve voted`.
    Doubtful,
    /// A peer that has its log in another line: `S1 sends`.
    Repeated,
    /// More than one peer: `S1, S2`.
    Several,
    /// Only reserved words: `Question`, `Server`.
    Title,
    /// A variable, a total, a comment, or the heading of an unnamed log.
    Text,
}

/// The label of each line, and the delimiter of the logs. `None` if no line can be a log.
pub(super) fn labels(lines: &[Line]) -> Option<(Vec<Label>, Delimiter)> {
    let ids = ids(lines);
    let has_label = |at: usize| ids[at].is_some() || lines[at].name.names_peer();
    let has_owner = Vec::from_iter((0..lines.len()).map(|at| has_owner(lines, &ids, at)));
    let rows = |is_row: &dyn Fn(usize, &Line) -> bool| -> Vec<&Line> {
        let all = lines.iter().enumerate().filter(|(at, it)| !has_owner[*at] && is_row(*at, it));
        all.map(|it| it.1).collect()
    };
    let labelled = rows(&|at, it| has_label(at) && (it.may_be_row() || it.is_blank_row()));
    let are_labelled = labelled.len() > 1;
    let choices = [
        if are_labelled { labelled } else { Vec::new() },
        rows(&|at, it| it.may_be_log() && (has_label(at) || !is_title(it))),
        // `terms: 1 2` is a log only if nothing else is.
        rows(&|_, it| it.content() == List && !it.is_header() && !it.is_state()),
        rows(&|at, it| has_label(at) && it.may_be_row()),
    ];
    let mut logs = choices.into_iter().find(|it| !it.is_empty())?;
    let delimiter = common_delimiter(&logs)?;
    logs.retain(|it| it.delimiter == delimiter);
    let model = &logs[0].name;
    let are_unnamed =
        logs.iter().all(|it| it.name == *model) && (model.is(Corner) || model.is(Variable));
    // `i` names a peer beside `ii` or `j`, and otherwise the indexes.
    let is_i_followed = lines.iter().any(|it| it.name.words == ["ii"] || it.name.words == ["j"]);
    let label = |(at, line @ Line { name, .. }): (usize, &Line)| {
        let is_alike = line.delimiter == delimiter;
        let is_plain = !are_labelled && !are_unnamed && (is_alike || name.is_plain_word());
        let may_be_name = is_plain && is_alike && name.is_plain_word() && !line.text.ends_with(':');
        // `Site` above `Site 1`
        let is_corner = name.is(Corner) || are_labelled && model.text.starts_with(&name.text);
        let is_reserved = is_title(line) || is_corner && counts_up(&line.numbers());
        match name.keyword {
            _ if line.is_comment => Text,
            _ if are_unnamed && name == model => Unnamed,
            // `Crashed: S2` is about a peer that has its log in another line.
            _ if name.text.is_empty()
                && line.is_row()
                && line.body.is_down
                && !line.text.starts_with(':') =>
            {
                Repeated
            }
            // The table's editor writes a new peer like this.
            _ if name.text.is_empty()
                && line.delimiter == Delimiter::Colon
                && (line.has_entry() || line.is_blank()) =>
            {
                Peer
            }
            _ if name.text.is_empty() => Odd,
            // `term (L)` and `term (F)`
            Some(Variable) if name.words == model.words && name.text.ends_with(')') => Plain,
            Some(Total) if logs.iter().all(|it| it.number <= line.number) => Text,
            _ if line.is_variable() || has_owner[at] && line.is_state() => Text,
            _ if has_owner[at] => Repeated,
            _ if line.has_log() && line.name_cells.is_empty() && name.names_several() => Several,
            _ if are_unnamed && !line.has_entry() && !line.has_terms() => Text,
            _ if name.words == ["i"] && is_i_followed => Peer,
            _ if line.is_state() && (ids[at].is_none() || has_field(&name.words)) => Doubtful,
            // `x=1` or `n = 3` beside `a: 1 1`
            _ if sets_letter(line) && !logs[0].text.contains('=') => Doubtful,
            _ if ids[at].is_none() && name.has_role() && may_describe_others(line, &logs) => {
                Doubtful
            }
            _ if has_label(at) && !(name.text == "i" && line.counts_up()) => Peer,
            _ if is_reserved && may_be_name => Odd,
            _ if is_reserved => Title,
            Some(Answer) => Doubtful,
            _ if name.words.get(..2).is_some_and(has_field) => Doubtful,
            _ if name.begins_as_answer() && !begins_like(line, &logs) => Odd,
            _ if is_plain || is_lone_id(lines, line) => Plain,
            _ if name.has_role_or_noun() && is_alike && line.numbers().is_sorted() => Plain,
            _ => Odd,
        }
    };
    Some((lines.iter().enumerate().map(label).collect(), delimiter))
}

fn begins_like(line: &Line, logs: &[&Line]) -> bool {
    logs.len() > 1 && logs.iter().all(|it| it.name.words.first() == line.name.words.first())
}

fn sets_letter(line: &Line) -> bool {
    let ends_in_letter = line.name.words.last().is_some_and(|it| it.len() == 1);
    ends_in_letter && line.content() == Number && line.text.contains('=')
}

fn is_title(line: &Line) -> bool {
    line.name.keyword.is_some() && !line.name.text.is_empty() && line.content() != List
}

/// For each line, the part of its name that is numbered or lettered as most logs are.
fn ids(lines: &[Line]) -> Vec<Option<String>> {
    let is_row = |it: &&Line| it.may_be_row() || it.is_row() && it.is_blank();
    let rows = Vec::from_iter(lines.iter().filter(is_row));
    let lists = || rows.iter().filter(|it| it.content() == List);
    let has_plain_list =
        lists().any(|it| !it.name.has_role() && !it.name.is(Total) && !it.counts_up());
    let rank = |(at, row): (usize, &&Line)| {
        let pattern = row.name.id_pattern()?;
        let count = rows.iter().filter_map(|it| it.name.id(&pattern)).count();
        // Below a `Leader`, one id is enough.
        let is_below_role = !row.name.text.contains(' ') && at > 0 && rows[at - 1].name.has_role();
        // Questions and answers are numbered, too, but have no lists.
        let has_lists = count > 1 && lists().any(|it| it.name.id(&pattern).is_some());
        let is_shared = has_lists || count > 1 && !has_plain_list || is_below_role;
        is_shared.then_some((has_lists, count, at, pattern))
    };
    let best = rows.iter().enumerate().filter_map(rank).take(2 * PEERS_MAX).max();
    lines.iter().map(|line| line.name.id(&best.as_ref()?.3)).collect()
}

/// Returns true if a line with a role may describe the peers with ids: `Leader: 2` beside `S2`,
/// `Leader appends: 3 3` below it, or the header `Follower,1,2`.
fn may_describe_others(line: &Line, logs: &[&Line]) -> bool {
    let mut peers = logs.iter().filter(|it| !it.name.has_role());
    let id = |it: &Line| it.name.id(&it.name.id_pattern()?);
    match line.numbers()[..] {
        _ if line.delimiter == Delimiter::Cell => {
            let is_alone = peers.filter(|it| it.number > line.number).count() + 1 == logs.len();
            is_alone && line.counts_up() && line.name.pattern().is_empty() && !line.name.is_leader()
        }
        _ if !line.name.is_leader() => false,
        [own] if !line.has_notation() => {
            peers.filter_map(|it| id(it)).any(|it| it.ends_with(&own.to_string()))
        }
        [1, ..] | [] => false,
        _ => !line.name.names_peer() && peers.any(|it| id(it).is_some() && it.number < line.number),
    }
}

/// Returns true for `X` or `cache1` beside `db1` and `db2`. `(a)` and `(b)` may be answers.
fn is_lone_id(lines: &[Line], line: &Line) -> bool {
    let pattern = line.name.pattern();
    let is_lone = lines.iter().filter(|it| it.name.pattern() == pattern).count() == 1;
    let is_id = line.name.words.len() == 1 && line.name.is_label();
    is_id && line.content() == List && (is_lone || pattern.len() > 2)
}

/// Returns true for `S1 sends` or `Leader term` beside the log of `S1` or `Leader`.
fn has_owner(lines: &[Line], ids: &[Option<String>], at: usize) -> bool {
    let name = &lines[at].name;
    let rank = |at: usize| (!lines[at].may_be_log(), lines[at].is_state(), at);
    // Only followers need no names of their own.
    let is_own = name.is_leader() || !name.pattern().is_empty() && name.keyword.is_none();
    let is_same_peer = |other: usize| {
        let owner = &lines[other].name;
        // `10.0.0.1` and `10.0.0.2` differ after their id, as do `7(a)` and `7(b)`.
        let has_parts = name.words != owner.words
            && (name.words.len() > 2 || !name.text.contains(' ') || name.pattern() == "a0");
        let has_letter = matches!(name.text.as_bytes(), [.., b'(', b'a'..=b'z', b')']);
        let goes_on = has_parts || has_letter && name != owner;
        match &ids[at] {
            None if name == owner => other < at && is_own,
            None => name.extends(owner),
            own if *own != ids[other] || goes_on && name.pattern() == owner.pattern() => false,
            _ => rank(other) < rank(at),
        }
    };
    (0..lines.len()).filter(|it| lines[*it].may_be_log()).take(2 * PEERS_MAX).any(is_same_peer)
}

/// One number may be a title, and numbers that count up a header, so other lines go first.
fn common_delimiter(logs: &[&Line]) -> Option<Delimiter> {
    let counts = |delimiter: &Delimiter| {
        let own = || logs.iter().filter(|it| it.delimiter == *delimiter);
        let has_name = *delimiter != Delimiter::NoName;
        let clear =
            own().filter(|it| it.content() != Number && (has_name || !it.counts_up())).count();
        (clear, own().count(), has_name == (clear == 0))
    };
    logs.iter().map(|it| it.delimiter).max_by_key(counts)
}
