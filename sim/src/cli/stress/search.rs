//! Runs each test with one seed after another, on all cores.

use std::num::NonZeroUsize;
use std::ops::ControlFlow;
use std::rc::Rc;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use raft_checker::verdict::{Observation, TestResult};
use raft_labs::record::{Clock, Test};
use raft_labs::{Error, Noise, label_of};
use raft_recording::Coverage;

use super::report::{Failed, Results, Run};
use super::suite::Suite;
use super::table::Table;
use crate::args::StressArgs;
use crate::excerpt::Excerpt;
use crate::output::{Output, counted};
use crate::parallel;
use crate::summary::{Example, Outcome, Reruns, Summary};
use crate::test_run::JudgedTest;

const DEFAULT_TIME: Duration = Duration::from_secs(60);
/// In real time the tests mostly sleep. Many more would make them miss their deadlines.
const REAL_TIME_JOBS_PER_CORE: NonZeroUsize = NonZeroUsize::new(4).unwrap();

/// What a worker hands on. Many may wait behind a slow run, so only a run that may be reported keeps
/// its recording.
struct Step {
    row: usize,
    seed: u64,
    result: TestResult,
    /// True if the test has run to its end, and its tester has not objected.
    is_complete: bool,
    coverage: Option<Coverage>,
    run: Option<Run>,
}

impl Step {
    fn new(row: usize, run: Run, is_kept: bool) -> Self {
        let (seed, result, coverage) = (run.seed, run.test.result, run.test.coverage.clone());
        let is_complete = matches!(result, TestResult::Passed | TestResult::Broken)
            && run.test.run.failure.is_none()
            && !run.test.run.is_unfinished;
        Self { row, seed, result, is_complete, coverage, run: is_kept.then_some(run) }
    }
}

/// Adds the runs to `summary`, and returns what else is reported of them.
///
/// # Errors
/// [`Error::NoVirtualTime`] if the first run is stuck: then all runs would be.
pub(super) fn search(
    shared: &Rc<Suite>,
    tests: &[Test],
    summary: &mut Summary,
    out: &Output,
) -> Result<Results, Error> {
    let (suite, args) = (&**shared, &shared.args);
    let jobs = args.jobs.unwrap_or_else(|| match suite.clock {
        Clock::Virtual => parallel::cores(),
        Clock::Real => parallel::cores().saturating_mul(REAL_TIME_JOBS_PER_CORE),
    });
    say_plan(suite, tests, jobs, out);
    let (first, mut error) = (seeds(args).next().unwrap_or_default(), None);
    let mut results = Results { table: Table::new(tests), others: Vec::new(), seeds: first..first };

    let (failed_early, passed_early) =
        find_failing_unit_tests(shared, tests, &mut results, summary)?;
    let deadline = time(args).and_then(|time| Instant::now().checked_add(time));
    let goes_on = |(seed, _): &(u64, usize)| {
        !suite.is_interrupted() && (*seed == first || deadline.is_none_or(|it| Instant::now() < it))
    };
    let runs = seeds(args).flat_map(|seed| (0..tests.len()).map(move |row| (seed, row)));
    let runs = runs.filter(|(_, row)| !failed_early.contains(row));
    // Results arrive in their order, so one slow test would hold up a table of them.
    let (live, live_table) = (out.live_text(), Mutex::new(Table::new(tests)));
    live.set_message(results.table.live_text(out));
    let work = |(seed, row): (u64, usize)| {
        let run = Run { test: suite.run(&tests[row], seed)?, seed, reproduces: None };
        let result = run.test.result;
        let mut table = live_table.lock().unwrap_or_else(PoisonError::into_inner);
        table.add(row, result);
        live.set_message(table.live_text(out));
        let is_kept =
            !run.test.causes.is_empty() || result == TestResult::Stuck || args.seed.is_some();
        Ok(Step::new(row, run, is_kept))
    };
    let has_failed = |results: &Results| results.table.all.failed + results.table.all.broken > 0;
    parallel::in_order(runs.take_while(goes_on), Some(jobs), None, work, |step| {
        error = step.and_then(|step| add(step, shared, &mut results, summary)).err();
        match error.is_some() || args.failfast && has_failed(&results) {
            true => ControlFlow::Break(()),
            false => ControlFlow::Continue(()),
        }
    });
    live.finish_and_clear();
    // After Ctrl-C, these still count for the score.
    for step in passed_early.into_iter().filter(|_| suite.is_interrupted()) {
        if results.table.rows[step.row].1.runs() == 0 {
            add(step, shared, &mut results, summary)?;
        }
    }
    summary.early_ends.extend(match error {
        Some(error) if !has_failed(&results) => return Err(error),
        Some(error) => Some(format!("the tests ended early ({error})")),
        None if suite.is_interrupted() => Some("the tests were interrupted".into()),
        None => {
            (args.failfast && has_failed(&results)).then(|| "-failfast stopped the tests".into())
        }
    });
    summary.runs += results.table.all.runs();
    summary.add_gaps(not_done(suite, &results));
    Ok(results)
}

/// Adds the unit tests that fail, before any time goes into recording the others. Returns their rows,
/// and the unrecorded runs of the others.
fn find_failing_unit_tests(
    shared: &Rc<Suite>,
    tests: &[Test],
    results: &mut Results,
    summary: &mut Summary,
) -> Result<(Vec<usize>, Vec<Step>), Error> {
    let (suite, mut failed, mut others, mut error) = (&**shared, Vec::new(), Vec::new(), None);
    let mut rows =
        Vec::from_iter((0..tests.len()).filter(|it| suite.limit_of(&tests[*it]).is_some()));
    // A mistake in an early part also fails the tests of later parts.
    rows.sort_by_key(|row| label_of(&tests[*row].name));
    let work = |row: usize| Ok((row, suite.run_for_result(&tests[row], 0)?));
    let rows = rows.into_iter().take_while(|_| !suite.is_interrupted());
    parallel::in_order(rows, suite.args.jobs, None, work, |run: Result<_, Error>| {
        let add_failed = |(row, test): (usize, JudgedTest)| {
            let run = Run { test, seed: 0, reproduces: None };
            if run.test.result != TestResult::Failed {
                others.push(Step::new(row, run, false));
                return Ok(());
            }
            failed.push(row);
            add(Step::new(row, run, true), shared, results, summary)
        };
        error = run.and_then(add_failed).err();
        if error.is_some() { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
    });
    error.map_or(Ok((failed, others)), Err)
}

/// Adds further runs of one test to `summary`. An error ends them, and is left to the search to report.
pub(super) fn rerun(shared: &Rc<Suite>, test: &Test, reruns: &Reruns<'_>, summary: &mut Summary) {
    let (suite, seeds) = (&**shared, reruns.seeds.iter().copied());
    let run = if reruns.needs_recording { Suite::run } else { Suite::run_for_result };
    let work = |seed| run(suite, test, seed).map(|test| Run { test, seed, reproduces: None });
    parallel::in_order(seeds, suite.args.jobs, reruns.deadline, work, |run| match run {
        Ok(run) if !matches!(run.test.result, TestResult::Interrupted | TestResult::Stuck) => {
            summary.runs += 1;
            add_to_summary(Step::new(0, run, true), test, shared, summary);
            ControlFlow::Continue(())
        }
        _ => ControlFlow::Break(()),
    });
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

fn say_plan(suite: &Suite, tests: &[Test], jobs: NonZeroUsize, out: &Output) {
    let clock = match suite.clock {
        Clock::Virtual => "virtual",
        Clock::Real => "real",
    };
    let how_long = match (suite.args.seed, time(&suite.args)) {
        (Some(seed), _) => format!("with seed {seed}"),
        (None, Some(time)) => {
            format!(
                "{jobs} at a time, for {time:?} (each test runs at least once); press Ctrl-C to stop"
            )
        }
        (None, None) => format!("{jobs} at a time; press Ctrl-C to stop"),
    };
    out.detail(&format!(
        "running {} in {clock} time, {how_long}",
        counted(tests.len() as u64, "test")
    ));
}

/// Runs a seed again, and returns whether it did the same. None if that run was interrupted.
fn reproduces(suite: &Suite, test: &Test, first: &Run) -> Result<Option<bool>, Error> {
    let (again, first) = (suite.run(test, first.seed)?, &first.test);
    let [one, other] = [first, &again].map(|it| it.causes.iter().map(|cause| &cause.signature));
    let is_same = again.run.digest() == first.run.digest() && one.eq(other);
    Ok((!again.run.is_interrupted).then_some(is_same))
}

fn add(
    mut step: Step,
    suite: &Rc<Suite>,
    results: &mut Results,
    summary: &mut Summary,
) -> Result<(), Error> {
    let Step { row, seed, result, .. } = step;
    // A second run doubles the cost, and only matters for a seed that the report recommends.
    if let Some(run) = step.run.as_mut().filter(|_| suite.clock == Clock::Virtual)
        && summary.would_show(&run.test.causes, &run.test.as_failed(seed, None))
    {
        run.reproduces = reproduces(suite, &results.table.rows[row].0, run)?;
    }
    let is_first = results.table.all.runs() == 0;
    results.table.add(row, result);
    match step.run.take_if(|run| run.test.causes.is_empty()) {
        _ if result == TestResult::Interrupted => return Ok(()),
        Some(run) if suite.args.seed.is_some() => results.others.push(run),
        Some(stuck) if is_first => return Err(Error::NoVirtualTime(stuck.obstacle())),
        Some(stuck) if results.others.is_empty() => results.others.push(stuck),
        _ => {}
    }
    results.seeds.end = seed.saturating_add(1);
    let test = &results.table.rows[row].0;
    let is_quick = (suite.clock == Clock::Virtual || suite.limit_of(test).is_some())
        && !suite.args.race
        && step.run.as_ref().is_some_and(|run| run.test.run.timeout().is_none());
    add_to_summary(step, test, suite, summary);
    let (seeds, needs_recording) = (summary.seeds_to_confirm(), result != TestResult::Failed);
    if is_quick && !seeds.is_empty() {
        rerun(
            suite,
            test,
            &Reruns { name: &test.name, seeds, deadline: None, needs_recording },
            summary,
        );
    }
    summary.announce();
    Ok(())
}

fn add_to_summary(step: Step, test: &Test, suite: &Rc<Suite>, summary: &mut Summary) {
    let Step { seed, result, is_complete, coverage, run, .. } = step;
    let causes = run.as_ref().map(|run| run.test.causes.clone()).unwrap_or_default();
    let is_unit_test = suite.code.has_unit_tests_in(test.package());
    let has_failed_unit_test = result == TestResult::Failed && is_unit_test;
    let unit_test =
        run.as_ref().zip(causes.last()).filter(|_| has_failed_unit_test).map(|(run, cause)| {
            Excerpt::new(cause, run.test.recording.as_ref(), run.test.run.failure.as_deref())
        });
    let failed = run.filter(|_| !causes.is_empty()).map(|run| {
        let failed = run.test.as_failed(seed, run.reproduces);
        (failed, Rc::new(Failed { run, suite: Rc::clone(suite) }) as Rc<dyn Example>)
    });
    let observation = Observation::new(causes, is_complete, coverage.as_ref());
    let outcome = Outcome::new(&test.name, seed, observation, coverage.as_ref());
    coverage.iter().for_each(|coverage| summary.coverage.add(coverage));
    // A unit test may make its leader by hand.
    let has_leader = outcome.has_leader && !is_unit_test;
    summary.add_run(Outcome { result: Some(result), has_leader, unit_test, ..outcome }, failed);
}

/// What was asked for and has not happened.
fn not_done(suite: &Suite, results: &Results) -> [Option<String>; 5] {
    let (Results { table, others, .. }, args) = (results, &suite.args);
    let names_seeds = args.seeds.is_some() || args.count.is_some();
    let not_begun = seeds(args).find(|seed| *seed >= results.seeds.end).filter(|_| names_seeds);
    let unpassed = table.rows.iter().find(|(_, counts)| counts.passed + counts.skipped == 0);
    let stuck = others.iter().find(|run| run.test.result == TestResult::Stuck);
    [
        suite
            .is_interrupted()
            .then(|| format!("interrupted after {}", counted(table.all.runs(), "run"))),
        not_begun.map(|seed| format!("the search ended before seed {seed}")),
        stuck.map(|run| format!("a run of {} got stuck", run.test.name)),
        unpassed.map(|(test, _)| format!("no run of {} has passed", test.name)),
        (unpassed.is_none() && table.all.passed == 0).then(|| "all tests were skipped".into()),
    ]
}
