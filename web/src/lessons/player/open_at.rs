//! Opens a lesson at one of its steps, for the lesson's author.

use raft_sim::timeline::TimelineError;
use raft_sim::{Moment, ScenarioError, SharedRun};

use super::LessonPlayer;
use crate::model::simulation::Simulation;

impl LessonPlayer {
    /// Fast-forwards a lesson to the moment in step `at` at which the reader can first act. The
    /// tasks of earlier steps are solved with their stored solutions.
    ///
    /// # Errors
    /// There is no lesson, its run cannot start, or a command of a step has failed.
    pub(crate) fn open_at(
        shared: &SharedRun,
        at: usize,
    ) -> Result<(Self, Simulation), TimelineError> {
        let mut simulation = Simulation::new(&shared.scenario, false)?;
        let mut player =
            Self::of(shared).ok_or(ScenarioError::NoPlainText(raft_sim::Quantity::Title.name()))?;
        let moment = player.start(&mut simulation, shared.moment)?;
        player.go_to(moment, &mut simulation)?;
        for _ in 0..at {
            let moment = player.next(&mut simulation)?;
            player.go_to(moment, &mut simulation)?;
        }
        player.finish_play(&mut simulation)?;
        player.plays = false;
        simulation.stop_at(None);
        simulation.playback_mut().set_running(false);
        Ok((player, simulation))
    }

    /// Goes to the moment that a step needs, and starts the step.
    fn go_to(
        &mut self,
        moment: Option<Moment>,
        simulation: &mut Simulation,
    ) -> Result<(), TimelineError> {
        let Some(moment) = moment else { return Ok(()) };
        simulation.timeline_mut().run_until(moment.at_us, || true);
        simulation.timeline_mut().go_to(moment);
        self.arrive(simulation)
    }

    /// A user's lesson from its beginning, for further editing. Returns `None` for a built-in
    /// lesson. Also returns `None` if the link pointed into the middle of the lesson, because the
    /// run then includes a reader's commands.
    pub(crate) fn source(&self) -> Option<SharedRun> {
        if self.gallery.is_some() || self.is_resumed {
            return None;
        }
        let (scenario, moment) = self.first_run.clone();
        let scene = Some((*self.content).clone());
        Some(SharedRun { moment, scene, ..SharedRun::from(scenario) })
    }
}
