//! Restarts after a crash between two writes, and with a state machine that replays the log.

use raft_core::eraftpb::ConfChangeType::{AddLearnerNode, AddNode, RemoveNode};
use raft_core::eraftpb::{ConfChangeV2, ConfState, Entry, HardState, MessageType};
use raft_core::{Config, Error, MemStorage, Outcome, RawNode, Ready, Storage as _};

use super::cluster::{Cluster, joint, leave_joint, simple};

/// Ticks the leader and delivers messages until `id` has a `Ready` with entries or a snapshot.
/// Nothing that `id` did before in this time is written.
fn ready_with_log(cluster: &mut Cluster, leader: u64, id: u64) -> Ready {
    cluster[leader].node.tick().unwrap();
    for _ in 0..10 {
        cluster.round();
        let mut ready = cluster[id].node.ready().unwrap();
        if !ready.entries.is_empty() || ready.snapshot.is_some() {
            return ready;
        }
        cluster.network.send_all(ready.messages.drain(..));
        cluster[id].node.advance(ready).unwrap();
    }
    panic!("peer {id} gets nothing to write");
}

#[test]
fn two_changes_in_the_log_keep_the_first_members_from_electing() {
    for validate in [true, false] {
        let mut cluster = Cluster::with_leader(3, |config| config.validate_conf_changes = validate);
        cluster.isolate(3);
        for id in [4, 5] {
            cluster.start_new_peer();
            cluster.change(simple(AddNode, id));
        }
        cluster.network.heal();
        let ready = ready_with_log(&mut cluster, 1, 3);
        cluster[3].node.store_mut().append(&ready.entries).unwrap();
        cluster.restart(3);
        cluster.network.separate(&[2, 3], &[1, 4, 5]);
        cluster.propose(1, "a");
        cluster.campaign(3);
        cluster.campaign(3);
        assert_eq!((cluster.leaders(), cluster.members(3)), (vec![1], "voters=(1 2 3 4)".into()));
    }
}

#[test]
fn a_change_that_was_not_validated_proves_no_commit() {
    let mut cluster = Cluster::with_leader(3, |config| config.validate_conf_changes = false);
    cluster.isolate(1);
    cluster.change(simple(AddLearnerNode, 4));
    cluster.change(simple(AddLearnerNode, 4));
    cluster.restart(1);
    let log = cluster[1].node.raft().log();
    assert_eq!((log.committed(), log.last_index()), (1, 3));
}

#[test]
fn a_snapshot_without_its_hard_state_confirms_nothing_to_an_older_leader() {
    let mut cluster = Cluster::with_leader(5, |_| {});
    cluster.network.disconnect(&[1, 5]);
    (0..3).for_each(|_| cluster.propose(1, "old"));
    cluster.campaign(2);
    cluster.propose(2, "new");
    cluster[2].compact();
    cluster.network.heal();
    cluster.isolate(1);
    let snapshot = ready_with_log(&mut cluster, 2, 5).snapshot.unwrap();
    let mut disk = cluster[5].node.store().clone();
    disk.apply_snapshot(*snapshot).unwrap();
    assert_eq!(disk.initial_state().unwrap().hard_state.term, 1);
    cluster.restart_at(5, disk, 3);
    cluster.network.heal();
    cluster.network.separate(&[1, 5], &[2, 3, 4]);
    cluster.tick(3);
    assert_eq!(cluster[1].text, "");
    assert_eq!(cluster[5].node.store().initial_state().unwrap().hard_state.term, 2);
}

/// Changes that pass through every kind of configuration. Peer 4 exists, the learners do not.
fn changes() -> [ConfChangeV2; 7] {
    [
        joint(AddNode, 4),
        leave_joint(),
        simple(AddLearnerNode, 8),
        joint(RemoveNode, 2),
        leave_joint(),
        simple(RemoveNode, 8),
        joint(AddLearnerNode, 9),
    ]
}

#[test]
fn a_log_is_replayed_from_any_index_before_the_stored_members() {
    let mut cluster = Cluster::with_leader(3, |_| {});
    cluster.start_new_peer();
    for change in changes() {
        cluster.change(change);
        // Peer 4 has joined with an empty disk, on which the first members never stood.
        for id in [3, 4] {
            let disk = cluster[id].node.store().clone();
            for applied in 0..=cluster[id].applied {
                cluster.restart_at(id, disk.clone(), applied);
                cluster.run();
                assert_eq!(cluster.members(id), cluster.members(1), "{id} from {applied}");
            }
        }
    }
}

#[test]
fn a_log_is_replayed_from_a_snapshot_or_from_before_it() {
    let mut cluster = Cluster::with_leader(3, |_| {});
    cluster.start_new_peer();
    for (number, change) in changes().into_iter().enumerate() {
        cluster.change(change);
        if number == 3 {
            cluster[3].compact();
            let applied = cluster[1].applied;
            cluster[1].node.store_mut().create_snapshot(applied, None, "").unwrap();
        }
    }
    for id in [1, 3] {
        let disk = cluster[id].node.store();
        cluster.restart_at(id, disk.clone(), disk.truncated().index);
        cluster.run();
        assert_eq!(cluster.members(id), cluster.members(4));
    }
}

#[test]
fn a_new_peer_that_restarts_before_it_has_stored_members_finds_them_in_its_log() {
    let mut cluster = Cluster::with_leader(3, |config| config.async_persist = true);
    cluster.propose(1, "a");
    cluster.start_new_peer();
    cluster[4].apply_hangs = true;
    cluster.change(simple(AddNode, 4));
    cluster.restart(4);
    cluster.tick(2);
    assert_eq!((cluster.members(4), cluster[4].text.as_str()), (cluster.members(1), "a"));
    assert_eq!(cluster.count_sent(MessageType::MsgSnapshot), 0);
}

#[test]
fn a_new_peer_that_has_applied_nothing_needs_no_leader_after_a_restart() {
    let mut cluster = Cluster::with_leader(1, |config| config.async_persist = true);
    cluster.start_new_peer();
    cluster[2].apply_hangs = true;
    cluster.change(simple(AddNode, 2));
    cluster.change(simple(RemoveNode, 1));
    cluster.restart(2);
    cluster.tick(20);
    assert_eq!((cluster.leaders(), cluster.members(2)), (vec![2], "voters=(2)".into()));
}

#[test]
fn a_peer_does_not_campaign_between_advance_and_apply_conf_change() {
    let mut cluster = Cluster::with_leader(3, |_| {});
    cluster[1].node.propose_conf_change(simple(RemoveNode, 2)).unwrap();
    (0..3).for_each(|_| _ = cluster.round());
    let node = &mut cluster[2].node;
    let ready = node.ready().unwrap();
    assert_eq!(ready.committed_entries.len(), 1);
    node.advance(ready).unwrap();
    assert!(matches!(node.campaign(), Ok(Outcome::Ignored(_))));
    assert_eq!(node.tick_many(20), Err(Error::ConfChangeNotApplied(2)));
}

#[test]
fn a_snapshot_without_members_gets_no_newer_ones_after_a_restart() {
    let mut cluster = Cluster::with_leader(1, |config| config.safeguards = false);
    let store = cluster[1].node.store_mut();
    store.create_snapshot(1, Some(ConfState::default()), "").unwrap();
    store.compact(1).unwrap();
    cluster.change(joint(AddLearnerNode, 2));
    cluster.restart(1);
    cluster.start_new_peer();
    cluster.campaign(1);
    cluster.tick(3);
    assert_eq!(cluster.count_sent(MessageType::MsgSnapshot), 0);
    cluster[1].compact();
    cluster.tick(3);
    assert_eq!(cluster.members(2), cluster.members(1));
}

#[test]
fn a_start_does_not_guess_whether_an_old_change_was_refused() {
    let mut disk = MemStorage::with_voters([1, 2, 3]);
    for (change, index) in [simple(RemoveNode, 3), simple(AddNode, 3)].into_iter().zip(1..) {
        disk.append(&[Entry { term: 1, index, ..change.into() }]).unwrap();
    }
    disk.set_hard_state(HardState { term: 1, vote: 0, commit: 2 });
    let config = Config { applied: 1, ..Config::new(1) };
    let members =
        |disk| RawNode::restart(&config, disk).unwrap().status().configuration.to_string();
    assert_eq!(members(disk.clone()), "voters=(1 2 3)");
    disk.set_members(1, disk.initial_state().unwrap().conf_state);
    assert_eq!(members(disk), "voters=(1 2 3)");
}
