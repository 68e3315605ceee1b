//! Matches the lines that send messages with those that receive them.

use std::collections::BTreeMap;
use std::ops::Range;

use super::causality::put_arrivals_after_sends;
use super::order::sort;
use super::{Action, Event, Message, Problem, STEP_US};

/// The transfer of a message, or of one copy of a message. The numbers are positions of lines.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Flight {
    pub(crate) send: usize,
    /// The arrival or the loss; none if the recording ends first.
    pub end: Option<usize>,
    /// The line that sent the request, if this is a response.
    pub(crate) request: Option<usize>,
}

/// All flights of a recording, in the order of sending.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Flights {
    pub all: Vec<Flight>,
    /// Maps the position of each `Receive` or `Lost` line to the position of its flight in `all`.
    ended_by: Vec<usize>,
    /// The median time from sending to arrival.
    pub(crate) usual_delay_us: u64,
}

impl Flights {
    /// Rewrites the events so that each message has a `Send` and then its `Receive`s or one `Lost`.
    /// A second call changes nothing, so a saved recording keeps its moments.
    pub(super) fn new(events: &mut Vec<Event>) -> (Self, Option<Problem>) {
        expand_replies(events);
        let count = put_arrivals_after_sends(events);
        make_ids_unique(events);
        let usual_delay_us = mark_losses(events);
        let mut flights = Self { all: Vec::new(), ended_by: vec![0; events.len()], usual_delay_us };
        for MessageLines { send, request, ends } in match_lines(events) {
            if ends.is_empty() {
                flights.all.push(Flight { send, end: None, request });
            }
            for end in ends {
                flights.ended_by[end] = flights.all.len();
                flights.all.push(Flight { send, end: Some(end), request });
            }
        }
        (flights, (count > 0).then_some(Problem::NeverSent { count }))
    }

    /// The flights that a `Send` begins.
    pub fn begun_by(&self, line: usize) -> Range<usize> {
        let first_from = |line| self.all.partition_point(|flight| flight.send < line);
        first_from(line)..first_from(line + 1)
    }

    /// The flight that a `Receive` or a `Lost` ends.
    pub fn ended_by(&self, line: usize) -> usize {
        self.ended_by[line]
    }
}

/// The lines about one message.
struct MessageLines {
    send: usize,
    request: Option<usize>,
    ends: Vec<usize>,
}

/// Groups the lines by the message that they are about. If several messages have the same id, a
/// line refers to the latest of them. If the line names a peer, only messages to that peer count.
fn match_lines(events: &[Event]) -> Vec<MessageLines> {
    let mut all: Vec<MessageLines> = Vec::new();
    let mut by_id: BTreeMap<(u64, Option<u64>), usize> = BTreeMap::new();
    for (line, event) in events.iter().enumerate() {
        match &event.action {
            Action::Send { id, message, .. } => {
                let request = message
                    .answers
                    .and_then(|id| Some(all[*by_id.get(&(id, event.action.peer()))?].send));
                by_id.extend([None, Some(message.to)].map(|receiver| ((*id, receiver), all.len())));
                all.push(MessageLines { send: line, request, ends: Vec::new() });
            }
            Action::Receive { id, .. } | Action::Lost { id } | Action::Reply { id, .. } => {
                if let Some(&sent) = by_id.get(&(*id, event.action.peer())) {
                    all[sent].ends.push(line);
                }
            }
            _ => {}
        }
    }
    all
}

/// Adds a `Send` and a `Receive` for each `Reply`.
fn expand_replies(events: &mut Vec<Event>) {
    if !events.iter().any(|event| matches!(event.action, Action::Reply { .. })) {
        return;
    }
    let ids = events.iter().filter_map(|event| event.action.sent().map(|(_, id, _)| id));
    let mut id = ids.max().unwrap_or(0);
    for MessageLines { send, ends, .. } in match_lines(events) {
        let Some((caller, call, request)) = events[send].action.sent() else { continue };
        let (peer, kind) = (request.to, request.kind.response());
        let mut arrival = None;
        for line in ends {
            let at_us = events[line].at_us;
            match events[line].action {
                Action::Receive { .. } => arrival = Some(line),
                Action::Reply { term, reject, .. } => {
                    if arrival.is_none() {
                        events.push(Event::new(at_us, Action::Receive { peer, id: call }));
                    }
                    id = id.wrapping_add(1);
                    let (to, kind, answers) = (caller, kind.clone(), Some(call));
                    let message = Message { to, kind, term, reject, answers, ..Message::default() };
                    let action = Action::Send { peer, id, message: message.into() };
                    let sent_us = arrival.and_then(|from| handled_us(&events[from..line], peer));
                    let source = events[line].source.clone();
                    events.push(Event { source, ..Event::new(sent_us.unwrap_or(at_us), action) });
                    events[line].action = Action::Receive { peer: caller, id };
                }
                _ => {}
            }
        }
    }
    sort(events);
}

/// Estimates when `peer` finished handling the arrival in `events[0]`. Returns the time of the
/// peer's last state or log change that directly follows the arrival, or else the time of the
/// arrival.
fn handled_us(events: &[Event], peer: u64) -> Option<u64> {
    let (arrival, later) = events.split_first()?;
    // Look only at the next lines: a handler is quick, but its answer may arrive thousands of lines
    // later.
    let own = later.iter().take(50).filter(|event| event.action.peer() == Some(peer));
    let changes =
        own.take_while(|event| matches!(event.action, Action::State { .. } | Action::Log { .. }));
    Some(changes.last().unwrap_or(arrival).at_us)
}

/// Renumbers all messages if an id is used twice. Otherwise a `Lost` could refer to the wrong
/// message.
fn make_ids_unique(events: &mut [Event]) {
    let mut ids: Vec<u64> =
        events.iter().filter_map(|event| Some(event.action.sent()?.1)).collect();
    ids.sort_unstable();
    if ids.windows(2).all(|pair| pair[0] != pair[1]) {
        return;
    }
    for MessageLines { send, request, ends } in match_lines(events) {
        for line in ends.into_iter().chain([send]) {
            match &mut events[line].action {
                Action::Send { id, message, .. } => {
                    (*id, message.answers) = (send as u64, request.map(|line| line as u64));
                }
                Action::Receive { id, .. } | Action::Lost { id } => *id = send as u64,
                _ => {}
            }
        }
    }
}

/// Adds one `Lost` for each message that never arrives, half of the usual delay after its `Send`.
/// The recorded time of a loss is too late, because a sender notices the loss only after seconds.
/// Returns the usual delay.
fn mark_losses(events: &mut Vec<Event>) -> u64 {
    let is_loss = |event: &Event| matches!(event.action, Action::Lost { .. });
    let (mut delays, mut missing) = (Vec::new(), Vec::new());
    for MessageLines { send, ends, .. } in match_lines(events) {
        match ends.iter().map(|&end| &events[end]).find(|end| !is_loss(end)) {
            Some(arrival) => delays.push(arrival.at_us - events[send].at_us),
            None => missing.push((&events[send], !ends.is_empty())),
        }
    }
    delays.sort_unstable();
    let usual_us = delays.get(delays.len() / 2).map_or(STEP_US, |delay| *delay.max(&2));
    let longest_us = delays.last().copied().unwrap_or(usual_us);
    let end_us = events.iter().rfind(|event| !is_loss(event)).map_or(0, |last| last.at_us);
    let loss = |(send, is_said): (&Event, bool)| {
        let action = Action::Lost { id: send.action.sent()?.1 };
        let is_overdue = send.at_us + longest_us < end_us;
        (is_said || is_overdue).then(|| Event::new(end_us.min(send.at_us + usual_us / 2), action))
    };
    let losses: Vec<Event> = missing.into_iter().filter_map(loss).collect();
    events.retain(|event| !is_loss(event));
    events.extend(losses);
    sort(events);
    usual_us
}
