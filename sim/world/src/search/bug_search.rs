//! The search for a seed that breaks an invariant, one seed at a time.

use raft_model::invariants::Violation;
use raft_model::scenario::nemesis::{FaultClass, NemesisSettings};
use raft_model::scenario::{Scenario, ScenarioError};
use serde::{Deserialize, Serialize};

use super::{AimedSearch, SeedRunner};
use crate::bugs::Bug;
use crate::judge::RunConfig;

/// The maximum number of runs for shrinking one scenario.
const SHRINK_TRIES: usize = 2_000;
/// The number of runs between two reports while a scenario is shrunk.
const TRIES_PER_REPORT: usize = 8;
/// The maximum number of seeds in one search.
pub(crate) const SEEDS_MAX: u64 = 1_000_000;

/// The settings of a search.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct BugSearchSettings {
    /// The bug of the zoo that the clusters have; none for honest clusters.
    pub bug: Option<u32>,
    /// The first seed.
    pub from: u64,
    /// How many seeds to run, beginning with `from`.
    pub seeds: u64,
    /// The duration of the faults, in virtual milliseconds; none for the default of a sweep.
    pub faults_ms: Option<u64>,
    /// Number of peers; none lets each seed draw it.
    pub peers: Option<u64>,
    /// The fault classes. Empty means the classes that show the bug, or all classes if there is no
    /// bug.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub classes: Vec<FaultClass>,
}

/// How much was searched so far.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SearchTotals {
    /// Seeds that were run to their end.
    pub seeds: u64,
    /// The total virtual time of these seeds.
    pub virtual_ms: u64,
    /// The total number of events of these seeds.
    pub events: u64,
}

/// A run that breaks an invariant.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FailingRun {
    /// The seed that was found first.
    pub seed: u64,
    /// The run.
    pub scenario: Scenario,
    /// The broken invariant, with its evidence.
    pub finding: Violation,
    /// True if replaying the scenario breaks the invariant; false if only the judge's extra checks
    /// do.
    pub alone: bool,
}

/// A failing run, made as small as possible.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ShrunkRun {
    /// The shrunk run. It breaks the same invariant as the original run.
    pub found: FailingRun,
    /// The number of commands at each stage of shrinking, from the original run to the smallest.
    pub sizes: Vec<usize>,
    /// Number of runs that were tried.
    pub tries: usize,
    /// True if the search for a smaller run finished; false if it stopped at its limit.
    pub finished: bool,
}

/// The result of one more seed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SearchStep {
    /// The seed broke no invariant, and there are more seeds.
    More,
    /// The seed broke an invariant.
    Found(Box<FailingRun>),
    /// The seed broke no invariant, and it was the last seed.
    Done,
}

/// A search in progress. It makes the same runs as a sweep.
pub struct BugSearch {
    runner: SeedRunner,
    search: AimedSearch,
    next: u64,
    left: u64,
    totals: SearchTotals,
}

impl BugSearch {
    /// A search that has not run a seed yet.
    ///
    /// # Errors
    /// The bug does not exist or is not implemented.
    pub fn new(settings: &BugSearchSettings) -> Result<Self, ScenarioError> {
        let bug = match settings.bug {
            Some(id) => Some(Bug::by_id(id).ok_or(ScenarioError::NoBug(id))?),
            None => None,
        };
        let unmade = |bug| ScenarioError::UnmadeBug { bug, reason: "a search cannot trigger it" };
        let mut config = match bug {
            Some(bug) => bug.trial().ok_or(unmade(bug.id))?,
            None => RunConfig::honest(NemesisSettings::default()),
        };
        if let Some(ms) = settings.faults_ms {
            config.nemesis.faults_us = Some(ms.saturating_mul(1_000));
        }
        if settings.peers.is_some() {
            config.nemesis.peers = settings.peers;
        }
        if !settings.classes.is_empty() {
            config.nemesis.classes.clone_from(&settings.classes);
        }
        let runner = SeedRunner { config, twice: bug.is_some_and(Bug::shows_twice) };
        let left = settings.seeds.clamp(1, SEEDS_MAX);
        Ok(Self {
            runner,
            search: AimedSearch::default(),
            next: settings.from,
            left,
            totals: SearchTotals::default(),
        })
    }

    /// How much was searched so far.
    pub fn searched(&self) -> SearchTotals {
        self.totals
    }

    /// Runs the next seed.
    pub fn step(&mut self) -> SearchStep {
        if self.left == 0 {
            return SearchStep::Done;
        }
        let seed = self.next;
        (self.next, self.left) = (seed.wrapping_add(1), self.left - 1);
        if let Ok(verdict) = self.search.run(&self.runner, seed) {
            self.totals.seeds += 1;
            self.totals.virtual_ms += verdict.virtual_us / 1_000;
            self.totals.events += verdict.events;
            if let Some(violation) = &verdict.violation {
                let found = self.failing_run(seed, verdict.scenario, violation);
                return SearchStep::Found(Box::new(found));
            }
        }
        if self.left == 0 { SearchStep::Done } else { SearchStep::More }
    }

    fn failing_run(&self, seed: u64, scenario: Scenario, violation: &Violation) -> FailingRun {
        let alone = self.runner.config.reproduces_by_replay(&scenario, violation);
        FailingRun { seed, scenario, finding: violation.clone(), alone }
    }

    /// Makes a failing run as small as possible. Calls `tried` with the number of runs so far.
    pub fn shrink(&self, found: &FailingRun, mut tried: impl FnMut(usize)) -> ShrunkRun {
        let whole = found.scenario.commands.len();
        let unchanged =
            || ShrunkRun { found: found.clone(), sizes: vec![whole], tries: 0, finished: false };
        let (mut tries, mut sizes) = (0, vec![whole]);
        let count = |commands: Option<usize>| {
            tries += 1;
            sizes.extend(commands.filter(|size| sizes.last() > Some(size)));
            if tries % TRIES_PER_REPORT == 0 {
                tried(tries);
            }
        };
        let shrunk = self.runner.shrink(&found.scenario, &found.finding, SHRINK_TRIES, count);
        let Ok((verdict, shrunk)) = shrunk else { return unchanged() };
        // The shrunk run breaks the same invariant, but at another time and perhaps with other
        // facts.
        let violation = verdict.violation.as_ref();
        let again = violation.map(|now| self.failing_run(found.seed, shrunk.scenario, now));
        // Keep the larger run if the smaller run needs a judge and the larger run does not.
        let again = again.filter(|again| again.alone || !found.alone);
        let found = again.unwrap_or_else(|| found.clone());
        sizes.retain(|&size| size > found.scenario.commands.len());
        sizes.push(found.scenario.commands.len());
        ShrunkRun { found, sizes, tries: shrunk.tries, finished: shrunk.finished }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bugs::ZOO;
    use crate::world::World;

    fn settings(bug: Option<u32>) -> BugSearchSettings {
        BugSearchSettings {
            bug,
            from: 0,
            seeds: 20,
            faults_ms: Some(10_000),
            peers: None,
            classes: Vec::new(),
        }
    }

    fn first(search: &mut BugSearch) -> FailingRun {
        loop {
            match search.step() {
                SearchStep::More => {}
                SearchStep::Found(found) => return *found,
                SearchStep::Done => panic!("the bug was not found"),
            }
        }
    }

    #[test]
    fn a_search_finds_the_first_seed_and_shrinks_it() {
        let mut search = BugSearch::new(&settings(Some(4))).unwrap();
        let found = first(&mut search);
        assert_eq!(found.seed + 1, search.searched().seeds);
        let invariant = found.finding.invariant;
        assert!(Bug::by_id(4).unwrap().expected.contains(&invariant), "{invariant}");
        let mut reports = 0;
        let shrunk = search.shrink(&found, |_| reports += 1);
        let (small, large) = (&shrunk.found.scenario, &found.scenario);
        assert!(small.commands.len() * 10 < large.commands.len(), "{}", small.commands.len());
        assert_eq!(small.bug, Some(4));
        assert_eq!(shrunk.found.finding.invariant, invariant);
        assert_eq!(shrunk.sizes.first(), Some(&large.commands.len()));
        assert_eq!(shrunk.sizes.last(), Some(&small.commands.len()));
        assert!(shrunk.sizes.is_sorted_by(|before, after| before > after), "{:?}", shrunk.sizes);
        assert!(reports > 0 && shrunk.tries >= reports * TRIES_PER_REPORT);
    }

    /// The judge alone can trigger bug 5, because it crashes peers of a healed cluster.
    #[test]
    fn a_shrunk_run_breaks_its_invariant_when_it_is_only_played() {
        let settings = BugSearchSettings { faults_ms: Some(20_000), ..settings(Some(5)) };
        let mut search = BugSearch::new(&settings).unwrap();
        let found = first(&mut search);
        let small = search.shrink(&found, |_| ()).found;
        for run in [&found, &small] {
            let violation = &run.finding;
            let mut world = World::new(&run.scenario).unwrap();
            world.run_until(violation.at_us);
            let seen = world.violation().map(|seen| (seen.invariant, seen.at_us));
            assert!(run.alone, "{violation}");
            assert_eq!(seen, Some((violation.invariant, violation.at_us)));
        }
        assert!(small.scenario.commands.len() * 10 < found.scenario.commands.len());
    }

    #[test]
    fn an_honest_search_finds_nothing_and_says_how_much_it_searched() {
        let settings = BugSearchSettings { seeds: 3, ..settings(None) };
        let mut search = BugSearch::new(&settings).unwrap();
        let steps = [search.step(), search.step(), search.step(), search.step()];
        assert_eq!(steps, [SearchStep::More, SearchStep::More, SearchStep::Done, SearchStep::Done]);
        let SearchTotals { seeds, virtual_ms, events } = search.searched();
        assert!(seeds == 3 && virtual_ms > 30_000 && events > 1_000);
    }

    #[test]
    fn only_the_chosen_faults_happen() {
        let classes = vec![FaultClass::Crashes];
        let mut search =
            BugSearch::new(&BugSearchSettings { classes, ..settings(Some(2)) }).unwrap();
        let commands = first(&mut search).scenario.commands;
        let is_cut = |timed: &raft_model::scenario::TimedCommand| {
            matches!(
                timed.command,
                raft_model::scenario::Command::Partition { .. }
                    | raft_model::scenario::Command::Link { .. }
            )
        };
        assert!(!commands.iter().any(is_cut), "{commands:?}");
    }

    #[test]
    fn invalid_search_settings_are_refused() {
        assert_eq!(BugSearch::new(&settings(Some(99))).err(), Some(ScenarioError::NoBug(99)));
        let missing = ZOO.iter().find(|bug| bug.trial().is_none()).unwrap();
        assert!(BugSearch::new(&settings(Some(missing.id))).is_err());
    }
}
