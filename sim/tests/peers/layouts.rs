//! Rafts whose fields do not mean what their names suggest.

mod with_go_long {
    use crate::peers::assert_has;
    use crate::peers::verdicts::{Edit, lab, rename};

    /// The first entry has index 0, and the log's slots are made in advance. It has no snapshots.
    const FROM_ZERO: [Edit<'_>; 9] = [
        ("raft.go", "rf.log = []LogEntry{{}}", "rf.lastIncludedIndex = -1; rf.write(0)"),
        (
            "raft.go",
            "return rf.lastIncludedIndex + len(rf.log) - 1 }",
            "return len(rf.log) - 9 }
            func (rf *Raft) write(index int, entries ...LogEntry) {
                rf.log = append(append(rf.log[:index], entries...), make([]LogEntry, 8)...)
            }",
        ),
        (
            "raft.go",
            "return rf.log[index-rf.lastIncludedIndex]",
            "if index < 0 { return LogEntry{} }; return rf.log[index]",
        ),
        ("raft.go", "rf.log = append(rf.log, LogEntry", "rf.write(rf.lastIndex()+1, LogEntry"),
        ("raft.go", "CommandIndex: rf.lastApplied", "CommandIndex: rf.lastApplied + 1"),
        ("raft.go", "return rf.lastIndex(), rf", "return rf.lastIndex() + 1, rf"),
        ("replication.go", "prev+1-rf.lastIncludedIndex:", "prev+1:rf.lastIndex()+1"),
        (
            "replication.go",
            "rf.log = append(rf.log[:first-rf.lastIncludedIndex],",
            "rf.write(first,",
        ),
        ("election.go", "rf.nextIndex[peer] =", "rf.matchIndex[peer], rf.nextIndex[peer] = -1,"),
    ];

    /// Each leader appends a no-op, which neither the service nor `snapshotIndex` counts.
    const TWO_NUMBERINGS: [Edit<'_>; 9] = [
        (
            "election.go",
            "\trf.broadcast()",
            "rf.log = append(rf.log, LogEntry{Term: rf.currentTerm}); rf.persist(); rf.broadcast()",
        ),
        (
            "raft.go",
            "type Raft struct {",
            "func (rf *Raft) count(index int) int {
                if index == rf.lastIncludedIndex { return rf.snapshotIndex }
                if rf.entry(index).Command == nil { return rf.count(index - 1) }
                return rf.count(index - 1) + 1
            }
            type Raft struct { snapshotIndex int",
        ),
        (
            "raft.go",
            "\trf.snapshot = persister.ReadSnapshot()",
            "rf.snapshot = persister.ReadSnapshot(); rf.snapshotIndex, _ = rf.log[0].Command.(int)",
        ),
        ("raft.go", "SnapshotIndex: index", "SnapshotIndex: rf.snapshotIndex"),
        (
            "raft.go",
            "true, Command: rf.entry(rf.lastApplied).Command, CommandIndex: rf.lastApplied",
            "rf.entry(rf.lastApplied).Command != nil,
            Command: rf.entry(rf.lastApplied).Command, CommandIndex: rf.count(rf.lastApplied)",
        ),
        (
            "replication.go",
            "rf.me, rf.lastIncludedIndex,",
            "rf.snapshotIndex, rf.lastIncludedIndex,",
        ),
        ("snapshot.go", "LeaderId ", "SnapshotIndex "),
        (
            "snapshot.go",
            "if index > rf.lastIncludedIndex {",
            "if count := index; count > rf.snapshotIndex {
                for index = rf.lastIncludedIndex; rf.count(index) < count; index++ {}
                rf.snapshotIndex = count",
        ),
        (
            "snapshot.go",
            "rf.compact(args.",
            "rf.snapshotIndex = args.SnapshotIndex; rf.compact(args.",
        ),
    ];

    #[test]
    #[ignore = "needs Go: cargo xtask test long-labs"]
    fn a_log_from_zero_with_spare_slots_is_neither_accused_nor_excused() {
        let args = ["src/raft", "--no-snapshots", "--tries", "0", "--scenario"];
        lab(&FROM_ZERO).text(&[&args[..], &["old-entries"]].concat(), 0);
        let minority = [("replication.go", "rf.isMajority(copies)", "copies >= 2")];
        let folder = lab(&[&FROM_ZERO[..], &minority].concat());
        assert_has(&folder.text(&[&args[..], &["no-majority"]].concat(), 1), &["majority"]);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test long-labs"]
    fn a_snapshot_index_that_counts_commands_is_not_taken_for_the_offset() {
        let saved = [("snapshot.go", "{{Term: term}}", "{{term, rf.snapshotIndex}}")];
        let folder = lab(&[&TWO_NUMBERINGS[..], &saved].concat());
        let args = ["src/raft", "--seeds", "0..4", "--tries", "0"];
        rename(&folder, "lastIncludedIndex", "dropped");
        folder.text(&args, 0);
        rename(&folder, "rf.dropped", "rf.dropped[0]");
        rename(&folder, "dropped int", "dropped [1]int");
        assert_has(&folder.text(&args, 3), &["`snapshot.index = NAME`"]);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test long-labs"]
    fn a_second_snapshot_that_cuts_too_much_is_not_taken_for_a_layout() {
        let cut = "rf.log[min(index+1, len(rf.log)):]";
        let folder = lab(&[("snapshot.go", "rf.log[index+1-rf.lastIncludedIndex:]", cut)]);
        let text = folder.text(&["src/raft", "--seeds", "0..8", "--tries", "0"], 1);
        assert!(text.contains("in compact") && !text.contains("Recorder:"), "{text}");
    }
}
