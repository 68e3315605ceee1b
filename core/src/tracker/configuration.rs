//! The voters and learners of a cluster.

use alloc::vec::Vec;
use core::fmt;

use crate::proto::eraftpb::ConfState;
use crate::quorum::{JointConfig, Majority};

/// The members of a cluster.
///
/// - A peer is never a voter and a learner at the same time.
/// - `learners_next` contains voters of the outgoing half. They become learners when the joint
///   configuration ends.
/// - `outgoing`, `learners_next` and `auto_leave` are empty or false unless the configuration is
///   joint.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Configuration {
    /// The members that vote.
    pub voters: JointConfig,
    /// The members that receive the log but do not vote (thesis 4.2.1).
    pub learners: Majority,
    /// Voters that become learners when the joint configuration ends.
    pub learners_next: Majority,
    /// True if the leader leaves the joint configuration automatically.
    pub auto_leave: bool,
}

impl Configuration {
    /// Creates an empty configuration.
    pub const fn new() -> Self {
        Self {
            voters: JointConfig { incoming: Majority::new(), outgoing: Majority::new() },
            learners: Majority::new(),
            learners_next: Majority::new(),
            auto_leave: false,
        }
    }

    /// The members as a protocol message.
    pub fn conf_state(&self) -> ConfState {
        let ids = |set: &Majority| -> Vec<u64> { set.iter().collect() };
        ConfState {
            voters: ids(&self.voters.incoming),
            learners: ids(&self.learners),
            voters_outgoing: ids(&self.voters.outgoing),
            learners_next: ids(&self.learners_next),
            auto_leave: self.auto_leave,
        }
    }

    /// Returns true if there are no members.
    #[inline]
    pub fn is_empty(&self) -> bool {
        self.voters.incoming.is_empty() && self.learners.is_empty()
    }

    /// Returns true if `id` is a member in any role.
    #[inline]
    pub fn contains(&self, id: u64) -> bool {
        self.voters.contains(id) || self.learners.contains(id)
    }
}

/// Prints the members as etcd does, with hexadecimal ids: `voters=(1 2)&&(3) learners=(4)
/// learners_next=(5) autoleave`.
impl fmt::Display for Configuration {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "voters={}", self.voters)?;
        if !self.learners.is_empty() {
            write!(f, " learners={}", self.learners)?;
        }
        if !self.learners_next.is_empty() {
            write!(f, " learners_next={}", self.learners_next)?;
        }
        if self.auto_leave {
            f.write_str(" autoleave")?;
        }
        Ok(())
    }
}
