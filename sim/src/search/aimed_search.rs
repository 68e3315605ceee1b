//! The search of a sweep, one seed after the other.

use super::{Guide, Round, SeedRunner};
use crate::judge::Verdict;
use crate::scenario::ScenarioError;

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
