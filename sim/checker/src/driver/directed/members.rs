//! Scenarios about transfers of leadership and changes of members.
//!
//! A leader may drop any single order, so a scenario repeats it, as an operator would. A healthy
//! cluster that ignores all of them fails.

use raft_recording::MessageType::{Snapshot, TimeoutNow};

use super::steps::{HEARTBEAT_US, Halt, ROUND_TRIP_US, Step};
use crate::driver::cluster::{Cluster, Order};
use crate::driver::error::ChildError;
use crate::driver::recovery::expect_progress;

const TRIES: usize = 4;
/// The time for one order on a healthy network.
const ORDER_US: u64 = 2_500_000;
/// The time in which every election timer runs out.
const SILENCE_US: u64 = 3_000_000;

impl Cluster<'_> {
    /// Waits for a leader with which all these peers have committed. Returns the leader first.
    fn settle<const N: usize>(&mut self, peers: [u64; N]) -> Step<[u64; N]> {
        let peers = self.await_leader(peers)?;
        self.commit(peers)?;
        self.run_for(HEARTBEAT_US)?;
        Ok(peers)
    }

    /// Repeats an order until `is_done`. Returns false if that never happens.
    fn insist(&mut self, order: Order, is_done: impl Fn(&Self) -> bool) -> Step<bool> {
        for _ in 0..TRIES {
            self.order(order)?;
            if self.run_until(ORDER_US, |it| is_done(it).then_some(()))?.is_some() {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Adds or removes a member, and waits until a leader has applied that.
    fn change(&mut self, member: u64, stays: bool) -> Step {
        let order = if stays { Order::Add(member) } else { Order::Remove(member) };
        let is_done = |it: &Self| {
            it.is_removed(member)
                || it.ids().any(|id| it.leads(id) && it.counts(id, member) == stays)
        };
        if self.insist(order, is_done)? {
            self.count_on(member, stays);
            return Ok(());
        }
        // If the cluster takes no command at all, the invariants say more.
        expect_progress(self, &self.sure_members())?;
        Err(ignored(format!(
            "a healthy leader was asked {TRIES} times to {} peer {} but never applied the \
             change.\nWhere to look: where the leader handles a proposal. The entry must keep its \
             EntryType, and PendingConfIndex may block it only until that index is applied.",
            if stays { "add" } else { "remove" },
            self.number(member)
        )))
    }

    fn expect_members(&mut self) -> Step {
        let running = self.sure_members().into_iter().filter(|&id| self.peer(id).is_up);
        Ok(expect_progress(self, &running.collect::<Vec<_>>())?)
    }
}

fn ignored(text: String) -> Halt {
    Halt::Child(ChildError::Ignored(text))
}

pub(super) fn transfer(cluster: &mut Cluster<'_>) -> Step {
    let [_, follower, _] = cluster.settle([1, 2, 3])?;
    if !cluster.insist(Order::Transfer(follower), |it| it.leads(follower))? {
        return Err(ignored(format!(
            "a healthy leader was asked {TRIES} times to transfer leadership to peer {}, which is \
             fully caught up but never became leader.\nWhere to look: where the leader handles \
             MsgTransferLeader, whose From names the next leader, and where a follower handles \
             MsgTimeoutNow: it must campaign immediately.",
            cluster.number(follower)
        )));
    }
    cluster.expect_members()
}

pub(super) fn transfer_to_lagging(cluster: &mut Cluster<'_>) -> Step {
    // A second order would find the follower up to date, so each try makes it lag again.
    for _ in 0..TRIES {
        let [leader, follower, other] = cluster.settle([1, 2, 3])?;
        cluster.note(&format!("The next entries do not reach n{follower}."));
        cluster.lose(move |flight| flight.to == follower && flight.has_entries());
        cluster.commit([leader, other])?;
        cluster.hold(move |it| it.to == follower && (it.has_entries() || it.is(&TimeoutNow)));
        cluster.order(Order::Transfer(follower))?;
        cluster.run_for(ROUND_TRIP_US)?;
        if cluster.held().any(|flight| flight.is(&TimeoutNow)) {
            return Err(ignored(format!(
                "peer {} told peer {} to campaign, but that peer is missing a committed entry and \
                 cannot win.\nWhere to look: where the leader sends MsgTimeoutNow. It must wait \
                 until the transferee's Progress.Match equals the leader's last index.",
                cluster.number(leader),
                cluster.number(follower)
            )));
        }
        cluster.gate = None;
        cluster.release(|_| true);
        if cluster.run_until(ORDER_US, |it| it.leads(follower).then_some(()))?.is_some() {
            return cluster.expect_members();
        }
    }
    Err(ignored(format!(
        "{TRIES} leadership transfers to a lagging follower failed on a healthy network.\nWhere \
         to look: where the leader handles MsgAppendResponse. Once the transferee has caught up, \
         the leader must send it MsgTimeoutNow."
    )))
}

pub(super) fn transfer_to_unreachable(cluster: &mut Cluster<'_>) -> Step {
    let [_, follower, _] = cluster.settle([1, 2, 3])?;
    cluster.crash(follower)?;
    cluster.order(Order::Transfer(follower))?;
    cluster.run_for(ROUND_TRIP_US)?;
    cluster.expect_members()
}

pub(super) fn remove_follower(cluster: &mut Cluster<'_>) -> Step {
    let [_, removed, other, _] = cluster.settle([1, 2, 3, 4])?;
    cluster.change(removed, false)?;
    cluster.expect_members()?;
    cluster.note("Two of the three members form a majority.");
    cluster.crash(removed)?;
    cluster.crash(other)?;
    cluster.expect_members()
}

pub(super) fn remove_leader(cluster: &mut Cluster<'_>) -> Step {
    let [leader, ..] = cluster.settle([1, 2, 3])?;
    cluster.change(leader, false)?;
    cluster.expect_members()
}

pub(super) fn remove_leader_of_two(cluster: &mut Cluster<'_>) -> Step {
    let [first, second, third] = cluster.settle([1, 2, 3])?;
    cluster.change(third, false)?;
    cluster.crash(third)?;
    let [leader, _] = cluster.settle([first, second])?;
    let (commit, term) = (Some(cluster.peer(leader).commit), Some(cluster.peer(leader).term));
    cluster.note(&format!("The messages that announce the next commit by n{leader} are lost."));
    cluster
        .lose(move |it| it.from == leader && it.message.term == term && it.message.commit > commit);
    // To refuse for ever is safe, too.
    cluster.insist(Order::Remove(leader), |it| {
        it.is_removed(leader) || [first, second].iter().any(|id| !it.counts(*id, leader))
    })?;
    cluster.gate = None;
    cluster.run_for(HEARTBEAT_US)?;
    cluster.count_on(leader, [first, second].iter().all(|id| cluster.counts(*id, leader)));
    cluster.expect_members()
}

/// The peer with the empty disk.
const NEW: u64 = 4;

pub(super) fn add_peer(cluster: &mut Cluster<'_>) -> Step {
    let old = cluster.settle([1, 2, 3])?;
    cluster.change(NEW, true)?;
    cluster.start(NEW)?;
    cluster.expect_members()?;
    let [leader, follower, _] = cluster.await_leader(old)?;
    cluster.note("Two of the four members do not form a majority.");
    cluster.partition(&[vec![leader, follower]]);
    cluster.write(leader, 1)?;
    cluster.run_for(ROUND_TRIP_US)?;
    cluster.reconnect();
    cluster.expect_members()?;
    let [leader, ..] = cluster.await_leader(old)?;
    cluster.note(&format!(
        "Only n{NEW} receives the next entry, so only it can win the next election."
    ));
    cluster.lose(move |flight| flight.from == leader && flight.to != NEW);
    cluster.write(leader, 1)?;
    cluster.run_for(ROUND_TRIP_US)?;
    cluster.crash(leader)?;
    cluster.expect_members()
}

pub(super) fn add_peer_slowly(cluster: &mut Cluster<'_>) -> Step {
    cluster.settle([1, 2, 3])?;
    cluster.change(NEW, true)?;
    cluster.lose(|flight| flight.is(&Snapshot));
    cluster.start(NEW)?;
    cluster.run_for(HEARTBEAT_US)?;
    cluster.isolate(NEW);
    cluster.run_for(SILENCE_US)?;
    cluster.gate = None;
    cluster.reconnect();
    cluster.expect_members()
}
