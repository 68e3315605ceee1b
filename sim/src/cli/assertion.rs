//! A unit test's failed assertion in a terminal.

use std::cmp::Reverse;

use raft_model::scenario::TextStyle;
use raft_recording::AssertionFactKind::{Before, Call, Changed, Ran, Row, Sent};
use raft_recording::{AssertionFact, FailedAssertion, Quote};

use crate::output::rows::{cut, wrapped};

const MARGIN: usize = 10;
const ROWS_OF_FACT_MAX: usize = 2;

/// If the screen is too small, the last of these are left out first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Importance {
    Asserted,
    Context,
    Effect,
    Detail,
}

/// The most important facts that fit into so many rows, in their own order.
pub(crate) fn lines(assertion: &FailedAssertion, mut rows: usize) -> Vec<String> {
    let facts = &assertion.facts;
    let mut parts: Vec<(_, Option<usize>, _)> = Vec::new();
    for (number, call) in facts.chunk_by(|_, next| next.kind != Call).enumerate() {
        let is_asserted = call.iter().any(|fact| fact.is_asserted);
        let mut quoted = Vec::new();
        for (at, fact) in with_sends_merged(call).iter().enumerate() {
            let importance = match fact.kind {
                Row | Call => Importance::Asserted,
                _ if fact.is_asserted => Importance::Asserted,
                Ran => Importance::Context,
                Before | Changed | Sent => Importance::Effect,
            };
            let rank = |importance| (importance, !is_asserted, Reverse(number));
            let (own, fact_lines) = (parts.len(), text_of(fact, assertion.peer));
            // A fact needs its call, and a line of code needs its fact.
            let call_part = parts.iter().rposition(|(_, needed, _)| needed.is_none());
            parts.push((rank(importance), call_part.filter(|_| at > 0), fact_lines));
            for (depth, quote) in fact.places.iter().enumerate() {
                // Go places a deferred call at the closing brace of its function.
                let Some(code) = quote.text().filter(|it| *it != "}") else { continue };
                // Sends of different callers may share a line.
                if fact.kind == Sent && quoted.contains(&code.to_owned()) {
                    continue;
                }
                quoted.push(code.to_owned());
                let importance = match depth {
                    _ if !fact.is_asserted => Importance::Detail,
                    0 => importance,
                    _ => importance.max(Importance::Effect),
                };
                let code = cut(wrapped(&format!("{:>MARGIN$} | ", quote.number), code), 1);
                parts.push((rank(importance), Some(own), code));
            }
        }
    }
    let mut order = Vec::from_iter(0..parts.len());
    order.sort_by_key(|at| parts[*at].0);
    let mut is_shown = vec![false; parts.len()];
    for at in order {
        let (_, needed, lines) = &parts[at];
        is_shown[at] = lines.len() <= rows && needed.is_none_or(|it| is_shown[it]);
        rows -= if is_shown[at] { lines.len() } else { 0 };
    }
    parts.into_iter().zip(is_shown).filter(|(_, is)| *is).flat_map(|(part, _)| part.2).collect()
}

/// The facts of a call, with one for all the messages that a line has sent.
fn with_sends_merged(call: &[AssertionFact]) -> Vec<AssertionFact> {
    let are_of_one_line = |one: &AssertionFact, other: &AssertionFact| {
        (one.kind, other.kind) == (Sent, Sent) && one.places == other.places
    };
    let merged = |(at, fact): (usize, &AssertionFact)| match fact.kind {
        Sent if call[..at].iter().any(|it| are_of_one_line(it, fact)) => None,
        Sent => {
            let texts = call.iter().filter(|it| are_of_one_line(it, fact)).map(|it| &*it.text);
            Some(AssertionFact { text: joined_messages(texts), ..fact.clone() })
        }
        _ => Some(fact.clone()),
    };
    call.iter().enumerate().filter_map(merged).collect()
}

/// Joins texts such as `MsgAppend to 2, term 1`. Equal messages share one: `MsgAppend to 2/3, term 1`.
fn joined_messages<'a>(texts: impl Iterator<Item = &'a str>) -> String {
    let mut messages: Vec<(&str, Vec<&str>, &str)> = Vec::new();
    for text in texts {
        let (head, fields) = text.split_at(text.find(',').unwrap_or(text.len()));
        let (kind, receiver) = head.split_at(head.find(" to ").map_or(head.len(), |at| at + 4));
        match messages.iter_mut().find(|it| (it.0, it.2) == (kind, fields)) {
            Some((_, receivers, _)) => receivers.push(receiver),
            None => messages.push((kind, vec![receiver], fields)),
        }
    }
    let text = |(kind, receivers, fields): &(_, Vec<_>, _)| {
        format!("{kind}{}{fields}", receivers.join("/"))
    };
    Vec::from_iter(messages.iter().map(text)).join("; ")
}

fn text_of(AssertionFact { kind, text, places, .. }: &AssertionFact, peer: u64) -> Vec<String> {
    let place = places.first().map(|Quote { file, number, functions, .. }| {
        format!("{file}:{number} in {}", functions.join(" < "))
    });
    let text = match (kind, place) {
        (Call, Some(place)) => format!("peer {peer}: {text}, sent at {place}"),
        (Call, None) => format!("peer {peer}: {text}"),
        (_, Some(place)) => format!("{text}, at {place}"),
        (_, None) => text.clone(),
    };
    let indent = if matches!(kind, Row | Call) { " " } else { "   " };
    let label = format!("{indent}{}", kind.label(TextStyle::English));
    let messages = if *kind == Sent { text.split("; ").count() } else { 1 };
    cut(wrapped(&format!("{label:MARGIN$} "), &text), ROWS_OF_FACT_MAX * messages)
}

#[test]
fn the_sends_of_one_line_are_one_fact_that_keeps_each_message() {
    let sent = |text: &str, number| AssertionFact {
        kind: Sent,
        text: text.into(),
        is_asserted: true,
        places: vec![Quote { file: "raft.go".into(), number, functions: vec![], around: vec![] }],
    };
    let call = [
        sent("MsgAppend to 2, term 1", 7),
        sent("MsgHeartbeat to 2", 9),
        sent("MsgAppend to 3, term 1", 7),
        sent("MsgAppend to 4, term 1, index 2", 7),
    ];
    let merged = sent("MsgAppend to 2/3, term 1; MsgAppend to 4, term 1, index 2", 7);
    assert_eq!(with_sends_merged(&call), [merged, call[1].clone()]);
}
