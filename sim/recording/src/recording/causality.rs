//! Puts each arrival of a message after its send event. In joined files an arrival may come first,
//! if the clocks are coarse or differ a little. The receiver's later lines move with the arrival,
//! because they may depend on it.

use std::collections::{BTreeMap, VecDeque};

use super::{Action, Event};

/// A message by its id and its receiver.
type Key = (u64, u64);

#[derive(Clone, Copy, PartialEq)]
enum Sending {
    Later,
    Done,
    /// A peer's message to itself does not use the network, so it is left out.
    ToItself,
}

#[derive(Default)]
struct Ordered {
    events: Vec<Event>,
    sendings: BTreeMap<Key, Sending>,
    /// The delayed lines of each peer that waits for a send event.
    waiting: Vec<VecDeque<Event>>,
    unmatched: u64,
}

/// Moves each arrival behind its send event. Returns the number of arrivals that were dropped
/// because they have no send event.
pub(super) fn put_arrivals_after_sends(events: &mut Vec<Event>) -> u64 {
    let mut ordered = Ordered::default();
    for (from, id, message) in events.iter().filter_map(|event| event.action.sent()) {
        let sending = if from == message.to { Sending::ToItself } else { Sending::Later };
        ordered.sendings.insert((id, message.to), sending);
    }
    for event in std::mem::take(events) {
        let is_early = ordered.is_early(&event);
        match ordered.waiting.iter_mut().find(|lines| lines[0].action.peer() == event.action.peer())
        {
            Some(lines) => lines.push_back(event),
            None if is_early => ordered.waiting.push([event].into()),
            None => ordered.add(event),
        }
        ordered.release_ready();
    }
    // Lines are left only if peers wait for each other's send events in a cycle, which means that
    // the recording is wrong. Release these lines anyway.
    while !ordered.waiting.is_empty() {
        ordered.release(0);
        ordered.release_ready();
    }
    *events = ordered.events;
    ordered.unmatched
}

impl Ordered {
    fn is_early(&self, event: &Event) -> bool {
        let Action::Receive { peer, id } = event.action else { return false };
        self.sendings.get(&(id, peer)) == Some(&Sending::Later)
    }

    fn release_ready(&mut self) {
        while let Some(at) = self.waiting.iter().position(|lines| !self.is_early(&lines[0])) {
            self.release(at);
        }
    }

    fn release(&mut self, at: usize) {
        if let Some(event) = self.waiting[at].pop_front() {
            self.add(event);
        }
        self.waiting.retain(|lines| !lines.is_empty());
    }

    fn add(&mut self, mut event: Event) {
        let sending = match &event.action {
            Action::Send { peer, id, message } => {
                let sending = if *peer == message.to { Sending::ToItself } else { Sending::Done };
                self.sendings.insert((*id, message.to), sending);
                Some(sending)
            }
            Action::Receive { peer, id } => self.sendings.get(&(*id, *peer)).copied(),
            Action::Reply { .. } => None,
            _ => Some(Sending::Done),
        };
        match sending {
            Some(Sending::Done) => {
                event.at_us = event.at_us.max(self.events.last().map_or(0, |last| last.at_us));
                self.events.push(event);
            }
            Some(Sending::ToItself) => {}
            Some(Sending::Later) | None => self.unmatched += 1,
        }
    }
}
