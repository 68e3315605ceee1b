//! Coverage: how often runs had each fault, message and decision.

use std::collections::BTreeMap;

use raft_core::eraftpb::MessageType;
use raft_model::scenario::nemesis::FaultClass;

use super::rule_coverage::{OutcomeCounts, RuleOutcome};
use crate::world::counters::{Counters, Effect};

/// Counts the faults, messages and decisions of one or more runs.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Coverage {
    /// The number of uses of each fault class.
    pub faults: BTreeMap<FaultClass, u64>,
    /// The counters of the simulated clusters.
    pub(super) counters: Counters,
    /// The count of each answer of each rule. Empty if the answers were not counted.
    pub(super) branches: OutcomeCounts,
    /// True if the checks of a run have ended early, because a disk lost durable data.
    pub(super) has_lost_durable_data: bool,
}

impl Coverage {
    /// Returns the number of times that a fault or a request had this effect.
    pub(crate) fn effect(&self, effect: Effect) -> u64 {
        self.counters.effect(effect)
    }

    /// Number of messages of this type that arrived.
    pub(crate) fn messages(&self, kind: MessageType) -> u64 {
        self.counters.messages(kind)
    }

    /// Returns the number of times that a rule gave this answer.
    pub(crate) fn branch(&self, branch: RuleOutcome) -> u64 {
        self.branches.of(branch)
    }

    /// Number of committed entries.
    pub fn commits(&self) -> u64 {
        self.counters.commits
    }

    /// Number of elected leaders.
    pub fn elections(&self) -> u64 {
        self.counters.elections
    }

    /// Number of answered reads.
    pub fn reads(&self) -> u64 {
        self.counters.reads
    }

    /// Number of answered operations on keys, including reads.
    pub(crate) fn answers(&self) -> u64 {
        self.counters.answers
    }

    /// Number of runs whose history took too long to check. These runs broke no other invariant.
    pub fn undecided(&self) -> u64 {
        self.counters.undecided
    }

    pub fn has_lost_durable_data(&self) -> bool {
        self.has_lost_durable_data
    }

    /// Adds the numbers of another run.
    pub(crate) fn add(&mut self, other: &Self) {
        for (&class, strikes) in &other.faults {
            *self.faults.entry(class).or_default() += strikes;
        }
        self.counters.add(&other.counters);
        self.branches.add(&other.branches);
        self.has_lost_durable_data |= other.has_lost_durable_data;
    }
}
