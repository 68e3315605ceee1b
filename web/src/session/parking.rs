//! Parks the user's own run while the page shows another one.
//!
//! A lesson, a puzzle, a link, a recording and the code editor each need the page's simulation.
//! The user's run waits in memory meanwhile, and keeps its saved cluster open. Only one run is ever
//! parked, on the branch that was shown. A side branch and "What if" need no other simulation, but
//! the user returns from them in the same way. If a lesson replaces any other view, it returns to
//! the address of that view.

use std::rc::Rc;

use raft_sim::Moment;

use super::Session;
use crate::model::simulation::Simulation;

pub(super) struct ParkedRun {
    simulation: Simulation,
    seek_target: Option<Moment>,
    comes_from_story: bool,
}

impl Session {
    pub(crate) fn is_parked(&self) -> bool {
        self.parked.borrow().is_some()
    }

    /// Returns true if the page's simulation is the user's own run, on any of its branches.
    pub(super) fn simulates_own_run(&self) -> bool {
        !self.embedded
            && !self.is_parked()
            && self.lesson.borrow().is_none()
            && self.puzzle().is_none()
            && !self.read(Simulation::is_recording)
    }

    pub(crate) fn shows_own_run(&self) -> bool {
        self.simulates_own_run() && !self.shows_what_if()
    }

    /// Returns false if there is nothing in memory to return to, as after a link to a lesson.
    pub(crate) fn has_own_run(&self) -> bool {
        self.is_parked() || self.simulates_own_run()
    }

    /// The id of the shown branch, if it is a side branch of the user's own run.
    pub(crate) fn side_branch(&self) -> Option<u64> {
        let id = self.read(|now| now.is_on_side_branch().then(|| now.timeline().branch().id()));
        id.filter(|_| self.shows_own_run())
    }

    /// The time at which the user's run waits, for the bar that leads back to it. None if the run is
    /// shown or has not begun, or if a lesson needs only its close button.
    pub(crate) fn parked_us(&self) -> Option<u64> {
        if let Some(ParkedRun { simulation, .. }) = &*self.parked.borrow() {
            let is_no_loss = simulation.is_untouched() || self.before_lesson.borrow().is_some();
            return (!(self.shows_lesson() && is_no_loss)).then(|| simulation.world().now_us());
        }
        let waits_us = self.read(|now| match self.shows_what_if() {
            true => now.has_begun().then(|| now.world().now_us()),
            false => now.is_on_side_branch().then(|| now.kept_head_us()),
        });
        waits_us.filter(|_| self.simulates_own_run())
    }

    /// Sets the address that a lesson returns to, and returns the previous one.
    pub(crate) fn replace_before_lesson(&self, address: Option<String>) -> Option<String> {
        self.before_lesson.replace(address)
    }

    /// Calls `edit` with the run that the saved cluster belongs to.
    pub(super) fn with_saved_run<T>(&self, edit: impl FnOnce(&mut Simulation) -> T) -> T {
        match &mut *self.parked.borrow_mut() {
            Some(parked) => edit(&mut parked.simulation),
            None => edit(&mut self.simulation.borrow_mut()),
        }
    }

    /// Shows a run in memory, and parks the user's own run if that was shown.
    pub(super) fn replace_in_memory(&self, next: Simulation) {
        self.close_what_if();
        let parks = self.simulates_own_run() && !self.is_placeholder();
        let (seek_target, comes_from_story) = (self.seek_target.get(), self.comes_from_story());
        let mut simulation = self.replace(next);
        if parks {
            simulation.set_running(false);
            self.parked.replace(Some(ParkedRun { simulation, seek_target, comes_from_story }));
        }
        self.detach_shown_run();
    }

    /// Returns true if the shown run only fills the page until another one is opened.
    fn is_placeholder(&self) -> bool {
        match self.is_detached() {
            true => !self.read(Simulation::has_begun),
            false => !self.saves(self.cluster()) && !self.read(Simulation::was_changed_by_user),
        }
    }

    /// Shows the user's own run as they have left it, paused. From a side branch, goes to the kept
    /// one. If there is no run in memory, opens their saved cluster.
    pub(crate) fn return_to_own_run(self: &Rc<Self>) {
        let was_covered = self.shows_what_if();
        self.close_what_if();
        self.before_lesson.take();
        if let Some(parked) = self.parked.take() {
            let playback = parked.simulation.playback().clone();
            self.replace(parked.simulation);
            *self.simulation.borrow_mut().playback_mut() = playback;
            self.seek_target.set(parked.seek_target);
            self.comes_from_story.set(parked.comes_from_story);
            self.remove_notices_about_run();
            self.count_run();
        } else if self.simulates_own_run() && was_covered {
            self.simulation.borrow_mut().set_running(false);
        } else if self.simulates_own_run() {
            self.simulation.borrow_mut().return_to_kept_branch();
            self.forget_past_read();
        } else {
            self.reopen_saved_cluster();
        }
        self.save();
        self.mark_changed();
    }
}
