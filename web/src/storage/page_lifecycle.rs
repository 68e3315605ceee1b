//! Suspends the writer while the browser keeps the page without running it.
//!
//! Browsers keep a page for a while after the user has left it (back-forward cache), and they
//! freeze background tabs. Such a page does not run its cluster, and another tab may need the
//! cluster. So the page releases the disk, and reopens the disk when the page is shown or resumed.
//! A background tab that is not frozen keeps its disk.

use gloo_events::EventListener;
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::spawn_local;
use web_sys::PageTransitionEvent;

use super::Writer;

/// Suspends and resumes a `Writer` when the page is suspended and resumed. Dropping this value
/// removes the event listeners.
pub struct PageLifecycle {
    _listeners: Vec<EventListener>,
}

impl PageLifecycle {
    /// Starts to listen. `on_loss` of [`Disk::open`](super::Disk::open) is called if the disk is
    /// lost meanwhile.
    pub fn follow(writer: &Writer) -> Self {
        let listeners = web_sys::window().and_then(|window| {
            let document = window.document()?;
            let [hidden, shown, frozen, woken] = [(); 4].map(|()| writer.clone());
            Some(vec![
                EventListener::new(&window, "pagehide", move |_| hidden.suspend()),
                EventListener::new(&window, "pageshow", move |event| {
                    if event.unchecked_ref::<PageTransitionEvent>().persisted() {
                        resume(shown.clone());
                    }
                }),
                EventListener::new(&document, "freeze", move |_| frozen.suspend()),
                EventListener::new(&document, "resume", move |_| resume(woken.clone())),
            ])
        });
        Self { _listeners: listeners.unwrap_or_default() }
    }
}

/// Reopens the disk if it was suspended. Otherwise checks that this tab still owns the disk.
fn resume(writer: Writer) {
    spawn_local(async move {
        // An error can be ignored here, because `on_loss` has already received it.
        if writer.resume().await == Ok(false) {
            writer.verify();
        }
    });
}
