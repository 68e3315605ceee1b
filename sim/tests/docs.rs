//! Checks the manual against the program: its examples are accepted, and its tables of fields are
//! complete.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::process::Command;

use raft_model::linearizability::{Verdict, check, read_history};
use raft_model::scenario::nemesis::FaultClass;
use raft_model::scenario::{Scenario, Settings};
use raft_world::sharing::SharedRun;
use raft_world::sharing::lesson::{Check, Lesson, Question, Step};
use serde::de::DeserializeOwned;
use serde_json::Value;

fn page(name: &str) -> String {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    fs::read_to_string(root.join(name)).unwrap()
}

/// The code blocks of a page in this language.
fn blocks(page: &str, language: &str) -> Vec<String> {
    let blocks = page.split("```").skip(1).step_by(2);
    let own = blocks.filter_map(|block| block.strip_prefix(language)?.strip_prefix('\n'));
    own.map(str::to_owned).collect()
}

/// The arguments of every call of `raft-sim` in a shell script, without pipes, redirections and
/// comments.
fn calls(script: &str) -> Vec<Vec<String>> {
    let script = script.replace("\\\n", " ");
    let calls = script.split(['\n', '|']).filter_map(|line| {
        let line = line.split(" #").next()?.split(" > ").next()?.trim();
        let programs =
            ["raft-sim", "cargo run -p raft-sim --", "cargo run --release -p raft-sim --"];
        let call = programs.iter().find_map(|program| line.strip_prefix(program))?;
        // Replace the shell variables of a cluster job by numbers.
        let words = call.replace("$SLURM_ARRAY_TASK_ID", "3").replace("$SLURM_CPUS_PER_TASK", "8");
        // Bug 91 is the one that the reader of `extending.md` has just added.
        Some(shlex::split(&words.replace("--id 91", "--id 1")).unwrap())
    });
    calls.collect()
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn every_call_of_the_simulator_in_the_docs_is_understood() {
    let pages = ["README", "CONTRIBUTING", "labs/README"].map(|name| format!("{name}.md"));
    let docs = fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../docs")).unwrap();
    let docs = docs.map(|file| format!("docs/{}", file.unwrap().file_name().display()));
    let pages = pages.into_iter().chain(docs.filter(|name| name.ends_with(".md")));
    let mut count = 0;
    for name in pages {
        for call in blocks(&page(&name), "sh").iter().flat_map(|script| calls(script)) {
            // With `--help` the program checks its arguments but runs nothing.
            let args = call.iter().map(String::as_str).chain(["--help"]);
            let output = Command::new(env!("CARGO_BIN_EXE_raft-sim")).args(args).output().unwrap();
            let error = String::from_utf8_lossy(&output.stderr);
            assert!(output.status.success(), "{name}: raft-sim {}\n{error}", call.join(" "));
            count += 1;
        }
    }
    assert!(count > 20, "{count}");
}

#[test]
fn every_history_in_the_docs_is_linearizable() {
    let page = page("docs/histories.md");
    let histories = ["json", "clojure", "log"].map(|language| blocks(&page, language)).concat();
    assert_eq!(histories.len(), 4);
    for text in histories {
        let history = read_history(text.lines()).unwrap_or_else(|error| panic!("{error}: {text}"));
        assert!(matches!(check(&history), Verdict::Linearizable { .. }), "{text}");
        assert!(history.operations().len() >= 2);
    }
}

/// The cells of the table rows that begin with a name in backticks, from `heading` to the next
/// heading.
fn rows(file: &str, heading: &str) -> Vec<Vec<String>> {
    let page = page(file);
    let section = page.lines().skip_while(|line| *line != heading).skip(1);
    let section = section.take_while(|line| !line.starts_with('#'));
    let rows = section.filter(|line| line.starts_with("| `"));
    rows.map(|row| row[2..].split(" | ").map(str::to_owned).collect()).collect()
}

/// The parts of a text that stand in backticks.
fn quoted(text: &str) -> Vec<String> {
    text.split('`').skip(1).step_by(2).map(str::to_owned).collect()
}

/// The names in the first column of a section's tables.
fn listed(file: &str, heading: &str) -> BTreeSet<String> {
    rows(file, heading).iter().flat_map(|row| quoted(&row[0])).collect()
}

/// The fields or variants of a type in JSON. serde lists them when it refuses an unknown name.
fn accepted<T: DeserializeOwned>() -> BTreeSet<String> {
    let error = serde_json::from_str::<T>(r#"{"?": 0}"#).err().unwrap().to_string();
    let (_, names) = error.split_once("`?`, expected").unwrap_or_else(|| panic!("{error}"));
    quoted(names).into_iter().collect()
}

fn keys(object: &Value) -> BTreeSet<String> {
    object.as_object().unwrap().keys().cloned().collect()
}

#[test]
fn the_docs_list_every_field_of_scenarios_links_and_lessons() {
    assert_eq!(listed("docs/scenario.md", "## Fields"), accepted::<Scenario>());
    assert_eq!(listed("docs/scenario.md", "## Settings"), accepted::<Settings>());
    assert_eq!(listed("docs/scenario.md", "### What a link contains"), accepted::<SharedRun>());
    assert_eq!(listed("docs/lessons.md", "## The lesson"), accepted::<Lesson>());
    assert_eq!(listed("docs/lessons.md", "## A step"), accepted::<Step>());
    assert_eq!(listed("docs/lessons.md", "## A question"), accepted::<Question>());
}

#[test]
fn the_docs_give_the_default_of_every_setting() {
    let rows = rows("docs/scenario.md", "## Settings");
    assert_eq!(rows.len(), accepted::<Settings>().len());
    for row in rows {
        let json = format!(r#"{{"{}": {}}}"#, quoted(&row[0])[0], quoted(&row[1])[0]);
        assert_eq!(serde_json::from_str::<Settings>(&json).unwrap(), Settings::default(), "{json}");
    }
}

#[test]
fn the_docs_show_every_condition_of_a_lesson() {
    assert_eq!(listed("docs/lessons.md", "## Conditions"), accepted::<Check>());
    for row in rows("docs/lessons.md", "## Conditions") {
        let (name, example) = (quoted(&row[0]).remove(0), quoted(&row[1]).remove(0));
        assert_eq!(example.split('"').nth(1), Some(name.as_str()));
        let condition = serde_json::from_str::<Check>(&example);
        assert!(condition.is_ok(), "{example}: {condition:?}");
    }
}

#[test]
fn the_example_scenario_link_and_lesson_in_the_docs_open() {
    for (file, heading) in [
        ("docs/scenario.md", "# Scenarios"),
        ("docs/scenario.md", "### What a link contains"),
        ("docs/lessons.md", "# Lessons"),
    ] {
        let page = page(file);
        let (_, section) = page.split_once(heading).unwrap();
        let run = SharedRun::from_json(&blocks(section, "json")[0]);
        assert!(run.is_ok(), "{file}, {heading}: {run:?}");
    }
}

#[test]
fn the_docs_list_every_class_of_faults_and_every_field_of_a_sweep() {
    let listed = |heading: &str| listed("docs/sweeping.md", heading);
    assert_eq!(listed("## Classes of faults"), accepted::<FaultClass>());

    let args = "sweep --seeds 0..100 --bug 4 --stop-after 1 --shrink-tries 0 --json".split(' ');
    let output = Command::new(env!("CARGO_BIN_EXE_raft-sim")).args(args).output().unwrap();
    let sweep: Value = serde_json::from_slice(&output.stdout).unwrap();
    assert_eq!(listed("## The result as JSON"), keys(&sweep));
    assert_eq!(listed("### A failure"), keys(&sweep["failures"][0]));
    assert_eq!(listed("### A violation"), keys(&sweep["failures"][0]["violation"]));
}
