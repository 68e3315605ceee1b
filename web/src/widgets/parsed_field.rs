//! A text field whose value is parsed and formatted again, such as a list with commas.

use web_sys::HtmlInputElement;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct ParsedFieldProps {
    pub(crate) value: String,
    pub(crate) on_input: Callback<String>,
    #[prop_or_default]
    pub(crate) placeholder: Option<&'static str>,
}

/// Shows the text as it was typed until the focus leaves. Yew writes `value` in every render, which
/// would otherwise reformat an incomplete text.
#[component]
pub(crate) fn ParsedField(props: &ParsedFieldProps) -> Html {
    let typed = use_state(|| None::<String>);
    let oninput = {
        let typed = typed.setter();
        props.on_input.reform(move |event: InputEvent| {
            let text = event.target_unchecked_into::<HtmlInputElement>().value();
            typed.set(Some(text.clone()));
            text
        })
    };
    let value = typed.as_ref().unwrap_or(&props.value).clone();
    html! { <input {value} {oninput} onblur={move |_| typed.set(None)} placeholder={props.placeholder} /> }
}
