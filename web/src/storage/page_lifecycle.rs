//! Suspends the writer while the browser keeps the page without running it.
//!
//! Browsers keep a page for a while after the user has left it (back-forward cache), and they
//! freeze background tabs. Such a page does not run its cluster, and another tab may need the
//! cluster. So the page releases the disk, and reopens the disk when the page is shown or resumed.
//! A background tab that is not frozen keeps its disk.

use js_sys::Reflect;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::spawn_local;
use web_sys::{Event, EventTarget};

use super::Writer;

type Listener = (EventTarget, &'static str, Closure<dyn FnMut(Event)>);

/// Suspends and resumes a `Writer` when the page is suspended and resumed. Dropping this value
/// removes the event listeners.
pub struct PageLifecycle {
    listeners: Vec<Listener>,
}

impl PageLifecycle {
    /// Starts to listen. `on_loss` of [`Disk::open`](super::Disk::open) is called if the disk is
    /// lost meanwhile.
    pub fn follow(writer: &Writer) -> Self {
        let mut lifecycle = Self { listeners: Vec::new() };
        let Some(window) = web_sys::window() else { return lifecycle };
        let hidden = writer.clone();
        lifecycle.listen(&window, "pagehide", move |_| hidden.suspend());
        let shown = writer.clone();
        lifecycle.listen(&window, "pageshow", move |event| {
            let persisted = Reflect::get(&event, &"persisted".into());
            if persisted.is_ok_and(|persisted| persisted.is_truthy()) {
                resume(shown.clone());
            }
        });
        if let Some(document) = window.document() {
            let frozen = writer.clone();
            lifecycle.listen(&document, "freeze", move |_| frozen.suspend());
            let woken = writer.clone();
            lifecycle.listen(&document, "resume", move |_| resume(woken.clone()));
        }
        lifecycle
    }

    fn listen(
        &mut self,
        target: &EventTarget,
        event: &'static str,
        heard: impl FnMut(Event) + 'static,
    ) {
        let heard = Closure::<dyn FnMut(Event)>::new(heard);
        let listener = heard.as_ref().unchecked_ref();
        if target.add_event_listener_with_callback(event, listener).is_ok() {
            self.listeners.push((target.clone(), event, heard));
        }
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

impl Drop for PageLifecycle {
    fn drop(&mut self) {
        for (target, event, heard) in &self.listeners {
            let listener = heard.as_ref().unchecked_ref();
            let _ = target.remove_event_listener_with_callback(event, listener);
        }
    }
}
