//! Mistakes in snapshots and in liveness, other styles of Raft, and results that are not green.

use std::fs;

use crate::copy::{copy_lab, replace_once};
use crate::peers::{Folder, assert_check_quotes_as_play_does, assert_has};

/// A file of the Raft, a text in it, and the text that replaces it.
pub(crate) type Edit<'a> = (&'a str, &'a str, &'a str);

pub(crate) fn lab(edits: &[Edit<'_>]) -> Folder {
    let folder = Folder::new();
    let raft = copy_lab("mit", None, folder.0.path());
    edits.iter().for_each(|(file, old, new)| replace_once(&raft.join(file), old, new));
    folder
}

/// Replaces a text in all files of the Raft.
pub(crate) fn rename(folder: &Folder, old: &str, new: &str) {
    for file in fs::read_dir(folder.file("src/raft")).unwrap().map(|entry| entry.unwrap().path()) {
        fs::write(&file, fs::read_to_string(&file).unwrap().replace(old, new)).unwrap();
    }
}

#[track_caller]
fn assert_finds(scenario: &str, edits: &[Edit<'_>], parts: &[&str]) {
    let folder = lab(edits);
    assert_has(&folder.text(&["src/raft", "--scenario", scenario], 1), parts);
    assert_check_quotes_as_play_does(folder.0.path(), "src/raft", scenario);
}

#[test]
fn another_labs_folder_gets_no_verdict() {
    let folder = lab(&[]);
    for (package, reason) in [("shardkv", "the sharded lab"), ("kvsrv", "neither your Raft")] {
        let path = format!("src/{package}");
        fs::create_dir(folder.file(&path)).unwrap();
        assert_has(&folder.text(&[&path], 3), &[package, reason, "src/raft"]);
        assert_eq!(folder.json(&[&path], 3)["verdict"], "none");
    }
}

mod with_go {
    use super::*;

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn a_wrong_name_of_a_field_is_refused_with_its_line() {
        let folder = lab(&[]);
        assert_has(&folder.text(&["src/raft", "--field", "ballot=x"], 2), &["one of term, vote"]);
        fs::write(folder.file("src/raft/raft-sim.fields"), "# mine\r\nvote favourite\r\n").unwrap();
        assert_has(&folder.text(&["src/raft"], 2), &["raft-sim.fields, line 2", "`vote = NAME`"]);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn mistakes_in_installing_a_snapshot_are_found_at_their_lines() {
        let keeps = ("snapshot.go", "if rf.hasEntry(index, term) {", "if index < rf.lastIndex() {");
        let parts = ["keeps stale entry", "in compact, called from InstallSnapshot"];
        assert_finds("snapshot-over-tail", &[keeps], &parts);
        let drops =
            ("snapshot.go", "if rf.hasEntry(index, term) {", "if index <= rf.commitIndex {");
        assert_finds(
            "snapshot-before-tail",
            &[drops],
            &["removes committed entry", "install a snapshot"],
        );
        let late =
            [("snapshot.go", "> rf.commitIndex {", "> rf.lastIncludedIndex {\nrf.lastApplied = 0")];
        assert_finds("late-snapshot", &late, &["stale snapshot rolls", "| rf.applyCh <- message"]);
        let newer = (
            "snapshot.go",
            "noteMatch(peer, args.LastIncludedIndex)",
            "noteMatch(peer, rf.lastIncludedIndex)",
        );
        let floor = (
            "replication.go",
            "min(reply.ConflictIndex, rf.lastIndex()+1)\n\t\trf.replicate(peer)",
            "max(reply.ConflictIndex, rf.matchIndex[peer]+1)",
        );
        assert_finds(
            "late-snapshot-answer",
            &[newer, floor],
            &["handles an InstallSnapshot reply"],
        );
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn lost_bytes_of_a_snapshot_are_named_as_such() {
        let unloaded = ("raft.go", "rf.snapshot = persister.ReadSnapshot()", "");
        assert_finds(
            "snapshot-restart",
            &[unloaded],
            &["empty snapshot", "ReadSnapshot", "in persist"],
        );
        let unsaved = ("raft.go", "buffer.Bytes(), rf.snapshot)", "buffer.Bytes(), nil)");
        assert_finds("snapshot-restart", &[unsaved], &["restarts with an empty"]);
        let unsent = ("replication.go", "rf.log[0].Term, rf.snapshot}", "rf.log[0].Term, nil}");
        assert_finds(
            "snapshot-install",
            &[unsent],
            &["sends an empty snapshot", "in sendInstallSnapshot"],
        );
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn a_busy_service_shows_a_deadlock_and_a_lost_signal() {
        let locked = (
            "raft.go",
            "rf.applyCh <- message",
            "rf.mu.Lock()\nrf.applyCh <- message\nrf.mu.Unlock()",
        );
        let parts = ["deadlocked", "holding the lock", "| rf.applyCh <- message", "in Snapshot"];
        assert_finds("slow-service", &[locked], &parts);
        let waits = (
            "raft.go",
            "\tfor !rf.killed() && rf.lastApplied",
            "rf.applyCond.Wait()\nfor !rf.killed() && rf.lastApplied",
        );
        let signals = (
            "replication.go",
            "rf.commitIndex = max(rf.commitIndex, index)",
            "if index <= rf.commitIndex { return }\nrf.commitIndex = index",
        );
        assert_finds("last-command", &[waits, signals], &["stopped applying", "apply loop"]);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn a_leader_that_campaigns_and_one_that_resends_at_once_are_explained() {
        let campaigns = ("raft.go", "case rf.role != Leader && !now", "case !now");
        let keeps_timer = ("replication.go", "at once.\n\trf.resetElectionTimer()", "at once.");
        assert_finds(
            "quiet",
            &[campaigns, keeps_timer],
            &["L3 quiet", "ends its own term", "in startElection"],
        );
        let stays = (
            "replication.go",
            "min(reply.ConflictIndex, rf.lastIndex()+1)",
            "args.PrevLogIndex + 1",
        );
        let folder = lab(&[stays]);
        let text = folder.text(&["src/raft", "--scenario", "old-leader-returns"], 1);
        assert_has(&text, &["AppendEntries was rejected", "nextIndex must decrease"]);
        let files = fs::read_dir(folder.file("recordings")).unwrap();
        assert!(files.map(|file| file.unwrap().metadata().unwrap().len()).sum::<u64>() < 8 << 20);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn a_raft_that_cannot_be_read_is_not_green_until_its_fields_are_named() {
        let folder = lab(&[]);
        rename(&folder, "commitIndex", "agreed");
        rename(&folder, "Make(", "newPeer(");
        let search = ["src/raft", "--scenario", "snapshot-install"];
        assert_has(&folder.text(&search, 3), &["no verdict", "raft-sim.fields", "`commit = NAME`"]);
        let wrong = [&search[..], &["--field", "commit=agree"]].concat();
        assert_has(&folder.text(&wrong, 3), &["no field `agree`"]);
        fs::write(folder.file("src/raft/raft-sim.fields"), "\u{feff}commit = rf.agreed\r\n")
            .unwrap();
        let covered = &folder.json(&search, 0)["covered"];
        assert_eq!(covered["package"], "raft");
        assert_eq!(covered["met"]["snapshots_installed"], 3);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn snapshots_that_were_expected_and_never_made_are_not_green() {
        let folder = lab(&[("snapshot.go", "if index > rf.lastIncludedIndex {", "if index < 0 {")]);
        let expected = folder.json(&["src/raft", "--snapshots", "--seeds", "0..2"], 3);
        assert_has(&expected["gaps"].to_string(), &["no snapshot "]);
        let waived = folder.json(&["src/raft", "--no-snapshots", "--seeds", "0..2"], 0);
        assert_eq!(waived["covered"]["met"]["snapshots_made"], 0);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn a_loop_with_its_head_on_several_lines_keeps_the_quotes() {
        let head = "for rf.me = rf.me + 0;\nfalse;\nrf.me++ {\n}\nrf.currentTerm++";
        let edits = [
            ("election.go", "rf.currentTerm++", head),
            ("election.go", "&& free ", "&& (free || true) "),
        ];
        let text = lab(&edits).text(&["src/raft", "--scenario", "two-candidates"], 1);
        assert!(text.contains("votes twice") && text.contains("election.go:"), "{text}");
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn no_error_of_the_compiler_points_into_our_files() {
        let text = lab(&[("raft.go", "type Raft struct {", "var recMark int\ntype Raft struct {")])
            .text(&["src/raft"], 2);
        assert!(
            text.contains("your lab compiles, but") && !text.contains("raft_sim_exports.go:"),
            "{text}"
        );
    }
}
