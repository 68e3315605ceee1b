//! Small scenarios for a Raft that is being written. Each needs only what its stage teaches. The
//! search of a finished Raft leaves them out: its other runs contain these situations.

use raft_model::scenario::FilterAction;
use raft_recording::MessageType::{Vote, VoteResponse};

use super::Directed;
use super::Feature::{self, Commands, Restarts};
use super::steps::{HEARTBEAT_US, ROUND_TRIP_US, Step};
use crate::driver::awaited::Awaited;
use crate::driver::cluster::note;
use crate::driver::cluster::{Cluster, Flight};
use crate::driver::recovery::expect_progress;

pub(super) const THREE: [u64; 3] = [1, 2, 3];
const FIVE: [u64; 5] = [1, 2, 3, 4, 5];

pub(super) const fn scenario(
    name: &'static str,
    peers: u64,
    needs: &'static [Feature],
    script: fn(&mut Cluster<'_>) -> Step,
    about: &'static str,
) -> Directed {
    Directed { name, about, peers, needs, script }
}

/// The scenarios that only the stages and unfinished labs use.
pub(crate) const FOR_STAGES: [Directed; 16] = [
    scenario("first-election", 3, &[], first_election, "Three peers start up with no faults."),
    scenario("lost-votes", 3, &[], lost_votes, "The votes in the first elections are lost."),
    scenario(
        "split-network",
        5,
        &[],
        split_network,
        "Two of five peers are partitioned from the start.",
    ),
    scenario(
        "doubled-vote",
        5,
        &[],
        doubled_vote,
        "Two of five peers are partitioned and receive every vote twice.",
    ),
    scenario(
        "changing-voters",
        5,
        &[],
        changing_voters,
        "A candidate gets one vote in one term, and another peer's vote in the next.",
    ),
    scenario(
        "leader-crashes",
        3,
        &[],
        leader_crashes,
        "The leader crashes, and the others must elect a new one.",
    ),
    scenario(
        "deposed-leader",
        3,
        &[],
        deposed_leader,
        "An old leader receives only the replies to its heartbeats.",
    ),
    scenario(
        "first-commands",
        3,
        &[Commands],
        first_commands,
        "A leader receives commands with no faults injected.",
    ),
    scenario(
        "follower-returns",
        3,
        &[Commands],
        follower_returns,
        "A follower is down while commands are committed.",
    ),
    scenario(
        "no-majority",
        5,
        &[Commands],
        no_majority,
        "A leader receives a command while three of five peers are down.",
    ),
    scenario(
        "follower-behind",
        3,
        &[Commands],
        follower_behind,
        "A new leader has a follower whose log is behind.",
    ),
    scenario(
        "longer-follower",
        3,
        &[Commands],
        longer_follower,
        "A heartbeat reaches a follower whose log is longer than the leader's.",
    ),
    scenario(
        "crash-after-request",
        3,
        &[Restarts],
        crash_after_request,
        "A candidate restarts right after requesting votes.",
    ),
    scenario(
        "crash-after-vote",
        3,
        &[Restarts],
        crash_after_vote,
        "A voter restarts right after sending its vote.",
    ),
    scenario(
        "crash-after-append",
        3,
        &[Commands, Restarts],
        crash_after_append,
        "A follower restarts right after acknowledging an entry.",
    ),
    scenario(
        "leader-restarts",
        3,
        &[Commands, Restarts],
        leader_restarts,
        "A leader restarts while the only other peer that has an entry is down.",
    ),
];

fn first_election(cluster: &mut Cluster<'_>) -> Step {
    Ok(expect_progress(cluster, &THREE)?)
}

fn lost_votes(cluster: &mut Cluster<'_>) -> Step {
    cluster.lose(|flight| flight.is(&VoteResponse));
    cluster.run_for(8 * HEARTBEAT_US)?;
    cluster.gate = None;
    Ok(expect_progress(cluster, &THREE)?)
}

fn split_network(cluster: &mut Cluster<'_>) -> Step {
    cluster.partition(&[vec![1, 2]]);
    expect_progress(cluster, &[3, 4, 5])?;
    Ok(cluster.run_for(4 * HEARTBEAT_US)?)
}

fn doubled_vote(cluster: &mut Cluster<'_>) -> Step {
    let twice = FilterAction::Duplicate { delay_us: ROUND_TRIP_US / 8 };
    cluster.gate = Some(Box::new(move |flight| flight.is(&VoteResponse).then_some(twice)));
    split_network(cluster)
}

fn changing_voters(cluster: &mut Cluster<'_>) -> Step {
    cluster.hold_requests_to(&[2, 3])?;
    for voter in [2, 3] {
        let request = cluster.await_request(voter)?;
        cluster.start_and_ask(voter, request)?;
    }
    cluster.await_replies()
}

fn leader_crashes(cluster: &mut Cluster<'_>) -> Step {
    let [leader, second, third] = cluster.await_leader(THREE)?;
    cluster.run_for(2 * HEARTBEAT_US)?;
    cluster.crash(leader)?;
    Ok(expect_progress(cluster, &[second, third])?)
}

fn deposed_leader(cluster: &mut Cluster<'_>) -> Step {
    let [old, second, third] = cluster.await_leader(THREE)?;
    cluster.isolate(old);
    let [_, follower] = cluster.await_leader([second, third])?;
    // The new leader may have heartbeats of a type of its own.
    cluster
        .lose(move |flight| flight.to == old && (flight.from != follower || flight.is_request()));
    cluster.reconnect();
    note!(cluster, "Only replies reach n{old}.", "只有回复能到达节点 {old}。");
    let awaited = Awaited::StepDown(cluster.number(old));
    cluster.wait_for_the(awaited, |it| (!it.leads(old)).then_some(()))
}

fn first_commands(cluster: &mut Cluster<'_>) -> Step {
    let peers @ [leader, ..] = cluster.await_leader(THREE)?;
    cluster.commit(peers)?;
    cluster.write(leader, 3)?;
    cluster.commit(peers)
}

fn follower_returns(cluster: &mut Cluster<'_>) -> Step {
    let peers @ [leader, follower, other] = cluster.await_leader(THREE)?;
    cluster.commit(peers)?;
    cluster.crash(follower)?;
    cluster.write(leader, 2)?;
    cluster.commit([leader, other])?;
    cluster.start(follower)?;
    Ok(expect_progress(cluster, &THREE)?)
}

fn no_majority(cluster: &mut Cluster<'_>) -> Step {
    let peers @ [leader, _, down @ ..] = cluster.await_leader(FIVE)?;
    cluster.commit(peers)?;
    down.into_iter().try_for_each(|peer| cluster.crash(peer))?;
    cluster.write(leader, 1)?;
    Ok(cluster.run_for(4 * HEARTBEAT_US)?)
}

fn follower_behind(cluster: &mut Cluster<'_>) -> Step {
    let [leader, follower, next] = cluster.await_leader(THREE)?;
    cluster.crash(follower)?;
    cluster.write(leader, 3)?;
    cluster.commit([leader, next])?;
    cluster.hand_over(leader, next)?;
    cluster.start(follower)?;
    Ok(expect_progress(cluster, &THREE)?)
}

fn longer_follower(cluster: &mut Cluster<'_>) -> Step {
    let peers @ [old, second, third] = cluster.await_leader(THREE)?;
    cluster.commit(peers)?;
    cluster.isolate(old);
    cluster.write(old, 3)?;
    let [leader, other] = cluster.await_leader([second, third])?;
    cluster.reconnect();
    cluster.run_for(2 * HEARTBEAT_US)?;
    cluster.crash(other)?;
    note!(
        cluster,
        "The next entry from n{leader} does not reach any peer.",
        "节点 {leader} 的下一个条目没有送达任何节点。"
    );
    cluster.lose(Flight::has_entries);
    cluster.write(leader, 1)?;
    cluster.await_replies()
}

/// Restarts the sender of the first chosen message, before its disk can finish another write.
fn restart_sender(cluster: &mut Cluster<'_>, chosen: impl Fn(&Flight) -> bool + 'static) -> Step {
    cluster.hold(chosen);
    let sender = cluster.wait_for(|it| Some(it.held().next()?.from))?;
    cluster.gate = None;
    cluster.release(|_| true);
    cluster.restart(sender)
}

fn crash_after_request(cluster: &mut Cluster<'_>) -> Step {
    restart_sender(cluster, |flight| flight.is(&Vote))
}

fn crash_after_vote(cluster: &mut Cluster<'_>) -> Step {
    restart_sender(cluster, |it| it.is(&VoteResponse) && it.message.reject == Some(false))
}

fn crash_after_append(cluster: &mut Cluster<'_>) -> Step {
    let peers @ [leader, ..] = cluster.await_leader(THREE)?;
    cluster.commit(peers)?;
    let (known, command) = (Some(cluster.peer(leader).commit), cluster.new_command());
    cluster.propose(leader, &command)?;
    restart_sender(cluster, move |flight| flight.confirms_append() && flight.message.index > known)
}

fn leader_restarts(cluster: &mut Cluster<'_>) -> Step {
    let [leader, follower, other] = cluster.await_leader(THREE)?;
    cluster.crash(other)?;
    cluster.commit([leader, follower])?;
    cluster.crash(follower)?;
    cluster.restart(leader)?;
    cluster.start(other)?;
    Ok(expect_progress(cluster, &[leader, other])?)
}
