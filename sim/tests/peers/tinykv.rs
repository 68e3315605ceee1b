//! What only TinyKV has: snapshots through `Ready`, transfers, changes of members, and its advice.

use std::process::Command;

use raft_checker::driver::process::Program;
use raft_checker::driver::{Plan, Run};
use raft_labs::{ChildProgram, Lab};

use crate::peers::{assert_check_quotes_as_play_does, assert_has, output};
use crate::student::Student;

impl Student {
    #[track_caller]
    fn peers(&self, options: &str, code: i32) -> String {
        let mut command = Command::new(env!("CARGO_BIN_EXE_raft-sim"));
        command.current_dir(self.repository()).args(["peers", "./raft", "-j", "1", "--tries", "0"]);
        output(command.args(options.split(' ')), code)
    }
}

#[track_caller]
fn assert_found(mistakes: &[(&str, &str, &[&str])]) {
    for (mistake, scenario, parts) in mistakes {
        let student = Student::new("tinykv", Some(mistake));
        assert_has(&student.peers(&format!("--scenario {scenario}"), 1), parts);
        assert_check_quotes_as_play_does(&student.repository(), "raft", scenario);
    }
}

mod with_go {
    use super::*;

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn a_raft_gets_its_members_in_any_field_or_else_is_not_run() {
        for (field, each_id, can_start) in [
            ("Learners, Voters []uint64", "_, id := range c.Voters {", true),
            ("group map[uint64]bool", "id := range c.group {", true),
            (
                "Region *struct{ Peers []*struct{ Id uint64 } }",
                "_, p := range c.Region.Peers { id := p.Id",
                true,
            ),
            ("Digits string", "_, digit := range c.Digits { id := uint64(digit - '0')", false),
        ] {
            let student = Student::new("tinykv", None);
            student.replace("raft.go", "Config struct {", &format!("Config struct {{ {field}"));
            student.replace("raft.go", "saved, members, err", "saved, _, err");
            student.replace(
                "raft.go",
                "_, id := range append(members.Nodes, c.peers...) {",
                each_id,
            );
            let built = ChildProgram::build(&Lab::find(&student.raft).unwrap()).unwrap();
            let program = Program::new(move || built.command());
            let run = Run::new(&program, &Plan::directed("all-restart", 0)).unwrap();
            assert_eq!([run.has_begun, run.defect.is_none()], [can_start; 2], "{:?}", run.defect);
            if !can_start {
                student.peers("--scenario all-restart", 3);
            }
        }
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn the_methods_of_3a_may_have_other_results() {
        let student = Student::new("tinykv", None);
        student.replace(
            "rawnode.go",
            "uint64) {\n\t_ = rn.Step",
            "uint64) error {\n\treturn rn.Step",
        );
        student.replace(
            "rawnode.go",
            "pb.ConfChange) *pb.ConfState {",
            "pb.ConfChange) interface{} {",
        );
        student.peers("--scenario transfer", 0);
        student.peers("--scenario remove-follower", 0);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn a_raft_that_has_its_members_and_never_campaigns_fails() {
        let student = Student::new("tinykv", None);
        student.replace("raft.go", "r.campaign()", "");
        student.peers("--scenario all-restart", 1);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn each_mistake_with_snapshots_leads_to_its_function() {
        assert_found(&[
            (
                "late-snapshot-installed",
                "late-snapshot",
                &["restore", "handleSnapshot.", "at or before RaftLog.committed"],
            ),
            (
                "tail-kept",
                "snapshot-over-tail",
                &["restore", "handleSnapshot.", "all of RaftLog.entries"],
            ),
            ("old-snapshot-unanswered", "snapshot-lost", &["got no reply", "handleSnapshot"]),
            ("snapshot-not-pending", "snapshot-install", &["pendingSnapshot"]),
            ("compacted-entries-appended", "append-below-snapshot", &["in store", "another Index"]),
        ]);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn each_mistake_with_transfers_leads_to_its_function() {
        assert_found(&[
            ("transfer-ignored", "transfer", &["MsgTransferLeader", "handles MsgTimeoutNow"]),
            ("transfer-too-early", "transfer-lagging", &["sends MsgTimeoutNow", "Progress.Match"]),
            ("transfer-forgotten", "transfer-lagging", &["handles MsgAppendResponse"]),
            ("transfer-never-ends", "transfer-unreachable", &["leadTransferee"]),
        ]);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn each_mistake_with_members_leads_to_its_function() {
        assert_found(&[
            ("change-loses-type", "remove-follower", &["EntryType"]),
            ("removed-still-counts", "remove-follower", &["removeNode"]),
            ("half-is-majority", "add-peer", &["advanceCommit", "current Prs"]),
            ("empty-peer-campaigns", "add-peer-slowly", &["must not campaign"]),
            ("snapshot-without-members", "add-peer", &["ConfState"]),
            ("leader-of-two-leaves", "remove-leader-of-two", &["from removed peer"]),
        ]);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn an_unsaved_term_is_not_taken_for_an_ignored_change_of_members() {
        let student = Student::new("tinykv", None);
        student.replace("rawnode.go", "Term: rn.Raft.Term, ", "");
        assert_has(&student.peers("--scenario remove-follower", 1), &["I11", "1 cause"]);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn the_leader_of_two_is_left_to_a_raftstore() {
        let student = Student::new("tinykv", Some("leader-of-two-leaves"));
        student.write("../kv/raftstore/peer_msg_handler.go", "package raftstore");
        let text = student.peers("--scenario remove-leader-of-two", 3);
        assert_has(&text, &["TestRaftSimRemoveLeaderOfTwo3B"]);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn random_runs_transfer_and_remove_only_if_that_is_written() {
        let student = Student::new("tinykv", None);
        let transfers = "TimeoutNow message";
        assert_has(&student.peers("--seeds 0..4", 0), &[transfers, "membership change"]);
        student.replace("transfer.go", "MsgType: pb.MessageType_MsgTimeoutNow, ", "");
        student.replace(
            "members.go",
            "addNode(id uint64) {",
            "addNode(uint64) {}\nfunc (r *Raft) x(id uint64) {",
        );
        student.replace("members.go", "r.addNode(id)", "r.x(id)");
        let text = student.peers("--seeds 0..4", 0);
        assert_has(&text, &["nothing sends MsgTimeoutNow", "`addNode` is empty"]);
        assert!(!text.contains(transfers), "{text}");
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn changed_fields_of_the_skeleton_are_found_or_can_be_named() {
        let student = Student::new("tinykv", None);
        student.replace_everywhere(".Prs", ".Prs.all");
        student.replace_everywhere("committed", "agreed");
        student.replace_everywhere("r.State", "r.job");
        student.replace("raft.go", "State   StateType", "job StateType");
        student.replace("raft.go", "Prs     map[uint64]*Progress", "Prs *tracker");
        student.replace(
            "raft.go",
            "Prs: map[uint64]*Progress{}",
            "Prs: &tracker{map[uint64]*Progress{}}",
        );
        student.replace(
            "raft.go",
            "type Config",
            "type tracker struct{ all map[uint64]*Progress }\ntype Config",
        );
        student.replace_everywhere("].State", "].job");
        assert_has(&student.peers("--scenario add-peer", 2), &["raft-sim.fields", "`role = NAME`"]);
        student.write("raft-sim.fields", "role = job");
        student.peers("--scenario add-peer", 0);
        student.write("raft-sim.fields", "role = job\ncommit = typo");
        assert_has(&student.peers("--scenario add-peer", 3), &["no field `typo`"]);
    }

    /// Students get this with a log that begins at 0, but never from their raftstore.
    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn the_log_begins_at_5_so_that_term_0_matches_no_append() {
        let student = Student::new("tinykv", None);
        student.replace(
            "log.go",
            "err == nil && own == term",
            "own == term && err != ErrUnavailable",
        );
        student.peers("--scenario append-below-snapshot", 0);
        student.peers("--seeds 0..4", 0);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn a_leader_that_campaigns_is_named_with_its_line() {
        let student = Student::new("tinykv", None);
        let new = "None, 0; r.State = StateFollower; r.campaign()";
        student.replace("transfer.go", "None, 0", new);
        assert_has(
            &student.peers("--scenario quiet", 1),
            &["ends its own term", "becomeCandidate"],
        );
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn a_candidate_that_leaves_its_vote_empty_gets_a_finding() {
        let student = Student::new("tinykv", None);
        let new = "StateCandidate, None, None";
        student.replace("election.go", "StateCandidate, r.id, None", new);
        let text = student.peers("--seeds 0..12 --keep-going", 1);
        assert_has(&text, &["its own id", "forgets its vote", "HardState"]);
        assert!(!text.contains("no violation found"), "{text}");
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn a_leader_that_lowers_its_commit_index_gets_advice_for_a_leader() {
        let student = Student::new("tinykv", None);
        let new = "r.RaftLog.committed = r.RaftLog.snapshotIndex //";
        student.replace("election.go", "// The empty entry", new);
        assert_has(
            &student.peers("--scenario old-leader-returns", 1),
            &["leader updates RaftLog.committed", "election.go:", "becomeLeader"],
        );
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn endless_refusals_are_shown_with_the_lines_of_both_sides() {
        let student = Student::new("tinykv", None);
        let new = "if m.Reject { r.sendAppend(m.From); return }; if next := max";
        student.replace("replication.go", "if next := max", new);
        assert_has(
            &student.peers("--scenario old-leader-returns", 1),
            &["Progress.Next must decrease", "r.send(m)", "Reject: true"],
        );
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn a_harmless_second_vote_is_called_harmless() {
        let student = Student::new("tinykv", None);
        let new = "if r.handleVoteResponse(m); r.State == StateCandidate && m.Reject {\n\
                   r.State, r.Vote = StateFollower, None }";
        student.replace("raft.go", "r.handleVoteResponse(m)", new);
        assert_has(&student.peers("--seeds 0..40", 1), &["second vote", "harmless"]);
    }
}
