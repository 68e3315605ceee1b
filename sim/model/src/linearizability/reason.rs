//! The reasons why a history is not linearizable, as values.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::history::Operation;

/// The number of requests that a sentence lists by number.
const LISTED_MAX: usize = 6;

/// One of the two facts that show why a history has no valid order. Keys and values are written as
/// in an [`Operation`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reason {
    /// The answer is impossible in any state of the store.
    NoStoreAnswersSo,
    /// Two parts of one answer contradict each other.
    PartsDisagree { operation: Operation, key: String },
    /// The decision of a compare-and-swap does not match the value that it found. None means that
    /// the key did not exist.
    DoesNotDecideSo { operation: Operation, found: Option<String> },
    /// A scan returned a key outside its range.
    OutsideItsRange { operation: Operation, key: String },
    /// A scan returned keys in the wrong order.
    OutOfOrder { operation: Operation, key: String },
    /// A scan returned too many pairs.
    BeyondItsLimit { operation: Operation },
    /// `operation` was answered before the failing operation was sent. `others` has the ids of the
    /// other operations in the explanation, which were answered even earlier.
    Returned { operation: Operation, others: Vec<u64> },
    /// `operation` overlapped in time with the failing operation. `others` has the ids of the other
    /// operations in the explanation, which were answered earlier.
    SawOtherwise { operation: Operation, others: Vec<u64> },
    /// No operation wrote the value that was read.
    NobodySent { keys: Vec<String> },
    /// The operation fits at no place in the order.
    HasNoPlace { operation: Operation },
}

impl Reason {
    /// Returns the English sentence. `tell` decides how an operation is written.
    pub fn in_english(&self, tell: &dyn Fn(&Operation) -> String) -> String {
        match self {
            Self::NoStoreAnswersSo => "no correct store could return this reply".into(),
            Self::PartsDisagree { operation, key } => {
                format!("{}: the reply contains conflicting results for {key}", tell(operation))
            }
            Self::DoesNotDecideSo { operation, found } => {
                let found = found.as_deref().unwrap_or("nothing");
                format!("{}: the outcome is inconsistent with finding {found}", tell(operation))
            }
            Self::OutsideItsRange { operation, key } => {
                format!("{}: {key} is outside the requested range", tell(operation))
            }
            Self::OutOfOrder { operation, key } => {
                format!("{}: the keys after {key} are out of order", tell(operation))
            }
            Self::BeyondItsLimit { operation } => {
                format!("{}: the scan returned more pairs than its limit", tell(operation))
            }
            Self::Returned { operation, others } => {
                format!("{} had returned{}", tell(operation), after(others))
            }
            Self::SawOtherwise { operation, others } => {
                let after = after(others);
                format!("{} ran concurrently with a conflicting result{after}", tell(operation))
            }
            Self::NobodySent { keys } => {
                format!("no request sent so far explains the state of {}", keys.join(", "))
            }
            Self::HasNoPlace { operation } => format!("{} cannot be linearized", tell(operation)),
        }
    }

    /// Returns the ids of the first few operations as text, and the number of remaining operations.
    pub fn listed(others: &[u64]) -> (Vec<String>, usize) {
        let shown = others.iter().take(LISTED_MAX).map(|id| format!("#{id}")).collect();
        (shown, others.len().saturating_sub(LISTED_MAX))
    }
}

/// Writes `, after #1, #2 and 3 more`, or nothing if `others` is empty.
fn after(others: &[u64]) -> String {
    let (shown, more) = Reason::listed(others);
    match (shown.join(", "), more) {
        (shown, _) if shown.is_empty() => shown,
        (shown, 0) => format!(", after {shown}"),
        (shown, more) => format!(", after {shown} and {more} more"),
    }
}

impl fmt::Display for Reason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.in_english(&Operation::to_string))
    }
}
