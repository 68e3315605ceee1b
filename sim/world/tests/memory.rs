//! Measures the memory of a world after an hour of virtual time under load. It counts the allocated
//! bytes, without the overhead of the allocator.

#![cfg(not(target_arch = "wasm32"))]
#![allow(clippy::unwrap_used, clippy::panic, reason = "a test may panic")]

mod sizes;

use raft_model::scenario::{Command, Op, Scenario};
use raft_world::World;
use raft_world::timeline::{ROWS_MAX, Timeline};

const BYTES_MAX: u64 = 200_000_000;
/// The number of requests per second in a busy world, from all clients.
const FULL_RATE: u64 = 200;
/// A lower rate that keeps the test short. It is enough to fill every log and every list that has a
/// limit.
const CHECKED_RATE: u64 = 10;
const SECOND: u64 = 1_000_000;
const MINUTE: u64 = 60 * SECOND;

/// Request `number`. Of six requests, three write, two read and one deletes.
fn op(number: u64) -> Op {
    // Consecutive numbers use keys that are far apart.
    let key = format!("k{}", number.wrapping_mul(0x9E37_79B9) % 50);
    match number % 6 {
        0 | 1 => Op::Put { key, value: number.to_string() },
        2 => Op::Cas { key, expected: None, new: Some(number.to_string()) },
        3 => Op::Delete { key },
        4 => Op::Get { key },
        _ => Op::Scan { start: key, end: String::new(), limit: 5 },
    }
}

/// The largest memory of a world in bytes, while 50 clients send this number of requests.
fn peak(minutes: u64, requests_per_second: u64) -> u64 {
    let info = allocation_counter::measure(|| {
        let mut scenario = Scenario::new(1);
        scenario.settings.sessions = true;
        let mut world = World::new(&scenario).unwrap();
        for number in 0..minutes * 60 * requests_per_second {
            let command = Command::Request { client: number % 50, op: op(number), to: None };
            world.apply(command).unwrap();
            world.run_until(world.now_us() + SECOND / requests_per_second);
        }
        assert_eq!(world.violation(), None);
        assert!(world.now_us() >= minutes * MINUTE);
        let answered = world.requests().filter(|request| request.outcome.is_some()).count();
        assert!(answered > 900, "{answered} of the last 1,000 requests were answered");
    });
    info.bytes_max
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn an_hour_under_load_takes_less_than_200_mb() {
    let bytes = peak(60, CHECKED_RATE);
    assert!(bytes < BYTES_MAX, "{bytes} bytes");
}

/// The same test with twenty times as many requests.
#[test]
#[ignore = "takes minutes: cargo xtask test long-native"]
fn an_hour_under_full_load_takes_less_than_200_mb() {
    let mut before = 0;
    for minutes in [1, 5, 15, 60] {
        let bytes = peak(minutes, FULL_RATE);
        println!("{minutes} virtual minutes at {FULL_RATE} requests a second: {bytes} bytes");
        assert!(bytes < BYTES_MAX);
        before = if minutes == 60 { before } else { bytes };
        assert!(minutes < 60 || bytes < before + before / 4, "it still grows: {before} to {bytes}");
    }
}

/// The memory of a timeline after this number of events, in bytes: measured, and as the timeline
/// reports it for its copies of the world and its tape.
fn history(events: u64, budget: u64) -> (u64, u64) {
    let mut said = 0;
    let info = allocation_counter::measure(|| {
        let world = World::new(&Scenario::new(1)).unwrap();
        let mut timeline = Timeline::with_budget(world, budget);
        let mut number = 0;
        while timeline.head().events < events {
            number += 1;
            timeline.apply(Command::request(op(number))).unwrap();
            timeline.run_until(timeline.head().at_us + SECOND, || true);
        }
        let (copies, bytes) = timeline.kept();
        assert!(bytes <= budget && copies > 2, "{copies} copies, {bytes} bytes");
        timeline.go_to_event(events / 3);
        timeline.step_back();
        forgotten(&mut timeline);
        said = timeline.kept().1 + timeline.tape().bytes();
    });
    (info.bytes_max, said)
}

/// The tape reports its first event. Users can still go to events before it.
fn forgotten(timeline: &mut Timeline) {
    let (first, last) = (timeline.tape().first_event(), timeline.tape().last_event());
    assert_eq!(last, timeline.head().events);
    assert_eq!(first > 1, last > ROWS_MAX + 2_048);
    assert!(last - first <= ROWS_MAX + 1_024);
    let begins_us = timeline.tape().begins_us();
    let window = timeline.tape().events_between(begins_us, begins_us + SECOND);
    assert!(window.count() > 10);
    timeline.go_to_event(first / 2);
    assert_eq!(timeline.moment().events, first / 2);
    timeline.go_to_time(begins_us / 2);
    assert_eq!(timeline.moment().at_us, begins_us / 2);
    assert!(timeline.moment().events <= first);
}

/// The memory of a timeline with 100,000 events and this number of branches near its end.
fn branches(count: usize) -> u64 {
    let info = allocation_counter::measure(|| {
        let world = World::new(&Scenario::new(1)).unwrap();
        let mut timeline = Timeline::with_budget(world, 8 << 20);
        while timeline.head().events < 100_000 {
            timeline.run_until(timeline.head().at_us + SECOND, || true);
        }
        while timeline.branches().len() < count {
            timeline.go_to_event(100_000 - timeline.branches().len() as u64);
            timeline.apply(Command::request(op(1))).unwrap();
            timeline.run_until(timeline.head().at_us + SECOND, || true);
        }
    });
    info.bytes_max
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn branches_share_the_memory_of_their_past() {
    let (few, many) = (branches(2), branches(60));
    println!("2 branches: {few} bytes, 60 branches: {many} bytes");
    assert!(many < few + few, "{few} bytes, {many} bytes");
}

/// A first visit has a short log. Its copies are small, but each keeps messages alive.
#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_short_log_does_not_make_the_history_larger() {
    let mut scenario = Scenario::new(1);
    (scenario.settings.log_gc_entries, scenario.settings.write_every_us) = (20, 450_000);
    let mut world = World::new(&scenario).unwrap();
    world.listen();
    let mut timeline = Timeline::new(world);
    let info = allocation_counter::measure(|| _ = timeline.run_until(30 * MINUTE, || true));
    assert!(info.bytes_max < 190 << 20, "{} bytes, {:?}", info.bytes_max, timeline.kept());
}

/// The reported memory of the copies is roughly the measured one.
#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_history_of_a_million_events_stays_within_its_budget() {
    let (before, said) = history(100_000, 24 << 20);
    println!("100,000 events: {before} bytes at most, {said} are said");
    assert!(before < 2 * said && said < 2 * before, "{before} bytes, {said} are said");
    let (bytes, said) = history(1_000_000, 24 << 20);
    println!("1,000,000 events: {bytes} bytes at most, {said} are said");
    assert!(bytes < 80 << 20, "{bytes} bytes");
}
