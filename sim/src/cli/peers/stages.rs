//! Runs the checks of the page's editor on a Raft in JavaScript, from the first stage on.

use std::ops::ControlFlow;

use raft_sim::foreign::{ChildError, Program, Run};
use raft_sim::internal::stages::{Outcome, STAGES, StageCheck, Tally};
use serde_json::json;

use super::Subject;
use super::report::{Report, printable_lines};
use super::script::ScriptFile;
use super::search::follow_up;
use crate::args::PeersArgs;
use crate::output::{Colour, Output, Progress, counted};
use crate::{BROKEN, CLEAN, TOO_LITTLE, lab, parallel};

/// Returns false if an option asks for the search that other Rafts get.
pub(super) fn are_wanted(args: &PeersArgs) -> bool {
    let chooses_runs = args.seeds.is_some() || args.scenario.is_some() || args.time.is_some();
    !(chooses_runs || args.snapshots || args.no_snapshots)
}

/// The stage that the user has reached.
pub(super) fn reached(args: &PeersArgs) -> u8 {
    args.stage.or(STAGES.len().try_into().ok()).unwrap_or_default()
}

pub(super) fn check(
    script: &ScriptFile,
    subject: &Subject,
    args: &PeersArgs,
    out: &Output,
) -> Result<u8, String> {
    let (mut rows, mut failures, mut code) = (Vec::new(), Vec::new(), CLEAN);
    for check in (1..=reached(args)).flat_map(StageCheck::of_stage) {
        let mut program = script.program(check.stage);
        (program.timeout, program.interrupted) =
            (args.timeout, subject.program.interrupted.clone());
        let (run, runs) = match decide(check, &program, args, out) {
            Err(_) if program.is_interrupted() => return Ok(lab::give_up("interrupted", out)),
            decided => decided.map_err(|error| printable_lines(&error.to_string()))?,
        };
        let outcome = Outcome::of(&run);
        let (colour, word) = match outcome {
            Outcome::Passed => (Colour::Green, "passed"),
            Outcome::Failed => (Colour::Red, "failed"),
            Outcome::NotReached { .. } => (Colour::Yellow, "not reached"),
            Outcome::Mistake(_) => (Colour::Yellow, "stopped"),
        };
        let StageCheck { name, stage } = check;
        let (mark, count) = (out.paint(colour, &format!("{word:<11}")), counted(runs, "run"));
        out.say(&format!("stage {stage}  {mark}  {name}, {count}"));
        rows.push(json!({ "stage": stage, "check": name, "runs": runs, "outcome": outcome }));
        match outcome {
            Outcome::Passed => continue,
            Outcome::NotReached { awaited } => {
                out.say(&format!("\n{name}: {}", check.about()));
                out.say(&out.paint(Colour::Yellow, &awaited.en));
                let (name, mut run) = (run.stored.plan.to_string(), run);
                Report::write(&mut run, &subject.source, &name, args)?.say_files(out);
                code = if code == CLEAN { TOO_LITTLE } else { code };
            }
            Outcome::Failed | Outcome::Mistake(_) => {
                failures.push(follow_up(run, &program, &subject.source, args, out)?);
                code = BROKEN;
            }
        }
        if !args.keep_going {
            break;
        }
        out.say("");
    }
    let verdict = match code {
        CLEAN => "clean",
        BROKEN => "broken",
        _ => "none",
    };
    if code == CLEAN {
        out.say(
            &out.paint(
                Colour::Green,
                &format!("all checks up to stage {} are passed", reached(args)),
            ),
        );
        out.say("other runs may still fail: from stage 6 on, --time searches longer");
    }
    out.tell(&json!({ "verdict": verdict, "checks": rows, "failures": failures }));
    Ok(code)
}

/// Returns the run that decides a check, and the number of its runs.
fn decide(
    check: StageCheck,
    program: &Program,
    args: &PeersArgs,
    out: &Output,
) -> Result<(Run, u64), ChildError> {
    let (mut tally, mut result) = (Tally::new(check.runs()), Ok(()));
    let mut progress = Progress::new(out, "runs", check.runs());
    let run = |plan| Run::new(program, &plan);
    parallel::in_order(check.plans(), args.jobs, None, run, |run| {
        progress.at(tally.done().min(check.runs()));
        run.map(|run| tally.add(run)).unwrap_or_else(|error| {
            result = Err(error);
            ControlFlow::Break(())
        })
    });
    progress.clear();
    let runs = tally.done();
    result.and(tally.deciding().map(|run| (run, runs)).ok_or(ChildError::Interrupted))
}
