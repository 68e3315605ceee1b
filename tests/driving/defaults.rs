//! What `Config::new` guards against, and `Config::tinykv` does not.

use raft_core::eraftpb::ConfChangeType::{AddLearnerNode, AddNode, RemoveNode};
use raft_core::eraftpb::{ConfChangeV2, ConfState, Entry, Message, MessageType};
use raft_core::{
    Config, DropReason, Error, MemStorage, RawNode, StartError, Storage as _, conf_change_of,
};
use raft_test_support::persist;

use super::cluster::{Cluster, in_background, simple};

fn with_defaults(voters: u64) -> Cluster {
    Cluster::with_leader(voters, |config| *config = Config::new(config.id))
}

fn voters(ids: &[u64]) -> ConfState {
    ConfState { voters: ids.into(), ..ConfState::default() }
}

#[test]
fn a_leader_that_receives_nothing_gives_way() {
    let mut cluster = with_defaults(3);
    cluster.network.isolate(&[1, 2, 3], |id| id != 1, true);
    cluster.tick(100);
    assert!(matches!(cluster.leaders()[..], [2 | 3]), "{:?}", cluster.leaders());
}

#[test]
fn an_isolated_leader_accepts_64_mib_of_data_and_contexts() {
    let mut cluster = with_defaults(3);
    let half = raft_core::bytes::Bytes::from(vec![0; 1 << 19]);
    let mut propose = || cluster[1].node.propose_with_context(half.clone(), half.clone());
    assert!((0..64).all(|_| propose().is_ok()));
    assert!(matches!(propose(), Err(Error::ProposalDropped(DropReason::UncommittedSize { .. }))));
    assert!(cluster[1].node.propose_conf_change(simple(AddLearnerNode, 4)).is_ok());
}

#[test]
fn a_start_that_would_skip_entries_is_refused() {
    let mut cluster = with_defaults(1);
    cluster.propose(1, "a");
    cluster[1].compact();
    let start = |config| RawNode::restart(&config, cluster[1].node.store().clone()).err();
    for applied in [0, 1] {
        let error = StartError::Compacted { applied, compacted: 2 };
        assert_eq!(start(Config { applied, ..Config::new(1) }), Some(error.into()));
    }
    assert_eq!(start(Config { applied: 2, ..Config::new(1) }), None);
    assert_eq!(start(Config::tinykv(1)), None);
}

#[test]
fn a_change_is_applied_only_after_a_flush_of_its_commit_index() {
    for async_persist in [false, true] {
        let mut cluster = Cluster::with_leader(2, |config| config.async_persist = async_persist);
        cluster.holds = Some(MessageType::MsgAppendResponse);
        cluster.change(simple(RemoveNode, 2));
        let (reply, node) = (cluster.held.remove(0), &mut cluster[1].node);
        node.step(reply).unwrap();
        let mut ready = node.ready().unwrap();
        assert_eq!((ready.must_sync, ready.hard_state.unwrap().commit), (true, 2));
        if async_persist {
            assert_eq!((ready.committed_entries.len(), node.has_ready()), (0, false));
            node.write_failed(ready.number).unwrap();
            ready = node.ready().unwrap();
            assert_eq!((ready.must_sync, ready.committed_entries.len()), (true, 0));
            persist(node.store_mut(), &ready);
            node.on_persisted(ready.number).unwrap();
            ready = node.ready().unwrap();
            assert_eq!((ready.must_sync, ready.hard_state), (false, None));
        }
        assert_eq!(ready.committed_entries.len(), 1);
    }
}

#[test]
fn a_report_that_skips_the_flush_of_a_change_is_refused() {
    let mut cluster = Cluster::with_leader(2, in_background);
    cluster.holds = Some(MessageType::MsgAppendResponse);
    cluster.change(simple(RemoveNode, 2));
    let (reply, node) = (cluster.held.remove(0), &mut cluster[1].node);
    node.step(reply).unwrap();
    node.ready().unwrap();
    let number = node.ready().unwrap().number;
    assert_eq!(node.on_persisted(number), Err(Error::NotWritten(number)));
}

#[test]
fn a_snapshot_must_be_flushed() {
    let mut cluster = with_defaults(3);
    cluster.isolate(3);
    cluster.propose(1, "a");
    cluster[1].compact();
    cluster.network.heal();
    cluster.holds = Some(MessageType::MsgSnapshot);
    cluster.tick(2);
    let snapshot = cluster.held.remove(0);
    cluster[3].node.step(snapshot).unwrap();
    let ready = cluster[3].node.ready().unwrap();
    assert!(ready.snapshot.is_some() && ready.must_sync);
}

#[test]
fn the_application_gets_its_own_contexts_and_no_others() {
    let mut cluster = with_defaults(2);
    let change = ConfChangeV2 { context: "address".into(), ..simple(AddLearnerNode, 3) };
    let entries = vec![Entry { context: "request".into(), ..change.clone().into() }];
    let msg_type = MessageType::MsgPropose.into();
    cluster.deliver(Message { msg_type, from: 2, to: 1, entries, ..Message::default() });
    cluster.run();
    let disk = cluster[2].node.store().clone();
    let mut node = RawNode::restart(&Config::new(2), disk).unwrap();
    assert_eq!(node.raft().tracker().conf_state(), voters(&[1, 2]));
    let entries = node.ready().unwrap().committed_entries;
    assert_eq!(Vec::from_iter(entries.iter().map(|entry| &entry.context)), ["", "request"]);
    assert_eq!(conf_change_of(&entries[1]), Ok(Some(change)));
}

#[test]
fn a_copy_of_an_old_change_does_not_state_its_old_members_again() {
    for safeguards in [true, false] {
        let mut cluster = Cluster::with_leader(1, |_| {});
        cluster.change(simple(AddLearnerNode, 2));
        cluster[1].config.safeguards = safeguards;
        cluster.restart(1);
        cluster.campaign(1);
        let entries = vec![cluster[1].node.store().all_entries()[1].clone()];
        let msg_type = MessageType::MsgPropose.into();
        cluster.deliver(Message { msg_type, from: 2, to: 1, entries, ..Message::default() });
        cluster.run();
        let snapshot = cluster[1].node.store_mut().create_snapshot(3, None, "").unwrap();
        assert_eq!(snapshot.metadata.clone().unwrap().conf_state.unwrap().learners, [2]);
    }
}

#[test]
fn a_new_peer_that_was_given_the_current_members_takes_those_of_the_log() {
    let mut cluster = with_defaults(1);
    let steps = [simple(AddNode, 2), simple(AddLearnerNode, 3)];
    let changes = steps.into_iter().flat_map(|step| step.changes).collect();
    cluster.start_new_peer();
    cluster.restart_at(2, MemStorage::with_voters([1, 2, 9]), 0);
    cluster.change(ConfChangeV2 { changes, ..ConfChangeV2::default() });
    assert_eq!(cluster.members(2), "voters=(1 2) learners=(3)");
}

#[test]
fn a_snapshot_is_sent_with_the_members_of_its_index() {
    let mut cluster = with_defaults(1);
    cluster.change(simple(AddLearnerNode, 2));
    let store = cluster[1].node.store_mut();
    store.create_snapshot(1, Some(voters(&[7])), "").unwrap();
    store.compact(1).unwrap();
    cluster.holds = Some(MessageType::MsgSnapshot);
    cluster.start_new_peer();
    cluster.tick(2);
    let metadata = cluster.held.remove(0).snapshot.unwrap().metadata.unwrap();
    assert_eq!(metadata.conf_state, Some(voters(&[1])));
}

#[test]
fn a_snapshot_from_a_replay_that_passed_over_old_changes_is_not_sent() {
    let mut cluster = Cluster::with_leader(1, |config| config.safeguards = false);
    cluster.change(simple(AddLearnerNode, 2));
    let (old, mut disk) = (cluster[1].node.store(), MemStorage::new());
    disk.append(old.all_entries()).unwrap();
    disk.set_members(2, old.initial_state().unwrap().conf_state);
    cluster[1].config.safeguards = true;
    cluster.restart_at(1, disk, 0);
    cluster.run();
    cluster[1].node.store_mut().create_snapshot(1, None, "").unwrap();
    cluster.start_new_peer();
    cluster.campaign(1);
    cluster.tick(2);
    assert_eq!(Vec::from_iter(cluster[1].node.awaited_snapshots()), [(2, 3)]);
    cluster[1].node.store_mut().create_snapshot(2, None, "").unwrap();
    cluster.tick(2);
    assert_eq!(cluster.members(2), cluster.members(1));
}
