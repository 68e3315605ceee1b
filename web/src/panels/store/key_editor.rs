//! The form that adds a key, or changes its value.

use std::cell::RefCell;

use raft_sim::Op;
use web_sys::{HtmlInputElement, HtmlTextAreaElement};
use yew::prelude::*;

use super::sending::send;
use crate::model::console::{EditedValue, Sender};
use crate::session::SessionAction;
use crate::ui::PanelProps;
use crate::widgets::deferred::deferred_callback;

thread_local! {
    /// Outlives the form, which closes with its row and with the tool.
    static UNSENT: RefCell<Vec<Unsent>> = RefCell::default();
}

/// What the user has typed, and has neither written nor cancelled.
#[derive(Clone)]
struct Unsent {
    /// Another run may have a key of the same name.
    run_id: u64,
    /// `None` for a new key.
    of: Option<String>,
    new_name: String,
    value: EditedValue,
}

fn unsent(run_id: u64, key: Option<&str>) -> Option<Unsent> {
    let is_it = |it: &&Unsent| it.run_id == run_id && it.of.as_deref() == key;
    UNSENT.with_borrow(|all| all.iter().find(is_it).cloned())
}

pub(super) fn unsent_value(panel: &PanelProps, key: Option<&str>) -> Option<EditedValue> {
    Some(unsent(panel.session.run_id(), key)?.value)
}

/// Restores the unsent text in the two fields. The callback keeps their text, or with false drops it.
#[hook]
fn use_unsent(props: &KeyEditorProps, name: &NodeRef, area: &NodeRef) -> Callback<bool> {
    let fields = (props.name.clone(), name.clone(), area.clone());
    let run_id = props.panel.session.run_id();
    use_effect_with(fields.clone(), move |(of, name, area)| {
        if let Some(unsent) = unsent(run_id, of.as_deref()) {
            name.cast::<HtmlInputElement>().inspect(|it| it.set_value(&unsent.new_name));
            area.cast::<HtmlTextAreaElement>().inspect(|it| it.set_value(&unsent.value.text));
        }
    });
    let ((of, name, area), is_escaped) = (fields, props.value.is_escaped);
    deferred_callback(move |keeps: bool| {
        let new_name = name.cast::<HtmlInputElement>().map(|it| it.value()).unwrap_or_default();
        let text = area.cast::<HtmlTextAreaElement>().map(|it| it.value()).unwrap_or_default();
        let value = EditedValue { text, is_escaped };
        let typed = Unsent { run_id, of: of.clone(), new_name, value };
        UNSENT.with_borrow_mut(|all| {
            all.retain(|it| it.of != of);
            all.extend(keeps.then_some(typed));
        });
    })
}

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
    let keep = use_unsent(props, &name, &area);
    let oninput = keep.reform(|_| true);
    let close = props.on_close.reform(move |()| keep.emit(false));
    let write = {
        let close = close.clone();
        let (props, name, area, problem) =
            (props.clone(), name.clone(), area.clone(), problem.setter());
        deferred_callback(move |()| {
            let key = props.name.clone().or_else(|| Some(name.cast::<HtmlInputElement>()?.value()));
            let Some((key, area)) = key.zip(area.cast::<HtmlTextAreaElement>()) else { return };
            match put(&props, key, area.value()) {
                Ok(()) => close.emit(()),
                Err(why) => problem.set(html! { <p class="problem" role="alert">{ why }</p> }),
            }
        })
    };
    let onkeydown = {
        let (write, close) = (write.clone(), close.clone());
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
        <div class="key-editor" {onkeydown} {oninput}>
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
                <button class="soft" onclick={close.reform(|_| ())}>{ lang.cancel() }</button>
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
