//! A peer that does not know the members, and its leader.

use bytes::Bytes;

use super::*;
use crate::eraftpb::ConfChangeType::{self, AddLearnerNode, AddNode, RemoveNode};
use crate::eraftpb::{ConfChangeSingle, ConfChangeV2, ConfState};
use crate::error::{Error, StartError};
use crate::{Event, Ignored, Outcome, ProgressState, describe};

const REFUSED: Result<Outcome, Error> = Ok(Outcome::Ignored(Ignored::MembersUnknown));

fn without_members(storage: MemStorage) -> TestNode {
    peer_on(storage, |config| config.peers.clear())
}

fn members_request(sender: u64) -> Message {
    let context = Bytes::from_static(b"MembersUnknown");
    Message { reject: true, request_snapshot: 1, context, ..ack(sender, 0) }
}

#[test]
fn a_peer_that_joins_ignores_the_configured_peers() {
    let node = RawNode::join(&config(1, &[1, 2, 3]), MemStorage::new()).unwrap();
    assert_eq!(members(node.raft()), []);
}

#[test]
fn a_storage_with_entries_but_no_term_is_not_empty() {
    let error = RawNode::join(&config(1, &[]), terms(&[1])).err();
    assert_eq!(error, Some(StartError::NotEmpty.into()));
}

#[test]
fn a_log_that_begins_with_a_change_names_its_own_members() {
    let mut node = without_members(MemStorage::new());
    assert_eq!(node.step(append(0, &[add(1).into()], 0)), Ok(Outcome::Handled));
}

#[test]
fn an_append_with_the_members_is_accepted_and_they_are_stored_with_the_first_entry() {
    let mut node = without_members(MemStorage::new());
    let snapshot = Some(snapshot(0, 0, &[1, 2]).into());
    assert_eq!(node.step(Message { snapshot, ..append(0, &[empty()], 0) }), Ok(Outcome::Handled));
    assert_eq!(turn(&mut node).first_members.unwrap().voters, [1, 2]);
    node.step(append(1, &[empty()], 0)).unwrap();
    assert_eq!(turn(&mut node).first_members, None);
}

#[test]
fn a_peer_with_entries_accepts_one_append_a_timeout_without_the_members_and_an_empty_one_none() {
    for (log, accepts) in [(&[1][..], Ok(Outcome::Handled)), (&[], REFUSED)] {
        let mut node = without_members(terms(log));
        let outcomes = [9, 1, 9, 1].map(|ticks| {
            node.tick_many(ticks).unwrap();
            node.step(append(log.len() as u64, &[], 0))
        });
        assert_eq!(outcomes, [REFUSED, accepts.clone(), REFUSED, accepts]);
    }
}

#[test]
fn other_implementations_can_read_a_request_for_the_members_as_one_for_a_snapshot() {
    let mut node = without_members(terms(&[1, 1, 1]));
    node.step(append(2, &[], 0)).unwrap();
    let Message { index, reject_hint, log_term, request_snapshot, .. } = work(&mut node)[0];
    assert_eq!((index, reject_hint, log_term, request_snapshot), (2, 3, 1, 3));
}

#[test]
fn an_empty_peer_refuses_no_heartbeat_and_installs_no_empty_snapshot() {
    let mut node = without_members(MemStorage::new());
    node.step(from(2, MsgHeartbeat)).unwrap();
    assert!(!work(&mut node)[0].reject);
    let stale = Ignored::StaleSnapshot { index: 0, committed: 0 };
    assert_eq!(node.step(snapshot_message(snapshot(0, 0, &[1, 2]))), Ok(Outcome::Ignored(stale)));
}

#[test]
fn a_leader_tells_the_members_that_it_was_configured_with() {
    let mut node = leading(|_| {});
    node.apply_conf_change(&add(4)).unwrap();
    work(&mut node);
    node.step(members_request(4)).unwrap();
    assert_eq!(work(&mut node)[0].snapshot, Some(snapshot(0, 0, &[1, 2, 3]).into()));
}

#[test]
fn a_request_for_the_members_does_not_interrupt_a_snapshot() {
    let mut node = leading(|_| {});
    node.raft_mut().tracker.get_mut(2).unwrap().become_snapshot(1);
    node.step(members_request(2)).unwrap();
    assert_eq!(node.raft().progress(2).unwrap().state, ProgressState::Snapshot);
}

/// A leader that has restarted after it added peer 3, on a storage without the first members.
fn leader_without_first_members() -> RawNode<MemStorage, Vec<Event>> {
    let mut storage = MemStorage::new();
    storage.append(&append(0, &[empty(), add(3).into()], 0).entries).unwrap();
    storage.set_members(2, ConfState { voters: [1, 2, 3].into(), ..ConfState::default() });
    let config = Config { applied: 2, ..config(1, &[]) };
    let mut node = RawNode::with_tracer(&config, storage, Vec::new()).unwrap();
    node.campaign().unwrap();
    settle(&mut node);
    node.step(vote_answer(2, 2, true)).unwrap();
    settle(&mut node);
    node
}

#[test]
fn a_leader_reports_a_join_that_waits_for_a_snapshot_until_it_has_sent_one() {
    let mut node = leader_without_first_members();
    let awaited_after = |node: &mut RawNode<_, _>, message| {
        node.step(Message { term: 2, ..message }).unwrap();
        settle(node);
        Vec::from_iter(node.awaited_snapshots())
    };
    for message in [members_request(3), from(3, MsgHeartbeatResponse), members_request(3)] {
        assert_eq!(awaited_after(&mut node, message), [(3, 1)]);
        let lines = node.tracer().iter().filter_map(|event| describe::log_line(1, event));
        assert_eq!(lines.filter(|(level, _)| *level == describe::Level::Warn).count(), 1);
    }
    assert_eq!(awaited_after(&mut node.clone(), ack(3, 1)), []);
    assert_eq!(awaited_after(&mut node.clone(), members_request(2)), [(2, 1), (3, 1)]);
    let mut deposed = node.clone();
    deposed.learn_term(2, 3);
    assert_eq!(deposed.awaited_snapshots().count(), 0);
    node.store_mut().create_snapshot(2, None, "").unwrap();
    assert_eq!(awaited_after(&mut node, members_request(3)), []);
    assert_eq!(node.raft().progress(3).unwrap().state, ProgressState::Snapshot);
}

#[test]
fn a_start_with_a_tracer_checks_the_storage_and_is_traced() {
    let (empty, new, used) = (MemStorage::new, || MemStorage::with_voters([1]), || terms(&[1]));
    type Start =
        fn(&Config, MemStorage, Vec<Event>) -> Result<RawNode<MemStorage, Vec<Event>>, Error>;
    let rows: [(Start, _, _, _); 3] = [
        (RawNode::first_start_with_tracer, new(), empty(), StartError::NoMembers),
        (RawNode::restart_with_tracer, used(), empty(), StartError::Empty),
        (RawNode::join_with_tracer, empty(), used(), StartError::NotEmpty),
    ];
    for (start, right, wrong, error) in rows {
        let start = |storage| start(&Config::new(1), storage, Vec::new());
        assert!(matches!(start(right).unwrap().tracer().last(), Some(Event::Started { .. })));
        assert_eq!(start(wrong).err(), Some(error.into()));
    }
}

#[test]
fn a_leader_asks_for_a_snapshot_that_replaces_a_missing_or_an_unusable_one() {
    for (has_one_without_members, index) in [(false, 1), (true, 2)] {
        let mut node = leader_without_first_members();
        if has_one_without_members {
            node.store_mut().create_snapshot(1, Some(ConfState::default()), "").unwrap();
        }
        node.store_mut().compact(1).unwrap();
        node.step(Message { term: 2, reject: true, ..ack(3, 2) }).unwrap();
        settle(&mut node);
        assert_eq!(Vec::from_iter(node.awaited_snapshots()), [(3, index)]);
    }
}

fn change_of_peer(kind: ConfChangeType, node_id: u64) -> Entry {
    let changes = [ConfChangeSingle { change_type: kind.into(), node_id }].into();
    ConfChangeV2 { changes, ..ConfChangeV2::default() }.into()
}

/// A leader that has applied its log up to `applied`, and whose peer 3 has asked for the members.
fn asked_leader(storage: MemStorage, applied: u64) -> RawNode<MemStorage, Vec<Event>> {
    let config = Config { applied, validate_conf_changes: false, ..config(1, &[]) };
    let mut node = RawNode::with_tracer(&config, storage, Vec::new()).unwrap();
    node.campaign().unwrap();
    for message in [vote_answer(2, 2, true), members_request(3)] {
        settle(&mut node);
        node.step(Message { term: 2, ..message }).unwrap();
    }
    settle(&mut node);
    node
}

#[test]
fn first_members_are_withheld_from_a_voter_that_the_log_may_have_added() {
    let of = |kind| change_of_peer(kind, 3);
    let unreadable = Entry { data: Bytes::from_static(&[0xff]), ..of(AddNode) };
    for (changes, waits) in [
        (&[of(AddNode)][..], true),
        (&[of(AddLearnerNode), of(RemoveNode), of(AddNode)], true),
        (&[unreadable], true),
        (&[of(AddLearnerNode)], false),
        (&[of(RemoveNode), of(AddNode)], false),
        (&[change_of_peer(AddNode, 2)], false),
    ] {
        let mut storage = MemStorage::with_voters([1, 2, 3]);
        storage.append(&append(0, changes, 0).entries).unwrap();
        let node = asked_leader(storage, changes.len() as u64);
        let has_warned = node.tracer().iter().any(|it| matches!(it, Event::SnapshotAwaited { .. }));
        assert_eq!(
            (node.awaited_snapshots().count() == 1, has_warned),
            (waits, waits),
            "{changes:?}"
        );
    }
}

#[test]
fn a_leader_that_adds_a_first_voter_again_tells_it_only_members_from_its_first_start() {
    for applied in [0, 1] {
        let mut storage = MemStorage::with_voters([1, 2, 3]);
        storage.append(&append(0, &[empty()], 0).entries).unwrap();
        let mut node = asked_leader(storage, applied);
        node.propose_conf_change(add(3)).unwrap();
        node.step(Message { term: 2, ..members_request(3) }).unwrap();
        settle(&mut node);
        assert_eq!(node.awaited_snapshots().count() as u64, applied);
    }
}

#[test]
fn a_voter_that_awaits_a_snapshot_ends_a_replay_of_one_change_that_it_can_repeat() {
    let (repeated, leave) = (|| change_of_peer(AddNode, 2), Entry::from(ConfChangeV2::default()));
    for (role, uncommitted, replays) in [
        (AddNode, &[repeated()][..], false),
        (AddNode, &[repeated(), repeated()], true),
        (AddNode, &[leave], true),
        (AddLearnerNode, &[repeated()], true),
        (AddLearnerNode, &[empty()], false),
    ] {
        let log = [&[empty(), change_of_peer(role, 3)], uncommitted].concat();
        let mut storage = MemStorage::new();
        storage.append(&append(0, &log, 0).entries).unwrap();
        let (voters, learners) = (1..=3).partition(|&id| id < 3 || role == AddNode);
        storage.set_conf_state(ConfState { voters, learners, ..ConfState::default() });
        let node = asked_leader(storage, 2);
        assert_eq!(
            (node.awaited_snapshots().count(), node.is_replaying()),
            (1, replays),
            "{log:?}"
        );
    }
}
