//! Simulated clients that send requests for some time.
//!
//! Each request is an ordinary command at the newest state. So replays, links and branches contain
//! it. No requests are sent while the user looks at the past.
//!
//! ```
//! use raft_model::scenario::Scenario;
//! use raft_world::World;
//! use raft_world::timeline::Timeline;
//! use raft_world::timeline::workload::{WorkloadSettings, Workloads};
//!
//! let mut timeline = Timeline::new(World::new(&Scenario::new(1))?);
//! let mut workloads = Workloads::default();
//! workloads.start(WorkloadSettings::default(), timeline.world().now_us());
//! while let Some(next_us) = workloads.next_us() {
//!     timeline.run_until(next_us, || true);
//!     workloads.send_due_requests(&mut timeline, &str::to_owned);
//! }
//! assert!(timeline.scenario().commands.len() > 50);
//! # Ok::<(), raft_model::scenario::ScenarioError>(())
//! ```

use raft_model::scenario::{Command, Op, Outcome, Reply};
use strum::VariantArray;

use crate::timeline::{Timeline, TimelineError};

/// Limit of the clients in one workload.
pub const CLIENTS_MAX: u64 = 8;
/// Limit of the workloads that run at the same time.
pub const WORKLOADS_MAX: usize = 4;
/// Limit of the requests in one workload. More would not fit into a link or a file.
pub const REQUESTS_MAX: u64 = 2_000;
/// Interval at which a client checks for its answer.
const POLL_US: u64 = 5_000;
/// Number of keys that readers and writers share.
const KEYS: u64 = 3;
const CONTENDED: &str = "x";
const COUNTER: &str = "counter";

/// Returns the key that a workload may use in place of its usual one.
pub type FreeKey<'a> = &'a dyn Fn(&str) -> String;

/// The operations that the clients of a workload send.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, VariantArray)]
pub enum WorkloadKind {
    /// Half of the clients write one key, the others read it.
    #[default]
    Conflict,
    /// All clients increment one key: read, then compare and swap.
    Counter,
    /// Each client reads a few keys in turn.
    Readers,
    /// Each client writes a few keys in turn.
    Writers,
}

impl WorkloadKind {
    /// All kinds, in the order of the menu.
    pub const ALL: [Self; Self::VARIANTS.len()] = *Self::VARIANTS.as_array().unwrap();
}

/// The description of a workload.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WorkloadSettings {
    /// The operations.
    pub kind: WorkloadKind,
    /// Number of clients, at most [`CLIENTS_MAX`].
    pub clients: u64,
    /// Virtual time between two requests of a client. A client waits longer if it has no answer
    /// yet.
    pub every_ms: u64,
    /// Virtual time until the workload ends.
    pub seconds: u64,
}

impl Default for WorkloadSettings {
    fn default() -> Self {
        Self { kind: WorkloadKind::default(), clients: 4, every_ms: 400, seconds: 10 }
    }
}

impl WorkloadSettings {
    /// Clamps the settings to their limits.
    pub(crate) fn bounded(self) -> Self {
        Self {
            clients: self.clients.clamp(1, CLIENTS_MAX),
            every_ms: self.every_ms.clamp(20, 60_000),
            seconds: self.seconds.clamp(1, 600),
            ..self
        }
    }
}

#[derive(Clone, Debug)]
struct Client {
    number: u64,
    next_us: u64,
    last_request: Option<u64>,
    sent: u64,
    /// The last known value of the counter. None if the client must read it first.
    counter: Option<Option<String>>,
}

/// A workload that runs.
#[derive(Clone, Debug)]
pub struct Workload {
    /// The workload's settings, clamped to their limits.
    pub settings: WorkloadSettings,
    /// Number of requests so far.
    pub sent: u64,
    /// What is left of the chosen duration.
    left_us: u64,
    clients: Vec<Client>,
    /// Virtual time of the last check.
    seen_us: u64,
}

impl Workload {
    fn new(settings: WorkloadSettings, first: u64, now_us: u64) -> Self {
        let settings = settings.bounded();
        let every_us = settings.every_ms * 1_000;
        let client = |n: u64| Client {
            number: first + n,
            // The clients start one after the other.
            next_us: now_us + every_us * n / settings.clients,
            last_request: None,
            sent: 0,
            counter: None,
        };
        let clients = (0..settings.clients).map(client).collect();
        let left_us = settings.seconds * 1_000_000;
        Self { settings, sent: 0, left_us, clients, seen_us: now_us }
    }

    /// The number of its first client. No two workloads share a client.
    pub fn id(&self) -> u64 {
        self.clients.first().map_or(0, |client| client.number)
    }

    /// The virtual time until the workload ends. If it will reach [`REQUESTS_MAX`] before its time
    /// is up, this is an estimate from its pace so far.
    pub fn remaining_us(&self) -> u64 {
        let WorkloadSettings { clients, every_ms, seconds, .. } = self.settings;
        let passed_us = seconds * 1_000_000 - self.left_us;
        let per_request_us = (passed_us / self.sent.max(1)).max(every_ms * 1_000 / clients);
        self.left_us.min(REQUESTS_MAX.saturating_sub(self.sent) * per_request_us)
    }

    fn next_us(&self) -> u64 {
        self.clients.iter().map(|client| client.next_us).min().unwrap_or(u64::MAX)
    }

    fn send_due_requests(
        &mut self,
        timeline: &mut Timeline,
        key: FreeKey<'_>,
    ) -> Result<(), TimelineError> {
        let now_us = timeline.world().now_us();
        let every_us = self.settings.every_ms * 1_000;
        self.left_us = self.left_us.saturating_sub(now_us.saturating_sub(self.seen_us));
        self.seen_us = now_us;
        for client in &mut self.clients {
            // After the user has gone back in time, `next_us` may be far in the future.
            client.next_us = client.next_us.min(now_us + every_us);
            if client.next_us > now_us || self.left_us == 0 || self.sent >= REQUESTS_MAX {
                continue;
            }
            if !client.is_free(timeline) {
                client.next_us = now_us + POLL_US;
                continue;
            }
            let op = client.op(self.settings.kind, key);
            timeline.apply(Command::Request { client: client.number, op, to: None })?;
            client.last_request = Some(timeline.world().last_request());
            (client.sent, self.sent) = (client.sent + 1, self.sent + 1);
            client.next_us = now_us + every_us;
        }
        Ok(())
    }

    fn is_over(&self) -> bool {
        self.left_us == 0 || self.sent >= REQUESTS_MAX
    }
}

impl Client {
    /// Returns true if the last request was answered. Learns the counter from the answer.
    fn is_free(&mut self, timeline: &Timeline) -> bool {
        let request = self.last_request.and_then(|id| timeline.world().request(id));
        let Some(request) = request.filter(|request| request.client == self.number) else {
            return true;
        };
        let Some(outcome) = &request.outcome else { return false };
        self.counter = match (outcome, &request.op) {
            (Outcome::Done(Reply::Value(value)), _) => Some(value.clone()),
            (Outcome::Done(Reply::Swapped { done: true, .. }), Op::Cas { new, .. }) => {
                Some(new.clone())
            }
            (Outcome::Done(Reply::Swapped { previous, .. }), _) => Some(previous.clone()),
            _ => None,
        };
        true
    }

    fn op(&self, kind: WorkloadKind, key: FreeKey<'_>) -> Op {
        let shared = || key(&format!("k{}", (self.number + self.sent) % KEYS + 1));
        // Each value is unique, so that a reader knows whose write it sees.
        let value = || format!("{}-{}", self.number, self.sent + 1);
        match kind {
            WorkloadKind::Readers => Op::Get { key: shared() },
            WorkloadKind::Writers => Op::Put { key: shared(), value: value() },
            WorkloadKind::Conflict if self.number.is_multiple_of(2) => {
                Op::Get { key: key(CONTENDED) }
            }
            WorkloadKind::Conflict => Op::Put { key: key(CONTENDED), value: value() },
            WorkloadKind::Counter => match &self.counter {
                None => Op::Get { key: key(COUNTER) },
                Some(held) => {
                    let count = held.as_ref().and_then(|held| held.parse().ok()).unwrap_or(0_u64);
                    let new = Some(count.saturating_add(1).to_string());
                    Op::Cas { key: key(COUNTER), expected: held.clone(), new }
                }
            },
        }
    }
}

/// The workloads of one timeline.
#[derive(Clone, Debug, Default)]
pub struct Workloads(Vec<Workload>);

impl Workloads {
    /// The workloads that have not ended, oldest first.
    pub fn iter(&self) -> impl Iterator<Item = &Workload> {
        self.0.iter()
    }

    /// Starts a workload, unless the limit is reached. Client 0 is the console.
    pub fn start(&mut self, settings: WorkloadSettings, now_us: u64) {
        if self.0.len() < WORKLOADS_MAX {
            let numbers =
                self.0.iter().flat_map(|workload| &workload.clients).map(|client| client.number);
            let first = numbers.max().unwrap_or(0) + 1;
            self.0.push(Workload::new(settings, first, now_us));
        }
    }

    /// Stops the workload with this id, unless it has ended by itself.
    pub fn stop(&mut self, id: u64) {
        self.0.retain(|workload| workload.id() != id);
    }

    /// Returns the time at which the next request is due.
    pub fn next_us(&self) -> Option<u64> {
        self.0.iter().map(Workload::next_us).min()
    }

    /// Sends the requests that are due. Stops all workloads if the simulation accepts no more
    /// commands.
    pub fn send_due_requests(&mut self, timeline: &mut Timeline, key: FreeKey<'_>) {
        if self.0.is_empty() || !timeline.is_at_head() {
            return;
        }
        let sent =
            self.0.iter_mut().try_for_each(|workload| workload.send_due_requests(timeline, key));
        self.0.retain(|workload| sent.is_ok() && !workload.is_over());
    }
}
