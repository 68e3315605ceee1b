//! Exports of a run: a report, and a test that is compiled and run here like a user's own.

use raft_model::scenario::{Command, Op, Scenario, TimedCommand, sentence};
use raft_world::bugs::{Bug, MinimalScenario};
use raft_world::judge;
use raft_world::sharing::{SharedRun, report};

use crate::support::assert_mentions;

/// The output of `report::rust_test` for the scenario of bug 4.
mod exported {
    include!("exported/votes_twice.rs");
}

/// The output of `report::rust_test_of_verdict` for bug 26, which only the judge notices.
mod judged {
    include!("exported/keeps_its_vote.rs");
}

/// Compares a text with the saved file. `UPDATE_EXPORTED=1` writes the file instead.
fn is_kept(name: &str, text: &str) {
    let path = format!("{}/tests/exported/{name}.rs", env!("CARGO_MANIFEST_DIR"));
    if std::env::var_os("UPDATE_EXPORTED").is_some() {
        std::fs::write(&path, text).unwrap();
    }
    assert_eq!(std::fs::read_to_string(&path).unwrap(), text);
}

#[test]
fn the_tests_that_are_kept_here_are_those_that_are_exported() {
    let shared = SharedRun::from(MinimalScenario::of(4).unwrap().scenario());
    is_kept("votes_twice", &report::rust_test(&shared, &shared.play().unwrap()));
    let verdict =
        judge::judge_with_named_bug(&MinimalScenario::of(26).unwrap().scenario()).unwrap();
    assert!(verdict.violation.as_ref().unwrap().invariant.is_liveness());
    is_kept("keeps_its_vote", &report::rust_test_of_verdict(&verdict));
}

#[test]
fn a_report_has_the_commands_the_violation_and_a_link() {
    let mut shared = SharedRun::from(MinimalScenario::of(4).unwrap().scenario());
    shared.scenario.settings.loss_permille = 7;
    let world = shared.play().unwrap();
    let report = report::markdown(&shared, &world, world.violation(), "https://example.org/");
    let violation = world.violation().unwrap();
    assert_mentions(&report, &["bug 4 ", Bug::by_id(4).unwrap().name]);
    assert!(report.contains("| `loss_permille` | `7` | `0` |"));
    assert!(!report.contains("| `fifo` |"), "what is as usual is left out");
    let verdict = report.lines().find(|line| line.starts_with("**I2 ")).unwrap();
    assert_mentions(
        verdict,
        &[&violation.invariant.to_string(), &format!(" n{} ", violation.peer)],
    );
    assert_eq!(report.matches("\n- before: ").count() + report.matches("\n- now: ").count(), 2);
    assert!(report.contains(&sentence(&Command::Campaign { peer: 1 })), "{report}");
    let link = report.split("https://example.org/#").nth(1).unwrap().split(')').next().unwrap();
    let opened = SharedRun::from_link(link).unwrap().play().unwrap();
    assert_eq!(opened.violation(), Some(violation));
    assert!(report.contains(&format!("digest `{:016x}`", opened.digest())));
}

#[test]
fn a_report_of_nothing_is_short_and_a_long_one_needs_a_file() {
    let calm = SharedRun::from(Scenario::new(1));
    let report = report::markdown(&calm, &calm.play().unwrap(), None, "");
    assert_mentions(&report, &["defaults", "No commands"]);
    let verdict = report.lines().find(|line| line.starts_with("No invariant")).unwrap();
    assert_mentions(verdict, &[" 5 s"]);
}

#[test]
fn texts_of_strangers_stay_texts() {
    let mut shared = SharedRun::from(Scenario::new(1));
    let value = "\"##<script>`|[x](javascript:1)\n# big".to_owned();
    let command = Command::request(Op::Put { key: "k".into(), value });
    shared.scenario.commands = vec![TimedCommand { at_us: 2_000_000, command }];
    let world = shared.play().unwrap();
    let report = report::markdown(&shared, &world, None, "");
    assert!(report.contains(r"\<script\>\`\|\[x\](javascript:1) \# big"), "{report}");
    assert!(!report.contains("<script>") && !report.contains("\n# big"));
    let test = report::rust_test(&shared, &world);
    let literal = test.split("r###\"").nth(1).unwrap().split("\"###").next().unwrap();
    let again = SharedRun::from_json(literal).unwrap().play().unwrap();
    assert_eq!(again.digest(), world.digest());
    assert!(test.contains(&format!("\"{:016x}\"", world.digest())));
}
