//! The liveness checks L1 to L4: a healed cluster must soon agree and serve its clients.
//!
//! The safety invariants say what must never happen, so a cluster that does nothing satisfies them.
//! The checks in this file take a world without active faults. They let time pass, send requests,
//! and return a violation if the cluster does not do what it should. They change the world: clone
//! it first if you still need it.
//!
//! *Soon* means within `TIMEOUTS` election time-outs. A peer that was away for long gets more
//! time: a round trip for every few entries that it lacks.

mod hard_elections;

use bytes::Bytes;
use raft_core::proto::metapb::{self, PeerRole};
use raft_core::{RaftLog, StateRole};
use raft_kv::{Key, Peer, key_layout};
use raft_model::invariants::evidence::{
    Duration, Evidence, Peer as EvidencePeer, PeerNumber, Peers,
};
use raft_model::invariants::{Invariant, Violation};
use raft_model::scenario::{
    Command, LinkFault, Links, NO_LEADER, Op, Outcome, Reads, Reply, ScenarioError, abridged,
};

use crate::world::World;
use crate::world::hardware::{EventBuffer, Node, REGION};

pub(super) use self::hard_elections::{HealWithoutBest, campaigns_despite_stale_candidate};

/// The number of election time-outs within which a cluster must agree. The time-out is the longest
/// that a peer may draw. The limit leaves time for a few split votes.
pub(crate) const TIMEOUTS: u64 = 20;
/// The minimum number of entries that a lagging peer receives in a round trip.
const ENTRIES_PER_ROUND: u64 = 8;
/// The maximum number of messages for each follower in a heartbeat interval. Two are the heartbeat
/// and its answer. Two more may send a commit index or follow a loss.
const MESSAGES_PER_HEARTBEAT: u64 = 4;
/// The key that the checks write. Clients do not use it.
const KEY: &str = "~alive";

/// The result of a cluster that agrees.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Converged {
    /// The id of the store whose peer leads.
    pub leader: u64,
    /// The term of the leader.
    pub term: u64,
    /// The time until the cluster agreed.
    pub took_us: u64,
    /// The time limit.
    pub limit_us: u64,
}

/// L1: checks that a cluster soon agrees if all peers are up and all links work. The cluster agrees
/// if all peers know the same leader, have committed and applied the same entries, and have no
/// pending work, such as a join. Then a write and a read must succeed, and the write must reach
/// every peer.
///
/// # Errors
/// Returns what is still missing at the time limit, or the safety invariant that was broken.
pub fn converges(world: &mut World) -> Result<Converged, Violation> {
    agrees_and_serves(world, &[], Invariant::Convergence)
}

/// L2: crashes the peers in `dead` permanently, and checks that the other peers agree as in
/// [`converges`]. The other peers must be a majority.
///
/// # Errors
/// See [`converges`].
pub fn majority_suffices(world: &mut World, dead: &[u64]) -> Result<Converged, Violation> {
    for &peer in dead {
        apply(world, Invariant::MajorityProgress, Command::Crash { peer })?;
    }
    agrees_and_serves(world, dead, Invariant::MajorityProgress)
}

/// L3: checks that a converged cluster without requests stays quiet for this number of heartbeats.
/// Its terms and its leader must not change, and it must send few messages besides heartbeats. Late
/// copies of old requests may cause more messages, so the check makes several tries. The terms must
/// not change in any try.
///
/// # Errors
/// Returns the term or the leader that changed, or the number of messages if it was too high.
pub fn stays_quiet(world: &mut World, heartbeats: u32) -> Result<(), Violation> {
    let mut too_many = count_messages(world, heartbeats)?;
    for _ in 1..QUIET_TRIES {
        if too_many.is_none() {
            break;
        }
        too_many = count_messages(world, heartbeats)?;
    }
    too_many.map_or(Ok(()), Err)
}

/// The number of tries in which a cluster can show that it is quiet.
const QUIET_TRIES: u32 = 10;

/// Lets this number of heartbeats pass. Returns a violation if the peers sent more messages than
/// they need.
fn count_messages(world: &mut World, heartbeats: u32) -> Result<Option<Violation>, Violation> {
    let invariant = Invariant::Quiet;
    let before = terms(world);
    let sent = world.messages_sent();
    let settings = world.present().settings;
    let heartbeat_us = settings.tick_us * u64::from(settings.heartbeat_tick);
    run_for(world, u64::from(heartbeats) * heartbeat_us)?;
    let now = terms(world);
    if let Some((was, is)) = before.iter().zip(&now).find(|(was, is)| was != is) {
        return Err(violation(world, invariant, is.0, term_evidence(was), term_evidence(is)));
    }
    let sent = world.messages_sent() - sent;
    let followers = world.present().stores().saturating_sub(1);
    let limit = (u64::from(heartbeats) + 1) * followers * MESSAGES_PER_HEARTBEAT;
    let heartbeats = heartbeats.into();
    let needed = Evidence::NeedMessages { heartbeats, followers, messages: limit };
    let too_many =
        || violation(world, invariant, 0, needed, Evidence::MessagesSent { messages: sent });
    Ok((sent > limit).then(too_many))
}

/// L4: checks that with pre-vote a returning follower neither raises the term nor deposes the
/// leader. The follower is cut off for this number of election time-outs, and campaigns before it
/// hears from the leader again. The cluster must agree at the time of the call.
///
/// # Errors
/// Returns the new term or the new leader. See also [`converges`].
pub fn returns_quietly(world: &mut World, timeouts: u64) -> Result<(), Violation> {
    let invariant = Invariant::Undisturbed;
    let before = converges(world)?;
    let voters = voters(world);
    let follower = voters.iter().copied().find(|id| *id != before.leader);
    // Without the follower, the other voters must still be a majority.
    let Some(follower) = follower.filter(|_| voters.len() > 2) else { return Ok(()) };
    let link = |on, fault| Command::Link { on, fault };
    apply(world, invariant, link(Links::Of { peer: follower }, LinkFault::Cut))?;
    // The follower misses this write. So its log is older than the others', and it cannot win an
    // election.
    let value = format!("{} us", world.now_us());
    check_write(world, invariant, &value)?;
    run_for(world, timeouts * timeout_us(world))?;
    // Only the link from the leader stays cut, so that the follower campaigns before it hears from
    // the leader.
    apply(world, invariant, link(Links::Of { peer: follower }, LinkFault::Mend))?;
    apply(
        world,
        invariant,
        link(Links::One { from: before.leader, to: follower }, LinkFault::Cut),
    )?;
    apply(world, invariant, Command::Campaign { peer: follower })?;
    run_for(world, 2 * round_us(world))?;
    apply(world, invariant, Command::Heal)?;
    let now = converges(world)?;
    if (now.leader, now.term) == (before.leader, before.term) {
        return Ok(());
    }
    let (leader, term) = (EvidencePeer(before.leader), before.term);
    let before = Evidence::LedBefore { leader, term, follower: EvidencePeer(follower) };
    let (leader, term) = (EvidencePeer(now.leader), now.term);
    Err(violation(world, invariant, follower, before, Evidence::LeadsAfterReturn { leader, term }))
}

/// L1 while links stay cut: the leader receives no messages, but the others still receive its
/// messages. With check-quorum and pre-vote the leader must step down, and the others must agree
/// without it (thesis 6.2). The cluster must agree at the time of the call, and must have at least
/// three voters.
///
/// # Errors
/// See [`converges`].
pub fn serves_while_cut(world: &mut World) -> Result<(), Violation> {
    let invariant = Invariant::Convergence;
    let leads = |peer: &Peer<EventBuffer>| peer.raft().role() == StateRole::Leader;
    let leader = peers(world, &members(world)).find(|(_, peer)| leads(peer)).map(|(id, _)| id);
    let Some(leader) = leader else { return Ok(()) };
    let stores = world.present().stores();
    let ways = (1..=stores).flat_map(|from| (1..=stores).map(move |to| (from, to)));
    let ways = ways.filter(|&(from, to)| from != to && to != leader).collect();
    apply(world, invariant, Command::OnlyLinks { ways })?;
    // A removed peer that does not know of its removal would send clients to the old leader.
    let members = members(world);
    for peer in (1..=stores).filter(|store| !members.contains(store)) {
        apply(world, invariant, Command::Crash { peer })?;
    }
    agrees_and_serves(world, &[leader], invariant).map(drop)
}

/// The longest election time-out that a peer may draw.
fn timeout_us(world: &World) -> u64 {
    let settings = &world.present().settings;
    2 * u64::from(settings.election_tick) * settings.tick_us
}

/// The longest time for a message and its answer, with a write at each end.
fn round_us(world: &World) -> u64 {
    let settings = &world.present().settings;
    2 * (settings.latency.max_us + settings.sync.max_us)
}

/// The lowest applied index of these peers.
fn lowest_applied(world: &World, alive: &[u64]) -> u64 {
    peers(world, alive).map(|(_, peer)| peer.raft().log().applied()).min().unwrap_or(0)
}

/// The time limit for a cluster to agree. `lowest_applied` is the lowest applied index at the start
/// of the check. Requests of waiting clients may make the log longer during the check.
fn limit_us(world: &World, alive: &[u64], lowest_applied: u64) -> u64 {
    let logs = peers(world, alive).map(|(_, peer)| peer.raft().log());
    let longest = logs.map(RaftLog::last_index).max().unwrap_or(0);
    let settings = &world.present().settings;
    // Small messages and a small window carry fewer entries.
    let small = settings.append_bytes_max < 100 * ENTRIES_PER_ROUND;
    let in_flight = u64::from(settings.appends_in_flight_max);
    let fewer = (in_flight / 4).clamp(1, ENTRIES_PER_ROUND);
    let per_round = if small { fewer } else { ENTRIES_PER_ROUND };
    // A peer that applies few entries with each write needs more rounds, too.
    let slow = settings.apply_bytes_max < 100 * ENTRIES_PER_ROUND;
    let per_round = if slow { 1 } else { per_round };
    let rounds = longest.saturating_sub(lowest_applied) / per_round + 1;
    let clients = settings.client_deadline_us;
    // Late votes may have lengthened the time-outs, and those in flight can double them once more.
    let lengthened = peers(world, alive)
        .map(|(_, peer)| peer.raft().randomized_election_timeout())
        .max()
        .unwrap_or(0);
    let lengthened_us = u64::from(lengthened) * settings.tick_us;
    TIMEOUTS * timeout_us(world).max(lengthened_us / 2) + rounds * round_us(world) + clients
}

fn peers<'a>(
    world: &'a World,
    alive: &'a [u64],
) -> impl Iterator<Item = (u64, &'a Peer<EventBuffer>)> {
    let alive = world.nodes().filter(|(id, _)| alive.contains(id));
    alive.filter_map(|(id, node)| Some((id, node.peer()?)))
}

/// The stores of all members, according to the peer that knows the latest membership change.
pub fn members(world: &World) -> Vec<u64> {
    latest_peers(world).iter().map(|peer| peer.store_id).collect()
}

/// The stores of all voters, according to the peer that knows the latest membership change.
pub fn voters(world: &World) -> Vec<u64> {
    let voting = latest_peers(world).iter().filter(|peer| peer.role() != PeerRole::Learner);
    voting.map(|peer| peer.store_id).collect()
}

fn latest_peers(world: &World) -> &[metapb::Peer] {
    let peers = world.nodes().filter_map(|(_, node)| node.peer());
    let version = |peer: &&Peer<EventBuffer>| {
        let epoch = peer.region().region_epoch.unwrap_or_default();
        (epoch.conf_ver, peer.storage().applied_index())
    };
    let latest = peers.max_by_key(version);
    latest.map_or(&[], |peer| &peer.region().peers)
}

/// The stores of all members that are not in `dead`.
fn alive(world: &World, dead: &[u64]) -> Vec<u64> {
    members(world).into_iter().filter(|store| !dead.contains(store)).collect()
}

fn agrees_and_serves(
    world: &mut World,
    dead: &[u64],
    invariant: Invariant,
) -> Result<Converged, Violation> {
    // A membership change may still be in progress, so the members are read again in each step.
    let lowest_applied = lowest_applied(world, &alive(world, dead));
    let mut limit_us = limit_us(world, &alive(world, dead), lowest_applied);
    let (start_us, tick_us) = (world.now_us(), world.scenario().settings.tick_us);
    while let Some((peer, missing)) = disagreement(world, &alive(world, dead)) {
        if world.now_us() >= start_us + limit_us {
            limit_us = limit_us.max(self::limit_us(world, &alive(world, dead), lowest_applied));
        }
        if world.now_us() >= start_us + limit_us {
            let limit_us = Duration(limit_us);
            let owed = if dead.is_empty() {
                Evidence::HealedMustAgree { limit_us }
            } else {
                Evidence::OthersMustAgree { limit_us, dead: Peers(dead.to_vec()) }
            };
            return Err(violation(world, invariant, peer, owed, missing));
        }
        run_for(world, tick_us)?;
    }
    let took_us = world.now_us() - start_us;
    let alive = &alive(world, dead);
    check_same_state(world, alive)?;
    check_open_requests(world)?;
    let leader = peers(world, alive).find(|(_, peer)| peer.raft().role() == StateRole::Leader);
    let (leader, term) = leader.map_or((0, 0), |(id, peer)| (id, peer.raft().term()));
    check_requests_succeed(world, alive, invariant)?;
    Ok(Converged { leader, term, took_us, limit_us })
}

/// Checks that peers with the same applied entries have the same data and sessions. This is I6 at
/// the end of a run, when all records can be compared.
fn check_same_state(world: &World, alive: &[u64]) -> Result<(), Violation> {
    let mut all = peers(world, alive);
    let Some((first, model)) = all.next() else { return Ok(()) };
    let differs = |(_, peer): &(u64, &Peer<EventBuffer>)| state_of(peer).ne(state_of(model));
    let Some((id, peer)) = all.find(differs) else { return Ok(()) };
    let [expected, found] = [model, peer].map(|peer| state_of(peer).collect::<Vec<_>>());
    let other = found.iter().find(|record| !expected.contains(record));
    let other = other.or_else(|| expected.iter().find(|record| !found.contains(record)));
    let describe = |(key, value): &(&Key, &Bytes)| match key_layout::user_key(key) {
        Some((_, key)) => format!("{} = {:?}", abridged(key), abridged(value)),
        None => format!("session {}", key_layout::session_client(key).unwrap_or_default()),
    };
    let record = other.map(describe).unwrap_or_default();
    let before = Evidence::AppliedTheSame { first: EvidencePeer(first), second: EvidencePeer(id) };
    let now = Evidence::OnlyOneHas { record };
    Err(violation(world, Invariant::StateMachineSafety, id, before, now))
}

/// The records of the data and of the sessions.
fn state_of(peer: &Peer<EventBuffer>) -> impl Iterator<Item = (&Key, &Bytes)> {
    peer.kv().iter().filter(|(key, _)| key_layout::is_state(key))
}

/// I17 at the end of a run: every peer must still know each request that it has to answer.
fn check_open_requests(world: &World) -> Result<(), Violation> {
    for (id, node) in world.nodes().filter(|(_, node)| node.is_up() && !node.is_busy()) {
        let waiting = node.peer().map_or(0, Peer::waiting);
        if let (pending, Some(request)) = world.pending_answers(id)
            && pending > waiting
        {
            let (store, answers) = (EvidencePeer(id), pending as u64);
            let before = Evidence::OwesAnswers { store, answers, request };
            let now = Evidence::WillGive { answers: waiting as u64 };
            return Err(violation(world, Invariant::ExactlyOnce, id, before, now));
        }
    }
    Ok(())
}

/// Returns a peer that does not agree yet, and the reason. The peer is 0 if the reason concerns the
/// whole cluster.
fn disagreement(world: &World, alive: &[u64]) -> Option<(u64, Evidence)> {
    if let Some((id, _)) = world.nodes().find(|(id, n)| alive.contains(id) && n.peer().is_none()) {
        return Some((id, Evidence::IsDown { peer: EvidencePeer(id) }));
    }
    let leads = |peer: &Peer<EventBuffer>| peer.raft().role() == StateRole::Leader;
    let leaders: Vec<_> = peers(world, alive).filter(|(_, peer)| leads(peer)).collect();
    let &[(leader, first)] = leaders.as_slice() else {
        let ids: Vec<_> = leaders.iter().map(|(id, _)| *id).collect();
        let none = ids.is_empty();
        let several = Evidence::SeveralLead { peers: Peers(ids) };
        return Some((0, if none { Evidence::NobodyLeads {} } else { several }));
    };
    for (id, peer) in peers(world, alive) {
        if let Some(difference) = difference((id, peer), (leader, first)) {
            return Some((id, difference));
        }
        if peer.waiting() > 0 || world.node(id).is_some_and(Node::is_writing) {
            return Some((id, Evidence::HasSomethingPending { peer: EvidencePeer(id) }));
        }
    }
    if let Some(id) = world.joining().next() {
        return Some((id, Evidence::HasSomethingPending { peer: EvidencePeer(id) }));
    }
    let open = world.requests().find(|request| request.outcome.is_none())?;
    Some((0, Evidence::RequestIsOpen { request: open.id }))
}

/// The first field in which a peer is not level with the leader. Both come with their stores.
fn difference(
    (store, peer): (u64, &Peer<EventBuffer>),
    (leader_store, leader): (u64, &Peer<EventBuffer>),
) -> Option<Evidence> {
    let (raft, log, leader) = (peer.raft(), peer.raft().log(), leader.raft());
    let (peer, wanted) = (EvidencePeer(store), leader.log().last_index());
    Some(if raft.term() != leader.term() {
        Evidence::IsInOtherTerm { peer, found: raft.term(), wanted: leader.term() }
    } else if raft.leader() != leader.id() {
        let (found, leader) = (PeerNumber(raft.leader()), EvidencePeer(leader_store));
        Evidence::KnowsOtherLeader { peer, found, leader }
    } else if log.last_index() != wanted {
        Evidence::HasOtherLastIndex { peer, found: log.last_index(), wanted }
    } else if log.committed() != wanted {
        Evidence::HasOtherCommitIndex { peer, found: log.committed(), wanted }
    } else if log.applied() != wanted {
        Evidence::HasOtherAppliedIndex { peer, found: log.applied(), wanted }
    } else {
        return None;
    })
}

/// Checks that a write succeeds and reaches every peer, and that a read on any peer then returns
/// the value. A follower may refuse a read because another peer leads, unless the settings let
/// followers serve reads.
fn check_requests_succeed(
    world: &mut World,
    alive: &[u64],
    invariant: Invariant,
) -> Result<(), Violation> {
    let value = format!("{} us", world.now_us());
    check_write(world, invariant, &value)?;
    let expected = Some(Outcome::Done(Reply::Value(Some(value.clone()))));
    let get = || Op::Get { key: KEY.into() };
    for to in std::iter::once(None).chain(alive.iter().copied().map(Some)) {
        let before = may_redirect(world, to);
        let read = ask(world, invariant, get(), to)?;
        // An earlier membership change may end only now, and a late copy of an earlier request may
        // transfer the leadership.
        let gone = to.is_some_and(|to| !members(world).contains(&to));
        let may_redirect = before || may_redirect(world, to);
        if read != expected && !gone && !(may_redirect && was_redirected(read.as_ref())) {
            let now = if was_redirected(read.as_ref()) {
                Evidence::ReadSentOn { region: REGION }
            } else if is_without_leader(read.as_ref()) {
                Evidence::ReadWithoutLeader {}
            } else {
                Evidence::ReadEnds { outcome: read }
            };
            let written = Evidence::WasWritten { value };
            return Err(violation(world, invariant, to.unwrap_or(0), written, now));
        }
    }
    let start_us = world.now_us();
    let key = key_layout::data(key_layout::CFS[0], KEY.as_bytes());
    loop {
        let lacks = |peer: &Peer<EventBuffer>| peer.kv().get(&key).is_none_or(|own| *own != value);
        let members = members(world);
        let lacking = peers(world, alive).find(|(id, peer)| members.contains(id) && lacks(peer));
        let Some((id, _)) = lacking else { return Ok(()) };
        if world.now_us() >= start_us + TIMEOUTS * timeout_us(world) {
            let now = Evidence::LacksIt { peer: EvidencePeer(id) };
            return Err(violation(world, invariant, id, Evidence::WasWritten { value }, now));
        }
        run_for(world, world.scenario().settings.tick_us)?;
    }
}

/// Returns true if the peer may refuse a read because another peer leads.
fn may_redirect(world: &World, to: Option<u64>) -> bool {
    let settings = &world.present().settings;
    let serves = settings.follower_reads && settings.reads != Reads::Log;
    let peer = to.and_then(|to| world.node(to)?.peer());
    let leads = peer.is_some_and(|peer| peer.raft().role() == StateRole::Leader);
    to.is_some() && !serves && !leads
}

/// Returns true if a peer refused the request because another peer leads.
fn was_redirected(outcome: Option<&Outcome>) -> bool {
    let word = raft_kv::Error::NotLeader { region_id: REGION, leader: None }.to_string();
    matches!(outcome, Some(Outcome::Refused(reason)) if *reason == word)
}

/// Returns true if the client gave up because there was no leader.
fn is_without_leader(outcome: Option<&Outcome>) -> bool {
    matches!(outcome, Some(Outcome::Refused(reason)) if reason == NO_LEADER)
}

/// Checks that a write of [`KEY`] succeeds.
fn check_write(world: &mut World, invariant: Invariant, value: &str) -> Result<(), Violation> {
    let put = Op::Put { key: KEY.into(), value: value.into() };
    // A client with a short deadline may wait for a dead peer until the deadline, so the write is
    // repeated.
    let give_up_us = world.now_us() + TIMEOUTS * timeout_us(world);
    loop {
        let written = ask(world, invariant, put.clone(), None)?;
        if written == Some(Outcome::Done(Reply::Written)) {
            return Ok(());
        }
        if world.now_us() >= give_up_us {
            let now = if is_without_leader(written.as_ref()) {
                Evidence::WriteWithoutLeader {}
            } else {
                Evidence::WriteEnds { outcome: written }
            };
            return Err(violation(world, invariant, 0, Evidence::AllAgree {}, now));
        }
    }
}

fn ask(
    world: &mut World,
    invariant: Invariant,
    op: Op,
    to: Option<u64>,
) -> Result<Option<Outcome>, Violation> {
    apply(world, invariant, Command::Request { client: 0, op, to })?;
    let (id, tick_us) = (world.last_request(), world.scenario().settings.tick_us);
    let end_us = world.now_us() + world.scenario().settings.client_deadline_us + tick_us;
    let outcome = |world: &World| world.request(id).and_then(|request| request.outcome.clone());
    while outcome(world).is_none() && world.now_us() < end_us {
        run_for(world, tick_us)?;
    }
    Ok(outcome(world))
}

fn apply(world: &mut World, invariant: Invariant, command: Command) -> Result<(), Violation> {
    if let Err(error) = world.apply(command) {
        let now = match error {
            ScenarioError::NoPeer(id) => Evidence::NoSuchPeer { peer: id },
            ScenarioError::Recorded => Evidence::OnlyRecorded {},
            // The judge's own commands are otherwise always valid.
            _ => Evidence::CommandRefused {},
        };
        return Err(violation(world, invariant, 0, Evidence::QuestionAsked {}, now));
    }
    check_safety(world)
}

fn run_for(world: &mut World, span_us: u64) -> Result<(), Violation> {
    world.run_until(world.now_us() + span_us);
    check_safety(world)
}

/// Fails if a safety invariant is broken. A safety violation explains more than a liveness
/// violation.
fn check_safety(world: &World) -> Result<(), Violation> {
    world.violation().cloned().map_or(Ok(()), Err)
}

/// Returns id, term and known leader of each member. Other peers do not count: a removed peer that
/// never hears of its removal campaigns for ever, and the members ignore it.
fn terms(world: &World) -> Vec<(u64, u64, u64)> {
    let members = members(world);
    let up = peers(world, &members).map(|(id, peer)| (id, peer.raft()));
    up.map(|(id, raft)| (id, raft.term(), raft.leader())).collect()
}

fn term_evidence(&(id, term, leader): &(u64, u64, u64)) -> Evidence {
    Evidence::WasInTerm { peer: EvidencePeer(id), term, leader: PeerNumber(leader) }
}

fn violation(
    world: &World,
    invariant: Invariant,
    peer: u64,
    before: Evidence,
    now: Evidence,
) -> Violation {
    Violation::new(invariant, world.now_us(), peer, None, Box::new([before, now]))
}

#[cfg(test)]
mod tests {
    use raft_model::scenario::Scenario;

    use super::*;

    #[test]
    fn a_refused_command_is_evidence_that_names_the_peer() {
        let mut world = World::new(&Scenario::new(1)).unwrap();
        let violation = majority_suffices(&mut world, &[9]).unwrap_err();
        assert_eq!(violation.evidence[1], Evidence::NoSuchPeer { peer: 9 });
        assert!(violation.now.contains("peer 9"), "{violation}");
    }

    #[test]
    fn l1_accepts_only_a_redirect_in_place_of_a_followers_answer() {
        for follower_reads in [false, true] {
            let mut scenario = Scenario::new(1);
            scenario.settings.follower_reads = follower_reads;
            let mut world = World::new(&scenario).unwrap();
            let leader = converges(&mut world).unwrap().leader;
            let follower = leader % 5 + 1;
            let may = [None, Some(leader), Some(follower)].map(|to| may_redirect(&world, to));
            assert_eq!(may, [false, false, !follower_reads]);
            let read = Op::Get { key: KEY.into() };
            let read = ask(&mut world, Invariant::Convergence, read, Some(follower)).unwrap();
            assert_eq!(was_redirected(read.as_ref()), !follower_reads, "{read:?}");
        }
        let other = Outcome::Refused("the key is not in the region".into());
        assert!(!was_redirected(Some(&other)) && !was_redirected(Some(&Outcome::Unknown)));
        assert!(!was_redirected(None));
    }
}
