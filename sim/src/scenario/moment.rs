//! A moment of a run, by the number of events and by time.

use serde::{Deserialize, Serialize};

/// Most events that a moment may name.
pub(crate) const EVENTS_MAX: u64 = 1_000_000_000;

/// A moment of a run. Several events may have the same time, and time passes between two events, so
/// it needs both numbers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Moment {
    /// The number of events before this moment. If JSON leaves the number out, the moment follows
    /// all events up to `at_us`.
    #[serde(default = "all_events")]
    pub events: u64,
    /// Virtual time.
    pub at_us: u64,
}

fn all_events() -> u64 {
    EVENTS_MAX
}

impl Moment {
    /// Returns true if a run comes from here to `other` by going on.
    pub(crate) fn is_before(self, other: Self) -> bool {
        self.events <= other.events && self.at_us <= other.at_us
    }
}
