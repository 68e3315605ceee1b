//! The settings in which a second run can differ.

use std::fmt;
use std::str::FromStr;

use raft_model::scenario::{Command, Reads, Scenario, Span};

use crate::bugs::ZOO;
use crate::world::World;

/// A latency that is high enough to disturb elections.
const SLOW: Span = Span { min_us: 80_000, max_us: 160_000 };
/// A loss rate with a visible effect.
const LOSS_PERMILLE: u32 = 100;

/// The setting in which the second run differs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SettingChange {
    /// See [`Settings::pre_vote`](raft_model::scenario::Settings::pre_vote).
    PreVote(bool),
    /// See [`Settings::check_quorum`](raft_model::scenario::Settings::check_quorum).
    CheckQuorum(bool),
    /// See [`Settings::reads`](raft_model::scenario::Settings::reads).
    Reads(Reads),
    /// See [`Settings::follower_reads`](raft_model::scenario::Settings::follower_reads).
    FollowerReads(bool),
    /// See [`Settings::fifo`](raft_model::scenario::Settings::fifo).
    Fifo(bool),
    /// See [`Settings::sessions`](raft_model::scenario::Settings::sessions).
    Sessions(bool),
    /// See [`Settings::broadcast_commit`](raft_model::scenario::Settings::broadcast_commit).
    BroadcastCommit(bool),
    /// Lost messages, in permille.
    Loss(u32),
    /// See [`Settings::latency`](raft_model::scenario::Settings::latency).
    Latency(Span),
    /// The shortest election timeout, in microseconds. It is rounded up to whole ticks.
    ElectionTimeout(u64),
    /// A bug of the zoo. None is the correct implementation.
    Bug(Option<u32>),
}

impl SettingChange {
    /// Returns the changes that are offered for `scenario` and keep it valid. The list may remove
    /// the scenario's bug, but never adds a bug.
    pub fn all(scenario: &Scenario) -> Vec<Self> {
        let now = &scenario.at_end().settings;
        let mut all = vec![Self::PreVote(!now.pre_vote), Self::CheckQuorum(!now.check_quorum)];
        all.extend(Reads::ALL.into_iter().filter(|way| *way != now.reads).map(Self::Reads));
        all.push(Self::FollowerReads(!now.follower_reads));
        all.push(Self::Fifo(!now.fifo));
        all.push(Self::Sessions(!now.sessions));
        all.push(Self::BroadcastCommit(!now.broadcast_commit));
        all.push(Self::Loss(if now.loss_permille == 0 { LOSS_PERMILLE } else { 0 }));
        let usual = Scenario::new(0).settings.latency;
        all.push(Self::Latency(if now.latency == SLOW { usual } else { SLOW }));
        let ticks = u64::from(now.election_tick);
        // After a change of the timeout, the run without that change is the most telling one.
        let first = u64::from(scenario.settings.election_tick);
        let timeouts = [ticks / 2, ticks * 3, ticks * 10];
        let first = (first != ticks && !timeouts.contains(&first)).then_some(first);
        let timeouts = first.into_iter().chain(timeouts);
        all.extend(timeouts.map(|ticks| Self::ElectionTimeout(ticks * now.tick_us)));
        if scenario.bug.is_some() {
            all.push(Self::Bug(None));
        }
        all.retain(|change| World::validate_scenario(&change.apply_to(scenario)).is_ok());
        all
    }

    /// Returns the changes of `all`, followed by one change for each implemented bug that the
    /// scenario does not have.
    pub fn choices(scenario: &Scenario) -> Vec<Self> {
        let made = ZOO.iter().filter(|bug| bug.is_made());
        let others = made.filter(|bug| scenario.bug != Some(bug.id));
        let bugs = others.map(|bug| Self::Bug(Some(bug.id)));
        Self::all(scenario).into_iter().chain(bugs).collect()
    }

    /// A command as the second run gets it. That run keeps this setting from start to end.
    pub(super) fn command_for_second_run(self, command: &Command) -> Command {
        let Command::Configure(new) = command else { return command.clone() };
        let mut new = **new;
        match self {
            Self::PreVote(_) => new.pre_vote = None,
            Self::CheckQuorum(_) => new.check_quorum = None,
            Self::Reads(_) => new.reads = None,
            Self::FollowerReads(_) => new.follower_reads = None,
            Self::Latency(_) => new.latency = None,
            Self::ElectionTimeout(_) => new.election_tick = None,
            Self::Fifo(_)
            | Self::Sessions(_)
            | Self::BroadcastCommit(_)
            | Self::Loss(_)
            | Self::Bug(_) => {}
        }
        Command::Configure(Box::new(new))
    }

    /// The scenario of the second run.
    pub fn apply_to(self, scenario: &Scenario) -> Scenario {
        let mut changed = scenario.clone();
        for timed in &mut changed.commands {
            timed.command = self.command_for_second_run(&timed.command);
        }
        let settings = &mut changed.settings;
        match self {
            Self::PreVote(on) => settings.pre_vote = on,
            Self::CheckQuorum(on) => settings.check_quorum = on,
            Self::Reads(way) => {
                settings.reads = way;
                // Leases need check quorum.
                settings.check_quorum |= way == Reads::Lease;
            }
            Self::FollowerReads(on) => settings.follower_reads = on,
            Self::Fifo(on) => settings.fifo = on,
            Self::Sessions(on) => settings.sessions = on,
            Self::BroadcastCommit(on) => settings.broadcast_commit = on,
            Self::Loss(permille) => settings.loss_permille = permille,
            Self::Latency(span) => settings.latency = span,
            Self::ElectionTimeout(us) => {
                let ticks = us.div_ceil(settings.tick_us.max(1));
                settings.election_tick = u32::try_from(ticks).unwrap_or(u32::MAX);
            }
            Self::Bug(bug) => changed.bug = bug,
        }
        changed
    }

    /// Reads a change as it is displayed, such as `pre_vote=true`. Links store this form.
    pub fn parse(text: &str) -> Option<Self> {
        fn parsed<T: FromStr>(text: &str) -> Option<T> {
            text.parse().ok()
        }
        let (name, value) = text.split_once('=')?;
        match name {
            "pre_vote" => parsed(value).map(Self::PreVote),
            "check_quorum" => parsed(value).map(Self::CheckQuorum),
            "follower_reads" => parsed(value).map(Self::FollowerReads),
            "fifo" => parsed(value).map(Self::Fifo),
            "sessions" => parsed(value).map(Self::Sessions),
            "broadcast_commit" => parsed(value).map(Self::BroadcastCommit),
            "reads" => Reads::ALL.map(Self::Reads).into_iter().find(|way| way.to_string() == text),
            "loss_permille" => parsed(value).map(Self::Loss),
            "latency_us" => {
                let (min, max) = value.split_once("..")?;
                Some(Self::Latency(Span { min_us: parsed(min)?, max_us: parsed(max)? }))
            }
            "election_timeout_us" => parsed(value).map(Self::ElectionTimeout),
            "bug" if value == "none" => Some(Self::Bug(None)),
            "bug" => parsed(value).map(|id| Self::Bug(Some(id))),
            _ => None,
        }
    }
}

impl fmt::Display for SettingChange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::PreVote(on) => write!(f, "pre_vote={on}"),
            Self::CheckQuorum(on) => write!(f, "check_quorum={on}"),
            Self::FollowerReads(on) => write!(f, "follower_reads={on}"),
            Self::Fifo(on) => write!(f, "fifo={on}"),
            Self::Sessions(on) => write!(f, "sessions={on}"),
            Self::BroadcastCommit(on) => write!(f, "broadcast_commit={on}"),
            Self::Reads(Reads::Index) => f.write_str("reads=index"),
            Self::Reads(Reads::Lease) => f.write_str("reads=lease"),
            Self::Reads(Reads::Log) => f.write_str("reads=log"),
            Self::Loss(permille) => write!(f, "loss_permille={permille}"),
            Self::Latency(Span { min_us, max_us }) => write!(f, "latency_us={min_us}..{max_us}"),
            Self::ElectionTimeout(us) => write!(f, "election_timeout_us={us}"),
            Self::Bug(Some(id)) => write!(f, "bug={id}"),
            Self::Bug(None) => f.write_str("bug=none"),
        }
    }
}
