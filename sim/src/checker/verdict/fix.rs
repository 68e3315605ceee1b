//! Decides whether a cause of an earlier check is fixed.
//!
//! Any edit changes what a seed does, so one passing run proves nothing. The same test or scenario
//! runs with several seeds before and after the edit. The cause is fixed only if it was so frequent
//! before that luck cannot explain its absence now.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::cause::{Cause, Harm};

/// The highest accepted probability that the runs have missed a cause which is as frequent as before.
const PROBABILITY_MAX: f64 = 0.01;

/// What one run says about any cause.
#[derive(Clone, Debug)]
pub struct Observation {
    /// All that went wrong in it.
    pub causes: Vec<Cause>,
    /// False if it was cut short or set aside, or never reached the situation of its scenario.
    pub is_complete: bool,
    /// The ids of the invariants that were checked in it.
    pub invariants: Vec<&'static str>,
}

/// How reliably some runs have shown a cause.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Baseline {
    /// The [key](Cause::key) of the cause.
    pub key: String,
    runs: u16,
    failures: u16,
    /// The invariants that were checked in each run with the cause.
    invariants: BTreeSet<String>,
}

impl Observation {
    /// Returns true if the run has the cause with this [key](Cause::key).
    pub fn shows(&self, key: &str) -> bool {
        self.causes.iter().any(|cause| cause.key() == key)
    }
}

impl Baseline {
    /// The run in which the cause was found must be among the `runs`.
    pub fn new(key: String, runs: &[&Observation]) -> Self {
        let failed = Vec::from_iter(runs.iter().filter(|run| run.shows(&key)));
        let ids = failed.iter().flat_map(|run| &run.invariants);
        let shared = ids.filter(|id| failed.iter().all(|run| run.invariants.contains(id)));
        let invariants = shared.map(|id| (*id).to_owned()).collect();
        Self { runs: count(runs.len()), failures: count(failed.len()), invariants, key }
    }

    /// Returns true if these runs of the same test or scenario prove that the cause is gone.
    pub fn is_fixed_in(&self, runs: &[&Observation]) -> bool {
        if runs.iter().any(|run| run.shows(&self.key)) {
            return false;
        }
        let clean = f64::from(count(runs.iter().filter(|run| self.is_clean(run)).count()));
        // Fisher's exact test. It leaves out the first failure, for which the runs were chosen.
        let earlier = (1..self.failures.min(self.runs)).map(|drawn| f64::from(self.runs - drawn));
        earlier.map(|left| left / (left + clean)).product::<f64>() <= PROBABILITY_MAX
    }

    /// A harmful failure may hide the cause, and one of its own rule may be it, in a renamed function.
    fn is_clean(&self, run: &Observation) -> bool {
        let is_unrelated = |cause: &Cause| {
            cause.harm == Harm::Minor && cause.key().split('/').next() != self.key.split('/').next()
        };
        run.is_complete
            && run.causes.iter().all(is_unrelated)
            && self.invariants.iter().all(|id| run.invariants.contains(&id.as_str()))
    }
}

fn count(runs: usize) -> u16 {
    runs.try_into().unwrap_or(u16::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::rng::WorldRng;

    fn run(failure: Option<&str>) -> Observation {
        let causes = Vec::from_iter(failure.map(Cause::of_test));
        Observation { causes, is_complete: true, invariants: vec!["I1"] }
    }

    fn baseline(failures: usize) -> Baseline {
        let runs = Vec::from_iter((0..20).map(|at| run((at < failures).then_some("no leader"))));
        Baseline::new(runs[0].causes[0].key(), &Vec::from_iter(&runs))
    }

    #[test]
    fn a_fix_needs_a_frequent_cause_and_enough_runs() {
        let clean = run(None);
        assert!(baseline(20).is_fixed_in(&[&clean; 20]));
        assert!(baseline(7).is_fixed_in(&[&clean; 20]));
        assert!(!baseline(6).is_fixed_in(&[&clean; 20]));
        assert!(!baseline(20).is_fixed_in(&[&clean]));
    }

    #[test]
    fn a_run_that_could_not_show_the_cause_is_no_evidence() {
        let incomplete = Observation { is_complete: false, ..run(None) };
        let unchecked = Observation { invariants: Vec::new(), ..run(None) };
        for run in [incomplete, unchecked, run(Some("another failure"))] {
            assert!(!baseline(20).is_fixed_in(&[&run; 20]));
        }
    }

    #[test]
    fn an_edit_that_only_changes_the_seeds_is_hardly_ever_a_fix() {
        let (rng, clean, failed) = (&mut WorldRng::new(0), run(None), run(Some("no leader")));
        for per_mille in [10, 50, 150, 300, 600] {
            let is_called_fixed = |_: &u32| {
                let before = baseline(1 + (1..20).filter(|_| rng.chance(per_mille)).count());
                let after = [(); 20].map(|()| if rng.chance(per_mille) { &failed } else { &clean });
                before.is_fixed_in(&after)
            };
            assert!((0..300).filter(is_called_fixed).count() <= 3);
        }
    }
}
