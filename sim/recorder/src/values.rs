//! The recorded parts of messages, entries and states, and the macros that read them.

use std::hash::{DefaultHasher, Hasher};

use serde_json::{Value, json};

/// The number of bytes of a command that are recorded as they are.
const COMMAND_BYTES_MAX: usize = 60;

/// The recorded fields of a message. [`message!`](crate::message) makes it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[allow(missing_docs, reason = "the fields are those of `eraftpb::Message`")]
pub struct Message {
    /// The number of its `eraftpb::MessageType`.
    pub msg_type: i32,
    pub from: u64,
    pub to: u64,
    pub term: u64,
    /// For a snapshot, its last index.
    pub index: u64,
    /// For a snapshot, its last term.
    pub log_term: u64,
    /// The number of entries.
    pub entries: usize,
    pub commit: u64,
    pub reject: bool,
}

/// An entry of a log. [`entries!`](crate::entries) makes them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the fields are those of `eraftpb::Entry`")]
pub struct Entry<'a> {
    pub index: u64,
    pub term: u64,
    pub data: &'a [u8],
}

/// The state of a peer beside its log. [`state!`](crate::state) makes it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the fields are those of `eraftpb::HardState`")]
pub struct State {
    pub term: u64,
    /// `follower`, `pre_candidate`, `candidate` or `leader`.
    pub role: String,
    /// 0 if the peer has not voted.
    pub vote: u64,
    pub commit: u64,
}

/// Makes a [`Message`] from an `eraftpb::Message` of any library.
#[macro_export]
macro_rules! message {
    ($message:expr) => {{
        let message = &$message;
        let snapshot = message.snapshot.as_ref().and_then(|snapshot| snapshot.metadata.as_ref());
        $crate::Message {
            msg_type: message.msg_type as i32,
            from: message.from,
            to: message.to,
            term: message.term,
            index: snapshot.map_or(message.index, |snapshot| snapshot.index),
            log_term: snapshot.map_or(message.log_term, |snapshot| snapshot.term),
            entries: message.entries.len(),
            commit: message.commit,
            reject: message.reject,
        }
    }};
}

/// Makes an iterator of [`Entry`] from a list of `eraftpb::Entry` of any library.
#[macro_export]
macro_rules! entries {
    ($entries:expr) => {
        $entries.iter().map(|entry| $crate::Entry {
            index: entry.index,
            term: entry.term,
            data: &entry.data,
        })
    };
}

/// Makes a [`State`] from an `eraftpb::HardState` and a `StateRole` of any library.
#[macro_export]
macro_rules! state {
    ($hard_state:expr, $role:expr) => {{
        let state = &$hard_state;
        let role = ::std::format!("{:?}", $role).replace("Pre", "pre_").to_lowercase();
        $crate::State { term: state.term, role, vote: state.vote, commit: state.commit }
    }};
}

impl Message {
    /// The line of its departure. It has only the fields that this type of message uses.
    pub(crate) fn line(self, id: u64) -> Value {
        let (name, used): (_, &[&str]) = match self.msg_type {
            2 => ("propose", &["entries"]),
            3 => ("append", &["term", "index", "log_term", "entries", "commit"]),
            4 if self.reject => ("append_response", &["term", "reject"]),
            4 => ("append_response", &["term", "index", "reject"]),
            5 => ("vote", &["term", "index", "log_term"]),
            6 => ("vote_response", &["term", "reject"]),
            7 => ("snapshot", &["term", "index", "log_term"]),
            8 => ("heartbeat", &["term", "commit"]),
            9 => ("heartbeat_response", &["term"]),
            13 => ("transfer_leader", &[]),
            14 => ("timeout_now", &["term"]),
            15 => ("read_index", &[]),
            16 => ("read_index_response", &["term"]),
            17 => ("pre_vote", &["term", "index", "log_term"]),
            18 => ("pre_vote_response", &["term", "reject"]),
            _ => ("other", &[]),
        };
        let mut fields = json!({
            "term": self.term, "index": self.index, "log_term": self.log_term,
            "entries": self.entries, "commit": self.commit, "reject": self.reject,
        });
        let mut line = json!({ "do": "send", "id": id, "to": self.to, "type": name });
        for &field in used {
            line[field] = fields[field].take();
        }
        line
    }
}

/// A short text stays as it is. Other commands become a hash, so that different ones still differ.
pub(crate) fn command_text(data: &[u8]) -> String {
    match str::from_utf8(data) {
        Ok(text) if text.len() <= COMMAND_BYTES_MAX && !text.contains(char::is_control) => {
            text.into()
        }
        _ => {
            let mut hasher = DefaultHasher::new();
            hasher.write(data);
            format!("#{:016x}", hasher.finish())
        }
    }
}
