//! Joins the two ends of each message in a log, and supplies an end that the log does not print.

use std::collections::BTreeMap;

use super::{LogLine, TimedEvent};
use crate::log_import::in_flight::InFlight;
use crate::log_import::pattern::{LogEvent, quoted};
use crate::recording::{MessageType, STEP_US};

/// The time on the way that is drawn for a message of which the log has only one end.
const ASSUMED_DELAY_US: u64 = STEP_US / 2;

/// What one line says about a message.
#[derive(Clone, Copy)]
struct Envelope {
    from: u64,
    to: u64,
    /// The position of its type in `Messages::types`.
    kind: Option<usize>,
    /// The id, the term and the index.
    numbers: [Option<u64>; 3],
}

impl Envelope {
    fn fits(&self, other: &Self) -> bool {
        fn agrees<T: PartialEq>(one: Option<T>, other: Option<T>) -> bool {
            one.zip(other).is_none_or(|(one, other)| one == other)
        }
        (self.from, self.to) == (other.from, other.to)
            && agrees(self.kind, other.kind)
            && self.numbers.into_iter().zip(other.numbers).all(|(one, other)| agrees(one, other))
    }
}

struct Sent {
    envelope: Envelope,
    at_us: u64,
    has_arrived: bool,
}

/// How many messages of one type the log sends, and how many of them it receives.
#[derive(Clone, Copy, Default)]
struct Counts {
    sent: u64,
    arrived: u64,
}

#[derive(Default)]
pub(super) struct Messages {
    /// True if only some messages of a kind may have a line, as with guesses or in etcd's log.
    has_gaps: bool,
    types: BTreeMap<String, usize>,
    counts: Vec<Counts>,
    /// The id of a message is its position here, plus one.
    sent: Vec<Sent>,
    /// The position in `sent` of the first message of this case.
    case_start: usize,
    case_start_us: u64,
    arrivals: InFlight<usize>,
    replies: InFlight<usize>,
}

/// The type of an event's message. For a reply it is the type of the call.
fn type_of(event: &LogEvent) -> Option<String> {
    let kind = MessageType::from_name(event.get("type")?.trim_matches('"'));
    let call = kind.name().strip_suffix("_response").filter(|_| event.kind == "reply");
    Some(call.unwrap_or(kind.name()).into())
}

/// Returns true for a message that grants a vote.
pub(super) fn grants_vote(event: &LogEvent) -> bool {
    event.get("reject") == Some("false") && type_of(event).is_some_and(|it| it == "vote_response")
}

impl Messages {
    pub(super) fn new<'a>(lines: impl Iterator<Item = &'a LogLine<'a>>, has_gaps: bool) -> Self {
        let mut messages = Self { has_gaps, ..Self::default() };
        for event in lines.flat_map(|line| &line.events).filter(|event| event.kind == "send") {
            if let Some(kind) = messages.kind_of(event) {
                messages.counts[kind].sent += 1;
            }
        }
        messages
    }

    pub(super) fn begin_case(&mut self, at_us: u64) {
        (self.case_start, self.case_start_us) = (self.sent.len(), at_us);
    }

    fn kind_of(&mut self, event: &LogEvent) -> Option<usize> {
        // One end often calls a heartbeat what the other calls an append.
        let (name, new) = (type_of(event)?.replace("heartbeat", "append"), self.types.len());
        let kind = *self.types.entry(name).or_insert(new);
        self.counts.resize(self.types.len(), Counts::default());
        Some(kind)
    }

    fn envelope(&mut self, event: &LogEvent, [from, to]: [&str; 2]) -> Option<Envelope> {
        let numbers = ["id", "term", "index"].map(|name| event.number(name));
        let (from, to) = (event.number(from)?, event.number(to)?);
        Some(Envelope { from, to, kind: self.kind_of(event), numbers })
    }

    fn add(&mut self, envelope: Envelope, at_us: u64) -> usize {
        let at = self.sent.len();
        self.sent.push(Sent { envelope, at_us, has_arrived: false });
        self.arrivals.send(at);
        self.replies.send(at);
        at
    }

    /// Gives a `send` its id.
    pub(super) fn send(&mut self, event: &LogEvent, at_us: u64) -> Option<LogEvent> {
        let envelope = self.envelope(event, ["peer", "to"])?;
        Some(with_id(event, self.add(envelope, at_us)))
    }

    /// Gives a `receive` or a `reply` the id of its message. If the log prints no sends of its
    /// type, a send is added to `events`. Returns none if the message was not sent.
    pub(super) fn receive(
        &mut self,
        event: &LogEvent,
        at_us: u64,
        events: &mut Vec<TimedEvent<'_>>,
    ) -> Option<LogEvent> {
        let is_reply = event.kind == "reply";
        let mut wanted =
            self.envelope(event, if is_reply { ["peer", "from"] } else { ["from", "peer"] })?;
        // A refusal may have a higher term than its call.
        if is_reply && event.get("reject") != Some("false") {
            wanted.numbers[1] = None;
        }
        let fits = |at: &usize| {
            let Sent { envelope, has_arrived, .. } = &self.sent[*at];
            let is_copy = self.has_gaps && *has_arrived && !is_reply;
            *at >= self.case_start && envelope.fits(&wanted) && !is_copy
        };
        let waiting = if is_reply { &mut self.replies } else { &mut self.arrivals };
        let is_printed = wanted.kind.is_none_or(|kind| self.counts[kind].sent > 0);
        let found = is_printed.then(|| waiting.receive(fits)).flatten().map(|(_, at)| *at);
        let at = match found {
            Some(at) => at,
            None if !is_printed || self.has_gaps && wanted.kind.is_some() => {
                let sent_us = at_us.saturating_sub(ASSUMED_DELAY_US).max(self.case_start_us);
                let at = self.add(wanted, sent_us);
                events.push((sent_us, with_id(&self.assumed_send(event, wanted)?, at), None));
                at
            }
            None => return None,
        };
        let sent = &mut self.sent[at];
        if !std::mem::replace(&mut sent.has_arrived, true)
            && let Some(kind) = sent.envelope.kind.filter(|_| found.is_some())
        {
            self.counts[kind].arrived += 1;
        }
        Some(with_id(event, at))
    }

    fn assumed_send(&self, arrival: &LogEvent, envelope: Envelope) -> Option<LogEvent> {
        let mut send = LogEvent::new("send", &[("peer", envelope.from), ("to", envelope.to)]);
        send.fields.push(("type", quoted(&type_of(arrival)?)));
        // A guessed term may be the receiver's own, and would then make up a vote.
        let term = envelope.numbers[1].filter(|_| !self.has_gaps);
        send.fields.extend(term.map(|term| ("term", term.to_string())));
        let reject = arrival.get("reject").filter(|_| arrival.kind == "receive");
        send.fields.extend(reject.map(|reject| ("reject", reject.into())));
        Some(send)
    }

    /// Arrivals for the messages of the types whose arrivals the log does not print. Without them
    /// these messages would count as lost.
    pub(super) fn assumed_arrivals<'a>(&self) -> Vec<TimedEvent<'a>> {
        let votes = self.types.get("vote_response").copied();
        let is_unknown = |kind: usize| {
            let Counts { sent, arrived } = self.counts[kind];
            // Candidates seldom print the votes that they no longer need.
            arrived == 0 || self.has_gaps && (arrived * 2 < sent || Some(kind) == votes)
        };
        let arrival = |(id, sent): (u64, &Sent)| {
            let event = LogEvent::new("receive", &[("peer", sent.envelope.to), ("id", id)]);
            (sent.at_us.saturating_add(ASSUMED_DELAY_US), event, None)
        };
        let open = (1..).zip(&self.sent).filter(|(_, sent)| !sent.has_arrived);
        open.filter(|(_, sent)| sent.envelope.kind.is_some_and(is_unknown)).map(arrival).collect()
    }
}

/// The event with the id of the message at this position, in place of the log's own id.
fn with_id(event: &LogEvent, at: usize) -> LogEvent {
    let mut event = event.clone();
    event.fields.retain(|(name, _)| *name != "id");
    event.fields.push(("id", (at + 1).to_string()));
    event
}
