//! Ten classic mistakes in two shapes of Raft, and the same Rafts without them.

use std::sync::Arc;

use raft_checker::driver::process::Program;
use raft_checker::driver::{Defect, Directed, Plan, Run};
use raft_checker::verdict::Verdict;
use raft_labs::{ChildProgram, Lab, Service};
use raft_recording::Symptom;

use crate::copy::{copy_lab, replace_once};
use crate::peers::variants::program;
use crate::peers::{Folder, assert_check_quotes_as_play_does};

pub(super) const LABS: [&str; 2] = ["mit", "tinykv"];

/// Each mistake with the scenario that shows it, and its symptom.
pub(super) fn mistakes(lab: &str) -> [(&'static str, &'static str, Symptom); 10] {
    // Two mistakes are in different places in the two shapes.
    let either = |mit, tinykv| if lab == "mit" { mit } else { tinykv };
    [
        ("commit-old-term", "old-entries", Symptom::OldTermCommitted),
        ("vote-twice", "two-candidates", Symptom::TwoVotes),
        ("vote-not-saved", "voter-restarts", Symptom::VoteLost),
        ("timer-reset", "deaf-leader", Symptom::NoLeader),
        ("stale-truncate", "late-append", Symptom::CommittedEntryCut),
        ("late-vote", "late-vote", Symptom::TwoLeaders),
        ("heartbeat-unchecked", "old-leader-returns", Symptom::CommitsDiffer),
        ("match-too-far", either("late-answer", "stale-tail"), Symptom::CommitWithoutMajority),
        ("longer-log-wins", "stale-candidate", Symptom::LeaderLacksEntry),
        ("log-not-saved", either("all-restart", "old-leader-returns"), Symptom::EntriesLost),
    ]
}

fn build(lab: &str, mistake: Option<&str>) -> Program {
    let folder = Folder::new();
    let lab = Lab::find(&copy_lab(lab, mistake, folder.0.path())).unwrap();
    let built = ChildProgram::build(&lab).unwrap();
    Program::new(move || built.command())
}

/// The entries with which a Raft may mark its heartbeats. The recorder cannot know the last one.
const PLACEHOLDERS: [&str; 4] = ["blank", "negative-term", "no-command", "full"];

/// Builds the 6.824 Raft whose heartbeats carry a placeholder entry, for each of [`PLACEHOLDERS`].
/// A mistake such as `kvraft/local-read` adds its service.
pub(super) fn with_placeholders(mistake: Option<&str>) -> [(&'static str, Program); 4] {
    let folder = Folder::new();
    let raft = copy_lab("mit", mistake, folder.0.path());
    let helpers = include_str!("../../../tests/labs/mit-styles/placeholder.go");
    std::fs::write(raft.join("placeholder.go"), helpers).unwrap();
    let file = raft.join("replication.go");
    replace_once(&file, "args, &reply)", "withPlaceholder(*args), &reply)");
    replace_once(&file, "accepted :=", "args.dropPlaceholder(); accepted :=");
    let lab = Lab::find(&raft).unwrap();
    let service = (mistake.and_then(|it| it.split_once('/')))
        .map(|(package, _)| Service::find(&lab, &lab.root.join(package)).unwrap());
    let built = Arc::new(ChildProgram::build_with_service(&lab, service.as_ref()).unwrap());
    PLACEHOLDERS.map(|style| (style, program(&built, style.into())))
}

pub(super) fn is_found(program: &Program, scenario: &str, symptom: Symptom) -> bool {
    let defect = |seed| Run::new(program, &Plan::directed(scenario, seed)).unwrap().defect;
    (0..3).find_map(defect) == Some(Defect::Rule(symptom))
}

mod with_go {
    use super::*;

    fn scenarios_show_the_mistakes(lab: &str) {
        for (mistake, scenario, symptom) in mistakes(lab) {
            let program = build(lab, Some(mistake));
            let run = |seed| Run::new(&program, &Plan::directed(scenario, seed)).unwrap();
            let failed = (0..3).map(run).find(|run| run.defect.is_some()).expect(mistake);
            assert_eq!(failed.defect, Some(Defect::Rule(symptom)), "{mistake}");
            assert!(Run::replay(&failed.stored).unwrap().stored == failed.stored, "{mistake}");
        }
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn a_scenario_shows_each_mistake_of_the_raft_with_threads() {
        scenarios_show_the_mistakes("mit");
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn a_scenario_shows_each_mistake_of_the_raft_with_ticks() {
        scenarios_show_the_mistakes("tinykv");
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn the_correct_rafts_reach_and_survive_each_scenario() {
        for lab in LABS {
            let program = build(lab, None);
            let first = Run::new(&program, &Plan::random(0)).unwrap();
            let can_run = |it: &Directed| it.needs().iter().all(|it| first.features().contains(it));
            for Directed { name, .. } in Directed::TABLE.iter().copied().filter(can_run) {
                let is_reached = (0..3).any(|seed| {
                    let run = Run::new(&program, &Plan::directed(name, seed)).unwrap();
                    assert_eq!(run.defect, None, "{lab}, {name}, seed {seed}");
                    run.is_complete
                });
                assert!(is_reached, "{lab}, {name}");
            }
        }
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn placeholders_in_heartbeats_do_not_hide_a_truncation() {
        for (style, program) in with_placeholders(Some("stale-truncate")) {
            assert!(is_found(&program, "late-append", Symptom::CommittedEntryCut), "{style}");
        }
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn the_command_needs_only_the_folder() {
        let folder = Folder::new();
        copy_lab("mit", Some("vote-twice"), folder.0.path());
        let text = folder.text(&["./src/raft"], 1);
        crate::peers::assert_has(
            &text,
            &["one vote a term", "raft-sim peers ./src/raft --repeat "],
        );
    }
}

mod with_go_long {
    use super::*;

    #[test]
    #[ignore = "needs Go: cargo xtask test long-labs"]
    fn check_quotes_each_line_of_a_mistake_that_play_quotes() {
        for lab in LABS {
            for (mistake, scenario, _) in mistakes(lab) {
                let folder = Folder::new();
                let raft = copy_lab(lab, Some(mistake), folder.0.path());
                assert_check_quotes_as_play_does(&raft, ".", scenario);
            }
        }
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test long-labs"]
    fn placeholders_in_heartbeats_hide_no_mistake() {
        let mut missed = Vec::new();
        for (mistake, scenario, symptom) in mistakes("mit") {
            for (style, program) in with_placeholders(Some(mistake)) {
                missed.extend((!is_found(&program, scenario, symptom)).then_some((mistake, style)));
            }
        }
        assert_eq!(missed, []);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test long-labs"]
    fn placeholders_in_heartbeats_are_no_mistake() {
        for (style, program) in with_placeholders(None) {
            let directed = program.scenarios().into_iter().map(|it| Plan::directed(it.name, 0));
            let random = (0..4).map(|seed| Plan { snapshots: true, ..Plan::random(seed) });
            for plan in directed.chain(random) {
                let verdict = Verdict::of(&Run::new(&program, &plan).unwrap().recording);
                assert_eq!(verdict.exit_code(), 0, "{style}, {plan}");
            }
        }
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test long-labs"]
    fn random_runs_alone_find_seven_of_ten_mistakes() {
        for lab in LABS {
            let found = mistakes(lab).into_iter().filter(|(mistake, ..)| {
                let program = build(lab, Some(mistake));
                let first = (0..60).find_map(|seed| {
                    match Run::new(&program, &Plan::random(seed)).unwrap().defect? {
                        Defect::Rule(symptom) => Some((seed, symptom)),
                        Defect::Child(_) => None,
                    }
                });
                println!("{lab} {mistake}: {first:?}");
                first.is_some()
            });
            assert!(found.count() >= 7, "{lab}");
        }
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test long-labs"]
    fn random_runs_do_not_accuse_the_correct_rafts() {
        for lab in LABS {
            let program = build(lab, None);
            for seed in 0..50 {
                let plan = Plan { snapshots: seed % 3 == 0, ..Plan::random(seed) };
                assert_eq!(Run::new(&program, &plan).unwrap().defect, None, "{lab}, seed {seed}");
            }
        }
    }
}
