//! `record` on TinyKV's project 3A, on changed skeletons, and under a raftstore.

mod with_go {
    use crate::record::commands::assert_clean;
    use crate::student::Student;

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn project_3a_is_judged_with_its_members_and_lines() {
        let student = Student::new("tinykv", None);
        student.record("-run 3A", 0);
        let transfer = student.recording("TestTransferToSlowFollower3A");
        assert_clean(&transfer, &["asked to transfer", "MsgTransferLeader", "MsgTimeoutNow"]);
        assert!(!transfer.contains("by_test"), "{transfer}");
        let parts =
            [r#""members_change":true"#, r#""voters":[1]"#, " commitTo\",\"replication.go:"];
        assert_clean(&student.recording("TestCommitAfterRemoveNode3A"), &parts);

        let output = Student::new("tinykv", Some("half-is-majority")).record("-run AddNode", 1);
        assert!(output.contains("commit durability") && output.contains("log.go:"), "{output}");
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn project_3c_is_refused_by_name() {
        let student = Student::new("tinykv", None);
        student.write(
            "balance_test.go",
            "package raft\nimport \"testing\"\nfunc TestBalance3C(t *testing.T) {}",
        );
        assert!(student.record("-run Balance", 2).contains("cannot be recorded"));
        assert!(student.record("-run Replication|Balance", 3).contains("project 3C"));
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn a_changed_skeleton_is_read_or_gets_the_line_to_write() {
        let student = Student::new("tinykv", None);
        student.replace_everywhere(".Prs", ".Prs.all");
        student.replace_everywhere("committed", "agreed");
        student.replace("raft.go", "Prs     map[uint64]*Progress", "Prs *tracker");
        student.replace("raft.go", "Prs: map", "Prs: &tracker{map");
        student.replace("raft.go", "*Progress{},", "*Progress{}},");
        student
            .write("tracker.go", "package raft\ntype tracker struct{ all map[uint64]*Progress }");
        assert!(student.record("-run RemoveNode", 3).contains("`commit = NAME`"));
        student.write("raft-sim.fields", "commit = r.RaftLog.agreed");
        student.record("-run RemoveNode", 0);
        let parts = [r#""voters":[1]"#, r#""commit":2"#];
        assert_clean(&student.recording("TestCommitAfterRemoveNode3A"), &parts);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn compactions_snapshots_and_unnamed_partitions_of_a_raftstore_raise_no_alarm() {
        let student = Student::new("tinykv", None);
        let storage = "package raftstore\nimport \"github.com/pingcap-incubator/tinykv/raft\"\n\
                       type PeerStorage struct{ *raft.MemoryStorage }";
        student.write("../kv/raftstore/storage.go", storage);
        student.write("raftstore_test.go", include_str!("raftstore_test.go"));
        student.record("-run Stores", 0);
        let parts = [r#""steps":false"#, r#""snapshot":true"#, "crash", r#""apply","index":7,"c"#];
        assert_clean(&student.recording("TestStores2C"), &parts);
    }
}
