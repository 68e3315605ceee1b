//! The storage kit accepts correct storages of several designs, and names the mistake in others.

pub(crate) mod loading;
mod store;

use raft_core::bytes::Bytes;
use raft_core::eraftpb::{ConfState, Entry};
use raft_core::storage_kit::{Check, Fixture, check};
use raft_core::{EntryId, MemStorage, Ready, StorageError};

use self::store::{Design, Mistake};

struct Memory {
    names_index: bool,
    reloads: bool,
}

impl Fixture for Memory {
    type Storage = MemStorage;
    type Error = StorageError;

    fn create(&mut self, members: &ConfState) -> Result<MemStorage, StorageError> {
        Ok(MemStorage::with_voters(members.voters.clone()))
    }

    fn write(&mut self, storage: &mut MemStorage, ready: &Ready) -> Result<(), StorageError> {
        raft_test_support::persist(storage, ready);
        Ok(())
    }

    fn apply(
        &mut self,
        storage: &mut MemStorage,
        entry: &Entry,
        members: Option<&ConfState>,
    ) -> Result<(), StorageError> {
        match members.cloned() {
            Some(members) if self.names_index => storage.set_members(entry.index, members),
            Some(members) => storage.set_conf_state(members),
            None => {}
        }
        Ok(())
    }

    fn create_snapshot(
        &mut self,
        storage: &mut MemStorage,
        applied: u64,
        data: Bytes,
    ) -> Result<(), StorageError> {
        storage.create_snapshot(applied, None, data).map(drop)
    }

    fn compact(&mut self, storage: &mut MemStorage, index: u64) -> Result<(), StorageError> {
        storage.compact(index)
    }

    fn reopen(&mut self, storage: MemStorage) -> Result<MemStorage, StorageError> {
        if self.reloads { loading::load(loading::Files::of(&storage)) } else { Ok(storage) }
    }
}

fn assert_passes(fixture: &mut impl Fixture, seeds: u64) {
    for seed in 0..seeds {
        if let Some(failure) = check(fixture, seed).first() {
            panic!("seed {seed}: {failure}");
        }
    }
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn mem_storage_passes() {
    for names_index in [false, true] {
        assert_passes(&mut Memory { names_index, reloads: false }, 50);
    }
}

#[test]
fn mem_storage_passes_with_one_seed() {
    assert_passes(&mut Memory { names_index: true, reloads: false }, 1);
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn correct_storages_of_every_design_pass() {
    for bits in 0..16 {
        let start = if bits & 1 == 0 { EntryId::default() } else { EntryId::new(3, 1_000) };
        let [on_demand, keeps_segments, atomic] = [2, 4, 8].map(|bit| bits & bit != 0);
        assert_passes(&mut Design { start, on_demand, keeps_segments, atomic, mistake: None }, 3);
    }
}

#[test]
fn each_mistake_fails_the_check_that_names_it_first() {
    use Mistake::*;
    for (mistake, expected) in [
        (FirstIndexIsZero, Check::NewStorage),
        (VoteIsSavedOnlyWithNewTerm, Check::HardState),
        (RangeIncludesItsEnd, Check::Append),
        (RangeIsCutToTheLog, Check::OutOfRange),
        (MissingTermIsZero, Check::OutOfRange),
        (MaxSizeIsIgnored, Check::MaxSize),
        (MaxSizeLeavesNothing, Check::MaxSize),
        (MaxSizeCountsOnlyData, Check::MaxSize),
        (ContextIsNotSaved, Check::EntryFields),
        (EntryTypeIsNotSaved, Check::EntryFields),
        (LongerTailStays, Check::ConflictingTail),
        (LongerTailStaysOnDisk, Check::ConflictingTail),
        (CommittedEntriesAreRefused, Check::RepeatedEntries),
        (LearnersNextAreNotSaved, Check::Members),
        (AutoLeaveIsNotSaved, Check::Members),
        (MembersIndexIsNotUpdated, Check::Members),
        (EarlierMembersAreTheLatest, Check::SnapshotMembers),
        (CompactionForgetsTheTerm, Check::Compaction),
        (CompactionRemovesOneMore, Check::Compaction),
        (CompactedIsUnavailable, Check::Compaction),
        (SnapshotHasTheCurrentTerm, Check::CreatedSnapshot),
        (SnapshotDataIsNotSaved, Check::CreatedSnapshot),
        (SnapshotIsNeverFinished, Check::CreatedSnapshot),
        (OutdatedSnapshotIsServed, Check::CreatedSnapshot),
        (SnapshotHasTheLatestMembers, Check::SnapshotMembers),
        (RequestedIndexIsIgnored, Check::SnapshotReaching),
        (SnapshotKeepsTheOldMembers, Check::ReceivedSnapshot),
        (LastChangeOutranksTheSnapshot, Check::MembersBeforeSnapshot),
        (SnapshotKeepsConflictingTail, Check::SnapshotOverConflict),
        (RepeatedSnapshotIsRefused, Check::RepeatedSnapshot),
        (RepeatedSnapshotClearsTheLog, Check::RepeatedSnapshot),
        (EmptyStorageStartsLate, Check::EmptyStorage),
        (VoteHas32Bits, Check::LargeNumbers),
        (SnapshotKeepsOldLearners, Check::ReceivedSnapshot),
        (TailWithAChangeStays, Check::RandomOperations),
    ] {
        let on_demand = matches!(mistake, SnapshotIsNeverFinished | OutdatedSnapshotIsServed);
        let mut design = Design { on_demand, mistake: Some(mistake), ..Design::default() };
        let failures = check(&mut design, 0);
        let first = failures.first();
        assert_eq!(first.map(|failure| failure.check), Some(expected), "{mistake:?}: {first:#?}");
    }
}

#[test]
fn an_atomic_write_may_clear_the_log_for_a_repeated_snapshot() {
    let mistake = Some(Mistake::RepeatedSnapshotClearsTheLog);
    assert_passes(&mut Design { atomic: true, mistake, ..Design::default() }, 3);
}

#[test]
fn a_failure_tells_the_steps_the_call_and_both_results() {
    let mistake = Some(Mistake::MaxSizeLeavesNothing);
    let failures = check(&mut Design { mistake, ..Design::default() }, 0);
    let expected = "\
the check MaxSize failed after these steps:
  1. create a storage with voters [1, 2, 3]
  2. write entries 1@1 to 5@1 and HardState { term: 1, vote: 0, commit: 0 }
call:     entries(1, 6, 0)
expected: [1@1]
found:    []";
    assert_eq!(failures[0].to_string(), expected);
}

#[test]
fn the_seed_decides_the_random_operations() {
    let mistake = Some(Mistake::TailWithAChangeStays);
    let failures = |seed| check(&mut Design { mistake, ..Design::default() }, seed);
    assert_eq!(failures(1), failures(1));
    assert_ne!(failures(1), failures(2));
}

#[test]
fn absurd_numbers_of_a_new_storage_are_failures() {
    for start in [EntryId::new(1, u64::MAX - 1), EntryId::new(u64::MAX, 1), EntryId::new(0, 1)] {
        let failures = check(&mut Design { start, ..Design::default() }, 0);
        assert_eq!(failures[0].check, Check::NewStorage, "{start}");
    }
}

#[test]
fn a_mem_storage_that_is_loaded_as_in_the_manual_passes() {
    let failures = check(&mut Memory { names_index: true, reloads: true }, 0);
    assert!(failures.is_empty(), "{}", failures[0]);
}
