//! Ties requests to the logs. A service's commands are its own, so an entry belongs to a write if
//! its text has the written value as a word.

use std::sync::Arc;

use raft_core::StateRole;

use super::Followed;
use crate::recording::{Action, Recording};

/// A recorder leaves longer texts out of a command.
const VALUE_BYTES_MAX: usize = 24;
/// So many other writes are tried to learn whether commands show their values.
const SAMPLES_MAX: usize = 10;

/// An applied entry that holds a write.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RequestEntry {
    /// The index that the service has got. It is lower than the log's if a Raft hides entries.
    pub index: u64,
    /// The text of the entry.
    pub command: Arc<str>,
}

/// The peer that has served a request, as it was when it made the result.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Server {
    /// The user's number of the peer.
    pub peer: u64,
    /// The last entry that it had applied.
    pub applied: u64,
    /// The last entry of the snapshot that it had loaded or installed last; 0 for none.
    pub loaded_snapshot: u64,
    /// True if its log has grown during the call.
    pub has_appended: bool,
    /// True if it has lost the leadership during the call.
    pub was_deposed: bool,
}

fn has_word(text: &str, word: &str) -> bool {
    let is_edge = |letter: Option<char>| letter.is_none_or(|it| !it.is_alphanumeric() && it != '#');
    let is_word = |(at, _): (usize, &str)| {
        is_edge(text[..at].chars().next_back()) && is_edge(text[at + word.len()..].chars().next())
    };
    text.match_indices(word).any(is_word)
}

/// The lines of the case that has this line.
fn case_around(recording: &Recording, line: usize) -> impl Iterator<Item = (usize, &Action)> {
    let events = &recording.events;
    let start = events[..line].iter().rposition(|it| it.action == Action::Case);
    let lines = events.iter().map(|event| &event.action).enumerate();
    lines.skip(start.map_or(0, |case| case + 1)).take_while(|(_, it)| **it != Action::Case)
}

fn find_entries(
    recording: &Recording,
    all: &[Followed],
    write: &Followed,
) -> Option<Vec<RequestEntry>> {
    let value = &write.request.value;
    let is_twin = |other: &&Followed| other.case == write.case && other.request.value == *value;
    let is_telling = !value.is_empty() && value.len() <= VALUE_BYTES_MAX;
    (write.is_write() && is_telling && all.iter().filter(is_twin).count() == 1).then_some(())?;
    let mut entries: Vec<RequestEntry> = Vec::new();
    for (line, action) in case_around(recording, write.line) {
        if let Action::Apply { index, command: Some(command), .. } = action
            && line > write.line
            && has_word(command, value)
            && entries.iter().all(|known| known.index != *index)
        {
            entries.push(RequestEntry { index: *index, command: command.clone() });
        }
    }
    entries.sort_unstable_by_key(|entry| entry.index);
    Some(entries)
}

/// The applied entries of a write. None if the recording cannot tell.
pub(super) fn entries_of(
    recording: &Recording,
    all: &[Followed],
    write: &Followed,
) -> Option<Vec<RequestEntry>> {
    let entries = find_entries(recording, all, write)?;
    let mut samples = all.iter().filter(|it| it.confirmed_at().is_some()).take(SAMPLES_MAX);
    let shows_value = |it| find_entries(recording, all, it).is_some_and(|found| !found.is_empty());
    (!entries.is_empty() || samples.any(shows_value)).then_some(entries)
}

/// The peer whose result the client has got. None if the recording has no calls.
pub(super) fn server_of(recording: &Recording, followed: &Followed) -> Option<Server> {
    let call = followed.last_served()?;
    let mut server = Server { peer: call.to, ..Server::default() };
    let (mut leads, mut started_us) = (false, None);
    let lines = case_around(recording, call.line).take_while(|it| Some(it.0) < call.result_line);
    for (line, action) in lines.filter(|(_, action)| action.peer() == Some(call.to)) {
        let at_us = Some(recording.events[line].at_us);
        match *action {
            Action::Start { .. } => {
                (server, leads, started_us) =
                    (Server { peer: call.to, ..Server::default() }, false, at_us);
            }
            Action::Snapshot { index, .. } if at_us == started_us => {
                (server.applied, server.loaded_snapshot) = (index, index);
            }
            Action::Apply { index, snapshot, .. } => {
                server.applied = index;
                server.loaded_snapshot = if snapshot { index } else { server.loaded_snapshot };
            }
            Action::Log { .. } => server.has_appended |= line > call.line,
            Action::State { state, .. } => {
                let led = leads;
                leads = state.role.map_or(led, |role| role == StateRole::Leader);
                server.was_deposed |= led && !leads && line > call.line;
            }
            _ => {}
        }
    }
    Some(server)
}

/// A peer that has loaded or installed a snapshot with entry `first` but without entry `second`,
/// before the line `until`.
pub(super) fn peer_with_snapshot_between(
    recording: &Recording,
    [first, second]: [u64; 2],
    until: usize,
) -> Option<u64> {
    let mut start = None;
    case_around(recording, until).take_while(|(line, _)| *line < until).find_map(
        |(line, action)| {
            let place = Some((action.peer(), recording.events[line].at_us));
            let index = match *action {
                Action::Start { .. } => {
                    start = place;
                    None
                }
                Action::Snapshot { index, .. } if start == place => Some(index),
                Action::Apply { index, snapshot: true, .. } => Some(index),
                _ => None,
            };
            index.filter(|index| (first..second).contains(index)).and(action.peer())
        },
    )
}
