//! The one verdict of all commands and of the page, on one run or on many.
//!
//! A verdict is a failure, a pass, or no verdict. A failure needs one fact. A pass needs
//! [`Evidence`], which only this module can make, and only where there is no [`Gap`]: the recordings
//! are whole, what was asked for has run, and rules were judged. Callers add the gaps that only they
//! know, such as an interruption, but cannot take one away.
//!
//! | file | what it decides |
//! | --- | --- |
//! | `gap.rs` | why runs without a failure prove too little |
//! | `cause.rs` | what went wrong in one run, and how much harm it does |
//! | `chains.rs` | which failures of one run follow from which |
//! | `causes.rs` | which failures of many runs are alike, and which comes first |
//! | `name.rs`, `fix.rs` | what a cause is called, and whether an edit has fixed it |
//! | `test_run.rs` | whether a failed test counts against the lab |
//! | `regions.rs` | which region of a raftstore shows a run best |
//! | `scenarios.rs` | whether a search has run what was asked for |

mod cause;
mod causes;
mod chains;
mod fix;
mod gap;
mod name;
mod regions;
mod scenarios;
mod stored_keys;
mod test_run;

use raft_recording::{Coverage, Recording};

pub use self::cause::{Cause, Harm, Signature};
pub use self::causes::{Causes, FailedRun, Group};
pub use self::fix::{Baseline, Observation};
pub use self::gap::Gap;
pub use self::regions::region_to_show;
pub use self::scenarios::{Asked, Searched};
pub use self::stored_keys::unit_test_named;
pub use self::test_run::{TestFacts, TestResult};

/// What is said first about one run or many.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// Something went wrong.
    Fail(Failure),
    /// Nothing went wrong, but that proves too little, for these reasons.
    Inconclusive(Vec<Gap>),
    /// Nothing went wrong.
    Pass(Evidence),
}

/// The ways in which a run fails.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Failure {
    /// An invariant is violated.
    Violation,
    /// No safety invariant is violated, and the recording shows why there was no progress.
    Stall,
    /// A test has failed or a peer has panicked, and the recording shows neither of the above.
    Other,
}

/// The proof that runs were judged and left no gap.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Evidence(());

/// The colours of verdicts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Colour {
    Red,
    Green,
    Yellow,
}

/// How a verdict is shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Presentation {
    /// The words that begin its line in a terminal.
    pub words: &'static str,
    /// The colour of that line.
    pub colour: Colour,
    /// The value of `verdict` in JSON.
    pub json: &'static str,
    /// The exit code of the command.
    pub exit_code: u8,
}

impl Failure {
    /// How a recorded run has failed, if it has.
    pub fn of(recording: &Recording) -> Option<Self> {
        let violations = recording.violations();
        let has_failed = || recording.test_result().is_some_and(|(passed, _)| !passed);
        if violations.iter().any(|violation| !violation.invariant.is_liveness())
            || !recording.raftstore_findings().is_empty()
        {
            Some(Self::Violation)
        } else if recording.header.set_aside.is_some() {
            None
        } else if recording.stall().is_some() {
            Some(Self::Stall)
        } else if !violations.is_empty() {
            Some(Self::Violation)
        } else {
            (recording.has_panic() || has_failed()).then_some(Self::Other)
        }
    }
}

impl Verdict {
    /// The verdict on one recording.
    pub fn of(recording: &Recording) -> Self {
        let set_aside = recording.header.set_aside.clone().map(Gap::Other);
        Self::of_runs(Failure::of(recording), recording.coverage(), Vec::from_iter(set_aside))
    }

    /// The verdict on recorded runs. `not_done` is what was asked for and has not run.
    pub fn of_runs(failure: Option<Failure>, coverage: &Coverage, not_done: Vec<Gap>) -> Self {
        let mut gaps = Vec::new();
        for gap in not_done.into_iter().chain(Gap::all_in(coverage)) {
            if !gaps.contains(&gap) {
                gaps.push(gap);
            }
        }
        Self::decide(failure, gaps)
    }

    /// The verdict on so many simulated runs or histories. Their checkers see every step, so no
    /// recording can be incomplete.
    pub fn of_checked(runs: u64, has_violation: bool, mut gaps: Vec<Gap>) -> Self {
        gaps.extend((runs == 0).then_some(Gap::NoRuleJudged));
        Self::decide(has_violation.then_some(Failure::Violation), gaps)
    }

    /// The verdict on so many runs of tests without a recorder. It is the tester's alone, and whoever
    /// shows it must say so.
    pub fn of_tester(runs: u64, failure: Option<Failure>, mut not_done: Vec<Gap>) -> Self {
        not_done.extend((runs == 0).then_some(Gap::NoRuleJudged));
        Self::decide(failure, not_done)
    }

    fn decide(failure: Option<Failure>, gaps: Vec<Gap>) -> Self {
        match failure {
            Some(failure) => Self::Fail(failure),
            None if gaps.is_empty() => Self::Pass(Evidence(())),
            None => Self::Inconclusive(gaps),
        }
    }

    /// The verdict on separate results: the first failure, or else the first without a verdict.
    pub fn worst_of(all: impl IntoIterator<Item = Self>) -> Self {
        let worst = all.into_iter().min_by_key(|verdict| match verdict {
            Self::Fail(_) => 0,
            Self::Inconclusive(_) => 1,
            Self::Pass(_) => 2,
        });
        worst.unwrap_or_else(|| Self::Inconclusive(vec![Gap::NoRuleJudged]))
    }

    /// The only mapping from a verdict to what users and scripts see.
    pub fn presentation(&self) -> Presentation {
        let (words, colour, json, exit_code) = match self {
            Self::Fail(Failure::Violation) => ("violation found", Colour::Red, "broken", 1),
            Self::Fail(Failure::Stall) => ("stalled", Colour::Red, "stalled", 1),
            Self::Fail(Failure::Other) => ("failed", Colour::Red, "failed", 1),
            Self::Inconclusive(_) => ("no verdict", Colour::Yellow, "none", 3),
            Self::Pass(_) => ("no violation found", Colour::Green, "clean", 0),
        };
        Presentation { words, colour, json, exit_code }
    }

    /// The exit code of its [`presentation`](Self::presentation).
    pub fn exit_code(&self) -> u8 {
        self.presentation().exit_code
    }

    /// The reasons why there is no verdict. Empty if there is one.
    pub fn gaps(&self) -> &[Gap] {
        match self {
            Self::Inconclusive(gaps) => gaps,
            _ => &[],
        }
    }
}
