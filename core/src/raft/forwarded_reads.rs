//! Reads at a follower, which asks its leader for the read index (thesis 6.4).
//!
//! An answer may arrive late, twice, or after a restart, and the application may have used its
//! context again by then. Each request therefore carries a [`ReadId`] in the field `context` of its
//! entry, which every leader sends back. An answer confirms the waiting reads up to that id.
//!
//! The id must differ from those of earlier starts, but the core has no source of randomness and
//! stores no counter. It names a start by the last entry that the log had then, and sends no
//! request before it has applied a newer entry. That entry is committed and on disk, so the log of
//! the next start ends with another entry. If nobody writes, the follower proposes an empty entry.

use alloc::boxed::Box;
use alloc::collections::VecDeque;
use alloc::vec;

use bytes::{Buf as _, Bytes};

use super::Raft;
use crate::EntryId;
use crate::error::DropReason;
use crate::outcome::{Ignored, Outcome};
use crate::proto::eraftpb::{Entry, Message, MessageType};
use crate::read_only::{DroppedRead, ReadState};
use crate::rules::ReadId;
use crate::storage::Storage;
use crate::trace::Tracer;

/// The reads of this follower that have no answer yet. The memory is allocated at the first read.
#[derive(Clone, Debug, Default)]
pub(super) struct ForwardedReads(Option<Box<Reads>>);

#[derive(Clone, Debug, Default)]
struct Reads {
    /// The number and the context of each read, oldest first.
    waiting: VecDeque<(u64, Bytes)>,
    /// The number of the latest request.
    numbered: u64,
    /// True if the requests are not sent yet, because no new entry was applied since the start.
    held: bool,
    /// The tick at which this peer last proposed an empty entry for them.
    proposed_at: Option<u64>,
}

impl ForwardedReads {
    #[inline]
    pub(super) fn are_held(&self) -> bool {
        self.0.as_ref().is_some_and(|reads| reads.held)
    }

    fn get(&mut self) -> &mut Reads {
        self.0.get_or_insert_default()
    }
}

impl<S: Storage, T: Tracer> Raft<S, T> {
    /// Asks the leader for the index of a read of this peer's application.
    pub(super) fn forward_read(&mut self, context: Bytes) {
        let reads = self.forwarded_reads.get();
        reads.numbered += 1;
        let (number, limit) = (reads.numbered, self.settings.max_pending_reads);
        reads.waiting.push_back((number, context.clone()));
        // The request or the answer of the oldest read is probably lost.
        if reads.waiting.len() > limit.max(1)
            && let Some((_, context)) = reads.waiting.pop_front()
        {
            self.dropped_reads
                .push(DroppedRead { reason: DropReason::TooManyReads(limit), context });
        }
        if self.has_applied_new_entry() {
            self.request_read_index(context, number);
        } else {
            self.hold_reads();
        }
    }

    /// Returns true if an entry is applied that is newer than the log was at the start.
    fn has_applied_new_entry(&self) -> bool {
        let index = self.log.applied();
        self.log.term(index).is_ok_and(|term| EntryId::new(term, index) > self.last_at_start)
    }

    fn hold_reads(&mut self) {
        // The leader of a newer term appends an empty entry by itself.
        let start = self.last_at_start;
        let idle = start.term == self.term && start.index == self.log.last_index();
        let reads = self.forwarded_reads.get();
        reads.held = true;
        if idle && reads.proposed_at.replace(self.ticks) != Some(self.ticks) {
            self.forward_proposal(vec![Entry::default()]);
        }
    }

    /// Asks for the reads that were held back, if it may now. The request of the last one is
    /// enough.
    #[cold]
    pub(super) fn release_held_reads(&mut self) {
        if self.leader == crate::NONE || !self.has_applied_new_entry() {
            return;
        }
        let reads = self.forwarded_reads.get();
        reads.held = false;
        if let Some((number, context)) = reads.waiting.back().cloned() {
            self.request_read_index(context, number);
            self.quiet = false;
        }
    }

    fn request_read_index(&mut self, context: Bytes, number: u64) {
        let id = [self.last_at_start.term, self.last_at_start.index, number];
        let id = id.map(u64::to_be_bytes).concat().into();
        self.send_with_own_term(Message {
            msg_type: MessageType::MsgReadIndex.into(),
            to: self.leader,
            entries: vec![Entry { data: context, context: id, ..Entry::default() }],
            ..Message::default()
        });
    }

    /// Handles the answer of `leader`, which repeats the entry of the request.
    pub(super) fn confirm_forwarded_reads(
        &mut self,
        leader: u64,
        request: &Entry,
        index: u64,
    ) -> Outcome {
        let (start, answered) = (self.last_at_start, read_id_of(request));
        let is_answered = |&mut (number, _): &mut (u64, Bytes)| {
            answered.is_some_and(|answered| {
                (self.rules.answers_read)(ReadId { start, number }, answered)
            })
        };
        let before = self.read_states.len();
        while let Some((_, context)) = self.forwarded_reads.get().waiting.pop_front_if(is_answered)
        {
            self.read_states.push(ReadState { index, context });
        }
        if self.read_states.len() > before {
            Outcome::Handled
        } else {
            self.ignore(leader, Ignored::OutdatedRead)
        }
    }

    /// Gives all unanswered reads back to the application.
    pub(super) fn drop_forwarded_reads(&mut self, reason: DropReason) {
        let Some(reads) = &mut self.forwarded_reads.0 else { return };
        reads.held = false;
        let dropped = reads.waiting.drain(..).map(|(_, context)| DroppedRead { reason, context });
        self.dropped_reads.extend(dropped);
    }
}

/// The id in the entry of a forwarded request.
pub(super) fn read_id_of(request: &Entry) -> Option<ReadId> {
    let mut bytes = &request.context[..];
    let mut next = || bytes.try_get_u64().ok();
    Some(ReadId { start: EntryId::new(next()?, next()?), number: next()? })
}
