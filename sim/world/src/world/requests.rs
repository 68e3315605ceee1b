//! Requests of clients: attempts, answers, time-outs.

use std::sync::Arc;

use raft_core::EntryId;
use raft_core::proto::metapb::{Peer, Region};
use raft_core::proto::raft_cmdpb::RaftCmdResponse;
use raft_kv::{Accepted, Answer, Token};
use raft_model::scenario::{ClientFault, Op, Outcome, Refusal};

use super::checks::history::LogPositions;
use super::{Fifo, ScheduledEvent, World};
use crate::world::client::token::{attempt_of, token};
use crate::world::client::{
    Next, NextStep, PeerReply, Proposal, ReplyKind, Request, ServedRead, Trip,
};
use crate::world::driver_bugs::StoreBug;
use crate::world::events::HappeningKind;
use crate::world::hardware::Node;
use crate::world::hardware::paused_input::DeferredInput;
use crate::world::hardware::refusal::RefusalAnswer;

/// Pause before a client asks again. Without it, a cluster without a leader would be flooded.
const RETRY_PAUSE_US: u64 = 100_000;

impl Node {
    /// Returns true if the committed part of this peer's log shows that entry `id` is never
    /// committed.
    pub fn rules_out(&self, id: EntryId) -> bool {
        let Some(log) = self.peer().map(|peer| peer.raft().log()) else { return false };
        match log.committed() < id.index {
            // No entry of an earlier term can follow.
            true => log.term(log.committed()).is_ok_and(|term| term > id.term),
            false => log.term(id.index).is_ok_and(|term| term != id.term),
        }
    }
}

impl World {
    /// The term of the entry that has been committed at `index`, even if no running peer has it any
    /// more. None if the invariants have no record of one.
    pub fn committed_term(&self, index: u64) -> Option<u64> {
        self.checker.committed_term(index)
    }

    pub(super) fn invoke(&mut self, client: u64, op: Op, to: Option<u64>) {
        let in_turn = self.scenario.settings.sessions && op.is_on_keys();
        let request = self.clients.invoke(client, op, to, self.now_us);
        if (self.listens || to.is_some() && self.scenario.ends_at_refusal())
            && let Some(open) = self.clients.open(request)
        {
            open.record = Some(Box::default());
        }
        self.note_invoked(request);
        self.observe_invoked(request);
        let deadline = self.now_us + self.scenario.settings.client_deadline_us;
        self.queue.push_in_order(Fifo::Deadlines, deadline, ScheduledEvent::Deadline { request });
        if in_turn {
            self.clients.wait(request);
            return self.send_next_request(client);
        }
        self.attempt(request, None);
    }

    /// Sends the next request of a client, unless the client waits for an answer. A client without
    /// a session opens a session before it writes.
    fn send_next_request(&mut self, client: u64) {
        match self.clients.next_step(client) {
            None => {}
            Some(NextStep::Send(request)) => self.attempt(request, None),
            Some(NextStep::OpenSession) => {
                self.invoke(client, Op::OpenSession, None);
                let opening = self.clients.last_id();
                self.clients.wait_for_session(client, opening);
            }
        }
    }

    pub(super) fn attempt(&mut self, request: u64, hint: Option<u64>) {
        if self.is_regular_write_outdated(request) {
            return self.deadline(request);
        }
        let peers = self.present.stores();
        let Some((attempt, target)) = self.clients.attempt(request, hint, peers, self.now_us)
        else {
            return;
        };
        let earlier = self.clients.get(request).map_or(0, |open| open.asked_by);
        if self.because == 0 {
            self.because = earlier;
        }
        if attempt > 1 {
            self.note(HappeningKind::Retried { request, target });
        }
        let asked_by = if attempt > 1 { self.happened } else { self.because };
        if let Some(open) = self.clients.open(request) {
            open.asked_by = asked_by;
        }
        let travel = self.network.client_latency(&mut self.rng);
        let lost = self.network.loses_for_client(&mut self.rng);
        if let Some(open) = self.clients.open(request) {
            let sent_us = self.now_us;
            open.question = Some(Trip { peer: target, sent_us, travel, lost, refuses: false });
        }
        if lost {
            self.note(HappeningKind::AttemptLost { request, target });
        } else {
            self.queue
                .push(self.now_us + travel, ScheduledEvent::AttemptArrives { request, attempt });
        }
        for travel in self.network.client_copies(&mut self.rng).into_iter().flatten() {
            self.copy_attempt(request, attempt, target, travel);
        }
        let patience = self.scenario.settings.client_timeout_us;
        let event = ScheduledEvent::AttemptTimeout { request, attempt };
        self.queue.push_in_order(Fifo::AttemptTimeouts, self.now_us + patience, event);
    }

    /// An attempt arrives at a peer. A peer that is down does not answer. A paused one answers
    /// later, perhaps when the client no longer waits.
    pub(super) fn attempt_arrives(&mut self, request: u64, attempt: u32) {
        let Some(open) = self.clients.current(request, attempt) else { return };
        let target = open.target;
        self.because = open.asked_by;
        match self.nodes.get_mut(target).and_then(|node| node.paused_input.as_mut()) {
            None => self.propose(request, attempt, target),
            Some(paused_input) => {
                if paused_input.receive(DeferredInput::Asked { request, attempt }) {
                    open.taken(attempt);
                    open.delayed();
                }
            }
        }
    }

    /// Schedules a copy of an attempt. The copy may take effect even after the request has ended.
    /// So from now on, the client cannot be sure that an unanswered request had no effect.
    fn copy_attempt(&mut self, request: u64, attempt: u32, target: u64, travel: u64) {
        let Some(open) = self.clients.open(request) else { return };
        open.copied();
        self.note(HappeningKind::AttemptCopied { request, target });
        let event = ScheduledEvent::AttemptCopyArrives { request, attempt, target };
        self.queue.push(self.now_us + travel, event);
    }

    /// A copy of an attempt arrives at a peer.
    pub(super) fn attempt_copy_arrives(&mut self, request: u64, attempt: u32, target: u64) {
        match self.nodes.get_mut(target).and_then(|node| node.paused_input.as_mut()) {
            None => self.propose(request, attempt, target),
            Some(paused_input) => {
                paused_input.receive(DeferredInput::Asked { request, attempt });
            }
        }
    }

    pub(super) fn set_clients(&mut self, fault: ClientFault) {
        self.network.set_clients(fault);
        self.note(HappeningKind::ClientsSet { fault });
        let ClientFault::Storm { copies } = fault else { return };
        let asked = |r: &Request| (r.outcome.is_none() && r.attempts > 0).then_some(r.id);
        let open: Vec<u64> = self.clients.iter().filter_map(asked).collect();
        for request in open {
            let Some(open) = self.clients.get(request) else { continue };
            let (attempt, target) = (open.attempts, open.target);
            for _ in 0..copies {
                let travel = self.network.client_latency(&mut self.rng);
                self.copy_attempt(request, attempt, target, travel);
            }
        }
    }

    /// Gives an attempt to a peer, whether or not its client still waits for it.
    pub(super) fn propose(&mut self, request: u64, attempt: u32, target: u64) {
        let Some(node) = self.nodes.get(target).filter(|node| node.is_up()) else { return };
        let Some(asked) = self.clients.get_mut(request) else { return };
        asked.deliveries = asked.deliveries.wrapping_add(1);
        let token = token(request, attempt, asked.deliveries);
        let follower_reads = self.present.settings.follower_reads;
        let command = match node.peer() {
            Some(peer) => asked.command(peer.region(), peer.me(), follower_reads),
            None => asked.command(&Region::default(), Peer::default(), follower_reads),
        };
        self.trace.number(request);
        self.observe_asked(target, request, attempt);
        let wrong =
            (self.driver_bugs.store != StoreBug::None).then(|| self.change_command(&command));
        let mut verdict = Ok(Accepted::Answered);
        let event = self.events_handled;
        self.run_on_store(target, |store, ready_loop| {
            let taken = store.propose(wrong.as_ref().unwrap_or(&command), token);
            let input = ready_loop.map(|it| it.note_proposal(token, &taken, event));
            verdict =
                taken.map_err(|error| (error, store.peer().map_or(0, |peer| peer.raft().term())));
            (input.unwrap_or_default(), Ok(()))
        });
        match verdict {
            Ok(accepted) => {
                self.observe_accepted(request, attempt, accepted);
                if let Accepted::Entry(id) = accepted
                    && let Some(record) =
                        self.clients.get_mut(request).and_then(|it| it.record.as_mut())
                {
                    record.proposals.push(Proposal { attempt, id, reply: None });
                }
                // If the peer stopped while it handled the attempt, there is no answer.
                let is_up = self.nodes.get(target).is_some_and(Node::is_up);
                if let Accepted::Entry(id) = accepted
                    && is_up
                {
                    self.expect_answer(target, token, id, command.requests);
                }
                if let Some(open) = self.clients.open(request) {
                    open.taken(attempt);
                }
            }
            Err((error, term)) => {
                self.observe_refused(target, request, attempt);
                let Some(node) = self.nodes.get_mut(target) else { return };
                let refusal = RefusalAnswer::reuse(&mut node.last_refusal, error, term);
                if let Some(open) = self.clients.open(request) {
                    open.refused_with = Some(refusal.error.clone());
                    open.refused_requests = command.requests;
                }
                let response = refusal.response.clone();
                self.answer(target, token, response);
            }
        }
    }

    /// Sends the answer of a peer.
    pub(super) fn answer_from(&mut self, id: u64, answer: Answer) {
        let (request, attempt) = attempt_of(answer.token);
        self.note_in_loop(id, |it, _| it.note_reply(answer.token));
        self.observe_reply(id, request, attempt, &answer);
        if let Some(read_index) = answer.read_index
            && let Some(record) = self.clients.open(request).and_then(|it| it.record.as_mut())
            && let Some(peer) = self.nodes.get(id).and_then(Node::peer)
        {
            let applied = peer.storage().applied_index();
            record.read = Some(ServedRead { peer: id, read_index, applied });
        }
        self.compare_answer(id, &answer);
        self.answer(id, answer.token, Arc::new(answer.response));
    }

    /// Sends the answer of `peer` to a client.
    fn answer(&mut self, peer: u64, token: Token, response: Arc<RaftCmdResponse>) {
        let (request, attempt) = attempt_of(token);
        self.record_reply(peer, request, attempt, &response);
        let because = self.because;
        let travel = self.network.client_latency(&mut self.rng);
        let lost = self.network.loses_for_client(&mut self.rng);
        if let Some(open) = self.clients.open(request) {
            open.answered_by = because;
            let refuses = response.header.as_ref().is_some_and(|header| header.error.is_some());
            open.answer = Some(Trip { peer, sent_us: self.now_us, travel, lost, refuses });
        }
        if lost {
            return self.note(HappeningKind::AnswerLost { request });
        }
        self.queue
            .push(self.now_us + travel, ScheduledEvent::Answered { request, attempt, response });
    }

    fn record_reply(&mut self, peer: u64, request: u64, attempt: u32, response: &RaftCmdResponse) {
        let moment = self.moment();
        let Some(asked) = self.clients.get_mut(request) else { return };
        let Some(record) = &mut asked.record else { return };
        let kind = ReplyKind::of(response);
        let entry = record.replied(attempt, PeerReply { peer, moment, kind });
        if kind == ReplyKind::StaleCommand && self.scenario.ends_at_refusal() {
            let asked_at = self.nodes.get(peer).zip(entry);
            record.is_in_doubt |= !asked_at.is_some_and(|(node, id)| node.rules_out(id));
            asked.refused_with = Some(Arc::new(raft_kv::Error::StaleCommand));
        }
    }

    /// An answer arrives at a client.
    pub(super) fn answered(&mut self, request: u64, attempt: u32, response: &RaftCmdResponse) {
        let Some(open) = self.clients.open(request) else { return };
        let (target, current) = (open.target, open.attempts);
        let because = open.answered_by;
        let next = open.receive(attempt, response, self.scenario.ends_at_refusal());
        self.trace.number(request);
        self.because = because;
        let Some(next) = next else { return };
        let done = matches!(next, Next::End(Outcome::Done(_)));
        if let Some(error) = response.header.as_ref().and_then(|header| header.error.as_ref()) {
            self.note_declined(request, target, error);
        }
        match next {
            Next::End(outcome) => {
                let error = response.header.as_ref().and_then(|header| header.error.as_ref());
                if let (Outcome::Refused(_), Some(error)) = (&outcome, error)
                    && let Some(open) = self.clients.open(request)
                {
                    open.refusal = open.refusal_in(error).map(Refusal::Peer);
                }
                if done && attempt == current {
                    self.clients.set_leader(request, Some(target));
                }
                let expired = error.is_some_and(|error| error.session_expired.is_some());
                let places = self.observe_answered(request, attempt, &outcome);
                if let Some(open) = self.clients.open(request) {
                    open.end(outcome, self.now_us);
                    self.ended(request, places, expired);
                }
            }
            Next::Wait => {}
            Next::Retry { hint: Some(leader) } => self.attempt(request, Some(leader)),
            Next::Retry { hint: None } => {
                let error = response.header.as_ref().and_then(|header| header.error.as_ref());
                let nobody_there = error.is_some_and(|error| error.region_not_found.is_some());
                if let Some(open) = self.clients.open(request).filter(|_| nobody_there) {
                    open.not_answered();
                }
                self.clients.set_leader(request, None);
                let at_us = self.now_us + RETRY_PAUSE_US;
                self.queue.push_in_order(
                    Fifo::Pauses,
                    at_us,
                    ScheduledEvent::Retry { request, hint: None },
                );
            }
        }
    }

    pub(super) fn attempt_timeout(&mut self, request: u64, attempt: u32) {
        let Some(open) = self.clients.current(request, attempt) else { return };
        if open.is_refused() {
            return self.deadline(request);
        }
        open.not_answered();
        let (target, because) = (open.target, open.asked_by);
        let waited_us = self.scenario.settings.client_timeout_us;
        self.because = because;
        self.note(HappeningKind::Unanswered { request, target, waited_us });
        self.clients.set_leader(request, None);
        self.because = self.happened;
        self.attempt(request, None);
    }

    pub(super) fn deadline(&mut self, request: u64) {
        let Some(open) = self.clients.open(request) else { return };
        open.give_up(self.now_us);
        self.because = open.asked_by;
        self.observe_gave_up(request);
        self.ended(request, LogPositions::default(), false);
    }

    /// Ends a request, so that the client can send its next one.
    fn ended(&mut self, request: u64, places: LogPositions, expired: bool) {
        self.remember(request, places);
        self.note_ended(request);
        if let Some(client) = self.clients.ended(request, expired) {
            self.send_next_request(client);
        }
        self.regular_write_ended(request);
    }
}
