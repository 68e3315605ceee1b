//! Every run checks the answers to clients, with and without sessions. Each answer must follow from
//! the log, and so must the final contents of the stores.

use raft_model::invariants::Invariant;
use raft_model::scenario::nemesis::NemesisSettings;
use raft_model::scenario::{ClientFault, Command, DiskFault, Op, Scenario, TimedCommand};
use raft_world::judge::{RunConfig, judge};
use raft_world::{ClusterVariant, DriverBugs, StoreBug, World};

/// A scenario with the default settings, in which one client sends these operations, one a second.
fn asked(ops: impl IntoIterator<Item = Op>) -> Scenario {
    let timed = |(second, op): (u64, Op)| TimedCommand {
        at_us: second * 1_000_000,
        command: Command::request(op),
    };
    let commands = (3..).zip(ops).map(timed).collect();
    Scenario { peers: 3, commands, ..Scenario::new(1) }
}

fn put(key: &str, value: &str) -> Op {
    Op::Put { key: key.into(), value: value.into() }
}

fn get(key: &str) -> Op {
    Op::Get { key: key.into() }
}

/// The rule that a store with this bug breaks. A correct store must break none.
fn broken(scenario: &Scenario, store: StoreBug) -> Option<Invariant> {
    let honest = judge(scenario, ClusterVariant::default()).unwrap();
    assert_eq!(honest.violation, None);
    let variant = ClusterVariant::from(DriverBugs { store, ..DriverBugs::default() });
    judge(scenario, variant).unwrap().violation.map(|violation| violation.invariant)
}

#[test]
fn half_of_an_acknowledged_batch_is_missed_without_sessions() {
    let batch = Op::Batch { ops: vec![put("a", "1"), put("b", "2")] };
    let read = asked([batch.clone(), get("b")]);
    assert!(!read.settings.sessions);
    assert_eq!(broken(&read, StoreBug::LosesEndOfBatch), Some(Invariant::Linearizability));
    let unread = asked([batch]);
    assert_eq!(broken(&unread, StoreBug::LosesEndOfBatch), Some(Invariant::AcknowledgedWrites));
}

#[test]
fn the_number_of_deleted_keys_is_judged() {
    let range = Op::DeleteRange { start: "a".into(), end: "c".into() };
    let scenario = asked([put("a", "1"), put("b", "2"), put("c", "3"), range]);
    for bug in [StoreBug::MiscountsRange, StoreBug::DeletesEndOfRange] {
        assert_eq!(broken(&scenario, bug), Some(Invariant::Linearizability), "{bug:?}");
    }
}

#[test]
fn the_answer_to_a_retry_is_judged() {
    let swap = |old: Option<&str>, new: &str| Op::Cas {
        key: "k".into(),
        expected: old.map(Into::into),
        new: Some(new.into()),
    };
    let mut scenario = asked([get("k"), swap(None, "1"), swap(Some("1"), "2")]);
    scenario.settings.sessions = true;
    let twice = Command::Clients { fault: ClientFault::Duplicate { permille: 1_000 } };
    scenario.commands.insert(0, TimedCommand { at_us: 0, command: twice });
    assert_eq!(broken(&scenario, StoreBug::ForgetsAnswers), Some(Invariant::ExactlyOnce));
}

/// A store drops large answers and keeps their sessions, so their clients go on.
#[test]
fn a_session_whose_answer_was_dropped_for_its_size_is_no_false_alarm() {
    let read =
        |client| Command::Request { client, op: Op::Batch { ops: vec![get("k"); 16] }, to: None };
    let mut scenario = asked([put("k", &"x".repeat(64 << 10))]);
    scenario.settings.sessions = true;
    // Each answer has 1 MiB. Late copies ask for answers that are gone.
    let delay = raft_model::scenario::Span { min_us: 7_000_000, max_us: 7_000_000 };
    let late = Command::Clients { fault: ClientFault::Replay { permille: 1_000, delay } };
    let commands = [late].into_iter().chain((1..=8).chain(1..=8).map(read));
    let timed =
        |(second, command): (u64, Command)| TimedCommand { at_us: second * 1_000_000, command };
    scenario.commands.extend((5..).zip(commands).map(timed));
    assert_eq!(judge(&scenario, ClusterVariant::default()).unwrap().violation, None);
}

/// The reference store forgets old states. It must still know the values that they left.
#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_wrong_store_is_noticed_after_many_long_values() {
    let fill = |round: u8| {
        let value = char::from(b'0' + round).to_string().repeat(64 << 10);
        Op::Batch { ops: vec![put("long", &value); 15].into_iter().chain([get("old")]).collect() }
    };
    let read = Op::Batch { ops: vec![get("long"); 16] };
    let ops =
        [put("old", "1")].into_iter().chain((0..25).flat_map(|round| [fill(round), read.clone()]));
    let range = Op::DeleteRange { start: "old".into(), end: String::new() };
    let scenario = asked(ops.chain([range]));
    assert_eq!(broken(&scenario, StoreBug::MiscountsRange), Some(Invariant::Linearizability));
}

fn check_without_sessions(seeds: u64) {
    let mut trial = RunConfig::honest(NemesisSettings {
        faults_us: Some(10_000_000),
        requests_per_second: Some(10),
        ..NemesisSettings::default()
    });
    trial.tweak = |settings| settings.sessions = false;
    for seed in 0..seeds {
        assert_eq!(trial.run(seed).unwrap().violation, None, "seed {seed}");
    }
}

/// Without sessions each copy of a write takes effect. That is not an error.
#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_write_that_comes_twice_without_a_session_may_take_effect_twice() {
    check_without_sessions(8);
}

#[test]
fn one_seed_without_sessions_has_no_violation() {
    check_without_sessions(1);
}

#[test]
fn a_run_that_begins_with_data_is_judged_from_there() {
    let before = asked([put("k", "old"), put("l", "old")]);
    let mut world = World::new(&before).unwrap();
    world.run_until(10_000_000);
    for sessions in [false, true] {
        let mut scenario =
            Scenario { start: Some(Box::new(world.disks_after_power_cut())), ..before.clone() };
        scenario.settings.sessions = sessions;
        let later = [Command::request(get("k")), Command::HealAll];
        let timed =
            |(second, command): (u64, Command)| TimedCommand { at_us: second * 1_000_000, command };
        scenario.commands = (15..).step_by(5).zip(later).map(timed).collect();
        assert_eq!(
            judge(&scenario, ClusterVariant::default()).unwrap().violation,
            None,
            "{sessions}"
        );
    }
}

/// The peer stops because its disk is full when it receives the write. After a restart it receives
/// copies of the write and answers them. Those answers must not count for the lost entry.
#[test]
fn a_peer_that_stops_during_a_write_need_not_answer_it() {
    let range = Op::DeleteRange { start: "k0".into(), end: "k1".into() };
    let disk = |fault| Command::Disk { peer: 1, fault };
    let storm = Command::Clients { fault: ClientFault::Storm { copies: 10 } };
    let commands = [
        (7_500, disk(DiskFault::Full)),
        (7_500, Command::Request { client: 0, op: range, to: None }),
        (30_000, disk(DiskFault::Mend)),
        (30_000, Command::Restart { peer: 1 }),
        (30_000, storm),
    ];
    let commands = commands.map(|(at_us, command)| TimedCommand { at_us, command }).into();
    let scenario = Scenario { peers: 1, commands, ..Scenario::new(386) };
    assert_eq!(judge(&scenario, ClusterVariant::default()).unwrap().violation, None);
}
