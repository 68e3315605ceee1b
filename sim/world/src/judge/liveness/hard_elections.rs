//! L2 in elections that the judge makes hard on purpose.
//!
//! After a heal all peers are up, and the one with the best log can win. Some mistakes show only if
//! that peer stays down, or if another one keeps campaigning.

use std::cmp::Reverse;

use raft_core::StateRole;
use raft_kv::Peer;
use raft_model::invariants::evidence::{Evidence, Peer as EvidencePeer};
use raft_model::invariants::{Invariant, Violation};
use raft_model::scenario::nemesis::LATE_MAX_US;
use raft_model::scenario::{Command, LinkFault, Links};
use raft_model::sorting;

use super::{
    TIMEOUTS, apply, check_safety, check_write, majority_suffices, timeout_us, violation, voters,
};
use crate::judge::world_copy::{FailedCheck, WorldCopy};
use crate::world::World;
use crate::world::hardware::EventBuffer;

/// L2 with a candidate that cannot win: the leader is cut off, and a voter with an older log
/// campaigns twice in each election time-out. Another voter must still campaign (5.2).
///
/// No scenario can show this. After a heal, the peer with the older log would have to draw the
/// shortest time-out dozens of times in a row. The cluster must agree at the time of the call, and
/// must have at least three voters.
pub(in crate::judge) fn campaigns_despite_stale_candidate(
    world: &mut World,
) -> Result<(), Violation> {
    let invariant = Invariant::MajorityProgress;
    let mut others = voters(world);
    others.retain(|&voter| Some(voter) != world.leader());
    let Some(stale) = others.pop() else { return Ok(()) };
    let link = |on, fault| Command::Link { on, fault };
    apply(world, invariant, link(Links::Of { peer: stale }, LinkFault::Cut))?;
    let value = format!("{} us", world.now_us());
    let leader = world.leader();
    let written = check_write(world, invariant, &value).is_ok();
    // Without the write or after an election, it is not known which voters have the newer log.
    let Some(leader) = leader.filter(|_| written && world.leader() == leader) else {
        return check_safety(world);
    };
    apply(world, invariant, link(Links::From { peer: stale }, LinkFault::Mend))?;
    apply(world, invariant, link(Links::Of { peer: leader }, LinkFault::Cut))?;
    let campaigns = |world: &World| {
        others.iter().any(|&id| world.role(id).is_some_and(|role| role != StateRole::Follower))
    };
    for _ in 0..4 * TIMEOUTS {
        apply(world, invariant, Command::Campaign { peer: stale })?;
        let end_us = world.now_us() + timeout_us(world) / 4;
        // The next vote request turns a candidate into a follower again, so check after each event.
        while world.now_us() < end_us && world.step() {
            if campaigns(world) {
                return Ok(());
            }
        }
    }
    check_safety(world)?;
    let owed = Evidence::OthersMustCampaign { peer: EvidencePeer(stale) };
    Err(violation(world, invariant, stale, owed, Evidence::NobodyElseCampaigns {}))
}

/// L2 in the state that the faults have left: the voters with the best logs stay down.
pub(in crate::judge) struct HealWithoutBest {
    /// A copy of the world at the heal.
    copy: WorldCopy,
    /// The [`epoch`] of all voters at the heal.
    epoch: u64,
    dead: Vec<u64>,
}

impl HealWithoutBest {
    /// Prepares the check in a world that was just healed. Returns none if the other voters are in
    /// the same term, because their election is then an ordinary one. Also returns none if it is
    /// not certain that they can agree.
    pub(in crate::judge) fn prepare(world: &mut World) -> Option<Self> {
        let mut dead = voters(world);
        let epoch = world.nodes().filter_map(|(_, node)| node.peer().map(epoch)).max()?;
        let knows_members =
            |&voter: &u64| peer(world, voter).is_some_and(|peer| is_at(peer, epoch));
        if dead.len() < 3 || !dead.iter().all(knows_members) || !can_recover_soon(world) {
            return None;
        }
        sorting::sort_by_key(&mut dead, |&voter| Reverse(last_entry(world, voter)));
        let rest = dead.split_off((dead.len() - 1) / 2);
        let terms_differ = rest.iter().any(|&voter| world.term(voter) != world.term(rest[0]));
        terms_differ.then(|| Self { copy: WorldCopy::of(world), epoch, dead })
    }

    pub(in crate::judge) fn check(self) -> Result<(), FailedCheck> {
        let Self { mut copy, epoch, dead } = self;
        let voters_before = voters(&copy.world);
        let checked = copy.check(|world| {
            world.silence_regular_client();
            majority_suffices(world, &dead).map(drop)
        });
        let (Err(failed), world) = (checked, copy.world) else { return Ok(()) };
        // After a change of the members, the peers that are up may be no majority. The change may
        // have removed all earlier voters that were up, so other stores are asked, too.
        let has_changed =
            |&voter: &u64| peer(&world, voter).is_some_and(|peer| !is_at(peer, epoch));
        let mut peers = world.nodes().filter_map(|(_, node)| node.peer());
        let is_excused = failed.violation.invariant == Invariant::MajorityProgress
            && (voters_before.iter().any(has_changed) || peers.any(|it| self::epoch(it) > epoch));
        if is_excused { Ok(()) } else { Err(failed) }
    }
}

/// Returns false if a disk has lost durable data, or if a very late message still blocks a link
/// that keeps the order.
fn can_recover_soon(world: &World) -> bool {
    let soon_us = world.now_us() + LATE_MAX_US + timeout_us(world);
    let is_blocked =
        world.scenario().settings.fifo && world.flights().any(|flight| flight.arrives_us > soon_us);
    !world.has_lost_durable_data() && !is_blocked
}

fn peer(world: &World, store: u64) -> Option<&Peer<EventBuffer>> {
    world.node(store)?.peer()
}

/// A number that grows with each membership change.
fn epoch(peer: &Peer<EventBuffer>) -> u64 {
    peer.region().region_epoch.unwrap_or_default().conf_ver
}

/// Returns true if the peer has the members of this epoch and is not in a joint configuration.
fn is_at(peer: &Peer<EventBuffer>, wanted: u64) -> bool {
    let members = peer.storage().conf_state();
    epoch(peer) == wanted && !members.voters.is_empty() && members.voters_outgoing.is_empty()
}

/// Term and index of the last entry of the peer on this store; zeros if no peer runs there.
fn last_entry(world: &World, store: u64) -> (u64, u64) {
    let last = peer(world, store).and_then(|peer| peer.raft().log().last_id().ok());
    last.map_or((0, 0), |last| (last.term, last.index))
}
