//! Tells other tabs that a cluster was saved.
//!
//! The message has no content. Other tabs read the database, where they see only complete
//! transactions.

use wasm_bindgen::prelude::*;
use web_sys::BroadcastChannel;

/// A `BroadcastChannel` with the name of the database. None if the browser has no such channels.
pub(super) struct ChangeChannel(Option<BroadcastChannel>);

impl ChangeChannel {
    pub(super) fn open(name: &str) -> Self {
        Self(BroadcastChannel::new(name).ok())
    }

    pub(super) fn notify(&self) {
        if let Some(channel) = &self.0 {
            let _ = channel.post_message(&JsValue::NULL);
        }
    }

    /// Calls `heard` after each change that another tab has saved. The closure must outlive the
    /// channel.
    pub(super) fn on_change(&self, heard: &Closure<dyn FnMut()>) {
        if let Some(channel) = &self.0 {
            channel.set_onmessage(Some(heard.as_ref().unchecked_ref()));
        }
    }
}

impl Drop for ChangeChannel {
    fn drop(&mut self) {
        if let Some(channel) = &self.0 {
            channel.set_onmessage(None);
            channel.close();
        }
    }
}
