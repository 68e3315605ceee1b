//! The calls of clients to peers.
//!
//! As in the labs' network, a call arrives at most once and never after it has failed. It may fail
//! at any other time, so the client cannot know whether a peer has handled it.

use raft_model::scenario::Span;
use raft_recording::ClientAction;

use super::{Cluster, Input, Task};
use crate::driver::error::ChildError;
use crate::driver::protocol::Question;

pub(super) const CALL_LATENCY: Span = Span { min_us: 500, max_us: 3_000 };
/// A call that gets nowhere fails after this time.
const FAILS_AFTER: Span = Span { min_us: 5_000, max_us: 40_000 };
/// A random fault ends a call, or delays its result, within this time.
const TROUBLE_US: u64 = 300_000;
/// Clerks try again without a pause, and each call costs three questions. So after so many calls for
/// one request, each result takes longer.
const QUICK_CALLS: u64 = 12;
const SLOW_RESULT_US: u64 = 15_000;

/// A call that has not ended.
#[derive(Clone, Copy, Debug)]
pub(super) struct Call {
    client: u64,
    to: u64,
    /// True from its arrival until its result.
    is_handled: bool,
}

#[derive(Clone, Copy, Debug)]
pub(super) enum CallTask {
    Return { id: u64 },
    Fail { id: u64 },
}

impl Cluster<'_> {
    /// Acts on a line of the child about a client.
    pub(super) fn take_client_action(
        &mut self,
        action: &ClientAction,
        at_us: u64,
    ) -> Result<(), ChildError> {
        if at_us < self.now_us {
            return Err(self
                .wrong("a client event before `at` requires `stopped_at` to be set to its time"));
        }
        match *action {
            ClientAction::Call { id, request, to } => {
                let client = self.clients.owners.get(&request).copied();
                let client = client
                    .ok_or_else(|| self.wrong(format!("unknown client request {request}")))?;
                let to = self.id_of(to).ok_or_else(|| self.wrong(format!("unknown peer {to}")))?;
                if self.clients.calls.insert(id, Call { client, to, is_handled: false }).is_some() {
                    return Err(self.wrong(format!("duplicate `call` id {id}")));
                }
                self.send_call(id, client, to);
            }
            ClientAction::Result { id, .. } => self.send_result(id),
            ClientAction::Answer(ref answer) if !self.clients.finish(answer) => {
                return Err(self.wrong(format!("client request {} is not outstanding", answer.id)));
            }
            _ => {}
        }
        Ok(())
    }

    fn send_call(&mut self, id: u64, client: u64, to: u64) {
        self.clients.client_mut(client).calls += 1;
        let mut arrives_us = self.now_us + self.clients.rng.in_span(CALL_LATENCY);
        // A server that takes ids from its clock must not get two calls in one microsecond.
        while self.queue.range((arrives_us, 0)..(arrives_us + 1, 0)).next().is_some() {
            arrives_us += 1;
        }
        self.schedule(arrives_us, Task::Input { peer: to, input: Input::Call { id } });
        let clients = &mut self.clients;
        let broken_us = clients.rng.chance(clients.trouble_permille / 2).then(|| {
            let limit_us = clients.rng.pick(&[CALL_LATENCY.max_us, FAILS_AFTER.max_us, TROUBLE_US]);
            1 + clients.rng.below(limit_us)
        });
        for after_us in broken_us.into_iter().chain(self.history.hello.call_timeout_us) {
            self.schedule(self.now_us + after_us, Task::Call(CallTask::Fail { id }));
        }
    }

    /// The result of a call that has failed goes nowhere.
    fn send_result(&mut self, id: u64) {
        let clients = &mut self.clients;
        let Some(call) = clients.calls.get_mut(&id).filter(|call| call.is_handled) else { return };
        call.is_handled = false;
        let client = &clients.all[&call.client];
        if client.loses_results || clients.rng.chance(clients.trouble_permille / 2) {
            return self.fail_call_soon(id);
        }
        let mut delay_us = clients.rng.in_span(CALL_LATENCY);
        delay_us += if client.calls > QUICK_CALLS { SLOW_RESULT_US } else { 0 };
        if clients.rng.chance(clients.trouble_permille / 3) {
            delay_us += clients.rng.below(TROUBLE_US);
        }
        self.schedule(self.now_us + delay_us, Task::Call(CallTask::Return { id }));
    }

    pub(super) fn call_gets_through(&self, id: u64) -> bool {
        let reaches = |call: &Call| {
            self.clients.all[&call.client]
                .reach
                .as_ref()
                .is_none_or(|peers| peers.contains(&call.to))
        };
        self.clients.calls.get(&id).is_some_and(reaches)
    }

    /// Gives a call to the peer with this number.
    pub(super) fn serve(&mut self, at_us: u64, peer: u64, id: u64) -> Result<bool, ChildError> {
        let set_handled = |cluster: &mut Self, is_handled| {
            cluster.clients.calls.entry(id).and_modify(|call| call.is_handled = is_handled);
        };
        // The answer to this question may bring the result already.
        set_handled(self, true);
        let is_done = self.ask(at_us, Question::Serve { peer, id })?;
        if !is_done {
            set_handled(self, false);
        }
        Ok(is_done)
    }

    /// Returns false if the child stopped before `at_us`.
    pub(super) fn handle_call(&mut self, at_us: u64, task: CallTask) -> Result<bool, ChildError> {
        let (id, question) = match task {
            CallTask::Return { id } => (id, Question::Return { id }),
            CallTask::Fail { id } => (id, Question::Fail { id }),
        };
        if !self.clients.calls.contains_key(&id) {
            return Ok(true);
        }
        let is_done = self.ask(at_us, question)?;
        if is_done {
            self.clients.calls.remove(&id);
        }
        Ok(is_done)
    }

    pub(super) fn fail_call_soon(&mut self, id: u64) {
        let delay_us = self.clients.rng.in_span(FAILS_AFTER);
        self.schedule(self.now_us + delay_us, Task::Call(CallTask::Fail { id }));
    }

    /// Lets those calls fail that are being handled, and are chosen by their client and their peer.
    pub(in crate::driver) fn break_calls(&mut self, chosen: impl Fn(u64, u64) -> bool) {
        let calls =
            self.clients.calls.iter().filter(|(_, it)| it.is_handled && chosen(it.client, it.to));
        let ids: Vec<u64> = calls.map(|(id, _)| *id).collect();
        ids.into_iter().for_each(|id| self.fail_call_soon(id));
    }

    /// Returns true if a call of this client waits in a handler.
    pub(in crate::driver) fn is_served(&self, client: u64) -> bool {
        self.clients.calls.values().any(|call| call.client == client && call.is_handled)
    }
}
