//! Short texts that the browser keeps: for all tabs in localStorage, or for one in sessionStorage.
//!
//! A setting is simply written. Work of the user goes through `storage/kept_work.rs`.

use web_sys::{Event, Storage, window};
use yew::Callback;

use super::window::listen;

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

/// Calls `changed` whenever another tab may have changed localStorage.
pub(crate) fn watch_other_tabs(changed: impl Fn() + 'static) {
    let changed = Callback::from(move |_: Event| changed());
    // A page in the back/forward cache misses the `storage` events.
    for event in ["storage", "pageshow"] {
        listen(event, changed.clone());
    }
}
