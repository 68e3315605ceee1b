//! Reads at a follower, which asks its leader for the read index (thesis 6.4).
//!
//! An answer may arrive late, twice, or after a restart, and the application may have used its
//! context again by then. Each request therefore carries a [`ReadId`] in the field `context` of its
//! entry, which every leader sends back, and the follower accepts only the answer to its latest
//! request with a context.
//!
//! The id must differ from those of earlier starts, but the core has no source of randomness and
//! stores no counter. It names a start by the last entry that the log had then, and sends no request
//! before it has applied a newer entry. That entry is committed and on disk, so the log of the next
//! start ends with another entry. If nobody writes, the follower proposes an empty entry.

use alloc::boxed::Box;
use alloc::collections::BTreeMap;
use alloc::vec;
use alloc::vec::Vec;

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
    by_context: BTreeMap<Bytes, Unanswered>,
    /// The number of the latest request.
    numbered: u64,
    /// True if the requests are not sent yet, because no new entry was applied since the start.
    held: bool,
    /// The tick at which this peer last proposed an empty entry for them.
    proposed_at: Option<u64>,
}

/// The reads with one context.
#[derive(Clone, Copy, Debug, Default)]
struct Unanswered {
    /// The number of the latest request. Its answer is valid for the earlier ones, too.
    number: u64,
    count: usize,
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
        let limit = self.settings.max_pending_reads.max(1);
        let has_moved_on = self.has_applied_new_entry();
        let reads = self.forwarded_reads.get();
        reads.numbered += 1;
        let read = reads.by_context.entry(context.clone()).or_default();
        *read = Unanswered { number: reads.numbered, count: limit.min(read.count + 1) };
        let number = read.number;
        if reads.by_context.len() > limit {
            self.drop_oldest_forwarded_read(limit);
        }
        if has_moved_on {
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

    /// Sends the requests that were held back, if they may leave now.
    #[cold]
    pub(super) fn release_held_reads(&mut self) {
        if self.leader == crate::NONE || !self.has_applied_new_entry() {
            return;
        }
        let reads = self.forwarded_reads.get();
        reads.held = false;
        let held = reads.by_context.iter().map(|(context, read)| (context.clone(), read.number));
        for (context, number) in held.collect::<Vec<_>>() {
            self.request_read_index(context, number);
        }
        self.quiet = false;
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
    pub(super) fn confirm_forwarded_read(
        &mut self,
        leader: u64,
        request: Entry,
        index: u64,
    ) -> Outcome {
        let (start, reads) = (self.last_at_start, self.forwarded_reads.get());
        let answered = read_id_of(&request);
        let read = reads.by_context.get(&request.data).copied().filter(|read| {
            let asked = ReadId { start, number: read.number };
            answered.is_some_and(|answered| (self.rules.answers_read)(asked, answered))
        });
        let Some(read) = read else {
            return self.ignore(leader, Ignored::OutdatedRead);
        };
        reads.by_context.remove(&request.data);
        let state = ReadState { index, context: request.data };
        self.read_states.extend(core::iter::repeat_n(state, read.count));
        Outcome::Handled
    }

    /// Makes room for a new read. The request or the answer of the oldest one is probably lost.
    fn drop_oldest_forwarded_read(&mut self, limit: usize) {
        let reads = &mut self.forwarded_reads.get().by_context;
        let oldest = reads.iter().min_by_key(|(_, read)| read.number).map(|(key, _)| key.clone());
        if let Some((context, read)) = oldest.and_then(|context| reads.remove_entry(&context)) {
            let dropped = DroppedRead { reason: DropReason::TooManyReads(limit), context };
            self.dropped_reads.extend(core::iter::repeat_n(dropped, read.count));
        }
    }

    /// Gives all unanswered reads back to the application.
    pub(super) fn drop_forwarded_reads(&mut self, reason: DropReason) {
        let Some(reads) = &mut self.forwarded_reads.0 else { return };
        reads.held = false;
        for (context, read) in core::mem::take(&mut reads.by_context) {
            let dropped = DroppedRead { reason, context };
            self.dropped_reads.extend(core::iter::repeat_n(dropped, read.count));
        }
    }
}

/// The id in the entry of a forwarded request.
pub(super) fn read_id_of(request: &Entry) -> Option<ReadId> {
    let mut bytes = &request.context[..];
    let mut next = || bytes.try_get_u64().ok();
    Some(ReadId { start: EntryId::new(next()?, next()?), number: next()? })
}
