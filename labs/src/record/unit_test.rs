//! Runs a unit test of TinyKV with a short time limit.
//!
//! The recorder makes a test that ticks a lot many times slower. So a recorded run has a limit, too,
//! but fails by it only if the recorder cannot be the reason.

use std::path::Path;
use std::process::Command;
use std::sync::atomic::AtomicBool;
use std::time::{Duration, Instant};

use super::{Recorder, Test, TestRun};
use crate::error::{Error, Result};

/// A test may fail or loop by chance, as by the order of a map.
const TRIES: usize = 50;
/// The recorder makes no test this many times slower.
const SLOWDOWN_MAX: u32 = 30;
/// No load on the machine makes two runs this many times slower than one between them.
const QUICK: u32 = 20;

impl Recorder {
    /// Runs a unit test, and records it only if it fails.
    ///
    /// # Errors
    /// The temporary folder cannot be used.
    pub fn run_unit_test(
        &self,
        test: &Test,
        limit: Duration,
        interrupted: &AtomicBool,
    ) -> Result<TestRun> {
        let start = Instant::now();
        let plain = self.run_limited(test, ("RAFT_SIM_UNRECORDED", "1"), limit, interrupted)?;
        if plain.failure.is_none() || plain.is_interrupted {
            return Ok(plain);
        }
        let (timeout, plain_time) = (plain.timeout(), start.elapsed());
        let variable = ("RAFT_SIM_TIMED_OUT", timeout.unwrap_or_default());
        let recorded_limit =
            timeout.map_or((plain_time * SLOWDOWN_MAX).clamp(limit, 4 * limit), |_| limit);
        for _ in (0..TRIES).take_while(|_| start.elapsed() < plain_time + limit) {
            let recorded = self.run_limited(test, variable, recorded_limit, interrupted)?;
            if recorded.is_interrupted {
                break;
            } else if recorded.failure.is_some()
                && (timeout.is_some() || recorded.timeout().is_none())
            {
                return Ok(recorded);
            }
        }
        Ok(plain)
    }

    /// Records a unit test. If that takes too long, further runs tell whether it has looped.
    ///
    /// # Errors
    /// The temporary folder cannot be used.
    pub fn record_unit_test(
        &self,
        test: &Test,
        limit: Duration,
        interrupted: &AtomicBool,
    ) -> Result<TestRun> {
        let record = || self.run_limited(test, ("RAFT_SIM_TIMED_OUT", ""), limit, interrupted);
        let recorded = record()?;
        if recorded.timeout().is_none() {
            return Ok(recorded);
        }
        let start = Instant::now();
        let plain = loop {
            let run = self.run_unit_test(test, limit, interrupted)?;
            if run.failure.is_some() || run.is_interrupted {
                return Ok(run);
            } else if start.elapsed() * SLOWDOWN_MAX > limit {
                break run;
            }
        };
        // A loop by chance comes again, unlike a frozen machine. A quick run rules out the recorder.
        let (start, mut is_quick) = (Instant::now(), false);
        while start.elapsed() < limit {
            let run_start = Instant::now();
            let again = record()?;
            if again.timeout().is_some() && !is_quick {
                break;
            } else if again.is_interrupted || again.failure.is_some() {
                return Ok(again);
            }
            is_quick |= run_start.elapsed() * QUICK < limit;
        }
        Ok(plain)
    }

    fn run_limited(
        &self,
        test: &Test,
        (name, value): (&str, &str),
        limit: Duration,
        interrupted: &AtomicBool,
    ) -> Result<TestRun> {
        let adapt = |mut command: Command, _: &Path| {
            command.env(name, value).arg(format!("-test.timeout={}ms", limit.as_millis()));
            command
        };
        self.try_run(test, adapt, interrupted).map_err(Error::at(self.overlay.folder()))
    }
}

impl TestRun {
    /// Go's message, if the test has run out of time.
    pub fn timeout(&self) -> Option<&str> {
        self.failure.as_ref()?.lines().find(|line| line.starts_with("panic: test timed out"))
    }
}
