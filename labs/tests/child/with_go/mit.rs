//! The child for 6.824/6.5840.

use serde_json::json;

use crate::run::{Run, assert_seed_decides};
use crate::student::Student;

/// A Raft that misbehaves when a client proposes one of these commands.
const TRAPS: &str = r#"package raft

import ("log"; "time")

var outside = make(chan int)

func (rf *Raft) trap(command interface{}) {
	switch command {
	case "panic":
		go func(none []int) {
			none[3]++
		}(nil)
	case "fatal":
		go rf.giveUp(struct{}{})
	case "deadlock":
		rf.mu.Lock()
	case "again", "receive", "sleep", "loop", "earlier", "ends":
		go rf.keepLock(command)
	case "spin":
		go func() { for !rf.killed() {} }()
	case "channel":
		<-outside
	}
}

func (rf *Raft) keepLock(how interface{}) {
	for round := 0; ; round++ {
		if how == "earlier" && round > 0 {
			make(chan int) <- round
		}
		rf.mu.Lock() // first
		switch how {
		case "again":
			rf.mu.Lock() // second
		case "receive":
			<-make(chan int)
		case "sleep":
			time.Sleep(time.Hour)
		case "ends":
			return
		}
	}
}

func (rf *Raft) giveUp(
	reason interface{},
) (ok bool) {
	log.Fatalf("giving up")
	return
}
"#;

#[test]
#[ignore = "needs Go: cargo xtask test labs"]
fn a_raft_that_prints_and_seeds_by_the_clock_repeats_its_run() {
    let student = Student::new("mit", None);
    student.write("noise.go", "package raft\nimport \"os\"\nvar out = os.Stdout\n");
    let own = "var own = rand.New(rand.NewSource(time.Now().UnixNano()))\ntype RequestVoteArgs";
    student.replace("election.go", "type RequestVoteArgs", own);
    student.replace("election.go", "rand.Int63n", "own.Int63n");
    student.replace("raft.go", "rf.tick()", "rf.tick(); out.WriteString(\"no line end\")");
    student.replace_everywhere("\n", "\r\n");
    let program = student.build();
    assert_seed_decides(&program);

    let mut run = Run::new(&program, 1);
    run.propose("x=1");
    assert_eq!(run.hello["snapshots"], true);
    run.expect(&json!({"peer": run.leader(), "role": "candidate", "vote": run.leader()}));
    let append = run.expect(&json!({"type": "append", "index": 0, "log_term": 0, "entries": 1}));
    run.expect(&json!({"answers": append["id"], "term": append["term"], "reject": false}));
    run.expect(&json!({"role": "follower", "commit": 1}));
}

#[test]
#[ignore = "needs Go: cargo xtask test lab-variants"]
fn a_raft_that_leaves_its_order_to_a_map_and_a_select_repeats_its_run() {
    let student = Student::new("mit", None);
    let by_chance = "ready := make(chan bool); close(ready)
        for wait := range map[time.Duration]bool{1: true, 2: true, 3: true} {
            select { case <-ready: time.Sleep(wait * time.Millisecond); case <-ready: }
            break
        }
        rf.tick()";
    student.replace("raft.go", "rf.tick()", by_chance);
    assert_seed_decides(&student.build());
}

#[test]
#[ignore = "needs Go: cargo xtask test lab-variants"]
fn a_lock_held_over_a_call_and_a_strict_comparison_after_a_sleep_work() {
    let student = Student::new("mit", None);
    let call =
        "\tif !rf.peers[peer].Call(\"Raft.AppendEntries\", args, &reply) {\n\t\treturn\n\t}\n";
    let lock = "\trf.mu.Lock()\n\tdefer rf.mu.Unlock()\n";
    student.replace("replication.go", &format!("{call}{lock}"), &format!("{lock}{call}"));
    let strict = "start := time.Now(); time.Sleep(tickInterval); if time.Since(start) > tickInterval { rf.tick() }";
    student.replace("raft.go", "rf.tick()\n\t\ttime.Sleep(tickInterval)", strict);
    Run::new(&student.build(), 1).catch_up();
}

#[test]
#[ignore = "needs Go: cargo xtask test labs"]
fn panics_deadlocks_and_loops_are_named_with_file_and_line() {
    let student = Student::new("mit", None);
    student.write("traps.go", TRAPS);
    student.replace("raft.go", "\trf.advanceCommit()", "\trf.trap(command)");
    let program = student.build();
    let after = |command| {
        let mut run = Run::new(&program, 1);
        let leader = run.leader();
        run.propose(command);
        run.pass_ms(3_000);
        (run, leader)
    };
    std::thread::scope(|scope| {
        for (command, code, advice) in
            [("spin", "for !rf", "time.Sleep"), ("channel", "<-outside", "package variables")]
        {
            let student = &student;
            scope.spawn(move || {
                let (run, _) = after(command);
                student.assert_names(&run.error, "traps.go", code);
                assert!(run.error.contains(advice), "{}", run.error);
            });
        }
        for (command, code) in [("panic", "none[3]"), ("fatal", "giving up")] {
            let (run, leader) = after(command);
            let crash = run.expect(&json!({"do": "crash", "peer": leader}));
            student.assert_names(crash["error"].as_str().unwrap(), "traps.go", code);
            assert_ne!(run.leader(), leader, "the other peers go on");
        }
        let holder = json!({"do": "blocked", "how": "waits_with_lock"});
        // Unless the holder waits for the lock itself, the report waits for another thread's timeout.
        for (command, code, further_ms) in [
            ("deadlock", "rf.mu.Lock()", 0),
            ("again", "// second", 0),
            ("loop", "// first", 0),
            ("receive", "<-make", 1_000),
            ("sleep", "time.Hour", 1_000),
            ("earlier", "<- round", 1_000),
        ] {
            let (mut run, _) = after(command);
            run.pass_ms(further_ms);
            assert_eq!(run.expect(&holder)["own_lock"] == true, further_ms == 0, "{command}");
            let place = run.expect(&holder)["source"][0].as_str().unwrap();
            student.assert_names(&format!("raft/{place}"), "traps.go", code);
        }
        let (mut run, _) = after("ends");
        run.pass_ms(1_000);
        run.expect(&json!({"do": "blocked", "how": "took_lock"}));
        assert_eq!(run.find(&holder), None);
    });
}

#[test]
#[ignore = "needs Go: cargo xtask test lab-variants"]
fn a_lab_of_2017_has_no_module_and_another_apply_message() {
    let student = Student::new("mit", None);
    student.remove("../go.mod");
    student.remove("config.go");
    student.replace("raft.go", "6.5840/labrpc", "example.com/name/labs/labrpc");
    student.replace_everywhere("6.5840/", "");
    student.replace_everywhere("CommandValid: true, ", "");
    student.replace_everywhere("CommandValid bool", "");
    student.replace_everywhere("CommandIndex", "Index");
    student.replace_everywhere("Raft) Snapshot(", "Raft) TakeSnapshot(");
    student.replace_everywhere("votedFor", "favourite");
    let program = student.build();
    assert!(program.notes()[0].contains("Snapshot(index, snapshot)"));
    let mut run = Run::new(&program, 1);
    run.catch_up();
    assert!(run.events.iter().all(|event| event["vote"].is_null()));
    assert!(run.expect(&json!({"do": "note"}))["text"].to_string().contains("`vote = NAME`"));
}

#[test]
#[ignore = "needs Go: cargo xtask test lab-variants"]
fn a_lab_of_2021_has_an_old_go_line_and_installs_snapshots_on_request() {
    let student = Student::new("mit", None);
    student.replace("../go.mod", "1.21", "1.15");
    student.replace_everywhere("6.5840", "6.824");
    student.replace_everywhere("package raft", "//go:build go1.21\n\npackage raft");
    student.replace_everywhere("lastIncludedIndex", "dropped");
    student.replace(
        "snapshot.go",
        "rf.compact(args.LastIncludedIndex, args.LastIncludedTerm, args.Data)\n\t\trf.commitTo(args.LastIncludedIndex)",
        "rf.applyCh <- ApplyMsg{false, nil, 0, true, args.Data, args.LastIncludedTerm, args.LastIncludedIndex}",
    );
    student.write(
        "install.go",
        "package raft
        func (rf *Raft) CondInstallSnapshot(term int, index int, data []byte) bool {
            rf.mu.Lock()
            defer rf.mu.Unlock()
            rf.compact(index, term, data)
            rf.commitIndex, rf.lastApplied = index, index
            return true
        }",
    );
    Run::new(&student.build(), 1).catch_up();
}

#[test]
#[ignore = "needs Go: cargo xtask test labs"]
fn a_lab_of_2025_takes_its_types_from_other_packages() {
    let mut student = Student::new("mit", None);
    student.raft = crate::copy::reshape_for(2025, &student.raft);
    Run::new(&student.build(), 1).catch_up();
}

#[test]
#[ignore = "needs Go: cargo xtask test labs"]
fn an_error_of_the_compiler_names_the_students_line() {
    let student = Student::new("mit", None);
    student.replace("raft.go", "rf.lastApplied++", "rf.misspelt++");
    student.assert_names(&student.try_build().unwrap_err().to_string(), "raft.go", "misspelt");
    student.replace("raft.go", "rf.misspelt++", "rf.misspelt 1");
    let error = student.try_build().unwrap_err().to_string();
    student.assert_names(&error, "raft.go", "misspelt");
    assert!(error.contains("syntax error: unexpected literal 1"), "{error}");
}

#[test]
#[ignore = "needs Go: cargo xtask test labs"]
fn an_election_right_after_make_and_a_repeated_command_are_read_rightly() {
    let student = Student::new("mit", None);
    student.replace("raft.go", "rf.resetElectionTimer()\n\tgo", "go");
    let program = student.build();
    let mut run = Run::new(&program, 1);
    run.expect(&json!({"peer": 0, "term": 1, "role": "candidate", "vote": 0}));
    run.propose("x=1");
    run.propose("x=2");
    run.tell(run.leader(), json!({"do": "compact"}));
    run.propose("x=2");
    run.assert_applied("x=2");
    assert_eq!(run.expect(&json!({"do": "snapshot"}))["index"], 2);
}

#[test]
#[ignore = "needs Go: cargo xtask test labs"]
fn a_snapshot_that_is_saved_later_does_not_look_like_a_cut_log() {
    let student = Student::new("mit", None);
    student.replace("snapshot.go", "rf.persist()", "");
    Run::new(&student.build(), 1).catch_up();
}
