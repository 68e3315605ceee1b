//! The end of a run: the cluster must recover, and then work under faults that last.

use raft_core::StateRole;

use super::checks::unapplied_changes;
use super::events::is_accepted;
use super::peer::Peer;
use super::{Cluster, Mode, PEERS, place_of};

/// The fault that comes after the recovery, and stays.
#[derive(Clone, Copy)]
pub(super) enum Ending {
    HungDisk,
    Isolation,
    Load,
}

/// The maximum number of ticks until a cluster without faults has committed a command.
const PROGRESS: usize = 1_000;

/// A read waits for eight election time-outs, and up to 16 times as long after late replies.
const READ_TIMEOUTS: u32 = 8 * 16 + 2;

impl Cluster<'_> {
    pub(super) fn end(&mut self) {
        self.network.heal();
        for peer in &mut self.peers {
            (peer.disk_stalls_for, peer.apply_stalls_for) = (0, 0);
            peer.start();
        }
        self.speed_up();
        self.make_progress();
        match self.ending {
            Ending::HungDisk => self.make_progress_without_the_leaders_disk(),
            Ending::Isolation => self.read_in_isolation(),
            Ending::Load => self.work_under_load(),
        }
        self.end_reads();
    }

    /// Lets at most `ticks` pass until `is_done` returns true. Returns false if it never does.
    pub(super) fn wait(&mut self, ticks: u32, mut is_done: impl FnMut(&mut Self) -> bool) -> bool {
        for _ in 0..ticks {
            if is_done(self) {
                return true;
            }
            self.work_to_the_end();
            self.tick();
            self.work_to_the_end();
        }
        is_done(self)
    }

    /// Each accepted read must be answered or dropped, although nobody repeats it.
    pub(super) fn end_reads(&mut self) {
        // In the synchronous mode a disk that hangs stops the whole driver.
        let works = |peer: &Peer| peer.config.async_persist || peer.disk_stalls_for == 0;
        let waiting = |cluster: &Self| {
            cluster.peers.iter().position(|peer| works(peer) && cluster.checker.has_open_read(peer))
        };
        self.wait(READ_TIMEOUTS * self.longest_timeout() + self.round_ticks(), |cluster| {
            waiting(cluster).is_none()
        });
        if let Some(at) = waiting(self) {
            panic!("a read of peer {} never ends: {}", at + 1, self.states());
        }
    }

    /// A peer that stays cut off must give its reads back. With `check_quorum` it must also stop
    /// leading, however many transfers it is asked for.
    fn read_in_isolation(&mut self) {
        let at = self.chosen_peer();
        self.cut_off(at, 0);
        self.read(at);
        self.modes.note(Mode::IsolatedRead, self.checker.has_open_read(&self.peers[at]));
        if self.peers[at].config.check_quorum && !self.is_quorum(|other| other == at) {
            let follows = self.wait(3 * self.longest_timeout(), |cluster| {
                let target = 1 + u64::from(cluster.now) % PEERS;
                cluster.call(at, |node| node.transfer_leader(target).unwrap());
                !cluster.leaders().contains(&at)
            });
            assert!(follows, "an isolated peer still leads: {}", self.states());
        }
    }

    /// A leader whose disk hangs must give way, unless its settings say that it stays.
    fn make_progress_without_the_leaders_disk(&mut self) {
        let Some((leader, _)) = self.latest_leader() else { return };
        let has_successor = self.is_quorum(|at| at != leader);
        let peer = &mut self.peers[leader];
        let stays = peer.config.async_persist && peer.config.give_up_disk_after == 0;
        if has_successor && !stays {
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
            if round == PROGRESS / 2 {
                self.stop_removed_peers();
                self.equalize_timeouts();
            }
            if round % 5 == 0 {
                self.restart_removed_leaders();
                // Propose to all peers, because a removed leader may not know about its successor.
                for at in 0..self.peers.len() {
                    self.call(at, |node| is_accepted(node.propose("command")));
                }
            } else if round % 3 == 0 {
                // A new peer asks for index 1, and must get along without a snapshot if entry 1
                // reaches it whole.
                let index = if self.shared.drops_entry_context { 1 } else { 2 };
                self.peers.iter_mut().for_each(|peer| peer.create_awaited_snapshot(index));
            }
        }
        panic!("no progress to {goal}: {}", self.states());
    }

    /// Without `pre_vote` their campaigns can depose each leader. Voters need their votes only
    /// until they have applied the removal.
    pub(super) fn stop_removed_peers(&mut self) {
        let Some(members) = self.checker.changed_members() else { return };
        let voters = [&members.voters[..], &members.voters_outgoing].concat();
        let knows =
            |&id: &u64| self.peers[place_of(id)].store().app.index >= self.checker.last_change;
        if !self.peers[0].config.pre_vote && voters.iter().all(knows) {
            for id in 1..=PEERS {
                if !self.is_member(id) {
                    self.peers[place_of(id)].shut_down();
                }
            }
        }
    }

    /// Without `pre_vote` a faster voter that has missed a change can stay ahead of each campaign.
    fn equalize_timeouts(&mut self) {
        let longest = self.longest_timeout();
        for at in self.running() {
            let peer = &mut self.peers[at];
            let has_missed = peer.store().app.index < self.checker.last_change;
            if has_missed && !peer.config.pre_vote && peer.config.election_tick < longest {
                peer.shut_down();
                peer.config.election_tick = longest;
                peer.start();
            }
        }
    }

    /// Without `step_down_on_removal` this is the task of the application.
    pub(super) fn restart_removed_leaders(&mut self) {
        for at in self.leaders() {
            let peer = &mut self.peers[at];
            let raft = peer.node().unwrap().raft();
            if !raft.tracker().configuration().voters.contains(raft.id()) {
                assert!(!peer.config.step_down_on_removal, "a removed peer leads");
                self.modes.note(Mode::RemovedLeaderStays, true);
                peer.restart();
            }
        }
    }

    /// Returns true if a leader and all its members have applied the entries up to `goal`.
    fn agrees_beyond(&self, goal: u64) -> bool {
        let leaders = self.nodes().filter(|node| node.raft().role() == StateRole::Leader);
        let Some(leader) = leaders.max_by_key(|node| node.raft().term()) else { return false };
        let members = leader.raft().tracker().configuration();
        let counts = |peer: &&Peer| members.contains(peer.config.id) && peer.disk_stalls_for == 0;
        let is_settled =
            unapplied_changes(leader.raft()) == 0 && members.voters.contains(leader.raft().id());
        let goal = goal.max(self.checker.last_change);
        is_settled && self.peers.iter().filter(counts).all(|peer| peer.store().app.index >= goal)
    }
}
