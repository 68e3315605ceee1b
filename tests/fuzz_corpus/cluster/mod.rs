//! A cluster whose drivers do everything that the documentation allows. They are slow, handle
//! several `Ready`s at the same time, and change the members in every way. After a failed write
//! they continue, repeat it or stop. They restart from the data that a crash has left, and compact
//! the log at any time. The network loses, duplicates, reorders and delays messages.
//!
//! These properties must hold: No peer panics. No message depends on data that is not on disk. Each
//! term has one leader. All peers have the same history and the same members at each index. No read
//! is stale. The cluster becomes silent without ticks and proposals, and makes progress when there
//! are no more faults.

mod peer;

use std::collections::{BTreeMap, VecDeque};
use std::fmt::Write as _;

use raft_core::eraftpb::{ConfChangeSingle, ConfChangeV2, ConfState, Message, MessageType};
use raft_core::{
    Appends, Config, Error, ReadOnly, Rules, SelfAck, SnapshotStatus, StateRole, describe,
};
use raft_test_support::{App, Network};

use self::peer::{AfterFailure, Output, Peer};
use crate::bytes::Bytes;

const PEERS: u64 = 5;
const ELECTION_TICK: u32 = 6;
/// The maximum number of messages until a cluster without requests must be silent.
const SILENCE: usize = 5_000;
/// The maximum number of ticks until a cluster without faults has committed a command.
const PROGRESS: usize = 1_000;

/// Runs random calls that the documentation allows. Then the cluster must become silent and make
/// progress.
pub(crate) fn clumsy_drivers(data: &[u8]) {
    run(data, Rules::default());
}

/// Like [`clumsy_drivers`], with other rules.
pub(crate) fn run(data: &[u8], rules: Rules) {
    let mut cluster = Cluster::new(Bytes::new(data), rules);
    while !cluster.bytes.is_empty() {
        cluster.event();
        cluster.work();
    }
    cluster.heal();
    cluster.fall_silent();
    cluster.make_progress();
    cluster.fall_silent();
}

/// Facts about all peers since the start of the run.
#[derive(Default)]
struct Observed {
    leaders: BTreeMap<u64, u64>,
    apps: BTreeMap<u64, App>,
    /// For each read the highest known commit index at the time of its request.
    reads: Vec<u64>,
}

impl Observed {
    fn applied(&self) -> u64 {
        self.apps.last_key_value().map_or(0, |(&index, _)| index)
    }

    fn note(&mut self, out: &Output) {
        for message in &out.messages {
            use MessageType::{MsgAppend, MsgHeartbeat, MsgSnapshot};
            if [MsgAppend, MsgHeartbeat, MsgSnapshot].map(i32::from).contains(&message.msg_type) {
                let leader = *self.leaders.entry(message.term).or_insert(message.from);
                assert_eq!(leader, message.from, "two leaders of term {}", message.term);
            }
        }
        for app in &out.applied {
            let known = self.apps.entry(app.index).or_insert(app.clone());
            if app.members == ConfState::default() {
                // A new peer learns the first members from its leader, but its state machine knows
                // only members after a change.
                assert_eq!(known.data, app.data, "histories differ");
            } else if known.members == ConfState::default() {
                *known = app.clone();
            }
            let same = app.members == ConfState::default() || known == app;
            assert!(same, "histories differ: {known:?} {app:?}");
        }
        for read in &out.reads {
            let number = read.context[..].try_into().map(u64::from_le_bytes).unwrap();
            let committed = self.reads[usize::try_from(number).unwrap()];
            assert!(read.index >= committed, "a stale read: {} < {committed}", read.index);
        }
    }
}

struct Cluster<'a> {
    bytes: Bytes<'a>,
    peers: Vec<Peer>,
    network: Network<Message>,
    /// The last delivered messages.
    said: VecDeque<Message>,
    /// True if all peers tick at the same time, as leases require.
    in_step: bool,
    /// True if the members never change.
    fixed: bool,
    observed: Observed,
}

impl<'a> Cluster<'a> {
    fn new(mut bytes: Bytes<'a>, rules: Rules) -> Self {
        let flags = bytes.byte();
        let voters: Vec<u64> = (1..=1 + bytes.below(PEERS)).collect();
        let members = ConfState { voters, ..ConfState::default() };
        let peers = (1..=PEERS).map(|id| {
            let config = Config { rules: rules.into(), ..settings(&mut bytes, flags, id) };
            let first =
                if members.voters.contains(&id) { members.clone() } else { ConfState::default() };
            Peer::new(config, bytes.flag(), first)
        });
        let peers = peers.collect();
        let (in_step, fixed) = (flags & 1 == 1, flags >> 4 & 1 == 1);
        Self {
            bytes,
            peers,
            network: Network::default(),
            said: VecDeque::new(),
            in_step,
            fixed,
            observed: Observed::default(),
        }
    }

    fn any(&mut self) -> usize {
        usize::try_from(self.bytes.below(PEERS)).unwrap()
    }

    /// A random peer, and usually one of the leaders if there are any.
    fn any_leader(&mut self) -> usize {
        let leads = |place: &usize| {
            let node = self.peers[*place].node.as_ref();
            node.is_some_and(|node| node.raft().role() == StateRole::Leader)
        };
        let leaders: Vec<usize> = (0..self.peers.len()).filter(leads).collect();
        if leaders.is_empty() || self.bytes.byte() <= 50 {
            return self.any();
        }
        leaders[usize::from(self.bytes.byte()) % leaders.len()]
    }

    fn event(&mut self) {
        let kind = self.bytes.byte();
        if kind < 90 {
            return self.tick();
        }
        let at = if kind < 160 { self.any_leader() } else { self.any() };
        let (one, other) = (self.bytes.byte(), 1 + self.bytes.below(PEERS));
        let peer = &mut self.peers[at];
        match kind {
            140..=159 if self.fixed => return,
            140..=159 => return self.change_members(at),
            200..=209 => return peer.crash(one.into()),
            210..=229 => return self.peers.iter_mut().for_each(Peer::start),
            230..=236 => return self.cut_off(at, one),
            237..=239 => return self.network.heal(),
            240..=247 => return peer.compact(u64::from(one % 4)),
            248..=252 => return peer.save_app(),
            _ => {}
        }
        let Some(node) = &mut peer.node else { return };
        match kind {
            90..=124 => drop(node.propose(vec![one; usize::from(one % 40)])),
            125..=139 => {
                let number = self.observed.reads.len() as u64;
                if node.read_index(number.to_le_bytes().to_vec()).is_ok() {
                    let committed = self.peers.iter().map(Peer::committed).max().unwrap();
                    self.observed.reads.push(committed.max(self.observed.applied()));
                }
            }
            160..=164 => drop(node.transfer_leader(other)),
            165..=170 => drop(node.campaign()),
            171..=174 => drop(node.forget_leader()),
            175..=179 => drop(node.request_snapshot()),
            180..=184 => drop(node.report_unreachable(other)),
            185..=189 => drop(node.report_snapshot(other, SnapshotStatus::Failure)),
            190..=191 => node.set_priority(i64::from(one % 3) - 1),
            _ => {}
        }
    }

    fn tick(&mut self) {
        let late = if self.in_step { 0 } else { self.bytes.byte() & self.bytes.byte() };
        for (place, peer) in self.peers.iter_mut().enumerate() {
            if let Some(node) = peer.node.as_mut().filter(|_| late >> place & 1 == 0) {
                node.tick().unwrap();
            }
        }
    }

    /// Cuts the links between two groups in one or both directions.
    fn cut_off(&mut self, at: usize, mask: u8) {
        let group = |id: u64| (mask | 1 << at) >> (id - 1) & 1 == 1;
        let peers: Vec<u64> = (1..=PEERS).collect();
        self.network.heal();
        self.network.isolate(&peers, group, mask & 0x80 != 0);
    }

    fn change_members(&mut self, at: usize) {
        let single = |bytes: &mut Bytes<'_>| ConfChangeSingle {
            change_type: i32::from(bytes.byte() % 3),
            node_id: 1 + bytes.below(PEERS),
        };
        let changes = (0..self.bytes.below(4)).map(|_| single(&mut self.bytes)).collect();
        let transition = i32::from(self.bytes.byte() % 3);
        let change = ConfChangeV2 { transition, changes, ..ConfChangeV2::default() };
        if let Some(node) = &mut self.peers[at].node {
            let _ = node.propose_conf_change(change);
        }
    }

    /// Lets the drivers and the network do some of their work.
    fn work(&mut self) {
        for place in 0..self.peers.len() {
            let todo = self.bytes.byte();
            let failure = (todo >= 250).then(|| {
                let after = match self.bytes.byte() % 4 {
                    0 => AfterFailure::GoOn,
                    1 => AfterFailure::Report,
                    2 => AfterFailure::Retry,
                    _ => AfterFailure::Crash,
                };
                (usize::from(self.bytes.byte() % 3), after)
            });
            let (peer, mut out) = (&mut self.peers[place], Output::default());
            if todo & 3 != 0 {
                peer.take_ready(&mut out);
            }
            if todo & 12 != 0 {
                peer.write(failure);
            }
            if todo & 48 != 0 {
                peer.finish(&mut out);
            }
            if todo & 192 != 0 {
                peer.apply_batch(&mut out);
            }
            self.show(out);
        }
        for _ in 0..self.bytes.below(8) {
            let (fate, pick) = (self.bytes.byte(), self.bytes.byte().into());
            let oldest = (26..=150).contains(&fate);
            let message = if oldest { self.network.take_oldest() } else { self.network.take(pick) };
            let Some(message) = message else { return };
            match fate {
                0..=10 => self.report(&message, SnapshotStatus::Failure),
                11..=25 => {
                    self.deliver(&message);
                    self.network.send(message);
                }
                _ => self.deliver(&message),
            }
        }
    }

    fn show(&mut self, out: Output) {
        self.observed.note(&out);
        for message in out.messages {
            self.network.send(message);
            if let Some(lost) = self.network.overflow(0) {
                self.report(&lost, SnapshotStatus::Failure);
            }
        }
    }

    /// Reports the result of a snapshot. Some peers would otherwise never send it again.
    fn report(&mut self, message: &Message, status: SnapshotStatus) {
        let sender = self.peers[usize::try_from(message.from - 1).unwrap()].node.as_mut();
        let snapshot = message.msg_type == i32::from(MessageType::MsgSnapshot);
        if let Some(node) = sender.filter(|_| snapshot) {
            node.report_snapshot(message.to, status);
        }
    }

    fn deliver(&mut self, message: &Message) {
        let link = (message.from, message.to);
        let receiver = self.peers[usize::try_from(link.1 - 1).unwrap()].node.as_mut();
        let Some(node) = receiver.filter(|_| self.network.carries(link.0, link.1)) else {
            return self.report(message, SnapshotStatus::Failure);
        };
        self.said.push_back(message.clone());
        if self.said.len() > 12 {
            self.said.pop_front();
        }
        let result = node.step(message.clone());
        let fine = matches!(
            result,
            Ok(_)
                | Err(Error::ProposalDropped(_)
                    | Error::ReadDropped(_)
                    | Error::StepPeerNotFound(_))
        );
        assert!(fine, "{result:?}: {}", self.states());
        self.report(message, SnapshotStatus::Finish);
    }

    fn heal(&mut self) {
        self.network.heal();
        self.peers.iter_mut().for_each(Peer::start);
    }

    /// Lets each peer do all its pending work once.
    fn turn(&mut self) {
        for place in 0..self.peers.len() {
            let (peer, mut out) = (&mut self.peers[place], Output::default());
            while peer.busy() {
                peer.take_ready(&mut out);
                peer.write(None);
                peer.finish(&mut out);
                peer.apply_batch(&mut out);
            }
            self.show(out);
        }
    }

    /// Without ticks and requests the cluster must stop sending messages.
    fn fall_silent(&mut self) {
        for _ in 0..SILENCE {
            self.turn();
            let Some(message) = self.network.take_oldest() else { return };
            self.deliver(&message);
        }
        panic!("they never fall silent: {}", self.states());
    }

    /// Without faults a command must be committed, and all members must apply it.
    fn make_progress(&mut self) {
        let goal = self.observed.applied() + 3;
        for round in 0..PROGRESS {
            self.in_step = true;
            self.tick();
            for _ in 0..6 {
                self.turn();
                while let Some(message) = self.network.take_oldest() {
                    self.deliver(&message);
                }
            }
            if round % 5 == 0 {
                // Propose it to all leaders, because a removed one may not know about its
                // successor.
                let nodes = self.peers.iter_mut().filter_map(|peer| peer.node.as_mut());
                nodes.for_each(|node| drop(node.propose("command")));
                // A new peer may need a snapshot.
                self.peers.iter_mut().for_each(|peer| peer.compact(2));
            }
            if self.agrees_beyond(goal) {
                return;
            }
        }
        panic!("no progress to {goal}: {}", self.states());
    }

    /// The states of all peers and the last messages, for an error message.
    fn states(&self) -> String {
        let mut text = String::new();
        for status in self.peers.iter().filter_map(|peer| Some(peer.node.as_ref()?.status())) {
            let (hard, soft) = (status.hard_state, status.soft_state);
            let _ = writeln!(
                text,
                "\n{} {:?} of {}: {hard:?} applied {} last {} {}",
                status.id,
                soft.role,
                soft.leader,
                status.applied,
                status.last_index,
                status.configuration
            );
            for (id, progress) in &status.progress {
                let _ = writeln!(text, "  {id} {}", describe::progress(progress));
            }
        }
        self.said.iter().for_each(|message| text += &(describe::message(message) + "\n"));
        text
    }

    /// Returns true if a leader and all its members have applied the entries up to `goal`.
    fn agrees_beyond(&self, goal: u64) -> bool {
        let nodes = self.peers.iter().filter_map(|peer| peer.node.as_ref());
        let leaders = nodes.filter(|node| node.raft().role() == StateRole::Leader);
        let Some(leader) = leaders.max_by_key(|node| node.raft().term()) else { return false };
        let members = leader.raft().tracker().configuration();
        let mut peers = self.peers.iter().filter(|peer| members.contains(peer.config.id));
        peers.all(|peer| peer.app().index >= goal)
    }
}

/// A random valid configuration. Settings that must be equal on all peers come from `flags`.
fn settings(bytes: &mut Bytes<'_>, flags: u8, id: u64) -> Config {
    let (own, limits) = (bytes.byte(), bytes.byte());
    let shared = |bit: u8| flags >> bit & 1 == 1;
    let flag = |bit: u8| own >> bit & 1 == 1;
    let limit = |bit: u8| usize::from(limits >> bit & 3);
    let check_quorum = shared(1);
    let lease = check_quorum && shared(0) && shared(2);
    let async_persist = flag(0);
    Config {
        election_tick: ELECTION_TICK,
        pre_vote: shared(3),
        check_quorum,
        read_only: if lease { ReadOnly::LeaseBased } else { ReadOnly::Safe },
        async_persist,
        self_ack: if flag(1) && !async_persist { SelfAck::OnAppend } else { SelfAck::OnPersist },
        appends: if flag(2) { Appends::Eager } else { Appends::Coalesced },
        broadcast_commit: flag(3),
        // Otherwise a leader that steps down because of its removal could be the only peer that
        // knows that the change is committed.
        share_commit: !shared(4) || flag(4),
        forward_proposals: flag(5),
        priority: if shared(5) { i64::from(own >> 6) - 1 } else { 0 },
        max_size_per_msg: [1 << 20, 0, 60, 1 << 20][limit(0)],
        max_inflight_msgs: [256, 1, 3, 256][limit(2)],
        max_uncommitted_size: [0, 100, 0, 0][limit(4)],
        max_committed_size_per_ready: [0, 1, 50, 0][limit(6)],
        give_up_snapshot_after: u32::from(limits % 3),
        max_pending_reads: 4,
        seed: u64::from(bytes.byte()),
        ..Config::new(id)
    }
}
