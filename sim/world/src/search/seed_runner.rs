//! Running seeds with one configuration, in the terminal and on the page.

use raft_model::invariants::Violation;
use raft_model::scenario::{Scenario, ScenarioError, Shrunk};

use super::{AimedRun, Guide, Round};
use crate::judge::{RunConfig, Verdict, judge};

/// Runs seeds, and shrinks the runs that break an invariant.
#[derive(Clone, Debug)]
pub struct SeedRunner {
    /// The configuration of the runs.
    pub config: RunConfig,
    /// Runs each seed twice: two runs that differ break I20.
    pub twice: bool,
}

impl SeedRunner {
    /// Runs a plain seed to its end.
    ///
    /// # Errors
    /// The settings give a scenario that is not valid.
    pub fn run(&self, seed: u64) -> Result<Verdict, ScenarioError> {
        if self.twice { self.config.run_twice(seed) } else { self.config.run(seed) }
    }

    /// As [`run`](Self::run), but with the aimed faults of [`RunConfig::run_aimed`].
    ///
    /// # Errors
    /// The settings give a scenario that is not valid.
    pub fn run_aimed(&self, seed: u64, style: u64) -> Result<AimedRun, ScenarioError> {
        let mut run = self.config.run_aimed(seed, style)?;
        if self.twice {
            run.verdict = self.config.again(run.verdict)?;
        }
        Ok(run)
    }

    /// Searches for the smallest scenario that breaks the same invariant, and runs that scenario.
    /// The search makes at most `tries` runs, and calls `tried` after each. If a run breaks the
    /// invariant again, `tried` gets its number of commands. The verdict has no violation if the
    /// final run breaks no invariant.
    ///
    /// # Errors
    /// A scenario that cannot be run.
    pub fn shrink(
        &self,
        scenario: &Scenario,
        violation: &Violation,
        tries: usize,
        tried: impl FnMut(Option<usize>),
    ) -> Result<(Verdict, Shrunk), ScenarioError> {
        let shrunk = self.config.shrink_in_steps(scenario, 0, violation, tries, tried);
        let verdict = judge(&shrunk.scenario, self.config.variant)?;
        let verdict = if self.twice { self.config.again(verdict)? } else { verdict };
        Ok((verdict, shrunk))
    }
}

/// Runs seeds on one thread. It gives the same runs as a sweep over the same seeds.
#[derive(Clone, Debug)]
pub struct AimedSearch {
    guide: Guide,
    /// The current round. Its `seeds` field counts the remaining seeds.
    round: Round,
}

impl Default for AimedSearch {
    fn default() -> Self {
        let guide = Guide::default();
        Self { round: guide.round(), guide }
    }
}

impl AimedSearch {
    /// Runs the next seed, and learns from it.
    ///
    /// # Errors
    /// The settings give a scenario that is not valid.
    pub fn run(&mut self, runner: &SeedRunner, seed: u64) -> Result<Verdict, ScenarioError> {
        if self.round.seeds == 0 {
            self.round = self.guide.round();
        }
        self.round.seeds -= 1;
        let run = runner.run_aimed(seed, self.round.style(seed))?;
        self.guide.learn(&run);
        Ok(run.verdict)
    }
}
