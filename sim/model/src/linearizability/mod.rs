//! Linearizability of what clients saw (Herlihy & Wing 1990).
//!
//! A [`History`] is linearizable if its operations have an order with two properties. First, each
//! operation takes effect between its request and its answer. Second, a store that executes the
//! operations in this order gives the same answers. An operation that was never answered may take
//! effect at any time after its request, or not at all. [`check`] uses only what clients saw. It is
//! sound and complete: for every history it finds such an order, or the reason why there is none.
//! Only its limits on time and memory can stop it.
//!
//! The check is faster and finds more violations if each value is written only once. It then needs
//! no search for a key that no scan, range deletion or batch concerns. The search for the other
//! keys can reach its limits if a dozen writes overlap with their reads, or if thousands of
//! operations use few values and many of them have no answer.
//!
//! With `--json`, `raft-sim check-history` prints a `verdict`: `linearizable`, `not_linearizable`,
//! `undecided`, or `no_answers` if no operation was answered. With `not_linearizable` it prints the
//! keys, the operation that fits nowhere, and a minimal set of answers that contradicts it.
//!
//! | file | content |
//! | --- | --- |
//! | `history.rs` | operations and answers |
//! | `format.rs`, `entries.rs`, `jepsen_*.rs`, `read.rs` | histories in files, see `docs/histories.md` |
//! | `replay.rs` | a sequential store, which verifies a given order of operations |
//! | `unique_values/` | decides the keys whose values are written only once, without a search |
//! | `texts.rs`, `key_effects.rs`, `compiled.rs`, `appends.rs`, `partition.rs` | translate a history into numbers, and split it into independent parts |
//! | `possible_states.rs` | computes the possible states of one key, without a search |
//! | `search.rs` | searches for the positions of operations on several keys |
//! | `witness.rs` | merges the orders of independent keys |
//! | `explain.rs`, `reason.rs` | the smallest part of a history that is wrong, and the facts that disagree |
//!
//! ```
//! use raft_model::linearizability::{Verdict, check, read_history};
//!
//! let lines = r#"
//! {"process":1,"type":"invoke","f":"put","key":"k","value":"a","time":0}
//! {"process":1,"type":"ok","time":5}
//! {"process":2,"type":"invoke","f":"get","key":"k","time":6}
//! {"process":2,"type":"ok","value":null,"time":9}
//! "#;
//! let Verdict::NotLinearizable(why) = check(&read_history(lines.lines())?) else {
//!     return Err("the read is stale".into());
//! };
//! assert_eq!(why.before, "c1's put k=a at [0, 5] (#2) had returned");
//! assert_eq!(why.now, "c2's get k -> nothing at [6, 9] (#4) cannot be linearized");
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

mod appends;
mod bitset;
mod compiled;
mod describe;
mod entries;
mod explain;
mod format;
mod history;
mod jepsen_layout;
mod jepsen_log;
mod key_effects;
mod partition;
mod possible_states;
mod read;
mod reason;
mod replay;
mod search;
mod texts;
mod unique_values;
mod value_types;
mod witness;

use compiled::Compiled;
use key_effects::{Key, NEVER};
use partition::{Job, KeyGroup, components};
use possible_states::Budget;
use search::{Ending, search};
use witness::Witness;

use crate::sorting;

pub use self::replay::first_fits;
pub use explain::Explanation;
pub use format::{BYTES_MAX, FormatError, LINE_BYTES_MAX, LineError, write_history};
pub use history::{Answer, Call, History, HistoryError, Operation, Outcome};
pub use read::{load_history, read_history};
pub use reason::Reason;
pub use replay::{ReplayError, Store, replay};

/// The maximum number of states that [`check`] examines before it gives up. This many take about
/// ten seconds and less than a gigabyte. There must be a limit, because the problem is NP-complete
/// (Gibbons and Korach, 1997).
pub const STATES_MAX: u64 = 20_000_000;

/// One history in this many may be [`Verdict::Undecided`] without a warning.
const HISTORIES_FOR_ONE_UNDECIDED: u64 = 200;

/// If the first search gives up, the next searches assume that an unanswered write takes effect
/// within this number of moments after it was sent, or never.
const HORIZONS: [u32; 2] = [1_000, 10_000];

/// The result of [`check`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[must_use]
pub enum Verdict {
    /// The history is linearizable.
    Linearizable {
        /// The ids of the operations in an order that explains every answer. An operation may be
        /// missing if it was never answered, or if no client saw its effect. See [`replay`].
        witness: Vec<u64>,
    },
    /// The history is not linearizable.
    NotLinearizable(Box<Explanation>),
    /// The check gave up, because the history is too complex.
    Undecided,
}

/// Returns a warning if more than one history in 200 (rounded up) is undecided. The overall result
/// is then not reliable, because an undecided history may not be linearizable.
pub fn too_many_undecided(undecided: u64, histories: u64) -> Option<String> {
    let most = histories.div_ceil(HISTORIES_FOR_ONE_UNDECIDED);
    (undecided > most).then(|| {
        format!("{undecided} of {histories} histories were too complex to check (limit: {most})")
    })
}

/// Checks a history.
pub fn check(history: &History) -> Verdict {
    check_within(history, STATES_MAX)
}

/// Checks a history, and gives up after `states_max` states.
pub fn check_within(history: &History, states_max: u64) -> Verdict {
    // Each method has the whole budget, so that the first cannot take a verdict from the second.
    let budget = Budget { left: states_max };
    let mut witness = Witness::new(history);
    match unique_values::decide(history, budget, &mut witness) {
        Err(explanation) => Verdict::NotLinearizable(explanation),
        Ok(is_left) if is_left.contains(&true) => search_rest(history, &is_left, budget, witness),
        Ok(_) => Verdict::Linearizable { witness: witness.ids(history) },
    }
}

/// Searches for an order of the operations for which `is_left` is true. `witness` has the others.
fn search_rest(
    history: &History,
    is_left: &[bool],
    mut budget: Budget,
    mut witness: Witness,
) -> Verdict {
    let Some(mut compiled) = Compiled::new(history, is_left) else { return Verdict::Undecided };
    if let Some(impossible) = &compiled.impossible {
        return Verdict::NotLinearizable(Box::new(explain::impossible(history, impossible)));
    }
    let mut order: Vec<(u32, usize)> = Vec::with_capacity(compiled.tasks.len());
    // An operation without effects changes no key and has no condition, so it fits anywhere in the
    // order.
    let idle = compiled.tasks.iter().filter(|task| task.effects.is_empty());
    order.extend(idle.map(|task| (task.returned, task.operation)));
    let mut undecided = false;
    for keys in components(&compiled) {
        match decide(&compiled, &keys, &mut budget) {
            Ending::Found(part) => order.extend(part),
            Ending::Refuted { moment, operation, keys } => {
                let end = (moment, operation);
                let explanation = explain::explain(history, &mut compiled, &keys, end);
                return Verdict::NotLinearizable(Box::new(explanation));
            }
            Ending::GaveUp => undecided = true,
        }
    }
    if undecided {
        return Verdict::Undecided;
    }
    sorting::sort_by_key(&mut order, |(moment, _)| *moment);
    witness.add_in_order(history, order.into_iter().map(|(_, operation)| operation));
    Verdict::Linearizable { witness: witness.ids(history) }
}

/// Searches for an order of the operations on `keys`. If there is none, the result names the keys
/// that caused the failure by their index in the whole history, not by their index in `keys`.
fn decide(compiled: &Compiled<'_>, keys: &[Key], budget: &mut Budget) -> Ending {
    let texts = &compiled.texts;
    let part = KeyGroup::new(&compiled.tasks, keys, NEVER, NEVER, texts);
    // Search with a small budget first, because that is enough for most histories.
    let effects: usize = part.jobs.iter().map(|job| job.effects.len()).sum();
    let little = 20 * effects as u64 + 10_000;
    let mut ending = spend(&part, budget, little);
    // If the search gave up, the usual cause is many writes without an answer. Search again, and
    // assume that each of them takes effect soon or never. This leaves fewer states to examine.
    for horizon in HORIZONS {
        if matches!(ending, Ending::GaveUp) && part.jobs.iter().any(Job::is_open) {
            let part = KeyGroup::new(&compiled.tasks, keys, NEVER, horizon, texts);
            if let found @ Ending::Found(_) = spend(&part, budget, 5 * little) {
                return found;
            }
        }
    }
    // Check each key alone first. This may find a violation before the rest of the budget is spent.
    if matches!(ending, Ending::GaveUp) && keys.len() > 1 {
        for key in keys {
            let part = KeyGroup::new(&compiled.tasks, &[*key], NEVER, NEVER, texts);
            if let Ending::Refuted { moment, operation, .. } = search(&part, budget) {
                return Ending::Refuted { moment, operation, keys: vec![*key as usize] };
            }
        }
    }
    if matches!(ending, Ending::GaveUp) && budget.left > 0 {
        ending = search(&part, budget);
    }
    if let Ending::Refuted { keys: blamed, .. } = &mut ending {
        for rank in blamed {
            *rank = keys.get(*rank).map_or(usize::MAX, |key| *key as usize);
        }
    }
    ending
}

/// Limits this search to `states` states, so that later searches can use the rest of `budget`.
fn spend(part: &KeyGroup, budget: &mut Budget, states: u64) -> Ending {
    let mut share = Budget { left: budget.left.min(states) };
    budget.left -= share.left;
    let ending = search(part, &mut share);
    budget.left += share.left;
    ending
}

#[cfg(test)]
mod tests {
    use super::too_many_undecided;

    #[test]
    fn one_history_in_200_may_be_undecided() {
        for (undecided, histories) in [(0, 0), (0, 1), (1, 1), (1, 200), (2, 201), (250, 50_000)] {
            assert_eq!(too_many_undecided(undecided, histories), None);
        }
        for (undecided, histories) in [(1, 0), (2, 1), (2, 200), (3, 201), (251, 50_000)] {
            assert!(too_many_undecided(undecided, histories).is_some());
        }
        let why = too_many_undecided(6, 1_000);
        let why = why.unwrap();
        let numbers = why.split(|it: char| !it.is_ascii_digit()).filter(|it| !it.is_empty());
        assert_eq!(numbers.collect::<Vec<_>>(), ["6", "1000", "5"]);
    }
}
