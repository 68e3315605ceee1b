//! What the user has typed into the Store tool, and has neither sent nor cancelled.
//!
//! The text outlives its field, which closes with its row and with the tool. sessionStorage has a
//! copy, so that it outlives a reload too.

use raft_model::input::json::from_json;
use raft_page_model::console::EditedValue;
use raft_page_model::stored::{Area, WebStorage};
use serde::{Deserialize, Serialize};

const KEPT: &str = "raft-playground-unsent";

#[derive(Default, Serialize, Deserialize)]
pub(crate) struct Unsent {
    pub(crate) console: String,
    forms: Vec<(FormId, FormText)>,
    /// The owner of the run that a reload shows.
    #[serde(default)]
    shown: Option<Owner>,
    /// Counts the texts that Undo has brought back. A change tells the forms to read their text again.
    #[serde(skip)]
    pub(crate) restorations: u64,
}

/// Whose keys a form edits.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Owner {
    /// A saved cluster. It stays the same through a takeover and a reload.
    Cluster(u64),
    /// The screen with this key.
    Screen(String),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum FormId {
    /// Like the console, this form belongs to no run. Its run may end before the text is sent.
    NewKey,
    Value {
        seed: u64,
        key: String,
        /// Releases up to 0.8.0 have stored none.
        #[serde(default)]
        owner: Option<Owner>,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FormText {
    pub new_name: String,
    pub value: EditedValue,
}

impl Unsent {
    /// Reads what the last page in this tab has left. `shown` owns the run that this page starts with.
    pub(crate) fn read(storage: &dyn WebStorage, shown: &Owner, was_reloaded: bool) -> Self {
        let kept = storage.get(Area::Session, KEPT).and_then(|text| from_json(&text).ok());
        let mut unsent: Self = kept.unwrap_or_default();
        unsent.hand_over(None, shown);
        if let Some(before @ Owner::Screen(_)) = unsent.shown.take().filter(|_| was_reloaded) {
            unsent.hand_over(Some(&before), shown);
        }
        unsent
    }

    pub(crate) fn keep(&mut self, storage: &dyn WebStorage, shown: Owner) {
        self.shown = Some(shown);
        let text = (!self.console.is_empty() || !self.forms.is_empty())
            .then(|| serde_json::to_string(self));
        // If there is no room, an older text must not come back in place of this one.
        if !matches!(text, Some(Ok(text)) if storage.set(Area::Session, KEPT, &text)) {
            storage.remove(Area::Session, KEPT);
        }
    }

    /// Returns true if the copy would give a form's text to another run than `shown` does.
    pub(crate) fn names_other_than(&self, shown: impl FnOnce() -> Owner) -> bool {
        !self.forms.is_empty() && self.shown != Some(shown())
    }

    pub(crate) fn text(&self, form: &FormId) -> Option<&FormText> {
        self.forms.iter().find(|(id, _)| id == form).map(|(_, text)| text)
    }

    /// Returns the text before it.
    pub(crate) fn set_text(&mut self, form: FormId, text: Option<FormText>) -> Option<FormText> {
        let before = self.forms.extract_if(.., |(id, _)| *id == form).next();
        self.forms.extend(text.map(|text| (form, text)));
        before.map(|(_, text)| text)
    }

    pub(crate) fn hand_over(&mut self, from: Option<&Owner>, to: &Owner) {
        for (id, _) in &mut self.forms {
            if let FormId::Value { owner, .. } = id
                && owner.as_ref() == from
            {
                *owner = Some(to.clone());
            }
        }
    }

    pub(crate) fn drop_forms_of(&mut self, gone: &Owner) {
        self.forms
            .retain(|(id, _)| !matches!(id, FormId::Value { owner: Some(it), .. } if it == gone));
    }
}
