//! The solutions in `tests/labs/javascript`, and jobs for the code that the page's worker runs. The
//! tests of the command include this file, too.

#![allow(dead_code, reason = "each suite uses a part")]

use std::ops::RangeInclusive;

use raft_checker::driver::javascript::QuickJs;
use raft_checker::driver::stages::{Job, JobUpdate, Outcome, Shown, StageCheck, do_job};
use raft_recording::Recording;

pub(super) const REFERENCE: &str = include_str!("../../../../tests/labs/javascript/by-stage.js");
pub(super) const OTHER_STYLE: &str =
    include_str!("../../../../tests/labs/javascript/other-style.js");
pub(super) const SHORT: &str = include_str!("../../../../tests/labs/javascript/solution.js");

#[track_caller]
pub(super) fn replaced(code: &str, old: &str, new: &str) -> String {
    let code = code.replace("\r\n", "\n");
    assert_eq!(code.matches(old).count(), 1, "the code must contain this once: {old}");
    code.replace(old, new)
}

/// The reference solution, without what later stages teach.
pub(super) fn solution_of(stage: u8) -> String {
    let code = if stage > 8 { REFERENCE } else { REFERENCE.split_once("class Store").unwrap().0 };
    replaced(code, "const STAGE = 11;", &format!("const STAGE = {stage};"))
}

/// The answers to a job, without its progress and its end.
pub(super) fn answers_to(job: &str) -> Vec<JobUpdate> {
    let mut answers = Vec::new();
    do_job(job, &QuickJs::start, &mut |answer| answers.push(answer));
    assert_eq!(answers.pop(), Some(JobUpdate::Done));
    answers.retain(|answer| !matches!(answer, JobUpdate::Running { .. }));
    answers
}

pub(super) fn answers(job: &Job) -> Vec<JobUpdate> {
    answers_to(&serde_json::to_string(job).unwrap())
}

/// A check that is over.
pub(super) struct Checked {
    pub(super) name: String,
    pub(super) outcome: Outcome,
    pub(super) recording: Option<Recording>,
    pub(super) run: Option<Shown>,
}

pub(super) fn checked(job: &Job) -> Vec<Checked> {
    let read = |answer| match answer {
        JobUpdate::Checked { check, outcome, run } => Checked {
            name: check,
            outcome,
            recording: run.as_ref().map(|it| Recording::read(&it.recording).unwrap()),
            run,
        },
        other => panic!("{other:?}"),
    };
    answers(job).into_iter().map(read).collect()
}

pub(super) fn check(code: &str, check: &str) -> Checked {
    checked(&Job::Check { code: code.into(), check: check.into() }).remove(0)
}

pub(super) fn check_stages(code: &str, stages: RangeInclusive<u8>) -> Vec<Checked> {
    stages.flat_map(StageCheck::of_stage).map(|it| check(code, it.name)).collect()
}

pub(super) fn record(code: &str, check: &str) -> Checked {
    checked(&Job::Record { code: code.into(), check: check.into() }).remove(0)
}

impl Checked {
    /// The outcome in one word: the wrong message or else the symptom of a failure, or the kind of a mistake.
    pub(super) fn word(&self) -> String {
        match &self.outcome {
            Outcome::Passed => "passed".into(),
            Outcome::Failed => {
                let recording = self.recording.as_ref().unwrap();
                let Some(finding) = recording.main_finding() else { return "stall".into() };
                match finding.wrong_message.as_ref() {
                    Some(message) => format!("{:?}", message.rule),
                    None => format!("{:?}", finding.symptom),
                }
            }
            Outcome::RuledOut => "ruled out".into(),
            Outcome::NotReached { .. } => "not reached".into(),
            Outcome::Mistake(mistake) => mistake.kind.clone(),
        }
    }
}

/// The checks that are not passed, each with its outcome.
pub(super) fn not_passed(all: &[Checked]) -> Vec<String> {
    let others = all.iter().filter(|it| it.outcome != Outcome::Passed);
    others.map(|it| format!("{}: {}", it.name, it.word())).collect()
}

/// The seeds for each solution. Only the nightly tests set them.
pub(super) fn more_seeds() -> Option<u64> {
    std::env::var("STAGE_SEEDS").ok().map(|seeds| seeds.parse().unwrap())
}
