//! Decides whether a search without a finding has done what the user asked for.

use std::collections::BTreeMap;

use raft_sim::foreign::Directed;
use raft_sim::internal::{Coverage, Feature, needs_of};
use raft_sim::linearizability::too_many_undecided;

use crate::args::PeersArgs;
use crate::lab;

/// What all runs of a search have covered.
#[derive(Default)]
pub(super) struct Covered {
    pub(super) runs: u64,
    pub(super) coverage: Coverage,
    /// The optional parts of the protocol that the program has.
    pub(super) features: Vec<Feature>,
    /// For each directed scenario that was run: true if a run has reached its situation.
    pub(super) reached: BTreeMap<String, bool>,
}

/// Returns false for a scenario that the options leave out, or that is for the other kind of program.
pub(super) fn is_wanted(directed: &Directed, args: &PeersArgs, has_store: bool) -> bool {
    let needs = |feature| needs_of(directed).contains(&feature);
    needs(Feature::Store) == has_store && !(args.no_snapshots && needs(Feature::Snapshots))
}

impl Covered {
    pub(super) fn not_reached(&self) -> Vec<&str> {
        self.reached.iter().filter(|(_, is)| !**is).map(|(name, _)| name.as_str()).collect()
    }

    /// The scenarios of a whole search that it has ended before.
    pub(super) fn not_run(&self, args: &PeersArgs) -> Vec<&'static str> {
        let is_whole_search = args.seeds.is_none() && args.scenario.is_none();
        let is_due = |it: &Directed| {
            is_whole_search
                && is_wanted(it, args, self.features.contains(&Feature::Store))
                && self.can_run(it)
        };
        let due = Directed::TABLE.iter().copied().filter(is_due).map(|directed| directed.name);
        due.filter(|name| !self.reached.contains_key(*name)).collect()
    }

    /// Returns true if the program has what the scenario needs.
    pub(super) fn can_run(&self, directed: &Directed) -> bool {
        needs_of(directed).iter().all(|feature| self.features.contains(feature))
    }

    /// The reasons why the search is not green although it has found nothing.
    pub(super) fn gaps(&self, args: &PeersArgs) -> Vec<String> {
        let has_snapshots = self.features.contains(&Feature::Snapshots);
        let is_whole_search = args.seeds.is_none() && args.scenario.is_none();
        let expects_snapshots =
            args.snapshots || has_snapshots && is_whole_search && !args.no_snapshots;
        let met = self.coverage.met;
        let snapshots = match (met.snapshots_made, met.snapshots_installed) {
            _ if !expects_snapshots => None,
            _ if !has_snapshots => {
                Some("--snapshots made none, because your Raft has no code for them")
            }
            (0, _) => Some(
                "no snapshot was made: the log never got shorter when a peer was asked for one",
            ),
            (_, 0) if is_whole_search => Some("snapshots were made, but no peer has installed one"),
            _ => None,
        };
        let scenario = args.scenario.as_ref().filter(|name| self.reached.get(*name) != Some(&true));
        let gaps = [
            lab::unread(&self.coverage),
            snapshots.map(String::from),
            too_many_undecided(met.undecided, self.runs),
            scenario.map(|name| format!("your Raft never got into the situation of {name}")),
        ];
        gaps.into_iter().flatten().collect()
    }
}
