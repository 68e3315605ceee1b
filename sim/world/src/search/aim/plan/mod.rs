//! The commands of each move. A move chooses its peers by their role in the cluster, not by id.

mod outdated_members;

use raft_core::StateRole;
use raft_model::network::MessageInFlight;
use raft_model::scenario::{
    ClockFault, Command, CrashPoint, DiskFault, LinkFault, Links, MemberChange, Op, Role, Span,
    WorldRng,
};

use super::situation::{Cluster, Member};
use crate::world::World;
use crate::world::client::Request;
use crate::world::hardware::Node;

/// The first client number that moves use. Plain requests use lower numbers, so they do not delay
/// the requests of moves.
const FIRST_CLIENT: u64 = 20;
/// Number of keys, and of the clients that write them.
const WRITERS: u64 = 4;
/// Number of clients that read. There are more readers than writers, because a read from a deposed
/// leader stays open for a long time.
const READERS: u64 = 12;

/// Collects the commands of a move. Each method returns none if its move does not fit.
pub(super) struct Plan<'a> {
    world: &'a World,
    cluster: &'a Cluster,
    rng: &'a mut WorldRng,
    pub(super) commands: Vec<Command>,
}

impl<'a> Plan<'a> {
    pub(super) fn new(world: &'a World, cluster: &'a Cluster, rng: &'a mut WorldRng) -> Self {
        Self { world, cluster, rng, commands: Vec::new() }
    }

    fn add(&mut self, command: Command) -> Option<()> {
        self.commands.push(command);
        Some(())
    }

    /// Draws one of the running peers for which `wanted` returns true.
    fn member(&mut self, wanted: &dyn Fn(&Member) -> bool) -> Option<Member> {
        let fitting = || self.cluster.members.iter().filter(|member| wanted(member));
        fitting().nth(self.rng.position(fitting().count())).copied()
    }

    /// Draws the leader half of the time, and else any running peer.
    fn leader_or_any(&mut self) -> Option<u64> {
        let leader = self.cluster.leader.filter(|_| self.rng.chance(500));
        Some(leader.or_else(|| self.member(&|_| true))?.id)
    }

    pub(super) fn cut_off(&mut self, with_leader: bool) -> Option<()> {
        let leader = self.cluster.leader?.id;
        let mut group = if with_leader { vec![leader] } else { Vec::new() };
        let minority = (self.world.scenario().peers - 1) / 2;
        // A larger minority stores entries that are never committed.
        let size = if self.rng.chance(600) { minority } else { self.rng.below(minority) + 1 };
        while (group.len() as u64) < size.max(1) {
            group.push(
                self.member(&|member| member.id != leader && !group.contains(&member.id))?.id,
            );
        }
        self.add(Command::Partition { groups: vec![group] })
    }

    pub(super) fn reconnect(&mut self) -> Option<()> {
        let world = self.world;
        self.member(&|member| world.link(1, member.id).is_some_and(|link| link.apart))?;
        // `Heal` would also deliver the held messages.
        self.add(Command::Partition { groups: Vec::new() })
    }

    pub(super) fn replace(&mut self) -> Option<()> {
        let Plan { world, cluster, .. } = *self;
        let deaf: Vec<u64> =
            world.scenario().store_ids().filter(|&id| is_deaf(world, id)).collect();
        let is_led = |member: &Member| {
            let leader = cluster.leader.filter(|leader| !deaf.contains(&leader.id));
            leader.is_some_and(|leader| world.is_connected(leader.id, member.id))
        };
        let reaches = |member: &Member, other: &Member| {
            let hear = !deaf.contains(&member.id) && !deaf.contains(&other.id);
            hear && world.is_connected(member.id, other.id)
        };
        let can_win = |member: &Member| {
            let is_voter = |other: &&Member| {
                reaches(member, other)
                    && raft_core::rules::log_is_up_to_date(member.last, other.last)
            };
            2 * cluster.members.iter().filter(is_voter).count() as u64 > world.scenario().peers
        };
        // A second candidate would split the vote.
        if cluster
            .members
            .iter()
            .any(|member| member.role == StateRole::Candidate && can_win(member))
        {
            return None;
        }
        let is_ready = |member: &Member| member.role != StateRole::Leader && can_win(member);
        // Prefer a peer with held incoming messages: it has led or campaigned before. If it wins,
        // these messages belong to an earlier term.
        let is_awaited = |member: &Member| {
            world.scenario().store_ids().any(|from| is_clogged(world, from, member.id))
        };
        let again = self.member(&|member| is_ready(member) && is_awaited(member));
        let peer = again.or_else(|| self.member(&|member| is_ready(member) && !is_led(member)))?.id;
        self.add(Command::Campaign { peer })
    }

    pub(super) fn challenge(&mut self) -> Option<()> {
        let peer = self.member(&|member| member.role != StateRole::Leader)?.id;
        self.add(Command::Campaign { peer })
    }

    pub(super) fn hold(&mut self) -> Option<()> {
        let world = self.world;
        let active = self.member(&|member| member.role != StateRole::Follower)?.id;
        // With more held links no peer could win an election.
        let room = (world.scenario().peers / 2).checked_sub(self.clogged_links().len() as u64)?;
        let is_inward = self.rng.chance(800);
        // Late answers can do harm only if they make a majority.
        let count = if is_inward && self.rng.chance(600) { room.max(1) } else { 1 };
        let mut others = vec![active];
        for _ in 0..count {
            let is_free = |member: &Member| {
                !others.contains(&member.id) && world.is_connected(active, member.id)
            };
            let other = self.member(&is_free)?.id;
            others.push(other);
            let (from, to) = if is_inward { (other, active) } else { (active, other) };
            self.add(Command::Link { on: Links::One { from, to }, fault: LinkFault::Clog });
        }
        Some(())
    }

    fn clogged_links(&self) -> Vec<(u64, u64)> {
        let mut links = Vec::new();
        for from in self.world.scenario().store_ids() {
            let receivers =
                self.world.scenario().store_ids().filter(|&to| is_clogged(self.world, from, to));
            links.extend(receivers.map(|to| (from, to)));
        }
        links
    }

    pub(super) fn deliver_late(&mut self) -> Option<()> {
        let leads = |id: u64| self.world.role(id) == Some(StateRole::Leader);
        let candidates_too = self.rng.chance(100);
        for (from, to) in self.cluster.links_with_late_messages(self.world) {
            if self.world.is_connected(from, to) && (leads(to) || candidates_too) {
                self.commands
                    .push(Command::Link { on: Links::One { from, to }, fault: LinkFault::Burst });
            }
        }
        Some(())
    }

    pub(super) fn deliver(&mut self) -> Option<()> {
        let links = self.clogged_links();
        let &(from, to) = links.get(self.rng.position(links.len()))?;
        self.add(Command::Link { on: Links::One { from, to }, fault: LinkFault::Burst })
    }

    pub(super) fn duplicate(&mut self) -> Option<()> {
        let peer = self.member(&|_| true)?.id;
        let permille = self.rng.pick(&[0, 0, 500]);
        self.add(Command::Link {
            on: Links::From { peer },
            fault: LinkFault::Duplicate { permille },
        })
    }

    pub(super) fn crash(&mut self, during_writes: bool) -> Option<()> {
        let peer = self.leader_or_any()?;
        if during_writes && self.rng.chance(500) {
            let point =
                self.rng.pick(&[CrashPoint::AfterWrite, CrashPoint::AfterSending { messages: 1 }]);
            return self.add(Command::CrashAt { peer, point });
        }
        self.add(Command::Crash { peer })
    }

    pub(super) fn restart(&mut self) -> Option<()> {
        let down = self.world.nodes().filter(|(_, node)| !node.is_up());
        self.commands.extend(down.map(|(peer, _)| Command::Restart { peer }));
        Some(())
    }

    pub(super) fn slow_disk(&mut self) -> Option<()> {
        let world = self.world;
        if let Some((peer, _)) = world.nodes().find(|(_, node)| node.disk_state().sync.is_some()) {
            return self.add(Command::Disk { peer, fault: DiskFault::Mend });
        }
        let peer = self.leader_or_any()?;
        let max_us = self.rng.pick(&[50_000, 300_000]);
        let sync = Span { min_us: max_us / 4, max_us };
        self.add(Command::Disk { peer, fault: DiskFault::Slow { sync } })
    }

    pub(super) fn slow_clock(&mut self) -> Option<()> {
        let (world, leader) = (self.world, self.cluster.leader?.id);
        let tick_us = world.scenario().settings.tick_us;
        // A clock stays slow for as long as its peer believes that it leads.
        let (peer, permille) = match world.nodes().find(|(_, node)| node.tick_us() != tick_us) {
            Some((peer, _)) if world.role(peer) == Some(StateRole::Leader) => return None,
            Some((peer, _)) => (peer, 1_000),
            None => (leader, self.rng.pick(&[300, 500])),
        };
        self.add(Command::Clock { peer, fault: ClockFault::Rate { permille } })
    }

    pub(super) fn members(&mut self) -> Option<()> {
        let leader = self.cluster.leader?.id;
        let stores = self.world.scenario().stores();
        let (first, count) = (self.rng.below(stores), 1 + self.rng.below(stores.min(3)));
        let change = |offset: u64| {
            // Most changes add a voter. Otherwise the cluster would soon have only one.
            let role =
                self.rng.pick(&[Role::Voter, Role::Voter, Role::Voter, Role::Learner, Role::Gone]);
            MemberChange { store: 1 + (first + offset) % stores, role }
        };
        let op = Op::Members { changes: (0..count).map(change).collect() };
        self.add(Command::Request { client: FIRST_CLIENT, op, to: Some(leader) })
    }

    pub(super) fn transfer(&mut self) -> Option<()> {
        let leader = self.cluster.leader?.id;
        let op = Op::TransferLeader { to: self.member(&|member| member.id != leader)?.id };
        self.add(Command::Request { client: FIRST_CLIENT, op, to: Some(leader) })
    }

    pub(super) fn hold_transfer(&mut self) -> Option<()> {
        let leader = self.cluster.leader.filter(|_| self.clogged_links().is_empty())?;
        // The leader waits until its successor has all entries.
        let to = self.member(&|member| member.id != leader.id && member.last == leader.last)?.id;
        self.add(Command::Link { on: Links::One { from: leader.id, to }, fault: LinkFault::Clog });
        let op = Op::TransferLeader { to };
        self.add(Command::Request { client: FIRST_CLIENT, op, to: Some(leader.id) })
    }

    pub(super) fn deliver_behind_leader(&mut self) -> Option<()> {
        let Plan { world, cluster, .. } = *self;
        let leader = cluster.leader?;
        let is_old = |flight: &&MessageInFlight| {
            flight.message.message.as_ref().is_some_and(|message| message.term < leader.term)
        };
        let &MessageInFlight { from, to, .. } = world.oldest_held_flights().find(is_old)?;
        // A leader has no lease before it has committed in its term.
        (leader.committed == leader.last.index).then_some(())?;
        if leader.id != from && leader.id != to {
            self.add(Command::Partition { groups: vec![vec![leader.id]] });
        }
        self.add(Command::Link { on: Links::One { from, to }, fault: LinkFault::Burst })
    }

    pub(super) fn overtake(&mut self) -> Option<()> {
        let (world, leader) = (self.world, self.cluster.leader?);
        let is_waiting = |member: &Member| {
            member.role == StateRole::Follower && is_clogged(world, leader.id, member.id)
        };
        let follower = self.member(&is_waiting)?;
        if follower.last.index >= leader.committed {
            return self.ask(leader.id, true);
        }
        let on = Links::One { from: leader.id, to: follower.id };
        self.add(Command::Link { on, fault: LinkFault::Burst })
    }

    /// Draws a leader that reaches no majority.
    fn stranded(&mut self) -> Option<Member> {
        let Plan { world, cluster, .. } = *self;
        self.member(&|member| {
            member.role == StateRole::Leader && !cluster.reaches_majority(world, member.id)
        })
    }

    pub(super) fn hold_stranded(&mut self) -> Option<()> {
        let (world, to) = (self.world, self.stranded()?.id);
        let answers = |member: &Member| {
            member.id != to
                && world.is_connected(member.id, to)
                && !is_clogged(world, member.id, to)
        };
        let from = self.member(&answers)?.id;
        self.add(Command::Link { on: Links::One { from, to }, fault: LinkFault::Clog })
    }

    pub(super) fn write_stranded(&mut self) -> Option<()> {
        let leader =
            self.stranded().filter(|leader| leader.last.index < leader.committed + WRITERS)?;
        self.ask(leader.id, true)
    }

    pub(super) fn flood(&mut self) -> Option<()> {
        let leader = self.cluster.leader?;
        let applied = self.world.node(leader.id)?.peer()?.storage().applied_index();
        (applied + WRITERS >= leader.last.index).then_some(())?;
        for number in 0..WRITERS + READERS {
            self.send(FIRST_CLIENT + number, number, leader.id, true);
        }
        Some(())
    }

    pub(super) fn deafen(&mut self) -> Option<()> {
        let (world, peer) = (self.world, self.cluster.leader?.id);
        // Two peers that hear nothing would leave a small cluster without a majority.
        let is_first = !world.scenario().store_ids().any(|any| is_deaf(world, any));
        // If answers to this peer are held, wait until the peer leads a later term. Only then are
        // the answers stale.
        let is_held = self.clogged_links().iter().any(|&(_, to)| to == peer);
        let is_late =
            self.cluster.links_with_late_messages(world).iter().any(|&(_, to)| to == peer);
        (is_first && is_held == is_late).then_some(())?;
        self.add(Command::Link { on: Links::Into { peer }, fault: LinkFault::Clog })
    }

    pub(super) fn wake(&mut self) -> Option<()> {
        let Plan { world, cluster, .. } = *self;
        let is_replaced =
            |member: &Member| member.role != StateRole::Leader || cluster.is_deposed(member);
        let peer = self.member(&|member| is_deaf(world, member.id) && is_replaced(member))?.id;
        // The oldest answers come first, before a later term deposes the peer.
        for (from, to) in cluster.links_with_late_messages(world) {
            if to == peer {
                self.add(Command::Link { on: Links::One { from, to }, fault: LinkFault::Burst });
            }
        }
        self.add(Command::Link { on: Links::Into { peer }, fault: LinkFault::Burst })
    }

    pub(super) fn reboot(&mut self) -> Option<()> {
        let Plan { world, cluster, .. } = *self;
        let leader = cluster.leader?.id;
        let is_away =
            |member: &&Member| member.id != leader && !world.is_connected(leader, member.id);
        let away = || cluster.members.iter().filter(is_away);
        // Reboot only if one of these peers still follows the leader. Otherwise a reboot has
        // nothing to erase.
        let follows = |member: &Member| {
            let peer = world.node(member.id).and_then(Node::peer);
            peer.is_some_and(|peer| peer.raft().leader() == leader)
        };
        away().any(follows).then_some(())?;
        for &Member { id: peer, .. } in away() {
            self.commands.extend([Command::Crash { peer }, Command::Restart { peer }]);
        }
        Some(())
    }

    pub(super) fn read_deposed(&mut self) -> Option<()> {
        let cluster = self.cluster;
        let deposed = self.member(&|member| cluster.is_deposed(member))?;
        self.ask(deposed.id, false)
    }

    pub(super) fn ask_any_leader(&mut self, writes: bool) -> Option<()> {
        let leader = self.member(&|member| member.role == StateRole::Leader)?;
        self.ask(leader.id, writes)
    }

    fn ask(&mut self, peer: u64, writes: bool) -> Option<()> {
        // Several writes at once are committed together, and the state machine falls behind.
        let count = if writes { self.rng.pick(&[1, 1, WRITERS]) } else { 1 };
        let (lowest, clients) =
            if writes { (FIRST_CLIENT, WRITERS) } else { (FIRST_CLIENT + WRITERS, READERS) };
        let first = self.rng.below(clients);
        for number in first..first + count {
            self.send(lowest + number % clients, number, peer, writes);
        }
        Some(())
    }

    /// Lets `client` write or read at `peer`. `number` selects the key, and must differ between the
    /// writes of one move.
    fn send(&mut self, client: u64, number: u64, peer: u64, writes: bool) {
        // A client with a session sends one request at a time. A second request would only wait.
        let is_open = |request: &Request| request.client == client && request.outcome.is_none();
        if self.world.requests().rev().take(64).any(is_open) {
            return;
        }
        let key = format!("k{}", number % WRITERS);
        // Each value is written once, so that a read shows which write it saw.
        let value = || format!("{}.{number}", self.world.now_us());
        let op = if writes { Op::Put { key, value: value() } } else { Op::Get { key } };
        self.add(Command::Request { client, op, to: Some(peer) });
    }
}

fn is_clogged(world: &World, from: u64, to: u64) -> bool {
    world.link(from, to).is_some_and(|link| link.clogged)
}

/// Returns true if all messages to this peer are held.
fn is_deaf(world: &World, peer: u64) -> bool {
    let mut others = world.scenario().store_ids().filter(|&from| from != peer).peekable();
    others.peek().is_some() && others.all(|from| is_clogged(world, from, peer))
}
