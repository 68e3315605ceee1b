//! A restart before changes that do not state the members, as those of raft-rs and of 0.7.0.

use super::*;
use crate::eraftpb::HardState;

/// Appends `first` and `changes` to `storage`, and commits them.
fn with_log(mut storage: MemStorage, first: Entry, changes: &[ConfChangeV2]) -> MemStorage {
    let entries =
        Vec::from_iter([first].into_iter().chain(changes.iter().cloned().map(Entry::from)));
    storage.append(&append(0, &entries, 0).entries).unwrap();
    storage.set_hard_state(HardState { term: 1, vote: 0, commit: entries.len() as u64 });
    storage
}

fn restart(storage: MemStorage, applied: u64, peers: &[u64]) -> TestNode {
    peer_on(storage, |config| (config.applied, config.peers) = (applied, peers.into()))
}

#[test]
fn entry_1_outranks_the_members_that_a_storage_was_loaded_with() {
    let loaded = MemStorage::with_voters([1, 2, 3]);
    let storage = with_log(loaded, stating(empty(), &[1, 2]), &[add(3)]);
    assert_eq!(members(restart(storage, 0, &[]).raft()), [1, 2]);
}

#[test]
fn a_snapshot_outranks_entry_1_because_it_shows_a_refusal() {
    let mut storage = with_log(MemStorage::new(), stating(empty(), &[1, 2]), &[add(3), add(4)]);
    storage.create_snapshot(2, Some(voters(&[1, 2])), "").unwrap();
    storage.set_conf_state(voters(&[1, 2, 4]));
    assert_eq!(members(restart(storage, 2, &[]).raft()), [1, 2]);
}

#[test]
fn the_configured_peers_count_if_the_log_leads_from_them_to_the_stored_members() {
    let mut storage = with_log(MemStorage::new(), empty(), &[add(3)]);
    storage.set_conf_state(voters(&[1, 2, 3]));
    assert_eq!(members(restart(storage, 0, &[1, 2]).raft()), [1, 2]);
}

#[test]
fn the_first_members_count_although_a_later_change_was_refused() {
    let mut storage = with_log(MemStorage::with_voters([1, 2]), empty(), &[add(3), add(4)]);
    storage.set_members(3, voters(&[1, 2, 4]));
    assert_eq!(members(restart(storage, 0, &[]).raft()), [1, 2]);
}

#[test]
fn a_replay_ends_with_the_stored_members_although_two_refusals_cancel_out() {
    let remove = conf_change(ConfChangeType::RemoveNode, 3).into();
    let changes = [add(3), add(4), remove, add(5)];
    let mut storage = with_log(MemStorage::with_voters([1, 2]), empty(), &changes);
    storage.set_members(5, voters(&[1, 2, 4, 5]));
    let mut node = restart(storage, 2, &[]);
    assert_eq!(node.ready().unwrap().committed_entries.len(), 3);
    node.apply_conf_change(&add(4)).unwrap();
    node.refuse_conf_change();
    assert_eq!(node.apply_conf_change(&add(5)), Ok(voters(&[1, 2, 4, 5])));
}

/// A peer that replays `changes`, with the members that it has stored after the last one.
fn replaying(changes: &[ConfChangeV2], stored: &[u64], names_index: bool) -> TestNode {
    let mut storage = with_log(MemStorage::with_voters([1, 2]), empty(), changes);
    if names_index {
        storage.set_members(1 + changes.len() as u64, voters(stored));
    } else {
        storage.set_conf_state(voters(stored));
    }
    restart(storage, 0, &[])
}

#[test]
fn a_replay_returns_the_members_at_each_index_after_a_refusal() {
    let mut node = replaying(&[add(3), add(4), add(5)], &[1, 2, 4, 5], true);
    assert_eq!(node.ready().unwrap().committed_entries.len(), 4);
    node.refuse_conf_change();
    assert_eq!(node.apply_conf_change(&add(4)), Ok(voters(&[1, 2, 4])));
}

#[test]
fn a_new_change_is_applied_after_a_replay_that_has_skipped_the_old_ones() {
    let mut node = replaying(&[add(3)], &[1, 2, 3], false);
    let ready = node.ready().unwrap();
    node.refuse_conf_change();
    node.advance(ready).unwrap();
    node.step(append(2, &[add(4).into()], 3)).unwrap();
    work(&mut node);
    assert_eq!(members(node.raft()), [1, 2, 3, 4]);
}

#[test]
fn a_log_that_begins_with_changes_is_replayed_from_no_members() {
    let mut storage = with_log(MemStorage::new(), add(1).into(), &[add(2)]);
    storage.set_conf_state(voters(&[1, 2]));
    let mut node = restart(storage, 0, &[]);
    assert_eq!(members(node.raft()), []);
    work(&mut node);
    assert_eq!(members(node.raft()), [1, 2]);
}

/// A snapshot at index 5 with the voters 1 to 5, followed by `entries`, which are committed.
fn after_snapshot(entries: &[Entry]) -> MemStorage {
    let mut storage = MemStorage::new();
    storage.apply_snapshot(snapshot(1, 5, &[1, 2, 3, 4, 5])).unwrap();
    storage.append(&append(5, entries, 0).entries).unwrap();
    storage.set_hard_state(HardState { term: 1, vote: 0, commit: 5 + entries.len() as u64 });
    storage
}

#[test]
fn members_that_are_older_than_the_snapshot_lose_also_after_a_refusal() {
    for change in [add(9).into(), stating(add(9).into(), &[1, 2, 3, 4, 5])] {
        for applied in [5, 6] {
            let mut storage = after_snapshot(core::slice::from_ref(&change));
            storage.set_conf_state(voters(&[1, 2, 3]));
            let mut node = restart(storage, applied, &[]);
            node.ready().unwrap();
            node.refuse_conf_change();
            assert_eq!(members(node.raft()), [1, 2, 3, 4, 5]);
        }
    }
}

#[test]
fn members_that_are_older_than_the_snapshot_do_not_enter_the_next_one() {
    let mut storage = after_snapshot(&[empty(), add(9).into()]);
    storage.set_conf_state(voters(&[1, 2, 3]));
    assert_eq!(storage.create_snapshot(6, None, ""), Ok(&snapshot(1, 6, &[1, 2, 3, 4, 5])));
}
