//! Decides whether a failed run is the student's fault, and names its cause.
//!
//! Raft must be safe however long a goroutine pauses, but the tests also set deadlines. So after
//! heavy noise, a run counts only if it shows something that no delay can excuse.

use raft_labs::{Noise, is_of_tester};
use raft_sim::recording::{Finding, Symptom};

use crate::record::Outcome;

/// Parts of the testers' messages on wrong data. Their other messages may be about a deadline.
const WRONG_DATA: [&str; 11] = [
    "(>1) leaders",
    "apply error",
    "apply out of order",
    "commit index=",
    "committed values",
    "not linearizable",
    "wrong value",
    "missing element",
    "duplicate element",
    "wrong order for element",
    "snapshot doesn't match",
];
/// Go begins the report of a crash with one of these.
const CRASHES: [&str; 2] = ["panic: ", "fatal error: "];
const TIMEOUT: &str = "panic: test timed out";
const RACE: &str = "WARNING: DATA RACE";
/// So many words tell a message from the others. Later ones are often values.
const WORDS_OF_MESSAGE: usize = 5;

/// What a run has shown.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum RunResult {
    Passed,
    Skipped,
    Interrupted,
    /// The test has failed.
    Failed(Cause),
    /// An invariant is broken, but the tester has not noticed.
    Broken(Cause),
    /// The run has failed, but its noise may be the only reason.
    SetAside,
    /// Virtual time did not pass. In real time, the run may be fine.
    Stuck,
}

impl RunResult {
    /// None if the run does not count against the student.
    pub(super) fn cause(&self) -> Option<&Cause> {
        match self {
            Self::Failed(cause) | Self::Broken(cause) => Some(cause),
            _ => None,
        }
    }
}

/// Failures with equal causes are reported once.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Cause {
    /// The recording breaks an invariant, first in this way.
    Invariant(Symptom),
    /// A data race, with the line of its first access.
    Race(String),
    /// A panic, with its line.
    Panic(String),
    /// The first words of the tester's message, without numbers.
    Message(String),
}

pub(super) fn result_of(outcome: &Outcome, noise: Option<Noise>) -> RunResult {
    let run = &outcome.run;
    let findings = outcome.recording.as_ref().map_or(&[][..], |recording| recording.findings());
    let is_heavy = noise.is_some_and(|noise| noise.is_heavy());
    let counts = |finding: &&Finding| !is_heavy || !finding.violation.invariant.is_liveness();
    let broken = findings.iter().find(counts).map(|finding| Cause::Invariant(finding.symptom));
    let failure = run.failure.as_deref().filter(|_| !run.is_stuck());
    let failed = failure.map(|it| (cause_of(it), it)).filter(|(cause, text)| match cause {
        Cause::Message(_) if is_heavy => shows_wrong_data(text),
        Cause::Race(place) | Cause::Panic(place) if is_heavy => !is_of_tester(place),
        _ => true,
    });
    match (broken, failed) {
        _ if run.is_interrupted => RunResult::Interrupted,
        // The broken invariant comes before the tester's complaint, and says more.
        (broken, Some((cause, _))) => RunResult::Failed(broken.unwrap_or(cause)),
        (Some(cause), None) => RunResult::Broken(cause),
        _ if run.is_stuck() => RunResult::Stuck,
        _ if !outcome.is_clean() => RunResult::SetAside,
        _ if run.is_skipped => RunResult::Skipped,
        _ => RunResult::Passed,
    }
}

fn shows_wrong_data(failure: &str) -> bool {
    WRONG_DATA.iter().any(|part| failure.contains(part))
}

fn cause_of(failure: &str) -> Cause {
    let first = failure.lines().next().unwrap_or_default();
    // The tester's message comes first if there is one. A later panic may only be its consequence.
    if first.contains(RACE) {
        Cause::Race(first_own_line(failure).unwrap_or_default().to_owned())
    } else if CRASHES.iter().any(|start| first.starts_with(start)) && !first.starts_with(TIMEOUT) {
        Cause::Panic(first_own_line(failure).unwrap_or(first).to_owned())
    } else {
        let words = first.split([' ', '(']).map(|word| word.trim_end_matches([':', ',']));
        let words = words.filter(|word| !word.is_empty() && word.chars().all(char::is_alphabetic));
        Cause::Message(words.take(WORDS_OF_MESSAGE).collect::<Vec<_>>().join(" "))
    }
}

/// The first place in a stack that is in the lab, such as `raft/raft.go:7`. Only the lab's paths are
/// relative.
pub(super) fn first_own_line(stack: &str) -> Option<&str> {
    let places = stack.lines().filter_map(|line| line.split(" +0x").next());
    let mut places = places.filter(|place| place.contains(".go:") && !place.contains(": "));
    places.find(|place| {
        std::path::Path::new(place).is_relative()
            && !place.contains("raft_sim_")
            && !place.starts_with("raftsim/")
    })
}
