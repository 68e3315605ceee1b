//! Short scenarios that lead any Raft into the situation in which a classic mistake shows.
//!
//! The scenarios cannot choose which peer's timer expires, so they watch the peers and hold or drop
//! messages. They use only faults that Raft must survive. The invariants then judge the run.

mod elections;
mod logs;
mod steps;

use self::steps::{Halt, Step};
use super::cluster::Cluster;
use super::error::ChildError;

/// A directed scenario.
#[derive(Clone, Copy, Debug)]
pub struct Directed {
    /// The name for the command line and for files.
    pub name: &'static str,
    /// The situation in one sentence.
    pub about: &'static str,
    pub(super) peers: u64,
    script: fn(&mut Cluster<'_>) -> Step,
}

impl Directed {
    /// All directed scenarios. The simplest come first, because their recordings are the easiest to
    /// understand.
    pub const ALL: [Self; 13] = [
        Self {
            name: "two-candidates",
            about: "Two candidates of one term ask the same voter.",
            peers: 3,
            script: elections::two_candidates,
        },
        Self {
            name: "voter-restarts",
            about: "A voter restarts between the requests of two candidates of one term.",
            peers: 3,
            script: elections::voter_restarts,
        },
        Self {
            name: "late-candidate",
            about: "A voter hears from its leader, then from another candidate of that term.",
            peers: 3,
            script: elections::late_candidate,
        },
        Self {
            name: "all-restart",
            about: "All peers restart after they have committed commands.",
            peers: 3,
            script: logs::all_restart,
        },
        Self {
            name: "late-append",
            about: "An append arrives after a newer one.",
            peers: 3,
            script: logs::late_append,
        },
        Self {
            name: "late-answer",
            about: "The answer to an append arrives when the leader's log has grown.",
            peers: 3,
            script: logs::late_answer,
        },
        Self {
            name: "late-vote",
            about: "A vote arrives when its candidate is in a later term, which has a leader.",
            peers: 3,
            script: elections::late_vote,
        },
        Self {
            name: "old-entries",
            about: "A new leader replicates entries of an older term, as in figure 8 of the paper.",
            peers: 3,
            script: logs::old_entries,
        },
        Self {
            name: "stale-candidate",
            about: "A candidate has the longest log, but lacks a committed entry.",
            peers: 3,
            script: logs::stale_candidate,
        },
        Self {
            name: "old-leader-returns",
            about: "An old leader returns with entries that must be replaced, then restarts.",
            peers: 3,
            script: logs::old_leader_returns,
        },
        Self {
            name: "stale-tail",
            about: "A leader's only follower has a log that begins right and ends wrong.",
            peers: 3,
            script: logs::stale_tail,
        },
        Self {
            name: "answer-of-old-term",
            about: "The answer to an append arrives when its leader leads again, with another log.",
            peers: 5,
            script: logs::answer_of_old_term,
        },
        Self {
            name: "deaf-leader",
            about: "A majority must elect while an old leader, which hears nothing, keeps sending.",
            peers: 3,
            script: elections::deaf_leader,
        },
    ];

    /// Finds a scenario by its name.
    ///
    /// # Errors
    /// There is no such scenario.
    pub fn named(name: &str) -> Result<Self, ChildError> {
        let found = Self::ALL.into_iter().find(|directed| directed.name == name);
        found.ok_or_else(|| ChildError::Plan(format!("there is no scenario {name:?}")))
    }

    /// Runs the scenario's script. Returns false if the peers did not reach the situation that
    /// `about` describes.
    pub(super) fn execute(self, cluster: &mut Cluster<'_>) -> Result<bool, ChildError> {
        cluster.note(self.about);
        match (self.script)(cluster) {
            Ok(()) => cluster.run_for(steps::HEARTBEAT_US).map(|()| true),
            Err(Halt::NotReached) => Ok(false),
            Err(Halt::Child(error)) => Err(error),
        }
    }
}
