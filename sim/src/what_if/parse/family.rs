//! Finds the lines that are written alike: by the pattern of their names, or else by their delimiter.

use std::ops::RangeInclusive;

use super::line::{Delimiter, Line};
use crate::what_if::logs::PEERS_MAX;

/// What the lines of a family have in common.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Family {
    Unnamed,
    Pattern(String),
    /// Names such as `leader` and `follower`.
    Roles,
    Delimiter(Delimiter),
}

impl Family {
    fn by_name(line: &Line) -> Self {
        match line.name.pattern() {
            _ if line.name.text.is_empty() => Self::Unnamed,
            pattern if pattern.is_empty() => Self::Roles,
            pattern => Self::Pattern(pattern),
        }
    }

    pub(super) fn has(&self, line: &Line) -> bool {
        let is_log = line.has_log() && !line.is_phrase();
        match self {
            _ if line.is_comment || line.name.is_index() || line.is_header() => false,
            // With a name like the others, even a line with a mistake is meant as a log.
            Self::Pattern(_) => *self == Self::by_name(line),
            Self::Roles => line.name.has_role() && !line.name.mentions_variable() && is_log,
            Self::Unnamed => line.name.text.is_empty() && is_log,
            Self::Delimiter(own) => line.delimiter == *own && !line.name.is_variable() && is_log,
        }
    }

    /// The family with the most lines. Names that differ only in their numbers go before any other
    /// likeness. `None` if no line is a log.
    pub(super) fn of(lines: &[Line]) -> Option<Self> {
        let may_be_log = |line: &&Line| match line.name.is_variable() {
            true => line.has_log() && (line.has_terms() || line.body.is_list),
            false => {
                line.has_log() && !line.is_phrase()
                    || line.is_blank_row() && line.name.id_pattern().is_some()
            }
        };
        let logs = || lines.iter().filter(may_be_log);
        let has_names = logs().any(|line| !line.name.text.is_empty() && line.numbers().len() > 1);
        let rank = |family: &Self| {
            let is_header =
                |line: &Line| has_names && line.name.text.is_empty() && line.counts_up();
            let own: Vec<&Line> =
                lines.iter().filter(|it| family.has(it) && !is_header(it)).collect();
            let first = own.first()?;
            let is_clear = match family {
                Self::Pattern(_) => {
                    !first.name.mentions_variable() && own.iter().any(|it| it.name != first.name)
                }
                _ => true,
            };
            let is_shared = own.len() > 1 && !matches!(family, Self::Delimiter(_));
            let entries: usize = own.iter().map(|line| line.numbers().len()).sum();
            Some((is_shared && is_clear, own.len(), is_shared, entries))
        };
        let mut families = Vec::new();
        for line in logs() {
            let role = line.name.has_role().then_some(Self::Roles);
            let own = [Some(Self::by_name(line)), role, Some(Self::Delimiter(line.delimiter))];
            for family in own.into_iter().flatten() {
                families.extend((!families.contains(&family)).then_some(family));
            }
        }
        let ranked = families.into_iter().filter_map(|family| Some((rank(&family)?, family)));
        ranked.max_by_key(|(rank, _)| *rank).map(|(_, family)| family)
    }
}

/// The positions from the line before the logs to the line after them. A blank line ends the block,
/// unless the logs themselves are so far apart.
pub(super) fn block(
    lines: &[Line],
    members: &[usize],
    head: Option<usize>,
) -> RangeInclusive<usize> {
    let (first, last) = (members[0], members[members.len() - 1]);
    let distance = |at: usize| match lines[at].number {
        number if Some(number) == head => 1,
        number => lines[at + 1].number - number,
    };
    let spacing = (first..last).map(distance).min().unwrap_or(1).max(1);
    let is_row = |at: usize| {
        let line = &lines[at];
        line.delimiter == lines[first].delimiter
            && (line.has_log() || line.is_blank())
            && (!line.is_phrase() || line.delimiter == Delimiter::Colon)
            && !line.name.is_corner()
            && !line.name.is_variable()
            || members.contains(&at)
    };
    let above = (0..first).rev().take_while(|&at| distance(at) <= spacing && is_row(at + 1));
    let below =
        (last + 1..lines.len()).take_while(|&at| distance(at - 1) <= spacing && is_row(at - 1));
    above.last().unwrap_or(first)..=below.last().unwrap_or(last)
}

/// For each line, the part of its name that is numbered or lettered as most logs are.
pub(super) fn ids(lines: &[Line], members: &[usize]) -> Vec<Option<String>> {
    let patterns = members.iter().take(PEERS_MAX).filter_map(|at| lines[*at].name.id_pattern());
    let ids = patterns.map(|pattern| Vec::from_iter(lines.iter().map(|it| it.name.id(&pattern))));
    let count = |ids: &Vec<Option<String>>| ids.iter().flatten().count();
    ids.max_by_key(count).filter(|ids| count(ids) > 1).unwrap_or_else(|| vec![None; lines.len()])
}
