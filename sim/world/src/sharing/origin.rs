//! The version of the program that shared a run, and whether this version gives the same run.
//!
//! A change in the core can change the run of an old scenario. So a shared run contains the version
//! of its program and a digest. Both are stored in the view settings, because every version can
//! read those.

use std::fmt;

use raft_model::scenario::{EVENTS_MAX, Moment};

use crate::sharing::link::SharedRun;
use crate::world::World;

/// The version of this program. Links and traces contain it.
pub const PROGRAM_VERSION: &str = env!("CARGO_PKG_VERSION");
/// The only version of this program that did not write its version number into links and traces.
pub(crate) const FIRST_VERSION: &str = "0.1.0";
const VERSION_BYTES_MAX: usize = 32;

/// `PROGRAM` and `DIGEST` are the keys under which `SharedRun::view` stores the origin.
const PROGRAM: &str = "program";
const DIGEST: &str = "digest";

/// The version that shared a run, and the digest of the run in that version.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Origin {
    /// The version of the program, if it is known.
    pub program: Option<String>,
    /// A number of events, and the digest after these events.
    pub digest: Option<(u64, u64)>,
}

/// The result of running a shared run again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rerun {
    /// The same run, as far as it can be compared.
    Same,
    /// Another version shared it, and there is no digest to compare.
    Unknown,
    /// The runs differ. The value is the first known difference.
    Other(Difference),
}

/// A difference between the runs of two versions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Difference {
    /// The number of events at some time.
    Events {
        /// Virtual time.
        at_us: u64,
        /// The number in the shared run.
        was: u64,
        /// The number in this version.
        is: u64,
    },
    /// The digest after some events.
    Digest {
        /// The number of events.
        events: u64,
        /// The digest in the shared run.
        was: u64,
        /// The digest in this version.
        is: u64,
    },
}

/// Returns true if a text can be a version. The check is needed because the text is untrusted and
/// is shown to the user.
pub(crate) fn is_version(text: &str) -> bool {
    let letter = |c: char| c.is_ascii_alphanumeric() || ".+-".contains(c);
    !text.is_empty() && text.len() <= VERSION_BYTES_MAX && text.chars().all(letter)
}

impl SharedRun {
    /// Adds the version of this program, and the digest of `world`.
    pub fn sign(&mut self, world: &World) {
        let digest = format!("{}:{:016x}", world.events_handled(), world.digest());
        self.view.insert(PROGRAM.into(), PROGRAM_VERSION.into());
        self.view.insert(DIGEST.into(), digest);
    }

    /// Adds the version of this program, for a run whose world is not at hand.
    #[must_use]
    pub fn signed_without_digest(mut self) -> Self {
        self.view.insert(PROGRAM.into(), PROGRAM_VERSION.into());
        self
    }

    /// Sets the version to 0.1.0 if the run names no version. Use this only for data that a program
    /// has written, not for files that may be written by hand.
    #[must_use]
    pub fn signed_by_somebody(mut self) -> Self {
        self.view.entry(PROGRAM.into()).or_insert_with(|| FIRST_VERSION.into());
        self
    }

    /// The version and the digest. Invalid values are left out.
    pub fn origin(&self) -> Origin {
        let digest = self.view.get(DIGEST).and_then(|text| text.split_once(':'));
        let digest = digest.and_then(|(events, digest)| {
            Some((events.parse().ok()?, u64::from_str_radix(digest, 16).ok()?))
        });
        Origin { program: self.view.get(PROGRAM).filter(|text| is_version(text)).cloned(), digest }
    }
}

impl Origin {
    /// Compares the shared run with the run of this program. `world` is as near to `moment` as
    /// possible. `events` is the number of events that `world` has handled by the time of `moment`.
    pub fn compare(&self, moment: Moment, world: &World, events: u64) -> Rerun {
        if moment.events >= EVENTS_MAX {
            // The moment has only a time and no number of events, so there is nothing to compare.
            return self.without_facts();
        }
        if world.moment() != moment {
            let Moment { at_us, events: was } = moment;
            return Rerun::Other(Difference::Events { at_us, was, is: events });
        }
        match self.digest {
            Some((events, was)) if events == moment.events => match world.digest() {
                is if is == was => Rerun::Same,
                is => Rerun::Other(Difference::Digest { events, was, is }),
            },
            _ => self.without_facts(),
        }
    }

    /// Returns the result when the runs cannot be compared: `Unknown` if another version shared the
    /// run, and `Same` otherwise.
    pub fn without_facts(&self) -> Rerun {
        let is_other = self.program.as_deref().is_some_and(|program| program != PROGRAM_VERSION);
        if is_other { Rerun::Unknown } else { Rerun::Same }
    }
}

impl fmt::Display for Difference {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Events { at_us, was, is } => {
                write!(f, "event count mismatch at {at_us} µs: expected {was}, found {is}")
            }
            Self::Digest { events, was, is } => {
                write!(
                    f,
                    "digest mismatch after {events} events: expected {was:016x}, found {is:016x}"
                )
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use raft_model::scenario::Scenario;

    use super::*;

    #[test]
    fn a_moment_without_a_number_of_events_is_no_difference() {
        let mut world = World::new(&Scenario::new(1)).unwrap();
        world.run_until(100_000);
        let (at_us, events) = (world.now_us(), world.events_handled());
        let compare =
            |was| Origin::default().compare(Moment { events: was, at_us }, &world, events);
        assert_eq!(compare(u64::MAX), Rerun::Same);
        // A file without a number of events is read as `EVENTS_MAX`.
        assert_eq!(compare(EVENTS_MAX), Rerun::Same);
        let difference = Difference::Events { at_us, was: events + 1, is: events };
        assert_eq!(compare(events + 1), Rerun::Other(difference));
    }
}
