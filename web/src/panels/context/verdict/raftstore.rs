//! What the recorder of TinyKV's raftstore has found.

use raft_sim::internal::{RaftstoreFinding, last_timeout, raftstore_findings};
use raft_sim::recording::Recording;
use yew::prelude::*;

use super::go_to;
use super::quote::quote;
use crate::model::entry_text::shortened;
use crate::ui::PanelProps;

/// At most this many characters of a recorder's line are shown.
const LINE_MAX: usize = 400;
/// A timeout has a line for the request, and one for each store.
const TIMEOUT_LINES_MAX: usize = 10;

pub(super) fn violations(recording: &Recording, panel: &PanelProps) -> Html {
    let lang = panel.lang;
    let violation = |finding: &RaftstoreFinding<'_>| {
        html! {
            <>
                <header><h2>{ finding.rule.headline(lang.into()) }</h2></header>
                <p class="advice"><samp>{ shortened(finding.facts, LINE_MAX) }</samp></p>
                { finding.quote.as_ref().map(|line| quote(line, None, lang)) }
                <p class="advice"><b>{ lang.where_to_look() }</b>{ finding.rule.advice(lang.into()) }</p>
                <p class="acts">
                    <button class="main" onclick={go_to(finding.moment.events, panel)}>
                        { lang.go_to_violation() }
                    </button>
                </p>
            </>
        }
    };
    raftstore_findings(recording).iter().map(violation).collect()
}

/// Renders what the test has waited for in vain, and the peers of the region at that time.
pub(super) fn timeout(recording: &Recording) -> Html {
    let lines = last_timeout(recording).unwrap_or_default().lines().take(TIMEOUT_LINES_MAX);
    lines
        .map(|line| html! { <p class="hint"><samp>{ shortened(line, LINE_MAX) }</samp></p> })
        .collect()
}
