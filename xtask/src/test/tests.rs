//! Tests of the choice of steps, and that no step or test is left out of all of them.

use std::fs;

use super::*;
use crate::args::{Command, parse};
use crate::optimised::RUN_BY;

fn options(words: &str) -> TestOptions {
    match parse(["test"].into_iter().chain(words.split_whitespace()).map(Into::into)).unwrap() {
        Command::Test(options) => options,
        other => panic!("{other:?}"),
    }
}

fn names(words: &str) -> Vec<&'static str> {
    selected(&options(words)).unwrap().iter().map(|step| step.name).collect()
}

#[test]
fn without_names_the_steps_of_ci_run_and_names_keep_the_order() {
    assert_eq!(names("--all").len(), STEPS.len());
    let ordinary = selected(&options("")).unwrap();
    assert!(ordinary.len() < STEPS.len() && ordinary.iter().all(|step| !step.on_request));
    assert_eq!(names("clippy fmt"), ["fmt", "clippy"]);
    assert_eq!(names("--skip fmt --skip imports --skip native"), names("")[3..]);
    assert_eq!(names("--part flows"), ["page", "long-flows"]);
}

#[test]
fn an_unknown_step_or_part_is_an_error() {
    for words in ["fmt formt", "--skip formt", "--part fmt"] {
        assert!(selected(&options(words)).is_err(), "{words}");
    }
}

#[test]
fn each_step_is_in_one_part_and_a_part_builds_the_page_that_it_tests() {
    for step in STEPS.iter().filter(|step| step.name != PAGE) {
        let parts: Vec<_> = PARTS.iter().filter(|(_, steps)| steps.contains(&step.name)).collect();
        assert_eq!(parts.len(), 1, "{}", step.name);
        assert!(!step.needs_page || parts[0].1.contains(&PAGE), "{}", step.name);
    }
    for (part, steps) in PARTS {
        assert_eq!(names(&format!("--part {part}")).len(), steps.len(), "{part}");
    }
}

#[test]
fn the_nightly_workflow_runs_each_part() {
    let parts: Vec<_> = PARTS.iter().map(|(name, _)| *name).collect();
    let workflow = include_str!("../../../.github/workflows/nightly.yml");
    assert!(workflow.contains(&format!("part: [{}]", parts.join(", "))), "{parts:?}");
}

#[test]
fn each_nightly_job_runs_only_when_it_is_due() {
    let workflow = include_str!("../../../.github/workflows/nightly.yml");
    let waiting = workflow.matches("needs: due\n    if: needs.due.outputs.earlier-runs == '0'");
    assert_eq!(waiting.count(), workflow.matches("runs-on:").count() - 1);
}

#[test]
fn a_run_needs_only_the_programs_of_its_steps() {
    let needs = |words| {
        let options = options(words);
        needed(&selected(&options).unwrap(), &options).iter().map(|it| it.name).collect::<Vec<_>>()
    };
    assert_eq!(needs("native fmt clippy"), [""; 0]);
    let mut all = needs("");
    assert_eq!(all.pop(), Some(crate::browser::BROWSER.name));
    assert_eq!(needs("--no-browser"), all);
}

#[test]
fn each_ignored_test_names_a_step_that_runs_it() {
    const NO_TESTS: [&str; 2] =
        ["a measurement", "a peer of the other tests, in a process of its own"];
    const BY_REASON: [&str; 12] = [
        "slow",
        "slow-variants",
        "scripts",
        "labs",
        "lab-variants",
        "node",
        "long-node",
        "long-stages",
        "long-labs",
        "long-blame",
        "long-mutants",
        "long-platforms",
    ];
    /// These steps choose their tests by filters, which cover these places.
    const BY_FILTER: [(&str, &str); 4] = [
        ("long-native", "sim/world/tests/blind"),
        ("long-native", "sim/world/tests/memory.rs"),
        ("long-what-if", "sim/what-if/src"),
        ("long-interop", "tests/interop/tests/checkers.rs"),
    ];
    let root = Project::find().unwrap().root;
    let mut count = 0;
    for file in crate::project::tests::sources().iter().filter(|it| it.extension().unwrap() == "rs")
    {
        let text = fs::read_to_string(file).unwrap();
        for rest in text.lines().filter_map(|line| line.trim().strip_prefix("#[ignore")) {
            let reason = rest.split('"').nth(1).unwrap_or_default();
            let step = reason.split_once(RUN_BY).map_or("", |(_, step)| step);
            let covers =
                |&(name, place): &(&str, &str)| name == step && file.starts_with(root.join(place));
            let is_run = BY_REASON.contains(&step) || BY_FILTER.iter().any(covers);
            assert!(is_run || NO_TESTS.contains(&reason), "{}: {rest}", file.display());
            count += 1;
        }
    }
    assert!(count > 300, "{count}");
}

#[test]
fn each_browser_test_with_variants_is_run_with_all_of_them() {
    let folder = Project::find().unwrap().root.join("tests/browser");
    let scripts = fs::read_to_string(folder.join("package.json")).unwrap();
    let script = scripts.lines().find(|line| line.contains("\"variants\":")).unwrap();
    for file in fs::read_dir(folder).unwrap().map(Result::unwrap) {
        let name = file.file_name().into_string().unwrap();
        let text = fs::read_to_string(file.path()).unwrap_or_default();
        assert_eq!(
            text.contains("lib/variants.mjs"),
            script.contains(&format!(" {name}")),
            "{name}"
        );
    }
}
