//! Runs the directed scenarios, and then random seeds, on all cores.
//!
//! Each directed scenario runs at least once, whatever the time and whatever is found. Random runs
//! follow if nothing harmful was found, or if the user has asked for them.

use std::ops::{ControlFlow, Range};
use std::rc::Rc;
use std::time::Instant;

use raft_checker::driver::{ChildError, Defect, Directed, Faults, Feature, Plan, Run};
use raft_checker::verdict::{Asked, Cause, FailedRun, Failure, Observation, Searched};
use raft_recording::Action;
use serde_json::{Value, json};

use super::Subject;
use super::report::{Failed, printable_lines};
use crate::args::PeersArgs;
use crate::lab::Stop;
use crate::output::{Output, Progress, counted};
use crate::parallel;
use crate::summary::{Example, Outcome, Reruns, Summary};

/// The name of the random runs, beside those of the directed scenarios.
const RANDOM: &str = "random";
/// With these words, TinyKV's child says that we cannot start a Raft which may well be correct.
const NO_MEMBERS: &str = "raft-sim cannot give your Raft its members";
const SEEDS: Range<u64> = 0..200;
/// The number of seeds for each directed scenario. One seed is not enough: the peers' random timers
/// may keep a run from reaching the scenario's target situation.
const DIRECTED_SEEDS: u64 = 3;
/// Each hang costs a timeout of real time, so the search ends after so many.
const HANGS_MAX: u64 = 4;
/// A flood takes about a second. Without `--time`, the random runs end after so many.
const FLOODS_MAX: usize = 30;

struct Search<'a> {
    subject: &'a Rc<Subject>,
    summary: &'a mut Summary,
    searched: Searched,
    progress: Progress,
    start: Instant,
    runs: u64,
    failed: u64,
    hangs: u64,
    virtual_us: u64,
    /// The plans of the runs that have hung or flooded.
    slow: Vec<Faults>,
    error: Option<ChildError>,
}

/// Adds the search to `summary`, and returns its own figures as JSON.
pub(super) fn search(
    subject: &Rc<Subject>,
    summary: &mut Summary,
    out: &Output,
) -> Result<Value, Stop> {
    let (asked, seeds) = selection(subject);
    let directed = DIRECTED_SEEDS * asked.scenarios.len() as u64;
    let progress = match subject.args.time {
        Some(time) => Progress::new(out, "seconds of search", time.as_secs()),
        None => Progress::new(out, "runs", (seeds.end - seeds.start).saturating_add(directed)),
    };
    let (searched, start) = (Searched::new(asked.clone()), Instant::now());
    let mut search = Search {
        subject,
        summary,
        searched,
        progress,
        start,
        runs: 0,
        failed: 0,
        hangs: 0,
        virtual_us: 0,
        slow: Vec::new(),
        error: None,
    };
    let early_end = search.run_directed(&asked.scenarios).or_else(|| search.run_random(seeds));
    search.progress.clear();
    let Search { searched, runs, failed, virtual_us, error, .. } = search;
    let is_interrupted = subject.program.is_interrupted();
    if let Some(error) = error.filter(|_| !is_interrupted && failed == 0) {
        let is_ours = matches!(&error, ChildError::Reported(text) if text.starts_with(NO_MEMBERS));
        let reason = printable_lines(&error.to_string());
        return Err(if is_ours { Stop::NoVerdict(reason) } else { Stop::Error(reason) });
    }
    let (seconds, missed) = (virtual_us / 1_000_000, searched.not_reached());
    out.say(&format!("{}, {seconds} virtual s, {failed} failed", counted(runs, "run")));
    if failed == 0 && !missed.is_empty() {
        out.say(&format!("scenarios that did not trigger their edge case: {}", missed.join(", ")));
    }
    summary.runs += runs;
    summary.early_ends.extend(early_end);
    summary.add_package(subject.code().map_or("", |code| code.package()));
    match is_interrupted {
        true => summary.add_gaps([Some("the search was interrupted".into())]),
        false => summary.not_done.extend(searched.gaps(&summary.coverage.met)),
    }
    Ok(json!({
        "runs": runs,
        "failed": failed,
        "virtual_seconds": seconds,
        "not_reached": missed,
        "not_run": searched.not_run(),
    }))
}

/// The directed scenarios and the seeds that the options select.
fn selection(Subject { program, args, .. }: &Subject) -> (Asked, Range<u64>) {
    let is_wanted =
        |it: &Directed| !(args.no_snapshots && it.needs().contains(&Feature::Snapshots));
    let matches = |it: &Directed| args.only.as_ref().is_none_or(|only| only.is_match(it.name));
    let (scenarios, seeds) = match (&args.seeds, &args.scenario) {
        (Some(seeds), _) => (Vec::new(), seeds.clone()),
        (None, Some(name)) => (Vec::from_iter(Directed::named(name)), 0..0),
        (None, None) => (
            program.scenarios().into_iter().filter(is_wanted).filter(matches).collect(),
            match (&args.only, args.count, args.time) {
                (Some(_), ..) => 0..0,
                (_, Some(count), _) => 0..count.get() as u64,
                (.., Some(_)) => 0..u64::MAX,
                _ => SEEDS,
            },
        ),
    };
    let is_whole_search = args.seeds.is_none() && args.scenario.is_none() && args.only.is_none();
    let snapshots = (args.snapshots || args.no_snapshots).then_some(args.snapshots);
    (Asked { scenarios, is_whole_search, snapshots }, seeds)
}

/// The methods that run plans return the reason if they end early.
impl Search<'_> {
    fn run_directed(&mut self, scenarios: &[Directed]) -> Option<String> {
        let seeds = self.subject.args.count.map_or(DIRECTED_SEEDS, |count| count.get() as u64);
        (0..seeds).find_map(|seed| {
            // Further seeds get half of the time, so that random runs are not crowded out.
            let is_late = self.subject.args.time.is_some_and(|time| self.start.elapsed() > time / 2);
            let missed = self.searched.not_reached();
            let is_due = |it: &&Directed| {
                let is_it = |plan: &Faults| matches!(plan, Faults::Directed { name, .. } if name == it.name);
                seed == 0 || !self.slow.iter().any(is_it) && (!is_late || missed.contains(&it.name))
            };
            let plans = scenarios.iter().filter(is_due).map(|it| Plan::directed(it.name, seed));
            let plans: Vec<_> = plans.collect();
            self.run(plans.into_iter(), None, |_| None)
        })
    }

    fn run_random(&mut self, seeds: Range<u64>) -> Option<String> {
        let args = &self.subject.args;
        let all = self.runs.saturating_add(seeds.end - seeds.start);
        let reason_to_end = |search: &Self| {
            let left = || counted(all - search.runs, "random run");
            if args.time.is_some() || search.runs == all {
                None
            } else if !args.keep_going && search.summary.causes.has_harmful() {
                Some(format!("skipped {}; use --keep-going to run everything", left()))
            } else {
                let floods = search.slow.len();
                (floods >= FLOODS_MAX).then(|| {
                    format!(
                        "skipped {} after {floods} message floods; use --time to keep searching",
                        left()
                    )
                })
            }
        };
        let plans = seeds.map(|seed| random_plan(seed, args));
        let deadline = args.time.and_then(|time| self.start.checked_add(time));
        let early_end = reason_to_end(self).or_else(|| self.run(plans, deadline, reason_to_end));
        if early_end.is_none() && args.seeds.is_some() && self.runs < all {
            let gap = format!("reached the --time limit after {} of {all} seeds", self.runs);
            self.summary.add_gaps([Some(gap.clone())]);
            return Some(gap);
        }
        early_end
    }

    fn run(
        &mut self,
        plans: impl Iterator<Item = Plan> + Send,
        deadline: Option<Instant>,
        reason_to_end: impl Fn(&Self) -> Option<String>,
    ) -> Option<String> {
        let (Subject { program, args, .. }, mut reason) = (&**self.subject, None);
        let without_sources = self.subject.script_at(args.stage, false);
        let run = |plan| {
            let run = Run::new(without_sources.as_ref().unwrap_or(program), &plan)?;
            match without_sources.is_some() && Failure::of(&run.recording).is_some() {
                true => run.with_sources(|plan| Run::new(program, plan)),
                false => Ok(run),
            }
        };
        parallel::in_order(plans, args.jobs, deadline, run, |run| {
            self.error = run.and_then(|run| self.add(run)).err();
            let seconds = self.start.elapsed().as_secs();
            self.progress.at(if args.time.is_some() { seconds } else { self.runs });
            reason = match &self.error {
                Some(error) => Some(format!("the search ended early ({error})")),
                None if self.hangs == HANGS_MAX => {
                    Some(format!("the search ended early because {HANGS_MAX} runs hung"))
                }
                None => reason_to_end(self),
            };
            if reason.is_some() { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
        });
        reason
    }

    /// Returns the run's error if the program has not even answered `hello`.
    fn add(&mut self, mut run: Run) -> Result<(), ChildError> {
        match &run.defect {
            Some(Defect::Child(error)) if !run.has_begun => return Err(error.clone()),
            Some(Defect::Child(ChildError::Silent { .. } | ChildError::Reported(_))) => {
                self.hangs += 1;
            }
            _ => {}
        }
        if run.defect.as_ref().is_some_and(Defect::is_slow) {
            self.slow.push(run.stored.plan.faults.clone());
        }
        self.subject.annotate(&mut run);
        self.searched.add(&run);
        self.runs += 1;
        self.virtual_us += run.recording.end_us();
        self.failed += u64::from(Failure::of(&run.recording).is_some());
        let is_slow = run.defect.as_ref().is_some_and(Defect::is_slow);
        let name = &name_of(&run.stored.plan).to_owned();
        let is_first_round = name != RANDOM && run.stored.plan.seed() == 0;
        add_to_summary(run, self.subject, self.summary);
        let seeds = self.summary.seeds_to_confirm();
        if !is_slow && !seeds.is_empty() {
            let reruns = Reruns { name, seeds, deadline: None, needs_recording: true };
            rerun(self.subject, &reruns, self.summary);
        }
        // A cause that shows here by chance may have a scenario of its own, which can prove its fix.
        match is_first_round {
            true => self.summary.announce_confirmed(),
            false => self.summary.announce(),
        }
        Ok(())
    }
}

/// Adds further runs of one scenario to `summary`. An error ends them, and is left to the search to report.
pub(super) fn rerun(subject: &Rc<Subject>, reruns: &Reruns<'_>, summary: &mut Summary) {
    let Subject { program, args, .. } = &**subject;
    let plans = reruns.seeds.iter().map(|seed| match reruns.name {
        RANDOM => random_plan(*seed, args),
        name => Plan::directed(name, *seed),
    });
    let work = |plan| Run::new(program, &plan);
    parallel::in_order(plans, args.jobs, reruns.deadline, work, |run| match run {
        Ok(mut run) if run.has_begun => {
            subject.annotate(&mut run);
            summary.runs += 1;
            add_to_summary(run, subject, summary);
            ControlFlow::Continue(())
        }
        _ => ControlFlow::Break(()),
    });
}

/// By default every fourth run has no snapshots, whose short logs hide some mistakes.
fn random_plan(seed: u64, args: &PeersArgs) -> Plan {
    Plan {
        snapshots: !args.no_snapshots && (args.snapshots || seed % 4 != 3),
        ..Plan::random(seed)
    }
}

fn name_of(plan: &Plan) -> &str {
    match &plan.faults {
        Faults::Directed { name, .. } => name,
        Faults::Timed(_) => RANDOM,
    }
}

fn add_to_summary(run: Run, subject: &Rc<Subject>, summary: &mut Summary) {
    let (plan, coverage) = (&run.stored.plan, run.recording.coverage());
    let (seed, failure) = (plan.seed(), Failure::of(&run.recording));
    let causes = failure.map(|_| Cause::all_in_run(&run)).unwrap_or_default();
    let outcome =
        Outcome::new(name_of(plan), seed, Observation::of_run(&run, causes), Some(coverage));
    let has_candidate =
        run.recording.events().iter().any(|it| matches!(it.action, Action::Timeout { .. }));
    summary.coverage.add(coverage);
    let (name, fails_test, has_pauses) = (plan.to_string(), false, false);
    let failed = failure.map(|failure| {
        let failed = FailedRun {
            name,
            seed,
            failure,
            fails_test,
            has_pauses,
            has_virtual_time: false,
            reproduces: None,
        };
        (failed, Rc::new(Failed { subject: Rc::clone(subject), run }) as Rc<dyn Example>)
    });
    summary.add_run(Outcome { has_candidate, ..outcome }, failed);
}
