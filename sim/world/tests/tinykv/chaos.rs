//! The disturbances while clients work: partitions, lost messages and membership changes.

use raft_model::scenario::{Op, Role};

use crate::tinykv::cluster::{Cluster, ELECTION_TIMEOUT, MILLISECOND, member};

/// The disturbances of the network, and the time of the next one.
pub(crate) struct Chaos {
    pub(crate) partitions: bool,
    pub(crate) unreliable: bool,
    pub(crate) next_us: u64,
}

impl Chaos {
    /// Disturbs the network when it is time. The pause is an election time-out and up to 199 ms.
    ///
    /// A new partition removes the filters, so at most one filter loses messages. Without
    /// partitions the losses add up.
    pub(crate) fn go_on(&mut self, cluster: &mut Cluster) {
        let now_us = cluster.world.now_us();
        if now_us < self.next_us {
            return;
        }
        if self.partitions {
            let side: Vec<_> = cluster.stores().filter(|_| cluster.dice.roll(2) == 0).collect();
            cluster.clear_filters();
            cluster.partition(&side);
        }
        if self.unreliable {
            cluster.add_drop_filter();
        }
        self.next_us = now_us + ELECTION_TIMEOUT + cluster.dice.roll(200) * MILLISECOND;
    }
}

/// The client that changes members. The clients that write and read have lower numbers.
const CHANGER: u64 = 99;
/// The pause between two changes. TinyKV changes members after heartbeats of a region.
const PAUSE: u64 = 100 * MILLISECOND;

/// Adds peers to stores without one, and removes peers from the others.
pub(crate) struct Changer {
    next_us: u64,
    change: Option<OpenChange>,
    /// The number of completed changes.
    pub(crate) done: u64,
}

/// A membership change that the client repeats until `store` is a member (`there`) or is gone.
struct OpenChange {
    op: Op,
    store: u64,
    there: bool,
    request: u64,
}

impl Changer {
    pub(crate) fn new(next_us: u64) -> Self {
        Self { next_us, change: None, done: 0 }
    }

    pub(crate) fn is_waiting(&self) -> bool {
        self.change.is_some()
    }

    /// Repeats the request for a change that is not complete. Another change, a leader that must
    /// first hand over, or a partition may have prevented it.
    pub(crate) fn listen(&mut self, cluster: &mut Cluster) {
        let Some(change) = &mut self.change else { return };
        if cluster.outcome(change.request).is_none() {
            return;
        }
        let members = cluster.members();
        if !members.is_empty() && members.contains(&change.store) == change.there {
            self.change = None;
            self.done += 1;
            self.next_us = cluster.world.now_us() + PAUSE;
        } else {
            change.request = cluster.send(CHANGER, change.op.clone());
        }
    }

    /// Requests another change when it is time.
    pub(crate) fn go_on(&mut self, cluster: &mut Cluster) {
        let members = cluster.members();
        if self.change.is_some() || cluster.world.now_us() < self.next_us || members.is_empty() {
            return;
        }
        let stores: Vec<_> = cluster.stores().collect();
        let store = cluster.dice.roll(stores.len() as u64) + 1;
        let there = !members.contains(&store);
        // The last member is never removed.
        if there || members.len() > 1 {
            let op = member(store, if there { Role::Voter } else { Role::Gone });
            let request = cluster.send(CHANGER, op.clone());
            self.change = Some(OpenChange { op, store, there, request });
        }
    }
}
