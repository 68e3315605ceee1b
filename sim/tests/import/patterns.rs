//! Patterns for plain logs.

use raft_recording::log_import::{LineMeaning, PatternProblem, Patterns};
use raft_recording::{Action, Recording};

/// A code block of the manual.
fn example(language: &str) -> &'static str {
    let mut blocks = include_str!("../../../docs/other-rafts.md").split("```");
    blocks.find_map(|block| block.strip_prefix(language)).unwrap()
}

fn recording(patterns: &str, log: &str) -> Recording {
    let patterns = Patterns::read(patterns);
    assert_eq!(patterns.errors(), []);
    let recording = Recording::read(&patterns.translate(log)).unwrap();
    assert_eq!(recording.problems(), []);
    recording
}

fn meaning(pattern: &str, line: &str) -> String {
    match Patterns::read(pattern).meaning(line) {
        LineMeaning::Unknown => "unknown".into(),
        LineMeaning::Events(events) => events,
        LineMeaning::Invalid(error) => format!("{:?}", error.problem),
    }
}

#[test]
fn the_example_of_the_manual_plays_in_the_terminal() {
    let play = |patterns: &str, log: &str| {
        let windows = format!("\u{feff}{}", patterns.replace('\n', "\r\n"));
        crate::import::play(
            &["--patterns"],
            &[("raft.patterns", windows.as_bytes()), ("test.log", log.as_bytes())],
        )
    };
    let (patterns, log) = (example("patterns"), example("log"));
    assert!(Patterns::is_file(patterns) && !Patterns::is_file(log));
    let (code, said) = play(patterns, log);
    assert!(code == 0 && said.contains("5 of 5 lines") && said.contains("x = 7"), "{said}");
    let (code, said) =
        play(patterns, &format!("{log}2025/03/01 10:00:01 S1 becomes leader in term 1"));
    assert_eq!(code, 1, "{said}");
    let (code, said) = play("S{server} => state", log);
    assert!(code == 2 && said.contains("raft.patterns: line 1 "), "{said}");
}

#[test]
fn placeholders_take_their_values() {
    for (pattern, line, events) in [
        (
            "{peer} is {role} => state",
            "[x] 012   is StateLeader!",
            r#"state peer=12 role="leader""#,
        ),
        ("节点{peer}{*}票 {vote} => state", "节点1的选票 -1", "state peer=1 vote=-1"),
        ("S{peer} got {command} => propose", r#"S1 got "a\"#, r#"propose peer=1 command="\"a\\""#),
        (
            "{peer}=>{to} {Ok:{success}} => send type=a",
            "1=>2 {Ok:true}",
            r#"send peer=1 to=2 type="a" reject=false"#,
        ),
        (
            "S{peer} wakes => timeout; state vote={peer}",
            "S2 wakes",
            "timeout peer=2; state peer=2 vote=2",
        ),
        ("S{peer} is {role} => state", "S1 is 2", r#"Value("role", "2")"#),
        ("S{peer} wakes => timeout", "Sx wakes", "unknown"),
    ] {
        assert_eq!(meaning(pattern, line), events);
    }
}

#[test]
fn the_meaning_of_a_line_of_etcd_has_its_hexadecimal_ids() {
    let line = "INFO: 3c1f9a7b received MsgVoteResp from ff at term 12";
    let events = meaning("use etcd", line);
    assert!(events.starts_with("receive peer=3c1f9a7b term=12 from=ff "), "{events}");
}

#[test]
fn many_wildcards_do_not_multiply_the_work() {
    assert_eq!(
        meaning(&format!("{}b => case", "a{*}".repeat(50)), &"a".repeat(100_000)),
        "unknown"
    );
}

#[test]
fn mistakes_are_named_with_their_lines() {
    use PatternProblem::*;
    let problem = |pattern: &str| {
        let error = Patterns::read(&format!("# comment\n\n{pattern}")).errors()[0].clone();
        assert_eq!(error.line, 3, "{pattern}");
        error.problem
    };
    for (pattern, expected) in [
        ("S{peer} leads", Incomplete),
        ("S{peer} =>", Incomplete),
        ("{time:h} => case", Placeholder("time:h".into())),
        ("S{peer} => lead", Event("lead".into())),
        ("S{peer} => apply", Missing("index")),
        ("S{peer} => state term=x", Value("term", "x".into())),
    ] {
        assert_eq!(problem(pattern), expected, "{pattern}");
    }
    let misspelt = problem("S{peer} => state rol=leader");
    assert!(matches!(&misspelt, OtherField { word, .. } if word == "rol=leader"), "{misspelt:?}");
}

#[test]
fn times_are_read_as_programs_write_them() {
    for (placeholder, earlier, later, passed_us) in [
        ("{time}", "2024/02/29 23:59:59.900000", "2024/03/01 00:00:00.1", 200_000),
        ("{time}", "2024-12-31T23:59:59+08:00", "2025-01-01T00:00:01+08:00", 2_000_000),
        ("{time}", "10:00:07", "10:00:07", 1),
        ("{time}", "1.5", "1.75", 250_000),
        ("{time}", "100", "130", 30_000),
        ("{time:100us}", "000100", "000130", 3_000),
        ("{time:ns}", "1750000000000000000", "1750000000000005000", 5),
        ("", "a", "b", 1_000),
    ] {
        let read = recording(
            &format!("{placeholder} S{{peer}} => timeout"),
            &format!("{later} S1\n{earlier} S2"),
        );
        assert_eq!(
            (read.end_us(), read.header().steps),
            (passed_us, placeholder.is_empty()),
            "{later}"
        );
    }
}

#[test]
fn an_arrival_belongs_to_the_newest_departure_or_is_a_note() {
    let patterns = "{peer} to {to} => send type=heartbeat\n{peer} from {from} => receive";
    let read = recording(patterns, "0 to 1\n0 to 1\n0 to 2\n1 from 0\n1 from 2");
    let [.., arrival, last] = read.events() else { unreachable!() };
    assert_eq!(arrival.action, Action::Receive { peer: 1, id: 2 });
    assert_eq!(last.action, Action::note("1 from 2".into()));
}

#[test]
fn a_clock_may_have_a_comma_and_pass_midnight() {
    for (first, second) in [("10:00:00,900", "10:00:01,100"), ("23:59:59.9", "00:00:00.1")] {
        let log = format!("{first} S0 term 1\n{second} S0 term 2");
        let recording = recording("{time} S{peer} term {term} => state", &log);
        assert_eq!((recording.end_us(), recording.findings().len()), (200_000, 0), "{log}");
    }
}
