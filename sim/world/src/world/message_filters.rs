//! Filters for messages that are sent.

use std::sync::Arc;

use raft_model::network::MessageInFlight;
use raft_model::scenario::{ActiveFilter, FilterAction, MessageFilter};

use super::{ScheduledEvent, World};
use crate::world::events::HappeningKind;

impl World {
    pub(super) fn add_filter(&mut self, filter: &MessageFilter) {
        let (id, ended) = self.message_filters.add(filter, self.now_us);
        if let Some(ended) = ended {
            self.release_held(&ended);
        }
        if let Some(for_us) = filter.for_us {
            self.queue.push(self.now_us + for_us, ScheduledEvent::FilterEnd { filter: id });
        }
        self.note(HappeningKind::RuleSet { id, rule: Arc::new(filter.clone()) });
    }

    /// Ends a filter. Does nothing if it has ended already.
    pub(super) fn end_filter(&mut self, id: u64) {
        if let Some(ended) = self.message_filters.remove(id) {
            self.release_held(&ended);
        }
    }

    pub(super) fn clear_filters(&mut self) {
        for ended in self.message_filters.clear() {
            self.release_held(&ended);
        }
    }

    /// Delivers the messages that a filter holds, in the order of sending. Skips messages that
    /// another fault has already released or dropped.
    fn release_held(&mut self, ended: &ActiveFilter) {
        let now_us = self.now_us;
        let mut released = 0;
        for &id in &ended.held {
            let Some(flight) = self.flights.get_mut(id).filter(|flight| flight.held) else {
                continue;
            };
            let flight = Arc::make_mut(flight);
            (flight.held, flight.arrives_us) = (false, now_us);
            let sent_by = flight.sent_by;
            self.queue.push_caused(now_us, sent_by, ScheduledEvent::Arrival { flight: id });
            released += 1;
        }
        self.note(HappeningKind::RuleEnded { id: ended.id, released });
    }

    /// Applies the filters to a message that is sent now. Returns the action of the first matching
    /// filter.
    pub(super) fn apply_filters(&mut self, flight: &mut MessageInFlight) -> Option<FilterAction> {
        if flight.dies_us.is_some() || flight.held {
            // The message is already lost or held.
            return None;
        }
        let message = flight.message.message.as_deref()?;
        let fault = self.message_filters.act(flight.id, flight.from, flight.to, message)?;
        let half_us = flight.arrives_us.saturating_sub(self.now_us) / 2;
        match fault {
            FilterAction::Drop => flight.dies_us = Some(self.now_us + half_us),
            FilterAction::Hold => flight.held = true,
            FilterAction::Delay { delay_us } => flight.arrives_us += delay_us,
            FilterAction::Duplicate { .. } => {}
        }
        Some(fault)
    }
}
