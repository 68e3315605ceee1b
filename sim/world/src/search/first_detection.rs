//! The first seed on which a bug of the zoo is caught.

use std::panic::{AssertUnwindSafe, catch_unwind};

use raft_model::invariants::Violation;
use raft_model::scenario::Scenario;

use super::{AimedSearch, SeedRunner};
use crate::bugs::Bug;
use crate::judge::Verdict;

/// The first seed on which a bug was caught.
#[derive(Clone, Debug)]
pub struct Detection {
    /// The seed whose run showed the bug.
    pub seed: u64,
    /// Number of seeds that were run.
    pub seeds: u64,
    /// The total number of events of these seeds.
    pub events: u64,
    /// The invariant that the bug broke, with its evidence.
    pub violation: Violation,
    /// The settings and commands of that run.
    pub scenario: Scenario,
}

/// Runs at most `seeds` plain seeds, beginning with `start`, until the bug is caught. A run that
/// ends with a failed assertion of the core does not count, because it proves nothing about the
/// invariants.
pub fn first_detection(bug: &Bug, start: u64, seeds: u64) -> Option<Detection> {
    detect(bug, start, seeds, &mut |runner, seed| catch_unwind(|| runner.run(seed)).ok()?.ok())
}

/// As [`first_detection`], but by the search of a sweep that begins with seed `start`.
pub fn first_aimed_detection(bug: &Bug, start: u64, seeds: u64) -> Option<Detection> {
    let mut search = AimedSearch::default();
    detect(bug, start, seeds, &mut |runner, seed| {
        catch_unwind(AssertUnwindSafe(|| search.run(runner, seed))).ok()?.ok()
    })
}

fn detect(
    bug: &Bug,
    start: u64,
    seeds: u64,
    run: &mut dyn FnMut(&SeedRunner, u64) -> Option<Verdict>,
) -> Option<Detection> {
    let runner = SeedRunner { config: bug.trial()?, twice: bug.shows_twice() };
    let mut events = 0;
    (0..seeds).find_map(|tried| {
        let seed = start.wrapping_add(tried);
        let verdict = run(&runner, seed)?;
        events += verdict.events;
        let (violation, scenario) = (verdict.violation?, verdict.scenario);
        Some(Detection { seed, seeds: tried + 1, events, violation, scenario })
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_finds_the_first_seed_and_gives_up_in_time() {
        let twice = Bug::by_id(4).unwrap();
        let detection = first_detection(twice, 0, 20).unwrap();
        assert!(twice.expected.contains(&detection.violation.invariant), "{}", detection.violation);
        assert_eq!(detection.seed + 1, detection.seeds);
        assert!(first_detection(twice, 0, detection.seeds - 1).is_none());
        assert!(Bug::by_id(0).is_none());
    }
}
