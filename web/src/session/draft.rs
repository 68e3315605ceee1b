//! The lesson that the user writes.

use std::rc::Rc;

use raft_sim::SharedRun;
use raft_sim::timeline::TimelineError;

use super::Session;
use crate::lessons::LessonPlayer;
use crate::lessons::draft::{CaptureTarget, LessonDraft};

/// An action of the lesson editor that affects the shown run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum DraftAction {
    /// Show the moment at which the reader starts to act in this step.
    ShowStep(usize),
    /// Go to this step, and capture the author's actions.
    StartCapture(usize, CaptureTarget),
    KeepCapture,
    DropCapture,
}

impl Session {
    /// Returns true if the lesson editor is open.
    pub(crate) fn writes_lesson(&self) -> bool {
        self.writes_lesson.get()
    }

    /// Opens or closes the editor. If there is no draft, opening starts a draft at the present
    /// moment.
    pub(crate) fn write_lesson(&self, write: bool) {
        self.writes_lesson.set(write);
        if write && self.draft().is_none() {
            let draft = self.read(LessonDraft::begin);
            *self.draft.borrow_mut() = Some(Rc::new(draft));
        }
        self.mark_changed();
    }

    /// Starts the user's own lesson as a copy of `lesson`, and opens the editor.
    pub(crate) fn write_from(&self, lesson: SharedRun) {
        *self.draft.borrow_mut() = Some(Rc::new(LessonDraft::of(lesson)));
        self.writes_lesson.set(true);
    }

    pub(crate) fn draft(&self) -> Option<Rc<LessonDraft>> {
        self.draft.borrow().clone()
    }

    pub(crate) fn edit_draft(&self, change: impl FnOnce(&mut LessonDraft)) {
        if let Some(draft) = &mut *self.draft.borrow_mut() {
            change(Rc::make_mut(draft));
        }
        self.mark_changed();
    }

    pub(crate) fn throw_draft(&self) {
        *self.draft.borrow_mut() = None;
        self.write_lesson(false);
    }

    /// Returns true if the user's actions are being captured for the draft.
    pub(crate) fn is_capturing(&self) -> bool {
        self.draft.borrow().as_ref().is_some_and(|draft| draft.capture().is_some())
    }

    pub(super) fn act_on_draft(&self, what: DraftAction) -> Result<(), TimelineError> {
        let Some(mut draft) = self.draft() else { return Ok(()) };
        match what {
            DraftAction::ShowStep(step) => {
                self.play_draft(&draft.shared(), step)?;
                self.read(|simulation| Rc::make_mut(&mut draft).note_picture(simulation));
            }
            DraftAction::StartCapture(step, what) => {
                self.play_draft(&draft.rehearsal(step, what), step)?;
                self.read(|simulation| {
                    Rc::make_mut(&mut draft).start_capture(step, what, simulation);
                });
            }
            DraftAction::KeepCapture => {
                let capture = draft.capture();
                self.simulation.borrow_mut().playback_mut().set_running(false);
                self.read(|simulation| Rc::make_mut(&mut draft).keep_capture(simulation));
                // Replay the step, so that the author sees it as a reader will: all captured
                // commands run at once.
                if let Some(step) = capture.filter(|it| it.what == CaptureTarget::Beginning) {
                    self.play_draft(&draft.shared(), step.step)?;
                }
                self.read(|simulation| Rc::make_mut(&mut draft).note_picture(simulation));
            }
            DraftAction::DropCapture => Rc::make_mut(&mut draft).drop_capture(),
        }
        *self.draft.borrow_mut() = Some(draft);
        Ok(())
    }

    /// Shows the draft at the moment when the reader starts to act in `step`.
    fn play_draft(&self, shared: &SharedRun, step: usize) -> Result<(), TimelineError> {
        let (player, simulation) = LessonPlayer::open_at(shared, step)?;
        self.replace_in_memory(simulation);
        player.set_speed(&mut self.simulation.borrow_mut());
        *self.lesson.borrow_mut() = Some(player);
        Ok(())
    }

    /// Stops capturing the author's actions. Call this when another run replaces the run of the
    /// capture.
    pub(super) fn forget_capture(&self) {
        if self.is_capturing()
            && let Some(draft) = &mut *self.draft.borrow_mut()
        {
            Rc::make_mut(draft).drop_capture();
        }
    }
}
