//! A world and its timeline while they play a recording.

use std::sync::Arc;

use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use raft_model::scenario::{Command, ScenarioError};
use raft_recording::Recording;
use raft_world::World;
use raft_world::timeline::{Fate, Timeline};

use crate::recording::{HEALTHY, file, recorded};

fn played(recording: Recording) -> Timeline {
    let mut timeline = Timeline::new(World::playing(Arc::new(recording)));
    while timeline.step() {}
    timeline
}

#[test]
fn peers_and_messages_are_as_recorded_and_cannot_be_changed() {
    let mut timeline = played(recorded(HEALTHY));
    let world = timeline.world();
    assert_eq!(world.leader().map(|id| world.peer_number(id)), Some(0));
    assert_eq!(world.recorded_peer(2).unwrap().log.term(1), Some(1));
    assert_eq!(world.recorded_peer(2).unwrap().applied, None);
    let fates: Vec<_> = timeline
        .tape()
        .flights_between(0, 9_000)
        .map(|flight| flight.fate == Fate::Delivered)
        .collect();
    assert_eq!(fates, [true, false, true, true, true]);
    assert_eq!(timeline.apply(Command::Crash { peer: 1 }), Err(ScenarioError::Recorded.into()));
}

#[test]
fn a_broken_rule_shows_from_its_moment_on_and_stops_nothing() {
    let recording =
        recorded(&format!("{HEALTHY} 1 state role='leader' \n - partition groups=[[0]]"));
    let moment = recording.findings()[0].moment();
    let mut timeline = played(recording);
    assert!(!timeline.world().is_connected(2, 3), "peers in no group are alone");
    timeline.go_to(moment);
    assert_eq!(timeline.world().violations().len(), 1);
    timeline.step_back();
    assert_eq!(timeline.world().violations(), []);
}

#[test]
fn a_long_log_keeps_its_entries_through_cuts_and_snapshots() {
    let terms: Vec<String> = (1..=700).map(|term| term.to_string()).collect();
    let script = format!(
        "0 log after=0 entries=[{}] \n 0 snapshot index=300; log after=512 entries=[513]",
        terms.join(",")
    );
    let timeline = played(recorded(&script));
    let log = &timeline.world().recorded_peer(1).unwrap().log;
    assert!(
        log.entries_from(0).map(|(index, entry)| (index, entry.term)).eq((301..=513).zip(301..))
    );
    assert_eq!((log.term(299), log.term(300)), (None, Some(300)));
}

const LINES: [&str; 14] = [
    "start",
    "crash",
    "state term=A role='leader' commit=B",
    "state term=A role='candidate' vote=B",
    "log after=A entries=[B,B]",
    "snapshot index=A",
    "apply index=A command='B'",
    "send id=A to=B type='append' term=B index=A entries=B",
    "send id=A to=B type='vote_response' answers=B term=A reject=false",
    "receive id=A",
    "lost id=A",
    "reply id=A reject=false",
    "case",
    "expect since=A peers=[B,7] command='A'",
];

fn check_random_lines(cases: u32) {
    let config = ProptestConfig {
        cases,
        rng_seed: RngSeed::Fixed(19),
        failure_persistence: None,
        ..ProptestConfig::default()
    };
    proptest!(config, |(
        lines in prop::collection::vec((0..3, 0..LINES.len(), 0..5, 0..3), 0..80)
    )| {
        let line = |(peer, kind, a, b): (i32, usize, i32, i32)| {
            format!("{peer} {}\n", LINES[kind].replace('A', &a.to_string()).replace('B', &b.to_string()))
        };
        let script: String = lines.into_iter().map(line).collect();
        let recording = Recording::read(&file(&format!("0 start\n{script}"))).unwrap();
        let saved = Recording::read(&recording.to_string()).unwrap();
        prop_assert_eq!(saved.events(), recording.events());
        let mut world = World::playing(Arc::new(recording));
        let mut timeline = played(saved);
        while world.step() {
            timeline.go_to(timeline.head());
            timeline.go_to_event(world.events_handled());
            prop_assert_eq!(timeline.world().digest(), world.digest());
        }
    });
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn any_lines_play_the_same_forwards_backwards_and_saved() {
    check_random_lines(ProptestConfig::default().cases);
}

#[test]
fn a_few_random_lines_play_the_same_forwards_backwards_and_saved() {
    check_random_lines(10);
}
