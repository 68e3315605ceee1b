//! The command `workload`: adds the page's clients to a scenario.

use raft_model::scenario::{COMMANDS_MAX, Command, Scenario, ScenarioError};
use raft_world::World;
use raft_world::timeline::Timeline;
use raft_world::timeline::workload::{WorkloadSettings, Workloads};
use serde_json::json;

use crate::args::WorkloadArgs;
use crate::files::{self, SelectedRun};
use crate::output::{Output, code, counted};
use crate::run::judged;

pub(crate) fn workload(args: &WorkloadArgs, out: &Output) -> Result<u8, String> {
    let SelectedRun { scenario, trial, moment_us } = files::selected_run(&args.which)?;
    let out = &out.with_moment(moment_us);
    let loaded = with_clients(&scenario, args.settings()).map_err(|error| error.to_string())?;
    let requests = loaded.commands.len().saturating_sub(scenario.commands.len()) as u64;
    let verdict = judged(&loaded, &trial, moment_us, out)?;
    out.say(&format!("the clients sent {}", counted(requests, "request")));
    let path = args.out.as_ref().map(|path| path.display().to_string());
    out.say_judged(&verdict, path.as_deref().unwrap_or_default());
    if let Some(path) = &args.out {
        files::write_run(path, &loaded, moment_us)?;
        out.say(&format!("written to {}", path.display()));
    }
    let mut told = out.verdict(&verdict);
    told["requests"] = json!(requests);
    out.tell(&told);
    Ok(code(&verdict))
}

/// Runs `scenario` with generated clients. Returns a copy of the scenario that also has the
/// clients' requests as commands.
fn with_clients(
    scenario: &Scenario,
    settings: WorkloadSettings,
) -> Result<Scenario, ScenarioError> {
    let mut timeline = Timeline::new(World::new(scenario)?);
    let mut workloads = Workloads::default();
    workloads.start(settings, timeline.world().now_us());
    // The judge checks the recovery only if the last command heals everything.
    let healing = scenario.commands.last().filter(|last| last.command == Command::HealAll);
    let end_us = healing.map_or(u64::MAX, |last| last.at_us);
    let room = COMMANDS_MAX.saturating_sub(scenario.commands.len()) as u64;
    // The world's time stops at a violation, so the loop must stop there, too.
    while let Some(next_us) = workloads.next_us().filter(|next_us| *next_us < end_us)
        && workloads.iter().all(|workload| workload.sent + settings.clients <= room)
        && timeline.world().violation().is_none()
    {
        timeline.run_until(next_us, || true);
        workloads.send_due_requests(&mut timeline, &str::to_owned);
    }
    Ok(timeline.scenario())
}
