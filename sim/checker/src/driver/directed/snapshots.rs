//! Scenarios about snapshots.

use raft_recording::MessageType::{AppendResponse, Snapshot, SnapshotResponse, Vote};

use super::elections::{FIRST, SECOND, VOTER, hold_two_requests};
use super::steps::{HEARTBEAT_US, ROUND_TRIP_US, Step};
use crate::driver::awaited::Awaited;
use crate::driver::cluster::note;
use crate::driver::cluster::{Cluster, Flight, Service};
use crate::driver::protocol::PauseBefore;
use crate::driver::recovery::expect_progress;

impl Flight {
    /// TinyKV answers a snapshot as it answers an append.
    fn is_answer(&self) -> bool {
        self.is(&AppendResponse) || self.is(&SnapshotResponse)
    }
}

impl Cluster<'_> {
    /// Waits for a leader, and commits enough commands for a snapshot. Returns the leader first.
    fn begin_with_entries(&mut self) -> Step<[u64; 3]> {
        let peers = self.await_leader([1, 2, 3])?;
        self.commit_several(peers)?;
        Ok(peers)
    }

    /// Commits three commands at once. A snapshot after them is ahead of every peer that has missed
    /// them, even if the Raft keeps the last applied entry in its log.
    fn commit_several<const N: usize>(&mut self, peers: [u64; N]) -> Step {
        self.write(peers[0], 2)?;
        self.commit(peers)
    }

    fn take_snapshot(&mut self, peer: u64) -> Step {
        let old = self.peer(peer).snapshot;
        self.compact(peer)?;
        // A Raft may shorten its log later, or keep it where we cannot read it.
        self.run_until(ROUND_TRIP_US / 4, |it| (it.peer(peer).snapshot > old).then_some(()))?;
        self.await_ticks()
    }

    /// Stops `follower`, and lets the leader replace the entries that it misses by a snapshot.
    fn leave_behind(&mut self, [leader, follower, other]: [u64; 3]) -> Step {
        self.crash(follower)?;
        self.commit_several([leader, other])?;
        self.take_snapshot(leader)
    }

    /// As `leave_behind`, but `follower` keeps running, and then gets some time for the snapshot.
    fn send_snapshot_after_cut(&mut self, [leader, follower, other]: [u64; 3]) -> Step {
        self.isolate(follower);
        self.commit_several([leader, other])?;
        // The follower may campaign meanwhile, so either of the others may lead next.
        [leader, other].into_iter().try_for_each(|peer| self.take_snapshot(peer))?;
        self.await_replies()?;
        self.reconnect();
        // Some Rafts install a snapshot only after the service has read it.
        let index = self.peer(leader).snapshot;
        self.run_until(8 * HEARTBEAT_US, |it| (it.peer(follower).snapshot >= index).then_some(()))?;
        Ok(())
    }

    fn await_install(&mut self, leader: u64, follower: u64) -> Step {
        let index = self.peer(leader).snapshot;
        let awaited = if index == 0 { Awaited::Compaction } else { Awaited::Installation };
        self.wait_for_the(awaited, |it| (it.peer(follower).snapshot >= index.max(1)).then_some(()))
    }

    fn await_held_snapshot(&mut self) -> Step<u64> {
        let has_one = self.ids().any(|id| self.peer(id).snapshot > 0);
        let awaited = if has_one { Awaited::SnapshotMessage } else { Awaited::Compaction };
        self.wait_for_the(awaited, |it| Some(it.held().find(|flight| flight.is(&Snapshot))?.id))
    }

    /// Ends the scenario's faults. All peers must catch up, without the help of another fault.
    fn expect_all(&mut self) -> Step {
        self.gate = None;
        self.release(|_| true);
        self.await_replies()?;
        Ok(expect_progress(self, &[1, 2, 3])?)
    }
}

pub(super) fn install(cluster: &mut Cluster<'_>) -> Step {
    let peers @ [leader, follower, _] = cluster.begin_with_entries()?;
    cluster.leave_behind(peers)?;
    cluster.start(follower)?;
    cluster.expect_all()?;
    cluster.await_install(leader, follower)
}

pub(super) fn restart(cluster: &mut Cluster<'_>) -> Step {
    let peers = cluster.begin_with_entries()?;
    peers.into_iter().try_for_each(|peer| cluster.take_snapshot(peer))?;
    // One follower restarts with what the snapshot has saved, the others after further saves.
    cluster.restart(peers[1])?;
    cluster.expect_all()?;
    for _ in 0..2 {
        peers.into_iter().try_for_each(|peer| cluster.crash(peer))?;
        peers.into_iter().try_for_each(|peer| cluster.start(peer))?;
        cluster.expect_all()?;
    }
    let all_have_one = |it: &Cluster<'_>| peers.iter().all(|peer| it.peer(*peer).snapshot > 0);
    cluster.wait_for_the(Awaited::Compaction, |it| all_have_one(it).then_some(()))
}

pub(super) fn restart_after_install(cluster: &mut Cluster<'_>) -> Step {
    let peers @ [leader, follower, _] = cluster.begin_with_entries()?;
    cluster.leave_behind(peers)?;
    // An append could make the follower save what the snapshot has not.
    cluster.lose(move |flight| flight.to == follower && flight.has_entries());
    cluster.start(follower)?;
    cluster.await_install(leader, follower)?;
    cluster.await_replies()?;
    cluster.restart(follower)?;
    cluster.expect_all()
}

pub(super) fn passed_on(cluster: &mut Cluster<'_>) -> Step {
    let [first, second, third] = cluster.begin_with_entries()?;
    cluster.crash(third)?;
    cluster.commit_several([first, second])?;
    cluster.take_snapshot(first)?;
    cluster.crash(second)?;
    // `third` must install the snapshot from a peer that has loaded it.
    cluster.restart(first)?;
    cluster.start(third)?;
    cluster.elect(first)?;
    cluster.commit([first, third])?;
    // Now `second` must install one from a peer that has installed it.
    cluster.commit_several([first, third])?;
    cluster.crash(third)?;
    cluster.start(second)?;
    cluster.commit_several([first, second])?;
    cluster.take_snapshot(first)?;
    cluster.crash(second)?;
    cluster.start(third)?;
    cluster.commit([first, third])?;
    cluster.crash(first)?;
    cluster.start(second)?;
    cluster.elect(third)?;
    cluster.commit([third, second])
}

/// Makes the leader send a snapshot to a follower that then gets the same entries by appends.
/// Returns the id of the snapshot, which the network holds. Later snapshots are lost.
fn hold_needless_snapshot(
    cluster: &mut Cluster<'_>,
    [leader, follower, other]: [u64; 3],
) -> Step<u64> {
    note!(
        cluster,
        "The acknowledgements from n{follower} to the leader are delayed.",
        "领导者很晚才得知节点 {follower} 已有它的条目。"
    );
    // With calls, a follower whose appends are held would hear nothing and campaign. Without them,
    // a leader may count on entries that it has only sent.
    let holds_answers = cluster.history.hello.calls;
    cluster.hold(move |flight| match holds_answers {
        true => flight.from == follower && flight.is_answer() || flight.is(&Snapshot),
        false => flight.to == follower && flight.has_entries() || flight.is(&Snapshot),
    });
    // A Raft that sends only in ticks takes longer than the follower's timeout for these commands.
    if cluster.may_wait_for_ticks() {
        cluster.crash(follower)?;
    }
    cluster.commit_several([leader, other])?;
    cluster.take_snapshot(leader)?;
    cluster.start(follower)?;
    let snapshot =
        cluster.wait_for(|it| Some(it.held().find(|flight| flight.is(&Snapshot))?.id))?;
    cluster.lose(|flight| flight.is(&Snapshot));
    cluster.discard(|flight| flight.is(&Snapshot) && flight.id != snapshot);
    cluster.release(|flight| flight.id != snapshot);
    cluster.await_replies()?;
    if cluster.history.hello.stage.is_some() {
        // A leader that sends one entry at a time needs a later snapshot, or could not pass its stage.
        cluster.gate = None;
    }
    Ok(snapshot)
}

pub(super) fn late(cluster: &mut Cluster<'_>) -> Step {
    let peers @ [leader, follower, _] = cluster.begin_with_entries()?;
    hold_needless_snapshot(cluster, peers)?;
    cluster.commit_several([leader, follower])?;
    note!(
        cluster,
        "The delayed snapshot now reaches n{follower}.",
        "快照现在才到达节点 {follower}。"
    );
    cluster.expect_all()
}

pub(super) fn before_tail(cluster: &mut Cluster<'_>) -> Step {
    let peers @ [leader, follower, other] = cluster.begin_with_entries()?;
    let snapshot = hold_needless_snapshot(cluster, peers)?;
    cluster.crash(other)?;
    note!(
        cluster,
        "n{follower} acknowledges entries and restarts before learning that they are committed.",
        "节点 {follower} 确认了条目，并在得知它们已提交之前重启。"
    );
    let command = cluster.new_command();
    cluster.propose(leader, &command)?;
    cluster.wait_until(|it| it.peer(leader).applied.contains(&command))?;
    cluster.lose(move |flight| flight.to == follower);
    cluster.restart(follower)?;
    note!(
        cluster,
        "The delayed snapshot now reaches n{follower}.",
        "快照现在才到达节点 {follower}。"
    );
    cluster.release(|flight| flight.id == snapshot);
    cluster.await_replies()?;
    cluster.start(other)?;
    cluster.expect_all()
}

/// Holds a snapshot while its follower installs a newer one. Returns the follower.
fn overtake_snapshot(cluster: &mut Cluster<'_>) -> Step<u64> {
    let peers @ [leader, follower, _] = cluster.begin_with_entries()?;
    cluster.leave_behind(peers)?;
    cluster.hold(|flight| flight.is(&Snapshot));
    cluster.start(follower)?;
    cluster.await_held_snapshot()?;
    cluster.gate = None;
    cluster.leave_behind(peers)?;
    cluster.start(follower)?;
    cluster.await_install(leader, follower)?;
    cluster.commit([leader, follower])?;
    Ok(follower)
}

pub(super) fn overtaken_after_restart(cluster: &mut Cluster<'_>) -> Step {
    let follower = overtake_snapshot(cluster)?;
    cluster.restart_into_held(follower)?;
    cluster.expect_all()
}

pub(super) fn overtaken(cluster: &mut Cluster<'_>) -> Step {
    let follower = overtake_snapshot(cluster)?;
    note!(
        cluster,
        "The older snapshot finally reaches n{follower}.",
        "较旧的快照现在才到达节点 {follower}。"
    );
    cluster.expect_all()
}

pub(super) fn late_answer(cluster: &mut Cluster<'_>) -> Step {
    let peers @ [leader, follower, other] = cluster.begin_with_entries()?;
    cluster.leave_behind(peers)?;
    cluster.hold(move |flight| {
        flight.from == follower && flight.is_answer() && flight.message.reject != Some(true)
    });
    cluster.start(follower)?;
    cluster.await_install(leader, follower)?;
    cluster.wait_until(|it| it.held().next().is_some())?;
    cluster.gate = None;
    cluster.leave_behind(peers)?;
    note!(
        cluster,
        "The next entry from n{leader} does not reach any peer.",
        "节点 {leader} 的下一个条目没有送达任何节点。"
    );
    cluster.lose(move |flight| flight.to == other && flight.has_entries());
    cluster.write(leader, 1)?;
    note!(
        cluster,
        "The reply to the older snapshot finally arrives.",
        "对较旧快照的回复现在才到达。"
    );
    cluster.release(|_| true);
    cluster.await_replies()?;
    cluster.start(follower)?;
    cluster.expect_all()
}

pub(super) fn over_tail(cluster: &mut Cluster<'_>) -> Step {
    const LONG_TAIL: usize = 8;
    let [old, second, third] = cluster.begin_with_entries()?;
    cluster.isolate(old);
    cluster.write(old, LONG_TAIL)?;
    let others @ [leader, _] = cluster.await_leader([second, third])?;
    cluster.commit_several(others)?;
    others.into_iter().try_for_each(|peer| cluster.take_snapshot(peer))?;
    // Let appends from before the snapshot die in the partition.
    cluster.await_replies()?;
    cluster.reconnect();
    cluster.await_install(leader, old)?;
    cluster.expect_all()
}

pub(super) fn append_below(cluster: &mut Cluster<'_>) -> Step {
    let [leader, follower, _] = cluster.begin_with_entries()?;
    cluster.hold_next_append(leader, follower)?;
    cluster.commit_several([leader, follower])?;
    cluster.take_snapshot(follower)?;
    cluster.commit([leader, follower])?;
    note!(
        cluster,
        "n{follower} now receives a delayed AppendEntries that predates its snapshot.",
        "快照之前的一个追加请求现在才到达节点 {follower}。"
    );
    cluster.release(|_| true);
    cluster.await_replies()?;
    take_snapshot_unheard(cluster, leader, follower)?;
    cluster.expect_all()?;
    // The stages have `append-under-tail` for what follows.
    if cluster.history.hello.stage.is_some() || cluster.has_scenarios_of_0_5() {
        return Ok(());
    }
    let [leader, follower, other] = cluster.await_leader([1, 2, 3])?;
    take_snapshot_unheard(cluster, leader, follower)?;
    note!(
        cluster,
        "The next entry reaches only n{follower}, so its commit depends on that peer's reply.",
        "下一个条目只到达节点 {follower}，能否提交取决于它的回复。"
    );
    cluster.lose(move |flight| flight.to == other && flight.has_entries());
    cluster.write(leader, 1)?;
    cluster.run_for(HEARTBEAT_US)?;
    cluster.expect_all()
}

/// Lets a follower take a snapshot of entries that the leader does not know it to have.
fn take_snapshot_unheard(cluster: &mut Cluster<'_>, leader: u64, follower: u64) -> Step {
    note!(
        cluster,
        "Replies from n{follower} are lost while it takes another snapshot.",
        "节点 {follower} 再次生成快照，在此期间它的回复都丢失了。"
    );
    cluster.lose(move |flight| flight.from == follower && flight.is_answer());
    cluster.write(leader, 3)?;
    cluster.run_for(2 * HEARTBEAT_US)?;
    cluster.take_snapshot(follower)
}

pub(super) fn lost(cluster: &mut Cluster<'_>) -> Step {
    let peers @ [leader, follower, other] = cluster.begin_with_entries()?;
    cluster.leave_behind(peers)?;
    cluster.hold(|flight| flight.is(&Snapshot));
    cluster.start(follower)?;
    cluster.await_held_snapshot()?;
    cluster.discard(|_| true);
    cluster.lose(move |flight| {
        flight.from == follower && flight.is_answer() && flight.message.reject != Some(true)
    });
    let index = cluster.peer(leader).snapshot;
    cluster
        .run_until(8 * HEARTBEAT_US, |it| (it.peer(follower).snapshot >= index).then_some(()))?;
    cluster.await_replies()?;
    // Otherwise a TinyKV leader would commit more, and send a newer snapshot.
    cluster.crash(other)?;
    cluster.gate = None;
    expect_progress(cluster, &[leader, follower])?;
    cluster.start(other)?;
    cluster.expect_all()
}

pub(super) fn slow_service(cluster: &mut Cluster<'_>) -> Step {
    let peers @ [leader, ..] = cluster.begin_with_entries()?;
    cluster.note("The services are busy while entries are committed.");
    peers.into_iter().try_for_each(|peer| cluster.set_service(peer, Service::PAUSED))?;
    cluster.write(leader, 8)?;
    cluster.run_for(2 * HEARTBEAT_US)?;
    cluster.note("The services resume and take a snapshot every two entries.");
    let service = Service { delay_us: 1_000, snapshot_every: 2 };
    peers.into_iter().try_for_each(|peer| cluster.set_service(peer, service))?;
    cluster.expect_all()
}

pub(super) fn in_batch(cluster: &mut Cluster<'_>) -> Step {
    let [leader, follower, other] = cluster.begin_with_entries()?;
    cluster.note(&format!("The service on n{follower} is busy while entries are committed."));
    cluster.set_service(follower, Service::PAUSED)?;
    // The service holds the first entry. The Raft learns of the others at once, so that it may
    // collect them for its service.
    cluster.commit([leader, other])?;
    cluster.run_for(HEARTBEAT_US)?;
    cluster.lose(move |flight| flight.to == follower && flight.has_entries());
    cluster.write(leader, 4)?;
    cluster.gate = None;
    cluster.run_for(2 * HEARTBEAT_US)?;
    cluster.send_snapshot_after_cut([leader, follower, other])?;
    if let Some(leader) = cluster.leader_among(&[leader, other]) {
        cluster.write(leader, 2)?;
    }
    cluster.run_for(2 * HEARTBEAT_US)?;
    cluster.note(&format!("The service on n{follower} resumes."));
    cluster.set_service(follower, Service { delay_us: 1_000, snapshot_every: 3 })?;
    cluster.expect_all()
}

pub(super) fn two_waiting(cluster: &mut Cluster<'_>) -> Step {
    let [leader, follower, other] = cluster.begin_with_entries()?;
    cluster.note(&format!("The service on n{follower} is busy."));
    cluster.set_service(follower, Service::PAUSED)?;
    cluster.commit([leader, other])?;
    cluster.run_for(HEARTBEAT_US)?;
    for _ in 0..2 {
        let [leader, other] = cluster.await_leader([leader, other])?;
        cluster.send_snapshot_after_cut([leader, follower, other])?;
    }
    cluster.note(&format!("The service on n{follower} resumes."));
    cluster.set_service(follower, Service::default())?;
    cluster.expect_all()
}

/// Only one thread pauses, so another may apply the next entry first. A busy service would not show
/// that, because a channel serves its senders in order.
pub(super) fn paused_before_apply(cluster: &mut Cluster<'_>) -> Step {
    let peers @ [leader, follower, _] = cluster.begin_with_entries()?;
    cluster.leave_behind(peers)?;
    cluster.hold(|flight| flight.is(&Snapshot));
    cluster.start(follower)?;
    cluster.await_held_snapshot()?;
    cluster.note(&format!(
        "The thread of n{follower} that hands the snapshot to the service is paused."
    ));
    cluster.pause(follower, PauseBefore::Snapshot)?;
    cluster.gate = None;
    cluster.release(|_| true);
    cluster.await_replies()?;
    cluster.write(leader, 1)?;
    cluster.run_for(3 * HEARTBEAT_US)?;
    cluster.note("The thread resumes.");
    cluster.resume()?;
    cluster.expect_all()
}

pub(super) fn append_below_after_restart(cluster: &mut Cluster<'_>) -> Step {
    let [leader, follower, _] = cluster.begin_with_entries()?;
    cluster.hold_next_append(leader, follower)?;
    cluster.commit_several([leader, follower])?;
    cluster.take_snapshot(follower)?;
    cluster.restart_into_held(follower)?;
    cluster.expect_all()
}

pub(super) fn deposes(cluster: &mut Cluster<'_>) -> Step {
    let [old, second, third] = cluster.begin_with_entries()?;
    cluster.isolate(old);
    let others @ [leader, _] = cluster.await_leader([second, third])?;
    cluster.commit_several(others)?;
    cluster.take_snapshot(leader)?;
    cluster.await_replies()?;
    note!(cluster, "Only snapshots reach n{old}.", "只有快照能到达节点 {old}。");
    cluster.lose(move |flight| flight.to == old && !flight.is(&Snapshot));
    cluster.reconnect();
    cluster.write(leader, 1)?;
    // Some leaders send a snapshot only to a follower that has replied.
    cluster.run_until(8 * HEARTBEAT_US, |it| (it.peer(old).snapshot > 0).then_some(()))?;
    if cluster.leads(old) {
        cluster.write(old, 1)?;
    }
    cluster.expect_all()
}

pub(super) fn election(cluster: &mut Cluster<'_>) -> Step {
    let peers @ [leader, behind, other] = cluster.begin_with_entries()?;
    cluster.leave_behind(peers)?;
    cluster.crash(other)?;
    cluster.restart(leader)?;
    cluster.start(behind)?;
    cluster.favour(behind);
    cluster.run_until(16 * HEARTBEAT_US, |it| it.leads(behind).then_some(()))?;
    cluster.gate = None;
    Ok(expect_progress(cluster, &[leader, behind])?)
}

pub(super) fn of_old_term(cluster: &mut Cluster<'_>) -> Step {
    let peers @ [leader, follower, _] = cluster.begin_with_entries()?;
    cluster.leave_behind(peers)?;
    cluster.hold(|flight| flight.is(&Snapshot));
    cluster.start(follower)?;
    cluster.await_held_snapshot()?;
    let term = cluster.peer(leader).term;
    cluster.lose(move |it| it.to == follower && (it.has_entries() || it.is(&Snapshot)));
    cluster.restart(leader)?;
    cluster.wait_until(|it| it.peer(follower).term > term)?;
    note!(
        cluster,
        "The delayed snapshot now reaches n{follower}.",
        "快照现在才到达节点 {follower}。"
    );
    cluster.release(|_| true);
    cluster.await_replies()?;
    cluster.expect_all()
}

pub(super) fn repeated(cluster: &mut Cluster<'_>) -> Step {
    let peers @ [_, follower, _] = cluster.begin_with_entries()?;
    cluster.leave_behind(peers)?;
    cluster.hold(|flight| flight.is(&Snapshot));
    cluster.start(follower)?;
    let snapshot = cluster.await_held_snapshot()?;
    cluster.keep_following(follower, snapshot)?;
    cluster.expect_all()
}

pub(super) fn append_at(cluster: &mut Cluster<'_>) -> Step {
    let [leader, follower, _] = cluster.begin_with_entries()?;
    let commit = cluster.peer(leader).commit;
    cluster.hold_next_append(leader, follower)?;
    cluster.wait_until(|it| it.peer(follower).commit > commit)?;
    // Some Rafts apply only in ticks.
    cluster.run_for(HEARTBEAT_US / 2)?;
    cluster.take_snapshot(follower)?;
    note!(
        cluster,
        "n{follower} now receives a delayed AppendEntries that predates its snapshot.",
        "快照之前的一个追加请求现在才到达节点 {follower}。"
    );
    cluster.expect_all()
}

pub(super) fn append_under_tail(cluster: &mut Cluster<'_>) -> Step {
    go_back_too_far(cluster, false)
}

pub(super) fn snapshot_under_tail(cluster: &mut Cluster<'_>) -> Step {
    go_back_too_far(cluster, true)
}

/// Copies of one refusal take a leader back into the snapshot of a follower with a wrong tail.
fn go_back_too_far(cluster: &mut Cluster<'_>, all_compact: bool) -> Step {
    const TAIL: usize = 8;
    let [old, second, third] = cluster.begin_with_entries()?;
    cluster.take_snapshot(old)?;
    cluster.isolate(old);
    cluster.write(old, TAIL)?;
    let others @ [first, leader] = cluster.await_leader([second, third])?;
    if all_compact {
        others.into_iter().try_for_each(|peer| cluster.take_snapshot(peer))?;
    }
    cluster.commit(others)?;
    cluster.hand_over(first, leader)?;
    cluster.hold(move |it| it.from == old && it.is_answer() && it.message.reject == Some(true));
    cluster.reconnect();
    let refusal = cluster.wait_for(|it| Some(it.held().next()?.id))?;
    note!(
        cluster,
        "A rejection from n{old} is delivered many times.",
        "节点 {old} 的一次拒绝到达了很多次。"
    );
    cluster.lose(move |flight| flight.to == old);
    (0..TAIL).try_for_each(|_| cluster.deliver_copy(refusal))?;
    cluster.await_replies()?;
    cluster.expect_all()
}

pub(super) fn for_candidate(cluster: &mut Cluster<'_>) -> Step {
    let [request, _] = hold_two_requests(cluster)?;
    note!(cluster, "Only snapshots reach n{SECOND}.", "只有快照能到达节点 {SECOND}。");
    cluster.lose(|it| it.is(&Vote) || it.to == SECOND && !it.is(&Snapshot));
    cluster.start_and_ask(VOTER, request)?;
    cluster.wait_until(|it| it.leads(FIRST))?;
    cluster.commit([FIRST])?;
    cluster.take_snapshot(FIRST)?;
    // Some leaders send a snapshot only to a follower that has replied.
    cluster.write(FIRST, 1)?;
    cluster.run_for(HEARTBEAT_US)?;
    cluster.expect_all()
}

pub(super) fn new_leader(cluster: &mut Cluster<'_>) -> Step {
    let peers @ [old, others @ ..] = cluster.await_leader([1, 2, 3, 4, 5])?;
    cluster.commit_several(peers)?;
    peers.into_iter().try_for_each(|peer| cluster.take_snapshot(peer))?;
    cluster.crash(old)?;
    let others = cluster.await_leader(others)?;
    cluster.commit(others)
}
