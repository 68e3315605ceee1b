//! The part of the program that is loaded after the first screen.
//!
//! The first screen needs no tool, dialog, lesson or recording. So `xtask/page/src/split.rs` moves each
//! function that is called only inside [`DeferredCode::run`] into a second wasm file. One call from
//! elsewhere keeps a function in the first download. A development build is not split.

use std::cell::Cell;
use std::future::poll_fn;
use std::hint::black_box;
use std::pin::pin;

use js_sys::{Function, Promise, Reflect};
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;

thread_local! {
    static IS_LOADED: Cell<bool> = Cell::new(loader().is_none());
}

/// Proves that the deferred code is loaded.
#[derive(Clone, Copy, Debug)]
pub(crate) struct DeferredCode(());

impl DeferredCode {
    pub(crate) fn loaded() -> Option<Self> {
        IS_LOADED.get().then_some(Self(()))
    }

    /// Returns `None` if the code cannot be had now. The next call tries again.
    pub(crate) async fn load() -> Option<Self> {
        if !IS_LOADED.get() {
            let loading: Promise = loader()?.call0(&JsValue::NULL).ok()?.unchecked_into();
            IS_LOADED.set(JsFuture::from(loading).await.is_ok());
        }
        Self::loaded()
    }

    /// Calls `work`. The build finds this function by its name.
    #[inline(never)]
    pub(crate) fn run<T>(self, work: impl FnOnce() -> T) -> T {
        // Otherwise the optimiser could call this early, or in place of an equal function.
        black_box("deferred code");
        work()
    }

    /// Like [`run`](Self::run), for a future.
    pub(crate) async fn finish<T>(self, work: impl Future<Output = T>) -> T {
        let mut work = pin!(work);
        poll_fn(|context| self.run(|| work.as_mut().poll(context))).await
    }
}

/// The function of `www/start.js`. None if the program is not split.
fn loader() -> Option<Function> {
    Reflect::get(&js_sys::global(), &"raftDeferredCode".into()).ok()?.dyn_into().ok()
}
