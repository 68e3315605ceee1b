//! Explains why a history is not linearizable. The explanation is a minimal set of answers that no
//! order of the operations can produce.
//!
//! The history had a valid order before the answer at which the search failed. So this failing
//! answer contradicts earlier answers. To find them, this module treats as many other answers as
//! possible as unknown, as long as there is still no valid order. The answers that remain are those
//! that the failing answer contradicts.

use std::collections::BTreeMap;
use std::fmt;

use super::compiled::{Compiled, Impossible, Task, WrongAnswer};
use super::describe::text;
use super::history::{Call, History, Operation, Outcome};
use super::key_effects::{Key, KeyEffect, NEVER};
use super::partition::KeyGroup;
use super::possible_states::Budget;
use super::reason::Reason;
use super::search::{Ending, search};
use super::texts::Texts;
use crate::sorting;

/// The reason why a history has no valid order: two facts that contradict each other.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Explanation {
    /// The keys that the two facts are about.
    pub keys: Vec<String>,
    /// The id of the operation that fits nowhere in the order. Before its answer, the history had a
    /// valid order.
    pub operation: u64,
    /// The operations whose answers form a minimal set without a valid order: if any answer is
    /// dropped, an order exists. The set may not be minimal if the search would have taken too
    /// long. The last id is `operation`.
    pub core: Vec<u64>,
    /// The earlier fact, in English.
    pub before: String,
    /// The later fact, which contradicts `before`, in English.
    pub now: String,
    /// Both facts as values, in the same order.
    pub reasons: Box<[Reason; 2]>,
}

impl Explanation {
    fn new(keys: Vec<String>, core: Vec<u64>, reasons: [Reason; 2]) -> Self {
        let [before, now] = reasons.each_ref().map(ToString::to_string);
        let operation = core.last().copied().unwrap_or_default();
        Self { keys, operation, core, before, now, reasons: Box::new(reasons) }
    }
}

impl fmt::Display for Explanation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { before, now, .. } = self;
        write!(f, "{before}; {now}")
    }
}

/// The maximum number of states that all searches for one explanation may examine together.
pub(super) const STATES_MAX: u64 = 10_000_000;
/// The number of states that one attempt to make the explanation smaller may examine. Each
/// operation adds 20 states to this limit.
const ATTEMPT_MAX: u64 = 100_000;
/// The maximum number of answers that `drop_future` tries as the failing answer.
const FUTURES_MAX: usize = 64;

/// The operation at a position in the history.
fn operation_at(history: &History, place: usize) -> Operation {
    let none = Operation {
        id: 0,
        client: 0,
        invoked: 0,
        call: Call::Batch(Vec::new()),
        outcome: Outcome::Unknown,
    };
    history.operations().get(place).cloned().unwrap_or(none)
}

/// Explains an answer that is impossible by itself.
pub(super) fn impossible(history: &History, impossible: &Impossible) -> Explanation {
    let Impossible { operation, key, why, .. } = impossible;
    let operation = operation_at(history, *operation);
    let (id, name) = (operation.id, text(key));
    let now = match why {
        WrongAnswer::Parts => Reason::PartsDisagree { operation, key: name },
        WrongAnswer::Found(found) => {
            Reason::DoesNotDecideSo { operation, found: found.as_deref().map(text) }
        }
        WrongAnswer::Outside => Reason::OutsideItsRange { operation, key: name },
        WrongAnswer::OutOfOrder => Reason::OutOfOrder { operation, key: name },
        WrongAnswer::TooMany => Reason::BeyondItsLimit { operation },
    };
    Explanation::new(vec![key.clone()], vec![id], [Reason::NoStoreAnswersSo, now])
}

/// Explains why the operations on the keys `blamed` have no valid order. The search failed at
/// `moment`, at which `operation` got its answer.
pub(super) fn explain<'a>(
    history: &'a History,
    compiled: &mut Compiled<'a>,
    blamed: &[usize],
    (moment, operation): (u32, usize),
) -> Explanation {
    let keys: Vec<Key> = blamed.iter().filter_map(|key| Key::try_from(*key).ok()).collect();
    let tasks = compiled.tasks.clone();
    let mut loose = BTreeMap::new();
    for task in &tasks {
        let call = history.operations().get(task.operation).map(|operation| &operation.call);
        let effects = call.and_then(|call| compiled.unanswered(call));
        loose.extend(effects.map(|effects| (task.operation, effects)));
    }
    let budget = Budget { left: STATES_MAX };
    let texts = &compiled.texts;
    let mut core = Core { tasks, loose, keys, moment, operation, budget, texts };
    core.drop_future();
    core.drop_keys();
    core.drop_answers();
    core.tell(history, compiled)
}

/// Returns true if one attempt of the search proves that `part` has no valid order.
fn is_refuted(part: &KeyGroup, operations: usize, budget: &mut Budget) -> bool {
    let mut attempt = Budget { left: budget.left.min(ATTEMPT_MAX + 20 * operations as u64) };
    let before = attempt.left;
    let ending = search(part, &mut attempt);
    budget.left -= before - attempt.left;
    matches!(ending, Ending::Refuted { .. })
}

/// Returns true if one attempt of the search proves that a history of one key has no valid order.
pub(super) fn is_refuted_by_search(history: &History, budget: &mut Budget) -> bool {
    let operations = history.operations().len();
    Compiled::new(history, &vec![true; operations]).is_some_and(|compiled| {
        let part = KeyGroup::new(&compiled.tasks, &[0], NEVER, NEVER, &compiled.texts);
        is_refuted(&part, operations, budget)
    })
}

/// Drops answers from `operations` as long as these stay wrong: first many at once, then one by
/// one. `loosened` returns an operation without its answer, or none if it then does not matter.
/// `is_wrong` returns none when its budget is used up.
pub(super) fn drop_answers<T: Clone>(
    operations: &mut Vec<T>,
    may_drop: impl Fn(&T) -> bool,
    loosened: impl Fn(&T) -> Option<T>,
    mut is_wrong: impl FnMut(&[T]) -> Option<bool>,
) {
    let mut fewer = Vec::with_capacity(operations.len());
    let mut size = operations.len().div_ceil(2);
    while size > 0 {
        let mut from = 0;
        while from < operations.len() {
            let (before, rest) = operations.split_at(from);
            let (chosen, after) = rest.split_at(size.min(rest.len()));
            from += chosen.len();
            if !chosen.iter().any(&may_drop) {
                continue;
            }
            fewer.clear();
            fewer.extend_from_slice(before);
            for one in chosen {
                fewer.extend(if may_drop(one) { loosened(one) } else { Some(one.clone()) });
            }
            let next = fewer.len();
            fewer.extend_from_slice(after);
            let Some(is_still_wrong) = is_wrong(&fewer) else { return };
            if is_still_wrong {
                std::mem::swap(operations, &mut fewer);
                from = next;
            }
        }
        size = if size == 1 { 0 } else { size.div_ceil(2) };
    }
}

/// Puts a contradiction into words. `core` has the positions of its operations in the order of
/// their answers, and ends with the operation that has no place.
pub(super) fn tell(history: &History, keys: Vec<String>, core: &[usize]) -> Explanation {
    let mut operations: Vec<Operation> = core.iter().map(|at| operation_at(history, *at)).collect();
    let core = operations.iter().map(|operation| operation.id).collect();
    let failing = operations.pop().unwrap_or_else(|| operation_at(history, usize::MAX));
    let last = operations.pop();
    let others = operations.iter().rev().map(|operation| operation.id).collect();
    let before = match last {
        Some(operation) if operation.returned().is_some_and(|at| at < failing.invoked) => {
            Reason::Returned { operation, others }
        }
        Some(operation) => Reason::SawOtherwise { operation, others },
        None => Reason::NobodySent { keys: keys.iter().map(|key| text(key)).collect() },
    };
    Explanation::new(keys, core, [before, Reason::HasNoPlace { operation: failing }])
}

/// For each operation, the effects that it would have if its answer were unknown.
type LooseEffects = BTreeMap<usize, Vec<(Key, KeyEffect)>>;

/// A part of a history that has no valid order. The `drop_…` methods make it smaller.
struct Core<'a> {
    tasks: Vec<Task>,
    loose: LooseEffects,
    keys: Vec<Key>,
    moment: u32,
    operation: usize,
    budget: Budget,
    texts: &'a Texts<'a>,
}

impl Core<'_> {
    /// Returns true if the search proves that `tasks` have no valid order on `keys`. Returns false
    /// if it finds an order or gives up.
    fn is_wrong(&mut self, tasks: &[Task], keys: &[Key]) -> bool {
        if self.budget.spend(1 + tasks.len()).is_none() {
            return false;
        }
        let part = KeyGroup::new(tasks, keys, self.moment, NEVER, self.texts);
        is_refuted(&part, tasks.len(), &mut self.budget)
    }

    /// Finds the first moment at which the answers so far have no valid order, and drops all later
    /// answers. This moment can be later than the moment at which the search failed, because the
    /// search also used what it knew from later answers.
    fn drop_future(&mut self) {
        let all = std::mem::take(&mut self.tasks);
        let ends = all.iter().filter(|task| task.returned != NEVER && task.returned >= self.moment);
        let mut ends: Vec<(u32, usize)> =
            ends.map(|task| (task.returned, task.operation)).collect();
        sorting::sort(&mut ends);
        let at_first = (self.moment, self.operation);
        for (moment, operation) in ends.into_iter().take(FUTURES_MAX) {
            (self.moment, self.operation) = (moment, operation);
            let past = all.iter().filter(|task| task.invoked <= moment);
            let past = past.filter_map(|task| match task.returned {
                returned if returned <= moment => Some(task.clone()),
                _ => loosened(&self.loose, task),
            });
            let past: Vec<Task> = past.collect();
            if let Some(keys) = self.wrong_keys(&past) {
                (self.tasks, self.keys) = (past, keys);
                return;
            }
        }
        (self.moment, self.operation) = at_first;
        self.tasks = all;
    }

    /// Returns keys on which `tasks` have no valid order: one key if that is enough, otherwise all
    /// of `self.keys`. Returns none if the search finds no contradiction.
    fn wrong_keys(&mut self, tasks: &[Task]) -> Option<Vec<Key>> {
        let keys = self.keys.clone();
        match keys.iter().find(|key| self.is_wrong(tasks, &[**key])) {
            Some(key) => Some(vec![*key]),
            None if keys.len() > 1 && self.is_wrong(tasks, &keys) => Some(keys),
            None => None,
        }
    }

    fn drop_keys(&mut self) {
        let tasks = std::mem::take(&mut self.tasks);
        let mut keys = self.keys.clone();
        let mut at = 0;
        while keys.len() > 1 && at < keys.len() {
            let mut fewer = keys.clone();
            fewer.remove(at);
            if self.is_wrong(&tasks, &fewer) {
                keys = fewer;
            } else {
                at += 1;
            }
        }
        self.tasks = tasks;
        self.keys = keys;
        let concerns =
            |task: &Task| task.effects.iter().any(|(key, _)| self.keys.binary_search(key).is_ok());
        self.tasks.retain(|task| concerns(task));
    }

    fn drop_answers(&mut self) {
        let (mut tasks, loose) = (std::mem::take(&mut self.tasks), std::mem::take(&mut self.loose));
        let (keys, failing) = (self.keys.clone(), self.operation);
        drop_answers(
            &mut tasks,
            |task| task.returned != NEVER && task.operation != failing,
            |task| loosened(&loose, task),
            |fewer| (self.budget.left > 0).then(|| self.is_wrong(fewer, &keys)),
        );
        (self.tasks, self.loose) = (tasks, loose);
    }

    fn tell(&self, history: &History, compiled: &Compiled<'_>) -> Explanation {
        let is_other = |task: &&Task| task.returned != NEVER && task.operation != self.operation;
        let mut others: Vec<&Task> = self.tasks.iter().filter(is_other).collect();
        sorting::sort_by_key(&mut others, |task| task.returned);
        let mut core: Vec<usize> = others.iter().map(|task| task.operation).collect();
        core.push(self.operation);
        let keys = self.keys.iter().filter_map(|key| compiled.keys.get(*key as usize));
        tell(history, keys.map(|key| (*key).to_owned()).collect(), &core)
    }
}

/// Returns `task` with its answer treated as unknown. Returns none if the task only reads, because
/// a read without an answer does not matter.
fn loosened(loose: &LooseEffects, task: &Task) -> Option<Task> {
    let effects = loose.get(&task.operation)?;
    let writes = effects.iter().any(|(_, effect)| !effect.keeps());
    writes.then(|| Task { returned: NEVER, effects: effects.clone(), ..*task })
}
