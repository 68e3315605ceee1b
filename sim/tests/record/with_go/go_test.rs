//! `record` gives the results of `go test`, and says what they cover.

#[cfg(unix)]
use std::{
    io::{BufRead as _, BufReader},
    process::{Command, Stdio},
};

use crate::student::Student;

const TESTS: &str = r#"package raft

import ("os"; "os/exec"; "testing"; "6.5840/labrpc")

func TestMineQuick(t *testing.T) {}
func TestMineExit(t *testing.T)  { os.Exit(0) }
func TestMineSkip(t *testing.T)  { t.Skip("later") }
func TestMineLog(t *testing.T)   { t.Log("hello from the test") }

// The output of a race in another process, as in the labs since 2026.
func TestMineRace(t *testing.T) { os.Stderr.WriteString("WARNING: DATA RACE\nWrite at 0x1\n") }

// A peer in a process of its own, as in the labs since 2026.
func TestMinePeerPanics(t *testing.T) {
	if os.Getenv("IS_PEER") == "" {
		peer := exec.Command(os.Args[0], "-test.run=TestMinePeerPanics")
		peer.Env, peer.Stderr = append(os.Environ(), "IS_PEER=1"), os.Stderr
		t.Fatal(peer.Run())
	}
	net := labrpc.MakeNetwork()
	Make([]*labrpc.ClientEnd{net.MakeEnd(0), net.MakeEnd(1)}, 0, MakePersister(), make(chan ApplyMsg))
	select {}
}
"#;

fn student() -> Student {
    let student = Student::new("mit", None);
    student.write("mine_test.go", TESTS);
    student
}

#[track_caller]
fn assert_has(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "{part:?} is missing in:\n{text}");
    }
}

#[test]
#[ignore = "needs Go: cargo xtask test labs"]
fn exits_skips_logs_races_and_flags_mean_what_they_mean_to_go() {
    let student = student();
    student.record("-run MineExit", 1);
    let flags =
        "-v --count=3 --parallel=1 -p=1 -short -cpu 1 -cover -run Mine -skip Exit|Race|Panics";
    let parts =
        ["skip  TestMineSkip", "hello from the test", "3 runs", "package raft", "checked: only"];
    assert_has(&student.record(flags, 3), &parts);
    assert_has(
        &student.record("-run MineRace", 1),
        &["WARNING: DATA RACE", "TestMineRace-failed.log"],
    );
}

#[test]
#[ignore = "needs Go: cargo xtask test lab-variants"]
fn the_panic_of_a_peer_in_its_own_process_is_its_crash() {
    let student = student();
    student.replace("election.go", "rf.currentTerm++", "rf.log[7].Term++");
    assert_has(
        &student.record("-run MinePeerPanics", 1),
        &["peer 0 stopped", ": panic: runtime error", "| rf.log[7].Term++"],
    );
}

#[test]
#[ignore = "needs Go: cargo xtask test labs"]
fn a_test_that_hangs_in_a_deadlock_shows_the_students_lines() {
    let student = Student::new("mit", None);
    student.replace("raft.go", "\trf.advanceCommit()", "\trf.GetState()");
    let output = student.record("-run Basic -timeout 7s", 1);
    assert_has(&output, &["deadlocked", "in GetState, called from Start", "| rf.mu.Lock()"]);
    assert_has(&output, &["blocks while holding the lock"]);
    for part in ["testing.", "no invariant", "no violation found"] {
        assert!(!output.contains(part), "{part:?} is in:\n{output}");
    }
}

#[test]
#[ignore = "needs Go: cargo xtask test labs"]
fn a_lock_that_goes_to_another_package_is_named_as_a_limit() {
    let student = Student::new("mit", None);
    student.write("../util/util.go", "package util\nimport \"sync\"\nfunc Use(*sync.Mutex) {}");
    student.write(
        "use.go",
        "package raft\nimport \"6.5840/util\"\nfunc (rf *Raft) use() { util.Use(&rf.mu) }",
    );
    assert_has(
        &student.record("-run Basic", 2),
        &["your lab compiles, but", "sync.Locker", "use.go:3"],
    );
}

#[test]
#[ignore = "needs Go: cargo xtask test lab-variants"]
fn an_error_of_the_compiler_has_the_students_path_whatever_the_temporary_folder() {
    let student = Student::new("mit", None);
    student.replace("raft.go", "rf.lastApplied++", "rf.misspelt++");
    student.replace("raft.go", "6.5840/labgob", "../labgob");
    let temporary = tempfile::TempDir::with_prefix("with blank ").unwrap();
    let error =
        crate::record::commands::refusal(student.command("").env("TMPDIR", temporary.path()));
    assert!(error.contains("\nraft/raft.go:") && !error.contains("with"), "{error}");
}

/// Starts an endless `record`, and returns once it has read the line before the first test.
#[cfg(unix)]
fn running(mut command: Command) -> (std::process::Child, impl Iterator<Item = String>) {
    let mut child = command.stdout(Stdio::piped()).spawn().unwrap();
    let mut lines = BufReader::new(child.stdout.take().unwrap()).lines().map(Result::unwrap);
    assert!(lines.any(|line| line.starts_with("running ")));
    (child, lines)
}

#[test]
#[cfg(unix)]
#[ignore = "needs Go: cargo xtask test labs"]
fn an_interruption_is_no_failure_and_nohup_keeps_a_hangup_away() {
    let student = student();
    let record = student.command("-run MineQuick -count 999999999");
    let mut nohup = Command::new("nohup");
    nohup.arg(record.get_program()).args(record.get_args());
    nohup.current_dir(record.get_current_dir().unwrap());
    let (mut child, lines) = running(nohup);
    let id = child.id().to_string();
    if let Ok(status) = std::fs::read_to_string(format!("/proc/{id}/status")) {
        let ignored = status.lines().find_map(|line| line.strip_prefix("SigIgn:")).unwrap();
        assert_eq!(u64::from_str_radix(ignored.trim(), 16).unwrap() & 1, 1, "SIGHUP is signal 1");
    }
    assert!(Command::new("sh").args(["-c", "kill -TERM $0", &id]).status().unwrap().success());
    let output = lines.collect::<Vec<_>>().join("\n");
    assert!(
        output.contains("no verdict: interrupted after") && !output.contains("FAIL"),
        "{output}"
    );
    assert_eq!(child.wait().unwrap().code(), Some(3));
}

#[test]
#[cfg(unix)]
#[ignore = "needs Go: cargo xtask test labs"]
fn a_closed_pipe_leaves_no_temporary_files() {
    let (student, temporary) = (student(), tempfile::TempDir::new().unwrap());
    let mut command = student.command("-run Basic|MineQuick");
    command.env("TMPDIR", temporary.path());
    let (mut child, lines) = running(command);
    drop(lines);
    child.wait().unwrap();
    assert_eq!(std::fs::read_dir(&temporary).unwrap().count(), 0);
}
