//! Brings events into the order of time, and leaves out those that cannot be shown.

use std::collections::BTreeSet;

use raft_model::scenario::RUN_US_MAX;
use raft_model::sorting;

use super::ready::RecordedReady;
use super::{Action, Event, Header, PEERS_MAX, Problem, Vote};

/// The largest term or index. Sums of such numbers cannot overflow, and JavaScript shows these
/// numbers exactly.
const NUMBER_MAX: u64 = 1 << 53;
/// If a recording begins later than this, its times are wall-clock times. They are shifted to begin
/// at 0.
const START_US_MAX: u64 = 10_000_000;

/// Sorts the events by time. Events with the same time keep their order.
pub(super) fn sort(events: &mut [Event]) {
    sorting::sort_by_key(events, |event| event.at_us);
}

/// Sorts the events, and drops events whose times or numbers are out of range. The Readys stay on
/// the clock of the events.
pub(super) fn keep_in_range(
    events: &mut Vec<Event>,
    readys: &mut [RecordedReady],
) -> Option<Problem> {
    sorting::sort_by_key(readys, |ready| ready.at_us);
    sort(events);
    // Measure from the median time, so that one wrong time drops only its own event.
    let (all, middle_us) = (events.len(), events.get(events.len() / 2)?.at_us);
    events.retain(|event| {
        event.at_us.abs_diff(middle_us) <= RUN_US_MAX / 2
            && largest_number(&event.action) <= Some(NUMBER_MAX)
    });
    if let Some(start_us) = events.first().map(|first| first.at_us).filter(|us| *us > START_US_MAX)
    {
        for ready in readys {
            ready.at_us = ready.at_us.saturating_sub(start_us);
        }
        for event in events.iter_mut() {
            event.at_us -= start_us;
            if let Action::Expect { since_us, .. } = &mut event.action {
                *since_us = since_us.saturating_sub(start_us);
            }
        }
    }
    let count = (all - events.len()) as u64;
    (count > 0).then_some(Problem::OutOfRange { count })
}

fn largest_number(action: &Action) -> Option<u64> {
    match action {
        Action::State { state, .. } => state.term.max(state.commit),
        Action::Log { after, entries, .. } => {
            entries.iter().map(|entry| entry.term).max().max(Some(*after))
        }
        Action::Snapshot { index, term, .. } => Some(*index).max(*term),
        Action::Apply { index, .. } => Some(*index),
        Action::SnapshotBytes { index, holds, .. } => Some(*index.max(holds)),
        Action::Send { message, .. } => message.term.max(message.index).max(message.entries),
        _ => None,
    }
}

/// Lists the peers in the header, in ascending order. Drops the peers beyond [`PEERS_MAX`], and
/// their events.
pub(super) fn list_peers(header: &mut Header, events: &mut Vec<Event>) -> Option<Problem> {
    let mut all = BTreeSet::new();
    all.extend(header.peers.iter().copied().chain(events.iter().flat_map(named_peers)));
    header.peers = all.iter().copied().take(PEERS_MAX).collect();
    events.retain(|event| named_peers(event).all(|peer| header.peers.contains(&peer)));
    if !all.contains(&0) {
        for event in events {
            if let Action::State { state, .. } = &mut event.action
                && state.vote == Some(Vote::For(0))
            {
                state.vote = Some(Vote::Nobody);
            }
        }
    }
    let too_many = all.len() > PEERS_MAX;
    // Majorities cannot be counted without the dropped peers.
    header.members_change |= too_many;
    too_many.then_some(Problem::TooManyPeers { peers: all.len() as u64 })
}

fn named_peers(event: &Event) -> impl Iterator<Item = u64> {
    let receiver = match &event.action {
        Action::Send { message, .. } => Some(message.to),
        _ => None,
    };
    event.action.peer().into_iter().chain(receiver)
}

/// The position of the first line of each change. A change consists of the lines that one peer
/// writes at one time after one input. A line without a peer is a change of its own.
pub(super) fn changes(events: &[Event]) -> Vec<usize> {
    let continues = |earlier: &Event, event: &Event| {
        let is_input = matches!(
            event.action,
            Action::Start { .. } | Action::Crash { .. } | Action::Receive { .. }
        );
        let peer = event.action.peer();
        !is_input && peer.is_some() && (earlier.at_us, earlier.action.peer()) == (event.at_us, peer)
    };
    (0..events.len())
        .filter(|&line| line == 0 || !continues(&events[line - 1], &events[line]))
        .collect()
}
