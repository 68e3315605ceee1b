//! Notices a leader that lacks a committed entry.
//!
//! Raft rules that out, so the core does not check it. But a member that starts from an old copy of
//! its disk forgets entries, and may elect a leader without them. A member that still has them
//! would serve other values than the rest. It stops instead, and never starts again, because a
//! later snapshot would overwrite the only copy of those writes.
//!
//! The copy forgets its term too, so the leader may reuse the term of the lost entries. Then the
//! member acknowledges its commit index. If that is beyond the leader's log, the leader tells it.
//! Otherwise, and with a snapshot, the next state shows the loss before it reaches the disk.

use raft_core::eraftpb::{Message, MessageType};
use raft_kv::DriverWork;

use super::Member;
use crate::error::Error;
use crate::lineage::LastRound;
use crate::state::State;
use crate::wire::{Body, Control, Refusal};

impl Member {
    /// The index at which `message` contradicts a committed entry, if a current leader has sent it.
    pub(super) fn lost_by_sender(&self, message: &Message) -> Option<u64> {
        let snapshot = message.snapshot.as_ref().and_then(|it| it.metadata.as_ref());
        let first = match message.msg_type() {
            _ if message.term < self.term() => return None,
            MessageType::MsgAppend => (message.index, message.log_term),
            MessageType::MsgSnapshot => snapshot.map(|it| (it.index, it.term))?,
            _ => return None,
        };
        let peer = self.peer().filter(|_| self.applied() > 0)?;
        let (log, compacted) = (peer.raft().log(), peer.storage().truncated());
        // Terms never fall within a log, so the last compacted entry bounds those before it.
        let contradicts = |&(index, term): &(u64, u64)| match log.term(index) {
            Ok(own) => own != term,
            Err(_) => index < compacted.index && term > compacted.term,
        };
        let ids = [first].into_iter().chain(message.entries.iter().map(|it| (it.index, it.term)));
        ids.take_while(|&(index, _)| index <= log.committed()).find(contradicts).map(|it| it.0)
    }

    /// The applied index before `work`, if the state after it has not grown from the one there.
    pub(super) fn lost_by_work(&mut self, work: &DriverWork) -> Option<u64> {
        if work.applied.is_empty() && work.installed.is_none() {
            return None;
        }
        let (index, round) = self.last_round.unzip();
        let state = State::new(self.state()?, 0, 0);
        if round.is_some_and(|it| !it.leads_to(&state)) {
            return index;
        }
        self.note_last_round();
        None
    }

    pub(super) fn note_last_round(&mut self) {
        let round = self.state().and_then(|it| LastRound::of(&State::new(it, 0, 0)));
        self.last_round = round.map(|it| (self.applied(), it));
    }

    /// A leader's log only grows within its term, so no member can have acknowledged more.
    pub(super) fn refuse_acknowledgement_beyond_log(&mut self, message: &Message) {
        let is_beyond_log = message.msg_type() == MessageType::MsgAppendResponse
            && !message.reject
            && self.is_leader()
            && message.term == self.term()
            && self.peer().is_some_and(|it| message.index > it.raft().log().last_index());
        if is_beyond_log {
            let Message { from, index, .. } = *message;
            let reason = format!("the leader lacks committed entry {index} of member {from}");
            self.warn(reason.clone());
            let refusal = Refusal { reason, lost_entry: Some(index), ..Refusal::default() };
            self.send(from, Body::Control(Control::Refusal(refusal)));
        }
    }

    pub(super) fn receive_lost_entry(&mut self, index: u64) {
        if self.peer().is_some_and(|it| index <= it.raft().log().committed()) {
            self.stop_for_lost_entry(index);
        }
    }

    pub(super) fn stop_for_lost_entry(&mut self, index: u64) {
        self.identity.lost_by_leader = Some(index);
        self.failure = Some(error(index));
    }
}

pub(super) fn error(index: u64) -> Error {
    Error::Damaged(format!(
        "the leader lacks committed entry {index}, so a member has started from an old copy of its \
         data. This folder may have acknowledged writes that the others have lost. To keep all \
         writes, stop all members and --recover from all their folders. To go on with the \
         leader's data, remove this member and rejoin with an empty folder"
    ))
}
