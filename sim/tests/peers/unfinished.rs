//! A search asks a lab only for what it has written, and goes on after a harmless finding.

mod with_go {
    use raft_checker::driver::process::Program;
    use raft_checker::driver::{Defect, Plan, Run};
    use raft_labs::{ChildProgram, Lab};
    use raft_recording::{Action, Symptom};

    use crate::copy::{copy_lab, replace_once};
    use crate::peers::Folder;

    /// A Raft with an edit of `raft.go`, which says that it lacks these parts.
    fn build(mistake: Option<&str>, edit: [&str; 2], lacks: &'static [&str]) -> Program {
        let folder = Folder::new();
        let raft = copy_lab("mit", mistake, folder.0.path());
        replace_once(&raft.join("raft.go"), edit[0], edit[1]);
        let built = ChildProgram::build(&Lab::find(&raft).unwrap()).unwrap();
        Program::new(move || {
            let mut command = built.command();
            command.envs(lacks.iter().map(|part| (format!("RAFT_SIM_{part}"), "false")));
            command
        })
    }

    const FORGETS: [&str; 2] = ["len(data) == 0", "len(data) >= 0"];
    const AFTER_A: &[&str] = &["COMMANDS", "RESTARTS", "SNAPSHOTS"];
    const AFTER_B: &[&str] = &["RESTARTS", "SNAPSHOTS"];

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn an_unfinished_raft_reaches_and_survives_its_scenarios() {
        for lacks in [AFTER_A, AFTER_B] {
            let program = build(None, FORGETS, lacks);
            let is_complete = |plan: Plan| {
                let run = Run::new(&program, &plan).unwrap();
                assert_eq!(run.defect, None, "{plan} without {lacks:?}");
                let mut events = run.recording.events().iter();
                assert_eq!(
                    events.any(|it| matches!(it.action, Action::Propose { .. })),
                    lacks == AFTER_B
                );
                run.is_complete
            };
            let mut missed: Vec<_> = program.scenarios().iter().map(|it| it.name).collect();
            missed.retain(|name| !(0..3).any(|seed| is_complete(Plan::directed(name, seed))));
            assert!(missed.is_empty(), "{missed:?} without {lacks:?}");
            assert!((0..4).map(Plan::random).all(is_complete));
        }
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn figure_8_needs_no_restart() {
        let program = build(Some("commit-old-term"), FORGETS, AFTER_B);
        let run = Run::new(&program, &Plan::directed("old-entries", 0)).unwrap();
        assert_eq!(run.defect, Some(Defect::Rule(Symptom::OldTermCommitted)));
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn a_falling_commit_index_does_not_end_the_run() {
        let falls = ["rf.advanceCommit()", "rf.commitIndex = 0"];
        let program = build(Some("log-not-saved"), falls, &[]);
        let run = Run::new(&program, &Plan::directed("all-restart", 0)).unwrap();
        assert_eq!(run.recording.findings()[0].symptom, Symptom::CommitFalls);
        assert_eq!(run.defect, Some(Defect::Rule(Symptom::EntriesLost)));
    }
}
