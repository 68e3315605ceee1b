//! Layouts in which a peer's name does not simply stand before its entries.

use super::entry::Entry;
use super::line::{Delimiter, Hints, Line};
use super::name::Name;
use super::report::{ParseError, Problem, Reading};
use super::tokens::counts_up;

/// A line's number and its text.
pub(super) type Numbered = (usize, String);

/// The lines in which a number belongs to the name, as in `Server 1 1 2` beside `Server 2 1`.
///
/// # Errors
/// Another line may have such a number, too.
pub(super) fn numbered_names(lines: &[Line]) -> Result<Vec<usize>, ParseError> {
    let (mut numbered, mut of_roles) = (Vec::new(), Vec::new());
    for (at, line) in lines.iter().enumerate() {
        let last_word = line.name.text.rsplit(' ').next();
        let is_alike = |other: &&Line| {
            (other.name == line.name
                || other.name.text.rsplit(' ').next() == last_word && other.name.ends_in_noun())
                && other.loose_number().is_some()
        };
        if lines[..at].iter().any(|earlier| is_alike(&earlier)) {
            continue;
        }
        let mut alike: Vec<&Line> = lines[at..].iter().filter(is_alike).collect();
        // `Server 1 2 3` may be the header above `Server 1 1 1 2`.
        if let [first, rest @ ..] = &alike[..]
            && first.counts_up()
            && !first.wide_gaps().starts_with(&[false, true])
            && !rest.is_empty()
            && rest.iter().all(|it| it.numbers().len() <= first.numbers().len() + 1)
        {
            if rest.len() == 1 || first.loose_number() < rest[0].loose_number() {
                return Err(Problem::NameOrTerm.at(first.number));
            }
            alike.remove(0);
        }
        let ids: Vec<u64> = alike.iter().filter_map(|line| line.loose_number()).collect();
        let is_distinct = |(at, id): (usize, &u64)| !ids[..at].contains(id);
        let are_ids = match line.name.has_role() {
            true => ids.is_sorted_by(|a, b| a < b),
            false => ids.iter().enumerate().all(is_distinct),
        };
        // `Server 2 slow 1 1` and `Server 2  1 1` have no other reading.
        let is_forced = line.name.ends_in_noun()
            && line.has_terms()
            && (line.body.problem.is_some() || line.wide_gaps().starts_with(&[false, true, false]));
        if are_ids && (ids.len() > 1 || is_forced) {
            numbered.extend(alike.iter().map(|line| line.number));
            of_roles.extend(ids.into_iter().filter(|_| line.name.has_role()));
        }
    }
    // Beside `Follower 2` and `Follower 3`, the line `Leader 1 1 2` has two readings.
    let may_be_numbered = |line: &&Line| {
        let is_free = line.loose_number().is_some_and(|id| !of_roles.contains(&id));
        line.name.has_role() && !of_roles.is_empty() && is_free
    };
    lines
        .iter()
        .find(may_be_numbered)
        .map_or(Ok(numbered), |it| Err(Problem::NameOrTerm.at(it.number)))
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
        let first =
            line.body.cells.first()?.as_ref().filter(|_| line.delimiter == Delimiter::NoName);
        first
            .filter(|entry| entry.is_number() && !line.body.is_list)?
            .text
            .trim_matches(['[', ']'])
            .parse()
            .ok()
    };
    let ids: Option<Vec<u64>> = peers.iter().map(id).collect();
    let Some(ids) = ids.filter(|ids| ids.len() > 1 && counts_up(ids)) else { return Ok(None) };
    let is_wider = header.is_some_and(|width| {
        peers.iter().any(|it| it.body.cells.len() > width && it.numbers().len() > width)
    });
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
            .rfind(|line| !line.is_comment && !line.name.mentions_variable())
    };
    let headings: Vec<Option<Line>> = (0..peers.len()).map(|at| heading(at).cloned()).collect();
    if headings.iter().any(Option::is_none) {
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
    Ok(())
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

/// Alone, beside a `Leader` or beside itself, a word such as `Host` may not be the whole name.
pub(super) fn doubtful_number(peers: &[Line]) -> Option<ParseError> {
    let is_doubtful = |line: &&Line| {
        let is_akin = |other: &Line| {
            other.number != line.number && (other.name.has_role() || other.name == line.name)
        };
        // In `Follower 1  1 2`, the spaces set the log apart.
        let is_apart = line.wide_gaps().starts_with(&[false, true])
            && !peers.iter().any(|it| it.wide_gaps().ends_with(&[true; 2]));
        let may_be_value = line.delimiter == Delimiter::Space
            && line.has_separator
            && line.body.entries().all(Entry::is_number)
            && line.name.mentions_variable()
            && !line.body.is_list
            && !line.name.text.ends_with('s')
            && !line.name.is_variable();
        let is_joined = !matches!(line.wide_gaps()[..], [true] | [true, false, ..]);
        // Two peers have two numbers, so one that `ann` and `ben` share is a term.
        let shares_number = |other: &Line| {
            other.name != line.name
                && other.name.is_plain_word()
                && other.loose_number() == line.loose_number()
        };
        let is_word = is_joined
            && line.name.is_plain_word()
            && !peers.iter().any(shares_number)
            && (peers.len() == 1 || peers.iter().any(is_akin));
        may_be_value || line.loose_number().is_some() && (is_word || is_apart)
    };
    Some(Problem::NameOrTerm.at(peers.iter().find(is_doubtful)?.number))
}

/// A name that comes again begins a second example. Only followers need no names of their own.
pub(super) fn repeated_name(peers: &[Line]) -> Option<ParseError> {
    if peers.iter().all(|line| line.name == peers[0].name) {
        return None;
    }
    let repeats = |(at, line): &(usize, &Line)| {
        let name = &line.name;
        let is_own = name.is_leader() || !name.pattern().is_empty();
        is_own && peers[..*at].iter().any(|earlier| earlier.name == *name)
    };
    let (_, line) = peers.iter().enumerate().find(repeats)?;
    Some(Problem::RepeatedName(line.name.short()).at(line.number))
}
