//! Prepares a scenario, a link or a trace, so that the page opens it at its first broken invariant.

use raft_checker::verdict::Colour;
use raft_model::scenario::{Moment, Scenario};
use raft_world::World;
use raft_world::bugs::Bug;
use raft_world::sharing::SharedRun;
use raft_world::sharing::trace::{TraceError, Verifier};

use crate::output::Output;

/// The file for the page. `text` is JSON or a link. A moment or a lesson in it stays as its author
/// chose it.
pub(super) fn of_scenario(text: &str, out: &Output) -> Result<String, String> {
    let mut run = SharedRun::from_text(text).map_err(|error| error.to_string())?;
    if run.moment.is_none() && run.scene.is_none() {
        run.moment = first_violation(&run.scenario, out)?;
    }
    file(&run)
}

/// The file for the page. The trace is verified first. It opens at its end if nothing is broken.
pub(super) fn of_trace(text: &str, out: &Output) -> Result<String, String> {
    let mut lines = text.trim().lines();
    let header = lines.next().unwrap_or_default();
    let mut verifier = Verifier::new(header).map_err(|error| error.to_string())?;
    let verified = out.waiting("verifying", || lines.try_for_each(|line| verifier.line(line)));
    let mut run = SharedRun::of(verifier.world());
    let broken_us = verifier.world().violations().first().map(|violation| violation.at_us);
    match verified.and_then(|()| verifier.finish()) {
        Ok(_) => {}
        // Show the run up to where the other version went another way.
        Err(error @ TraceError::OtherRun { .. }) => {
            out.say(&out.paint(Colour::Yellow, &error.to_string().replace(char::is_control, " ")));
        }
        Err(error) => return Err(error.to_string()),
    }
    if let Some(at_us) = broken_us {
        run.moment = Some(moment_of_violation(&run.scenario, at_us)?);
    }
    file(&run)
}

/// Judges a scenario as `raft-sim run` does.
fn first_violation(scenario: &Scenario, out: &Output) -> Result<Option<Moment>, String> {
    let variant = scenario.bug.and_then(Bug::by_id).and_then(Bug::trial).map(|it| it.variant);
    let verdict = out.judge(scenario, variant.unwrap_or_default());
    let Some(violation) = verdict.map_err(|error| error.to_string())?.violation else {
        return Ok(None);
    };
    out.say(&out.violation(&violation));
    moment_of_violation(scenario, violation.at_us).map(Some)
}

/// The moment after the event that breaks an invariant. Some invariants only the judge checks, so
/// the search ends at `at_us`.
fn moment_of_violation(scenario: &Scenario, at_us: u64) -> Result<Moment, String> {
    let mut world = World::new(scenario).map_err(|error| error.to_string())?;
    let latest = Moment { events: u64::MAX, at_us };
    while world.violations().is_empty() && world.approach(latest) {}
    Ok(world.moment())
}

fn file(run: &SharedRun) -> Result<String, String> {
    run.to_file()
        .map_err(|error| format!("{error}; use `raft-sim shrink` to minimise a failing run"))
}
