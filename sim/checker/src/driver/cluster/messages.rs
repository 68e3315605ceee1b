//! Messages in flight. Their bodies stay in the child.

use raft_core::eraftpb;
use raft_model::scenario::FilterAction;
use raft_recording::{Action, Message, MessageType, stage};

use super::{Cluster, Input, Task};
use crate::driver::error::ChildError;
use crate::driver::protocol::Question;

/// A lost call fails after a random delay below one of these limits. Most limits are short and one
/// is long, because the labs' network has both quick and slow failures.
const CALL_FAILS_US: [u64; 4] = [100_000, 100_000, 100_000, 2_000_000];

/// A message with at least one copy that has not arrived yet.
#[derive(Clone, Debug)]
pub(in crate::driver) struct Flight {
    pub(in crate::driver) id: u64,
    pub(in crate::driver) from: u64,
    pub(in crate::driver) to: u64,
    pub(in crate::driver) message: Message,
    /// The sender's term when it sent the message, whatever the message says.
    sender_term: u64,
    is_held: bool,
    copies: usize,
    has_arrived: bool,
}

impl Flight {
    pub(in crate::driver) fn is(&self, kind: &MessageType) -> bool {
        self.message.kind == *kind
    }
}

impl Cluster<'_> {
    pub(super) fn send(&mut self, id: u64, from: u64, to: u64, message: &Message) {
        let (message, sender_term) = (message.clone(), self.peer(from).term);
        let mut flight = Flight {
            id,
            from,
            to,
            message,
            sender_term,
            is_held: false,
            copies: 1,
            has_arrived: false,
        };
        let mut way = self.network.draw_transit(from, to, self.now_us, &mut self.rng);
        let copies = self.network.copies(from, to, self.now_us, &mut self.rng);
        let mut copies: Vec<_> = copies.into_iter().flatten().collect();
        if way.dies_us.is_none() {
            match self.filter(&flight) {
                Some(FilterAction::Drop) => way.dies_us = Some(way.arrives_us),
                Some(FilterAction::Hold) => way.held = true,
                Some(FilterAction::Delay { delay_us }) => way.arrives_us += delay_us,
                Some(FilterAction::Duplicate { delay_us }) => {
                    copies.push(way.arrives_us + delay_us);
                }
                None => {}
            }
        }
        let arrival = Task::Input { peer: to, input: Input::Message { id } };
        match way.dies_us {
            Some(dies_us) => self.schedule(dies_us, Task::Drop { id }),
            None if way.held => flight.is_held = true,
            None => self.schedule(way.arrives_us, arrival.clone()),
        }
        if way.dies_us.is_none() && !self.history.hello.calls {
            flight.copies += copies.len();
            copies.into_iter().for_each(|at_us| self.schedule(at_us, arrival.clone()));
        }
        self.flights.insert(id, flight);
    }

    fn filter(&mut self, flight: &Flight) -> Option<FilterAction> {
        if self.peer(flight.from).is_disconnected {
            return Some(FilterAction::Drop);
        }
        if let Some(gate) = &self.gate {
            return gate(flight);
        }
        let msg_type = flight.message.kind.in_core().unwrap_or_default().into();
        let message = eraftpb::Message { msg_type, ..Default::default() };
        self.filters.act(flight.id, flight.from, flight.to, &message)
    }

    pub(super) fn gets_through(&self, id: u64) -> bool {
        let flight = self.flights.get(&id).filter(|it| !self.peer(it.to).is_disconnected);
        let flight = flight.filter(|it| !self.is_old_vote_before_terms_stage(it));
        flight.is_some_and(|it| self.network.is_connected(it.from, it.to))
    }

    /// Such a vote is lost, because no task so far says that it must not count.
    fn is_old_vote_before_terms_stage(&self, flight: &Flight) -> bool {
        self.history.hello.tasks
            && !self.has_reached(stage::TERMS)
            && flight.is(&MessageType::VoteResponse)
            && flight.message.reject == Some(false)
            && flight.sender_term < self.peer(flight.to).term
    }

    /// Delivers one copy of a message to the peer with this number.
    pub(super) fn deliver(&mut self, at_us: u64, peer: u64, id: u64) -> Result<bool, ChildError> {
        let keep = self.flights.get(&id).is_some_and(|flight| flight.copies > 1);
        let is_done = self.ask(at_us, Question::Deliver { peer, id, keep })?;
        if is_done {
            self.refusals.arrive(id);
            self.end_copy(id, true);
        }
        Ok(is_done)
    }

    pub(super) fn drop_copy(&mut self, id: u64) {
        let Some(flight) = self.end_copy(id, false) else { return };
        if !flight.has_arrived {
            self.record(Action::Lost { id });
        }
        let longest_us = if self.history.hello.calls { self.rng.pick(&CALL_FAILS_US) } else { 0 };
        let delay_us = self.rng.below(longest_us);
        self.schedule(self.now_us + delay_us, Task::Lose { id });
    }

    /// Removes one copy of a message. Returns the flight if this was its last copy.
    fn end_copy(&mut self, id: u64, has_arrived: bool) -> Option<Flight> {
        let flight = self.flights.get_mut(&id)?;
        flight.copies -= 1;
        flight.has_arrived |= has_arrived;
        if flight.copies == 0 { self.flights.remove(&id) } else { None }
    }

    /// Returns the messages that the network holds back, in the order of their ids.
    pub(in crate::driver) fn held(&self) -> impl Iterator<Item = &Flight> {
        self.flights.values().filter(|flight| flight.is_held)
    }

    /// Lets the chosen held messages arrive.
    pub(in crate::driver) fn release(&mut self, chosen: impl Fn(&Flight) -> bool) {
        // Each message arrives at a different time, so that the invariants check the state after
        // each arrival.
        for (delay_us, (id, peer)) in (1..).zip(self.take_held(chosen)) {
            let input = Input::Message { id };
            self.schedule(self.now_us + delay_us, Task::Input { peer, input });
        }
    }

    /// Lets a copy of a held message arrive. The message stays held.
    pub(in crate::driver) fn release_copy(&mut self, id: u64) {
        if let Some(flight) = self.flights.get_mut(&id) {
            flight.copies += 1;
            let arrival = Task::Input { peer: flight.to, input: Input::Message { id } };
            self.schedule(self.now_us + 1, arrival);
        }
    }

    /// Drops the chosen held messages.
    pub(in crate::driver) fn discard(&mut self, chosen: impl Fn(&Flight) -> bool) {
        self.take_held(chosen).into_iter().for_each(|(id, _)| self.drop_copy(id));
    }

    /// Stops holding the chosen messages. Returns their ids and receivers.
    fn take_held(&mut self, chosen: impl Fn(&Flight) -> bool) -> Vec<(u64, u64)> {
        let mut taken = Vec::new();
        for flight in self.flights.values_mut().filter(|flight| flight.is_held && chosen(flight)) {
            flight.is_held = false;
            taken.push((flight.id, flight.to));
        }
        taken
    }

    /// Ends the message filter `id`, or all filters if `id` is `None`. Releases the messages that
    /// the ended filters held.
    pub(super) fn end_filters(&mut self, id: Option<u64>) {
        let ended = match id {
            Some(id) => Vec::from_iter(self.filters.remove(id)),
            None => self.filters.clear(),
        };
        self.release(|flight| ended.iter().any(|filter| filter.held.contains(&flight.id)));
    }
}
