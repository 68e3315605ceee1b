//! A cause has the student's function in its name, and the lines of both peers among its facts.

mod with_go {
    use raft_checker::driver::process::Program;
    use raft_checker::driver::{Plan, Run};
    use raft_checker::verdict::Cause;
    use raft_labs::{ChildProgram, Lab};

    use crate::peers::verdicts::{Edit, lab};

    fn run(scenario: &str, edit: Edit<'_>) -> Run {
        let folder = lab(&[edit]);
        let built = ChildProgram::build(&Lab::find(&folder.file("src/raft")).unwrap()).unwrap();
        Run::new(&Program::new(move || built.command()), &Plan::directed(scenario, 0)).unwrap()
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn an_entry_that_is_applied_twice_has_the_line_of_each_send() {
        let send = "rf.applyCh <- message";
        let run = run("late-append", ("raft.go", send, &format!("{send}\n{send}")));
        let events = run.recording.to_string();
        let mut applies = events.lines().filter(|it| it.contains(r#""apply","index":1"#));
        assert!(applies.all(|it| it.contains("source")));
        let cause = &Cause::all_in_run(&run)[0];
        assert_eq!(cause.key(), "applies-out-of-order/applier");
        assert!(cause.has_key("applies-out-of-order"));
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn an_endless_loop_is_named_after_its_function_and_not_after_one_that_it_calls() {
        let spins = "for rf.hasEntry(0, 0) { rf.persist(); rf.persist()\nrf.persist() }";
        let run = run("quiet", ("replication.go", "reply.Success = true", spins));
        let cause = &Cause::all_in_run(&run)[0];
        assert_eq!(cause.key(), "stuck/AppendEntries");
        assert!(cause.has_key("process/reported") && !cause.has_key("stuck/persist"));
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn a_scenario_finds_a_follower_that_accepts_any_append_inside_its_snapshot() {
        let hint = "reply.ConflictIndex = rf.conflictIndex(args.PrevLogIndex)";
        let accepts = format!("{hint}; reply.Success = args.PrevLogIndex < rf.lastIncludedIndex");
        let recording = run("append-below-snapshot", ("replication.go", hint, &accepts)).recording;
        let facts = recording.quoted_facts(&recording.findings()[0]).into_iter();
        let functions = facts.filter_map(|it| it.quote?.functions.into_iter().next());
        assert_eq!(Vec::from_iter(functions), ["AppendEntries", "commitTo"]);
    }
}
