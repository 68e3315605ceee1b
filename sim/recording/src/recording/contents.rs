//! Finds out which kinds of facts a recording contains. They decide which invariants can be judged.

use raft_model::invariants::Invariant;

use super::{Action, ClientAction, Event, Header, MessageType, Recording};

/// A kind of facts that an invariant needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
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
    /// The members: all peers for the whole run, or those that `members` lines name.
    Members,
    /// Times by which a healthy cluster must have made progress.
    Deadlines,
    /// The requests of clients and their answers.
    Clients,
    /// The data on disks and in snapshots. No recording contains it.
    Internals,
    /// Snapshots that a state machine gets.
    Snapshots,
    /// Times that are no steps.
    Clock,
}

/// A set of [`Content`]s.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Contents(u16);

impl Contents {
    pub(super) fn new(events: &[Event], header: &Header) -> Self {
        let mut bits = 0;
        let mut add = |content: Content, has: bool| bits |= u16::from(has) << content as u16;
        add(Content::Members, !header.members_change);
        add(Content::Clock, !header.steps);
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
                Action::Apply { index, snapshot: true, .. } => add(Content::Snapshots, *index > 0),
                Action::Apply { .. } => add(Content::Applies, true),
                Action::Members { .. } => add(Content::Members, true),
                Action::Crash { .. } => add(Content::Crashes, true),
                Action::Expect { .. } => add(Content::Deadlines, true),
                Action::Client(action) => {
                    add(Content::Clients, matches!(**action, ClientAction::Answer(_)));
                }
                _ => {}
            }
        }
        Self(bits)
    }

    pub(super) fn has(self, content: Content) -> bool {
        self.0 & 1 << content as u16 != 0
    }

    pub(super) fn remove(&mut self, content: Content) {
        self.0 &= !(1 << content as u16);
    }

    fn of_elections(mut self) -> Self {
        for content in [Content::Logs, Content::Commits, Content::Applies, Content::Snapshots] {
            self.remove(content);
        }
        self
    }

    pub(super) fn with(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }

    pub(super) fn missing_for(self, invariant: Invariant) -> Option<Content> {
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
            Invariant::SnapshotFidelity => &[Snapshots],
            Invariant::Quiet => &[Roles, Terms, Messages, Clock],
            Invariant::Membership
            | Invariant::DiskMirror
            | Invariant::Determinism
            | Invariant::Undisturbed => &[Internals],
        };
        [OwnCluster].iter().chain(needed).copied().find(|content| !self.has(*content))
    }
}

impl Recording {
    /// Returns true if some line has facts of this kind.
    pub fn has(&self, content: Content) -> bool {
        self.contents.has(content)
    }

    /// Returns true if facts of this kind would have lines. A student's Raft reports all that it
    /// does, so what has no line has not happened.
    pub(super) fn would_show(&self, content: Content) -> bool {
        self.has(content) || self.header.stage.is_some()
    }

    /// Returns a kind of facts that `invariant` needs and the recording lacks. None if the
    /// invariant can be judged.
    pub fn missing_for(&self, invariant: Invariant) -> Option<Content> {
        self.judged_contents().missing_for(invariant)
    }

    /// The contents without those of a part that is not written yet.
    pub(super) fn judged_contents(&self) -> Contents {
        if self.header.elections_only { self.contents.of_elections() } else { self.contents }
    }
}

/// Returns true if the invariant can be judged for a Raft that cannot replicate yet.
pub fn applies_to_elections(invariant: Invariant) -> bool {
    Contents(u16::MAX).of_elections().missing_for(invariant).is_none()
}

/// Returns true if the test impersonates a peer in the case that begins with these events. Such a
/// test also invents logs and states, so the test itself may break the invariants.
pub(super) fn is_staged(events: &[Event]) -> bool {
    let mut case = events.iter().take_while(|event| event.action != Action::Case);
    case.any(|event| event.action.sent().is_some_and(|(_, _, message)| message.by_test))
}
