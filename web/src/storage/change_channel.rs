//! Tells other tabs that a cluster was saved.
//!
//! The message has no content. Other tabs read the database, where they see only complete
//! transactions.

use js_sys::Function;
use wasm_bindgen::prelude::*;

#[wasm_bindgen]
extern "C" {
    /// Our own binding. The binding in `web-sys` includes more than we need.
    type BroadcastChannel;

    #[wasm_bindgen(catch, constructor)]
    fn new(name: &str) -> Result<BroadcastChannel, JsValue>;

    #[wasm_bindgen(catch, method, js_name = postMessage)]
    fn post_message(this: &BroadcastChannel, message: &JsValue) -> Result<(), JsValue>;

    #[wasm_bindgen(method, setter)]
    fn set_onmessage(this: &BroadcastChannel, listener: Option<&Function>);

    #[wasm_bindgen(method)]
    fn close(this: &BroadcastChannel);
}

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
