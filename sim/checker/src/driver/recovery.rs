//! Liveness: a healed majority elects a leader, and applies a new command.
//!
//! The majority has 20 virtual seconds to do so, plus 0.4 s for each command of the run. A Raft
//! whose stage has no commands yet must only elect.

use raft_recording::{Action, stage};

use super::cluster::{Cluster, KEYS, Wish, note};
use super::error::ChildError;

/// Twice the time that the labs' tests allow for an agreement.
pub(super) const RECOVERY_US: u64 = 20_000_000;
/// The extra recovery time for each command of the run. A correct but slow leader may move by only
/// one entry per heartbeat: first back to the last matching entry, then forward again.
const RECOVERY_PER_ENTRY_US: u64 = 400_000;
/// The client repeats its command after this time, because a command may be lost when the leader
/// changes.
const RETRY_US: u64 = 2_000_000;
/// The time between two reads while other clients wait.
const READ_GAP_US: u64 = 100_000;
/// No read begins this shortly before the time limit, because it could not end in time.
const LAST_READ_US: u64 = 3_000_000;

/// Ends all faults and expects progress. With an odd seed, a minority stays down, unless the
/// members may have changed, or the Raft has logs that it cannot repair yet.
pub(super) fn heal_and_expect(cluster: &mut Cluster<'_>, seed: u64) -> Result<(), ChildError> {
    let mut peers: Vec<_> = cluster.sure_members();
    if cluster.changes_members {
        cluster.ids().filter(|id| !peers.contains(id)).try_for_each(|id| cluster.crash(id))?;
    } else if seed % 2 == 1 && (!cluster.takes_commands() || cluster.has_reached(stage::REPAIR)) {
        // Leaders go down first, so that the majority has to elect.
        peers.sort_by_key(|&peer| (cluster.leads(peer), !cluster.peer(peer).is_up));
        crash_minority(cluster, &mut peers)?;
    }
    cluster.end_faults()?;
    peers.iter().try_for_each(|&peer| cluster.start(peer))?;
    if cluster.has_store() {
        note!(
            cluster,
            "Fault injection has ended. Every client must now receive a reply.",
            "故障已经结束。所有客户端都必须得到回复。"
        );
        return expect_answers(cluster, &peers);
    }
    let (goal, chinese_goal) = if cluster.takes_commands() {
        (" and apply a command", "并应用一条命令")
    } else {
        ("", "")
    };
    note!(
        cluster,
        "Fault injection has ended. The running peers must elect a leader{goal}.",
        "故障已经结束。运行中的节点必须选出领导者{chinese_goal}。"
    );
    expect_progress(cluster, &peers)
}

/// Without commands, a peer in a deadlock stops nothing unless the majority needs its vote. So if a
/// peer was blocked, expects a leader from a bare majority with it. Returns false if none was.
pub(super) fn expect_election_with_blocked(cluster: &mut Cluster<'_>) -> Result<bool, ChildError> {
    let mut peers = cluster.sure_members();
    if cluster.takes_commands() || !peers.iter().any(|&peer| cluster.peer(peer).was_blocked) {
        return Ok(false);
    }
    peers.sort_by_key(|&peer| (!cluster.peer(peer).was_blocked, cluster.leads(peer)));
    crash_minority(cluster, &mut peers)?;
    peers.iter().try_for_each(|&peer| cluster.start(peer))?;
    expect_progress(cluster, &peers).map(|()| true)
}

/// Crashes the last peers of the list, and leaves the others in it.
fn crash_minority(cluster: &mut Cluster<'_>, peers: &mut Vec<u64>) -> Result<(), ChildError> {
    let minority = peers.split_off(peers.len() / 2 + 1);
    peers.sort_unstable();
    minority.into_iter().try_for_each(|peer| cluster.crash(peer))
}

/// Runs until all requests have answers and each key has been read, or until the time limit.
fn expect_answers(cluster: &mut Cluster<'_>, peers: &[u64]) -> Result<(), ChildError> {
    let since_us = cluster.now_us;
    let end_us = since_us + RECOVERY_US + cluster.proposals * RECOVERY_PER_ENTRY_US;
    let (waiting, reader) = (cluster.busy_clients(), cluster.new_client());
    let mut reads_left = KEYS.len();
    for key in KEYS.into_iter().cycle() {
        // The labs allow a handler to wait until another entry takes its index, so reads go on
        // while a client waits. The last reads see the effects of all requests.
        let has_waiting = waiting.iter().any(|client| cluster.is_busy(*client));
        if !has_waiting && reads_left == 0 || cluster.now_us + LAST_READ_US >= end_us {
            break;
        }
        reads_left -= usize::from(!has_waiting);
        cluster.request(reader, Wish::read(key))?;
        cluster.run_until(end_us - cluster.now_us, |it| (!it.is_busy(reader)).then_some(()))?;
        cluster.run_for(if has_waiting { READ_GAP_US } else { 0 })?;
    }
    let rest_us = end_us.saturating_sub(cluster.now_us);
    let is_done =
        |it: &Cluster<'_>| it.leader_among(peers).filter(|_| it.busy_clients().is_empty());
    cluster.run_until(rest_us, is_done)?;
    expect_leader_now(cluster, peers, since_us);
    Ok(())
}

/// Records that these peers have had their time to elect a leader.
pub(super) fn expect_leader_now(cluster: &mut Cluster<'_>, peers: &[u64], since_us: u64) {
    let peers = peers.iter().map(|&peer| cluster.number(peer)).collect();
    cluster.record(Action::Expect { since_us, peers, command: None });
}

/// Runs until these peers have a leader and have applied a new command, or until the time limit.
/// Records an `Expect` line, which the invariants use to judge the progress.
pub(super) fn expect_progress(cluster: &mut Cluster<'_>, peers: &[u64]) -> Result<(), ChildError> {
    expect_progress_since(cluster, peers, cluster.now_us)
}

/// As [`expect_progress`], for peers that have been without faults since an earlier time.
pub(super) fn expect_progress_since(
    cluster: &mut Cluster<'_>,
    peers: &[u64],
    since_us: u64,
) -> Result<(), ChildError> {
    if !cluster.takes_commands() {
        cluster.run_until(RECOVERY_US, |it| it.leader_among(peers))?;
        expect_leader_now(cluster, peers, since_us);
        return Ok(());
    }
    let command = cluster.new_command();
    let end_us = cluster.now_us + RECOVERY_US + cluster.proposals * RECOVERY_PER_ENTRY_US;
    let leader = |cluster: &Cluster<'_>| cluster.leader_among(peers);
    let done = |cluster: &Cluster<'_>| {
        let is_applied = peers.iter().all(|&peer| cluster.peer(peer).applied.contains(&command));
        leader(cluster).filter(|_| is_applied)
    };
    while cluster.now_us < end_us && done(cluster).is_none() {
        if let Some(leader) = cluster.run_until(end_us - cluster.now_us, leader)? {
            cluster.propose(leader, &command)?;
            cluster.run_until(RETRY_US, done)?;
        }
    }
    let peers = peers.iter().map(|&peer| cluster.number(peer)).collect();
    cluster.record(Action::Expect { since_us, peers, command: Some(command) });
    Ok(())
}
