//! Records the commands that the user gives in the picture, and stores them in a step.

use raft_sim::lesson::SolutionCommand;
use raft_sim::{Moment, SharedRun, TimedCommand};

use super::LessonDraft;
use crate::model::simulation::Simulation;

/// The part of a step that a recording fills.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Recorded {
    /// The commands at the start of the step, and the time that passes after them.
    Beginning,
    /// The commands that solve the step's task.
    Solution,
}

/// A recording in progress.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Recording {
    pub(crate) step: usize,
    pub(crate) what: Recorded,
    from: Moment,
}

impl LessonDraft {
    /// Returns the lesson to play while the user records. For `Beginning`, the step has no commands
    /// and no check, and time is paused. For `Solution`, the step gets a `play_us` of 0 if it has
    /// none.
    pub(crate) fn rehearsal(&self, step: usize, what: Recorded) -> SharedRun {
        let mut shared = self.shared();
        let steps = shared.scene.as_mut().map(|content| &mut content.steps);
        if let Some(step) = steps.and_then(|steps| steps.get_mut(step)) {
            match what {
                Recorded::Beginning => {
                    step.commands.clear();
                    (step.play_us, step.check) = (Some(0), None);
                }
                Recorded::Solution => drop(step.play_us.get_or_insert(0)),
            }
        }
        shared
    }

    pub(crate) fn recording(&self) -> Option<Recording> {
        self.recording
    }

    /// Starts to record. The commands that the user gives from now on are collected for `step`.
    pub(crate) fn start_recording(&mut self, step: usize, what: Recorded, simulation: &Simulation) {
        let from = simulation.timeline().moment();
        self.recording = Some(Recording { step, what, from });
        self.note_picture(simulation);
    }

    /// The commands recorded so far, each with the delay until the next command.
    pub(crate) fn recorded(&self, simulation: &Simulation) -> Vec<SolutionCommand> {
        let Some(Recording { from, .. }) = self.recording else { return Vec::new() };
        let timeline = simulation.timeline();
        let so_far = from.events + 1..=timeline.moment().events;
        let commands = timeline.branch().commands();
        let commands = commands.filter(|(event, _)| so_far.contains(event));
        with_waits(&commands.map(|(_, command)| command).collect::<Vec<_>>())
    }

    /// Ends the recording and stores it in its step. If nothing has happened, the step is
    /// unchanged.
    pub(crate) fn keep_recording(&mut self, simulation: &Simulation) {
        let recorded = self.recorded(simulation);
        let Some(Recording { step, what, from }) = self.recording.take() else { return };
        let now = simulation.timeline().moment();
        let Some(step) = self.step_mut(step).filter(|_| now != from) else { return };
        match what {
            Recorded::Beginning => {
                step.commands = recorded.into_iter().map(|recorded| recorded.command).collect();
                step.play_us = Some(now.at_us.saturating_sub(from.at_us));
            }
            Recorded::Solution if recorded.is_empty() => {}
            Recorded::Solution => {
                step.solution = recorded;
                // Give the step a `play_us`. The player keeps time paused until the reader acts
                // only in such a step.
                step.play_us.get_or_insert(0);
            }
        }
    }

    pub(crate) fn drop_recording(&mut self) {
        self.recording = None;
    }

    /// Removes a command from a step. In a solution, the later commands keep their times.
    pub(crate) fn remove_command(&mut self, step: usize, what: Recorded, at: usize) {
        let Some(step) = self.step_mut(step) else { return };
        match what {
            Recorded::Beginning if at < step.commands.len() => drop(step.commands.remove(at)),
            Recorded::Solution if at < step.solution.len() => {
                let removed = step.solution.remove(at);
                let is_last = at == step.solution.len();
                if let Some(before) = at.checked_sub(1).and_then(|at| step.solution.get_mut(at)) {
                    before.wait_us = if is_last { 0 } else { before.wait_us + removed.wait_us };
                }
            }
            _ => {}
        }
    }
}

fn with_waits(commands: &[&TimedCommand]) -> Vec<SolutionCommand> {
    let next_us = commands.iter().skip(1).map(|next| Some(next.at_us)).chain([None]);
    let with_wait = |(timed, next_us): (&&TimedCommand, Option<u64>)| SolutionCommand {
        command: timed.command.clone(),
        wait_us: next_us.map_or(0, |next_us| next_us.saturating_sub(timed.at_us)),
    };
    commands.iter().zip(next_us).map(with_wait).collect()
}
