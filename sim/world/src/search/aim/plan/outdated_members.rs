//! The moves that let a peer campaign with outdated members. Each move prepares the next.
//!
//! A slow follower falls behind, and the voters change by two. The follower is cut off with a
//! majority of the old voters, and campaigns after the new voters have committed without it.

use raft_core::StateRole;
use raft_core::proto::metapb::PeerRole;
use raft_model::scenario::{Command, DiskFault, MemberChange, Op, Role, Span};

use super::{FIRST_CLIENT, Plan, WRITERS};
use crate::search::aim::situation::Member;
use crate::world::World;
use crate::world::hardware::Node;

impl Plan<'_> {
    pub(in crate::search::aim) fn slow_follower(&mut self) -> Option<()> {
        let (world, leader) = (self.world, self.cluster.leader?.id);
        let voters = voters(world, leader);
        let is_follower = |member: &Member| member.id != leader && voters.contains(&member.id);
        let is_slow = |id| world.node(id).is_some_and(|node| node.disk_state().sync.is_some());
        if let Some(slow) = self.member(&|member| is_follower(member) && is_slow(member.id)) {
            let is_idle = world.is_connected(leader, slow.id) && !is_behind(world, &slow);
            return is_idle.then(|| self.ask(leader, true))?;
        }
        let peer = self.member(&is_follower)?.id;
        let tick_us = world.scenario().settings.tick_us;
        let sync = Span { min_us: tick_us, max_us: 4 * tick_us };
        self.add(Command::Disk { peer, fault: DiskFault::Slow { sync } })
    }

    pub(in crate::search::aim) fn change_two_voters(&mut self) -> Option<()> {
        let (world, leader) = (self.world, self.cluster.leader?);
        let slow = self.member(&|member| is_behind(world, member))?.id;
        let voters = voters(world, leader.id);
        // The peer must have applied the last change, and no other may be under way.
        let is_settled =
            leader.committed == leader.last.index && voters == self::voters(world, slow);
        let role = if voters.len() > 3 { Role::Gone } else { Role::Voter };
        let fits = |&store: &u64| {
            store != leader.id && store != slow && voters.contains(&store) == (role == Role::Gone)
        };
        let stores = world.scenario().store_ids().filter(fits).take(2);
        let changes: Vec<_> = stores.map(|store| MemberChange { store, role }).collect();
        (is_settled && changes.len() == 2).then_some(())?;
        let op = Op::Members { changes };
        self.add(Command::Request { client: FIRST_CLIENT, op, to: Some(leader.id) })
    }

    pub(in crate::search::aim) fn cut_off_outdated(&mut self) -> Option<()> {
        let Plan { world, cluster, .. } = *self;
        let Member { id: leader, last, .. } = cluster.leader?;
        let raft = world.node(leader)?.peer()?.raft();
        // In a joint configuration the leader could not commit without the old majority.
        let is_ready = !raft.tracker().configuration().voters.is_joint()
            && world.scenario().store_ids().all(|id| world.is_connected(leader, id));
        // A peer with an older log would get no votes.
        let can_win =
            |member: &Member| member.last == last && is_outdated(world, member.id, leader);
        let peer = self.member(&|member| is_ready && can_win(member))?.id;
        let (voters, mut group) = (voters(world, peer), vec![peer]);
        while 2 * group.len() <= voters.len() {
            let is_free = |id: u64| id != leader && voters.contains(&id) && !group.contains(&id);
            group.push(self.member(&|member| is_free(member.id))?.id);
        }
        self.add(Command::Partition { groups: vec![group] });
        self.ask(leader, true)
    }

    pub(in crate::search::aim) fn challenge_outdated(&mut self) -> Option<()> {
        let (world, leader) = (self.world, self.cluster.leader?);
        let is_left_behind = |member: &Member| {
            member.role == StateRole::Follower
                && member.last.index < leader.committed
                && !world.is_connected(leader.id, member.id)
                && is_outdated(world, member.id, leader.id)
        };
        let peer = self.member(&is_left_behind)?.id;
        self.add(Command::Campaign { peer })
    }
}

/// The stores of the voters, as the peer on store `id` knows them.
fn voters(world: &World, id: u64) -> Vec<u64> {
    let peers = world.node(id).and_then(Node::peer).map_or(&[][..], |peer| &peer.region().peers);
    peers.iter().filter(|peer| peer.role() != PeerRole::Learner).map(|peer| peer.store_id).collect()
}

/// Returns true if the peer has several committed entries left to apply.
fn is_behind(world: &World, member: &Member) -> bool {
    let peer = world.node(member.id).and_then(Node::peer);
    peer.is_some_and(|peer| peer.storage().applied_index() + WRITERS < member.committed)
}

/// Returns true if store `id` is a voter, and its list of voters differs from the leader's by two
/// or more. With a difference of one voter, any two majorities still overlap.
fn is_outdated(world: &World, id: u64, leader: u64) -> bool {
    let (own, latest) = (voters(world, id), voters(world, leader));
    let differs = |store: &u64| own.contains(store) != latest.contains(store);
    own.contains(&id)
        && latest.contains(&id)
        && world.scenario().store_ids().filter(differs).count() >= 2
}
