//! One run: the nodes and the network between them, tick by tick.

mod events;
mod recovery;

use std::collections::BTreeMap;
use std::mem;
use std::panic::{self, AssertUnwindSafe};

use bytes::Bytes;
use prost::Message as _;
use raft_core::eraftpb::Message;
use raft_test_support::{App, Fatal, Network, Rng, Role, SafetyChecker, mix};

use crate::counts::{Count, Counts};
use crate::node::{Durable, Failure, Node, Shared};
use crate::peer::{Call, Core};
use crate::plan::{Plan, WARM_UP_TICKS};

/// The time that a node is down for an upgrade or after an error.
const RESTART_TICKS: u64 = 5;

/// More ticks than any run has.
const FOREVER: u64 = 1 << 32;

/// The cores of a run.
#[derive(Clone, Copy)]
pub struct Setup {
    pub first: Core,
    /// The core on which the peers restart one after the other, with their disks.
    pub upgrade: Option<Core>,
}

/// Runs `plan` until its end, a violation or a panic. With `trace` it prints the events.
pub fn run(plan: Plan, setup: Setup, trace: bool) -> Counts {
    let (end, load_ticks, allowed_read_rate) =
        (plan.end(), plan.load_ticks, plan.allowed_read_rate);
    let mut cluster = Cluster::new(plan, setup, trace);
    let ticks = || (0..end).try_for_each(|_| cluster.tick()).and_then(|()| cluster.recover());
    let result = panic::catch_unwind(AssertUnwindSafe(ticks));
    let mut counts = cluster.shared.counts;
    match result {
        Ok(Ok(())) => {}
        Ok(Err(_)) => counts[Count::Violations] += 1,
        Err(_) => counts[Count::Errors] += 1,
    }
    counts[Count::LeaderlessTicks] = load_ticks - cluster.ticks_with_leader;
    if let Some(rate) = allowed_read_rate {
        let limit = rate * cluster.ticks_with_leader / 1_000;
        counts[Count::ReadsAnswered] = counts[Count::ReadsAnswered].min(limit);
    }
    counts
}

struct Packet {
    arrives_at: u64,
    to: u64,
    bytes: Bytes,
}

/// The state of a run. An `Err` of its methods is a violation.
struct Cluster {
    shared: Shared,
    setup: Setup,
    ids: Vec<u64>,
    running: BTreeMap<u64, Node>,
    /// The stopped nodes, with the tick of their next start.
    stopped: BTreeMap<u64, (u64, Durable)>,
    /// The peers up to this id are upgraded.
    upgraded: u64,
    network: Network<Packet>,
    heals_at: u64,
    slow_disks: Vec<u64>,
    /// The target of the latest transfer.
    transferee: Option<u64>,
    ticks_with_leader: u64,
}

impl Cluster {
    fn new(plan: Plan, setup: Setup, trace: bool) -> Self {
        let first = App::with_voters(Vec::from_iter(1..=plan.voters));
        let ids = Vec::from_iter(1..=plan.voters + plan.spares);
        // The spares know the founders too, because the log does not name them.
        let stopped = ids.iter().map(|id| (*id, (0, Durable::new(&first)))).collect();
        let (safety, counts) = (SafetyChecker::new(first), Counts::default());
        let outbox = Vec::new();
        Self {
            shared: Shared { plan, now: 0, safety, counts, outbox, has_recovered: false, trace },
            setup,
            ids,
            running: BTreeMap::new(),
            stopped,
            upgraded: 0,
            network: Network::default(),
            heals_at: 0,
            slow_disks: Vec::new(),
            transferee: None,
            ticks_with_leader: 0,
        }
    }

    /// A generator for one part of this tick. Whatever a core did before, it meets the same faults.
    fn rng(&self, part: u64) -> Rng {
        Rng::of(mix(self.shared.plan.seed, self.shared.now), part)
    }

    fn tick(&mut self) -> Result<(), Fatal> {
        let now = self.shared.now;
        self.start_due_nodes();
        for packet in self.network.take_all(|packet| packet.arrives_at <= now) {
            self.call(packet.to, Call::Step(packet.bytes))?;
        }
        if now >= self.shared.plan.end() {
            self.probe()?;
        } else if now >= WARM_UP_TICKS {
            self.events()?;
            self.count_leader();
        }
        for id in self.ids.clone() {
            let mut rng = self.rng(id);
            let (low, high) = self.shared.plan.flush_ticks;
            let flush = if self.slow_disks.contains(&id) { rng.between(low, high) } else { 0 };
            self.call(id, Call::Tick)?;
            self.with_node(id, |node, shared| node.drive(flush, shared))?;
            for bytes in mem::take(&mut self.shared.outbox) {
                self.send(id, bytes, &mut rng)?;
            }
        }
        self.shared.now += 1;
        Ok(())
    }

    fn call(&mut self, id: u64, call: Call) -> Result<(), Fatal> {
        self.with_node(id, |node, shared| node.call(call, shared))
    }

    fn with_node(
        &mut self,
        id: u64,
        action: impl FnOnce(&mut Node, &mut Shared) -> Result<(), Failure>,
    ) -> Result<(), Fatal> {
        match self.running.get_mut(&id).and_then(|node| action(node, &mut self.shared).err()) {
            None => {}
            Some(Failure::Error(error)) => {
                self.shared.count_error(id, &error);
                self.stop(id, RESTART_TICKS);
            }
            Some(Failure::Violation(violation)) => {
                self.shared.note(id, format_args!("violation: {violation}"));
                return Err(violation);
            }
        }
        Ok(())
    }

    fn stop(&mut self, id: u64, ticks: u64) {
        if let Some(node) = self.running.remove(&id) {
            self.shared.note(id, format_args!("stops for {ticks} ticks"));
            self.stopped.insert(id, (self.shared.now + ticks, node.durable));
        }
    }

    /// A node that fails to start stays down.
    fn start_due_nodes(&mut self) {
        let now = self.shared.now;
        for (id, (_, durable)) in self.stopped.extract_if(.., |_, (due, _)| *due <= now) {
            let upgrade = self.setup.upgrade.filter(|_| id <= self.upgraded);
            match Node::start(id, upgrade.unwrap_or(self.setup.first), durable, &self.shared) {
                Ok(node) => drop(self.running.insert(id, node)),
                Err(error) => self.shared.count_error(id, &error),
            }
        }
    }

    fn send(&mut self, from: u64, mut bytes: Bytes, rng: &mut Rng) -> Result<(), Fatal> {
        let (plan, now) = (&self.shared.plan, self.shared.now);
        let mut message = Message::decode(bytes.clone()).map_err(|error| error.to_string())?;
        if !self.network.carries(from, message.to) || rng.chance(plan.loss_permille) {
            return Ok(());
        }
        if plan.drops_entry_context {
            message.entries.iter_mut().for_each(|entry| entry.context.clear());
            bytes = message.encode_to_vec().into();
        }
        let (low, high) = if now < WARM_UP_TICKS { (1, 1) } else { plan.latency_ticks };
        if rng.chance(plan.duplicate_permille) {
            // The copy may be late enough to outlast a restart.
            let arrives_at = now + rng.between(1, 2 * plan.outage_ticks);
            self.network.send(Packet { arrives_at, to: message.to, bytes: bytes.clone() });
        }
        let arrives_at = now + rng.between(low, high);
        self.network.send(Packet { arrives_at, to: message.to, bytes });
        Ok(())
    }

    /// The running leader with the highest term.
    fn leader(&self) -> Option<u64> {
        let leaders = self.running.iter().filter(|(_, node)| node.view.role == Role::Leader);
        leaders.max_by_key(|(_, node)| node.view.term).map(|(id, _)| *id)
    }

    fn count_leader(&mut self) {
        let Some(leader) = self.leader() else { return };
        let voters = &self.shared.safety.members().voters;
        let nodes = voters.iter().filter_map(|id| self.running.get(id));
        if nodes.filter(|node| node.view.leader == leader).count() > voters.len() / 2 {
            self.ticks_with_leader += 1;
            let preferred = [self.shared.plan.settings.preferred, self.transferee];
            self.shared.counts[Count::PreferredTicks] +=
                u64::from(preferred.contains(&Some(leader)));
        }
    }
}
