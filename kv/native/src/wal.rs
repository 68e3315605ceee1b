//! The write-ahead log: a second file, in which a small commit costs one block instead of eight pages.
//!
//! The file is written in full once, so a flush changes no metadata. When it has no room for a
//! commit, a *checkpoint* moves all its commits into the database, and raises the *generation* that
//! the database stores. The log then begins again, and records of earlier generations count as free.
//!
//! ```text
//! record: checksum, generation, length of each batch, both batches
//! ```
//!
//! Each record begins a new block, so that an incomplete write cannot harm an earlier one. After its
//! flush, a *mark* in the database's file names its end. The mark is not flushed, so it costs little,
//! and it is never ahead of the log. A log is damaged or out of date if its records end before the
//! mark, or before another valid record.

use std::collections::BTreeMap;

use bytes::{Buf as _, BufMut as _, Bytes};
use raft_kv::{Batches, Key, WriteBatch};
use redb::StorageBackend;
use twox_hash::XxHash3_128;

use crate::backend::WalMark;
use crate::encoding::{decoded, encode, encoded_len};
use crate::error::{Error, Result};
use crate::format::WalState;

const BLOCK_BYTES: usize = 4096;
const CHECKSUM_BYTES: usize = 16;
const HEADER_BYTES: usize = CHECKSUM_BYTES + 3 * 8;
/// A commit that would take more than this part of the log goes straight to the database.
const RECORDS_AT_LEAST: usize = 8;
/// The first generation is random, so those of another store are further apart than this.
const GENERATIONS: u64 = 1 << 32;

#[derive(Debug)]
pub(crate) struct Wal {
    file: Box<dyn StorageBackend>,
    bytes: usize,
    generation: u64,
    end: usize,
    waiting: Waiting,
}

/// The latest write of each key that the database lacks, for both engines.
#[derive(Debug, Default)]
pub(crate) struct Waiting {
    pub(crate) raft: BTreeMap<Key, Option<Bytes>>,
    pub(crate) kv: BTreeMap<Key, Option<Bytes>>,
}

impl Waiting {
    fn add(&mut self, batches: &Batches) {
        for (writes, batch) in [(&mut self.raft, &batches.raft), (&mut self.kv, &batches.kv)] {
            writes.extend(batch.iter().map(|(key, value)| (key.clone(), value.cloned())));
        }
    }

    pub(crate) fn into_batches(self) -> Batches {
        let [raft, kv] = [self.raft, self.kv].map(|writes| {
            let mut batch = WriteBatch::default();
            for (key, value) in writes {
                match value {
                    Some(value) => batch.put(key, value),
                    None => batch.delete(key),
                }
            }
            batch
        });
        Batches { raft, kv }
    }
}

impl Wal {
    /// Fills `file` with zeros. The database must store the [state](Self::state) before the first append.
    pub(crate) fn create(
        file: Box<dyn StorageBackend>,
        blocks: usize,
        generation: u64,
    ) -> Result<Self> {
        let bytes = blocks * BLOCK_BYTES;
        file.set_len(bytes as u64)?;
        // After larger writes, the kernel may cache and flush larger units.
        for offset in (0..bytes).step_by(BLOCK_BYTES) {
            file.write(offset as u64, &[0; BLOCK_BYTES])?;
        }
        file.sync_data()?;
        Ok(Self { file, bytes, generation, end: 0, waiting: Waiting::default() })
    }

    pub(crate) fn state(&self) -> WalState {
        WalState { generation: self.generation, bytes: Some(self.bytes as u64) }
    }

    /// Writes and flushes a commit, and returns the mark for it. `None` if it has no room here.
    pub(crate) fn append(&mut self, batches: &Batches) -> Result<Option<WalMark>> {
        let lengths = [&batches.raft, &batches.kv].map(encoded_len);
        let bytes = HEADER_BYTES + lengths[0] + lengths[1];
        if bytes > (self.bytes - self.end).min(self.bytes / RECORDS_AT_LEAST) {
            return Ok(None);
        }
        let mut record = Vec::with_capacity(bytes);
        record.put_bytes(0, CHECKSUM_BYTES);
        record.put_u64_le(self.generation);
        lengths.into_iter().for_each(|length| record.put_u64_le(length as u64));
        [&batches.raft, &batches.kv].into_iter().for_each(|batch| encode(batch, &mut record));
        let sum = checksum(self.end, &record[CHECKSUM_BYTES..]);
        record[..CHECKSUM_BYTES].copy_from_slice(&sum.to_le_bytes());
        self.file.write(self.end as u64, &record)?;
        self.file.sync_data()?;
        self.end += bytes.next_multiple_of(BLOCK_BYTES);
        self.waiting.add(batches);
        Ok(Some(WalMark { generation: self.generation, end: self.end as u64 }))
    }

    /// The writes for a checkpoint, and the state that the database must store with them.
    pub(crate) fn begin_again(&mut self) -> (Batches, WalState) {
        (self.end, self.generation) = (0, self.generation.wrapping_add(1));
        (std::mem::take(&mut self.waiting).into_batches(), self.state())
    }
}

/// The commits in `content` that the database lacks.
pub(crate) fn read(
    content: &[u8],
    state: Option<WalState>,
    mark: Option<WalMark>,
) -> Result<Waiting> {
    let damaged = |reason| Err(Error::Damaged(format!("its write-ahead log {reason}")));
    let is_known =
        |other: u64| state.is_some_and(|it| it.generation.wrapping_sub(other) < GENERATIONS);
    // Each generation begins with the first block.
    let first = Record::at(content, 0).map(|it| it.generation);
    if !first.into_iter().chain(mark.map(|it| it.generation)).all(is_known) {
        return damaged("is newer than the database, or belongs to another");
    }
    let (mut waiting, mut end) = (Waiting::default(), 0);
    let Some(WalState { generation, bytes: Some(bytes) }) = state else { return Ok(waiting) };
    if bytes != content.len() as u64 {
        return damaged("is missing or truncated: it must move together with the database");
    }
    let records = (0..content.len()).step_by(BLOCK_BYTES).filter_map(|it| Record::at(content, it));
    for record in records.filter(|it| it.generation == generation) {
        match record.batches.map(decoded) {
            [Some(raft), Some(kv)] if record.start == end => waiting.add(&Batches { raft, kv }),
            _ => return damaged("has a wrong checksum"),
        }
        end = record.end;
    }
    if mark.is_some_and(|mark| mark.generation == generation && mark.end > end as u64) {
        return damaged("has a wrong checksum, or is older than the database");
    }
    Ok(waiting)
}

struct Record<'a> {
    start: usize,
    end: usize,
    generation: u64,
    batches: [&'a [u8]; 2],
}

impl<'a> Record<'a> {
    fn at(content: &'a [u8], start: usize) -> Option<Self> {
        let mut rest = &content[start..];
        let (sum, body) = (rest.try_get_u128_le().ok()?, rest);
        let generation = rest.try_get_u64_le().ok()?;
        let mut length = || usize::try_from(rest.try_get_u64_le().ok()?).ok();
        let (raft_bytes, kv_bytes) = (length()?, length()?);
        let (raft, rest) = rest.split_at_checked(raft_bytes)?;
        let (kv, rest) = rest.split_at_checked(kv_bytes)?;
        let end = (content.len() - rest.len()).next_multiple_of(BLOCK_BYTES);
        let is_valid = checksum(start, &body[..body.len() - rest.len()]) == sum;
        is_valid.then_some(Self { start, end, generation, batches: [raft, kv] })
    }
}

/// It depends on the offset, so that a record at another place is not valid.
fn checksum(offset: usize, body: &[u8]) -> u128 {
    XxHash3_128::oneshot_with_seed(offset as u64, body)
}
