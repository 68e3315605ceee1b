//! The sessions that a store must remember (thesis 6.3).

use std::cmp::Reverse;

use prost::Message;
use raft_core::proto::raft_cmdpb::{RaftCmdResponse, Response, Session};
use raft_core::proto::raft_serverpb::SessionState;
use raft_kv::{MemEngine, SESSION_BYTES_MAX, SESSIONS_MAX, key_layout};
use rustc_hash::FxHashMap;

use crate::world::hardware::REGION;

/// The record of one session.
#[derive(Clone, Debug, Default)]
struct Remembered {
    sequence: u64,
    /// None if the responses were dropped to limit memory.
    responses: Option<Vec<Response>>,
    /// The encoded length of the responses, as the store counts it.
    bytes: usize,
    /// The index of the last entry that used the session.
    used: u64,
}

/// All sessions. Above [`SESSIONS_MAX`] sessions, the least recently used session is dropped. If
/// the answers take more than [`SESSION_BYTES_MAX`] bytes, the largest answer is dropped and its
/// session stays. The newest answer is never dropped, and does not count towards this limit.
#[derive(Clone, Debug, Default)]
pub(super) struct Sessions {
    by_id: FxHashMap<u64, Remembered>,
    bytes: usize,
}

impl Sessions {
    /// Reads the sessions of an engine.
    pub(super) fn of_engine(engine: &MemEngine) -> Self {
        let (start, end) = key_layout::sessions(REGION);
        let mut sessions = Self::default();
        for (key, value) in engine.range(&start, &end) {
            let id = key_layout::session_client(key);
            let state = SessionState::decode(value.clone()).ok();
            let Some((id, SessionState { sequence, response, used })) = id.zip(state) else {
                continue;
            };
            let bytes = response.len();
            let responses = RaftCmdResponse::decode(response).unwrap_or_default().responses;
            let responses = (bytes > 0).then_some(responses);
            sessions.bytes += bytes;
            sessions.by_id.insert(id, Remembered { sequence, responses, bytes, used });
        }
        sessions
    }

    /// The number of a session's last command, with its responses if they are kept. Returns none if
    /// there is no such session.
    pub(super) fn last(&self, id: u64) -> Option<(u64, Option<&[Response]>)> {
        self.by_id.get(&id).map(|session| (session.sequence, session.responses.as_deref()))
    }

    /// Opens a session for the entry at `index`. The index is also the id of the session.
    pub(super) fn open(&mut self, index: u64) {
        self.set(index, Remembered { used: index, ..Remembered::default() });
    }

    /// Stores the responses to a session's command, which is in the entry at `index`.
    pub(super) fn record(&mut self, session: Session, responses: Vec<Response>, index: u64) {
        let answer = RaftCmdResponse { responses, ..RaftCmdResponse::default() };
        let bytes = answer.encoded_len();
        let Session { client_id, sequence } = session;
        let responses = Some(answer.responses);
        self.set(client_id, Remembered { sequence, responses, bytes, used: index });
    }

    fn set(&mut self, id: u64, session: Remembered) {
        let latest = session.bytes;
        self.bytes += latest;
        let before = self.by_id.insert(id, session);
        self.bytes -= before.map_or(0, |before| before.bytes);
        while self.by_id.len() > SESSIONS_MAX {
            let others = self.by_id.iter().filter(|(other, _)| **other != id);
            let silent = others.map(|(id, session)| (session.used, *id)).min().map(|(_, id)| id);
            let Some(forgotten) = silent.and_then(|id| self.by_id.remove(&id)) else { return };
            self.bytes -= forgotten.bytes;
        }
        while self.bytes - latest > SESSION_BYTES_MAX {
            let others = self.by_id.iter_mut().filter(|(other, _)| **other != id);
            let largest =
                others.max_by_key(|(id, session)| (session.bytes, Reverse(session.used), **id));
            let Some((_, largest)) = largest else { return };
            self.bytes -= std::mem::take(&mut largest.bytes);
            largest.responses = None;
        }
    }
}
