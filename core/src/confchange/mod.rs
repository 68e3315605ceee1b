//! Membership changes, as pure functions that return the new members (section 6, thesis 4).
//!
//! A *simple* change adds or removes at most one voter. The majorities before and after it then
//! have a peer in common. A larger change needs a *joint* configuration, in which the majorities of
//! the old voters and of the new voters must both agree:
//!
//! ```text
//! (1 2 3) ── enter joint: +4 +5 −1 −2 ──► (3 4 5)&&(1 2 3) ── leave joint ──► (3 4 5)
//! ```
//!
//! A [`Changer`] does not modify the current members. It returns the new members or an error.

mod convert;
mod replay;
mod stated;

pub use self::convert::{check, conf_change_of, enters_joint, leaves_joint};
pub(crate) use self::replay::{Origin, Replay, is_result_of, may_be_approximate, may_lead_to};
pub(crate) use self::stated::members_at;
use crate::error::ConfChangeError;
use crate::proto::eraftpb::{ConfChangeSingle, ConfChangeType, ConfChangeV2, ConfState};
use crate::quorum::{JointConfig, Majority};
use crate::tracker::{Configuration, ProgressTracker};

/// Calculates the members after a change.
#[derive(Clone, Copy, Debug)]
pub struct Changer<'a> {
    /// The current members.
    pub tracker: &'a ProgressTracker,
    /// The last index of the log. The leader starts to probe the log of a new member at this index.
    pub last_index: u64,
}

type Changed = Result<ProgressTracker, ConfChangeError>;

impl Changer<'_> {
    /// Applies a change in the way that it requests: as a simple change, or by entering or leaving
    /// a joint configuration.
    ///
    /// # Errors
    /// See [`simple`](Self::simple), [`enter_joint`](Self::enter_joint) and
    /// [`leave_joint`](Self::leave_joint).
    pub fn change(&self, change: &ConfChangeV2) -> Changed {
        if leaves_joint(change) {
            self.leave_joint()
        } else if let Some(auto_leave) = enters_joint(change)? {
            self.enter_joint(auto_leave, &change.changes)
        } else {
            self.simple(&change.changes)
        }
    }

    /// Applies a change of at most one voter.
    ///
    /// # Errors
    /// Returns an error if the configuration is joint, if more than one voter changes, or if no
    /// voter is left.
    pub fn simple(&self, changes: &[ConfChangeSingle]) -> Changed {
        let voters = &self.tracker.configuration.voters;
        if voters.is_joint() {
            return Err(ConfChangeError::SimpleInJoint);
        }
        let mut next = self.tracker.clone();
        self.apply(&mut next, changes)?;
        let incoming = &next.configuration.voters.incoming;
        let removed = voters.incoming.iter().filter(|&id| !incoming.contains(id)).count();
        let added = incoming.iter().filter(|&id| !voters.incoming.contains(id)).count();
        if removed + added > 1 {
            return Err(ConfChangeError::NotSimple);
        }
        Ok(checked(next))
    }

    /// Starts a change of any size. After it the old voters and the new voters must both agree.
    ///
    /// # Errors
    /// Returns an error if the configuration is already joint, if it has no voters, or if no voter
    /// is left.
    pub fn enter_joint(&self, auto_leave: bool, changes: &[ConfChangeSingle]) -> Changed {
        let mut next = self.tracker.clone();
        let voters = &mut next.configuration.voters;
        if voters.is_joint() {
            return Err(ConfChangeError::AlreadyJoint);
        }
        if voters.incoming.is_empty() {
            return Err(ConfChangeError::NoVotersToJoin);
        }
        voters.outgoing = voters.incoming.clone();
        self.apply(&mut next, changes)?;
        next.configuration.auto_leave = auto_leave;
        Ok(checked(next))
    }

    /// Ends a joint configuration. The old voters are removed or become learners.
    ///
    /// # Errors
    /// Returns an error if the configuration is not joint.
    pub fn leave_joint(&self) -> Changed {
        let mut next = self.tracker.clone();
        let configuration = &mut next.configuration;
        if !configuration.voters.is_joint() {
            return Err(ConfChangeError::NotJoint);
        }
        let outgoing = core::mem::take(&mut configuration.voters.outgoing);
        let to_learners = core::mem::take(&mut configuration.learners_next);
        configuration.auto_leave = false;
        for id in to_learners.iter() {
            next.configuration.learners.insert(id);
            if let Some(progress) = next.get_mut(id) {
                progress.is_learner = true;
            }
        }
        for id in outgoing.iter() {
            if !next.configuration.contains(id) {
                next.remove(id);
            }
        }
        Ok(checked(next))
    }

    /// Applies changes to the incoming voters and the learners. It skips a change whose `node_id`
    /// is 0, because an application cancels a change by setting this id to 0.
    fn apply(
        &self,
        next: &mut ProgressTracker,
        changes: &[ConfChangeSingle],
    ) -> Result<(), ConfChangeError> {
        for change in changes.iter().filter(|change| change.node_id != 0) {
            let number = change.change_type;
            let kind = ConfChangeType::try_from(number)
                .map_err(|_| ConfChangeError::UnknownType(number))?;
            match kind {
                ConfChangeType::AddNode => self.make_voter(next, change.node_id),
                ConfChangeType::AddLearnerNode => self.make_learner(next, change.node_id),
                ConfChangeType::RemoveNode => remove(next, change.node_id),
            }
        }
        if next.configuration.voters.incoming.is_empty() {
            return Err(ConfChangeError::NoVoters);
        }
        Ok(())
    }

    fn make_voter(&self, next: &mut ProgressTracker, id: u64) {
        next.insert(id, self.last_index.max(1), false);
        if let Some(progress) = next.get_mut(id) {
            progress.is_learner = false;
        }
        next.configuration.learners.remove(id);
        next.configuration.learners_next.remove(id);
        next.configuration.voters.incoming.insert(id);
    }

    /// Adds a learner, or makes a voter a learner. A voter of the outgoing half stays a voter until
    /// the joint configuration ends.
    fn make_learner(&self, next: &mut ProgressTracker, id: u64) {
        next.insert(id, self.last_index.max(1), true);
        let configuration = &mut next.configuration;
        if configuration.learners.contains(id) {
            return;
        }
        configuration.voters.incoming.remove(id);
        if configuration.voters.outgoing.contains(id) {
            configuration.learners_next.insert(id);
            return;
        }
        configuration.learners.insert(id);
        if let Some(progress) = next.get_mut(id) {
            progress.is_learner = true;
        }
    }
}

/// Removes a voter or learner. A voter of the outgoing half stays a voter until the joint
/// configuration ends.
fn remove(next: &mut ProgressTracker, id: u64) {
    let configuration = &mut next.configuration;
    configuration.voters.incoming.remove(id);
    configuration.learners.remove(id);
    configuration.learners_next.remove(id);
    if !configuration.voters.outgoing.contains(id) {
        next.remove(id);
    }
}

/// Creates the members that `state` describes, with the limits of `tracker`. Duplicates in a list
/// are ignored.
///
/// # Errors
/// Returns an error if no sequence of changes leads to this state.
pub fn restore(tracker: &ProgressTracker, state: &ConfState, last_index: u64) -> Changed {
    let set = |ids: &[u64]| ids.iter().copied().collect::<Majority>();
    let configuration = Configuration {
        voters: JointConfig { incoming: set(&state.voters), outgoing: set(&state.voters_outgoing) },
        learners: set(&state.learners),
        learners_next: set(&state.learners_next),
        auto_leave: state.auto_leave,
    };
    check_state(&configuration)?;
    let mut next = tracker.emptied();
    let Configuration { voters, learners, .. } = &configuration;
    for id in voters.ids().iter() {
        next.insert(id, last_index.max(1), false);
    }
    for id in learners.iter() {
        next.insert(id, last_index.max(1), true);
    }
    next.configuration = configuration;
    Ok(checked(next))
}

/// Checks that a sequence of changes can lead to these members.
fn check_state(state: &Configuration) -> Result<(), ConfChangeError> {
    let Configuration { voters, learners, learners_next, auto_leave } = state;
    let (incoming, outgoing) = (&voters.incoming, &voters.outgoing);
    let joint = !outgoing.is_empty();
    if incoming.is_empty() && (joint || !learners.is_empty()) {
        return Err(ConfChangeError::NoVoters);
    }
    let nobody = [incoming, outgoing, learners, learners_next].iter().any(|ids| ids.contains(0));
    let both =
        learners.meets(incoming) || learners.meets(outgoing) || learners_next.meets(incoming);
    // A future learner must still be a voter in the outgoing half.
    let stays = learners_next.iter().all(|id| outgoing.contains(id));
    if nobody || both || !stays || (*auto_leave && !joint) {
        return Err(ConfChangeError::Contradiction);
    }
    Ok(())
}

/// Checks properties that every result must have.
fn checked(next: ProgressTracker) -> ProgressTracker {
    let configuration = &next.configuration;
    let voters = &configuration.voters;
    debug_assert!(
        configuration.learners.iter().all(|id| !voters.contains(id)),
        "peer is both a voter and a learner: {configuration}"
    );
    debug_assert!(
        configuration.learners_next.iter().all(|id| voters.outgoing.contains(id)),
        "peer in learners_next is not an outgoing voter: {configuration}"
    );
    debug_assert!(
        next.iter().all(|(id, p)| {
            next.contains(id) && p.is_learner == configuration.learners.contains(id)
        }),
        "{configuration}"
    );
    next
}

#[cfg(test)]
mod tests;
