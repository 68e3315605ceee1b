//! Reads the field `assertion` of a note, such as `{"peer":1,"facts":[…]}`.
//!
//! Each fact has `is` (a word of [`AssertionFactKind`]), `text`, and optionally `asserted` and `source`.

use raft_model::input::json::Node;

use super::{PLACES_MAX, Result, choice, flag, list, number, optional, required, source, text};
use crate::recording::Source;
use crate::recording::assertion::{Assertion, AssertionFact};

const FACTS_MAX: usize = 100;

/// A recording up to 0.5.0 may have anything in this field, so another form is no damage.
pub(super) fn of_note(note: &Node<'_>) -> Option<Assertion> {
    let assertion = note.get("assertion")?;
    let mut facts = required(assertion, "facts", |all| list(all, fact)).ok()?;
    facts.truncate(FACTS_MAX);
    let peer = required(assertion, "peer", number).ok()?;
    Some(Assertion { peer, facts })
}

fn fact(node: &Node<'_>) -> Result<AssertionFact<Source>> {
    Ok(AssertionFact {
        kind: choice(node, "is")?,
        text: required(node, "text", text)?,
        is_asserted: optional(node, "asserted", flag)? == Some(true),
        places: node.get("source").and_then(|it| source(it, PLACES_MAX)).unwrap_or_default(),
    })
}
