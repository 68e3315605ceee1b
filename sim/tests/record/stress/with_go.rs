//! The tests that need Go: `cargo xtask test labs`.

use serde_json::json;

use super::{START, START_WITH_GAP, report};
use crate::record::commands::{assert_clean, output};
use crate::student::Student;

#[test]
#[ignore = "needs Go: cargo xtask test labs"]
fn a_gap_between_two_locks_is_found_and_its_seed_repeats_with_prints() {
    let student = Student::with_gap();
    let found = report(student.stress("-run Concurrent --seeds 0..8"), 1);
    let [cause] = &found["causes"].as_array().unwrap()[..] else { panic!("{found}") };
    assert!(cause["failure"].as_str().unwrap().contains("two commands got index"), "{cause}");
    assert_eq!((&cause["repeats"], &cause["unrepeated"]), (&json!(true), &json!(0)));
    assert_ne!(cause["seed"], 0, "without noise, the gap stays closed");

    student.add_prints();
    let words = shlex::split(cause["repeat"].as_str().unwrap()).unwrap();
    assert_eq!(words[..3], ["raft-sim", "stress", "my 实验"]);
    let again = output(student.stress("-v").args(&words[3..]), 1);
    assert!(
        again.contains("DEBUG") && again.contains(cause["digest"].as_str().unwrap()),
        "{again}"
    );
    assert!(again.contains("before an Unlock?"), "{again}");
    let name = format!("TestConcurrentStarts3B-seed-{}-failed", cause["seed"]);
    assert_clean(&student.recording(&name), &["two commands got index"]);

    student.replace("raft.go", START_WITH_GAP, START);
    let mended = output(&mut student.stress("-count 8"), 0);
    let checked = format!("14 of {}", raft_model::invariants::Invariant::TABLE.len());
    for part in ["no violation found", &checked, "substitute for `go test`"] {
        assert!(mended.contains(part), "{mended}");
    }
}

const OWN_TESTS: &str = r#"//go:build go1.22

package raft

import ("os"; "runtime"; "sync/atomic"; "testing"; "time")

// isSlow fails only after long pauses.
func isSlow(t *testing.T) (slow bool) {
	rf := make_config(t, 3, false).rafts[0]
	for range 90 {
		start := time.Now()
		rf.GetState()
		slow = slow || time.Since(start) > 4*time.Millisecond
	}
	return slow
}

func TestOwnDeadline(t *testing.T) { if isSlow(t) { t.Fatal("too slow") } }
func TestOwnData(t *testing.T)     { if isSlow(t) { t.Fatal("history is not linearizable") } }
func TestOwnPanic(t *testing.T)    { make_config(t, 3, false).rafts[0].entry(9) }
func TestOwnProcess(t *testing.T)  {
	cfg := make_config(t, 3, false)
	time.Sleep(time.Duration(os.Getpid()%1000) * time.Microsecond)
	cfg.crash1(0)
	t.Fatal("differs each time")
}

func TestOwnPolling(t *testing.T) {
	cfg := make_config(t, 3, false)
	for leads := false; !leads; {
		for _, rf := range cfg.rafts {
			_, is := rf.GetState()
			leads = leads || is
		}
	}
	var done atomic.Bool
	time.AfterFunc(time.Millisecond, func() { done.Store(true) })
	waitFor(&done)
	runtime.GC()
}
"#;

const WAIT_FOR: &str = r#"package raft
import ("runtime"; "sync/atomic")
func waitFor(done *atomic.Bool) { for !done.Load() { runtime.Gosched() } }
"#;

#[test]
#[ignore = "needs Go: cargo xtask test labs"]
fn only_what_noise_cannot_excuse_counts_and_is_grouped_by_cause() {
    let student = Student::new("mit", None);
    student.write("own_test.go", OWN_TESTS);
    student.write("wait.go", WAIT_FOR);
    let found = report(student.stress("-run Own --seeds 0..8"), 1);
    let counts = |row: usize| {
        ["passed", "failed", "set_aside"].map(|it| found["tests"][row][it].as_u64().unwrap())
    };
    assert!(matches!(counts(0), [5..8, 0, 1..4]), "{found}");
    assert_eq!(counts(1), [counts(0)[0], counts(0)[2], 0]);
    assert_eq!((counts(2), counts(4)), ([0, 8, 0], [8, 0, 0]));

    let causes = found["causes"].as_array().unwrap();
    let cause = |test: &str| causes.iter().find(|cause| cause["test"] == test).unwrap();
    assert_eq!(causes.len(), 3, "{found}");
    assert_eq!(cause("TestOwnPanic")["runs"].as_array().unwrap().len(), 8);
    assert_eq!(cause("TestOwnPanic")["unrepeated"], 0);
    assert_ne!(cause("TestOwnProcess")["unrepeated"], 0);

    // A run that is set aside is no pass.
    let aside = format!("-run OwnDeadline --seed {}", cause("TestOwnData")["seed"]);
    let gaps = report(student.stress(&aside), 3)["gaps"].to_string();
    assert!(gaps.contains("TestOwnDeadline") && gaps.contains("passed"), "{gaps}");
}

#[test]
#[ignore = "needs Go: cargo xtask test labs"]
fn a_broken_rule_counts_in_a_test_that_passes_and_shards_share_the_seeds() {
    let student = Student::new("mit", None);
    student.replace("raft.go", "state.Term, state.VotedFor", "state.Term, nobody");
    let found = report(student.stress("-run Persist --seeds 3..23 --shard 1/2"), 1);
    assert_eq!(found["seeds"], "11..19");
    assert_eq!(
        (&found["tests"][0]["failed"], &found["tests"][0]["broken"]),
        (&json!(0), &json!(8))
    );
    assert_eq!(found["causes"][0]["recording"]["violations"][0]["invariant"], "I2", "{found}");
}

/// Checks nothing itself, so only the recording can fail it.
const APPENDS: &str = r#"package kvraft

import ("fmt"; "testing")

func TestAppends(t *testing.T) {
	ck := make_config().makeClient(0, 1, 2)
	for i := 0; i < 40; i++ {
		ck.Append("k", fmt.Sprint("x", i, "y"))
	}
	ck.Get("k")
}
"#;

#[test]
#[ignore = "needs Go: cargo xtask test lab-variants"]
fn a_gap_in_a_key_value_service_is_found() {
    let student = Student::new("mit", None);
    student.write("../kvraft/appends_test.go", APPENDS);
    let stress = |flags| student.subcommand_in("stress", "src/kvraft", flags);
    let clean = report(stress("-run Appends --seeds 0..8"), 0);
    assert_eq!(
        (&clean["virtual_time"], &clean["covered"]["package"]),
        (&json!(true), &json!("kvraft"))
    );

    // The applier may now come before the handler waits for it. The clerk then sends again.
    student.replace(
        "../kvraft/server.go",
        "if leads {",
        "kv.mu.Unlock()\nkv.mu.Lock()\nif leads {",
    );
    student.replace("../kvraft/server.go", "op.Number > kv.state", "op.Number >= kv.state");
    let cause = &report(stress("-run Appends --seeds 0..32 -failfast"), 1)["causes"][0];
    assert_eq!(cause["recording"]["violations"][0]["name"], "exactly once", "{cause}");
    assert_eq!(cause["repeats"], true);
}

#[test]
#[ignore = "needs Go: cargo xtask test labs"]
fn the_daemons_of_2026_run_in_one_process() {
    let student = Student::of_year(2026);
    let found = report(student.stress("--seeds 0..8"), 0);
    assert_eq!((&found["virtual_time"], &found["tests"][0]["passed"]), (&json!(true), &json!(8)));
    assert_eq!(found["covered"]["met"]["crashes"], 8 * 6, "{found}");
    assert_eq!(found["covered"]["notes"], json!([]));
}

#[test]
#[ignore = "needs Go: cargo xtask test labs"]
fn peers_that_all_campaign_at_once_get_no_false_alarm() {
    let student = Student::new("mit", None);
    student.replace("raft.go", "rf.resetElectionTimer()\n\tgo", "go");
    let gives_up = "case rf.role == Candidate && !now.Before(rf.electionAt):\nrf.role = Follower\n";
    student.replace(
        "raft.go",
        "case rf.role != Leader",
        &format!("{gives_up}case rf.role != Leader"),
    );
    report(student.stress("-run Initial -count 32"), 0);
}

#[test]
#[ignore = "needs Go: cargo xtask test lab-variants"]
fn an_unknown_lab_runs_in_real_time_with_the_same_table() {
    let student = Student::new("mit", None);
    student.replace_everywhere("processReq", "carry");
    let text = output(&mut student.stress("-run Initial -count 3"), 0);
    for part in
        ["in real time", "your labrpc", "`processReq`", "TestInitialElection3A       3       0"]
    {
        assert!(text.contains(part), "{text}");
    }
    let error = output(&mut student.stress("--seed 1"), 2);
    assert!(error.contains("--seed") && error.contains("virtual time"), "{error}");
}
