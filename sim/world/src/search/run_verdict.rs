//! The verdict on one run, as a value that can be sent to another thread or page.

use raft_model::invariants::Violation;
use raft_model::scenario::{Command, DiskFault, Moment, Scenario, ScenarioError, TimedCommand};
use serde::{Deserialize, Serialize};

use crate::bugs::Bug;
use crate::judge::{Verdict, judge_with_named_bug};
use crate::world::World;

/// The verdict on one run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RunVerdict {
    /// The violation, if an invariant is broken.
    pub finding: Option<Violation>,
    /// The run that leads to the violation.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub played: Option<Box<PlayedRun>>,
    /// Virtual length of the run.
    pub virtual_ms: u64,
    /// Number of events.
    pub events: u64,
    /// True if the scenario ends with a heal, so that liveness was checked.
    pub healed: bool,
    /// True if the clients had sessions, so that linearizability (I16) was checked.
    pub ordered: bool,
    /// True if the scenario was run twice, so that determinism (I20) was checked.
    pub twice: bool,
}

/// A failed run as the judge has played it, so that a user can watch it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PlayedRun {
    /// The judged scenario, followed by the judge's own crashes, cuts and requests.
    pub scenario: Scenario,
    /// How many of the commands are those of the judged scenario.
    pub given_commands: usize,
    /// The last event before the violation was found.
    pub moment: Moment,
    /// False if a replay of the judged scenario stops there by itself.
    pub needs_judge: bool,
}

impl PlayedRun {
    fn of(verdict: &Verdict) -> Option<Self> {
        let at_us = verdict.violation.as_ref()?.at_us;
        let mut scenario = verdict.scenario.clone();
        let given_commands = scenario.commands.len();
        scenario.commands.extend_from_slice(&verdict.added_commands);
        // The judge's copies and its silent stop of the regular client count events differently.
        let mut world = World::new(&scenario).ok()?;
        world.compare_answers_if_buggy();
        world.remember_nothing();
        while world.next_event_us().is_some_and(|next_us| next_us <= at_us) && world.step() {}
        let needs_judge = world.violation().is_none() || !verdict.added_commands.is_empty();
        Some(Self { scenario, given_commands, moment: world.moment(), needs_judge })
    }
}

/// Runs a scenario to its end with the bug that it names, and checks all invariants.
///
/// # Errors
/// A scenario that cannot be run.
pub fn judge_run(scenario: &Scenario) -> Result<RunVerdict, ScenarioError> {
    let bug = scenario.bug.and_then(Bug::by_id);
    let verdict = judge_with_named_bug(scenario)?;
    Ok(RunVerdict {
        played: PlayedRun::of(&verdict).map(Box::new),
        finding: verdict.violation,
        virtual_ms: verdict.virtual_us / 1_000,
        events: verdict.events,
        healed: scenario.commands.last().is_some_and(|last| last.command == Command::HealAll),
        ordered: scenario.settings.sessions,
        twice: bug.is_some_and(Bug::shows_twice),
    })
}

/// Returns true if a disk has lost durable data before `scenario` starts, or if a command makes it
/// lose some. Raft promises nothing after that.
pub fn loses_durable_data<'a>(
    scenario: &Scenario,
    mut commands: impl Iterator<Item = &'a TimedCommand>,
) -> bool {
    let mut damage = scenario.start.iter().flat_map(|start| &start.disks).map(|disk| &disk.damage);
    damage.any(|it| it.untrusted || it.inconsistent || !it.corrupt.is_empty())
        || commands.any(|timed| match timed.command {
            Command::Disk { fault, .. } => {
                !fault.is_survivable() || matches!(fault, DiskFault::Corrupt { .. })
            }
            _ => false,
        })
}

/// Adds a heal at `now_us`, so that the judge can check that the cluster recovers. Does nothing if
/// the scenario has later commands or already ends with a heal. Also does nothing if the scenario
/// loses durable data, because the cluster may then be unable to recover.
pub fn with_final_heal(mut scenario: Scenario, now_us: u64) -> Scenario {
    let last = scenario.commands.last();
    let healed = last.is_some_and(|last| last.command == Command::HealAll);
    let over = last.is_none_or(|last| last.at_us <= now_us);
    if over && !healed && !loses_durable_data(&scenario, scenario.commands.iter()) {
        scenario.commands.push(TimedCommand { at_us: now_us, command: Command::HealAll });
    }
    scenario
}

#[cfg(test)]
mod tests {
    use raft_model::invariants::evidence::Evidence;

    use super::*;
    use crate::bugs::MinimalScenario;

    #[test]
    fn a_run_is_healed_before_it_is_judged_unless_a_disk_was_lost() {
        let crash = TimedCommand { at_us: 5, command: Command::Crash { peer: 1 } };
        let wipe = Command::Disk { peer: 1, fault: DiskFault::Wipe };
        let mut scenario = Scenario { commands: vec![crash], ..Scenario::new(1) };
        let verdict = judge_run(&with_final_heal(scenario.clone(), 3_000_000)).unwrap();
        assert!(verdict.healed && verdict.finding.is_none() && verdict.virtual_ms > 3_000);
        scenario.commands.push(TimedCommand { at_us: 10, command: wipe });
        assert!(loses_durable_data(&scenario, scenario.commands.iter()));
        assert!(!judge_run(&with_final_heal(scenario, 3_000_000)).unwrap().healed);
    }

    #[test]
    fn the_played_run_has_the_judges_faults_and_stops_the_regular_client() {
        let mut scenario = MinimalScenario::of(50).unwrap().scenario();
        scenario.settings.write_every_us = 700_000;
        let RunVerdict { finding, played, .. } = judge_run(&scenario).unwrap();
        let (finding, played) = (finding.unwrap(), played.unwrap());
        let Evidence::LeadsAfterReturn { leader, term } = finding.evidence[1] else {
            panic!("{finding}")
        };
        let mut world = World::new(&played.scenario).unwrap();
        world.reach(played.moment);
        assert_eq!((world.leader(), world.term(leader.0)), (Some(leader.0), Some(term)));
        assert_eq!(world.writes_every_us(), 0);
        assert_eq!(played.scenario.commands[..played.given_commands], scenario.commands);
    }

    #[test]
    fn a_finding_comes_through_json_as_it_was() {
        let minimal = MinimalScenario::of(1).unwrap();
        let finding = judge_run(&minimal.scenario()).unwrap().finding.unwrap();
        let text = serde_json::to_string(&finding).unwrap();
        assert_eq!(serde_json::from_str::<Violation>(&text).unwrap(), finding);
        assert_eq!(finding.invariant, minimal.invariant);
    }
}
