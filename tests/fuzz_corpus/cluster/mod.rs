//! A cluster whose drivers do everything that the documentation allows, with every setting.
//!
//! A run first draws the settings and the habits of each peer's driver. It then mixes random events
//! with calm stretches, in which the cluster gets far enough for the next fault to matter. The
//! network loses, duplicates, reorders and delays messages. Some faults are aimed: they come at the
//! moment when they can do most harm. At the end all faults stop, and the cluster must fall silent
//! and make progress.
//!
//! | file | content |
//! | --- | --- |
//! | `settings.rs` | every field of `Config`, and the ways to drive a peer |
//! | `peer.rs`, `writes.rs` | a driver, and how it writes a `Ready` |
//! | `events.rs` | requests, ticks and random faults |
//! | `work.rs` | the drivers and the network do some of their work |
//! | `aim.rs` | aimed faults |
//! | `checks.rs` | the safety properties |
//! | `ending.rs` | the liveness properties |
//! | `modes.rs` | counts of what the runs have met |

mod aim;
mod checks;
mod ending;
mod events;
mod modes;
mod peer;
mod settings;
mod work;
mod writes;

use std::collections::VecDeque;
use std::fmt::Write as _;

use raft_core::eraftpb::{ConfState, Message};
use raft_core::{RawNode, Ready, Rules, StateRole, describe};
use raft_test_support::{Disk, Network};

use self::checks::Checker;
pub(crate) use self::modes::{Mode, Modes};
use self::peer::Peer;
use self::settings::Shared;
use crate::bytes::Bytes;

const PEERS: u64 = 5;

/// Mistakes that a test puts into the peers, to see whether the search notices them.
#[derive(Clone, Copy, Default)]
pub(crate) struct Mistakes {
    pub(crate) rules: Rules,
    /// With `async_persist`, vote requests leave before their `Ready` is written. No rule decides
    /// this, so the driver takes them out of the peer.
    pub(crate) early_vote_requests: bool,
}

/// Runs the cluster that `data` describes. Panics if a property is violated.
pub(crate) fn run(data: &[u8], mistakes: Mistakes) -> Modes {
    let mut cluster = Cluster::new(Bytes::new(data), mistakes);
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
    /// The peer with id 1 comes first. Functions name a peer by its place here.
    peers: Vec<Peer>,
    network: Network<Message>,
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
    fn new(mut bytes: Bytes<'a>, mistakes: Mistakes) -> Self {
        let shared = Shared::draw(&mut bytes);
        let members = ConfState { voters: (1..=shared.voters).collect(), ..ConfState::default() };
        let mut peer = |id| {
            let (config, habits) = shared.draw_peer(&mut bytes, id, mistakes);
            let first = if id <= shared.voters { members.clone() } else { ConfState::default() };
            Peer::new(config, habits, first)
        };
        let peers: Vec<_> = (1..=PEERS).map(&mut peer).collect();
        Self {
            bytes,
            modes: shared.modes(&peers),
            shared,
            peers,
            network: Network::default(),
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

    /// The states of all peers and the last messages, for the text of a failure.
    fn states(&self) -> String {
        let mut text = String::new();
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
