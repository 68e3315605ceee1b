//! The checker compares values as text, so `4` equals `"4"`. For Jepsen they differ.

use std::collections::BTreeMap;

use crate::input::json::{Node, Value};

/// The fields of an event that hold values.
const FIELDS: [&str; 7] = ["value", "expected", "new", "found", "pairs", "calls", "answers"];

/// Finds the first value that a history has both with and without quotes.
#[derive(Debug, Default)]
pub(super) struct ValueTypes {
    /// For each number or boolean: whether it first came as a string, and on which line.
    seen: BTreeMap<String, (bool, usize)>,
    pub(super) warning: Option<String>,
}

impl ValueTypes {
    pub(super) fn note(&mut self, node: &Node<'_>) {
        match &node.value {
            _ if self.warning.is_some() => {}
            Value::Object(_) => {
                FIELDS.iter().filter_map(|it| node.get(it)).for_each(|it| self.note(it));
            }
            Value::List(items) => items.iter().for_each(|it| self.note(it)),
            Value::Text(text) if node.number().is_none() && text.parse::<bool>().is_err() => {}
            value => {
                let Some(text) = node.text() else { return };
                let own = (matches!(value, Value::Text(_)), node.line);
                let first = *self.seen.entry(text.to_string()).or_insert(own);
                if first.0 != own.0 {
                    let (bare, quoted) = (first.min(own).1, first.max(own).1);
                    self.warning = Some(format!(
                        "warning: {text:.40} on line {bare} and the string \"{text:.40}\" on line {quoted} \
                         were treated as equal; if their types matter, the history may not be linearizable"
                    ));
                }
            }
        }
    }
}
