//! Replaces a founder without a change of its command line.
//!
//! A founder that was wiped and removed starts as the founder of a new cluster. Its address is
//! *vacant* until another member has it, and all members keep sending it a greeting without a
//! receiver id. A node then discards its unused records and joins with a new id, if its list of
//! peers has the sender, or is the founders' list and has a current member. Any other founder
//! stops, as it does before its removal (`founding.rs`). A node that has joined another cluster
//! stays there.

use raft_core::EntryId;
use raft_kv::{Batches, Engines};

use super::admission::lists_agree;
use super::founding::is_founder;
use super::{Member, open_store};
use crate::bootstrap;
use crate::error::Result;
use crate::identity::{Contact, Identity};
use crate::wire::{Body, Control, Greeting, Header};

/// It differs from the disk id of any receiver, so the founders of earlier releases stop too.
const NO_DISK: u64 = u64::MAX;

impl Member {
    pub(super) fn note_removed_founders(&mut self) {
        let founders = self.identity.founders.len().max(self.config.peers.len()).max(1) as u64;
        let known = self.identity.others.range(..=founders).map(|(&id, it)| (id, &it.address));
        // An empty node at a listed address takes its position for its id.
        let all = known.chain((1..).zip(&self.config.peers));
        let removed = all.filter(|&(id, _)| self.is_former_member(id));
        let addresses = Vec::from_iter(removed.map(|(_, address)| address.clone()));
        self.identity.removed_founders.extend(addresses.into_iter().filter(|it| !it.is_empty()));
    }

    /// Returns false unless this member knows `address` to be vacant.
    pub(super) fn greet_if_vacant(&mut self, address: &str) -> bool {
        let is_vacant = self.identity.removed_founders.contains(address)
            && self.cluster() != 0
            && self.member(self.id()).is_some()
            && self.member_at(address).is_none();
        if is_vacant {
            let greeting = Body::Control(Control::Greeting(self.greeting()));
            self.send_to(address.into(), 0, NO_DISK, greeting);
        }
        is_vacant
    }

    /// Returns true if the greeting comes from a founder at a vacant address. It takes its position
    /// for its id. After a restore that id may be another member's, and only its list tells.
    pub(super) fn answer_removed_founder(&mut self, header: Header, greeting: &Greeting) -> bool {
        self.note_removed_founders();
        let has_usual_line = lists_agree(&greeting.founders, &self.config.peers)
            && self.is_stranger(header, greeting);
        header.cluster == 0
            && (self.is_former_member(header.from) || has_usual_line)
            && self.greet_if_vacant(&greeting.own.address)
    }

    pub(super) fn receive_vacancy(&mut self, header: Header, greeting: &Greeting) -> Result<()> {
        let peers = &self.config.peers;
        let members = greeting.others.values().chain([&greeting.own]);
        let mut addresses = members.flat_map(|it| it.listed_address.iter().chain([&it.address]));
        // Only the sender is known to run at its address. Another member may have died or moved,
        // and left its address to another cluster, whose list then differs.
        let is_listed = (peers.contains(&greeting.own.address)
            || lists_agree(peers, &greeting.founders) && addresses.any(|it| peers.contains(it)))
            && greeting.program == self.identity.program
            && !self.identity.abandoned.contains(&header.cluster);
        // Without a term it has neither voted nor stored an entry.
        if is_listed && self.term() == 0 && self.member(self.id()).is_some() {
            tracing::info!(
                "member {} was removed from cluster {:016x}: joining as a new member",
                self.id(),
                header.cluster
            );
            self.become_joiner()?;
        }
        if self.member(self.id()).is_some_and(is_founder) {
            if header.cluster != self.cluster()
                && !self.identity.abandoned.contains(&header.cluster)
            {
                let (cluster, at) = (header.cluster, &greeting.own.address);
                self.warn(format!(
                    "cluster {cluster:016x}, which runs at {at:.300}, was founded at this address"
                ));
            }
            self.weigh_refused_greeting(header, greeting);
        } else if is_listed && self.is_joining() {
            self.send_join(greeting.own.address.clone());
        }
        Ok(())
    }

    /// The next flush replaces the records, before any packet leaves.
    fn become_joiner(&mut self) -> Result<()> {
        let old = bootstrap::founder(&self.identity, &[self.id()], EntryId::default())?;
        let mut deletions = Batches::default();
        old.raft.iter().for_each(|(key, _)| deletions.raft.delete(key.clone()));
        old.kv.iter().for_each(|(key, _)| deletions.kv.delete(key.clone()));
        let Identity { own, program, abandoned, .. } = self.identity.clone();
        // The others may remember the old disk id as that of a removed member.
        let own = Contact { disk: self.rng.number().max(1), ..own };
        self.identity = Identity { own, program, abandoned, ..Identity::default() };
        let (records, mut engines) = (bootstrap::joiner(&self.identity)?, Engines::default());
        engines.write(&records);
        self.store = open_store(&self.config, &self.identity, &engines)?;
        self.unflushed.add(deletions);
        self.unflushed.add(records);
        self.failure = None;
        Ok(())
    }
}
