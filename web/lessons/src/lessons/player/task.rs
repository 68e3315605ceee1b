//! The task of a step: detects that the reader has solved it, and plays its solution.

use raft_page_model::simulation::Simulation;
use raft_world::sharing::lesson::{SolutionCommand, Step};
use raft_world::timeline::TimelineError;

use super::LessonPlayer;
use super::position::BranchMoment;

/// How long `solve` waits for the check after the last command. The tests confirm that this is
/// enough for every built-in task.
const SOLUTION_US_MAX: u64 = 60_000_000;

impl LessonPlayer {
    /// Returns true if the task was solved, even if the check does not hold any more.
    pub fn is_done(&self) -> bool {
        self.now().done.is_some()
    }

    /// Returns true if the lesson knows the solution.
    pub(super) fn can_show(&self) -> bool {
        self.beat().is_some_and(|step| !step.solution.is_empty())
    }

    /// Checks the task after the simulation has changed. Returns true if the task has just been
    /// solved.
    pub fn watch(&mut self, simulation: &mut Simulation) -> bool {
        if self.arriving {
            return false;
        }
        self.stand_still(simulation);
        let Some(step) = self.beat().filter(|_| !self.is_done()) else { return false };
        let (Some(check), is_timed) = (step.check.clone(), step.play_us.is_some()) else {
            return false;
        };
        check.keys().into_iter().for_each(|key| simulation.release_key(key));
        if is_timed {
            let now = simulation.world().events_handled();
            let has_acted = self.has_acted(simulation, now);
            if has_acted && !std::mem::replace(&mut self.tries, true) && self.shows.is_none() {
                self.plays = false;
                simulation.stop_at(None);
                simulation.playback_mut().set_running(true);
            }
            // The check may hold before the reader has acted: after a step back, or while the step
            // plays. The task does not count as solved then.
            if !has_acted && (self.can_show() || simulation.stop_us().is_some()) {
                return false;
            }
            self.show_on(simulation);
        }
        if !check.holds(simulation.world()) {
            return false;
        }
        let done = Some(BranchMoment::here(simulation));
        self.note(|progress| progress.done = done);
        if is_timed {
            self.forget_later_beats();
            self.shows = None;
            simulation.stop_at(None);
            simulation.playback_mut().set_running(false);
        }
        true
    }

    /// Returns true if a command was given after the step began, up to and including event `until`.
    pub(super) fn has_acted(&self, simulation: &Simulation, until: u64) -> bool {
        let began = self.now().began.map_or(0, |began| began.moment.events);
        let mut commands = simulation.timeline().branch().commands();
        commands.any(|(event, _)| began < event && event <= until)
    }

    /// Returns true if Next shows the solution, instead of going on.
    pub(super) fn waits_for_solution(&self) -> bool {
        self.check().is_some() && self.can_show() && !self.is_done() && !self.now().was_shown
    }

    /// Does the task while the reader watches.
    pub(super) fn show(&mut self, simulation: &mut Simulation) -> Result<(), TimelineError> {
        if self.is_done() || !self.can_show() {
            return Ok(());
        }
        if self.beat().is_some_and(|step| step.play_us.is_some()) {
            self.finish_play(simulation)?;
            self.plays = false;
        }
        self.note(|progress| progress.was_shown = true);
        self.shows = Some((0, simulation.world().now_us()));
        self.show_on(simulation);
        self.watch(simulation);
        Ok(())
    }

    /// Executes the solution's commands that are due.
    fn show_on(&mut self, simulation: &mut Simulation) {
        while let Some((next, due_us)) = self.shows {
            if due_us > simulation.world().now_us() {
                return;
            }
            let solution = self.beat().map_or(&[][..], |step| &step.solution);
            let is_last = next + 1 >= solution.len();
            let Some(SolutionCommand { command, wait_us }) = solution.get(next).cloned() else {
                // All commands are executed. Now time only has to run until the check holds.
                self.shows = None;
                return;
            };
            // Ignore a failed command, so that the reader still sees the remaining commands.
            let _ = simulation.apply(command);
            let due_us = simulation.world().now_us() + wait_us;
            self.shows = Some((next + 1, due_us));
            simulation.stop_at((!is_last).then_some(due_us));
            simulation.playback_mut().set_running(true);
        }
    }

    /// Solves the task at once.
    pub(super) fn solve(&mut self, simulation: &mut Simulation) -> Result<(), TimelineError> {
        let Some(Step { solution, check: Some(check), .. }) = self.beat().cloned() else {
            return Ok(());
        };
        for SolutionCommand { command, wait_us } in solution {
            simulation.apply(command)?;
            let until_us = simulation.world().now_us() + wait_us;
            simulation.timeline_mut().run_until(until_us, || true);
        }
        let end_us = simulation.world().now_us() + SOLUTION_US_MAX;
        while !check.holds(simulation.world()) && simulation.world().now_us() < end_us {
            if simulation.step(1) == 0 {
                break;
            }
        }
        self.note(|progress| progress.done = Some(BranchMoment::here(simulation)));
        Ok(())
    }
}
