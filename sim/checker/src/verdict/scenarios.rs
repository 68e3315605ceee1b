//! Decides whether a search of the driver has run what was asked for.

use std::collections::{BTreeMap, BTreeSet};

use raft_recording::Met;

use super::gap::Gap;
use crate::driver::{Directed, Faults, Feature, Run};

/// A correct Raft may avoid some situations by its design, as with pre-vote. A search still needs
/// all but one in so many.
const SCENARIOS_FOR_ONE_NOT_REACHED: usize = 4;

/// What a search is asked to run.
#[derive(Clone, Debug, Default)]
pub struct Asked {
    /// The directed scenarios.
    pub scenarios: Vec<Directed>,
    /// False if the user has chosen one scenario, or some seeds.
    pub is_whole_search: bool,
    /// Whether the user insists on snapshots or forbids them.
    pub snapshots: Option<bool>,
}

/// What a search has run of that.
#[derive(Debug, Default)]
pub struct Searched {
    asked: Asked,
    /// The optional parts of the protocol that the program has.
    features: Vec<Feature>,
    /// For each directed scenario that was run: true if a run has reached its situation.
    reached: BTreeMap<String, bool>,
    /// The scenarios whose situation the Raft's design has avoided. They leave no gap.
    ruled_out: BTreeSet<String>,
}

impl Searched {
    /// A search before its first run.
    pub fn new(asked: Asked) -> Self {
        Self { asked, ..Self::default() }
    }

    /// Adds a finished run.
    pub fn add(&mut self, run: &Run) {
        if run.has_begun {
            self.features = run.features().into();
        }
        // Without the features that it needs, a scenario only lets a healthy cluster run.
        if let Faults::Directed { name, .. } = &run.stored.plan.faults
            && Directed::named(name).is_ok_and(|it| self.can_run(&it))
        {
            *self.reached.entry(name.clone()).or_default() |= run.is_complete;
            self.ruled_out.extend(run.is_ruled_out().then(|| name.clone()));
        }
    }

    /// The scenarios that have run, and never got into their situation.
    pub fn not_reached(&self) -> Vec<&str> {
        self.reached.iter().filter(|(_, is)| !**is).map(|(name, _)| name.as_str()).collect()
    }

    /// The scenarios that the search has ended before.
    pub fn not_run(&self) -> Vec<&'static str> {
        let due = self.asked.scenarios.iter().filter(|it| self.can_run(it));
        due.map(|it| it.name).filter(|name| !self.reached.contains_key(*name)).collect()
    }

    /// Returns true if the program has what the scenario needs, as far as the runs have shown.
    fn can_run(&self, directed: &Directed) -> bool {
        directed.needs().iter().all(|feature| self.features.contains(feature))
    }

    /// What was asked for and not done. `met` is what has happened in the runs.
    pub fn gaps(&self, met: &Met) -> Vec<Gap> {
        let not_run = self.not_run().len();
        let missed = match &self.asked.scenarios[..] {
            [only] if self.reached.is_empty() => vec![only.name],
            _ => {
                self.not_reached().into_iter().filter(|it| !self.ruled_out.contains(*it)).collect()
            }
        };
        let gaps = [
            (not_run > 0).then(|| format!("{not_run} of the directed scenarios did not run")),
            (missed.len() > self.reached.len() / SCENARIOS_FOR_ONE_NOT_REACHED).then(|| {
                format!("your Raft never reached the case tested by {}", missed.join(", "))
            }),
            self.lack_of_snapshots(met).map(String::from),
        ];
        gaps.into_iter().flatten().map(Gap::Other).collect()
    }

    fn lack_of_snapshots(&self, met: &Met) -> Option<&'static str> {
        let Asked { is_whole_search, snapshots, .. } = self.asked;
        let has_snapshots = self.features.contains(&Feature::Snapshots);
        Some(match (met.snapshots_made, met.snapshots_installed) {
            _ if !snapshots.unwrap_or(has_snapshots && is_whole_search) => return None,
            _ if !has_snapshots => {
                "--snapshots had no effect because your Raft does not implement snapshots"
            }
            (0, _) => {
                "no snapshot was taken: the log never shrank when a peer was asked to take one"
            }
            (_, 0) if is_whole_search => "snapshots were taken, but no peer installed one",
            _ => return None,
        })
    }
}
