//! Sessions: a repeated command is executed only once (thesis 6.3).
//!
//! The session table is part of the state machine. Only log entries change it, all replicas change
//! it in the same way, and snapshots contain it. There are two limits:
//!
//! - If there are too many sessions, the one that was not used for the longest time is removed.
//! - If the stored answers are too large, the largest answer is removed and its session is kept.
//!   The command is then known as executed and is not repeated.
//!
//! In both cases the client gets an error.

use std::cmp::Reverse;
use std::collections::VecDeque;

use bytes::Bytes;
use prost::Message;
use raft_core::proto::raft_cmdpb::RaftCmdResponse;
use raft_core::proto::raft_serverpb::SessionState;

use crate::engine::{MemEngine, WriteBatch};
use crate::error::{Error, Result};
use crate::key::Key;
use crate::key_layout;
use crate::state_machine::StateMachine;

/// The maximum number of sessions. It is a constant, because all replicas must use the same value.
pub const SESSIONS_MAX: usize = 1_024;
/// The maximum size of the stored answers, without the latest one.
pub const SESSION_BYTES_MAX: usize = 4 << 20;

/// The session table, as it is in the kv engine.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Sessions {
    /// Sorted by client id. A full table mostly loses sessions at the front and gains them at the
    /// back.
    by_client: VecDeque<(u64, SessionState)>,
    bytes: usize,
}

impl Sessions {
    /// Reads the table from the engine.
    pub(crate) fn load(region: u64, kv: &MemEngine) -> Result<Self> {
        let mut sessions = Self::default();
        let (start, end) = key_layout::sessions(region);
        for (key, value) in kv.range(&start, &end) {
            let client = key_layout::session_client(key)
                .ok_or_else(|| Error::Inconsistent("a session's key has no client".into()))?;
            let state =
                SessionState::decode(value.clone()).map_err(|error| Error::corrupt(key, &error))?;
            sessions.bytes += state.response.len();
            sessions.by_client.push_back((client, state));
        }
        Ok(sessions)
    }

    /// The number of the last command in a session, or 0 if there was none. `None` if the session
    /// is unknown.
    pub(crate) fn last(&self, client: u64) -> Option<u64> {
        self.state(client).map(|state| state.sequence)
    }

    /// The answer to the last command in a session.
    ///
    /// # Errors
    /// Returns [`Error::AnswerForgotten`] if the answer was removed because of its size.
    pub(crate) fn answer(&self, client: u64) -> Result<RaftCmdResponse> {
        let state = self.state(client).ok_or(Error::SessionExpired(client))?;
        // A stored answer is never empty, so an empty response means that the answer was removed.
        if state.response.is_empty() {
            return Err(Error::AnswerForgotten { client, sequence: state.sequence });
        }
        let response = RaftCmdResponse::decode(state.response.clone());
        response.map_err(|error| Error::corrupt(b"session", &error))
    }

    /// The record of a session.
    pub(crate) fn state(&self, client: u64) -> Option<&SessionState> {
        Some(&self.by_client[self.position(client).ok()?].1)
    }

    /// Returns `Ok` with the position of a session, or `Err` with the position at which to insert
    /// it.
    fn position(&self, client: u64) -> Result<usize, usize> {
        self.by_client.binary_search_by_key(&client, |(id, _)| *id)
    }

    /// Sets or removes a session in this table only. The caller must make the same change in the
    /// engine.
    pub(crate) fn replace(&mut self, client: u64, state: Option<SessionState>) {
        self.bytes += state.as_ref().map_or(0, |state| state.response.len());
        let before = match (self.position(client), state) {
            (Ok(at), Some(state)) => Some(std::mem::replace(&mut self.by_client[at].1, state)),
            (Ok(at), None) => self.by_client.remove(at).map(|(_, state)| state),
            (Err(at), Some(state)) => return self.by_client.insert(at, (client, state)),
            (Err(_), None) => None,
        };
        self.bytes -= before.map_or(0, |state| state.response.len());
    }

    /// Opens a session. The index of the log entry is its id.
    pub(crate) fn open(&mut self, index: u64, writer: &mut Writer<'_>) {
        self.set(index, SessionState { used: index, ..Default::default() }, writer);
    }

    /// Records the last command of a session, its log entry and its encoded answer.
    pub(crate) fn record(
        &mut self,
        client: u64,
        sequence: u64,
        response: Bytes,
        index: u64,
        writer: &mut Writer<'_>,
    ) {
        self.set(client, SessionState { sequence, response, used: index }, writer);
    }

    fn set(&mut self, client: u64, state: SessionState, writer: &mut Writer<'_>) {
        let latest = state.response.len();
        self.write(client, state, writer);
        while self.by_client.len() > SESSIONS_MAX {
            let others = self.by_client.iter().filter(|(id, _)| *id != client);
            let Some(oldest) = others.min_by_key(|(_, state)| state.used).map(|(id, _)| *id) else {
                break;
            };
            self.forget(oldest, writer);
        }
        while self.bytes - latest > SESSION_BYTES_MAX {
            let others = self.by_client.iter().filter(|(id, _)| *id != client);
            // Among equally large answers, remove the one that was not used for the longest time.
            let size = |state: &SessionState| (state.response.len(), Reverse(state.used));
            let Some(&(largest, ref state)) = others.max_by_key(|(_, state)| size(state)) else {
                break;
            };
            let state = SessionState { response: Bytes::new(), ..state.clone() };
            self.write(largest, state, writer);
        }
    }

    fn write(&mut self, client: u64, state: SessionState, writer: &mut Writer<'_>) {
        writer.put(key_layout::session(writer.region, client), state.encode_to_vec().into());
        self.replace(client, Some(state));
    }

    fn forget(&mut self, client: u64, writer: &mut Writer<'_>) {
        writer.delete(&key_layout::session(writer.region, client));
        self.replace(client, None);
    }
}

/// Writes to the kv engine, so that later reads see the data, and to the batch for the disk.
pub(crate) struct Writer<'a> {
    pub(crate) region: u64,
    pub(crate) kv: &'a mut StateMachine,
    pub(crate) batch: &'a mut WriteBatch,
}

impl Writer<'_> {
    pub(crate) fn put(&mut self, key: Key, value: Bytes) {
        self.kv.put(&key, value.clone());
        self.batch.put(key, value);
    }

    pub(crate) fn delete(&mut self, key: &Key) {
        self.batch.delete(key.clone());
        self.kv.delete(key);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command;

    fn with_writer(change: impl FnOnce(&mut Sessions, &mut Writer<'_>), sessions: &mut Sessions) {
        let (mut kv, mut batch) = (StateMachine::default(), WriteBatch::default());
        change(sessions, &mut Writer { region: 1, kv: &mut kv, batch: &mut batch });
    }

    fn encoded(size: usize) -> Bytes {
        answer(size).encode_to_vec().into()
    }

    fn answer(size: usize) -> RaftCmdResponse {
        let value = Some(vec![b'x'; size].into());
        let responses = vec![command::get_response(value)];
        RaftCmdResponse { responses, ..Default::default() }
    }

    #[test]
    fn the_table_is_read_back_from_the_engine() {
        let (mut kv, mut batch) = (StateMachine::default(), WriteBatch::default());
        let mut sessions = Sessions::default();
        let writer = &mut Writer { region: 1, kv: &mut kv, batch: &mut batch };
        sessions.open(7, writer);
        sessions.record(7, 3, encoded(10), 9, writer);
        sessions.open(8, writer);
        assert_eq!(
            (sessions.last(7), sessions.last(8), sessions.last(9)),
            (Some(3), Some(0), None)
        );
        assert_eq!(Sessions::load(1, &kv).unwrap(), sessions);
        assert_eq!(Sessions::load(2, &kv).unwrap(), Sessions::default(), "another region's");
        assert_eq!(sessions.answer(7).unwrap(), answer(10));
    }

    #[test]
    fn the_least_recently_used_session_is_removed() {
        let mut sessions = Sessions::default();
        let fill = |sessions: &mut Sessions, writer: &mut Writer<'_>| {
            for index in 1..=SESSIONS_MAX as u64 {
                sessions.open(index, writer);
            }
            sessions.record(1, 1, encoded(0), 5_000, writer);
            sessions.open(6_000, writer);
        };
        with_writer(fill, &mut sessions);
        assert_eq!(sessions.by_client.len(), SESSIONS_MAX);
        assert_eq!(
            (sessions.last(1), sessions.last(2)),
            (Some(1), None),
            "2 was silent for longest"
        );
    }

    /// The sessions whose last answer is still stored.
    fn answered(sessions: &Sessions) -> Vec<u64> {
        let with_answer = |client: &u64| sessions.answer(*client).is_ok();
        sessions.by_client.iter().map(|(id, _)| *id).filter(with_answer).collect()
    }

    #[test]
    fn large_answers_are_bounded_but_the_latest_is_kept() {
        let mut sessions = Sessions::default();
        let mut change = |client, sequence, size| {
            let record = |sessions: &mut Sessions, writer: &mut Writer<'_>| {
                sessions.record(client, sequence, encoded(size), 10 * sequence + client, writer);
            };
            with_writer(record, &mut sessions);
            let bytes: usize = sessions.by_client.iter().map(|(_, s)| s.response.len()).sum();
            assert_eq!(sessions.bytes, bytes);
            answered(&sessions)
        };
        for client in 1..=9 {
            change(client, 1, 1 << 20);
        }
        assert_eq!(change(9, 2, 6 << 20), [6, 7, 8, 9], "those that were silent go first");
        assert_eq!(change(1, 2, 100), [1, 6, 7, 8], "the largest goes first");
        assert_eq!(sessions.last(9), Some(2), "the session stays");
        let forgotten = Error::AnswerForgotten { client: 9, sequence: 2 };
        assert_eq!(sessions.answer(9), Err(forgotten));
    }
}
