//! A moment of a run, by the number of events and by time.

use serde::{Deserialize, Serialize};

/// The largest event number of a moment.
pub const EVENTS_MAX: u64 = 1_000_000_000;

/// A moment of a run. A moment needs both numbers, because several events may have the same time,
/// and time passes between two events.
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
    /// Returns true if this moment is not after `other`, both in events and in time.
    pub fn is_before(self, other: Self) -> bool {
        self.events <= other.events && self.at_us <= other.at_us
    }
}
