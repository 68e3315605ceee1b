//! Asks the browser to keep the page's storage for good, and tells the user once if it refuses.

use raft_page_lessons::puzzles::Puzzle;
use raft_page_model::stored::{Area, Persistence};

use crate::browser::Handle;
use crate::effect::Effect;
use crate::notices::NoticeKind;
use crate::playground::Playground;
use crate::playground::loads::Load;
use crate::screen::Badge;

/// The key in localStorage that is set once the user was told.
const TOLD: &str = "raft-playground-storage-refusal-told";

/// Something of their own that the user has stored.
#[derive(Clone)]
pub(in crate::playground) enum Work {
    Cluster(u64),
    Draft,
    Attempt(&'static Puzzle),
    Patterns,
    /// The function of the code editor that downloads the code.
    Code(Handle),
}

impl Playground {
    /// The first call of a visit asks the browser.
    pub(in crate::playground) fn ask_to_keep(&mut self, work: Work) {
        if self.last_work.replace(work).is_none() && !self.embedded {
            let ticket = self.loads.start(Load::Persistence);
            self.effects.push(Effect::AskPersistence(ticket));
        }
    }

    pub(in crate::playground) fn note_persistence(&mut self, answer: Persistence) {
        if answer == Persistence::BestEffort && self.browser.get(Area::Local, TOLD).is_none() {
            self.browser.set(Area::Local, TOLD, "1");
            self.notify(NoticeKind::NotPersistent);
        }
    }

    /// Returns false if "your work is saved" would be taken for a run that is not.
    pub(in crate::playground) fn shows_kept_work(&self) -> bool {
        match self.last_work {
            Some(Work::Cluster(cluster)) => {
                self.saved_cluster() == Some(cluster)
                    && matches!(self.badge(), Badge::Saved { .. } | Badge::WithinEvent)
            }
            _ => self.simulation().unsaved_writes() == 0,
        }
    }

    pub(in crate::playground) fn download_last_work(&mut self) {
        match self.last_work.clone() {
            Some(Work::Cluster(cluster)) => self.rescue(cluster),
            // The user has discarded it meanwhile.
            Some(Work::Draft) if self.draft().is_none() => {
                self.remove_notice(&NoticeKind::NotPersistent);
            }
            Some(Work::Draft) => self.download_draft(),
            Some(Work::Attempt(puzzle)) => self.download_attempt(puzzle),
            Some(Work::Patterns) => self.download_patterns(),
            Some(Work::Code(save_file)) => self.effects.push(Effect::Call(save_file)),
            None => {}
        }
    }
}
