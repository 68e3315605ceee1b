//! Finds out which kinds of facts a recording contains. They decide which invariants can be judged.

use super::checks::is_staged;
use super::{Action, Event, MessageType, Recording};
use crate::invariants::Invariant;

/// A kind of facts that an invariant needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the names say it")]
pub enum Content {
    Terms,
    Roles,
    Votes,
    /// Responses that say whether they grant a vote.
    VoteResponses,
    Logs,
    Commits,
    Applies,
    Messages,
    Crashes,
    /// A cluster in which the test impersonates no peer.
    OwnCluster,
    /// A list of members that holds for the whole run.
    Members,
    /// Times by which a healthy cluster must have made progress.
    Deadlines,
    /// The requests of clients and their answers. No recording contains them.
    Clients,
    /// The data on disks and in snapshots. No recording contains it.
    Internals,
}

/// A set of [`Content`]s.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Contents(u16);

impl Contents {
    pub(super) fn new(events: &[Event], members_change: bool) -> Self {
        let mut bits = 0;
        let mut add = |content: Content, has: bool| bits |= u16::from(has) << content as u16;
        add(Content::Members, !members_change);
        let mut cases = events.split(|event| event.action == Action::Case);
        add(Content::OwnCluster, cases.any(|case| !case.is_empty() && !is_staged(case)));
        for event in events {
            match &event.action {
                Action::State { state, .. } => {
                    add(Content::Terms, state.term.is_some());
                    add(Content::Roles, state.role.is_some());
                    add(Content::Votes, state.vote.is_some());
                    add(Content::Commits, state.commit.is_some());
                }
                Action::Send { message, .. } => {
                    let grants =
                        message.kind == MessageType::VoteResponse && message.reject == Some(false);
                    add(Content::Messages, true);
                    add(Content::Votes, grants);
                    add(Content::VoteResponses, grants);
                }
                Action::Log { .. } => add(Content::Logs, true),
                Action::Apply { .. } => add(Content::Applies, true),
                Action::Crash { .. } => add(Content::Crashes, true),
                Action::Expect { .. } => add(Content::Deadlines, true),
                _ => {}
            }
        }
        Self(bits)
    }
}

impl Recording {
    /// Returns true if some line has facts of this kind.
    pub fn has(&self, content: Content) -> bool {
        self.contents.0 & 1 << content as u16 != 0
    }

    /// Returns a kind of facts that `invariant` needs and the recording lacks. None if the
    /// invariant can be judged.
    pub fn missing_for(&self, invariant: Invariant) -> Option<Content> {
        use Content::*;
        let needed: &[Content] = match invariant {
            Invariant::ElectionSafety => &[Terms, Roles],
            Invariant::VoteOnce => &[Votes],
            Invariant::LeaderAppendOnly => &[Logs, Roles],
            Invariant::LogMatching | Invariant::LogOrder => &[Logs],
            Invariant::LeaderCompleteness | Invariant::CommitRule => &[Logs, Commits, Terms, Roles],
            Invariant::StateMachineSafety if self.has(Logs) && self.has(Commits) => &[],
            Invariant::StateMachineSafety => &[Applies],
            Invariant::CommitDurability => &[Logs, Commits, Members],
            Invariant::Truncation => &[Logs, Commits],
            Invariant::Monotonicity => &[Terms],
            Invariant::Outbox => &[Logs, Messages, Crashes],
            Invariant::Convergence | Invariant::MajorityProgress => &[Deadlines, Roles],
            Invariant::ReadFreshness
            | Invariant::Linearizability
            | Invariant::ExactlyOnce
            | Invariant::AcknowledgedWrites => &[Clients],
            Invariant::SnapshotFidelity
            | Invariant::Membership
            | Invariant::DiskMirror
            | Invariant::Determinism
            | Invariant::Quiet
            | Invariant::Undisturbed => &[Internals],
        };
        [OwnCluster].iter().chain(needed).copied().find(|content| !self.has(*content))
    }
}
