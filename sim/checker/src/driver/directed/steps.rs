//! The steps of which directed scenarios are made.

use raft_model::scenario::FilterAction;
use raft_recording::MessageType::{
    Append, AppendResponse, Heartbeat, PreVote, Snapshot, Vote, VoteResponse,
};
use raft_recording::stage;

use crate::driver::awaited::Awaited;
use crate::driver::cluster::note;
use crate::driver::cluster::{Cluster, Flight};
use crate::driver::error::ChildError;
use crate::driver::protocol::TASKS_TICK_US_MAX;

/// An upper bound for a request and its answer, including the disk writes on both sides.
pub(super) const ROUND_TRIP_US: u64 = 40_000;
/// The leader of a typical Raft sends at least one heartbeat within this time.
pub(super) const HEARTBEAT_US: u64 = 250_000;
/// A scenario gives up if one step takes longer.
const STEP_US: u64 = 12_000_000;

/// The reason why a scenario ends early.
pub(super) enum Halt {
    /// The peers have not reached the target situation. This is not a bug in the peers.
    NotReached,
    Child(ChildError),
}

impl From<ChildError> for Halt {
    fn from(error: ChildError) -> Self {
        Self::Child(error)
    }
}

pub(super) type Step<T = ()> = Result<T, Halt>;

impl Flight {
    pub(super) fn has_entries(&self) -> bool {
        self.is(&Append) && self.message.entries != Some(0)
    }

    pub(super) fn is_of_leader(&self) -> bool {
        self.is(&Append) || self.is(&Heartbeat) || self.is(&Snapshot)
    }

    pub(super) fn is_request(&self) -> bool {
        self.is_of_leader() || self.is(&Vote) || self.is(&PreVote)
    }

    pub(super) fn confirms_append(&self) -> bool {
        self.is(&AppendResponse) && self.message.reject == Some(false)
    }
}

impl Cluster<'_> {
    pub(super) fn wait_for<T>(&mut self, find: impl Fn(&Self) -> Option<T>) -> Step<T> {
        self.run_until(STEP_US, find)?.ok_or(Halt::NotReached)
    }

    pub(super) fn wait_until(&mut self, holds: impl Fn(&Self) -> bool) -> Step {
        self.wait_for(|cluster| holds(cluster).then_some(()))
    }

    /// As `wait_for`, for something that the user can be told of if it does not happen.
    pub(super) fn wait_for_the<T>(
        &mut self,
        awaited: Awaited,
        find: impl Fn(&Self) -> Option<T>,
    ) -> Step<T> {
        self.wait_for(find).inspect_err(|_| self.history.awaited = Some(awaited))
    }

    /// Returns true unless a Raft with binding tasks has shown that it replies at once.
    pub(super) fn may_wait_for_ticks(&self) -> bool {
        self.history.hello.tasks && self.replies_in_ticks != Some(false)
    }

    /// Lets an inbox and an outbox be emptied, if the Raft has them.
    pub(super) fn await_ticks(&mut self) -> Step {
        Ok(self.run_for(if self.may_wait_for_ticks() { 2 * TASKS_TICK_US_MAX } else { 0 })?)
    }

    /// Lets the time of a request and its reply pass.
    pub(super) fn await_replies(&mut self) -> Step {
        self.run_for(ROUND_TRIP_US)?;
        self.await_ticks()
    }

    /// Lets a copy of a held message arrive, unless that would return from a call twice.
    pub(super) fn deliver_copy(&mut self, id: u64) -> Step {
        let hello = &self.history.hello;
        let is_request = self.held().any(|it| it.id == id && it.is_request());
        if hello.calls && !(is_request && hello.has_repeats()) {
            return Err(Halt::NotReached);
        }
        self.release_copy(id);
        Ok(())
    }

    /// Lets copies of held messages arrive more often than ticks, until `is_done` or for `limit_us`.
    pub(super) fn repeat(
        &mut self,
        ids: &[u64],
        limit_us: u64,
        is_done: impl Fn(&Self) -> bool,
    ) -> Step {
        let end_us = self.now_us + limit_us;
        while self.now_us < end_us && !is_done(self) {
            ids.iter().try_for_each(|id| self.deliver_copy(*id))?;
            self.run_for(ROUND_TRIP_US)?;
        }
        Ok(())
    }

    /// Starts a follower that hears only a held message of its leader, for longer than any timeout.
    pub(super) fn keep_following(&mut self, follower: u64, id: u64) -> Step {
        note!(
            self,
            "n{follower} receives only duplicates of a single message.",
            "只有一条消息一再到达节点 {follower}。"
        );
        self.lose(move |flight| flight.to == follower || flight.from == follower);
        self.discard(|flight| flight.id != id);
        self.start(follower)?;
        self.repeat(&[id], 10 * HEARTBEAT_US, |_| false)?;
        self.discard(|_| true);
        self.gate = None;
        Ok(())
    }

    /// Drops the chosen messages from now on, and lets all others pass.
    pub(super) fn lose(&mut self, chosen: impl Fn(&Flight) -> bool + 'static) {
        self.gate = Some(Box::new(move |flight| chosen(flight).then_some(FilterAction::Drop)));
    }

    /// Holds the chosen messages from now on, and lets all others pass.
    pub(super) fn hold(&mut self, chosen: impl Fn(&Flight) -> bool + 'static) {
        self.gate = Some(Box::new(move |flight| chosen(flight).then_some(FilterAction::Hold)));
    }

    pub(super) fn isolate(&mut self, peer: u64) {
        self.partition(&[vec![peer]]);
    }

    pub(super) fn restart(&mut self, peer: u64) -> Step {
        self.crash(peer)?;
        self.run_for(ROUND_TRIP_US)?;
        Ok(self.start(peer)?)
    }

    /// Restarts a peer. The held messages are the first that it gets.
    pub(super) fn restart_into_held(&mut self, peer: u64) -> Step {
        self.lose(move |flight| flight.to == peer);
        self.restart(peer)?;
        self.run_for(ROUND_TRIP_US / 4)?;
        note!(self, "The delayed messages now reach n{peer}.", "迟到的消息现在才到达节点 {peer}。");
        self.release(|_| true);
        self.await_replies()?;
        self.gate = None;
        Ok(())
    }

    /// Gives the leader a command, and holds the first append that brings it to the follower.
    pub(super) fn hold_next_append(&mut self, leader: u64, follower: u64) -> Step {
        self.hold(move |flight| flight.to == follower && flight.has_entries());
        self.write(leader, 1)?;
        self.wait_until(|cluster| cluster.held().next().is_some())?;
        self.gate = None;
        Ok(())
    }

    /// Waits for a leader among these peers. Returns the peers, with the leader first.
    pub(super) fn await_leader<const N: usize>(&mut self, mut peers: [u64; N]) -> Step<[u64; N]> {
        let leader = self.wait_for_the(Awaited::Leader, |cluster| cluster.leader_among(&peers))?;
        self.await_replies()?;
        peers.sort_by_key(|&peer| peer != leader);
        Ok(peers)
    }

    /// Drops all vote responses except those to `peer`. Vote requests still pass, so that `peer`
    /// learns the terms of the other peers.
    pub(super) fn favour(&mut self, peer: u64) {
        note!(self, "Only votes for n{peer} get through.", "只有投给节点 {peer} 的选票能送达。");
        self.lose(move |flight| flight.is(&VoteResponse) && flight.to != peer);
    }

    /// Restarts `leader`, and makes peer `to` win the next election.
    pub(super) fn hand_over(&mut self, leader: u64, to: u64) -> Step {
        self.restart(leader)?;
        self.elect(to)
    }

    pub(super) fn elect(&mut self, peer: u64) -> Step {
        self.favour(peer);
        let mut old_term = None;
        if !self.history.hello.has_restarts() {
            // No restart has ended a leadership: others may still lead, and `peer` an old term.
            old_term = self.leads(peer).then_some(self.peer(peer).term);
            self.lose(move |it| {
                it.is(&VoteResponse) && it.to != peer
                    || (it.is(&Append) || it.is(&Heartbeat)) && it.from != peer
            });
        }
        let has_won = |it: &Self| it.leads(peer) && Some(it.peer(peer).term) > old_term;
        self.wait_for_the(Awaited::Winner(self.number(peer)), |it| has_won(it).then_some(()))?;
        self.gate = None;
        Ok(())
    }

    /// Gives a leader new commands, without waiting for their commit.
    pub(super) fn write(&mut self, leader: u64, commands: usize) -> Step {
        for _ in 0..if self.has_reached(stage::REPLICATE) { commands } else { 0 } {
            let command = self.new_command();
            self.propose(leader, &command)?;
            self.run_for(ROUND_TRIP_US / 4)?;
        }
        Ok(())
    }

    /// Gives the first peer a new command, and waits until all `peers` have applied it.
    pub(super) fn commit<const N: usize>(&mut self, peers: [u64; N]) -> Step {
        let (command, term) = (self.new_command(), self.peer(peers[0]).term);
        self.propose(peers[0], &command)?;
        let applied =
            self.wait_until(|it| peers.iter().all(|&id| it.peer(id).applied.contains(&command)));
        // A leader that the scenario's faults have deposed owes nothing.
        if applied.is_err() && self.leads(peers[0]) && self.peer(peers[0]).term == term {
            self.history.awaited = Some(Awaited::Apply);
        }
        applied.and_then(|()| self.await_replies())
    }
}
