//! The end of a run: without faults the cluster must fall silent and make progress.

use raft_core::StateRole;

use super::peer::Peer;
use super::{Cluster, Mode};

/// The maximum number of ticks until a cluster without faults has committed a command.
const PROGRESS: usize = 1_000;

impl Cluster<'_> {
    pub(super) fn end(&mut self) {
        self.network.heal();
        for peer in &mut self.peers {
            (peer.disk_stalls_for, peer.apply_stalls_for) = (0, 0);
            peer.start();
        }
        self.make_progress();
        self.make_progress_without_the_leaders_disk();
    }

    /// A leader whose disk hangs must give way, unless its settings say that it stays.
    fn make_progress_without_the_leaders_disk(&mut self) {
        let (&[leader], true) = (&self.leaders()[..], self.shared.fixed_members) else { return };
        let peer = &mut self.peers[leader];
        let stays = peer.config.async_persist && peer.config.give_up_disk_after == 0;
        if self.shared.voters >= 3 && !stays {
            peer.disk_stalls_for = u32::MAX;
            self.modes.note(Mode::ProgressWithoutDisk, peer.config.async_persist);
            self.make_progress();
        }
    }

    /// Commands must be committed, and all members with a working disk must apply them.
    fn make_progress(&mut self) {
        let goal = self.checker.applied() + 3;
        for round in 0..PROGRESS {
            self.tick();
            self.work_to_the_end();
            if self.agrees_beyond(goal) {
                return;
            }
            if round % 5 == 0 {
                self.restart_removed_leaders();
                // Propose to all peers, because a removed leader may not know about its successor.
                for at in 0..self.peers.len() {
                    self.call(at, |node| drop(node.propose("command")));
                }
            } else if round % 3 == 0 {
                // A new peer may need a snapshot.
                self.peers.iter_mut().for_each(|peer| peer.compact(2));
            }
        }
        // A driver that does not store the first members depends on a leader that tells them again.
        let has_forgotten = |peer: &Peer| {
            let raft = peer.node().unwrap().raft();
            let forgot = raft.tracker().ids().next().is_none() && raft.log().last_index() > 0;
            forgot && !peer.habits.stores_first_members
        };
        let excused = self.leaders().is_empty() && self.peers.iter().any(has_forgotten);
        assert!(excused, "no progress to {goal}: {}", self.states());
    }

    /// Without `step_down_on_removal` this is the task of the application.
    fn restart_removed_leaders(&mut self) {
        for at in self.leaders() {
            let peer = &mut self.peers[at];
            let raft = peer.node().unwrap().raft();
            if !raft.tracker().configuration().voters.contains(raft.id()) {
                assert!(!peer.config.step_down_on_removal, "a removed peer leads");
                self.modes.note(Mode::RemovedLeaderStays, true);
                peer.wake().unwrap().store_mut().sync(u64::MAX);
                peer.crash(0);
                peer.start();
            }
        }
    }

    /// Returns true if a leader and all its members have applied the entries up to `goal`.
    fn agrees_beyond(&self, goal: u64) -> bool {
        let leaders = self.nodes().filter(|node| node.raft().role() == StateRole::Leader);
        let Some(leader) = leaders.max_by_key(|node| node.raft().term()) else { return false };
        let members = leader.raft().tracker().configuration();
        let counts = |peer: &&Peer| members.contains(peer.config.id) && peer.disk_stalls_for == 0;
        self.peers.iter().filter(counts).all(|peer| peer.store().app.index >= goal)
    }
}
