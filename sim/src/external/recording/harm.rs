//! Tells the findings that damage a cluster from those that it survives.
//!
//! What follows a harmful finding is its consequence. A harmless one must hide nothing: a run goes
//! on after it, and later findings have their own causes.

use super::{Finding, Recording, Symptom};

/// Returns true if a rule is broken, but no log, leader or client is the worse for it so far. A
/// broken task does not count as harmless.
pub fn is_harmless(recording: &Recording, finding: &Finding) -> bool {
    match recording.wrong_messages.alone_as(finding) {
        Some(_) => !recording.origin.tasks,
        None => finding.symptom.is_harmless(),
    }
}

impl Symptom {
    pub(super) fn is_harmless(self) -> bool {
        matches!(self, Self::CommitFalls | Self::OwnVoteGivenAway)
    }
}

/// The first harmful finding, or else the first.
pub fn main_finding(recording: &Recording) -> Option<&Finding> {
    recording.first_harmful().or(recording.findings.first())
}

impl Recording {
    pub(super) fn first_harmful(&self) -> Option<&Finding> {
        self.findings.iter().find(|finding| !is_harmless(self, finding))
    }
}
