//! Asks the child, checks its answers and records their events.

use std::collections::BTreeMap;

use raft_recording::{Action, ClientAction, Event};

use super::{Cluster, Input, Task};
use crate::driver::error::{ChildError, shortened};
use crate::driver::protocol::{Exchange, Hello, OWN_LINE, Question, Response};

/// The limit for the total size of a run's answers. A usual run needs less than 1 % of it.
const ANSWER_BYTES_MAX: usize = 48 << 20;
const FLIGHTS_MAX: usize = 50_000;
/// The chance of a snapshot after each applied entry, in thousandths.
const COMPACT_PERMILLE: u32 = 200;

impl Cluster<'_> {
    /// Says hello, and starts the members. `members` is their number if the run would change them.
    pub(in crate::driver) fn begin(&mut self, members: Option<u64>) -> Result<(), ChildError> {
        self.say_hello()?;
        if self.has_store() {
            self.ask(0, Question::Store { snapshots: self.compacts })?;
        } else if let Some(count) = members.filter(|_| self.history.hello.members) {
            self.name_members(count)?;
        }
        self.sure_members().into_iter().try_for_each(|peer| self.start(peer))
    }

    pub(in crate::driver) fn say_hello(&mut self) -> Result<(), ChildError> {
        let peers = self.peers.len() as u64;
        self.ask(0, Question::hello(peers, self.seed))?;
        let line = self.history.exchanges.last().map_or("", |last| &last.answer);
        self.history.hello = Hello::read(line, peers).map_err(|reason| self.wrong(reason))?;
        Ok(())
    }

    /// Asks the child a question at time `at_us`, and records the events of the answer. Returns
    /// false if the child stopped its clock before `at_us`, so that it has not handled the
    /// question.
    pub(super) fn ask(&mut self, at_us: u64, question: Question<'_>) -> Result<bool, ChildError> {
        let own_line = match question {
            Question::Start { peer } => Some(Action::Start { peer }),
            Question::Deliver { peer, id, .. } => Some(Action::Receive { peer, id }),
            Question::Propose { peer, command } => {
                Some(Action::Propose { peer, command: command.into() })
            }
            Question::Fail { id } => Some(Action::Client(ClientAction::CallFailed { id }.into())),
            _ => None,
        };
        let own_line = own_line.map(|action| Event::new(at_us, action));
        // If the child dies, the recording should show its last input.
        let Response { mut events, saving, unsaved, stopped_us, error } = self
            .exchange(at_us, question)
            .inspect_err(|_| self.history.events.extend(own_line.clone()))?;
        self.now_us = stopped_us.unwrap_or(at_us);
        if let (Some(own_line), None) = (own_line, stopped_us) {
            events.insert(events.partition_point(|event| event.at_us < at_us), own_line);
        }
        events.into_iter().try_for_each(|event| self.take(event))?;
        if let Some(error) = error {
            return Err(ChildError::Reported(error));
        }
        let peer = question.running_peer().filter(|_| stopped_us.is_none());
        let peer = peer.and_then(|number| self.id_of(number));
        if let Some(peer) = peer.filter(|_| unsaved && self.aims_crashes) {
            self.schedule(self.now_us + 1, Task::Restart { peer });
        }
        if saving {
            self.begin_write(
                peer.ok_or_else(|| self.wrong("`saving` is not allowed at this point"))?,
            );
        }
        if self.changes_members && !matches!(question, Question::Crash { .. }) {
            self.ids().try_for_each(|id| self.stop_if_removed(id))?;
        }
        if self.answer_bytes > ANSWER_BYTES_MAX || self.flights.len() > FLIGHTS_MAX {
            return Err(self.flood());
        }
        Ok(stopped_us.is_none())
    }

    fn exchange(&mut self, at_us: u64, question: Question<'_>) -> Result<Response, ChildError> {
        let is_hello = matches!(question, Question::Hello { .. });
        let number = self.history.exchanges.len() as u64 + 1;
        let question = question.line(number, at_us);
        let answer = self.child.ask(&question);
        let answer = answer.inspect_err(|error| self.history.unanswered = Some(error.clone()))?;
        let from_us = if self.history.hello.tick_us.is_some() { at_us } else { self.now_us };
        let read = Response::read(&answer, number, from_us, at_us);
        self.answer_bytes += question.len() + answer.len();
        self.history.exchanges.push(Exchange { question, answer });
        let read = read.map_err(|reason| self.wrong(reason))?;
        // Only a service makes its own commands.
        let is_proposal = |event: &Event| matches!(event.action, Action::Propose { .. });
        if !self.has_store() && read.events.iter().any(is_proposal) {
            return Err(self.wrong(OWN_LINE));
        }
        if is_hello && read.events.iter().any(|event| event.action.peer().is_some()) {
            return Err(self.wrong("no peer is running before `start`"));
        }
        Ok(read)
    }

    /// Records an event and applies its effect to the cluster.
    fn take(&mut self, event: Event) -> Result<(), ChildError> {
        let Some(number) = event.action.peer() else {
            if let Action::Client(action) = &event.action {
                self.take_client_action(action, event.at_us)?;
            }
            self.history.events.push(event);
            return Ok(());
        };
        let id = self.id_of(number).filter(|&id| self.peer(id).is_up);
        let id = id.ok_or_else(|| self.wrong(format!("peer {number} is not running")))?;
        match &event.action {
            Action::State { state, .. } => {
                let peer = self.peer_mut(id);
                peer.term = state.term.unwrap_or(peer.term);
                peer.commit = state.commit.unwrap_or(peer.commit);
                peer.role = state.role.or(peer.role);
            }
            Action::Members { voters, .. } if self.changes_members => {
                self.peer_mut(id).voters.clone_from(voters);
            }
            Action::Blocked { .. } => self.peer_mut(id).was_blocked = true,
            Action::Snapshot { index, .. } => self.peer_mut(id).snapshot = *index,
            Action::Apply { command, .. } => {
                self.peer_mut(id).applied.extend(command.clone());
                let compacts = self.compacts && self.history.hello.snapshots;
                if compacts && self.rng.chance(COMPACT_PERMILLE) {
                    self.schedule(self.now_us + 1, Task::Input { peer: id, input: Input::Compact });
                }
            }
            Action::Send { id: message_id, message, .. } => {
                if !self.used_ids.insert(*message_id) {
                    return Err(self.wrong(format!("duplicate `send` id {message_id}")));
                }
                if event.at_us < self.now_us {
                    return Err(self.wrong(
                        "a `send` before `at` requires `stopped_at` to be set to its time",
                    ));
                }
                let Some(to) = self.id_of(message.to) else {
                    // Real transports drop messages to unknown receivers, such as a proposal for an
                    // unknown leader.
                    self.history.unknown_receiver.get_or_insert(message.to);
                    self.schedule(self.now_us + 1_000, Task::Lose { id: *message_id });
                    return Ok(());
                };
                if message.kind.name().ends_with("_response") {
                    self.replies_in_ticks =
                        self.replies_in_ticks.max(Some(self.peer(id).is_in_tick));
                }
                self.refusals.count(number, *message_id, message)?;
                self.send(*message_id, id, to, message);
            }
            Action::Crash { error, .. } => {
                let error = error.clone().unwrap_or_default();
                self.history.events.push(event);
                return Err(ChildError::Panic { peer: number, error });
            }
            _ => {}
        }
        self.history.events.push(event);
        Ok(())
    }

    /// The error for a mistake in the last answer.
    pub(super) fn wrong(&self, reason: impl Into<String>) -> ChildError {
        let last = self.history.exchanges.last();
        let lines = last.map(|last| (last.question.clone(), shortened(&last.answer)));
        let (question, answer) = lines.unwrap_or_default();
        ChildError::Protocol { reason: reason.into(), question, answer }
    }

    /// Builds the error for a child that exceeds `ANSWER_BYTES_MAX` or `FLIGHTS_MAX`. The error
    /// names the sender and the type of the most frequent message.
    fn flood(&self) -> ChildError {
        let mut counts = BTreeMap::new();
        for event in &self.history.events {
            if let Action::Send { peer, message, .. } = &event.action {
                *counts.entry((*peer, message.kind.name())).or_insert(0_u64) += 1;
            }
        }
        let (mebibytes, millis) = (self.answer_bytes >> 20, self.now_us / 1_000);
        let most = counts.into_iter().max_by_key(|(_, count)| *count);
        let most = most.map(|((peer, kind), count)| {
            format!(
                ", and peer {peer} sent {count} messages of type {kind}. Is it sending in a tight \
                 loop, or sending several messages for each one it receives?"
            )
        });
        let most = most.unwrap_or_default();
        ChildError::Flood(format!(
            "{mebibytes} MiB of replies in {millis} ms of virtual time{most}"
        ))
    }
}
