//! Judges a shared run up to its moment, if that lies behind the usual end of its scenario.
//!
//! The page runs for as long as its user likes, so an invariant may break there long after the last
//! command. The link to such a run has the time only in its moment.

use raft_model::invariants::Violation;
use raft_model::scenario::{EVENTS_MAX, Moment, Scenario, ScenarioError, Shrunk};

use super::listener::ListenedRun;
use super::{
    RunConfig, StopCondition, Verdict, end_of_scenario_us, judge_with_named_bug, new_world,
    run_and_check,
};
use crate::world::{ClusterVariant, Happening};

/// Returns true if a run must go on until `moment_us`: its usual end is earlier, and no invariant
/// is broken by then.
pub fn is_late_moment(scenario: &Scenario, moment_us: u64) -> bool {
    moment_us > end_of_scenario_us(scenario)
        && judge_with_named_bug(scenario).is_ok_and(|usual| usual.violation.is_none())
}

/// The moment after all events up to this time.
pub fn moment_after(at_us: u64) -> Moment {
    Moment { events: EVENTS_MAX, at_us }
}

/// As [`watch`](super::watch), but the judge leaves the run alone at least until `moment_us`.
///
/// # Errors
/// A scenario that cannot be run.
pub fn watch_to_moment(
    scenario: &Scenario,
    variant: ClusterVariant,
    moment_us: u64,
    inside: bool,
    listener: Option<&mut dyn FnMut(&Happening)>,
) -> Result<Verdict, ScenarioError> {
    let mut world = new_world(scenario, variant)?;
    if inside {
        world.listen();
    }
    let until = StopCondition { moment_us, ..StopCondition::default() };
    Ok(run_and_check(world, scenario.clone(), ListenedRun::new(listener), &until))
}

/// As [`RunConfig::shrink`], but each run goes on at least until `moment_us`.
pub fn shrink_to_moment(
    config: &RunConfig,
    scenario: &Scenario,
    moment_us: u64,
    violation: &Violation,
    tries: usize,
    mut tried: impl FnMut(),
) -> Shrunk {
    config.shrink_in_steps(scenario, moment_us, violation, tries, |_| tried())
}
