//! Healthy peers elect a leader and apply a command in time.

use raft_model::invariants::evidence::{Evidence, Peer, Peers};

use super::applies::{Applies, sees_all_snapshots};
use super::{EventAtPeer, Findings};
use crate::recording::{Action, Content, RecordedPeer, Symptom, position};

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
    // A leader keeps its role in a deadlock, and without commands only the terms of the others tell.
    let term = ids.iter().filter_map(|id| peer(id).state.term).max();
    let is_stale = |id| recording.header.elections_only && peer(id).state.term < term;
    let leads = |id| peer(id).leads() && !is_stale(id);
    if recording.has(Content::Roles) && !ids.iter().any(leads) {
        return findings.add(
            Symptom::NoLeader,
            None,
            [before, (EventAtPeer { event, id: 0 }, Evidence::NoneOfThemLeads {})],
        );
    }
    let Some(command) = command else { return };
    let index = applies.index_of(command);
    let reached = |peer: &RecordedPeer| match sees_all_snapshots(recording) {
        true => peer.applied.unwrap_or(0),
        false => peer.applied.unwrap_or(0).max(peer.log.snapshot_index()),
    };
    if let Some(&id) = ids.iter().find(|id| index.is_none_or(|index| reached(peer(id)) < index)) {
        let now = Evidence::HasNotApplied { peer: Peer(id), command: command.to_string() };
        findings.add(Symptom::NoAgreement, index, [before, (EventAtPeer { event, id }, now)]);
    }
}
