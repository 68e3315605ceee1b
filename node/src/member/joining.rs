//! A new node's way into the cluster.
//!
//! The node repeats `Join` to any member, which replies with `Invite`. Once the node has got that,
//! and so can be reached, the member asks the leader for a learner with the node's disk id. The
//! node's address goes into the log too, so that every member can send it `Welcome`, even if the
//! first one is gone by then. A node whose id the operator has chosen only replies to each `Invite`.

use raft_core::proto::metapb::{Peer, PeerRole};

use super::Member;
use crate::error::{Error, Result};
use crate::identity::{Contact, WRITES_FORMAT};
use crate::limits::REQUEST_TICKS;
use crate::machine::joiner_address;
use crate::wire::{Body, Change, Control, Header, Packet, Refusal};

impl Member {
    pub(crate) fn is_joining(&self) -> bool {
        self.identity.cluster == 0 && self.peer().is_none()
    }

    pub(super) fn ask_to_join(&mut self) {
        let is_late = self.ticks == u64::from(REQUEST_TICKS);
        let Some(address) = self.config.join.clone() else {
            if is_late {
                self.warn("still joining: waiting for a member of the cluster to connect".into());
            }
            return;
        };
        if is_late {
            self.warn(format!(
                "still joining: is {address} the peer address of a member with a leader, and can that member connect to {}?", self.identity.own.address
            ));
        }
        if self.ticks.is_multiple_of(2) {
            self.send_join(address);
        }
    }

    pub(super) fn send_join(&mut self, address: String) {
        let (contact, program) = (self.identity.own.clone(), self.config.program.name.into());
        self.send_to(
            address,
            0,
            0,
            Body::Control(Control::Join { contact, program, is_invited: self.is_invited }),
        );
    }

    pub(super) fn receive_as_joiner(&mut self, header: Header, control: Control) -> Result<()> {
        let is_reply = header.to_disk == self.identity.own.disk;
        match control {
            Control::Invite { address } if header.to == self.id() => {
                self.is_invited = true;
                self.send_join(address);
            }
            Control::Welcome(greeting) if is_reply => {
                (self.identity.cluster, self.identity.id) = (header.cluster, header.to);
                tracing::info!("joined cluster {:016x} as member {}", header.cluster, header.to);
                self.identity.founders.clone_from(&greeting.founders);
                self.learn(header.from, &greeting);
                self.greet_all();
            }
            Control::Refusal(Refusal { reason, .. })
                if is_reply && (self.id() == 0 || self.config.join.is_some()) =>
            {
                return Err(Error::Config(format!(
                    "the cluster rejected this node: {reason:.300}"
                )));
            }
            _ => {}
        }
        Ok(())
    }

    /// The packets that another thread sends while this member's own is busy, each with its address.
    /// The leader removes a silent learner, and storing a snapshot can take any time. A voter has
    /// none, so that the others notice its stall.
    pub(crate) fn keepalives(&self) -> Vec<(String, Packet)> {
        if self.is_joining() || self.voters().any(|it| it.id == self.id()) {
            return Vec::new();
        }
        let greeting = self.greeting();
        let packet = |(&id, other): (&u64, &Contact)| {
            let body = Body::Control(Control::Greeting(greeting.clone()));
            (other.address.clone(), Packet { header: self.header(id, other.disk), body })
        };
        greeting.others.iter().filter(|(_, it)| !it.address.is_empty()).map(packet).collect()
    }

    pub(super) fn welcome_learners(&mut self) {
        let learners =
            self.members().filter(|it| it.role() == PeerRole::Learner && !self.is_reachable(it.id));
        for Peer { id, store_id: disk, .. } in Vec::from_iter(learners) {
            let address = self.state().and_then(|it| joiner_address(it, disk)).unwrap_or_default();
            self.welcome(id, &Contact { address, disk, ..Contact::default() });
        }
    }

    fn welcome(&mut self, id: u64, contact: &Contact) {
        self.identity.others.entry(id).or_default().merge(contact);
        self.send(id, Body::Control(Control::Welcome(self.greeting())));
    }

    pub(super) fn receive_join(
        &mut self,
        id: u64,
        contact: Contact,
        program: &str,
        is_invited: bool,
    ) {
        if self.identity.cluster == 0 {
            return;
        }
        let own = self.config.program;
        let known = self.members().find(|member| member.store_id == contact.disk);
        if let Some(member) = known {
            return self.welcome(member.id, &contact);
        }
        let mismatch = (program != own.name || contact.version < own.version).then(|| {
            let theirs = format!("{program:.100} version {}", contact.version);
            format!(
                "the cluster runs {} version {}, but the new node runs {theirs}",
                own.name, own.version
            )
        });
        match mismatch {
            _ if id != 0 => self.receive_invited(id, &contact, mismatch),
            Some(reason) => self.refuse(&contact, reason, false),
            // Release 0.4.0 does not say whether it was invited.
            None if !is_invited && contact.format >= WRITES_FORMAT => {
                let invite = Control::Invite { address: self.identity.own.address.clone() };
                self.send_to(contact.address, 0, contact.disk, Body::Control(invite));
            }
            None => self.ask_leader(None, Change::Add { id, contact }),
        }
    }
}
