//! Scenarios about appends, commits and saved logs.

use raft_recording::MessageType::AppendResponse;
use raft_recording::{Action, stage};

use super::steps::{HEARTBEAT_US, Halt, Step};
use crate::driver::awaited::Awaited;
use crate::driver::cluster::note;
use crate::driver::cluster::{Cluster, Flight, Service};
use crate::driver::protocol::PauseBefore;

/// A number of entries that needs more than one append if a Raft keeps its appends small.
const SEVERAL: usize = 4;
/// The time for several elections.
const ELECTIONS_US: u64 = 6_000_000;

pub(super) fn all_restart(cluster: &mut Cluster<'_>) -> Step {
    let peers = cluster.await_leader([1, 2, 3])?;
    cluster.commit(peers)?;
    cluster.commit(peers)?;
    peers.into_iter().try_for_each(|peer| cluster.crash(peer))?;
    cluster.run_for(HEARTBEAT_US)?;
    Ok(peers.into_iter().try_for_each(|peer| cluster.start(peer))?)
}

pub(super) fn late_append(cluster: &mut Cluster<'_>) -> Step {
    let [leader, follower, _] = cluster.await_leader([1, 2, 3])?;
    note!(
        cluster,
        "The next AppendEntries to n{follower} is delayed.",
        "发给节点 {follower} 的下一个追加请求很慢。"
    );
    cluster.hold_next_append(leader, follower)?;
    cluster.commit([leader, follower])?;
    note!(
        cluster,
        "The delayed AppendEntries now reaches n{follower}.",
        "迟到的追加请求现在才到达节点 {follower}。"
    );
    cluster.release(|_| true);
    Ok(())
}

pub(super) fn late_answer(cluster: &mut Cluster<'_>) -> Step {
    let [leader, ..] = cluster.await_leader([1, 2, 3])?;
    note!(
        cluster,
        "The replies to the next AppendEntries are delayed.",
        "对下一个追加请求的回复很慢。"
    );
    cluster.hold(Flight::confirms_append);
    cluster.write(leader, 1)?;
    cluster.wait_until(|cluster| cluster.held().count() >= 2)?;
    note!(
        cluster,
        "The next entry from n{leader} does not reach any peer.",
        "节点 {leader} 的下一个条目没有送达任何节点。"
    );
    cluster.lose(Flight::has_entries);
    cluster.write(leader, 1)?;
    cluster.await_replies()?;
    note!(
        cluster,
        "The replies to the earlier AppendEntries finally arrive.",
        "对较早追加请求的回复现在才到达。"
    );
    cluster.release(|_| true);
    if !cluster.has_reached(stage::REPAIR) {
        // A longer loss would cause an election, for which this Raft's logs are not ready.
        cluster.gate = None;
    }
    Ok(())
}

pub(super) fn old_entries(cluster: &mut Cluster<'_>) -> Step {
    let [old, second, third] = cluster.await_leader([1, 2, 3])?;
    cluster.isolate(old);
    cluster.write(old, SEVERAL)?;
    cluster.crash(old)?;
    // The rival's entry of a newer term could still replace the old entries.
    cluster.lose(Flight::has_entries);
    let [rival, _] = cluster.await_leader([second, third])?;
    cluster.write(rival, 1)?;
    cluster.crash(rival)?;
    note!(
        cluster,
        "n{rival} has an entry from a higher term. It could rejoin, win an election and overwrite \
         the entries from n{old}.",
        "节点 {rival} 有一个更新任期的条目。它可能归来、当选，并替换节点 {old} 的条目。"
    );
    cluster.reconnect();
    cluster.start(old)?;
    cluster.elect(old)?;
    Ok(cluster.run_for(4 * HEARTBEAT_US)?)
}

/// Isolates the first peer and gives it entries that no other peer has, while the other peers
/// commit an entry. Returns the other peers, with their leader first.
pub(super) fn diverge(cluster: &mut Cluster<'_>, [old, second, third]: [u64; 3]) -> Step<[u64; 2]> {
    cluster.isolate(old);
    cluster.write(old, SEVERAL)?;
    let others = cluster.await_leader([second, third])?;
    cluster.commit(others)?;
    Ok(others)
}

pub(super) fn stale_candidate(cluster: &mut Cluster<'_>) -> Step {
    let peers @ [old, ..] = cluster.await_leader([1, 2, 3])?;
    let [leader, _] = diverge(cluster, peers)?;
    cluster.crash(leader)?;
    cluster.restart(old)?;
    cluster.reconnect();
    cluster.favour(old);
    let old_term = cluster.peer(old).term;
    cluster.run_until(ELECTIONS_US, |it| {
        (it.leads(old) && it.peer(old).term > old_term).then_some(())
    })?;
    Ok(())
}

pub(super) fn old_leader_returns(cluster: &mut Cluster<'_>) -> Step {
    let peers @ [old, ..] = cluster.await_leader([1, 2, 3])?;
    let [leader, next] = diverge(cluster, peers)?;
    // Change the leader. A new leader first assumes that every follower has its whole log, so its
    // first append to `old` does not replace the wrong entries there.
    cluster.hand_over(leader, next)?;
    cluster.await_replies()?;
    cluster.reconnect();
    cluster.run_for(2 * HEARTBEAT_US)?;
    cluster.commit([next, old])?;
    cluster.restart(old)
}

pub(super) fn stale_tail(cluster: &mut Cluster<'_>) -> Step {
    let peers @ [old, ..] = cluster.await_leader([1, 2, 3])?;
    note!(
        cluster,
        "The next entries from n{old} arrive, but the replies are lost.",
        "节点 {old} 接下来的条目能送达，但回复都丢失了。"
    );
    cluster.lose(|flight| flight.is(&AppendResponse));
    cluster.write(old, SEVERAL)?;
    cluster.run_for(HEARTBEAT_US)?;
    cluster.gate = None;
    let [leader, next] = diverge(cluster, peers)?;
    cluster.hand_over(leader, next)?;
    cluster.isolate(leader);
    cluster.write(next, 1)?;
    Ok(cluster.run_for(4 * HEARTBEAT_US)?)
}

pub(super) fn answer_of_old_term(cluster: &mut Cluster<'_>) -> Step {
    let peers @ [old, slow, ..] = cluster.await_leader([1, 2, 3, 4, 5])?;
    cluster.partition(&[vec![old, slow]]);
    note!(cluster, "Replies from n{slow} are delayed.", "节点 {slow} 的回复很慢。");
    cluster.hold(move |flight| flight.from == slow && flight.confirms_append());
    lead_again(cluster, peers)?;
    note!(
        cluster,
        "The replies that n{slow} sent in the old term finally arrive.",
        "节点 {slow} 在旧任期的回复现在才到达。"
    );
    cluster.release(|_| true);
    Ok(())
}

pub(super) fn match_of_old_term(cluster: &mut Cluster<'_>) -> Step {
    let peers = cluster.await_leader([1, 2, 3, 4, 5])?;
    cluster.partition(&[peers[..2].into()]);
    lead_again(cluster, peers)
}

/// `old` leads, and reaches only `slow`. It writes entries, loses them, wins again, and writes
/// others at their indexes, which reach only one other follower.
fn lead_again(cluster: &mut Cluster<'_>, [old, slow, third, fourth, fifth]: [u64; 5]) -> Step {
    cluster.write(old, 2 * SEVERAL)?;
    cluster.run_for(HEARTBEAT_US)?;
    cluster.crash(slow)?;
    let [leader, follower, _] = cluster.await_leader([third, fourth, fifth])?;
    cluster.reconnect();
    cluster.commit([leader, old])?;
    cluster.hand_over(leader, old)?;
    cluster.partition(&[vec![old, follower, slow]]);
    cluster.write(old, 2 * SEVERAL)?;
    cluster.run_for(HEARTBEAT_US)?;
    Ok(())
}

/// The logs end with entries 11, 11, 10, 3 and 2, so only entry 10 is on a majority. A sort by text
/// and the commonest index both give 11.
pub(super) fn unequal_logs(cluster: &mut Cluster<'_>) -> Step {
    let peers @ [leader, second, third, fourth, fifth] = cluster.await_leader([1, 2, 3, 4, 5])?;
    cluster.write(leader, 1)?;
    cluster.commit(peers)?;
    cluster.crash(fifth)?;
    cluster.commit([leader, fourth])?;
    cluster.crash(fourth)?;
    cluster.write(leader, 6)?;
    cluster.commit([leader, second, third])?;
    cluster.crash(third)?;
    cluster.write(leader, 1)?;
    Ok(cluster.run_for(2 * HEARTBEAT_US)?)
}

pub(super) fn late_append_after_restart(cluster: &mut Cluster<'_>) -> Step {
    let [leader, follower, _] = cluster.await_leader([1, 2, 3])?;
    cluster.hold_next_append(leader, follower)?;
    cluster.commit([leader, follower])?;
    cluster.restart_into_held(follower)
}

pub(super) fn command_at_follower(cluster: &mut Cluster<'_>) -> Step {
    let [old, second, third] = cluster.await_leader([1, 2, 3])?;
    cluster.isolate(old);
    let [leader, follower] = cluster.await_leader([second, third])?;
    cluster.reconnect();
    cluster.run_for(HEARTBEAT_US)?;
    [old, follower, leader].into_iter().try_for_each(|peer| cluster.write(peer, 1))
}

pub(super) fn append_of_old_term(cluster: &mut Cluster<'_>) -> Step {
    let peers @ [old, second, third] = cluster.await_leader([1, 2, 3])?;
    cluster.commit(peers)?;
    cluster.hold(Flight::has_entries);
    cluster.write(old, 2)?;
    cluster
        .wait_until(|it| [second, third].iter().all(|id| it.held().any(|held| held.to == *id)))?;
    cluster.gate = None;
    cluster.crash(old)?;
    let others @ [_, follower] = cluster.await_leader([second, third])?;
    cluster.commit(others)?;
    cluster.restart_into_held(follower)
}

pub(super) fn paused_before_call(cluster: &mut Cluster<'_>) -> Step {
    let peers @ [old, second, third] = cluster.await_leader([1, 2, 3])?;
    cluster.commit(peers)?;
    cluster.note(&format!("The calls of n{old} are paused before they encode their requests."));
    cluster.pause(old, PauseBefore::Call)?;
    // A second entry could move the log to new memory.
    cluster.write(old, 1)?;
    // Its replies are no calls, so it can follow the next leader, which overwrites that entry.
    let overwritten =
        cluster.await_leader([second, third]).and_then(|[leader, _]| cluster.commit([leader, old]));
    if !matches!(overwritten, Err(Halt::Child(_))) {
        cluster.note("The calls resume.");
        cluster.resume()?;
    }
    overwritten
}

/// Every other scenario repeats its last command, which would wake a Raft that has lost a signal.
pub(super) fn last_command(cluster: &mut Cluster<'_>) -> Step {
    let peers @ [leader, ..] = cluster.await_leader([1, 2, 3])?;
    let (since_us, term) = (cluster.now_us, cluster.peer(leader).term);
    peers.into_iter().try_for_each(|peer| cluster.set_service(peer, Service::PAUSED))?;
    for _ in 0..2 {
        cluster.write(leader, 1)?;
        cluster.run_for(2 * HEARTBEAT_US)?;
    }
    let command = cluster.new_command();
    cluster.propose(leader, &command)?;
    cluster.run_for(2 * HEARTBEAT_US)?;
    peers.into_iter().try_for_each(|peer| cluster.set_service(peer, Service::default()))?;
    let is_applied =
        |it: &Cluster<'_>| peers.iter().all(|id| it.peer(*id).applied.contains(&command));
    cluster.run_until(ELECTIONS_US, |it| is_applied(it).then_some(()))?;
    // Another leader may rightly have dropped the command.
    if !cluster.leads(leader) || peers.iter().any(|peer| cluster.peer(*peer).term != term) {
        cluster.history.awaited = Some(Awaited::SteadyLeader);
        return Err(Halt::NotReached);
    }
    let peers = peers.map(|peer| cluster.number(peer)).into();
    cluster.record(Action::Expect { since_us, peers, command: Some(command) });
    Ok(())
}
