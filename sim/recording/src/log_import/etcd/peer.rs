//! Follows the lines of one node, and derives its log.
//!
//! A trace has only the length of a log. The terms follow from Raft: a leader appends entries of
//! its own term, and a follower that accepts an append has the sender's entries.

use raft_core::StateRole;

use super::line::{Kind, Line};
use crate::log_import::in_flight::InFlight;
use crate::recording::{Action, Entry, Message, MessageType, RecordedLog, State};

/// The maximum number of entries that one line adds. Earlier entries stay unknown.
const ENTRIES_MAX: u64 = 1_024;

/// A message on its way.
#[derive(Clone)]
pub(super) struct PendingMessage {
    from: u64,
    message: Box<Message>,
    /// The known entries at the end of an append, or the last entry of a snapshot.
    entries: Vec<Entry>,
}

#[derive(Default)]
pub(super) struct Peer {
    pub(super) number: u64,
    state: State,
    log: RecordedLog,
    is_starting: bool,
    /// The message that the node handles, with its id.
    request: Option<(u64, PendingMessage)>,
    actions: Vec<Action>,
    /// The most entries that the present line may derive.
    entries_max: u64,
    /// The entries that the present line has derived.
    derived: u64,
}

impl Peer {
    pub(super) fn new(number: u64) -> Self {
        Self { number, ..Self::default() }
    }

    /// The number of entries that the latest line has derived.
    pub(super) fn derived(&self) -> u64 {
        self.derived
    }

    /// Converts a line of this node into events, which get about `spare_entries` entries at most.
    pub(super) fn follow(
        &mut self,
        line: &Line,
        in_flight: &mut InFlight<PendingMessage>,
        spare_entries: u64,
    ) -> Vec<Action> {
        let peer = self.number;
        (self.entries_max, self.derived) = (spare_entries.clamp(1, ENTRIES_MAX), 0);
        match line.kind {
            Kind::Init => {
                (self.is_starting, self.request) = (true, None);
                // The trace does not say when the node stopped, so record the crash just before the
                // restart.
                let has_run = std::mem::take(&mut self.state) != State::default();
                return if has_run {
                    vec![Action::Crash { peer, error: None }]
                } else {
                    Vec::new()
                };
            }
            Kind::BecomeFollower if self.is_starting => self.start(line.last_index),
            _ if self.is_starting => return Vec::new(),
            _ => self.follow_log(line),
        }
        if std::mem::replace(&mut self.state, line.state) != line.state {
            self.actions.push(Action::State { peer, state: line.state });
        }
        // etcd raft sends a node's own vote and acknowledgements to the node itself. Skip these
        // messages.
        match &line.kind {
            Kind::Send(message) if message.to != peer => self.send(message, in_flight),
            Kind::Receive(from, message) if *from != peer => {
                let sent = in_flight.receive(|sent| sent.from == *from && sent.message == *message);
                self.request = sent.map(|(id, sent)| (id, sent.clone()));
                // No message has the id 0, so the recording reports the missing send event.
                self.actions.push(Action::Receive { peer, id: sent.map_or(0, |(id, _)| id) });
            }
            _ => {}
        }
        std::mem::take(&mut self.actions)
    }

    fn start(&mut self, last_index: u64) {
        let (peer, index) = (self.number, self.log.snapshot_index());
        self.is_starting = false;
        self.actions.push(Action::Start { peer });
        if (1..=last_index).contains(&index) {
            self.actions.push(Action::Snapshot { peer, index, term: self.log.term(index) });
        }
        self.end_log_with(last_index, self.known_entries(0, last_index));
    }

    fn send(&mut self, message: &Message, in_flight: &mut InFlight<PendingMessage>) {
        let (peer, index) = (self.number, message.index.unwrap_or(0));
        let entries = match message.kind {
            MessageType::Snapshot => self.known_entries(index.saturating_sub(1), index),
            _ => self.known_entries(index, message.last_index().unwrap_or(0)),
        };
        self.derived += entries.len() as u64;
        let mut message = Box::new(message.clone());
        let id = in_flight.send(PendingMessage { from: peer, message: message.clone(), entries });
        let is_answered = |(_, request): &mut (u64, PendingMessage)| {
            request.from == message.to && request.message.kind.response() == message.kind
        };
        message.answers = self.request.take_if(is_answered).map(|(id, _)| id);
        self.actions.push(Action::Send { peer, id, message });
    }

    fn follow_log(&mut self, line: &Line) {
        if let Some((id, request)) = self.request.take() {
            self.follow_request(line, &request);
            self.request = Some((id, request));
        }
        let (known, last) = (self.log.last_index(), line.last_index);
        if known == Some(last) {
            return;
        }
        // In term 1, all entries have term 1. A new cluster begins with such entries.
        let is_own =
            self.state.role == Some(StateRole::Leader) && self.state.term == line.state.term;
        let term = line.state.term.filter(|&term| is_own || term == 1);
        let added = 0..last.saturating_sub(known.unwrap_or(0)).min(self.entries_max);
        self.end_log_with(
            last,
            added
                .filter_map(|_| Some(Entry { term: term?, command: None, stated_index: None }))
                .collect(),
        );
    }

    /// Takes the entries or the snapshot of the request, if the line shows that the node has them.
    fn follow_request(
        &mut self,
        line: &Line,
        PendingMessage { message, entries, .. }: &PendingMessage,
    ) {
        let (last, term) = (line.last_index, entries.last().map(|entry| entry.term));
        let has_them =
            self.log.last_index() == Some(last) && (term.is_none() || self.log.term(last) == term);
        if has_them || message.index < self.state.commit {
            return;
        }
        let acknowledges = matches!(&line.kind, Kind::Send(answer)
            if answer.kind == MessageType::AppendResponse && answer.index == Some(last));
        if acknowledges && message.last_index() == Some(last) {
            self.end_log_with(last, entries.clone());
        } else if message.kind == MessageType::Snapshot
            && [message.index, line.state.commit] == [Some(last); 2]
        {
            self.log.compact(last, term);
            self.actions.push(Action::Snapshot { peer: self.number, index: last, term });
            self.end_log_with(last, Vec::new());
        }
    }

    fn end_log_with(&mut self, last_index: u64, entries: Vec<Entry>) {
        let after = last_index - entries.len() as u64;
        self.derived += entries.len() as u64;
        self.log.replace(after, &entries);
        self.actions.push(Action::Log { peer: self.number, after, entries });
    }

    /// The known entries after index `after` that end at `last` and have no gap.
    fn known_entries(&self, after: u64, last: u64) -> Vec<Entry> {
        let indexes = after.max(last.saturating_sub(self.entries_max)) + 1..=last;
        let mut entries: Vec<Entry> =
            indexes.rev().map_while(|index| self.log.entry(index).cloned()).collect();
        entries.reverse();
        entries
    }
}
