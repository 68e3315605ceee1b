//! The eleven stages in which a student writes a Raft and its store. The *checks* of a stage are directed scenarios
//! and ranges of random runs that need nothing of a later stage. The page and the terminal make the
//! same runs, and one [`Tally`] decides for both.

mod job;
mod live;
mod shown;
mod tally;

use std::ops::Range;

use raft_recording::stage;

use super::directed::Directed;
use super::plan::Plan;

pub use self::job::{Job, JobUpdate, do_job, outcome_of};
pub use self::live::LIVE_US_MAX;
pub use self::shown::{FieldChange, Shown};
pub use self::tally::{Outcome, Tally};

/// The names of each stage's checks. Stage 1 comes first.
pub const STAGES: [&[&str]; 11] = [
    &[
        "first-election",
        "lost-votes",
        "two-candidates",
        "refused-votes",
        "overtaken-request",
        "many-campaigns",
        "split-network",
        "even-split",
        "doubled-vote",
        "changing-voters",
    ],
    &["quiet", "leader-crashes", "late-candidate", "beaten-candidate"],
    &[
        "late-vote",
        "vote-of-old-term",
        "candidate-behind",
        "late-refusal",
        "deposed-leader",
        "newer-leader",
        "deaf-leader",
    ],
    &[
        "first-commands",
        "last-command",
        "command-at-follower",
        "follower-returns",
        "no-majority",
        "half-down",
        "unequal-logs",
        "late-append",
        "late-answer",
        "conflicting-entry",
        "unmatched-append",
    ],
    &[
        "follower-behind",
        "longer-follower",
        "shorter-candidate",
        "stale-candidate",
        "newer-candidate",
        "old-leader-returns",
        "stale-tail",
        "append-of-old-term",
        "early-append",
    ],
    &["old-entries", "answer-of-old-term", "match-of-old-term", "random-faults"],
    &[
        "crash-after-request",
        "crash-after-vote",
        "voter-restarts",
        "old-vote-request",
        "vote-after-restart",
        "crash-after-append",
        "crash-after-repair",
        "late-append-restart",
        "reply-after-restart",
        "leader-restarts",
        "all-restart",
        "random-crashes",
    ],
    &[
        "snapshot-install",
        "snapshot-restart",
        "install-restart",
        "snapshot-passed-on",
        "late-snapshot",
        "overtaken-snapshot",
        "late-snapshot-answer",
        "snapshot-over-tail",
        "snapshot-before-tail",
        "append-below-snapshot",
        "append-at-snapshot",
        "append-under-tail",
        "snapshot-under-tail",
        "snapshot-lost",
        "repeated-snapshot",
        "snapshot-of-old-term",
        "snapshot-deposes",
        "snapshot-for-candidate",
        "leader-after-snapshot",
        "old-snapshot-restart",
        "old-append-restart",
        "vote-after-snapshot",
        "random-snapshots",
    ],
    &[
        "first-requests",
        "busy-store",
        "deposed-read",
        "other-entry",
        "equal-requests",
        "deposed-but-committed",
        "leader-again",
        "store-restart",
        "random-requests",
    ],
    &[
        "lost-answer",
        "retry-while-pending",
        "retry-at-new-leader",
        "late-commit",
        "late-retry",
        "old-retry-at-index",
        "retry-after-snapshot",
        "retry-after-install",
        "retry-after-cut",
        "retry-after-reload",
        "snapshot-over-wait",
        "random-retries",
    ],
    &[
        "only-reads",
        "minority-read",
        "doubled-confirmation",
        "read-after-old-replies",
        "new-leader-read",
        "read-before-commit",
        "read-after-refusal",
        "read-in-second-term",
        "read-after-restart",
        "random-reads",
    ],
];

/// The checks that are no directed scenario, with their seeds. The page knows them by `random-`.
const RANDOM: [(&str, Range<u64>); 6] = [
    ("random-faults", 0..40),
    ("random-crashes", 40..120),
    ("random-snapshots", 120..200),
    ("random-requests", 200..220),
    ("random-retries", 220..260),
    ("random-reads", 260..300),
];
/// A directed scenario runs with this many seeds, because timers decide what it meets.
const DIRECTED_RUNS: u64 = 3;
/// It gets further seeds, up to this number, until one reaches its situation.
const DIRECTED_RUNS_MAX: u64 = 6;

/// One row of a stage.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StageCheck {
    /// The name in [`STAGES`].
    pub name: &'static str,
    /// The stage, from 1.
    pub stage: u8,
}

impl StageCheck {
    /// The checks of a stage. There are none if there is no such stage.
    pub fn of_stage(stage: u8) -> impl Iterator<Item = Self> {
        let names = usize::from(stage).checked_sub(1).and_then(|at| STAGES.get(at));
        names.into_iter().copied().flatten().map(move |name| Self { name, stage })
    }

    /// Finds a check by its name.
    pub fn named(name: &str) -> Option<Self> {
        (1..).zip(STAGES).flat_map(|(stage, _)| Self::of_stage(stage)).find(|it| it.name == name)
    }

    /// The situation in one sentence.
    pub fn about(self) -> &'static str {
        Directed::named(self.name).map_or("Random faults and commands.", |it| it.about)
    }

    /// The seeds of a check that consists of random runs.
    pub fn random_seeds(self) -> Option<Range<u64>> {
        RANDOM.into_iter().find(|(name, _)| *name == self.name).map(|(_, seeds)| seeds)
    }

    /// The number of runs that a correct Raft usually needs.
    pub fn runs(self) -> u64 {
        self.random_seeds().map_or(DIRECTED_RUNS, |seeds| seeds.end - seeds.start)
    }

    /// All runs that the check may need, in their order.
    pub fn plans(self) -> impl Iterator<Item = Plan> + Send {
        let (seeds, snapshots) = (self.random_seeds(), u64::from(self.stage) >= stage::SNAPSHOTS);
        let is_random = seeds.is_some();
        seeds.unwrap_or(0..DIRECTED_RUNS_MAX).map(move |seed| match is_random {
            true => Plan { snapshots, ..Plan::random(seed) },
            false => Plan::directed(self.name, seed),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::driver::directed::for_stages::FOR_STAGES;
    use crate::driver::directed::for_tasks::FOR_TASKS;

    #[test]
    fn each_check_is_a_scenario_or_has_seeds_and_belongs_to_one_stage() {
        for check in (1..=11).flat_map(StageCheck::of_stage) {
            assert_ne!(Directed::named(check.name).is_ok(), check.random_seeds().is_some());
            assert_eq!(check.name.starts_with("random-"), check.random_seeds().is_some());
            assert_eq!(StageCheck::named(check.name), Some(check));
        }
        assert!(FOR_STAGES.iter().chain(&FOR_TASKS).all(|it| StageCheck::named(it.name).is_some()));
        assert_eq!([0, 12].map(|stage| StageCheck::of_stage(stage).count()), [0, 0]);
    }
}
