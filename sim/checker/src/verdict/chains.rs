//! Finds the root cause of each failure of a run.
//!
//! A failure follows from an earlier one only if their kinds allow it and the run connects them: by a
//! peer and an entry, by a restart, or because the tester complains of the same thing. Otherwise both
//! are causes. `raft-recording` connects violations with each other and with stalls, and this file adds
//! crashes and the tester's message.

use std::cmp::Reverse;

use raft_recording::RaftstoreRule::{self, *};
use raft_recording::go_test::{Complaint, complaints_in};
use raft_recording::stall::{Diagnosis, Stall};
use raft_recording::{Finding, Recording};

use super::cause::{Cause, Harm, Signature};

/// For each of a run's failures, which come in the order of time, the position of its root cause.
pub(super) fn roots(causes: &[Cause]) -> Vec<usize> {
    let mut roots = Vec::new();
    for (position, later) in causes.iter().enumerate() {
        let is_link = |it: &Signature| *it == later.signature || later.follows.contains(it);
        let links = (0..position).filter(|at| is_link(&causes[*at].signature));
        let link = links.min_by_key(|at| (causes[*at].harm, Reverse(*at)));
        roots.push(link.map_or(position, |at| roots[at]));
    }
    roots
}

/// Adds the next failure of a run, and notes which of the earlier ones it follows from.
pub(super) fn append(causes: &mut Vec<Cause>, later: Cause, recording: Option<&Recording>) {
    let leads_to = |earlier: &&Cause| {
        earlier.has_consequences() && recording.is_some_and(|it| earlier.leads_to(&later, it))
    };
    let follows = causes.iter().filter(leads_to).map(|it| it.signature.clone()).collect();
    causes.push(Cause { follows, ..later });
}

/// A cause, with what its recording knows about it.
#[derive(Clone, Copy)]
enum Kind<'a> {
    Violation(&'a Finding),
    Raftstore(RaftstoreRule),
    Stall(&'a Stall),
    /// A missed deadline, a hang or a flood, without a diagnosis.
    NoProgress,
    Crash,
    Race,
    Message,
}

impl Cause {
    fn kind<'a>(&self, recording: &'a Recording) -> Kind<'a> {
        let finding = self.finding.and_then(|at| recording.findings().get(at));
        let stall = recording.stall().filter(|_| self.symptom.is_none());
        match (&self.signature, finding, stall) {
            (Signature::Raftstore(rule), ..) => Kind::Raftstore(*rule),
            _ if self.is_race() => Kind::Race,
            (Signature::Message(_) | Signature::UnitTest(_), ..) => Kind::Message,
            (Signature::Stall(_) | Signature::WrongMessage(..), _, Some(stall)) => {
                Kind::Stall(stall)
            }
            (_, Some(finding), _) if self.harm != Harm::NoProgress => Kind::Violation(finding),
            _ if self.harm == Harm::Crash => Kind::Crash,
            _ => Kind::NoProgress,
        }
    }

    fn leads_to(&self, later: &Self, recording: &Recording) -> bool {
        use Kind::*;
        match (self.kind(recording), later.kind(recording)) {
            // One step of one peer can violate several invariants.
            _ if self.event.is_some() && self.event == later.event => true,
            (_, Race) => false,
            (Violation(earlier), Violation(later)) => recording.leads_to(earlier, later),
            (Violation(earlier), Raftstore(rule)) => rule.follows_symptom(earlier.symptom),
            (Violation(earlier), Stall(stall)) => stall.follows.contains(&earlier.symptom),
            (Violation(earlier), Crash) => recording.leads_to_crash(earlier),
            (Violation(earlier), Message) if later.is_unit_test() => {
                recording.leads_to_assertion(earlier)
            }
            (Violation(earlier), Message) => {
                earlier.symptom.shows_as(later.complaint(), later.harm == Harm::WrongResult)
            }
            (Raftstore(rule), Violation(later)) => rule.leads_to_symptom(later.symptom),
            (Raftstore(ApplyStateUnsaved), Raftstore(ReplicasDiffer)) => {
                let mut all = recording.raftstore_findings().into_iter();
                let until = all.find(|it| it.rule == ReplicasDiffer).map(|it| it.moment.events);
                recording.reads_disk_after(ApplyStateUnsaved, until)
            }
            (Raftstore(rule), Raftstore(later)) => rule.leads_to(later),
            (Raftstore(rule), kind) => self.of_raftstore_leads_to(rule, later, kind, recording),
            (Stall(_) | NoProgress, NoProgress) | (Crash, NoProgress | Crash | Message) => true,
            (Stall(_) | NoProgress, Message) => later.may_be_timeout(),
            _ => false,
        }
    }

    fn of_raftstore_leads_to(
        &self,
        rule: RaftstoreRule,
        later: &Self,
        kind: Kind<'_>,
        recording: &Recording,
    ) -> bool {
        let diagnosis = if let Kind::Stall(stall) = kind { Some(stall.diagnosis()) } else { None };
        let is_message = matches!(kind, Kind::Message);
        match rule {
            // The second `Done` of a callback may wait for ever.
            AnsweredTwice => self.quote.is_some() && self.quote == later.quote,
            _ if diagnosis.is_some_and(Diagnosis::is_blocked) => false,
            // The region goes on with the wrong members or keys.
            StoreMetaDiffers | MembersDiffer | EpochReused => {
                !matches!(kind, Kind::Crash) || recording.panics_in_store_of(rule)
            }
            // Wrong data keeps no request waiting.
            ReplicasDiffer | StaleRead | WrongResponse => {
                is_message && (later.harm == Harm::WrongResult || recording.has_polled_a_store())
            }
            NeverAnswered => match diagnosis {
                Some(diagnosis) => diagnosis == Diagnosis::NoCommands,
                None => !matches!(kind, Kind::Crash) && later.may_be_timeout(),
            },
            // A scan finds the stray keys.
            BatchWrittenTwice if later.harm == Harm::WrongResult => true,
            // The other rules are about the disk, which hurts only when it is read.
            _ if matches!(kind, Kind::Crash) => recording.stops_after(rule),
            RegionUnsaved | DestroyedPeerKept => recording.reads_disk_after(rule, None),
            // A lost term, entry or applied index shows as a further violation.
            _ => false,
        }
    }

    /// What the tester says is wrong. "Apply error" also begins a more exact complaint.
    fn complaint(&self) -> Option<Complaint> {
        complaints_in(&self.line).last()
    }

    /// True if the tester may have waited in vain.
    fn may_be_timeout(&self) -> bool {
        use Complaint::{CommitWithoutMajority, FirstIndex};
        self.harm != Harm::WrongResult
            && !matches!(self.complaint(), Some(CommitWithoutMajority | FirstIndex))
    }
}
