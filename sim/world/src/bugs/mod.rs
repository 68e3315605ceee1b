//! The bug zoo: clusters with one deliberate bug each, to prove that the invariants notice it.
//!
//! A bug is a [`ClusterVariant`]: a core or a store with one rule replaced, or a driver that makes
//! a mistake. A scenario names its bug by number, so `ClusterVariant::of` is defined here.
//! `docs/extending.md` shows how to add a bug.
//!
//! | file | what it holds |
//! | --- | --- |
//! | `table.rs` | all bugs: what is broken, when it shows, which invariant catches it, its texts |
//! | `broken_rules.rs` | the broken rules |
//! | `minimal_scenarios/` | for each bug the smallest scenario that shows it |

mod broken_rules;
mod minimal_scenarios;
mod table;

use raft_model::invariants::Invariant;
use raft_model::scenario::nemesis::FaultClass;
use raft_model::scenario::{Reads, Scenario, ScenarioError, Settings};

use crate::world::ClusterVariant;

pub use self::minimal_scenarios::MinimalScenario;
pub use self::table::{ZOO, bug_explanation, bug_mistake};

/// A mistake that an implementation of Raft may have.
#[derive(Clone, Copy, Debug)]
pub struct Bug {
    /// The bug's number in the zoo.
    pub id: u32,
    /// The mistake in a few words.
    pub name: &'static str,
    /// The invariants that may catch the bug. The most likely invariant comes first.
    pub expected: &'static [Invariant],
    /// The implementation that contains the bug.
    pub make: Implementation,
}

impl Bug {
    /// Returns true if there is a cluster that has the bug.
    pub fn is_made(&self) -> bool {
        matches!(self.make, Implementation::Broken(_))
    }
}

/// The implementation of a bug.
#[derive(Clone, Copy, Debug)]
pub enum Implementation {
    /// A cluster that has the bug.
    Broken(BrokenCluster),
    /// The reason why there is no implementation yet.
    Missing(&'static str),
}

/// A cluster with a bug, and the conditions under which the bug shows.
#[derive(Clone, Copy, Debug)]
pub struct BrokenCluster {
    /// The difference to an honest cluster.
    pub variant: fn() -> ClusterVariant,
    /// Applies the settings that the bug needs in order to show.
    pub tweak: fn(&mut Settings),
    /// The fault classes that expose the bug. Empty means all classes that Raft survives.
    pub classes: &'static [FaultClass],
    /// True if the bug needs few peers and many requests to show.
    pub crowded: bool,
}

impl Bug {
    /// The bug with this number.
    pub fn by_id(id: u32) -> Option<&'static Self> {
        ZOO.iter().find(|bug| bug.id == id)
    }

    /// Returns true if the bug shows only as a difference between two runs of one scenario.
    pub fn shows_twice(&self) -> bool {
        self.expected.contains(&Invariant::Determinism)
    }

    /// Returns the same scenario for an honest cluster. One bug, reads by lease under clock drift,
    /// is caused by a setting. For that bug, this also changes the setting.
    pub fn cured(&self, scenario: &Scenario) -> Scenario {
        let mut scenario = Scenario { bug: None, ..scenario.clone() };
        if self.id == LEASE_AND_DRIFT {
            scenario.settings.reads = Reads::Index;
        }
        scenario
    }
}

impl ClusterVariant {
    /// The cluster of a scenario: honest, unless the scenario names a bug.
    ///
    /// # Errors
    /// The scenario names a bug that the zoo does not have, or has not implemented.
    pub(crate) fn of(scenario: &Scenario) -> Result<Self, ScenarioError> {
        let Some(bug) = scenario.bug else { return Ok(Self::default()) };
        match Bug::by_id(bug).ok_or(ScenarioError::NoBug(bug))?.make {
            Implementation::Broken(broken) => Ok((broken.variant)()),
            Implementation::Missing(reason) => Err(ScenarioError::UnmadeBug { bug, reason }),
        }
    }
}

/// The id of the bug that reads by lease while clocks run at different rates.
const LEASE_AND_DRIFT: u32 = 13;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_catalogue_is_whole_and_every_bug_is_named_once() {
        let ids: Vec<_> = ZOO.iter().map(|bug| bug.id).collect();
        assert_eq!(ids, (1..).take(ZOO.len()).collect::<Vec<_>>());
        let mut names: Vec<_> = ZOO.iter().map(|bug| bug.name).collect();
        names.sort_unstable();
        assert!(names.windows(2).all(|pair| pair[0] != pair[1]));
        assert!(ZOO.iter().all(|bug| !bug.expected.is_empty()));
        let broken = ZOO.iter().filter(|bug| bug.is_made()).count();
        assert!(broken >= 55, "{broken}");
    }
}
