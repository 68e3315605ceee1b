//! `check` on a TinyKV lab that has the least code for 2AA, 2AB or 2AC.

use std::fs;

use crate::copy::{copy_lab, replace_once};
use crate::peers::check::statuses;
use crate::peers::{Folder, assert_has};

const CHECK: &str = "check raft --count 1";

impl Folder {
    fn replace(&self, file: &str, old: &str, new: &str) {
        replace_once(&self.file("raft").join(file), old, new);
    }

    /// Gives a function of several lines another body.
    fn set_body(&self, file: &str, name: &str, body: &str) {
        let text = fs::read_to_string(self.file("raft").join(file)).unwrap().replace('\r', "");
        let start = [format!(") {name}("), format!("func {name}(")].map(|it| text.find(&it));
        let function = &text[start[0].or(start[1]).unwrap()..];
        let (head, _) = function.split_once('\n').unwrap();
        let old = &function[..function.find("\n}\n").unwrap()];
        self.replace(file, old, &format!("{head}\n{body}"));
    }
}

fn at_2ac() -> Folder {
    let folder = Folder::new();
    copy_lab("tinykv", None, folder.0.path());
    folder.set_body("replication.go", "handleSnapshot", "");
    folder.set_body("replication.go", "sendSnapshot", "");
    folder.set_body("transfer.go", "finishTransfer", "");
    folder.set_body("members.go", "addNode", "");
    folder.set_body("members.go", "removeNode", "");
    folder.set_body("log.go", "maybeCompact", "");
    // Only the raftstore needs these two.
    folder.replace("raft.go", "r.RaftLog.applied = max(r.RaftLog.applied, c.Applied)", "");
    folder.replace("raft.go", "members.Nodes", "members.Nodes[:0]");
    folder
}

fn at_2ab() -> Folder {
    let folder = at_2ac();
    folder.set_body("rawnode.go", "NewRawNode", "return nil, nil");
    folder.set_body("rawnode.go", "HasReady", "return false");
    folder.set_body("rawnode.go", "Ready", "return Ready{}");
    folder.set_body("rawnode.go", "Advance", "");
    folder.replace("raft.go", "r.RaftLog.commitTo(saved.Commit)", "");
    folder
}

/// `log` is the value of the field `RaftLog`.
fn at_2aa(log: &str) -> Folder {
    let folder = at_2ab();
    fs::write(folder.file("raft/replication.go"), include_str!("only_elections.go")).unwrap();
    folder.replace("raft.go", "newLog(c.Storage)", log);
    folder.replace("raft.go", " Term: saved.Term, Vote: saved.Vote,", "");
    folder.replace("raft.go", "saved, members, err", "_, members, err");
    folder.set_body("election.go", "becomeLeader", "r.State, r.Lead = StateLeader, r.id");
    folder.set_body("election.go", "isUpToDate", "return true");
    folder.replace("election.go", "r.RaftLog.LastIndex(), r.RaftLog.lastTerm()", "None, None");
    folder.replace("log.go", "return l.between(l.stabled, l.LastIndex())", "panic(\"2AB\")");
    folder
}

#[track_caller]
fn assert_passes(folder: &Folder, part: &str) {
    let result = folder.result(CHECK, 0);
    assert_eq!(result["part"], part);
    assert_eq!(result["course_tests"]["passed"], result["course_tests"]["tests"]);
    assert!(result["covered"]["met"]["elections"].as_u64().unwrap() > 10);
}

mod with_go {
    use super::*;

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn elections_without_a_log_are_judged_and_their_failed_test_is_shown() {
        let folder = at_2aa("nil");
        assert_passes(&folder, "2AA");
        folder.replace("election.go", "r.countVote(r.id)", "");
        let result = folder.result(&format!("{CHECK} --run LeaderElection"), 1);
        assert_eq!(statuses(&result), [("test/TestLeaderElection2AA", "new")]);
        assert_eq!(result["causes"][0]["recording"]["assertion"]["peer"], 1);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn the_least_code_of_each_part_passes() {
        assert_passes(&at_2aa("&RaftLog{}"), "2AA");
        assert_passes(&at_2aa("newLog(c.Storage)"), "2AA");
        assert_passes(&at_2ab(), "2AB");
        assert_passes(&at_2ac(), "2AC");
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn a_raw_node_that_only_the_unit_tests_accept_is_not_our_wrong_start() {
        let folder = at_2ac();
        folder.replace("rawnode.go", "rn.Raft.msgs = nil", "");
        assert_has(&folder.run(CHECK, 1), &["HasReady stays true", "rawnode.go:", "applied."]);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn a_raft_that_needs_the_storage_of_the_unit_tests_gets_no_verdict() {
        let folder = at_2ab();
        folder.replace("raft.go", "newLog(c.Storage)", "newLog(c.Storage.(*MemoryStorage))");
        assert_eq!(statuses(&folder.result(CHECK, 3)), []);
        // A failed test is no witness.
        folder.replace("election.go", "r.countVote(r.id)", "// no vote");
        // Without `--count`, the causes are stored.
        let check = "check raft --time 1ms";
        assert_has(&folder.run(check, 1), &["panic/newRaft"]);
        // The panic is doubtful again, but it is not absent.
        folder.replace("election.go", "// no vote", "r.countVote(r.id)");
        let result = folder.result(check, 3);
        assert_ne!(result["fixed"], serde_json::json!([]));
        assert_eq!(result["not_seen"], serde_json::json!([]));
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn leaving_out_a_written_log_does_not_hide_its_panic() {
        let (folder, check) = (at_2ab(), format!("{CHECK} --part 2AA --run ^quiet$"));
        folder.replace("log.go", "l.between(l.applied, l.committed)", "l.entries[l.applied+9:]");
        assert_eq!(statuses(&folder.result(&check, 1)), [("panic/nextEnts", "new")]);
        at_2aa("&RaftLog{}").result(&check, 0);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn a_peer_that_answers_itself_forever_is_not_sent_to_its_log() {
        for folder in [at_2aa("nil"), at_2ab()] {
            folder.replace("raft.go", "if id != r.id {", "if true {");
            folder.replace("raft.go", "r.handleVoteResponse(m)", "r.handleRequestVote(m)");
            assert_has(&folder.run("peers raft --scenario quiet", 1), &["its own messages"]);
        }
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn a_ready_without_messages_leads_to_ready() {
        let folder = at_2ac();
        folder.replace("rawnode.go", ", Messages: rn.Raft.msgs", "");
        assert_has(&folder.run(CHECK, 1), &["no-leader", "Where to look: Ready."]);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn our_raw_node_and_our_name_for_step_are_never_blamed() {
        let step = "Step(m pb.Message) error {";
        for (file, old, new, part) in [
            (
                "log.go",
                "l.between(l.applied, l.committed)",
                "l.between(0, l.committed)",
                "nextEnts",
            ),
            ("log.go", "l.between(l.stabled, ", "l.between(l.stabled+1, ", "unstableEntries"),
            (
                "raft.go",
                "saved, members,",
                "if c.ID > 0 { return nil }; saved, members,",
                "newRaft",
            ),
            ("raft.go", step, &format!("{step} for r.Term > 0 {{}}"), "stuck/Step"),
        ] {
            let folder = at_2ab();
            folder.replace(file, old, new);
            let text = folder.run(&format!("{CHECK} --run ^all-restart$ -v"), 1);
            assert_has(&text, &[part]);
            assert!(!text.contains("raft_sim_") && !text.contains("recStep"), "{text}");
        }
    }
}
