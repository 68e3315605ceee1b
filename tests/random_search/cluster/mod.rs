//! A cluster whose drivers do everything that the documentation allows, with every setting.
//!
//! A run first draws the settings and the habits of each peer's driver. It then mixes random events
//! with calm stretches, in which the cluster gets far enough for the next fault to matter. The
//! network loses, duplicates, reorders and delays messages. Some faults are aimed: they come at the
//! moment when they can do most harm. At the end all faults stop, and the cluster must fall silent
//! and make progress. It must then keep working while it is slow and overloaded.
//!
//! | file | content |
//! | --- | --- |
//! | `settings.rs` | every field of `Config`, and the ways to drive a peer |
//! | `peer.rs`, `writes.rs`, `apply.rs` | a driver, and how it writes and applies a `Ready` |
//! | `events.rs` | requests, ticks and random faults |
//! | `work.rs` | the drivers and the network do some of their work |
//! | `aim.rs` | aimed faults |
//! | `checks.rs` | the safety properties |
//! | `ending.rs` | the liveness properties |
//! | `slowness.rs` | disks, apply threads and networks that stay slow |
//! | `load.rs` | clients that ask for more than the limits allow, and the rates that they must get |
//! | `modes.rs` | counts of what the runs have met |

mod aim;
mod apply;
mod checks;
mod ending;
mod events;
mod load;
mod modes;
mod peer;
mod settings;
mod slowness;
mod work;
mod writes;

use std::collections::VecDeque;
use std::fmt::Write as _;
use std::sync::LazyLock;

use raft_core::eraftpb::{ConfState, Message};
use raft_core::{Config, RawNode, Ready, Rules, StateRole, describe};
use raft_test_support::{Disk, Liberty, Network};

use self::checks::Checker;
use self::ending::Ending;
use self::load::Load;
pub(crate) use self::modes::{Mode, Modes};
use self::peer::Peer;
use self::settings::Shared;
use self::slowness::Slowness;
use super::bytes::Bytes;

const PEERS: u64 = 5;

/// Mistakes that a test puts into the peers, to see whether the search notices them.
#[derive(Clone, Copy, Default)]
pub(crate) struct Mistakes {
    pub(crate) rules: Rules,
    /// With `async_persist`, vote requests leave before their `Ready` is written. No rule decides
    /// this, so the driver takes them out of the peer.
    pub(crate) early_vote_requests: bool,
    /// Changes the settings that the core gets, but not those that the checks expect.
    pub(crate) other_config: Option<fn(&mut Config)>,
}

/// Runs the cluster that `data` describes. Panics if a property is violated.
pub(crate) fn run(data: &[u8], mistakes: Mistakes) -> Modes {
    run_on(None, data, mistakes)
}

/// Like [`run`]. With a `liberty`, the storages are not built on `MemStorage`.
pub(crate) fn run_on(liberty: Option<Liberty>, data: &[u8], mistakes: Mistakes) -> Modes {
    let mut cluster = Cluster::new(Bytes::new(data), liberty, mistakes);
    if cluster.slowness.during_faults {
        cluster.slow_down();
    }
    while !cluster.bytes.is_empty() {
        cluster.event();
        cluster.work_a_little();
    }
    cluster.end();
    for peer in &cluster.peers {
        cluster.modes.add(&peer.modes);
    }
    cluster.modes
}

struct Cluster<'a> {
    /// The remaining choices. When they are used up, every choice is 0, which means no fault.
    bytes: Bytes<'a>,
    shared: Shared,
    slowness: Slowness,
    load: Load,
    ending: Ending,
    /// The number of ticks so far.
    now: u32,
    /// The peer with id 1 comes first. Functions name a peer by its place here.
    peers: Vec<Peer>,
    network: Network<Message>,
    /// The number of ticks that each message takes.
    latency_ticks: u32,
    /// Messages that cannot be delivered before the given tick.
    delayed: VecDeque<(u32, Message)>,
    /// Delivered messages of the rarer types, which the network may deliver again much later.
    old_messages: VecDeque<Message>,
    /// The last delivered messages, for the text of a failure.
    recent: VecDeque<Message>,
    /// A used `Ready`, which any peer with the borrowing calls fills next.
    spare: Ready,
    checker: Checker,
    modes: Modes,
}

impl<'a> Cluster<'a> {
    fn new(mut bytes: Bytes<'a>, liberty: Option<Liberty>, mistakes: Mistakes) -> Self {
        let shared = Shared::draw(&mut bytes, liberty);
        let members = ConfState { voters: (1..=shared.voters).collect(), ..ConfState::default() };
        let mut peer = |id| {
            let (config, habits) = shared.draw_peer(&mut bytes, id, mistakes);
            let first =
                if shared.knows_first_members(id) { members.clone() } else { ConfState::default() };
            Peer::new(config, habits, first)
        };
        let peers: Vec<_> = (1..=PEERS).map(&mut peer).collect();
        Self {
            slowness: Slowness::draw(&mut bytes),
            load: Load::draw(&mut bytes),
            ending: bytes.pick([Ending::HungDisk, Ending::Isolation, Ending::Load, Ending::Load]),
            now: 0,
            bytes,
            modes: shared.modes(&peers),
            shared,
            peers,
            network: Network::default(),
            latency_ticks: 0,
            delayed: VecDeque::new(),
            old_messages: VecDeque::new(),
            recent: VecDeque::new(),
            spare: Ready::default(),
            checker: Checker::default(),
        }
    }

    fn nodes(&self) -> impl Iterator<Item = &RawNode<Disk>> {
        self.peers.iter().filter_map(Peer::node)
    }

    /// The places of all peers that take themselves for leaders.
    fn leaders(&self) -> Vec<usize> {
        let leaders = self.nodes().filter(|node| node.raft().role() == StateRole::Leader);
        leaders.map(|node| place_of(node.raft().id())).collect()
    }

    /// The place of the leader with the highest term, and that term.
    fn latest_leader(&self) -> Option<(usize, u64)> {
        let leaders =
            self.nodes().map(RawNode::raft).filter(|raft| raft.role() == StateRole::Leader);
        leaders.map(|raft| (place_of(raft.id()), raft.term())).max_by_key(|&(_, term)| term)
    }

    fn is_member(&self, id: u64) -> bool {
        self.checker.changed_members().map_or(id <= self.shared.voters, |members| {
            [&members.voters, &members.voters_outgoing, &members.learners]
                .iter()
                .any(|ids| ids.contains(&id))
        })
    }

    /// The latest members, without those that are stopped.
    fn members(&self) -> impl Iterator<Item = &RawNode<Disk>> {
        self.nodes().filter(|node| self.is_member(node.raft().id()))
    }

    /// The places of those members.
    fn running(&self) -> Vec<usize> {
        self.members().map(|node| place_of(node.raft().id())).collect()
    }

    /// Returns true if the running peers that `counts` accepts are a quorum of the latest members.
    fn is_quorum(&self, counts: impl Fn(usize) -> bool) -> bool {
        let is_majority = |voters: &[u64]| {
            let places = voters.iter().copied().map(place_of);
            let counted = places.filter(|&at| counts(at) && self.peers[at].node().is_some());
            voters.is_empty() || 2 * counted.count() > voters.len()
        };
        match self.checker.changed_members() {
            Some(members) => is_majority(&members.voters) && is_majority(&members.voters_outgoing),
            None => is_majority(&Vec::from_iter(1..=self.shared.voters)),
        }
    }

    /// The states of all peers and the last messages, for the text of a failure.
    fn states(&self) -> String {
        let mut text = format!("\ntick {}, {:?}, {:?}", self.now, self.slowness, self.load);
        for status in self.nodes().map(RawNode::status) {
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
            let peer = &self.peers[place_of(status.id)];
            let _ = writeln!(text, "  {}", peer.describe());
            for (id, progress) in &status.progress {
                let _ = writeln!(text, "  {id} {}", describe::progress(progress));
            }
        }
        self.recent.iter().for_each(|message| text += &(describe::message(message) + "\n"));
        text
    }
}

fn place_of(id: u64) -> usize {
    usize::try_from(id - 1).unwrap()
}

/// Prints a line if `FUZZ_TRACE` is set.
fn trace(line: impl FnOnce() -> String) {
    static ENABLED: LazyLock<bool> = LazyLock::new(|| std::env::var_os("FUZZ_TRACE").is_some());
    if *ENABLED {
        println!("{}", line());
    }
}
