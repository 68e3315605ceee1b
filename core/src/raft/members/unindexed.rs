//! A replay on a storage without [`Storage::members_index`], as all were before version 0.4.0.
//!
//! The stored members contain an unknown number of the replayed changes. The peer need not know
//! it: a change sets the roles of some peers, so repeating changes in their order ends with the
//! same roles; only the outgoing voters of a stored joint configuration must be kept as they are.
//! A repeated change may not fit, such as a simple one in a joint configuration. Then the
//! stored members contain it, or it has never fitted. Either way the members stay as they are.
//!
//! The members on the way may be some that the cluster never had. The peer does not campaign with
//! them, but the application may put them into a snapshot. So if the log is a *path* from
//! [`Storage::earlier_members`] to the stored members, the peer follows that path instead. It
//! returns to the stored members as soon as the application does anything else.

use alloc::collections::VecDeque;
use alloc::vec::Vec;
use core::ops::Range;

use crate::confchange::{Changer, enters_joint, leaves_joint, restore};
use crate::error::{ConfChangeError, Error, Result};
use crate::proto::eraftpb::{ConfChangeType, ConfChangeV2, ConfState};
use crate::raft::Raft;
use crate::storage::{Storage, stated_members};
use crate::trace::{Event, Tracer};
use crate::tracker::{Configuration, ProgressTracker};
use crate::types::{NONE, StateRole};

#[derive(Clone, Debug)]
pub(super) struct UnindexedReplay {
    stored: ProgressTracker,
    /// The committed changes that remain of the path. The peer is a follower while there are any.
    path: VecDeque<ConfChangeV2>,
    /// The peers that the changes on the path have named so far.
    named_on_path: Vec<u64>,
    /// True if the application has left the path, on which it may have stored older members.
    pub(super) left_path: bool,
    /// The peers whose roles differ from what their last replayed change says, where the peer has
    /// relied on the log for that. A later change must name them, or the replay ends with an error.
    pub(super) in_doubt: Vec<u64>,
    /// The index of a snapshot from this replay whose members may contain later changes.
    unconfirmed_snapshot: Option<u64>,
}

impl UnindexedReplay {
    pub(super) fn new(stored: &ProgressTracker) -> Self {
        Self {
            stored: stored.clone(),
            path: VecDeque::new(),
            named_on_path: Vec::new(),
            left_path: false,
            in_doubt: Vec::new(),
            unconfirmed_snapshot: None,
        }
    }

    /// Goes back to the members `before` the `path`. If they are derived from changes that may have
    /// been refused, it does so only if the path works from them and not from the stored members.
    pub(super) fn follow<S: Storage, T: Tracer>(
        &mut self,
        raft: &mut Raft<S, T>,
        before: ProgressTracker,
        path: Vec<(u64, ConfChangeV2)>,
        is_derived: bool,
    ) {
        let works_from = |members: &ProgressTracker| {
            let end = path.iter().try_fold(members.clone(), |it, (_, change)| {
                Changer { tracker: &it, last_index: 0 }.change(change)
            });
            end.is_ok_and(|it| self.is_stored(&it))
        };
        let is_doubtful = is_derived && (works_from(&self.stored) || !works_from(&before));
        if raft.role != StateRole::Follower || is_doubtful {
            return;
        }
        let committed = path.into_iter().filter(|(index, _)| *index <= raft.log.committed());
        self.path = committed.map(|(_, change)| change).collect();
        if !self.path.is_empty() {
            set_members(raft, before);
        }
    }

    /// Handles a refused change. The peer stays on the path if the change has no effect anyway.
    pub(super) fn refuse<S: Storage, T: Tracer>(&mut self, raft: &mut Raft<S, T>) {
        let next = self.path.front().and_then(|change| raft.changed_by(change).ok());
        if self.path.len() > 1
            && next.is_some_and(|it| it.configuration() == raft.tracker.configuration())
        {
            self.path.pop_front();
        } else {
            self.leave_path(raft);
        }
    }

    pub(super) fn leave_path<S: Storage, T: Tracer>(&mut self, raft: &mut Raft<S, T>) {
        if !self.path.is_empty() {
            (self.path, self.left_path) = (VecDeque::new(), true);
            self.in_doubt.append(&mut self.named_on_path);
            self.in_doubt.retain(|&id| role(&raft.tracker, id) != role(&self.stored, id));
            set_members(raft, self.stored.clone());
        }
    }

    /// Fails if `change` leads to the stored members after an unconfirmed `snapshot`. They may then
    /// contain this change, and so may the snapshot.
    pub(super) fn check_snapshot<S: Storage, T: Tracer>(
        &mut self,
        raft: &Raft<S, T>,
        change: &ConfChangeV2,
        snapshot: Option<u64>,
    ) -> Result<()> {
        self.unconfirmed_snapshot = snapshot.or(self.unconfirmed_snapshot);
        let Some(at) = self.unconfirmed_snapshot else { return Ok(()) };
        let next = raft.changed_by(change);
        if self.is_stored(next.as_ref().unwrap_or(&raft.tracker)) {
            return Err(Error::SnapshotDuringReplay(at));
        }
        Ok(())
    }

    /// Like [`Raft::replay_change`], for the change with which the `rest` of the replay begins.
    pub(super) fn apply<S: Storage, T: Tracer>(
        &mut self,
        raft: &mut Raft<S, T>,
        change: &ConfChangeV2,
        rest: Range<u64>,
    ) -> Result<Option<ConfState>> {
        use ConfChangeError::{AlreadyJoint, NoVoters, NotJoint, SimpleInJoint};
        if self.path.pop_front_if(|next| next == change).is_some()
            && let Some(next) = changed(raft.tracker.clone(), change)
        {
            self.named_on_path.extend(change.changes.iter().map(|step| step.node_id));
            let members = next.conf_state();
            set_members(raft, if self.path.is_empty() { self.stored.clone() } else { next });
            return Ok(Some(members));
        }
        self.leave_path(raft);
        let error = raft.changed_by(change).err();
        let contained = match error {
            Some(AlreadyJoint | NotJoint | SimpleInJoint) => true,
            // For example, each stored voter was once added as a learner, and promoted later.
            Some(NoVoters) => self.is_undone_in(raft, change, rest)?,
            None if leaves_joint(change) && self.is_stored(&raft.tracker) => {
                self.is_entered_in(raft, rest)?
            }
            _ => false,
        };
        let relies_on_log = contained && (self.left_path || error == Some(NoVoters));
        for step in change.changes.iter().filter(|step| step.node_id != NONE) {
            self.in_doubt.retain(|&id| id != step.node_id);
            if relies_on_log && role(&raft.tracker, step.node_id) != step.change_type() {
                self.in_doubt.push(step.node_id);
            }
        }
        Ok(contained.then(|| raft.tracker.conf_state()))
    }

    /// Returns true if leaving out `change` does not matter: each step has no effect, or a
    /// committed change in the `rest` of the replay gives its peer the stored role back.
    fn is_undone_in<S: Storage, T: Tracer>(
        &self,
        raft: &Raft<S, T>,
        change: &ConfChangeV2,
        rest: Range<u64>,
    ) -> Result<bool> {
        let (mut later, end) = (Vec::new(), rest.end.min(raft.log.committed() + 1));
        for found in raft.decoded_changes_in(rest.start + 1..end) {
            later.extend(found?.1.changes.iter().map(|step| (step.node_id, step.change_type())));
        }
        Ok(change.changes.iter().all(|step| {
            let id = step.node_id;
            role(&raft.tracker, id) == step.change_type()
                || later.contains(&(id, role(&self.stored, id)))
        }))
    }

    /// Returns true if the stored joint configuration begins in the `rest` of the replay. The peer
    /// must then not leave it now, because entering it again would give other outgoing voters.
    fn is_entered_in<S: Storage, T: Tracer>(
        &self,
        raft: &Raft<S, T>,
        rest: Range<u64>,
    ) -> Result<bool> {
        let (mut before, mut after) = (None, false);
        for found in raft.decoded_changes_in(rest.start + 1..rest.end) {
            after |= is_entered_by(&self.stored, &found?.1);
        }
        if !after {
            return Ok(false);
        }
        // It may also be the joint configuration that was entered last.
        for found in raft.decoded_changes_in(raft.log.first_index()?..rest.start) {
            let (_, change) = found?;
            if enters_joint(&change).is_ok_and(|joint| joint.is_some()) {
                before = Some(is_entered_by(&self.stored, &change));
            }
        }
        let compacted = || {
            let (_, members) = stated_members(raft.log.storage(), rest.start - 1)?;
            Some(self.is_stored(&restore(&self.stored, &members, 0).ok()?))
        };
        Ok(!before.or_else(compacted).ok_or(Error::MembersIndexUnknown(rest.start))?)
    }

    fn is_stored(&self, members: &ProgressTracker) -> bool {
        members.configuration() == self.stored.configuration()
    }
}

/// Returns true if `members` are joint, and `change` leads to them from their outgoing voters.
pub(super) fn is_entered_by(members: &ProgressTracker, change: &ConfChangeV2) -> bool {
    let ConfState { voters_outgoing: voters, learners, .. } = members.conf_state();
    !voters.is_empty()
        && restore(members, &ConfState { voters, learners, ..ConfState::default() }, 0)
            .and_then(|before| Changer { tracker: &before, last_index: 0 }.change(change))
            .is_ok_and(|after| after.configuration() == members.configuration())
}

/// The members after `change`, or `None` if it does not fit. Entering a joint configuration a
/// second time has no effect.
pub(super) fn changed(members: ProgressTracker, change: &ConfChangeV2) -> Option<ProgressTracker> {
    let next = Changer { tracker: &members, last_index: 0 }.change(change).ok();
    next.or_else(|| is_entered_by(&members, change).then_some(members))
}

/// The role of `id`, as the type of change that gives it.
fn role(members: &ProgressTracker, id: u64) -> ConfChangeType {
    let Configuration { voters, learners, learners_next, .. } = members.configuration();
    if voters.incoming.contains(id) {
        ConfChangeType::AddNode
    } else if learners.contains(id) || learners_next.contains(id) {
        ConfChangeType::AddLearnerNode
    } else {
        ConfChangeType::RemoveNode
    }
}

fn set_members<S: Storage, T: Tracer>(follower: &mut Raft<S, T>, members: ProgressTracker) {
    follower.tracker = members;
    follower.trace(|raft| Event::ConfigurationChanged(raft.tracker.configuration().clone()));
}
