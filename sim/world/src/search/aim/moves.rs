//! The moves of an aimed run, and how often a style makes each.

use raft_model::scenario::nemesis::FaultClass;
use raft_model::scenario::{ClockFault, Command, DiskFault, LinkFault, WorldRng};
use strum::VariantArray;

use super::plan::Plan;
use super::situation::Cluster;
use crate::world::World;

/// One step of an aimed run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, VariantArray)]
pub(super) enum Move {
    /// Cuts off the leader, alone or with a minority.
    CutOffLeader,
    /// Cuts off a minority without the leader.
    CutOffFollowers,
    /// Ends the partition.
    Reconnect,
    /// Starts a campaign on a peer that the leader cannot reach, or on any peer if there is no
    /// leader.
    Replace,
    /// Lets any peer campaign.
    Challenge,
    /// Holds the messages on a link of a peer that leads or campaigns.
    Hold,
    /// Delivers held messages whose receiver leads or campaigns in a later term.
    DeliverLate,
    /// Delivers the held messages of one link.
    Deliver,
    /// Starts or stops duplicating the messages of a peer.
    Duplicate,
    /// Crashes a peer, now or during its next write.
    Crash,
    /// Starts the peers that are down.
    Restart,
    /// Makes the disk of a peer slow, or restores its speed.
    SlowDisk,
    /// Asks the leader to change the members.
    Members,
    /// Asks the leader to transfer the leadership.
    Transfer,
    /// Sends writes to a peer that believes that it leads.
    Write,
    /// Sends a read to a peer that believes that it leads.
    Read,
    /// Holds all messages to the leader. The leader's own messages still arrive, so the answers
    /// accumulate.
    Deafen,
    /// Delivers the held messages to a deposed leader.
    Wake,
    /// Sends a read to a deposed leader that lacks entries which a later leader has committed.
    ReadDeposed,
    /// Crashes and restarts all peers that the leader cannot reach.
    Reboot,
    /// Holds the answers to a leader that reaches only a minority.
    HoldStranded,
    /// Sends writes to a leader that reaches only a minority. Some peers store the entries, which
    /// are replaced later.
    WriteStranded,
    /// Asks the leader to transfer the leadership, and holds its messages to the successor.
    HoldTransfer,
    /// Delivers the held messages of an older term on one link. First cuts off the leader, unless
    /// it is their sender or receiver.
    DeliverBehindLeader,
    /// Makes the disk of a follower slow, and writes until its state machine is behind.
    SlowFollower,
    /// Asks the leader to add or remove two voters while the state machine of a follower is behind.
    ChangeTwoVoters,
    /// Cuts off a peer that counts other voters than the leader, with a majority of its voters,
    /// and sends writes to the leader.
    CutOffOutdated,
    /// Lets such a peer campaign once the leader has committed more without it.
    ChallengeOutdated,
    /// Slows down the clock of the leader, or restores the speed of a clock.
    SlowClock,
    /// Sends many writes to a leader that has few entries left to apply, so that it falls behind.
    Flood,
    /// Writes while the leader's messages to a follower are held, and delivers these messages once
    /// the leader has committed without that follower.
    Overtake,
}

/// The topic of a style's moves.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Focus {
    /// Elections and logs.
    Leaders,
    /// Reads from a leader that does not know yet that it is deposed.
    Reads,
    /// Reads from a deposed leader that still trusts its lease.
    Leases,
    /// Transfers of the leadership that arrive late. A transfer overrides leases.
    Transfers,
    /// Peers whose members are outdated.
    Members,
    /// Snapshots that a busy leader makes.
    Snapshots,
}

impl Move {
    const ALL: [Self; Self::VARIANTS.len()] = *Self::VARIANTS.as_array().unwrap();

    /// The fault class that allows this move; none for a client request.
    pub(super) fn class(self) -> Option<FaultClass> {
        Some(match self {
            Self::CutOffLeader
            | Self::CutOffFollowers
            | Self::Reconnect
            | Self::DeliverBehindLeader
            | Self::CutOffOutdated => FaultClass::Partitions,
            Self::Replace | Self::Challenge | Self::ChallengeOutdated => FaultClass::Campaigns,
            Self::Hold
            | Self::DeliverLate
            | Self::Deliver
            | Self::Deafen
            | Self::Wake
            | Self::HoldStranded
            | Self::HoldTransfer
            | Self::Overtake => FaultClass::Clogs,
            Self::Duplicate => FaultClass::Duplicates,
            Self::Crash | Self::Restart | Self::Reboot => FaultClass::Crashes,
            Self::SlowDisk | Self::SlowFollower => FaultClass::SlowDisks,
            Self::Members | Self::ChangeTwoVoters => FaultClass::Members,
            Self::Transfer => FaultClass::Transfers,
            Self::SlowClock => FaultClass::Drift,
            Self::Write | Self::Read | Self::ReadDeposed | Self::WriteStranded | Self::Flood => {
                return None;
            }
        })
    }

    /// The class of the fault that the move's `commands` begin; none if they end a fault.
    pub(super) fn begun_fault(self, commands: &[Command]) -> Option<FaultClass> {
        match (self, commands) {
            (
                Self::Reconnect
                | Self::DeliverLate
                | Self::Deliver
                | Self::Wake
                | Self::Restart
                | Self::Overtake,
                _,
            )
            | (_, [Command::Link { fault: LinkFault::Duplicate { permille: 0 }, .. }])
            | (_, [Command::Disk { fault: DiskFault::Mend, .. }])
            | (_, [Command::Clock { fault: ClockFault::Rate { permille: 1_000 }, .. }])
            | (Self::DeliverBehindLeader, [Command::Link { .. }])
            | (Self::SlowFollower, [Command::Request { .. }, ..]) => None,
            (_, [Command::CrashAt { .. }]) => Some(FaultClass::CrashPoints),
            _ => self.class(),
        }
    }

    /// The relative frequency with which the move is drawn. Moves that seldom fit have high
    /// weights.
    fn weight(self, focus: Focus) -> u64 {
        use Move::*;
        match focus {
            Focus::Leaders => match self {
                DeliverLate | HoldStranded => 32,
                WriteStranded => 16,
                Replace | Restart => 8,
                CutOffLeader | Reconnect | Hold | Write | Read => 4,
                CutOffFollowers | Challenge | Crash | Members => 2,
                Deliver | Duplicate | SlowDisk | SlowClock | Transfer => 1,
                _ => 0,
            },
            Focus::Reads => match self {
                ReadDeposed => 32,
                Read => 24,
                Replace => 16,
                Hold | Deafen => 4,
                Wake | Deliver => 2,
                Challenge | Write | Transfer => 1,
                _ => 0,
            },
            Focus::Leases => match self {
                ReadDeposed | Reboot => 32,
                Replace => 16,
                Read | CutOffLeader | CutOffFollowers | SlowClock => 4,
                Reconnect | Write | Transfer => 1,
                _ => 0,
            },
            Focus::Transfers => match self {
                ReadDeposed => 32,
                DeliverBehindLeader | HoldTransfer | Overtake => 8,
                Transfer => 4,
                Reconnect | Write | Replace => 1,
                _ => 0,
            },
            Focus::Members => match self {
                ChallengeOutdated | CutOffOutdated => 32,
                ChangeTwoVoters | SlowFollower => 16,
                Reconnect => 1,
                _ => 0,
            },
            Focus::Snapshots => match self {
                Flood => 64,
                Members => 4,
                CutOffFollowers | Restart => 2,
                Reconnect | Crash | Duplicate | Challenge => 1,
                _ => 0,
            },
        }
    }

    /// Returns true if every run has this move: the focus needs the move, or the move ends a fault
    /// that another move began.
    fn is_essential(self, focus: Focus) -> bool {
        use Move::*;
        let is_own = match focus {
            Focus::Leaders => {
                matches!(self, CutOffLeader | DeliverLate | Deliver | HoldStranded | WriteStranded)
            }
            Focus::Reads => matches!(self, Hold | Challenge | Deafen | Wake | Read | ReadDeposed),
            Focus::Leases => matches!(self, CutOffLeader | CutOffFollowers | ReadDeposed),
            Focus::Transfers | Focus::Members => true,
            Focus::Snapshots => matches!(self, Flood | CutOffFollowers | Members),
        };
        is_own || matches!(self, Reconnect | Replace | Restart)
    }

    /// The commands of the move; none if the move does not fit the cluster now. `classes` are the
    /// allowed faults.
    pub(super) fn commands(
        self,
        world: &World,
        cluster: &Cluster,
        classes: &[FaultClass],
        rng: &mut WorldRng,
    ) -> Vec<Command> {
        let mut plan = Plan::new(world, cluster, rng);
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
            Self::Write => plan.ask_any_leader(true),
            Self::Read => plan.ask_any_leader(false),
            Self::Deafen => plan.deafen(),
            Self::Wake => plan.wake(),
            Self::ReadDeposed => plan.read_deposed(),
            Self::Reboot => plan.reboot(),
            Self::HoldStranded => plan.hold_stranded(),
            Self::WriteStranded => plan.write_stranded(),
            Self::HoldTransfer => plan.hold_transfer(),
            Self::DeliverBehindLeader => plan.deliver_behind_leader(),
            Self::SlowFollower => plan.slow_follower(),
            Self::ChangeTwoVoters => plan.change_two_voters(),
            Self::CutOffOutdated => plan.cut_off_outdated(),
            Self::SlowClock => plan.slow_clock(),
            Self::Flood => plan.flood(),
            Self::Overtake => plan.overtake(),
            Self::ChallengeOutdated => plan.challenge_outdated(),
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
    pub(super) fn draw(
        rng: &mut WorldRng,
        focus: Focus,
        is_allowed: &dyn Fn(Move) -> bool,
    ) -> Self {
        Self(Move::ALL.map(|made| {
            let factor =
                rng.pick(if made.is_essential(focus) { &[1, 1, 2, 4] } else { &[0, 0, 1, 3] });
            if is_allowed(made) { factor * made.weight(focus) } else { 0 }
        }))
    }

    /// Draws a move; none if the mix has no moves.
    pub(super) fn next(&self, rng: &mut WorldRng) -> Option<Move> {
        rng.weighted(self.0.len(), &|position| self.0[position]).map(|position| Move::ALL[position])
    }
}
