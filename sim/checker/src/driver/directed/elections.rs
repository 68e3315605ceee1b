//! Scenarios about votes and election timers.

use raft_model::scenario::FilterAction;
use raft_recording::MessageType::{Append, Heartbeat, PreVoteResponse, Vote, VoteResponse};

use super::steps::{HEARTBEAT_US, Halt, ROUND_TRIP_US, Step};
use crate::driver::cluster::note;
use crate::driver::cluster::{Cluster, Flight};
use crate::driver::recovery::{
    RECOVERY_US, expect_leader_now, expect_progress, expect_progress_since,
};

pub(super) const FIRST: u64 = 1;
pub(super) const SECOND: u64 = 2;
pub(super) const VOTER: u64 = 3;
/// Two peers with pre-vote get so many tries to campaign together.
const POLLS_MAX: usize = 5;

pub(super) fn two_candidates(cluster: &mut Cluster<'_>) -> Step {
    ask_twice(cluster, |cluster| Ok(cluster.run_for(ROUND_TRIP_US / 8)?))
}

pub(super) fn voter_restarts(cluster: &mut Cluster<'_>) -> Step {
    ask_twice(cluster, |cluster| {
        // Drop the new leader's messages, because they could make the voter save its state.
        cluster.lose(|flight| flight.from == FIRST);
        cluster.run_for(ROUND_TRIP_US / 2)?;
        cluster.restart(VOTER)
    })
}

pub(super) fn late_candidate(cluster: &mut Cluster<'_>) -> Step {
    ask_twice(cluster, |cluster| Ok(cluster.run_for(HEARTBEAT_US)?))
}

/// Delivers the vote requests of two candidates of one term to the voter. Runs `between` after the
/// first request.
fn ask_twice(cluster: &mut Cluster<'_>, between: fn(&mut Cluster<'_>) -> Step) -> Step {
    let term = hold_two_candidates(cluster)?;
    cluster.start(VOTER)?;
    cluster.run_for(ROUND_TRIP_US / 4)?;
    cluster.release(|flight| flight.from == FIRST && flight.message.term == term);
    between(cluster)?;
    cluster.release(|flight| flight.from == SECOND && flight.message.term == term);
    Ok(())
}

/// Returns the held requests of the first and the second peer, which are of one term.
pub(super) fn hold_two_requests(cluster: &mut Cluster<'_>) -> Step<[u64; 2]> {
    let term = hold_two_candidates(cluster)?;
    let of = |peer| {
        Some(
            cluster
                .held()
                .find(|it| it.from == peer && it.is(&Vote) && it.message.term == term)?
                .id,
        )
    };
    of(FIRST).zip(of(SECOND)).map(Into::into).ok_or(Halt::NotReached)
}

/// Waits until two peers have asked the voter in one term, which it returns. The voter is down.
fn hold_two_candidates(cluster: &mut Cluster<'_>) -> Step<Option<u64>> {
    // Keep the voter down for now. Otherwise its timer would expire and make it a candidate, too.
    cluster.crash(VOTER)?;
    note!(
        cluster,
        "n1 and n2 cannot reach each other, and their requests to n3 are delayed.",
        "节点 1 和节点 2 互相收不到消息，它们发给节点 3 的请求很慢。"
    );
    cluster.gate = Some(Box::new(|flight| {
        let asks = flight.is(&Vote);
        let leads = flight.is(&Append) || flight.is(&Heartbeat);
        match flight.to {
            VOTER if asks => Some(FilterAction::Hold),
            // With a new entry, the voter would refuse the second candidate because of its older
            // log.
            VOTER => flight.has_entries().then_some(FilterAction::Drop),
            _ if flight.is(&PreVoteResponse) => Some(FilterAction::Hold),
            _ => (asks || leads).then_some(FilterAction::Drop),
        }
    }));
    let common_term = |cluster: &Cluster<'_>| {
        let term = Some(cluster.peer(FIRST).term);
        let asks = |peer| {
            cluster.held().any(|it| it.from == peer && it.is(&Vote) && it.message.term == term)
        };
        (asks(FIRST) && asks(SECOND)).then_some(term)
    };
    // With pre-vote, two peers campaign in one term only if they get their pre-votes together.
    let both_have_pre_votes = |cluster: &Cluster<'_>| {
        [FIRST, SECOND].iter().all(|peer| cluster.held().any(|it| it.to == *peer))
    };
    for _ in 0..POLLS_MAX {
        cluster.wait_until(|it| common_term(it).is_some() || both_have_pre_votes(it))?;
        if let Some(term) = common_term(cluster) {
            return Ok(term);
        }
        cluster.release(|flight| flight.is(&PreVoteResponse));
    }
    Err(Halt::NotReached)
}

pub(super) fn late_vote(cluster: &mut Cluster<'_>) -> Step {
    note!(cluster, "Votes are delayed.", "选票很慢。");
    cluster.hold(|flight| flight.is(&VoteResponse) && flight.message.reject == Some(false));
    let Flight { id: old_vote, to: late, .. } = cluster.wait_for(|it| it.held().next().cloned())?;
    let old_term = cluster.peer(late).term;
    cluster.isolate(late);
    // Wait for a vote among the other peers, in a term at least as high as the isolated
    // candidate's.
    let vote = cluster.wait_for(|cluster| {
        let lowest = cluster.peer(late).term.max(old_term + 1);
        let decides = |vote: &&Flight| {
            let term = cluster.peer(vote.to).term;
            vote.to != late && vote.message.term == Some(term) && term >= lowest
        };
        cluster.held().find(decides).cloned()
    })?;
    cluster.gate = None;
    cluster.release(|flight| flight.id == vote.id);
    cluster.discard(|flight| flight.id != old_vote);
    cluster.wait_until(|it| it.leads(vote.to) && it.peer(late).term == it.peer(vote.to).term)?;
    cluster.await_replies()?;
    cluster.reconnect();
    note!(
        cluster,
        "A delayed vote from term {old_term} now reaches n{late}.",
        "任期 {old_term} 的一张选票现在才到达节点 {late}。"
    );
    cluster.release(|_| true);
    Ok(())
}

pub(super) fn deaf_leader(cluster: &mut Cluster<'_>) -> Step {
    let [old, second, third] = cluster.await_leader([1, 2, 3])?;
    let old_term = cluster.peer(old).term;
    cluster.isolate(old);
    let [leader, follower] = cluster.await_leader([second, third])?;
    if cluster.takes_commands() {
        cluster.commit([leader, follower])?;
    }
    cluster.reconnect();
    note!(
        cluster,
        "n{old} receives nothing, but its stale messages from term {old_term} are delivered. They \
         must not prevent n{second} and n{third} from electing a leader.",
        "节点 {old} 收不到消息，但它在旧任期 {old_term} 的消息仍能送达。这些消息不能妨碍节点 {second} 和节点 {third} 选举。"
    );
    // Let only the old leader's messages of its old term pass. If it campaigned in ever newer
    // terms, it could keep even a correct Raft from making progress.
    cluster.lose(move |it| it.to == old || (it.from == old && it.message.term != Some(old_term)));
    cluster.restart(leader)?;
    Ok(expect_progress(cluster, &[second, third])?)
}

pub(super) fn quiet(cluster: &mut Cluster<'_>) -> Step {
    const QUIET_US: u64 = 20_000_000;
    let since_us = cluster.now_us;
    cluster.run_for(QUIET_US)?;
    Ok(expect_progress_since(cluster, &[1, 2, 3], since_us)?)
}

/// As [`deaf_leader`], but without a restart.
pub(super) fn deaf_leader_of_five(cluster: &mut Cluster<'_>) -> Step {
    let [old, others @ ..] = cluster.await_leader([1, 2, 3, 4, 5])?;
    let old_term = cluster.peer(old).term;
    cluster.isolate(old);
    let [leader, rest @ ..] = cluster.await_leader(others)?;
    cluster.isolate(leader);
    note!(
        cluster,
        "n{old} receives nothing, but its messages from term {old_term} are delivered.",
        "节点 {old} 收不到消息，但它在任期 {old_term} 的消息仍能送达。"
    );
    cluster.lose(move |it| it.to == old || (it.from == old && it.message.term != Some(old_term)));
    Ok(expect_progress(cluster, &rest)?)
}

/// The first and the last peer are slow, so a candidate that asks one after the other waits in
/// either order.
pub(super) fn slow_voters(cluster: &mut Cluster<'_>) -> Step {
    const SLOW: [u64; 2] = [1, 5];
    /// A call is held for one to two such periods. With its failure, that is within labrpc's 7 s.
    const CALL_US: u64 = 2_500_000;
    SLOW.into_iter().try_for_each(|peer| cluster.crash(peer))?;
    cluster.note("Calls to n1 and n5 take seconds to fail. The other three are a majority.");
    cluster.hold(|flight| SLOW.contains(&flight.to));
    let (since_us, others) = (cluster.now_us, [2, 3, 4]);
    while cluster.now_us < since_us + RECOVERY_US && cluster.leader_among(&others).is_none() {
        let newest = cluster.held().map(|it| it.id).max();
        cluster.run_until(CALL_US, |it| it.leader_among(&others))?;
        cluster.discard(|it| Some(it.id) <= newest);
    }
    expect_leader_now(cluster, &others, since_us);
    cluster.discard(|_| true);
    cluster.gate = None;
    Ok(())
}

pub(super) fn even_split(cluster: &mut Cluster<'_>) -> Step {
    cluster.partition(&[vec![1, 2]]);
    cluster.run_for(10 * HEARTBEAT_US)?;
    cluster.reconnect();
    let [leader, follower, ..] = cluster.await_leader([1, 2, 3, 4])?;
    cluster.partition(&[vec![leader, follower]]);
    cluster.write(leader, 1)?;
    Ok(cluster.run_for(2 * HEARTBEAT_US)?)
}

pub(super) fn old_vote_request(cluster: &mut Cluster<'_>) -> Step {
    cluster.crash(VOTER)?;
    note!(cluster, "The first RequestVote RPCs are delayed.", "最初的拉票请求很慢。");
    cluster.hold(|flight| flight.is(&Vote));
    let old = cluster.wait_for(|it| it.held().find(|flight| flight.to == VOTER).cloned())?;
    let old_term = old.message.term;
    // An entry would give the voter another reason to refuse, and to save its term.
    cluster.lose(move |it| match it.to {
        VOTER => it.is(&Vote) || it.has_entries(),
        _ => it.is(&Vote) && it.message.term <= old_term,
    });
    cluster.discard(|flight| flight.id != old.id);
    cluster.await_leader([FIRST, SECOND])?;
    cluster.start(VOTER)?;
    cluster.run_for(HEARTBEAT_US)?;
    note!(cluster, "The first request finally reaches n3.", "第一个请求现在才到达节点 3。");
    cluster.release(|_| true);
    cluster.await_replies()?;
    cluster.restart(VOTER)
}
