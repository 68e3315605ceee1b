//! Scenarios that provoke the breach of one sentence of a task. Most of these breaches do no harm in
//! the run, so only the rules for binding tasks notice them.

use raft_model::scenario::FilterAction;
use raft_recording::MessageType::{PreVote, Vote, VoteResponse};
use raft_recording::stage;

use super::Feature::{Commands, Restarts, Snapshots, Store};
use super::elections::{FIRST, SECOND, VOTER, hold_two_requests};
use super::for_stages::{THREE, scenario};
use super::steps::{HEARTBEAT_US, Halt, Step};
use super::{Directed, snapshots, store};
use crate::driver::awaited::Awaited;
use crate::driver::cluster::note;
use crate::driver::cluster::{Cluster, Flight};

/// The scenarios that only the stages use.
#[rustfmt::skip]
pub(crate) const FOR_TASKS: [Directed; 36] = [
    scenario("many-campaigns", 3, &[], many_campaigns, "A candidate starts many elections, then a voter receives its requests one by one."),
    scenario("refused-votes", 3, &[], refused_votes, "A voter receives one candidate's request twice and another's repeatedly."),
    scenario("overtaken-request", 3, &[], overtaken_request, "A RequestVote keeps arriving after a newer one."),
    scenario("beaten-candidate", 3, &[], beaten_candidate, "A candidate hears from the winner of its term."),
    scenario("vote-of-old-term", 3, &[], vote_of_old_term, "A vote arrives after the candidate has started its next election."),
    scenario("candidate-behind", 3, &[], candidate_behind, "A candidate is denied votes by peers with higher terms."),
    scenario("late-refusal", 3, &[], late_refusal, "A deposed leader's stale RequestVote is rejected in the latest term."),
    scenario("newer-leader", 3, &[], newer_leader, "An old leader receives only the new leader's heartbeats."),
    scenario("half-down", 4, &[Commands], half_down, "A leader receives a command while two of four peers are down."),
    scenario("conflicting-entry", 3, &[Commands], conflicting_entry, "An AppendEntries conflicts with an entry from an older term."),
    scenario("unmatched-append", 3, &[Commands], unmatched_append, "A follower keeps receiving an AppendEntries but is missing the preceding entry."),
    scenario("shorter-candidate", 3, &[Commands], shorter_candidate, "A candidate's log has the same last term as the voter's, but is shorter."),
    scenario("newer-candidate", 3, &[Commands], newer_candidate, "A candidate's log is shorter than the voter's, but ends in a newer term."),
    scenario("vote-after-restart", 3, &[Restarts], vote_after_restart, "A candidate restarts before its votes arrive."),
    scenario("reply-after-restart", 3, &[Commands, Restarts], reply_after_restart, "A leader restarts before its AppendEntries replies arrive."),
    scenario("crash-after-repair", 3, &[Commands, Restarts], crash_after_repair, "A follower restarts after a leader has replaced its entry."),
    scenario("snapshot-of-old-term", 3, &[Snapshots], snapshots::of_old_term, "A snapshot arrives after the follower has moved to a higher term."),
    scenario("repeated-snapshot", 3, &[Snapshots], snapshots::repeated, "A follower receives nothing but duplicates of one snapshot."),
    scenario("snapshot-for-candidate", 3, &[Snapshots], snapshots::for_candidate, "A candidate hears from the winner of its term only via InstallSnapshot."),
    scenario("leader-after-snapshot", 5, &[Snapshots], snapshots::new_leader, "A peer with a snapshot becomes leader of four followers whose progress is unknown."),
    scenario("append-at-snapshot", 3, &[Snapshots], snapshots::append_at, "A delayed AppendEntries carries the last entry of the follower's snapshot."),
    scenario("append-under-tail", 3, &[Snapshots], snapshots::append_under_tail, "An AppendEntries starts inside the snapshot of a follower with conflicting later entries."),
    scenario("snapshot-under-tail", 3, &[Snapshots], snapshots::snapshot_under_tail, "A redundant snapshot reaches a follower with conflicting later entries."),
    scenario("old-retry-at-index", 3, &[Store], store::old_retry_at_index, "A duplicate of a client's previous write lands at the index of its next write."),
    scenario("retry-after-cut", 3, &[Store, Snapshots], store::retry_after_cut, "A retry reaches a leader whose older state was replaced by a snapshot."),
    scenario("doubled-confirmation", 4, &[Store], store::doubled_confirmation, "A leader receives a read while two of four peers are down, and each reply arrives twice."),
    scenario("read-in-second-term", 3, &[Store], store::read_in_second_term, "A peer that has confirmed reads is re-elected, and replies to it are delayed."),
    scenario("read-after-restart", 3, &[Store], store::read_after_restart, "A peer that has confirmed reads restarts and is re-elected, then one of its stale messages arrives."),
    scenario("first-requests", 3, &[Store], store::first_requests, "Clients read and write with no faults injected."),
    scenario("only-reads", 3, &[Store], store::only_reads, "A client issues many reads while there are no writes."),
    scenario("read-before-commit", 3, &[Store], store::read_before_commit, "A re-elected leader receives a read before it can commit an entry in its term."),
    scenario("early-append", 3, &[Commands], early_append, "An AppendEntries reaches a follower too early, and the next leader has a different entry at that index."),
    scenario("equal-requests", 3, &[Store], store::equal_requests, "Identical requests from another client land at the indexes of a deposed leader's requests."),
    scenario("late-retry", 3, &[Store], store::late_retry, "A client's reply is lost, and its retry does not get through for 15 seconds."),
    scenario("read-after-refusal", 3, &[Store], store::read_after_refusal, "A new leader receives a read while its only follower is behind and rejects AppendEntries."),
    scenario("read-after-old-replies", 3, &[Store], store::read_after_old_replies, "A deposed leader receives a read, followed by replies sent before it was deposed."),
];

/// More than the rule for equal timeouts tolerates.
const CAMPAIGNS: usize = 17;
const TICK_US: u64 = 50_000;

impl Cluster<'_> {
    /// Stops `voters`, and holds the first peer's requests to them. No other campaign is heard, but
    /// the running peers answer pre-votes.
    pub(super) fn hold_requests_to(&mut self, voters: &'static [u64]) -> Step {
        voters.iter().try_for_each(|peer| self.crash(*peer))?;
        note!(
            self,
            "Only messages from n1 are delivered, and its RequestVote RPCs are delayed.",
            "只有节点 1 的拉票能送达，而且很慢。"
        );
        self.gate = Some(Box::new(move |it| match it.from == FIRST {
            true if it.is(&Vote) && voters.contains(&it.to) => Some(FilterAction::Hold),
            true => (it.is(&Vote) || it.is_of_leader()).then_some(FilterAction::Drop),
            false => (it.is(&Vote) || it.is(&PreVote)).then_some(FilterAction::Drop),
        }));
        Ok(())
    }

    /// Waits for the first peer's next campaign, and returns its held request to `voter`.
    pub(super) fn await_request(&mut self, voter: u64) -> Step<u64> {
        let term = Some(self.peer(FIRST).term);
        self.wait_for(|it| {
            Some(it.held().find(|held| held.to == voter && held.message.term > term)?.id)
        })
    }

    /// Starts a voter, and lets it answer this request.
    pub(super) fn start_and_ask(&mut self, voter: u64, request: u64) -> Step {
        self.start(voter)?;
        self.release(|flight| flight.id == request);
        self.await_replies()
    }

    /// Repeats a held message until its receiver, which hears nothing else, asks for votes.
    fn repeat_until_campaign(&mut self, id: u64, voter: u64) -> Step {
        let asks = move |it: &Flight| it.from == voter && (it.is(&Vote) || it.is(&PreVote));
        self.gate = Some(Box::new(move |it| {
            Some(if asks(it) { FilterAction::Hold } else { FilterAction::Drop })
        }));
        note!(
            self,
            "The same request is delivered to n{voter} repeatedly.",
            "同一个请求一再到达节点 {voter}。"
        );
        self.repeat(&[id], 24 * HEARTBEAT_US, |it| it.held().any(asks))?;
        self.gate = None;
        self.discard(|_| true);
        Ok(())
    }
}

fn many_campaigns(cluster: &mut Cluster<'_>) -> Step {
    cluster.hold_requests_to(&[VOTER])?;
    let (mut requests, mut shortest_us) = (Vec::new(), u64::MAX);
    for _ in 0..CAMPAIGNS {
        let since_us = cluster.now_us;
        requests.push(cluster.await_request(VOTER)?);
        shortest_us = shortest_us.min(cluster.now_us - since_us);
    }
    // The votes begin just before the voter's first timeout can run out.
    cluster.start(VOTER)?;
    cluster.run_for(shortest_us.saturating_sub(2 * TICK_US))?;
    note!(
        cluster,
        "The delayed requests now reach n3, one per tick.",
        "这些请求现在才到达节点 3，每个 tick 一个。"
    );
    cluster.lose(|_| true);
    for id in requests {
        cluster.release(|flight| flight.id == id);
        cluster.run_for(TICK_US)?;
    }
    cluster.gate = None;
    cluster.discard(|_| true);
    Ok(())
}

fn refused_votes(cluster: &mut Cluster<'_>) -> Step {
    let [granted, refused] = hold_two_requests(cluster)?;
    cluster.start(VOTER)?;
    cluster.deliver_copy(granted)?;
    // The second copy comes before the winner's first heartbeat can.
    cluster.run_for(100)?;
    cluster.start_and_ask(VOTER, granted)?;
    cluster.repeat_until_campaign(refused, VOTER)
}

fn overtaken_request(cluster: &mut Cluster<'_>) -> Step {
    cluster.hold_requests_to(&[VOTER])?;
    let [old, new] = [cluster.await_request(VOTER)?, cluster.await_request(VOTER)?];
    cluster.start_and_ask(VOTER, new)?;
    cluster.repeat_until_campaign(old, VOTER)
}

fn beaten_candidate(cluster: &mut Cluster<'_>) -> Step {
    let [request, _] = hold_two_requests(cluster)?;
    cluster.lose(|flight| flight.is(&Vote));
    cluster.start_and_ask(VOTER, request)?;
    cluster.wait_until(|it| it.leads(FIRST) && it.peer(SECOND).term == it.peer(FIRST).term)?;
    Ok(cluster.run_for(HEARTBEAT_US)?)
}

fn vote_of_old_term(cluster: &mut Cluster<'_>) -> Step {
    cluster.hold_requests_to(&[VOTER])?;
    let request = cluster.await_request(VOTER)?;
    let others = cluster.gate.take().ok_or(Halt::NotReached)?;
    cluster.gate =
        Some(Box::new(move |it| it.is(&VoteResponse).then_some(FilterAction::Hold).or(others(it))));
    cluster.start_and_ask(VOTER, request)?;
    cluster.wait_until(|it| it.held().any(|held| held.is(&VoteResponse)))?;
    cluster.crash(VOTER)?;
    cluster.await_request(VOTER)?;
    note!(
        cluster,
        "The delayed vote from the previous term now reaches n1.",
        "上一个任期的选票现在才到达节点 1。"
    );
    cluster.release(|flight| flight.is(&VoteResponse));
    cluster.await_replies()
}

fn candidate_behind(cluster: &mut Cluster<'_>) -> Step {
    cluster.hold_requests_to(&[VOTER])?;
    (0..3).try_for_each(|_| cluster.await_request(VOTER).map(drop))?;
    cluster.discard(|_| true);
    note!(cluster, "Only replies reach n3.", "只有回复能到达节点 3。");
    cluster.lose(|flight| flight.to == VOTER && flight.is_request());
    cluster.start(VOTER)?;
    cluster.wait_until(|it| it.peer(VOTER).term > 0)?;
    cluster.await_replies()
}

fn late_refusal(cluster: &mut Cluster<'_>) -> Step {
    cluster.crash(VOTER)?;
    cluster.hold(|flight| flight.to == VOTER && flight.is(&Vote));
    let [old, other] = cluster.await_leader([FIRST, SECOND])?;
    cluster.gate = None;
    cluster.start(VOTER)?;
    cluster.isolate(old);
    cluster.await_leader([other, VOTER])?;
    cluster.reconnect();
    cluster.run_for(HEARTBEAT_US)?;
    note!(cluster, "The first request finally reaches n3.", "第一个请求现在才到达节点 3。");
    cluster.release(|_| true);
    cluster.await_replies()
}

fn vote_after_restart(cluster: &mut Cluster<'_>) -> Step {
    cluster.hold(|flight| flight.is(&VoteResponse) && flight.message.reject == Some(false));
    let candidate = cluster.wait_for(|it| Some(it.held().next()?.to))?;
    cluster.await_replies()?;
    cluster.restart_into_held(candidate)
}

fn reply_after_restart(cluster: &mut Cluster<'_>) -> Step {
    let [leader, ..] = cluster.await_leader(THREE)?;
    cluster.hold(Flight::confirms_append);
    cluster.write(leader, 1)?;
    cluster.run_for(HEARTBEAT_US)?;
    cluster.restart_into_held(leader)
}

fn newer_leader(cluster: &mut Cluster<'_>) -> Step {
    let [old, second, third] = cluster.await_leader(THREE)?;
    cluster.isolate(old);
    cluster.await_leader([second, third])?;
    cluster.lose(move |flight| flight.to == old && !flight.is_of_leader());
    cluster.reconnect();
    Ok(cluster.run_for(2 * HEARTBEAT_US)?)
}

fn half_down(cluster: &mut Cluster<'_>) -> Step {
    let peers @ [leader, _, down @ ..] = cluster.await_leader([1, 2, 3, 4])?;
    cluster.commit(peers)?;
    down.into_iter().try_for_each(|peer| cluster.crash(peer))?;
    cluster.write(leader, 1)?;
    Ok(cluster.run_for(2 * HEARTBEAT_US)?)
}

/// Stops a leader that has one entry of its own, and lets the others commit another at its index.
/// No log needs a repair for that. Returns the old leader, the new one, and the third peer.
fn replace_entry(cluster: &mut Cluster<'_>) -> Step<[u64; 3]> {
    let peers @ [old, second, third] = cluster.await_leader(THREE)?;
    cluster.commit(peers)?;
    note!(
        cluster,
        "The next entry from n{old} does not reach any peer.",
        "节点 {old} 的下一个条目没有送达任何节点。"
    );
    cluster.lose(Flight::has_entries);
    cluster.write(old, 1)?;
    cluster.await_replies()?;
    cluster.crash(old)?;
    cluster.gate = None;
    let others @ [leader, follower] = cluster.await_leader([second, third])?;
    cluster.commit(others)?;
    Ok([old, leader, follower])
}

fn conflicting_entry(cluster: &mut Cluster<'_>) -> Step {
    let [old, leader, _] = replace_entry(cluster)?;
    cluster.start(old)?;
    cluster.commit([leader, old])
}

fn crash_after_repair(cluster: &mut Cluster<'_>) -> Step {
    let [old, leader, _] = replace_entry(cluster)?;
    cluster.start(old)?;
    let commit = cluster.peer(leader).commit;
    cluster.wait_until(|it| it.peer(old).commit >= commit)?;
    cluster.await_replies()?;
    cluster.restart(old)
}

fn unmatched_append(cluster: &mut Cluster<'_>) -> Step {
    let [old, leader, next] = replace_entry(cluster)?;
    cluster.hand_over(leader, next)?;
    cluster.hold(move |flight| flight.to == old && flight.is_of_leader());
    let append = cluster.wait_for_the(Awaited::SteadyLeader, |it| Some(it.held().next()?.id))?;
    cluster.keep_following(old, append)?;
    if !cluster.has_reached(stage::REPAIR) {
        cluster.crash(old)?;
        cluster.count_on(old, false);
    }
    Ok(())
}

fn shorter_candidate(cluster: &mut Cluster<'_>) -> Step {
    let peers @ [leader, behind, other] = cluster.await_leader(THREE)?;
    cluster.commit(peers)?;
    cluster.crash(behind)?;
    cluster.commit([leader, other])?;
    cluster.crash(leader)?;
    cluster.favour(behind);
    cluster.start(behind)?;
    cluster.run_until(16 * HEARTBEAT_US, |it| it.leads(behind).then_some(()))?;
    Ok(())
}

fn newer_candidate(cluster: &mut Cluster<'_>) -> Step {
    let peers @ [old, ..] = cluster.await_leader(THREE)?;
    let [leader, next] = super::logs::diverge(cluster, peers)?;
    cluster.crash(leader)?;
    cluster.restart(old)?;
    cluster.reconnect();
    cluster.elect(next)
}

/// A follower that keeps an append for later must drop it when its term is over.
fn early_append(cluster: &mut Cluster<'_>) -> Step {
    let peers @ [first, second, behind] = cluster.await_leader(THREE)?;
    cluster.commit(peers)?;
    cluster.crash(behind)?;
    cluster.commit([first, second])?;
    cluster.hand_over(first, second)?;
    cluster.await_replies()?;
    note!(
        cluster,
        "The next entry from n{second} reaches only n{behind}, which is missing the preceding \
         entry.",
        "节点 {second} 的下一个条目只送达了节点 {behind}，而它缺少前一个条目。"
    );
    cluster.gate = Some(Box::new(move |it| {
        let action = if it.to == behind { FilterAction::Hold } else { FilterAction::Drop };
        it.has_entries().then_some(action)
    }));
    cluster.write(second, 1)?;
    cluster.wait_until(|it| it.held().next().is_some())?;
    cluster.crash(second)?;
    cluster.start(behind)?;
    cluster.release(|_| true);
    cluster.elect(first)?;
    // The missing entry and the new one must arrive together.
    cluster.lose(Flight::has_entries);
    cluster.write(first, 1)?;
    cluster.await_replies()?;
    cluster.gate = None;
    cluster.commit([first, behind])
}
