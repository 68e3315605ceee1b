//! What last came into a recorded peer, and what the peer did then.
//!
//! It is looked up in the lines when somebody asks, so playing a recording keeps nothing for it.

use super::ready::RecordedReady;
use super::{Action, Message, Recording};

/// Something that came into a peer. Peers have the user's numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RecordedInput<'a> {
    /// The peer has started.
    Start,
    /// Its election timer has run out.
    Timeout,
    /// A client's command.
    Proposal(&'a str),
    /// A message, after its sender.
    Message(u64, &'a Message),
}

/// A peer's latest work.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reaction<'a> {
    /// Its last Ready that did more than exchange heartbeats. [`Recording::inputs_of`] has the cause.
    Ready(&'a RecordedReady),
    /// The recording has no such Ready.
    Lines {
        /// The last input.
        input: Option<RecordedInput<'a>>,
        /// The `Send` and `Apply` lines since then. Their order proves nothing, because a recorder
        /// may infer them afterwards.
        outputs: Vec<&'a Action>,
    },
}

impl Recording {
    /// The peer's lines before position `end`, back to its start, the latest first.
    fn lines_back(&self, peer: u64, end: usize) -> impl Iterator<Item = (usize, &Action)> {
        let actions = self.events[..end].iter().map(|event| &event.action).enumerate().rev();
        let mut is_before_start = false;
        actions
            .take_while(move |(_, action)| {
                let is_start = **action == Action::Start { peer };
                !std::mem::replace(&mut is_before_start, is_start) && **action != Action::Case
            })
            .filter(move |(_, action)| action.peer() == Some(peer))
    }

    fn input_at(&self, line: usize) -> Option<RecordedInput<'_>> {
        Some(match &self.events[line].action {
            Action::Start { .. } => RecordedInput::Start,
            Action::Timeout { .. } => RecordedInput::Timeout,
            Action::Propose { command, .. } => RecordedInput::Proposal(command),
            Action::Receive { .. } => {
                let (from, message) = self.message(self.flights.ended_by(line) as u64 + 1)?;
                RecordedInput::Message(from, message)
            }
            _ => return None,
        })
    }

    /// The position of the first line after a Ready.
    fn line_after(&self, ready: &RecordedReady) -> usize {
        self.events.partition_point(|event| event.at_us <= ready.at_us)
    }

    /// The last Ready of the peer's present life that ends before position `end`.
    fn last_ready(&self, peer: u64, end: usize) -> Option<&RecordedReady> {
        let all = &self.readys;
        let ended = &all[..all.partition_point(|ready| self.line_after(ready) <= end)];
        let ready = ended.iter().rfind(|ready| ready.peer == peer && !ready.is_outside)?;
        let mut since = self.events[self.line_after(ready)..end].iter().map(|event| &event.action);
        let is_outdated = ready.is_sparse
            || since.any(|action| *action == Action::Case || *action == Action::Start { peer });
        (!is_outdated).then_some(ready)
    }

    /// The latest work of the peer with this number, once a world has handled so many `events`.
    pub fn reaction_of(&self, peer: u64, events: u64) -> Reaction<'_> {
        let end = self.lines_of(events + 1).start;
        if let Some(ready) = self.last_ready(peer, end) {
            return Reaction::Ready(ready);
        }
        let mut outputs = Vec::new();
        let input = self.lines_back(peer, end).find_map(|(line, action)| {
            if matches!(action, Action::Send { .. } | Action::Apply { index: 1.., .. }) {
                outputs.push(action);
            }
            self.input_at(line)
        });
        outputs.reverse();
        Reaction::Lines { input, outputs }
    }

    /// The inputs that a Ready handles, the latest first. Ticks are not recorded.
    pub fn inputs_of<'a>(&'a self, ready: &RecordedReady) -> Vec<RecordedInput<'a>> {
        let lines = self.lines_back(ready.peer, self.line_after(ready));
        let count = usize::try_from(ready.inputs).unwrap_or(usize::MAX);
        lines.filter_map(|(line, _)| self.input_at(line)).take(count).collect()
    }
}
