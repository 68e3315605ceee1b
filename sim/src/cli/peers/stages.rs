//! Runs the checks of the page's editor on a Raft in JavaScript or a program, from the first stage on.

use std::ops::ControlFlow;

use raft_checker::driver::process::Program;
use raft_checker::driver::stages::{Outcome, StageCheck, Tally};
use raft_checker::driver::{ChildError, Directed, Feature, Run};
use raft_checker::verdict::{Colour, Failure, Gap, Verdict};
use raft_recording::Coverage;
use serde_json::json;

use super::report::{Report, follow_up, printable_lines, say_slips};
use super::script::ScriptFile;
use super::{Source, Subject};
use crate::args::PeersArgs;
use crate::output::{Output, Progress, counted, joined, verdict_json};
use crate::parallel;

/// The later stages build a store.
pub(super) const LAST_OF_RAFT: u8 = 8;

/// Returns false without a stage, or if an option asks for the search that other Rafts get.
pub(super) fn are_wanted(args: &PeersArgs) -> bool {
    let chooses_runs = args.seeds.is_some() || args.scenario.is_some() || args.time.is_some();
    args.stage.is_some() && !(chooses_runs || args.snapshots || args.no_snapshots)
}

/// The last stage that a script has the classes for. A scenario without clients runs no store.
pub(super) fn last_of(script: &ScriptFile, args: &PeersArgs) -> u8 {
    let scenario = args.scenario.as_deref().and_then(|name| Directed::named(name).ok());
    if scenario.is_some_and(|it| !it.needs().contains(&Feature::Store)) {
        return LAST_OF_RAFT;
    }
    let mut program = script.program(None, false);
    program.timeout = args.timeout;
    // If the script cannot even say hello, its first run shows why.
    program.announced_stage().and_then(|stage| stage.try_into().ok()).unwrap_or(LAST_OF_RAFT)
}

/// The program of `--exec`.
pub(super) fn executed(args: &PeersArgs, stage: Option<u8>) -> Program {
    let program = Program::shell(args.exec.as_deref().unwrap_or_default());
    stage.into_iter().fold(program, Program::at_stage)
}

fn program_for(subject: &Subject, check: StageCheck, sources: bool) -> Program {
    let other = || subject.limited(executed(&subject.args, Some(check.stage)));
    subject.script_at(Some(check.stage), sources).unwrap_or_else(other)
}

pub(super) fn check(subject: &Subject, out: &Output) -> Result<u8, String> {
    let (args, mut rows, mut failures, mut gaps) =
        (&subject.args, Vec::new(), Vec::new(), Vec::new());
    let (mut failure, mut coverage, mut last_stage) = (None, Coverage::default(), 1);
    let mut ruled_out = Vec::new();
    for check in (1..=args.stage.unwrap_or(0)).flat_map(StageCheck::of_stage) {
        let (mut run, runs) = match decide(check, subject, out) {
            Err(_) if subject.program.is_interrupted() => {
                return Ok(out.give_up("interrupted".into()));
            }
            decided => decided.map_err(|error| printable_lines(&error.to_string()))?,
        };
        subject.annotate(&mut run);
        coverage.add(run.recording.coverage());
        last_stage = check.stage;
        let outcome = Outcome::of(&run);
        let (colour, word) = match outcome {
            Outcome::Passed => (Colour::Green, "passed"),
            Outcome::RuledOut => (Colour::Green, "ruled out"),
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
            Outcome::RuledOut => {
                ruled_out.push(name);
                continue;
            }
            Outcome::NotReached { awaited } => {
                out.say(&format!("\n{name}: {}", check.about()));
                out.say(&out.paint(Colour::Yellow, &awaited.en));
                say_slips(&run, &subject.source, out);
                let file = run.stored.plan.to_string();
                Report::write(&run, None, &subject.source, &file, args, out).say_files(out);
                gaps.push(Gap::Other(format!("your Raft never reached the case tested by {name}")));
            }
            Outcome::Failed | Outcome::Mistake(_) => {
                out.say("");
                let program = program_for(subject, check, true);
                failures.push(follow_up(&run, None, None, &program, subject, out).json);
                failure.get_or_insert(Failure::of(&run.recording).unwrap_or(Failure::Other));
            }
        }
        if !args.keep_going {
            out.say("\nstopping here; use --keep-going to run any remaining checks");
            break;
        }
        out.say("");
    }
    let verdict = Verdict::of_runs(failure, &coverage, gaps);
    out.say_verdict(&verdict, &format!(" in the checks up to stage {last_stage}"));
    if matches!(verdict, Verdict::Pass(_)) {
        if !ruled_out.is_empty() {
            out.say(&format!(
                "your Raft never reached the case tested by {}",
                ruled_out.join(", ")
            ));
        }
        out.say("other runs may still fail: from stage 6 onwards, use --time to search longer");
    }
    out.tell(&joined(verdict_json(&verdict), json!({ "checks": rows, "failures": failures })));
    Ok(verdict.exit_code())
}

/// Returns the run that decides a check, and the number of its runs.
fn decide(check: StageCheck, subject: &Subject, out: &Output) -> Result<(Run, u64), ChildError> {
    let (program, args) = (&program_for(subject, check, false), &subject.args);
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
    let run = result.and(tally.deciding().ok_or(ChildError::Interrupted))?;
    if Outcome::of(&run).passes() || !matches!(subject.source, Source::Script(_)) {
        return Ok((run, runs));
    }
    let program = program_for(subject, check, true);
    Ok((run.with_sources(|plan| Run::new(&program, plan))?, runs))
}
