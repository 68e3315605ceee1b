//! The tests that need Go: `cargo xtask test labs`.

mod folders;
mod go_test;
mod key_value;
mod recorder;

use raft_recording::Recording;

use crate::record::commands::assert_clean;
use crate::student::Student;

/// Every recording of `TestSnapshotInstall3D` has these.
const SNAPSHOT_TEST: [&str; 8] = [
    r#""role":"leader""#,
    r#""do":"crash""#,
    r#""do":"propose","command":"101""#,
    r#""do":"apply","index":1,"command":"101""#,
    r#""do":"snapshot","index":5,"term":"#,
    r#""type":"snapshot_response""#,
    r#""do":"apply","snapshot":true"#,
    r#""do":"log","after":6,"#,
];

macro_rules! go_file {
    ($name:literal) => {
        include_str!(concat!("../../../../labs/go/recorder/", $name))
    };
}

#[test]
#[ignore = "needs Go: cargo xtask test labs"]
fn a_correct_lab_is_recorded_with_partitions_crashes_and_snapshots() {
    let student = Student::new("mit", None);
    student.record("-run Rejoin|3D", 0);
    let parts = ["partition", "heal", r#""index":1,"log_term":"#, r#""passed":true"#];
    assert_clean(&student.recording("TestRejoin3B"), &parts);
    assert_clean(&student.recording("TestSnapshotInstall3D"), &SNAPSHOT_TEST);
    assert!(student.record("-run 2B", 2).contains("TestRejoin3B"));
    assert!(student.record("-run (", 2).contains("regular expression"));
}

#[test]
#[ignore = "needs Go: cargo xtask test labs"]
fn a_test_that_dies_of_an_apply_error_is_named_with_its_rule() {
    let student = Student::new("mit", Some("commit-old-term"));
    let output = student.record("-run=Figure8 -count 10", 1);
    assert!(output.contains("open recordings/TestFigure83C-failed.jsonl"), "{output}");
    let recording = Recording::read(&student.recording("TestFigure83C-failed")).unwrap();
    assert!(output.contains("in commitTo, called from advanceCommit"), "{output}");
    assert!(recording.test_result().unwrap().1.starts_with("apply error: commit index="));
    assert_eq!(recording.findings()[0].symptom, raft_recording::Symptom::OldTermCommitted);
}

#[test]
#[ignore = "needs Go: cargo xtask test labs"]
fn a_panic_and_a_timeout_end_their_own_recordings_only() {
    let student = Student::new("mit", None);
    let tests = r#"package raft
        import ("os"; "testing")
        func TestMineWrites(t *testing.T) { make_config(t, 3, false); os.Create("debug.log") }
        func TestMinePanics(t *testing.T) { make_config(t, 3, false); go panic("boom"); select {} }
        func TestMineHangs(t *testing.T) { make_config(t, 3, false); select {} }"#;
    student.write("mine_test.go", tests);
    let output = student.record("-run Mine -timeout 2s", 1);
    assert!(output.contains("open recordings/TestMinePanics-failed.jsonl"), "{output}");
    assert_clean(&student.recording("TestMinePanics-failed"), &["panic: boom", "mine_test.go:4"]);
    assert_clean(&student.recording("TestMineHangs-failed"), &["test timed out after 2s"]);
    assert!(student.record("-run MinePanics", 1).contains("TestMinePanics-failed-2.jsonl"));
}

#[test]
#[ignore = "needs Go: cargo xtask test lab-variants"]
fn a_lab_from_before_modules_with_other_names_and_windows_line_ends_is_recorded() {
    let student = Student::new("mit", None);
    student.remove("../go.mod");
    student.replace("config.go", "6.5840/labrpc", "6.824/src/labrpc");
    for (old, new) in [
        ("6.5840/labrpc", "../labrpc"),
        ("6.5840/labgob", "labgob"),
        ("Term", "ElectionTerm"),
        ("SnapshotElectionTerm", "SnapshotTerm"),
        ("commitIndex", "highestCommittedIndex"),
        ("dead", "gone"),
        ("\n", "\r\n"),
    ] {
        student.replace_everywhere(old, new);
    }
    student.record("-run 3D", 0);
    let text = student.recording("TestSnapshotInstall3D");
    assert_clean(&text, &SNAPSHOT_TEST);
    assert!(!text.contains("Recorder:") && !text.contains("[-1,"), "{text}");
}

#[test]
#[ignore = "needs Go: cargo xtask test lab-variants"]
fn a_commit_index_that_counts_from_the_snapshot_and_from_1_raises_no_alarm() {
    let student = Student::new("mit", None);
    student.replace_everywhere("commitIndex", "agreed");
    student.replace("raft.go", "type Raft struct {", "type Raft struct { commitIndex int");
    student.replace("raft.go", "&Raft{", "&Raft{commitIndex: 1, ");
    student.replace_everywhere("rf.mu.Unlock()", "rf.unlock()");
    let unlock = "func (rf *Raft) unlock() { rf.commitIndex = rf.agreed - rf.lastIncludedIndex + 1; rf.mu.Unlock() }";
    student.write("unlock.go", &format!("package raft\n{unlock}"));
    student.record("-run 3D", 0);
    assert_clean(&student.recording("TestSnapshotInstall3D"), &[r#""vote":-1,"commit":0"#]);
}

#[test]
#[ignore = "needs Go: cargo xtask test lab-variants"]
fn an_offset_of_any_name_is_found_and_a_hidden_one_is_asked_for() {
    let student = Student::new("mit", None);
    student.replace_everywhere("lastIncludedIndex", "x");
    student.record("-run 3D", 0);
    assert_clean(&student.recording("TestSnapshotInstall3D"), &SNAPSHOT_TEST);
    student.replace_everywhere("rf.x", "rf.x[0]");
    student.replace("raft.go", "\tx int", "\tx [1]int");
    assert!(student.record("-run 3D", 3).contains("`snapshot.index = NAME`"));
}

#[test]
#[ignore = "needs Go: cargo xtask test labs"]
fn one_file_and_one_word_record_a_lab_without_the_program() {
    let student = Student::new("mit", None);
    student.write("recorder.go", &raft_labs::mit_recorder());
    student.replace("raft.go", "sync.Mutex", "recMutex");
    student.go("test -run Basic|3D");
    assert_clean(&student.read("recordings/TestBasicAgree3B.jsonl"), &[r#""command":"103""#]);
    assert_clean(&student.read("recordings/TestSnapshotInstall3D.jsonl"), &SNAPSHOT_TEST);
    student.record("-run Basic", 0);

    student.write("blocked.go", go_file!("mit/blocked.go"));
    student.write("hooks.go", go_file!("mit/hooks.go"));
    student.write("lines.go", go_file!("mit/lines.go"));
    student.write("marks.go", go_file!("mit/marks.go"));
    student.write("orphan.go", go_file!("mit/orphan.go"));
    student.write("tester.go", go_file!("mit/tester.go"));
    student.go("vet");
}

#[test]
#[ignore = "needs Go: cargo xtask test labs"]
fn tinykv_is_recorded_in_steps_with_and_without_the_program() {
    let student = Student::new("tinykv", None);
    student.record("", 0);
    let parts = [r#""steps":true"#, r#""role":"leader""#, "MsgSnapshot", r#""do":"snapshot""#];
    assert_clean(&student.recording("TestRestoreSnapshot2C"), &parts);
    assert_clean(&student.recording("TestOldLeaderRejoins2AB"), &["partition", "heal"]);
    assert_clean(&student.recording("TestRawNodeRestart2AC"), &["crash", r#""by_test":true"#]);

    student.write("recorder.go", go_file!("tinykv/recorder.go"));
    student.replace("raft.go", "Raft) Step(", "Raft) recStep(");
    student.go("test");
    assert_clean(&student.read("recordings/TestRestoreSnapshot2C.jsonl"), &parts);
    student.write("hooks.go", go_file!("tinykv/hooks.go"));
    student.go("vet");
}

#[test]
#[ignore = "needs Go: cargo xtask test labs"]
fn a_failed_test_of_tinykv_is_reported_as_json() {
    let output = Student::new("tinykv", Some("longer-log-wins")).record("-run Rejoins --json", 1);
    let line: serde_json::Value = serde_json::from_str(&output).unwrap();
    assert_eq!(line["passed"], false);
    assert_eq!(line["violations"][0]["name"], "leader completeness", "{line}");
}

#[test]
#[ignore = "needs Go: cargo xtask test labs"]
fn a_peer_that_campaigns_before_make_returns_has_the_right_roles() {
    let student = Student::new("mit", None);
    let early = "if me == 0 { rf.mu.Lock(); rf.startElection(); rf.mu.Unlock() }; go rf.ticker()";
    student.replace("raft.go", "go rf.ticker()", early);
    student.record("-run Rejoin", 0);
    let roles = [r#""term":0,"role":"follower""#, r#""term":1,"role":"candidate""#, "leader"];
    assert_clean(&student.recording("TestRejoin3B"), &roles);
}
