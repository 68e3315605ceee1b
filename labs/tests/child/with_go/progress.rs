//! The part that a lab has reached. Each test takes a finished lab back, part by part.

use raft_labs::{Lab, Part, Progress, Service};

use crate::copy::reshape_for;
use crate::student::Student;

fn progress(student: &Student) -> Progress {
    let lab = Lab::find(&student.raft).unwrap();
    Progress::of(&lab, Service::of_lab(&lab).as_ref()).unwrap()
}

#[track_caller]
fn assert_reached(student: &Student, label: &str, reason: &str) -> Progress {
    let progress = progress(student);
    let summary = progress.summary().unwrap_or_default();
    assert_eq!(progress.reached().unwrap_or_default(), label, "{summary}");
    assert!(summary.contains(reason), "{summary}");
    progress
}

/// Replaces the body of the method with this name.
fn set_body(student: &Student, file: &str, name: &str, body: &str) {
    let mut text = student.read(file);
    let head = text.find(&format!(") {name}(")).expect(name);
    let after = |part| head + text[head..].find(part).unwrap();
    let range = after("\n")..after("\n}");
    text.replace_range(range, body);
    student.write(file, &text);
}

#[test]
#[ignore = "needs Go: cargo xtask test labs"]
fn each_part_of_6824_is_found_with_its_reason_and_its_tests() {
    let student = Student::new("mit", None);
    student.write("old.go", "//go:build ignore\n\npackage raft\nfunc (rf *Raft) persist() {}");
    student.write("older.go", "//go:build ignore\n\npackage raft\nfunc {");
    assert_eq!(assert_reached(&student, "4B", "").summary(), None);
    set_body(&student, "snapshot.go", "Snapshot", r#"rf.mu.Lock(); DPrintf("at %d", index)"#);
    assert_reached(&student, "4A", "Part 3D");

    set_body(&student, "raft.go", "readPersist", "if data == nil || len(data) < 1 { return }");
    let found = assert_reached(&student, "4A", "`readPersist` restores nothing");
    for (package, test, is_included) in [
        ("raft", "TestBackup3B", true),
        ("raft", "TestOfMyOwn", true),
        ("raft", "TestFigure83C", false),
        ("raft", "TestFigure8", false),
        ("kvraft", "TestBasic4A", true),
        ("kvraft", "TestPersistOneClient4A", false),
        ("kvraft", "TestSpeed4B", false),
    ] {
        assert_eq!(found.includes_test(package, test), is_included, "{test}");
    }
    student.write("../kvraft/client.go", "package kvraft // end.Call(method)");
    set_body(&student, "raft.go", "persist", "// rf.persister.Save(state, nil)");
    assert_reached(&student, "3B", "`persist` is empty");

    set_body(&student, "raft.go", "Start", "_ = command; return -1, rf.currentTerm, true");
    student.replace_everywhere("3A(", "2A(");
    assert_reached(&student, "2A", "`Start` ignores its command");
    student.write("election.go", "package raft\nfunc (rf *Raft) unused() { rf.peers[0].Call() }");
    student.remove("replication.go");
    assert!(assert_reached(&student, "", "no Raft").is_skeleton());
}

#[test]
#[ignore = "needs Go: cargo xtask test lab-variants"]
fn the_testers_proxy_is_no_clerk_and_rsm_is_a_part_of_its_own() {
    let mut student = Student::new("mit", None);
    student.raft = reshape_for(2025, &student.raft);
    assert_reached(&student, "4C", "");
    student.write("../kvraft1/client.go", "package kvraft");
    student.write("../kvraft1/rsm/proxy.go", "package rsm\nfunc Forward() { end.Call() }");
    let found = assert_reached(&student, "4A", "the clerk");
    assert!(found.includes_test("kvraft1/rsm", "TestBasic4A"));
    assert!(!found.includes_test("kvraft1", "TestBasic4B"));
    set_body(&student, "../kvraft1/rsm/rsm.go", "Submit", "return nil");
    assert_reached(&student, "3D", "`Submit`");
}

#[test]
#[ignore = "needs Go: cargo xtask test lab-variants"]
fn the_halves_of_3b_are_told_apart() {
    let student = Student::new("tinykv", None);
    student
        .write("../kv/raftstore/apply.go", "package raftstore\nfunc F() { r.ApplyConfChange(c) }");
    let found = assert_reached(&student, "3B", "does not read `NewRegionId`");
    assert!(found.includes_test("kv/test_raftstore", "TestBasicConfChange3B"));
    assert!(!found.includes_test("kv/test_raftstore", "TestSplitConfChange3B"));
}

#[test]
#[ignore = "needs Go: cargo xtask test labs"]
fn each_part_of_tinykv_is_found() {
    let student = Student::new("tinykv", None);
    assert_eq!(assert_reached(&student, "3A", "").summary(), None);
    student.replace("transfer.go", "MsgType: pb.MessageType_MsgTimeoutNow, ", "");
    set_body(&student, "members.go", "removeNode", r#"panic("later")"#);
    let store = "package raftstore
        func (d *peerMsgHandler) HandleRaftReady() { if d.stopped { return } }";
    student.write("../kv/raftstore/peer_msg_handler.go", store);
    let found = assert_reached(&student, "2C", "nothing sends MsgTimeoutNow");
    assert!(found.includes_test("raft", "TestRestoreSnapshot2C"));
    assert!(!found.includes_test("kv/test_raftstore", "TestOneSnapshot2C"));
    assert!(!found.includes_test("kv/test_raftstore", "TestOneSplit"));
    set_body(&student, "rawnode.go", "Ready", "return Ready{}");
    assert!(assert_reached(&student, "2AB", "`Ready` is empty").can_restart());
    student.remove("replication.go");
    assert!(!assert_reached(&student, "2AA", "nothing sends MsgAppend").can_restart());
}

#[test]
#[ignore = "needs Go: cargo xtask test labs"]
fn the_user_can_name_an_earlier_or_a_later_part() {
    let student = Student::new("mit", None);
    set_body(&student, "raft.go", "persist", "");
    let mut found = progress(&student);
    for (given, label) in [("a", "3A"), ("3C", "3C"), ("3", "3D"), ("all", "4B")] {
        found.overrule(given).unwrap();
        assert_eq!((found.reached(), found.lacks(Part::Persistence)), (Some(label), given == "a"));
    }
    for given in ["", "2B", "é"] {
        assert!(found.overrule(given).unwrap_err().to_string().contains("3A, 3B, 3C, 3D, 4A"));
    }
}
