//! Numbers for the texts of a history, because numbers are faster to compare.

use std::borrow::Cow;
use std::collections::BTreeMap;

use super::key_effects::{NOTHING, Value};

/// All texts of a history. Equal texts have the same number.
#[derive(Debug, Default)]
pub(super) struct Texts<'a> {
    numbers: BTreeMap<Cow<'a, str>, Value>,
    all: Vec<Cow<'a, str>>,
    /// True if the history has an append to an unknown value. Such an append can create texts that
    /// are not in this table.
    pub(super) grow: bool,
}

impl<'a> Texts<'a> {
    /// Returns the number of a text, and gives it one if it is new. An absent key has number 0.
    pub(super) fn number(&mut self, text: Option<Cow<'a, str>>) -> Value {
        let Some(text) = text else { return NOTHING };
        if let Some(number) = self.numbers.get(&text) {
            return *number;
        }
        self.all.push(text.clone());
        let number = self.count();
        self.numbers.insert(text, number);
        number
    }

    /// Returns the number of a text, or `None` if the text has none.
    pub(super) fn find(&self, text: &str) -> Option<Value> {
        self.numbers.get(text).copied()
    }

    /// Returns the number of texts. Texts are numbered from 1, so this is also the highest number.
    pub(super) fn count(&self) -> Value {
        Value::try_from(self.all.len()).unwrap_or(Value::MAX)
    }

    /// Returns the text with this number, or `None` for an absent key.
    pub(super) fn text(&self, value: Value) -> Option<&str> {
        self.all.get((value as usize).checked_sub(1)?).map(|text| &**text)
    }
}
