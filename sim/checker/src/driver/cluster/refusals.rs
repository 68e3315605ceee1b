//! Notices a leader that answers each refusal with the same append at once. Such loops multiply
//! with each heartbeat, and would otherwise run until the flood's limit.

use std::collections::BTreeMap;

use raft_recording::{Message, MessageType};

use crate::driver::error::ChildError;

/// A correct leader repeats a refused append only until the refusal arrives.
const REPEATS_MAX: u64 = 2_000;

/// The latest append from one peer to another. Peers have the child's numbers.
#[derive(Debug, Default)]
struct Link {
    term: Option<u64>,
    index: Option<u64>,
    /// The refusals of this append that have reached the leader.
    refusals: u64,
}

#[derive(Debug, Default)]
pub(super) struct Refusals {
    links: BTreeMap<(u64, u64), Link>,
    /// The leader and the follower of each refusal in the network.
    under_way: BTreeMap<u64, (u64, u64)>,
}

impl Refusals {
    /// Counts a message that leaves. Returns an error if it continues a long loop.
    pub(super) fn count(
        &mut self,
        from: u64,
        id: u64,
        message: &Message,
    ) -> Result<(), ChildError> {
        let Message { to, term, index, .. } = *message;
        if message.kind == MessageType::AppendResponse && message.reject == Some(true) {
            self.under_way.insert(id, (to, from));
        } else if message.kind == MessageType::Append {
            let link = self.links.entry((from, to)).or_default();
            if (link.term, link.index) != (term, index) {
                *link = Link { term, index, refusals: 0 };
            } else if let Some(index) = index.filter(|_| link.refusals >= REPEATS_MAX) {
                return Err(ChildError::Flood(format!(
                    "peer {to} rejected the same AppendEntries (prevLogIndex {index}) \
                     {REPEATS_MAX} times, and peer {from} keeps resending it immediately"
                )));
            }
        }
        Ok(())
    }

    pub(super) fn arrive(&mut self, id: u64) {
        if let Some(link) = self.under_way.remove(&id).and_then(|key| self.links.get_mut(&key)) {
            link.refusals += 1;
        }
    }
}
