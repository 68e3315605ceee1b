//! A reference store. It executes the committed log and returns the right answer to each command
//! and each read.
//!
//! The log is the order of all commands, so every answer follows from the entries before it. A
//! write that was sent twice without a session has two entries and takes effect twice. The
//! reference store does not use the stores of the peers, so a mistake there shows as a different
//! answer or state.
//!
//! | file | what it holds |
//! | --- | --- |
//! | `values.rs` | the value of each key after each entry, and the effect of each request |
//! | `sessions.rs` | the last command of each session, and the sessions that were dropped |

mod sessions;
mod values;

use bytes::Bytes;
use prost::Message;
use raft_core::EntryId;
use raft_core::eraftpb::{Entry, EntryType};
use raft_core::proto::raft_cmdpb::{CmdType, RaftCmdRequest, Request, Response};
use raft_kv::{MemEngine, Peer};
use rustc_hash::FxHashMap;

use self::sessions::Sessions;
use self::values::Values;
use crate::world::hardware::EventBuffer;

/// The right answer to a command.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Expected {
    /// The answer of a command that was executed at this entry.
    Executed(Vec<Response>),
    /// The same answer again, because an earlier entry has executed the command.
    Repeated(Vec<Response>),
    /// The session of the command is unknown or was dropped.
    SessionExpired,
    /// The session has executed a later command already.
    StaleSequence,
    /// An earlier entry has executed the command, and its answer was dropped to limit memory.
    AnswerForgotten,
}

/// Each time the stored commands and answers have grown by this many bytes, the reference store
/// drops the ones from before the previous such time. A peer whose applied index is older than the
/// remaining states is not checked until it has caught up.
const KEPT_BYTES: usize = 16 << 20;
/// The bytes that one stored command takes, without its values. The number is the same on every
/// platform.
const COMMAND_BYTES: usize = 400;

/// A store that executes each committed entry once.
#[derive(Clone, Debug)]
pub(crate) struct Reference {
    values: Values,
    sessions: Sessions,
    /// For each index: the term of the entry, and the answer to its command.
    expected: FxHashMap<u64, (u64, Expected)>,
    /// The lowest index for which the reference store still knows the state after that entry.
    first: u64,
    applied: u64,
    /// The next pruning drops all states before this index.
    prune_to: u64,
    /// The size of the commands and answers after `prune_to`.
    bytes: usize,
}

impl Reference {
    /// Starts with a copy of a peer's present state.
    pub(crate) fn of_peer(peer: &Peer<EventBuffer>) -> Self {
        let applied = peer.storage().applied_index();
        Self {
            values: Values::of_engine(peer.kv(), applied),
            sessions: Sessions::of_engine(peer.kv()),
            expected: FxHashMap::default(),
            first: applied,
            prune_to: applied,
            bytes: 0,
            applied,
        }
    }

    /// The index of the last executed entry.
    pub(crate) fn applied(&self) -> u64 {
        self.applied
    }

    /// Executes the next entry. `asked` is the request as the client sent it, if known. `asked`
    /// replaces the entry's requests, so that wrong data in a peer's log leads to a different
    /// answer.
    pub(crate) fn execute(&mut self, entry: &Entry, asked: Option<Vec<Request>>) {
        self.applied = entry.index;
        if entry.entry_type() != EntryType::EntryNormal || entry.data.is_empty() {
            return;
        }
        let Ok(command) = RaftCmdRequest::decode(entry.data.clone()) else { return };
        if command.admin_request.is_some() {
            return;
        }
        let requests = asked.unwrap_or(command.requests);
        let expected = match command.session {
            None => self.respond(&requests).map(Expected::Executed),
            Some(session) => match self.sessions.last(session.client_id) {
                None => Some(Expected::SessionExpired),
                Some((last, _)) if session.sequence < last => Some(Expected::StaleSequence),
                Some((last, None)) if session.sequence == last => Some(Expected::AnswerForgotten),
                Some((last, Some(responses))) if session.sequence == last => {
                    let responses = responses.to_vec();
                    self.sessions.record(session, responses.clone(), entry.index);
                    Some(Expected::Repeated(responses))
                }
                Some(_) => self.respond(&requests).map(|responses| {
                    self.sessions.record(session, responses.clone(), entry.index);
                    Expected::Executed(responses)
                }),
            },
        };
        let Some(expected) = expected else { return };
        self.bytes += COMMAND_BYTES + entry.data.len();
        if let Expected::Executed(responses) | Expected::Repeated(responses) = &expected {
            self.bytes += responses.iter().map(Message::encoded_len).sum::<usize>();
        }
        self.expected.insert(entry.index, (entry.term, expected));
        if self.bytes > KEPT_BYTES {
            self.forget_old_states();
        }
    }

    fn forget_old_states(&mut self) {
        let first = std::mem::replace(&mut self.prune_to, self.applied);
        (self.first, self.bytes) = (first, 0);
        self.expected.retain(|&index, _| index > first);
        self.values.forget_before(first);
    }

    /// Executes the requests of one command. Returns none if a request has a type that clients do
    /// not send.
    fn respond(&mut self, requests: &[Request]) -> Option<Vec<Response>> {
        let index = self.applied;
        if let [only] = requests
            && only.cmd_type() == CmdType::OpenSession
        {
            self.sessions.open(index);
            return Some(vec![values::session_opened(index)]);
        }
        requests.iter().map(|request| self.values.execute(request, index)).collect()
    }

    /// Returns true if the reference store has executed the entry at `index` and still remembers
    /// the result.
    pub(crate) fn covers(&self, index: u64) -> bool {
        self.first < index && index <= self.applied
    }

    /// The answer to the command of an entry. Returns none if another entry is at that index, or if
    /// the entry has no command of a client.
    pub(crate) fn expected(&self, id: EntryId) -> Option<&Expected> {
        self.expected.get(&id.index).filter(|(term, _)| *term == id.term).map(|(_, what)| what)
    }

    /// The answer to a read of the state after the entry at `version`, if it is known.
    pub(crate) fn read(&self, requests: &[Request], version: u64) -> Option<Vec<Response>> {
        if !(self.first..=self.applied).contains(&version) {
            return None;
        }
        requests.iter().map(|request| self.values.read(request, version)).collect()
    }

    /// The first key whose value in an engine differs from the value after the entry at `version`.
    pub(crate) fn difference(&self, engine: &MemEngine, version: u64) -> Option<Difference> {
        let known = (self.first..=self.applied).contains(&version);
        known.then(|| self.values.difference(engine, version)).flatten()
    }
}

/// A key with a wrong value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Difference {
    pub(crate) key: Bytes,
    pub(crate) expected: Option<Bytes>,
    pub(crate) found: Option<Bytes>,
}
