//! The functions of TinyKV's test cluster, with the same names.

use raft_core::proto::raft_serverpb::RaftApplyState;
use raft_kv::key_layout;
use raft_model::scenario::{
    Command, LinkFault, Links, MemberChange, Op, Outcome, Reads, Reply, Role, Scenario, Settings,
    Span,
};
use raft_world::World;

use crate::cluster::{self, Dice, SECOND};
use crate::tinykv::calls::{Call, TRY};

pub(crate) const MILLISECOND: u64 = 1_000;
/// The election time-out: ten ticks of 50 ms.
pub(crate) const ELECTION_TIMEOUT: u64 = 500 * MILLISECOND;
/// The number of messages that one filter lets pass, of 1,000.
const FILTER_KEEPS: u64 = 899;
const REGION: u64 = 1;

/// A cluster, and a client that waits for each answer.
pub(crate) struct Cluster {
    pub(crate) world: World,
    /// The random numbers of the test, separate from the world's.
    pub(crate) dice: Dice,
    /// The number of messages that pass all filters, of 1,000,000.
    passing: u64,
}

/// The applied index and the start of the log on the disk of a store.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Applied {
    pub(crate) applied: u64,
    /// The index and the term of the last entry that was removed from the log.
    pub(crate) truncated: (u64, u64),
}

/// The configuration of TinyKV's tests: ticks of 50 ms, a heartbeat every 2 ticks, an election
/// after 10, and a check of the log's length at each tick. TinyKV sends messages through channels
/// and does not sync its disks, so both are fast here. A client waits a second for each answer.
fn settings(seed: u64, log_limit: Option<u64>) -> Settings {
    let default = Settings::default();
    Settings {
        latency: Span { min_us: 2 * MILLISECOND, max_us: 8 * MILLISECOND },
        sync: Span { min_us: 500, max_us: 2 * MILLISECOND },
        client_timeout_us: SECOND,
        client_deadline_us: TRY,
        log_gc_ticks: 1,
        log_gc_entries: log_limit.unwrap_or(default.log_gc_entries),
        reads: if seed % 2 == 1 { Reads::Log } else { Reads::Index },
        sessions: seed / 2 % 2 == 1,
        ..default
    }
}

/// The request that gives the peer on a store this role.
pub(crate) fn member(store: u64, role: Role) -> Op {
    Op::Members { changes: vec![MemberChange { store, role }] }
}

impl Cluster {
    pub(crate) fn new(seed: u64, stores: u64, log_limit: Option<u64>) -> Self {
        let settings = settings(seed, log_limit);
        let scenario = Scenario { peers: stores, settings, ..Scenario::new(seed) };
        let world = World::new(&scenario).unwrap();
        Self { world, dice: Dice::new(seed), passing: 1_000_000 }
    }

    pub(crate) fn stores(&self) -> impl Iterator<Item = u64> + use<> {
        self.world.scenario().store_ids()
    }

    pub(crate) fn run_for(&mut self, us: u64) {
        self.world.run_until(self.world.now_us() + us);
        assert_eq!(self.world.violation(), None);
    }

    fn apply(&mut self, command: Command) {
        self.world.apply(command).unwrap();
        assert_eq!(self.world.violation(), None);
    }

    /// Sends a request of a client. Returns its number.
    pub(crate) fn send(&mut self, client: u64, op: Op) -> u64 {
        let before = self.world.last_request();
        self.apply(Command::Request { client, op, to: None });
        // Do not return the last number: if the client also opens a session, that request comes
        // later.
        before + 1
    }

    pub(crate) fn outcome(&self, request: u64) -> Option<Outcome> {
        self.world.request(request).unwrap().outcome.clone()
    }

    /// Sends a request and waits for the answer.
    fn ask(&mut self, op: Op) -> Reply {
        let mut call = Call::new(self, 0, op);
        loop {
            if let Some(reply) = call.answer(self) {
                return reply;
            }
            self.run_for(MILLISECOND);
        }
    }

    pub(crate) fn put(&mut self, key: &str, value: &str) {
        assert_eq!(self.ask(cluster::put_op(key, value)), Reply::Written);
    }

    pub(crate) fn must_get(&mut self, key: &str, value: &str) {
        let expected = Reply::Value(Some(value.into()));
        assert_eq!(self.ask(cluster::get_op(key)), expected, "{key}");
    }

    pub(crate) fn delete(&mut self, key: &str) {
        assert_eq!(self.ask(Op::Delete { key: key.into() }), Reply::Written);
    }

    /// Deletes keys, in batches that are as large as possible.
    pub(crate) fn delete_all(&mut self, keys: &[String]) {
        for some in keys.chunks(16) {
            let ops = some.iter().map(|key| Op::Delete { key: key.clone() });
            let written = vec![Reply::Written; some.len()];
            assert_eq!(self.ask(Op::Batch { ops: ops.collect() }), Reply::Batch(written));
        }
    }

    /// The values of the keys from `start` to `end`, without `end`, in the order of the keys.
    pub(crate) fn scan(&mut self, start: &str, end: &str) -> Vec<String> {
        let op = Op::Scan { start: start.into(), end: end.into(), limit: 0 };
        match self.ask(op) {
            Reply::Pairs(pairs) => pairs.into_iter().map(|(_, value)| value).collect(),
            other => panic!("{other:?}"),
        }
    }

    /// The store of the leader. Waits until there is one.
    pub(crate) fn leader(&mut self) -> u64 {
        cluster::elect(&mut self.world)
    }

    /// The stores of all members, as the leader knows them. Empty without a leader.
    pub(crate) fn members(&self) -> Vec<u64> {
        let leader = cluster::leader(&self.world).and_then(|store| self.world.node(store)?.peer());
        let peers = leader.map(|peer| peer.region().peers.as_slice()).unwrap_or_default();
        peers.iter().map(|peer| peer.store_id).collect()
    }

    /// Repeats a membership change until it is done. A change is refused while another one is in
    /// progress, and a leader that is to be removed first hands over.
    fn insist(&mut self, op: &Op, done: impl Fn(&Self) -> bool) {
        for _ in 0..100 {
            if done(self) {
                return;
            }
            let request = self.send(0, op.clone());
            while self.outcome(request).is_none() {
                self.run_for(MILLISECOND);
            }
            self.run_for(100 * MILLISECOND);
        }
        panic!("{op} is never done");
    }

    pub(crate) fn add_peer(&mut self, store: u64) {
        self.insist(&member(store, Role::Voter), |cluster| cluster.members().contains(&store));
    }

    pub(crate) fn remove_peer(&mut self, store: u64) {
        let gone = |cluster: &Self| {
            let members = cluster.members();
            !members.is_empty() && !members.contains(&store)
        };
        self.insist(&member(store, Role::Gone), gone);
    }

    pub(crate) fn transfer_leader(&mut self, to: u64) {
        let leads = |cluster: &Self| cluster::leader(&cluster.world) == Some(to);
        self.insist(&Op::TransferLeader { to }, leads);
    }

    /// Splits the network into the stores of `side` and all others.
    pub(crate) fn partition(&mut self, side: &[u64]) {
        self.apply(Command::Partition { groups: vec![side.to_vec()] });
    }

    /// Adds a filter that loses one of ten messages.
    pub(crate) fn add_drop_filter(&mut self) {
        self.passing = self.passing * FILTER_KEEPS / 1_000;
        self.set_loss();
    }

    fn set_loss(&mut self) {
        let permille = 1_000 - u32::try_from(self.passing / 1_000).unwrap();
        self.apply(Command::Link { on: Links::All, fault: LinkFault::Loss { permille } });
    }

    pub(crate) fn clear_filters(&mut self) {
        self.apply(Command::Heal);
        self.passing = 1_000_000;
        self.set_loss();
    }

    /// Stops a store at once. Writes that its disk has not finished are lost.
    pub(crate) fn stop(&mut self, store: u64) {
        self.apply(Command::Crash { peer: store });
    }

    pub(crate) fn start(&mut self, store: u64) {
        self.apply(Command::Restart { peer: store });
        assert_eq!(self.world.node(store).unwrap().failure(), None, "store {store} starts");
    }

    /// The value of a key on the disk of a store.
    pub(crate) fn on_disk(&self, store: u64, key: &str) -> Option<String> {
        cluster::on_disk(&self.world, store, key)
    }

    /// Waits until a key has this value on the disk of a store, for at most 300 times 20 ms.
    pub(crate) fn wait_on_disk(&mut self, store: u64, key: &str, value: Option<&str>) {
        for _ in 0..300 {
            if self.on_disk(store, key).as_deref() == value {
                return;
            }
            self.run_for(20 * MILLISECOND);
        }
        let held = self.on_disk(store, key);
        panic!("store {store} holds {held:?} under {key}, not {value:?}");
    }

    pub(crate) fn applied(&self, store: u64) -> Applied {
        let disk = self.world.node(store).unwrap().disk();
        let state: Option<RaftApplyState> =
            disk.kv.get_message(&key_layout::apply_state(REGION)).unwrap();
        let state = state.unwrap_or_default();
        let truncated = state.truncated_state.unwrap_or_default();
        Applied { applied: state.applied_index, truncated: (truncated.index, truncated.term) }
    }

    /// Asserts that no store keeps more than `most` applied entries in its log.
    pub(crate) fn check_log_lengths(&self, most: u64) {
        for store in self.stores() {
            let Applied { applied, truncated: (truncated, _) } = self.applied(store);
            let length = applied - truncated;
            assert!(length <= most, "store {store}: {truncated} to {applied}");
        }
    }
}
