//! Each mutant of the two reference solutions fails a directed check, or is listed as a correct
//! Raft. `MUTANTS` selects some by parts of their names, one in each line.

use raft_checker::driver::javascript::Script;
use raft_checker::driver::stages::{STAGES, outcome_of};

use super::mutate::mutants_of;
use super::*;

const SURVIVORS: &str = include_str!("../../../../tests/labs/javascript/survivors.txt");

/// The first check that the code does not pass, with its outcome. That check moves to the front,
/// because the next mutant is a similar one.
fn first_failure(code: &str, checks: &mut [StageCheck]) -> Option<(StageCheck, Outcome)> {
    let script = Script::compile(code, &QuickJs::start).unwrap_or_else(|it| panic!("{it}\n{code}"));
    let outcomes = checks.iter().map(|check| outcome_of(&script, *check, &QuickJs::start));
    let (at, outcome) = outcomes.enumerate().find(|(_, it)| !it.passes())?;
    checks[..=at].rotate_right(1);
    Some((checks[0], outcome))
}

fn each_fails_or_is_listed(file: &str, solution: &str) {
    let all = (1..).zip(STAGES).flat_map(|(stage, _)| StageCheck::of_stage(stage));
    let mut checks: Vec<_> = all.filter(|it| it.random_seeds().is_none()).collect();
    assert_eq!(first_failure(solution, &mut checks), None);
    let chosen = std::env::var("MUTANTS").unwrap_or_default();
    let mut listed: Vec<_> = SURVIVORS.lines().filter(|it| it.starts_with(file)).collect();
    let (mut tried, mut failed, mut wrong) = (0, 0, Vec::new());
    for mutant in mutants_of(solution) {
        let name = format!("{file} {}", mutant.name);
        let is_listed = listed.extract_if(.., |it| *it == name).count() > 0;
        if !chosen.split('\n').any(|part| name.contains(part)) {
            continue;
        }
        let failure = first_failure(&mutant.code, &mut checks);
        match &failure {
            Some((check, Outcome::Mistake(it))) => println!("{name}\t{}\t{}", check.name, it.kind),
            Some((check, Outcome::NotReached { .. })) => {
                println!("{name}\t{}\tnot reached", check.name);
            }
            Some((check, _)) => println!("{name}\t{}\tfailed", check.name),
            None => println!("{name}\tsurvives"),
        }
        (tried, failed) = (tried + 1, failed + u32::from(failure.is_some()));
        wrong.extend((failure.is_some() == is_listed).then_some(name));
    }
    println!("{file}: {failed} of {tried} mutants fail");
    assert!(wrong.is_empty(), "survivors.txt is wrong about {wrong:#?}");
    assert!(listed.is_empty(), "these are no mutants: {listed:#?}");
}

#[test]
#[ignore = "takes minutes: cargo xtask test long-stages"]
fn each_mutant_of_the_reference_fails_or_is_listed() {
    each_fails_or_is_listed("by-stage", REFERENCE);
}

#[test]
#[ignore = "takes minutes: cargo xtask test long-stages"]
fn each_mutant_of_the_other_style_fails_or_is_listed() {
    each_fails_or_is_listed("other-style", OTHER_STYLE);
}
