//! What an operator does to a running cluster: adding peers and changing settings.
//!
//! A join takes several requests. The operator is a client that sends them one after the other, so
//! a join goes on under any later leader.

use std::sync::Arc;

use raft_core::proto::metapb::PeerRole;
use raft_kv::{Engines, bootstrap_store};
use raft_model::scenario::{CLIENTS_MAX, Command, MemberChange, NewSettings, Op, Role};

use super::World;
use crate::world::events::HappeningKind;
use crate::world::hardware::Node;
use crate::world::hardware::node::CLUSTER;
use crate::world::variant::ClusterVariant;

/// The client number of the operator. Commands and the regular client use lower ones.
pub const OPERATOR: u64 = CLIENTS_MAX + 1;

#[derive(Clone, Debug, Default)]
pub(super) struct Operator {
    joining: Vec<Join>,
    /// The operator's latest request. It sends one at a time.
    request: u64,
}

#[derive(Clone, Debug)]
struct Join {
    store: u64,
    /// The index that the learner must reach by `until_us` (thesis 4.2.1).
    wanted: u64,
    until_us: u64,
}

impl Operator {
    pub(super) fn has_work(&self) -> bool {
        !self.joining.is_empty()
    }
}

impl World {
    /// The machines whose peers are on their way to becoming voters.
    pub fn joining(&self) -> impl Iterator<Item = u64> {
        self.operator.joining.iter().map(|join| join.store)
    }

    /// Leaves a peer alone when somebody else changes its role.
    pub(super) fn cancel_joins(&mut self, op: &Op) {
        let Op::Members { changes } = op else { return };
        let is_changed = |store: u64| changes.iter().any(|it| it.store == store);
        self.operator.joining.retain(|join| !is_changed(join.store));
        // A retry of the operator's request would undo the change.
        let asked = self.request(self.operator.request).map(|request| &request.op);
        if matches!(asked, Some(Op::Members { changes }) if changes.iter().any(|it| is_changed(it.store)))
        {
            self.deadline(self.operator.request);
        }
    }

    pub(super) fn add_peer(&mut self, id: u64) {
        let leader = self.leader().and_then(|leader| self.nodes.get(leader)?.peer());
        let mut members = leader.iter().flat_map(|leader| &leader.region().peers);
        if members.any(|it| it.store_id == id && it.role() != PeerRole::Learner) {
            return;
        }
        self.note(HappeningKind::Joining { peer: id });
        if self.joining().all(|store| store != id) {
            self.operator.joining.push(Join { store: id, wanted: 0, until_us: 0 });
        }
        if id <= self.present.stores() {
            return;
        }
        let mut disk = Engines::default();
        let Ok(identity) = bootstrap_store(&disk, CLUSTER, id) else { return };
        disk.write(&identity);
        // A saved cluster that lacks this write would find the disk missing.
        self.journal.iter_mut().for_each(|journal| journal.push((id, identity.clone())));
        self.present.adopt(&Command::AddPeer { peer: id });
        self.nodes.push(Node::new(disk, self.epoch, self.present.settings.tick_us));
        self.network.add_machine(&self.present.settings);
        self.restart(id);
    }

    /// Takes the next step for the joining peers, if the peer that has just ticked is the leader.
    pub(super) fn continue_joins(&mut self, ticked: u64) {
        let waits = self.request(self.operator.request).is_some_and(|it| it.outcome.is_none());
        if waits || self.leader() != Some(ticked) {
            return;
        }
        let Some(leader) = self.nodes.get(ticked).and_then(Node::peer) else { return };
        let (now_us, settings) = (self.now_us, &self.present.settings);
        let timeout_us = settings.tick_us * u64::from(settings.election_tick);
        let mut next = None;
        self.operator.joining.retain_mut(|Join { store, wanted, until_us }| {
            let role = match leader.region().peers.iter().find(|it| it.store_id == *store) {
                None => Role::Learner,
                Some(peer) if peer.role() != PeerRole::Learner => return false,
                Some(peer) => {
                    let has = leader.raft().progress(peer.id).map_or(0, |it| it.matched);
                    if now_us > *until_us {
                        (*wanted, *until_us) =
                            (leader.raft().log().committed(), now_us + timeout_us);
                    }
                    // A voter that cannot answer would only raise the majority.
                    let answers =
                        self.nodes.get(*store).is_some_and(|it| it.is_up() && !it.is_paused())
                            && self.network.is_connected(ticked, *store)
                            && self.network.is_connected(*store, ticked);
                    if has < *wanted || !answers {
                        return true;
                    }
                    Role::Voter
                }
            };
            next.get_or_insert(MemberChange { store: *store, role });
            true
        });
        if let Some(change) = next {
            self.invoke(OPERATOR, Op::Members { changes: vec![change] }, None);
            self.operator.request = self.clients.last_id();
        }
    }

    /// Changes all running peers in one event, also paused ones. So no lease outlives the promises
    /// on which it rests. Peers that are down start with the new settings.
    pub(super) fn configure(&mut self, new: Box<NewSettings>) {
        let before = self.present.settings;
        self.present.adopt(&Command::Configure(new));
        let settings = self.present.settings;
        if settings == before {
            return;
        }
        self.network.configure(self.present.stores(), &settings);
        let new = Arc::new(NewSettings::between(&before, &settings));
        self.note(HappeningKind::Configured { new, tick_us: settings.tick_us });
        let Self { rules, store_rules, driver_bugs: flaws, .. } = *self;
        for id in self.present.store_ids() {
            let Some(node) = self.nodes.get_mut(id) else { continue };
            let config =
                node.config(id, &self.present, ClusterVariant { rules, store_rules, flaws });
            if let Some(Err(error)) = node.store_mut().map(|store| store.reconfigure(config)) {
                self.fail(id, error);
            }
        }
    }
}
