//! Sends messages, and applies faults to links and to messages in flight.

use std::sync::Arc;

use raft_core::proto::raft_serverpb::RaftMessage;
use raft_model::network::{MessageInFlight, Transit};
use raft_model::scenario::{ClockFault, DiskFault, FilterAction, FlightFault, LinkFault, Links};

use super::{ScheduledEvent, World};
use crate::world::events::HappeningKind;

impl World {
    /// Sends a message from one peer to another, with the copies that the link makes of it.
    pub(super) fn send(&mut self, from: u64, to: u64, message: RaftMessage) {
        let way = self.network.draw_transit(from, to, self.now_us, &mut self.rng);
        let Transit { id, arrives_us, dies_us, held } = way;
        let (sent_us, sent_by, follows) = (self.now_us, self.events_handled, self.because);
        let mut flight = MessageInFlight {
            id,
            from,
            to,
            sent_us,
            sent_by,
            arrives_us,
            dies_us,
            held,
            follows,
            message,
        };
        let filtered = match self.message_filters.is_empty() {
            true => None,
            false => self.apply_filters(&mut flight),
        };
        let flight = Arc::new(flight);
        if filtered.is_some() || self.network.is_faulty(from, to) {
            return self.put_in_flight_with_copies(&flight, filtered);
        }
        self.put_in_flight(flight);
    }

    /// Sends a message together with the copies that its link or a filter makes.
    fn put_in_flight_with_copies(
        &mut self,
        flight: &Arc<MessageInFlight>,
        filtered: Option<FilterAction>,
    ) {
        let MessageInFlight { from, to, sent_us, arrives_us, .. } = **flight;
        // Draw the random copies even if a filter drops the message, so that a filter does not
        // change later random numbers.
        let copies = match self.network.is_faulty(from, to) {
            true => self.network.copies(from, to, sent_us, &mut self.rng),
            false => [None, None],
        };
        self.put_in_flight(flight.clone());
        let also = match filtered {
            Some(FilterAction::Drop) => return,
            Some(FilterAction::Duplicate { delay_us }) => Some(arrives_us + delay_us),
            _ => None,
        };
        for at_us in copies.into_iter().flatten().chain(also) {
            let copy = self.network.copy(flight, at_us);
            self.put_copy_in_flight(copy);
        }
    }

    fn put_in_flight(&mut self, flight: Arc<MessageInFlight>) {
        let id = flight.id;
        if !flight.held {
            let (ends_us, arrival) = (flight.ends_us(), ScheduledEvent::Arrival { flight: id });
            self.queue.push_caused(ends_us, flight.sent_by, arrival);
        }
        self.flights.push(flight);
    }

    fn put_copy_in_flight(&mut self, copy: MessageInFlight) {
        let copy = Arc::new(copy);
        self.note(HappeningKind::Duplicated(copy.clone()));
        self.put_in_flight(copy);
    }

    /// Removes and returns a message whose flight ends now. Returns none if the message was held or
    /// delayed after its arrival was scheduled.
    pub(super) fn take_arrived(&mut self, id: u64) -> Option<Arc<MessageInFlight>> {
        let flight = self.flights.get(id)?;
        let lands = !flight.held && flight.ends_us() <= self.now_us;
        lands.then(|| self.flights.remove(id)).flatten()
    }

    pub(super) fn set_links(&mut self, on: Links, fault: LinkFault) {
        self.network.set(on, fault);
        self.note(HappeningKind::LinkSet { on, fault });
        if matches!(fault, LinkFault::Burst | LinkFault::Mend) {
            self.release(on);
        }
    }

    pub(super) fn heal_links(&mut self) {
        self.network.heal();
        self.note(HappeningKind::Healed);
        self.release(Links::All);
    }

    pub(super) fn heal_all(&mut self) {
        self.note(HappeningKind::HealedAll);
        self.network.heal_all();
        self.clear_filters();
        self.release(Links::All);
        for id in self.present.store_ids() {
            self.set_clock(id, ClockFault::Rate { permille: 1_000 });
            self.set_disk(id, DiskFault::Mend);
            self.disarm(id);
            self.wake(id);
            self.restart(id);
        }
    }

    /// Delivers all messages that these links hold, in the order of sending.
    pub(super) fn release(&mut self, on: Links) {
        for flight in self.flights.iter_mut() {
            if flight.held && on.contain(flight.from, flight.to) {
                let flight = Arc::make_mut(flight);
                (flight.held, flight.arrives_us) = (false, self.now_us);
                let arrival = ScheduledEvent::Arrival { flight: flight.id };
                self.queue.push_caused(self.now_us, flight.sent_by, arrival);
            }
        }
    }

    pub(super) fn change_message(&mut self, id: u64, fault: FlightFault) {
        let now_us = self.now_us;
        let Some(flight) = self.flights.get(id).cloned() else { return };
        self.note(HappeningKind::Meddled { flight, fault });
        let Some(flight) = self.flights.get_mut(id).map(Arc::make_mut) else { return };
        let lands_us = match fault {
            FlightFault::Drop => {
                flight.dies_us = Some(now_us);
                now_us
            }
            FlightFault::Hold => {
                flight.held = true;
                return;
            }
            FlightFault::Release => now_us,
            FlightFault::Move { at_us } => at_us.max(now_us),
            FlightFault::Duplicate { delay_us } => {
                let original = flight.clone();
                let at_us = original.arrives_us.max(now_us) + delay_us;
                let copy = self.network.copy(&original, at_us);
                return self.put_copy_in_flight(copy);
            }
        };
        (flight.held, flight.arrives_us) = (false, lands_us);
        flight.dies_us = flight.dies_us.map(|_| lands_us);
        self.queue.push_caused(lands_us, flight.sent_by, ScheduledEvent::Arrival { flight: id });
    }
}
