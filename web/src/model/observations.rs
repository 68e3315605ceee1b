//! Rates how important each observation of a recording is for the user.

use raft_core::StateRole;
use raft_sim::recording::{Action, Observation};

/// Returns the weight on the scale of [`StoryEvent::weight`](super::story::StoryEvent::weight).
/// Returns `None` for a routine observation, which the story leaves out.
pub fn weight(observation: &Observation) -> Option<u8> {
    match observation {
        Observation::Line(
            Action::Apply { snapshot: false, .. }
            | Action::Timeout { .. }
            | Action::Propose { .. }
            | Action::Snapshot { .. },
        ) => None,
        Observation::Role { to: Some(StateRole::Leader), .. }
        | Observation::Removed { .. }
        | Observation::Started { again: true, .. }
        | Observation::Line(_) => Some(4),
        Observation::Role { to: Some(StateRole::Candidate), .. }
        | Observation::Role { from: Some(StateRole::Leader), .. } => Some(3),
        Observation::Committed { leads: true, .. } => Some(2),
        _ => None,
    }
}
