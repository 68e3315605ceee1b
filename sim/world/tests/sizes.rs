//! Runs of ten times the usual size: their work grows with their size, their memory stays within the
//! bounds of `docs/scenario.md`, and what goes beyond a limit is refused.
//!
//! Allocations stand for work, because they are the same on every machine. An ordinary test run uses a
//! twentieth of most sizes. This uses the full sizes and prints the times, too:
//!
//! `FULL_SIZES=1 cargo test --release -p raft-world --test memory sizes -- --include-ignored --nocapture --test-threads 1`

use std::time::Instant;

use raft_model::scenario::{Command, Op, Outcome, Reply, Scenario, ScenarioError, TimedCommand};
use raft_world::judge::judge;
use raft_world::sharing::trace::{Header, Trace, verify};
use raft_world::timeline::{Timeline, TimelineError};
use raft_world::{ClusterVariant, World};

const SECOND: u64 = 1_000_000;
const KEYS: u64 = 100;
const LONGEST: usize = 64 << 10;
const MB: u64 = 1_000_000;

/// The size for this test run.
fn scaled(full: u64) -> u64 {
    if std::env::var_os("FULL_SIZES").is_some() { full } else { full / 20 }
}

/// Runs `work` at a size and at a fifth of it, and compares the two.
fn grows_with_its_size(what: &str, size: u64, bytes_max: u64, work: impl Fn(u64)) {
    let [small, large] = [size / 5, size].map(|size| {
        let start = Instant::now();
        let info = allocation_counter::measure(|| work(size));
        let (seconds, peak) = (start.elapsed().as_secs_f64(), info.bytes_max / MB);
        println!("{size} {what}: {seconds:.2} s, {} allocations, {peak} MB", info.count_total);
        info
    });
    assert!(large.count_total < 7 * small.count_total, "{what}: {small:?}, then {large:?}");
    assert!(large.bytes_max < bytes_max, "{what}: {large:?}");
}

/// A cluster with sessions and a leader.
fn cluster(peers: u64) -> World {
    let mut scenario = Scenario { peers, ..Scenario::new(1) };
    scenario.settings.sessions = true;
    let mut world = World::new(&scenario).unwrap();
    world.run_until(3 * SECOND);
    world
}

fn request(number: u64, op: Op) -> Command {
    Command::Request { client: number % 50, op, to: None }
}

fn put(number: u64, length: usize) -> Command {
    let (key, digits) = (format!("k{}", number % KEYS), number.to_string());
    let value = "0".repeat(length - digits.len()) + &digits;
    request(number, Op::Put { key, value })
}

fn assert_served(world: &World) {
    assert_eq!(world.violation(), None);
    let ended = || world.requests().filter_map(|request| request.outcome.as_ref());
    assert!(ended().count() > 20 && ended().all(|outcome| matches!(outcome, Outcome::Done(_))));
}

/// Sends 200 writes a second to a timeline, as the page would.
fn write_to_timeline(peers: u64, writes: u64, length: usize) {
    let mut timeline = Timeline::new(cluster(peers));
    for number in 0..writes {
        timeline.apply(put(number, length)).unwrap();
        timeline.run_until(timeline.head().at_us + SECOND / 200, || true);
    }
    timeline.run_until(timeline.head().at_us + SECOND, || true);
    assert_served(timeline.world());
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn ten_hours() {
    grows_with_its_size("seconds", scaled(36_000), 200 * MB, |seconds| {
        let mut timeline = Timeline::new(cluster(5));
        timeline.apply(Command::write_every(SECOND)).unwrap();
        timeline.run_until(seconds * SECOND, || true);
        assert_served(timeline.world());
    });
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_hundred_thousand_writes() {
    let work = |writes| write_to_timeline(5, writes, 16);
    grows_with_its_size("writes", scaled(100_000), 300 * MB, work);
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn nine_peers() {
    let work = |writes| write_to_timeline(9, writes, 16);
    grows_with_its_size("writes to nine peers", scaled(100_000), 400 * MB, work);
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn long_values_in_a_timeline() {
    let work = |writes| write_to_timeline(5, writes, LONGEST);
    grows_with_its_size("writes of 64 KiB", 500, 400 * MB, work);
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn long_values_without_end() {
    grows_with_its_size("writes and reads of 64 KiB", scaled(20_000), 350 * MB, |pairs| {
        let mut world = cluster(5);
        for number in 0..pairs {
            world.apply(put(number, LONGEST)).unwrap();
            world.apply(request(number + 25, Op::Get { key: "k0".into() })).unwrap();
            world.run_until(world.now_us() + SECOND / 100);
        }
        assert_served(&world);
    });
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_long_run_that_is_judged() {
    grows_with_its_size("judged seconds", scaled(3_600), 400 * MB, |seconds| {
        let verdict = judge(&busy_writer(seconds), ClusterVariant::default()).unwrap();
        assert_eq!(verdict.violation, None);
        assert!(verdict.coverage.commits() > 100 * seconds);
    });
}

/// A fast cluster whose regular client writes without a pause.
fn busy_writer(seconds: u64) -> Scenario {
    let mut scenario = Scenario { peers: 3, ..Scenario::new(1) };
    let fast = raft_model::scenario::Span { min_us: 1_000, max_us: 1_500 };
    let settings = &mut scenario.settings;
    (settings.sessions, settings.write_every_us) = (true, 1);
    (settings.latency, settings.sync) =
        (fast, raft_model::scenario::Span { min_us: 100, max_us: 200 });
    scenario.commands.push(TimedCommand { at_us: seconds * SECOND, command: Command::HealAll });
    scenario
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_history_that_is_too_large_is_undecided_and_its_memory_is_given_back() {
    let mut scenario = busy_writer(60);
    scenario.settings.write_every_us = 0;
    let scan = || Op::Scan { start: String::new(), end: String::new(), limit: 0 };
    let writes = (0..KEYS).map(|number| put(number, LONGEST));
    let commands = writes.chain((0..80).map(|number| request(number, scan())));
    let timed = |(step, command)| TimedCommand { at_us: step * SECOND / 10, command };
    scenario.commands.splice(..0, (20..).zip(commands).map(timed));
    let info = allocation_counter::measure(|| {
        let verdict = judge(&scenario, ClusterVariant::default()).unwrap();
        assert_eq!((verdict.violation, verdict.coverage.undecided()), (None, 1));
    });
    assert!(info.bytes_max < 300 * MB, "the scans alone read 520 MB: {info:?}");
}

#[test]
fn a_value_of_64_kib_comes_back_whole_and_a_longer_one_is_refused() {
    let mut world = cluster(5);
    let too_long = world.apply(put(0, LONGEST + 1)).unwrap_err();
    assert!(too_long.to_string().contains("65536"), "{too_long}");
    for command in [put(0, LONGEST), request(0, Op::Get { key: "k0".into() })] {
        world.apply(command).unwrap();
        world.run_until(world.now_us() + SECOND);
    }
    let read = world.requests().last().unwrap().outcome.clone().unwrap();
    assert!(read == Outcome::Done(Reply::Value(Some("0".repeat(LONGEST)))));
    assert_eq!(read.to_string(), "= 00000000…00000000 (65536 B)");
}

#[test]
fn the_trace_of_the_largest_request_has_short_lines() {
    let value = || Some("\u{1}".repeat(LONGEST));
    let swap = Op::Cas { key: "k".into(), expected: value(), new: value() };
    let command = request(0, Op::Batch { ops: vec![swap; 16] });
    let commands = vec![TimedCommand { at_us: 3 * SECOND, command }];
    let trace = Trace::new(Header::new(&Scenario { commands, ..Scenario::new(1) })).unwrap();
    let lines: Vec<String> = trace.skip(1).collect();
    assert!(lines.iter().any(|line| line.contains("MsgApp") && line.contains(" B)")));
    assert!(lines.iter().all(|line| line.len() < 10_000));
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_trace_with_a_full_append_of_escaped_bytes_can_be_verified() {
    let put =
        |number| request(number, Op::Put { key: "k".into(), value: "\u{1}".repeat(39 << 10) });
    let mut commands = vec![TimedCommand { at_us: 0, command: Command::Crash { peer: 3 } }];
    commands.extend((0..30).map(|number| TimedCommand { at_us: 3 * SECOND, command: put(number) }));
    commands.push(TimedCommand { at_us: 6 * SECOND, command: Command::Restart { peer: 3 } });
    let scenario = Scenario { peers: 3, commands, ..Scenario::new(1) };
    let header = Header { until_us: 8 * SECOND, ..Header::new(&scenario) };
    let lines: Vec<String> = Trace::new(header).unwrap().collect();
    assert!(lines[1..].iter().any(|line| line.len() > 4 << 20));
    verify(&mut lines.join("\n").as_bytes()).unwrap();
}

#[test]
fn more_than_32_mib_of_long_values_are_refused_and_change_nothing() {
    let timed = |number| TimedCommand { at_us: 100 * SECOND, command: put(number, LONGEST) };
    let mut scenario = Scenario { commands: (0..511).map(timed).collect(), ..Scenario::new(1) };
    let mut timeline = Timeline::new(World::new(&scenario).unwrap());
    timeline.apply(put(0, LONGEST)).unwrap();
    timeline.tick();
    timeline.tick_back();
    let refusal = timeline.apply(put(1, 1_025)).unwrap_err();
    assert!(matches!(refusal, TimelineError::Command(ScenarioError::Range { .. })), "{refusal}");
    assert_eq!(
        (timeline.branches().len(), World::validate_scenario(&timeline.scenario())),
        (1, Ok(()))
    );
    timeline.apply(put(1, 1_024)).unwrap();

    scenario.commands.extend((0..2).map(timed));
    let refusal = World::new(&scenario).err().unwrap().to_string();
    assert!(refusal.contains("long values") && refusal.contains("32768"), "{refusal}");
}
