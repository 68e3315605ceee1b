//! Cuts out the *part* of a history that concerns certain keys, so that the search can handle it
//! alone. A *job* is an operation reduced to the keys of the part. A *slot* is the bit that stands
//! for a job in a bit set. *Twins* are unanswered jobs with equal effects.

use std::collections::{BTreeMap, BTreeSet};

use super::appends::{self, RelevantTexts};
use super::compiled::{Compiled, Task};
use super::key_effects::{Key, KeyEffect, NEVER, NOTHING, Step, Then, UNSEEN, Value};
use super::texts::Texts;
use crate::sorting;

/// The kind of an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Kind {
    /// A client sends the operation.
    Invoke,
    /// The client gets the answer.
    Return,
    /// The operation has no answer, and from now on no other operation can see its effect.
    Forget,
}

/// An event of a job.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Event {
    pub(super) moment: u32,
    pub(super) kind: Kind,
    pub(super) job: u32,
}

/// The effect of a job on the keys of its part.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Role {
    /// The job was answered and only reads.
    Read,
    /// The job was answered, and writes regardless of the present value.
    Blind,
    /// The job was answered, and appends to the present value.
    Append,
    /// The job was answered, and writes only if a condition holds.
    Conditional,
    /// The job has no answer. It may or may not have written.
    Unanswered,
}

/// An operation, reduced to the keys of a part.
#[derive(Clone, Debug)]
pub(super) struct Job {
    /// The position of the operation in the history.
    pub(super) operation: usize,
    pub(super) invoked: u32,
    pub(super) returned: u32,
    /// The effects on the keys. A key is given by its position among the sorted keys of the part.
    pub(super) effects: Vec<(u32, KeyEffect)>,
    /// The bit that stands for this job in the bit sets of its key. Unused if the job concerns
    /// several keys.
    pub(super) slot: u32,
    pub(super) role: Role,
    /// For an unanswered job: the latest earlier unanswered job with the same effects.
    pub(super) twin: Option<u32>,
    /// If the job has no answer: for each effect, the last moment at which an operation can see it.
    pub(super) seen: Vec<u32>,
}

impl Job {
    /// Returns the key and the effect if the job concerns only one key.
    pub(super) fn single(&self) -> Option<(u32, &KeyEffect)> {
        match self.effects.as_slice() {
            [(key, effect)] => Some((*key, effect)),
            _ => None,
        }
    }

    pub(super) fn is_open(&self) -> bool {
        self.returned == NEVER
    }

    /// The last moment at which an operation can see any effect of a job without an answer.
    fn seen_until(&self) -> u32 {
        self.seen.iter().copied().max().unwrap_or_default()
    }
}

/// A part of a history.
#[derive(Debug)]
pub(super) struct KeyGroup {
    /// The number of keys.
    pub(super) keys: usize,
    /// The jobs, in the order in which they were sent.
    pub(super) jobs: Vec<Job>,
    pub(super) events: Vec<Event>,
    /// The highest number of slots that a single key needs.
    pub(super) slots: u32,
}

impl KeyGroup {
    /// Selects everything that concerns `keys` up to the moment `until`. `keys` must be sorted. An
    /// operation without an answer is assumed to take effect within `horizon` moments, or never.
    /// Unless `horizon` is [`NEVER`], this may exclude valid orders.
    pub(super) fn new<'a>(
        tasks: impl IntoIterator<Item = &'a Task>,
        keys: &[Key],
        until: u32,
        horizon: u32,
        texts: &Texts<'_>,
    ) -> Self {
        let mut jobs = Vec::new();
        for task in tasks.into_iter().filter(|task| task.invoked <= until) {
            let rank = |key: &Key| keys.binary_search(key).ok().and_then(|r| u32::try_from(r).ok());
            let effects = task.effects.iter().filter_map(|(key, a)| Some((rank(key)?, a.clone())));
            let effects: Vec<(u32, KeyEffect)> = effects.collect();
            if effects.is_empty() {
                continue;
            }
            let role = match task.returned {
                NEVER => Role::Unanswered,
                _ if effects.iter().all(|(_, effect)| effect.keeps()) => Role::Read,
                _ if effects.iter().all(|(_, effect)| effect.is_blind()) => Role::Blind,
                _ if effects.iter().all(|(_, effect)| effect.is_append()) => Role::Append,
                _ => Role::Conditional,
            };
            let Task { operation, invoked, returned, .. } = *task;
            jobs.push(Job {
                operation,
                invoked,
                returned,
                effects,
                slot: 0,
                role,
                twin: None,
                seen: Vec::new(),
            });
        }
        let alive =
            if texts.grow { appends::resolve(&mut jobs, texts) } else { RelevantTexts::new() };
        merge_unseen(&mut jobs, alive);
        let seen = Seen::new(&jobs, keys.len());
        for job in jobs.iter_mut().filter(|job| job.is_open()) {
            let last = job.invoked.saturating_add(horizon);
            job.seen = job
                .effects
                .iter()
                .map(|(key, effect)| seen.until(*key, effect).min(last))
                .collect();
        }
        jobs.retain(|job| !job.is_open() || job.seen_until() > job.invoked);
        let mut events = Vec::with_capacity(2 * jobs.len());
        for (at, job) in (0..NEVER).zip(&jobs) {
            events.push(Event { moment: job.invoked, kind: Kind::Invoke, job: at });
            let (kind, moment) = match job.is_open() {
                true => (Kind::Forget, job.seen_until()),
                false => (Kind::Return, job.returned),
            };
            if moment <= until && moment != NEVER {
                events.push(Event { moment, kind, job: at });
            }
        }
        sorting::sort(&mut events);
        let mut part = Self { keys: keys.len(), jobs, events, slots: 0 };
        part.find_twins();
        part.number_slots();
        part
    }

    fn find_twins(&mut self) {
        let mut last = BTreeMap::new();
        for (at, job) in (0..NEVER).zip(&mut self.jobs) {
            if job.role == Role::Unanswered {
                job.twin = last.insert(job.effects.clone(), at);
            }
        }
    }

    /// Gives a slot to each job that concerns only one key. When a job ends, a later job on the
    /// same key can reuse its slot.
    fn number_slots(&mut self) {
        let mut free: Vec<BTreeSet<u32>> = vec![BTreeSet::new(); self.keys];
        let mut used = vec![0; self.keys];
        for event in &self.events {
            let Some(job) = self.jobs.get_mut(event.job as usize) else { continue };
            let Some((key, _)) = job.single() else { continue };
            let (Some(free), Some(used)) = (free.get_mut(key as usize), used.get_mut(key as usize))
            else {
                continue;
            };
            if event.kind == Kind::Invoke {
                job.slot = free.pop_first().unwrap_or_else(|| {
                    *used += 1;
                    *used - 1
                });
            } else {
                free.insert(job.slot);
            }
        }
        self.slots = used.into_iter().max().unwrap_or_default();
    }
}

/// Replaces all irrelevant values by [`UNSEEN`], so that writes of different irrelevant values are
/// equal. A value is irrelevant if no operation asks for it and no append turns it into a relevant
/// one. `alive` has the relevant values of keys with appends.
fn merge_unseen(jobs: &mut [Job], alive: RelevantTexts) {
    let mut asked = alive;
    for (key, effect) in jobs.iter().flat_map(|job| &job.effects) {
        asked.extend(effect.needs.iter().chain(&effect.forbids).map(|value| (*key, *value)));
        asked.extend(effect.or_nothing.then_some((*key, NOTHING)));
        if let Then::Steps(steps) = &effect.then {
            asked.extend(steps.iter().filter_map(|step| match step {
                Step::Swap { expected, .. } => Some((*key, *expected)),
                Step::Append { .. } => None,
            }));
        }
    }
    for (key, effect) in jobs.iter_mut().flat_map(|job| &mut job.effects) {
        let unseen = |value: &mut Value| {
            if !asked.contains(&(*key, *value)) {
                *value = UNSEEN;
            }
        };
        match &mut effect.then {
            Then::Keep => {}
            Then::Set(value) => unseen(value),
            Then::Steps(steps) => steps.iter_mut().for_each(|step| match step {
                Step::Swap { new, .. } => unseen(new),
                Step::Append { .. } => {}
            }),
        }
    }
}

/// The last moment at which an operation can see each value.
///
/// An unanswered write needs a place in the order only if the next operation on its key sees its
/// value. Otherwise the order is also valid without the write.
struct Seen {
    /// For each key and value: the last answer moment of an operation that saw this value.
    values: BTreeMap<(u32, Value), u32>,
    /// For each key: the last answer moment of an operation that only requires the key not to hold
    /// certain values, such as a failed compare-and-swap. Such an operation can see any write.
    others: Vec<Option<u32>>,
}

impl Seen {
    fn new(jobs: &[Job], keys: usize) -> Self {
        let mut seen = Self { values: BTreeMap::new(), others: vec![None; keys] };
        let mut swaps = BTreeSet::new();
        for job in jobs {
            for (key, effect) in &job.effects {
                match (effect.needs, &effect.then) {
                    (Some(needs), Then::Set(new)) if job.is_open() && job.effects.len() == 1 => {
                        swaps.insert((*key, needs, *new));
                    }
                    (Some(needs), _) => {
                        let nothing = effect.or_nothing.then_some(NOTHING);
                        for needs in [needs].into_iter().chain(nothing) {
                            let last = seen.values.entry((*key, needs)).or_default();
                            *last = job.returned.max(*last);
                        }
                    }
                    (None, Then::Steps(steps)) => {
                        let all = steps.iter().flat_map(Step::changes);
                        swaps.extend(all.map(|(from, to)| (*key, from, to)));
                    }
                    (None, _) => {}
                }
                if !effect.forbids.is_empty()
                    && let Some(last) = seen.others.get_mut(*key as usize)
                {
                    *last = (*last).max(Some(job.returned));
                }
            }
        }
        seen.follow(&swaps);
        seen
    }

    /// Extends the moments backwards through unanswered swaps and appends. The value before such a
    /// step counts as visible as long as the value after the step is visible.
    fn follow(&mut self, swaps: &BTreeSet<(u32, Value, Value)>) {
        let mut by_new: BTreeMap<(u32, Value), Vec<Value>> = BTreeMap::new();
        for (key, expected, new) in swaps {
            by_new.entry((*key, *new)).or_default().push(*expected);
        }
        let mut again: Vec<((u32, Value), u32)> =
            self.values.iter().map(|(of, at)| (*of, *at)).collect();
        while let Some(((key, value), at)) = again.pop() {
            for expected in by_new.get(&(key, value)).into_iter().flatten() {
                let last = self.values.entry((key, *expected)).or_default();
                if at > *last {
                    *last = at;
                    again.push(((key, *expected), at));
                }
            }
        }
    }

    /// The last moment at which an operation can see what `effect` writes.
    fn until(&self, key: u32, effect: &KeyEffect) -> u32 {
        let others = self.others.get(key as usize).copied().flatten();
        let of = |value: Value| self.values.get(&(key, value)).copied();
        let last = match &effect.then {
            Then::Keep => return 0,
            Then::Set(value) => of(*value),
            Then::Steps(steps) => {
                steps.iter().flat_map(Step::changes).filter_map(|(_, new)| of(new)).max()
            }
        };
        last.max(others).unwrap_or_default()
    }
}

/// Divides the keys into groups. Two keys are in the same group if an operation concerns both,
/// directly or through other keys.
pub(super) fn components(compiled: &Compiled<'_>) -> Vec<Vec<Key>> {
    let mut parent: Vec<Key> = (0..NEVER).take(compiled.keys.len()).collect();
    let mut concerned = vec![false; compiled.keys.len()];
    for task in &compiled.tasks {
        let mut first = None;
        for (key, _) in &task.effects {
            let one = root(&mut parent, *first.get_or_insert(*key));
            let other = root(&mut parent, *key);
            if let Some(slot) = parent.get_mut(one.max(other) as usize) {
                *slot = one.min(other);
            }
            if let Some(concerned) = concerned.get_mut(*key as usize) {
                *concerned = true;
            }
        }
    }
    let mut components: BTreeMap<Key, Vec<Key>> = BTreeMap::new();
    for (key, concerned) in (0..NEVER).zip(concerned) {
        if concerned {
            components.entry(root(&mut parent, key)).or_default().push(key);
        }
    }
    components.into_values().collect()
}

/// Finds the representative of a key's group (union-find), and halves the path to it.
fn root(parent: &mut [Key], mut key: Key) -> Key {
    while let Some(up) = parent.get(key as usize).copied()
        && up != key
    {
        let above = parent.get(up as usize).copied().unwrap_or(up);
        if let Some(slot) = parent.get_mut(key as usize) {
            *slot = above;
        }
        key = above;
    }
    key
}
