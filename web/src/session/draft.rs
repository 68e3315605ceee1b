//! The lesson that the user writes.

use std::rc::Rc;

use raft_sim::SharedRun;
use raft_sim::timeline::TimelineError;

use super::Session;
use crate::lessons::draft::{CaptureTarget, LessonDraft};
use crate::lessons::{LessonAction, LessonPlayer};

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
    /// Starts a draft at the present moment, unless there is one.
    pub(crate) fn begin_draft(&self) {
        if self.draft().is_none() {
            self.set_draft(Rc::new(self.read(LessonDraft::begin)));
        }
    }

    /// Starts the user's own lesson as a copy of `lesson`.
    pub(crate) fn write_from(&self, lesson: SharedRun) {
        self.set_draft(Rc::new(LessonDraft::copy_of(lesson)));
    }

    fn set_draft(&self, draft: Rc<LessonDraft>) {
        self.is_draft_kept.set(draft.keep());
        *self.draft.borrow_mut() = Some(draft);
    }

    /// Returns true if the draft would survive a reload as it is.
    pub(crate) fn is_draft_kept(&self) -> bool {
        self.is_draft_kept.get()
    }

    /// Returns true if the run is a step of the draft, which the editor has opened.
    pub(crate) fn shows_draft(&self) -> bool {
        self.shows_draft.get()
    }

    pub(crate) fn draft(&self) -> Option<Rc<LessonDraft>> {
        self.draft.borrow().clone()
    }

    pub(crate) fn edit_draft(&self, change: impl FnOnce(&mut LessonDraft)) {
        if let Some(draft) = &mut *self.draft.borrow_mut() {
            change(Rc::make_mut(draft));
            self.is_draft_kept.set(draft.keep());
        }
        self.mark_changed();
    }

    pub(crate) fn throw_draft(&self) {
        *self.draft.borrow_mut() = None;
        LessonDraft::forget_kept();
        self.mark_changed();
    }

    /// Returns true if the user's actions are being captured for the draft.
    pub(crate) fn is_capturing(&self) -> bool {
        self.draft.borrow().as_ref().is_some_and(|draft| draft.capture().is_some())
    }

    pub(super) fn act_on_draft(&self, what: DraftAction) -> Result<(), TimelineError> {
        let Some(mut draft) = self.draft() else { return Ok(()) };
        match what {
            DraftAction::ShowStep(step) => {
                self.play_draft(&draft.shared(), step, false)?;
                self.read(|simulation| Rc::make_mut(&mut draft).note_picture(simulation));
            }
            DraftAction::StartCapture(step, what) => {
                self.play_draft(&draft.rehearsal(step, what), step, false)?;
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
                if let Some(step) = capture.filter(|it| it.what != CaptureTarget::Solution) {
                    self.play_draft(
                        &draft.shared(),
                        step.step,
                        step.what == CaptureTarget::Reveal,
                    )?;
                }
                self.read(|simulation| Rc::make_mut(&mut draft).note_picture(simulation));
            }
            DraftAction::DropCapture => Rc::make_mut(&mut draft).drop_capture(),
        }
        self.set_draft(draft);
        Ok(())
    }

    /// Shows the draft in the playground: at the moment when the reader starts to act in `step`, or
    /// at the end of its reveal.
    fn play_draft(
        &self,
        shared: &SharedRun,
        step: usize,
        is_reveal: bool,
    ) -> Result<(), TimelineError> {
        let (mut player, mut simulation) = LessonPlayer::open_at(shared, step, is_reveal)?;
        player.act(LessonAction::Explore, &mut simulation)?;
        self.replace_in_memory(simulation);
        player.set_speed(&mut self.simulation.borrow_mut());
        *self.lesson.borrow_mut() = Some(player);
        self.shows_draft.set(true);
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
