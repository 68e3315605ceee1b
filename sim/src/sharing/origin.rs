//! The version of the program that shared a run, and whether this version gives the same run.
//!
//! A change in the core can change the run of an old scenario. So a shared run contains the version
//! of its program and a digest, among the view settings, which every version reads.

use std::fmt;

use crate::scenario::moment::{EVENTS_MAX, Moment};
use crate::sharing::link::SharedRun;
use crate::world::World;

/// The version of this program. Links and traces contain it.
pub const PROGRAM_VERSION: &str = env!("CARGO_PKG_VERSION");
/// The only version that did not write its number.
pub(crate) const FIRST_VERSION: &str = "0.1.0";
const VERSION_BYTES_MAX: usize = 32;

/// The keys among the view settings.
const PROGRAM: &str = "program";
const DIGEST: &str = "digest";

/// The version that shared a run, and a digest of the run there.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Origin {
    /// The version of the program, if it is known.
    pub program: Option<String>,
    /// A number of events, and the digest after them.
    pub digest: Option<(u64, u64)>,
}

/// The result of running a shared run again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rerun {
    /// The same run, as far as it can be compared.
    Same,
    /// Another version shared it, and there is no digest to compare.
    Unknown,
    /// Another run, with the first known difference.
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

/// Returns true if a text can be a version. It comes from strangers and is shown.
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

    /// Adds the first version if there is none. Only for data that a program must have written.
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
    /// Compares with the run of this program. `world` is as near to `moment` as it can be, and has
    /// handled `events` events by the time of that moment.
    pub fn compare(&self, moment: Moment, world: &World, events: u64) -> Rerun {
        if moment.events >= EVENTS_MAX {
            // Only the time was asked for.
            return self.without_facts();
        }
        if Moment::of(world) != moment {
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

    /// The result if nothing has been run yet.
    pub fn without_facts(&self) -> Rerun {
        let is_other = self.program.as_deref().is_some_and(|program| program != PROGRAM_VERSION);
        if is_other { Rerun::Unknown } else { Rerun::Same }
    }
}

impl fmt::Display for Difference {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Events { at_us, was, is } => {
                write!(f, "by {at_us} µs it had handled {was} events there, and {is} here")
            }
            Self::Digest { events, was, is } => {
                write!(f, "after {events} events its digest was {was:016x} there, and is {is:016x}")
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::Scenario;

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
