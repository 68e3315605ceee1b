//! Tells the findings that damage a cluster from those that it survives.
//!
//! A harmless one must hide nothing: a run goes on after it, and nothing is its consequence.

use super::assertion::failed_assertion;
use super::raftstore::raftstore_findings;
use super::{Finding, Recording, Symptom};
use crate::scenario::moment::Moment;

/// Returns true if a rule is broken, but no log, leader or client is the worse for it so far. A
/// broken task does not count as harmless.
pub fn is_harmless(recording: &Recording, finding: &Finding) -> bool {
    match finding.symptom {
        Symptom::WrongMessage(_) => !recording.header.tasks,
        other => other.is_harmless(),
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
    recording.findings.get(recording.header.finding?)
}

/// Returns true if the recording was saved for its panic, whatever else it shows.
pub fn is_saved_for_panic(recording: &Recording) -> bool {
    let rule = recording.header.cause.as_ref().and_then(|cause| cause.split('/').next());
    rule == Some("panic") && recording.first_panic.is_some()
}

/// The moment that shows best what went wrong.
pub fn opening_moment(recording: &Recording) -> Option<Moment> {
    let of_raftstore = raftstore_findings(recording);
    let assertion = failed_assertion(recording).map(|it| it.moment);
    if let Some(cause) =
        recording.header.cause.as_ref().filter(|_| named_finding(recording).is_none())
    {
        let named = of_raftstore.iter().find(|it| it.rule.word() == cause);
        return Some(named.map(|it| it.moment).or(assertion).unwrap_or(recording.end()));
    }
    (named_finding(recording).map(Finding::moment))
        .or(assertion)
        .or(main_finding(recording).map(Finding::moment))
        .or(of_raftstore.first().map(|it| it.moment))
        .or(recording.stall.as_ref().map(|_| recording.end()))
}

/// Returns true if the recording has a stall, and nothing worse that it was saved for.
pub fn is_about_stall(recording: &Recording) -> bool {
    let finding = match recording.header.cause {
        Some(_) => named_finding(recording),
        None => recording.first_harmful().filter(|_| !recording.header.tasks),
    };
    recording.stall.is_some() && finding.is_none_or(|it| it.violation.invariant.is_liveness())
}

impl Recording {
    /// The first finding that is a stall, or that accounts for one. If there is none, the driver
    /// has cut its recording after some other harmful finding, but a test goes on.
    pub(super) fn first_obstacle(&self) -> Option<&Finding> {
        let mut harmful = self.findings.iter().filter(|finding| !is_harmless(self, finding));
        let cut = self.first_harmful().filter(|_| self.header.hidden_faults);
        harmful.find(|it| it.symptom.can_stall()).or(cut)
    }

    pub(super) fn first_harmful(&self) -> Option<&Finding> {
        self.findings.iter().find(|finding| !is_harmless(self, finding))
    }
}
