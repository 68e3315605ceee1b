//! Runs each test with one seed after another, on all cores, and groups the failures.

use std::fs;
use std::num::NonZeroUsize;
use std::ops::{ControlFlow, Range};
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use raft_labs::record::Clock;
use raft_labs::record::Test;
use raft_labs::{Error, Noise};
use raft_sim::internal::{Coverage, coverage_of};

use super::cause::{Cause, RunResult, first_own_line, result_of};
use super::suite::Suite;
use super::table::Table;
use crate::args::StressArgs;
use crate::output::{Output, counted};
use crate::parallel;
use crate::record::Outcome;

const DEFAULT_TIME: Duration = Duration::from_secs(60);
/// In real time the tests mostly sleep. Many more would make them miss their deadlines.
const REAL_TIME_JOBS_PER_CORE: NonZeroUsize = NonZeroUsize::new(4).unwrap();

/// One run of one test.
pub(super) struct Run<'a> {
    pub(super) test: &'a Test,
    pub(super) seed: u64,
    pub(super) result: RunResult,
    /// Whether a second run was the same. Only a failure in virtual time has one.
    pub(super) repeats: Option<bool>,
    pub(super) outcome: Outcome,
}

/// What a worker hands on. Many may wait behind a slow run, so only a run that may be reported keeps
/// its recording.
struct Step<'a> {
    row: usize,
    seed: u64,
    result: RunResult,
    coverage: Option<Coverage>,
    run: Option<Run<'a>>,
}

/// The runs that have failed with one cause.
pub(super) struct Group<'a> {
    pub(super) cause: Cause,
    /// The run that is reported: the first of the highest [rank](Run::rank).
    pub(super) example: Run<'a>,
    /// The test and the seed of each run.
    pub(super) runs: Vec<(&'a Test, u64)>,
    pub(super) unrepeated: u64,
}

pub(super) struct Results<'a> {
    pub(super) table: Table<'a>,
    pub(super) groups: Vec<Group<'a>>,
    /// Runs that are reported although they are no failures: the first that was stuck, and all of
    /// `--seed`.
    pub(super) others: Vec<Run<'a>>,
    pub(super) coverage: Coverage,
    /// From the first seed to the last that has run.
    pub(super) seeds: Range<u64>,
}

/// # Errors
/// [`Error::NoVirtualTime`] if the first run is stuck: then all runs would be.
pub(super) fn search<'a>(
    suite: &Suite<'_>,
    tests: &[&'a Test],
    out: &Output,
) -> Result<Results<'a>, Error> {
    let args = suite.args;
    let jobs = args.jobs.unwrap_or_else(|| match suite.clock {
        Clock::Virtual => parallel::cores(),
        Clock::Real => parallel::cores().saturating_mul(REAL_TIME_JOBS_PER_CORE),
    });
    fs::create_dir_all(&args.out).map_err(Error::at(&args.out))?;
    say_plan(suite, tests, jobs, out);
    let (first, mut error) = (seeds(args).next().unwrap_or_default(), None);
    let (groups, others, coverage) = Default::default();
    let mut results =
        Results { table: Table::new(tests), groups, others, coverage, seeds: first..first };

    let deadline = time(args).and_then(|time| Instant::now().checked_add(time));
    let goes_on = |(seed, _): &(u64, usize)| {
        !suite.is_interrupted() && (*seed == first || deadline.is_none_or(|it| Instant::now() < it))
    };
    let runs = seeds(args).flat_map(|seed| (0..tests.len()).map(move |row| (seed, row)));
    // Results arrive in their order, so one slow test would hold up a table of them.
    let (live, live_table) = (out.live_text(), Mutex::new(Table::new(tests)));
    live.set_message(results.table.live_text(out));
    let work = |(seed, row): (u64, usize)| {
        let run = Run::new(suite, tests[row], seed)?;
        let mut table = live_table.lock().unwrap_or_else(PoisonError::into_inner);
        table.add(row, &run.result);
        live.set_message(table.live_text(out));
        let coverage = run.outcome.recording.as_ref().map(|it| coverage_of(it).clone());
        let result = run.result.clone();
        let is_kept = result.cause().is_some() || result == RunResult::Stuck || args.seed.is_some();
        Ok(Step { row, seed, result, coverage, run: is_kept.then_some(run) })
    };
    parallel::in_order(runs.take_while(goes_on), Some(jobs), None, work, |step| {
        error = step.and_then(|step| results.add(step, args)).err();
        match error.is_some() || args.failfast && !results.groups.is_empty() {
            true => ControlFlow::Break(()),
            false => ControlFlow::Continue(()),
        }
    });
    live.finish_and_clear();
    results.groups.sort_by_key(|group| std::cmp::Reverse(group.example.rank()));
    error.map_or(Ok(results), Err)
}

fn seeds(args: &StressArgs) -> impl Iterator<Item = u64> + Send + use<> {
    let all = match (args.seed, &args.seeds, args.count) {
        (Some(seed), ..) => seed..=seed,
        (_, Some(seeds), _) => seeds.start..=seeds.end - 1,
        (.., Some(count)) => 0..=count.get() as u64 - 1,
        _ => 0..=u64::MAX,
    };
    // The kind of noise follows the seed in a cycle, so each part takes whole cycles.
    let (part, parts) = args.shard;
    let (first, last) = all.into_inner();
    let cycles = std::iter::successors(Some(part), move |cycle| cycle.checked_add(parts));
    let starts = cycles.map_while(move |cycle| first.checked_add(cycle.checked_mul(Noise::KINDS)?));
    starts
        .take_while(move |start| *start <= last)
        .flat_map(move |start| start..=last.min(start.saturating_add(Noise::KINDS - 1)))
}

fn time(args: &StressArgs) -> Option<Duration> {
    let has_end = args.seed.is_some() || args.seeds.is_some() || args.count.is_some();
    args.time.or((!has_end).then_some(DEFAULT_TIME))
}

fn say_plan(suite: &Suite<'_>, tests: &[&Test], jobs: NonZeroUsize, out: &Output) {
    let clock = match suite.clock {
        Clock::Virtual => "virtual",
        Clock::Real => "real",
    };
    let how_long = match (suite.args.seed, time(suite.args)) {
        (Some(seed), _) => format!("with seed {seed}"),
        (None, Some(time)) => format!("{jobs} at a time, for {time:?}; Ctrl-C ends it early"),
        (None, None) => format!("{jobs} at a time; Ctrl-C ends it early"),
    };
    out.say(&format!(
        "running {} in {clock} time, {how_long}",
        counted(tests.len() as u64, "test")
    ));
}

impl<'a> Run<'a> {
    fn new(suite: &Suite<'_>, test: &'a Test, seed: u64) -> Result<Self, Error> {
        let (outcome, noise) = (suite.run(test, seed)?, suite.noise(test, seed));
        let (result, mut repeats) = (result_of(&outcome, noise), None);
        if result.cause().is_some() && suite.clock == Clock::Virtual {
            let again = suite.run(test, seed)?;
            let is_same =
                again.run.digest() == outcome.run.digest() && result_of(&again, noise) == result;
            repeats = (!again.run.is_interrupted).then_some(is_same);
        }
        Ok(Self { test, seed, result, repeats, outcome })
    }

    /// The student most wants to see a run that the tester fails, and that repeats.
    pub(super) fn rank(&self) -> [bool; 2] {
        [matches!(self.result, RunResult::Failed(_)), self.repeats == Some(true)]
    }

    /// Says why a stuck run is stuck.
    pub(super) fn obstacle(&self) -> String {
        let place = self.outcome.run.failure.as_deref().and_then(first_own_line);
        match place {
            Some(place) => {
                format!("virtual time does not pass while {place} neither ends nor sleeps")
            }
            None => format!("virtual time passes too slowly in {}", self.test.name),
        }
    }
}

impl<'a> Results<'a> {
    fn add(&mut self, step: Step<'a>, args: &StressArgs) -> Result<(), Error> {
        let Step { row, seed, result, coverage, run } = step;
        let is_first = self.table.all.runs() == 0;
        self.table.add(row, &result);
        if result == RunResult::Interrupted {
            return Ok(());
        }
        self.seeds.end = seed.saturating_add(1);
        coverage.iter().for_each(|coverage| self.coverage.add(coverage));
        match (run, result.cause()) {
            (Some(run), Some(cause)) => self.add_failure(cause, run),
            (Some(run), None) if args.seed.is_some() => self.others.push(run),
            (Some(stuck), None) if is_first => return Err(Error::NoVirtualTime(stuck.obstacle())),
            (Some(stuck), None) if self.others.is_empty() => self.others.push(stuck),
            _ => {}
        }
        Ok(())
    }

    fn add_failure(&mut self, cause: &Cause, run: Run<'a>) {
        let (name, unrepeated) = ((run.test, run.seed), u64::from(run.repeats == Some(false)));
        let Some(group) = self.groups.iter_mut().find(|group| group.cause == *cause) else {
            let (cause, runs) = (cause.clone(), vec![name]);
            return self.groups.push(Group { cause, example: run, runs, unrepeated });
        };
        group.runs.push(name);
        group.unrepeated += unrepeated;
        if run.rank() > group.example.rank() {
            group.example = run;
        }
    }
}
