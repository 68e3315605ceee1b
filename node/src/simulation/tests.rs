//! The node's own promises, in virtual time: random runs, and an operator's mistakes.

mod creation;
mod lives;
mod old_copies;
mod old_logs;
mod replacements;
mod versions;

use std::collections::BTreeSet;
use std::ops::Range;
use std::panic::resume_unwind;
use std::thread;

use raft_kv::{Engines, MemEngine};
use serde::{Deserialize, Serialize};

use super::cluster::{Cluster, listed};
use super::network::address;
use super::plan::{Action, Plan, TICK_MS};
use super::reference::Demands;
use super::{FindingKind, Test, generator};
use crate::command::Command;
use crate::error::{Error, Result};
use crate::limits::RETRY_SECONDS;
use crate::machine::Program;
use crate::member::Request;
use crate::options::Start;
use crate::recovery;
use crate::retention::Limits;
use crate::rng::Rng;
use crate::state::{IDEMPOTENCY_FAMILY, State, Table};
use crate::status::Status;
use crate::wire::Call;

const COUNT: Table<(), u64> = Table::new("count");
const THREE: [usize; 3] = [0, 1, 2];

#[derive(Serialize, Deserialize)]
struct Add(u64);

impl Command for Add {
    type Reply = u64;

    fn apply(self, state: &mut State<'_>) -> Result<u64, String> {
        let count = COUNT.get(state, &()).unwrap_or(0) + self.0;
        COUNT.put(state, &(), &count);
        let extras = (state.now(), state.random());
        Table::new("extras").put(state, &(), &extras);
        if self.0 == 7 { Err("seven".into()) } else { Ok(count) }
    }
}

/// A careless next version: it changes an effect, panics, and does not announce one new command.
#[derive(Serialize, Deserialize)]
#[serde(untagged)]
enum Careless {
    Add(u64),
    Divide { by: u64 },
    Reset { to: u64 },
}

impl Command for Careless {
    type Reply = u64;
    const VERSION: u32 = 1;

    fn apply(self, state: &mut State<'_>) -> Result<u64, String> {
        let before = COUNT.get(state, &()).unwrap_or(0);
        COUNT.delete(state, &());
        let count = match self {
            Self::Add(number) => before + 2 * number,
            // Unlike a plain panic, this prints nothing.
            Self::Divide { by } => before
                .checked_div(by)
                .unwrap_or_else(|| resume_unwind(Box::new("division by zero"))),
            Self::Reset { to } => to,
        };
        COUNT.put(state, &(), &count);
        Ok(count)
    }

    fn since_version(&self) -> u32 {
        matches!(self, Self::Reset { .. }).into()
    }
}

fn add(rng: &mut Rng) -> Add {
    Add(rng.below(10))
}

fn careless_upgrade() -> Test<Careless> {
    let test = Test::new(|rng| match rng.below(10) {
        0 => Careless::Divide { by: rng.below(4) },
        1 => Careless::Reset { to: 1 },
        number => Careless::Add(number),
    });
    Test { may_panic: true, ..test.upgraded_from(add) }
}

/// Half of the seeds have one version. The others upgrade the program, or also roll it back.
fn run_seeds(seeds: Range<u64>) {
    let of_kinds = |kinds: &'static [u64]| seeds.clone().filter(|it| kinds.contains(&(it % 4)));
    Test::new(add).run(of_kinds(&[0, 1]));
    careless_upgrade().run(of_kinds(&[2]));
    Test::new(add).upgraded_from(add).run(of_kinds(&[3]));
}

fn write(since_version: u32) -> Request {
    Request::Write(Call { json: "1".into(), since_version, ..Call::default() })
}

/// What `--recover` makes of these disks.
fn recovered(disks: &[Engines], program: Program) -> Result<MemEngine> {
    recovery::recover(disks, program).map(MemEngine::from_iter)
}

fn count(stored: &MemEngine) -> Option<u64> {
    COUNT.get(&State::new(stored, 0, 0), &())
}

impl Cluster<'static> {
    /// The founders run the first version, and have acknowledged one write.
    fn running(versions: &[Program], founders: &[usize]) -> Self {
        let mut cluster = Self::new(versions, Demands { may_panic: true, rules: &[] }, 0);
        cluster.begin(founders);
        cluster
    }

    fn begin(&mut self, founders: &[usize]) {
        self.create(founders, Start::New);
        self.ask(founders[0], write(0)).unwrap();
        self.pass(20).unwrap();
        assert_eq!(self.settle().unwrap().members.len(), founders.len());
    }

    /// Starts `machine` with an empty disk, and with these machines as its list of peers.
    fn start_wiped(&mut self, machine: usize, peers: &[usize]) {
        self.wipe(machine);
        self.start(machine, listed(machine, peers));
    }

    /// For a test that breaks what the oracle takes for granted.
    fn pass_unjudged(&mut self, ticks: u64) {
        let end_ms = self.now_ms + ticks * TICK_MS;
        while self.now_ms < end_ms {
            let _ = self.pass(1);
        }
    }

    fn disks(&self, machines: &[usize]) -> Vec<Engines> {
        machines.iter().map(|&it| self.machines[it].disk.clone()).collect()
    }

    fn empty(seed: u64) -> Self {
        Self::new(&[Program::of::<Add>()], Demands::default(), seed)
    }

    fn of_three(seed: u64) -> Self {
        let mut cluster = Self::empty(seed);
        cluster.begin(&THREE);
        cluster
    }

    fn ask(&mut self, machine: usize, request: Request) -> Result<String> {
        let id = self.request(machine, request);
        let reply = (0..300).find_map(|_| {
            self.pass(1).unwrap();
            self.oracle.replies.remove(&id)
        });
        reply.expect("a reply")
    }

    #[track_caller]
    fn refuses(&mut self, request: Request, reason: &str) {
        let result = self.ask(0, request);
        assert!(matches!(&result, Err(Error::Refused(it)) if it.contains(reason)), "{result:?}");
    }

    fn status(&self, machine: usize) -> Status {
        self.machines[machine].member.as_ref().expect("it runs").status()
    }

    fn has_stopped_with(&self, machine: usize, text: &str) -> bool {
        self.machines[machine].error.as_ref().is_some_and(|it| it.to_string().contains(text))
    }

    fn leader(&self) -> usize {
        usize::try_from(self.members().find_map(|it| it.status().leader).unwrap()).unwrap() - 1
    }
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn random_runs_keep_every_promise() {
    let seeds = std::env::var("NODE_SEEDS").map_or(200, |seeds| seeds.parse().unwrap());
    let cores = thread::available_parallelism().unwrap().get() as u64;
    let threads = cores.min(seeds / 20).max(1);
    thread::scope(|scope| {
        for part in 0..threads {
            scope.spawn(move || run_seeds(seeds * part / threads..seeds * (part + 1) / threads));
        }
    });
}

#[test]
fn a_few_random_runs_keep_every_promise() {
    run_seeds(0..8);
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_new_command_is_a_finding_unless_it_names_its_version() {
    Test::new(|_| Careless::Reset { to: 1 }).upgraded_from(add).run(0..20);
    let finding = Test::new(|_| Careless::Divide { by: 1 }).upgraded_from(add).check(0..20);
    assert_eq!(finding.unwrap_err().kind, FindingKind::Panic);
}

/// Returns the outcomes that the runs have reached.
fn run_seeds_twice(seeds: u64) -> BTreeSet<&'static str> {
    let mut seen = BTreeSet::new();
    for seed in 0..seeds {
        let plan = Plan::random(seed, &[generator(|_| Add(1))]).unwrap();
        let [mut cluster, mut again] = [seed; 2].map(Cluster::empty);
        cluster.run(&plan).and(again.run(&plan)).unwrap();
        assert_eq!(cluster.oracle.replies, again.oracle.replies);
        seen.extend(cluster.oracle.replies.values().filter_map(|reply| match reply {
            Ok(_) => Some("done"),
            Err(Error::Unknown(_)) => Some("unknown"),
            Err(Error::Unavailable(_)) => Some("unavailable"),
            Err(Error::NotLeader) => Some("deposed"),
            Err(error) => error.to_string().contains("quorum").then_some("guarded"),
        }));
        seen.extend(cluster.members().any(|it| it.status().installed > 0).then_some("snapshot"));
        seen.extend(
            cluster.machines.iter().any(|it| it.error == Some(Error::Removed)).then_some("removed"),
        );
        seen.extend(plan.steps.iter().filter_map(|step| match step.action {
            Action::Restore => Some("restored"),
            Action::Recover => Some("recovered"),
            Action::Move => Some("moved"),
            _ => None,
        }));
        let was_wiped = |it| cluster.has_stopped_with(it, "remove it first");
        seen.extend((0..6).any(was_wiped).then_some("wiped"));
    }
    seen
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn random_runs_reach_every_outcome_and_repeat() {
    let seen = run_seeds_twice(100);
    assert_eq!(seen.len(), 11, "{seen:?}");
}

#[test]
fn two_random_runs_repeat() {
    assert!(run_seeds_twice(2).contains("done"));
}

#[test]
fn waiting_writes_share_one_flush() {
    let mut cluster = Cluster::of_three(0);
    let before = cluster.status(1).flushes;
    (0..99).for_each(|_| _ = cluster.request(1, write(0)));
    assert_eq!(cluster.ask(1, write(0)).unwrap(), "101");
    assert_eq!(cluster.status(1).flushes, before + 1);
}

#[test]
fn a_removal_that_ends_the_majority_is_refused_even_right_after_the_crash() {
    for seed in 0..10 {
        let mut cluster = Cluster::of_three(seed);
        cluster.act(2, &Action::Crash);
        cluster.refuses(Request::Remove(2), "[3]");
        cluster.ask(0, Request::Remove(3)).unwrap();
        cluster.ask(1, Request::Remove(2)).unwrap();
        cluster.refuses(Request::Remove(1), "last voter");
        assert_eq!(cluster.ask(0, write(0)).unwrap(), "2");
    }
}

#[test]
fn impossible_members_are_refused() {
    let mut cluster = Cluster::of_three(0);
    let add = |id, machine| Request::Add { id, address: address(machine) };
    cluster.refuses(add(4, 2), "member 3 ");
    cluster.refuses(add(2, 3), "already a member");
    cluster.refuses(add(4, 3), "4 is waiting");
    cluster.refuses(Request::Remove(9), "not a member");
    cluster.ask(0, Request::Remove(3)).unwrap();
    cluster.refuses(add(3, 3), "been used");
    cluster.versions[0].name = "Other";
    cluster.act(4, &Action::Start(0));
    cluster.pass(20).unwrap();
    assert!(cluster.machines[4].error.take().unwrap().to_string().contains("runs Add"));
    assert_eq!(cluster.status(0).members.len(), 2);
}

#[test]
fn a_joiner_that_hears_nothing_does_not_become_a_member() {
    let mut cluster = Cluster::of_three(0);
    cluster.act(2, &Action::Crash);
    cluster.act(3, &Action::CutInbound);
    cluster.act(3, &Action::Start(0));
    cluster.pass(200).unwrap();
    assert_eq!(cluster.status(0).members.len(), 3);
    cluster.ask(0, write(0)).unwrap();
}

#[test]
fn a_learner_that_dies_gets_no_vote_and_is_removed() {
    let mut cluster = Cluster::of_three(0);
    cluster.act(3, &Action::Start(0));
    while cluster.status(cluster.leader()).members.len() < 4 {
        cluster.pass(1).unwrap();
    }
    cluster.crash(3);
    cluster.pass(200).unwrap();
    assert!(!cluster.status(0).members[3].voter);
    cluster.pass(150).unwrap();
    assert_eq!(cluster.status(0).members.len(), 3);
    cluster.restart(3);
    cluster.pass(30).unwrap();
    assert!(cluster.has_stopped_with(3, "removed"));
}

#[test]
fn a_leader_that_lacks_a_command_does_not_use_up_its_idempotency_key() {
    let versions = [Program { name: "Add", ..Program::of::<Careless>() }, Program::of::<Add>()];
    for since_version in [0, 1] {
        let mut cluster = Cluster::running(&versions, &[0, 1]);
        let (json, idempotency_key) = (r#"{"to":9}"#.into(), Some("key".into()));
        let reset =
            Request::Write(Call { json, idempotency_key, since_version, ..Call::default() });
        // The longer log makes it the leader again, after it is rolled back.
        let (leader, follower) = (cluster.leader(), 1 - cluster.leader());
        cluster.act(follower, &Action::CutInbound);
        cluster.request(leader, write(0));
        cluster.pass(2).unwrap();
        cluster.install(leader, 1);
        cluster.act(follower, &Action::Heal);
        let result = cluster.ask(follower, reset.clone());
        assert!(
            matches!(
                (since_version, &result),
                (0, Err(Error::Refused(_))) | (1, Err(Error::Unavailable(_)))
            ),
            "{result:?}"
        );
        cluster.install(leader, 0);
        cluster.pass(20).unwrap();
        assert_eq!(cluster.ask(follower, reset).unwrap(), "9");
    }
}

#[test]
fn a_member_whose_state_differs_from_that_of_a_majority_stops_for_good() {
    let mut cluster = Cluster::of_three(0);
    let odd = (cluster.leader() + 1) % 3;
    cluster.crash(odd);
    cluster.machines[odd].disk.kv.put("default_x".into(), "1".into());
    cluster.restart(odd);
    cluster.pass_unjudged(30);
    assert!(matches!(cluster.machines[odd].error, Some(Error::Damaged(_))));
    cluster.restart(odd);
    assert_eq!(cluster.members().count(), 2);
    let state = recovered(&cluster.disks(&[cluster.leader(), odd]), cluster.program(0)).unwrap();
    assert_eq!((count(&state), state.get(b"default_x")), (Some(1), None));
}

#[test]
fn only_the_time_with_a_leader_counts_for_retries() {
    let mut cluster = Cluster::of_three(0);
    let served = |cluster: &mut Cluster<'static>| {
        let call = Call { json: "1".into(), idempotency_key: Some("k".into()), ..Call::default() };
        cluster.ask(0, Request::Write(call)).unwrap();
        let state = State::new(cluster.members().next().unwrap().state().unwrap(), 0, 0);
        let usage = Table::<(), serde_json::Value>::in_family(IDEMPOTENCY_FAMILY, "usage");
        usage.get(&state, &()).unwrap()["served_seconds"].as_u64().unwrap()
    };
    assert_eq!(served(&mut cluster), 0);
    cluster.machines.iter_mut().for_each(|it| it.clock_offset_ms = 3_600_000);
    cluster.pass(10_000 / TICK_MS).unwrap();
    assert_eq!(served(&mut cluster), 10);
    [1, 2].into_iter().for_each(|it| cluster.crash(it));
    cluster.pass(20_000 / TICK_MS).unwrap();
    cluster.settle().unwrap();
    assert_eq!(served(&mut cluster), 10);
}

#[test]
fn full_keys_age_without_writes_and_a_restart_loses_none_of_that_time() {
    let mut cluster = Cluster::running(&[Program::of::<Add>()], &[0]);
    cluster.key_limits = Limits { old_keys: 0, old_bytes: 0, all_bytes: 1 };
    cluster.crash(0);
    cluster.restart(0);
    for key in ["k", "l"] {
        let call = Call { json: "1".into(), idempotency_key: Some(key.into()), ..Call::default() };
        cluster.ask(0, Request::Write(call)).unwrap();
    }
    let is_idle_after = |cluster: &mut Cluster<'static>, seconds: u64| {
        cluster.pass(seconds * 1000 / TICK_MS).unwrap();
        cluster.crash(0);
        cluster.restart(0);
        cluster.ask(0, Request::Read).unwrap();
        let before = cluster.status(0).applied;
        cluster.pass(3000 / TICK_MS).unwrap();
        // One entry may compact the log.
        cluster.status(0).applied - before <= 1
    };
    assert!(!is_idle_after(&mut cluster, RETRY_SECONDS - 5));
    assert!(is_idle_after(&mut cluster, 10));
    assert_eq!(cluster.status(0).idempotency_keys, 1);
}

#[test]
fn a_write_of_a_deposed_leader_has_no_effect() {
    let mut cluster = Cluster::of_three(0);
    let old = cluster.leader();
    let call = Call { json: "1".into(), term: Some(cluster.status(old).term), ..Call::default() };
    let (bound, other) = (Request::Write(call), (old + 1) % 3);
    assert_eq!(cluster.ask(other, bound.clone()), Err(Error::NotLeader));
    assert_eq!(cluster.ask(old, bound.clone()).unwrap(), "2");
    cluster.act(old, &Action::Pause { ticks: 80 });
    assert_eq!(cluster.ask(other, write(0)).unwrap(), "3");
    assert_eq!(cluster.ask(old, bound), Err(Error::NotLeader));
    assert_eq!(cluster.ask(old, write(0)).unwrap(), "4");
}

#[test]
fn all_members_move_at_once_with_a_new_list_even_to_each_others_addresses() {
    for step in [1, 3] {
        let mut cluster = Cluster::of_three(0);
        THREE.into_iter().for_each(|machine| cluster.crash(machine));
        cluster.machines.rotate_right(step);
        let moved = THREE.map(|machine| machine + step);
        for (id, machine) in (1..).zip(moved) {
            cluster.machines[machine].start = Start::Fixed(id, moved.map(address).into());
        }
        cluster.settle().unwrap();
        assert_eq!(cluster.ask(step, write(0)).unwrap(), "2");
    }
}

#[test]
fn a_refused_node_in_a_restart_loop_holds_up_no_other_change() {
    for (seed, refused) in (0..4).flat_map(|seed| THREE.map(|machine| (seed, machine))) {
        let mut cluster = Cluster::of_three(seed);
        cluster.machines[refused] = Default::default();
        let join = Action::Start((refused + 1) % 3);
        cluster.act(3, &join);
        for _ in 0..100 {
            cluster.act(refused, &join);
            cluster.pass(1).unwrap();
            cluster.act(refused, &Action::Crash);
        }
        assert_eq!(cluster.status(3).members.iter().filter(|it| it.voter).count(), 4, "{seed}");
    }
}

#[test]
fn a_shutdown_hands_over_within_half_an_election_timeout() {
    let mut cluster = Cluster::of_three(0);
    let leader = cluster.leader();
    let request = cluster.request(leader, write(0));
    cluster.act(leader, &Action::Shutdown);
    cluster.pass(5).unwrap();
    assert!(cluster.oracle.replies[&request].is_ok());
    assert!(cluster.machines[leader].member.is_none() && cluster.leader() != leader);
}

#[test]
fn a_new_command_waits_until_all_members_are_upgraded() {
    let mut cluster = Cluster::of_three(0);
    cluster.versions[0].version = 1;
    for machine in THREE {
        assert!(matches!(cluster.ask(0, write(1)), Err(Error::Unavailable(_))));
        cluster.act(machine, &Action::Crash);
        cluster.restart(machine);
        cluster.pass(20).unwrap();
    }
    assert_eq!(cluster.ask(0, write(1)).unwrap(), "2");
}
