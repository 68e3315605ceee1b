//! Copies text to the clipboard and reports the result.

use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use crate::i18n::Lang;
use crate::platform::clipboard;

/// Copies `text` to the clipboard, and puts a confirmation into `status`. If the browser refuses,
/// `status` gets a text area instead, from which the user can copy the text by hand.
pub(crate) fn copy(text: String, lang: Lang, status: UseStateHandle<Html>) {
    let written = clipboard::write(&text);
    spawn_local(async move {
        status.set(if written.await {
            lang.copied().into()
        } else {
            html! {
                <label>
                    { lang.copy_refused() }
                    <textarea class="link-text" readonly=true rows="3" value={text} />
                </label>
            }
        });
    });
}
