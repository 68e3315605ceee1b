//! The tests that build Go's library again or wait in real time: `cargo xtask test long-labs`.

use std::path::PathBuf;

use serde_json::json;

use super::report;
use crate::record::commands::{gos_in, output, with_go_of};
use crate::student::Student;

/// The folders of the programs of each Go that `stress` knows.
fn known_gos() -> Vec<PathBuf> {
    gos_in("GO_FOLDERS")
}

#[test]
#[ignore = "needs four versions of Go: cargo xtask test long-labs"]
fn each_known_go_repeats_the_labs_of_three_years_with_prints() {
    assert_eq!(known_gos().len(), 4);
    for (go, year) in known_gos().iter().flat_map(|go| [2024, 2025, 2026].map(|year| (go, year))) {
        let student = Student::of_year(year);
        let run = |flags: &str| report(with_go_of(go, student.stress(flags)), 0);
        assert_eq!(run("-count 8")["virtual_time"], true, "{go:?}, {year}");
        let digests = || {
            let runs = run("--seed 5")["other_runs"].take();
            runs.as_array().unwrap().iter().map(|run| run["digest"].clone()).collect::<Vec<_>>()
        };
        let before = digests();
        assert!(before[0].is_string());
        student.add_prints();
        assert_eq!(digests(), before, "{go:?}, {year}");
    }
}

#[test]
#[ignore = "needs four versions of Go: cargo xtask test long-labs"]
fn peers_repeats_its_runs_with_each_known_go() {
    for go in known_gos() {
        let student = Student::of_year(2024);
        student.replace("raft.go", "\trf.advanceCommit()", "\tif rf.lastIndex() > 3 { panic(1) }");
        let peers = student.subcommand("peers", "--seeds 0..4 --tries 0");
        let text = output(with_go_of(&go, peers).arg("--json"), 1);
        assert!(text.contains(r#""repeats":true"#), "{go:?}: {text}");
    }
}

#[test]
#[ignore = "needs Go and a C compiler: cargo xtask test long-labs"]
fn a_race_is_found_only_with_its_flag_and_repeats_with_it() {
    let student = Student::of_year(2026);
    assert_eq!(report(student.stress("-race -count 8"), 0)["verdict"], "clean");
    student.replace("raft.go", "type Raft struct {", "type Raft struct {\nstarts int");
    let unlocked = "go func() { rf.starts++ }(); go func() { rf.starts++ }(); go rf.ticker()";
    student.replace("raft.go", "go rf.ticker()", unlocked);
    report(student.stress("-count 2"), 0);
    let cause = &report(student.stress("-race -count 2"), 1)["causes"][0];
    assert!(cause["failure"].as_str().unwrap().contains("DATA RACE"), "{cause}");
    assert!(cause["repeat"].as_str().unwrap().ends_with(" -race"), "{cause}");
    assert_eq!(cause["repeats"], true);
}

#[test]
#[ignore = "needs Go: cargo xtask test long-labs"]
fn a_loop_that_stops_the_clock_is_named_and_the_tests_go_on_in_real_time() {
    let student = Student::new("mit", None);
    let wait =
        "for start := time.Now(); time.Since(start) < time.Millisecond; {\n}\ngo rf.ticker()";
    student.replace("raft.go", "go rf.ticker()", wait);
    let line =
        student.read("raft.go").lines().position(|line| line.contains("for start")).unwrap() + 1;
    let text = output(&mut student.stress("-run Initial -count 1"), 0);
    assert!(text.contains(&format!("raft/raft.go:{line} ")) && text.contains("sleeping"), "{text}");
    assert!(text.contains("in real time") && text.contains("no violation found"), "{text}");
}

#[test]
#[ignore = "needs Go: cargo xtask test long-labs"]
fn tinykv_and_the_daemons_of_2026_run_in_real_time() {
    for (student, flags) in [
        (Student::new("tinykv", None), "-run 2AB --real-time"),
        (Student::of_year(2026), "--real-time"),
    ] {
        let found = report(student.stress(&format!("-count 2 {flags}")), 0);
        assert_eq!(
            (&found["virtual_time"], &found["tests"][0]["passed"]),
            (&json!(false), &json!(2))
        );
    }
}

#[test]
#[cfg(unix)]
#[ignore = "needs Go: cargo xtask test long-labs"]
fn an_unknown_go_is_named_and_both_commands_go_on_without_its_edits() {
    use crate::record::commands::{NOT_REPRODUCIBLE, lying_go};

    let student = Student::new("mit", None);
    for (question, answer, reason) in [
        ("version", "go version go1.99.0 linux/amd64", "Go 1.99"),
        ("env", "/no/go\\n/modules", "`main` in runtime/proc.go"),
        ("env", "/modules/go\\n/modules", "cannot copy"),
    ] {
        let go = lying_go(question, answer);
        let text = output(&mut with_go_of(go.path(), student.stress("-run Initial -count 2")), 0);
        assert!(text.contains(reason) && text.contains("in real time"), "{text}");
        let peers = student.subcommand("peers", "--check");
        let text = output(&mut with_go_of(go.path(), peers), 0);
        assert!(text.contains(reason) && text.contains(NOT_REPRODUCIBLE), "{text}");
    }
}

#[test]
#[cfg(unix)]
#[ignore = "needs Go: cargo xtask test long-labs"]
fn a_debugger_gets_the_same_run() {
    let student = Student::with_gap();
    let cause = &report(student.stress("-run Concurrent -failfast"), 1)["causes"][0];
    let mut command = student.stress(&format!("-run Concurrent --seed {}", cause["seed"]));
    // As Delve does, it takes the program, `--` and the program's flags.
    let text = output(command.arg(r#"--debug=sh -c 'shift; "$0" "$@"'"#), 0);
    assert!(text.contains("two commands got index"), "{text}");
    assert!(text.contains(cause["digest"].as_str().unwrap()), "{text}");
    output(&mut student.stress("-run Concurrent --seed 1 --debug=false"), 3);
    let error = output(&mut student.stress("--seed 1 --debug"), 2);
    assert!(error.contains("-run") && error.contains("one test"), "{error}");
}
