//! Short texts that the browser keeps: for all tabs in localStorage, or for one in sessionStorage.
//!
//! A setting is simply written. Work of the user goes through [`KeptWork`], because each tab holds a
//! copy of it, and an old copy must not replace what another tab has stored since.

use wasm_bindgen::prelude::*;
use web_sys::{Storage, window};

#[derive(Clone, Copy)]
pub(crate) enum Kept {
    ForAllTabs,
    /// The text survives a reload, but not the closing of the tab.
    ForThisTab,
}

impl Kept {
    fn storage(self) -> Option<Storage> {
        match self {
            Self::ForAllTabs => window()?.local_storage().ok()?,
            Self::ForThisTab => window()?.session_storage().ok()?,
        }
    }

    pub(crate) fn get(self, key: &str) -> Option<String> {
        self.storage()?.get_item(key).ok()?
    }

    /// Returns false if the browser refuses to keep the text.
    pub(crate) fn set(self, key: &str, text: &str) -> bool {
        self.storage().is_some_and(|storage| storage.set_item(key, text).is_ok())
    }

    pub(crate) fn remove(self, key: &str) {
        if let Some(storage) = self.storage() {
            // This fails only where nothing can be kept.
            let _ = storage.remove_item(key);
        }
    }
}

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
    /// Taken over from a tab of 0.7.0 or earlier. Its further edits need no Undo: one for each key
    /// would push out the Undo that holds this tab's work.
    Unannounced,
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

    /// Returns true if this tab's copy would survive a reload.
    pub(crate) fn is_saved(&self) -> bool {
        self.own_copy != OwnCopy::Unsaved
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
        let is_unannounced = stored.as_ref().is_some_and(|text| !self.was_announced(text));
        let needs_undo = match self.own_copy {
            OwnCopy::Read => is_unannounced && self.seen.is_some(),
            OwnCopy::Unannounced => false,
            OwnCopy::Written => is_unannounced || stored.is_none(),
            OwnCopy::Unsaved => true,
        };
        self.own_copy = if is_unannounced { OwnCopy::Unannounced } else { OwnCopy::Read };
        self.seen = stored;
        Some(ChangedElsewhere { needs_undo })
    }

    /// Stores `text`, unless another tab has stored something else meanwhile. `None` stands for work
    /// that could not be read back: the last text then stays.
    pub(crate) fn write(&mut self, text: Option<String>) -> Option<ChangedElsewhere> {
        if self.follow().is_some() && self.seen.is_some() && self.seen != text {
            return Some(ChangedElsewhere { needs_undo: true });
        }
        let is_stored = |text: &String| self.text() == Some(text) || self.announce_and_set(text);
        match text.filter(is_stored) {
            Some(text) => (self.seen, self.own_copy) = (Some(text), OwnCopy::Written),
            None => self.own_copy = OwnCopy::Unsaved,
        }
        None
    }

    /// A tab of 0.7.0 or earlier writes without reading first, and announces nothing. The replaced
    /// text is named, too, because another tab may look between the two writes.
    fn announce_and_set(&self, text: &str) -> bool {
        let checksums = [self.text().unwrap_or_default(), text].map(checksum).join(" ");
        Kept::ForAllTabs.set(&self.announcement_key(), &checksums);
        Kept::ForAllTabs.set(&self.key, text)
    }

    fn was_announced(&self, text: &str) -> bool {
        let checksums = Kept::ForAllTabs.get(&self.announcement_key()).unwrap_or_default();
        checksums.split(' ').any(|it| it == checksum(text))
    }

    fn announcement_key(&self) -> String {
        format!("checksums-of-{}", self.key)
    }

    /// Call [`follow`](Self::follow) first, so that the Undo holds what is removed.
    pub(crate) fn remove(&mut self) {
        Kept::ForAllTabs.remove(&self.key);
        (self.seen, self.own_copy) = (None, OwnCopy::Read);
    }
}

fn checksum(text: &str) -> String {
    crc32fast::hash(text.as_bytes()).to_string()
}

/// Calls `changed` whenever another tab may have changed localStorage.
pub(crate) fn watch_other_tabs(changed: impl Fn() + 'static) {
    let Some(window) = window() else { return };
    let listener = Closure::<dyn Fn()>::new(changed);
    // A page in the back/forward cache misses the `storage` events.
    for event in ["storage", "pageshow"] {
        let _ = window.add_event_listener_with_callback(event, listener.as_ref().unchecked_ref());
    }
    listener.forget();
}
