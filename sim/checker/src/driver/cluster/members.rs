//! Transfers of leadership and changes of members.
//!
//! A peer that reports members without itself has applied its own removal. It is stopped for good,
//! as an operator would do.

use raft_model::scenario::{Span, WorldRng, mix};

use super::{Cluster, Input, Task};
use crate::driver::error::ChildError;
use crate::driver::protocol::Question;

/// Makes the random numbers differ from those of the network and of the services.
const SALT: u64 = 0x004d_454d_4245_5253;
const TRANSFER_GAPS: Span = Span { min_us: 100_000, max_us: 3_000_000 };
/// A leader may drop a proposal, so the operator repeats it.
const REMOVAL_GAP_US: u64 = 700_000;

/// A request of the operator to a leader, with the id of the peer that it is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::driver) enum Order {
    Transfer(u64),
    Add(u64),
    Remove(u64),
}

impl Cluster<'_> {
    /// Names the first members of a run that changes them. No peer has started yet.
    pub(super) fn name_members(&mut self, count: u64) -> Result<(), ChildError> {
        let voters: Vec<u64> = (1..=count).map(|id| self.number(id)).collect();
        self.changes_members = true;
        self.ids().skip(voters.len()).for_each(|id| self.peer_mut(id).is_outside = true);
        self.ask(0, Question::Voters { voters: &voters }).map(drop)
    }

    /// Gives the order to each peer that believes that it leads.
    pub(in crate::driver) fn order(&mut self, order: Order) -> Result<(), ChildError> {
        for leader in self.ids() {
            if self.leads(leader) && order != Order::Transfer(leader) {
                self.offer(leader, Input::Order(order))?;
            }
        }
        Ok(())
    }

    pub(super) fn give_order(&mut self, id: u64, order: Order) -> Result<bool, ChildError> {
        let peer = self.number(id);
        let (what, other, question) = match order {
            Order::Transfer(other) => {
                let question = Question::Transfer { peer, to: self.number(other) };
                ("transfer leadership to", other, question)
            }
            Order::Add(other) => ("add", other, Question::Add { peer, member: self.number(other) }),
            Order::Remove(other) => {
                ("remove", other, Question::Remove { peer, member: self.number(other) })
            }
        };
        self.note(&format!("n{id} is asked to {what} n{other}."));
        self.ask(self.now_us, question)
    }

    /// Returns true if `peer` counts `other` for a majority.
    pub(in crate::driver) fn counts(&self, peer: u64, other: u64) -> bool {
        self.peer(peer).voters.contains(&self.number(other))
    }

    pub(in crate::driver) fn is_removed(&self, id: u64) -> bool {
        !self.peer(id).voters.is_empty() && !self.counts(id, id)
    }

    pub(super) fn stop_if_removed(&mut self, id: u64) -> Result<(), ChildError> {
        if self.peer(id).is_up && self.is_removed(id) {
            self.note(&format!("n{id} has applied its own removal and is shut down."));
            self.crash(id)?;
        }
        Ok(())
    }

    /// Says whether the peer must make progress at the end of the run.
    pub(in crate::driver) fn count_on(&mut self, id: u64, is_member: bool) {
        self.peer_mut(id).is_outside = !is_member;
    }

    /// The peers that are members whatever becomes of the changes that were asked for.
    pub(in crate::driver) fn sure_members(&self) -> Vec<u64> {
        self.ids().filter(|&id| !self.peer(id).is_outside && !self.is_removed(id)).collect()
    }

    /// Schedules transfers in every second random run, and one removal in every fourth.
    ///
    /// With one removal, the others are a majority of the old and of the new members, so they must
    /// make progress whether it is committed or not.
    pub(in crate::driver) fn draw_orders(&mut self, until_us: u64) {
        let mut rng = WorldRng::new(mix(self.seed, SALT));
        let peers = self.peers.len() as u64;
        if self.history.hello.transfers && self.seed % 4 >= 2 {
            let mut at_us = self.now_us + rng.in_span(TRANSFER_GAPS);
            while at_us < until_us {
                self.schedule(at_us, Task::Order(Order::Transfer(1 + rng.below(peers))));
                at_us += rng.in_span(TRANSFER_GAPS);
            }
        }
        if self.changes_members {
            let (id, mut at_us) = (1 + rng.below(peers), self.now_us + rng.below(until_us));
            self.count_on(id, false);
            while at_us < until_us {
                self.schedule(at_us, Task::Order(Order::Remove(id)));
                at_us += REMOVAL_GAP_US;
            }
        }
    }

    /// Returns false for a removal that all leaders have applied.
    pub(super) fn is_open(&self, order: Order) -> bool {
        let Order::Remove(member) = order else { return true };
        self.ids().any(|id| self.leads(id) && self.counts(id, member))
    }
}
