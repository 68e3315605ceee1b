//! Runs that start from the disks of an earlier run. This is like a restart after a power cut, even
//! if the disks are damaged.

use bytes::Bytes;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use raft_model::scenario::{
    Command, DiskContents, DiskFault, InitialDisks, MemberChange, Op, Quantity, Records, Role,
    Scenario, ScenarioError,
};
use raft_world::{Resume, World};

fn put(n: u64) -> Command {
    Command::request(Op::Put { key: format!("k{n}"), value: format!("{n}") })
}

/// A cluster with entries, a snapshot and an added store.
fn played() -> World {
    let mut scenario = Scenario { spares: 1, ..Scenario::new(5) };
    scenario.peers = 3;
    scenario.settings.log_gc_entries = 4;
    scenario.settings.sessions = true;
    let mut world = World::new(&scenario).unwrap();
    world.run_until(2_000_000);
    for n in 0..12 {
        world.apply(put(n)).unwrap();
        world.run_until(2_300_000 + n * 300_000);
    }
    let change =
        raft_model::scenario::MemberChange { store: 4, role: raft_model::scenario::Role::Voter };
    world.apply(Command::request(Op::Members { changes: vec![change] })).unwrap();
    world.run_until(8_000_000);
    assert_eq!(world.violation(), None);
    world
}

/// A scenario that starts from these disks.
fn from(world: &World, start: InitialDisks) -> Scenario {
    let commands = Vec::new();
    Scenario { start: Some(Box::new(start)), commands, ..world.scenario().clone() }
}

#[test]
fn a_run_goes_on_from_the_disks_of_an_earlier_one() {
    let before = played();
    let scenario = from(&before, before.disks_after_power_cut());
    let mut world = World::new(&scenario).unwrap();
    assert_eq!((world.now_us(), world.epoch()), (8_000_000, 1));
    world.apply(Command::request(Op::Get { key: "k11".into() })).unwrap();
    world.run_until(12_000_000);
    assert_eq!(world.violation(), None);
    let read = world.requests().last().unwrap();
    assert!(read.id > before.last_request());
    assert_eq!(read.outcome.as_ref().unwrap().to_string(), "= 11");
    // The scenario contains everything that is needed to repeat the run, with the commands since
    // the restart.
    let json = serde_json::to_string(world.scenario()).unwrap();
    let mut again = World::new(&serde_json::from_str(&json).unwrap()).unwrap();
    again.run_until(12_000_000);
    assert_eq!(again.digest(), world.digest());
    // The same works for another restart.
    let next = World::new(&from(&world, world.disks_after_power_cut())).unwrap();
    assert_eq!(next.epoch(), 2);
}

#[test]
fn it_is_the_same_run_as_one_that_is_resumed() {
    let before = played();
    let disks = before.nodes().map(|(id, node)| (id, node.disk().clone())).collect();
    let resume = Resume {
        now_us: 8_000_000,
        epoch: 1,
        last_request: before.last_request(),
        disks,
        ..Resume::default()
    };
    let start = resume.initial_disks(4);
    assert_eq!(start, before.disks_after_power_cut());
    let mut resumed =
        World::resume(&Scenario { commands: vec![], ..before.scenario().clone() }, resume).unwrap();
    let mut started = World::new(&from(&before, start)).unwrap();
    for world in [&mut resumed, &mut started] {
        world.run_until(11_000_000);
    }
    assert_eq!(resumed.digest(), started.digest());
    assert_eq!(resumed.scenario(), started.scenario(), "what was resumed can be handed on");
}

#[test]
fn disks_with_too_large_clocks_or_counters_are_refused() {
    let refused = |resume: Resume| World::resume(&Scenario::new(1), resume).unwrap_err();
    for resume in [
        Resume { now_us: u64::MAX - 1, ..Resume::default() },
        Resume { epoch: u64::MAX, ..Resume::default() },
        Resume { last_request: u64::MAX, ..Resume::default() },
    ] {
        assert!(matches!(refused(resume), ScenarioError::Range { .. }));
    }
}

/// The next run, through the JSON of a link.
fn after_power_cut(world: &World) -> World {
    let json = serde_json::to_string(&from(world, world.disks_after_power_cut())).unwrap();
    World::new(&serde_json::from_str(&json).unwrap()).unwrap()
}

fn play(world: &mut World, commands: impl IntoIterator<Item = Command>) {
    commands.into_iter().for_each(|command| world.apply(command).unwrap());
    world.run_until(world.now_us() + 3_000_000);
    assert_eq!(world.violation(), None);
}

#[test]
fn a_bad_disk_keeps_its_peer_down_for_the_same_reason_until_it_is_repaired() {
    let disk = |fault| Command::Disk { peer: 2, fault };
    let corrupt = |record| disk(DiskFault::Corrupt { record });
    // In the last case, the torn write overwrites a corrupt record.
    let all_and_tear = (0..60).map(corrupt).chain([disk(DiskFault::Tear)]).collect();
    for faults in [vec![disk(DiskFault::Tear)], vec![corrupt(3)], all_and_tear] {
        let mut before = World::new(&Scenario::new(1)).unwrap();
        play(&mut before, [put(1)]);
        play(&mut before, faults.into_iter().chain([put(2)]));
        play(&mut before, [Command::Crash { peer: 2 }, Command::Restart { peer: 2 }]);
        let mut world = after_power_cut(&after_power_cut(&before));
        let reason = before.node(2).unwrap().failure();
        assert!(reason.is_some() && world.node(2).unwrap().failure() == reason);
        play(&mut world, [Command::HealAll, put(3)]);
        let store = |id| world.node(id).unwrap().peer().unwrap().storage().fingerprint();
        assert_eq!(store(2), store(1));
    }
}

#[test]
fn a_disk_that_has_lost_data_or_lied_stays_untrusted() {
    for fault in [DiskFault::Wipe, DiskFault::RollBack, DiskFault::Lie] {
        let mut before = World::new(&Scenario::new(1)).unwrap();
        let faults = [DiskFault::KeepImage, fault].map(|fault| Command::Disk { peer: 2, fault });
        play(&mut before, faults.into_iter().chain([put(1)]));
        let world = after_power_cut(&after_power_cut(&before));
        assert!(world.has_lost_durable_data() && world.node(2).unwrap().is_outside_the_model());
    }
}

#[test]
fn a_peer_that_has_missed_a_change_of_members_violates_nothing_at_the_next_start() {
    let mut before = World::new(&Scenario::new(1)).unwrap();
    let changes = vec![MemberChange { store: 5, role: Role::Gone }];
    play(&mut before, [Command::Crash { peer: 1 }, Command::request(Op::Members { changes })]);
    play(&mut after_power_cut(&before), [put(1)]);
}

#[test]
fn only_the_peer_with_an_invalid_disk_stops() {
    let before = played();
    let mut start = before.disks_after_power_cut();
    let garbage = |(key, _): (&Bytes, &Bytes)| (key.clone(), Bytes::from_static(&[0xff; 7]));
    start.disks[1].raft = start.disks[1].raft.iter().map(garbage).collect();
    let mut world = World::new(&from(&before, start)).unwrap();
    assert!(world.node(2).unwrap().failure().is_some());
    world.apply(put(99)).unwrap();
    world.run_until(14_000_000);
    // The first request opens a session, so look for the write.
    let asked = |request: &&raft_world::client::Request| matches!(request.op, Op::Put { .. });
    let request = world.requests().find(asked).unwrap();
    assert_eq!(request.outcome.as_ref().unwrap().to_string(), "ok");
}

#[test]
fn too_large_disks_are_refused_by_name() {
    let before = played();
    let refused = |change: &dyn Fn(&mut InitialDisks)| {
        let mut start = before.disks_after_power_cut();
        change(&mut start);
        World::new(&from(&before, start)).unwrap_err().quantity().unwrap()
    };
    let records = |key: usize, value: usize, count: usize| -> Records {
        let record = |n: usize| {
            let mut name = vec![0; key];
            name.extend(n.to_be_bytes());
            (Bytes::from(name), Bytes::from(vec![0; value]))
        };
        (0..count).map(record).collect()
    };
    assert_eq!(refused(&|s| drop(s.disks.pop())), Quantity::NumberOfDisks);
    assert_eq!(refused(&|s| s.disks.push(DiskContents::default())), Quantity::NumberOfDisks);
    assert_eq!(refused(&|s| s.now_us = u64::MAX), Quantity::TimeOfStart);
    assert_eq!(refused(&|s| s.epoch = u64::MAX), Quantity::NumberOfPowerCuts);
    assert_eq!(refused(&|s| s.last_request = u64::MAX), Quantity::NumberOfLastRequest);
    assert_eq!(refused(&|s| s.disks[0].kv = records(2_000, 1, 1)), Quantity::LengthOfRecordKey);
    assert_eq!(refused(&|s| s.disks[0].kv = records(1, 2 << 20, 1)), Quantity::LengthOfRecord);
    assert_eq!(refused(&|s| s.disks[0].kv = records(1, 0, 100_001)), Quantity::NumberOfRecords);
    assert_eq!(refused(&|s| s.disks[0].kv = records(1, 1 << 20, 5)), Quantity::BytesOfDisks);
    let json = |disk: &str| {
        let start = format!(r#"{{"now_us":1,"epoch":1,"disks":[{disk}]}}"#);
        let json = format!(r#"{{"version":1,"seed":1,"peers":1,"start":{start}}}"#);
        serde_json::from_str::<Scenario>(&json).map_err(|error| error.to_string())
    };
    assert!(json(r#"{"raft":["AA","AA"],"kv":[]}"#).is_ok());
    assert!(json(r#"{"raft":["AA"],"kv":[]}"#).unwrap_err().contains("missing its value"));
    assert!(json(r#"{"raft":["A","AA"],"kv":[]}"#).unwrap_err().contains("valid base64"));
    let ten = [r#"{"raft":[],"kv":[]}"#; 10].join(",");
    assert!(json(&ten).unwrap_err().contains("limit of 9"));
}

/// The damage to one record.
#[derive(Clone, Debug)]
enum Harm {
    Delete,
    Flip {
        at: prop::sample::Index,
        bit: u8,
    },
    Cut {
        at: prop::sample::Index,
    },
    Set {
        at: prop::sample::Index,
        bytes: Vec<u8>,
    },
    /// The value replaces the value of another record.
    Misdirect {
        to: prop::sample::Index,
    },
    /// One bit of the key is changed.
    Rename {
        at: prop::sample::Index,
        bit: u8,
    },
    Add {
        key: Vec<u8>,
        value: Vec<u8>,
    },
}

fn harm() -> impl Strategy<Value = Harm> {
    let at = any::<prop::sample::Index>;
    // Limits of number types, encoded as varints of protobuf.
    let number =
        prop::sample::select(vec![0, 1, 0x7f, 0x80, u64::from(u32::MAX), 1 << 62, u64::MAX]);
    let varint = number.prop_map(varint);
    prop_oneof![
        Just(Harm::Delete),
        (at(), 0..8_u8).prop_map(|(at, bit)| Harm::Flip { at, bit }),
        at().prop_map(|at| Harm::Cut { at }),
        (at(), varint).prop_map(|(at, bytes)| Harm::Set { at, bytes }),
        at().prop_map(|to| Harm::Misdirect { to }),
        (at(), 0..8_u8).prop_map(|(at, bit)| Harm::Rename { at, bit }),
        (prop::collection::vec(any::<u8>(), 1..24), prop::collection::vec(any::<u8>(), 0..24))
            .prop_map(|(key, value)| Harm::Add { key, value }),
    ]
}

impl Harm {
    fn apply(&self, records: &Records, which: prop::sample::Index) -> Records {
        let mut list: Vec<_> = records.iter().map(|(k, v)| (k.to_vec(), v.to_vec())).collect();
        if list.is_empty() {
            return records.clone();
        }
        let which = which.index(list.len());
        let (key, value) = list[which].clone();
        match self {
            Self::Delete => drop(list.remove(which)),
            Self::Flip { at, bit } if !value.is_empty() => {
                list[which].1[at.index(value.len())] ^= 1 << bit;
            }
            Self::Cut { at } => list[which].1.truncate(at.index(value.len() + 1)),
            Self::Set { at, bytes } => {
                // Replace the varint after a tag, which changes the value of a field.
                let at = at.index(value.len() + 1);
                let end = value[at..].iter().position(|byte| byte & 0x80 == 0);
                let end = end.map_or(value.len(), |end| at + end + 1);
                list[which].1.splice(at..end, bytes.iter().copied());
            }
            Self::Misdirect { to } => {
                let to = to.index(list.len());
                list[to].1 = value;
            }
            Self::Rename { at, bit } => list[which].0[at.index(key.len())] ^= 1 << bit,
            Self::Add { key, value } => list.push((key.clone(), value.clone())),
            Self::Flip { .. } => {}
        }
        list.into_iter().map(|(key, value)| (key.into(), value.into())).collect()
    }
}

/// A peer notices some kinds of damage and stops. It does not notice others.
#[test]
fn some_harm_stops_a_peer_and_some_does_not() {
    let before = played();
    let stopped = |which: usize, change: &dyn Fn(&mut Vec<u8>)| {
        let mut start = before.disks_after_power_cut();
        let records = start.disks[0].raft.iter().enumerate();
        let harmed = records.map(|(position, (key, value))| {
            let mut value = value.to_vec();
            if position == which {
                change(&mut value);
            }
            (key.clone(), Bytes::from(value))
        });
        start.disks[0].raft = harmed.collect();
        let mut world = World::new(&from(&before, start)).unwrap();
        world.run_until(world.now_us() + 2_000_000);
        world.node(1).unwrap().failure().is_some()
    };
    let records = before.disks_after_power_cut().disks[0].raft.iter().count();
    assert!(!stopped(usize::MAX, &|_| {}));
    assert!((0..records).any(|which| stopped(which, &|value| value.clear())));
    assert!((0..records).all(|which| stopped(which, &|value| value.insert(0, 0xff))));
}

/// Encodes a number as protobuf does.
fn varint(mut number: u64) -> Vec<u8> {
    let mut bytes = Vec::new();
    while number >= 0x80 {
        bytes.push(u8::try_from(number & 0x7f).unwrap() | 0x80);
        number >>= 7;
    }
    bytes.push(u8::try_from(number).unwrap());
    bytes
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn no_number_on_a_disk_is_too_large_or_too_small() {
    let before = played();
    let start = before.disks_after_power_cut();
    let with = |raft: bool, which: usize, value: Vec<u8>| {
        let mut start = start.clone();
        let disk = &mut start.disks[0];
        let engine = if raft { &mut disk.raft } else { &mut disk.kv };
        let mut records: Vec<_> = engine.iter().map(|(k, v)| (k.clone(), v.clone())).collect();
        records[which].1 = value.into();
        *engine = records.into_iter().collect();
        let mut world = World::new(&from(&before, start)).unwrap();
        let _ = world.apply(put(1));
        world.run_until(world.now_us() + 2_000_000);
    };
    let disk = &start.disks[0];
    for (raft, engine) in [(true, &disk.raft), (false, &disk.kv)] {
        // Skip the data of users, which may have any value.
        let states = engine.iter().enumerate().filter(|(_, (key, _))| key.first() == Some(&1));
        for (which, (_, value)) in states {
            let ends = |at: &usize| *at == 0 || value[at - 1] & 0x80 == 0;
            for at in (0..value.len()).filter(ends) {
                let length = value[at..].iter().position(|byte| byte & 0x80 == 0).unwrap_or(0) + 1;
                for number in [0, 1, 2, 7, 1 << 31, 1 << 63, u64::MAX - 1, u64::MAX] {
                    let mut harmed = value.to_vec();
                    harmed.splice(at..at + length, varint(number));
                    with(raft, which, harmed);
                }
            }
        }
    }
}

fn check_harmed_disks(cases: u32, rng_seed: RngSeed) {
    let config = ProptestConfig { rng_seed, ..ProptestConfig::with_cases(cases) };
    proptest!(config, |(
        harms in prop::collection::vec(
            (harm(), any::<prop::sample::Index>(), 0..4_usize, any::<bool>()), 1..4)
    )| {
        thread_local!(static PLAYED: World = played());
        let scenario = PLAYED.with(|before| {
            let mut start = before.disks_after_power_cut();
            for (harm, which, disk, raft) in &harms {
                let disk = &mut start.disks[*disk];
                let engine = if *raft { &mut disk.raft } else { &mut disk.kv };
                *engine = harm.apply(engine, *which);
            }
            from(before, start)
        });
        match World::new(&scenario) {
            Ok(mut world) => {
                let _ = world.apply(put(1));
                world.run_until(scenario.start.as_ref().unwrap().now_us + 2_000_000);
                // A run from unknown disks is as valid as any other.
                prop_assert_eq!(World::validate_scenario(world.scenario()), Ok(()));
            }
            Err(error) => prop_assert!(matches!(error, ScenarioError::Range { .. }), "{error}"),
        }
    });
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn whatever_is_on_the_disks_a_world_starts_and_runs_or_is_refused() {
    // `PROPTEST_CASES` can increase the number of cases.
    check_harmed_disks(ProptestConfig::default().cases.max(2_000), RngSeed::Random);
}

#[test]
fn a_few_harmed_disks_start_and_run_or_are_refused() {
    check_harmed_disks(20, RngSeed::Fixed(1));
}
