//! The broken invariant of a run, and the peers that are involved.

use raft_sim::internal::{
    FailedAssertion, RaftstoreFinding, failed_assertion, peer_behind, raftstore_findings,
};
use raft_sim::recording::Finding;
use raft_sim::search::loses_durable_data;
use raft_sim::timeline::Timeline;
use raft_sim::{Node, Violation, World};

/// The violation in a world, with peers named by their stores.
pub(crate) fn violation_of(world: &World) -> Option<Violation> {
    Some(in_stores(world.violation()?, world))
}

/// The first invariant that the last event of a recording has broken.
pub(crate) fn finding_here(world: &World) -> Option<&Finding> {
    world.findings().iter().find(|finding| finding.moment().events == world.events_handled())
}

/// The rule of TinyKV's raftstore that the last event of a recording reports as violated.
pub(crate) fn raftstore_finding_here(world: &World) -> Option<RaftstoreFinding<'_>> {
    let mut all = raftstore_findings(world.recording()?).into_iter();
    all.find(|finding| finding.moment.events == world.events_handled())
}

/// The assertion of a unit test that fails in the last event of a recording.
pub(crate) fn assertion_here(world: &World) -> Option<FailedAssertion> {
    failed_assertion(world.recording()?).filter(|it| it.moment.events == world.events_handled())
}

/// The machine of the peer that [`raftstore_finding_here`] or [`assertion_here`] names.
pub(crate) fn culprit_here(world: &World) -> Option<u64> {
    let of_test = assertion_here(world).map(|it| it.peer);
    Some(world.recording()?.id_of(of_test.or_else(|| raftstore_finding_here(world)?.peer)?))
}

/// The finding whose lines the code editor marks. Live play does not show one before its time.
pub(crate) fn shown_finding(world: &World, is_live: bool) -> Option<&Finding> {
    let known = if is_live { world.findings() } else { world.recording()?.findings() };
    // A stall has no two facts.
    known.first().filter(|finding| !finding.violation.invariant.is_liveness())
}

/// The peers that take part in the broken invariant, if one is broken.
pub(crate) fn violation_peers(world: &World) -> Vec<u64> {
    if let Some(finding) = finding_here(world) {
        // The facts of a finding about clients name no peer.
        let serving = world.recording().and_then(|recording| {
            Some(recording.id_of(peer_behind(recording, finding)?)).filter(|id| *id != 0)
        });
        return serving.map_or_else(|| finding.violation.peers(), |id| vec![id]);
    }
    if let Some(peer) = culprit_here(world) {
        return vec![peer];
    }
    violation_of(world).map_or_else(Vec::new, |violation| peers_of(&violation, world))
}

/// Replaces the peer ids in `violation` with store ids, because the page names peers by store id.
pub(crate) fn in_stores(violation: &Violation, world: &World) -> Violation {
    let store_of = |id: u64| {
        let is_its = |node: &Node| node.peer().is_some_and(|peer| peer.raft().id() == id);
        world.nodes().find(|(_, node)| is_its(node)).map_or(id, |(store, _)| store)
    };
    violation.clone().with_peers(&store_of)
}

/// The peers in `violation` that the page shows, which are those with a store in `world`.
pub(crate) fn peers_of(violation: &Violation, world: &World) -> Vec<u64> {
    let peers = violation.peers().into_iter();
    peers.filter(|id| world.nodes().any(|(store, _)| store == *id)).collect()
}

/// Returns true if a disk has lost durable data. Raft does not tolerate this fault, so the page no
/// longer claims that the invariants hold.
pub(crate) fn has_lost_data(timeline: &Timeline) -> bool {
    let (now_us, planned) = (timeline.head().at_us, &timeline.world().scenario().commands);
    let planned = planned.iter().take_while(|timed| timed.at_us <= now_us);
    let done = timeline.branch().commands().map(|(_, timed)| timed);
    loses_durable_data(planned.chain(done))
}
