//! One cause in a few rows, in `rustc`'s form.

use raft_labs::Lab;

use crate::assertion;
use crate::excerpt::Excerpt;
use crate::output::rows::{cut, wrapped};

/// At most so many rows.
pub(super) fn details(excerpt: &Excerpt, lab: &Lab, rows: usize) -> Vec<String> {
    let Excerpt { cause, facts, advice, assertion } = excerpt;
    let mut lines = cut(wrapped("", cause.headline()), 2);
    if let Some(quote) = &cause.quote {
        lines.extend(cut(wrapped(" --> ", &quote.place()), 1));
        let source = lab.source(&quote.file).unwrap_or_default();
        let line = (1..).zip(source.lines()).find(|(number, _)| *number == quote.number);
        lines.extend(line.into_iter().flat_map(|(_, text)| cut(wrapped("  |  ", text.trim()), 1)));
    }
    let rest = |rows| match (assertion, advice) {
        (Some(assertion), _) => assertion::lines(assertion, rows),
        (_, Some(advice)) => cut(wrapped("", &format!("Where to look: {advice}")), rows),
        _ => Vec::new(),
    };
    let left = rows.saturating_sub(lines.len());
    let facts = facts.iter().flat_map(|fact| wrapped("  = ", fact)).collect();
    // Recorded facts matter more than advice.
    let share = if assertion.is_some() { left / 3 } else { left.saturating_sub(2) };
    lines.extend(cut(facts, left.saturating_sub(rest(left).len()).max(share)));
    lines.extend(rest(rows.saturating_sub(lines.len())));
    cut(lines, rows)
}
