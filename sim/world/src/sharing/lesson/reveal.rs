//! The second beat of a step, and the pictures that a step can show.

use raft_model::scenario::{Command, HOUR_US, Quantity, ScenarioError, in_range};
use serde::{Deserialize, Serialize};

use super::{COMMANDS_MAX, TEXT_BYTES_MAX, is_zero, text};

/// The second beat of a step. After the reader's act or guess, its commands run and time passes.
/// Then its text replaces the text of the step.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Reveal {
    /// The text, of 1 to 4,000 bytes.
    pub text: String,
    /// The commands that run first, at most 32.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub commands: Vec<Command>,
    /// The virtual time that passes after these commands, at most an hour.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub play_us: u64,
}

/// The picture of a step.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Picture {
    /// The peers on their ring, with their messages.
    Ring,
    /// The logs of the peers.
    Logs,
    /// The ring and the logs. A phone has room for only one, and shows the logs.
    #[default]
    Both,
    /// The ring and the logs. A phone shows the ring.
    BothOrRing,
    /// Servers with their values and the client, without anything of Raft.
    Plain,
    /// What each peer has on its disk: its term, its vote and its log.
    Disks,
}

impl Reveal {
    pub(super) fn validate(&self, stores: u64) -> Result<(), ScenarioError> {
        text(Quantity::TextOfStep, &self.text, 1, TEXT_BYTES_MAX)?;
        in_range(Quantity::StepCommands, self.commands.len() as u64, 0, COMMANDS_MAX as u64)?;
        self.commands.iter().try_for_each(|command| command.validate(stores))?;
        in_range(Quantity::TimeOfStep, self.play_us, 0, HOUR_US)
    }
}
