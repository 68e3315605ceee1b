//! Futures that wait for time to pass, or for the state of the page to change.

use std::cell::Cell;

use futures_util::future::{Either, select};
use gloo_events::EventListener;
use gloo_timers::future::TimeoutFuture;
use js_sys::Reflect;
use wasm_bindgen_futures::spawn_local;
use web_sys::{Document, window};
use yew::platform::pinned::oneshot;

/// Pauses before each retry, in milliseconds.
const PAUSES_MS: [u32; 4] = [0, 100, 500, 2_000];

/// Counts the retries of an operation.
#[derive(Debug, Default)]
pub(crate) struct Retries(usize);

impl Retries {
    /// Waits until the next retry. A background tab waits until it is visible. Returns false after
    /// the last retry.
    pub(crate) async fn next(&mut self) -> bool {
        let Some(&pause_ms) = PAUSES_MS.get(self.0) else { return false };
        self.0 += 1;
        if pause_ms > 0 {
            TimeoutFuture::new(pause_ms).await;
            until_visible().await;
        }
        true
    }
}

/// Runs tasks one at a time, in the order in which they arrive.
#[derive(Default)]
pub(crate) struct TaskQueue {
    end_of_last: Cell<Option<oneshot::Receiver<()>>>,
}

impl TaskQueue {
    pub(crate) async fn run(&self, task: impl Future<Output = ()>) {
        // Dropping the sender wakes the next task.
        let (_sender, end) = oneshot::channel();
        if let Some(end_of_previous) = self.end_of_last.replace(Some(end)) {
            let _ = end_of_previous.await;
        }
        task.await;
    }
}

/// Resolves when the user really opens the page. A browser may load the page in advance
/// (prerendering). Such a page cannot get a Web Lock yet, and another tab may still run the
/// cluster.
pub(crate) async fn until_activated() {
    until("prerenderingchange", |document| {
        // Browsers without prerendering do not have this property.
        Reflect::get(document, &"prerendering".into()).is_ok_and(|is| is.is_truthy())
    })
    .await;
}

/// Returns true if the tab is in the background.
pub(crate) fn is_hidden() -> bool {
    window().and_then(|window| window.document()).is_some_and(|document| document.hidden())
}

pub(crate) async fn until_visible() {
    until("visibilitychange", web_sys::Document::hidden).await;
}

/// Runs `work`. Resolves to true when it is done, or to false after `ms` milliseconds. The work
/// continues in both cases.
pub(crate) async fn with_timeout(ms: u32, work: impl Future<Output = ()> + 'static) -> bool {
    let (sender, done) = oneshot::channel();
    spawn_local(async move {
        work.await;
        let _ = sender.send(());
    });
    matches!(select(done, TimeoutFuture::new(ms)).await, Either::Left(_))
}

/// Waits for events of the document while `waits` returns true.
async fn until(event: &'static str, waits: impl Fn(&Document) -> bool) {
    let Some(document) = window().and_then(|window| window.document()) else { return };
    while waits(&document) {
        let (sender, heard) = oneshot::channel();
        let _listener = EventListener::once(&document, event, |_| _ = sender.send(()));
        let _ = heard.await;
    }
}
