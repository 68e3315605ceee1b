//! Changes that are applied to members which may already contain them.
//!
//! Changes of raft-rs and of versions before 0.8.0 do not state the members, so a replay may have
//! to begin with members from an unknown later index. It still ends with the right ones, because
//! the last change that names a peer decides its *role*: voter, learner or neither.
//!
//! On the way, the members are *approximate*: each peer has its true role, or one that a later
//! change gives it. A replay may also begin with such members, so the application may store them.
//! No other peer must get them, because they may have a quorum that the cluster never had.

use alloc::collections::VecDeque;
use alloc::vec::Vec;

use super::{Changed, Changer, enters_joint, leaves_joint, restore};
use crate::error::ConfChangeError;
use crate::proto::eraftpb::ConfChangeType::{self, AddLearnerNode, AddNode, RemoveNode};
use crate::proto::eraftpb::{ConfChangeSingle, ConfChangeV2, ConfState};
use crate::tracker::{Configuration, ProgressTracker};

/// A replay of the changes that were in the log at a start.
#[derive(Clone, Debug, Default)]
pub(crate) struct Replay {
    /// The members with which the replay began.
    first: Configuration,
    /// The changes that are still to come, with their indices.
    rest: VecDeque<(u64, ConfChangeV2)>,
    knows_log: bool,
    /// True if the latest change that entered a joint configuration has led to the current members.
    /// `None` if the log has lost that change.
    is_entered: Option<bool>,
    /// If the replay has left `first` without knowing whether it was entered yet: the steps back to
    /// its outgoing voters, for the peers that no change has named since.
    to_outgoing: Vec<ConfChangeSingle>,
    /// The steps that would have left no voter. Their peers vote until a later change decides.
    postponed: Vec<ConfChangeSingle>,
    origin: Origin,
}

/// The source of the members with which a [`Replay`] begins.
///
/// A change may leave no voter because the members are approximate. But raft-rs also commits
/// changes that really remove the last voter, and no peer applies those.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Origin {
    /// The storage has named their index.
    #[default]
    Indexed,
    /// A change states them, or they come from a snapshot and the log leads to the stored ones.
    Snapshot,
    /// The log leads from them to the stored ones, but a storage may take its latest members for
    /// the first ones.
    FirstMembers,
    /// Nothing shows their index.
    Unknown,
}

impl Replay {
    pub(crate) fn new(first: Configuration, origin: Origin) -> Self {
        Self { first, origin, ..Self::default() }
    }

    /// Returns true if the replay must [know the log](Self::learn_log) before it applies `change`.
    /// Most replays never have to.
    pub(crate) fn needs_log(&self, from: Changer<'_>, change: &ConfChangeV2) -> bool {
        let leaves_no_voter = || matches!(from.change(change), Err(ConfChangeError::NoVoters));
        !self.knows_log && (self.first.voters.is_joint() || leaves_no_voter())
    }

    /// Takes the `changes` of the log with their indices. The next one to apply is at `index`.
    pub(crate) fn learn_log(&mut self, changes: VecDeque<(u64, ConfChangeV2)>, index: u64) {
        let enters = |change| enters_joint(change).is_ok_and(|it| it.is_some());
        let entered_by = changes.iter().rfind(|(at, change)| *at < index && enters(change));
        self.is_entered = entered_by.map(|(_, change)| is_result_of(&self.first, change));
        (self.rest, self.knows_log) = (changes, true);
    }

    /// Calculates the members after the `change` at `index`. Joint members stay as they are until
    /// the change that leaves them, because they contain all changes before it.
    pub(crate) fn apply(
        &mut self,
        from: Changer<'_>,
        index: u64,
        change: &ConfChangeV2,
    ) -> Changed {
        self.pass(index);
        let is_joint = from.tracker.configuration.voters.is_joint();
        if leaves_joint(change) {
            return if is_joint { self.leave_joint(from) } else { Ok(from.tracker.clone()) };
        }
        let auto_leave = enters_joint(change)?;
        if auto_leave.is_some() {
            self.is_entered = Some(!is_joint || is_result_of(&from.tracker.configuration, change));
        }
        if is_joint {
            return Ok(from.tracker.clone());
        }
        let reentered = from.with_steps(None, &self.to_outgoing).and_then(|outgoing| {
            Changer { tracker: &outgoing, ..from }.with_steps(auto_leave, &change.changes)
        });
        let is_open = |step: &ConfChangeSingle| steps(change).all(|(id, _)| id != step.node_id);
        self.to_outgoing.retain(is_open);
        self.postponed.retain(is_open);
        match reentered {
            Ok(members) if auto_leave.is_some() && members.configuration == self.first => {
                Ok(members)
            }
            _ => self.with_a_voter(from, auto_leave, change.changes.clone()),
        }
    }

    /// Calculates the members after the application has refused the change at `index`.
    pub(crate) fn refuse(&mut self, from: Changer<'_>, index: u64) -> Changed {
        self.pass(index);
        let is_due =
            |step: &ConfChangeSingle| self.later_steps().all(|it| it != (step.node_id, AddNode));
        let (due, postponed) = self.postponed.iter().copied().partition(is_due);
        self.postponed = postponed;
        self.with_a_voter(from, None, due)
    }

    /// The index of a later change that may have been applied before, and whose quorums need not
    /// overlap the current ones. With an index of the members, the commit index would show that.
    pub(crate) fn undecided_change(&self) -> Option<u64> {
        if self.to_outgoing.is_empty() || self.origin == Origin::Indexed {
            return None;
        }
        self.rest.iter().find(|(_, change)| is_result_of(&self.first, change)).map(|(at, _)| *at)
    }

    fn pass(&mut self, index: u64) {
        while self.rest.pop_front_if(|(at, _)| *at <= index).is_some() {}
    }

    fn later_steps(&self) -> impl Iterator<Item = (u64, ConfChangeType)> {
        self.rest.iter().flat_map(|(_, change)| steps(change))
    }

    /// Leaves a joint configuration, unless it is a later one than the change leaves. Entering that
    /// a second time would give other outgoing voters.
    fn leave_joint(&mut self, from: Changer<'_>) -> Changed {
        let members = &from.tracker.configuration;
        let enters = |(_, change): &(u64, ConfChangeV2)| is_result_of(members, change);
        if self.is_entered != Some(true) && self.rest.iter().any(enters) {
            if self.is_entered.is_some() {
                return Ok(from.tracker.clone());
            }
            self.to_outgoing = steps_to_outgoing(members);
        }
        from.leave_joint()
    }

    /// Takes the steps of a change. If they leave no voter, the true voters are hidden by their
    /// later removal. Another peer then votes early, or the steps are left to later changes.
    fn with_a_voter(
        &mut self,
        from: Changer<'_>,
        auto_leave: Option<bool>,
        mut taken: Vec<ConfChangeSingle>,
    ) -> Changed {
        let result = from.with_steps(auto_leave, &taken);
        if !matches!(result, Err(ConfChangeError::NoVoters)) {
            return result;
        }
        let members = &from.tracker.configuration;
        let is_hidden = |(id, role)| role != AddNode && !members.voters.contains(id);
        if !self.later_steps().any(is_hidden) {
            return result;
        }
        if !self.to_outgoing.is_empty() {
            // The joint members that the replay has left were later ones.
            (self.to_outgoing, self.is_entered) = (Vec::new(), Some(false));
            return restore(from.tracker, &self.first.conf_state(), from.last_index);
        }
        let is_overridden = |step: &ConfChangeSingle| {
            role(members, step.node_id) == step.change_type()
                || self
                    .later_steps()
                    .any(|it| it == (step.node_id, role(&self.first, step.node_id)))
        };
        let Some(id) = self.early_voter(members, &taken) else {
            return if taken.iter().all(is_overridden) { Ok(from.tracker.clone()) } else { result };
        };
        let last = taken.iter().rfind(|step| step.node_id == id);
        self.postponed.push(last.copied().unwrap_or(step(id, role(members, id))));
        taken.push(step(id, AddNode));
        from.with_steps(auto_leave, &taken)
    }

    /// A peer that a later change makes a voter, unless the `members` may be exact.
    fn early_voter(&self, members: &Configuration, taken: &[ConfChangeSingle]) -> Option<u64> {
        let added = || self.later_steps().filter(|(_, role)| *role == AddNode).map(|(id, _)| id);
        // The change that has added one of the first voters was not refused.
        let certain = added().find(|id| self.first.voters.incoming.contains(*id));
        let current = ConfChangeV2 { changes: taken.into(), ..ConfChangeV2::default() };
        let changes = [current].into_iter().chain(self.rest.iter().map(|(_, it)| it.clone()));
        match self.origin {
            Origin::Indexed | Origin::Snapshot => None,
            Origin::FirstMembers => certain
                .filter(|_| may_lead_to::<()>(members, changes.map(Ok), &self.first) == Ok(true)),
            Origin::Unknown => certain.or(added().next()),
        }
    }
}

impl Changer<'_> {
    /// Takes any number of `steps`. With `auto_leave` they enter a joint configuration.
    fn with_steps(&self, auto_leave: Option<bool>, steps: &[ConfChangeSingle]) -> Changed {
        if let Some(auto_leave) = auto_leave {
            return self.enter_joint(auto_leave, steps);
        }
        let mut next = self.tracker.clone();
        self.apply(&mut next, steps).map(|()| next)
    }
}

fn step(node_id: u64, role: ConfChangeType) -> ConfChangeSingle {
    ConfChangeSingle { change_type: role.into(), node_id }
}

/// The peers that `change` names, each with its new role.
fn steps(change: &ConfChangeV2) -> impl Iterator<Item = (u64, ConfChangeType)> {
    change.changes.iter().map(|step| (step.node_id, step.change_type())).filter(|(id, _)| *id != 0)
}

/// The role of `id`, as the type of change that gives it.
fn role(members: &Configuration, id: u64) -> ConfChangeType {
    if members.voters.incoming.contains(id) {
        AddNode
    } else if members.learners.contains(id) || members.learners_next.contains(id) {
        AddLearnerNode
    } else {
        RemoveNode
    }
}

/// The steps from the incoming voters of `members` to their outgoing ones.
fn steps_to_outgoing(members: &Configuration) -> Vec<ConfChangeSingle> {
    let (incoming, outgoing) = (&members.voters.incoming, &members.voters.outgoing);
    let left = outgoing.iter().filter(|id| !incoming.contains(*id)).map(|id| step(id, AddNode));
    let joined = incoming.iter().filter(|id| !outgoing.contains(*id));
    left.chain(joined.map(|id| step(id, RemoveNode))).collect()
}

/// Returns true if `change` enters the joint configuration `members`, or if it leaves one and
/// `members` are not joint.
pub(crate) fn is_result_of(members: &Configuration, change: &ConfChangeV2) -> bool {
    if !members.voters.is_joint() {
        return leaves_joint(change);
    }
    let ConfState { voters_outgoing: voters, learners, .. } = members.conf_state();
    restore(&ProgressTracker::new(1, 0), &ConfState { voters, learners, ..Default::default() }, 0)
        .and_then(|before| Changer { tracker: &before, last_index: 0 }.change(change))
        .is_ok_and(|after| after.configuration == *members)
}

/// Returns true if `members` may be approximate, given the `changes` that follow them.
pub(crate) fn may_be_approximate<E>(
    members: &Configuration,
    changes: impl Iterator<Item = Result<ConfChangeV2, E>>,
) -> Result<bool, E> {
    for (position, change) in changes.enumerate() {
        let change = change?;
        // Outgoing voters come from the members before, which may have been approximate.
        let may_be_joint = members.voters.is_joint() || position == 0 && leaves_joint(&change);
        if may_be_joint || steps(&change).any(|(id, new)| role(members, id) == new) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Returns true if some of the `changes` after the members `earlier` may lead to `later`. The log
/// does not show which changes the application has refused.
pub(crate) fn may_lead_to<E>(
    earlier: &Configuration,
    mut changes: impl Iterator<Item = Result<ConfChangeV2, E>>,
    later: &Configuration,
) -> Result<bool, E> {
    let ids = |it: &Configuration| [it.voters.ids().as_slice(), it.learners.as_slice()].concat();
    let roles = ids(earlier).into_iter().chain(ids(later)).map(|id| (id, role(later, id)));
    let mut missing = Vec::from_iter(roles.filter(|&(id, new)| role(earlier, id) != new));
    let mut lacks_joint_change =
        earlier.voters.outgoing != later.voters.outgoing || earlier.auto_leave != later.auto_leave;
    while lacks_joint_change || !missing.is_empty() {
        let Some(change) = changes.next().transpose()? else { return Ok(false) };
        missing.retain(|missing| steps(&change).all(|step| step != *missing));
        lacks_joint_change &= !is_result_of(later, &change);
    }
    Ok(true)
}
