//! The form that adds a key, or changes its value.

use raft_sim::Op;
use web_sys::{HtmlInputElement, HtmlTextAreaElement};
use yew::prelude::*;

use super::sending::send;
use crate::model::console::{EditedValue, Sender};
use crate::session::SessionAction;
use crate::ui::PanelProps;
use crate::widgets::deferred::deferred_callback;

#[derive(Clone, Properties, PartialEq)]
pub(super) struct KeyEditorProps {
    pub(super) panel: PanelProps,
    /// `None` for a new key.
    #[prop_or_default]
    pub(super) name: Option<String>,
    /// The value when the editor was opened. A later write does not disturb the user's text.
    #[prop_or_default]
    pub(super) value: EditedValue,
    pub(super) on_close: Callback<()>,
}

#[component]
pub(super) fn KeyEditor(props: &KeyEditorProps) -> Html {
    let lang = props.panel.lang;
    let (name, area, problem) = (use_node_ref(), use_node_ref(), use_state(Html::default));
    let write = {
        let (props, name, area, problem) =
            (props.clone(), name.clone(), area.clone(), problem.setter());
        deferred_callback(move |()| {
            let key = props.name.clone().or_else(|| Some(name.cast::<HtmlInputElement>()?.value()));
            let Some((key, area)) = key.zip(area.cast::<HtmlTextAreaElement>()) else { return };
            match put(&props, key, area.value()) {
                Ok(()) => props.on_close.emit(()),
                Err(why) => problem.set(html! { <p class="problem" role="alert">{ why }</p> }),
            }
        })
    };
    let onkeydown = {
        let (write, close) = (write.clone(), props.on_close.clone());
        deferred_callback(move |event: KeyboardEvent| {
            match event.key().as_str() {
                _ if event.is_composing() => return,
                "Escape" => close.emit(()),
                "Enter" if event.ctrl_key() || event.meta_key() => write.emit(()),
                _ => return,
            }
            event.prevent_default();
            event.stop_propagation();
        })
    };
    let text = &props.value.text;
    let rows = text.split('\n').map(|line| 1 + line.len() / 60).sum::<usize>().clamp(2, 8);
    // Not a `<form>`: Enter in the field of the key would write an empty value.
    html! {
        <div class="key-editor" {onkeydown}>
            if props.name.is_none() {
                <input
                    class="field" ref={name} aria-label={lang.key_field()} placeholder={lang.key_field()}
                    autocomplete="off" autocapitalize="off" autocorrect="off" spellcheck="false"
                />
            }
            <textarea
                class="field" ref={area} aria-label={lang.value_field()} placeholder={lang.value_field()}
                rows={rows.to_string()} defaultvalue={text.clone()} translate="no"
                autocapitalize="off" autocorrect="off" spellcheck="false"
            />
            { (*problem).clone() }
            <div class="key-acts">
                <button class="main" onclick={write.reform(|_| ())} aria-keyshortcuts="Control+Enter">{ lang.write_key() }</button>
                <button class="soft" onclick={props.on_close.reform(|_| ())}>{ lang.cancel() }</button>
                <small>{ if props.value.is_escaped { lang.value_is_escaped() } else { lang.write_key_hint() } }</small>
            </div>
        </div>
    }
}

fn put(props: &KeyEditorProps, key: String, text: String) -> Result<(), String> {
    let KeyEditorProps { panel, value, .. } = props;
    let sender = Sender {
        client: 0,
        to: None,
        peers: panel.session.read(|now| now.world().scenario().stores()),
    };
    let command = value.read(text).and_then(|value| sender.command(Op::Put { key, value }, None));
    send(panel, SessionAction::Command(command.map_err(|why| panel.lang.line_error(&why))?))
}
