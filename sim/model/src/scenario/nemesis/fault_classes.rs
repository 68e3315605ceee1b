//! The classes of faults, and the commands that start and end each fault.

use serde::{Deserialize, Serialize};
use strum::VariantArray;

use crate::scenario::command::Command;
use crate::scenario::faults::{ClientFault, ClockFault, CrashPoint, DiskFault, LinkFault, Links};
use crate::scenario::new_settings::NewSettings;
use crate::scenario::rng::WorldRng;
use crate::scenario::{MemberChange, Op, Role, Scenario, Span, TimedCommand};

/// Faults that are turned on and off together.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, VariantArray,
)]
#[serde(rename_all = "snake_case")]
pub enum FaultClass {
    /// Messages are lost.
    Loss,
    /// Messages arrive twice.
    Duplicates,
    /// Some messages are very late.
    Tails,
    /// Some links, or all, need up to 1 second for each message.
    SlowLinks,
    /// Messages arrive a second time, much later.
    Replays,
    /// A link is cut one way.
    OneWayCuts,
    /// A link is cut both ways, again and again.
    FlappingCuts,
    /// The cluster is split into two groups.
    Partitions,
    /// One peer is cut off from all others.
    Isolation,
    /// Two halves are connected through one peer only.
    Bridges,
    /// The peers form a ring, and each peer can reach only its two neighbours.
    Rings,
    /// The links between many random pairs of peers are cut.
    Omissions,
    /// Links hold messages and release them at once.
    Clogs,
    /// A peer stops and starts.
    Crashes,
    /// A peer crashes at a chosen step of its work: before or after a write, after sending
    /// messages, or after answering clients.
    CrashPoints,
    /// Most of the peers, or all, stop together.
    MassCrashes,
    /// A peer is paused.
    Pauses,
    /// A peer's election timer fires too early.
    Campaigns,
    /// A clock runs fast or slow.
    Drift,
    /// A clock jumps forward.
    Jumps,
    /// A clock stops.
    Freezes,
    /// One peer's disk needs up to 1.5 seconds for each sync.
    SlowDisks,
    /// A disk is full.
    FullDisks,
    /// A write or a sync fails.
    DiskErrors,
    /// One record on a peer's disk is corrupted, and the peer restarts so that it reads the record.
    Damage,
    /// Requests and answers of clients are lost.
    ClientLoss,
    /// Requests of clients arrive twice, perhaps late.
    ClientCopies,
    /// All waiting clients send their requests again at the same time.
    Storms,
    /// Members are added or removed, or change their role.
    Members,
    /// Leadership is handed over.
    Transfers,
    /// A new machine joins as a learner, and is promoted.
    Joins,
    /// Settings change on all peers at once, to values with which a healthy cluster works.
    Settings,
    /// A peer's disk is wiped or set back to an earlier state. Raft does not promise to survive
    /// that.
    Amnesia,
}

impl FaultClass {
    /// Every class, including those that a cluster is not expected to survive.
    pub const ALL: [Self; Self::VARIANTS.len()] = *Self::VARIANTS.as_array().unwrap();

    /// Returns true if Raft promises to survive the faults of this class.
    pub fn is_survivable(self) -> bool {
        self != Self::Amnesia
    }

    /// Returns true if this class changes the machines or the settings of a run.
    pub fn is_operation(self) -> bool {
        matches!(self, Self::Joins | Self::Settings)
    }

    /// Returns true if the faults of this class make clocks run at different rates. Leases are not
    /// safe under such faults.
    pub fn bends_time(self) -> bool {
        matches!(self, Self::Drift | Self::Jumps | Self::Freezes | Self::Pauses)
    }

    /// Plans the faults of this class until `until_us`, on average one every `period_us`, and at
    /// least one. Returns the number of faults.
    pub(super) fn plan(self, plan: &mut Plan<'_>, period_us: u64, until_us: u64) -> u32 {
        plan.at_us = plan.rng.below((2 * period_us).min(until_us));
        let mut strikes = 0;
        while plan.at_us < until_us && strikes < STRIKES_MAX {
            plan.strikes.push((plan.at_us, self));
            self.strike(plan);
            strikes += 1;
            plan.at_us += 1 + plan.rng.below(2 * period_us);
        }
        strikes
    }

    /// Plans one fault and its end.
    fn strike(self, plan: &mut Plan<'_>) {
        match self {
            Self::Loss
            | Self::Duplicates
            | Self::Tails
            | Self::SlowLinks
            | Self::Replays
            | Self::OneWayCuts
            | Self::FlappingCuts
            | Self::Clogs => self.strike_links(plan),
            Self::Partitions | Self::Isolation | Self::Bridges | Self::Rings | Self::Omissions => {
                self.strike_topology(plan);
            }
            Self::Crashes
            | Self::CrashPoints
            | Self::MassCrashes
            | Self::Pauses
            | Self::Campaigns => self.strike_processes(plan),
            Self::Drift | Self::Jumps | Self::Freezes => self.strike_clocks(plan),
            Self::SlowDisks | Self::FullDisks | Self::DiskErrors | Self::Damage | Self::Amnesia => {
                self.strike_disks(plan);
            }
            Self::ClientLoss | Self::ClientCopies | Self::Storms => self.strike_clients(plan),
            Self::Members => {
                let several = 1 + plan.rng.below(3);
                let changes = (0..several).zip(plan.shuffled()).map(|(_, store)| {
                    let role =
                        plan.rng.pick(&[Role::Voter, Role::Voter, Role::Learner, Role::Gone]);
                    MemberChange { store, role }
                });
                let op = Op::Members { changes: changes.collect() };
                plan.at(0, Command::request(op));
            }
            Self::Transfers => {
                let op = Op::TransferLeader { to: plan.peer() };
                plan.at(0, Command::request(op));
            }
            Self::Joins => plan.join(),
            Self::Settings => plan.configure(),
        }
    }

    fn strike_links(self, plan: &mut Plan<'_>) {
        let permille = plan.rng.pick(&[10, 100, 300, 700]);
        let delay = plan.rng.pick(&[500_000, 1_500_000, LATE_MAX_US]);
        let latency = plan.scenario.settings.latency;
        let (on, fault, end) = match self {
            Self::Loss => {
                let loss = |permille| LinkFault::Loss { permille };
                (plan.links(), loss(permille), loss(0))
            }
            Self::Duplicates => {
                let duplicate = |permille| LinkFault::Duplicate { permille };
                (plan.links(), duplicate(permille), duplicate(0))
            }
            Self::Tails => {
                let max_us = plan.rng.pick(&[100_000, 500_000, 3_000_000]);
                let tail = |permille| LinkFault::Tail { permille, max_us };
                (plan.links(), tail(permille), tail(0))
            }
            Self::SlowLinks => {
                let max_us = plan.rng.pick(&[100_000, 300_000, 1_000_000]);
                let span = Span { min_us: max_us / 4, max_us };
                (plan.links(), LinkFault::Delay { span }, LinkFault::Delay { span: latency })
            }
            Self::Replays => {
                let delay = Span { min_us: delay / 4, max_us: delay };
                let replay = |permille| LinkFault::Replay { permille, delay };
                (Links::All, replay(permille.min(100)), replay(0))
            }
            Self::Clogs => (plan.links(), LinkFault::Clog, LinkFault::Burst),
            Self::OneWayCuts => {
                let (from, to) = plan.pair();
                (Links::One { from, to }, LinkFault::Cut, LinkFault::Mend)
            }
            _ => {
                let (a, b) = plan.pair();
                let on = Links::Between { a, b };
                let beat_us = plan.rng.pick(&[20_000, 100_000, 400_000]);
                for beat in 1..3 {
                    plan.at(2 * beat * beat_us, Command::Link { on, fault: LinkFault::Cut });
                    let fault = LinkFault::Mend;
                    plan.at((2 * beat + 1) * beat_us, Command::Link { on, fault });
                }
                (on, LinkFault::Cut, LinkFault::Mend)
            }
        };
        plan.for_a_while(Command::Link { on, fault }, Command::Link { on, fault: end });
    }

    fn strike_topology(self, plan: &mut Plan<'_>) {
        let order = plan.shuffled();
        let middle = order.len() / 2;
        let fault = match self {
            Self::Isolation => Command::isolate(order[0]),
            Self::Bridges => Command::bridge(&order[..middle], order[middle], &order[middle + 1..]),
            Self::Rings => Command::ring(plan.peers),
            Self::Omissions => {
                let permille = plan.rng.pick(&[300, 500, 700]);
                let mut ways = Vec::new();
                for (at, &a) in order.iter().enumerate() {
                    let heard = order[at + 1..].iter().filter(|_| plan.rng.chance(permille));
                    ways.extend(heard.flat_map(|&b| [(a, b), (b, a)]));
                }
                Command::OnlyLinks { ways }
            }
            _ => {
                let at = 1 + plan.rng.below(plan.peers - 1);
                let side = (0..at).zip(order).map(|(_, peer)| peer).collect();
                Command::Partition { groups: vec![side] }
            }
        };
        plan.for_a_while(fault, Command::Heal);
    }

    fn strike_processes(self, plan: &mut Plan<'_>) {
        let peer = plan.peer();
        let restart = Command::Restart { peer };
        match self {
            Self::Crashes => plan.for_a_while(Command::Crash { peer }, restart),
            Self::CrashPoints => {
                let messages = u32::from(plan.rng.chance(500)) + u32::from(plan.rng.chance(500));
                let point = plan.rng.pick(&[
                    CrashPoint::BeforeWrite,
                    CrashPoint::AfterWrite,
                    CrashPoint::AfterSending { messages },
                    CrashPoint::AfterAnswers,
                ]);
                plan.for_a_while(Command::CrashAt { peer, point }, restart);
            }
            Self::MassCrashes => {
                let all = plan.rng.chance(300);
                let most = if all { plan.peers } else { plan.peers / 2 + 1 };
                for (_, peer) in (0..most).zip(plan.shuffled()) {
                    plan.for_a_while(Command::Crash { peer }, Command::Restart { peer });
                }
            }
            Self::Pauses => plan.for_a_while(Command::Pause { peer }, Command::Resume { peer }),
            _ => plan.at(0, Command::Campaign { peer }),
        }
    }

    fn strike_clocks(self, plan: &mut Plan<'_>) {
        let peer = plan.peer();
        let clock = |fault| Command::Clock { peer, fault };
        let right = clock(ClockFault::Rate { permille: 1_000 });
        match self {
            Self::Drift => {
                let permille = plan.rng.pick(&[300, 700, 1_500, 3_000]);
                plan.for_a_while(clock(ClockFault::Rate { permille }), right);
            }
            Self::Jumps => {
                let ticks = plan.rng.pick(&[2, 10, 50]);
                plan.at(0, clock(ClockFault::Jump { ticks }));
            }
            _ => plan.for_a_while(clock(ClockFault::Freeze), right),
        }
    }

    fn strike_disks(self, plan: &mut Plan<'_>) {
        let peer = plan.peer();
        let disk = |fault| Command::Disk { peer, fault };
        let fault = match self {
            Self::SlowDisks => {
                let max_us = plan.rng.pick(&[50_000, 300_000, 1_500_000]);
                DiskFault::Slow { sync: Span { min_us: max_us / 4, max_us } }
            }
            Self::FullDisks => DiskFault::Full,
            Self::DiskErrors => {
                plan.rng.pick(&[DiskFault::FailWrite, DiskFault::FailSync, DiskFault::Tear])
            }
            Self::Damage => {
                // Restart the peer, because it reads the damaged record only when it starts.
                plan.at(1, Command::Crash { peer });
                plan.at(2, Command::Restart { peer });
                DiskFault::Corrupt { record: plan.rng.below(1_000) }
            }
            _ => {
                plan.at(0, disk(DiskFault::KeepImage));
                let fault = plan.rng.pick(&[DiskFault::RollBack, DiskFault::Wipe]);
                plan.for_a_while(Command::Pause { peer }, disk(fault));
                fault
            }
        };
        if self != Self::Amnesia {
            plan.at(0, disk(fault));
        }
        let mended_us = plan.a_while();
        if fault == DiskFault::Tear {
            plan.at(mended_us / 2, Command::Restart { peer });
        }
        plan.at(mended_us, disk(DiskFault::Mend));
        plan.at(mended_us, Command::Restart { peer });
    }

    fn strike_clients(self, plan: &mut Plan<'_>) {
        let permille = plan.rng.pick(&[10, 100, 400]);
        let clients = |fault| Command::Clients { fault };
        match self {
            Self::ClientLoss => {
                let loss = |permille| clients(ClientFault::Loss { permille });
                plan.for_a_while(loss(permille), loss(0));
            }
            Self::ClientCopies if plan.rng.chance(500) => {
                let duplicate = |permille| clients(ClientFault::Duplicate { permille });
                plan.for_a_while(duplicate(permille), duplicate(0));
            }
            Self::ClientCopies => {
                let delay = Span { min_us: 100_000, max_us: LATE_MAX_US };
                let replay = |permille| clients(ClientFault::Replay { permille, delay });
                plan.for_a_while(replay(permille), replay(0));
            }
            _ => {
                let copies = plan.rng.pick(&[1, 3, 10]);
                plan.at(0, clients(ClientFault::Storm { copies }));
            }
        }
    }
}

/// The maximum time by which a fault delays a message or a request.
pub const LATE_MAX_US: u64 = 4_000_000;
/// Maximum number of faults of one class in a run.
const STRIKES_MAX: u32 = 300;

/// The start time and the class of one fault.
pub type Strike = (u64, FaultClass);

/// Collects the commands of faults.
pub(super) struct Plan<'a> {
    pub(super) rng: &'a mut WorldRng,
    /// The machines and the settings at the start.
    pub(super) scenario: &'a Scenario,
    /// The number of machines, with those that have joined.
    pub(super) peers: u64,
    /// The settings that must keep their values.
    pub(super) fixed: NewSettings,
    /// The start time of the fault that is being planned.
    pub(super) at_us: u64,
    pub(super) commands: &'a mut Vec<TimedCommand>,
    pub(super) strikes: &'a mut Vec<Strike>,
}

impl Plan<'_> {
    /// Adds a command at this time after the start of the fault.
    pub(super) fn at(&mut self, delay_us: u64, command: Command) {
        self.commands.push(TimedCommand { at_us: self.at_us + delay_us, command });
    }

    fn for_a_while(&mut self, fault: Command, end: Command) {
        self.at(0, fault);
        let ends_us = self.a_while();
        self.at(ends_us, end);
    }

    /// Draws a duration from 50 milliseconds to about 6 seconds, on a logarithmic scale.
    pub(super) fn a_while(&mut self) -> u64 {
        let shortest_us = 50_000 << self.rng.below(7);
        shortest_us + self.rng.below(shortest_us)
    }

    pub(super) fn peer(&mut self) -> u64 {
        1 + self.rng.below(self.peers)
    }

    /// Draws two different peers. In a cluster with one peer, returns that peer twice.
    fn pair(&mut self) -> (u64, u64) {
        let from = self.peer();
        let to = (from + self.rng.below(self.peers.max(2) - 1)) % self.peers + 1;
        (from, to)
    }

    fn links(&mut self) -> Links {
        let (from, to) = self.pair();
        self.rng.pick(&[
            Links::All,
            Links::One { from, to },
            Links::Between { a: from, b: to },
            Links::From { peer: from },
            Links::Into { peer: to },
            Links::Of { peer: from },
        ])
    }

    /// Draws an order of all peers.
    fn shuffled(&mut self) -> Vec<u64> {
        let mut rest: Vec<u64> = (1..=self.peers).collect();
        let mut order = Vec::with_capacity(rest.len());
        while !rest.is_empty() {
            let at = self.rng.position(rest.len());
            order.push(rest.swap_remove(at));
        }
        order
    }
}
