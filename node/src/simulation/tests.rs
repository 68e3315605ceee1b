//! The node's own promises, in virtual time: random runs, and an operator's mistakes.

mod lives;
mod replacements;

use std::collections::BTreeSet;
use std::ops::Range;
use std::panic::resume_unwind;
use std::thread;

use raft_kv::{Engines, MemEngine};
use serde::{Deserialize, Serialize};

use super::cluster::Cluster;
use super::network::address;
use super::plan::{Action, Plan};
use super::reference::Demands;
use super::{FindingKind, Test, generator};
use crate::backup;
use crate::command::Command;
use crate::error::{Error, Result};
use crate::identity::COMMANDS_FORMAT;
use crate::machine::Program;
use crate::member::Request;
use crate::options::Start;
use crate::rng::Rng;
use crate::state::{State, Table};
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

/// Half of the seeds have one version. The others upgrade the program, or the node itself.
fn run_seeds(seeds: Range<u64>) {
    let of_kinds = |kinds: &'static [u64]| seeds.clone().filter(|it| kinds.contains(&(it % 4)));
    let mut from_old_release = Test::new(add).upgraded_from(add);
    from_old_release.versions[0].format = COMMANDS_FORMAT;
    Test::new(add).run(of_kinds(&[0, 1]));
    careless_upgrade().run(of_kinds(&[2]));
    from_old_release.run(of_kinds(&[3]));
}

fn write(since_version: u32) -> Request {
    Request::Write(Call { json: "1".into(), since_version, ..Call::default() })
}

/// What `--recover` makes of these disks.
fn recovered(disks: &[Engines], program: Program) -> Result<MemEngine> {
    backup::recover(disks, program).map(MemEngine::from_iter)
}

fn count(stored: &MemEngine) -> Option<u64> {
    COUNT.get(&State::new(stored, 0, 0), &())
}

impl Cluster<'static> {
    /// The founders run the first version, and have acknowledged one write.
    fn running(versions: &[Program], founders: &[usize]) -> Self {
        let mut cluster = Self::new(versions, Demands { may_panic: true, rules: &[] }, 0);
        founders.iter().for_each(|&machine| cluster.found(machine, founders));
        cluster.ask(0, write(0)).unwrap();
        cluster.pass(20).unwrap();
        cluster
    }

    fn disks(&self, machines: &[usize]) -> Vec<Engines> {
        machines.iter().map(|&it| self.machines[it].disk.clone()).collect()
    }

    fn empty(seed: u64) -> Self {
        Self::new(&[Program::of::<Add>()], Demands::default(), seed)
    }

    fn of_three(seed: u64) -> Self {
        let mut cluster = Self::empty(seed);
        THREE.into_iter().for_each(|machine| cluster.found(machine, &THREE));
        cluster.ask(0, write(0)).unwrap();
        cluster.pass(20).unwrap();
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
    run_seeds(0..4);
    // All listed peers lose their disks after others have joined. Only one run in 10,000 has that.
    run_seeds(668..672);
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn the_search_finds_the_faults_of_a_log_that_carries_commands() {
    let changed_effect = Test::new(|_| Careless::Add(5)).upgraded_from(add);
    let panic = Test { may_panic: true, ..Test::new(|rng| Careless::Divide { by: rng.below(9) }) };
    for (mut test, symptom) in [(changed_effect, "diverged"), (panic, "member stopped")] {
        test.run(0..10);
        test.versions.iter_mut().for_each(|it| it.format = COMMANDS_FORMAT);
        let finding = test.check(0..10).unwrap_err();
        assert!(finding.message.contains(symptom), "{finding}");
    }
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
        for machine in &cluster.machines {
            seen.extend(matches!(machine.start, Start::Restore(_)).then_some("restored"));
            seen.extend(matches!(machine.start, Start::Recover(_)).then_some("recovered"));
        }
        seen.extend((0..6).any(|it| cluster.has_stopped_with(it, "--abandon")).then_some("wiped"));
    }
    seen
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn random_runs_reach_every_outcome_and_repeat() {
    let seen = run_seeds_twice(100);
    assert_eq!(seen.len(), 10, "{seen:?}");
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
fn a_mistyped_list_does_not_reach_into_another_cluster() {
    let mut cluster = Cluster::empty(0);
    [3, 4].into_iter().for_each(|machine| cluster.found(machine, &[3, 4, 2]));
    cluster.found(2, &THREE);
    cluster.ask(3, write(0)).unwrap();
    cluster.pass(50).unwrap();
    assert_eq!(cluster.identity(2).cluster, 0);
    let status = cluster.status(2);
    assert!(status.term == 0 && status.warning.unwrap().contains("initial members"));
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
fn a_silent_learner_of_the_old_release_stays() {
    let new = Program::of::<Add>();
    let mut cluster = Cluster::running(&[Program { format: COMMANDS_FORMAT, ..new }], &THREE);
    cluster.act(3, &Action::Start(0));
    while cluster.status(cluster.leader()).members.len() < 4 {
        cluster.pass(1).unwrap();
    }
    cluster.act(3, &Action::Pause { ticks: 400 });
    assert_eq!(cluster.settle().unwrap().members.len(), 4);
}

#[test]
fn a_founder_with_another_program_is_refused() {
    let mut cluster = Cluster::empty(0);
    (0..2).for_each(|machine| cluster.found(machine, &THREE));
    cluster.versions[0].name = "Other";
    cluster.found(2, &THREE);
    cluster.ask(0, write(0)).unwrap();
    cluster.pass(20).unwrap();
    assert!(cluster.has_stopped_with(2, "different programs"));
}

fn check_members_of_abandoned_clusters(seeds: u64) {
    for (seed, leftover, is_first) in
        (0..seeds).map(|it| (it, 2 + usize::from(it % 2 == 0), it % 4 < 2))
    {
        let mut old = Cluster::of_three(seed);
        old.act(3, &Action::Start(0));
        old.ask(3, write(0)).unwrap();
        let mut cluster = Cluster::empty(100 + seed);
        cluster.machines.iter_mut().for_each(|it| it.abandon_cluster = old.oracle.cluster());
        (0..leftover).for_each(|machine| cluster.found(machine, &THREE));
        cluster.pass(if is_first { 0 } else { 100 }).unwrap();
        old.pass(50).unwrap();
        cluster.machines[leftover] = std::mem::take(&mut old.machines[leftover]);
        cluster.pass(100).unwrap();
        assert_eq!(cluster.ask(0, write(0)).unwrap(), "1");
        assert_eq!(cluster.members().count(), leftover + 1);
        assert!(cluster.status(0).refused_packets > 0);
    }
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_member_of_an_abandoned_cluster_changes_nothing() {
    check_members_of_abandoned_clusters(20);
}

#[test]
fn a_member_of_an_abandoned_cluster_changes_nothing_with_two_seeds() {
    check_members_of_abandoned_clusters(2);
}

#[test]
fn a_late_survivor_stops_a_cluster_in_use_only_from_the_place_of_an_absent_founder() {
    for (leftover, running) in [(2, 1), (3, 4)] {
        let (mut old, mut cluster) = (Cluster::of_three(0), Cluster::empty(1));
        old.act(3, &Action::Start(0));
        old.pass(50).unwrap();
        (0..leftover).for_each(|machine| cluster.found(machine, &THREE));
        cluster.ask(0, write(0)).unwrap();
        cluster.pass(5).unwrap();
        cluster.machines[leftover] = std::mem::take(&mut old.machines[leftover]);
        cluster.pass(30).unwrap();
        assert_eq!(cluster.members().count(), running);
        assert!(cluster.machines[leftover].member.is_some());
        assert_eq!(cluster.has_stopped_with(0, "acknowledged"), running == 1);
        assert_eq!(count(&recovered(&cluster.disks(&[0]), cluster.program(0)).unwrap()), Some(1));
    }
}

#[test]
fn a_restore_or_recovery_beside_the_running_cluster_must_abandon_it() {
    for recovers in [false, true] {
        let mut cluster = Cluster::of_three(0);
        cluster.back_up(2);
        cluster.archive.folders.insert("old".into(), cluster.machines[2].disk.clone());
        cluster.wipe(2);
        let recovery = Start::Recover(vec!["old".into()]);
        cluster.start(2, if recovers { recovery } else { cluster.start_from_backup() });
        cluster.request(2, Request::Read);
        cluster.pass(50).unwrap();
        assert!(cluster.has_stopped_with(2, "--abandon-cluster"));
        cluster.machines[2].abandon_cluster = cluster.oracle.cluster();
        cluster.restart(2);
        cluster.pass(50).unwrap();
        assert_eq!(cluster.status(2).leader, Some(1));
    }
}

#[test]
fn a_founder_with_a_corrected_list_serves_while_another_is_absent() {
    let (mut cluster, five) = (Cluster::empty(0), [0, 1, 2, 3, 4]);
    THREE.into_iter().for_each(|machine| cluster.found(machine, &five));
    cluster.ask(0, write(0)).unwrap();
    cluster.found(3, &[0, 1, 2, 3, 5]);
    cluster.pass(20).unwrap();
    assert!(cluster.has_stopped_with(3, "initial members"));
    cluster.machines[3].start = Start::Fixed(4, five.map(address).into());
    for expected in ["2", "3"] {
        cluster.restart(3);
        assert_eq!(cluster.ask(3, write(0)).unwrap(), expected);
        cluster.crash(3);
    }
}

#[test]
fn a_wiped_founder_stays_out_even_if_a_member_that_never_met_it_admits_it() {
    let (mut cluster, five) = (Cluster::empty(0), [0, 1, 2, 3, 4]);
    THREE.into_iter().for_each(|machine| cluster.found(machine, &five));
    cluster.ask(0, write(0)).unwrap();
    cluster.pass(20).unwrap();
    cluster.crash(2);
    for _ in 0..2 {
        cluster.found(3, &five);
        cluster.pass(50).unwrap();
    }
    assert!(cluster.has_stopped_with(3, "lost its disk"));
    (0..2).for_each(|machine| cluster.crash(machine));
    (2..4).for_each(|machine| cluster.restart(machine));
    cluster.pass(50).unwrap();
    assert_eq!(Some(cluster.identity(3).cluster), cluster.oracle.cluster());
    cluster.crash(3);
    cluster.restart(3);
    assert!(cluster.machines[3].member.is_none());
}

#[test]
fn a_recovery_leaves_out_the_logged_command_that_ended_the_cluster() {
    let old = Program { format: COMMANDS_FORMAT, ..Program::of::<Careless>() };
    for founders in [&THREE[..1], &THREE] {
        let mut cluster = Cluster::running(&[old], founders);
        cluster.request(0, Request::Write(Call { json: r#"{"by":0}"#.into(), ..Call::default() }));
        for _ in 0..1000 {
            founders.iter().for_each(|&machine| cluster.restart(machine));
            // The oracle objects to each stop.
            let _ = cluster.pass(1);
        }
        assert!(founders.iter().any(|&it| cluster.has_stopped_with(it, "panicked")));
        assert_eq!(count(&recovered(&cluster.disks(founders), old).unwrap()), Some(2));
    }
}

#[test]
fn a_recovery_never_leaves_out_a_command_that_has_run() {
    let old = Program { format: COMMANDS_FORMAT, ..Program::of::<Add>() };
    let mut cluster = Cluster::running(&[old], &THREE);
    let before = cluster.machines[0].disk.kv.clone();
    (0..2).for_each(|_| drop(cluster.ask(0, write(0)).unwrap()));
    // Release 0.4.0 leaves effects unflushed.
    cluster.machines[0].disk.kv = before;
    let broken = Program { execute: |_, _| Err("a panic".into()), ..old };
    assert!(matches!(recovered(&cluster.disks(&[0]), broken), Err(Error::Apply(_))));
    assert_eq!(count(&recovered(&cluster.disks(&[0]), old).unwrap()), Some(3));
}

/// The manual of 0.4.0 allows this, so commands that wait for a replay must not stop the start.
#[test]
fn the_upgrade_from_the_old_release_may_raise_the_version() {
    let new = Program { version: 1, ..Program::of::<Add>() };
    let old = Program { version: 0, format: COMMANDS_FORMAT, ..new };
    let mut cluster = Cluster::running(&[old, new], &[0]);
    assert_eq!(cluster.ask(0, write(0)).unwrap(), "2");
    assert_eq!(count(&cluster.machines[0].disk.kv), Some(1));
    cluster.install(0, 1);
    assert_eq!(cluster.ask(0, write(1)).unwrap(), "3");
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
fn wiped_founders_remember_the_survivor_until_it_is_wiped_too() {
    let mut cluster = Cluster::of_three(0);
    (0..2).for_each(|machine| cluster.found(machine, &THREE));
    cluster.pass(5).unwrap();
    assert_eq!(cluster.members().count(), 1);
    cluster.crash(2);
    (0..2).for_each(|machine| cluster.restart(machine));
    assert!(matches!(cluster.ask(0, Request::Read), Err(Error::Unavailable(_))));
    cluster.oracle.replace_cluster(Default::default(), true).unwrap();
    cluster.found(2, &THREE);
    assert_eq!(cluster.ask(0, write(0)).unwrap(), "1");
}

#[test]
fn a_member_whose_state_differs_from_that_of_a_majority_stops_for_good() {
    let mut cluster = Cluster::of_three(0);
    let odd = (cluster.leader() + 1) % 3;
    cluster.crash(odd);
    cluster.machines[odd].disk.kv.put("default_x".into(), "1".into());
    // The oracle would see the difference first, so it watches another cluster.
    cluster.oracle = Cluster::of_three(1).oracle;
    cluster.restart(odd);
    cluster.pass(30).unwrap_err();
    assert!(matches!(cluster.machines[odd].error, Some(Error::Damaged(_))));
    cluster.restart(odd);
    assert_eq!(cluster.members().count(), 2);
    let state = recovered(&cluster.disks(&[cluster.leader(), odd]), cluster.program(0)).unwrap();
    assert_eq!((count(&state), state.get(b"default_x")), (Some(1), None));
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
fn a_founder_keeps_its_position_even_at_its_own_address() {
    let mut cluster = Cluster::of_three(0);
    cluster.crash(0);
    cluster.machines[0].start = Start::Fixed(2, [1, 0, 2].map(address).into());
    cluster.restart(0);
    assert!(cluster.machines[0].member.is_none());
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
fn a_node_that_a_longer_list_adds_is_told_to_join() {
    let mut cluster = Cluster::of_three(0);
    cluster.found(3, &[0, 1, 2, 3, 4]);
    cluster.pass(20).unwrap();
    assert!(cluster.has_stopped_with(3, "--join") && !cluster.has_stopped_with(3, "--peers"));
}

#[test]
fn removed_founders_found_nothing_beside_a_member_that_never_met_them() {
    for founders in [&THREE[..1], &THREE] {
        let mut cluster = Cluster::running(&[Program::of::<Add>()], founders);
        for (new, old) in [(3, founders), (4, &[3])] {
            cluster.act(new, &Action::Start(old[0]));
            cluster.pass(50).unwrap();
            for &machine in old {
                cluster.ask(new, Request::Remove(cluster.identity(machine).id)).unwrap();
                cluster.pass(20).unwrap();
                cluster.wipe(machine);
            }
        }
        for &machine in founders {
            cluster.found(machine, founders);
            cluster.request(machine, Request::Read);
        }
        cluster.pass(100).unwrap();
        assert!(founders.iter().all(|&it| cluster.has_stopped_with(it, "--abandon-cluster")));
        assert_eq!(cluster.status(4).members.len(), 1);
    }
}

#[test]
fn a_founder_of_another_cluster_at_a_vacant_address_does_not_join_and_may_abandon_it() {
    let mut cluster = Cluster::of_three(0);
    cluster.wipe(2);
    cluster.ask(0, Request::Remove(3)).unwrap();
    cluster.found(2, &[2, 3]);
    cluster.pass(30).unwrap();
    assert!(cluster.has_stopped_with(2, "--abandon-cluster"));
    cluster.machines[2].abandon_cluster = cluster.oracle.cluster();
    cluster.restart(2);
    cluster.found(3, &[2, 3]);
    cluster.pass(80).unwrap();
    assert!(cluster.status(2).leader.is_some());
    assert_ne!(cluster.status(2).cluster, cluster.status(0).cluster);
    assert_eq!((cluster.status(0).members.len(), cluster.status(0).warning), (2, None));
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
fn a_founder_can_start_after_the_others_were_replaced() {
    let mut cluster = Cluster::empty(0);
    (0..2).for_each(|machine| cluster.found(machine, &THREE));
    (3..5).for_each(|machine| cluster.act(machine, &Action::Start(0)));
    cluster.pass(100).unwrap();
    (1..=2).for_each(|id| drop(cluster.ask(3, Request::Remove(id)).unwrap()));
    (0..2).for_each(|machine| cluster.act(machine, &Action::Crash));
    cluster.found(2, &THREE);
    assert_eq!(cluster.ask(2, write(0)).unwrap(), "1");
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
