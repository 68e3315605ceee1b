//! The events that are scheduled, in the order in which they will happen.

use std::cmp::Ordering;
use std::collections::{BinaryHeap, VecDeque};
use std::sync::Arc;

use raft_core::proto::raft_cmdpb::RaftCmdResponse;
use raft_model::scenario::Command;

use crate::world::events::EventKind;

/// An event that is scheduled.
#[derive(Clone, Debug)]
pub(super) enum ScheduledEvent {
    /// A peer's clock ticks.
    Tick { peer: u64, incarnation: u64 },
    /// A message arrives or is lost.
    Arrival { flight: u64 },
    /// A peer's disk has made a write durable.
    Synced { peer: u64, incarnation: u64, number: u64 },
    /// A disk syncs earlier writes that did not wait for a sync.
    Flush { peer: u64, incarnation: u64 },
    /// A client's attempt reaches a peer.
    AttemptArrives { request: u64, attempt: u32 },
    /// A copy of a client's attempt reaches a peer.
    AttemptCopyArrives { request: u64, attempt: u32, target: u64 },
    /// A peer's answer reaches a client.
    Answered { request: u64, attempt: u32, response: Arc<RaftCmdResponse> },
    /// A client's attempt times out.
    AttemptTimeout { request: u64, attempt: u32 },
    /// A client's request times out.
    Deadline { request: u64 },
    /// A client asks again after a pause.
    Retry { request: u64, hint: Option<u64> },
    /// A message filter ends.
    FilterEnd { filter: u64 },
    /// Pause number `pause` of the regular client ends, and the client writes its next key. The
    /// world ignores the event if a later pause has begun.
    RegularWrite { pause: u64 },
    /// The next change of a recording is played.
    Recorded { kind: EventKind, peer: u64, flight: u64 },
    /// A command is executed. All copies of a world share the command, because a scenario may
    /// schedule many commands.
    Command(Arc<Command>),
}

/// This bit is set in the `order` of a command, so that commands come last in their microsecond.
const COMMAND_BIT: u64 = 1 << 63;

/// An event and its place in the order: by time, then by the order of scheduling, with commands
/// last.
#[derive(Clone, Debug)]
struct QueuedEvent {
    at_us: u64,
    order: u64,
    /// Number of the event that scheduled it.
    cause: u64,
    event: ScheduledEvent,
}

impl QueuedEvent {
    /// Returns the time and the order as one number, which is the sort key. Comparing them as a
    /// pair takes twice as long.
    fn place(&self) -> u128 {
        u128::from(self.at_us) << 64 | u128::from(self.order)
    }
}

impl PartialEq for QueuedEvent {
    fn eq(&self, other: &Self) -> bool {
        self.place() == other.place()
    }
}

impl Eq for QueuedEvent {}

impl PartialOrd for QueuedEvent {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for QueuedEvent {
    /// Reversed, because the heap returns the greatest first.
    fn cmp(&self, other: &Self) -> Ordering {
        other.place().cmp(&self.place())
    }
}

/// The kinds of events that are usually scheduled in time order. Each kind has a FIFO queue and
/// bypasses the heap. There are many such events, so this keeps the heap small and fast.
#[derive(Clone, Copy, Debug)]
pub(super) enum Fifo {
    /// Commands of the scenario.
    Commands,
    /// Ticks of clocks that run at the same rate.
    Ticks,
    /// Time-outs of attempts.
    AttemptTimeouts,
    /// Time-outs of requests.
    Deadlines,
    /// Pauses before a client asks again.
    Pauses,
}

const FIFOS: usize = 5;

/// All scheduled events.
#[derive(Clone, Debug)]
pub(super) struct Queue {
    events: BinaryHeap<QueuedEvent>,
    fifos: [VecDeque<QueuedEvent>; FIFOS],
    /// The sort key of the first event in each FIFO, or [`NO_EVENT`] if the FIFO is empty.
    first: [u128; FIFOS],
    /// The FIFO whose first event is the earliest.
    earliest: usize,
    planned: u64,
    /// Number of the event that is being handled. It becomes the cause of newly scheduled events.
    cause: u64,
}

/// An event that was taken from the queue, with its time and the number of the event that scheduled
/// it.
pub(super) struct Next<E> {
    pub(super) at_us: u64,
    pub(super) cause: u64,
    pub(super) event: E,
}

/// The sort key of an empty heap or FIFO. It is greater than the key of any event.
const NO_EVENT: u128 = u128::MAX;

impl Default for Queue {
    fn default() -> Self {
        let (events, fifos) = (BinaryHeap::new(), Default::default());
        Self { events, fifos, first: [NO_EVENT; FIFOS], earliest: 0, planned: 0, cause: 0 }
    }
}

impl Queue {
    /// Sets the event that is being handled.
    pub(super) fn handling(&mut self, number: u64) {
        self.cause = number;
    }

    pub(super) fn push(&mut self, at_us: u64, event: ScheduledEvent) {
        self.push_caused(at_us, self.cause, event);
    }

    /// Schedules an event whose cause is the event `cause`, not the event that is being handled.
    pub(super) fn push_caused(&mut self, at_us: u64, cause: u64, event: ScheduledEvent) {
        self.planned += 1;
        self.events.push(QueuedEvent { at_us, order: self.planned, cause, event });
    }

    /// Schedules an event that is probably later than all events in `fifo`. If it is not, it goes
    /// into the heap.
    pub(super) fn push_in_order(&mut self, fifo: Fifo, at_us: u64, event: ScheduledEvent) {
        self.planned += 1;
        self.push_to_fifo(
            fifo,
            QueuedEvent { at_us, order: self.planned, cause: self.cause, event },
        );
    }

    /// Schedules a command. No event of the world causes it.
    pub(super) fn push_command(&mut self, at_us: u64, command: Command) {
        self.planned += 1;
        let event = ScheduledEvent::Command(Arc::new(command));
        self.push_to_fifo(
            Fifo::Commands,
            QueuedEvent { at_us, order: self.planned | COMMAND_BIT, cause: 0, event },
        );
    }

    fn push_to_fifo(&mut self, fifo: Fifo, planned: QueuedEvent) {
        let number = fifo as usize;
        let (fifo, place) = (&mut self.fifos[number], planned.place());
        match fifo.back() {
            None => {
                if place < self.first[self.earliest] {
                    self.earliest = number;
                }
                self.first[number] = place;
            }
            Some(last) if last.place() < place => {}
            Some(_) => return self.events.push(planned),
        }
        fifo.push_back(planned);
    }

    /// Takes the next event, unless it is later than this time.
    pub(super) fn pop_until(&mut self, time_us: u64) -> Option<Next<ScheduledEvent>> {
        let in_heap = self.first_in_heap();
        let (in_fifo, number) = self.first_in_fifos();
        if in_heap.min(in_fifo) >> 64 > u128::from(time_us) {
            return None;
        }
        let planned = match in_fifo < in_heap {
            true => {
                let fifo = &mut self.fifos[number];
                let planned = fifo.pop_front();
                self.first[number] = fifo.front().map_or(NO_EVENT, QueuedEvent::place);
                self.earliest = (0..FIFOS).min_by_key(|&fifo| self.first[fifo]).unwrap_or(0);
                planned
            }
            false => self.events.pop(),
        };
        planned.map(|QueuedEvent { at_us, cause, event, .. }| Next { at_us, cause, event })
    }

    /// The next event, without taking it.
    pub(super) fn peek(&self) -> Option<Next<&ScheduledEvent>> {
        let (in_fifo, number) = self.first_in_fifos();
        let planned = match in_fifo < self.first_in_heap() {
            true => self.fifos[number].front(),
            false => self.events.peek(),
        };
        planned.map(|QueuedEvent { at_us, cause, event, .. }| Next {
            at_us: *at_us,
            cause: *cause,
            event,
        })
    }

    /// All answers on their way to clients, each with its request, in no particular order.
    pub(super) fn answers(&self) -> impl Iterator<Item = (u64, &RaftCmdResponse)> {
        self.events.iter().filter_map(|planned| match &planned.event {
            ScheduledEvent::Answered { request, response, .. } => Some((*request, &**response)),
            _ => None,
        })
    }

    /// Approximate size of a copy in bytes.
    pub(super) fn bytes(&self) -> u64 {
        let fifos = self.fifos.iter().map(VecDeque::len).sum::<usize>();
        ((self.events.len() + fifos) * size_of::<QueuedEvent>()) as u64
    }

    /// Returns the sort key of the earliest event in any FIFO, and the index of that FIFO.
    fn first_in_fifos(&self) -> (u128, usize) {
        (self.first[self.earliest], self.earliest)
    }

    fn first_in_heap(&self) -> u128 {
        self.events.peek().map_or(NO_EVENT, QueuedEvent::place)
    }

    pub(super) fn next_us(&self) -> Option<u64> {
        let first = self.first_in_fifos().0.min(self.first_in_heap());
        (first != NO_EVENT).then_some(u64::try_from(first >> 64).unwrap_or(u64::MAX))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn time_comes_first_then_commands_last_then_the_order_of_planning() {
        let mut queue = Queue::default();
        let command = |peer| Command::Crash { peer };
        queue.push_command(5, command(1));
        queue.push(5, ScheduledEvent::Arrival { flight: 1 });
        queue.push_command(5, command(2));
        queue.push(5, ScheduledEvent::Arrival { flight: 2 });
        queue.push(4, ScheduledEvent::Arrival { flight: 3 });
        queue.push_command(3, command(3));
        assert_eq!(queue.next_us(), Some(3));
        let order = std::iter::from_fn(|| queue.pop_until(u64::MAX)).map(
            |Next { at_us, event, .. }| match event {
                ScheduledEvent::Arrival { flight } => (at_us, 'f', flight),
                ScheduledEvent::Command(command) => match Arc::unwrap_or_clone(command) {
                    Command::Crash { peer } => (at_us, 'c', peer),
                    other => panic!("{other:?}"),
                },
                other => panic!("{other:?}"),
            },
        );
        let expected =
            [(3, 'c', 3), (4, 'f', 3), (5, 'f', 1), (5, 'f', 2), (5, 'c', 1), (5, 'c', 2)];
        assert_eq!(order.collect::<Vec<_>>(), expected);
    }
}
