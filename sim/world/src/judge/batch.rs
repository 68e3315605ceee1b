//! The totals of many runs.

use raft_model::invariants::Violation;
use raft_model::scenario::Scenario;
use raft_model::scenario::nemesis::FaultClass;
use serde::Serialize;
use serde_json::Value;

use super::{Coverage, CoveredItem, Verdict};

/// A run that broke an invariant.
#[derive(Clone, Debug)]
pub struct Failure {
    /// The broken invariant, with its evidence.
    pub violation: Violation,
    /// The settings and commands of the failed run.
    pub scenario: Scenario,
    /// The digest of the world at the end.
    pub digest: u64,
}

/// The minimum that a batch must have tested. A batch with few faults proves little.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Least {
    /// The minimum count for each fault class, each message type, each answer of a rule and each
    /// effect.
    pub hits: u64,
    /// Least number of entries that each seed commits.
    pub commits: u64,
    /// Least number of leaders that each seed elects.
    pub elections: u64,
    /// Least number of reads that are answered for each seed.
    pub reads: u64,
}

impl Default for Least {
    fn default() -> Self {
        Self { hits: 100, commits: 3, elections: 1, reads: 2 }
    }
}

impl Least {
    /// Lists the items whose `count` is below [`hits`](Self::hits). `classes` are the fault classes
    /// that were used.
    pub fn missing(
        &self,
        classes: &[FaultClass],
        count: impl Fn(CoveredItem) -> u64,
    ) -> Vec<String> {
        let counted = CoveredItem::required(classes).into_iter().map(|item| (item, count(item)));
        let too_few = counted.filter(|(_, count)| *count < self.hits);
        too_few
            .map(|(item, count)| {
                format!("{item}: hit {count} times, expected at least {}", self.hits)
            })
            .collect()
    }

    /// Describes the seeds that are below the minimum. `seeds` has the seeds with the fewest
    /// commits, elections and reads, each with its count.
    pub fn idle_seeds(&self, seeds: [(u64, u64); 3]) -> Vec<String> {
        let wanted =
            [("commits", self.commits), ("elections", self.elections), ("reads", self.reads)];
        let idle = wanted.into_iter().zip(seeds).filter(|((_, wanted), (_, count))| count < wanted);
        idle.map(|((what, wanted), (seed, count))| {
            format!("seed {seed} had {count} {what}, expected at least {wanted}")
        })
        .collect()
    }
}

/// The totals of many runs.
#[derive(Clone, Debug, Default)]
pub struct Batch {
    /// Number of runs.
    pub seeds: u64,
    /// The total virtual time of the runs.
    pub virtual_us: u64,
    /// The total number of events of the runs.
    pub events: u64,
    /// The runs that broke an invariant, in the order in which they were added.
    pub failures: Vec<Failure>,
    /// The faults, messages and decisions that occurred in the runs.
    pub coverage: Coverage,
    /// The seeds with the fewest commits, elections and reads, with these numbers. Runs that broke
    /// an invariant ended early and do not count.
    pub least: Option<[(u64, u64); 3]>,
}

impl Batch {
    /// Adds a run.
    pub fn add(&mut self, verdict: Verdict) {
        let Verdict { scenario, violation, virtual_us, events, digest, coverage, .. } = verdict;
        self.seeds += 1;
        self.virtual_us += virtual_us;
        self.events += events;
        self.coverage.add(&coverage);
        match violation {
            Some(violation) => self.failures.push(Failure { violation, scenario, digest }),
            None => {
                let seed = scenario.seed;
                let own = [coverage.commits(), coverage.elections(), coverage.reads()];
                let own = own.map(|count| (seed, count));
                let least = self.least.get_or_insert(own);
                for (least, own) in least.iter_mut().zip(own) {
                    if own.1 < least.1 {
                        *least = own;
                    }
                }
            }
        }
    }

    /// Lists the items that were not tested often enough. `classes` are the fault classes that were
    /// used. If some default classes were not used, only the used classes are required.
    pub fn shortfall(&self, classes: &[FaultClass], least: &Least) -> Vec<String> {
        let mut short = least.missing(classes, |item| item.count(&self.coverage));
        short.extend(self.least.into_iter().flat_map(|seeds| least.idle_seeds(seeds)));
        short
    }
}

/// The name that a value has in JSON, such as a class of faults.
pub fn name_of(value: &impl Serialize) -> String {
    match serde_json::to_value(value) {
        Ok(Value::String(name)) => name,
        _ => String::new(),
    }
}

#[cfg(test)]
mod tests {
    use raft_model::scenario::nemesis::NemesisSettings;

    use super::*;
    use crate::judge::RunConfig;

    #[test]
    #[ignore = "slow: cargo xtask test slow"]
    fn a_batch_need_not_show_the_effects_of_faults_that_are_off() {
        let classes = vec![FaultClass::Crashes];
        let nemesis = NemesisSettings { classes, ..NemesisSettings::default() };
        let trial = RunConfig::honest(nemesis);
        let mut batch = Batch::default();
        (1..=4).for_each(|seed| batch.add(trial.run(seed).unwrap()));
        let least = Least { hits: 1, commits: 1, elections: 1, reads: 1 };
        assert_eq!(batch.shortfall(&trial.nemesis.classes, &least), Vec::<String>::new());
        let rare = Least { hits: 1_000_000, ..least };
        let short = batch.shortfall(&trial.nemesis.classes, &rare);
        assert!(short.len() == 1 && short[0].starts_with("fault class crashes"), "{short:?}");
    }

    #[test]
    fn a_small_batch_names_what_it_did_not_test() {
        let nemesis = NemesisSettings { faults_us: Some(5_000_000), ..NemesisSettings::default() };
        let trial = RunConfig::honest(nemesis);
        let mut batch = Batch::default();
        for seed in 0..3 {
            batch.add(trial.run(seed).unwrap());
        }
        assert_eq!((batch.seeds, batch.failures.len()), (3, 0));
        let nothing = Least { hits: 0, commits: 1, elections: 1, reads: 1 };
        assert_eq!(batch.shortfall(&trial.nemesis.classes, &nothing), Vec::<String>::new());
        let short = batch.shortfall(&trial.nemesis.classes, &Least::default());
        assert!(short.iter().any(|line| line.starts_with("fault class ")), "{short:?}");
        assert!(short.iter().any(|line| line.starts_with("rule ")), "{short:?}");
        let much = Least { hits: 0, commits: 1_000_000, elections: 1, reads: 1 };
        let short = batch.shortfall(&trial.nemesis.classes, &much);
        assert!(short.len() == 1 && short[0].contains("commits"), "{short:?}");
        assert!(short[0].ends_with(" 1000000"), "{short:?}");
    }
}
