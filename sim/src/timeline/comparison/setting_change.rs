//! The settings in which a second run can differ.

use crate::bugs::ZOO;
use crate::scenario::{Reads, Scenario, Span};

/// A latency that is high enough to disturb elections.
const SLOW: Span = Span { min_us: 80_000, max_us: 160_000 };
/// A loss rate with a visible effect.
const LOSS_PERMILLE: u32 = 100;

/// The setting in which the second run differs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SettingChange {
    /// See [`Settings::pre_vote`](crate::Settings::pre_vote).
    PreVote(bool),
    /// See [`Settings::check_quorum`](crate::Settings::check_quorum).
    CheckQuorum(bool),
    /// See [`Settings::reads`](crate::Settings::reads).
    Reads(Reads),
    /// See [`Settings::follower_reads`](crate::Settings::follower_reads).
    FollowerReads(bool),
    /// See [`Settings::fifo`](crate::Settings::fifo).
    Fifo(bool),
    /// See [`Settings::sessions`](crate::Settings::sessions).
    Sessions(bool),
    /// See [`Settings::broadcast_commit`](crate::Settings::broadcast_commit).
    BroadcastCommit(bool),
    /// Lost messages, in permille.
    Loss(u32),
    /// See [`Settings::latency`](crate::Settings::latency).
    Latency(Span),
    /// A bug of the zoo. None is the correct implementation.
    Bug(Option<u32>),
}

impl SettingChange {
    /// Returns the changes that are offered for `scenario` and keep it valid. The list may remove
    /// the scenario's bug, but never adds a bug.
    pub fn all(scenario: &Scenario) -> Vec<Self> {
        let now = &scenario.settings;
        let mut all = vec![Self::PreVote(!now.pre_vote), Self::CheckQuorum(!now.check_quorum)];
        all.extend(Reads::ALL.into_iter().filter(|way| *way != now.reads).map(Self::Reads));
        all.push(Self::FollowerReads(!now.follower_reads));
        all.push(Self::Fifo(!now.fifo));
        all.push(Self::Sessions(!now.sessions));
        all.push(Self::BroadcastCommit(!now.broadcast_commit));
        all.push(Self::Loss(if now.loss_permille == 0 { LOSS_PERMILLE } else { 0 }));
        let usual = Scenario::new(0).settings.latency;
        all.push(Self::Latency(if now.latency == SLOW { usual } else { SLOW }));
        if scenario.bug.is_some() {
            all.push(Self::Bug(None));
        }
        all.retain(|change| change.apply_to(scenario).validate().is_ok());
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

    /// The scenario of the second run.
    pub fn apply_to(self, scenario: &Scenario) -> Scenario {
        let mut changed = scenario.clone();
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
            Self::Bug(bug) => changed.bug = bug,
        }
        changed
    }
}
