//! Runs many seeds on all cores of the machine. The results are sorted by seed.

use std::panic::{self, AssertUnwindSafe};
use std::rc::Rc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Mutex, PoisonError};
use std::{any, thread};

use raft_core::rules::RuleBook;

use crate::coverage::Coverage;
use crate::plan::Plan;
use crate::world::{self, Outcome, Trace};

/// The seeds to run.
#[derive(Clone, Debug)]
pub struct Batch {
    /// The first seed.
    pub start: u64,
    /// The number of seeds to run.
    pub seeds: u64,
    /// The number of threads.
    pub jobs: usize,
    /// The rules of our nodes. With other rules than the default some seeds must fail.
    pub rules: RuleBook,
}

/// A seed whose run failed a check or panicked.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Failure {
    /// The seed that reproduces the failure.
    pub seed: u64,
    /// The reason of the failure.
    pub what: String,
}

/// The result of a batch.
#[derive(Clone, Debug, Default)]
pub struct Report {
    /// The failures, sorted by seed.
    pub failures: Vec<Failure>,
    /// The observed events.
    pub coverage: Coverage,
    /// The number of events in all runs.
    pub events: u64,
}

impl Batch {
    /// Runs all seeds.
    pub fn run(&self) -> Report {
        let next = AtomicU64::new(self.start);
        let report = Mutex::new(Report::default());
        thread::scope(|scope| {
            for _ in 0..self.jobs.max(1) {
                scope.spawn(|| {
                    let part = self.work(&next);
                    let mut report = report.lock().unwrap_or_else(PoisonError::into_inner);
                    report.failures.extend(part.failures);
                    report.coverage.merge(part.coverage);
                    report.events += part.events;
                });
            }
        });
        let mut report = report.into_inner().unwrap_or_else(PoisonError::into_inner);
        report.failures.sort();
        report
    }

    fn work(&self, next: &AtomicU64) -> Report {
        let mut report = Report::default();
        loop {
            let seed = next.fetch_add(1, Ordering::Relaxed);
            if seed - self.start >= self.seeds {
                return report;
            }
            match run(seed, &self.rules, None) {
                Ok(outcome) => {
                    report.coverage.merge(outcome.coverage);
                    report.events += outcome.events;
                    if let Err(what) = outcome.result {
                        report.failures.push(Failure { seed, what });
                    }
                }
                Err(what) => report.failures.push(Failure { seed, what }),
            }
        }
    }
}

impl Report {
    /// Returns the events that a batch of this size should contain but does not. Small batches are
    /// not checked.
    pub fn gaps(&self, seeds: u64) -> Vec<String> {
        if seeds < 1_000 { Vec::new() } else { self.coverage.gaps(seeds) }
    }
}

/// Runs one seed. A panic of either implementation is a failure.
fn run(seed: u64, rules: &RuleBook, trace: Option<Trace>) -> Result<Outcome, String> {
    panic::catch_unwind(AssertUnwindSafe(|| world::run(Plan::of(seed, rules), trace)))
        .map_err(|payload| format!("panic: {}", message(payload.as_ref())))
}

fn message(payload: &(dyn any::Any + Send)) -> &str {
    let text = payload.downcast_ref::<String>().map(String::as_str);
    text.or_else(|| payload.downcast_ref::<&str>().copied()).unwrap_or("without a message")
}

/// Returns a digest of all events in the run of `seed`, and its result.
///
/// # Errors
/// Returns an error if the run panicked.
pub fn digest_of(seed: u64) -> Result<(u64, Result<(), String>), String> {
    run(seed, &RuleBook::default(), None).map(|outcome| (outcome.digest, outcome.result))
}

/// The text of all events in the run of `seed`, up to the failure.
pub fn trace_of(seed: u64) -> Vec<String> {
    let trace = Trace::default();
    let outcome = run(seed, &RuleBook::default(), Some(Rc::clone(&trace)));
    let mut lines = trace.take();
    lines.extend(outcome.err());
    lines
}
