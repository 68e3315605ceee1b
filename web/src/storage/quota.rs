//! The persistence and size of the browser's storage, as information for the user.

use js_sys::{Function, Promise, Reflect};
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;

use super::idb;

/// The browser's retention policy for saved clusters.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Persistence {
    /// The browser keeps the clusters until the user deletes them.
    Persistent,
    /// The browser may delete the clusters when space is short, after a long time without a visit,
    /// or when a private window closes.
    BestEffort,
    Unknown,
}

/// The browser's estimate for all data of this origin. It is rounded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StorageEstimate {
    pub used: u64,
    pub quota: u64,
}

impl Persistence {
    pub async fn current() -> Self {
        Self::from_answer(call("persisted").await)
    }

    /// Asks the browser to keep the clusters until the user deletes them. Some browsers show a
    /// permission prompt, so call this only after an action of the user.
    pub async fn request() -> Self {
        Self::from_answer(call("persist").await)
    }

    fn from_answer(answer: Option<JsValue>) -> Self {
        match answer.and_then(|answer| answer.as_bool()) {
            Some(true) => Self::Persistent,
            Some(false) => Self::BestEffort,
            None => Self::Unknown,
        }
    }
}

impl StorageEstimate {
    /// None if the browser gives no estimate.
    pub async fn current() -> Option<Self> {
        let estimate = call("estimate").await?;
        let number = |name: &str| {
            let value = Reflect::get(&estimate, &name.into()).ok()?;
            idb::to_u64(&value)
        };
        Some(Self { used: number("usage")?, quota: number("quota")? })
    }
}

/// Calls a method of `navigator.storage`. None if it is missing or fails.
async fn call(method: &str) -> Option<JsValue> {
    let navigator = web_sys::window()?.navigator();
    let storage = Reflect::get(&navigator, &"storage".into()).ok()?;
    let method: Function = Reflect::get(&storage, &method.into()).ok()?.dyn_into().ok()?;
    let promise: Promise = method.call0(&storage).ok()?.dyn_into().ok()?;
    JsFuture::from(promise).await.ok()
}
