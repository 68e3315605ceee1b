use super::*;
use crate::eraftpb::ConfState;
use crate::error::Malformed;
use crate::{EntryId, Outcome};

/// Lets peer 3 ask for a snapshot, with this last entry.
fn request(node: &mut TestNode, (log_term, reject_hint): Id) -> Outcome {
    let term = node.raft().term();
    let request =
        Message { term, reject: true, request_snapshot: 1, log_term, reject_hint, ..ack(3, 0) };
    node.step(request).unwrap()
}

/// A leader in term 2, which started with these entries, and had applied `applied` of them.
fn leader_after(entries: &[Entry], applied: u64) -> TestNode {
    let mut storage = MemStorage::new();
    storage.append(&append(0, entries, 0).entries).unwrap();
    let mut node = peer_on(storage, |config| config.applied = applied);
    lead(node.raft_mut());
    work(&mut node);
    node
}

fn sent_snapshot(node: &mut TestNode) -> Option<Snapshot> {
    work(node).into_iter().find_map(|message| Some(*message.snapshot?))
}

#[test]
fn a_snapshot_without_members_gets_the_current_ones_unless_a_change_was_applied_after_it() {
    let log = [empty(), add(3).into()];
    for (applied_at_start, index, is_sent) in
        [(2, 2, true), (1, 2, true), (2, 1, false), (1, 1, false)]
    {
        let mut node = leader_after(&log, applied_at_start);
        node.raft_mut().log.commit_to(2);
        work(&mut node);
        node.store_mut().create_snapshot(index, Some(ConfState::default()), "").unwrap();
        request(&mut node, (0, 0));
        let expected = is_sent.then(|| snapshot(1, index, &[1, 2, 3]));
        assert_eq!(sent_snapshot(&mut node), expected, "{applied_at_start}, {index}");
    }
}

#[test]
fn a_follower_gets_no_snapshot_that_ends_before_its_log_and_the_leader_pauses() {
    let mut node = leader_after(&[empty(), empty()], 2);
    node.store_mut().create_snapshot(1, None, "").unwrap();
    assert_eq!(request(&mut node, (1, 2)), Outcome::Handled);
    assert_eq!(sent_snapshot(&mut node), None);
    assert!(node.raft().progress(3).unwrap().paused);
}

#[test]
fn a_follower_that_seems_to_be_down_gets_no_snapshot() {
    let mut storage = MemStorage::new();
    storage.apply_snapshot(snapshot(1, 5, &[1, 2, 3])).unwrap();
    let mut node = peer_on(storage, |_| {});
    lead(node.raft_mut());
    node.raft_mut().tracker.get_mut(3).unwrap().next = 1;
    assert_eq!(sent_snapshot(&mut node), None);
}

#[test]
fn a_request_acknowledges_no_entry_that_the_leader_lacks() {
    let mut node = leader_after(&[empty()], 1);
    request(&mut node, (1, 2));
    assert_eq!(node.raft().progress(3).unwrap().matched, 0);
}

#[test]
fn a_request_from_an_empty_log_is_handled_although_the_leader_pauses() {
    let mut node = leader_after(&[empty()], 1);
    let progress = node.raft_mut().tracker.get_mut(3).unwrap();
    (progress.paused, progress.repeated) = (true, true);
    assert_eq!(request(&mut node, (0, 0)), Outcome::Handled);
}

#[test]
fn a_request_expires_after_one_timeout_and_the_peer_is_not_idle_meanwhile() {
    let mut node = peer(|_| {});
    node.tick_many(5).unwrap();
    node.step(append(0, &[empty()], 1)).unwrap();
    node.request_snapshot().unwrap();
    assert_eq!(node.raft().idle_ticks(), 0);
    let expires = |_: &u32| {
        node.step(from(2, MsgHeartbeat)).unwrap();
        node.tick().is_ok() && node.raft().requested_snapshot == 0
    };
    assert_eq!((1..30).find(expires), Some(ELECTION_TICK));
}

#[test]
fn a_snapshot_may_end_at_the_highest_index_and_not_beyond() {
    let beyond = EntryId::LIMIT + 1;
    for (index, result) in [
        (EntryId::LIMIT, Ok(Outcome::Handled)),
        (beyond, Err(Malformed::IndexRange(beyond).into())),
    ] {
        let message = snapshot_message(snapshot(1, index, &[1, 2, 3]));
        assert_eq!(peer(|_| {}).step(message.clone()), result);
        assert_eq!(fresh(1, &[1, 2, 3]).step(message), result);
    }
}
