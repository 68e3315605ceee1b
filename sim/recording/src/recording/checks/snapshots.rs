//! A snapshot has the bytes that its index promises, and no entry that contradicts it stays behind
//! it.

use raft_core::EntryId;
use raft_model::invariants::evidence::Evidence;

use super::commits::Commits;
use super::{Change, EventAtPeer, Findings};
use crate::recording::{
    Action, BytesIn, Event, MessageType, Observation, RecordedLog, Recording, Symptom,
};

pub(super) fn check(change: &Change<'_>, commits: &Commits, findings: &mut Findings<'_>) {
    for seen in change.seen {
        match *seen {
            Observation::Line(Action::Snapshot { index, .. }) => {
                check_tail(change, index, commits, findings);
            }
            Observation::Line(Action::SnapshotBytes { index, holds, place, .. }) => {
                wrong_bytes(change, [index, holds], place, findings);
            }
            _ => {}
        }
    }
}

/// A snapshot ends with a committed entry. If the peer had another entry there, the entries after
/// it come from a deposed leader, too. The snapshot's own term is not used, because many Rafts keep
/// it where a recorder cannot be sure of it.
fn check_tail(change: &Change<'_>, index: u64, commits: &Commits, findings: &mut Findings<'_>) {
    let Some((replaced, next)) = change.around_snapshot else { return };
    let Some((committed, fact)) = commits.first_of(index) else { return };
    let is_kept = change.peer.log.entry(next.index).is_some_and(|entry| entry.term == next.term);
    if replaced.index == index && replaced != committed && is_kept {
        let now =
            Evidence::KeepsBehindSnapshot { peer: change.place.peer(), entry: next, replaced };
        findings.add(Symptom::TailKept, Some(next.index), [fact, (change.place, now)]);
    }
}

/// The entries at and after the index of a snapshot that these lines take, before they take it.
pub(super) fn entries_around(lines: &[Event], log: &RecordedLog) -> Option<(EntryId, EntryId)> {
    let index = lines.iter().find_map(|line| match line.action {
        Action::Snapshot { index, .. } => Some(index),
        _ => None,
    })?;
    let id = |index| Some(EntryId::new(log.entry(index)?.term, index));
    id(index).zip(id(index + 1))
}

fn wrong_bytes(
    change: &Change<'_>,
    [index, holds]: [u64; 2],
    place: BytesIn,
    findings: &mut Findings<'_>,
) {
    let peer = change.place.peer();
    let has = (change.place, Evidence::HasSnapshotUpTo { peer, index });
    let gets = (change.place, Evidence::GetsSnapshotBytes { peer, holds });
    let (symptom, facts) = match (place, latest_snapshot_message(change.recording, change.place)) {
        (BytesIn::Disk, _) => {
            let saves = Evidence::SavesSnapshotBytes { peer, holds };
            (Symptom::SnapshotErased, [has, (change.place, saves)])
        }
        (BytesIn::Message, Some(sender)) => {
            let sends = Evidence::SendsSnapshot { peer: sender.peer(), index };
            (Symptom::WrongSnapshotSent, [(sender, sends), gets])
        }
        _ => (Symptom::WrongSnapshotApplied, [has, gets]),
    };
    findings.add(symptom, Some(index), facts);
}

/// The sending of the last snapshot that has reached a peer by this event.
fn latest_snapshot_message(recording: &Recording, at: EventAtPeer) -> Option<EventAtPeer> {
    let number = recording.number_of(at.id);
    (0..recording.lines_of(at.event).end).rev().find_map(|line| {
        matches!(recording.events[line].action, Action::Receive { peer, .. } if peer == number)
            .then_some(())?;
        let send = recording.flights.all.get(recording.flights.ended_by(line))?.send;
        let (from, _, message) = recording.events[send].action.sent()?;
        let place =
            EventAtPeer { event: recording.moment_of(send).events, id: recording.id_of(from) };
        (message.kind == MessageType::Snapshot).then_some(place)
    })
}
