//! How a new peer learns the first members of its cluster.
//!
//! The log does not contain the first members. A new peer with an empty storage may receive the log
//! from its beginning. Without the first members, the peer would become the only member when it
//! applies the first change. The peer therefore accepts no entries before it knows the members, and
//! requests the members from the leader. The leader sends them with its next append. A leader that
//! does not know them, and every raft-rs leader, sends a snapshot, which contains the members.
//!
//! Wrong first members could make the new peer its own only voter, so a leader sends only those
//! that it was told: by its own leader, by its storage, or by `Config::peers`. The stored members
//! count only if they cannot contain a change. A storage may still state later members as the
//! first ones, so no peer gets any in which it may owe its vote to a change in the log.
//!
//! The new peer hands them to its application in
//! [`Ready::first_members`](crate::Ready::first_members). If the application does not store them, a
//! restart may leave the peer with entries but without members, and it asks again. A snapshot must
//! then reach the end of its log, because it replaces entries that the peer has acknowledged.

use alloc::boxed::Box;
use alloc::vec::Vec;

use crate::EntryId;
use crate::error::Result;
use crate::outcome::{Ignored, Outcome};
use crate::proto::eraftpb::ConfChangeType::{AddNode, RemoveNode};
use crate::proto::eraftpb::{ConfState, Entry, Message, MessageType, Snapshot, SnapshotMetadata};
use crate::raft::Raft;
use crate::storage::{self, Storage, may_contain, precede};
use crate::trace::{Event, Tracer};

/// The context of a rejected append whose sender does not know the members.
const MEMBERS_UNKNOWN: &[u8] = b"MembersUnknown";

/// Returns true if a rejected append requests the members.
pub(in crate::raft) fn is_members_request(message: &Message) -> bool {
    message.context == MEMBERS_UNKNOWN
}

fn names_members(first: &[Entry]) -> bool {
    first.first().is_some_and(|entry| entry.entry_type != 0)
}

/// The members with which a peer has restarted. Only the log shows whether some of them are the
/// first ones, and the peer does not read it until a new peer asks.
#[derive(Clone, Debug)]
pub(super) struct MembersAtStart {
    pub(super) stored: ConfState,
    /// `stored` contains no change after this index.
    pub(super) up_to: u64,
    /// The members from `Config::peers`.
    pub(super) given: ConfState,
}

impl<S: Storage, T: Tracer> Raft<S, T> {
    /// Returns true if the peer knows no members and its log does not begin with them. It must not
    /// apply entries in this state, because a change would be applied to an empty cluster.
    #[inline]
    pub(crate) fn lacks_members(&self) -> bool {
        self.tracker.configuration().is_empty() && !self.log_names_members()
    }

    /// Returns true if the log begins with changes that add the first members, as in etcd.
    #[cold]
    pub(super) fn log_names_members(&self) -> bool {
        self.log.slice(1, 2, 0).is_ok_and(|entries| names_members(&entries))
    }

    /// Returns true if the peer may accept the append: it already knows the members, or the append
    /// starts the log with a membership change that names them.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub(in crate::raft) fn may_take_without_members(&self, message: &Message) -> bool {
        !self.lacks_members() || message.index == 0 && names_members(&message.entries)
    }

    /// Learns the first members from an append. Returns false if the append contains no members.
    #[cold]
    pub(in crate::raft) fn learn_members(&mut self, message: &Message) -> Result<bool> {
        let named = message.snapshot.as_deref().and_then(|snapshot| snapshot.metadata.as_ref());
        let Some(members) = named.and_then(|metadata| metadata.conf_state.as_ref()) else {
            return Ok(false);
        };
        self.restore_members(members)?;
        self.changes.get().first_members = Some(self.tracker.conf_state());
        Ok(!self.tracker.configuration().is_empty())
    }

    /// The first members, if this peer did not start with them. The application must store them.
    #[cold]
    pub(crate) fn learned_first_members(&self) -> Option<Box<ConfState>> {
        let learned = self.changes.first_members().filter(|_| !self.starts_with_first_members);
        learned.cloned().map(Box::new)
    }

    /// Returns true once in each election time-out, if the peer has entries from before a restart.
    /// While it refuses appends, the leader's snapshots catch up with its log. But it may be a
    /// voter that the leader needs for a commit, so it must not refuse all of them.
    #[cold]
    pub(in crate::raft) fn takes_one_append_anyway(&mut self) -> bool {
        let accepted_at = &mut self.changes.get().accepted_at;
        let waited = self.ticks - *accepted_at >= u64::from(self.settings.election_timeout);
        let takes = waited && self.log.last_index() > 0;
        if takes {
            *accepted_at = self.ticks;
        }
        takes
    }

    /// Rejects an append and requests the members.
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
            // Other implementations do not know this request. They send a snapshot instead.
            request_snapshot: last.index.max(1),
            context: bytes::Bytes::from_static(MEMBERS_UNKNOWN),
            ..Message::default()
        });
        Ok(self.ignore(leader, Ignored::MembersUnknown))
    }

    /// Returns the first members, if this peer knows them and its log still starts at index 1.
    /// Otherwise a new peer needs a snapshot.
    fn first_members(&self) -> Option<&ConfState> {
        self.changes.first_members().filter(|_| self.log.first_index() == Ok(1))
    }

    /// Looks for the first members, unless the peer already knows them.
    fn find_first_members(&mut self) {
        self.note_first_members();
        let known = self.changes.get().first_members.take();
        let found = known.or_else(|| storage::first_members(self.log.storage()));
        self.changes.get().first_members = found.or_else(|| self.first_members_at_start());
    }

    /// Reads the log once, or again after an error.
    fn first_members_at_start(&mut self) -> Option<ConfState> {
        let up_to = self.changes.get().at_start.as_ref()?.up_to.min(self.log.last_index());
        let changes = self.decoded_changes_in(1..up_to + 1).map(|found| Some(found.ok()?.1));
        let changes: Vec<_> = changes.collect::<Option<_>>()?;
        let MembersAtStart { stored, given, .. } = *self.changes.get().at_start.take()?;
        if !changes.iter().any(|change| may_contain(&stored, change)) {
            return Some(stored);
        }
        precede(&given, &changes, &stored).then_some(given)
    }

    /// Returns true if `id` is a voter of `first`, and a change in the log may be the reason. A peer
    /// that the log begins by removing, or only demotes, was a voter from the start.
    fn may_contain_addition(&self, first: &ConfState, id: u64) -> bool {
        if !first.voters.contains(&id) && !first.voters_outgoing.contains(&id) {
            return false;
        }
        // The members with which this leader started are older than its own entries.
        let end =
            if self.starts_with_first_members { self.first_own } else { self.log.last_index() + 1 };
        let mut kinds = Vec::new();
        for found in self.decoded_changes_in(1..end) {
            let Ok((_, change)) = found else { return true };
            let steps = change.changes.into_iter().filter(|step| step.node_id == id);
            kinds.extend(steps.map(|step| step.change_type()));
        }
        kinds.first() != Some(&RemoveNode) && kinds.contains(&AddNode)
    }

    /// Remembers the current members as the first members. It does so only once, and only if no
    /// membership change was applied before this peer started.
    pub(in crate::raft) fn note_first_members(&mut self) {
        if self.starts_with_first_members {
            self.changes.get().first_members.get_or_insert_with(|| self.tracker.conf_state());
        }
    }

    /// Handles a new peer's request for the first members. The leader adds them to each append
    /// until the new peer acknowledges entries. If the leader cannot provide them, it sends a
    /// snapshot that reaches `index`.
    pub(in crate::raft) fn handle_members_request(
        &mut self,
        from: u64,
        index: u64,
    ) -> Result<Outcome> {
        let sent = self.tracker.get(from).map_or(0, |progress| progress.pending_snapshot);
        if sent >= index.max(1) {
            return Ok(self.ignore(from, Ignored::SnapshotOnItsWay { to: from, index: sent }));
        }
        self.find_first_members();
        let known = self.first_members().is_some_and(|it| !self.may_contain_addition(it, from));
        if let Some(progress) = self.tracker.get_mut(from) {
            progress.become_probe();
            progress.lacks_members = known;
            let index = if known { 0 } else { index.max(1) };
            progress.requested_snapshot = index;
            if progress.awaited_snapshot < index {
                self.trace(|_| Event::SnapshotAwaited { by: from, index });
            }
        }
        self.schedule_append(from);
        self.send_if_eager()?;
        Ok(Outcome::Handled)
    }

    /// Returns the first members if peer `to` has asked for them. An append has no field for
    /// members, so they travel in a snapshot with index 0 and no data.
    pub(in crate::raft) fn members_for(&self, to: u64) -> Option<Box<Snapshot>> {
        self.tracker.get(to).filter(|progress| progress.lacks_members)?;
        let conf_state = Some(self.first_members()?.clone());
        let metadata = Some(SnapshotMetadata { conf_state, index: 0, term: 0 });
        Some(Box::new(Snapshot { metadata, ..Snapshot::default() }))
    }
}
