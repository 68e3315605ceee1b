//! `check` as a student's loop, and on the labs of a class.

use std::fs;

use raft_checker::driver::all_scenarios;
use serde_json::{Value, json};

use crate::copy::{copy_lab, replace_once, reshape_for};
use crate::peers::one_verdict::{Edit, lab};
use crate::peers::{Folder, assert_has};

const COMMITS_OLD_TERM: Edit = (
    "replication.go",
    "rf.isMajority(copies) && rf.entry(index).Term == rf.currentTerm {",
    "rf.isMajority(copies) {",
);
const READS_WITHOUT_LOCK: Edit = (
    "raft.go",
    "rf.mu.Lock()\n\tdefer rf.mu.Unlock()\n\treturn rf.currentTerm,",
    "return rf.currentTerm,",
);
const STOPS_AT_THREE: Edit =
    ("raft.go", "rf.applyCh <- message", "if message.Command != 103 { rf.applyCh <- message }");
const CAUSE: &str = "old-term-committed/commitTo";
const RECORDING: &str = "recordings/old-term-committed.commitTo.jsonl";
const FIND: &str = "check src/raft --run ^old-entries$";
const RETRY: &str = "check src/raft --run old-term-committed";

impl Folder {
    fn edit(&self, (file, old, new): Edit) {
        replace_once(&self.file("src/raft").join(file), old, new);
    }

    fn undo(&self, (file, old, new): Edit) {
        self.edit((file, new, old));
    }
}

/// The name and the status of each cause, found or not.
pub(super) fn statuses(result: &Value) -> Vec<(&str, &str)> {
    let list = |key: &str| result[key].as_array().unwrap().iter();
    let found = list("causes").map(|it| (&it["name"], it["status"].as_str().unwrap()));
    let absent =
        list("fixed").map(|it| (it, "fixed")).chain(list("not_seen").map(|it| (it, "not seen")));
    found.chain(absent).map(|(name, status)| (name.as_str().unwrap(), status)).collect()
}

#[track_caller]
pub(super) fn assert_last_screen_fits(text: &str) -> &str {
    let screen = text.split_once("\n\n").unwrap().1;
    let is_narrow = text.lines().all(|it| it.chars().count() <= 80);
    assert!(screen.lines().count() < 24 && is_narrow, "{text}");
    screen
}

/// A report of any length is narrow, and is not repeated in a shorter form.
#[track_caller]
pub(super) fn assert_is_printed_once(text: &str) {
    let is_narrow = text.lines().all(|it| it.chars().count() <= 80);
    assert!(is_narrow && !text.contains("in full above"), "{text}");
}

#[test]
fn the_name_of_a_folder_stays_text_in_a_spreadsheet() {
    let text = Folder::new().run("check =1+1 a,\"b\nc d;@e", 3);
    let names = Vec::from_iter(text.lines().skip(1).map(|row| row.split_once(",none,").unwrap().0));
    assert_eq!(names, ["'=1+1", "\"a,\"\"b c\"", "d;'@e"]);
}

#[test]
fn wrong_options_are_refused_before_any_row() {
    for line in [
        "check a b --tests missing",
        "check a b --open",
        "check --run (",
        "check --count 0",
        "check a b --time 5M",
    ] {
        assert_eq!(Folder::new().run(line, 2), "");
    }
}

#[test]
fn the_scenarios_of_a_task_are_neither_listed_nor_run_for_a_lab() {
    let (folder, only_for_tasks) =
        (lab(&[]), Vec::from_iter(all_scenarios().filter(|it| it.is_only_for_tasks())));
    let help = folder.run("help peers", 0);
    assert!(help.contains("refused-rival") && !only_for_tasks.is_empty());
    for it in only_for_tasks {
        assert!(!help.contains(&format!(" {}:", it.name)), "{help}");
        folder.run(&format!("peers src/raft --scenario {}", it.name), 2);
    }
}

mod with_go {
    use super::*;

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn a_cause_is_new_then_still_there_then_fixed_and_then_new_again() {
        let folder = lab(&[COMMITS_OLD_TERM]);
        assert_eq!(statuses(&folder.result(FIND, 1)), [(CAUSE, "new")]);
        let others = ["recordings/mine.jsonl", "recordings/known/damaged.json"];
        for other in others {
            fs::copy(folder.file(RECORDING), folder.file(other)).unwrap();
        }

        folder.edit(("replication.go", "package raft\n", "package raft\n\n// Each line moves.\n"));
        assert_eq!(statuses(&folder.result(RETRY, 1)), [(CAUSE, "still there")]);

        let counted = folder.result(&format!("{FIND} --count 2"), 1);
        assert_eq!(statuses(&counted), [(CAUSE, "still there")]);
        assert_eq!(counted["causes"][0]["count"], 2);

        folder.undo(COMMITS_OLD_TERM);
        assert_eq!(statuses(&folder.result(RETRY, 0)), [(CAUSE, "fixed")]);
        assert!(!folder.file(RECORDING).exists());
        assert!(others.iter().all(|other| folder.file(other).exists()));

        folder.edit(COMMITS_OLD_TERM);
        assert_eq!(statuses(&folder.result(RETRY, 1)), [(CAUSE, "new")]);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    #[cfg(unix)]
    fn a_cause_can_be_fixed_after_a_check_that_was_interrupted_when_it_was_printed() {
        use std::io::{BufRead as _, BufReader};
        use std::process::{Command, Stdio};

        use raft_checker::driver::process::system as process_group;

        let (folder, mut command) =
            (lab(&[COMMITS_OLD_TERM]), Command::new(env!("CARGO_BIN_EXE_raft-sim")));
        process_group::new_group(command.args([
            "check",
            "src/raft",
            "--run",
            "old-entries|Figure8",
        ]));
        let mut child = command.current_dir(&folder.0).stdout(Stdio::piped()).spawn().unwrap();
        let mut lines = BufReader::new(child.stdout.take().unwrap()).lines().map(Result::unwrap);
        assert!(lines.any(|line| line.contains(CAUSE)));
        process_group::interrupt(child.id());
        lines.for_each(drop);
        child.wait().unwrap();
        folder.undo(COMMITS_OLD_TERM);
        assert_eq!(statuses(&folder.result(RETRY, 0)), [(CAUSE, "fixed")]);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn the_last_screen_names_the_situation_of_a_cause_and_the_scenarios_that_were_not_reached() {
        let text = lab(&[COMMITS_OLD_TERM]).run(&format!("{FIND} --count 1"), 1);
        assert_has(assert_last_screen_fits(&text), &["no course test ran; found in old-entries"]);
        let never_compacts = (
            "snapshot.go",
            "Snapshot(index int, snapshot []byte) {",
            "Snapshot(index int, snapshot []byte) { if index > 0 { return }",
        );
        let text = lab(&[never_compacts])
            .run("check src/raft --run ^late-(append|answer|vote|snapshot)$ --count 1", 0);
        assert_has(assert_last_screen_fits(&text), &["Not reached   late-snapshot"]);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn a_cause_that_is_only_hidden_is_not_fixed() {
        let folder = lab(&[COMMITS_OLD_TERM]);
        let known = include_str!("../../../tests/samples/0.5.0/known-cause.json");
        fs::create_dir_all(folder.file("recordings/known")).unwrap();
        fs::write(folder.file("recordings/known/old-term-committed.commitTo.json"), known).unwrap();

        // An earlier failure hides it.
        let panics = ("replication.go", "rf.isMajority(copies) {", "rf.log[99].Term > copies {");
        folder.edit(panics);
        assert!(statuses(&folder.result(RETRY, 1)).contains(&(CAUSE, "not seen")));
        folder.undo(panics);

        // Its invariant cannot be checked.
        let result = folder.result(&format!("{RETRY} --field commit=missing"), 3);
        assert_eq!(statuses(&result), [(CAUSE, "not seen")]);

        // Another lab with the same folder of recordings does not have it.
        copy_lab("mit", None, &folder.file("other"));
        assert_eq!(statuses(&folder.result("check other/src/raft --run ^old-entries$", 0)), []);
        assert_eq!(statuses(&folder.result(RETRY, 1)), [(CAUSE, "still there")]);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn a_cause_that_its_own_seed_no_longer_shows_is_still_there() {
        let folder = lab(&[]);
        let write = |condition: &str| {
            let test = format!(
                "func TestFlaky3A(t *testing.T) {{ if seed := os.Getenv(\"RAFT_SIM_SEED\"); {condition} {{ t.Fatal(\"get wrong value\") }} }}"
            );
            let text = format!("package raft\nimport (\"os\"; \"testing\")\n{test}\n");
            fs::write(folder.file("src/raft/flaky_test.go"), text).unwrap();
        };
        write("seed != \"\"");
        let result = folder.result("check src/raft --run Flaky --time 1ms", 1);
        assert_eq!([&result["course_tests"]["passed"], &result["course_tests"]["tests"]], [0, 1]);
        write("seed != \"0\"");
        let result = folder.result("check src/raft --run test/", 1);
        assert_eq!(statuses(&result), [("test/TestFlaky3A", "still there")]);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn a_data_race_is_a_cause_and_its_report_fits_a_small_terminal() {
        let folder = lab(&[READS_WITHOUT_LOCK]);
        let text = folder.run("check src/raft --run Election --count 1", 1);
        let screen = assert_last_screen_fits(&text);
        assert_has(screen, &["race/", "3A 2/2", "3A with -race", "in GetState", "= Previous "]);
        assert_has(&text, &["| return rf.currentTerm,", "rite at raft/"]);
        assert!(!text.contains("0x"), "{text}");
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn a_cause_that_fails_a_test_is_explained_before_a_race() {
        let never_applies =
            ("raft.go", "rf.applyCh <- message", "if rf.me < 0 { rf.applyCh <- message }");
        let text = lab(&[READS_WITHOUT_LOCK, never_applies])
            .run("check src/raft --run Election|BasicAgree --count 1", 1);
        let (explained, others) =
            assert_last_screen_fits(&text).split_once("Other causes").unwrap();
        assert_has(explained, &["stall/not-applied", "fails TestBasicAgree3B"]);
        assert_has(others, &["race/", "raft-sim open recordings/stall."]);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn a_shared_request_is_explained_before_a_stall_that_fails_no_test() {
        let shares = ("replication.go", "slices.Clone(rf.log", "slices.Clip(rf.log");
        let resets = (
            "raft.go",
            "observeTerm(term int) {",
            "observeTerm(term int) { rf.resetElectionTimer()",
        );
        let text = lab(&[shares, resets, STOPS_AT_THREE])
            .run("check src/raft --run paused-call|BasicAgree|deaf-leader --count 3", 1);
        assert_has(&text, &["A slice of the log", "stall/nobody-campaigns"]);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn a_cause_that_fails_a_test_is_explained_before_a_worse_one() {
        let votes_twice = ("election.go", "rf.votedFor == nobody ||", "rf.role == Follower ||");
        let text = lab(&[votes_twice, STOPS_AT_THREE])
            .run("check src/raft --run two-candidates|BasicAgree --count 3", 1);
        let (explained, others) = text.rsplit_once("Other causes").unwrap();
        let shown = explained.rsplit_once("stall/not-applied").unwrap().1;
        assert_has(shown, &["Where to look", "fails TestBasicAgree3B"]);
        assert_has(others, &["two-votes", "raft-sim open recordings/stall."]);
        assert_is_printed_once(&text);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn a_second_vote_quotes_the_line_that_has_cleared_the_first() {
        let clears = "rf.votedFor = nobody // clears";
        for (file, next) in
            [("replication.go", "\trf.role = Follower"), ("election.go", "\tfree :=")]
        {
            let folder = lab(&[]);
            replace_once(&folder.file("src/raft").join(file), next, &format!("{clears}\n{next}"));
            assert_has(&folder.run("check src/raft --run vote|candidate --count 3", 1), &[clears]);
        }
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn a_thread_that_waits_for_its_own_lock_is_reported_before_any_test_runs() {
        let again = "rf.mu.Lock() // again";
        let folder = lab(&[]);
        replace_once(
            &folder.file("src/raft/raft.go"),
            "var buffer",
            &format!("{again}\nvar buffer"),
        );
        let text = folder.run("check src/raft --run ^quiet$|Initial --count 1 -v", 1);
        assert_has(text.split_once("raft-sim stress").unwrap().0, &["stall/deadlock"]);
        let text = folder.run("check src/raft --run ^quiet$ --count 1", 1);
        assert_has(assert_last_screen_fits(&text), &[again, "in persist", "acquired the lock"]);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn a_second_lock_in_the_same_function_is_reported_before_any_test_runs() {
        let twice = (
            "raft.go",
            "switch now := time.Now(); {",
            "rf.mu.Lock() // again\nswitch now := time.Now(); {",
        );
        let text = lab(&[twice]).run("check src/raft --run ^quiet$|Initial --count 1 -v", 1);
        let before_tests = text.split_once("raft-sim stress").unwrap().0;
        assert_has(before_tests, &["stall/deadlock"]);
        assert_has(&text, &["| rf.mu.Lock() // again"]);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn after_a_missing_unlock_the_main_line_is_in_the_function_that_has_returned() {
        let calls = ("raft.go", "\t\trf.tick()\n", "\t\trf.leak()\n\t\trf.tick()\n");
        let leaks = (
            "raft.go",
            "func (rf *Raft) tick() {",
            "func (rf *Raft) leak() { rf.mu.Lock() }\nfunc (rf *Raft) tick() {",
        );
        for run in ["^quiet$", "Initial"] {
            let text =
                lab(&[calls, leaks]).run(&format!("check src/raft --run {run} --count 1"), 1);
            assert_has(&text, &[", in leak, called from ticker", "blocks while holding the lock"]);
        }
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn leaders_in_a_deadlock_fail_the_part_on_elections() {
        let twice = (
            "raft.go",
            "switch now := time.Now(); {",
            "if rf.role == Leader { rf.mu.Lock() } // again\nswitch now := time.Now(); {",
        );
        let peers = "peers src/raft --part A --scenario quiet";
        assert_has(&lab(&[twice]).run(peers, 1), &["// again"]);
        lab(&[]).run(peers, 0);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn one_follower_in_a_deadlock_fails_the_part_on_elections() {
        let twice = (
            "replication.go",
            "\taccepted := ",
            "if rf.me == (args.LeaderId+1)%len(rf.peers) { rf.mu.Lock() } // again\naccepted := ",
        );
        let text = lab(&[twice]).run("check src/raft --part A --run ^quiet$ --count 1", 1);
        assert_has(&text, &["stall/deadlock", "// again"]);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn the_causes_that_the_last_release_has_stored_are_recognised_and_can_be_fixed() {
        let forgets =
            ("election.go", "args.CandidateId\n\t\trf.persist()", "args.CandidateId // lost");
        let (last_term, wrong_term) = ("rf.entry(rf.lastIndex()).Term}", "rf.currentTerm - 1}");
        let lies = ("election.go", last_term, wrong_term);
        for (name, edit) in [("vote-lost", forgets), ("wrong-last-log-term/sendRequestVote", lies)]
        {
            let (folder, file) = (lab(&[edit]), format!("known/{}.json", name.replace('/', ".")));
            let samples = concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/samples/0.8.0");
            fs::create_dir_all(folder.file("recordings/known")).unwrap();
            fs::copy(format!("{samples}/{file}"), folder.file("recordings").join(file)).unwrap();
            let retry = format!("check src/raft --run {name}");
            assert_eq!(statuses(&folder.result(&retry, 1)), [(name, "still there")]);
            folder.undo(edit);
            assert_eq!(statuses(&folder.result(&retry, 0)), [(name, "fixed")]);
        }
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn a_cause_that_a_release_has_stored_in_part_a_can_be_fixed_there() {
        let folder = lab(&[]);
        let known = include_str!("../../../tests/samples/0.5.0/known-cause-of-part-a.json");
        fs::create_dir_all(folder.file("recordings/known")).unwrap();
        fs::write(folder.file("recordings/known/two-votes.RequestVote.json"), known).unwrap();
        let result = folder.result("check src/raft --part A --run two-votes", 0);
        assert_eq!(statuses(&result), [("two-votes/RequestVote", "fixed")]);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn a_test_that_is_endless_under_the_race_detector_is_stopped_and_its_race_still_counts() {
        let folder = lab(&[]);
        let write = |name: &str, tag: &str, body: &str| {
            let test = format!(
                "//go:build {tag}\n\npackage raft\nimport (\"testing\"; \"time\")\n\
                 func TestEndless3A(t *testing.T) {{\n\
                 cfg := make_config(t, 3, false)\ndefer cfg.cleanup()\n{body}\n}}\n"
            );
            fs::write(folder.file(&format!("src/raft/{name}_test.go")), test).unwrap();
        };
        write("plain", "!race", "cfg.one(1, 3); time.Sleep(1)");
        write("endless", "race", "for { time.Sleep(100) }");
        let check = |code| folder.result("check src/raft --run Endless --time 1s", code);
        assert_eq!(check(0)["races"]["unfinished"], 1);
        write("endless", "race", "for i := 1; ; i++ { go func() { i++ }(); time.Sleep(100) }");
        assert_eq!(check(1)["races"]["found"], 1);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn a_lab_with_a_process_for_each_peer_is_checked_for_races() {
        let folder = lab(&[]);
        reshape_for(2026, &folder.file("src/raft"));
        let result = folder.result("check src/raft1 --run ^Test --count 1", 0);
        assert_eq!(result["races"]["runs"], result["course_tests"]["passed"], "{result}");
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn a_raft_that_only_the_tests_can_start_gets_no_verdict() {
        let folder = lab(&[(
            "election.go",
            "func (rf *Raft) startElection() {",
            "var isReady bool\nfunc (rf *Raft) startElection() {\nif !isReady { rf.resetElectionTimer(); return }",
        )]);
        fs::write(
            folder.file("src/raft/ready_test.go"),
            "package raft\nfunc init() { isReady = true }\n",
        )
        .unwrap();
        assert_eq!(statuses(&folder.result("check src/raft --part A --count 1", 3)), []);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn a_deadlock_that_follows_from_our_start_gets_no_verdict() {
        let folder = lab(&[(
            "election.go",
            "func (rf *Raft) startElection() {",
            "var isReady bool\nfunc (rf *Raft) startElection() {\nif !isReady { make(chan int) <- 0 }",
        )]);
        let test = "package raft\nfunc init() { isReady = true }\n";
        fs::write(folder.file("src/raft/ready_test.go"), test).unwrap();
        let text = folder.run("check src/raft --part A --count 1", 3);
        assert!(!text.contains("deadlock"), "{text}");
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn each_lab_of_a_class_gets_its_row_from_the_tests_of_the_handout() {
        let folder = Folder::new();
        let copy = |name| copy_lab("mit", None, &folder.file(name));
        copy("handout");
        let (cheat, empty_test) = (
            copy("cheat"),
            "package raft\nimport \"testing\"\nfunc TestInitial3A(*testing.T) {}\n",
        );
        replace_once(
            &cheat.join("raft.go"),
            "return rf.currentTerm, rf.role == Leader",
            "return rf.currentTerm, rf.role == Leader && rf.me < 0",
        );
        fs::write(cheat.join("test_test.go"), empty_test).unwrap();
        fs::write(copy("typo").join("a.go"), "package raft\nvar a = b\n").unwrap();
        fs::write(copy("flood").join("a.go"), "package raft\nfunc init() { for { println(1) } }\n")
            .unwrap();
        let labs =
            ["typo", "flood", "cheat", "handout"].map(|lab| format!("{lab}/src/raft")).join(" ");
        let text = folder.run(
            &format!("check {labs} --tests handout --part A --run Initial --count 1 --json"),
            1,
        );
        let rows = text.lines().map(|line| serde_json::from_str::<Value>(line).unwrap());
        assert_eq!(
            Value::from_iter(
                rows.map(|row| json!([row["verdict"] != "none", row["tests_passed"]]))
            ),
            json!([[false, null], [false, null], [true, 0], [true, 1]]),
            "{text}"
        );
        assert_eq!(fs::read_to_string(cheat.join("test_test.go")).unwrap(), empty_test);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn a_lab_that_hangs_costs_only_its_row() {
        let folder =
            lab(&[("raft.go", "func Make(", "func init() { time.Sleep(time.Hour) }\nfunc Make(")]);
        let text = folder.run("check src/raft missing --time 4s", 3);
        let rows = Vec::from_iter(text.lines());
        assert!(rows[1].contains(",time limit,") && rows[2].starts_with("missing,none,"), "{text}");
        assert_eq!(folder.result("check src/raft --count 1 --time 1s", 3)["verdict"], "none");
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn a_child_ends_at_its_limit_without_a_signal() {
        let result = lab(&[]).result("check src/raft --as-child --count 1000000000 --time 1s", 3);
        assert_eq!(result["verdict"], "none");
    }

    #[test]
    #[cfg(target_os = "linux")]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn a_missing_c_compiler_is_named_in_the_row_of_races() {
        let folder = lab(&[]);
        let mut command = std::process::Command::new(env!("CARGO_BIN_EXE_raft-sim"));
        command.current_dir(&folder.0).env("CC", "false");
        command.args("check src/raft --run BasicAgree --count 1".split(' '));
        assert_has(&crate::peers::output(&mut command, 0), &["not checked: install a C compiler"]);
    }
}
