//! Layouts in which a peer's name does not simply stand before its entries.

use super::line::{Delimiter, Hints, Line};
use super::name::{Name, is_noun};
use super::report::{ParseError, Problem, Reading};
use super::tokens::{counts_up, starts_with_digit};

/// A line's number and its text.
pub(super) type Numbered = (usize, String);

/// The lines in which a number belongs to the name, as in `Server 1 1 2` beside `Server 2 1`.
///
/// # Errors
/// The first of them may be a header.
pub(super) fn numbered_names(lines: &[Line]) -> Result<Vec<usize>, ParseError> {
    let mut numbered = Vec::new();
    let loose = Vec::from_iter(lines.iter().filter(|it| it.loose_number().is_some()));
    for line in &loose {
        let noun = line.name.words.last().filter(|it| is_noun(it) || *it == "follower");
        let is_alike = |it: &Name| *it == line.name || noun.is_some() && it.words.last() == noun;
        let mut alike = Vec::from_iter(loose.iter().filter(|it| is_alike(&it.name)));
        // `Server 1 2 3` may be the header above `Server 1 1 1 2`.
        if let [first, rest @ ..] = &alike[..]
            && first.counts_up()
            && !has_gap_after_number(first)
            && !rest.is_empty()
            && rest.iter().all(|it| it.numbers().len() <= first.numbers().len() + 1)
        {
            if rest.len() == 1 || first.loose_number() < rest[0].loose_number() {
                return Err(Problem::NameOrTerm.at(first.number));
            }
            alike.remove(0);
        }
        let ids = Vec::from_iter(alike.iter().filter_map(|it| it.loose_number()));
        let are_distinct = (0..ids.len()).all(|at| !ids[..at].contains(&ids[at]));
        let are_ids = are_distinct && (ids.is_sorted() || !line.name.has_role());
        // `Server 2 slow 1 1` and `Server 2  1 1` have no other reading.
        let is_forced =
            line.has_terms() && line.body.problem.is_some() || has_gap_after_number(line);
        if are_ids && (ids.len() > 1 || noun.is_some() && !line.name.has_role() && is_forced) {
            numbered.extend(alike.iter().map(|it| it.number));
        }
    }
    Ok(numbered)
}

/// Returns true for `Follower 1  1 2`, unlike `Follower 1  1  2`.
fn has_gap_after_number(line: &Line) -> bool {
    let start = format!("{} {} ", line.name.text, line.loose_number().unwrap_or(0));
    let has_gap = |log: &str| log.trim().split("  ").skip(1).any(|it| starts_with_digit(it.trim()));
    let log = line.text.split_once(&start).map_or("", |it| it.1);
    log.starts_with(' ') && !has_gap(log) || log.starts_with('(') && has_gap(log)
}

fn take_number(line: &mut Line) {
    let number = line.body.cells.remove(0).map(|entry| entry.text).unwrap_or_default();
    line.name = Name::new(format!("{} {number}", line.name.text).trim_start());
}

/// Reads a first column that counts the peers as their names. `header` is the number of indexes
/// in the table's header.
///
/// # Errors
/// The column may as well hold terms.
pub(super) fn number_unnamed(
    peers: &mut [Line],
    header: Option<usize>,
) -> Result<Option<Reading>, ParseError> {
    let logs: Vec<Vec<u64>> = peers.iter().map(Line::numbers).collect();
    let id = |line: &Line| {
        let first = line.body.cells.first()?.as_ref()?.text.trim_matches(['[', ']']);
        first.parse().ok().filter(|_| line.delimiter == Delimiter::NoName && !line.body.is_list)
    };
    let ids: Option<Vec<u64>> = peers.iter().map(id).collect();
    let Some(ids) = ids.filter(|ids| ids.len() > 1 && counts_up(ids)) else { return Ok(None) };
    let is_wider = header.is_some_and(|width| logs.iter().any(|log| log.len() > width));
    let falls = logs.iter().any(|log| log.get(1).is_some_and(|second| *second < log[0]));
    if is_wider || ids.len() > 2 && falls {
        peers.iter_mut().for_each(take_number);
        return Ok(Some(Reading::FirstColumn));
    }
    let is_table = peers.iter().all(|line| line.has_separator && line.body.cells.len() > 1);
    match is_table && (ids.len() > 2 || falls) {
        true => Err(Problem::NameOrTerm.at(peers[0].number)),
        false => Ok(None),
    }
}

/// If the logs have no names of their own, but each has a heading, it takes that as its name.
/// `texts` are the lines that are no logs; the headings are removed from them.
///
/// # Errors
/// Text stands between some logs without names, which may be two examples.
pub(super) fn name_by_headings(
    peers: &mut [Line],
    texts: &mut Vec<Line>,
) -> Result<(), ParseError> {
    if peers.len() < 2 || peers.iter().any(|line| line.name != peers[0].name) {
        return Ok(());
    }
    let heading = |at: usize| {
        let after = at.checked_sub(1).map_or(0, |before| peers[before].number);
        let is_between = |line: &&Line| (after + 1..peers[at].number).contains(&line.number);
        texts
            .iter()
            .filter(is_between)
            .rfind(|line| !line.is_comment && !line.name.ends_in_variable())
    };
    let headings: Vec<Option<Line>> = (0..peers.len()).map(|at| heading(at).cloned()).collect();
    if headings.iter().any(Option::is_none) {
        let is_peer = |it: &&Line| it.is_row() && it.is_blank() && it.name.names_peer();
        if let Some(line) = texts.iter().filter(is_peer).find(|it| it.number > peers[0].number) {
            return Err(Problem::TwoReadings.at(line.number));
        }
        let between = headings.into_iter().skip(1).flatten().next();
        return between.map_or(Ok(()), |line| Err(Problem::TextBetween.at(line.number)));
    }
    for (peer, mut heading) in peers.iter_mut().zip(headings.into_iter().flatten()) {
        if heading.numbers().len() == 1 && heading.delimiter == Delimiter::Space {
            take_number(&mut heading);
        }
        if heading.body.cells.is_empty() && heading.body.remarks.is_empty() {
            texts.retain(|line| line.number != heading.number);
        }
        peer.body.is_down |= heading.body.is_down;
        peer.name = heading.name;
    }
    // A heading without a log may be a peer with an empty one.
    let is_alike = |name: &Name| peers.iter().any(|it| it.name.pattern() == name.pattern());
    let is_below =
        |it: &Line| it.is_row() && it.number > peers[0].number && it.name.is_plain_word();
    let unused = texts.iter().find(|it| {
        it.is_blank() && it.name.keyword.is_none() && (is_alike(&it.name) || is_below(it))
    });
    unused.map_or(Ok(()), |it| Err(Problem::TwoReadings.at(it.number)))
}

/// The first log that is drawn under a later index than the others, as after a snapshot.
pub(super) fn indented_log<'a>(peers: &'a [Line], header: &Line) -> Option<&'a Line> {
    let column = header.text.chars().position(|c| c.is_ascii_digit())?;
    let at_column = |line: &Line| line.text.chars().nth(column);
    let is_drawn = |line: &Line| !line.has_separator && !line.numbers().is_empty();
    let is_indented = |line: &&Line| {
        let before: String = line.text.chars().take(column + 2).collect();
        is_drawn(line)
            && before.ends_with("   ")
            && Line::read(0, &before, &Hints::default())[0].numbers().is_empty()
    };
    let is_aligned = |line: &Line| is_drawn(line) && at_column(line).is_some_and(char::is_numeric);
    peers.iter().find(is_indented).filter(|_| peers.iter().any(is_aligned))
}

/// The first log whose first number may as well end its name.
pub(super) fn doubtful_number(peers: &[Line]) -> Option<ParseError> {
    let is_numbered = |it: &&Name| it.has_role() && it.id_pattern().is_some_and(|it| it == "0");
    let columns = |it: &Line| it.text.split("  ").filter(|it| starts_with_digit(it.trim())).count();
    let is_doubtful = |line @ Line { name, .. }: &&Line| {
        let others = || peers.iter().filter(|it| it.number != line.number).map(|it| &it.name);
        let is_row =
            line.delimiter == Delimiter::Space && line.has_separator && !line.has_notation();
        match line.loose_number().map(|it| it.to_string()) {
            // `S1 at commit 2,1,1`
            _ if is_row && name.ends_in_variable() => {
                !name.text.ends_with('s') && !line.is_variable()
            }
            // `S1 term 1 1 2`
            None => {
                line.delimiter == Delimiter::Space
                    && line.numbers().first().is_some_and(|first| {
                        name.text.ends_with(" term 1")
                            && line.text.contains(&format!(" term 1 {first}"))
                    })
            }
            // `replica 2 [1]`
            _ if line.text.contains('[') && peers.iter().any(|it| it.body.is_list) => true,
            _ if has_gap_after_number(line) && peers.iter().all(|it| columns(it) < 2) => true,
            // `Leader 1 1 2` beside `Follower 2` and `Follower 3`
            Some(id) if name.has_role() => {
                others().filter(is_numbered).map(|it| it.words.contains(&id)).max() == Some(false)
            }
            _ if line.text.contains(&format!("{}  ", name.text)) || name.text.ends_with(')') => {
                false
            }
            // `old Site 2 1 1` beside `Site 1`
            _ if others().any(|it| it.words.first() == name.words.last()) => true,
            _ if !name.is_plain_word() => false,
            // `Site 1 1 2` alone or beside roles, and `node 1 1 2` anywhere
            _ => others().all(Name::has_role) || is_noun(&name.words[0]),
        }
    };
    Some(Problem::NameOrTerm.at(peers.iter().find(is_doubtful)?.number))
}
