//! Web workers: this program on a thread of its own, so that the page stays responsive.
//!
//! `www/start.js` gives the compiled program to the worker, and `www/worker.js` starts it there.
//! Page and worker exchange text. A worker handles one task after the other and cannot be
//! interrupted. To end a task early, drop the [`WorkerHandle`].

use std::cell::RefCell;

use js_sys::{Function, Object, Reflect};
use wasm_bindgen::prelude::*;
use web_sys::{DedicatedWorkerGlobalScope, ErrorEvent, MessageEvent, Worker};

/// Handles the tasks of the page, if this program runs in a worker. Returns false if it runs in a
/// page. `work` gets the task, and a function that sends an answer.
pub(crate) fn serve(work: impl Fn(&str, &dyn Fn(String)) + 'static) -> bool {
    let Ok(scope) = js_sys::global().dyn_into::<DedicatedWorkerGlobalScope>() else { return false };
    let page = scope.clone();
    let on_message = Closure::<dyn Fn(MessageEvent)>::new(move |message: MessageEvent| {
        let task = message.data().as_string().unwrap_or_default();
        work(&task, &|answer| {
            // Posting text cannot fail.
            let _ = page.post_message(&answer.into());
        });
    });
    scope.set_onmessage(Some(on_message.into_js_value().unchecked_ref()));
    true
}

/// A worker. Dropping the handle ends it, even during a task.
pub struct WorkerHandle {
    worker: Worker,
    // The handle keeps these closures alive, because the browser calls them for the worker's
    // events.
    _on_message: Closure<dyn Fn(MessageEvent)>,
    _on_error: Closure<dyn Fn(ErrorEvent)>,
}

impl WorkerHandle {
    /// Starts a worker. `on_answer` gets its answers. `on_failure` gets the reason if the worker does
    /// not start or fails.
    ///
    /// # Errors
    /// The browser refuses to start a worker.
    pub fn start(
        on_answer: impl Fn(String) + 'static,
        on_failure: impl Fn(String) + 'static,
    ) -> Result<Self, String> {
        let start = Reflect::get(&js_sys::global(), &"raftWorker".into());
        let start = start.and_then(JsCast::dyn_into::<Function>).map_err(error_text)?;
        let worker = start.call0(&JsValue::NULL).map_err(error_text)?;
        let worker = worker.dyn_into::<Worker>().map_err(error_text)?;
        let on_message = Closure::<dyn Fn(MessageEvent)>::new(move |message: MessageEvent| {
            on_answer(message.data().as_string().unwrap_or_default());
        });
        let on_error = Closure::<dyn Fn(ErrorEvent)>::new(move |error: ErrorEvent| {
            error.prevent_default();
            on_failure(error.message());
        });
        worker.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
        worker.set_onerror(Some(on_error.as_ref().unchecked_ref()));
        Ok(Self { worker, _on_message: on_message, _on_error: on_error })
    }

    pub fn post(&self, task: &str) {
        // Posting text cannot fail.
        let _ = self.worker.post_message(&task.into());
    }
}

impl Drop for WorkerHandle {
    fn drop(&mut self) {
        self.worker.terminate();
    }
}

fn error_text(error: JsValue) -> String {
    String::from(Object::from(error).to_string())
}

/// Drops the worker after the current callback has returned. A worker must not be dropped in its
/// own callback.
pub(crate) fn end_later(slot: &RefCell<Option<WorkerHandle>>) {
    let worker = slot.take();
    wasm_bindgen_futures::spawn_local(async move { drop(worker) });
}
