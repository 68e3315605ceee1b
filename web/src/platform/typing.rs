//! Brings what the user types into the text field of the tool that they have opened.
//!
//! The field may not exist yet, because its code is still loading. A hidden text area then has the
//! focus, so that pastes and input methods work too, and its text moves to the field later.

use std::cell::RefCell;

use wasm_bindgen::JsCast;
use web_sys::{Document, Element, Event, EventInit, HtmlTextAreaElement, window};

thread_local! {
    /// The hidden text area, and the selector of the field that it stands in for.
    static STAND_IN: RefCell<Option<(HtmlTextAreaElement, &'static str)>> = const { RefCell::new(None) };
}

fn document() -> Option<Document> {
    window()?.document()
}

/// An `<input>` has the same methods, as far as they are used here.
fn field(selector: &str) -> Option<HtmlTextAreaElement> {
    Some(document()?.query_selector(selector).ok()??.unchecked_into())
}

/// Focuses a text field, or takes its text until it exists.
pub(crate) fn focus(selector: &'static str, label: &str) {
    let stand_in = || {
        if let Some((area, _)) = STAND_IN.with_borrow(Clone::clone) {
            return Some(area);
        }
        let area: HtmlTextAreaElement =
            document()?.create_element("textarea").ok()?.unchecked_into();
        area.set_class_name("sr-only typed-ahead");
        area.set_attribute("aria-label", label).ok()?;
        document()?.body()?.append_child(&area).ok()?;
        STAND_IN.set(Some((area.clone(), selector)));
        Some(area)
    };
    if let Some(field) = field(selector).or_else(stand_in) {
        let _ = field.focus();
    }
}

/// Stops waiting for any field but this one.
pub(crate) fn expect_only(selector: Option<&str>) {
    if let Some((area, _)) = STAND_IN.with_borrow_mut(|it| it.take_if(|it| Some(it.1) != selector))
    {
        area.remove();
    }
}

/// Gives the text and the focus to the awaited field, if that exists now.
pub(crate) fn hand_over() {
    let Some((area, selector)) = STAND_IN.with_borrow(Clone::clone) else { return };
    let Some(field) = field(selector) else { return };
    if is_stand_in_focused() {
        let _ = field.focus();
    }
    expect_only(None);
    let typed = area.value();
    // In a form, Enter has sent the lines before it. The form empties the field if it takes them.
    let form = field.closest("form").ok().flatten();
    let (sent, rest) = typed.split_at(form.as_ref().and(typed.rfind('\n')).map_or(0, |at| at + 1));
    if let Some(form) = form {
        append(&field, sent, (&form, "submit"));
    }
    append(&field, rest, (&field, "input"));
}

pub(crate) fn is_stand_in_focused() -> bool {
    STAND_IN.with_borrow(|it| it.as_ref().is_some_and(|it| it.0.matches(":focus") == Ok(true)))
}

/// Adds text, and tells the page with an event of this kind.
fn append(field: &HtmlTextAreaElement, text: &str, (target, kind): (&Element, &str)) {
    let options = EventInit::new();
    options.set_bubbles(true);
    options.set_cancelable(true);
    if !text.is_empty()
        && let Ok(event) = Event::new_with_event_init_dict(kind, &options)
    {
        field.set_value(&(field.value() + text));
        let _ = target.dispatch_event(&event);
    }
}
