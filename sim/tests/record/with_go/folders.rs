//! Which package runs, and from which folder.

use crate::record::commands::output;
use crate::student::Student;

const FAILING: &str = r#"import "testing"
func TestCounter(t *testing.T) { t.Fatal("the counter does not rise") }"#;

#[test]
#[ignore = "needs Go: cargo xtask test lab-variants"]
fn the_folder_rsm_runs_its_own_tests_even_without_a_clerk() {
    let student = Student::new("mit", None);
    student.write("../kvraft/client.go", "package kvraft");
    student.write("../kvraft/rsm/rsm.go", "package rsm");
    student.write("../kvraft/rsm/rsm_test.go", &format!("package rsm\n{FAILING}"));
    for name in ["record", "stress"] {
        let text = output(&mut student.subcommand_in(name, "src/kvraft/rsm", "-count 1"), 1);
        assert!(text.contains("does not rise") && !text.contains("TestBasic"), "{text}");
    }
}

#[test]
#[ignore = "needs Go: cargo xtask test labs"]
fn the_rafts_tests_do_not_stand_in_for_those_of_a_helper() {
    let student = Student::new("mit", None);
    for (name, package) in [("record", "labrpc"), ("stress", "raft/log")] {
        student.write(&format!("../{package}/own_test.go"), &format!("package own\n{FAILING}"));
        let text = output(&mut student.subcommand_in(name, &format!("src/{package}"), ""), 3);
        assert!(text.contains("not run") && text.contains(&format!("package {package}")), "{text}");
    }
}

#[test]
#[ignore = "needs Go: cargo xtask test labs"]
fn programs_run_from_gotmpdir_and_leave_nothing_there() {
    let student = Student::new("tinykv", None);
    let test = r#"package raft
        import ("os"; "testing")
        func TestWhere(t *testing.T) { t.Fatal(os.Args[0]) }"#;
    student.write("where_test.go", test);
    let folder = student.home.path().join("executable");
    std::fs::create_dir(&folder).unwrap();
    let text = output(student.command("-run Where").env("GOTMPDIR", &folder), 1);
    assert!(text.contains("executable"), "{text}");
    assert_eq!(folder.read_dir().unwrap().count(), 0);
}
