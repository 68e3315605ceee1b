//! Keyboard navigation for lists of buttons. Each list is one tab stop.

use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

/// The key handler of a list of rows. Arrows, Home and End move the focus in the order of the
/// document. Each row is a button of its own, and only one has `tabindex="0"`: see [`reached`].
pub(crate) fn move_along(event: &KeyboardEvent) {
    let key = event.key();
    if !matches!(key.as_str(), "ArrowDown" | "ArrowUp" | "Home" | "End") {
        return;
    }
    let list = event.current_target().and_then(|list| list.dyn_into::<Element>().ok());
    let Some(rows) = list.and_then(|list| list.query_selector_all("[data-row]").ok()) else {
        return;
    };
    let rows: Vec<Element> =
        (0..rows.length()).filter_map(|at| rows.item(at)?.dyn_into::<Element>().ok()).collect();
    let now = event.target().and_then(|target| target.dyn_into::<Element>().ok());
    let at = rows.iter().position(|row| Some(row) == now.as_ref()).unwrap_or_default();
    let last = rows.len().saturating_sub(1);
    let next = match key.as_str() {
        "ArrowDown" => (at + 1).min(last),
        "ArrowUp" => at.saturating_sub(1),
        "Home" => 0,
        _ => last,
    };
    event.prevent_default();
    event.stop_propagation();
    if let Some(row) = rows.get(next) {
        // The unchecked cast is safe for an SVG element, which also has a `focus` method.
        let _ = row.unchecked_ref::<HtmlElement>().focus();
    }
}

/// Scrolls a list until its selected row is visible. Does nothing if the row is already visible.
pub(crate) fn keep_in_sight(list: &NodeRef) {
    let Some(list) = list.cast::<Element>() else { return };
    let Ok(Some(row)) = list.query_selector("[aria-pressed=true]") else { return };
    let (room, row) = (list.get_bounding_client_rect(), row.get_bounding_client_rect());
    let hidden = (row.top() - room.top()).min(0.0) + (row.bottom() - room.bottom()).max(0.0);
    #[expect(clippy::cast_possible_truncation, reason = "pixels")]
    list.set_scroll_top(list.scroll_top() + hidden.round() as i32);
}

/// Returns the `tabindex` of a row. Tab focuses the selected row. If no row is selected, Tab
/// focuses the row for which the caller passes `is_first`.
pub(crate) fn reached(is_chosen: bool, is_first: bool, any_chosen: bool) -> &'static str {
    if is_chosen || (is_first && !any_chosen) { "0" } else { "-1" }
}
