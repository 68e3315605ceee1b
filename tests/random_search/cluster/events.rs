//! What happens next: a tick, a request of the application, or a random fault.

use raft_core::confchange::Changer;
use raft_core::eraftpb::{ConfChangeSingle, ConfChangeV2, MessageType};
use raft_core::{ConfChangeError, Error, RawNode, ReadOnly, SelfAck, SnapshotStatus, StateRole};
use raft_test_support::Disk;

use super::apply::REFUSE;
use super::checks::unapplied_changes;
use super::peer::Peer;
use super::{Cluster, Mode, PEERS};

impl Cluster<'_> {
    pub(super) fn event(&mut self) {
        let kind = self.bytes.byte();
        match kind {
            0..=59 => return self.tick(),
            60..=84 => return self.calm_stretch(),
            _ => {}
        }
        let at = if kind < 160 { self.likely_leader() } else { self.any_peer() };
        let (number, other) = (self.bytes.byte(), 1 + self.bytes.below(PEERS));
        match kind {
            85..=114 | 160..=163 => self.propose(at),
            115..=126 | 164..=175 => self.read(at),
            127..=146 => self.change_members(at),
            147..=151 => self.cut_off(at, 0),
            152..=155 | 176..=178 => self.stall_disk(at, number),
            156..=159 => self.call(at, |node| node.transfer_leader(other).unwrap()),
            179..=181 => self.peers[at].apply_stalls_for = u32::from(number % 16),
            182..=189 => self.peers[at].crash(number.into()),
            190..=205 => self.peers.iter_mut().for_each(Peer::start),
            206..=211 => self.cut_off(at, number),
            212..=218 => self.network.heal(),
            219..=225 if self.shared.compacts => self.peers[at].compact(u64::from(number % 4)),
            219..=225 => self.peers.iter_mut().for_each(Peer::restart),
            226..=229 => self.peers[at].save_app(),
            230..=233 => self.deliver_old_message(at, None),
            234..=235 => self.peers[at].back_up(),
            236 => self.advance_foreign_ready(at),
            237..=241 => self.campaign(at),
            242..=243 => self.call(at, RawNode::forget_leader),
            244..=246 => self.call(at, |node| is_accepted(node.request_snapshot())),
            247..=249 => self.call(at, |node| node.report_unreachable(other)),
            250..=251 => {
                self.call(at, |node| node.report_snapshot(other, SnapshotStatus::Failure));
            }
            252 => self.call(at, |node| node.set_priority(i64::from(number % 3) - 1)),
            _ => self.call(at, |node| node.transfer_leader(other).unwrap()),
        }
    }

    pub(super) fn call<R>(&mut self, at: usize, call: impl FnOnce(&mut RawNode<Disk>) -> R) {
        if let Some(node) = self.peers[at].wake() {
            call(node);
        }
    }

    pub(super) fn any_peer(&mut self) -> usize {
        usize::from(self.bytes.byte()) % self.peers.len()
    }

    /// A random peer, and usually one of the leaders if there are any.
    fn likely_leader(&mut self) -> usize {
        let leaders = self.leaders();
        if leaders.is_empty() || self.bytes.byte() <= 30 {
            return self.any_peer();
        }
        leaders[usize::from(self.bytes.byte()) % leaders.len()]
    }

    pub(super) fn tick(&mut self) {
        self.now += 1;
        while let Some((_, message)) = self.delayed.pop_front_if(|(due, _)| *due <= self.now) {
            self.network.send(message);
        }
        let late = if self.shared.in_step { 0 } else { self.bytes.byte() & self.bytes.byte() };
        let on_time = self.peers.iter_mut().enumerate().filter(|(at, _)| late >> at & 1 == 0);
        on_time.for_each(|(_, peer)| peer.tick());
    }

    /// Lets some ticks pass in which all work is done at once and clients are busy. Cut links and
    /// stalls stay, and aimed faults still come.
    fn calm_stretch(&mut self) {
        for _ in 0..=self.bytes.below(12) {
            self.tick();
            self.work_to_the_end();
            for leader in self.leaders() {
                match self.bytes.below(8) {
                    0..=2 => self.read(leader),
                    3 | 4 => self.propose(leader),
                    5 => self.change_members(leader),
                    _ => {}
                }
            }
            if self.bytes.below(4) == 1 {
                let reader = self.any_peer();
                self.read(reader);
            }
        }
        self.lose_writes();
        self.repeat_a_start();
        self.depose_lease_holder();
    }

    pub(super) fn propose(&mut self, at: usize) {
        let number = self.bytes.byte();
        self.call(at, |node| is_accepted(node.propose(vec![number; usize::from(number % 40)])));
    }

    pub(super) fn campaign(&mut self, at: usize) {
        self.call(at, |node| node.campaign().unwrap());
        if self.aims() {
            self.deliver_old_message(at, Some(MessageType::MsgRequestVoteResponse));
        }
    }

    pub(super) fn read(&mut self, at: usize) {
        // A peer that counts its own entries immediately may still lose them.
        let certain = self.peers.iter().filter(|peer| peer.config.self_ack == SelfAck::OnPersist);
        let committed =
            certain.filter_map(Peer::node).map(|node| node.raft().log().committed()).max();
        let peer = &mut self.peers[at];
        let (life, context) = (peer.life(), peer.next_read_context());
        let leases = peer.config.read_only == ReadOnly::LeaseBased;
        let Some(node) = peer.wake() else { return };
        if !is_accepted(node.read_index(context.clone())) {
            return;
        }
        let leads = node.raft().role() == StateRole::Leader;
        let is_new = self.checker.read_requested(life, context, committed.unwrap_or(0));
        self.modes.note(Mode::ContextUsedAgain, !is_new);
        self.modes.note(Mode::ReadAtDeposedLeader, leads && leases && self.leaders().len() > 1);
        if !leads && self.aims() {
            self.deliver_old_message(at, Some(MessageType::MsgReadIndexResp));
        }
    }

    /// Cuts the links between two groups in one or both directions.
    pub(super) fn cut_off(&mut self, at: usize, mask: u8) {
        let group = |id: u64| (mask | 1 << at) >> (id - 1) & 1 == 1;
        let peers: Vec<u64> = (1..=PEERS).collect();
        self.network.heal();
        self.network.isolate(&peers, group, mask & 0x80 != 0);
    }

    fn stall_disk(&mut self, at: usize, ticks: u8) {
        self.peers[at].disk_stalls_for = u32::from(ticks % 32);
        self.modes.note(Mode::LeaderDiskStalls, self.leaders().contains(&at));
    }

    fn change_members(&mut self, at: usize) {
        let count = self.bytes.pick([1, 1, 1, 0, 2, 3]);
        let mut single = || ConfChangeSingle {
            change_type: self.bytes.pick([0, 0, 1, 2]),
            node_id: 1 + self.bytes.below(PEERS),
        };
        let changes = (0..count).map(|_| single()).collect();
        let change = ConfChangeV2 {
            transition: self.bytes.pick([0, 0, 1, 2]),
            changes,
            context: self.bytes.pick(["", "", "", "", REFUSE]).into(),
        };
        let Some(node) = self.peers[at].wake().filter(|_| !self.shared.fixed_members) else {
            return;
        };
        // Without validation the application waits for the earlier changes, and checks this one.
        let raft = node.raft();
        let is_its_turn = raft.role() == StateRole::Leader
            && raft.log().term(raft.log().applied()) == Ok(raft.term())
            && unapplied_changes(raft) == 0
            && Changer { tracker: raft.tracker(), last_index: 0 }.change(&change).is_ok();
        if self.shared.validate_conf_changes || is_its_turn {
            is_accepted(node.propose_conf_change(change));
        }
    }

    /// A driver that shares one `Ready` among its peers passes it to the wrong one.
    fn advance_foreign_ready(&mut self, at: usize) {
        let other = &self.peers[(at + 1) % self.peers.len()];
        let Some(foreign) = other.open.front().map(|open| open.ready.clone()) else { return };
        let peer = &mut self.peers[at];
        if !peer.config.async_persist
            && let Some(node) = peer.wake()
        {
            assert!(matches!(node.advance_ref(&foreign), Err(Error::UnknownReady { .. })));
            self.modes.note(Mode::ForeignReady, true);
        }
    }
}

/// Returns false if a request was refused in a documented way. Any other error is a failure.
pub(super) fn is_accepted<T>(result: Result<T, Error>) -> bool {
    match result {
        Ok(_) => true,
        Err(
            Error::ProposalDropped(_)
            | Error::ReadDropped(_)
            | Error::SnapshotRequestDropped(_)
            | Error::ConfChange(ConfChangeError::NoVoters),
        ) => false,
        Err(error) => panic!("a request fails: {error}"),
    }
}
