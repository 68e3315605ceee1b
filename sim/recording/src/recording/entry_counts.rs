//! Tests the number of entries in a 6.824 lab's appends against its logs and applies.
//!
//! The recorder takes the length of a slice for that number. But some Rafts put a placeholder entry
//! into each heartbeat, and the recorder knows only those that lack a term or a command. Any other
//! shows as an accepted append whose last entry is in neither peer's log. If the applies confirm both
//! logs, the numbers are wrong, and an append counts only the entries that its sender has.

use std::collections::BTreeMap;

use super::checks::HIDDEN_ENTRIES_MAX;
use super::note::NoteKind;
use super::{Action, Message, MessageType, RecordedPeer, Recording, position};

/// Lowers the numbers if the logs and applies contradict them. Returns true if it has.
pub(super) fn correct(recording: &mut Recording) -> bool {
    let Some(appends) = miscounted(recording) else { return false };
    for (line, append) in appends {
        if let Action::Send { message, .. } = &mut recording.events[line].action {
            message.entries = Some(append.held);
        }
    }
    true
}

/// An append that ends behind the log of its sender.
struct LongAppend {
    end: u64,
    /// The number of its entries that this log has.
    held: u64,
    is_log_confirmed: bool,
}

#[derive(Clone, Default)]
struct Peer<'a> {
    recorded: RecordedPeer,
    last_apply: Option<(u64, &'a str)>,
}

impl Peer<'_> {
    /// Returns true if the log has the command that was applied last, or cannot have an offset yet.
    fn is_log_confirmed(&self) -> bool {
        let log = &self.recorded.log;
        let Some((index, command)) = self.last_apply else { return log.snapshot_index() == 0 };
        let mut entries = log.entries_from(index).take(HIDDEN_ENTRIES_MAX);
        entries.any(|(_, entry)| entry.command.as_deref() == Some(command))
    }

    fn long_append(&self, append: &Message) -> Option<LongAppend> {
        let (end, last) = (append.last_index()?, self.recorded.log.last_index()?);
        let held = last.checked_sub(append.index?)?;
        (end > last && self.recorded.leads() && append.term == self.recorded.state.term)
            .then(|| LongAppend { end, held, is_log_confirmed: self.is_log_confirmed() })
    }

    fn disproves(&self, append: &LongAppend) -> bool {
        let lacks_end = self.recorded.log.last_index().is_some_and(|last| last < append.end);
        lacks_end && append.is_log_confirmed && self.is_log_confirmed()
    }
}

/// All long appends by the position of their `Send`, if a follower has disproved one of them.
fn miscounted(recording: &Recording) -> Option<BTreeMap<usize, LongAppend>> {
    let Recording { events, flights, .. } = recording;
    let mut peers = vec![Peer::default(); recording.header.peers.len()];
    let (mut appends, mut is_disproved) = (BTreeMap::new(), false);
    for event in 1..=recording.end().events {
        let first = &recording.events_of(event)[0].action;
        let Some(number) = first.peer() else {
            if *first == Action::Case || first.note_kind() == Some(NoteKind::LogsUnread) {
                peers.fill(Peer::default());
            }
            continue;
        };
        let peer = &mut peers[position(recording.id_of(number))];
        for line in recording.events_of(event) {
            peer.recorded.follow(&line.action, &mut Vec::new());
            if let Action::Apply { index, command: Some(command), .. } = &line.action {
                peer.last_apply = Some((*index, command));
            }
        }
        for line in recording.lines_of(event) {
            let Some((_, _, message)) = events[line].action.sent() else { continue };
            if message.kind == MessageType::Append {
                appends.extend(peer.long_append(message).map(|append| (line, append)));
            } else if message.reject == Some(false) {
                let reply = flights.all.get(flights.begun_by(line).start);
                let append = reply.and_then(|reply| appends.get(&reply.request?));
                is_disproved |= append.is_some_and(|append| peer.disproves(append));
            }
        }
    }
    is_disproved.then_some(appends)
}
