//! One cause, in `rustc`'s form.

use raft_labs::Lab;
use raft_recording::Quote;

use crate::assertion;
use crate::excerpt::Excerpt;
use crate::output::rows::{cut, wrapped};

/// All that is known of the cause.
pub(super) fn in_full(excerpt: &Excerpt, lab: &Lab) -> Vec<String> {
    let mut lines = wrapped("", &excerpt.headline);
    lines.extend(main_quote(excerpt, lab).concat());
    lines.extend(facts(&excerpt.facts));
    // The facts have the places, so the same code is quoted once.
    let mut quoted = Vec::from_iter(excerpt.cause.quote.iter().filter_map(|it| code_at(it, lab)));
    for quote in &excerpt.quotes {
        if let Some(code) = code_at(quote, lab).filter(|code| !quoted.contains(code)) {
            lines.extend(wrapped(&format!("    {} | ", short_place(quote)), &code));
            quoted.push(code);
        }
    }
    lines.extend(facts(&excerpt.background));
    lines.extend(ending(excerpt, usize::MAX));
    lines
}

/// The most important part of a failed unit test that fits into so many rows.
pub(super) fn shortened(excerpt: &Excerpt, lab: &Lab, rows: usize) -> Vec<String> {
    let mut lines = cut(wrapped("", &excerpt.headline), 2);
    lines.extend(main_quote(excerpt, lab).into_iter().flat_map(|it| cut(it, 1)));
    let left = rows.saturating_sub(lines.len());
    // The test's message shares the room with the calls that led to it.
    let rows_of_facts = left.saturating_sub(ending(excerpt, left).len()).max(left / 3);
    lines.extend(cut(facts(&excerpt.facts), rows_of_facts));
    lines.extend(ending(excerpt, rows.saturating_sub(lines.len())));
    cut(lines, rows)
}

/// The rows of its place, and those of its code.
fn main_quote(excerpt: &Excerpt, lab: &Lab) -> [Vec<String>; 2] {
    let Some(quote) = &excerpt.cause.quote else { return Default::default() };
    let code = code_at(quote, lab).map(|code| wrapped("  |  ", &code));
    [wrapped(" --> ", &quote.place()), code.unwrap_or_default()]
}

fn facts(facts: &[String]) -> Vec<String> {
    facts.iter().flat_map(|fact| wrapped("  = ", fact.trim_start())).collect()
}

fn ending(excerpt: &Excerpt, rows: usize) -> Vec<String> {
    match (&excerpt.assertion, &excerpt.advice) {
        (Some(assertion), _) => assertion::lines(assertion, rows),
        (_, Some(advice)) => cut(wrapped("", &format!("Where to look: {advice}")), rows),
        _ => Vec::new(),
    }
}

fn code_at(quote: &Quote, lab: &Lab) -> Option<String> {
    let source = lab.source(&quote.file)?;
    let (_, code) = (1..).zip(source.lines()).find(|(number, _)| *number == quote.number)?;
    Some(code.trim().into())
}

/// Such as `raft.go:245`.
pub(super) fn short_place(quote: &Quote) -> String {
    format!("{}:{}", quote.file.rsplit('/').next().unwrap_or_default(), quote.number)
}
