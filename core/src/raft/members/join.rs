//! How a peer without members learns them.
//!
//! A peer that applied a change to no members would become the only voter. So it applies nothing
//! until entry 1 or its first change [states them](crate::confchange), or a snapshot arrives.

use crate::EntryId;
use crate::error::Result;
use crate::outcome::{Ignored, Outcome};
use crate::proto::eraftpb::{Entry, Message, MessageType};
use crate::raft::Raft;
use crate::storage::Storage;
use crate::trace::Tracer;

impl<S: Storage, T: Tracer> Raft<S, T> {
    /// Returns true if the peer knows no members and its log does not begin with them.
    #[inline]
    pub(crate) fn lacks_members(&self) -> bool {
        self.tracker.configuration().is_empty() && !self.log_begins_with_change()
    }

    /// Returns true if the log begins with changes that add the first members, as in etcd.
    #[cold]
    pub(super) fn log_begins_with_change(&self) -> bool {
        self.first_entry().is_ok_and(|first| first.is_some_and(|it| it.entry_type != 0))
    }

    /// Entry 1, if the log has it.
    pub(super) fn first_entry(&self) -> Result<Option<Entry>> {
        if self.log.first_index()? > 1 || self.log.last_index() == 0 {
            return Ok(None);
        }
        Ok(self.log.slice(1, 2, 0)?.pop())
    }

    /// Takes the members from an append. Returns false if the peer needs a snapshot instead.
    #[cold]
    pub(in crate::raft) fn learn_members(&mut self, append: &Message) -> Result<bool> {
        if self.changes.get().has_unstated_change {
            return Ok(false);
        }
        let change = append.entries.iter().find(|entry| entry.entry_type != 0);
        let first = append.entries.first().filter(|entry| entry.index == 1);
        if let Some(members) = first.into_iter().chain(change).find_map(Entry::stated_members) {
            return self.restore_members(&members).map(|()| true);
        }
        // A peer may compact entry 1 before it has stored any members. The change that adds it is
        // committed, and will state them.
        let end = append.entries.last().map_or(append.index, |entry| entry.index);
        let awaits_change = self.log.last_index() > 0 && end < append.commit;
        Ok(change.map_or(awaits_change, |change| change.index == 1))
    }

    /// Rejects an append and requests a snapshot, which contains the members. It must reach the end
    /// of the log, because it replaces entries that the peer has acknowledged.
    #[cold]
    pub(in crate::raft) fn request_members(
        &mut self,
        leader: u64,
        previous: EntryId,
    ) -> Result<Outcome> {
        let last = self.log.last_id()?;
        self.send_after_persist(Message {
            msg_type: MessageType::MsgAppendResponse.into(),
            to: leader,
            index: previous.index,
            reject: true,
            reject_hint: last.index,
            log_term: last.term,
            request_snapshot: last.index.max(1),
            ..Message::default()
        });
        Ok(self.ignore(leader, Ignored::MembersUnknown))
    }
}
