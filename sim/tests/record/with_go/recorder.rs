//! A recording is whole, or says that it is not, and it has the lines behind its messages.

use crate::student::Student;

/// The system refuses each write to a file once it has this many bytes, as on a full disk.
#[cfg(target_os = "linux")]
#[test]
#[ignore = "needs Go: cargo xtask test labs"]
fn a_recording_that_cannot_be_written_gives_no_verdict() {
    for (lab, test, bytes) in [("mit", "BasicAgree", 4000), ("tinykv", "Rejoins", 1)] {
        let student = Student::new(lab, None);
        let limit = format!("syscall.RLIMIT_FSIZE, &syscall.Rlimit{{Cur: {bytes}, Max: {bytes}}}");
        let init = format!("func init() {{ syscall.Setrlimit({limit}) }}");
        student.write("full_test.go", &format!("package raft\nimport \"syscall\"\n{init}"));
        let output = student.record(&format!("-run {test}"), 3);
        assert!(output.contains("file too large"), "{output}");
    }
}

#[test]
#[ignore = "needs Go: cargo xtask test labs"]
fn each_message_has_the_line_that_sent_or_handled_it() {
    let student = Student::new("mit", None);
    let call = r#"rf.peers[peer].Call("Raft.AppendEntries", args, &reply)"#;
    let two_calls =
        format!("(len(args.Entries) == 0 && {call} ||\nlen(args.Entries) > 0 && {call})");
    student.replace("replication.go", call, &two_calls);
    student.replace("snapshot.go", "reply.Term = rf.currentTerm", "");
    student.record("-run 3D", 0);
    let text = student.recording("TestSnapshotInstall3D");
    let sources = |part: &str| -> Vec<_> {
        let lines = text.lines().filter(|line| line.contains(part));
        lines.map(|line| line.split_once(r#""source":"#).expect(line).1).collect()
    };
    assert!(!sources(r#""do":"send""#).is_empty());
    assert!(!sources(r#""entries":0,"#).contains(&sources(r#""entries":1,"#)[0]));
    assert!(sources("snapshot_response")[0].contains(" InstallSnapshot"));
}

/// On a busy machine, the followers answer before the leader gets to unlock.
#[test]
#[ignore = "needs Go: cargo xtask test labs"]
fn a_leader_that_is_slow_to_unlock_has_its_entries_before_it_sends_them() {
    let student = Student::new("mit", Some("commit-old-term"));
    let end = "return rf.lastIndex(), rf.currentTerm, true";
    let slow = "if command == 101 { time.Sleep(heartbeatInterval / 2) }";
    student.replace("raft.go", end, &format!("{slow}\n{end}"));
    let first = "cfg.one(101, 3)\n\tstoreAloneAndCrash";
    student.replace("test_test.go", first, &format!("cfg.one(100, 3)\n{first}"));
    let output = student.record("-run=Figure8 -count 10", 1);
    assert!(output.contains("commits entry 3 from an older term"), "{output}");
}
