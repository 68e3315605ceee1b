//! No damage turns the recording of a failed run into a pass.

use proptest::prelude::*;
use proptest::sample::{Index, select};
use raft_checker::verdict::Verdict;
use raft_recording::Recording;

use crate::recording::{HEALTHY, recorded};
use crate::support::fixed_cases;

/// Each fails by one line, so that little damage can hide the failure.
const FAILURES: [&str; 5] = [
    "2 state term=1 role='leader' \n - end passed=true",
    "2 apply index=1 command='b' \n - end passed=true",
    "1 log after=0 entries=[[1,'b']] \n - heal",
    "1 crash error='panic' \n - heal",
    "- end passed=false text='wrong'",
];

#[derive(Clone, Debug)]
enum Damage {
    CutAtByte(Index),
    CutAtLine(Index),
    LinesLost(Index, usize),
    BytesZeroed(Index, usize),
    Without(&'static str),
}

fn damage() -> impl Strategy<Value = Damage> {
    prop_oneof![
        any::<Index>().prop_map(Damage::CutAtByte),
        any::<Index>().prop_map(Damage::CutAtLine),
        (any::<Index>(), 1..4_usize).prop_map(|(at, count)| Damage::LinesLost(at, count)),
        (any::<Index>(), 1..200_usize).prop_map(|(at, count)| Damage::BytesZeroed(at, count)),
        select(&["state", "log", "apply", "crash", "end"][..]).prop_map(Damage::Without),
    ]
}

fn damaged(text: &str, damage: &Damage) -> String {
    let mut lines: Vec<&str> = text.split_inclusive('\n').collect();
    let range = |at: &Index, count: usize, all: usize| {
        at.index(all + 1)..all.min(at.index(all + 1) + count)
    };
    match damage {
        Damage::CutAtByte(at) => return text[..at.index(text.len() + 1)].into(),
        Damage::BytesZeroed(at, count) => {
            let hole = range(at, *count, text.len());
            return [&text[..hole.start], &"\0".repeat(hole.len()), &text[hole.end..]].concat();
        }
        Damage::CutAtLine(at) => lines.truncate(at.index(lines.len() + 1)),
        Damage::LinesLost(at, count) => drop(lines.drain(range(at, *count, lines.len()))),
        Damage::Without(action) => lines.retain(|it| !it.contains(&format!(r#""do":"{action}""#))),
    }
    lines.concat()
}

/// The first line and the rest. A streamed file has its count at the end.
fn written(script: &str, is_streamed: bool) -> (String, String) {
    let text = recorded(&format!("{HEALTHY} {script}")).to_string();
    let (header, events) = text.split_once('\n').unwrap();
    match is_streamed {
        true => (r#"{"recording":1,"counted":true}"#.into(), format!("{events}{header}\n")),
        false => (header.into(), events.into()),
    }
}

/// Also checks that the verdict survives when the page saves the recording.
fn passes(header: &str, rest: &str) -> bool {
    let Ok(recording) = Recording::read(&format!("{header}\n{rest}")) else { return false };
    let verdict = Verdict::of(&recording);
    if let Ok(saved) = Recording::read(&recording.to_string()) {
        assert_eq!(Verdict::of(&saved), verdict);
    }
    matches!(verdict, Verdict::Pass(_))
}

#[test]
fn a_whole_recording_passes_and_only_its_length_shows_a_lost_failure() {
    for (header, rest) in [written("", false), written("", true)] {
        assert!(passes(&header, &rest));
    }
    let (header, rest) = written(FAILURES[4], false);
    let rest = damaged(&rest, &Damage::Without("end"));
    assert!(passes("", &rest) && !passes(&header, &rest));
}

fn check_damaged_recordings(cases: u32) {
    proptest!(fixed_cases(cases), |(
        failure in select(&FAILURES[..]),
        is_streamed: bool,
        damages in prop::collection::vec(damage(), 0..3)
    )| {
        let (header, rest) = written(failure, is_streamed);
        let rest = damages.iter().fold(rest, |text, damage| damaged(&text, damage));
        prop_assert!(!passes(&header, &rest), "{}\n{}", header, rest);
    });
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_damaged_recording_of_a_failed_run_never_passes() {
    check_damaged_recordings(1_000);
}

#[test]
fn a_few_damaged_recordings_of_failed_runs_do_not_pass() {
    check_damaged_recordings(50);
}
