//! Mistakes that `tests/labs/mutate` plants mechanically in the Go Raft and in its service.

use std::path::Path;
use std::process::Command;
use std::sync::Arc;

use raft_checker::driver::process::Program;
use raft_checker::driver::{Plan, Run};
use raft_labs::{ChildProgram, Lab, Service};
use raft_recording::MessageRule;

use crate::copy::copy_lab;
use crate::peers::Folder;

const SURVIVORS: &str = include_str!("../../../tests/labs/mutate/survivors.txt");

/// One program with all mutants of a package.
struct Mutants {
    names: Vec<String>,
    built: Arc<ChildProgram>,
}

impl Mutants {
    fn of_raft() -> Self {
        Self::build("raft", &["election.go", "raft.go", "replication.go", "snapshot.go"])
    }

    fn of_service() -> Self {
        Self::build("kvraft", &["client.go", "server.go"])
    }

    fn build(package: &str, files: &[&str]) -> Self {
        let folder = Folder::new();
        let raft = copy_lab("mit", None, folder.0.path());
        let files = files.iter().map(|file| raft.with_file_name(package).join(file));
        let tool = Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/labs/mutate");
        let output =
            Command::new("go").args(["run", "."]).args(files).current_dir(tool).output().unwrap();
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        let names = String::from_utf8(output.stdout).unwrap().lines().map(String::from).collect();
        let lab = Lab::find(&raft).unwrap();
        let service =
            (package != "raft").then(|| Service::find(&lab, &lab.root.join(package)).unwrap());
        let built = ChildProgram::build_with_service(&lab, service.as_ref()).unwrap();
        Self { names, built: Arc::new(built) }
    }

    /// The program with this mutant, or with none.
    fn program(&self, name: Option<&str>) -> Program {
        let number =
            name.map_or(0, |name| self.names.iter().position(|it| it == name).expect(name) + 1);
        let built = self.built.clone();
        Program::new(move || {
            let mut command = built.command();
            command.env("MUTANT", number.to_string());
            command
        })
    }
}

fn first_failure(program: &Program, plans: impl Iterator<Item = Plan>) -> Option<Run> {
    plans.map(|plan| Run::new(program, &plan).unwrap()).find(|run| run.defect.is_some())
}

fn rule_behind(run: &Run) -> Option<MessageRule> {
    Some(run.recording.main_finding()?.wrong_message.as_ref()?.rule)
}

mod with_go {
    use super::*;

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn a_scenario_shows_the_mutant_and_its_first_wrong_message() {
        use MessageRule::*;
        let mutants = Mutants::of_raft();
        #[rustfmt::skip]
        let cases = [
            ("isMajority: shift count > len(rf.peers)/2", "even-split", Some(TooFewVotes)),
            ("RequestVote: drop the condition args.Term == rf.currentTerm", "old-vote-request", Some(OldTermAccepted)),
            ("observeTerm: drop rf.persist()", "old-vote-request", None),
            ("AppendEntries: drop the return if !accepted", "append-of-old-term", Some(OldTermAccepted)),
            ("InstallSnapshot: drop the condition rf.acceptLeader(args.Term)", "snapshot-deposes", Some(NewerTermIgnored)),
            ("Make: drop rf.commitIndex = rf.lastIncludedIndex", "old-snapshot-restart", Some(OlderSnapshotInstalled)),
        ];
        for (name, scenario, rule) in cases {
            let program = mutants.program(Some(&format!("raft.{name}")));
            let run = first_failure(&program, (0..3).map(|seed| Plan::directed(scenario, seed)));
            assert_eq!(rule_behind(&run.expect(name)), rule, "{name}");
        }
    }
}

mod with_go_long {
    use super::*;

    /// Fewer than a default search has: a mistake that needs more deserves a scenario.
    const RANDOM_RUNS: u64 = 12;

    fn search(program: &Program) -> Option<Run> {
        let scenarios = program.scenarios();
        let directed =
            (0..3).flat_map(|seed| scenarios.iter().map(move |it| Plan::directed(it.name, seed)));
        let random =
            (0..RANDOM_RUNS).map(|seed| Plan { snapshots: seed % 4 != 3, ..Plan::random(seed) });
        first_failure(program, directed.chain(random))
    }

    /// `MUTANTS` selects some by the beginnings of their names, one in each line.
    fn each_is_found_or_listed(mutants: &Mutants) {
        assert_eq!(search(&mutants.program(None)).and_then(|run| run.defect), None);
        let chosen = std::env::var("MUTANTS").unwrap_or_default();
        let is_chosen = |name: &&String| chosen.split('\n').any(|start| name.starts_with(start));
        let (mut tried, mut found, mut wrong) = (0, 0, Vec::new());
        for name in mutants.names.iter().filter(is_chosen) {
            let failure = search(&mutants.program(Some(name)));
            match &failure {
                Some(run) => println!(
                    "{name}\t{}\t{:?}\t{:?}",
                    run.stored.plan,
                    run.defect,
                    rule_behind(run)
                ),
                None => println!("{name}\tsurvives"),
            }
            (tried, found) = (tried + 1, found + u32::from(failure.is_some()));
            if failure.is_some() == SURVIVORS.lines().any(|line| line.trim() == name) {
                wrong.push(name);
            }
        }
        println!("found {found} of {tried} mutants");
        assert!(wrong.is_empty(), "survivors.txt is wrong about {wrong:#?}");
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test long-mutants"]
    fn each_mutant_of_the_raft_is_found_or_listed_as_a_survivor() {
        each_is_found_or_listed(&Mutants::of_raft());
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test long-mutants"]
    fn each_mutant_of_the_service_is_found_or_listed_as_a_survivor() {
        each_is_found_or_listed(&Mutants::of_service());
    }
}
