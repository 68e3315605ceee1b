//! Tells the findings that damage a cluster from those that it survives.
//!
//! What follows a harmful finding is its consequence. A harmless one must hide nothing: a run goes
//! on after it, and later findings have their own causes.

use super::raftstore::raftstore_findings;
use super::{Finding, Recording, Symptom};
use crate::scenario::moment::Moment;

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

/// The finding for which the recording was saved, or else the first harmful one, or else the first.
pub fn main_finding(recording: &Recording) -> Option<&Finding> {
    named_finding(recording).or(recording.first_harmful()).or(recording.findings.first())
}

/// The finding for which the recording was saved.
pub fn named_finding(recording: &Recording) -> Option<&Finding> {
    recording.findings.get(recording.origin.finding?)
}

/// Returns true if the recording was saved for its panic, whatever else it shows.
pub fn is_saved_for_panic(recording: &Recording) -> bool {
    let rule = recording.origin.cause.as_ref().and_then(|cause| cause.split('/').next());
    rule == Some("panic") && recording.first_panic.is_some()
}

/// The moment that shows best what went wrong.
pub fn opening_moment(recording: &Recording) -> Option<Moment> {
    let of_raftstore = raftstore_findings(recording);
    if let Some(cause) =
        recording.origin.cause.as_ref().filter(|_| named_finding(recording).is_none())
    {
        let named = of_raftstore.iter().find(|it| it.rule.word() == cause);
        return Some(named.map_or(recording.end(), |it| it.moment));
    }
    (main_finding(recording).map(Finding::moment))
        .or(of_raftstore.first().map(|it| it.moment))
        .or(recording.stall.as_ref().map(|_| recording.end()))
}

impl Recording {
    pub(super) fn first_harmful(&self) -> Option<&Finding> {
        self.findings.iter().find(|finding| !is_harmless(self, finding))
    }
}
