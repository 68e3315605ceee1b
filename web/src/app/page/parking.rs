//! The ways back to the user's own run: the bar, Escape, and the browser's Back.

use std::rc::Rc;

use super::App;
use crate::platform::{animation_frame, url, window};
use crate::session::launch_options::LaunchOptions;
use crate::session::{Session, SessionAction};
use crate::ui::{Place, ViewSettings};

impl App {
    /// Keeps the browser's history in step with the session, and remembers the view to return to.
    pub(super) fn follow_place(&mut self, session: &Session) {
        if session.shows_own_run() {
            // The run keeps its own phase. To go there again could move it.
            self.own_view = ViewSettings { phase: None, ..self.view_settings() };
        } else if session.simulates_plain_run() && !session.shows_what_if() {
            self.interrupted_view = ViewSettings { phase: None, ..self.view_settings() };
        }
        if self.history.follow(session) {
            self.url_sync.reset();
            self.url_sync.update(session, &self.view_settings(), animation_frame::now_ms());
        }
    }

    /// Notes what a lesson is about to replace. `is_lesson` is false for any other run that opens.
    pub(super) fn remember_place(&mut self, session: &Session, is_lesson: bool) {
        if session.read_lesson(|_| ()).is_none() {
            let waits = session.shows_own_run()
                || session.shows_unsaved_writes() && !session.shows_what_if();
            let is_elsewhere = is_lesson && !waits && !session.is_embedded();
            if is_elsewhere {
                self.update_address(session);
            }
            session.replace_before_lesson(url::fragment().filter(|_| is_elsewhere));
        }
    }

    /// Brings the address up to date now, however recently it has changed.
    pub(super) fn update_address(&mut self, session: &Session) {
        self.url_sync.reset();
        self.url_sync.update(session, &self.view_settings(), f64::MAX);
        self.url_sync.reset();
    }

    /// Shows the run that waits, with the tool and the selection that it had.
    pub(super) fn return_to_previous_run(&mut self, session: &Rc<Session>) {
        self.return_by(session, Session::return_to_previous_run);
    }

    fn return_by(&mut self, session: &Rc<Session>, way: fn(&Rc<Session>)) {
        let was_shown = session.shows_own_run();
        way(session);
        if !was_shown {
            self.notice_opening(session);
            self.leave_tools();
            self.set_large(false);
            let view = if session.is_parked() { &self.interrupted_view } else { &self.own_view };
            self.look_as(view.clone());
        }
        window::focus_after_render(".player .play");
    }

    /// Returns true if Escape has nothing else to close. A recording and the code editor are
    /// places of work, which one key too many must not close.
    pub(super) fn escape_returns(&self, session: &Session) -> bool {
        session.parked_us().is_some() && self.selected.is_none() && !session.shows_recording()
    }

    /// Follows Back or Forward to an entry of the user's own run. Returns false if the entry's
    /// address has to be opened instead.
    pub(super) fn return_to_entry(
        &mut self,
        session: &Rc<Session>,
        address: &LaunchOptions,
    ) -> bool {
        let Some(Place::OwnRun { key, side_branch }) = Place::of_entry() else { return false };
        let is_in_memory = key == session.own_run_key() && session.has_own_run();
        if !is_in_memory && address.shared.is_some() {
            return false;
        }
        if !session.shows_own_run() {
            self.return_by(session, Session::return_to_own_run);
        }
        if session.side_branch().is_some_and(|shown| Some(shown) != side_branch) {
            self.return_by(session, Session::return_to_own_run);
        }
        if !is_in_memory && session.is_detached() {
            session.reopen_saved_cluster();
        } else if let Some(id) = side_branch.filter(|_| is_in_memory) {
            // If the user has removed that branch, the kept one stays.
            let _ = session.act(SessionAction::SwitchBranch(id));
        }
        self.look_as(ViewSettings { phase: None, ..ViewSettings::from_map(&address.view) });
        true
    }
}
