//! One line of a recording, while the lines are read and ordered.

use std::sync::Arc;

use super::note::NoteKind;
use super::{Action, Event};

/// A place and its callers, the innermost first.
pub(crate) type Source = Arc<[Box<str>]>;

/// An [`Event`] with its source.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Line {
    pub(crate) at_us: u64,
    pub(crate) action: Action,
    pub(crate) source: Option<Source>,
    /// The kind of a recorder's note.
    pub(crate) note: Option<NoteKind>,
}

impl Line {
    pub(crate) fn new(at_us: u64, action: Action) -> Self {
        Self { at_us, action, source: None, note: None }
    }
}

impl From<Event> for Line {
    fn from(Event { at_us, action }: Event) -> Self {
        Self::new(at_us, action)
    }
}
