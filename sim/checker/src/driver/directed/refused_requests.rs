//! Scenarios in which a candidate keeps asking for votes that it cannot get. If a refusal resets the
//! election timer, the voters never time out.
//!
//! The requests are copies, so they raise no term after the first. A correct Raft may reset its timer
//! for each newer term, as etcd's does.

use std::collections::BTreeMap;

use raft_core::StateRole;
use raft_model::scenario::FilterAction;
use raft_recording::MessageType::{PreVote, PreVoteResponse, Vote, VoteResponse};

use super::steps::{HEARTBEAT_US, Halt, Step};
use crate::driver::cluster::note;
use crate::driver::cluster::{Cluster, Flight};
use crate::driver::recovery::{RECOVERY_US, expect_leader_now};

const RIVAL: u64 = 1;

/// The voters refuse because they have voted for another candidate.
pub(super) fn rival(cluster: &mut Cluster<'_>) -> Step {
    note!(
        cluster,
        "All votes are lost, and the RequestVote RPCs from n1 are delayed.",
        "所有选票都丢失了，节点 1 的拉票请求很慢。"
    );
    cluster.gate = Some(Box::new(|it| match it.from == RIVAL {
        true if it.is(&Vote) => Some(FilterAction::Hold),
        // Any other message would tell the voters its term too early.
        true => (!it.is(&PreVote)).then_some(FilterAction::Drop),
        false => it.is(&VoteResponse).then_some(FilterAction::Drop),
    }));
    let (term, voters) = cluster.wait_for(followers_asked_by_rival)?;
    cluster.discard(|it| it.message.term > Some(term));
    keep_asking(cluster, RIVAL, voters)
}

/// Finds three followers of a term in which the rival has asked them, too. Only the fifth peer can
/// have brought them into it.
fn followers_asked_by_rival(cluster: &Cluster<'_>) -> Option<(u64, [u64; 3])> {
    let others = || cluster.ids().filter(|id| *id != RIVAL);
    let term = others().map(|id| cluster.peer(id).term).max()?;
    let is_voter = |id: &u64| {
        let peer = cluster.peer(*id);
        (peer.term, peer.role) == (term, Some(StateRole::Follower))
            && cluster.held().any(|it| it.to == *id && it.message.term == Some(term))
    };
    Some((term, Vec::from_iter(others().filter(is_voter)).try_into().ok()?))
}

/// The voters refuse because the candidate lacks an entry.
pub(super) fn laggard(cluster: &mut Cluster<'_>) -> Step {
    let [leader, behind, voters @ ..] = cluster.await_leader([1, 2, 3, 4, 5])?;
    note!(
        cluster,
        "n{behind} receives nothing, and its RequestVote RPCs are delayed.",
        "节点 {behind} 收不到消息，它的拉票请求很慢。"
    );
    cluster.gate = Some(Box::new(move |it| match it.from == behind {
        true if it.is(&Vote) || it.is(&PreVote) => Some(FilterAction::Hold),
        is_from_it => (is_from_it || it.to == behind).then_some(FilterAction::Drop),
    }));
    cluster.commit([leader, voters[0], voters[1], voters[2]])?;
    cluster.wait_until(|it| voters.iter().all(|id| it.held().any(|held| held.to == *id)))?;
    // After further campaigns, the first requests are also refused for their term.
    cluster.run_for(4 * HEARTBEAT_US)?;
    keep_asking(cluster, behind, voters)
}

/// Leaves the voters alone with copies of the candidate's held requests, and expects a leader.
fn keep_asking(cluster: &mut Cluster<'_>, candidate: u64, voters: [u64; 3]) -> Step {
    let [first, second, third] = voters;
    note!(
        cluster,
        "The requests from n{candidate} keep arriving and are rejected. They must not prevent \
         n{first}, n{second} and n{third} from electing a leader.",
        "节点 {candidate} 的拉票请求一再到达并被拒绝。这些请求不能妨碍节点 {first}、节点 {second} 和节点 {third} 选举。"
    );
    cluster.partition(&[vec![candidate, first, second, third]]);
    cluster.discard(|it| !voters.contains(&it.to));
    // A Raft may have sent each request several times.
    let requests = BTreeMap::from_iter(cluster.held().map(|it| ((it.to, it.message.term), it.id)));
    let grants = move |it: &Flight| {
        let is_vote = it.is(&VoteResponse) || it.is(&PreVoteResponse);
        it.to == candidate && is_vote && it.message.reject != Some(true)
    };
    cluster.gate = Some(Box::new(move |it| match grants(it) {
        true => Some(FilterAction::Hold),
        false => [it.from, it.to].contains(&candidate).then_some(FilterAction::Drop),
    }));
    let (since_us, requests) = (cluster.now_us, Vec::from_iter(requests.into_values()));
    let is_granted = |it: &Cluster<'_>| it.held().any(grants);
    cluster.repeat(&requests, RECOVERY_US, |it| {
        is_granted(it) || it.leader_among(&voters).is_some()
    })?;
    let was_granted = is_granted(cluster);
    cluster.discard(|_| true);
    // A voter is right to reset its timer for each copy that it grants.
    if was_granted {
        return Err(Halt::NotReached);
    }
    expect_leader_now(cluster, &voters, since_us);
    Ok(())
}
