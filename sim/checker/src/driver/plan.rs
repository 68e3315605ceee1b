//! The faults of a run.
//!
//! A random run has 3 or 5 peers and 12 virtual seconds of faults. Rafts with ticks also meet
//! copied messages, wrong clocks, and crashes during a write.
//!
//! Seeds 0 to 59 miss two of the mistakes in `tests/labs`: the timer that every message resets, and
//! the vote of an older term. Directed scenarios show both.

use std::fmt;

use raft_model::scenario::nemesis::{FaultClass, Nemesis, NemesisSettings};
use raft_model::scenario::{
    Command, FilterAction, Links, MessageFilter, MessageKind, Op, Scenario, Settings, Span,
    TimedCommand, WorldRng, mix,
};
use serde::{Deserialize, Serialize};

use super::cluster::{Cluster, FAST_LATENCY};
use super::directed::Directed;
use super::error::ChildError;

/// Makes the random numbers differ from those of the cluster with the same seed.
const SALT: u64 = 0x0050_4545_5253;
const FAULTS_US: u64 = 12_000_000;
/// The time between the last command and the end of the faults, so that the command can take
/// effect.
const LAST_COMMAND_US: u64 = 1_500_000;
/// The fault classes that need no access to a peer's code. `Partitions` and `Crashes` often change
/// the leader, so they are listed twice and are drawn more often.
const CLASSES: [FaultClass; 16] = {
    use FaultClass::*;
    [
        Loss,
        Duplicates,
        Tails,
        SlowLinks,
        Replays,
        OneWayCuts,
        Clogs,
        Partitions,
        Partitions,
        Isolation,
        Crashes,
        Crashes,
        MassCrashes,
        SlowDisks,
        Drift,
        Jumps,
    ]
};

/// Everything that the simulator decides about a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Plan {
    /// The faults and the clients' commands.
    pub faults: Faults,
    /// True if peers are asked to take snapshots at random times.
    pub snapshots: bool,
}

/// The two kinds of runs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Faults {
    /// A [`Directed`] scenario, which reacts to the peers.
    Directed {
        /// The name of the scenario.
        name: String,
        /// The seed of delays, and of the child's timers.
        seed: u64,
    },
    /// Commands at fixed times. Each request gives a new command to every leader.
    Timed(Box<Scenario>),
}

impl Plan {
    /// The plan of a directed scenario.
    pub fn directed(name: &str, seed: u64) -> Self {
        Self { faults: Faults::Directed { name: name.into(), seed }, snapshots: false }
    }

    /// Draws the faults of a seed.
    pub fn random(seed: u64) -> Self {
        let mut rng = WorldRng::new(mix(seed, SALT));
        let latency = rng.pick(&[FAST_LATENCY, Span { min_us: 2_000, max_us: 60_000 }]);
        let mut scenario = empty_scenario(seed, rng.pick(&[3, 3, 5]), latency);
        // A child process is slow. So draw the faults for a run that is `density` times as long,
        // and then divide their times by `density`.
        let density = rng.pick(&[2, 2, 4, 8]);
        let shifts = density == 2;
        let settings = NemesisSettings {
            faults_us: Some(FAULTS_US * density),
            peers: Some(scenario.peers),
            requests_per_second: Some(1),
            latency: Some(latency),
            classes: CLASSES.into(),
            ..NemesisSettings::default()
        };
        if !shifts && rng.chance(600) {
            scenario.commands.push(TimedCommand { at_us: 0, command: slow_votes(&mut rng) });
        }
        for TimedCommand { at_us, command } in Nemesis::scenario(seed, &settings).commands {
            let command = match command {
                Command::HealAll => continue,
                Command::Partition { .. } | Command::Heal if shifts => continue,
                Command::Request { .. } => {
                    Command::request(Op::Put { key: "x".into(), value: String::new() })
                }
                fault => fault,
            };
            scenario.commands.push(TimedCommand { at_us: at_us / density, command });
        }
        if shifts {
            scenario.commands.extend(shifting_partitions(&mut rng, scenario.peers));
            scenario.commands.sort_by_key(|timed| timed.at_us);
        }
        Self { faults: Faults::Timed(Box::new(scenario)), snapshots: false }
    }

    /// The seed of delays, and of the child's timers.
    pub fn seed(&self) -> u64 {
        match &self.faults {
            Faults::Directed { seed, .. } => *seed,
            Faults::Timed(scenario) => scenario.seed,
        }
    }

    /// Returns the scenario that gives the cluster its seed, its number of peers and its settings.
    pub(super) fn scenario(&self) -> Result<Scenario, ChildError> {
        match &self.faults {
            Faults::Directed { name, seed } => {
                Ok(empty_scenario(*seed, Directed::named(name)?.peers, FAST_LATENCY))
            }
            Faults::Timed(scenario) => {
                let scenario = Scenario { spares: 0, ..Scenario::clone(scenario) };
                scenario.validate_limits().map_err(|error| ChildError::Plan(error.to_string()))?;
                Ok(scenario)
            }
        }
    }

    /// The number of members at the start, if the run changes them where the program can.
    pub(super) fn first_members(&self) -> Option<u64> {
        match &self.faults {
            Faults::Directed { name, .. } => Directed::named(name).ok()?.first_members(),
            // Seeds with the rest 1 have no transfers, and those with the rest 2 have some.
            Faults::Timed(it) => (matches!(it.seed % 8, 1 | 2) && it.peers > 2).then_some(it.peers),
        }
    }

    /// Starts the peers.
    pub(super) fn begin(&self, cluster: &mut Cluster<'_>) -> Result<(), ChildError> {
        cluster.compacts = match &self.faults {
            Faults::Directed { name, .. } => {
                self.snapshots || Directed::named(name)?.has_store_snapshots()
            }
            Faults::Timed(_) => self.snapshots,
        };
        cluster.begin(self.first_members())
    }

    /// Executes the faults. Returns false if a directed scenario has not reached its situation.
    pub(super) fn execute(&self, cluster: &mut Cluster<'_>) -> Result<bool, ChildError> {
        cluster.aims_crashes = true;
        match &self.faults {
            Faults::Directed { name, .. } => Directed::named(name)?.execute(cluster),
            Faults::Timed(scenario) => {
                cluster.draw_services()?;
                cluster.draw_client_faults();
                cluster.draw_orders(FAULTS_US);
                for TimedCommand { at_us, command } in &scenario.commands {
                    cluster.run_for(at_us.saturating_sub(cluster.now_us))?;
                    cluster.apply(command)?;
                }
                cluster.run_for(LAST_COMMAND_US).map(|()| true)
            }
        }
    }
}

/// Writes a name that can be used as a title and as a file name.
impl fmt::Display for Plan {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.faults {
            Faults::Directed { name, seed } => write!(f, "{name}-{seed}"),
            Faults::Timed(scenario) => write!(f, "seed-{}", scenario.seed),
        }
    }
}

pub(super) fn empty_scenario(seed: u64, peers: u64, latency: Span) -> Scenario {
    let settings = Settings { latency, ..Settings::default() };
    Scenario { peers, settings, ..Scenario::new(seed) }
}

/// Cuts off one minority after the other, each for about the time of an election. The logs then
/// diverge, and the leaders have no time to repair them.
fn shifting_partitions(rng: &mut WorldRng, peers: u64) -> Vec<TimedCommand> {
    let lasts = Span { min_us: 400_000, max_us: rng.pick(&[1_200_000, 2_400_000]) };
    let (mut commands, mut at_us, mut first) = (Vec::new(), rng.in_span(lasts), rng.below(peers));
    while at_us < FAULTS_US {
        first += 1 + rng.below(peers - 1);
        let minority = (first..first + peers / 2).map(|at| at % peers + 1).collect();
        commands
            .push(TimedCommand { at_us, command: Command::Partition { groups: vec![minority] } });
        at_us += rng.in_span(lasts);
    }
    commands
}

/// Delays votes, so that several candidates campaign in one term and answers arrive after their
/// election.
fn slow_votes(rng: &mut WorldRng) -> Command {
    let what = FilterAction::Delay { delay_us: rng.pick(&[60_000, 150_000, 300_000, 500_000]) };
    let (kinds, for_us) = (vec![MessageKind::Votes], Some(FAULTS_US / rng.pick(&[1, 3])));
    Command::Rule { rule: MessageFilter { on: Links::All, kinds, what, for_us, count: None } }
}
