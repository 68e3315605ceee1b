//! The commands for one scenario: run, replay, shrink, report.

use std::collections::VecDeque;

use raft_model::scenario::{Scenario, ScenarioError};
use raft_world::Happening;
use raft_world::bugs::Bug;
use raft_world::judge::{RunConfig, Verdict, is_late_moment, shrink_to_moment, watch_to_moment};
use raft_world::sharing::report;
use serde_json::json;

use crate::DONE;
use crate::args::{ReplayArgs, ReportArgs, RunArgs, ShrinkArgs};
use crate::files::{self, SelectedRun};
use crate::output::{Output, Progress, code, counted, print, violation_json};

/// Runs a scenario, at least until `moment_us`. Runs it twice if its bug shows only in the
/// difference between two runs.
pub(crate) fn judged(
    scenario: &Scenario,
    trial: &RunConfig,
    moment_us: Option<u64>,
    out: &Output,
) -> Result<Verdict, String> {
    let refuse = |error: ScenarioError| error.to_string();
    if let Some(moment_us) = moment_us.filter(|at_us| is_late_moment(scenario, *at_us)) {
        let run = || watch_to_moment(scenario, trial.variant, moment_us, false, None);
        return out.waiting("running", run).map_err(refuse);
    }
    let verdict = out.judge(scenario, trial.variant).map_err(refuse)?;
    let twice = scenario.bug.and_then(Bug::by_id).is_some_and(Bug::shows_twice);
    if twice { trial.again(verdict).map_err(refuse) } else { Ok(verdict) }
}

pub(crate) fn run(args: &RunArgs, out: &Output) -> Result<u8, String> {
    let SelectedRun { scenario, trial, moment_us } = files::selected_run(&args.which)?;
    let out = &out.with_moment(moment_us);
    let verdict = judged(&scenario, &trial, moment_us, out)?;
    out.say_judged(&verdict, &args.which.words());
    if let Some(path) = &args.out {
        files::write_run(path, &scenario, moment_us)?;
        out.say(&format!("written to {}", path.display()));
    }
    out.tell(&out.verdict(&verdict));
    Ok(code(&verdict))
}

pub(crate) fn replay(args: &ReplayArgs, out: &Output) -> Result<u8, String> {
    let SelectedRun { scenario, trial, moment_us } = files::selected_run(&args.which)?;
    let out = &out.with_moment(moment_us);
    let (inside, keep) = (args.inside, args.last);
    let mut last = VecDeque::new();
    let mut listener = |happening: &Happening| {
        if happening.what.is_detail() && !inside {
            return;
        }
        let line = told(happening, out);
        if keep == 0 {
            return print(&line);
        }
        if last.len() == keep {
            last.pop_front();
        }
        last.push_back(line);
    };
    let until_us = moment_us.unwrap_or(0);
    let mut run =
        || watch_to_moment(&scenario, trial.variant, until_us, inside, Some(&mut listener));
    let verdict = if keep == 0 { run() } else { out.waiting("running", run) };
    let verdict = verdict.map_err(|error| error.to_string())?;
    last.iter().for_each(|line| print(line));
    out.say_judged(&verdict, &args.which.words());
    out.tell(&out.verdict(&verdict));
    if let Some(expected) = args.digest.filter(|digest| *digest != verdict.digest) {
        let found = verdict.digest;
        return Err(format!("digest mismatch: expected {expected:016x}, found {found:016x}"));
    }
    Ok(code(&verdict))
}

pub(crate) fn report(args: &ReportArgs, out: &Output) -> Result<u8, String> {
    let SelectedRun { scenario, trial, moment_us } = files::selected_run(&args.which)?;
    let verdict = judged(&scenario, &trial, moment_us, out)?;
    let shared = files::shared(&scenario, moment_us);
    let world = || shared.play().map_err(|error| error.to_string());
    let violation = verdict.violation.as_ref();
    let (kind, text) = match (args.rust, moment_us) {
        (true, None) => ("rust", report::rust_test_of_verdict(&verdict)),
        (true, Some(_)) => ("rust", report::rust_test(&shared, &world()?)),
        (false, _) => ("markdown", report::markdown(&shared, &world()?, violation, out.page())),
    };
    out.say(text.trim_end());
    out.tell(&json!({ kind: text }));
    Ok(DONE)
}

fn told(happening: &Happening, out: &Output) -> String {
    let Happening { number, at_us, what, .. } = happening;
    if out.json {
        let value = json!({
            "number": number,
            "at_us": at_us,
            "peer": what.peer(),
            "text": what.to_string(),
        });
        return value.to_string();
    }
    format!("{:>7}.{:06} {what}", at_us / 1_000_000, at_us % 1_000_000)
}

pub(crate) fn shrink(args: &ShrinkArgs, out: &Output) -> Result<u8, String> {
    let SelectedRun { scenario, trial, moment_us } = files::selected_run(&args.which)?;
    let verdict = judged(&scenario, &trial, moment_us, out)?;
    let Some(violation) = &verdict.violation else {
        return Err("no violation found: there is nothing to shrink".into());
    };
    let mut progress = Progress::new(out, "runs", args.tries as u64);
    let (until_us, tried) = (moment_us.unwrap_or(0), || progress.step(""));
    let shrunk = shrink_to_moment(&trial, &scenario, until_us, violation, args.tries, tried);
    progress.clear();
    let moment_us = moment_us.filter(|at_us| is_late_moment(&shrunk.scenario, *at_us));
    let out = &out.with_moment(moment_us);
    let small = judged(&shrunk.scenario, &trial, moment_us, out)?;
    if let Some(path) = &args.out {
        files::write_run(path, &shrunk.scenario, moment_us)?;
    }
    let (before, after) = (scenario.commands.len(), shrunk.scenario.commands.len());
    let runs = counted(shrunk.tries as u64, "run");
    let unfinished = if shrunk.finished { "" } else { " (stopped early)" };
    out.say_judged(&small, "");
    out.say(&format!(
        "reduced {} to {after} in {runs}{unfinished}",
        counted(before as u64, "command")
    ));
    match &args.out {
        Some(path) => out.say(&format!("written to {}", path.display())),
        None => out.say(&files::json_of_run(&shrunk.scenario, moment_us)),
    }
    out.tell(&json!({
        "violations": 1,
        "violation": small.violation.as_ref().map(violation_json),
        "digest": format!("{:016x}", small.digest),
        "commands_before": before,
        "commands": after,
        "tries": shrunk.tries,
        "finished": shrunk.finished,
        "scenario": shrunk.scenario,
        "moment": moment_us.map(|at_us| json!({ "at_us": at_us })),
        "link": out.link(&shrunk.scenario),
    }));
    Ok(code(&verdict))
}
