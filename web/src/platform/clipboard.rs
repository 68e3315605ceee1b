//! The clipboard.

use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::Clipboard;

/// Copies `text`. Resolves to false if the browser refuses, or has no clipboard because the page was
/// loaded without encryption.
pub(crate) fn write(text: &str) -> impl Future<Output = bool> + use<> {
    // Start the write outside the future, because browsers allow it only during the click.
    let written = clipboard().map(|clipboard| clipboard.write_text(text));
    async move {
        match written {
            Some(written) => JsFuture::from(written).await.is_ok(),
            None => false,
        }
    }
}

/// Returns `navigator.clipboard`. Browsers leave it out on pages without encryption, but the getter of
/// `web-sys` assumes that it exists.
fn clipboard() -> Option<Clipboard> {
    let navigator = web_sys::window()?.navigator();
    let clipboard = js_sys::Reflect::get(&navigator, &JsValue::from_str("clipboard")).ok()?;
    clipboard.is_object().then(|| clipboard.unchecked_into())
}
