//! A peer that does not know the members, and its leader.

use super::*;
use crate::eraftpb::HardState;
use crate::error::{Error, StartError};
use crate::{Event, Ignored, Outcome, ProgressState, describe};

const REFUSED: Result<Outcome, Error> = Ok(Outcome::Ignored(Ignored::MembersUnknown));

fn without_members(storage: MemStorage) -> TestNode {
    peer_on(storage, |config| config.peers.clear())
}

fn members_request(sender: u64) -> Message {
    Message { reject: true, request_snapshot: 1, ..ack(sender, 0) }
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
fn a_new_peer_takes_the_members_from_entry_1_or_from_its_first_change() {
    let (old_change, change) = (Entry::from(add(1)), stating(add(1).into(), &[2, 3]));
    for (entries, voters) in [
        (&[stating(empty(), &[2]), old_change.clone()][..], &[2][..]),
        (&[empty(), change.clone()], &[2, 3]),
        (&[empty(), old_change, change], &[]),
        (&[empty(), stating(empty(), &[2])], &[]),
    ] {
        let mut node = without_members(MemStorage::new());
        let outcome = node.step(append(0, entries, 9));
        assert_eq!((&members(node.raft())[..], outcome == REFUSED), (voters, voters.is_empty()));
    }
}

#[test]
fn a_peer_that_has_lost_its_members_accepts_entries_while_a_committed_change_may_follow() {
    for (log, commit, outcome) in
        [(&[1][..], 3, Ok(Outcome::Handled)), (&[1], 2, REFUSED), (&[], 3, REFUSED)]
    {
        let mut node = without_members(terms(log));
        assert_eq!(node.step(append(log.len() as u64, &[empty()], commit)), outcome);
        assert_eq!(turn(&mut node).committed_entries, []);
    }
}

#[test]
fn a_later_change_does_not_state_the_members_before_an_older_one_in_the_log() {
    let mut storage = MemStorage::new();
    storage.append(&append(0, &[empty(), add(1).into()], 0).entries).unwrap();
    let mut node = without_members(storage);
    assert_eq!(node.step(append(2, &[stating(add(3).into(), &[1, 2])], 3)), REFUSED);
}

#[test]
fn a_peer_without_members_requests_a_snapshot_that_reaches_the_end_of_its_log() {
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
fn a_peer_that_has_everything_but_the_members_gets_them_from_a_snapshot() {
    let mut storage = terms(&[1, 1]);
    storage.set_hard_state(HardState { term: 1, vote: 0, commit: 2 });
    let mut node = without_members(storage);
    node.step(Message { commit: 2, ..from(2, MsgHeartbeat) }).unwrap();
    assert!(work(&mut node)[0].reject);
    node.step(snapshot_message(snapshot(1, 2, &[1, 2]))).unwrap();
    assert_eq!(members(node.raft()), [1, 2]);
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
    let config = Config { applied: 2, safeguards: true, ..config(1, &[]) };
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
        assert!(!node.tracer().iter().any(|it| matches!(it, Event::SnapshotAwaited { .. })));
    }
}
