//! Messages and votes that wait for the disk.
//!
//! A vote, a vote request or an acknowledgement is a promise that must survive a crash. It is sent
//! only after the data that it depends on is on disk (figure 2, thesis 3.8). For the same reason a
//! peer does not count its own vote or entry earlier. These messages and confirmations wait until
//! their [`Ready`](crate::Ready) is on disk: in `after_persist` with `async_persist`, and otherwise
//! in `late_msgs` and `confirmations`. The documentation of `Ready` lists what each one needs.
//!
//! An append promises nothing. With `async_persist`, a leader may send it before its own write is
//! complete (thesis 10.2.1).

use alloc::boxed::Box;
use alloc::vec::Vec;

use super::Raft;
use super::backoff::Backoff;
use super::disk_stall::DiskStall;
use crate::EntryId;
use crate::config::{ReadOnly, SelfAck};
use crate::error::Result;
use crate::log::Persisted;
use crate::outcome::{Ballot, Ignored, Outcome};
use crate::proto::eraftpb::{Entry, HardState, Message, MessageType, Snapshot};
use crate::storage::Storage;
use crate::trace::{Event, Tracer};
use crate::types::StateRole;

/// An action that waits until a [`Ready`](crate::Ready) is on disk.
#[derive(Clone, Debug, PartialEq)]
pub enum Response {
    /// Send this message to another peer.
    Send(Message),
    /// Pass this confirmation to the peer itself ([`RawNode::receive`](crate::RawNode::receive)).
    Own(PersistConfirmation),
}

/// Tells a peer what its own disk has stored or its own state machine has applied.
#[derive(Clone, Debug, PartialEq)]
pub enum PersistConfirmation {
    /// The log is on disk up to `index`. The leader may count its own copy.
    Append {
        /// The leader's term.
        term: u64,
        /// The last appended index.
        index: u64,
    },
    /// The peer's vote for itself is on disk.
    Vote {
        /// The kind of the vote.
        ballot: Ballot,
        /// The term of the campaign.
        term: u64,
    },
    /// The commit index is flushed, so the membership changes up to it may be applied.
    Commit {
        /// The commit index.
        index: u64,
    },
    /// All data that was in memory in `term` is on disk, up to the entry `last`. The memory can be
    /// released.
    Stored {
        /// The term in which the data was handed out. If the peer is now in a later term, a new
        /// leader may be replacing the entries, so the peer keeps them in memory.
        term: u64,
        /// The last entry at that time, if some entries were only in memory.
        last: Option<EntryId>,
        /// The snapshot that was handed out, if there was one. It is also applied.
        snapshot: Option<Box<Snapshot>>,
    },
    /// The state machine has applied everything up to `index`.
    Applied {
        /// The last entry applied.
        index: u64,
        /// The size of the entries, counted as for
        /// [`Config::max_committed_size_per_ready`](crate::Config::max_committed_size_per_ready).
        size: u64,
        /// The payload bytes of the entries.
        payload: u64,
    },
}

/// The data that a [`Ready`](crate::Ready) hands out to be written. The fields are those of
/// [`PersistConfirmation::Stored`].
#[derive(Clone, Debug)]
pub(crate) struct Write {
    pub(crate) term: u64,
    pub(crate) last: Option<EntryId>,
    pub(crate) snapshot: Option<Box<Snapshot>>,
}

impl Write {
    pub(crate) fn confirmation(self) -> PersistConfirmation {
        PersistConfirmation::Stored { term: self.term, last: self.last, snapshot: self.snapshot }
    }
}

/// The entries that a [`Ready`](crate::Ready) hands out to be applied. The fields are those of
/// [`PersistConfirmation::Applied`].
#[derive(Clone, Copy, Debug)]
pub(crate) struct Batch {
    pub(crate) index: u64,
    pub(crate) size: u64,
    pub(crate) payload: u64,
}

impl Batch {
    pub(crate) fn confirmation(self) -> PersistConfirmation {
        PersistConfirmation::Applied { index: self.index, size: self.size, payload: self.payload }
    }
}

impl<S: Storage, T: Tracer> Raft<S, T> {
    /// Sends a message with this peer's id and term.
    pub(super) fn send(&mut self, mut message: Message) {
        message.term = self.term;
        self.send_with_own_term(message);
    }

    /// Sends a message and keeps its term. Proposals and reads have no term, because they do not
    /// belong to one.
    pub(super) fn send_with_own_term(&mut self, mut message: Message) {
        if message.from == crate::NONE {
            message.from = self.id;
        }
        push_sparingly(&mut self.msgs, message);
    }

    /// Sends an answer with this peer's term after all current data is on disk.
    #[inline]
    pub(super) fn send_after_persist(&mut self, mut message: Message) {
        message.term = self.term;
        self.send_after_persist_with_own_term(message);
    }

    /// Sends a message after all current data is on disk, and keeps its term.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub(super) fn send_after_persist_with_own_term(&mut self, mut message: Message) {
        message.from = self.id;
        if self.settings.async_persist {
            self.after_persist.push(Response::Send(message));
        } else {
            push_sparingly(&mut self.late_msgs, message);
        }
    }

    /// Counts the leader's own append, either now or after it is on disk.
    pub(super) fn acknowledge_own_append(&mut self, index: u64) {
        if self.settings.self_ack == SelfAck::OnAppend {
            if let Some(own) = self.tracker.get_mut(self.id) {
                own.acknowledge(index);
            }
            self.maybe_commit();
            return;
        }
        // Only the last of several appends in a row needs a confirmation.
        if !self.settings.eager {
            let next = self.last_ready + 1;
            let own = self.confirmations.back_mut().filter(|(number, _)| *number == next);
            match (own, self.after_persist.last_mut()) {
                (Some((_, PersistConfirmation::Append { term, index: last })), _)
                | (_, Some(Response::Own(PersistConfirmation::Append { term, index: last }))) => {
                    (*term, *last) = (self.term, index);
                    return;
                }
                _ => {}
            }
        }
        self.confirm_after_persist(PersistConfirmation::Append { term: self.term, index });
    }

    /// Delivers `confirmation` to this peer after all current data is on disk.
    pub(super) fn confirm_after_persist(&mut self, confirmation: PersistConfirmation) {
        if self.settings.async_persist {
            self.after_persist.push(Response::Own(confirmation));
        } else {
            self.confirmations.push_back((self.last_ready + 1, confirmation));
        }
    }

    /// Returns true if the term must be written before the peer promises to wait for its leader.
    /// After a restart the stored term shows that the peer may have made such a promise. A peer
    /// without a stored term starts for the first time.
    pub(crate) fn must_persist_term(&self) -> bool {
        !self.term_on_disk && self.term > 0 && self.settings.read_only == ReadOnly::LeaseBased
    }

    /// Returns the last entry, if some entries are only in memory. Every `Ready` confirms this
    /// entry, even a `Ready` that writes nothing new. The reason: the peer ignores confirmations
    /// from an older term, so the entries could otherwise stay in memory forever.
    pub(crate) fn unstable_last(&self) -> Option<EntryId> {
        let last = self.log.unstable_entries().last()?;
        Some(EntryId::new(last.term, self.log.last_index()))
    }

    /// The payload bytes that no longer count as uncommitted when these entries are applied. Only
    /// entries that this leader appended in its term were counted.
    pub(crate) fn own_payload(&self, entries: &[Entry]) -> u64 {
        if self.settings.max_uncommitted_size == 0 || self.role != StateRole::Leader {
            return 0;
        }
        let own = entries.iter().filter(|entry| entry.index >= self.first_own);
        own.map(|entry| self.payload(entry)).sum()
    }

    /// Handles all confirmations that wait for `Ready` `number`, without `async_persist`. An error
    /// does not stop the remaining ones. Returns the first error.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub(crate) fn confirm_ready(&mut self, number: u64) -> Result<()> {
        if let Err(error) = self.confirm_until_error(number) {
            self.confirm_rest(number);
            return Err(error);
        }
        self.check_changes()
    }

    /// Handles the confirmations that wait for `Ready` `number`, and stops at the first error. It
    /// removes each confirmation before it handles it, so another call continues with the next one.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    fn confirm_until_error(&mut self, number: u64) -> Result<()> {
        if !self.confirmations.is_empty() {
            self.confirm_queued(number)?;
        }
        if number < self.last_ready {
            return Ok(());
        }
        if self.latest_write.is_some()
            && let Some(write) = self.latest_write.take()
        {
            self.written(write)?;
        }
        if let Some(batch) = self.latest_batch {
            self.latest_batch = None;
            self.batch_applied(batch)?;
        }
        Ok(())
    }

    #[inline(never)]
    fn confirm_queued(&mut self, number: u64) -> Result<()> {
        while let Some((at, confirmation)) =
            self.confirmations.pop_front_if(|(at, _)| *at <= number)
        {
            match confirmation {
                PersistConfirmation::Append { term, index } => {
                    self.own_append_persisted(term, index)?;
                }
                PersistConfirmation::Applied { size, .. } if at < number => {
                    self.return_unapplied(size);
                }
                confirmation => _ = self.receive(confirmation)?,
            }
        }
        Ok(())
    }

    #[cold]
    fn confirm_rest(&mut self, number: u64) {
        // The caller reports the first error, so later ones are dropped.
        while self.confirm_until_error(number).is_err() {}
        let _ = self.check_changes();
    }

    /// Moves the confirmations of the latest `Ready` into the queue, because the application takes
    /// another `Ready` first or reports a failed write.
    pub(crate) fn queue_latest(&mut self) {
        let number = self.last_ready;
        let stored = self.latest_write.take().map(Write::confirmation);
        let applied = self.latest_batch.take().map(Batch::confirmation);
        for confirmation in [stored, applied].into_iter().flatten() {
            let place = self.confirmations.partition_point(|(at, _)| *at <= number);
            self.confirmations.insert(place, (number, confirmation));
        }
    }

    /// Handles a confirmation.
    #[inline(never)]
    pub(crate) fn receive(&mut self, confirmation: PersistConfirmation) -> Result<Outcome> {
        self.quiet = false;
        match confirmation {
            PersistConfirmation::Append { term, index } => self.own_append_persisted(term, index),
            PersistConfirmation::Vote { ballot, term } => self.own_vote_persisted(ballot, term),
            PersistConfirmation::Commit { index } => {
                self.changes.commit_flushed(index);
                Ok(Outcome::Handled)
            }
            PersistConfirmation::Stored { term, last, snapshot } => {
                self.disk_stall = DiskStall::default();
                self.written(Write { term, last, snapshot }).map(|()| Outcome::Handled)
            }
            PersistConfirmation::Applied { index, size, payload } => {
                self.batch_applied(Batch { index, size, payload }).map(|()| Outcome::Handled)
            }
        }
    }

    /// Handles the confirmation that the entries which this peer appended as the leader of `term`
    /// are on disk up to `index`.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    fn own_append_persisted(&mut self, term: u64, index: u64) -> Result<Outcome> {
        let kind = MessageType::MsgAppendResponse;
        if term < self.term {
            return Ok(self.ignore_late_confirmation(kind, term));
        }
        if self.role != StateRole::Leader {
            return Ok(self.not_for_role(kind, self.id));
        }
        self.acknowledged(self.id, index)
    }

    /// Handles the confirmation that `write` is on disk.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    fn written(&mut self, write: Write) -> Result<()> {
        self.term_on_disk |= write.term > 0;
        if let Some(last) = write.last {
            self.stored(write.term, last);
        }
        write.snapshot.map_or(Ok(()), |snapshot| self.snapshot_written(&snapshot))
    }

    #[cold]
    fn snapshot_written(&mut self, snapshot: &Snapshot) -> Result<()> {
        let index = EntryId::of_snapshot(snapshot).index;
        // A snapshot contains only committed state, so it is valid in every term.
        self.log.stable_snapshot_to(index);
        if self.log.pending_snapshot().is_none() {
            self.superseded = 0;
        }
        self.applied(index, 0, 0)
    }

    /// Handles the confirmation that `batch` is applied.
    #[inline]
    fn batch_applied(&mut self, batch: Batch) -> Result<()> {
        self.applied(batch.index, batch.size, batch.payload)
    }

    pub(super) fn ignore_late_confirmation(&mut self, kind: MessageType, theirs: u64) -> Outcome {
        let (from, own) = (self.id, self.term);
        self.ignore(from, Ignored::LowerTerm { kind, from, theirs, own })
    }

    /// Handles the confirmation of a write that covers the log up to `last`. A newer term may
    /// already be replacing these entries in a write that is not complete. A read from the disk
    /// could then return the older entries, so the newer ones must stay in memory (etcd issue
    /// 12881).
    ///
    /// Comparing the id of `last` with the log does not detect this case, because one leader may
    /// replace the entry and a later leader may restore it. The peer therefore ignores every
    /// confirmation of an older term, as etcd does.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    fn stored(&mut self, term: u64, last: EntryId) {
        if term < self.term {
            let own = self.term;
            self.trace(|_| Event::StalePersist { theirs: term, own });
            return;
        }
        let index = last.index;
        match self.log.stable_to(last) {
            Persisted::Known => {}
            Persisted::Missing => self.trace(|_| Event::PersistMissing { index }),
            Persisted::OfSnapshot => self.trace(|_| Event::PersistOfSnapshot { index }),
            Persisted::Mismatch(own) => {
                self.trace(|_| Event::PersistMismatch { theirs: last, own });
            }
        }
    }

    /// Takes back a batch of `size` bytes that the application did not apply. A later `Ready` hands
    /// out its entries again.
    #[cold]
    pub(crate) fn return_unapplied(&mut self, size: u64) {
        self.log.apply_again_after(self.log.applied(), size);
        self.changes.forget();
    }

    /// Handles a failed write of the `Ready`s from `number` on, without `async_persist`. Their
    /// confirmations wait for the next `Ready`.
    pub(crate) fn discard_unwritten_readies(&mut self, number: u64) {
        self.queue_latest();
        let next = self.last_ready + 1;
        let mut confirmations = core::mem::take(&mut self.confirmations);
        for (at, confirmation) in confirmations.drain(..) {
            match confirmation {
                PersistConfirmation::Applied { size, .. } if at >= number => {
                    self.return_unapplied(size);
                }
                confirmation => self
                    .confirmations
                    .push_back((if at >= number { next } else { at }, confirmation)),
            }
        }
    }

    /// Returns true if the storage contains the data that `response` depends on. `disk` is the
    /// stored hard state. The storage may already contain newer data. The function therefore does
    /// not check writes of an earlier term, and it accepts a stored entry that has replaced the
    /// written one.
    pub(crate) fn is_persisted(&self, response: &Response, disk: HardState) -> bool {
        let storage = self.log.storage();
        let voted = |term: u64, for_whom: u64| {
            disk.term > term || disk.term == term && disk.vote == for_whom
        };
        match response {
            Response::Send(message) => match MessageType::try_from(message.msg_type) {
                Ok(MessageType::MsgRequestVoteResponse) if !message.reject => {
                    voted(message.term, message.to)
                }
                // A granted pre-vote carries a term that nobody has entered, so no disk has it.
                Ok(MessageType::MsgRequestPreVoteResponse) => true,
                _ => disk.term >= message.term,
            },
            Response::Own(PersistConfirmation::Vote { ballot: Ballot::Vote, term }) => {
                voted(*term, self.id)
            }
            Response::Own(PersistConfirmation::Stored { term, last: Some(last), .. })
                if *term == self.term =>
            {
                // The disk must have the written entry, or the entry that has replaced it.
                let stored = storage.term(last.index);
                stored == Ok(last.term) || stored == self.log.term(last.index)
            }
            Response::Own(PersistConfirmation::Commit { index }) => disk.commit >= *index,
            Response::Own(_) => true,
        }
    }

    /// Handles the confirmation that the state machine has applied all entries up to `index`.
    #[inline]
    fn applied(&mut self, index: u64, size: u64, payload: u64) -> Result<()> {
        let before = self.log.applied();
        self.log.applied_batch(index, size);
        self.check_members(before, index);
        if payload > 0 && index >= self.first_own {
            self.uncommitted_size = self.uncommitted_size.saturating_sub(payload);
        }
        if self.forwarded_reads.are_held() {
            self.ask_for_reads();
        }
        if self.backoff.is_active() && self.log.holds(EntryId::new(self.term, index)) {
            self.backoff = Backoff::default();
        }
        if self.ordered_to_campaign {
            self.campaign_as_ordered()?;
        }
        self.maybe_auto_leave()
    }

    /// Takes all messages as if everything were on disk (TinyKV's test helper `readMessages`).
    ///
    /// # Errors
    /// Returns an error if the storage cannot be read. No message is lost.
    #[cfg(test)]
    pub(crate) fn take_messages(&mut self) -> Result<Vec<Message>> {
        self.make_appends()?;
        let mut messages = core::mem::take(&mut self.msgs);
        messages.append(&mut self.late_msgs);
        Ok(messages)
    }
}

/// Pushes `message`. An empty outbox grows to two slots, not to the usual four of a `Vec`. A peer
/// in a group of three rarely sends more than two messages in one `Ready`, and four slots would
/// take a fifth of the group's memory.
#[cfg_attr(not(target_family = "wasm"), inline(always))]
pub(super) fn push_sparingly(outbox: &mut Vec<Message>, message: Message) {
    if outbox.len() == outbox.capacity() {
        make_room(outbox);
    }
    outbox.push(message);
}

#[cold]
fn make_room(outbox: &mut Vec<Message>) {
    outbox.reserve_exact(outbox.len().max(2));
}
