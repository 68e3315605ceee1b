//! What the user can tell the reader where it is in doubt.

use raft_model::say;
use raft_model::scenario::TextStyle;
use serde::{Deserialize, Serialize};

use super::parse_with;

/// A choice counts only where the reader would refuse the text without it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Choice {
    /// The line with this number is a peer's log.
    Peer(usize),
    /// The line with this number is no log.
    Skip(usize),
    /// Boxes that count up, such as `[1][2][3]`, hold terms.
    Terms,
}

impl Choice {
    /// The choices that get the reader past its next doubt, after those that were `made`.
    pub(crate) fn offered(text: &str, made: &[Self]) -> Vec<Self> {
        let Err(error) = parse_with(text, made) else { return Vec::new() };
        let helps = |choice: &Self| {
            parse_with(text, &[made, &[*choice]].concat()).err().is_none_or(|next| next != error)
        };
        [Self::Peer(error.line), Self::Skip(error.line), Self::Terms]
            .into_iter()
            .filter(helps)
            .collect()
    }

    pub(crate) fn label(self, style: TextStyle) -> String {
        match self {
            Self::Peer(_) => say!(style, "It is a peer", "这是节点"),
            Self::Skip(_) => say!(style, "Skip it", "跳过此行"),
            Self::Terms => say!(style, "They are terms", "这些是任期"),
        }
    }
}
