//! Where the other peers are, and whether they still have their journals. Raft knows only ids.
//!
//! Each message travels in an [`Envelope`] with the address of its sender, so a joining peer can
//! answer a leader that it does not know yet. The addresses of all members also travel with each
//! `:add` and in snapshots.
//!
//! A peer that has lost its journal has forgotten its votes and the entries that it acknowledged.
//! Under its old id it could elect a leader that lacks committed entries. It cannot notice the loss
//! itself, so the others do: each journal has a random *journal id*, and each peer stores the first
//! journal id that it sees for another peer. Peers send *greetings*, envelopes without a message,
//! because two followers would otherwise not meet before the next election.

use std::collections::{BTreeMap, BTreeSet};

use raft_core::eraftpb::Message;
use raft_core::prost;

use crate::Result;
use crate::arguments::{Arguments, port_of};
use crate::journal::{Journal, JournalId, Record};

pub(crate) const REPLACEMENT_ADVICE: &str =
    "remove this peer from the cluster, and add one with a new id";

#[derive(Clone, PartialEq, prost::Message)]
#[prost(prost_path = "raft_core::prost")]
pub(crate) struct Contact {
    #[prost(uint64, tag = "1")]
    pub(crate) id: u64,
    /// Empty if it is unknown.
    #[prost(string, tag = "2")]
    pub(crate) address: String,
    #[prost(uint64, optional, tag = "3")]
    pub(crate) journal_id: Option<u64>,
}

impl Contact {
    /// Takes over what `newer` knows.
    pub(crate) fn update(&mut self, newer: &Self) {
        if !newer.address.is_empty() {
            self.address.clone_from(&newer.address);
        }
        self.journal_id = newer.journal_id.or(self.journal_id);
    }
}

#[derive(Clone, PartialEq, prost::Message)]
#[prost(prost_path = "raft_core::prost")]
pub(crate) struct Envelope {
    /// In a forwarded message, `Message::from` names another peer.
    #[prost(message, required, tag = "1")]
    pub(crate) sender: Contact,
    /// What the sender knows about the receiver.
    #[prost(message, required, tag = "2")]
    pub(crate) receiver: Contact,
    #[prost(message, optional, boxed, tag = "3")]
    pub(crate) message: Option<Box<Message>>,
    /// The number of the cluster's first members, or 0 if the sender does not know it. Peers that
    /// begin with different members would count different majorities.
    #[prost(uint64, tag = "4")]
    pub(crate) first_member_count: u64,
}

/// The contacts of all known peers by id, including this peer.
#[derive(Default)]
pub(crate) struct Contacts {
    /// From the command line, the journal and envelopes. They take precedence.
    local: BTreeMap<u64, Contact>,
    /// From the state machine.
    pub(crate) replicated: Vec<Contact>,
}

impl Contacts {
    pub(crate) fn new(arguments: &Arguments, journal: &Journal) -> Self {
        let mut local = BTreeMap::<u64, Contact>::new();
        for (&id, &journal_id) in &journal.journal_ids {
            local.entry(id).or_default().journal_id = Some(journal_id);
        }
        for (&id, address) in &arguments.addresses {
            if port_of(address).is_ok_and(|port| port != 0) {
                local.entry(id).or_default().address.clone_from(address);
            }
        }
        Self { local, replicated: Vec::new() }
    }

    /// Learns from an envelope who and where its sender is. Returns the reason if the sender is
    /// refused, and an error if this peer must stop.
    pub(crate) fn meet(
        &mut self,
        envelope: &Envelope,
        journal: &mut Journal,
    ) -> Result<Option<String>> {
        let Envelope { ref sender, ref receiver, first_member_count, .. } = *envelope;
        let from = sender.id;
        // Even a peer that is refused needs an address, so that it learns why.
        if !sender.address.is_empty() {
            self.local.entry(from).or_default().address.clone_from(&sender.address);
        }
        if self.contradicts(sender) {
            return Ok(Some(format!("peer {from} is refused, because it has lost its journal")));
        }
        if self.contradicts(receiver) {
            let loss = format!("peer {from} knows peer {} with another journal", receiver.id);
            return Err(format!("{loss}. If it is lost, {REPLACEMENT_ADVICE}").into());
        }
        let own_count = journal.first_member_count;
        if own_count != 0 && first_member_count != 0 && own_count != first_member_count {
            let difference = format!("{first_member_count} first members instead of {own_count}");
            return Ok(Some(format!("a peer with {difference} is refused: was --join forgotten?")));
        }
        if let Some(journal_id) = sender.journal_id
            && !journal.journal_ids.contains_key(&from)
        {
            let journal_ids = vec![JournalId { peer: from, id: journal_id }];
            journal.write(&Record { journal_ids, first_member_count, ..Record::default() })?;
            self.local.entry(from).or_default().journal_id = Some(journal_id);
        }
        Ok(None)
    }

    pub(crate) fn get(&self, id: u64) -> Contact {
        let mut contact = Contact { id, ..Contact::default() };
        let replicated = self.replicated.iter().find(|contact| contact.id == id);
        replicated.into_iter().chain(self.local.get(&id)).for_each(|known| contact.update(known));
        contact
    }

    pub(crate) fn ids(&self) -> BTreeSet<u64> {
        self.replicated.iter().map(|contact| contact.id).chain(self.local.keys().copied()).collect()
    }

    /// Returns true if the peer of `contact` is known with another journal.
    fn contradicts(&self, contact: &Contact) -> bool {
        let known = self.get(contact.id).journal_id;
        known.zip(contact.journal_id).is_some_and(|(known, given)| known != given)
    }
}
