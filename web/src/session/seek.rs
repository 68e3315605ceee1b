//! Moves the simulation to another moment.

use raft_model::scenario::Moment;
use raft_world::timeline::TimelineError;

use super::{Session, SessionAction};
use crate::platform::animation_frame::now_ms;

/// Time limit for finishing a seek before an action, in milliseconds.
const FINISH_SEEK_MS: f64 = 100.0;
/// `seek_percent` reports no progress when at most this much virtual time is left, because the seek
/// then ends too soon for the user to read it.
const NEAR_US: u64 = 1_000_000;

impl Session {
    /// Runs towards the target while `in_time` returns true, so that a long run does not block the
    /// page.
    pub(super) fn continue_seek(&self, moment: Moment, in_time: impl Fn() -> bool) -> bool {
        if self.jobs.judged_link.get().is_some() {
            return false;
        }
        let mut simulation = self.simulation.borrow_mut();
        let timeline = simulation.timeline_mut();
        if timeline.run_until(moment.at_us, in_time) || timeline.world().violation().is_some() {
            self.finish_at(timeline, moment);
            self.seek_target.set(None);
            if simulation.is_recording() {
                self.arrive_in_recording(&mut simulation);
            }
            if let Some(player) = self.lesson.borrow_mut().as_mut() {
                // Ignore a failed command of the lesson step, because the step's text is still
                // useful.
                let _ = player.arrive(&mut simulation);
            }
        }
        true
    }

    /// Tries to reach the target at once. Returns true if the simulation is there.
    pub(super) fn finish_seek(&self) -> bool {
        if let Some(moment) = self.seek_target.get() {
            let deadline = now_ms() + FINISH_SEEK_MS;
            self.continue_seek(moment, || now_ms() < deadline);
        }
        !self.is_seeking()
    }

    /// Returns true while the simulation runs to the moment of a link or a lesson.
    pub(crate) fn is_seeking(&self) -> bool {
        self.seek_target.get().is_some()
    }

    /// Returns the progress of the seek, in percent. None if there is no seek, or the target is
    /// near.
    pub(crate) fn seek_percent(&self) -> Option<u64> {
        let target_us = self.seek_target.get()?.at_us;
        self.read(|simulation| {
            let (from_us, now_us) =
                (simulation.timeline().start().at_us, simulation.world().now_us());
            let is_far = target_us.saturating_sub(now_us) > NEAR_US;
            is_far.then(|| now_us.saturating_sub(from_us) * 100 / (target_us - from_us).max(1))
        })
    }

    /// Goes to another moment or branch, and pauses there.
    pub(super) fn navigate(&self, action: SessionAction) -> Result<(), TimelineError> {
        let goes = !matches!(action, SessionAction::RenameBranch(..));
        if goes && !self.finish_seek() {
            if self.shows_recording() {
                return Err(TimelineError::OnTheWay);
            }
            // A new navigation cancels the pending seek.
            self.seek_target.set(None);
        }
        let mut simulation = self.simulation.borrow_mut();
        simulation.playback_mut().skip_gap();
        if goes {
            simulation.set_running(false);
        }
        let ticks = action == SessionAction::StepTick;
        let timeline = simulation.timeline_mut();
        match action {
            SessionAction::PreviousNarrationLine => simulation.go_to_last_news(),
            SessionAction::StepForward => simulation.step_forward(),
            SessionAction::StepTick if self.shows_recording() => {
                // Unlike `Timeline::tick`, `go_to_time` stops at the end of the recording.
                let world = timeline.world();
                timeline.go_to_time(world.now_us() + world.scenario().settings.tick_us);
            }
            SessionAction::StepTick => timeline.tick(),
            SessionAction::StepBack => simulation.step_back(),
            SessionAction::MoveInReady(peer, how) => simulation.move_in_ready(peer, how),
            SessionAction::BackTick => timeline.tick_back(),
            SessionAction::Undo => drop(timeline.undo()),
            SessionAction::GoToStart => timeline.go_to(timeline.start()),
            SessionAction::GoToPresent => timeline.go_to(timeline.head()),
            SessionAction::GoToTime(at_us) => timeline.go_to_time(at_us),
            SessionAction::GoToEvent(number) => timeline.go_to_event(number),
            SessionAction::GoToViolation(moment) if moment.events > timeline.head().events => {
                // The judge has reported it, and the run has not got that far yet.
                self.seek_target.set(Some(moment));
            }
            SessionAction::GoToViolation(moment) => timeline.go_to_event(moment.events),
            SessionAction::GoToOutcome(moment) => simulation.go_to_outcome(moment),
            SessionAction::Fork => timeline.fork()?,
            SessionAction::SwitchBranch(id) => timeline.switch(id)?,
            SessionAction::RenameBranch(id, name) => timeline.rename(id, &name)?,
            _ => {}
        }
        if ticks {
            simulation.apply_due_commands();
        }
        Ok(())
    }

    /// Handles events at once, regardless of the speed. Returns their number.
    pub(crate) fn step(&self, events: u64) -> u64 {
        if self.is_observing() || self.is_puzzle_time_up() {
            return 0;
        }
        let handled = self.simulation.borrow_mut().step(events);
        self.limit_puzzle_time();
        if self.read(|now| now.world().violation().is_some()) {
            self.keep_attempt(false);
        }
        self.save();
        self.mark_changed();
        handled
    }
}
