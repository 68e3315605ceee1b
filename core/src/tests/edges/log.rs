use super::*;
use crate::error::{Malformed, StorageError};
use crate::log::Rewrite;
use crate::storage::encoded_size;
use crate::{EntryId, Persisted, RaftLog, Rules};

type Log = RaftLog<MemStorage>;

/// A log with these commands, of which `stable` count as written. The storage stays empty, so only
/// the memory can hand them out.
fn log_of(commands: &[&'static str], stable: u64) -> Log {
    let mut log = RaftLog::new(MemStorage::new()).unwrap();
    (1..).zip(commands).for_each(|(index, command)| log.push(data_entry(1, index, command)));
    (1..=stable)
        .for_each(|index| assert_eq!(log.stable_to(EntryId::new(1, index)), Persisted::Known));
    log
}

/// The indices of the next batch, and the size that it counts with.
fn take(log: &mut Log, commit: u64, is_synchronous: bool) -> (Vec<u64>, u64) {
    log.commit_to(commit);
    let mut entries = Vec::new();
    let size = log.take_next_committed(is_synchronous, &mut entries).unwrap();
    (entries.iter().map(|entry| entry.index).collect(), size)
}

#[test]
fn a_committed_entry_is_never_replaced() {
    let mut log = log_of(&["a"], 0);
    log.commit_to(1);
    let result = log.maybe_append(EntryId::new(0, 0), 0, [entry(2, 1)].into(), &Rules::default());
    assert_eq!(result, Err(Malformed::CommittedConflict { index: 1, theirs: 2, own: 1 }.into()));
}

#[test]
fn a_received_snapshot_hides_the_stored_entries_before_it_is_written() {
    let mut log = RaftLog::new(terms(&[1, 1])).unwrap();
    log.restore(snapshot(2, 5, &[1]));
    assert_eq!(log.slice(1, 3, u64::MAX), Err(StorageError::Compacted));
    let results = [4, 5].map(|index| log.stable_to(EntryId::new(2, index)));
    assert_eq!(results, [Persisted::Missing, Persisted::OfSnapshot]);
}

#[test]
fn entries_that_were_just_written_are_applied_from_memory_with_the_unwritten_ones() {
    assert_eq!(take(&mut log_of(&["a", "b", "c"], 2), 3, true).0, [1, 2, 3]);
}

#[test]
fn a_conflict_leaves_the_entries_before_it_in_memory() {
    let mut log = log_of(&["a", "b", "c"], 3);
    log.storage_mut().append(&entries_of(&[1, 1, 1])).unwrap();
    log.maybe_append(EntryId::new(1, 1), 1, [entry(2, 2)].into(), &Rules::default()).unwrap();
    let mut entries = Vec::new();
    log.take_next_committed(true, &mut entries).unwrap();
    assert_eq!(entries, [data_entry(1, 1, "a")]);
}

#[test]
fn a_small_entry_does_not_overtake_one_that_exceeds_the_batch() {
    let mut log = log_of(&["a", "a command that is too long", "c"], 2);
    log.limit_applying(20);
    assert_eq!(take(&mut log, 3, true).0, [1]);
}

#[test]
fn batches_in_the_background_count_with_their_exact_size() {
    let mut log = log_of(&["a"], 1);
    log.limit_applying(1_000);
    assert_eq!(take(&mut log, 1, false).1, encoded_size(&data_entry(1, 1, "a")));
}

#[test]
fn the_next_batch_waits_only_if_the_limit_was_reached_or_an_entry_did_not_fit() {
    let size = encoded_size(&data_entry(1, 1, "a"));
    for (limit, commit, waits) in [(size + 1, 1, false), (size, 1, true), (size + 1, 2, true)] {
        let mut log = log_of(&["a", "b"], 2);
        log.limit_applying(limit);
        assert_eq!(take(&mut log, commit, false).0, [1]);
        log.commit_to(2);
        assert_eq!(log.has_next_committed(false), !waits, "{limit}, {commit}");
    }
}

#[test]
fn a_batch_that_is_being_applied_leaves_less_room_for_the_next() {
    let mut log = log_of(&["a"], 1);
    log.limit_applying(100);
    take(&mut log, 1, true);
    (2..=20).for_each(|index| log.push(data_entry(1, index, "a")));
    log.commit_to(20);
    assert!(log.next_committed_entries().unwrap().len() < 10);
}

#[test]
fn entries_are_offered_up_to_the_last() {
    let mut log = log_of(&["a", "b", "c"], 2);
    log.offer_entries(&mut Vec::new());
    assert_eq!(log.offered(), 4);
}

#[test]
fn an_append_that_only_overlaps_replaces_nothing() {
    let mut log = log_of(&["a"], 0);
    let appended = log.maybe_append(EntryId::new(0, 0), 0, entries_of(&[1, 1]), &Rules::default());
    assert_eq!(appended.unwrap().unwrap().rewrite, Rewrite::None);
}
