//! All peers apply the same commands in the same order, and healthy peers do so in time.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::{Change, EventAtPeer, Findings};
use crate::invariants::Evidence;
use crate::invariants::evidence::{Peer, Peers};
use crate::recording::{Action, Content, Observation, PEERS_MAX, RecordedPeer, Symptom, position};

/// Checks the `Apply` lines. It compares them with each other and not with the log, because their
/// indexes differ from the log's if a Raft hides empty entries from its service.
#[derive(Default)]
pub(super) struct Applies {
    /// The first apply of each index.
    first: BTreeMap<u64, (EventAtPeer, Option<Arc<str>>)>,
    /// The latest apply of each peer; none after a start or a snapshot.
    latest: [Option<(EventAtPeer, u64)>; PEERS_MAX],
    /// The applies before and after each skipped index. A skipped index may be an empty entry,
    /// unless another peer applies that index.
    skipped: BTreeMap<u64, [(EventAtPeer, u64); 2]>,
}

impl Applies {
    pub(super) fn check(&mut self, change: &Change<'_>, findings: &mut Findings<'_>) {
        for seen in change.seen {
            let latest = &mut self.latest[position(change.place.id)];
            match seen {
                Observation::Line(Action::Apply { index, command, snapshot: false, .. }) => {
                    if let Some(steps) = self.skipped.get(index) {
                        out_of_order(*steps, findings);
                    }
                    self.check_order(change, *index, findings);
                    self.check_command(change.place, *index, command.as_ref(), findings);
                }
                Observation::Started { .. } | Observation::Line(Action::Apply { .. }) => {
                    *latest = None;
                }
                _ => {}
            }
        }
    }

    fn check_order(&mut self, change: &Change<'_>, index: u64, findings: &mut Findings<'_>) {
        let place = change.place;
        let Some((earlier, last)) = self.latest[position(place.id)].replace((place, index)) else {
            return;
        };
        let steps = [(earlier, last), (place, index)];
        let next = last.max(change.peer.log.snapshot_index()) + 1;
        let skips = next < index && !change.recording.header.incomplete;
        if index <= last || skips && self.first.contains_key(&next) {
            out_of_order(steps, findings);
        } else if skips {
            self.skipped.insert(next, steps);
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

fn out_of_order(steps: [(EventAtPeer, u64); 2], findings: &mut Findings<'_>) {
    let facts =
        steps.map(|(place, index)| (place, Evidence::AppliesIndex { peer: place.peer(), index }));
    findings.add(Symptom::AppliesOutOfOrder, Some(steps[1].1), facts);
}

/// If the event is an `Expect` line, checks that one of the line's peers leads, and that all of
/// them have applied the line's command.
pub(super) fn check_deadline(
    event: u64,
    applies: &Applies,
    cluster: &[RecordedPeer],
    findings: &mut Findings<'_>,
) {
    let recording = findings.recording;
    let line = recording.lines_of(event).start;
    let Action::Expect { since_us, peers, command } = &recording.events[line].action else {
        return;
    };
    let ids: Vec<u64> =
        peers.iter().map(|peer| recording.id_of(*peer)).filter(|id| *id != 0).collect();
    let healed =
        recording.changes.partition_point(|line| recording.events[*line].at_us <= *since_us);
    let before = (
        EventAtPeer { event: event.min(healed as u64), id: 0 },
        Evidence::Healthy { peers: Peers(ids.clone()) },
    );
    let peer = |id: &u64| &cluster[position(*id)];
    if recording.has(Content::Roles) && !ids.iter().map(peer).any(RecordedPeer::leads) {
        return findings.add(
            Symptom::NoLeader,
            None,
            [before, (EventAtPeer { event, id: 0 }, Evidence::NoneOfThemLeads {})],
        );
    }
    let Some(command) = command else { return };
    let index = applies
        .first
        .iter()
        .find(|(_, first)| first.1.as_ref() == Some(command))
        .map(|(index, _)| *index);
    let reached = |peer: &RecordedPeer| peer.applied.unwrap_or(0).max(peer.log.snapshot_index());
    if let Some(&id) = ids.iter().find(|id| index.is_none_or(|index| reached(peer(id)) < index)) {
        let now = Evidence::HasNotApplied { peer: Peer(id), command: command.to_string() };
        findings.add(Symptom::NoAgreement, index, [before, (EventAtPeer { event, id }, now)]);
    }
}
