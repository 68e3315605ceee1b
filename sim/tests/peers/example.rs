//! The search, replays and the protocol checker, with the Python example.

use std::fs;

use raft_recording::{Recording, Symptom};
use serde_json::json;

use crate::peers::{Folder, PYTHON, assert_has};

const LOSES_VOTE: (&str, &str) = ("dumps([self.term, self.vote,", "dumps([self.term, -1,");
const ANSWERS_DIFFER: (&str, &str) = ("count(1)", "count(__import__('os').getpid())");
const RESTART: [&str; 4] = ["--exec", PYTHON, "--scenario", "voter-restarts"];
const ANSWERS: &str = "recordings/voter-restarts-0.answers";

#[test]
#[ignore = "needs Python: cargo xtask test slow"]
fn the_example_speaks_the_protocol_and_survives_random_faults() {
    let folder = Folder::with_example(&[]);
    folder.text(&["--exec", PYTHON, "--check"], 0);
    assert_eq!(folder.json(&["--exec", PYTHON, "--seeds", "0..8"], 0)["runs"], 8);
}

#[test]
#[ignore = "needs Python: cargo xtask test slow"]
fn a_mistake_is_found_repeated_and_mended() {
    let folder = Folder::with_example(&[LOSES_VOTE]);
    let line = format!("raft-sim peers --exec '{PYTHON}' --repeat {ANSWERS}");
    let text = folder.text(&["--exec", PYTHON], 1);
    assert_has(&text, &["one vote a term", "recordings/voter-restarts-0.jsonl", &line]);
    let repeat = ["--exec", PYTHON, "--repeat", ANSWERS];
    assert_eq!(folder.json(&repeat, 1)["repeats"], true);
    crate::copy::replace_once(&folder.file("raft.py"), LOSES_VOTE.1, LOSES_VOTE.0);
    assert_eq!(folder.json(&repeat, 0)["repeats"], false);
}

#[test]
#[ignore = "needs Python: cargo xtask test slow"]
fn a_random_run_gets_smaller_and_ends_soon_after_the_broken_rule() {
    let folder = Folder::with_example(&[LOSES_VOTE]);
    let [large, small] = ["0", "20"].map(|tries| {
        let found = folder.json(&["--exec", PYTHON, "--seeds", "0..20", "--tries", tries], 1);
        let failure = &found["failures"][0];
        let replayed = folder.json(&["--replay", failure["answers"].as_str().unwrap()], 1);
        assert_eq!(replayed["digest"], failure["digest"]);
        let file = folder.file(failure["recording"].as_str().unwrap());
        Recording::read(&fs::read_to_string(file).unwrap()).unwrap()
    });
    assert!(small.events().len() < large.events().len());
    assert_eq!((small.findings()[0].symptom, small.problems()), (Symptom::VoteLost, &[][..]));
    assert!(large.end_us() <= large.violations()[0].at_us + 100_000);
}

#[test]
#[ignore = "needs Python: cargo xtask test slow"]
fn a_child_that_answers_differently_is_reported_and_its_run_replays_without_it() {
    let folder = Folder::with_example(&[LOSES_VOTE, ANSWERS_DIFFER]);
    assert_has(&folder.text(&RESTART, 1), &["not deterministic"]);
    fs::remove_file(folder.file("raft.py")).unwrap();
    let replay = folder.json(&["--replay", ANSWERS], 1);
    assert_eq!(json!([replay["same"], replay["violations"][0]["invariant"]]), json!([true, "I2"]));
    let [found, replayed] = [".jsonl", "-replayed.jsonl"].map(|end| {
        fs::read_to_string(folder.file(&format!("recordings/voter-restarts-0{end}"))).unwrap()
    });
    // Only a search saves a run for one cause, which the second line names.
    let mut found = Vec::from_iter(found.lines());
    assert_has(found.remove(1), &["\"cause\":"]);
    assert_eq!(found, Vec::from_iter(replayed.lines()));
}

#[test]
#[ignore = "needs Python: cargo xtask test slow"]
fn stored_answers_survive_an_editor_but_no_change() {
    let folder = Folder::with_example(&[LOSES_VOTE]);
    folder.text(&RESTART, 1);
    let good = fs::read_to_string(folder.file(ANSWERS)).unwrap();
    for (text, code, part) in [
        (format!("\u{feff}{}", good.replace('\n', "\r\n\r\n")), 1, "digest matches"),
        (good[..good.len() / 2].into(), 2, "replies, found"),
        (good.replacen("\"log_term\": 0", "\"log_term\": 7", 1), 2, "expected digest"),
        (good.replacen("\"seed\":0", "\"seed\":1", 1), 2, "request 1\n"),
        (good.replacen("voter-restarts", "other", 1), 2, "scenario \"other\""),
        (String::new(), 2, "empty"),
    ] {
        fs::write(folder.file("edited"), text).unwrap();
        assert_has(&folder.text(&["--replay", "edited"], code), &[part]);
    }
}

#[test]
#[ignore = "needs Python: cargo xtask test slow"]
fn a_raft_that_needs_all_votes_fails_when_a_minority_stays_down() {
    let folder = Folder::with_example(&[("> self.size // 2", "== self.size")]);
    let found = folder.json(&["--exec", PYTHON, "--scenario", "all-restart", "--keep-going"], 1);
    let rule = &found["failures"][0]["violations"][0]["invariant"];
    assert_eq!(json!([found["runs"], found["failed"], rule]), json!([3, 1, "L2"]));
}

#[test]
#[ignore = "needs Python: cargo xtask test slow"]
fn the_checker_names_each_gap_in_the_answers() {
    let folder = Folder::with_example(&[
        ANSWERS_DIFFER,
        ("vote=self.vote, ", ""),
        (", command=self.log[self.commit][1]", ""),
        ("\"send\", **fields", "\"send\", **{**fields, \"reject\": None}"),
    ]);
    let text = folder.text(&["--exec", PYTHON, "--check"], 1);
    let gaps = ["`start` for peer 0", "`reject` is missing", "no `apply`", "from `seed`"];
    assert_has(&text, &gaps);
}
