//! A field for a whole number.

use web_sys::HtmlInputElement;
use yew::prelude::*;

/// A number field that shows `value` and emits each whole number that the user types. Invalid or
/// incomplete input stays in the field and is not emitted. The browser does not submit a form with
/// such input.
pub(crate) fn number_field(
    value: String,
    min: u64,
    max: Option<u64>,
    label: Option<&'static str>,
    typed: Callback<u64>,
) -> Html {
    let oninput = Callback::from(move |event: InputEvent| {
        let input = event.target_dyn_into::<HtmlInputElement>();
        if let Some(number) = input.and_then(|input| whole(input.value_as_number())) {
            typed.emit(number);
        }
    });
    // Yew rewrites `value` in every render, which would overwrite incomplete input. So set the
    // property `valueAsNumber`, which Yew writes only when it changes. Only number inputs have this
    // property. Therefore `type` must come before it, and `key` stops Yew from reusing the element
    // for another kind of field.
    html! {
        <input
            key="number" type="number" required=true min={min.to_string()}
            max={max.map(|max| max.to_string())} aria-label={label}
            ~valueAsNumber={value} {oninput}
        />
    }
}

/// Converts the browser's number to an integer. None if it is negative, fractional or NaN.
fn whole(number: f64) -> Option<u64> {
    #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "checked")]
    (number >= 0.0 && number.fract() == 0.0).then_some(number as u64)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_no_whole_number_is_none_yet() {
        assert_eq!([0.0, 7.0, 1e3].map(whole), [Some(0), Some(7), Some(1_000)]);
        // The browser reports an empty field as NaN.
        assert_eq!([f64::NAN, -5.0, 1.5].map(whole), [None; 3]);
    }
}
