//! The lesson that the user follows.

use raft_sim::SharedRun;
use raft_sim::timeline::TimelineError;

use super::Session;
use super::notices::NoticeKind;
use crate::lessons::{Lesson, LessonAction, LessonPlayer, renewed};

impl Session {
    /// Starts a lesson, or ends the current lesson if `player` is `None`. If the first step starts
    /// at another moment, the next frames seek to that moment.
    pub(super) fn begin_lesson(&self, mut player: Option<LessonPlayer>) {
        if let Some(player) = &mut player {
            // A step without a moment starts at the present moment.
            let begun = player.start(&mut self.simulation.borrow_mut(), self.seek_target.get());
            if let Ok(Some(moment)) = begun {
                self.seek_target.set(Some(moment));
            }
        }
        *self.lesson.borrow_mut() = player;
    }

    pub(super) fn start_lesson(&self, lesson: &'static Lesson) -> Result<(), TimelineError> {
        self.start_in_memory(&lesson.link(), false)?;
        // The lesson's start is near, so seek now. Otherwise the first frame would show another
        // moment.
        self.finish_seek();
        Ok(())
    }

    /// Opens a shared run in memory, and pauses it.
    pub(super) fn open_shared(&self, shared: &SharedRun) -> Result<(), TimelineError> {
        if let Some(lesson) = renewed(shared) {
            self.start_in_memory(&lesson, false)?;
            self.show_notice(NoticeKind::LessonRenewed);
            return Ok(());
        }
        self.start_in_memory(shared, false)?;
        self.remember_origin(shared);
        Ok(())
    }

    pub(super) fn continue_lesson(&self, what: LessonAction) -> Result<(), TimelineError> {
        let mut lesson = self.lesson.borrow_mut();
        let Some(player) = lesson.as_mut() else { return Ok(()) };
        let run = player.run_changes();
        let went = player.act(what, &mut self.simulation.borrow_mut());
        let is_other_run = player.run_changes() != run;
        if what == LessonAction::Leave {
            *lesson = None;
        }
        // Release the borrow first. `forget_run` calls the callbacks of pending requests, and they
        // may read the lesson.
        drop(lesson);
        if is_other_run {
            self.saved_cluster.detach();
            self.forget_run();
        }
        if let Ok(Some(moment)) = went {
            self.seek_target.set(Some(moment));
            self.finish_seek();
        }
        // The step starts even if one of its commands has failed.
        self.revision.set(self.revision.get() + 1);
        went.map(drop)
    }

    pub(super) fn check_lesson_task(&self) {
        if let Some(player) = self.lesson.borrow_mut().as_mut() {
            player.watch(&mut self.simulation.borrow_mut());
        }
    }

    pub(crate) fn read_lesson<T>(&self, read: impl FnOnce(&LessonPlayer) -> T) -> Option<T> {
        self.lesson.borrow().as_ref().map(read)
    }
}
