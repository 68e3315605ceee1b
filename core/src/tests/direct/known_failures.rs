//! Errors of other Raft implementations, some of them not fixed yet. Each test shows the correct
//! behaviour of this core. The `hostile` tests send single messages that cause a panic in raft-rs
//! 0.7 or damage the peer.
//!
//! `tests/interop/tests/known_failures_of_raft_rs.rs` has more cases, and gives both
//! implementations the same input.

use alloc::vec;
use alloc::vec::Vec;

use crate::eraftpb::{
    ConfChangeSingle, ConfChangeTransition, ConfChangeType, ConfChangeV2, ConfState, HardState,
    Message, Snapshot, SnapshotMetadata,
};
use crate::error::{DropReason, Error, Malformed};
use crate::tests::harness::*;
use crate::{Config, MemStorage, ProgressState, RawNode, SelfAck};

/// A follower of peer 2 in term 1. It has two entries, and one of them is committed.
fn follower() -> TestNode {
    let mut storage = terms(&[1, 1]);
    storage.set_hard_state(HardState { term: 1, vote: 2, commit: 1 });
    let mut node = RawNode::new(&config(1, &[1, 2, 3]), storage).unwrap();
    node.step(Message { term: 1, ..msg(MsgHeartbeat, 2, 1) }).unwrap();
    settle(&mut node);
    node
}

/// The leader of three peers in term 1. Its first entry is committed.
fn leading() -> TestNode {
    let mut node = node(1, &[1, 2, 3]);
    node.campaign().unwrap();
    node.step(vote_answer(2, 1, true)).unwrap();
    settle(&mut node);
    node.step(ack(2, 1)).unwrap();
    settle(&mut node);
    node
}

fn ack(from: u64, index: u64) -> Message {
    Message { term: 1, index, ..msg(MsgAppendResponse, from, 1) }
}

/// Checks that peers in all roles reject the message for this reason and do not change.
fn refused(message: &Message, reason: Malformed) {
    for mut node in [follower(), leading()] {
        let before = (node.raft().hard_state(), node.raft().soft_state(), log_text(node.raft()));
        assert_eq!(node.step(message.clone()), Err(Error::Malformed(reason)));
        let after = (node.raft().hard_state(), node.raft().soft_state(), log_text(node.raft()));
        assert_eq!(before, after);
        assert!(!node.has_ready());
    }
}

/// raft-rs panics: "stepped empty MsgProp".
#[test]
fn hostile_proposal_without_entries() {
    for mut node in [follower(), leading()] {
        let dropped = Err(Error::ProposalDropped(DropReason::Empty));
        assert_eq!(node.step(msg(MsgPropose, 2, 1)), dropped);
        assert!(!node.has_ready());
    }
}

/// raft-rs panics on the first entry's data.
#[test]
fn hostile_read_without_its_entry() {
    refused(&msg(MsgReadIndex, 2, 1), Malformed::ReadEntries(0));
}

/// raft-rs panics when it forwards the request: "term should not be set".
#[test]
fn hostile_transfer_that_carries_a_term_and_is_handed_on() {
    let mut node = follower();
    node.step(Message { term: 1, ..msg(MsgTransferLeader, 3, 1) }).unwrap();
    let handed_on = settle(&mut node);
    assert_eq!(handed_on, [Message { term: 1, ..msg(MsgTransferLeader, 3, 2) }]);
}

/// If the type were decoded as 0, the message would start a campaign.
#[test]
fn hostile_message_of_an_unknown_type() {
    for number in [-1, 19, 77] {
        let message = Message { msg_type: number, term: 1, ..msg(MsgHup, 2, 1) };
        refused(&message, Malformed::UnknownType(number));
    }
}

/// The answer of an unknown peer must not count, and must not depose a leader.
#[test]
fn hostile_answer_of_an_unknown_sender() {
    let answers = [
        MsgAppendResponse,
        MsgHeartbeatResponse,
        MsgRequestVoteResponse,
        MsgRequestPreVoteResponse,
    ];
    for kind in answers {
        let mut node = leading();
        let message = Message { term: 9, index: 1, ..msg(kind, 9, 1) };
        assert_eq!(node.step(message), Err(Error::StepPeerNotFound(9)));
        assert_eq!((node.raft().role(), node.raft().term()), (Leader, 1));
    }
}

/// A message must have two different peers, and 0 is not a peer.
#[test]
fn hostile_message_to_oneself_or_from_nobody() {
    for (from, to) in [(1, 1), (0, 1), (2, 0), (0, 0)] {
        let message = Message { term: 1, ..msg(MsgAppend, from, to) };
        refused(&message, Malformed::Addresses { from, to });
    }
}

/// raft-rs finds the read for an acknowledgement by the context that the caller has chosen. The old
/// leader is disconnected, and a new one commits entries. The old leader gets a new read, and then
/// a repeated read with an earlier context. Late duplicates of earlier acknowledgements then
/// confirm both reads, and the new one gets a stale index.
#[test]
fn stale_read_after_a_retry_and_late_acknowledgements() {
    let mut node = leading();
    node.read_index("retried").unwrap();
    let beat = settle(&mut node).into_iter().find(|m| kind(m) == MsgHeartbeat && m.to == 2);
    let late = beat.map(|beat| Message {
        term: 1,
        context: beat.context,
        ..msg(MsgHeartbeatResponse, 2, 1)
    });
    // In the meantime 2 and 3 elect another leader and commit more entries.
    node.read_index("fresh").unwrap();
    node.read_index("retried").unwrap();
    settle(&mut node);
    let late = late.unwrap();
    let mut served = Vec::new();
    for _ in 0..3 {
        node.step(late.clone()).unwrap();
        while node.has_ready() {
            served.extend(turn(&mut node).read_states);
        }
    }
    let contexts: Vec<_> = served.iter().map(|state| state.context.as_ref()).collect();
    assert_eq!(contexts, [b"retried".as_slice()], "the one that began before them, once");
}

/// etcd/raft 149, raft-rs 557: an old rejection sets the next index to `matched` or below.
#[test]
fn next_below_match_after_a_delayed_rejection() {
    let mut raft = leader(1, &[1, 2]);
    commit_noop_entry(&mut raft);
    for index in 2..=5 {
        raft.step(propose(1, "data")).unwrap();
        sent(&mut raft);
        raft.step(ack(2, index)).unwrap();
    }
    let refusal = |index| Message { reject: true, reject_hint: 1, log_term: 1, ..ack(2, index) };
    let delayed: Vec<_> = (0..=9).map(refusal).collect();
    for probing in [false, true] {
        for message in &delayed {
            let mut raft = raft.clone();
            if probing {
                raft.report_unreachable(2);
            }
            raft.step(message.clone()).unwrap();
            let progress = raft.tracker.get(2).unwrap();
            assert!(progress.next > progress.matched, "{} {progress:?}", message.index);
            assert_eq!(progress.matched, 5);
        }
    }
}

/// etcd/raft 84 and 110: a follower installed another snapshot than the leader has recorded. That
/// snapshot is older, or came from another peer. The follower can continue from there, so the
/// leader must accept the follower's answer.
#[test]
fn snapshot_refused_though_it_reconnects() {
    let mut storage = MemStorage::with_voters([1, 2]);
    storage.append(&entries_of(&[1; 20])).unwrap();
    storage.create_snapshot(18, None, "state").unwrap();
    storage.compact(12).unwrap();
    let mut raft = on_storage(1, &[], storage);
    lead(&mut raft);
    sent(&mut raft);
    let ack = |from, index| Message { term: 2, ..ack(from, index) };
    raft.step(Message { reject: true, ..ack(2, 20) }).unwrap();
    assert_eq!(kinds(&sent(&mut raft)), [MsgSnapshot]);
    assert_eq!(raft.tracker.get(2).unwrap().pending_snapshot, 18);
    raft.step(ack(2, 11)).unwrap();
    assert_eq!(raft.tracker.get(2).unwrap().state, ProgressState::Snapshot, "there is still a gap");
    raft.step(ack(2, 12)).unwrap();
    let progress = raft.tracker.get(2).unwrap();
    assert_eq!((progress.state, progress.next), (ProgressState::Replicate, 13));
    assert_eq!(sent(&mut raft).first().map(|m| (m.index, m.entries.len())), Some((12, 9)));
}

fn joint_change() -> ConfChangeV2 {
    let single = |id| ConfChangeSingle { change_type: ConfChangeType::AddNode.into(), node_id: id };
    let transition = ConfChangeTransition::Implicit.into();
    ConfChangeV2 { transition, changes: vec![single(4), single(5)], ..ConfChangeV2::default() }
}

fn is_joint(raft: &TestRaft) -> bool {
    raft.tracker.configuration().voters.is_joint()
}

/// etcd 12136: the leader should leave the joint configuration but steps down. Its successor does
/// not know about it.
#[test]
fn auto_leave_lost_on_a_change_of_leader() {
    let mut net = Network::of(5);
    for id in 1..=5 {
        for out in [5, 4] {
            remove_node(&mut net[id], out);
        }
    }
    net.send([hup(1)]);
    let entries = vec![joint_change().into()];
    net.send([Message { entries, ..msg(MsgPropose, 1, 1) }]);
    // Peers 2 and 3 apply the change. Peer 1 is disconnected before it can.
    net.isolate(1);
    for id in 2..=5 {
        apply(&mut net[id]);
    }
    assert!(is_joint(&net[2]));
    net.send([hup(2)]);
    assert_eq!(net[2].role, Leader);
    apply(&mut net[2]);
    net.send([beat(2)]);
    for id in 2..=5 {
        apply(&mut net[id]);
    }
    net.send([beat(2)]);
    for id in 2..=5 {
        apply(&mut net[id]);
        assert!(!is_joint(&net[id]), "{id}");
    }
}

/// The same with a leadership transfer, during which proposals are refused.
#[test]
fn auto_leave_lost_to_a_transfer_that_came_to_nothing() {
    let mut net = Network::of(3);
    net.send([hup(1)]);
    apply(&mut net[1]);
    let single = ConfChangeSingle { change_type: ConfChangeType::RemoveNode.into(), node_id: 3 };
    let transition = ConfChangeTransition::Implicit.into();
    let change = ConfChangeV2 { transition, changes: vec![single], ..ConfChangeV2::default() };
    net.send([Message { entries: vec![change.into()], ..msg(MsgPropose, 1, 1) }]);
    net.ignore(MsgTimeoutNow);
    net.send([transfer(2, 1)]);
    apply(&mut net[1]);
    assert!(is_joint(&net[1]));
    assert_eq!((net[1].transferee, net[1].log.last_index()), (Some(2), 2), "refused");
    tick(&mut net[1], ELECTION_TICK);
    assert_eq!((net[1].transferee, net[1].log.last_index()), (None, 3), "asked again");
    net.send([beat(1)]);
    apply(&mut net[1]);
    assert!(!is_joint(&net[1]));
}

/// tikv 19593: uncommitted entries kept their memory forever.
#[test]
fn memory_of_an_uncommitted_tail_never_shrinks() {
    let config = Config { self_ack: SelfAck::OnPersist, ..config(1, &[1, 2, 3]) };
    let mut node = RawNode::new(&config, MemStorage::new()).unwrap();
    node.campaign().unwrap();
    turn(&mut node);
    node.step(vote_answer(2, 1, true)).unwrap();
    // More entries than are kept in memory for applying them.
    let burst = if cfg!(miri) { 1_100 } else { 20_000 };
    for _ in 0..burst {
        node.propose("data").unwrap();
    }
    settle(&mut node);
    let log = node.raft().log();
    assert_eq!((log.committed(), log.last_index(), log.stabled()), (0, burst + 1, burst + 1));
    assert_eq!(log.unstable_entries().len(), 0);
    // All state of the peer except its disk must be small.
    let mut without_disk = node.clone();
    *without_disk.store_mut() = MemStorage::new();
    let text = alloc::format!("{without_disk:?}");
    assert!(text.len() < 20_000, "{}", text.len());
}

/// raft-rs 419: a preallocated buffer for each follower of each group needed 9 GiB.
#[test]
fn rings_of_appends_in_flight_allocated_ahead() {
    let mut raft = peer_with(1, &ids(7), |config| config.max_inflight_msgs = u32::MAX);
    lead(&mut raft);
    commit_noop_entry(&mut raft);
    raft.step(propose(1, "data")).unwrap();
    assert_eq!(sent(&mut raft).len(), 6);
}

/// etcd 13527: the clock of a peer stopped while its disk was blocked.
#[test]
fn ticks_while_a_ready_is_unhandled() {
    for async_persist in [false, true] {
        let self_ack = SelfAck::OnPersist;
        let config =
            Config { check_quorum: true, async_persist, self_ack, ..config(1, &[1, 2, 3]) };
        let mut node = RawNode::new(&config, MemStorage::new()).unwrap();
        node.campaign().unwrap();
        for from in [2, 3] {
            node.step(vote_answer(from, 1, true)).unwrap();
        }
        assert_eq!(node.raft().role(), Leader, "others elected it");
        let stuck = node.ready().unwrap();
        for _ in 0..2 * ELECTION_TICK {
            node.tick().unwrap();
        }
        assert_eq!(node.raft().role(), Follower);
        persist(&mut node, &stuck);
        if async_persist {
            node.on_persisted(stuck.number).unwrap();
        } else {
            node.advance(stuck).unwrap();
        }
        assert_ne!(node.raft().role(), Leader);
    }
}

/// etcd 11038: a removed leader continues to send heartbeats, so no other peer ever campaigns.
#[test]
fn group_stuck_when_its_leader_is_removed() {
    let mut net = Network::of(3);
    net.send([hup(1)]);
    let change = conf_change(ConfChangeType::RemoveNode, 1);
    net.send([Message { entries: vec![change.into()], ..msg(MsgPropose, 1, 1) }]);
    for id in 1..=3 {
        apply(&mut net[id]);
    }
    assert_eq!((net[1].role, kinds(&sent(&mut net[1]))), (Follower, vec![MsgTimeoutNow]));
    for _ in 0..3 * ELECTION_TICK {
        tick(&mut net[1], 1);
        assert_eq!(sent(&mut net[1]), []);
    }
    net.send([hup(2)]);
    assert_eq!(net[2].role, Leader);
}

/// etcd 11326: the successor loses its vote during a leadership transfer.
#[test]
fn transfer_to_a_peer_that_is_demoted_meanwhile() {
    let mut raft = leader(1, &[1, 2, 3]);
    commit_noop_entry(&mut raft);
    raft.step(propose(1, "data")).unwrap();
    raft.step(transfer(2, 1)).unwrap();
    assert_eq!(raft.transferee, Some(2));
    let demote = conf_change(ConfChangeType::AddLearnerNode, 2).into();
    raft.apply_conf_change(&demote).unwrap();
    assert_eq!(raft.transferee, None);
    sent(&mut raft);
    raft.step(ack(2, 2)).unwrap();
    assert!(!kinds(&sent(&mut raft)).contains(&MsgTimeoutNow));
    raft.step(propose(1, "more")).unwrap();
}

/// etcd 10217, tikv 7353 and 10078: a restart with records that contradict each other.
#[test]
fn restart_from_records_that_contradict_each_other() {
    let commit_beyond = HardState { term: 1, vote: 1, commit: 9 };
    let mut storage = terms(&[1, 1]);
    storage.set_hard_state(commit_beyond);
    assert!(matches!(RawNode::new(&config(1, &[1]), storage), Err(Error::Storage(_))));
    let twice = ConfState { voters: vec![1], learners: vec![1], ..ConfState::default() };
    let mut storage = MemStorage::new();
    storage.set_conf_state(twice.clone());
    assert!(matches!(RawNode::new(&config(1, &[]), storage), Err(Error::ConfChange(_))));
    // The same in a snapshot.
    let mut node = follower();
    let metadata = Some(SnapshotMetadata { conf_state: Some(twice), index: 9, term: 1 });
    let snapshot = Some(Snapshot { metadata, ..Snapshot::default() }.into());
    let message = Message { term: 1, snapshot, ..msg(MsgSnapshot, 2, 1) };
    assert!(matches!(node.step(message), Err(Error::ConfChange(_))));
    assert_eq!((node.raft().log().last_index(), members(node.raft())), (2, vec![1, 2, 3]));
}
