//! `stress`, `check` and `record` on the raftstore in `tests/labs/tinykv/kv`.

use std::process::Command;

use raft_recording::{RecordedInput, Recording};
use serde_json::{Value, json};

use crate::copy::add_raftstore;
use crate::record::commands::output;
use crate::student::Student;

const HANDLER: &str = "../kv/raftstore/peer_msg_handler.go";
const APPLY: &str = "../kv/raftstore/apply.go";

/// Each mistake, a test that shows it, the rule, and words of the report.
#[rustfmt::skip]
const MISTAKES: [(&str, &str, &str, &str); 19] = [
    ("send-before-save", "Restart2B", "sent_before_saved", "| d.Send(ready.Messages)"),
    ("vote-lost-in-storage", "Restart2B", "raft_state_unsaved", "did not persist"),
    ("entries-not-written", "TestOldLeader2B", "raft_state_unsaved", "entry 6 (term"),
    ("applied-index-not-saved", "Restart2B", "apply_state_unsaved", "the AppliedIndex on disk is 0"),
    ("followers-do-not-write", "Restart2B", "replicas_differ", "has no value"),
    ("local-read", "TestOldLeader2B", "stale_read", "wrong value of a0\n  expected: new\n  found: 3 and new\n"),
    ("local-read", "ReadAtOldLeader2B", "stale_read", "\"old\" for key \"k\""),
    ("local-scan", "ReadAtOldLeader2B", "stale_read", "A Snap on store"),
    ("snapshot-state-not-saved", "StopAfterInstall2C", "apply_state_unsaved", "When store 1 stops"),
    ("proposal-index-too-high", "Restart2B", "never_answered", "proposed [Put]"),
    ("proposal-index-too-low", "Restart2B", "never_answered", "most recently"),
    ("answered-twice", "Restart2B", "answered_twice", "The first came from kv/raftstore/apply.go"),
    ("response-without-type", "Restart2B", "wrong_response", "[Put] gets the response [Get]"),
    ("empty-hard-state-saved", "Restart2B", "state_falls", "HardState.Term decreases in memory"),
    ("writes-after-destroy", "ConfChange3B", "destroyed_peer_kept", "has an apply state"),
    ("raft-keeps-members", "ConfChange3B", "members_differ", "[2 3], but Prs has [1 2 3]"),
    ("conf-ver-kept", "ConfChange3B", "epoch_reused", "peer ids [2 3]"),
    ("new-region-not-saved", "Split3B", "region_unsaved", "In region 20"),
    ("store-meta-outdated", "Split3B", "store_meta_differs", "but storeMeta.regions has version 1"),
];

/// Mistakes of one call, each with a test that shows it, the phases of its Ready up to the wrong
/// one, and the text of that call.
#[rustfmt::skip]
const WRONG_PHASES: [(&str, &str, &str, &str); 6] = [
    ("send-before-save", "Restart2B", "send", "d.Send("),
    ("vote-lost-in-storage", "Restart2B", "persist", ".SaveReadyState("),
    ("entries-not-written", "TestOldLeader2B", "persist", ".SaveReadyState("),
    ("answered-twice", "Restart2B", "persist answer apply answer", "cb.Done(resp)"),
    ("response-without-type", "Restart2B", "persist apply answer", "cb.Done(resp)"),
    ("local-read", "ReadAtOldLeader2B", "answer", "cb.Done("),
];

impl Student {
    fn saved_recording(&self) -> Recording {
        let files = std::fs::read_dir(self.home.path().join("recordings")).unwrap();
        let mut paths = files.map(|file| file.unwrap().path());
        let path = paths.find(|path| path.extension().is_some_and(|it| it == "jsonl")).unwrap();
        Recording::read(&std::fs::read_to_string(path).unwrap()).unwrap()
    }

    fn violated_rules(&self, test: &str) -> Vec<&'static str> {
        self.run("stress", &format!("-run {test} --seed 1"), 1);
        self.saved_recording().raftstore_findings().iter().map(|it| it.rule.word()).collect()
    }

    fn line_at(&self, place: &str) -> String {
        let (file, number) = place.split_once(':').unwrap();
        let text = std::fs::read_to_string(self.repository().join(file)).unwrap();
        text.lines().nth(number.parse::<usize>().unwrap() - 1).unwrap().to_owned()
    }

    fn with_raftstore(of_raft: Option<&str>, of_raftstore: Option<&str>) -> Self {
        let student = Self::new("tinykv", of_raft);
        add_raftstore(of_raftstore, &student.repository());
        student
    }

    fn run(&self, command: &str, flags: &str, code: i32) -> String {
        output(&mut self.subcommand(command, flags), code)
    }

    fn play(&self, name: &str, code: i32) -> String {
        let mut command = Command::new(env!("CARGO_BIN_EXE_raft-sim"));
        command.current_dir(&self.home).args(["play", &format!("recordings/{name}.jsonl")]);
        output(&mut command, code)
    }
}

#[track_caller]
fn assert_has(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "{part} is not in\n{text}");
    }
}

fn last_line(text: &str) -> Value {
    serde_json::from_str(text.lines().last().unwrap()).unwrap()
}

#[test]
fn each_mistake_fits_the_raftstore() {
    for (mistake, ..) in MISTAKES {
        Student::with_raftstore(None, Some(mistake));
    }
}

mod with_go {
    use super::*;

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn a_correct_raftstore_passes_with_all_rules_and_each_kind_of_noise() {
        let student = Student::with_raftstore(None, None);
        let flags = "-run 2B|Snapshot2C|Install2C|3B --seeds 0..8 --json";
        let found = last_line(&student.assert_unchanged_by(|| student.run("stress", flags, 0)));
        assert_eq!(found["virtual_time"], json!(true));
        assert_eq!(found["covered"]["raftstore"].as_array().unwrap().len(), 15);
        assert!(found["covered"]["met"]["snapshots_installed"].as_u64() > Some(0));
        assert!(found["tests"].to_string().contains("TestRaftSimRemoveLeaderOfTwo3B"));
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn a_raft_must_know_its_first_members_but_may_fill_prs_late() {
        let student = Student::with_raftstore(None, None);
        let all = "append(members.Nodes, c.peers...)";
        // Without itself no peer campaigns, and with itself alone each leads.
        student.replace("raft.go", all, "members.Nodes[:0]");
        assert_eq!(student.violated_rules("Restart2B"), ["members_differ"]);
        student.replace("raft.go", "members.Nodes[:0]", "append(members.Nodes[:0], c.ID)");
        assert_eq!(student.violated_rules("Restart2B")[0], "members_differ");
        let fills = "campaign() { _, members, _ := r.RaftLog.storage.InitialState()
            for _, id := range members.Nodes { r.Prs[id] = &Progress{} }";
        student.replace("election.go", "campaign() {", fills);
        student.run("stress", "-run Restart2B --seed 1", 0);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn replicas_are_not_compared_by_an_applied_index_that_never_advances() {
        let student = Student::with_raftstore(None, None);
        student.replace(APPLY, "AppliedIndex = entry.Index", "AppliedIndex = 5");
        assert_eq!(student.violated_rules("ReadAtOldLeader2B"), ["apply_state_unsaved"]);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn what_an_earlier_save_has_lost_is_not_blamed_on_the_order_of_calls() {
        for mistake in ["empty-hard-state-saved", "entries-not-written"] {
            let student = Student::with_raftstore(None, Some(mistake));
            let save = "d.peerStorage.SaveReadyState(&ready)";
            // Only the Ready with the news is saved, and the next one sends its messages again.
            let lazy = format!(
                "if ready.Term > 0 || len(ready.Entries) > 0 {{ {save}
                 d.peerStorage.SaveReadyState(&raft.Ready{{}})
                 defer d.RaftGroup.Resend(ready.Messages) }}"
            );
            student.replace(HANDLER, save, &lazy);
            let resend = "func (rn *RawNode) Resend(all []pb.Message) { rn.Raft.msgs = all }";
            student.replace("rawnode.go", "func NewRawNode", &format!("{resend}\nfunc NewRawNode"));
            let rules = student.violated_rules("TestOldLeader2B");
            assert!(rules.contains(&"raft_state_unsaved"), "{rules:?}");
            assert!(!rules.contains(&"sent_before_saved"), "{rules:?}");
        }
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn a_log_that_is_mostly_on_disk_is_recorded_like_one_in_memory() {
        let student = Student::with_raftstore(None, None);
        let tests = "../kv/test_raftstore/long_test.go";
        student.write(tests, include_str!("raftstore_long_test.go"));
        let logs = |flags| {
            student.run("stress", &format!("-run LongLog --seed 1{flags}"), 0);
            let text = student.recording("TestLongLog2B-seed-1");
            let lines = text.lines().map(last_line).filter(|line| line["do"] == "log");
            Vec::from_iter(lines.map(|it| json!([it["at"], it["after"], it["entries"]])))
        };
        // The recorder gets a field that has only the entries which are not saved yet.
        student.replace("log.go", "snapshotTerm    uint64", "snapshotTerm uint64; tail []pb.Entry");
        let update = "defer func(l *RaftLog) { l.tail = l.unstableEntries() }";
        let (step, advance) = (" Step(m pb.Message) error {", "Advance(rd Ready) {");
        student.replace("raft.go", step, &format!("{step} {update}(r.RaftLog)"));
        student.replace("rawnode.go", advance, &format!("{advance} {update}(rn.Raft.RaftLog)"));
        let in_memory = logs("");
        assert!(in_memory.len() > 150);
        assert_eq!(logs(" --field log=RaftLog.tail"), in_memory);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn a_batch_needs_a_reset_before_its_second_write() {
        let student = Student::with_raftstore(None, None);
        let put = "request.Put.Value)";
        student.replace(APPLY, put, &format!("{put}; batch.WriteToDB(d.ctx.Engines.Kv) // first"));
        student.run("stress", "-run Restart2B --seed 1", 1);
        let recording = student.saved_recording();
        let finding = recording.raftstore_findings().remove(0);
        assert_eq!(finding.rule.word(), "batch_written_twice");
        assert_eq!(finding.quote.unwrap().text(), Some("batch.WriteToDB(d.ctx.Engines.Kv)"));
        student.replace(APPLY, "// first", "; batch.Reset()");
        student.run("stress", "-run Restart2B --seed 1", 0);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn each_mistake_is_named_by_its_rule_and_its_seed_repeats() {
        for (mistake, test, rule, words) in MISTAKES {
            let student = Student::with_raftstore(None, Some(mistake));
            let text = student.run("stress", &format!("-run {test} --seed 1 -v"), 1);
            let rule = format!("(raftstore: {rule},");
            assert_has(&text, &[&rule, words, "in a second run"]);
            let recording = student.saved_recording();
            for finding in recording.raftstore_findings() {
                let store = format!("store {}", finding.peer.unwrap());
                assert_has(&finding.facts.to_lowercase(), &[&store]);
                let chinese = finding.facts_in(raft_model::scenario::TextStyle::Chinese);
                let words = ["the ", " has ", " is ", " on "];
                assert!(!words.iter().any(|it| chinese.contains(it)), "{chinese}");
            }
        }
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn a_finding_points_to_its_phase_in_the_order_of_the_students_calls() {
        for (mistake, test, order, call) in WRONG_PHASES {
            let student = Student::with_raftstore(None, Some(mistake));
            student.run("stress", &format!("-run {test} --seed 1"), 1);
            let recording = student.saved_recording();
            assert!(!recording.header().incomplete, "{mistake}");
            let (ready, wrong) = recording.raftstore_findings()[0].phase.unwrap();
            let words = Vec::from_iter(ready.phases.iter().map(|phase| phase.work.word()));
            assert_eq!(words[..=wrong].join(" "), order, "{mistake}");
            assert_eq!(ready.is_outside, mistake == "local-read");
            assert_eq!(ready.is_outside, !words.ends_with(&["advance"]), "{mistake}");
            assert_has(&student.line_at(ready.phases[wrong].source.as_ref().unwrap()), &[call]);
        }
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn a_ready_has_its_input_and_the_disk_after_each_phase() {
        let student = Student::with_raftstore(None, Some("response-without-type"));
        student.run("stress", "-run Restart2B --seed 1", 1);
        let recording = student.saved_recording();
        let (ready, answer) = recording.raftstore_findings()[0].phase.unwrap();
        let [before, saved, applied] = [0, 1, answer].map(|it| ready.disk_after(it).unwrap());
        assert!(before.commit < saved.commit);
        assert_eq!([saved.applied, applied.applied], [before.applied, saved.commit]);
        let acknowledges = |input: &RecordedInput<'_>| matches!(input, RecordedInput::Message(_, it) if it.index == Some(saved.commit));
        assert!(recording.inputs_of(ready).iter().any(acknowledges));
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn a_timeout_gets_the_stall_of_its_region_also_from_the_file() {
        let student = Student::with_raftstore(None, None);
        let drops = "if msg.Message.MsgType == pb.MessageType_MsgAppend && own.Id == 20 { return }";
        student.replace(HANDLER, "\tisOfRemoved :=", &format!("{drops}\n\tisOfRemoved :="));
        let parts = ["In region 20", "got no reply", "[Put] for key \"x0\"", "store 3: "];
        assert_has(&student.run("stress", "-run Split3B --seed 1", 1), &parts);
        assert_has(&student.play("TestSplit3B-seed-1-failed", 1), &parts);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn a_blocked_store_is_one_cause_with_the_line_that_waits() {
        let waits = "{ <-make(chan int) } // waits";
        for (file, next, condition, function) in [
            (APPLY, "batch.SetCF(request.Put", "d.Region().Id == 20", "HandleRaftReady"),
            (HANDLER, "\tisOfRemoved :=", "own.Id == 20", "HandleMsg"),
            (HANDLER, "\tdata, _ := msg", "d.IsLeader()", "HandleMsg"),
        ] {
            let student = Student::with_raftstore(None, None);
            student.replace(file, next, &format!("if {condition} {waits}\n{next}"));
            let text = student.run("stress", "-run Split3B --seeds 0..3 --json", 1);
            let causes = last_line(&text)["causes"].take();
            assert_eq!(causes.as_array().unwrap().len(), 1, "{causes}");
            assert_has(&causes.to_string(), &[waits, &format!("not returned from {function}")]);
        }
    }

    /// One would give each seed another run than earlier releases did.
    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn the_watchdog_of_blocked_stores_has_no_goroutine_in_virtual_time() {
        let student = Student::with_raftstore(None, None);
        let test = r#"package test_raftstore
            import ("regexp"; "runtime"; "testing")
            func TestGoroutines2B(t *testing.T) {
                start(t)
                stacks := make([]byte, 1<<20)
                stacks = stacks[:runtime.Stack(stacks, true)]
                if regexp.MustCompile(`created by .*/seams`).Match(stacks) { t.Fatal(string(stacks)) }
            }"#;
        student.write("../kv/test_raftstore/goroutines_test.go", test);
        student.run("stress", "-run Goroutines2B --seed 1", 0);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn a_store_that_continues_is_not_blamed() {
        let student = Student::with_raftstore(None, None);
        let pause = "if d.Meta.StoreId == 3 && !hasPaused { hasPaused = true; time.Sleep(2 * time.Second) }";
        student.replace(HANDLER, "\tready :=", &format!("{pause}\nready :="));
        student.replace(
            HANDLER,
            "type proposal struct",
            "var hasPaused bool\ntype proposal struct",
        );
        student.run("stress", "-run Restart2B --seed 1", 0);
        let drops = "if msg.Message.MsgType == pb.MessageType_MsgAppend && own.Id == 20 { return }";
        student.replace(HANDLER, "\tisOfRemoved :=", &format!("{drops}\n\tisOfRemoved :="));
        assert!(!student.run("stress", "-run Split3B --seed 1", 1).contains("is blocked"));
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn check_blames_an_advance_that_keeps_the_messages_and_not_itself() {
        let student = Student::with_raftstore(None, None);
        student.replace("rawnode.go", "rn.Raft.msgs = nil", "");
        // With `--run`, a check never doubts its start.
        let result = last_line(&student.run("check", "--part 2B --count 1 --json", 1));
        assert_has(&result["causes"].to_string(), &["HasReady stays true"]);
        assert!(!result["ended_early"].to_string().contains("raft-sim is"), "{result}");
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn a_panic_is_shown_in_its_region_with_its_line() {
        let student = Student::with_raftstore(None, None);
        let put = "case request.Put != nil:";
        student.replace(APPLY, put, &format!("{put} if d.Region().Id == 20 {{ panic(\"boom\") }}"));
        let text = student.run("stress", "-run Split3B --seed 1", 1);
        assert_has(&text, &["In region 20", "stopped unexpectedly: panic: boom", "in execute"]);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn the_removal_of_the_leader_of_two_is_run_whatever_the_guard_looks_like() {
        let proposal = "\tcase admin != nil && admin.ChangePeer != nil:";
        for (count, code) in [("len(d.peerCache)-1", 1), ("len(d.Region().Peers)", 0)] {
            let student = Student::with_raftstore(Some("leader-of-two-leaves"), None);
            let guard = format!(
                "case admin != nil && admin.ChangePeer != nil && admin.ChangePeer.Peer.Id == \
                 d.Meta.Id && {count} == 2: d.RaftGroup.TransferLeader(3 - d.Meta.Id)\n{proposal}"
            );
            student.replace(HANDLER, proposal, &guard);
            let text = student.run("stress", "-run LeaderOfTwo --seed 1", code);
            assert_eq!(text.contains("removed peer 1"), code == 1, "{text}");
        }
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn record_judges_the_raftstore_too_and_its_file_gets_the_same_verdict() {
        let text = Student::with_raftstore(None, None).record("-run Split3B", 0);
        assert_has(&text, &["of 15 raftstore", "destroyed_peer_kept"]);
        let student = Student::with_raftstore(None, Some("send-before-save"));
        let parts = ["sent_before_saved", "in HandleRaftReady", "violation found"];
        assert_has(&student.record("-run TestOldLeader2B", 1), &parts);
        assert_has(&student.play("TestOldLeader2B-broken", 1), &parts);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn advice_on_a_forgotten_vote_names_both_sides() {
        let student = Student::with_raftstore(None, None);
        student.replace("raft.go", "Vote: saved.Vote,", "");
        let text = student.run("stress", "-run Restart2B --seed 1", 1);
        assert_has(&text, &["newRaft must load", "SaveReadyState in peer_storage.go"]);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn a_raftstore_without_a_seam_gets_no_verdict() {
        let student = Student::with_raftstore(None, None);
        student.replace_everywhere("proposeRaftCommand", "propose");
        let text = student.run("stress", "-run Restart2B --seed 1", 3);
        assert_has(&text, &["`proposeRaftCommand`"]);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn check_finds_a_data_race_of_the_student_but_not_of_the_skeleton() {
        let student = Student::with_raftstore(None, None);
        let ticker = "package raftstore\ntype ticker struct{ tick int }\nvar shared ticker\n\
                      func (t *ticker) scheduleStore() { t.tick++ }";
        student.write("../kv/raftstore/ticker.go", ticker);
        student.replace(
            "../kv/raftstore/store.go",
            "s.loadPeers()",
            "shared.scheduleStore(); s.loadPeers()",
        );
        let check =
            |code| last_line(&student.run("check", "--run Restart2B --count 1 --json", code));
        assert_eq!(
            check(0)["races"],
            json!({ "runs": 1, "found": 0, "unfinished": 0, "not_checked": null })
        );
        student.replace_everywhere("scheduleStore", "countStart");
        let cause = &check(1)["causes"][0];
        assert_eq!(cause["name"], "race/countStart");
        let again = last_line(&student.run("stress", "-run Restart2B --seed 0 -race --json", 1));
        assert_eq!(again["causes"][0]["digest"], cause["digest"]);
        student.run("check", "--run 2AA --count 1", 0);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn check_runs_the_raftstore() {
        let text = Student::with_raftstore(None, None).run("check", "--time 1s -v", 0);
        assert_has(&text, &["part 3B", "in virtual time", "15 raftstore"]);
    }
}
