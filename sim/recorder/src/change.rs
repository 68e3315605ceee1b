//! The events of one peer at one moment.

use std::sync::MutexGuard;

use serde_json::{Value, json};

use crate::output::Output;
use crate::values::{Entry, Message, State, command_text};

/// One change of a peer. The playground judges all its parts together.
pub struct Change<'a> {
    output: MutexGuard<'a, Output>,
    peer: u64,
    at_us: u64,
}

impl<'a> Change<'a> {
    pub(crate) fn new(mut output: MutexGuard<'a, Output>, peer: u64) -> Self {
        Self { at_us: output.next_time_us(), output, peer }
    }

    /// The peer starts with an empty log. If the peer has saved a snapshot, entries or a state,
    /// call `compact`, `append` and `state` next.
    pub fn start(&mut self) -> &mut Self {
        self.write(json!({ "do": "start" }))
            .write(json!({ "do": "log", "after": 0, "entries": [] }))
    }

    /// The peer stops.
    pub fn crash(&mut self) -> &mut Self {
        self.write(json!({ "do": "crash" }))
    }

    /// A client gives the peer a command.
    pub fn propose(&mut self, data: &[u8]) -> &mut Self {
        self.write(json!({ "do": "propose", "command": command_text(data) }))
    }

    /// The peer has this state now.
    pub fn state(&mut self, State { term, role, vote, commit }: State) -> &mut Self {
        self.write(
            json!({ "do": "state", "term": term, "role": role, "vote": vote, "commit": commit }),
        )
    }

    /// The peer drops its log up to the entry with this index and term.
    pub fn compact(&mut self, index: u64, term: u64) -> &mut Self {
        self.write(json!({ "do": "snapshot", "index": index, "term": term }))
    }

    /// A snapshot with this last index and term replaces the whole log and the state machine.
    pub fn install_snapshot(&mut self, index: u64, term: u64) -> &mut Self {
        self.compact(index, term)
            .write(json!({ "do": "log", "after": index, "entries": [] }))
            .write(json!({ "do": "apply", "index": index, "snapshot": true }))
    }

    /// These entries replace the log from the index of the first one.
    pub fn append<'e>(&mut self, entries: impl IntoIterator<Item = Entry<'e>>) -> &mut Self {
        let mut entries = entries.into_iter().peekable();
        let Some(after) = entries.peek().map(|first| first.index.saturating_sub(1)) else {
            return self;
        };
        let entries: Vec<_> = entries.map(|entry| (entry.term, command_text(entry.data))).collect();
        self.write(json!({ "do": "log", "after": after, "entries": entries }))
    }

    /// The state machine gets these entries.
    pub fn apply<'e>(&mut self, entries: impl IntoIterator<Item = Entry<'e>>) -> &mut Self {
        for Entry { index, data, .. } in entries {
            self.write(json!({ "do": "apply", "index": index, "command": command_text(data) }));
        }
        self
    }

    /// These messages leave.
    pub fn send(&mut self, messages: impl IntoIterator<Item = Message>) -> &mut Self {
        for message in messages {
            let id = self.output.send(message);
            self.write(message.line(id));
        }
        self
    }

    fn write(&mut self, mut line: Value) -> &mut Self {
        line["at"] = self.at_us.into();
        line["peer"] = self.peer.into();
        self.output.write(&line);
        self
    }
}
