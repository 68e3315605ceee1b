//! Decides whether a letter is text or a shortcut, when no text field has the focus.
//!
//! After the user opens a tool with text fields, letters are text until they turn to another part of
//! the page.

use std::cell::Cell;
use std::pin::pin;
use std::rc::Rc;
use std::task::{self, Waker};

use wasm_bindgen_futures::spawn_local;
use web_sys::Element;
use yew::prelude::*;

use super::App;
use crate::platform::{typing, window};
use crate::session::Session;
use crate::ui::Tool;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Typing {
    Off,
    /// The user has opened a tool.
    Expected,
    /// They have clicked into the tool, or have been in one of its fields.
    InTool,
    /// They have typed a letter since.
    Begun,
}

/// Returns a state that follows the clicks and the focus.
pub(super) fn watch_attention() -> Rc<Cell<Typing>> {
    let typing = Rc::new(Cell::new(Typing::Off));
    let state = Rc::clone(&typing);
    let clicked = move |event: Event| {
        state.set(if has_target(&event, "#tool, #tool *") { Typing::InTool } else { Typing::Off });
    };
    window::listen("pointerdown", Callback::from(clicked));
    let state = Rc::clone(&typing);
    let focused = move |event: Event| {
        if has_target(&event, "input, textarea, [contenteditable]") && state.get() != Typing::Off {
            state.set(Typing::InTool);
        }
    };
    window::listen("focusin", Callback::from(focused));
    typing
}

/// Lets the page handle each key before the browser acts on it.
///
/// After a slow render, yew pauses its queue until a timer fires. By then it would be too late to
/// focus a field for the key, or to cancel it.
pub(super) fn listen_for_keys(on_key: Callback<KeyboardEvent>) {
    let pressed = move |event: KeyboardEvent| {
        on_key.emit(event.clone());
        // If the field replaced its stand-in now, it would miss this event, and Enter would not send.
        if !typing::is_stand_in_focused() {
            spawn_local(async { run_yew_queue() });
        }
    };
    window::listen("keydown", Callback::from(pressed));
}

/// The first poll does all the work. Two awaited flushes would wake each other for ever.
fn run_yew_queue() {
    let _ = pin!(yew::scheduler::flush()).poll(&mut task::Context::from_waker(Waker::noop()));
}

fn has_target(event: &Event, selector: &str) -> bool {
    event.target_dyn_into::<Element>().is_some_and(|it| it.matches(selector) == Ok(true))
}

impl App {
    fn text_field(&self, session: &Session) -> Option<&'static str> {
        match self.front_tool().filter(|_| !self.large && !session.is_embedded())? {
            // These say only that they are not available.
            Tool::Store | Tool::Bugs if session.shows_recording() => None,
            Tool::Bugs if session.puzzle().is_some() => None,
            tool => tool.text_field(),
        }
    }

    pub(super) fn begin_typing(&self, session: &Session) {
        self.typing.set(Typing::Expected);
        // A keyboard on the screen would cover the tool.
        if !window::is_touched() {
            self.focus_text_field(session);
        }
    }

    fn focus_text_field(&self, session: &Session) {
        if let Some((field, tool)) = self.text_field(session).zip(self.front_tool()) {
            typing::expect_only(Some(field));
            typing::focus(field, tool.name(self.lang));
        }
    }

    pub(super) fn deliver_typed_text(&self, session: &Session) {
        typing::expect_only(self.text_field(session));
        typing::hand_over();
    }

    /// Returns true if the key is no shortcut. It then goes into the tool's field.
    pub(super) fn takes_as_text(&self, session: &Session, event: &KeyboardEvent) -> bool {
        let is_character = match self.typing.get() {
            Typing::Off => false,
            // No text begins with a space, so that key still plays and pauses.
            Typing::Expected | Typing::InTool if event.key() == " " => false,
            _ => event.key().chars().count() == 1,
        };
        if !is_character
            || self.dialog.is_some()
            || !has_target(event, "body, .rail *, #tool, #tool *")
        {
            return false;
        }
        if self.text_field(session).is_some() {
            self.focus_text_field(session);
            self.typing.set(Typing::Begun);
            return true;
        }
        // None of the fields of these views is the obvious one. So a letter does nothing until the
        // user has found their way, and then they need the shortcuts.
        if self.typing.get() == Typing::InTool {
            return false;
        }
        self.typing.set(Typing::Begun);
        match self.front_tool() {
            Some(Tool::Editor) => !session.is_capturing(),
            Some(tool) => tool == Tool::Search,
            None => session.shows_code_editor() || session.shows_what_if(),
        }
    }
}
