//! Is the worker of a raftstore blocked? All peers of its store then stand still.

use crate::recording::{Action, Blockage, Recording};

/// A call of the worker that has not returned at the end of the recording.
#[derive(Clone, Copy)]
pub(super) struct OpenCall {
    /// The position of its `Blocked`.
    pub(super) line: usize,
    pub(super) store: u64,
    pub(super) function: &'static str,
}

/// The store that has blocked first. The others may only wait for it.
pub(super) fn first_open_call(recording: &Recording) -> Option<OpenCall> {
    let mut open: Vec<OpenCall> = Vec::new();
    for (line, event) in recording.events.iter().enumerate() {
        match event.action {
            Action::Blocked { peer, how: Blockage::Returned, .. } | Action::Start { peer } => {
                open.retain(|it| it.store != peer);
            }
            Action::Blocked { peer: store, how, .. } => {
                open.extend(how.open_call().map(|function| OpenCall { line, store, function }));
            }
            Action::Case => open.clear(),
            _ => {}
        }
    }
    open.first().copied()
}
