//! A segmented control: a choice between a few options that are all visible.

use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct SegmentsProps {
    /// The name of the group for screen readers.
    pub(crate) label: AttrValue,
    pub(crate) names: Vec<AttrValue>,
    pub(crate) chosen: Option<usize>,
    pub(crate) on_choose: Callback<usize>,
}

/// Tab focuses the selected option, and the arrow keys select another option.
#[component]
pub(crate) fn Segments(props: &SegmentsProps) -> Html {
    let SegmentsProps { label, names, chosen, on_choose } = props;
    let reached = chosen.unwrap_or(0);
    let onkeydown = {
        let (on_choose, count) = (on_choose.clone(), names.len());
        Callback::from(move |event: KeyboardEvent| {
            let next = match event.key().as_str() {
                "ArrowRight" | "ArrowDown" => (reached + 1) % count,
                "ArrowLeft" | "ArrowUp" => (reached + count - 1) % count,
                _ => return,
            };
            event.prevent_default();
            event.stop_propagation();
            let row = event.current_target().and_then(|row| row.dyn_into::<Element>().ok());
            let button = row.and_then(|row| row.children().item(u32::try_from(next).ok()?));
            if let Some(button) = button.and_then(|button| button.dyn_into::<HtmlElement>().ok()) {
                let _ = button.focus();
            }
            on_choose.emit(next);
        })
    };
    let segment = |(at, name): (usize, &AttrValue)| {
        html! {
            <button
                key={at} type="button" role="radio" aria-checked={(*chosen == Some(at)).to_string()}
                tabindex={if at == reached { "0" } else { "-1" }}
                onclick={on_choose.reform(move |_: MouseEvent| at)}
            >
                { name }
            </button>
        }
    };
    html! {
        <div class="segments" role="radiogroup" aria-label={label} {onkeydown}>
            { for names.iter().enumerate().map(segment) }
        </div>
    }
}
