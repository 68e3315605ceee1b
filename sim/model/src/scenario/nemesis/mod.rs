//! Draws a scenario full of faults from a seed.
//!
//! This is swarm testing (Groce et al. 2012): many runs with a few fault classes each find more
//! bugs than runs with all classes. So each class is on in about half of the runs, at its own rate.
//! The tuning constants are random, too. The result is a [`Scenario`] with timed commands, which
//! can be read, shortened and shared.

mod fault_classes;
mod operations;
mod uncommon;

use serde::{Deserialize, Serialize};

use self::fault_classes::Plan;
use crate::scenario::command::{CLIENTS_MAX, Command};
use crate::scenario::new_settings::NewSettings;
use crate::scenario::rng::{WorldRng, mix};
use crate::scenario::{
    COMMANDS_MAX, HOUR_US, Op, PEERS_MAX, Reads, Scenario, Settings, Span, TimedCommand,
};
use crate::sorting;

pub use self::fault_classes::{FaultClass, LATE_MAX_US, Strike};

/// Makes the random numbers differ from those of a world with the same seed.
const SALT: u64 = 0x004E_454D_4553_4953;
/// Makes the random numbers of operations differ from those of the other classes.
const OPERATIONS_SALT: u64 = 0x4F50_4552_4154_4F52;
/// Share of the runs with [operations](FaultClass::is_operation), in thousandths. It is small,
/// because further machines slow a run down.
const OPERATIONS_PERMILLE: u32 = 125;
/// Default number of ticks with faults.
pub(crate) const FAULTS_TICKS: u64 = 2_000;
/// Maximum number of requests in a run. The other commands are faults.
const REQUESTS_MAX: usize = 6_000;

/// Settings of the fault generator.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct NemesisSettings {
    /// The duration of the fault phase, at most an hour; none for 2,000 ticks.
    pub faults_us: Option<u64>,
    /// The time without commands after the final heal, in election time-outs. The cluster must
    /// recover within this time.
    pub calm_timeouts: u32,
    /// Number of peers. None means a random number.
    pub peers: Option<u64>,
    /// Requests per second of all clients together. None means a random rate.
    pub requests_per_second: Option<u32>,
    /// Number of clients that share these requests. None means a random number.
    pub clients: Option<u64>,
    /// Time between two ticks. None means a random time.
    pub tick_us: Option<u64>,
    /// Range of the travel times of messages. None means a random range.
    pub latency: Option<Span>,
    /// Range of the sync times of disks. None means a random range.
    pub sync: Option<Span>,
    /// The classes of faults that may be on. Each is on in about half of the runs.
    pub classes: Vec<FaultClass>,
}

impl Default for NemesisSettings {
    /// All faults that Raft promises to survive.
    fn default() -> Self {
        Self {
            faults_us: None,
            calm_timeouts: 2,
            peers: None,
            requests_per_second: None,
            clients: None,
            tick_us: None,
            latency: None,
            sync: None,
            classes: FaultClass::ALL.into_iter().filter(|class| class.is_survivable()).collect(),
        }
    }
}

/// A scenario full of faults.
#[derive(Clone, Debug, PartialEq)]
pub struct Nemesis {
    /// The settings and commands of the run, faults included.
    pub scenario: Scenario,
    /// The classes of faults that are on, with the number of times each is used.
    pub classes: Vec<(FaultClass, u32)>,
    /// Time of the final heal.
    pub healed_us: u64,
    /// Time by which the cluster must have recovered.
    pub well_us: u64,
    /// Time by which all delayed messages have arrived, and every client has had the time to find
    /// the leader.
    pub quiet_us: u64,
}

impl Nemesis {
    /// Draws the scenario of a seed.
    pub fn new(seed: u64, settings: &NemesisSettings) -> Self {
        Self::with_strikes(seed, settings).0
    }

    /// As [`new`](Self::new), and lists the faults.
    pub fn with_strikes(seed: u64, settings: &NemesisSettings) -> (Self, Vec<Strike>) {
        let (mut rng, mut scenario, faults_us) = without_commands(seed, settings);

        // Only membership changes use spare stores.
        let spares = rng.below(3);
        let moving = settings.classes.contains(&FaultClass::Members);
        scenario.spares = if moving { spares.min(PEERS_MAX - scenario.peers) } else { 0 };

        let mut commands = requests(&mut rng, settings, faults_us);
        let mut classes: Vec<(FaultClass, u32)> = Vec::new();
        let (mut faults, mut strikes) = (Vec::new(), Vec::new());
        let mut plan = Plan {
            rng: &mut rng,
            scenario: &scenario,
            peers: scenario.stores(),
            fixed: NewSettings {
                latency: settings.latency,
                sync: settings.sync,
                ..NewSettings::default()
            },
            at_us: 0,
            commands: &mut faults,
            strikes: &mut strikes,
        };
        for &class in settings.classes.iter().filter(|class| !class.is_operation()) {
            // Draw this even if it is not used, so that later random numbers stay the same.
            let period_us = 800_000 << plan.rng.below(6);
            if plan.rng.chance(500) {
                classes.push((class, class.plan(&mut plan, period_us, faults_us)));
            }
        }
        let bends_time = classes.iter().any(|(class, _)| class.bends_time());
        // Wrong clocks break leases even in a correct cluster.
        plan.fixed.reads = bends_time.then_some(scenario.settings.reads);
        let mut operations_rng = WorldRng::new(mix(seed, OPERATIONS_SALT));
        if operations_rng.chance(OPERATIONS_PERMILLE) {
            let mut plan = Plan { rng: &mut operations_rng, ..plan };
            for &class in settings.classes.iter().filter(|class| class.is_operation()) {
                let period_us = 800_000 << plan.rng.below(3);
                classes.push((class, class.plan(&mut plan, period_us, faults_us)));
            }
        }
        if rng.chance(300) && !bends_time {
            scenario.settings.reads = Reads::Lease;
            scenario.settings.check_quorum = true;
        }
        // A small limit makes the state machine slow, so that it falls behind the commit index.
        scenario.settings.apply_bytes_max = rng.pick(&[1, 300, 1 << 20, 1 << 20]);
        if settings.requests_per_second.is_none() {
            uncommon::add(seed, scenario.peers, faults_us, &mut scenario.settings, &mut commands);
        }
        sorting::sort_by_key(&mut faults, |timed| timed.at_us);
        faults.truncate(COMMANDS_MAX - REQUESTS_MAX - 1);
        commands.extend(faults);
        commands.retain(|timed| timed.at_us < faults_us);
        sorting::sort_by_key(&mut commands, |timed| timed.at_us);
        commands.push(TimedCommand { at_us: faults_us, command: Command::HealAll });
        scenario.commands = commands;
        let end = scenario.at_end();
        let calm_us = election_us(&end.settings) * u64::from(settings.calm_timeouts);
        let late_us = LATE_MAX_US + (end.stores() + 1) * end.settings.client_timeout_us;
        let (well_us, quiet_us) = (faults_us + calm_us, faults_us + calm_us.max(late_us));
        (Self { scenario, classes, healed_us: faults_us, well_us, quiet_us }, strikes)
    }

    /// Draws the scenario of a seed, and discards the other fields of the `Nemesis`.
    pub fn scenario(seed: u64, settings: &NemesisSettings) -> Scenario {
        Self::new(seed, settings).scenario
    }
}

/// Makes the first random choices for a seed. Returns the generator, a scenario that has peers and
/// settings but no commands, and the duration of the fault phase.
pub fn without_commands(seed: u64, settings: &NemesisSettings) -> (WorldRng, Scenario, u64) {
    let mut rng = WorldRng::new(mix(seed, SALT));
    let mut scenario = Scenario::new(seed);
    let drawn_peers = rng.pick(&[3, 3, 5, 5, 5, 5, 5, 7]);
    scenario.peers = settings.peers.unwrap_or(drawn_peers).clamp(1, PEERS_MAX);
    scenario.settings = tuning(&mut rng, settings);
    let faults_us = settings.faults_us.unwrap_or(FAULTS_TICKS * scenario.settings.tick_us);
    (rng, scenario, faults_us.min(HOUR_US))
}

/// The shortest election time-out.
fn election_us(settings: &Settings) -> u64 {
    settings.tick_us * u64::from(settings.election_tick)
}

/// Draws speeds with which a healthy cluster works: messages and syncs are much faster than
/// elections.
fn tuning(rng: &mut WorldRng, asked: &NemesisSettings) -> Settings {
    let append_bytes_max = rng.pick(&[1, 200, 2_000, 1 << 20]);
    let mut settings = Settings {
        tick_us: rng.pick(&[20_000, 50_000, 50_000, 100_000]),
        election_tick: rng.pick(&[10, 10, 15, 20]),
        heartbeat_tick: rng.pick(&[1, 2, 3, 4]),
        write_back_us: rng.pick(&[0, 0, 30_000, 1_000_000]),
        fifo: rng.chance(250),
        client_timeout_us: rng.pick(&[300_000, 600_000, 1_500_000]),
        client_deadline_us: rng.pick(&[2_000_000, 5_000_000, 10_000_000]),
        sessions: true,
        reads: rng.pick(&[Reads::Index, Reads::Index, Reads::Index, Reads::Log]),
        follower_reads: rng.chance(300),
        pre_vote: rng.chance(500),
        check_quorum: rng.chance(500),
        broadcast_commit: rng.chance(700),
        append_bytes_max,
        // If each append has only one entry, 256 appends in flight would only slow down the
        // simulation.
        appends_in_flight_max: rng.pick(&[1, 2, 8, if append_bytes_max == 1 { 8 } else { 256 }]),
        log_gc_ticks: rng.pick(&[1, 5, 20]),
        log_gc_entries: rng.pick(&[2, 10, 50, 200, 128_000]),
        ..Settings::default()
    };
    settings.tick_us = asked.tick_us.unwrap_or(settings.tick_us);
    let election_us = election_us(&settings);
    let mut up_to = |share: u64| {
        let max_us = 500 + rng.below(election_us / share);
        Span { min_us: 1 + rng.below(max_us), max_us }
    };
    let (latency, sync) = (up_to(6), up_to(6));
    settings.latency = asked.latency.unwrap_or(latency);
    settings.sync = asked.sync.unwrap_or(sync);
    // If the time-out were shorter than a healthy cluster needs, a client would never get an
    // answer. If the deadline were too short, a client could give up before it finds the leader.
    let fast_us = 6 * (settings.latency.max_us + settings.sync.max_us);
    settings.client_timeout_us = settings.client_timeout_us.max(fast_us);
    settings.client_deadline_us = settings.client_deadline_us.max(8 * settings.client_timeout_us);
    settings
}

/// Draws the requests of clients. Every value is written once, so that a read shows which write it
/// saw.
fn requests(rng: &mut WorldRng, settings: &NemesisSettings, faults_us: u64) -> Vec<TimedCommand> {
    let drawn_rate = rng.pick(&[1, 2, 5, 15]);
    let rate = settings.requests_per_second.unwrap_or(drawn_rate).clamp(1, 1_000);
    let (drawn_clients, keys) = (rng.pick(&[1, 2, 5, 20]), rng.pick(&[1, 3, 10, 50]));
    let clients = settings.clients.unwrap_or(drawn_clients).clamp(1, CLIENTS_MAX);
    let mut at_us = 0;
    let mut requests = Vec::new();
    while requests.len() < REQUESTS_MAX {
        at_us += 1 + rng.below(2_000_000 / u64::from(rate));
        if at_us >= faults_us {
            break;
        }
        let client = rng.below(clients);
        let op = op(rng, keys, requests.len());
        let command = Command::Request { client, op, to: None };
        requests.push(TimedCommand { at_us, command });
    }
    requests
}

/// Draws request `number`. All its values contain that number.
fn op(rng: &mut WorldRng, keys: u64, number: usize) -> Op {
    let key = |rng: &mut WorldRng| ["k", &rng.below(keys).to_string()].concat();
    let put = |rng: &mut WorldRng| Op::Put { key: key(rng), value: number.to_string() };
    match rng.below(20) {
        0..=6 => put(rng),
        7..=12 => Op::Get { key: key(rng) },
        13 | 14 => Op::Delete { key: key(rng) },
        15 | 16 => {
            // The generator does not know the key's value, so it guesses: either the key is absent,
            // or it has the value of one of the last 8 requests.
            let guess = number.checked_sub(1 + rng.position(8)).filter(|_| rng.chance(600));
            let (expected, new) = (guess.map(|n| n.to_string()), Some(number.to_string()));
            Op::Cas { key: key(rng), expected, new }
        }
        17 => {
            let (start, end) = (key(rng), key(rng));
            if rng.chance(300) { Op::DeleteRange { start, end } } else { put(rng) }
        }
        18 => Op::Batch { ops: vec![put(rng), Op::Delete { key: key(rng) }, put(rng)] },
        _ => Op::Scan { start: key(rng), end: String::new(), limit: 5 },
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_seed_gives_a_scenario_that_can_be_run_and_the_same_one_twice() {
        for seed in 0..200 {
            let settings =
                NemesisSettings { faults_us: Some(5_000_000), ..NemesisSettings::default() };
            let nemesis = Nemesis::new(seed, &settings);
            assert_eq!(nemesis.scenario.validate_limits(), Ok(()), "seed {seed}");
            assert_eq!(nemesis, Nemesis::new(seed, &settings), "seed {seed}");
            let json = serde_json::to_string(&nemesis.scenario).unwrap();
            let read = serde_json::from_str::<Scenario>(&json).unwrap();
            assert_eq!(read, nemesis.scenario, "seed {seed}");
            let last = nemesis.scenario.commands.last().unwrap();
            assert_eq!((last.at_us, &last.command), (5_000_000, &Command::HealAll));
        }
    }

    #[test]
    fn the_longest_run_is_still_within_bounds() {
        let settings = NemesisSettings {
            faults_us: Some(u64::MAX),
            requests_per_second: Some(1_000),
            ..NemesisSettings::default()
        };
        assert_eq!(Nemesis::scenario(1, &settings).validate_limits(), Ok(()));
    }

    #[test]
    fn each_class_is_on_in_its_share_of_the_runs_and_then_does_something() {
        let settings = NemesisSettings::default();
        let runs: Vec<_> = (0..200).map(|seed| Nemesis::new(seed, &settings).classes).collect();
        for &class in &settings.classes {
            let on = runs.iter().flatten().filter(|(on, _)| *on == class);
            let strikes: Vec<_> = on.map(|(_, strikes)| *strikes).collect();
            let share = if class.is_operation() { 12..40 } else { 70..130 };
            assert!(share.contains(&strikes.len()), "{class:?}");
            assert!(strikes.iter().all(|&strikes| strikes > 0), "{class:?}");
        }
    }

    #[test]
    fn faults_outside_of_the_model_are_off_by_default() {
        assert!(!NemesisSettings::default().classes.contains(&FaultClass::Amnesia));
    }
}
