//! An editable sentence that replaces a form. Each bold part opens a drop-down list.

use web_sys::HtmlSelectElement;
use yew::prelude::*;

/// Replaces each placeholder in a text such as `"Drop {which} {kind}"` with `part(name)`. Each
/// language can order the placeholders differently.
pub(crate) fn phrase(text: &str, part: impl Fn(&str) -> Html) -> Html {
    let mut pieces = Vec::new();
    let mut rest = text;
    while let Some((before, after)) = rest.split_once('{') {
        let Some((name, next)) = after.split_once('}') else { break };
        pieces.push(html! { { before } });
        pieces.push(part(name));
        rest = next;
    }
    html! { <>{ for pieces }{ rest }</> }
}

#[derive(Properties, PartialEq)]
pub(crate) struct PhrasePartProps {
    /// The name of the list for screen readers.
    pub(crate) label: AttrValue,
    pub(crate) choices: Vec<AttrValue>,
    pub(crate) chosen: usize,
    pub(crate) on_choose: Callback<usize>,
}

/// An editable part of the sentence. An invisible `<select>` covers the text, so that the part is
/// only as wide as the chosen words.
#[component]
pub(crate) fn PhrasePart(props: &PhrasePartProps) -> Html {
    let PhrasePartProps { label, choices, chosen, on_choose } = props;
    let select = use_node_ref();
    {
        // Set the index directly: after the user's first choice, the browser ignores the `selected`
        // attribute.
        let select = select.clone();
        use_effect_with((*chosen, choices.clone()), move |(chosen, _)| {
            if let Some(select) = select.cast::<HtmlSelectElement>() {
                select.set_selected_index(i32::try_from(*chosen).unwrap_or_default());
            }
        });
    }
    let onchange = on_choose.reform(|event: Event| {
        let select = event.target_dyn_into::<HtmlSelectElement>();
        select.and_then(|select| usize::try_from(select.selected_index()).ok()).unwrap_or_default()
    });
    html! {
        <span class="phrase-part">
            <b aria-hidden="true">{ choices.get(*chosen) }</b>
            <select ref={select} aria-label={label} {onchange}>
                { for choices.iter().enumerate().map(|(at, choice)| html! {
                    <option key={at} selected={at == *chosen}>{ choice }</option>
                }) }
            </select>
        </span>
    }
}
