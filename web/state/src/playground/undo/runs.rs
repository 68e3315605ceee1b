//! Keeps the runs that hold unsaved writes of the user: as an Undo when they are closed, and in
//! sessionStorage during a reload.
//!
//! The address cannot do that. It holds only the shown branch, lags behind a run that plays, and
//! ends at the length of a link.

use raft_model::input::json::from_json;
use raft_model::scenario::COMMANDS_MAX;
use raft_page_model::simulation::Simulation;
use raft_page_model::stored::{Area, Durability, WebStorage};
use raft_world::sharing::SharedRun;
use serde::{Deserialize, Serialize};

use super::Lost;
use crate::address::LaunchOptions;
use crate::playground::Playground;
use crate::screen::{Content, Screen};

/// The key in sessionStorage.
const UNSAVED: &str = "raft-playground-unsaved-runs";

#[derive(Clone, Serialize, Deserialize)]
pub(in crate::playground) struct UnsavedRun {
    pub(in crate::playground) run: SharedRun,
    /// The number of the user's writes in it.
    pub(super) writes: usize,
}

/// What one page leaves to the next one in this tab.
#[derive(Default, Serialize, Deserialize)]
pub(in crate::playground) struct UnsavedRuns {
    /// The run that the address stands for.
    shown: Option<UnsavedRun>,
    others: Vec<UnsavedRun>,
}

impl UnsavedRuns {
    /// Takes what the last page has left. After a reload, `launch` gets the run that it showed.
    pub(in crate::playground) fn take(
        storage: &dyn WebStorage,
        launch: &mut LaunchOptions,
        was_reloaded: bool,
    ) -> Self {
        // A frame shares its sessionStorage with the page around it.
        let text = storage.get(Area::Session, UNSAVED).filter(|_| !launch.embed);
        let mut runs: Self = text.and_then(|text| from_json(&text).ok()).unwrap_or_default();
        match &runs.shown {
            Some(shown) if was_reloaded => {
                (launch.shared, launch.paused) = (Some(Ok(Box::new(shown.run.clone()))), true);
                (launch.lesson, launch.puzzle) = (None, None);
            }
            _ => runs.others.extend(runs.shown.take()),
        }
        runs
    }

    fn add(&mut self, branches: Vec<(SharedRun, usize)>) {
        let written = branches.into_iter().filter(|(_, writes)| *writes > 0);
        self.others.extend(written.map(|(run, writes)| UnsavedRun { run, writes }));
    }

    /// Returns false if the browser has no room, or if a run is past the limits of a scenario.
    fn keep(&self, storage: &dyn WebStorage) -> bool {
        storage.remove(Area::Session, UNSAVED);
        let mut runs = self.shown.iter().chain(&self.others).peekable();
        runs.peek().is_none()
            || runs.all(|it| it.run.validate().is_ok())
                && serde_json::to_string(self)
                    .is_ok_and(|text| storage.set(Area::Session, UNSAVED, &text))
    }
}

fn unsaved_branches(screen: &Screen) -> Vec<(SharedRun, usize)> {
    let run = screen.run.as_ref().filter(|_| screen.unsaved_writes() > 0);
    run.map(|run| Simulation::unsaved_branches(&run.simulation)).unwrap_or_default()
}

/// The moves in a puzzle, if the browser has refused to keep them.
pub(in crate::playground) fn unsaved_attempt(screen: &Screen) -> Option<Lost> {
    let (Content::Puzzle(open), Some(run)) = (&screen.content, &screen.run) else { return None };
    let mut attempt = open.attempt.clone();
    attempt.follow(&run.simulation);
    let is_refused = open.storage.as_ref()?.durability() == Durability::Refused;
    (is_refused && !attempt.moves.is_empty())
        .then_some(Lost::Attempt { attempt, was_other_tab: false })
}

impl Playground {
    pub(in crate::playground) fn inherit_runs(
        &mut self,
        UnsavedRuns { shown, others }: UnsavedRuns,
    ) {
        if let Some(shown) = shown {
            self.simulation_mut().inherit_writes(shown.writes.min(COMMANDS_MAX));
        }
        others.into_iter().for_each(|run| self.offer(Lost::RunBeforeReload(Box::new(run))));
    }

    /// Ends a screen. If that loses writes or moves of the user, Undo shows it again.
    pub(in crate::playground) fn close(&mut self, mut screen: Screen) {
        if let Some(lost) = unsaved_attempt(&screen) {
            self.offer(lost);
        } else if screen.unsaved_writes() > 0
            && let Some(run) = &mut screen.run
        {
            run.simulation.stop_saving();
            run.simulation.set_running(false);
            (run.verdict, run.notices, screen.content) = (None, Vec::new(), Content::Shared);
            self.offer(Lost::Screen(Box::new(screen)));
        }
    }

    pub(super) fn reopen_screen(&mut self, mut screen: Screen) {
        // The notice of the Undo may be in a dialog.
        screen.view.dialog = self.view().without_run().dialog;
        self.push(screen, false);
    }

    pub(super) fn reopen_run(&mut self, UnsavedRun { run, writes }: &UnsavedRun) {
        if self.open_shared(run).is_ok() {
            self.simulation_mut().inherit_writes(COMMANDS_MAX.min(*writes));
            self.finish_seek();
        }
    }

    /// The user goes on, so what was kept for a reload is out of date. After a crash of the tab,
    /// it would replace the newer run in the address.
    pub(in crate::playground) fn forget_kept_runs(&self) {
        if !self.embedded {
            self.browser.remove(Area::Session, UNSAVED);
        }
    }

    /// Keeps all unsaved writes for the next page in this tab. Returns false if the browser should
    /// ask before it leaves.
    pub(in crate::playground) fn prepare_to_leave(&mut self) -> bool {
        if self.embedded {
            return true;
        }
        self.keep_unsent();
        let mut runs = UnsavedRuns::default();
        for offer in &self.offers {
            match &offer.lost {
                Lost::Screen(screen) => runs.add(unsaved_branches(screen)),
                Lost::RunBeforeReload(run) => runs.others.push((**run).clone()),
                _ => {}
            }
        }
        for (at, screen) in self.screens.iter().enumerate() {
            let mut branches = unsaved_branches(screen);
            if at + 1 == self.screens.len() && self.is_run_in_address() && !branches.is_empty() {
                let (mut run, writes) =
                    (self.shared(self.view_settings().to_map()), branches.remove(0).1);
                // The way to the moment of a link may take several frames.
                run.moment = self.run().seek.as_ref().map(|seek| seek.moment).or(run.moment);
                runs.shown = Some(UnsavedRun { run, writes });
            }
            runs.add(branches);
        }
        // The story reloads the page by itself, and a reader must not be asked.
        runs.keep(&*self.browser) || self.content().lesson().is_some() || self.puzzle().is_some()
    }
}
