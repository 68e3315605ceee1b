//! Keeps a new cluster from taking the place of one that has data.
//!
//! Wiped members that start with their old command lines look like the founders of a new cluster.
//! Only the survivors know better: they refuse the founders' greetings, and go on greeting the old
//! addresses. A founder that hears either stops. It also remembers the *earlier cluster*, because
//! the survivors may be down at its next start. Only the operator can abandon that cluster.
//!
//! No stranger can stop a cluster that has met all its founders and has run a command.

use raft_core::proto::metapb::Peer;

use super::Member;
use crate::error::{Error, Result};
use crate::identity::Identity;
use crate::machine::{has_rows, has_sessions};
use crate::wire::{Greeting, Header, Refusal};

pub(super) const WAITS_FOR_ALL: &str =
    "this node has detected an earlier cluster and is waiting for all nodes in --peers";

impl Member {
    /// Returns true while this founder must take no part in Raft.
    pub(super) fn waits_to_found(&self) -> bool {
        let waits_for_all = earlier_cluster(&self.identity).is_some();
        self.is_listening() || waits_for_all && self.absent_founders().next().is_some()
    }

    /// A lone founder has nobody to ask, so it waits for greetings.
    fn is_listening(&self) -> bool {
        self.cluster() == 0 && self.ticks < self.config.listen_ticks && self.members().count() == 1
    }

    pub(super) fn is_absent_founder(&self, member: Peer) -> bool {
        is_founder(member) && self.contact(member.id).is_none_or(|it| it.disk == 0)
    }

    fn absent_founders(&self) -> impl Iterator<Item = Peer> {
        self.members().filter(|it| self.is_absent_founder(*it))
    }

    /// Returns true if this member has its cluster's state, and no command has run on it.
    fn is_unused(&self) -> bool {
        self.member(self.id()).is_some() && !self.state().is_some_and(has_sessions)
    }

    /// Once all founders have accepted each other, none of them has the earlier cluster's data.
    pub(super) fn forget_earlier_cluster(&mut self) {
        if self.failure.is_none() && self.absent_founders().next().is_none() {
            (self.identity.earlier_cluster, self.identity.has_lost_disk) = (None, false);
        }
    }

    pub(super) fn weigh_refused_greeting(&mut self, header: Header, greeting: &Greeting) {
        if header.cluster == 0 || header.cluster == self.cluster() {
            return;
        }
        let address = &greeting.own.address;
        let is_listed = self
            .absent_founders()
            .any(|it| self.contact(it.id).is_some_and(|it| it.address == *address));
        if self.identity.own.contradicts(header.to_disk) && (is_listed || self.is_unused()) {
            let reason = format!(
                "this node has lost its disk: {address:.300} previously saw it with different data"
            );
            self.stop_for(header.cluster, true, &reason);
        } else if self.is_listening() {
            let reason = format!("{address:.300} lists this node as a member");
            self.stop_for(header.cluster, false, &reason);
        }
    }

    /// A refusal is the reply to a greeting, so it comes from the address of a listed member.
    pub(super) fn weigh_refusal(&mut self, header: Header, refusal: &Refusal) {
        let was_here_first = match self.cluster() {
            0 => header.cluster != 0 || refusal.has_rows,
            own if own == header.cluster => refusal.lost_disk,
            _ => refusal.has_rows && self.absent_founders().next().is_some(),
        };
        if was_here_first && self.is_unused() && !self.state().is_some_and(has_rows) {
            self.stop_for(header.cluster, refusal.lost_disk, &refusal.reason);
        }
    }

    fn stop_for(&mut self, cluster: u64, has_lost_disk: bool, reason: &str) {
        if !self.identity.abandoned.contains(&cluster) {
            self.identity.earlier_cluster = Some(cluster);
            self.identity.has_lost_disk |= has_lost_disk;
            self.failure = Some(error(cluster, has_lost_disk, reason));
        }
    }
}

/// Only a founder has its id as its store id.
pub(super) fn is_founder(member: Peer) -> bool {
    member.store_id == member.id
}

/// The cluster that still keeps this node from founding. One that has since admitted the node does
/// not, unless the node has lost its disk: a member that never met the old disk admits it, too.
fn earlier_cluster(identity: &Identity) -> Option<u64> {
    let is_own = |id| id != 0 && id == identity.cluster && !identity.has_lost_disk;
    identity.earlier_cluster.filter(|id| !is_own(*id) && !identity.abandoned.contains(id))
}

/// A node that has stopped for an earlier cluster may start only to wait for all other founders.
pub(super) fn check_restart(identity: &Identity) -> Result<()> {
    let can_wait = identity.cluster == 0 && identity.others.values().any(|it| it.disk == 0);
    match earlier_cluster(identity) {
        Some(cluster) if !can_wait => {
            Err(error(cluster, identity.has_lost_disk, "this node has detected an earlier cluster"))
        }
        _ => Ok(()),
    }
}

fn error(cluster: u64, has_lost_disk: bool, reason: &str) -> Error {
    let or_peers = if has_lost_disk {
        " (or, to replace that member, a --peers that lists another one)"
    } else {
        ""
    };
    Error::Config(format!(
        "{reason:.400}. To keep the data of cluster {cluster:016x}, remove any member that it has \
         at this address and start again with an empty folder and --join{or_peers}, or --recover \
         from the surviving members. Either option \
         loses any writes that this node acknowledged in a new cluster, so keep its folder, which \
         --recover can read. To discard the earlier cluster's data instead, pass --abandon-cluster \
         {cluster:016x}"
    ))
}
