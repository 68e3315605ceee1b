//! `raft-sim peers peer.js`, from outside.

#[path = "../checker/tests/stages/harness.rs"]
mod harness;

use std::fs;
use std::process::Command;

use raft_checker::driver::stages::Outcome;
use raft_recording::Recording;
use serde_json::{Value, json};
use tempfile::TempDir;

use self::harness::*;

/// A folder with the file `peer.js`.
struct Folder(TempDir);

impl Folder {
    fn with(code: impl AsRef<[u8]>) -> Self {
        let folder = TempDir::new().unwrap();
        fs::write(folder.path().join("peer.js"), code).unwrap();
        Self(folder)
    }

    /// Runs `raft-sim peers`, checks its exit code, and returns all its output.
    #[track_caller]
    fn text(&self, args: &str, code: i32) -> String {
        let mut command = Command::new(env!("CARGO_BIN_EXE_raft-sim"));
        // No other program is needed.
        command.current_dir(&self.0).env("PATH", "").arg("peers").args(args.split(' '));
        let output = command.output().unwrap();
        let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        assert_eq!(output.status.code(), Some(code), "{text}");
        text
    }

    #[track_caller]
    fn json(&self, args: &str, code: i32) -> Value {
        serde_json::from_str(&self.text(&format!("{args} --json"), code)).unwrap()
    }
}

#[track_caller]
fn assert_has(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "{part:?} is missing in:\n{text}");
    }
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_short_solution_passes_and_speaks_the_protocol() {
    let folder = Folder::with(SHORT);
    let stage = if more_seeds().is_some() { 8 } else { 5 };
    assert_has(
        &folder.text(&format!("peer.js --stage {stage}"), 0),
        &["stage 5  passed       stale-tail, 3 runs"],
    );
    folder.text("peer.js --check", 0);
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn the_solutions_survive_further_seeds() {
    let seeds = 200..200 + more_seeds().unwrap_or(4);
    for code in [REFERENCE, OTHER_STYLE, SHORT] {
        let result = Folder::with(code).json(&format!("peer.js --seeds {seeds:?}"), 0);
        assert_eq!(result["runs"], seeds.end - seeds.start);
    }
}

#[test]
fn the_short_solution_survives_one_seed() {
    assert_eq!(Folder::with(SHORT).json("peer.js --seeds 200..201", 0)["runs"], 1);
}

#[test]
fn a_failure_of_the_search_has_its_lines() {
    let code = replaced(SHORT, "(this.votedFor === null || this.votedFor === m.from)", "true");
    assert_has(
        &Folder::with(code).text("peer.js --scenario two-candidates", 1),
        &["in onRequestVote", "from onMessage", "| this.tell(m.from"],
    );
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_failure_is_the_same_as_in_the_page_and_can_be_repeated() {
    let folder = Folder::with(solution_of(2));
    let result = folder.json("peer.js --stage 3 --keep-going", 1);
    let rows = result["checks"].as_array().unwrap();
    let in_page = check_stages(&solution_of(2), 3..=3);
    for Checked { name, outcome, .. } in &in_page {
        let row = rows.iter().find(|row| row["check"] == **name).unwrap();
        assert_eq!(row["outcome"], json!(outcome), "{name}");
    }
    let failure = &result["failures"][0];
    let file = folder.0.path().join(failure["recording"].as_str().unwrap());
    let first = in_page.into_iter().find(|it| it.outcome == Outcome::Failed).unwrap();
    assert_eq!(Some(Recording::read(&fs::read_to_string(file).unwrap()).unwrap()), first.recording);

    let repeat = failure["repeat"].as_str().unwrap().strip_prefix("raft-sim peers ").unwrap();
    assert_has(
        &folder.text(repeat, 1),
        &["Raft reproduced", "peer.js:", "| this.role = \"leader\";"],
    );
    folder.text(&format!("--replay {}", failure["answers"].as_str().unwrap()), 1);
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_check_that_is_not_reached_gives_no_verdict() {
    let code = replaced(REFERENCE, "--this.timer > 0", "Date.now() < 13000 || --this.timer > 0");
    assert_has(
        &Folder::with(code).text("peer.js --stage 1", 3),
        &["not reached  two-candidates", "majority failed", "12 s"],
    );
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_pass_names_the_situations_that_were_ruled_out() {
    let code = include_str!("../../tests/labs/javascript/styles/pre-vote-flag.js");
    assert_has(
        &Folder::with(code).text("peer.js --stage 3", 0),
        &["never reached", "by late-vote"],
    );
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_stall_is_explained_before_the_flood_that_it_causes() {
    let code = replaced(REFERENCE, "this.nextIndex[m.from] - 1);", "this.nextIndex[m.from]);");
    let text = Folder::with(code).text("peer.js --stage 5", 1);
    let before_flood = text.split("far more").next().unwrap();
    assert_has(before_flood, &["same AppendEntries", "was rejected"]);
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_program_gets_the_checks_of_a_stage() {
    let folder = Folder::with(solution_of(1));
    let child = format!("'{}' peers --as-child --stage=2 peer.js", env!("CARGO_BIN_EXE_raft-sim"));
    let mut command = Command::new(env!("CARGO_BIN_EXE_raft-sim"));
    let output = command.current_dir(&folder.0).args(["peers", "--stage=2", "--exec", &child]);
    assert_has(
        &String::from_utf8(output.output().unwrap().stdout).unwrap(),
        &["stage 1  passed       changing-voters", "stage 2  failed       quiet"],
    );
}

#[test]
fn a_mistake_is_shown_with_its_line() {
    let folder = Folder::with(
        "\u{feff}class Peer extends Raft {\r\n  onTick() { this.log.pop(); }\r\n}\r\n",
    );
    assert_has(
        &folder.text("peer.js", 1),
        &["peer.js:2:", "peer 1 at 50 ms", "`this.log`", "array", "| onTick() {"],
    );
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn code_that_is_stuck_inside_the_engine_is_ended() {
    let code = "class Peer extends Raft { onTick() { const all = new Uint8Array(3e7); for (;;) all.reverse(); } }";
    let result = Folder::with(code).json("peer.js --timeout 1s --jobs 1", 1);
    assert_eq!(result["failures"][0]["mistake"]["kind"], "stuck");
}

#[test]
fn files_and_options_that_cannot_be_used_are_named() {
    assert_has(
        &Folder::with("let a = ;").text("peer.js", 2),
        &["peer.js:1:9: Syntax error", "| let a = ;"],
    );
    assert_has(&Folder::with(vec![b' '; 5 << 20]).text("peer.js", 2), &["200 KB"]);
    let folder = Folder::with(REFERENCE);
    assert_has(&folder.text("other.js", 2), &["other.js: "]);
    assert_has(&folder.text("peer.js --stage 12", 2), &["--stage"]);
    assert_has(&folder.text(". --stage 1", 2), &["--stage", "JavaScript"]);
    assert_has(&folder.text("--exec raft --stage 9", 2), &["--stage", "at most 8"]);
    fs::write(folder.0.path().join("raft.py"), "").unwrap();
    assert_has(&folder.text("raft.py", 2), &["--exec"]);
}

#[test]
fn a_script_may_have_its_extension_in_capitals() {
    let folder = Folder::with("let a = ;");
    fs::rename(folder.0.path().join("peer.js"), folder.0.path().join("peer.JS")).unwrap();
    assert_has(&folder.text("peer.JS", 2), &["peer.JS:1"]);
}
