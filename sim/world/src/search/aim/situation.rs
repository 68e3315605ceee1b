//! Describes a cluster by a few facts. They name no peer and no index, so situations recur.

use raft_core::{EntryId, StateRole};

use crate::world::World;

/// A running peer, as far as moves need it.
#[derive(Clone, Copy, Debug)]
pub(super) struct Member {
    /// The id of its store.
    pub(super) id: u64,
    pub(super) role: StateRole,
    pub(super) term: u64,
    pub(super) last: EntryId,
    pub(super) committed: u64,
}

/// The running peers of a world.
pub(super) struct Cluster {
    pub(super) members: Vec<Member>,
    /// The leader of the highest term.
    pub(super) leader: Option<Member>,
}

impl Cluster {
    pub(super) fn of(world: &World) -> Self {
        let members: Vec<_> = world
            .nodes()
            .filter_map(|(id, node)| {
                let raft = node.peer()?.raft();
                Some(Member {
                    id,
                    role: raft.role(),
                    term: raft.term(),
                    last: raft.log().last_id().ok()?,
                    committed: raft.log().committed(),
                })
            })
            .collect();
        let leader = world.leader();
        let leader = members.iter().find(|member| Some(member.id) == leader).copied();
        Self { members, leader }
    }

    /// Returns true if the member still leads, but lacks commits of a later leader.
    pub(super) fn is_deposed(&self, member: &Member) -> bool {
        let is_behind = |leader: Member| member.committed < leader.committed;
        member.role == StateRole::Leader && self.leader.is_some_and(is_behind)
    }

    /// Returns true if the messages of this peer get through to a majority, itself included.
    pub(super) fn reaches_majority(&self, world: &World, id: u64) -> bool {
        let is_reached = |member: &&Member| member.id == id || world.is_connected(id, member.id);
        2 * self.members.iter().filter(is_reached).count() as u64 > world.scenario().peers
    }

    /// The links, as sender and receiver, that hold a message of an older term than the receiver's.
    /// Only receivers that lead or campaign count, because only they wait for answers.
    pub(super) fn links_with_late_messages(&self, world: &World) -> Vec<(u64, u64)> {
        let mut links = Vec::new();
        for flight in world.oldest_held_flights() {
            let term = flight.message.message.as_ref().map_or(0, |message| message.term);
            let is_late = |to: &Member| {
                to.id == flight.to && to.role != StateRole::Follower && to.term > term
            };
            if self.members.iter().any(is_late) {
                links.push((flight.from, flight.to));
            }
        }
        links
    }
}

/// Facts about a cluster, one in each bit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Situation(usize);

impl Situation {
    /// Number of different situations.
    pub(super) const COUNT: usize = 1 << 12;

    pub(super) fn of(world: &World, cluster: &Cluster) -> Self {
        let any = |wanted: &dyn Fn(&Member) -> bool| cluster.members.iter().any(wanted);
        let leader =
            cluster.leader.and_then(|leader| Some((leader, world.node(leader.id)?.peer()?.raft())));
        let Some((leader, raft)) = leader else {
            let campaigns = any(&|member| member.role != StateRole::Follower);
            return Self(usize::from(campaigns) << 3);
        };
        let log = raft.log();
        let first = log.first_index().unwrap_or(0);
        let facts = [
            // A peer leads, reaches a majority, and has committed in its term.
            true,
            cluster.reaches_majority(world, leader.id),
            log.term(log.committed()) == Ok(leader.term),
            any(&|member| matches!(member.role, StateRole::Candidate | StateRole::PreCandidate)),
            any(&|member| member.role == StateRole::Leader && member.id != leader.id),
            // A log has entries that the leader lacks.
            any(&|member| member.last.index >= first && !log.holds(member.last)),
            // A peer needs a snapshot.
            any(&|member| member.last.index + 1 < first),
            log.last_index() > log.committed(),
            log.committed() > log.applied() + 1,
            raft.tracker().configuration().voters.is_joint(),
            world.nodes().any(|(_, node)| !node.is_up()),
            cluster.links_with_late_messages(world).iter().any(|&(_, to)| to == leader.id),
        ];
        Self(facts.iter().rev().fold(0, |bits, &fact| bits << 1 | usize::from(fact)))
    }
}

/// A set of situations, one in each bit.
#[derive(Clone, Debug)]
pub(super) struct Situations([u64; Situation::COUNT / 64]);

impl Default for Situations {
    fn default() -> Self {
        Self([0; Situation::COUNT / 64])
    }
}

impl Situations {
    pub(super) fn insert(&mut self, Situation(number): Situation) {
        self.0[number / 64] |= 1 << (number % 64);
    }

    /// The numbers of the situations. Each is below [`Situation::COUNT`].
    pub(super) fn numbers(&self) -> impl Iterator<Item = usize> {
        (0..Situation::COUNT).filter(|number| self.0[number / 64] >> (number % 64) & 1 == 1)
    }
}
