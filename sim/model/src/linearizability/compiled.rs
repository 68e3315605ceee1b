//! Translates a history into numbers: keys, values, moments, and the effect of each operation on
//! each key.

use std::collections::BTreeMap;
use std::ops::Range;

use super::history::{Answer, Call, History, Operation, Outcome};
use super::key_effects::{Draft, Key, KeyEffect, NEVER, NOTHING, Value};
use super::replay::within;
use super::texts::Texts;
use crate::sorting;

/// The maximum number of conditions and effects on single keys. A scan has one for each key in its
/// range.
const EFFECTS_MAX: u64 = 4_000_000;

/// An operation of the history, translated into numbers. If it was answered, it must take effect in
/// the order. If it was not answered, the order may leave it out.
#[derive(Clone, Debug)]
pub(super) struct Task {
    /// The position of the operation in the history.
    pub(super) operation: usize,
    /// The moment at which the client sent it.
    pub(super) invoked: u32,
    /// The moment at which it was answered, or [`NEVER`].
    pub(super) returned: u32,
    /// The effects on the keys, sorted by key. Empty if the operation fits anywhere in the order,
    /// because it changes nothing and its answer is right in every state.
    pub(super) effects: Vec<(Key, KeyEffect)>,
}

/// An answer that no state of the store could give.
#[derive(Clone, Debug)]
pub(super) struct Impossible {
    at: u32,
    /// The position of the operation in the history.
    pub(super) operation: usize,
    pub(super) key: String,
    pub(super) why: WrongAnswer,
}

/// The reason why an answer is impossible in every state of the store.
#[derive(Clone, Debug)]
pub(super) enum WrongAnswer {
    /// The answer to one call of a batch contradicts an earlier call of the batch on the same key.
    Parts,
    /// The value that a compare-and-swap found contradicts its result.
    Found(Option<String>),
    /// The key is outside the range of the scan.
    Outside,
    /// The next key in the answer should come before this key.
    OutOfOrder,
    /// The scan returned more pairs than its limit.
    TooMany,
}

#[derive(Debug, Default)]
pub(super) struct Compiled<'a> {
    /// The tasks, in the order of invocation.
    pub(super) tasks: Vec<Task>,
    pub(super) keys: Vec<&'a str>,
    pub(super) impossible: Option<Impossible>,
    /// For each key: true if some operation of the history may create the key.
    exists: Vec<bool>,
    pub(super) texts: Texts<'a>,
    /// The remaining budget of effects. The compilation fails when it is used up.
    effects_left: u64,
}

impl<'a> Compiled<'a> {
    /// Translates the operations for which `is_included` is true. Returns none if they have more
    /// than [`EFFECTS_MAX`] effects on keys.
    pub(super) fn new(history: &'a History, is_included: &[bool]) -> Option<Self> {
        let mut compiled = Self { effects_left: EFFECTS_MAX, ..Compiled::default() };
        let included = history.operations().iter().enumerate().filter(|(at, operation)| {
            is_included.get(*at) == Some(&true) && operation.outcome != Outcome::Refused
        });
        compiled.find_keys(included.clone().map(|(_, operation)| operation));
        let moments = moments(history);
        for (at, operation) in included {
            let (invoked, returned) = *moments.get(at)?;
            compiled.task(operation, at, invoked, returned)?;
        }
        sorting::sort_by_key(&mut compiled.tasks, |task| task.invoked);
        Some(compiled)
    }

    fn find_keys(&mut self, operations: impl Iterator<Item = &'a Operation>) {
        let mut keys: BTreeMap<&str, bool> = BTreeMap::new();
        for operation in operations {
            each_key(&operation.call, &mut |key, written| {
                *keys.entry(key).or_default() |= written;
            });
            if let Some(answer) = operation.answer() {
                each_key_read(answer, &mut |key| *keys.entry(key).or_default() |= false);
            }
        }
        self.exists = keys.values().copied().collect();
        self.keys = keys.into_keys().collect();
    }

    fn task(&mut self, operation: &'a Operation, at: usize, from: u32, until: u32) -> Option<()> {
        let (effects, wrong) = self.effects(&operation.call, operation.answer())?;
        if let Some((key, why)) = wrong
            && self.impossible.as_ref().is_none_or(|other| until < other.at)
        {
            self.impossible = Some(Impossible { at: until, operation: at, key, why });
        }
        let answered = until != NEVER;
        if answered || effects.iter().any(|(_, effect)| !effect.keeps()) {
            self.tasks.push(Task { operation: at, invoked: from, returned: until, effects });
        }
        Some(())
    }

    /// Returns the effects that `call` would have if its answer were unknown. Returns none if there
    /// are too many effects.
    pub(super) fn unanswered(&mut self, call: &'a Call) -> Option<Vec<(Key, KeyEffect)>> {
        self.effects(call, None).map(|(effects, _)| effects)
    }

    /// The effects of a call on each key, and the reason if the answer is impossible. Returns none
    /// if there are too many effects.
    fn effects(
        &mut self,
        call: &'a Call,
        answer: Option<&'a Answer>,
    ) -> Option<(KeyEffects, Wrong)> {
        let mut drafts = Drafts { compiled: self, of: BTreeMap::new(), wrong: None };
        drafts.call(call, answer)?;
        let Drafts { of, wrong, .. } = drafts;
        let texts = &mut self.texts;
        let effects = of.into_iter().map(|(key, draft)| (key, draft.finish(texts)));
        let exists = |key: Key| self.exists.get(key as usize).copied().unwrap_or_default();
        Some((effects.filter(|(key, effect)| effect.tells(exists(*key))).collect(), wrong))
    }

    fn value(&mut self, value: Option<&'a str>) -> Value {
        self.texts.number(value.map(Into::into))
    }

    fn key(&self, key: &str) -> Option<Key> {
        self.keys.binary_search(&key).ok().and_then(|at| Key::try_from(at).ok())
    }

    /// The known keys from `start` to `end`, without `end`.
    fn range(&self, start: &str, end: &str) -> Range<Key> {
        let rank = |bound: &str| self.keys.partition_point(|key| *key < bound);
        let last = if end.is_empty() { self.keys.len() } else { rank(end) };
        let number = |at| Key::try_from(at).unwrap_or(Key::MAX);
        number(rank(start))..number(last)
    }
}

/// The first and last moment of each operation. A moment is a position in the list of all
/// beginnings and ends, sorted by time. At equal times the beginnings come first, because equal
/// times prove no order.
fn moments(history: &History) -> Vec<(u32, u32)> {
    let operations = history.operations();
    let mut ends: Vec<(u64, bool, usize)> = Vec::with_capacity(2 * operations.len());
    for (at, operation) in operations.iter().enumerate() {
        ends.push((operation.invoked, false, at));
        ends.extend(operation.returned().map(|returned| (returned, true, at)));
    }
    sorting::sort(&mut ends);
    let mut moments = vec![(0, NEVER); operations.len()];
    for (moment, (_, is_return, at)) in (0..NEVER).zip(ends) {
        if let Some((invoked, returned)) = moments.get_mut(at) {
            *(if is_return { returned } else { invoked }) = moment;
        }
    }
    moments
}

/// Calls `to` with every key that a call names. The second argument is true if the call may create
/// the key.
fn each_key<'a>(call: &'a Call, to: &mut impl FnMut(&'a str, bool)) {
    match call {
        Call::Put { key, .. } | Call::Append { key, .. } => to(key, true),
        Call::Get { key } | Call::Delete { key } => to(key, false),
        Call::Cas { key, new, .. } => to(key, new.is_some()),
        Call::DeleteRange { .. } | Call::Scan { .. } => {}
        Call::Batch(calls) => calls.iter().for_each(|call| each_key(call, to)),
    }
}

fn each_key_read<'a>(answer: &'a Answer, to: &mut impl FnMut(&'a str)) {
    match answer {
        Answer::Pairs(pairs) => pairs.iter().for_each(|(key, _)| to(key)),
        Answer::Batch(answers) => answers.iter().for_each(|answer| each_key_read(answer, to)),
        Answer::Done | Answer::Value(_) | Answer::Swapped { .. } => {}
    }
}

type KeyEffects = Vec<(Key, KeyEffect)>;
/// The key for which an answer is impossible, and the reason.
type Wrong = Option<(String, WrongAnswer)>;

/// Collects the effects of one operation on each key.
struct Drafts<'c, 'a> {
    compiled: &'c mut Compiled<'a>,
    of: BTreeMap<Key, Draft>,
    wrong: Wrong,
}

impl<'a> Drafts<'_, 'a> {
    /// Adds a call. Returns none if there are too many effects.
    fn call(&mut self, call: &'a Call, answer: Option<&'a Answer>) -> Option<()> {
        match (call, answer) {
            (Call::Put { key, value }, _) => {
                let value = self.compiled.value(Some(value));
                self.draft(key)?.0.write(value);
            }
            (Call::Append { key, value }, _) => self.draft(key)?.0.append(value),
            (Call::Delete { key }, _) => self.draft(key)?.0.write(NOTHING),
            (Call::DeleteRange { start, end }, _) => {
                for key in self.compiled.range(start, end) {
                    self.draft_of(key)?.0.write(NOTHING);
                }
            }
            (Call::Get { key }, Some(Answer::Value(value))) => {
                self.observe(key, value.as_deref())?;
            }
            (Call::Scan { start, end, limit }, Some(Answer::Pairs(pairs))) => {
                self.scan((start, end), *limit, pairs)?;
            }
            (Call::Cas { key, expected, new }, Some(Answer::Swapped { swapped, found })) => {
                let swap = (expected.as_deref(), new.as_deref());
                self.cas(key, swap, *swapped, found.as_ref())?;
            }
            (Call::Cas { key, expected, new }, _) => {
                let expected = self.compiled.value(expected.as_deref());
                let new = self.compiled.value(new.as_deref());
                let (draft, texts) = self.draft(key)?;
                draft.swap(expected, new, texts);
            }
            (Call::Batch(calls), Some(Answer::Batch(answers))) => {
                for (call, answer) in calls.iter().zip(answers) {
                    self.call(call, Some(answer))?;
                }
            }
            (Call::Batch(calls), _) => {
                for call in calls {
                    self.call(call, None)?;
                }
            }
            // A read without an answer fits every order, so it needs no effect.
            (Call::Get { .. } | Call::Scan { .. }, _) => {}
        }
        Some(())
    }

    fn draft(&mut self, key: &str) -> Option<(&mut Draft, &mut Texts<'a>)> {
        let key = self.compiled.key(key)?;
        self.draft_of(key)
    }

    fn draft_of(&mut self, key: Key) -> Option<(&mut Draft, &mut Texts<'a>)> {
        self.compiled.effects_left = self.compiled.effects_left.checked_sub(1)?;
        Some((self.of.entry(key).or_default(), &mut self.compiled.texts))
    }

    fn observe(&mut self, key: &str, value: Option<&'a str>) -> Option<()> {
        let value = self.compiled.value(value);
        let (draft, texts) = self.draft(key)?;
        if !draft.observe(value, texts) {
            self.contradicts(key);
        }
        Some(())
    }

    fn contradicts(&mut self, key: &str) {
        self.wrong.get_or_insert((key.to_owned(), WrongAnswer::Parts));
    }

    fn cas(
        &mut self,
        key: &str,
        (expected, new): (Option<&'a str>, Option<&'a str>),
        swapped: bool,
        found: Option<&'a Option<String>>,
    ) -> Option<()> {
        if let Some(found) = found
            && (found.as_deref() == expected) != swapped
        {
            self.wrong.get_or_insert((key.to_owned(), WrongAnswer::Found(found.clone())));
        }
        if swapped {
            self.observe(key, expected)?;
            let new = self.compiled.value(new);
            self.draft(key)?.0.write(new);
        } else if let Some(found) = found {
            self.observe(key, found.as_deref())?;
        } else {
            let expected = self.compiled.value(expected);
            let (draft, texts) = self.draft(key)?;
            if !draft.observe_not(expected, texts) {
                self.contradicts(key);
            }
        }
        Some(())
    }

    fn scan(
        &mut self,
        (start, end): (&str, &str),
        limit: u32,
        pairs: &'a [(String, String)],
    ) -> Option<()> {
        let limit = if limit == 0 { usize::MAX } else { limit as usize };
        let outside = pairs.iter().find(|(key, _)| !within(key, start, end));
        let unsorted = pairs.windows(2).find(|pairs| match pairs {
            [(one, _), (next, _)] => one >= next,
            _ => false,
        });
        let wrong = if let Some((key, _)) = outside {
            Some((key, WrongAnswer::Outside))
        } else if let Some([(key, _), ..]) = unsorted {
            Some((key, WrongAnswer::OutOfOrder))
        } else {
            let beyond = pairs.get(limit);
            beyond.map(|(key, _)| (key, WrongAnswer::TooMany))
        };
        if let Some((key, why)) = wrong {
            self.wrong.get_or_insert((key.clone(), why));
            return Some(());
        }
        let mut range = self.compiled.range(start, end);
        if let Some((last, _)) = pairs.last().filter(|_| pairs.len() == limit) {
            range.end = self.compiled.key(last)? + 1;
        }
        let mut pairs = pairs.iter().peekable();
        for key in range {
            let name = self.compiled.keys.get(key as usize).copied()?;
            let pair = pairs.next_if(|(key, _)| key == name);
            let value = self.compiled.value(pair.map(|(_, value)| value.as_str()));
            let (draft, texts) = self.draft_of(key)?;
            if !draft.observe(value, texts) {
                self.contradicts(name);
            }
        }
        Some(())
    }
}
