//! Keeps the draft in localStorage, so that it survives a reload.

use raft_model::input::json::from_json;
use raft_world::sharing::SharedRun;

use super::LessonDraft;
use crate::platform::kept::KeptWork;

/// The key in localStorage. The value is the JSON of a lesson's file, which need not be valid yet.
const DRAFT: &str = "raft-playground-draft";

impl LessonDraft {
    pub(crate) fn storage() -> KeptWork {
        KeptWork::open(DRAFT)
    }

    pub(crate) fn stored_in(storage: &KeptWork) -> Option<Self> {
        Self::from_json(storage.text()?)
    }

    /// None if the draft is past a limit of the format, and could not be read back.
    pub(crate) fn to_json(&self) -> Option<String> {
        Some(self.shared().to_json()).filter(|json| Self::from_json(json).is_some())
    }

    /// Reads a draft without validating it, because an unfinished one may lack its title.
    pub(in crate::lessons) fn from_json(json: &str) -> Option<Self> {
        let draft = Self::of(from_json::<SharedRun>(json).ok()?);
        (!draft.content.steps.is_empty()).then_some(draft)
    }
}
