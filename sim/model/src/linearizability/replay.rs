//! A store without concurrency. It computes the answers for a given order of operations.

use std::collections::BTreeMap;
use std::ops::Bound;

use rustc_hash::FxHashMap;
use thiserror::Error;

use super::history::{Answer, Call, History, Operation, Outcome};

/// A key-value store in one process.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Store {
    pairs: BTreeMap<String, String>,
}

impl Store {
    /// An empty store.
    pub fn new() -> Self {
        Self::default()
    }

    /// Executes a call and answers it.
    pub fn call(&mut self, call: &Call) -> Answer {
        match call {
            Call::Put { key, value } => {
                self.put(key, value);
                Answer::Done
            }
            Call::Append { key, value } => {
                self.pairs.entry(key.clone()).or_default().push_str(value);
                Answer::Done
            }
            Call::Get { key } => Answer::Value(self.pairs.get(key).cloned()),
            Call::Delete { key } => {
                self.pairs.remove(key);
                Answer::Done
            }
            Call::DeleteRange { start, end } => {
                self.pairs.retain(|key, _| !within(key, start, end));
                Answer::Done
            }
            Call::Scan { start, end, limit } => {
                let limit = if *limit == 0 { usize::MAX } else { *limit as usize };
                let from = (Bound::Included(start.as_str()), Bound::Unbounded);
                let pairs = self.pairs.range::<str, _>(from);
                let pairs = pairs.take_while(|(key, _)| within(key, start, end)).take(limit);
                Answer::Pairs(pairs.map(|(key, value)| (key.clone(), value.clone())).collect())
            }
            Call::Cas { key, expected, new } => {
                let found = self.pairs.get(key).cloned();
                let swapped = found == *expected;
                match new {
                    _ if !swapped => {}
                    Some(new) => self.put(key, new),
                    None => drop(self.pairs.remove(key)),
                }
                Answer::Swapped { swapped, found: Some(found) }
            }
            Call::Batch(calls) => Answer::Batch(calls.iter().map(|call| self.call(call)).collect()),
        }
    }

    fn put(&mut self, key: &str, value: &str) {
        match self.pairs.get_mut(key) {
            Some(old) => value.clone_into(old),
            None => drop(self.pairs.insert(key.to_owned(), value.to_owned())),
        }
    }
}

/// Returns true if `key` is in a range. An empty end is the end of the store.
pub(super) fn within(key: &str, start: &str, end: &str) -> bool {
    key >= start && (end.is_empty() || key < end)
}

/// Returns true if the store's answer matches the client's answer. Parts that the client did not
/// get are ignored.
fn agrees(got: &Answer, store: &Answer) -> bool {
    match (got, store) {
        (
            Answer::Swapped { swapped, found },
            Answer::Swapped { swapped: really, found: content },
        ) => swapped == really && (found.is_none() || found == content),
        (Answer::Batch(got), Answer::Batch(store)) => {
            got.len() == store.len() && got.iter().zip(store).all(|(got, store)| agrees(got, store))
        }
        _ => got == store,
    }
}

/// Why an order does not explain a history.
#[derive(Clone, Debug, Error, PartialEq, Eq)]
#[non_exhaustive]
pub enum ReplayError {
    /// The order contains an operation that does not exist, was refused, or occurs twice.
    #[error("operation {0} in the ordering is unknown, rejected or a duplicate")]
    Misplaced(u64),
    /// The order lacks an operation that was answered.
    #[error("operation {0} completed but is missing from the ordering")]
    Missing(u64),
    /// The order contradicts real time.
    #[error(
        "operation {later} was invoked after operation {earlier} returned, but is ordered first"
    )]
    Order {
        /// The operation that had returned.
        earlier: u64,
        /// The operation that comes first although it was sent later.
        later: u64,
    },
    /// The store gives another answer.
    #[error("operation {id} would have returned {answer}")]
    Answer {
        /// The id of the operation.
        id: u64,
        /// The store's answer.
        answer: Answer,
    },
}

/// Executes the operations of `history` in the order `ids` on an empty store. Success proves that
/// the history is linearizable, regardless of how the order was found.
///
/// # Errors
///
/// Returns an error if the order does not explain the answers that the clients got.
pub fn replay(history: &History, ids: &[u64]) -> Result<(), ReplayError> {
    let mut left = by_id(history);
    let mut order = Vec::with_capacity(ids.len());
    for id in ids {
        let operation = left.remove(id).filter(|o| o.outcome != Outcome::Refused);
        order.push(operation.ok_or(ReplayError::Misplaced(*id))?);
    }
    let answered = left.values().filter(|operation| operation.returned().is_some());
    if let Some(missing) = answered.map(|operation| operation.id).min() {
        return Err(ReplayError::Missing(missing));
    }
    // An operation must not come before another operation that returned before it was sent.
    let mut last: Option<&Operation> = None;
    for operation in &order {
        if let (Some(at), Some(last)) = (operation.returned(), last)
            && at < last.invoked
        {
            return Err(ReplayError::Order { earlier: operation.id, later: last.id });
        }
        if last.is_none_or(|last| last.invoked < operation.invoked) {
            last = Some(operation);
        }
    }
    let mut store = Store::new();
    for operation in order {
        let answer = store.call(&operation.call);
        if operation.answer().is_some_and(|got| !agrees(got, &answer)) {
            return Err(ReplayError::Answer { id: operation.id, answer });
        }
    }
    Ok(())
}

fn by_id(history: &History) -> FxHashMap<u64, &Operation> {
    history.operations().iter().map(|operation| (operation.id, operation)).collect()
}

/// Removes duplicates from `ids`. A repeated read is kept at the first position where the store
/// gives the read's answer. If there is no such position, the read is removed.
pub fn first_fits(history: &History, ids: &[u64]) -> Vec<u64> {
    let (mut store, mut left) = (Store::new(), by_id(history));
    let mut fits = |id: u64| {
        let Some(operation) = left.get(&id) else { return false };
        let answer = store.call(&operation.call);
        let reads = matches!(operation.call, Call::Get { .. } | Call::Scan { .. });
        let fits = !reads || operation.answer().is_none_or(|got| agrees(got, &answer));
        fits && left.remove(&id).is_some()
    };
    ids.iter().copied().filter(|&id| fits(id)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn history() -> History {
        let mut history = History::new();
        let put = Call::Put { key: "k".into(), value: "1".into() };
        let get = Call::Get { key: "k".into() };
        let read = Answer::Value(Some("1".into()));
        for (id, invoked, at, call, answer) in
            [(1, 0, 2, put.clone(), Answer::Done), (2, 3, 4, get, read)]
        {
            let outcome = Outcome::Done { at, answer };
            history.push(Operation { id, client: id, invoked, call, outcome }).unwrap();
        }
        let open = Operation { id: 3, client: 3, invoked: 0, call: put, outcome: Outcome::Unknown };
        history.push(open).unwrap();
        history
    }

    #[test]
    fn an_order_may_leave_out_unanswered_operations() {
        assert_eq!(replay(&history(), &[1, 2]), Ok(()));
        assert_eq!(replay(&history(), &[1, 2, 3]), Ok(()));
    }

    #[test]
    fn a_wrong_order_is_refused_with_a_reason() {
        let refused = |ids: &[u64]| replay(&history(), ids).unwrap_err();
        assert_eq!(refused(&[1]), ReplayError::Missing(2));
        assert_eq!(refused(&[1, 1, 2]), ReplayError::Misplaced(1));
        assert_eq!(refused(&[1, 2, 9]), ReplayError::Misplaced(9));
        assert_eq!(refused(&[3, 2, 1]), ReplayError::Order { earlier: 1, later: 2 });
    }

    #[test]
    fn a_read_with_several_positions_uses_the_one_that_fits() {
        let history = history();
        assert_eq!(first_fits(&history, &[2, 1, 2, 2]), [1, 2]);
        assert_eq!(first_fits(&history, &[2, 1]), [1], "it fits nowhere");
    }

    #[test]
    fn an_answer_that_the_store_would_not_give_is_refused() {
        let mut history = history();
        let outcome = Outcome::Done { at: 9, answer: Answer::Value(None) };
        let call = Call::Get { key: "k".into() };
        history.push(Operation { id: 4, client: 4, invoked: 8, call, outcome }).unwrap();
        let answer = Answer::Value(Some("1".into()));
        assert_eq!(replay(&history, &[1, 2, 4]), Err(ReplayError::Answer { id: 4, answer }));
    }
}
