//! The labs whose tests run without a recorder.

use std::fs;

use serde_json::json;

use super::report;
use crate::copy::reshape_for;
use crate::record::commands::output;
use crate::student::Student;

/// A single server without a Raft. It reads and writes under separate locks.
const SERVER: &str = r#"package kvsrv

import "sync"

type KVServer struct {
	mu    sync.Mutex
	count int
}

func (kv *KVServer) Add(n int, sum *int) {
	kv.mu.Lock()
	*sum = kv.count + n
	kv.mu.Unlock(); kv.mu.Lock()
	kv.count = *sum
	kv.mu.Unlock()
}
"#;

const SERVER_TEST: &str = r#"package kvsrv

import ("testing"; "6.5840/labrpc")

func TestConcurrent(t *testing.T) {
	net, server, done := labrpc.MakeNetwork(), labrpc.MakeServer(), make(chan bool)
	server.AddService(labrpc.MakeService(&KVServer{}))
	net.AddServer(0, server)
	end := net.MakeEnd(0)
	net.Connect(0, 0)
	net.Enable(0, true)
	for i := 0; i < 9; i++ {
		go func() { done <- end.Call("KVServer.Add", 1, new(int)) }()
	}
	for i := 0; i < 9; i++ {
		<-done
	}
	if sum := 0; !end.Call("KVServer.Add", 0, &sum) || sum != 9 {
		t.Fatalf("Get(%v): expected:\n9\nreceived:\n%v", "k", sum)
	}
}
"#;

impl Student {
    /// A package `shardkv1` whose tests start the daemons of another package.
    pub(crate) fn with_shards_of_2026() -> Self {
        let mut student = Self::new("mit", None);
        student.raft = reshape_for(2026, &student.raft);
        let test = student.read("raft_test.go").replace("NewRfsrv", "raft.NewRfsrv");
        let test = test.replace("package raft", "package shardkv\nimport raft \"6.5840/raft1\"");
        student.write("../shardkv1/shardkv_test.go", &test);
        student
    }
}

mod with_go {
    use super::*;

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn a_server_without_a_raft_gets_noise_seeds_and_the_testers_verdict() {
        let student = Student::new("mit", None);
        student.write("../kvsrv/server.go", SERVER);
        student.write("../kvsrv/test_test.go", SERVER_TEST);
        // This lab comes before the Raft.
        student.write("election.go", "package raft\nfunc {");
        let stress = |flags: &str| student.subcommand_in("stress", "src/kvsrv", flags);
        let found = report(stress("--seeds 0..8"), 1);
        let [cause] = &found["causes"].as_array().unwrap()[..] else { panic!("{found}") };
        assert_eq!((&cause["harm"], &cause["unrepeated"]), (&json!("wrong result"), &json!(0)));
        assert_eq!(found["covered"]["recorded"], false);

        student.replace("../kvsrv/server.go", "*sum = kv", "println(n); *sum = kv");
        let again = output(&mut stress(&format!("--seed {}", cause["seed"])), 1);
        assert!(again.contains(cause["digest"].as_str().unwrap()), "{again}");

        student.replace("../kvsrv/server.go", "kv.mu.Unlock(); kv.mu.Lock()", "");
        let mended = output(&mut stress("--seeds 0..8"), 0);
        for part in ["the tester", "in 8 runs", "tests only"] {
            assert!(mended.contains(part), "{mended}");
        }
        let digest = |seed| report(stress(seed), 0)["other_runs"][0]["digest"].take();
        assert_ne!(digest("--seed 0"), digest("--seed 8"));
        assert!(output(&mut stress("--part 2A"), 2).contains("-run"));
        let recorded = output(&mut student.subcommand_in("record", "src/kvsrv", ""), 3);
        assert!(recorded.contains("`raft-sim stress`"), "{recorded}");
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn a_sharded_lab_from_before_modules_runs_on_its_raft() {
        let student = Student::new("mit", None);
        fs::rename(student.raft.join("../kvraft"), student.raft.join("../shardkv")).unwrap();
        student.remove("../go.mod");
        student.replace_everywhere("\"6.5840/", "\"../");
        let found = report(student.subcommand_in("stress", "src/shardkv", "-count 2"), 0);
        assert_eq!(
            (&found["virtual_time"], &found["tests"][1]["passed"]),
            (&json!(true), &json!(2))
        );
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn a_sharded_lab_of_2026_gets_the_daemons_of_the_packages_that_it_imports() {
        let student = Student::with_shards_of_2026();
        for (flags, is_virtual) in [("-count 2", true), ("-count 1 --real-time", false)] {
            let found = report(student.subcommand_in("stress", "src/shardkv1", flags), 0);
            assert_eq!(found["virtual_time"], is_virtual);
        }
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn a_package_that_is_not_on_labrpc_or_skips_all_tests_gets_no_verdict() {
        let student = Student::new("mit", None);
        let test = "package own\nimport \"testing\"\nfunc TestA(t *testing.T) { t.Skip() }";
        student.write("../mr/mr_test.go", test);
        student.write(
            "../kvsrv/a_test.go",
            &test.replace("\nimport", "\nimport _ \"6.5840/labrpc\"\nimport"),
        );
        for (folder, reason) in [("src/mr", "use labrpc"), ("src/kvsrv", "were skipped")] {
            let text = output(&mut student.subcommand_in("stress", folder, "-count 1"), 3);
            assert!(text.contains(reason), "{text}");
        }
    }
}
