//! Groups the operations of a history by their key.

use rustc_hash::FxHashMap;

use crate::linearizability::history::{Call, History, Outcome};
use crate::sorting;

/// A key, and the positions of its operations in the history.
type KeyOperations<'a> = (&'a str, Vec<usize>);

/// Returns the keys that no scan, range deletion or batch concerns, in sorted order.
pub(super) fn independent(history: &History) -> Vec<KeyOperations<'_>> {
    let mut numbers: FxHashMap<&str, usize> = FxHashMap::default();
    let mut keys: Vec<KeyOperations<'_>> = Vec::new();
    let mut others: Vec<&Call> = Vec::new();
    for (at, operation) in history.operations().iter().enumerate() {
        match single_key(&operation.call) {
            Some(key) => {
                let number = *numbers.entry(key).or_insert(keys.len());
                if number == keys.len() {
                    keys.push((key, Vec::new()));
                }
                keys[number].1.push(at);
            }
            None if matches!(operation.outcome, Outcome::Refused) => {}
            None => others.push(&operation.call),
        }
    }
    sorting::sort_by_key(&mut keys, |(key, _)| *key);
    // For each key: the end of the longest range of concerned keys that begins with it.
    let mut ends = vec![0; keys.len() + 1];
    while let Some(call) = others.pop() {
        let before = |bound: &str| keys.partition_point(|(key, _)| *key < bound);
        let (start, end) = match call {
            Call::Batch(calls) => {
                others.extend(calls);
                continue;
            }
            Call::Scan { start, end, .. } | Call::DeleteRange { start, end } => {
                (before(start), if end.is_empty() { keys.len() } else { before(end) })
            }
            _ => {
                let named = single_key(call).unwrap_or_default();
                (before(named), keys.partition_point(|(key, _)| *key <= named))
            }
        };
        ends[start] = ends[start].max(end);
    }
    let (mut at, mut concerned_until) = (0, 0);
    keys.retain(|_| {
        concerned_until = ends[at].max(concerned_until);
        at += 1;
        at > concerned_until
    });
    keys
}

fn single_key(call: &Call) -> Option<&str> {
    match call {
        Call::Put { key, .. }
        | Call::Append { key, .. }
        | Call::Get { key }
        | Call::Delete { key }
        | Call::Cas { key, .. } => Some(key),
        Call::Scan { .. } | Call::DeleteRange { .. } | Call::Batch(_) => None,
    }
}
