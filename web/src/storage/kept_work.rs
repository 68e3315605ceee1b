//! Work of the user in localStorage. Each tab holds a copy of it, and an old copy must not replace
//! what another tab has stored since.

use super::work_mirror::{self, Durability};
use crate::platform::kept::Kept;

/// One piece of the user's work in localStorage, as this tab knows it.
#[derive(Debug)]
pub(crate) struct KeptWork {
    key: String,
    /// The text that this tab has last read or written.
    seen: Option<String>,
    own_copy: OwnCopy,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum OwnCopy {
    Read,
    Written,
    Unsaved,
}

/// Another tab has changed the work. The caller takes [`KeptWork::text`] in place of its own copy.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ChangedElsewhere {
    /// True if work of this tab is stored nowhere now, so the caller must offer it as an Undo.
    pub(crate) needs_undo: bool,
}

impl KeptWork {
    pub(crate) fn open(key: impl Into<String>) -> Self {
        let key = key.into();
        Self { seen: Kept::ForAllTabs.get(&key), key, own_copy: OwnCopy::Read }
    }

    pub(crate) fn text(&self) -> Option<&str> {
        self.seen.as_deref()
    }

    /// Tells whether this tab's copy would survive a crash of the browser.
    pub(crate) fn durability(&self) -> Durability {
        match self.own_copy {
            OwnCopy::Unsaved => Durability::Refused,
            _ => work_mirror::durability(&self.key),
        }
    }

    /// Call this if the browser has refused another part of the same work.
    pub(crate) fn mark_unsaved(&mut self) {
        self.own_copy = OwnCopy::Unsaved;
    }

    /// Reads the stored text again. Returns `None` if it is the one that this tab knows.
    pub(crate) fn follow(&mut self) -> Option<ChangedElsewhere> {
        let stored = Kept::ForAllTabs.get(&self.key);
        if stored == self.seen {
            return None;
        }
        let needs_undo = match self.own_copy {
            OwnCopy::Read => false,
            OwnCopy::Written => stored.is_none(),
            OwnCopy::Unsaved => true,
        };
        self.own_copy = OwnCopy::Read;
        self.seen = stored;
        Some(ChangedElsewhere { needs_undo })
    }

    /// Stores `text`, unless another tab has stored something else meanwhile. `None` stands for work
    /// that could not be read back: the last text then stays.
    pub(crate) fn write(&mut self, text: Option<String>) -> Option<ChangedElsewhere> {
        if self.follow().is_some() && self.seen.is_some() && self.seen != text {
            return Some(ChangedElsewhere { needs_undo: true });
        }
        let is_stored =
            |text: &String| self.text() == Some(text) || work_mirror::set(&self.key, text);
        match text.filter(is_stored) {
            Some(text) => (self.seen, self.own_copy) = (Some(text), OwnCopy::Written),
            None => self.own_copy = OwnCopy::Unsaved,
        }
        None
    }

    /// Call [`follow`](Self::follow) first, so that the Undo holds what is removed.
    pub(crate) fn remove(&mut self) {
        Kept::ForAllTabs.remove(&self.key);
        work_mirror::copy(&self.key);
        (self.seen, self.own_copy) = (None, OwnCopy::Read);
    }
}
