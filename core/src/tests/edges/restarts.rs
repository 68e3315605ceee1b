//! A restart before changes that do not state the members, as those of raft-rs and of 0.7.0.

use super::*;
use crate::eraftpb::{ConfChangeTransition, HardState};
use crate::{ConfChangeError, Outcome};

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

#[test]
fn the_first_members_do_not_outrank_the_stored_ones() {
    let mut storage = with_log(MemStorage::with_voters([1, 2, 3]), empty(), &[]);
    storage.set_conf_state(voters(&[1]));
    assert_eq!(members(restart(storage, 1, &[]).raft()), [1]);
}

fn remove(id: u64) -> ConfChangeV2 {
    conf_change(ConfChangeType::RemoveNode, id).into()
}

fn add_learner(id: u64) -> ConfChangeV2 {
    conf_change(ConfChangeType::AddLearnerNode, id).into()
}

/// Applies all `changes`, and returns the voters after each.
fn voters_on_the_way(node: &mut TestNode, changes: &[ConfChangeV2]) -> Vec<Option<Vec<u64>>> {
    node.ready().unwrap();
    let apply = |change| match node.apply_conf_change(change) {
        Err(error) if error == ConfChangeError::NoVoters.into() => None,
        result => Some(result.unwrap().voters),
    };
    changes.iter().map(apply).collect()
}

#[test]
fn a_change_of_raft_rs_that_removes_the_last_voter_fails_in_a_replay_on_exact_members() {
    let changes = [add(1), remove(1), add(2), add_learner(3)];
    let expected = [Some([1].into()), None, Some([1, 2].into()), Some([1, 2].into())];
    let mut indexed = with_log(MemStorage::new(), empty(), &changes);
    indexed.set_members(2, voters(&[1]));
    let mut with_snapshot = with_log(MemStorage::new(), empty(), &changes);
    with_snapshot.create_snapshot(1, Some(voters(&[1])), "").unwrap();
    let with_first_members = with_log(MemStorage::with_voters([1]), empty(), &changes);
    for storage in [indexed, with_snapshot, with_first_members] {
        assert_eq!(voters_on_the_way(&mut restart(storage, 1, &[]), &changes), expected);
    }
}

#[test]
fn a_replay_on_later_members_may_hide_all_true_voters() {
    // The first voter was 9.
    let changes = [add(2), add_learner(1), remove(2), add(1), remove(9)];
    let mut loaded_last = with_log(MemStorage::new(), empty(), &changes);
    loaded_last.set_conf_state(voters(&[1]));
    for storage in [loaded_last, with_log(MemStorage::with_voters([1]), empty(), &changes)] {
        let found = voters_on_the_way(&mut restart(storage, 0, &[]), &changes);
        assert_eq!(found[2..], [(); 3].map(|()| Some([1].into())));
    }
}

#[test]
fn a_replay_from_a_snapshot_with_later_members_leaves_a_step_to_a_later_change() {
    let changes = [add_learner(1), add(1), remove(9)];
    let mut storage = with_log(MemStorage::new(), empty(), &changes);
    storage.create_snapshot(1, Some(voters(&[1])), "").unwrap();
    let found = voters_on_the_way(&mut restart(storage, 1, &[]), &changes);
    assert_eq!(found, [(); 3].map(|()| Some([1].into())));
}

#[test]
fn a_peer_votes_early_only_until_the_change_that_adds_it_is_refused() {
    // A crash in an earlier replay has left the voter 2. The true ones are 2 and 9.
    let changes = [remove(2), add(3), add(3), add(1), remove(9)];
    let mut storage = with_log(MemStorage::new(), empty(), &changes);
    storage.set_conf_state(voters(&[2]));
    let mut node = restart(storage, 1, &[]);
    assert_eq!(voters_on_the_way(&mut node, &changes[..1]), [Some([3].into())]);
    for early in [3, 1] {
        node.refuse_conf_change();
        assert_eq!(members(node.raft()), [early]);
    }
}

/// The log begins inside a joint configuration. It has `changes`, of which the
/// last is not known to be committed.
fn inside_joint(incoming: &[u64], outgoing: &[u64], changes: &[ConfChangeV2]) -> TestNode {
    let mut storage = with_log(MemStorage::new(), empty(), changes);
    let joint = ConfState { voters_outgoing: outgoing.into(), ..voters(incoming) };
    storage.create_snapshot(1, Some(joint), "").unwrap();
    storage.compact(1).unwrap();
    storage.set_hard_state(HardState { term: 1, vote: 0, commit: changes.len() as u64 });
    let mut node = restart(storage, 1, &[]);
    work(&mut node);
    node
}

fn jointly(steps: &[ConfChangeV2]) -> ConfChangeV2 {
    let changes = steps.iter().flat_map(|step| step.changes.clone()).collect();
    ConfChangeV2 { transition: ConfChangeTransition::Explicit.into(), changes, context: "".into() }
}

#[test]
fn a_peer_does_not_campaign_while_its_snapshot_may_contain_the_last_change() {
    let changes = [ConfChangeV2::default(), jointly(&[add(4)])];
    let mut node = inside_joint(&[1, 4], &[1], &changes);
    assert!(matches!(node.campaign(), Ok(Outcome::Ignored(_))));
    let replaced = Entry { term: 2, index: 3, ..empty() };
    node.step(Message { term: 2, entries: [replaced].into(), ..append(2, &[], 3) }).unwrap();
    work(&mut node);
    assert_eq!(node.campaign(), Ok(Outcome::Handled));
}

#[test]
fn a_change_that_leaves_no_voter_shows_that_the_joint_members_of_the_snapshot_are_later_ones() {
    let changes = [ConfChangeV2::default(), remove(4), jointly(&[add(4), remove(1)])];
    let node = inside_joint(&[4], &[1], &changes);
    let expected = ConfState { voters_outgoing: [1].into(), ..voters(&[4]) };
    assert_eq!(node.raft().tracker().conf_state(), expected);
}

#[test]
fn the_change_at_the_index_of_the_stored_members_results_in_them() {
    let mut node = replaying(&[add(3)], &[1, 3], true);
    assert_eq!(voters_on_the_way(&mut node, &[add(3)]), [Some([1, 3].into())]);
}
