//! The effect of an operation on each key.
//!
//! For each of its keys, an operation has a condition on the old value, and a new value. This is
//! also true for scans and batches. A scan that returned fewer pairs than its limit shows the value
//! of each key in its range. A scan that reached its limit shows the values up to its last pair. An
//! append has a condition, too, if its result was read. The effects of one operation happen at the
//! same moment, and are otherwise independent of each other.

use std::borrow::Cow;
use std::cmp::Ordering;
use std::rc::Rc;

use super::texts::Texts;
use crate::sorting;

/// A key, as its index in the sorted list of all keys of the history.
pub(super) type Key = u32;
/// A value, as the number that [`Texts`] gives to its text.
pub(super) type Value = u32;
/// The value of an absent key.
pub(super) const NOTHING: Value = 0;
/// Stands for every text that is never read, even after further appends.
pub(super) const UNSEEN: Value = Value::MAX;
/// The moment of an event that never happens.
pub(super) const NEVER: u32 = u32::MAX;

/// The effect of an operation on one key.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct KeyEffect {
    /// The value that the key must hold before the operation.
    pub(super) needs: Option<Value>,
    /// True if an absent key also meets `needs`. An append treats an absent key like an empty text.
    pub(super) or_nothing: bool,
    /// The values that the key must not hold before the operation.
    pub(super) forbids: Vec<Value>,
    /// The value of the key afterwards.
    pub(super) then: Then,
}

/// The value of a key after an operation.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Then {
    /// The same as before.
    Keep,
    /// This value.
    Set(Value),
    /// A value that depends on the previous one.
    Steps(Vec<Step>),
}

/// A change that depends on the previous text.
#[derive(Clone, Debug)]
pub(super) enum Step {
    /// A compare-and-swap without a known answer.
    Swap {
        expected: Value,
        new: Value,
    },
    Append {
        text: Value,
        makes: Makes,
    },
}

/// The results of one append: sorted pairs of a relevant text and the text that the append turns it
/// into. The append turns every other text into [`UNSEEN`]. `appends.rs` defines *relevant*.
pub(super) type Makes = Rc<[(Value, Value)]>;

impl Step {
    /// Returns the data by which steps are compared. It leaves out `makes`, because on one key,
    /// appends of the same text give the same results.
    fn name(&self) -> (Value, Option<Value>) {
        match self {
            Self::Swap { expected, new } => (*expected, Some(*new)),
            Self::Append { text, .. } => (*text, None),
        }
    }

    /// Returns pairs of old and new value, for all texts that may be read.
    pub(super) fn changes(&self) -> impl Iterator<Item = (Value, Value)> + '_ {
        let (swap, makes) = match self {
            Self::Swap { expected, new } => (Some((*expected, *new)), None),
            Self::Append { makes, .. } => (None, Some(makes)),
        };
        swap.into_iter().chain(makes.into_iter().flat_map(|makes| makes.iter().copied()))
    }

    fn after(&self, value: Value) -> Value {
        match self {
            Self::Swap { expected, new } if value == *expected => *new,
            Self::Swap { .. } => value,
            Self::Append { makes, .. } => {
                let found = makes.binary_search_by_key(&value, |(from, _)| *from).ok();
                found.and_then(|at| makes.get(at)).map_or(UNSEEN, |(_, to)| *to)
            }
        }
    }
}

impl PartialEq for Step {
    fn eq(&self, other: &Self) -> bool {
        self.name() == other.name()
    }
}

impl Eq for Step {}

impl PartialOrd for Step {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Step {
    fn cmp(&self, other: &Self) -> Ordering {
        self.name().cmp(&other.name())
    }
}

impl KeyEffect {
    /// Returns true if the key may hold this value before the operation.
    pub(super) fn admits(&self, value: Value) -> bool {
        let fits = |needs| needs == value || (self.or_nothing && value == NOTHING);
        self.needs.is_none_or(fits) && !self.forbids.contains(&value)
    }

    /// The value of the key after the operation, if the key held `value` before.
    pub(super) fn after(&self, value: Value) -> Value {
        match &self.then {
            Then::Keep => value,
            Then::Set(new) => *new,
            Then::Steps(steps) => steps.iter().fold(value, |value, step| step.after(value)),
        }
    }

    /// Returns true if the effect only reads.
    pub(super) fn keeps(&self) -> bool {
        self.then == Then::Keep
    }

    /// Returns true if the effect writes without a condition.
    pub(super) fn is_blind(&self) -> bool {
        self.needs.is_none() && self.forbids.is_empty() && matches!(self.then, Then::Set(_))
    }

    /// Returns true if the effect appends without a condition.
    pub(super) fn is_append(&self) -> bool {
        let adds =
            matches!(&self.then, Then::Steps(steps) if matches!(**steps, [Step::Append { .. }]));
        self.needs.is_none() && self.forbids.is_empty() && adds
    }

    /// Returns true if the effect admits `value`, and the operation's answer or result depends on
    /// that value.
    pub(super) fn sees(&self, value: Value) -> bool {
        let keeps_nothing = match &self.then {
            Then::Steps(steps) => {
                let appends = steps.iter().any(|step| matches!(step, Step::Append { .. }));
                !appends && self.after(value) == value
            }
            Then::Keep | Then::Set(_) => false,
        };
        !self.is_blind() && self.admits(value) && !keeps_nothing
    }

    /// Returns true if the effect has no condition and changes nothing.
    fn is_idle(&self) -> bool {
        self.keeps() && self.needs.is_none() && self.forbids.is_empty()
    }

    /// Returns true if the effect matters for the order. `exists` is false if no operation creates
    /// the key. An effect does not matter in two cases: it has no condition and changes nothing, or
    /// the key never exists and the effect allows that and does not create the key.
    pub(super) fn tells(&self, exists: bool) -> bool {
        let absent = !exists && self.admits(NOTHING) && self.after(NOTHING) == NOTHING;
        !self.is_idle() && !absent
    }
}

/// Collects what the calls of one operation read from one key and write to it. `finish` turns the
/// draft into a [`KeyEffect`].
#[derive(Clone, Debug, Default)]
pub(super) struct Draft {
    needs: Option<Value>,
    or_nothing: bool,
    forbids: Vec<Value>,
    /// The last value of the key that the operation has read or written.
    known: Option<Value>,
    written: bool,
    /// The texts that were appended after the `known` value.
    added: Option<String>,
    /// The swaps and appends whose result depends on the unknown value before the operation.
    steps: Vec<Step>,
}

impl Draft {
    /// Returns whether the key holds this value, if that is certain.
    fn holds(&self, value: Value, texts: &Texts<'_>) -> Option<bool> {
        let known = self.known?;
        let Some(added) = &self.added else { return Some(known == value) };
        let before = texts.text(value).and_then(|text| text.strip_suffix(added.as_str()));
        Some(before == Some(texts.text(known).unwrap_or_default()))
    }

    /// Derives the key's value before the operation from its current `value`. The flag is true if
    /// the key may also have been absent.
    fn at_first(&self, value: Value, texts: &mut Texts<'_>) -> Option<(Value, bool)> {
        let Some(added) = &self.added else { return Some((value, false)) };
        let before = texts.text(value)?.strip_suffix(added.as_str())?.to_owned();
        let is_empty = before.is_empty();
        Some((texts.number(Some(before.into())), is_empty))
    }

    /// Records that the operation saw `value` in the key. Returns false if that is impossible.
    pub(super) fn observe(&mut self, value: Value, texts: &mut Texts<'_>) -> bool {
        if let Some(holds) = self.holds(value, texts) {
            return holds;
        }
        let mut could = false;
        if let Some((before, or_nothing)) = self.at_first(value, texts) {
            let fits = |value: Value| !self.forbids.contains(&value);
            let (is_text, is_nothing) = (fits(before), or_nothing && fits(NOTHING));
            self.needs = Some(if is_text { before } else { NOTHING });
            self.or_nothing = is_text && is_nothing;
            could = is_text || is_nothing;
        }
        self.known = Some(value);
        self.written |= self.added.take().is_some();
        could
    }

    /// Records that the operation saw a value other than `value`. Returns false if that is
    /// impossible.
    pub(super) fn observe_not(&mut self, value: Value, texts: &mut Texts<'_>) -> bool {
        if let Some(holds) = self.holds(value, texts) {
            return !holds;
        }
        if let Some((before, or_nothing)) = self.at_first(value, texts) {
            self.forbids.push(before);
            self.forbids.extend(or_nothing.then_some(NOTHING));
        }
        true
    }

    pub(super) fn write(&mut self, value: Value) {
        (self.known, self.written, self.added) = (Some(value), true, None);
    }

    pub(super) fn append(&mut self, text: &str) {
        self.added.get_or_insert_default().push_str(text);
    }

    /// Notes a compare-and-swap without a known answer.
    pub(super) fn swap(&mut self, expected: Value, new: Value, texts: &mut Texts<'_>) {
        match self.holds(expected, texts) {
            Some(true) => self.write(new),
            Some(false) => {}
            None => {
                self.settle(texts);
                self.steps.push(Step::Swap { expected, new });
            }
        }
    }

    /// Applies the pending appends in `added`. They become a write if the key's value is known, and
    /// otherwise one [`Step::Append`].
    fn settle(&mut self, texts: &mut Texts<'_>) {
        let Some(added) = self.added.take() else { return };
        match self.known {
            Some(known) => {
                let whole = texts.text(known).unwrap_or_default().to_owned() + &added;
                self.write(texts.number(Some(whole.into())));
            }
            None => {
                texts.grow = true;
                let text = texts.number(Some(Cow::Owned(added)));
                self.steps.push(Step::Append { text, makes: Makes::default() });
            }
        }
    }

    pub(super) fn finish(mut self, texts: &mut Texts<'_>) -> KeyEffect {
        self.settle(texts);
        let Self { needs, or_nothing, mut forbids, known, written, steps, .. } = self;
        let then = match known {
            Some(value) if written && (needs != Some(value) || or_nothing) => Then::Set(value),
            None if !steps.is_empty() => Then::Steps(steps),
            _ => Then::Keep,
        };
        if needs.is_some() {
            forbids.clear();
        }
        sorting::sort(&mut forbids);
        forbids.dedup();
        KeyEffect { needs, or_nothing, forbids, then }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn numbers<const N: usize>(texts: &mut Texts<'_>, of: [&'static str; N]) -> [Value; N] {
        of.map(|text| texts.number(Some(text.into())))
    }

    #[test]
    fn only_the_first_thing_that_is_seen_is_a_condition() {
        let (mut draft, mut texts) = (Draft::default(), Texts::default());
        assert!(draft.observe(3, &mut texts));
        draft.write(4);
        assert!(draft.observe(4, &mut texts) && draft.observe_not(3, &mut texts));
        assert!(!draft.observe(3, &mut texts));
        let effect = draft.finish(&mut texts);
        assert_eq!((effect.needs, &effect.then), (Some(3), &Then::Set(4)));
        assert!(effect.admits(3) && !effect.admits(4));
    }

    #[test]
    fn a_write_hides_the_swaps_before_it_and_decides_those_after_it() {
        let (mut draft, mut texts) = (Draft::default(), Texts::default());
        draft.swap(1, 2, &mut texts);
        draft.write(5);
        draft.swap(5, 6, &mut texts);
        draft.swap(5, 7, &mut texts);
        assert_eq!(draft.finish(&mut texts).then, Then::Set(6));
        let mut draft = Draft::default();
        draft.swap(1, 2, &mut texts);
        draft.swap(2, 3, &mut texts);
        let effect = draft.finish(&mut texts);
        assert_eq!([0, 1, 2, 3].map(|value| effect.after(value)), [0, 3, 3, 3]);
        assert!(effect.sees(1) && !effect.sees(3) && !effect.is_blind());
    }

    #[test]
    fn writing_the_value_that_was_read_is_a_read() {
        let (mut draft, mut texts) = (Draft::default(), Texts::default());
        assert!(draft.observe(3, &mut texts));
        draft.write(3);
        assert!(draft.finish(&mut texts).keeps());
    }

    #[test]
    fn a_missing_key_is_no_condition_for_a_key_that_never_exists() {
        let (mut draft, mut texts) = (Draft::default(), Texts::default());
        assert!(draft.observe(NOTHING, &mut texts));
        let effect = draft.finish(&mut texts);
        assert!(effect.tells(true) && !effect.tells(false));
    }

    #[test]
    fn the_text_after_an_append_shows_the_text_before_it() {
        let mut texts = Texts::default();
        let [ab, a, b, empty] = numbers(&mut texts, ["ab", "a", "b", ""]);
        let mut draft = Draft::default();
        draft.append("b");
        assert!(draft.observe(ab, &mut texts) && !draft.observe(a, &mut texts));
        let effect = draft.finish(&mut texts);
        assert_eq!((effect.needs, effect.or_nothing, effect.then), (Some(a), false, Then::Set(ab)));
        let mut draft = Draft::default();
        draft.append("b");
        assert!(draft.observe(b, &mut texts));
        let effect = draft.finish(&mut texts);
        assert!(effect.admits(empty) && effect.admits(NOTHING) && !effect.admits(b));
        let mut draft = Draft::default();
        draft.append("b");
        assert!(!draft.observe(a, &mut texts), "it ends in b");
    }

    #[test]
    fn an_append_to_a_known_text_is_a_write() {
        let mut texts = Texts::default();
        let [ab, a] = numbers(&mut texts, ["ab", "a"]);
        let mut draft = Draft::default();
        draft.write(a);
        draft.append("b");
        assert!(draft.observe(ab, &mut texts) && draft.observe_not(a, &mut texts));
        assert_eq!(draft.finish(&mut texts).then, Then::Set(ab));
    }
}
