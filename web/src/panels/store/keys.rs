//! The table of the store's keys, with their values and the peers that have each value.

use yew::prelude::*;

use super::keys_model::{KeyLine, StoreView};
use crate::i18n::Lang;
use crate::ui::{PanelProps, Selection, UiAction};
use crate::widgets::rows::{move_along, reached};

pub(super) fn keys(panel: &PanelProps, view: &StoreView) -> Html {
    let lang = panel.lang;
    if view.keys.is_empty() {
        return html! { <p class="hint">{ lang.store_has_no_keys() }</p> };
    }
    let selected = |line: &KeyLine| {
        let key = Selection::Key(line.key.as_str().into());
        panel.is_selected(&key)
    };
    let chosen = view.keys.iter().find(|line| selected(line));
    let row = |(at, line): (usize, &KeyLine)| {
        let is_selected = selected(line);
        let what = UiAction::SelectInTool(Selection::Key(line.key.as_str().into()));
        html! {
            <tr key={line.key.clone()} class={is_selected.then_some("selected")}>
                <th scope="row">
                    <button
                        data-row="" tabindex={reached(is_selected, at == 0, chosen.is_some())}
                        aria-pressed={is_selected.to_string()} onclick={panel.does::<MouseEvent>(what)}
                        title={line.key.clone()}
                    >
                        { &line.key }
                    </button>
                </th>
                <td title={line.value.clone()}>{ value(line, lang) }</td>
                <td>{ holders(line, lang) }</td>
            </tr>
        }
    };
    html! {
        <>
            <div class="key-window">
                <table class="keys-table" aria-label={lang.store_keys()} onkeydown={|event| move_along(&event)}>
                    <thead>
                        <tr>
                            <th scope="col">{ lang.key_field() }</th>
                            <th scope="col">{ lang.value_field() }</th>
                            <th scope="col">{ lang.column_holders() }</th>
                        </tr>
                    </thead>
                    <tbody>{ for view.keys.iter().enumerate().map(row) }</tbody>
                </table>
                if view.left_out > 0 { <p class="hint">{ lang.more_rows(view.left_out) }</p> }
            </div>
            <p class="hint whose">{ whose(view, chosen, lang) }</p>
        </>
    }
}

/// Draws the value of a key. A write that is not applied yet is grey.
fn value(line: &KeyLine, lang: Lang) -> Html {
    let text = |value: &Option<String>| value.clone().unwrap_or_else(|| lang.absent().into());
    match (&line.value, &line.next) {
        (now, None) => text(now).into(),
        (Some(now), Some(next)) => {
            html! { <span class="next">{ now }{ " → " }{ text(next) }</span> }
        }
        (None, Some(next)) => html! { <span class="next">{ text(next) }</span> },
    }
}

/// Draws a dot for each peer, filled if the peer has the key's value, and the count of these peers.
fn holders(line: &KeyLine, lang: Lang) -> Html {
    let (has, all) = (line.holders.iter().filter(|has| **has).count(), line.holders.len());
    let text = if has == all { lang.all_of_them().into() } else { lang.count_of(has, all) };
    html! {
        <>
            <span class="pips" aria-hidden="true">
                { for line.holders.iter().map(|has| html! { <i class={has.then_some("has")} /> }) }
            </span>
            { text }
        </>
    }
}

/// Names the peer whose values are shown. If other peers have a different value for the selected
/// key, lists their values instead.
fn whose(view: &StoreView, chosen: Option<&KeyLine>, lang: Lang) -> String {
    match chosen {
        Some(line) if !line.others.is_empty() => {
            let other = |(peer, value): &(u64, Option<String>)| {
                lang.peer_holds(*peer, value.as_deref().unwrap_or(lang.absent()))
            };
            lang.list(&line.others.iter().map(other).collect::<Vec<_>>())
        }
        _ if view.leads => lang.store_of_leader(view.peer),
        _ => lang.store_of_peer(view.peer),
    }
}
