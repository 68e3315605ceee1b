//! The clients of a key-value service: what they ask for, and which peers they reach.
//!
//! Clients have numbers from 1. Nearly each write has a value of its own, so that a read tells which
//! writes it has seen.

use std::collections::BTreeMap;

use raft_model::scenario::{WorldRng, mix};
use raft_recording::{Action, Answer, AnswerOutcome, ClientAction, Request, RequestOp};

use super::calls::Call;
use super::{Cluster, Task};
use crate::driver::error::ChildError;
use crate::driver::protocol::{Question, StoreKind};

/// Makes the random numbers differ from those of the network.
const SALT: u64 = 0x0043_4c49_454e_5453;
/// No value is a key, because a finding looks for values in the texts of entries.
pub(in crate::driver) const KEYS: [&str; 2] = ["k", "m"];
const VALUE_LETTERS: &[u8; 10] = b"abcdefghij";
/// A random run has at most so many clients. If all of them wait, a request is left out.
const CLIENTS_MAX: u64 = 5;
/// A read follows each random write within this time.
const READ_AFTER_US: u64 = 300_000;
/// Clerks that take their ids from the clock must not be made at the same time.
const CLERK_GAP_US: u64 = 1_000;

/// A request without its client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::driver) struct Wish {
    op: RequestOp,
    key: &'static str,
    /// None for a new value.
    value: Option<&'static str>,
}

impl Wish {
    pub(in crate::driver) fn read(key: &'static str) -> Self {
        Self { op: RequestOp::Get, key, value: Some("") }
    }

    pub(in crate::driver) fn put(key: &'static str) -> Self {
        Self { op: RequestOp::Put, key, value: None }
    }

    /// An append, or a put if the service has versions.
    pub(in crate::driver) fn write(key: &'static str) -> Self {
        Self { op: RequestOp::Append, key, value: None }
    }

    /// An append whose value is the same each time.
    pub(in crate::driver) fn equal_write(key: &'static str) -> Self {
        Self { value: Some("z"), ..Self::write(key) }
    }
}

#[derive(Debug, Default)]
pub(super) struct Client {
    /// The request that has no answer yet.
    pub(super) open: Option<Request>,
    /// The calls for that request so far.
    pub(super) calls: u64,
    /// The ids of the peers that it reaches; none for all.
    pub(super) reach: Option<Vec<u64>>,
    pub(super) loses_results: bool,
}

#[derive(Debug)]
pub(super) struct Clients {
    pub(super) all: BTreeMap<u64, Client>,
    /// The client of each request, by the request's id.
    pub(super) owners: BTreeMap<u64, u64>,
    /// The calls that have not ended.
    pub(super) calls: BTreeMap<u64, Call>,
    /// The share of calls that are lost or broken, in thousandths.
    pub(super) trouble_permille: u32,
    pub(super) rng: WorldRng,
    /// The highest version of each key that a client has learnt.
    versions: BTreeMap<String, u64>,
    writes: u64,
}

impl Clients {
    pub(super) fn new(seed: u64) -> Self {
        Self {
            all: BTreeMap::new(),
            owners: BTreeMap::new(),
            calls: BTreeMap::new(),
            trouble_permille: 0,
            rng: WorldRng::new(mix(seed, SALT)),
            versions: BTreeMap::new(),
            writes: 0,
        }
    }

    /// Returns a, b, … j, a2, b2 and so on. Such values can be told apart after appends.
    fn new_value(&mut self) -> String {
        let (round, letter) = (self.writes / 10 + 1, VALUE_LETTERS[(self.writes % 10) as usize]);
        self.writes += 1;
        format!(
            "{}{}",
            char::from(letter),
            if round > 1 { round.to_string() } else { String::new() }
        )
    }

    pub(super) fn client_mut(&mut self, client: u64) -> &mut Client {
        self.all.entry(client).or_default()
    }

    /// Ends a request. Returns false if it is not open.
    pub(super) fn finish(&mut self, answer: &Answer) -> bool {
        let client = self.owners.get(&answer.id).and_then(|client| self.all.get_mut(client));
        let Some(request) = client.and_then(|it| it.open.take_if(|open| open.id == answer.id))
        else {
            return false;
        };
        let written = request.version.filter(|_| answer.outcome == AnswerOutcome::Ok);
        let known = self.versions.entry(request.key.to_string()).or_default();
        *known = written.map(|version| version + 1).or(answer.version).unwrap_or(0).max(*known);
        true
    }
}

impl Cluster<'_> {
    pub(in crate::driver) fn has_store(&self) -> bool {
        self.history.hello.store.is_some()
    }

    pub(in crate::driver) fn new_client(&mut self) -> u64 {
        let client = self.clients.all.len() as u64 + 1;
        self.clients.client_mut(client);
        client
    }

    pub(in crate::driver) fn is_busy(&self, client: u64) -> bool {
        self.clients.all.get(&client).is_some_and(|it| it.open.is_some())
    }

    pub(in crate::driver) fn busy_clients(&self) -> Vec<u64> {
        self.clients.all.keys().copied().filter(|client| self.is_busy(*client)).collect()
    }

    /// Lets a client that is free begin a request, and then a little time pass.
    pub(in crate::driver) fn request(&mut self, client: u64, wish: Wish) -> Result<(), ChildError> {
        self.begin_request(client, wish)?;
        self.run_for(CLERK_GAP_US)
    }

    fn begin_request(&mut self, client: u64, wish: Wish) -> Result<(), ChildError> {
        let value = wish.value.map_or_else(|| self.clients.new_value(), String::from);
        self.begin_operation(client, wish.op, wish.key, &value)
    }

    /// Lets the first client that is free begin a request of the user's own.
    pub(in crate::driver) fn request_of_user(
        &mut self,
        op: RequestOp,
        key: &str,
        value: &str,
    ) -> Result<(), ChildError> {
        let client = (1..).find(|client| !self.is_busy(*client)).unwrap_or_default();
        self.begin_operation(client, op, key, value)
    }

    fn begin_operation(
        &mut self,
        client: u64,
        op: RequestOp,
        key: &str,
        value: &str,
    ) -> Result<(), ChildError> {
        let (is_write, clients) = (op != RequestOp::Get, &mut self.clients);
        let has_version = is_write && self.history.hello.store == Some(StoreKind::Versions);
        let op = if has_version { RequestOp::Put } else { op };
        let version = has_version.then(|| clients.versions.get(key).copied().unwrap_or(0));
        let id = clients.owners.len() as u64 + 1;
        let request = Request { id, client, op, key: key.into(), value: value.into(), version };
        clients.owners.insert(id, client);
        let state = clients.client_mut(client);
        (state.open, state.calls) = (Some(request.clone()), 0);
        self.proposals += 1;
        self.record(Action::Client(ClientAction::Request(request).into()));
        let op: &str = op.into();
        self.ask(self.now_us, Question::Request { id, client, op, key, value, version }).map(drop)
    }

    pub(super) fn request_by_free_client(&mut self, wish: Wish) -> Result<(), ChildError> {
        let free: Vec<u64> = (1..=CLIENTS_MAX).filter(|client| !self.is_busy(*client)).collect();
        if free.is_empty() {
            return Ok(());
        }
        let client = free[self.rng_of_now().position(free.len())];
        self.begin_request(client, wish)
    }

    /// The requests of one moment stay the same when a run is made smaller.
    fn rng_of_now(&self) -> WorldRng {
        WorldRng::new(mix(mix(self.seed, SALT), self.now_us))
    }

    /// Plans a random write, and a read of its key.
    pub(super) fn draw_requests(&mut self) {
        let mut rng = self.rng_of_now();
        let key = rng.pick(&[KEYS[0], KEYS[0], KEYS[1]]);
        let write = if rng.chance(150) { Wish::put(key) } else { Wish::write(key) };
        let write_us = self.now_us + 1 + rng.below(CLERK_GAP_US);
        self.schedule(write_us, Task::Request(write));
        self.schedule(
            write_us + CLERK_GAP_US + rng.below(READ_AFTER_US),
            Task::Request(Wish::read(key)),
        );
    }

    pub(in crate::driver) fn draw_client_faults(&mut self) {
        if self.has_store() {
            self.clients.trouble_permille = self.clients.rng.pick(&[0, 100, 100, 300]);
            (1..=CLIENTS_MAX)
                .for_each(|client| *self.clients.client_mut(client) = Client::default());
        }
    }

    /// From now on the client reaches only these peers. Its calls to the others fail.
    pub(in crate::driver) fn set_reach(&mut self, client: u64, peers: &[u64]) {
        self.clients.client_mut(client).reach = Some(peers.into());
        self.break_calls(|caller, to| caller == client && !peers.contains(&to));
    }

    pub(in crate::driver) fn lose_results(&mut self, client: u64) {
        self.clients.client_mut(client).loses_results = true;
    }

    /// From now on the client reaches all peers, and gets all results.
    pub(in crate::driver) fn connect_client(&mut self, client: u64) {
        let state = self.clients.client_mut(client);
        (state.reach, state.loses_results) = (None, false);
    }

    pub(super) fn end_client_faults(&mut self) {
        self.clients.trouble_permille = 0;
        (1..=self.clients.all.len() as u64).for_each(|client| self.connect_client(client));
    }
}
