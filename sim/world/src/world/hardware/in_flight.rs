//! The messages in flight, by number.

use std::collections::VecDeque;
use std::sync::{Arc, OnceLock};

use raft_model::network::MessageInFlight;

/// All messages in flight. Their numbers grow in the order of sending, and most flights end soon.
/// So a sliding window, indexed by number, stays small and finds a message in constant time.
#[derive(Clone, Debug, Default)]
pub(crate) struct MessagesInFlight {
    /// Number of the first message in the window.
    first: u64,
    window: VecDeque<Option<Arc<MessageInFlight>>>,
    /// A cache for `oldest_held`. It is cleared whenever a held message may have changed. The
    /// search for violations needs this list before each move, and links may hold thousands of
    /// messages.
    oldest_held: OnceLock<OldestHeld>,
}

/// The sender, the receiver and the number of the oldest held message of each link.
#[derive(Clone, Debug, Default)]
struct OldestHeld(Vec<(u64, u64, u64)>);

impl OldestHeld {
    /// Records `flight` if it is the first held message of its link. The caller must add the
    /// messages in the order of sending.
    fn add(&mut self, flight: &MessageInFlight) {
        let MessageInFlight { from, to, id, held, .. } = *flight;
        if held && !self.0.iter().any(|known| (known.0, known.1) == (from, to)) {
            self.0.push((from, to, id));
        }
    }
}

impl MessagesInFlight {
    fn position(&self, id: u64) -> usize {
        let distance = id.checked_sub(self.first);
        distance.and_then(|at| usize::try_from(at).ok()).unwrap_or(usize::MAX)
    }

    /// Adds a message. Its number must be higher than the numbers of all earlier messages.
    pub(crate) fn push(&mut self, flight: Arc<MessageInFlight>) {
        if self.window.is_empty() {
            self.first = flight.id;
        }
        while self.first + (self.window.len() as u64) < flight.id {
            self.window.push_back(None);
        }
        if flight.held
            && let Some(oldest) = self.oldest_held.get_mut()
        {
            oldest.add(&flight);
        }
        self.window.push_back(Some(flight));
    }

    pub(crate) fn get(&self, id: u64) -> Option<&Arc<MessageInFlight>> {
        self.window.get(self.position(id))?.as_ref()
    }

    pub(crate) fn get_mut(&mut self, id: u64) -> Option<&mut Arc<MessageInFlight>> {
        let position = self.position(id);
        self.oldest_held.take();
        self.window.get_mut(position)?.as_mut()
    }

    /// Removes and returns message `id`.
    pub(crate) fn remove(&mut self, id: u64) -> Option<Arc<MessageInFlight>> {
        let position = self.position(id);
        let flight = self.window.get_mut(position)?.take();
        if flight.as_ref().is_some_and(|flight| flight.held) {
            self.oldest_held.take();
        }
        while let Some(None) = self.window.front() {
            self.window.pop_front();
            self.first += 1;
        }
        flight
    }

    /// All messages in the order of sending.
    pub(crate) fn iter(&self) -> impl Iterator<Item = &MessageInFlight> {
        self.window.iter().flatten().map(|flight| &**flight)
    }

    /// The messages with numbers above `id`, in the order of sending.
    pub(crate) fn after(&self, id: u64) -> impl Iterator<Item = &MessageInFlight> {
        let from = match id < self.first {
            true => 0,
            false => (self.position(id).saturating_add(1)).min(self.window.len()),
        };
        self.window.range(from..).flatten().map(|flight| &**flight)
    }

    /// All messages in the order of sending.
    pub(crate) fn iter_mut(&mut self) -> impl Iterator<Item = &mut Arc<MessageInFlight>> {
        self.oldest_held.take();
        self.window.iter_mut().flatten()
    }

    /// The oldest held message of each link, in the order of sending.
    pub(crate) fn oldest_held(&self) -> impl Iterator<Item = &MessageInFlight> {
        let oldest = self.oldest_held.get_or_init(|| {
            let mut oldest = OldestHeld::default();
            self.iter().for_each(|flight| oldest.add(flight));
            oldest
        });
        oldest.0.iter().filter_map(|&(.., id)| self.get(id)).map(|flight| &**flight)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft_core::proto::raft_serverpb::RaftMessage;

    fn flight(id: u64) -> Arc<MessageInFlight> {
        let message = RaftMessage::default();
        let (from, to, sent_us, sent_by, arrives_us) = (1, 2, 0, 0, 0);
        let (dies_us, held, follows) = (None, false, 0);
        Arc::new(MessageInFlight {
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
        })
    }

    #[test]
    fn each_message_in_flight_is_found_by_its_number() {
        let mut flights = MessagesInFlight::default();
        assert!(flights.remove(0).is_none() && flights.get(1).is_none());
        for id in [3, 4, 6, 7] {
            flights.push(flight(id));
        }
        assert!(flights.get(2).is_none() && flights.get(5).is_none() && flights.get(8).is_none());
        assert_eq!(flights.remove(4).map(|flight| flight.id), Some(4));
        assert!(flights.remove(4).is_none());
        assert_eq!(flights.iter().map(|flight| flight.id).collect::<Vec<_>>(), [3, 6, 7]);
        for (id, after) in [(0, 3), (3, 2), (5, 2), (6, 1), (7, 0), (u64::MAX, 0)] {
            assert_eq!(flights.after(id).count(), after, "after {id}");
        }
        assert_eq!(flights.remove(3).map(|flight| flight.id), Some(3));
        assert_eq!((flights.first, flights.window.len()), (6, 2), "no room is kept for the old");
        assert_eq!(flights.get_mut(7).map(|flight| flight.id), Some(7));
        flights.remove(7);
        flights.remove(6);
        flights.push(flight(9));
        assert_eq!(flights.iter().count(), 1);
    }

    #[test]
    fn the_oldest_held_messages_follow_every_change() {
        let held = |id, to| Arc::new(MessageInFlight { to, held: true, ..(*flight(id)).clone() });
        let oldest = |flights: &MessagesInFlight| -> Vec<u64> {
            flights.oldest_held().map(|flight| flight.id).collect()
        };
        let mut flights = MessagesInFlight::default();
        flights.push(flight(1));
        assert_eq!(oldest(&flights), [0; 0]);
        for (id, to) in [(2, 2), (3, 2), (4, 3), (5, 3)] {
            flights.push(held(id, to));
        }
        assert_eq!(oldest(&flights), [2, 4]);
        Arc::make_mut(flights.get_mut(1).unwrap()).held = true;
        assert_eq!(oldest(&flights), [1, 4]);
        flights.remove(4);
        assert_eq!(oldest(&flights), [1, 5]);
        flights.iter_mut().take(2).for_each(|flight| Arc::make_mut(flight).held = false);
        assert_eq!(oldest(&flights), [3, 5]);
    }
}
