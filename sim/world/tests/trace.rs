//! A run always gives the same trace, and a verifier finds each line that does not belong to the
//! run.

use raft_model::scenario::{Command, Op, Quantity, Scenario, ScenarioError, TimedCommand};
use raft_world::World;
use raft_world::bugs::MinimalScenario;
use raft_world::sharing::PROGRAM_VERSION;
use raft_world::sharing::trace::{HEADER_BYTES_MAX, Header, Trace, TraceError, Verifier, verify};
use serde_json::Value;

fn scenario() -> Scenario {
    let mut scenario = Scenario { peers: 3, ..Scenario::new(3) };
    let put = Command::request(Op::Put { key: "k".into(), value: "v\n\"".into() });
    let commands = [(1_500_000, put), (1_900_000, Command::Crash { peer: 1 })];
    scenario.commands =
        commands.into_iter().map(|(at_us, command)| TimedCommand { at_us, command }).collect();
    scenario
}

fn lines(scenario: &Scenario) -> Vec<String> {
    Trace::new(Header { digest_every: 50, ..Header::new(scenario) }).unwrap().collect()
}

fn compare(lines: &[String]) -> Result<raft_world::sharing::trace::Totals, TraceError> {
    verify(&mut lines.join("\n").as_bytes())
}

#[test]
fn a_trace_begins_with_the_run_and_ends_with_its_digest() {
    let lines = lines(&scenario());
    let json: Vec<Value> = lines.iter().map(|line| serde_json::from_str(line).unwrap()).collect();
    assert_eq!(json[0]["trace"], 1);
    let again: Scenario = serde_json::from_value(json[0]["scenario"].clone()).unwrap();
    assert_eq!(again, scenario());
    let mut world = World::new(&again).unwrap();
    world.run_until(json[0]["until_us"].as_u64().unwrap());
    let end = &json.last().unwrap()["end"];
    assert_eq!(end["digest"], format!("{:016x}", world.digest()));
    assert_eq!(end["events"], world.events_handled());
    assert_eq!(end["happenings"], world.happened());
    // The trace has each happening once and in order.
    let numbers: Vec<_> = json.iter().filter_map(|line| line["n"].as_u64()).collect();
    assert_eq!(numbers, (1..=world.happened()).collect::<Vec<_>>());
    assert!(json.iter().filter(|line| line["digest"].is_string()).count() > 3);
    let append = json.iter().find(|line| line["flight"]["type"] == "MsgAppend").unwrap();
    assert!(append["flight"]["from"].is_u64() && append["peer"] == append["flight"]["to"]);
}

#[test]
fn the_same_run_is_found_to_be_the_same() {
    let lines = lines(&scenario());
    let totals = compare(&lines).unwrap();
    assert_eq!(totals.violation, None);
    for (end, capacity) in [("\r\n", 1), ("\r\n", 4096), ("\r", 1), ("\r", 4096)] {
        let text = lines.join(end) + end;
        let mut file = std::io::BufReader::with_capacity(capacity, text.as_bytes());
        assert!(verify(&mut file).is_ok(), "{end:?}, read by {capacity}");
    }
    let inside = Header { inside: true, ..Header::new(&scenario()) };
    let inside: Vec<_> = Trace::new(inside).unwrap().collect();
    assert!(inside.len() > lines.len());
    assert_eq!(compare(&inside).unwrap().digest, totals.digest, "listening changes no run");
}

#[test]
fn a_broken_rule_is_in_the_last_line() {
    let told = MinimalScenario::of(4).unwrap();
    let totals = compare(&lines(&told.scenario())).unwrap();
    assert_eq!(totals.violation.unwrap().rule, told.invariant.id());
}

#[test]
fn every_line_that_is_changed_left_out_or_added_is_found() {
    let whole = lines(&scenario());
    let line_of = |error: TraceError| match error {
        TraceError::Differs { line, .. }
        | TraceError::Short { line, .. }
        | TraceError::Beyond { line, .. } => line,
        other => panic!("{other}"),
    };
    for at in (1..whole.len()).step_by(7).chain([whole.len() - 1]) {
        let number = at as u64 + 1;
        let mut changed = whole.clone();
        changed[at] = changed[at].replacen("\"at_us\":", "\"at_us\":1", 1);
        match compare(&changed).unwrap_err() {
            TraceError::Differs { line, read, run } => {
                assert_eq!(line, number);
                assert!(read.contains("\"at_us\":1") && run == whole[at]);
            }
            other => panic!("{other}"),
        }
        let mut fewer = whole.clone();
        fewer.remove(at);
        assert_eq!(line_of(compare(&fewer).unwrap_err()), number);
        let mut more = whole.clone();
        more.insert(at, whole[at - 1].clone());
        assert_eq!(line_of(compare(&more).unwrap_err()), number);
    }
    let mut beyond = whole.clone();
    beyond.push(String::new());
    assert!(compare(&beyond).is_ok(), "editors leave blank lines at the end");
    beyond.push("{}".into());
    assert_eq!(line_of(compare(&beyond).unwrap_err()), whole.len() as u64 + 2);
}

#[test]
fn a_head_that_cannot_be_run_is_refused() {
    let refused = |header: &str| Verifier::new(header).unwrap_err();
    assert!(matches!(refused(""), TraceError::Header(_)));
    assert!(matches!(refused("{}"), TraceError::Header(why) if why.contains("missing field")));
    let head = |change: &dyn Fn(&mut Header)| {
        let mut header = Header::new(&scenario());
        change(&mut header);
        refused(&serde_json::to_string(&header).unwrap())
    };
    assert!(matches!(head(&|h| h.trace = 2), TraceError::Version(2)));
    let quantity = |error: TraceError| match error {
        TraceError::Scenario(error) => error.quantity().unwrap(),
        other => panic!("{other}"),
    };
    assert_eq!(quantity(head(&|h| h.until_us = u64::MAX)), Quantity::EndOfTrace);
    assert_eq!(quantity(head(&|h| h.digest_every = 0)), Quantity::EventsBetweenDigests);
    assert_eq!(quantity(head(&|h| h.scenario.peers = 10)), Quantity::NumberOfPeers);
    let odd = serde_json::to_string(&Header::new(&scenario())).unwrap();
    let odd = odd.replacen('{', "{\"script\":1,", 1);
    assert!(matches!(refused(&odd), TraceError::Header(why) if why.contains("unknown field")));
    let long = vec![b'x'; HEADER_BYTES_MAX + 3];
    assert!(matches!(verify(&mut &long[..]), Err(TraceError::Long(1))));
    let mut long = lines(&scenario());
    long[3] = "x".repeat(9 << 20);
    assert!(matches!(compare(&long), Err(TraceError::Long(4))));
    assert!(matches!(verify(&mut &b"\xff\n"[..]), Err(TraceError::Header(_))));
}

#[test]
fn a_line_costs_a_bounded_number_of_events() {
    let mut quiet = Scenario { peers: 1, ..Scenario::new(1) };
    quiet.commands = vec![TimedCommand { at_us: 3_600_000_000, command: Command::Heal }];
    let mut trace = Trace::new(Header::new(&quiet)).unwrap();
    let mut before = 0;
    for _ in 0..40 {
        trace.next().unwrap();
        let events = trace.world().events_handled();
        assert!(events - before <= 1_000);
        before = events;
    }
}

/// The lines as another version writes them. The first version did not write its number.
fn of_another_version(mut lines: Vec<String>) -> Vec<String> {
    let program = format!("\"program\":\"{PROGRAM_VERSION}\",");
    assert!(lines[0].contains(&program));
    lines[0] = lines[0].replacen(&program, "", 1);
    lines
}

#[test]
fn a_trace_of_another_version_that_runs_alike_is_the_same_run() {
    let lines = of_another_version(lines(&scenario()));
    assert!(compare(&lines).is_ok());
    // The other version may not know all settings.
    let mut shorter = lines.clone();
    shorter[0] = shorter[0].replacen("\"loss_permille\":0,", "", 1);
    assert_ne!(shorter, lines);
    assert!(compare(&shorter).is_ok());
}

#[test]
fn a_trace_of_another_version_that_runs_otherwise_is_not_called_damaged() {
    let whole = of_another_version(lines(&scenario()));
    let at = whole.iter().position(|line| line.contains("\"kind\":\"committed\"")).unwrap();
    let event = serde_json::from_str::<Value>(&whole[at]).unwrap()["event"].as_u64().unwrap();
    let mut other = whole.clone();
    other[at] = other[at].replacen("\"kind\":\"committed\"", "\"kind\":\"role\"", 1);
    // Two different runs have nothing in common after their first difference.
    other.truncate(at + 1);
    other.push("{\"end\":{}}".into());
    match compare(&other).unwrap_err() {
        TraceError::OtherRun { program, line, event: first, was, is } => {
            assert_eq!((program.as_str(), line, first), ("0.1.0", at as u64 + 1, event));
            assert_eq!((was, is), (other[at].clone(), whole[at].clone()));
        }
        error => panic!("{error}"),
    }
    // The happenings can be equal although the states differ.
    let at = whole.iter().position(|line| line.contains("\"digest\"")).unwrap();
    let mut other = whole.clone();
    other[at] = other[at].replacen("\"digest\":\"", "\"digest\":\"f", 1);
    let error = compare(&other).unwrap_err();
    assert!(matches!(error, TraceError::OtherRun { event: 50, .. }), "{error}");
}

#[test]
fn damage_to_a_trace_of_another_version_is_damage() {
    // The first ten lines contain no digest, so the verifier compares their text.
    let lines = Trace::new(Header::new(&scenario())).unwrap().collect();
    let whole = of_another_version(lines);
    let damaged = |change: &dyn Fn(&mut Vec<String>)| {
        let mut lines = whole.clone();
        change(&mut lines);
        compare(&lines).unwrap_err()
    };
    let differs = |error: TraceError| matches!(error, TraceError::Differs { line: 10, .. });
    assert!(differs(damaged(&|lines| lines[9].truncate(30))), "half a line");
    assert!(differs(damaged(&|lines| drop(lines.remove(9)))), "a line is missing");
    assert!(differs(damaged(&|lines| lines.insert(9, lines[8].clone()))), "a line is there twice");
    assert!(differs(damaged(&|lines| lines[9] = "{}".into())), "another line");
    let short = damaged(&|lines| lines.truncate(9));
    assert!(matches!(short, TraceError::Short { line: 10, .. }));
    let odd = whole[0].replacen("{\"trace\":1", "{\"trace\":1,\"program\":\"<b>\"", 1);
    let error = Verifier::new(&odd).unwrap_err();
    assert!(matches!(error, TraceError::Scenario(ScenarioError::NoPlainText(_))), "{error}");
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn the_longest_first_line_that_is_written_is_read() {
    // The command is never applied, because the trace ends before its time.
    let ops = vec![Op::Put { key: "k".into(), value: "v".repeat(1_000) }; 16];
    let command = Command::request(Op::Batch { ops });
    let command = TimedCommand { at_us: 1_000_000, command };
    let command_bytes = serde_json::to_string(&command).unwrap().len() + 1;
    let header = |bytes: usize| {
        let mut scenario = Scenario { peers: 1, ..Scenario::new(1) };
        scenario.commands = vec![command.clone(); bytes / command_bytes];
        Header { until_us: 0, ..Header::new(&scenario) }
    };
    let lines: Vec<_> = Trace::new(header(HEADER_BYTES_MAX - 1_000)).unwrap().collect();
    assert!(lines[0].len() > HEADER_BYTES_MAX - 2 * command_bytes, "{}", lines[0].len());
    assert!(compare(&lines).is_ok());
    let error = Trace::new(header(HEADER_BYTES_MAX + command_bytes)).unwrap_err();
    assert_eq!(error.quantity(), Some(Quantity::FirstLineBytes), "{error}");
}
