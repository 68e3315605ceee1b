//! The leader runs the waiting batches as one round, and appends their writes.
//!
//! A round begins only when the leader has applied its whole log, so its writes follow the very
//! state that it ran on. If they are lost with the leader, the next one runs the batches again.
//! Replies are among the writes, so no client sees the result of a round that is not committed.
//!
//! While a member may run release 0.4.0, the leader appends the batches themselves. The first round
//! switches the cluster for good.

use std::collections::BTreeMap;
use std::mem::take;

use raft_kv::WriteBatch;

use super::Member;
use super::group_commit::GroupCommit;
use crate::identity::{Contact, WRITES_FORMAT};
use crate::machine::{self, Round};
use crate::wire::{Batch, Body, Control, Greeting, Packet};
use crate::writes;

pub(super) const TOO_OLD: &str =
    "the cluster no longer accepts nodes running release 0.4.0: upgrade the node";

#[derive(Default)]
pub(super) struct Rounds {
    /// Each member's batch that waits for the next round.
    held: BTreeMap<u64, Batch>,
    pub(super) group: GroupCommit,
    /// The member does its other work between two rounds, even if the first was not appended.
    has_just_finished: bool,
}

impl Member {
    pub(super) fn hold(&mut self, batch: Batch) {
        let held = self.rounds.held.entry(batch.member).or_default();
        if batch.sequence() > held.sequence() {
            *held = batch;
        }
    }

    pub(super) fn next_round(&mut self) -> Option<Round> {
        let Some(peer) = self.store.peer().filter(|_| self.is_leader()) else {
            self.rounds = Rounds::default();
            return None;
        };
        if take(&mut self.rounds.has_just_finished)
            || peer.storage().applied_index() < peer.raft().log().last_index()
        {
            return None;
        }
        let may_log_writes = self.member_of_old_release().is_none();
        let switches = may_log_writes && !self.identity.logs_writes;
        let Rounds { held, group, .. } = &mut self.rounds;
        held.retain(|_, batch| !machine::is_repetition(peer.kv(), batch));
        if !group.start(held.len(), self.now_ms) && !switches {
            return None;
        }
        let batches = take(held).into_values();
        if !may_log_writes {
            for mut batch in batches {
                // All members must recognise the same retries.
                batch.calls.iter_mut().for_each(|call| call.fingerprints.clear());
                self.propose(batch);
            }
            return None;
        }
        let (term, now_ms, seed) = (self.term(), self.now_ms, self.rng.number());
        Some(Round { batches: batches.collect(), term, now_ms, seed, ..Round::default() })
    }

    /// Returns the index of the entry with which the writes take effect, if they were appended.
    pub(crate) fn finish_round(&mut self, written: &WriteBatch) -> Option<u64> {
        self.rounds.has_just_finished = true;
        let entries = writes::entries(written, self.config.part_bytes);
        entries.into_iter().try_fold(0, |_, entry| self.append(entry))
    }

    /// The packets that tell other members that their batches are running, each with its address.
    pub(crate) fn progress_reports(&self, round: &Round) -> Vec<(String, Packet)> {
        let report = |batch: &Batch| {
            let contact = self.identity.others.get(&batch.member)?;
            let greeting = Greeting { running: Some(batch.sequence()), ..self.greeting() };
            let header = self.header(batch.member, contact.disk);
            Some((
                contact.address.clone(),
                Packet { header, body: Body::Control(Control::Greeting(greeting)) },
            ))
        };
        round.batches.iter().filter_map(report).collect()
    }

    /// A member for which the log must still carry commands. A founder that has never started is
    /// none, or a new cluster would wait for it.
    pub(super) fn member_of_old_release(&self) -> Option<u64> {
        if self.identity.logs_writes {
            return None;
        }
        let mut started = self.members().filter(|it| !self.is_absent_founder(*it)).map(|it| it.id);
        started.find(|&id| self.contact(id).is_none_or(|it| it.format < WRITES_FORMAT))
    }

    /// Returns true if `node` has started with a release that cannot apply this cluster's log.
    pub(super) fn is_too_old(&self, node: &Contact) -> bool {
        self.identity.logs_writes && node.start != 0 && node.format < WRITES_FORMAT
    }
}
