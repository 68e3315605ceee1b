//! Key-value services: the example in Rust, and the lab in `tests/labs` with its mistakes.

use std::path::Path;

use raft_checker::driver::process::Program;
use raft_checker::driver::{Defect, Directed, Feature, Plan, Run};
use raft_labs::{ChildProgram, Lab, Service};
use raft_model::scenario::TextStyle::English;
use raft_recording::Symptom::{self, *};
use serde_json::json;

use crate::copy::{copy_lab, replace_once, reshape_for};
use crate::peers::mistakes::{is_found, with_placeholders};
use crate::peers::{Folder, assert_has};

fn example() -> String {
    let path = Path::new(env!("CARGO_BIN_EXE_raft-sim")).with_file_name("examples/key_value");
    assert!(path.exists(), "first run: cargo build -p raft-sim --example key_value");
    shlex::try_quote(path.to_str().unwrap()).unwrap().into()
}

#[track_caller]
fn assert_reaches_and_survives_each_scenario(program: &Program) {
    let is_for_store = |it: &Directed| it.needs().contains(&Feature::Store);
    for Directed { name, .. } in Directed::TABLE.iter().copied().filter(is_for_store) {
        let is_reached = (0..3).any(|seed| {
            let run = Run::new(program, &Plan::directed(name, seed)).unwrap();
            assert_eq!(run.defect, None, "{name}, seed {seed}");
            run.is_complete
        });
        assert!(is_reached, "{name}");
    }
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn the_example_speaks_the_protocol_and_survives_all_faults() {
    let folder = Folder::new();
    folder.text(&["--exec", &example(), "--check"], 0);
    let covered = &folder.json(&["--exec", &example(), "--seeds", "0..3"], 0)["covered"];
    assert!(covered["judged"].as_array().unwrap().contains(&json!("I16")), "{covered}");
    assert!(covered["met"]["answers"].as_u64() > Some(50), "{covered}");
    assert_reaches_and_survives_each_scenario(&Program::shell(&example()));
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn local_reads_are_found_and_the_run_replays_without_the_program() {
    let folder = Folder::new();
    let found = folder.json(&["--exec", &format!("{} --local-reads", example())], 1);
    let violation = &found["failures"][0]["violations"][0];
    assert_eq!(violation["invariant"], "I15");
    let [write, read] = [0, 1].map(|at| &violation["requests"][at]);
    assert_eq!([&write["request"], &read["answer"]], [r#"Append("k", "c")"#, r#""a""#]);
    assert_ne!(write["peer"], read["peer"]);
    let text = folder.text(&["--replay", "recordings/deposed-read-0.answers"], 1);
    assert_has(&text, &["digest matches", "2 of 5", "in your service", "your Get handler"]);
}

#[test]
fn a_scenario_for_the_other_kind_of_program_gives_no_verdict() {
    let text = Folder::new().text(&["--exec", &example(), "--scenario", "old-entries"], 3);
    assert_has(&text, &["no verdict"]);
}

/// Each with the scenario that shows it, its symptom, and words of its advice.
const MISTAKES: [(&str, &str, Symptom, &str); 10] = [
    ("no-duplicate-check", "lost-answer", WriteTwice, "duplicate detection"),
    ("table-not-in-snapshot", "retry-after-snapshot", WriteTwice, "saved in the snapshot"),
    ("snapshot-not-loaded", "retry-after-snapshot", WriteMissed, "restored a snapshot"),
    ("local-read", "deposed-read", WriteMissed, "your Get handler"),
    ("one-number", "lost-answer", WriteMissed, "new number"),
    ("any-entry-counts", "other-entry", ValueNeverWritten, "different entry"),
    ("applier-waits", "late-commit", ClientWaits, "reads applyCh"),
    ("handler-waits", "snapshot-over-wait", ClientWaits, "never returns"),
    ("reply-reused", "lost-answer", ClientWaits, "reply struct"),
    ("clerk-stays", "lost-answer", ClientWaits, "picks a server"),
];

fn build(mistake: Option<&str>) -> Program {
    let folder = Folder::new();
    let lab = Lab::find(&copy_lab("mit", mistake, folder.0.path())).unwrap();
    let service = Service::find(&lab, &lab.root.join("kvraft")).unwrap();
    let built = ChildProgram::build_with_service(&lab, Some(&service)).unwrap();
    Program::new(move || built.command())
}

mod with_go {
    use super::*;

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn the_correct_service_reaches_and_survives_each_scenario() {
        assert_reaches_and_survives_each_scenario(&build(None));
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn a_scenario_shows_each_mistake_with_advice_that_leads_to_it() {
        for (mistake, scenario, symptom, advice) in MISTAKES {
            let program = build(Some(&format!("kvraft/{mistake}")));
            let run = |seed| Run::new(&program, &Plan::directed(scenario, seed)).unwrap();
            let Run { defect, recording, .. } =
                (0..3).map(run).find(|run| run.defect.is_some()).expect(mistake);
            assert_eq!(defect, Some(Defect::Rule(symptom)), "{mistake}");
            let finding = &recording.findings()[0];
            assert_has(&recording.advice_on(finding, English), &[advice]);
            assert_has(recording.blame_for(finding, English).unwrap(), &["in your service"]);
        }
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn the_report_quotes_the_server_and_says_whose_fault_it_is() {
        let folder = Folder::new();
        copy_lab("mit", Some("kvraft/local-read"), folder.0.path());
        let line = "| reply.Value = kv.state.Values[op.Key]";
        let text = folder.text(&["src/kvraft"], 1);
        assert_has(
            &text,
            &["package kvraft", "kvraft/server.go:", line, "peers src/kvraft --repeat"],
        );

        let folder = Folder::new();
        copy_lab("mit", Some("log-not-saved"), folder.0.path());
        let mut inside = folder.command(&["--scenario", "store-restart"]);
        let output = inside.current_dir(folder.file("src/kvraft")).output().unwrap();
        assert_has(&String::from_utf8(output.stdout).unwrap(), &["is in your Raft"]);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn a_service_with_versions_is_judged_and_must_say_maybe() {
        let folder = Folder::new();
        reshape_for(2025, &copy_lab("mit", None, folder.0.path()));
        let covered = &folder.json(&["src/kvraft1/rsm", "--seeds", "0..3"], 0)["covered"];
        assert_eq!(covered["package"], "kvraft1");
        assert!(covered["met"]["answers"].as_u64() > Some(50), "{covered}");

        replace_once(&folder.file("src/kvraft1/client.go"), "rpc.ErrMaybe", "reply.Err");
        let text = folder.text(&["src/kvraft1", "--scenario", "lost-answer"], 1);
        assert_has(&text, &["ErrVersion", "ErrMaybe", "in your service"]);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn a_clerk_with_a_deadline_of_its_own_is_not_accused() {
        let folder = Folder::new();
        copy_lab("mit", None, folder.0.path());
        let clerk = folder.file("src/kvraft/client.go");
        replace_once(&clerk, "\"math/rand\"", "\"math/rand\"; \"time\"");
        let deadline = "\tfor began := time.Now(); ; {\n\t\tif time.Since(began) > 5*time.Second { return \"\" }\n";
        replace_once(&clerk, "\tfor {\n", deadline);
        assert_has(&folder.text(&["src/kvraft", "--seeds", "0..8"], 0), &["clerk gave up"]);
    }
}

mod with_go_long {
    use super::*;

    #[test]
    #[ignore = "needs Go: cargo xtask test long-labs"]
    fn placeholders_in_heartbeats_hide_no_mistake_of_the_service() {
        for (mistake, scenario, symptom, _) in MISTAKES {
            for (style, program) in with_placeholders(Some(&format!("kvraft/{mistake}"))) {
                assert!(is_found(&program, scenario, symptom), "{mistake}, {style}");
            }
        }
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test long-labs"]
    fn random_runs_do_not_accuse_the_correct_services() {
        for program in [build(None), Program::shell(&example())] {
            for seed in 0..60 {
                let plan = Plan { snapshots: seed % 4 != 3, ..Plan::random(seed) };
                assert_eq!(Run::new(&program, &plan).unwrap().defect, None, "seed {seed}");
            }
        }
    }
}
