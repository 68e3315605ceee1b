//! Draws requests as pills in the lanes of their clients, and the threads that lead down from them.
//! The style is that of the CSS class `answers`.

use yew::prelude::*;

/// The height of a pill with its rim.
pub(crate) const PILL: usize = 26;
/// The margin above a pill. It enlarges the touch target.
const ABOVE: usize = 9;
/// A minimum width keeps short requests readable.
const PILL_WIDTH_MIN: u32 = 30;

/// The place of the lanes in a drawing.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Lanes {
    /// The width of the margin with the names of the clients.
    pub left: u32,
    pub right: u32,
    pub top: usize,
    /// The distance from one lane to the next.
    pub step: usize,
}

/// A request that acts as a button.
pub(crate) struct PillButton {
    pub key: u64,
    pub row: usize,
    pub from: u32,
    pub to: u32,
    pub text: String,
    /// The name for screen readers.
    pub name: Option<String>,
    pub class: Classes,
    pub is_chosen: bool,
    pub tabindex: &'static str,
    pub onclick: Callback<MouseEvent>,
    pub onkeydown: Callback<KeyboardEvent>,
}

impl Lanes {
    /// The y position of the upper edge of the pills in a row.
    pub(crate) fn above(self, row: usize) -> usize {
        self.top + row * self.step + ABOVE
    }

    /// The y position of the lower edge of the pills in a row.
    pub(crate) fn below(self, row: usize) -> usize {
        self.above(row) + PILL
    }

    /// Draws a line for each row, with the name of its client.
    pub(crate) fn lines(self, rows: &[Option<u64>], name: impl Fn(u64) -> String) -> Html {
        let lane = |(row, client): (usize, &Option<u64>)| {
            let y = self.above(row) + PILL / 2;
            html! {
                <>
                    <path class="lane" d={format!("M{} {y}H{}", self.left, self.right)} />
                    if let Some(client) = client {
                        <text class="client" x="4" y={(y + 5).to_string()}>{ name(*client) }</text>
                    }
                </>
            }
        };
        html! { <>{ for rows.iter().enumerate().map(lane) }</> }
    }

    /// Draws a pill, and `decoration` on top of it.
    pub(crate) fn pill(self, pill: PillButton, decoration: Html) -> Html {
        let PillButton { key, row, name, is_chosen, tabindex, onclick, onkeydown, .. } = pill;
        let top = self.above(row) + 1;
        let wide = (pill.to - pill.from).max(PILL_WIDTH_MIN);
        let from = pill.from.min(pill.to.saturating_sub(PILL_WIDTH_MIN).max(self.left));
        let class = classes!("pill", pill.class, is_chosen.then_some("chosen"));
        let (x, middle) = (from.to_string(), (from + wide / 2).to_string());
        html! {
            <g
                {key} {class} role="button" {tabindex} data-row="" aria-label={name}
                aria-pressed={is_chosen.to_string()} {onclick} {onkeydown}
            >
                <rect
                    class="hit" x={x.clone()} y={(self.above(row) - ABOVE).to_string()}
                    width={wide.to_string()} height={self.step.min(44).to_string()}
                />
                <rect {x} y={top.to_string()} width={wide.to_string()} height="24" rx="12" />
                <text x={middle} y={(top + 16).to_string()}>{ pill.text }</text>
                { decoration }
            </g>
        }
    }

    /// The SVG path of a thread. It falls from `x` in a row, and bends to the point `(to, end)`.
    pub(crate) fn thread(self, (x, row): (u32, usize), (to, end): (u32, usize)) -> String {
        let (y, bend) = (self.below(row), end - 30);
        format!("M{x} {y}V{bend}C{x} {} {to} {} {to} {end}", end - 8, bend + 8)
    }
}
