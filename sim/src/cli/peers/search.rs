//! Runs directed scenarios and random seeds on all cores. Then shrinks and reports the failing
//! runs.

use std::ops::{ControlFlow, Range};
use std::time::Instant;

use raft_sim::foreign::{ChildError, Defect, Directed, Faults, Plan, Program, Run};
use raft_sim::internal::{coverage_of, features_of, has_store};
use serde_json::{Value, json};

use super::gaps::{Covered, is_wanted};
use super::report::{Report, printable_lines, say_lines};
use super::{Source, Subject};
use crate::args::PeersArgs;
use crate::output::{Colour, Output, Progress, counted};
use crate::{BROKEN, CLEAN, TOO_LITTLE, files, findings, lab, parallel};

const SEEDS: Range<u64> = 0..200;
/// The number of seeds for each directed scenario. One seed is not enough: the peers' random timers
/// may keep a run from reaching the scenario's target situation.
const DIRECTED_SEEDS: u64 = 3;

#[derive(Default)]
struct Results {
    failed: u64,
    virtual_us: u64,
    /// The first run of each kind of defect.
    failures: Vec<Run>,
    covered: Covered,
    error: Option<ChildError>,
}

pub(super) fn search(subject: &Subject, args: &PeersArgs, out: &Output) -> Result<u8, String> {
    files::prepare(Some(&args.out))?;
    let program = &subject.program;
    let results = run_all(program, args, out);
    if let Some(error) = results.error.as_ref().filter(|_| !program.is_interrupted()) {
        return Err(printable_lines(&error.to_string()));
    }
    let Results { failed, virtual_us, failures, covered, .. } = results;
    let runs = covered.runs;
    let is_cut_short = program.is_interrupted() || runs == 0;
    let end = if is_cut_short { ", interrupted" } else { "" };
    let seconds = virtual_us / 1_000_000;
    out.say(&format!("{}, {seconds} virtual s, {failed} failed{end}", counted(runs, "run")));
    let gaps = match (failed, is_cut_short) {
        (0, true) => vec!["the search was interrupted".to_owned()],
        (0, false) => covered.gaps(args),
        _ => Vec::new(),
    };
    if failed == 0 && gaps.is_empty() {
        out.say(&out.paint(Colour::Green, "no rule that can be judged is broken"));
    }
    let package = match &subject.source {
        Source::Lab(code) => code.package(),
        _ => "",
    };
    findings::say_coverage(&covered.coverage, package, out);
    let (missed, not_run) = (covered.not_reached(), covered.not_run(args));
    if failed == 0 {
        if !missed.is_empty() {
            out.say(&format!("your Raft never got into the situation of: {}", missed.join(", ")));
        }
        if !not_run.is_empty() {
            out.say(&format!("the time was too short for: {}", not_run.join(", ")));
        }
        lab::say_gaps(&gaps, out);
        out.say("other runs may still fail: --time searches longer");
    }
    let failures =
        failures.into_iter().map(|run| follow_up(run, program, &subject.source, args, out));
    let failures = failures.collect::<Result<Vec<_>, _>>()?;
    let (code, verdict) = match failed {
        0 if gaps.is_empty() => (CLEAN, "clean"),
        0 => (TOO_LITTLE, "none"),
        _ => (BROKEN, "broken"),
    };
    out.tell(&json!({
        "verdict": verdict,
        "runs": runs,
        "failed": failed,
        "virtual_seconds": seconds,
        "covered": findings::coverage_json(&covered.coverage, package),
        "not_reached": missed,
        "not_run": not_run,
        "gaps": gaps,
        "failures": failures,
    }));
    Ok(code)
}

/// The directed runs and the seeds that the options select.
fn selection(args: &PeersArgs, has_store: bool) -> (Vec<Plan>, Range<u64>) {
    // Each scenario runs once before any runs again, so that a short search meets all of them.
    let plans = |names: Vec<&str>| {
        let plans = |seed| names.iter().map(move |name| Plan::directed(name, seed));
        (0..DIRECTED_SEEDS).flat_map(plans).collect()
    };
    match (&args.seeds, &args.scenario) {
        (Some(seeds), _) => (Vec::new(), seeds.clone()),
        (None, Some(name)) => (plans(vec![name]), 0..0),
        (None, None) => (
            plans(
                Directed::TABLE
                    .iter()
                    .filter(|it| is_wanted(it, args, has_store))
                    .map(|directed| directed.name)
                    .collect(),
            ),
            if args.time.is_some() { 0..u64::MAX } else { SEEDS },
        ),
    }
}

fn run_all(program: &Program, args: &PeersArgs, out: &Output) -> Results {
    let (directed, seeds) = selection(args, has_store(program));
    let count = (seeds.end - seeds.start).saturating_add(directed.len() as u64);
    let mut progress = match args.time {
        Some(time) => Progress::new(out, "seconds of search", time.as_secs()),
        None => Progress::new(out, "runs", count),
    };
    // By default every fourth run has no snapshots, whose short logs hide some mistakes.
    let snapshots = |seed| !args.no_snapshots && (args.snapshots || seed % 4 != 3);
    let random = seeds.map(|seed| Plan { snapshots: snapshots(seed), ..Plan::random(seed) });
    let (mut results, start) = (Results::default(), Instant::now());
    let deadline = args.time.and_then(|time| start.checked_add(time));
    let run = |plan| Run::new(program, &plan);
    parallel::in_order(directed.into_iter().chain(random), args.jobs, deadline, run, |run| {
        results.error = run.and_then(|run| results.add(run)).err();
        progress.at(if args.time.is_some() {
            start.elapsed().as_secs()
        } else {
            results.covered.runs
        });
        let is_enough = results.failures.last().is_some_and(|run| !args.keep_going || is_slow(run));
        match is_enough || results.error.is_some() {
            true => ControlFlow::Break(()),
            false => ControlFlow::Continue(()),
        }
    });
    progress.clear();
    results
}

impl Results {
    /// Adds a run to the results. Returns the run's error if the program has not even answered
    /// `hello` and no earlier run has failed.
    fn add(&mut self, run: Run) -> Result<(), ChildError> {
        self.covered.features = features_of(&run).into();
        if let Faults::Directed { name, .. } = &run.stored.plan.faults {
            // Without the features that it needs, a scenario only lets a healthy cluster run.
            if Directed::named(name).is_ok_and(|it| self.covered.can_run(&it)) {
                *self.covered.reached.entry(name.clone()).or_default() |= run.is_complete;
            }
        }
        self.covered.runs += 1;
        self.virtual_us += run.recording.end_us();
        self.covered.coverage.add(coverage_of(&run.recording));
        match &run.defect {
            None => {}
            Some(Defect::Child(error)) if !run.has_begun && self.failures.is_empty() => {
                return Err(error.clone());
            }
            Some(defect) => {
                self.failed += 1;
                if !self.failures.iter().flat_map(|run| &run.defect).any(|it| it.is_like(defect)) {
                    self.failures.push(run);
                }
            }
        }
        Ok(())
    }
}

fn is_slow(run: &Run) -> bool {
    run.defect.as_ref().is_some_and(Defect::is_slow)
}

/// Shrinks a failing run, writes its files, and checks whether the failure is reproducible.
pub(super) fn follow_up(
    run: Run,
    program: &Program,
    source: &Source,
    args: &PeersArgs,
    out: &Output,
) -> Result<Value, String> {
    let (name, before) = (run.stored.plan.to_string(), size(&run));
    let mut progress = Progress::new(out, "tries to make it smaller", args.tries as u64);
    let mut run =
        run.shrink(program, args.tries, |left| progress.step(&format!(", {left} commands")));
    progress.clear();
    let about = match &run.stored.plan.faults {
        Faults::Directed { name, .. } => Directed::named(name).map_or("", |it| it.about).into(),
        Faults::Timed(_) if size(&run) == before => before,
        Faults::Timed(_) => format!("{before}, made smaller to {}", size(&run)),
    };
    let report = Report::write(&mut run, source, &name, args)?;
    out.say(&format!("\n{name}: {about}"));
    let mut json = report.say(out);
    let again = if is_slow(&run) { None } else { Run::new(program, &run.stored.plan).ok() };
    let difference = again.map(|again| run.stored.first_difference(&again.stored));
    if let Some(Some(lines)) = &difference {
        let text = "Your Raft answers the same run differently, so --repeat may miss the failure. \
                    The recording is still true, and --replay gives it again.";
        say_lines(out, Colour::Yellow, &format!("{text}\n{lines}"));
    }
    json["repeats"] = difference.map(|lines| lines.is_none()).into();
    Ok(json)
}

fn size(run: &Run) -> String {
    let peers = counted(run.recording.header().peers.len() as u64, "peer");
    format!("{peers} and {}", counted(run.recording.events().len() as u64, "event"))
}
