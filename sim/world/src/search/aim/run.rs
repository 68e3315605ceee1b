//! Runs one seed in one style.

use raft_model::scenario::ScenarioError;

use super::mover::Mover;
use super::situation::Situations;
use super::style::Style;
use crate::judge::{RunConfig, Verdict, judge_steered};
use crate::world::World;

/// A run of the search, for [`Guide::learn`](super::Guide::learn).
#[derive(Clone, Debug)]
pub struct AimedRun {
    /// The verdict. Its scenario contains the commands of all moves.
    pub verdict: Verdict,
    /// The seed that drew the style.
    pub style: u64,
    pub(super) situations: Situations,
}

impl From<Verdict> for AimedRun {
    /// A plain run. Its seed is also its style, and it has no recorded situations.
    fn from(verdict: Verdict) -> Self {
        Self { style: verdict.scenario.seed, verdict, situations: Situations::default() }
    }
}

impl RunConfig {
    /// Runs `seed` in the style that the seed `style` draws. The two numbers decide the whole run.
    /// A sweep uses the same number for both, unless its [`Guide`](super::Guide) chooses a style.
    ///
    /// # Errors
    /// The settings give a scenario that is not valid.
    pub fn run_aimed(&self, seed: u64, style: u64) -> Result<AimedRun, ScenarioError> {
        let mut drawn = Style::draw(self, style);
        drawn.plan.scenario.seed = seed;
        let (scenario, mut mover) = Mover::new(drawn, &self.nemesis.classes);
        let mut steer = |world: &mut World| mover.steer(world);
        let mut verdict = judge_steered(&scenario, self.variant, &mut steer)?;
        for (_, class) in mover.strikes {
            *verdict.coverage.faults.entry(class).or_default() += 1;
        }
        Ok(AimedRun { verdict, style, situations: mover.situations })
    }
}
