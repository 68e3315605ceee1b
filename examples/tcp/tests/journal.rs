//! The journal after every flipped bit and every truncation.

use std::fs;
use std::path::Path;

use raft_core::eraftpb::{ConfState, Entry, HardState};
use raft_core::prost::Message as _;
use raft_core::{MemStorage, Storage as _};

use crate::journal::{Journal, Record};
use crate::processes::TemporaryFolder;

const RECORDS: u64 = 11;

/// The record with this position in a journal. All but the first add one entry.
fn record(index: u64) -> Record {
    if index == 0 {
        let members = Some(ConfState { voters: vec![1, 2, 3], ..ConfState::default() });
        return Record { members, ..Record::default() };
    }
    Record {
        entries: vec![Entry { term: 1, index, data: "x\0\0".into(), ..Entry::default() }],
        hard_state: Some(HardState { term: 1, vote: 1, commit: index - 1 }),
        ..Record::default()
    }
}

/// A journal's bytes, and the position of its last record.
struct Sample {
    bytes: Vec<u8>,
    last_start: usize,
}

fn current_sample(path: &Path) -> Sample {
    let (mut journal, _) = Journal::open(path).unwrap();
    (0..RECORDS - 1).for_each(|index| journal.write(&record(index)).unwrap());
    let last_start = fs::read(path).unwrap().len();
    journal.write(&record(RECORDS - 1)).unwrap();
    Sample { bytes: fs::read(path).unwrap(), last_start }
}

fn frame_v1(record: &Record) -> Vec<u8> {
    let body = record.encode_to_vec();
    let length = u32::try_from(body.len()).unwrap().to_be_bytes();
    [&length, &crc32fast::hash(&body).to_be_bytes(), body.as_slice()].concat()
}

fn v1_sample(first: &Record) -> Sample {
    let mut bytes = frame_v1(first);
    bytes.extend((1..RECORDS - 1).flat_map(|index| frame_v1(&record(index))));
    let last_start = bytes.len();
    bytes.extend(frame_v1(&record(RECORDS - 1)));
    Sample { bytes, last_start }
}

/// Runs `check` on a current journal, and on those of a first member and of a joining peer in
/// version 1.
fn for_each_sample(check: impl Fn(&Path, &Sample)) {
    let folder = TemporaryFolder::new().unwrap();
    let path = folder.0.join("1.journal");
    for sample in [current_sample(&path), v1_sample(&record(0)), v1_sample(&Record::default())] {
        check(&path, &sample);
    }
}

fn overwrite(path: &Path, bytes: &[u8]) {
    // Some file systems flush a file that is truncated and written again, which is slow.
    fs::remove_file(path).unwrap();
    fs::write(path, bytes).unwrap();
}

/// Returns true if the journal names the damage and leaves the file as it is.
fn is_refused(path: &Path, bytes: &[u8]) -> bool {
    overwrite(path, bytes);
    let named = Journal::open(path).is_err_and(|error| error.to_string().contains("is damaged"));
    named && fs::read(path).unwrap() == bytes
}

/// Opens a journal with these bytes, and checks that it continues after `entries` entries.
fn assert_continues(path: &Path, bytes: &[u8], entries: u64) {
    overwrite(path, bytes);
    let (mut journal, log) = Journal::open(path).unwrap();
    assert_eq!((log.last_index(), journal.is_new()), (Ok(entries), false), "{bytes:?}");
    journal.write(&record(entries + 1)).unwrap();
    assert_eq!(Journal::open(path).unwrap().1.last_index(), Ok(entries + 1));
}

#[test]
fn every_flipped_bit_is_damage_also_in_the_last_record() {
    for_each_sample(|path, Sample { bytes, .. }| {
        for zeros in [0, 40] {
            let missed = (0..bytes.len() * 8).filter(|bit| {
                let mut damaged = [bytes.clone(), vec![0; zeros]].concat();
                damaged[bit / 8] ^= 1 << (bit % 8);
                !is_refused(path, &damaged)
            });
            assert_eq!(missed.count(), 0, "of {} bits, before {zeros} zeros", bytes.len() * 8);
        }
    });
}

#[test]
fn every_truncation_of_the_last_record_is_cut() {
    for_each_sample(|path, Sample { bytes, last_start }| {
        for length in *last_start..bytes.len() {
            assert_continues(path, &bytes[..length], RECORDS - 2);
        }
        assert_continues(path, bytes, RECORDS - 1);
    });
}

#[test]
fn every_zero_filled_tail_is_cut() {
    for_each_sample(|path, Sample { bytes, last_start }| {
        // In version 1 a single zero at the end may be a flipped bit.
        let ambiguous = usize::from(bytes[0] == 0);
        for length in *last_start..bytes.len() - ambiguous {
            for size in [bytes.len(), 4096] {
                let mut torn = bytes[..length].to_vec();
                torn.resize(size, 0);
                assert_continues(path, &torn, RECORDS - 2);
            }
        }
        assert_continues(path, &[bytes.clone(), vec![0; 4096]].concat(), RECORDS - 1);
    });
}

#[test]
fn a_journal_without_a_whole_first_record_is_damaged_and_not_new() {
    let folder = TemporaryFolder::new().unwrap();
    let path = folder.0.join("1.journal");
    let (mut journal, _) = Journal::open(&path).unwrap();
    assert!(journal.is_new());
    journal.write(&record(0)).unwrap();
    let bytes = fs::read(&path).unwrap();
    for length in 0..bytes.len() {
        assert!(is_refused(&path, &bytes[..length]), "{length} bytes");
    }
    assert!(is_refused(&path, &[0; 4096]));
    assert!(is_refused(&path, &[&[0; 16], &bytes[16..]].concat()));
}

#[test]
fn a_rewrite_replaces_the_journal_and_an_interrupted_one_changes_nothing() {
    let folder = TemporaryFolder::new().unwrap();
    let path = folder.0.join("1.journal");
    let before = current_sample(&path).bytes;
    fs::write(path.with_extension("new"), &before[..20]).unwrap();
    let (mut journal, mut log) = Journal::open(&path).unwrap();
    assert_eq!(log.last_index(), Ok(RECORDS - 1));
    log.create_snapshot(8, None, "state").unwrap();
    log.compact(6).unwrap();
    journal.rewrite(&log).unwrap();
    journal.write(&record(RECORDS)).unwrap();
    record(RECORDS).apply_to(&mut log).unwrap();
    assert!(fs::read(&path).unwrap().len() < before.len());
    let content = |log: &MemStorage| (log.snapshot(), log.initial_state(), log.entries(9, 12, 999));
    assert_eq!(content(&Journal::open(&path).unwrap().1), content(&log));
}
