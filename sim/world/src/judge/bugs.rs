//! Runs clusters that have a bug of the zoo.

use std::panic::catch_unwind;

use raft_model::invariants::Invariant;
use raft_model::scenario::nemesis::NemesisSettings;
use raft_model::scenario::{Scenario, ScenarioError};

use super::{RunConfig, Verdict, judge};
use crate::bugs::{Bug, Implementation, MinimalScenario};
use crate::world::ClusterVariant;

impl Bug {
    /// The configuration that shows this bug; none if the bug is not implemented yet.
    pub fn trial(&self) -> Option<RunConfig> {
        let Implementation::Broken(broken) = self.make else { return None };
        let mut nemesis = NemesisSettings::default();
        if !broken.classes.is_empty() {
            nemesis.classes = broken.classes.to_vec();
        }
        if broken.crowded {
            (nemesis.peers, nemesis.requests_per_second) = (Some(3), Some(60));
        }
        let variant = (broken.variant)();
        Some(RunConfig { nemesis, variant, tweak: broken.tweak, bug: Some(self.id) })
    }

    /// Runs a scenario with this bug. If the bug makes runs differ, the scenario runs twice. If the
    /// bug is not implemented yet, the cluster is honest.
    ///
    /// # Errors
    /// A scenario that cannot be run.
    pub fn play(&self, scenario: &Scenario) -> Result<Verdict, ScenarioError> {
        let Some(trial) = self.trial() else { return judge(scenario, ClusterVariant::default()) };
        let verdict = judge(scenario, trial.variant)?;
        if self.shows_twice() { trial.again(verdict) } else { Ok(verdict) }
    }

    /// Returns true if an honest cluster breaks no invariant in a scenario that shows this bug.
    pub fn is_survived(&self, scenario: &Scenario) -> bool {
        let verdict = judge(&self.cured(scenario), ClusterVariant::default());
        verdict.is_ok_and(|verdict| verdict.violation.is_none())
    }
}

impl MinimalScenario {
    /// Runs the scenario with its bug, and returns the invariant that is broken. Returns none also
    /// if an assertion of the core stops the run first.
    pub fn caught(&self) -> Option<Invariant> {
        let bug = Bug::by_id(self.bug)?;
        let verdict = catch_unwind(|| bug.play(&self.scenario())).ok()?.ok()?;
        verdict.violation.map(|violation| violation.invariant)
    }
}

/// Runs a scenario with the bug that it names, or with an honest cluster if it names none.
///
/// # Errors
/// A scenario that cannot be run.
pub fn judge_with_named_bug(scenario: &Scenario) -> Result<Verdict, ScenarioError> {
    let variant = ClusterVariant::of(scenario)?;
    match scenario.bug.and_then(Bug::by_id) {
        Some(bug) => bug.play(scenario),
        None => judge(scenario, variant),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bugs::ZOO;
    use crate::world::World;

    fn validate_trials(seeds: u64) {
        for trial in ZOO.iter().filter_map(Bug::trial) {
            for seed in 0..seeds {
                assert_eq!(World::validate_scenario(&trial.scenario(seed)), Ok(()));
            }
        }
    }

    #[test]
    #[ignore = "slow: cargo xtask test slow"]
    fn every_trial_of_a_bug_can_be_run() {
        validate_trials(5);
    }

    #[test]
    fn every_trial_of_a_bug_can_be_run_with_one_seed() {
        validate_trials(1);
    }
}
