//! Runs directed scenarios and random seeds on all cores. Then shrinks and reports the failing
//! runs.

use std::collections::BTreeMap;
use std::ops::{ControlFlow, Range};
use std::time::Instant;

use raft_sim::foreign::{ChildError, Defect, Directed, Faults, Plan, Program, Run};
use serde_json::{Value, json};

use super::report::{Report, printable_lines, say_lines};
use crate::args::PeersArgs;
use crate::output::{Colour, Output, Progress, counted};
use crate::{BROKEN, CLEAN, TOO_LITTLE, files, findings, parallel};

const SEEDS: Range<u64> = 0..200;
/// The number of seeds for each directed scenario. One seed is not enough: the peers' random timers
/// may keep a run from reaching the scenario's target situation.
const DIRECTED_SEEDS: u64 = 3;

#[derive(Default)]
struct Results {
    runs: u64,
    failed: u64,
    virtual_us: u64,
    /// The first run of each kind of defect.
    failures: Vec<Run>,
    /// A run that passed. It shows which rules can be judged.
    passed: Option<Run>,
    /// For each directed scenario: true if a run has reached the scenario's target situation.
    reached: BTreeMap<String, bool>,
    error: Option<ChildError>,
}

pub(super) fn search(program: &Program, args: &PeersArgs, out: &Output) -> Result<u8, String> {
    files::prepare(Some(&args.out))?;
    let results = run_all(program, args, out);
    if let Some(error) = results.error.as_ref().filter(|_| !program.is_interrupted()) {
        return Err(printable_lines(&error.to_string()));
    }
    let Results { runs, failed, virtual_us, failures, passed, reached, .. } = results;
    let is_cut_short = program.is_interrupted() || runs == 0;
    let end = if is_cut_short { ", interrupted" } else { "" };
    let seconds = virtual_us / 1_000_000;
    out.say(&format!("{}, {seconds} virtual s, {failed} failed{end}", counted(runs, "run")));
    let missed: Vec<_> = reached.into_iter().filter(|(_, is)| !is).map(|(name, _)| name).collect();
    if let Some(passed) = passed.filter(|_| failed == 0) {
        findings::say(&passed.recording, out);
        findings::say_unjudged(&passed.recording, out);
        if !missed.is_empty() {
            out.say(&format!("your Raft never got into the situation of: {}", missed.join(", ")));
        }
        let snapshots = if args.snapshots { "" } else { ", --snapshots adds snapshots" };
        out.say(&format!("other runs may still fail: --time searches longer{snapshots}"));
    }
    let failures = failures.into_iter().map(|run| follow_up(run, program, args, out));
    let failures = failures.collect::<Result<Vec<_>, _>>()?;
    out.tell(&json!({
        "runs": runs,
        "failed": failed,
        "virtual_seconds": seconds,
        "not_reached": missed,
        "failures": failures,
    }));
    Ok(match failed {
        0 if is_cut_short => TOO_LITTLE,
        0 => CLEAN,
        _ => BROKEN,
    })
}

/// The directed runs and the seeds that the options select.
fn selection(args: &PeersArgs) -> (Vec<Plan>, Range<u64>) {
    let plans = |name| (0..DIRECTED_SEEDS).map(move |seed| Plan::directed(name, seed));
    match (&args.seeds, &args.scenario) {
        (Some(seeds), _) => (Vec::new(), seeds.clone()),
        (None, Some(name)) => (plans(name).collect(), 0..0),
        (None, None) => (
            Directed::ALL.iter().flat_map(|directed| plans(directed.name)).collect(),
            if args.time.is_some() { 0..u64::MAX } else { SEEDS },
        ),
    }
}

fn run_all(program: &Program, args: &PeersArgs, out: &Output) -> Results {
    let (directed, seeds) = selection(args);
    let count = (seeds.end - seeds.start).saturating_add(directed.len() as u64);
    let mut progress = match args.time {
        Some(time) => Progress::new(out, "seconds of search", time.as_secs()),
        None => Progress::new(out, "runs", count),
    };
    let random = seeds.map(|seed| Plan { snapshots: args.snapshots, ..Plan::random(seed) });
    let (mut results, start) = (Results::default(), Instant::now());
    let deadline = args.time.and_then(|time| start.checked_add(time));
    let run = |plan| Run::new(program, &plan);
    parallel::in_order(directed.into_iter().chain(random), args.jobs, deadline, run, |run| {
        results.error = run.and_then(|run| results.add(run)).err();
        progress.at(if args.time.is_some() { start.elapsed().as_secs() } else { results.runs });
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
        self.runs += 1;
        self.virtual_us += run.recording.end_us();
        if let Faults::Directed { name, .. } = &run.stored.plan.faults {
            *self.reached.entry(name.clone()).or_default() |= run.is_complete;
        }
        match &run.defect {
            None => self.passed = Some(run),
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
fn follow_up(run: Run, program: &Program, args: &PeersArgs, out: &Output) -> Result<Value, String> {
    let (name, before) = (run.stored.plan.to_string(), size(&run));
    let mut progress = Progress::new(out, "tries to make it smaller", args.tries as u64);
    let run = run.shrink(program, args.tries, |left| progress.step(&format!(", {left} commands")));
    progress.clear();
    let report = Report::write(&run, &name, args)?;
    let about = match &run.stored.plan.faults {
        Faults::Directed { name, .. } => Directed::named(name).map_or("", |it| it.about).into(),
        Faults::Timed(_) if size(&run) == before => before,
        Faults::Timed(_) => format!("{before}, made smaller to {}", size(&run)),
    };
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
