//! Code that cannot go on gets a sentence at its line.

use std::collections::BTreeSet;

use raft_checker::driver::Mistake;
use raft_checker::driver::javascript::CODE_BYTES_MAX;

use super::*;

const ERRORS: &str = include_str!("../../../../tests/labs/javascript/errors.txt");

/// The kind, the check and the code of each script in `ERRORS`.
fn scripts() -> impl Iterator<Item = (&'static str, &'static str, String)> {
    ERRORS.split("\n--- ").skip(1).map(|block| {
        let (head, body) = block.split_once('\n').unwrap();
        let (kind, check) = head.trim().split_once(' ').unwrap();
        let class =
            format!("class Peer extends Raft {{ onTick() {{}} onMessage() {{}}\n{body}\n}}");
        (kind, check, if body.contains("Peer") { body.into() } else { class })
    })
}

fn mistake_of(job: &Job) -> Option<Mistake> {
    match answers(job).pop()? {
        JobUpdate::Mistake { mistake }
        | JobUpdate::Checked { outcome: Outcome::Mistake(mistake), .. } => Some(mistake),
        _ => None,
    }
}

fn syntax(code: &str) -> Option<Mistake> {
    mistake_of(&Job::Syntax { code: code.into() })
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn each_mistake_has_its_kind_and_its_line() {
    let mut wrong = Vec::new();
    for (kind, check, code) in scripts() {
        let line =
            (1..).zip(code.lines()).find(|(_, text)| text.ends_with("// here")).map(|it| it.0);
        let found = mistake_of(&Job::Record { code: code.clone(), check: check.into() });
        if found.as_ref().is_none_or(|it| (&*it.kind, it.line) != (kind, line)) {
            wrong.push(format!("{code}\nshould be {kind} at {line:?}, but is {found:?}"));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n\n"));
}

#[test]
fn each_sentence_of_the_runtime_has_a_script() {
    let sentences = include_str!("../../src/driver/javascript/sentences.js")
        .lines()
        .take_while(|line| !line.contains("const SLIPS"))
        .filter(|line| line.starts_with("  "));
    let kinds =
        sentences.filter_map(|line| Some(line.split_once("=> [")?.0.split_once(':')?.0.trim()));
    assert_eq!(kinds.collect::<BTreeSet<_>>(), scripts().map(|(kind, ..)| kind).collect());
}

#[test]
fn a_mistake_in_a_run_names_peer_and_time() {
    let code = replaced(REFERENCE, "this.votes.add(m.from);", "this.vote.add(m.from);");
    let Checked { outcome: Outcome::Mistake(mistake), recording, .. } =
        check(&code, "first-election")
    else {
        panic!("no mistake");
    };
    assert!(mistake.peer.is_some());
    assert_eq!(mistake.at_us, Some(recording.unwrap().end_us()));
}

#[test]
fn a_check_of_the_syntax_runs_nothing() {
    assert_eq!(syntax("for (;;);"), None);
    assert_eq!(syntax(SKELETON), None);
}

#[test]
fn marks_and_line_ends_of_other_systems_move_no_line() {
    for end in ["\n", "\r\n", "\r"] {
        let mistake = syntax(&["\u{feff}#!raft-sim", "// 中文", "let a = ;"].join(end)).unwrap();
        assert_eq!((mistake.line, mistake.column), (Some(3), Some(9)), "{end:?}");
    }
    assert_eq!(syntax("let a = ;").unwrap().column, Some(9));
    assert_eq!(syntax("class Peer {\n  onTick() {\n}").unwrap().line, Some(3));
}

#[test]
fn huge_and_deep_code_is_refused() {
    assert_eq!(syntax(&" ".repeat(CODE_BYTES_MAX + 1)).unwrap().kind, "too_large");
    assert!(syntax(&"(".repeat(CODE_BYTES_MAX)).is_some());
}

#[test]
fn a_script_that_breaks_the_runtime_passes_nothing() {
    for harm in [
        "Array.prototype.push = null;",
        "Object.prototype.toJSON = () => 1;",
        "throw { get stack() { for (;;); } };",
    ] {
        let code = format!("{harm}\n{REFERENCE}");
        let all = answers(&Job::Check { code, check: "first-election".into() });
        assert!(
            matches!(all[..], [JobUpdate::Checked { outcome: Outcome::Mistake(_), .. }]),
            "{harm}: {all:?}"
        );
    }
}

#[test]
fn a_job_without_sense_is_refused() {
    let jobs = [
        "",
        r#"{"do":"live","code":"","stage":12,"seed":1,"commands":[],"until_us":1}"#,
        r#"{"do":"check","code":"","check":"x"}"#,
        r#"{"do":"record","code":"","check":"x"}"#,
    ];
    for job in jobs {
        assert!(
            matches!(&answers_to(job)[..], [JobUpdate::Mistake { mistake }] if mistake.kind == "bad_job")
        );
    }
}
