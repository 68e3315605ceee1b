//! Takes files that the user drops anywhere on the page.

use web_sys::{DragEvent, File, HtmlInputElement};
use yew::prelude::*;

use crate::platform::files;

/// The events that [`dropped_files`] needs.
pub(super) const DRAG_EVENTS: [&str; 3] = ["dragover", "dragleave", "drop"];

/// Highlights the page while files are dragged over it. Returns the files when they are dropped.
pub(super) fn dropped_files(event: &DragEvent) -> Option<Vec<File>> {
    let data = event.data_transfer().filter(|data| data.types().includes(&"Files".into(), 0))?;
    // A file input handles dropped files itself.
    let input = event.target_dyn_into::<HtmlInputElement>();
    let is_ours = input.is_none_or(|input| input.type_() != "file");
    let root = web_sys::window()?.document()?.document_element()?;
    let _ =
        root.toggle_attribute_with_force("data-dropping", is_ours && event.type_() == "dragover");
    if is_ours {
        // Otherwise the browser would leave the page to show the file.
        event.prevent_default();
    }
    (is_ours && event.type_() == "drop").then(|| files::listed(data.files()))
}
