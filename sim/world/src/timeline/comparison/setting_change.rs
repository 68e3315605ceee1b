//! The settings in which a second run can differ.

use std::fmt;

use raft_model::scenario::{Command, NewSettings, Reads, Scenario, ScenarioError, Settings, Span};

use crate::world::World;

/// A latency that is high enough to disturb elections.
const SLOW: Span = Span { min_us: 80_000, max_us: 160_000 };
/// A loss rate with a visible effect.
const LOSS_PERMILLE: u32 = 100;

/// The value of a setting, as a link stores it.
trait Text: Sized {
    fn read(text: &str) -> Option<Self>;
    fn text(&self) -> String;
}

macro_rules! plain_text {
    ($($type:ty),+) => {$(
        impl Text for $type {
            fn read(text: &str) -> Option<Self> {
                text.parse().ok()
            }

            fn text(&self) -> String {
                self.to_string()
            }
        }
    )+};
}
plain_text!(bool, u32, u64);

impl Text for Span {
    fn read(text: &str) -> Option<Self> {
        let (min, max) = text.split_once("..")?;
        Some(Self { min_us: min.parse().ok()?, max_us: max.parse().ok()? })
    }

    fn text(&self) -> String {
        format!("{}..{}", self.min_us, self.max_us)
    }
}

impl Text for Reads {
    fn read(text: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|way| way.text() == text)
    }

    fn text(&self) -> String {
        format!("{self:?}").to_lowercase()
    }
}

/// Makes the enum from rows `Variant(type) field "name in a link"`.
macro_rules! setting_changes {
    ($($variant:ident($type:ty) $field:ident $name:literal)+) => {
        /// The setting in which the second run differs.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum SettingChange {
            $(#[doc = concat!("See [`Settings::", stringify!($field), "`].")] $variant($type),)+
            /// The shortest election timeout, in microseconds. It is rounded up to whole ticks.
            ElectionTimeout(u64),
            /// A bug of the zoo. None is the correct implementation.
            Bug(Option<u32>),
        }

        impl SettingChange {
            /// The name of its field in a scenario.
            pub fn setting(self) -> &'static str {
                match self {
                    $(Self::$variant(_) => stringify!($field),)+
                    Self::ElectionTimeout(_) => "election_tick",
                    Self::Bug(_) => "bug",
                }
            }

            /// The change that gives the field `name` the value that it has in `settings`.
            pub fn of_setting(name: &str, settings: &Settings) -> Option<Self> {
                Some(match name {
                    $(stringify!($field) => Self::$variant(settings.$field),)+
                    "election_tick" => Self::ElectionTimeout(u64::from(settings.election_tick) * settings.tick_us),
                    _ => return None,
                })
            }

            fn set(self, scenario: &mut Scenario) {
                let settings = &mut scenario.settings;
                match self {
                    $(Self::$variant(value) => settings.$field = value,)+
                    Self::ElectionTimeout(us) => {
                        let ticks = us.div_ceil(settings.tick_us.max(1));
                        settings.election_tick = u32::try_from(ticks).unwrap_or(u32::MAX);
                    }
                    Self::Bug(bug) => scenario.bug = bug,
                }
            }

            /// Reads a change as it is displayed, such as `pre_vote=true`. Links store this form.
            pub fn parse(text: &str) -> Option<Self> {
                match text.split_once('=')? {
                    $(($name, value) => Text::read(value).map(Self::$variant),)+
                    ("election_timeout_us", value) => Text::read(value).map(Self::ElectionTimeout),
                    ("bug", "none") => Some(Self::Bug(None)),
                    ("bug", value) => Text::read(value).map(|id| Self::Bug(Some(id))),
                    _ => None,
                }
            }
        }

        impl fmt::Display for SettingChange {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                match self {
                    $(Self::$variant(value) => write!(f, "{}={}", $name, value.text()),)+
                    Self::ElectionTimeout(us) => write!(f, "election_timeout_us={us}"),
                    Self::Bug(Some(id)) => write!(f, "bug={id}"),
                    Self::Bug(None) => f.write_str("bug=none"),
                }
            }
        }
    };
}

setting_changes! {
    PreVote(bool) pre_vote "pre_vote"
    CheckQuorum(bool) check_quorum "check_quorum"
    Reads(Reads) reads "reads"
    FollowerReads(bool) follower_reads "follower_reads"
    Fifo(bool) fifo "fifo"
    Sessions(bool) sessions "sessions"
    BroadcastCommit(bool) broadcast_commit "broadcast_commit"
    Loss(u32) loss_permille "loss_permille"
    Latency(Span) latency "latency_us"
    FarStores(u64) far_stores "far_stores"
    FarLatency(Span) far_latency "far_latency_us"
    Sync(Span) sync "sync_us"
    Tick(u64) tick_us "tick_us"
    Heartbeat(u32) heartbeat_tick "heartbeat_tick"
    WriteEvery(u64) write_every_us "write_every_us"
    ClientTimeout(u64) client_timeout_us "client_timeout_us"
    ClientDeadline(u64) client_deadline_us "client_deadline_us"
    AppendBytes(u64) append_bytes_max "append_bytes_max"
    AppendsInFlight(u32) appends_in_flight_max "appends_in_flight_max"
    ApplyBytes(u64) apply_bytes_max "apply_bytes_max"
    WriteBack(u64) write_back_us "write_back_us"
    LogGcTicks(u64) log_gc_ticks "log_gc_ticks"
    LogGcEntries(u64) log_gc_entries "log_gc_entries"
    FirstIndex(u64) first_index "first_index"
}

impl SettingChange {
    /// Returns some telling changes for `scenario` and keep it valid. The list may remove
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
        all.retain(|change| change.validate(scenario).is_ok());
        all
    }

    /// Checks that the second run can take every setting that `scenario` has at any time.
    ///
    /// # Errors
    /// The first settings that are not valid with this change.
    pub fn validate(self, scenario: &Scenario) -> Result<(), ScenarioError> {
        let changed = self.apply_to(scenario);
        World::validate_scenario(&changed)?;
        let (mut first, mut second) = (scenario.settings, changed.settings);
        for (own, other) in scenario.commands.iter().zip(&changed.commands) {
            if let (Command::Configure(own), Command::Configure(other)) =
                (&own.command, &other.command)
            {
                // A `configure` with an invalid result does nothing.
                (first, second) = match own.applied_to(first) {
                    Ok(first) => (first, other.applied_to(second)?),
                    Err(_) => (first, other.applied_to(second).unwrap_or(second)),
                };
            }
        }
        Ok(())
    }

    /// A command as the second run gets it. That run keeps this setting from start to end.
    pub(super) fn command_for_second_run(self, command: &Command) -> Command {
        match (command, self) {
            (Command::Configure(new), _) => {
                let own = new.parts().into_iter().find(|(name, _)| *name == self.setting());
                Command::Configure(Box::new(
                    new.without(&own.map_or(NewSettings::default(), |it| it.1)),
                ))
            }
            (Command::WriteEvery { keys, .. }, Self::WriteEvery(every_us)) => {
                Command::WriteEvery { every_us, keys: keys.clone() }
            }
            (Command::SetLoss { .. }, Self::Loss(permille)) => Command::SetLoss { permille },
            _ => command.clone(),
        }
    }

    /// The command that brings this setting back after `command` has ended it. A judged run does
    /// without it, because its recovery is checked on a healed network.
    pub(super) fn renewal_after(self, command: &Command) -> Option<Command> {
        match (command, self) {
            (Command::HealAll, Self::Loss(permille @ 1..)) => Some(Command::SetLoss { permille }),
            _ => None,
        }
    }

    /// The scenario of the second run.
    pub fn apply_to(self, scenario: &Scenario) -> Scenario {
        let mut changed = scenario.clone();
        for timed in &mut changed.commands {
            timed.command = self.command_for_second_run(&timed.command);
        }
        self.set(&mut changed);
        // Leases need check quorum.
        changed.settings.check_quorum |= self == Self::Reads(Reads::Lease);
        changed
    }
}
