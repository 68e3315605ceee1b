//! A short way to write scenarios by hand.

use raft_model::scenario::{
    ClientFault, ClockFault, Command, CrashPoint, DiskFault, LinkFault, Links, MemberChange, Op,
    Role, Scenario, Settings, Span, TimedCommand,
};

/// Builds a scenario without random events. Every message takes 10 ms, and every sync takes 2 ms.
/// Only commands drop messages. No peer campaigns by itself in the first seconds.
#[derive(Clone, Debug)]
pub(super) struct ScenarioBuilder {
    scenario: Scenario,
    now_ms: u64,
}

/// Times are written in milliseconds.
const MS: u64 = 1_000;

/// A range with a single duration.
pub(super) const fn exactly(ms: u64) -> Span {
    Span { min_us: ms * MS, max_us: ms * MS }
}

impl ScenarioBuilder {
    /// A cluster with this number of peers. The heartbeat interval is 500 ms, and the election
    /// time-out is 2.5 to 5 s.
    pub(super) fn of(peers: u64) -> Self {
        let settings = Settings {
            tick_us: 50 * MS,
            heartbeat_tick: 10,
            election_tick: 50,
            latency: exactly(10),
            sync: exactly(2),
            ..Settings::default()
        };
        Self { scenario: Scenario { peers, settings, ..Scenario::new(1) }, now_ms: 0 }
    }

    /// Changes the settings.
    pub(super) fn with(mut self, change: impl FnOnce(&mut Settings)) -> Self {
        change(&mut self.scenario.settings);
        self
    }

    /// Sets the heartbeat interval to 100 ms, and the election time-out to 0.5 to 1 s. Scenarios
    /// that end with a heal need this, because the time to recover is measured in election
    /// time-outs.
    pub(super) fn quick_elections(self) -> Self {
        self.with(|settings| (settings.heartbeat_tick, settings.election_tick) = (2, 10))
    }

    /// Adds stores without a peer.
    pub(super) fn spares(mut self, spares: u64) -> Self {
        self.scenario.spares = spares;
        self
    }

    /// Sets the seed, for the few scenarios with a random event.
    pub(super) fn seed(mut self, seed: u64) -> Self {
        self.scenario.seed = seed;
        self
    }

    /// Sets the time of the commands that follow.
    pub(super) fn at(mut self, ms: u64) -> Self {
        self.now_ms = ms;
        self
    }

    fn run(mut self, command: Command) -> Self {
        self.scenario.commands.push(TimedCommand { at_us: self.now_ms * MS, command });
        self
    }

    pub(super) fn campaign(self, peer: u64) -> Self {
        self.run(Command::Campaign { peer })
    }

    pub(super) fn crash(self, peer: u64) -> Self {
        self.run(Command::Crash { peer })
    }

    pub(super) fn crash_at(self, peer: u64, point: CrashPoint) -> Self {
        self.run(Command::CrashAt { peer, point })
    }

    pub(super) fn restart(self, peer: u64) -> Self {
        self.run(Command::Restart { peer })
    }

    pub(super) fn clock(self, peer: u64, fault: ClockFault) -> Self {
        self.run(Command::Clock { peer, fault })
    }

    pub(super) fn disk(self, peer: u64, fault: DiskFault) -> Self {
        self.run(Command::Disk { peer, fault })
    }

    /// Separates these peers from the others.
    pub(super) fn partition(self, group: &[u64]) -> Self {
        self.run(Command::Partition { groups: vec![group.to_vec()] })
    }

    pub(super) fn link(self, on: Links, fault: LinkFault) -> Self {
        self.run(Command::Link { on, fault })
    }

    /// Cuts all links from this peer.
    pub(super) fn cut_links_from(self, peer: u64) -> Self {
        self.link(Links::From { peer }, LinkFault::Cut)
    }

    /// Cuts all links to this peer.
    pub(super) fn cut_links_to(self, peer: u64) -> Self {
        self.link(Links::Into { peer }, LinkFault::Cut)
    }

    /// Mends all links.
    pub(super) fn heal(self) -> Self {
        self.run(Command::Heal)
    }

    /// Heals everything. The judge then checks that the cluster recovers.
    pub(super) fn heal_all(self) -> Self {
        self.run(Command::HealAll)
    }

    pub(super) fn clients(self, fault: ClientFault) -> Self {
        self.run(Command::Clients { fault })
    }

    /// A client sends a request to this peer.
    pub(super) fn ask(self, peer: u64, op: Op) -> Self {
        self.run(Command::Request { client: 0, op, to: Some(peer) })
    }

    /// A client sends a write to this peer.
    pub(super) fn put(self, peer: u64, key: &str, value: &str) -> Self {
        self.ask(peer, Op::Put { key: key.into(), value: value.into() })
    }

    /// A client sends a write to this peer. The peer crashes after the write is durable, and before
    /// it sends any message.
    pub(super) fn put_and_crash(self, peer: u64) -> Self {
        self.crash_at(peer, CrashPoint::AfterWrite).put(peer, "x", "unheard")
    }

    /// A client sends a read to this peer.
    pub(super) fn get(self, peer: u64, key: &str) -> Self {
        self.ask(peer, Op::Get { key: key.into() })
    }

    /// A client asks this peer to change the members.
    pub(super) fn members(self, peer: u64, changes: &[(u64, Role)]) -> Self {
        let change = |&(store, role): &(u64, Role)| MemberChange { store, role };
        self.ask(peer, Op::Members { changes: changes.iter().map(change).collect() })
    }

    /// Clients send this number of writes at once, each to a different key.
    pub(super) fn puts(self, peer: u64, count: u64) -> Self {
        (1..=count).fold(self, |script, number| script.put(peer, &format!("k{number}"), "new"))
    }

    /// The finished scenario.
    pub(super) fn scenario(self) -> Scenario {
        self.scenario
    }
}
