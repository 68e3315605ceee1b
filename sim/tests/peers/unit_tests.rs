//! `check` on TinyKV's unit tests: they come first, each under its name and at its failed assertion.

use std::fs;

use raft_recording::Recording;
use serde_json::{Value, json};

use crate::copy::{copy_lab, replace_once};
use crate::peers::check::{assert_last_screen_fits, statuses};
use crate::peers::one_verdict::Edit;
use crate::peers::{Folder, assert_has};

const COMMITS_TOO_FAR: Edit =
    ("replication.go", "min(m.Commit, last))", "min(m.Commit, r.RaftLog.LastIndex()))");
const NAMES_NO_LEADER: Edit =
    ("election.go", "r.State, r.Lead = StateLeader, r.id", "r.State = StateLeader");
const CHECK: &str = "check raft --run Unit --time 1s";

fn lab(edits: &[Edit]) -> Folder {
    let folder = Folder::new();
    let raft = copy_lab("tinykv", None, folder.0.path());
    fs::write(raft.join("unit_test.go"), include_str!("unit_test.go")).unwrap();
    for (file, old, new) in edits {
        replace_once(&raft.join(file), old, new);
    }
    folder
}

fn facts<'a>(assertion: &'a Value, kind: &str) -> Vec<&'a Value> {
    assertion["facts"].as_array().unwrap().iter().filter(|it| it["is"] == kind).collect()
}

mod with_go {
    use super::*;

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn tests_with_the_same_message_have_their_own_names_rows_peers_and_fixes() {
        let folder = lab(&[COMMITS_TOO_FAR, NAMES_NO_LEADER]);
        let (lead, commit) = ("test/TestUnitLead2AA", "test/TestUnitCommit2AB");
        // As version 0.5.0 has stored it.
        let known = json!({ "version": 1, "lab": "..", "cause": {
            "name": commit, "part": "3A", "is_fixed": false,
            "reproducer": { "command": "stress", "package": "raft", "test": "TestUnitCommit2AB", "seed": 0 },
            "baseline": { "key": "test/got want", "runs": 20, "failures": 20, "invariants": [] },
        }});
        fs::create_dir_all(folder.file("recordings/known")).unwrap();
        let file = folder.file("recordings/known/test.TestUnitCommit2AB.json");
        fs::write(file, known.to_string()).unwrap();

        let result = folder.result(CHECK, 1);
        assert_eq!(statuses(&result), [(lead, "new"), (commit, "still there")]);
        let [of_lead, of_commit] = [0, 1].map(|at| &result["causes"][at]["recording"]["assertion"]);
        assert_eq!(of_lead["peer"], 2);
        assert_eq!(facts(of_commit, "row")[0]["text"], "#1: {prev: 1}");
        assert_has(
            result["causes"][1]["cause"].as_str().unwrap(),
            &["unit_test.go:", "got 2, want 1"],
        );
        let changed = facts(of_commit, "changed").into_iter().find(|it| it["asserted"] == true);
        assert_eq!(
            changed.unwrap()["line"]["functions"],
            json!(["commitTo", "handleAppendEntries"])
        );
        assert_eq!(facts(of_commit, "sent").len(), 1);

        let file = folder.file(result["causes"][1]["file"].as_str().unwrap());
        let recording = Recording::read(&fs::read_to_string(file).unwrap()).unwrap();
        let assertion = recording.failed_assertion().unwrap();
        assert_eq!(recording.opening_moment(), Some(assertion.moment));
        let shared = Recording::read(&recording.to_string()).unwrap();
        assert_eq!(shared.failed_assertion(), Some(assertion));

        replace_once(&folder.file("raft/election.go"), NAMES_NO_LEADER.2, NAMES_NO_LEADER.1);
        assert_eq!(statuses(&folder.result(CHECK, 1)), [(commit, "still there"), (lead, "fixed")]);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn a_failed_test_is_printed_before_a_worse_cause_and_stays_on_the_last_screen() {
        let votes_twice =
            ("election.go", "r.Vote == None || r.Vote == m.From", "r.State == StateFollower");
        let folder = lab(&[COMMITS_TOO_FAR, votes_twice]);
        let text = folder.run("check raft --run Unit|two-candidates --count 3", 1);
        let parts = ["TestUnitCommit2AB", "got 2, want 1", "commitTo"];
        assert_has(text.split_once("two-votes").unwrap().0, &parts);
        assert_has(assert_last_screen_fits(&text), &[&parts[..], &["two-votes"]].concat());
        assert_has(&text, &["votes twice", "Where to look", "recordings/two-votes."]);
        // The consequence need not be in that recording.
        assert_has(&text, &["Worst consequence in any run"]);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn a_test_of_one_peer_shows_its_whole_message_and_prs_and_can_pass() {
        let (own_match, check) = ("r.Prs[r.id].Match = l.LastIndex()", "check raft --run OnePeer");
        let folder = lab(&[("replication.go", own_match, "// no match")]);
        let text = folder.run(check, 1);
        assert_has(&text, &["want 2", "-last entry", "Prs {1: Match 0 Next 1, 2: Match 0"]);
        assert!(!text.contains("a later message"), "{text}");
        assert_last_screen_fits(&text);
        replace_once(&folder.file("raft/replication.go"), "// no match", own_match);
        let result = folder.result(check, 0);
        assert_eq!(statuses(&result), [("test/TestOnePeer2AB", "fixed")]);
        assert_eq!(result["covered"]["recorded"], false);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn a_panic_in_step_has_that_name_and_is_known_by_its_released_key() {
        let (good, bad) = ("r.campaign()", "r.msgs[9].To++");
        let (folder, check) = (lab(&[("raft.go", good, bad)]), "check raft --run UnitLead");
        let result = folder.result(check, 1);
        assert_eq!(statuses(&result), [("panic/Step", "new")]);
        assert!(!result.to_string().contains("recStep"), "{result}");
        let file = folder.file("recordings/known/panic.Step.json");
        replace_once(&file, r#""key": "panic/Step""#, r#""key": "panic/recStep""#);
        assert_eq!(statuses(&folder.result(check, 1)), [("panic/Step", "still there")]);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn a_test_that_loops_only_with_the_recorder_is_stopped() {
        let folder = lab(&[]);
        let test = r#"package raft
            import ("os"; "testing")
            func TestFlaky2AA(t *testing.T) {
                for os.Getenv("RAFT_SIM_UNRECORDED") == "" {}
                t.Error("got 1, want 2")
            }"#;
        fs::write(folder.file("raft/flaky_test.go"), test).unwrap();
        let result = folder.result("check raft --run Flaky --count 1", 1);
        assert_eq!(statuses(&result), [("test/TestFlaky2AA", "new")]);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn a_recorded_run_that_times_out_fails_its_test_only_if_that_repeats() {
        // A single timeout is all that a frozen machine leaves behind.
        for (loops, code) in [("run == 1", 0), ("run == 1 || run == 6", 1)] {
            let folder = lab(&[]);
            let counter = folder.file("runs");
            let test = format!(
                r#"package raft
                import ("os"; "testing")
                func TestFlaky2AA(t *testing.T) {{
                    if os.Getenv("RAFT_SIM_UNRECORDED") != "" {{ return }}
                    earlier, _ := os.ReadFile({counter:?})
                    os.WriteFile({counter:?}, append(earlier, 'x'), 0o600)
                    for run := len(earlier) + 1; {loops}; {{}}
                }}"#
            );
            fs::write(folder.file("raft/flaky_test.go"), test).unwrap();
            let result = folder.result("check raft --run Flaky --count 1", code);
            assert_eq!(statuses(&result).contains(&("test/TestFlaky2AA", "new")), code == 1);
            assert!(fs::read(counter).unwrap().len() > 1);
        }
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn a_panic_and_an_endless_loop_show_the_students_functions() {
        let panics = (COMMITS_TOO_FAR.0, COMMITS_TOO_FAR.1, "m.Entries[0].Index)");
        let loops = (NAMES_NO_LEADER.0, NAMES_NO_LEADER.1, "for r.Term > 0 {}");
        let text = lab(&[panics, loops]).run("check raft --run UnitCommit --count 1", 1);
        assert_has(&text, &["in handleAppendEntries", "MsgAppend, term 1"]);
        assert!(!text.contains("testing.") && !text.contains("0x"), "{text}");
        let result = lab(&[panics, loops]).result("check raft --run UnitLead --count 1", 1);
        let line = &result["causes"][0]["recording"]["assertion"]["line"];
        assert_eq!(line["functions"][0], "becomeLeader", "{result}");
    }
}
