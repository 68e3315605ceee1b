//! The reasons for refusing a scenario or a command.

use thiserror::Error;

use super::{BATCH_MAX, LATEST_SCENARIO_VERSION, Quantity};

/// The reason why a scenario or a command is refused. Nothing has been run.
#[derive(Clone, Debug, Error, PartialEq)]
pub enum ScenarioError {
    /// The scenario has another format version.
    #[error("unsupported scenario version {0}: expected 1 to {LATEST_SCENARIO_VERSION}")]
    Version(u32),
    /// A setting is outside its range.
    #[error("{what} is {value}, expected {min} to {max}")]
    Range {
        /// The setting.
        what: Quantity,
        /// The value that it has.
        value: u64,
        /// The smallest legal value.
        min: u64,
        /// The largest legal value.
        max: u64,
    },
    /// There is no such peer.
    #[error("there is no peer {0}")]
    NoPeer(u64),
    /// A peer is in two groups.
    #[error("peer {0} is in two groups")]
    TwoGroups(u64),
    /// Reads by lease need `check_quorum`.
    #[error("lease reads require check_quorum")]
    LeaseWithoutQuorum,
    /// A batch is empty, is too long, or contains an operation that is not on keys.
    #[error("a batch must contain 1 to {BATCH_MAX} key operations")]
    Batch,
    /// The zoo has no such bug.
    #[error("the zoo has no bug {0}")]
    NoBug(u32),
    /// The zoo lists the bug, but the simulator cannot reproduce it.
    #[error("zoo bug {bug} cannot be simulated: {reason}")]
    UnmadeBug {
        /// The number of the bug.
        bug: u32,
        /// The reason why the bug cannot be reproduced.
        reason: &'static str,
    },
    /// A text has invisible characters, or changes the direction of writing.
    #[error("{0} must be plain text")]
    NoPlainText(Quantity),
    /// No invariant has this name.
    #[error("unknown invariant {0:?}: expected an id such as I7 or L1")]
    NoRule(String),
    /// No rule with this name can end a run.
    #[error(
        "{0:?} cannot end a run: expected an invariant that is checked during the run, such as I6"
    )]
    NoEndRule(String),
    /// Checks are nested too deeply.
    #[error("checks are nested too deeply")]
    DeepCheck,
    /// The commands are not in the order of time.
    #[error("command {0} is earlier than the one before it")]
    Order(usize),
    /// The world plays a recording.
    #[error("a recording is read-only")]
    Recorded,
    /// A peer cannot start.
    #[error("peer {peer} cannot start: {reason}")]
    Start {
        /// The id of the peer that cannot start.
        peer: u64,
        /// The error of its store.
        reason: raft_kv::Error,
    },
}

impl ScenarioError {
    /// The quantity that is out of range or is not plain text.
    pub fn quantity(&self) -> Option<Quantity> {
        let (Self::Range { what, .. } | Self::NoPlainText(what)) = self else { return None };
        Some(*what)
    }
}

pub fn in_range(what: Quantity, value: u64, min: u64, max: u64) -> Result<(), ScenarioError> {
    if (min..=max).contains(&value) {
        Ok(())
    } else {
        Err(ScenarioError::Range { what, value, min, max })
    }
}
