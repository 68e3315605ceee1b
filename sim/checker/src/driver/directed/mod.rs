//! Short scenarios that lead any Raft into the situation in which a classic mistake shows.
//!
//! The scenarios cannot choose which peer's timer expires, so they watch the peers and hold or drop
//! messages. They use only faults that Raft must survive. The invariants then judge the run.

mod elections;
pub(crate) mod for_stages;
pub(crate) mod for_tasks;
mod logs;
mod members;
mod refused_requests;
mod snapshots;
mod steps;
mod store;
mod table;

use raft_recording::Action;
use strum::VariantArray;

use self::Feature::{
    Calls, Commands, EmptyPeer, LeaderOfTwo, Members, Pauses, Repeats, Restarts, Service,
    Snapshots, Store, Transfers,
};
use self::steps::{Halt, Step};
use super::awaited::Awaited;
use super::cluster::Cluster;
use super::error::ChildError;
use super::protocol::Hello;

/// An optional part of the protocol, which a program announces in its answer to `hello`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, VariantArray)]
pub enum Feature {
    /// Its leaders take commands. Only an unfinished Raft lacks this.
    Commands,
    /// Its peers save their state. Only an unfinished Raft lacks this.
    Restarts,
    /// A request can arrive more than once.
    Repeats,
    /// Its messages are calls, for whose replies a thread waits.
    Calls,
    /// It can pause the threads of a peer.
    Pauses,
    /// Its peers take snapshots.
    Snapshots,
    /// Its peers have services that can be slow.
    Service,
    /// Its leaders transfer their leadership.
    Transfers,
    /// Its leaders add and remove members.
    Members,
    /// A peer can begin with an empty disk. In a scenario that needs this, the last peer does.
    EmptyPeer,
    /// The leader of two members may be asked to remove itself.
    LeaderOfTwo,
    /// Its peers have a key-value service. It then runs only the scenarios that need one.
    Store,
}

impl Feature {
    pub(super) const ALL: [Self; Self::VARIANTS.len()] = *Self::VARIANTS.as_array().unwrap();

    pub(super) fn is_in(self, hello: &Hello) -> bool {
        match self {
            Commands => hello.has_commands(),
            Restarts => hello.has_restarts(),
            Repeats => hello.has_repeats(),
            Calls => hello.calls,
            Pauses => hello.pauses,
            Snapshots => hello.snapshots,
            Service => hello.service,
            Transfers => hello.transfers,
            Members | EmptyPeer => hello.members,
            LeaderOfTwo => hello.leader_of_two,
            Store => hello.store.is_some(),
        }
    }
}

impl Directed {
    /// What a program must announce for a scenario to run.
    pub fn needs(&self) -> &'static [Feature] {
        self.needs
    }
}

/// The scenarios of the search, and then those of the stages.
pub fn all_scenarios() -> impl Iterator<Item = &'static Directed> {
    table::TABLE.iter().chain(&for_stages::FOR_STAGES).chain(&for_tasks::FOR_TASKS)
}

impl Directed {
    /// Returns true if only a Raft in stages gets this scenario. It may copy replies, which no lab
    /// can.
    pub fn is_only_for_tasks(&self) -> bool {
        for_tasks::FOR_TASKS.iter().any(|it| it.name == self.name)
    }
}

/// A directed scenario.
#[derive(Clone, Copy, Debug)]
pub struct Directed {
    /// The name for the command line and for files.
    pub name: &'static str,
    /// The situation in one sentence.
    pub about: &'static str,
    pub(super) peers: u64,
    needs: &'static [Feature],
    script: fn(&mut Cluster<'_>) -> Step,
}

impl Directed {
    /// All directed scenarios. The simplest come first, because their recordings are the easiest to
    /// understand.
    pub const TABLE: &[Self] = table::TABLE;

    /// Finds a scenario by its name.
    ///
    /// # Errors
    /// There is no such scenario.
    pub fn named(name: &str) -> Result<Self, ChildError> {
        let found = all_scenarios().find(|it| it.name == name).copied();
        found.ok_or_else(|| ChildError::Plan(format!("unknown scenario {name:?}")))
    }

    /// The number of members at the start, if the scenario changes them.
    pub(super) fn first_members(self) -> Option<u64> {
        let outside = u64::from(self.needs.contains(&EmptyPeer));
        self.needs.contains(&Members).then_some(self.peers - outside)
    }

    /// Returns true if key-value services take their snapshots during the scenario.
    pub(super) fn has_store_snapshots(self) -> bool {
        self.needs.contains(&Store) && self.needs.contains(&Snapshots)
    }

    pub(super) fn fits(self, hello: &Hello) -> bool {
        self.needs.iter().all(|feature| feature.is_in(hello))
            && Store.is_in(hello) == self.needs.contains(&Store)
    }

    /// Runs the scenario's script. Returns false if the peers did not reach the situation that
    /// `about` describes.
    pub(super) fn execute(self, cluster: &mut Cluster<'_>) -> Result<bool, ChildError> {
        if !self.fits(&cluster.history.hello) {
            cluster.history.awaited = Some(Awaited::Feature);
            return Ok(false);
        }
        cluster.note(self.about);
        match (self.script)(cluster) {
            // Some scripts also end for a Raft that ignores each wish for a snapshot. A lab may keep
            // its snapshot where no line shows it, but a Raft that names its stage does not.
            Ok(()) | Err(Halt::NotReached)
                if self.needs.contains(&Snapshots)
                    && lacks_snapshots(cluster)
                    && cluster.history.awaited.is_none() =>
            {
                cluster.history.awaited = Some(Awaited::Compaction);
                Ok(false)
            }
            Ok(()) => cluster.run_for(steps::HEARTBEAT_US).map(|()| true),
            Err(Halt::NotReached) => {
                // Peers rule nothing out by doing nothing.
                let history = &mut cluster.history;
                if !history.events.iter().any(|it| matches!(it.action, Action::Send { .. })) {
                    history.awaited.get_or_insert(Awaited::Leader);
                }
                Ok(false)
            }
            Err(Halt::Child(error)) => Err(error),
        }
    }
}

fn lacks_snapshots(cluster: &Cluster<'_>) -> bool {
    cluster.history.hello.stage.is_some() && cluster.ids().all(|id| cluster.peer(id).snapshot == 0)
}
