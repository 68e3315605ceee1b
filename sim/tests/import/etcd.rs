//! In `etcd.ndjson`, node 1 leads term 2 and stores an entry alone. Node 2 leads term 3, replaces
//! that entry, and sends node 3 a snapshot. Node 1 crashes before it has saved term 4.

use std::sync::Arc;

use raft_recording::{Action, Problem, Recording, Symptom, log_import};
use raft_world::World;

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
    let recording = log_import::read(TRACE).unwrap();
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
    assert_eq!(terms(log_import::read(&later).unwrap()), [[None, Some(3)]; 3]);
}

#[test]
fn a_second_leader_is_found() {
    let recording = log_import::read(&TRACE.replace(r#""term":3"#, r#""term":2"#)).unwrap();
    assert!(recording.findings().iter().any(|found| found.symptom == Symptom::TwoLeaders));
}

#[test]
fn one_file_for_each_node_gives_the_same_recording() {
    let parts =
        [3, 1, 2].map(|id| lines_where(|_, line| line.contains(&format!(r#""nid":"{id}""#))));
    assert_eq!(
        log_import::read(&parts.join("a line of the application\n")),
        log_import::read(TRACE)
    );
    assert!(matches!(
        log_import::read(&parts[0]).unwrap().problems(),
        [Problem::NeverSent { count: 2 }]
    ));
}

#[test]
fn any_line_may_be_missing_and_any_number_huge() {
    for lost in 0..TRACE.lines().count() {
        log_import::read(&lines_where(|at, _| at != lost)).unwrap();
    }
    for field in ["log", "index", "entries", "commit", "term"] {
        let huge = TRACE.replace(&format!("\"{field}\":4"), &format!("\"{field}\":{}", u64::MAX));
        log_import::read(&huge).unwrap();
    }
}

#[test]
fn the_terminal_names_the_damaged_lines() {
    let damaged = TRACE.replacen(r#""log":3"#, r#""log":"x""#, 1);
    let cut = [&damaged.as_bytes()[..damaged.len() - 20], &[0xe4]].concat();
    let (code, said) = crate::import::play(&[], &[("etcd.ndjson", &cut)]);
    let end = format!("truncated at line {}", TRACE.lines().count());
    assert!(code == 3 && said.contains("line 3: log") && said.contains(&end), "{said}");
}

#[test]
fn times_may_be_milliseconds() {
    let lines = (0..).zip(TRACE.lines()).map(|(at, line)| {
        format!("{{\"ts\":{},{}\n", 1_750_000_000_000_u64 + 2 * at, line.split_once(',').unwrap().1)
    });
    assert_eq!(log_import::read(&lines.collect::<String>()), log_import::read(TRACE));
}

#[test]
fn an_unknown_event_is_reported() {
    let recording = log_import::read(&TRACE.replacen("InitState", "Init", 1)).unwrap();
    assert!(matches!(recording.problems(), [Problem::Damaged { count: 1, .. }]));
}

fn line(name: &str, term: u64, log: u64) -> String {
    let state = format!(r#""state":{{"term":{term},"vote":"0","commit":0}}"#);
    format!("{{\"name\":\"{name}\",\"nid\":\"1\",{state},\"log\":{log}}}\n")
}

#[test]
fn a_trace_may_begin_late_in_a_file() {
    let late = "the application starts\n".repeat(1_500) + TRACE;
    assert!(log_import::is_recording(&late));
    assert_eq!(log_import::read(&late), log_import::read(TRACE));
}

#[test]
fn a_log_that_jumps_derives_a_bounded_number_of_entries() {
    let trace: String = (0..3_000).map(|at| line("Commit", 1, at * 1_024)).collect();
    let entries = |event: &raft_recording::Event| match &event.action {
        Action::Log { entries, .. } => entries.len(),
        _ => 0,
    };
    assert!(
        log_import::read(&trace).unwrap().events().iter().map(entries).sum::<usize>() < 600_000
    );
}

#[test]
fn only_the_last_ready_before_a_crash_may_be_unwritten() {
    let answer = r#","msg":{"type":"MsgHeartbeatResp","from":"1","to":"2","term":3}}"#;
    let arrival = line("ReceiveAppendEntriesResponse", 3, 0).replace("}\n", answer) + "\n";
    let trace = |readies: usize, arrives: bool| {
        let arrival =
            if arrives { arrival.replace(r#""nid":"1""#, r#""nid":"2""#) } else { String::new() };
        let start = line("InitState", 0, 0) + &line("BecomeFollower", 2, 0);
        let answer = line("SendAppendEntriesResponse", 3, 0).replace("}\n", answer) + "\n";
        let life = line("Ready", 2, 0) + &answer + &line("Ready", 3, 0).repeat(readies);
        log_import::read(&(start.clone() + &life + &arrival + &start)).unwrap()
    };
    let sends =
        |recording: Recording| recording.events().iter().any(|it| it.action.sent().is_some());
    assert!(!sends(trace(1, false)) && sends(trace(2, false)));
    assert_eq!(trace(1, true).findings()[0].symptom, Symptom::TermLost);
}
