//! The members in a snapshot that a leader sends.

use super::*;
use crate::eraftpb::HardState;

/// A log of a no-op and `entries`, committed up to `commit`, with a snapshot at index 1.
fn storage(entries: &[Entry], commit: u64, in_snapshot: &[u64]) -> MemStorage {
    let mut storage = MemStorage::new();
    storage.append(&append(0, &[&[empty()], entries].concat(), 0).entries).unwrap();
    storage.set_hard_state(HardState { term: 1, vote: 0, commit });
    storage.create_snapshot(1, Some(voters(in_snapshot)), "").unwrap();
    storage
}

fn leader_on(storage: MemStorage, applied: u64, safeguards: bool) -> TestNode {
    let mut node = peer_on(storage, |it| (it.applied, it.safeguards) = (applied, safeguards));
    work(&mut node);
    lead(node.raft_mut());
    work(&mut node);
    node
}

fn sent_voters(node: &mut TestNode, to: u64) -> Option<Vec<u64>> {
    node.step(Message { term: 2, reject: true, request_snapshot: 1, ..ack(to, 0) }).unwrap();
    work(node).into_iter().find_map(|it| Some(it.snapshot?.metadata?.conf_state?.voters))
}

#[test]
fn a_snapshot_that_may_contain_a_later_change_is_not_sent_also_after_a_restart() {
    for (in_snapshot, is_sent) in [(&[1, 2, 3][..], true), (&[1, 2, 3, 4], false)] {
        let mut storage = storage(&[add(4).into()], 2, in_snapshot);
        storage.set_members(2, voters(&[1, 2, 3, 4]));
        let mut node = leader_on(storage, 2, true);
        assert_eq!(sent_voters(&mut node, 3).as_deref(), is_sent.then_some(in_snapshot));
        assert_eq!(node.awaited_snapshots().next(), (!is_sent).then_some((3, 2)));
    }
}

#[test]
fn without_safeguards_only_a_replay_on_the_stored_members_makes_a_snapshot_suspect() {
    for (applied, is_sent) in [(0, false), (1, true), (2, true)] {
        let storage = storage(&[add(4).into()], 2, &[1, 3, 4]);
        assert_eq!(sent_voters(&mut leader_on(storage, applied, false), 3).is_some(), is_sent);
    }
}

#[test]
fn a_snapshot_may_contain_an_unapplied_change_which_then_has_no_effect() {
    let mut storage = storage(&[add(4).into()], 1, &[1, 2, 3, 4]);
    storage.set_members(1, voters(&[1, 2, 3]));
    assert_eq!(sent_voters(&mut leader_on(storage, 1, true), 3), Some([1, 2, 3, 4].into()));

    let (mut follower, leave) = (peer(|it| it.safeguards = true), ConfChangeV2::default());
    follower.step(snapshot_message(snapshot(1, 1, &[1, 2, 3, 4]))).unwrap();
    work(&mut follower);
    follower.step(append(1, &[leave.clone().into()], 2)).unwrap();
    follower.ready().unwrap();
    assert_eq!(follower.apply_conf_change(&leave), Ok(voters(&[1, 2, 3, 4])));
}

#[test]
fn each_snapshot_gets_the_members_that_the_next_change_states() {
    let changes = [stating(add(4).into(), &[1, 2, 3]), stating(add(5).into(), &[1, 2, 3, 4])];
    for (applied, stored) in [(1, &[1, 2, 3][..]), (3, &[1, 2, 3, 4]), (4, &[1, 2, 3, 4, 5])] {
        let mut storage = storage(&[&[empty()], &changes[..]].concat(), 4, &[1, 9]);
        storage.set_members(applied, voters(stored));
        let mut node = leader_on(storage, applied, true);
        assert_eq!(sent_voters(&mut node, 2), Some([1, 2, 3].into()));
        node.store_mut().create_snapshot(2, Some(voters(&[1, 9])), "").unwrap();
        assert_eq!(sent_voters(&mut node, 3), Some([1, 2, 3].into()));
    }
}

#[test]
fn a_snapshot_from_before_the_log_gets_the_current_members_unless_a_change_was_applied() {
    for (last, sent) in [(empty(), Some([1, 2, 3].into())), (add(4).into(), None)] {
        let mut storage = storage(&[empty(), last], 3, &[]);
        storage.compact(2).unwrap();
        assert_eq!(sent_voters(&mut leader_on(storage, 2, true), 3), sent);
    }
}

#[test]
fn a_change_at_the_first_index_of_the_log_states_the_members_of_a_snapshot() {
    let changes = [stating(add(4).into(), &[1, 2, 3]), stating(add(5).into(), &[1, 2, 3, 4])];
    let mut storage = storage(&changes, 3, &[1, 9]);
    storage.set_members(3, voters(&[1, 2, 3, 4, 5]));
    storage.compact(1).unwrap();
    assert_eq!(sent_voters(&mut leader_on(storage, 1, true), 2), Some([1, 2, 3].into()));
}

#[test]
fn a_change_states_the_members_if_the_last_applied_entry_is_a_change() {
    let mut storage = storage(&[stating(add(4).into(), &[1, 2, 3])], 2, &[1, 2, 3]);
    storage.set_members(2, voters(&[1, 2, 3, 4]));
    let mut node = leader_on(storage, 2, true);
    node.propose_conf_change(add(5)).unwrap();
    let proposed = node.raft().log().unstable_entries().last().unwrap();
    assert_eq!(proposed.stated_members(), Some(voters(&[1, 2, 3, 4])));
}
