//! The next event and the messages in flight, for timelines and for the page.

use raft_model::network::MessageInFlight;

use super::{ScheduledEvent, World};
use crate::world::client::Request;
use crate::world::events::{EventKind, NextEvent};

impl World {
    /// The next event; none if nothing is scheduled, or if an invariant is broken.
    pub fn upcoming(&self) -> Option<NextEvent> {
        if self.violation().is_some() {
            return None;
        }
        let next = self.queue.peek()?;
        let number = self.events_handled + 1;
        let at_us = self.now_us.max(next.at_us);
        let (kind, peer, subject) = self.describe(next.event);
        Some(NextEvent { number, at_us, cause: next.cause, kind, peer, subject })
    }

    /// Returns the kind of an event, its peer, and the number of its message, request or filter. 0
    /// means none.
    pub(super) fn describe(&self, event: &ScheduledEvent) -> (EventKind, u64, u64) {
        let asked = |request: u64| self.clients.get(request).map_or(0, |r: &Request| r.target);
        match *event {
            ScheduledEvent::Tick { peer, .. } => (EventKind::Tick, peer, 0),
            ScheduledEvent::Arrival { flight } => {
                let to = self.flights.get(flight).map_or(0, |flight| flight.to);
                (EventKind::Arrival, to, flight)
            }
            ScheduledEvent::Synced { peer, .. } => (EventKind::Synced, peer, 0),
            ScheduledEvent::Flush { peer, .. } => (EventKind::Flush, peer, 0),
            ScheduledEvent::AttemptArrives { request, .. } => {
                (EventKind::Asked, asked(request), request)
            }
            ScheduledEvent::AttemptCopyArrives { request, target, .. } => {
                (EventKind::Asked, target, request)
            }
            ScheduledEvent::Answered { request, .. } => (EventKind::Answered, 0, request),
            ScheduledEvent::AttemptTimeout { request, .. } => (EventKind::Impatience, 0, request),
            ScheduledEvent::Deadline { request } => (EventKind::Deadline, 0, request),
            ScheduledEvent::Retry { request, .. } => (EventKind::Retry, 0, request),
            ScheduledEvent::FilterEnd { filter } => (EventKind::RuleEnd, 0, filter),
            ScheduledEvent::RegularWrite { .. } => (EventKind::RegularWrite, 0, 0),
            ScheduledEvent::Recorded { kind, peer, flight } => (kind, peer, flight),
            ScheduledEvent::Command(ref command) => {
                (EventKind::Command, command.peer().unwrap_or(0), 0)
            }
        }
    }

    /// Messages in flight with higher numbers than `id`, in the order of sending.
    pub fn flights_after(&self, id: u64) -> impl Iterator<Item = &MessageInFlight> {
        self.flights.after(id)
    }

    /// The message in flight with number `id`.
    pub fn flight(&self, id: u64) -> Option<&MessageInFlight> {
        self.flights.get(id).map(|flight| &**flight)
    }
}
