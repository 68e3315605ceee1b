//! Runs a unit test of TinyKV with a short time limit.
//!
//! The recorder makes a test that ticks a lot many times slower. So the limit applies to a run without
//! it, and only a test that fails there is run again for its recording.

use std::path::Path;
use std::process::Command;
use std::sync::atomic::AtomicBool;
use std::time::{Duration, Instant};

use super::{Recorder, Test, TestRun};
use crate::error::{Error, Result};

/// A test that fails by chance, as by the order of a map, may pass when it is recorded.
const RECORDED_TRIES: usize = 50;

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
        let run = |(name, value): (&str, &str), limit: Option<Duration>| {
            let adapt = |mut command: Command, _: &Path| {
                let flag = limit.map(|limit| format!("-test.timeout={}ms", limit.as_millis()));
                command.env(name, value).args(flag);
                command
            };
            self.try_run(test, adapt, interrupted).map_err(Error::at(self.overlay.folder()))
        };
        let plain = run(("RAFT_SIM_UNRECORDED", "1"), Some(limit))?;
        if plain.failure.is_none() || plain.is_interrupted {
            return Ok(plain);
        }
        let start = Instant::now();
        for _ in (0..RECORDED_TRIES).take_while(|_| start.elapsed() < limit) {
            let timeout = plain.timeout();
            let variable = ("RAFT_SIM_TIMED_OUT", timeout.unwrap_or_default());
            let recorded = run(variable, timeout.and(Some(limit)))?;
            if recorded.is_interrupted {
                break;
            } else if recorded.failure.is_some() {
                return Ok(recorded);
            }
        }
        Ok(plain)
    }
}

impl TestRun {
    /// Go's message, if the test has run out of time.
    pub fn timeout(&self) -> Option<&str> {
        self.failure.as_ref()?.lines().find(|line| line.starts_with("panic: test timed out"))
    }
}
