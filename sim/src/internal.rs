//! Plumbing for the page and the command line. Nothing here is promised: it may change or go in
//! any version.

pub use crate::bugs::table::{bug_explanation, bug_mistake};
#[cfg(all(feature = "cli", not(target_arch = "wasm32")))]
pub use crate::foreign::replay::{ReplayDifference, program_of, verify_answers};
pub use crate::invariants::row::{
    CheckTiming, Citation, InvariantGroup, InvariantKind, InvariantRow,
};
use crate::scenario::Scenario;

/// The time by which a run has settled after its last command.
pub fn settled_us(scenario: &Scenario) -> u64 {
    scenario.settled_us()
}
