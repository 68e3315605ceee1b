//! All commands give the same runs the same verdict, and `check` joins two of them.

#[path = "../../../tests/labs/verdicts.rs"]
mod table;

use std::fs;
use std::process::Command;

use serde_json::Value;

use crate::copy::{copy_lab, replace_once};
use crate::peers::{Folder, PYTHON, assert_has};

impl Folder {
    /// Runs any command, checks its exit code, and returns its standard output.
    #[track_caller]
    pub(super) fn run(&self, line: &str, code: u8) -> String {
        let mut command = Command::new(env!("CARGO_BIN_EXE_raft-sim"));
        let output = command.current_dir(&self.0).args(line.split(' ')).output().unwrap();
        let [text, errors] =
            [output.stdout, output.stderr].map(|it| String::from_utf8(it).unwrap());
        assert_eq!(output.status.code(), Some(code.into()), "{line}\n{text}{errors}");
        text
    }

    #[track_caller]
    pub(super) fn result(&self, line: &str, code: u8) -> Value {
        serde_json::from_str(self.run(&format!("{line} --json"), code).lines().last().unwrap())
            .unwrap()
    }
}

#[test]
fn each_recording_gets_its_word_colour_json_and_exit_code() {
    let folder = Folder::new();
    for (name, text, word, code) in table::runs() {
        println!("{name}");
        fs::write(folder.file("run.jsonl"), text).unwrap();
        assert_eq!(folder.result("play run.jsonl", code)["verdict"], word);
        let line = match word {
            "clean" => "\x1b[32mno violation found",
            "none" => "\x1b[33mno verdict: ",
            "broken" => "\x1b[31mviolation found",
            other => &format!("\x1b[31m{other}"),
        };
        assert_has(&folder.run("play run.jsonl --color always", code), &[line]);
    }
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_search_that_only_stalls_says_so() {
    let folder = Folder::new();
    fs::write(folder.file("peer.js"), "class Peer extends Raft { onTick() {} }").unwrap();
    for line in ["peers peer.js --stage 1", "peers peer.js --stage 1 --seeds 0..1 --tries 0"] {
        let result = folder.result(line, 1);
        assert_eq!([&result["verdict"], &result["failures"][0]["verdict"]], ["stalled"; 2]);
    }
}

#[test]
fn a_wiped_disk_ends_the_checks_and_leaves_no_verdict() {
    let folder = Folder::new();
    let wipe = r#"{"at_us":900000,"command":{"disk":{"peer":1,"fault":"wipe"}}}"#;
    fs::write(
        folder.file("wipe.json"),
        format!(r#"{{"version":1,"seed":1,"peers":3,"commands":[{wipe}]}}"#),
    )
    .unwrap();
    for line in ["run wipe.json", "replay wipe.json", "trace wipe.json --out trace"] {
        assert_has(&folder.run(line, 3), &["no verdict: ", "disk was wiped"]);
    }
    assert_eq!(folder.result("run wipe.json", 3)["verdict"], "none");
}

#[test]
#[ignore = "needs Python: cargo xtask test slow"]
fn a_finding_is_shown_if_it_cannot_be_saved_and_an_early_end_is_said() {
    let folder = Folder::with_example(&[("dumps([self.term, self.vote,", "dumps([self.term, -1,")]);
    fs::write(folder.file("recordings"), "not a folder").unwrap();
    let text = folder.text(&["--exec", PYTHON, "--seeds", "0..99", "--tries", "0"], 1);
    assert_has(&text, &["forgets its vote", "--out", "more causes", "--keep-going"]);
    assert!(!text.contains("see it"), "{text}");
}

#[test]
#[ignore = "needs Python: cargo xtask test slow"]
fn seeds_that_the_time_has_cut_off_leave_no_verdict() {
    let args = ["--exec", PYTHON, "--seeds", "0..99999", "--time", "1ms"];
    assert_has(&Folder::with_example(&[]).text(&args, 3), &["of 99999 seeds"]);
}

/// A file of the Raft, a text in it, and the text that replaces it.
pub(super) type Edit = (&'static str, &'static str, &'static str);

const PANICS: Edit = ("election.go", "rf.currentTerm++", "rf.log[7].Term++");
const NEVER_WINS: Edit = ("raft.go", "count > len(rf.peers)/2", "count > len(rf.peers)");
const TERM_FALLS: Edit = (
    "election.go",
    "rf.currentTerm++",
    "rf.currentTerm += 2; rf.mu.Unlock(); time.Sleep(2e7); rf.mu.Lock(); rf.currentTerm--",
);

pub(super) fn lab(edits: &[Edit]) -> Folder {
    let folder = Folder::new();
    let raft = copy_lab("mit", None, folder.0.path());
    edits.iter().for_each(|(file, old, new)| replace_once(&raft.join(file), old, new));
    folder
}

/// Gives a lab to each command, and each recording that it saves to `play`.
fn assert_all_say(edits: &[Edit], options: &str, word: &str, code: u8) {
    let folder = lab(edits);
    for (command, flags) in [
        ("record", "-run Initial"),
        ("stress", "-run Initial --seed 0"),
        ("peers", "--scenario quiet"),
        ("check", "--time 1ms"),
    ] {
        let line = format!("{command} src/raft --part A --out {command} {flags}{options}");
        let result = folder.result(&line, code);
        assert_eq!(result["verdict"], word, "{line}");
        if (command, word) == ("check", "failed") {
            assert_eq!(
                result["causes"].as_array().unwrap().len(),
                1,
                "both searches see one panic"
            );
        }
        for file in fs::read_dir(folder.file(command)).into_iter().flatten() {
            let line = format!("play {command}/{}", file.unwrap().file_name().display());
            if line.ends_with(".jsonl") {
                assert_eq!(folder.result(&line, code)["verdict"], word, "{line}");
            }
        }
    }
}

mod with_go {
    use super::*;

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn all_commands_agree_on_a_panic() {
        assert_all_say(&[PANICS], "", "failed", 1);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test lab-variants"]
    fn check_runs_each_scenario_and_test_of_the_parts_that_are_written() {
        let folder = lab(&[("raft.go", "rf.persister.Save(buffer.Bytes(), rf.snapshot)", "")]);
        let result = folder.result("check src/raft --time 1ms", 0);
        let [peers, stress] = &result["searches"].as_array().unwrap()[..] else {
            panic!("{result}")
        };
        assert_eq!(result["part"], "3B");
        assert_eq!(peers["not_run"], serde_json::json!([]));
        assert_eq!(stress["tests"].as_array().unwrap().len(), 4);
        assert_has(&folder.run("peers --part 3C --scenario voter-restarts", 1), &["forgets its"]);
    }
}

mod with_go_long {
    use super::*;

    #[test]
    #[ignore = "needs Go: cargo xtask test long-labs"]
    fn all_commands_agree_on_the_other_verdicts() {
        let rows: [(&[Edit], _, _, _); 4] = [
            (&[], "", "clean", 0),
            (&[], " --field term=missing", "none", 3),
            (&[TERM_FALLS], "", "broken", 1),
            (&[NEVER_WINS], "", "stalled", 1),
        ];
        for (edits, options, word, code) in rows {
            assert_all_say(edits, options, word, code);
        }
    }
}
