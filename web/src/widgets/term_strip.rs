//! A static strip of terms: each has its colour and its number.

use yew::prelude::*;

use crate::widgets::term_class;

/// Draws a band for each `(term, start, width)`. Start and width are in hundredths of a percent.
pub(crate) fn term_strip(terms: impl IntoIterator<Item = (u64, u64, u64)>) -> Html {
    let percent = |place: u64| format!("{}.{:02}%", place / 100, place % 100);
    html! {
        <svg class="term-strip" aria-hidden="true">
            { for terms.into_iter().map(|(term, from, width)| html! {
                <svg class={term_class(term)} x={percent(from)} width={percent(width)}>
                    <rect class="band" width="100%" height="100%" />
                    <rect class="chip" width="1.125rem" height="100%" />
                    <text x="0.5625rem" y="50%" dy="0.36em">{ term }</text>
                </svg>
            }) }
        </svg>
    }
}
