//! The run with which speed and memory are measured.

use raft_model::scenario::nemesis::{FaultClass, NemesisSettings};
use raft_model::scenario::{Command, Span};

use super::{Batch, RunConfig, Verdict};
use crate::world::ClusterVariant;

/// Number of peers of a [`busy`] cluster.
pub const BUSY_PEERS: u64 = 5;
/// Number of operations of all clients in a second.
pub const BUSY_REQUESTS: u32 = 200;
/// Number of clients. Each sends its next operation when its last one has ended.
pub const BUSY_CLIENTS: u64 = 50;
/// The duration of the requests and faults, in microseconds. Measurements count only this time,
/// because the later checks of the healed cluster cause little load.
pub(crate) const BUSY_US: u64 = 30_000_000;

/// Five peers with ticks of 50 ms and 200 operations a second from 50 clients. Two thirds of them
/// are writes. Links and disks take 1 to 10 ms. Each class of faults that Raft survives is on in
/// about half of the runs. Every invariant is checked.
///
/// Protocol switches, time-outs and log collection are random, as in a sweep. Settings that would
/// limit the rate are fixed: a message carries many entries, many messages are in flight, and a
/// write applies many entries.
pub fn busy() -> RunConfig {
    let span = Some(Span { min_us: 1_000, max_us: 10_000 });
    let classes = FaultClass::ALL.into_iter();
    let nemesis = NemesisSettings {
        faults_us: Some(BUSY_US),
        peers: Some(BUSY_PEERS),
        requests_per_second: Some(BUSY_REQUESTS),
        clients: Some(BUSY_CLIENTS),
        tick_us: Some(50_000),
        latency: span,
        sync: span,
        classes: classes.filter(|class| class.is_survivable() && !class.is_operation()).collect(),
        ..NemesisSettings::default()
    };
    let mut trial = RunConfig::honest(nemesis);
    // Answers of rules need not be counted here.
    trial.variant = ClusterVariant::default();
    trial.tweak = |settings| {
        settings.append_bytes_max = 1 << 20;
        settings.appends_in_flight_max = 256;
        settings.apply_bytes_max = 1 << 20;
    };
    trial
}

/// The totals of runs of a [`busy`] cluster. The totals contain no real time, because a browser
/// needs a different clock.
#[derive(Clone, Debug, Default)]
pub struct Load {
    /// The totals that any batch of runs has.
    pub batch: Batch,
    /// Virtual time under load.
    pub loaded_us: u64,
    /// Number of operations in the scenarios.
    pub asked: u64,
    /// A digest of all runs in order.
    pub digest: u64,
}

impl Load {
    /// Adds a run.
    pub fn add(&mut self, verdict: Verdict) {
        let asks =
            |command: &Command| matches!(command, Command::Request { op, .. } if !op.is_admin());
        let commands = &verdict.scenario.commands;
        self.asked += commands.iter().filter(|timed| asks(&timed.command)).count() as u64;
        self.loaded_us += verdict.virtual_us.min(BUSY_US);
        self.digest = self.digest.rotate_left(1) ^ verdict.digest;
        self.batch.add(verdict);
    }

    /// Number of answered operations. This includes a few that the judge sends after the load.
    pub fn answered(&self) -> u64 {
        self.batch.coverage.answers()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::world::World;

    /// Returns the number of requests in the seed's scenario, and the number of clients that send
    /// them.
    fn requests(trial: &RunConfig, seed: u64) -> (u64, u64) {
        let mut clients = std::collections::BTreeSet::new();
        let mut count = 0;
        for timed in trial.scenario(seed).commands {
            if let Command::Request { client, op, .. } = timed.command
                && !op.is_admin()
            {
                clients.insert(client);
                count += 1;
            }
        }
        (count, clients.len() as u64)
    }

    #[test]
    fn the_scenario_has_the_documented_load() {
        for seed in 0..20 {
            let trial = busy();
            let scenario = trial.scenario(seed);
            assert_eq!(World::validate_scenario(&scenario), Ok(()));
            assert_eq!((scenario.peers, scenario.settings.tick_us), (5, 50_000));
            assert_eq!(
                (scenario.settings.latency.max_us, scenario.settings.sync.max_us),
                (10_000, 10_000)
            );
            assert_eq!(scenario.commands.last().map(|timed| timed.at_us), Some(BUSY_US));
            let (requests, clients) = requests(&trial, seed);
            assert!((5_850..=6_000).contains(&requests), "seed {seed}: {requests}");
            assert_eq!(clients, BUSY_CLIENTS);
        }
    }

    #[test]
    #[ignore = "slow: cargo xtask test slow"]
    fn without_faults_every_operation_is_answered() {
        let mut trial = busy();
        trial.nemesis.classes.clear();
        let mut load = Load::default();
        load.add(trial.run(1).unwrap());
        assert!(load.batch.failures.is_empty(), "{:?}", load.batch.failures);
        assert_eq!(load.batch.coverage.undecided(), 0);
        assert!(load.answered() >= load.asked, "{} of {}", load.answered(), load.asked);
        assert_eq!(load.loaded_us, BUSY_US);
    }

    /// Seed 18 duplicates client requests. This once made its history too hard to check.
    #[test]
    #[ignore = "slow: cargo xtask test slow"]
    fn with_faults_most_operations_are_answered_and_the_same_run_comes_out_twice() {
        let trial = busy();
        let mut load = Load::default();
        load.add(trial.run_twice(18).unwrap());
        assert!(load.batch.failures.is_empty(), "{:?}", load.batch.failures);
        assert_eq!(load.batch.coverage.undecided(), 0);
        assert!(2 * load.answered() > load.asked, "{} of {}", load.answered(), load.asked);
    }
}
