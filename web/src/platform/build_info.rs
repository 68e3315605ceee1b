//! The version of the page, and updates. `cargo xtask dist` writes the version into the page, and
//! `www/start.js` reports updates. A development build has neither.

use js_sys::{Function, Reflect};
use wasm_bindgen::prelude::*;
use web_sys::{Element, Event, window};
use yew::Callback;

use super::window::listen;

/// The build information of the page. Empty texts in a development build.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct BuildInfo {
    /// For example `0.1.0`.
    pub version: String,
    /// The hash of the commit. Ends with `-dirty` if files differed from the commit.
    pub commit: String,
    /// The day of the commit, for example `2026-11-21`.
    pub date: String,
    /// The SHA-256 hash of the wasm file in hexadecimal, as `sha256sum` prints it.
    pub wasm_sha256: String,
    /// The seeds that CI runs for every change, for example `0..50000`.
    pub seeds: String,
    /// The reason why the page does not work offline. Empty if it works offline, and `None` while
    /// this is unknown.
    pub offline: Option<String>,
}

impl BuildInfo {
    /// Reads the build information from the page.
    pub fn read() -> Self {
        let Some(root) = root() else { return Self::default() };
        let text = |name: &str| root.get_attribute(name).unwrap_or_default();
        Self {
            version: text("data-version"),
            commit: text("data-commit"),
            date: text("data-commit-date"),
            wasm_sha256: text("data-wasm-sha256"),
            seeds: text("data-seeds"),
            offline: root.get_attribute("data-offline"),
        }
    }
}

/// Calls `ready` when a newer version is available, or at once if it is available already. Calls
/// `ready` again for each later version, and after another tab has installed an update.
pub fn watch_updates(ready: impl Fn() + 'static) {
    if root().is_some_and(|root| root.has_attribute("data-update")) {
        ready();
    }
    listen("raft-update", Callback::from(move |_: Event| ready()));
}

/// Reloads the page with the newer version.
pub fn take_update() {
    let take = Reflect::get(&js_sys::global(), &"raftUpdate".into());
    if let Ok(take) = take.and_then(JsCast::dyn_into::<Function>) {
        let _ = take.call0(&JsValue::NULL);
    }
}

fn root() -> Option<Element> {
    window()?.document()?.document_element()
}
