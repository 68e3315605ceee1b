//! All peers apply the same commands in the same order, also across a snapshot.
//!
//! The `Apply` lines are compared with each other and not with the log, because their indexes
//! differ from the log's if a Raft hides empty entries from its service.

use std::collections::BTreeMap;
use std::sync::Arc;

use raft_model::invariants::evidence::Evidence;

use super::{Change, EventAtPeer, Findings};
use crate::recording::course::Course;
use crate::recording::{Action, Observation, PEERS_MAX, Recording, Symptom, position};

#[derive(Default)]
pub(super) struct Applies {
    /// The first apply of each index.
    first: BTreeMap<u64, (EventAtPeer, Option<Arc<str>>)>,
    /// The latest apply of each peer since its start.
    latest: [Option<Apply>; PEERS_MAX],
    /// The index of the snapshot in each peer's log at its start.
    snapshot_at_start: [u64; PEERS_MAX],
    /// The applies before and after each skipped index, and what the gap would mean. A skipped
    /// index may be an empty entry, unless another peer applies that index.
    skipped: BTreeMap<u64, (Symptom, [Apply; 2])>,
}

#[derive(Clone, Copy)]
struct Apply {
    place: EventAtPeer,
    index: u64,
    of: Applied,
}

#[derive(Clone, Copy, PartialEq)]
enum Applied {
    Entry,
    Snapshot,
    /// The snapshot that the service has found on its disk at a start.
    SavedSnapshot,
}

impl Apply {
    fn fact(self) -> (EventAtPeer, Evidence) {
        let (peer, index) = (self.place.peer(), self.index);
        let fact = match self.of {
            Applied::Entry => Evidence::AppliesIndex { peer, index },
            Applied::Snapshot => Evidence::AppliesSnapshot { peer, index },
            Applied::SavedSnapshot if index == 0 => Evidence::RestartsWithoutSnapshot { peer },
            Applied::SavedSnapshot => Evidence::RestartsWithSnapshot { peer, index },
        };
        (self.place, fact)
    }
}

/// Returns true if the recorder is known to write a line for each snapshot that a service gets.
pub(super) fn sees_all_snapshots(recording: &Recording) -> bool {
    recording.course() != Course::None || recording.header.stage.is_some()
}

impl Applies {
    /// The index at which a command was applied first.
    pub(super) fn index_of(&self, command: &Arc<str>) -> Option<u64> {
        self.first.iter().find(|(_, first)| first.1.as_ref() == Some(command)).map(|(at, _)| *at)
    }

    pub(super) fn check(&mut self, change: &Change<'_>, findings: &mut Findings<'_>) {
        let place = change.place;
        for seen in change.seen {
            match *seen {
                Observation::Started { .. } => {
                    // Where tasks are binding, a service is known to begin empty.
                    let empty = Apply { place, index: 0, of: Applied::SavedSnapshot };
                    self.latest[position(place.id)] =
                        change.recording.header.tasks.then_some(empty);
                    self.snapshot_at_start[position(place.id)] = change.peer.log.snapshot_index();
                }
                Observation::Line(Action::Apply { index, snapshot: true, .. }) => {
                    let of =
                        if change.starts() { Applied::SavedSnapshot } else { Applied::Snapshot };
                    self.check_snapshot(Apply { place, index, of }, findings);
                }
                Observation::Line(Action::Apply { index, ref command, .. }) => {
                    if let Some((symptom, applies)) = self.skipped.get(&index) {
                        report(*symptom, *applies, findings);
                    }
                    self.check_order(change, Apply { place, index, of: Applied::Entry }, findings);
                    self.check_command(place, index, command.as_ref(), findings);
                }
                _ => {}
            }
        }
    }

    fn check_snapshot(&mut self, now: Apply, findings: &mut Findings<'_>) {
        let last = self.latest[position(now.place.id)].replace(now);
        if let Some(last) = last.filter(|last| now.index < last.index) {
            report(Symptom::SnapshotGoesBack, [last, now], findings);
        }
    }

    fn check_order(&mut self, change: &Change<'_>, now: Apply, findings: &mut Findings<'_>) {
        let Some(last) = self.latest[position(now.place.id)].replace(now) else { return };
        if now.index <= last.index {
            let symptom = match last.of {
                Applied::Entry => Symptom::AppliesOutOfOrder,
                _ => Symptom::AppliesBehindSnapshot,
            };
            // Some Rafts hand over the placeholder at index 0.
            if now.index > 0 {
                report(symptom, [last, now], findings);
            }
            return;
        }
        let snapshot = change.peer.log.snapshot_index();
        let unseen = if sees_all_snapshots(change.recording) { 0 } else { snapshot };
        let next = last.index.max(unseen) + 1;
        if next >= now.index || change.recording.header.incomplete {
            return;
        }
        let symptom = match last.of {
            _ if snapshot < next => Symptom::AppliesOutOfOrder,
            Applied::SavedSnapshot
                if snapshot == self.snapshot_at_start[position(now.place.id)] =>
            {
                Symptom::SnapshotNotSaved
            }
            _ => Symptom::SnapshotNotApplied,
        };
        if self.first.contains_key(&next) {
            report(symptom, [last, now], findings);
        } else {
            self.skipped.insert(next, (symptom, [last, now]));
        }
    }

    fn check_command(
        &mut self,
        place: EventAtPeer,
        index: u64,
        command: Option<&Arc<str>>,
        findings: &mut Findings<'_>,
    ) {
        let (earlier, first) = self.first.entry(index).or_insert_with(|| (place, command.cloned()));
        if let Some((first, command)) = first.as_ref().zip(command).filter(|(a, b)| a != b) {
            let fact = |place: EventAtPeer, command: &str| {
                (
                    place,
                    Evidence::AppliesCommand { peer: place.peer(), index, command: command.into() },
                )
            };
            findings.add(
                Symptom::AppliesDiffer,
                Some(index),
                [fact(*earlier, first), fact(place, command)],
            );
        }
    }
}

fn report(symptom: Symptom, applies: [Apply; 2], findings: &mut Findings<'_>) {
    findings.add(symptom, Some(applies[1].index), applies.map(Apply::fact));
}
