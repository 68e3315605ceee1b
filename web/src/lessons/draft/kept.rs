//! Keeps the draft in localStorage, so that it survives a reload.

use raft_sim::{SharedRun, from_json};

use super::LessonDraft;
use crate::platform::kept::Kept;

/// The key in localStorage. The value is the JSON of a lesson's file, which need not be valid yet.
const DRAFT: &str = "raft-playground-draft";

impl LessonDraft {
    /// The draft of an earlier visit.
    pub(crate) fn kept() -> Option<Self> {
        Self::from_json(&Kept::ForAllTabs.get(DRAFT)?)
    }

    /// Returns false if the browser refuses, or if the draft is past a limit of the format. The
    /// version that was kept last then stays.
    pub(crate) fn keep(&self) -> bool {
        let json = self.shared().to_json();
        Self::from_json(&json).is_some() && Kept::ForAllTabs.set(DRAFT, &json)
    }

    pub(crate) fn forget_kept() {
        Kept::ForAllTabs.remove(DRAFT);
    }

    /// Reads a draft without validating it, because an unfinished one may lack its title.
    pub(in crate::lessons) fn from_json(json: &str) -> Option<Self> {
        let draft = Self::of(from_json::<SharedRun>(json).ok()?);
        (!draft.content.steps.is_empty()).then_some(draft)
    }
}
