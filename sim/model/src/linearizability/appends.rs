//! Limits the number of values that the search must distinguish when a history has appends. A
//! *text* is a string that a key can have as its value.
//!
//! An append turns every text into a new text, so a key could hold any number of different texts.
//! But two texts are equivalent if neither is read, and appends cannot turn either into a text that
//! is read. An append only makes a text longer. So a text is *relevant* only if it is a prefix of a
//! text that is read, and a write or an append can produce it.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use super::key_effects::{KeyEffect, Makes, NOTHING, Step, Then, Value};
use super::partition::Job;
use super::texts::Texts;
use crate::sorting;

/// The relevant texts of all keys, as pairs of a key and the number of a text.
pub(super) type RelevantTexts = BTreeSet<(u32, Value)>;

/// Finds the relevant texts, and stores in each append its possible results.
pub(super) fn resolve(jobs: &mut [Job], texts: &Texts<'_>) -> RelevantTexts {
    let mut keys: BTreeMap<u32, KeyTexts<'_>> = BTreeMap::new();
    for (key, effect) in jobs.iter().flat_map(|job| &job.effects) {
        keys.entry(*key).or_default().add(effect, texts);
    }
    let mut alive = RelevantTexts::new();
    let mut made = BTreeMap::new();
    for (key, growth) in keys.into_iter().filter(|(_, growth)| !growth.added.is_empty()) {
        let (numbers, makes) = growth.follow(texts);
        alive.extend(numbers.into_iter().map(|number| (key, number)));
        made.extend(makes.into_iter().map(|(text, makes)| ((key, text), makes)));
    }
    for (key, effect) in jobs.iter_mut().flat_map(|job| &mut job.effects) {
        let Then::Steps(steps) = &mut effect.then else { continue };
        for step in steps {
            if let Step::Append { text, makes } = step {
                *makes = made.get(&(*key, *text)).cloned().unwrap_or_default();
            }
        }
    }
    alive
}

/// The texts that the operations on one key read, write and append.
#[derive(Default)]
struct KeyTexts<'t> {
    /// Texts that are read.
    asked: BTreeSet<&'t str>,
    /// Texts that are written.
    written: BTreeSet<&'t str>,
    /// Texts that are appended.
    added: BTreeMap<&'t str, Value>,
}

impl<'t> KeyTexts<'t> {
    fn add(&mut self, effect: &KeyEffect, texts: &'t Texts<'_>) {
        let text = |value: &Value| texts.text(*value);
        self.asked.extend(effect.needs.iter().chain(&effect.forbids).filter_map(text));
        match &effect.then {
            Then::Keep => {}
            Then::Set(value) => self.written.extend(text(value)),
            Then::Steps(steps) => {
                for step in steps {
                    match step {
                        Step::Swap { expected, new } => {
                            self.asked.extend(text(expected));
                            self.written.extend(text(new));
                        }
                        Step::Append { text: value, .. } => {
                            self.added.extend(text(value).map(|text| (text, *value)));
                        }
                    }
                }
            }
        }
    }

    /// Returns the relevant texts of this key. Also returns, for each appended text, the pairs of a
    /// relevant text and the relevant text that the append turns it into.
    fn follow(self, texts: &Texts<'_>) -> (BTreeSet<Value>, BTreeMap<Value, Makes>) {
        let Self { asked, written, added } = self;
        let asked: Vec<&str> = asked.into_iter().collect();
        let lengths: BTreeSet<usize> = sorting::inserted(added.keys().map(|text| text.len()));
        let mut next = texts.count();
        let mut numbers: BTreeMap<&str, Value> = BTreeMap::new();
        let mut makes: BTreeMap<Value, Vec<(Value, Value)>> = BTreeMap::new();
        // An absent key is like an empty text.
        let mut open: Vec<&str> = written.into_iter().chain([""]).collect();
        open.retain(|text| first(&asked, text).is_some());
        let mut number = |text: &'t str| {
            *numbers.entry(text).or_insert_with(|| {
                texts.find(text).unwrap_or_else(|| {
                    next = next.saturating_add(1);
                    next
                })
            })
        };
        let mut seen: BTreeSet<&str> = sorting::inserted(open.iter().copied());
        while let Some(text) = open.pop() {
            let from = number(text);
            for length in &lengths {
                for longer in longer(&asked, text, *length) {
                    let Some(added) = longer.get(text.len()..).and_then(|end| added.get(end))
                    else {
                        continue;
                    };
                    let makes = makes.entry(*added).or_default();
                    makes.push((from, number(longer)));
                    if text.is_empty() {
                        makes.push((NOTHING, number(longer)));
                    }
                    if seen.insert(longer) {
                        open.push(longer);
                    }
                }
            }
        }
        let sorted = |mut makes: Vec<(Value, Value)>| {
            sorting::sort(&mut makes);
            Rc::from(makes)
        };
        let makes = sorting::inserted(makes.into_iter().map(|(text, makes)| (text, sorted(makes))));
        let nothing = numbers.contains_key("").then_some(NOTHING);
        (sorting::inserted(numbers.into_values().chain(nothing)), makes)
    }
}

/// The index of the first text in `sorted` that begins with `text`.
fn first(sorted: &[&str], text: &str) -> Option<usize> {
    let at = sorted.partition_point(|other| *other < text);
    sorted.get(at).filter(|other| other.starts_with(text)).map(|_| at)
}

/// Returns the prefixes of the texts in `sorted` that start with `text` and are `more` bytes longer
/// than `text`.
fn longer<'t>(sorted: &[&'t str], text: &str, more: usize) -> Vec<&'t str> {
    let mut found = Vec::new();
    let mut at = first(sorted, text).unwrap_or(sorted.len());
    while let Some(other) = sorted.get(at).filter(|other| other.starts_with(text)) {
        match other.get(..text.len() + more) {
            Some(longer) => {
                found.push(longer);
                let rest = sorted.get(at..).unwrap_or_default();
                at += rest.partition_point(|other| other.starts_with(longer));
            }
            None => at += 1,
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn beginnings_are_found_once_each() {
        let sorted = ["", "a", "ab", "abc", "abd", "b", "é"];
        assert_eq!(longer(&sorted, "", 1), ["a", "b"]);
        assert_eq!(longer(&sorted, "ab", 1), ["abc", "abd"]);
        assert_eq!(longer(&sorted, "", 2), ["ab", "é"]);
        assert_eq!(longer(&sorted, "a", 0), ["a"]);
        assert!(longer(&sorted, "x", 0).is_empty() && longer(&[], "", 0).is_empty());
    }
}
