//! Tells members from strangers, and learns where the members are.
//!
//! Each packet names its cluster and the disks of sender and receiver. A node remembers the first
//! disk id of each member, and refuses another: that sender has forgotten its votes.
//!
//! The cluster id is random, and the first members agree on it through the log. Until then they
//! know each other by their *greetings*, which must have the same list of founders and no
//! contradicting disk ids. Greetings also spread addresses, so a member can move.

use super::Member;
use super::rounds::TOO_OLD;
use crate::address::is_connectable;
use crate::error::{Error, Result};
use crate::identity::Contact;
use crate::limits::RETRY_TICKS;
use crate::machine::has_rows;
use crate::wire::{Body, Control, Greeting, Header, Refusal};

#[derive(Debug, thiserror::Error)]
enum Mismatch {
    #[error("the nodes belong to different clusters ({0:016x} and {1:016x})")]
    Cluster(u64, u64),
    #[error("the address of member {0} points to member {1}")]
    Receiver(u64, u64),
    #[error(
        "member {0} was previously seen with different data: it lost its disk or belongs to \
         another cluster"
    )]
    Disk(u64),
    #[error("the nodes were started with different initial members; a new member requires --join")]
    Founders,
    #[error("the nodes run different programs ({0} and {1:.100})")]
    Program(&'static str, String),
}

impl Member {
    /// Returns true if the packet comes from this cluster.
    pub(super) fn admit(&mut self, header: Header) -> bool {
        !self.contact(header.from).is_some_and(|it| self.is_too_old(it))
            && self.meet(header, None).is_ok()
    }

    pub(super) fn is_stranger(&self, header: Header, greeting: &Greeting) -> bool {
        self.check(header, Some(greeting)).is_err()
    }

    fn meet(&mut self, header: Header, greeting: Option<&Greeting>) -> Result<(), Mismatch> {
        self.check(header, greeting).inspect_err(|_| self.counters.refused_packets += 1)?;
        self.identity.others.entry(header.from).or_default().disk = header.from_disk;
        self.identity.cluster = self.identity.cluster.max(header.cluster);
        self.heard_at.insert(header.from, self.ticks);
        Ok(())
    }

    fn check(&self, header: Header, greeting: Option<&Greeting>) -> Result<(), Mismatch> {
        let both_know_cluster = self.identity.cluster != 0 && header.cluster != 0;
        if both_know_cluster && header.cluster != self.identity.cluster {
            return Err(Mismatch::Cluster(self.identity.cluster, header.cluster));
        }
        if header.to != self.id() {
            return Err(Mismatch::Receiver(header.to, self.id()));
        }
        let check_disk = |id, disk| match self.contact(id) {
            Some(known) if known.contradicts(disk) => Err(Mismatch::Disk(id)),
            _ => Ok(()),
        };
        check_disk(header.from, header.from_disk)?;
        let has_met =
            self.contact(header.from).is_some_and(|it| it.disk != 0 && it.disk == header.from_disk);
        if !both_know_cluster && !has_met {
            let greeting = greeting.filter(|it| lists_agree(&it.founders, &self.identity.founders));
            let greeting = greeting.ok_or(Mismatch::Founders)?;
            let own = self.config.program.name;
            if let Some(other) = greeting.program.as_ref().filter(|it| *it != own) {
                return Err(Mismatch::Program(own, other.clone()));
            }
            greeting.others.iter().try_for_each(|(&id, other)| check_disk(id, other.disk))?;
        }
        check_disk(header.to, header.to_disk)
    }

    pub(super) fn receive_greeting(&mut self, header: Header, greeting: &Greeting) {
        if self.answer_removed_founder(header, greeting) {
            return;
        }
        let Header { from, .. } = header;
        let is_new = !self.is_reachable(from)
            || self.contact(from).is_none_or(|known| known.start < greeting.own.start);
        if let Err(mismatch) = self.meet(header, Some(greeting)) {
            self.warn(format!("rejected node {from} at {:.300}: {mismatch}", greeting.own.address));
            self.weigh_refused_greeting(header, greeting);
            let lost_disk = matches!(mismatch, Mismatch::Disk(id) if id == from);
            return self.refuse(&greeting.own, mismatch.to_string(), lost_disk);
        }
        self.learn(from, greeting);
        self.forget_earlier_cluster();
        greeting.running.inspect(|&batch| self.extend_deadlines(batch));
        self.digests.received.extend(greeting.digest.map(|digest| (from, digest)));
        if self.is_former_member(from) {
            self.refuse(&greeting.own, was_removed(from), false);
        } else if self.contact(from).is_some_and(|it| self.is_too_old(it)) {
            self.warn(format!("rejected member {from}: {TOO_OLD}"));
            self.refuse(&greeting.own, TOO_OLD.into(), false);
        }
        if is_new {
            self.greet(from);
        }
    }

    pub(super) fn learn(&mut self, from: u64, greeting: &Greeting) {
        self.identity.abandoned.extend(&greeting.abandoned);
        self.identity.removed_founders.extend(greeting.removed_founders.iter().cloned());
        for (&id, contact) in greeting.others.iter().chain([(&from, &greeting.own)]) {
            if id != self.id() {
                let known = self.identity.others.entry(id).or_default();
                // A member knows its address better than an old command line does.
                if id == from && contact.start == known.start && !contact.address.is_empty() {
                    known.address.clear();
                }
                known.merge(contact);
            } else if self.identity.own.address.is_empty() {
                self.identity.own.address.clone_from(&contact.address);
            }
        }
    }

    pub(super) fn refuse(&mut self, node: &Contact, reason: String, lost_disk: bool) {
        let has_rows = self.state().is_some_and(has_rows);
        let refusal = Body::Control(Control::Refusal(Refusal { reason, lost_disk, has_rows }));
        self.send_to(node.address.clone(), 0, node.disk, refusal);
    }

    /// To a member with data, a refusal is only a warning, because its sender may be the stranger.
    pub(super) fn receive_refusal(&mut self, header: Header, refusal: &Refusal) -> Result<()> {
        if header.to_disk != self.identity.own.disk {
            return Ok(());
        }
        self.warn(format!("rejected by node {}: {:.300}", header.from, refusal.reason));
        // A learner without a state cannot read of its removal in the log.
        if self.members().next().is_none() && refusal.reason == was_removed(self.id()) {
            return Err(Error::Removed);
        }
        self.weigh_refusal(header, refusal);
        Ok(())
    }

    pub(super) fn greet_all(&mut self) {
        self.note_removed_founders();
        let greeting = self.greeting();
        for address in &greeting.removed_founders {
            self.greet_if_vacant(address);
        }
        for &id in greeting.others.keys() {
            self.send(id, Body::Control(Control::Greeting(greeting.clone())));
        }
    }

    fn greet(&mut self, id: u64) {
        self.send(id, Body::Control(Control::Greeting(self.greeting())));
    }

    pub(super) fn greeting(&self) -> Greeting {
        let mut others = self.identity.others.clone();
        others.retain(|&id, _| !self.is_former_member(id));
        Greeting {
            own: self.identity.own.clone(),
            founders: self.identity.founders.clone(),
            others,
            program: self.identity.program.clone(),
            abandoned: self.identity.abandoned.clone(),
            removed_founders: self.identity.removed_founders.clone(),
            digest: self.digest(),
            running: None,
        }
    }

    pub(super) fn contact(&self, id: u64) -> Option<&Contact> {
        if id == self.id() { Some(&self.identity.own) } else { self.identity.others.get(&id) }
    }

    pub(super) fn is_reachable(&self, id: u64) -> bool {
        id == self.id()
            || self.heard_at.get(&id).is_some_and(|at| self.ticks - at <= 3 * RETRY_TICKS)
    }
}

/// The receiver recognises this reason, so its text must stay.
fn was_removed(id: u64) -> String {
    format!("member {id} was removed")
}

/// An address that is not known yet agrees with any other.
pub(super) fn lists_agree(one: &[String], other: &[String]) -> bool {
    let agree = |(a, b): (&String, &String)| a == b || !is_connectable(a) || !is_connectable(b);
    !one.is_empty() && one.len() == other.len() && one.iter().zip(other).all(agree)
}
