//! The moves of an aimed run. A move chooses its peers by their part in the cluster, not by id.

use raft_core::StateRole;

use super::situation::{Cluster, Member};
use crate::nemesis::FaultClass;
use crate::rng::WorldRng;
use crate::scenario::command::Command;
use crate::scenario::faults::{CrashPoint, DiskFault, LinkFault, Links};
use crate::scenario::{MemberChange, Op, Role, Span};
use crate::world::World;
use crate::world::client::Request;

/// The first client that moves use. The plain requests use lower numbers, so they do not delay these.
const FIRST_CLIENT: u64 = 20;
/// Number of clients that moves use.
const CLIENTS: u64 = 4;

/// One step of an aimed run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Move {
    /// Cuts off the leader, alone or with a minority.
    CutOffLeader,
    /// Cuts off a minority without the leader.
    CutOffFollowers,
    /// Ends the partition.
    Reconnect,
    /// Lets a peer campaign that the leader cannot reach, or any peer if nobody leads.
    Replace,
    /// Lets any peer campaign.
    Challenge,
    /// Holds the messages on a link of a peer that leads or campaigns.
    Hold,
    /// Delivers held messages whose receiver leads or campaigns in a later term.
    DeliverLate,
    /// Delivers the held messages of one link.
    Deliver,
    /// Lets the messages of a peer arrive twice, or ends that.
    Duplicate,
    /// Crashes a peer, now or during its next write.
    Crash,
    /// Starts the peers that are down.
    Restart,
    /// Makes the disk of a peer slow, or ends that.
    SlowDisk,
    /// Asks the leader to change the members.
    Members,
    /// Asks the leader to hand over.
    Transfer,
    /// Sends writes to a peer that believes that it leads.
    Write,
    /// Sends a read to a peer that believes that it leads.
    Read,
}

impl Move {
    const ALL: [Self; 16] = [
        Self::CutOffLeader,
        Self::CutOffFollowers,
        Self::Reconnect,
        Self::Replace,
        Self::Challenge,
        Self::Hold,
        Self::DeliverLate,
        Self::Deliver,
        Self::Duplicate,
        Self::Crash,
        Self::Restart,
        Self::SlowDisk,
        Self::Members,
        Self::Transfer,
        Self::Write,
        Self::Read,
    ];

    /// The class of faults that allows it; none for a request of a client.
    pub(super) fn class(self) -> Option<FaultClass> {
        Some(match self {
            Self::CutOffLeader | Self::CutOffFollowers | Self::Reconnect => FaultClass::Partitions,
            Self::Replace | Self::Challenge => FaultClass::Campaigns,
            Self::Hold | Self::DeliverLate | Self::Deliver => FaultClass::Clogs,
            Self::Duplicate => FaultClass::Duplicates,
            Self::Crash | Self::Restart => FaultClass::Crashes,
            Self::SlowDisk => FaultClass::SlowDisks,
            Self::Members => FaultClass::Members,
            Self::Transfer => FaultClass::Transfers,
            Self::Write | Self::Read => return None,
        })
    }

    /// The class of the fault that these commands of the move begin; none if they end one.
    pub(super) fn begun_fault(self, commands: &[Command]) -> Option<FaultClass> {
        match (self, commands) {
            (Self::Reconnect | Self::DeliverLate | Self::Deliver | Self::Restart, _)
            | (_, [Command::Link { fault: LinkFault::Duplicate { permille: 0 }, .. }])
            | (_, [Command::Disk { fault: DiskFault::Mend, .. }]) => None,
            (_, [Command::CrashAt { .. }]) => Some(FaultClass::CrashPoints),
            _ => self.class(),
        }
    }

    /// How often it is drawn, relative to the others. Moves that seldom fit have high weights.
    fn weight(self) -> u64 {
        match self {
            Self::DeliverLate => 32,
            Self::Replace | Self::Restart => 8,
            Self::CutOffLeader | Self::Reconnect | Self::Hold | Self::Write | Self::Read => 4,
            Self::CutOffFollowers | Self::Challenge | Self::Crash => 2,
            Self::Deliver | Self::Duplicate | Self::SlowDisk | Self::Members | Self::Transfer => 1,
        }
    }

    /// Returns true if every run has it: it changes leaders, or ends what another move began.
    fn is_essential(self) -> bool {
        use Move::*;
        matches!(self, CutOffLeader | Reconnect | Replace | DeliverLate | Deliver | Restart)
    }

    /// Its commands; none if it does not fit the cluster now. `classes` are the allowed faults.
    pub(super) fn commands(
        self,
        world: &World,
        cluster: &Cluster,
        classes: &[FaultClass],
        rng: &mut WorldRng,
    ) -> Vec<Command> {
        let mut plan = Plan { world, cluster, rng, commands: Vec::new() };
        match self {
            Self::CutOffLeader => plan.cut_off(true),
            Self::CutOffFollowers => plan.cut_off(false),
            Self::Reconnect => plan.reconnect(),
            Self::Replace => plan.replace(),
            Self::Challenge => plan.challenge(),
            Self::Hold => plan.hold(),
            Self::DeliverLate => plan.deliver_late(),
            Self::Deliver => plan.deliver(),
            Self::Duplicate => plan.duplicate(),
            Self::Crash => plan.crash(classes.contains(&FaultClass::CrashPoints)),
            Self::Restart => plan.restart(),
            Self::SlowDisk => plan.slow_disk(),
            Self::Members => plan.members(),
            Self::Transfer => plan.transfer(),
            Self::Write => plan.request(true),
            Self::Read => plan.request(false),
        };
        plan.commands
    }
}

/// The weight of each move in one style. The default has no moves.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Mix([u64; Move::ALL.len()]);

impl Mix {
    /// Draws the weights of the allowed moves. As with classes of faults, a run that leaves out some
    /// moves reaches states that these moves would undo.
    pub(super) fn draw(rng: &mut WorldRng, is_allowed: &dyn Fn(Move) -> bool) -> Self {
        Self(Move::ALL.map(|made| {
            let factor = rng.pick(if made.is_essential() { &[1, 1, 2, 4] } else { &[0, 0, 1, 3] });
            if is_allowed(made) { factor * made.weight() } else { 0 }
        }))
    }

    /// Draws a move; none if the mix has no moves.
    pub(super) fn next(&self, rng: &mut WorldRng) -> Option<Move> {
        rng.weighted(self.0.len(), &|position| self.0[position]).map(|position| Move::ALL[position])
    }
}

/// Collects the commands of a move. Each method returns none if its move does not fit.
struct Plan<'a> {
    world: &'a World,
    cluster: &'a Cluster,
    rng: &'a mut WorldRng,
    commands: Vec<Command>,
}

impl Plan<'_> {
    fn add(&mut self, command: Command) -> Option<()> {
        self.commands.push(command);
        Some(())
    }

    /// Draws one of the running peers that are wanted.
    fn member(&mut self, wanted: &dyn Fn(&Member) -> bool) -> Option<Member> {
        let fitting = || self.cluster.members.iter().filter(|member| wanted(member));
        fitting().nth(self.rng.position(fitting().count())).copied()
    }

    /// Draws the leader half of the time, and else any running peer.
    fn leader_or_any(&mut self) -> Option<u64> {
        let leader = self.cluster.leader.filter(|_| self.rng.chance(500));
        Some(leader.or_else(|| self.member(&|_| true))?.id)
    }

    fn cut_off(&mut self, with_leader: bool) -> Option<()> {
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

    fn reconnect(&mut self) -> Option<()> {
        let world = self.world;
        self.member(&|member| world.link(1, member.id).is_some_and(|link| link.apart))?;
        // `Heal` would also deliver the held messages.
        self.add(Command::Partition { groups: Vec::new() })
    }

    fn replace(&mut self) -> Option<()> {
        let Plan { world, cluster, .. } = *self;
        let is_led = |member: &Member| {
            cluster.leader.is_some_and(|leader| world.is_connected(leader.id, member.id))
        };
        let reaches = |member: &Member, other: &Member| world.is_connected(member.id, other.id);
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
        // A peer for which messages are held has led or campaigned before. They become late if it wins.
        let is_awaited = |member: &Member| {
            world.scenario().store_ids().any(|from| is_clogged(world, from, member.id))
        };
        let again = self.member(&|member| is_ready(member) && is_awaited(member));
        let peer = again.or_else(|| self.member(&|member| is_ready(member) && !is_led(member)))?.id;
        self.add(Command::Campaign { peer })
    }

    fn challenge(&mut self) -> Option<()> {
        let peer = self.member(&|member| member.role != StateRole::Leader)?.id;
        self.add(Command::Campaign { peer })
    }

    fn hold(&mut self) -> Option<()> {
        let world = self.world;
        let active = self.member(&|member| member.role != StateRole::Follower)?.id;
        let other =
            self.member(&|member| member.id != active && world.is_connected(active, member.id))?.id;
        let (from, to) = if self.rng.chance(800) { (other, active) } else { (active, other) };
        // With more held links no peer could win an election.
        (self.clogged_links().len() as u64 <= world.scenario().peers / 2).then_some(())?;
        self.add(Command::Link { on: Links::One { from, to }, fault: LinkFault::Clog })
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

    fn deliver_late(&mut self) -> Option<()> {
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

    fn deliver(&mut self) -> Option<()> {
        let links = self.clogged_links();
        let &(from, to) = links.get(self.rng.position(links.len()))?;
        self.add(Command::Link { on: Links::One { from, to }, fault: LinkFault::Burst })
    }

    fn duplicate(&mut self) -> Option<()> {
        let peer = self.member(&|_| true)?.id;
        let permille = self.rng.pick(&[0, 0, 500]);
        self.add(Command::Link {
            on: Links::From { peer },
            fault: LinkFault::Duplicate { permille },
        })
    }

    fn crash(&mut self, during_writes: bool) -> Option<()> {
        let peer = self.leader_or_any()?;
        if during_writes && self.rng.chance(500) {
            let point =
                self.rng.pick(&[CrashPoint::AfterWrite, CrashPoint::AfterSending { messages: 1 }]);
            return self.add(Command::CrashAt { peer, point });
        }
        self.add(Command::Crash { peer })
    }

    fn restart(&mut self) -> Option<()> {
        let down = self.world.nodes().filter(|(_, node)| !node.is_up());
        self.commands.extend(down.map(|(peer, _)| Command::Restart { peer }));
        Some(())
    }

    fn slow_disk(&mut self) -> Option<()> {
        let world = self.world;
        if let Some((peer, _)) = world.nodes().find(|(_, node)| node.disk_state().sync.is_some()) {
            return self.add(Command::Disk { peer, fault: DiskFault::Mend });
        }
        let peer = self.leader_or_any()?;
        let max_us = self.rng.pick(&[50_000, 300_000]);
        let sync = Span { min_us: max_us / 4, max_us };
        self.add(Command::Disk { peer, fault: DiskFault::Slow { sync } })
    }

    fn members(&mut self) -> Option<()> {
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

    fn transfer(&mut self) -> Option<()> {
        let leader = self.cluster.leader?.id;
        let op = Op::TransferLeader { to: self.member(&|member| member.id != leader)?.id };
        self.add(Command::Request { client: FIRST_CLIENT, op, to: Some(leader) })
    }

    fn request(&mut self, writes: bool) -> Option<()> {
        let to = Some(self.member(&|member| member.role == StateRole::Leader)?.id);
        // Several writes at once are committed together, and the state machine falls behind.
        let count = if writes { self.rng.pick(&[1, 1, CLIENTS]) } else { 1 };
        let first = self.rng.below(CLIENTS);
        for number in first..first + count {
            let (client, key) = (FIRST_CLIENT + number % CLIENTS, format!("k{}", number % CLIENTS));
            // A client with a session sends one request at a time. A later one would only wait.
            let is_open = |request: &Request| request.client == client && request.outcome.is_none();
            if self.world.requests().rev().take(64).any(is_open) {
                continue;
            }
            // Each value is written once, so that a read shows which write it saw.
            let value = format!("{}.{number}", self.world.now_us());
            let op = if writes { Op::Put { key, value } } else { Op::Get { key } };
            self.add(Command::Request { client, op, to });
        }
        Some(())
    }
}

fn is_clogged(world: &World, from: u64, to: u64) -> bool {
    world.link(from, to).is_some_and(|link| link.clogged)
}
