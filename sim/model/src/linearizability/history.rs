//! The operations of clients on a key-value store, with the times at which they began and ended.

use rustc_hash::FxHashSet;
use serde::{Deserialize, Serialize};
use thiserror::Error;

/// One operation of one client.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Operation {
    /// The id. It is unique in the history.
    pub id: u64,
    /// The client. It is only used in descriptions, because the order of a client's operations
    /// follows from their times.
    pub client: u64,
    /// The time at which the client sent the call, in any unit.
    pub invoked: u64,
    /// The kind of the operation, with its arguments.
    pub call: Call,
    /// The result, as far as the client knows it.
    pub outcome: Outcome,
}

/// A call of a client.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Call {
    /// Write a key.
    Put {
        /// The key to write.
        key: String,
        /// The value. It may be empty.
        value: String,
    },
    /// Append to the value of a key. A missing key counts as empty.
    Append {
        /// The key whose value grows.
        key: String,
        /// The text to append.
        value: String,
    },
    /// Read a key.
    Get {
        /// The key to read.
        key: String,
    },
    /// Remove a key, whether it exists or not.
    Delete {
        /// The key to remove.
        key: String,
    },
    /// Remove the keys from `start` to `end`, without `end`.
    DeleteRange {
        /// The first key.
        start: String,
        /// The end of the range. Empty means the end of the store.
        end: String,
    },
    /// Read the keys from `start` to `end`, without `end`.
    Scan {
        /// The first key.
        start: String,
        /// The end of the range. Empty means the end of the store.
        end: String,
        /// The maximum number of pairs. 0 means no limit.
        limit: u32,
    },
    /// Replace the value of a key if it is the expected one.
    Cas {
        /// The key whose value is compared and replaced.
        key: String,
        /// The expected value. None means that the key must not exist.
        expected: Option<String>,
        /// The new value. None removes the key.
        new: Option<String>,
    },
    /// Several calls that take effect together, in this order. A batch cannot contain a batch.
    Batch(Vec<Call>),
}

/// The answer to a call.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Answer {
    /// The call was executed. The answer to put, append, delete and delete range.
    Done,
    /// The answer to get. None means that the key does not exist.
    Value(Option<String>),
    /// The answer to scan: the pairs in the order of their keys.
    Pairs(Vec<(String, String)>),
    /// The answer to compare-and-swap.
    Swapped {
        /// True if the value was the expected one and was replaced.
        swapped: bool,
        /// The value before the call, if the store returns it. The inner none means that the key
        /// did not exist.
        found: Option<Option<String>>,
    },
    /// The answer to a batch: one answer for each call.
    Batch(Vec<Answer>),
}

/// The result of an operation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Outcome {
    /// The operation took effect.
    Done {
        /// The time at which the client got the answer.
        at: u64,
        /// The result that the client received.
        answer: Answer,
    },
    /// The operation was refused. It has no effect, now or later.
    Refused,
    /// There was no answer. The operation may have taken effect, may do so later, or never.
    Unknown,
}

impl Operation {
    /// The time of the answer. None if there was none.
    pub fn returned(&self) -> Option<u64> {
        match &self.outcome {
            Outcome::Done { at, .. } => Some(*at),
            Outcome::Refused | Outcome::Unknown => None,
        }
    }

    /// The answer, if there was one.
    pub fn answer(&self) -> Option<&Answer> {
        match &self.outcome {
            Outcome::Done { answer, .. } => Some(answer),
            Outcome::Refused | Outcome::Unknown => None,
        }
    }
}

/// The reason why an operation cannot be added to a history.
#[derive(Clone, Copy, Debug, Error, PartialEq, Eq)]
#[non_exhaustive]
pub enum HistoryError {
    /// Two operations have the same id.
    #[error("duplicate operation ID {0}")]
    SameId(u64),
    /// The answer came before the operation was sent.
    #[error("operation {id} returned at {returned}, before it was invoked at {invoked}")]
    Backwards {
        /// The id of the operation.
        id: u64,
        /// The time at which it was sent.
        invoked: u64,
        /// The time of the answer.
        returned: u64,
    },
    /// The answer belongs to another kind of call.
    #[error("operation {0} has the wrong type of reply")]
    WrongAnswer(u64),
    /// A batch contains a batch.
    #[error("operation {0} contains a nested batch")]
    NestedBatch(u64),
}

/// The operations of all clients, in any order. Each answer belongs to the kind of its call.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct History {
    operations: Vec<Operation>,
    ids: FxHashSet<u64>,
}

impl History {
    /// An empty history.
    pub fn new() -> Self {
        Self::default()
    }

    /// An empty history with room for this number of operations.
    pub fn with_capacity(count: usize) -> Self {
        let mut history = Self::new();
        history.operations.reserve(count);
        history.ids.reserve(count);
        history
    }

    /// Adds an operation.
    ///
    /// # Errors
    ///
    /// Returns an error if the id is used already, if a batch contains a batch, or if the answer
    /// comes before the call or belongs to another kind of call. The history is then unchanged.
    pub fn push(&mut self, operation: Operation) -> Result<(), HistoryError> {
        let Operation { id, invoked, .. } = operation;
        if let Call::Batch(calls) = &operation.call
            && calls.iter().any(|call| matches!(call, Call::Batch(_)))
        {
            return Err(HistoryError::NestedBatch(id));
        }
        if let Outcome::Done { at: returned, answer } = &operation.outcome {
            if *returned < invoked {
                return Err(HistoryError::Backwards { id, invoked, returned: *returned });
            }
            if !fits(&operation.call, answer) {
                return Err(HistoryError::WrongAnswer(id));
            }
        }
        if !self.ids.insert(id) {
            return Err(HistoryError::SameId(id));
        }
        self.operations.push(operation);
        Ok(())
    }

    /// Converts the history of a store that returns an empty value for a missing key, as in the
    /// labs of MIT 6.824. Empty values become missing keys.
    #[must_use]
    pub fn without_empty_values(mut self) -> Self {
        let nothing = || (Call::Batch(Vec::new()), Some(Answer::Batch(Vec::new())));
        for Operation { call, outcome, .. } in &mut self.operations {
            let asked = std::mem::replace(call, Call::Batch(Vec::new()));
            if let Outcome::Done { answer, .. } = outcome {
                let answered = std::mem::replace(answer, Answer::Done);
                let (left, told) = without_empty(asked, Some(answered)).unwrap_or_else(nothing);
                (*call, *answer) = (left, told.unwrap_or(Answer::Done));
            } else {
                *call = without_empty(asked, None).unwrap_or_else(nothing).0;
            }
        }
        self
    }

    /// The operations, in the order in which they were added.
    pub fn operations(&self) -> &[Operation] {
        &self.operations
    }
}

/// Returns none for an empty value.
fn filled(value: Option<String>) -> Option<String> {
    value.filter(|value| !value.is_empty())
}

/// Converts a call and its answer for [`without_empty_values`](History::without_empty_values).
/// Returns none if the call has no effect.
fn without_empty(call: Call, answer: Option<Answer>) -> Option<(Call, Option<Answer>)> {
    Some(match (call, answer) {
        (Call::Put { key, value }, answer) if value.is_empty() => (Call::Delete { key }, answer),
        (Call::Append { value, .. }, _) if value.is_empty() => return None,
        (Call::Get { key }, Some(Answer::Value(value))) => {
            (Call::Get { key }, Some(Answer::Value(filled(value))))
        }
        (Call::Scan { start, end, limit }, Some(Answer::Pairs(mut pairs))) => {
            // A scan that reached its limit only tells about the keys up to its last pair.
            let last = pairs.last().filter(|_| limit != 0 && pairs.len() >= limit as usize);
            let (end, limit) = last.map_or((end, limit), |(key, _)| (format!("{key}\0"), 0));
            pairs.retain(|(_, value)| !value.is_empty());
            (Call::Scan { start, end, limit }, Some(Answer::Pairs(pairs)))
        }
        (Call::Cas { key, expected, new }, answer) => {
            let call = Call::Cas { key, expected: filled(expected), new: filled(new) };
            let answer = answer.map(|answer| match answer {
                Answer::Swapped { swapped, found } => {
                    Answer::Swapped { swapped, found: found.map(filled) }
                }
                other => other,
            });
            (call, answer)
        }
        (Call::Batch(calls), Some(Answer::Batch(answers))) => {
            let both = calls.into_iter().zip(answers);
            let kept = both.filter_map(|(call, answer)| without_empty(call, Some(answer)));
            let (calls, answers): (_, Vec<_>) = kept.unzip();
            (Call::Batch(calls), Some(Answer::Batch(answers.into_iter().flatten().collect())))
        }
        (Call::Batch(calls), answer) => {
            let kept = calls.into_iter().filter_map(|call| without_empty(call, None));
            (Call::Batch(kept.map(|(call, _)| call).collect()), answer)
        }
        other => other,
    })
}

fn fits(call: &Call, answer: &Answer) -> bool {
    match (call, answer) {
        (
            Call::Put { .. } | Call::Append { .. } | Call::Delete { .. } | Call::DeleteRange { .. },
            Answer::Done,
        )
        | (Call::Get { .. }, Answer::Value(_))
        | (Call::Scan { .. }, Answer::Pairs(_))
        | (Call::Cas { .. }, Answer::Swapped { .. }) => true,
        (Call::Batch(calls), Answer::Batch(answers)) => {
            calls.len() == answers.len() && calls.iter().zip(answers).all(|(c, a)| fits(c, a))
        }
        _ => false,
    }
}
