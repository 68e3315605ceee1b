//! The output of `go test` and of the courses' testers.

use raft_recording::go_test::{Failure, failure_in, may_be_stall, own_lines};

const ELECTION: &str = "10:00:00.150 S0 is a candidate in term 1\n\
    10:00:00.154 S1 votes for S0 in term 1\n10:00:00.158 S0 becomes leader in term 1\n";

/// Ends of logs, each with the start of its report.
const FAILURES: [(&str, &str); 14] = [
    ("--- FAIL: TestA (1.00s)\n    a.go:5: no leader\nticks\nFAIL", "a.go:5: no leader\n--- FAIL"),
    ("    a.go:5: got\n        7\nticks--- FAIL: TestA (1.00s)", "a.go:5: got\n7\n--- FAIL: TestA"),
    ("--- FAIL: TestA (1s)\n    --- FAIL: TestA/b (1s)\n        a.go:5: bad", "a.go:5: bad"),
    ("--- FAIL: TestA (1s)\n=== RUN   TestB\n    b.go:1: hi\n--- PASS: TestB", "--- FAIL: TestA"),
    ("Fatal: no way\n        /a/test.go:9\ninfo: x\nFAIL", "Fatal: no way\n/a/test.go:9\nFAIL"),
    ("10:00:02 apply error: server 1 apply out of order 3\nPASS", "apply error: server 1"),
    ("    config.go:5: one(1) failed to reach agreement", "config.go:5: one(1)"),
    ("nil snapshot\nexit status 1\nFAIL\traft\t2.004s", "nil snapshot\nexit status 1\nFAIL"),
    ("bye\nFAIL    6.5840/raft     2.004s", "bye\nFAIL"),
    ("panic: boom\n\nraft.tick()\n\traft.go:7", "panic: boom\nraft.tick()\nraft.go:7"),
    ("panic: test timed out after 2s\n\nalarm()\nFAIL", "panic: test timed out after 2s\nFAIL"),
    ("fatal error: concurrent map writes", "fatal error: concurrent"),
    ("WARNING: DATA RACE\nWrite at 0x1\n==================\nPASS", "WARNING: DATA RACE\nWrite"),
    ("\x1b[31m--- FAIL: TestA (1s)\x1b[0m", "--- FAIL: TestA (1s)"),
];

/// The log as `go test -json` writes it.
fn as_json(log: &str) -> String {
    let event = |line| serde_json::json!({"Action": "output", "Output": format!("{line}\n")});
    log.lines().map(|line| event(line).to_string() + "\n").collect()
}

#[test]
fn each_way_to_fail_is_found_with_its_reason() {
    for (end, start) in FAILURES {
        let log = format!("    a.go:1: hello\n--- PASS: TestFirst (0.00s)\n{ELECTION}{end}\n");
        for log in [as_json(&log), log.replace('\n', "\r\n"), log] {
            let report = failure_in(&log).unwrap_or_default();
            assert!(report.starts_with(start), "{log}: {report}");
        }
    }
}

#[test]
fn the_programs_own_prints_are_no_failure() {
    for log in [
        "S1 append FAIL\nFAIL to reach S2\nS1 commit index=3\nS1 FAIL after 1.5s",
        "    a.go:5: a message of t.Log",
        "panic: recovered by the program\nFatal: not really\napply error: <nil>\nPASS",
    ] {
        assert_eq!(failure_in(log), None, "{log}");
    }
}

#[test]
fn failures_are_told_apart_by_their_lines_and_not_by_their_numbers() {
    let stack = "panic: x\n/go/a.go:1 +0x1\nC:/go/a.go:2\nraft/log.go:7 +0x2\nraft/raft.go:9";
    assert_eq!(Failure::of(stack), Failure::Panic("raft/log.go:7".into()));
    assert_eq!(own_lines(stack).count(), 2);
    assert_eq!(Failure::of("a.go:1: one(1) failed"), Failure::of("a.go:2: one(7) failed"));
    assert!(may_be_stall("panic: request timeout") && !may_be_stall("term 2 has 2 (>1) leaders"));
}

#[test]
fn the_log_of_a_failed_test_is_red_and_shows_the_testers_message() {
    for (end, start) in FAILURES {
        let log = format!("{ELECTION}{end}\n");
        for log in [as_json(&log), log, end.to_owned()] {
            let (code, said) = crate::import::play(&[], &[("failed.log", log.as_bytes())]);
            assert!(code == 1 && said.contains(start.lines().next().unwrap()), "{log}: {said}");
        }
    }
}
