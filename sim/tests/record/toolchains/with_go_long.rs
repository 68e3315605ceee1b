//! The tests that need old versions of Go: `cargo xtask test long-labs`.

use super::proxy::{CHECKSUMS, Proxy};
use super::*;
use crate::record::commands::{NOT_REPRODUCIBLE, gos_in, with_go_of};

/// What Go 1.17 lacks.
const HELPERS: &str = "package raft
func min(a, b int) int { if a < b { return a }; return b }
func max(a, b int) int { if a > b { return a }; return b }
func cloned(bytes []byte) []byte { return append(bytes[:0:0], bytes...) }
";

impl Student {
    /// The lab in the Go of its time. In 2020 it had no `go.mod`, and relative imports.
    fn of_old_edition(year: u32) -> Self {
        let student = Self::new("mit", None);
        fs::remove_dir_all(student.raft.join("../kvraft")).unwrap();
        student.write("helpers.go", HELPERS);
        student.write("tick_test.go", TICK);
        for (old, new) in [
            ("\t\"slices\"\n", ""),
            (
                "slices.Clone(rf.log[prev+1-rf.lastIncludedIndex:])",
                "append(rf.log[:0:0], rf.log[prev+1-rf.lastIncludedIndex:]...)",
            ),
            ("slices.Clone", "cloned"),
            (
                "slices.ContainsFunc(cfg.logs, hasCommand)",
                "func() bool { for _, log := range cfg.logs { if hasCommand(log) { return true } }; return false }()",
            ),
            (
                r#"name, method, _ := strings.Cut(req.svcMeth, ".")"#,
                r#"parts := strings.Split(req.svcMeth, "."); name, method := parts[0], parts[1]"#,
            ),
            ("go 1.21", "go 1.15"),
        ] {
            student.replace_everywhere(old, new);
        }
        if year == 2020 {
            student.remove("../go.mod");
            student.replace_everywhere("\"6.5840/", "\"../");
        }
        student
    }
}

#[test]
#[ignore = "needs old versions of Go: cargo xtask test long-labs"]
fn an_old_go_records_old_labs_and_downloads_a_go_for_virtual_time() {
    let proxy = Proxy::of(&real_root());
    for go in gos_in("OLD_GO_FOLDERS") {
        let students = [2020, 2022].map(Student::of_old_edition);
        let cache = students[0].home.path().join("cache");
        let command = |student: &Student, name, flags| {
            let mut command =
                proxy.serve("whole", with_go_of(&go, student.subcommand(name, flags)));
            command.env("RAFT_PLAYGROUND_CACHE", &cache);
            command
        };
        for student in &students {
            output(&mut command(student, "record", "-run BasicAgree"), 0);
            let text = output(&mut command(student, "stress", "-run Tick -count 1"), 1);
            for part in ["in real time", "raft-sim get-go", "a tick is left"] {
                assert!(text.contains(part), "{go:?}: {text}");
            }
        }
        let mut get_go = proxy.serve("whole", with_go_of(&go, students[0].get_go(None)));
        assert!(refusal(get_go.env_remove(CHECKSUMS)).contains("checksum mismatch"));
        let mut peers = command(&students[0], "peers", "--check");
        let accepted = in_terminal(peers.env("GOSUMDB", "off"), "y", 0);
        assert!(accepted.contains("[y/N]") && !accepted.contains(NOT_REPRODUCIBLE), "{accepted}");
        for student in &students {
            let text = output(&mut command(student, "stress", "-run Tick --seed 1"), 1);
            assert!(text.contains("a tick is left") && text.contains("digest"), "{go:?}: {text}");
            output(&mut command(student, "stress", "-skip Tick -count 2"), 0);
        }
    }
}

#[test]
#[ignore = "needs four versions of Go: cargo xtask test long-labs"]
fn each_known_go_has_in_virtual_time_the_timers_of_its_go_test() {
    for (go, line) in gos_in("GO_FOLDERS").iter().flat_map(|go| [(go, "go 1.22"), (go, "go 1.23")])
    {
        let student = Student::new("mit", None);
        student.write("tick_test.go", TICK);
        student.replace("../go.mod", "go 1.21", line);
        let mut go_test = Command::new(go.join("go"));
        go_test.args(["test", "-vet=off", "-run", "Tick"]).current_dir(&student.raft);
        let code = go_test.output().unwrap().status.code().unwrap();
        let text =
            output(&mut with_go_of(go, student.subcommand("stress", "-run Tick --seed 0")), code);
        assert_eq!(text.contains("a tick is left"), code == 1, "{go:?}, {line}: {text}");
    }
}
