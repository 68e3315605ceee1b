//! In `etcd.ndjson`, node 1 leads term 2 and stores an entry alone. Node 2 leads term 3, replaces
//! that entry, and sends node 3 a snapshot. Node 1 crashes before it has saved term 4.

use std::sync::Arc;

use raft_sim::World;
use raft_sim::recording::{Action, Problem, Recording, Symptom, import};

const TRACE: &str = include_str!("etcd.ndjson");

/// The terms of the entries 3 and 4 of each node at the end.
fn terms(recording: Recording) -> [[Option<u64>; 2]; 3] {
    let mut world = World::playing(Arc::new(recording));
    while world.step() {}
    [1, 2, 3].map(|id| [3, 4].map(|index| world.recorded_peer(id).unwrap().log.term(index)))
}

fn lines_where(keep: impl Fn(usize, &str) -> bool) -> String {
    let lines = TRACE.split_inclusive('\n').enumerate();
    lines.filter(|(at, line)| keep(*at, line)).map(|(_, line)| line).collect()
}

#[test]
fn logs_follow_from_appends_and_snapshots() {
    let recording = import::read(TRACE).unwrap();
    assert_eq!((recording.problems(), recording.findings()), (&[][..], &[][..]));
    assert!(!recording.header().members_change && !recording.header().steps);
    let crash = Action::Crash { peer: 1, error: None };
    assert_eq!(recording.events().iter().filter(|event| event.action == crash).count(), 1);
    assert_eq!(terms(recording), [[Some(1), Some(3)], [Some(1), Some(3)], [None, Some(3)]]);
}

#[test]
fn entries_from_before_the_trace_are_unknown() {
    let later =
        lines_where(|_, line| !line.contains(r#"{"term":1"#) && !line.contains(r#""log":0"#));
    assert_eq!(terms(import::read(&later).unwrap()), [[None, Some(3)]; 3]);
}

#[test]
fn a_second_leader_is_found() {
    let recording = import::read(&TRACE.replace(r#""term":3"#, r#""term":2"#)).unwrap();
    assert!(recording.findings().iter().any(|found| found.symptom == Symptom::TwoLeaders));
}

#[test]
fn one_file_for_each_node_gives_the_same_recording() {
    let parts =
        [3, 1, 2].map(|id| lines_where(|_, line| line.contains(&format!(r#""nid":"{id}""#))));
    assert!(import::are_parts(&[&parts[0], &parts[1], &parts[2]]));
    assert!(!import::are_parts(&[&parts[0], &parts[0]]) && !import::are_parts(&[&parts[0], TRACE]));
    assert_eq!(import::read(&parts.join("a line of the application\n")), import::read(TRACE));
    assert!(matches!(
        import::read(&parts[0]).unwrap().problems(),
        [Problem::NeverSent { count: 2 }]
    ));
}

#[test]
fn any_line_may_be_missing_and_any_number_huge() {
    for lost in 0..TRACE.lines().count() {
        import::read(&lines_where(|at, _| at != lost)).unwrap();
    }
    for field in ["log", "index", "entries", "commit", "term"] {
        let huge = TRACE.replace(&format!("\"{field}\":4"), &format!("\"{field}\":{}", u64::MAX));
        import::read(&huge).unwrap();
    }
}

#[test]
fn the_terminal_names_the_damaged_lines() {
    let damaged = TRACE.replacen(r#""log":3"#, r#""log":"x""#, 1);
    let cut = [&damaged.as_bytes()[..damaged.len() - 20], &[0xe4]].concat();
    let (code, said) = crate::play(&[], &[("etcd.ndjson", &cut)]);
    let end = format!("cut off in line {}", TRACE.lines().count());
    assert!(code == 0 && said.contains("line 3: log") && said.contains(&end), "{said}");
}

#[test]
fn times_may_be_milliseconds() {
    let lines = (0..).zip(TRACE.lines()).map(|(at, line)| {
        format!("{{\"ts\":{},{}\n", 1_750_000_000_000_u64 + 2 * at, line.split_once(',').unwrap().1)
    });
    assert_eq!(import::read(&lines.collect::<String>()), import::read(TRACE));
}

#[test]
fn an_unknown_event_is_reported() {
    let recording = import::read(&TRACE.replacen("InitState", "Init", 1)).unwrap();
    assert!(matches!(recording.problems(), [Problem::Damaged { count: 1, .. }]));
}
