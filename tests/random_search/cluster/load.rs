//! A cluster that stays slow, with clients that ask for a little more than its limits allow.
//!
//! No message is lost here. Elections must end, a leader must stay unless others can do better, and
//! each round trip must complete as many writes and reads as the lowest limit admits.

use raft_core::Config;

use super::Bytes;
use super::events::is_accepted;
use super::peer::Peer;
use super::{Cluster, Mode};

/// The number of round trips over which a rate is measured.
const ROUNDS: u32 = 4;

/// The number of leaders that may give way before one stays.
const LEADERS: u32 = 12;

/// An upper bound of the bytes that the encoding adds to a command.
const ENTRY_OVERHEAD: u64 = 8;

/// The peers that restart when the slowness begins.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Restart {
    Nobody,
    ChosenPeer,
    All,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Load {
    /// Small, or one byte above a limit that `settings.rs` draws.
    command_bytes: u8,
    /// The number of commands that clients keep under way.
    writers: u64,
    /// Selects the peer that reads.
    chosen: u8,
    /// True if all other peers read, too.
    all_read: bool,
    /// True if only a bare quorum runs.
    minority_stops: bool,
    restart: Restart,
}

impl Load {
    pub(super) fn draw(bytes: &mut Bytes<'_>) -> Self {
        let (command_bytes, writers) =
            bytes.pick([(10, 1), (10, 4), (17, 6), (31, 4), (51, 2), (61, 2), (101, 2)]);
        Self {
            command_bytes,
            writers,
            chosen: bytes.byte(),
            all_read: bytes.below(4) == 1,
            minority_stops: bytes.below(3) == 1,
            restart: bytes.pick([Restart::Nobody, Restart::ChosenPeer, Restart::All]),
        }
    }
}

impl Cluster<'_> {
    pub(super) fn work_under_load(&mut self) {
        let (first, _) = self.latest_leader().unwrap();
        self.stop_removed_peers();
        if self.load.minority_stops {
            self.stop_all_but_a_quorum(first);
        }
        self.slow_down();
        self.restart_peers();
        let flush_ticks = |at: usize| self.peers[at].flusher.ticks;
        let others_do_better = self.is_quorum(|at| flush_ticks(at) < flush_ticks(first));
        // Heartbeats pause once when a network becomes slow.
        let mut must_stay =
            self.load.restart == Restart::Nobody && !others_do_better && self.latency_ticks <= 1;
        for _ in 0..LEADERS {
            let Some(leader) = self.elect() else { return };
            let result = self.serve_clients(leader);
            self.restart_removed_leaders();
            if self.is_undisputed(leader) {
                result.unwrap_or_else(|what| panic!("{what}: {}", self.states()));
                return self.note_slowness(leader.0);
            }
            must_stay &= !self.is_deposed_by_removed_peer(leader.1);
            assert!(
                !must_stay,
                "leader {} gives way to no better one: {}",
                first + 1,
                self.states()
            );
        }
        panic!("no leader stays: {}", self.states());
    }

    /// A removed peer with the whole log wins a pre-vote. Only `check_quorum` protects the leader
    /// of `term` from it (dissertation 4.2.3).
    fn is_deposed_by_removed_peer(&self, term: u64) -> bool {
        // The current votes may hide it: it hands over to a member as soon as it applies its removal.
        let mut votes = self.checker.votes.iter().filter(|((_, of_term), _)| *of_term > term);
        !self.peers[0].config.check_quorum
            && votes.any(|(&(voter, _), &id)| self.is_member(voter) && !self.is_member(id))
    }

    pub(super) fn chosen_peer(&self) -> usize {
        let running = self.running();
        running[usize::from(self.load.chosen) % running.len()]
    }

    fn stop_all_but_a_quorum(&mut self, leader: usize) {
        for at in self.running() {
            if at != leader && self.is_quorum(|other| other != at) {
                self.peers[at].shut_down();
            }
        }
    }

    fn restart_peers(&mut self) {
        let places = match self.load.restart {
            Restart::Nobody => Vec::new(),
            Restart::ChosenPeer => vec![self.chosen_peer()],
            Restart::All => self.running(),
        };
        for at in places {
            self.peers[at].restart();
        }
    }

    /// Returns true if the peer at this place still leads this term, and no member has a later one.
    fn is_undisputed(&self, (at, term): (usize, u64)) -> bool {
        self.latest_leader() == Some((at, term))
            && self.members().all(|node| node.raft().term() <= term)
    }

    /// Returns `None` if the disks were too slow for an election. It must then end soon after they
    /// have become fast again.
    fn elect(&mut self) -> Option<(usize, u64)> {
        let is_led = |cluster: &mut Self| {
            cluster.latest_leader().is_some_and(|leader| cluster.is_undisputed(leader))
        };
        let is_slow_election = !is_led(self) && self.round_ticks() > 2 * self.longest_timeout();
        self.modes.note(Mode::SlowElection, is_slow_election);
        let ticks = 50 * (self.longest_timeout() + self.round_ticks());
        if self.wait(ticks, is_led) {
            return self.latest_leader();
        }
        // The limit that `Config::election_tick` states. A write may wait for two flushes.
        let lowest =
            self.running().into_iter().map(|at| self.peers[at].config.election_tick).min().unwrap();
        let is_fast = |Peer { flusher, config, .. }: &Peer| {
            2 * flusher.ticks <= 3 * if config.pre_vote { config.election_tick } else { lowest }
        };
        assert!(
            !self.is_quorum(|at| is_fast(&self.peers[at])),
            "no election ends: {}",
            self.states()
        );
        self.speed_up();
        assert!(
            self.wait(15 * self.longest_timeout(), is_led),
            "no election ends on fast disks: {}",
            self.states()
        );
        None
    }

    /// Like `wait`, but gives up when `leader` is deposed. `what` describes a failure.
    fn demand(
        &mut self,
        leader: (usize, u64),
        ticks: u32,
        what: &'static str,
        mut is_done: impl FnMut(&mut Self) -> bool,
    ) -> Result<(), &'static str> {
        let ends = self.wait(ticks, |cluster| !cluster.is_undisputed(leader) || is_done(cluster));
        if ends && self.is_undisputed(leader) { Ok(()) } else { Err(what) }
    }

    fn serve_clients(&mut self, leader: (usize, u64)) -> Result<(), &'static str> {
        self.catch_up(leader)?;
        // Reads come first, so that those after a restart get no help from a write.
        self.read_at_the_limit(leader)?;
        self.catch_up(leader)?;
        self.write_at_the_limit(leader)
    }

    fn last_index(&self, at: usize) -> u64 {
        self.peers[at].node().unwrap().raft().log().last_index()
    }

    fn applied_by_all(&self) -> u64 {
        self.members().map(|node| node.store().app.index).min().unwrap()
    }

    /// All peers must learn of the leader, and apply at least one entry of its log in each round.
    fn catch_up(&mut self, leader: (usize, u64)) -> Result<(), &'static str> {
        let last = self.last_index(leader.0);
        let missing = u32::try_from(last - self.applied_by_all()).unwrap();
        let ticks = (missing + ROUNDS) * self.round_ticks();
        self.demand(leader, ticks, "a peer does not catch up", |cluster| {
            cluster.applied_by_all() >= last
                && cluster.members().all(|node| node.raft().leader() != 0)
        })
    }

    fn read_at_the_limit(&mut self, leader: (usize, u64)) -> Result<(), &'static str> {
        let readers = if self.load.all_read { self.running() } else { vec![self.chosen_peer()] };
        let limits =
            readers.iter().chain([&leader.0]).map(|&at| self.peers[at].config.max_pending_reads);
        let limit = limits.min().unwrap();
        // An earlier read may still make its peer propose entries, even a removed peer.
        self.end_reads();
        self.wait(2 * self.latency_ticks, |_| false);
        let last = self.last_index(leader.0);
        // The first read after a restart may need an entry.
        let ticks = 2 * self.round_ticks() + 20 * self.longest_timeout();
        for &at in &readers {
            let before = self.checker.answered_reads;
            self.demand(leader, ticks, "no read is answered", |cluster| {
                let is_idle = !cluster.checker.has_open_read(&cluster.peers[at]);
                let is_done = is_idle && cluster.checker.answered_reads > before + 1;
                if is_idle && !is_done {
                    cluster.read(at);
                }
                is_done
            })?;
        }
        let goal = self.checker.answered_reads + ROUNDS * limit;
        let round_ticks = 4 * (self.latency_ticks + self.blocked_ticks()) + 1;
        self.modes.note(Mode::TooManyReads, self.latency_ticks > 0);
        self.demand(leader, (ROUNDS + 1) * round_ticks, "too few reads are answered", |cluster| {
            for _ in 0..=limit / (2 * cluster.latency_ticks).max(1) {
                readers.iter().for_each(|&at| cluster.read(at));
            }
            cluster.checker.answered_reads >= goal
        })?;
        // A peer without a start id may propose an empty entry in each election time-out.
        let unnamed =
            readers.iter().map(|&at| &self.peers[at]).filter(|peer| !peer.habits.sets_start_id);
        let most: u32 =
            unnamed.map(|peer| 1 + self.round_ticks() / peer.config.election_tick).sum();
        let are_few = self.last_index(leader.0) - last <= most.into();
        if are_few { Ok(()) } else { Err("reads fill the log") }
    }

    fn write_at_the_limit(&mut self, leader: (usize, u64)) -> Result<(), &'static str> {
        let (at, Load { command_bytes, writers, .. }) = (leader.0, self.load);
        let rates = self
            .running()
            .into_iter()
            .map(|at| applied_in_a_round(&self.peers[at].config, command_bytes.into()));
        let sent = sent_in_a_round(&self.peers[at].config, command_bytes.into());
        let rate = rates.fold(writers.min(sent), u64::min).max(1);
        let goal = self.last_index(at) + u64::from(ROUNDS) * rate;
        let ticks = (ROUNDS + 1) * self.round_ticks();
        self.demand(leader, ticks, "too few writes are applied", |cluster| {
            let wanted = cluster.applied_by_all() + writers;
            let node = cluster.peers[at].wake().unwrap();
            let is_full =
                node.raft().tracker().iter().any(|(_, progress)| progress.inflights.is_full());
            cluster.modes.note(Mode::TooMuchInflight, is_full);
            for _ in node.raft().log().last_index()..wanted {
                let accepted = is_accepted(node.propose(vec![0; command_bytes.into()]));
                cluster.modes.note(Mode::TooMuchUncommitted, !accepted);
            }
            cluster.applied_by_all() >= goal
        })
    }
}

/// The number of commands of this size that a leader's limits admit at the same time.
fn sent_in_a_round(config: &Config, bytes: u64) -> u64 {
    let limits = [config.max_uncommitted_size, config.max_inflight_bytes].into_iter();
    let counts = limits.filter(|&limit| limit > 0).map(|limit| limit / bytes);
    counts.fold(config.max_inflight_msgs.into(), u64::min)
}

/// The number of commands of this size that a peer may apply at the same time.
fn applied_in_a_round(config: &Config, bytes: u64) -> u64 {
    let limit = match config.max_committed_size_per_ready {
        0 => config.max_size_per_msg,
        limit => limit,
    };
    limit / (bytes + ENTRY_OVERHEAD)
}
