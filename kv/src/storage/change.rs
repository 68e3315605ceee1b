//! The change that one command makes to a state machine. Another peer with the same state can copy
//! the change instead of executing the command.

use std::sync::Arc;

use raft_core::proto::metapb::Region;
use raft_core::proto::raft_serverpb::SessionState;

use super::PeerStorage;
use crate::engine::{Write, WriteBatch};
use crate::key_layout;
use crate::state_machine::Totals;

/// The writes of one command, and the state in which they were made.
#[derive(Debug)]
pub(crate) struct StateChange {
    region: Arc<Region>,
    before: Totals,
    after: Totals,
    writes: Vec<Write>,
    /// The new records of the sessions that `writes` changes. `None` is a removed session.
    sessions: Vec<(u64, Option<SessionState>)>,
}

impl StateChange {
    /// The size of the values that it writes.
    pub(crate) fn bytes(&self) -> usize {
        self.writes.iter().filter_map(|(_, value)| value.as_ref()).map(bytes::Bytes::len).sum()
    }
}

impl PeerStorage {
    pub(crate) fn totals(&self) -> Totals {
        self.kv.totals()
    }

    /// Builds a `StateChange` from the `writes` of the command that was just executed. `before`
    /// holds the totals from before that command.
    pub(crate) fn describe_change(&self, before: Totals, writes: &[Write]) -> StateChange {
        let clients = writes.iter().filter_map(|(key, _)| key_layout::session_client(key));
        let sessions = clients.map(|client| (client, self.sessions.state(client).cloned()));
        StateChange {
            region: self.region.clone(),
            before,
            after: self.totals(),
            writes: writes.to_vec(),
            sessions: sessions.collect(),
        }
    }

    /// Applies a change that another peer has computed. Returns false and does nothing if that peer
    /// had a different state or region before the change.
    pub(crate) fn repeat_change(&mut self, change: &StateChange, batch: &mut WriteBatch) -> bool {
        if self.totals() != change.before {
            return false;
        }
        if !Arc::ptr_eq(&self.region, &change.region) {
            if self.region != change.region {
                return false;
            }
            // Share the `Arc`, so that the fast `ptr_eq` check succeeds next time.
            self.region = change.region.clone();
        }
        self.kv.repeat(&change.writes, change.after);
        batch.extend_from(&change.writes);
        for (client, state) in &change.sessions {
            self.sessions.replace(*client, state.clone());
        }
        true
    }
}
