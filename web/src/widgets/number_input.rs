//! A field for a whole number.

use web_sys::HtmlInputElement;
use yew::prelude::*;

/// A field that shows `value`, a number, and tells which one is typed. What is no number, or not yet,
/// stays in the field and is not told; the browser sends no form with it.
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
    // yew writes a `value` back with each drawing, however little of it was typed; a property only
    // when it changes. This one exists for numbers only: so the type comes first, and the key keeps
    // the element from becoming another kind of field.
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
        // An empty field is no number to a browser.
        assert_eq!([f64::NAN, -5.0, 1.5].map(whole), [None; 3]);
    }
}
