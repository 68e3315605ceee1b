//! The outcome and the result of a request.

use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::values::abridged;

/// The outcome of a request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Outcome {
    /// The request took effect, with this result.
    Done(Reply),
    /// The request was refused and has no effect.
    Refused(String),
    /// No answer arrived. The request may have taken effect, or may take effect later.
    Unknown,
}

/// The text of [`Refusal::NoLeader`] in [`Outcome::Refused`].
pub const NO_LEADER: &str = "no leader was found in time";

/// Why a request was refused.
#[derive(Clone, Debug, PartialEq)]
pub enum Refusal {
    /// The client found no leader in time.
    NoLeader,
    /// A peer refused the request.
    Peer(Arc<raft_kv::Error>),
}

/// The result of a request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reply {
    /// The write is in the log of a majority.
    Written,
    /// The value; none if the key is absent.
    Value(Option<String>),
    /// The pairs in key order.
    Pairs(Vec<(String, String)>),
    /// The number of removed keys.
    Deleted(u64),
    /// The members after the change, by store.
    Members(Vec<u64>),
    /// The result of a compare-and-swap.
    Swapped {
        /// True if the key held the expected value and was written.
        done: bool,
        /// The value that the key held; none if the key was absent.
        previous: Option<String>,
    },
    /// The results of a batch, one for each operation.
    Batch(Vec<Reply>),
    /// The session that was opened.
    Opened(u64),
}

impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Done(reply) => write!(f, "{reply}"),
            Self::Refused(reason) => write!(f, "refused: {reason}"),
            Self::Unknown => f.write_str("outcome unknown"),
        }
    }
}

impl Reply {
    /// Returns `""` (two quotes) for an empty value, so that the value is visible in a sentence.
    /// Returns other values unchanged.
    pub fn visible(value: &str) -> &str {
        if value.is_empty() { "\"\"" } else { value }
    }
}

impl fmt::Display for Reply {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Written => f.write_str("ok"),
            Self::Value(None) => f.write_str("not found"),
            Self::Value(Some(value)) => write!(f, "= {}", abridged(Self::visible(value))),
            Self::Pairs(pairs) => write!(f, "{} pairs", pairs.len()),
            Self::Deleted(count) => write!(f, "{count} keys removed"),
            Self::Swapped { done: true, .. } => f.write_str("swapped"),
            Self::Swapped { previous: None, .. } => f.write_str("not swapped: no such key"),
            Self::Swapped { previous: Some(value), .. } => {
                write!(f, "not swapped: it holds {}", abridged(Self::visible(value)))
            }
            Self::Batch(replies) => {
                let replies: Vec<_> = replies.iter().map(ToString::to_string).collect();
                write!(f, "[{}]", replies.join(", "))
            }
            Self::Members(stores) => {
                let stores: Vec<_> = stores.iter().map(|store| format!("n{store}")).collect();
                write!(f, "members are {}", stores.join(", "))
            }
            Self::Opened(session) => write!(f, "session {session}"),
        }
    }
}
