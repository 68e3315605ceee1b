//! The simulated disk of one machine: its durable records, its unsynced writes and its faults.
//! [`DiskFault`] lists the faults. `world/disks.rs` connects the disk to the events of the world.
//!
//! Both batches of a write are one atomic unit. Most writes are synced before they are reported to
//! the peer as written. A write waits for the next sync instead if
//! [`DriverWork::must_sync`](raft_kv::DriverWork) is false and
//! [`Settings::write_back_us`](raft_model::scenario::Settings::write_back_us) is not 0. A crash may
//! lose any suffix of the writes that wait.
//!
//! Each record has a checksum from the time when it was written. The disk stores only the checksums
//! of damaged records, because all other checksums match. A peer that starts compares the
//! checksums, and stops at the first difference. So the peer never serves a damaged record. A write
//! has a checksum, too, which reveals a torn write.

use std::borrow::Cow;
use std::cell::LazyCell;

use bytes::Bytes;
use raft_kv::{Batches, Engines, Key, MemEngine, WriteBatch, key_layout};
use raft_model::digest::fingerprint;
use raft_model::scenario::{CORRUPT_MAX, DiskDamage, DiskFault, DiskState, Span, WorldRng};
use thiserror::Error;

/// The reason why a disk cannot be written, or must not be read.
#[derive(Clone, Debug, Error, PartialEq, Eq)]
pub enum DiskError {
    /// The disk is full.
    #[error("its disk is full")]
    Full,
    /// The machine lost power during a write.
    #[error("its disk lost power in the middle of a write")]
    PowerLost,
    /// A write failed.
    #[error("its disk failed to write")]
    Write,
    /// A sync failed.
    #[error("its disk failed to sync, and nobody knows what of it is durable")]
    Sync,
    /// The last write is torn: only a part of its records is on the disk.
    #[error(
        "the last write on its disk is torn: {there} of {of} records are there, and its checksum \
         is that of all"
    )]
    Torn {
        /// The number of records on the disk.
        there: u64,
        /// The number of records in the write.
        of: u64,
    },
    /// A record differs from what was written.
    #[error(
        "{record} on its disk is damaged: its checksum is {found:016x}, and was {written:016x} when \
         it was written"
    )]
    Damaged {
        /// The name of the damaged record, for the error text.
        record: String,
        /// The record's current checksum.
        found: u64,
        /// Its checksum when it was written.
        written: u64,
    },
    /// See [`DiskDamage::inconsistent`].
    #[error("the records on its disk contradict those of the other peers, so it must be wiped")]
    Inconsistent,
}

/// Selects the Raft engine or the key-value engine of a disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Side {
    Raft,
    Kv,
}

/// A damaged record: the disk returns other bytes than were written.
#[derive(Clone, Debug)]
struct Damage {
    side: Side,
    key: Key,
    written: Bytes,
    checksum: u64,
    returned: Bytes,
}

/// A torn write: only some of its records are on the disk.
#[derive(Clone, Debug)]
struct Torn {
    there: u64,
    of: u64,
    /// The writes that restore the state before the torn write.
    undo: Batches,
}

/// The real contents of a disk that lies about its syncs. Such a disk reports writes as durable but
/// does not store them. So its real contents are those from the moment when it began to lie.
#[derive(Clone, Debug)]
struct RealContent {
    durable: Engines,
    damages: Vec<Damage>,
    torn: Option<Torn>,
    /// The number of writes that the disk has falsely reported as durable.
    reported: usize,
}

/// The disk of one machine.
#[derive(Clone, Debug, Default)]
pub(crate) struct Disk {
    /// The contents that a peer sees. They are durable unless the disk lies.
    durable: Engines,
    /// The contents that a crash would leave. Set only while the disk lies about its syncs.
    kept: Option<RealContent>,
    /// The unsynced writes, oldest first.
    unsynced: Vec<Batches>,
    /// True if a sync of the unsynced writes is scheduled.
    pub(crate) flush_planned: bool,
    /// The duration of a sync, if this disk differs from the others.
    pub(crate) sync: Option<Span>,
    full: bool,
    fails_write: bool,
    fails_sync: bool,
    /// True if the next write will be torn.
    tears_next_write: bool,
    torn: Option<Torn>,
    damages: Vec<Damage>,
    inconsistent: bool,
    image: Option<Engines>,
    /// True if the disk has lost data that it had reported as durable: it was wiped or rolled back,
    /// or it lied about its syncs. Raft does not claim to survive this.
    pub(crate) set_back: bool,
}

/// The result of a power cut for the unsynced writes.
#[derive(Debug, Default)]
pub(crate) struct Survivors {
    /// The writes that survive, oldest first.
    pub(crate) kept: Vec<Batches>,
    /// The number of lost writes.
    pub(crate) lost: usize,
}

impl Disk {
    pub(crate) fn new(durable: Engines) -> Self {
        Self { durable, ..Self::default() }
    }

    /// The records that survive a crash, unless the disk lies.
    pub(crate) fn durable(&self) -> &Engines {
        &self.durable
    }

    /// The records that survive a crash, even if the disk lies.
    pub(crate) fn surviving(&self) -> &Engines {
        self.kept
            .as_ref()
            .filter(|kept| kept.reported > 0)
            .map_or(&self.durable, |kept| &kept.durable)
    }

    /// The records after [`DiskFault::Mend`].
    pub(crate) fn repaired(&self) -> Cow<'_, Engines> {
        if self.torn.is_none() && self.damages.is_empty() {
            return Cow::Borrowed(&self.durable);
        }
        let mut copy = self.clone();
        copy.mend();
        Cow::Owned(copy.durable)
    }

    /// What a power cut leaves of the faults, relative to the [`repaired`](Self::repaired) records.
    pub(crate) fn lasting_damage(&self) -> DiskDamage {
        let repaired = LazyCell::new(|| self.repaired());
        let position = |Damage { side, key, .. }: &Damage| {
            let mut numbered = (0..).zip(records(&repaired));
            numbered.find(|(_, it)| (it.0, it.1) == (*side, key)).map(|(record, _)| record)
        };
        DiskDamage {
            torn: self.torn.as_ref().map(|torn| (torn.there, torn.of)),
            corrupt: self.damages.iter().filter_map(position).take(CORRUPT_MAX).collect(),
            inconsistent: self.inconsistent,
            untrusted: self.set_back || self.kept.is_some(),
        }
    }

    /// Damages a disk that holds the [`repaired`](Self::repaired) records of another one.
    pub(crate) fn restore(&mut self, damage: &DiskDamage) {
        damage.corrupt.iter().for_each(|&record| self.damage(record));
        self.torn = damage.torn.map(|(there, of)| Torn { there, of, undo: Batches::default() });
        (self.inconsistent, self.set_back) = (damage.inconsistent, damage.untrusted);
    }

    pub(crate) fn is_torn(&self) -> bool {
        self.torn.is_some()
    }

    fn is_damaged(&self, side: Side, key: &Key) -> bool {
        self.damages.iter().any(|damage| (damage.side, &damage.key) == (side, key))
    }

    /// The unsynced writes, oldest first.
    pub(crate) fn unsynced(&self) -> impl Iterator<Item = &Batches> {
        self.unsynced.iter()
    }

    pub(crate) fn state(&self) -> DiskState {
        DiskState {
            unsynced: self.unsynced.len(),
            sync: self.sync,
            full: self.full,
            failing: self.fails_write
                || self.fails_sync
                || self.tears_next_write
                || self.kept.is_some(),
            damaged: self.damages.len(),
            torn: self.torn.is_some(),
            has_image: self.image.is_some(),
        }
    }

    /// Checks whether the peer can write.
    ///
    /// # Errors
    /// Returns the reason why it cannot.
    pub(crate) fn accept(&mut self) -> Result<(), DiskError> {
        if self.full {
            Err(DiskError::Full)
        } else if self.tears_next_write {
            Err(DiskError::PowerLost)
        } else if std::mem::take(&mut self.fails_write) {
            Err(DiskError::Write)
        } else {
            Ok(())
        }
    }

    /// Writes without a sync.
    pub(crate) fn buffer(&mut self, batches: Batches) {
        self.unsynced.push(batches);
    }

    /// Takes the unsynced writes, oldest first. The caller [writes](Self::write_from) them.
    pub(crate) fn take_unsynced(&mut self) -> Vec<Batches> {
        std::mem::take(&mut self.unsynced)
    }

    /// Ends a sync. If it fails, its writes are not durable.
    ///
    /// # Errors
    /// Returns an error if the sync fails.
    pub(crate) fn sync(&mut self) -> Result<(), DiskError> {
        if std::mem::take(&mut self.fails_sync) {
            return Err(DiskError::Sync);
        }
        Ok(())
    }

    /// Returns true if the next write will be torn.
    pub(crate) fn will_tear_next_write(&self) -> bool {
        self.tears_next_write
    }

    /// Simulates a power failure during a write. Writes only the first half of the records, or the
    /// second half if `last` is true.
    pub(crate) fn write_half(&mut self, batches: &Batches, last: bool) {
        (self.tears_next_write, self.flush_planned) = (false, false);
        let raft = batches.raft.iter().map(|record| (Side::Raft, record));
        let kv = batches.kv.iter().map(|record| (Side::Kv, record));
        let records: Vec<_> = raft.chain(kv).collect();
        let of = records.len();
        let mut half = Batches::default();
        for (side, (key, value)) in
            records.into_iter().skip(if last { of - of / 2 } else { 0 }).take(of / 2)
        {
            let batch = side.of_batches(&mut half);
            match value {
                Some(value) => batch.put(key.clone(), value.clone()),
                None => batch.delete(key.clone()),
            }
        }
        let mut before = self.durable.clone();
        // The half may overwrite a corrupt record, whose corruption the undo must not bring back.
        for Damage { side, key, written, .. } in &self.damages {
            before.write(&side.put(key.clone(), written.clone()));
        }
        self.write(half);
        let undo = difference(&self.durable, &before);
        // A write of a single record is written completely or not at all.
        self.torn = (of > 1).then_some(Torn { there: of as u64 / 2, of: of as u64, undo });
    }

    pub(crate) fn write(&mut self, mut batches: Batches) {
        self.write_from(&mut batches);
    }

    /// Makes one write durable, and leaves the batches empty.
    pub(crate) fn write_from(&mut self, batches: &mut Batches) {
        self.durable.write_from(batches);
        if let Some(kept) = &mut self.kept {
            kept.reported += 1;
        }
        if self.torn.is_some() {
            // The peer continued after the torn write, so the tear can no longer be detected.
            self.torn = None;
        }
        if !self.damages.is_empty() {
            self.forget_overwritten();
        }
    }

    /// Forgets the damage of each record that was overwritten or deleted since it was damaged.
    fn forget_overwritten(&mut self) {
        let durable = &self.durable;
        self.damages.retain(|d| d.side.of(durable).get(&d.key) == Some(&d.returned));
    }

    /// Cuts the power. A random prefix of the unsynced writes survives. The caller
    /// [writes](Self::write_from) this prefix.
    pub(crate) fn power_off(
        &mut self,
        in_progress: Option<Batches>,
        rng: &mut WorldRng,
    ) -> Survivors {
        self.flush_planned = false;
        let mut unsynced = std::mem::take(&mut self.unsynced);
        unsynced.extend(in_progress);
        if unsynced.is_empty() {
            return Survivors::default();
        }
        let all = unsynced.len();
        let kept = usize::try_from(rng.below(all as u64 + 1)).unwrap_or(all);
        unsynced.truncate(kept);
        Survivors { lost: all - kept, kept: unsynced }
    }

    /// Sets a fault. Ignores [`DiskFault::Wipe`] and [`DiskFault::RollBack`]: for these faults the
    /// world calls [`replace`](Self::replace).
    pub(crate) fn set(&mut self, fault: DiskFault) {
        match fault {
            DiskFault::Slow { sync } => self.sync = Some(sync),
            DiskFault::Full => self.full = true,
            DiskFault::FailWrite => self.fails_write = true,
            DiskFault::FailSync => self.fails_sync = true,
            DiskFault::Tear => self.tears_next_write = true,
            DiskFault::Lie => self.start_lying(),
            DiskFault::Corrupt { record } => self.damage(record),
            DiskFault::KeepImage => self.image = Some(self.durable.clone()),
            DiskFault::Mend => self.mend(),
            DiskFault::Wipe | DiskFault::RollBack => {}
        }
    }

    /// Replaces the contents of the disk with an earlier state.
    pub(crate) fn replace(&mut self, durable: Engines) {
        self.durable = durable;
        self.damages.clear();
        self.torn = None;
        (self.inconsistent, self.set_back) = (false, true);
        if self.kept.take().is_some() {
            self.start_lying();
        }
    }

    /// Starts to lie: later writes are reported as durable, but a crash will undo them.
    fn start_lying(&mut self) {
        if self.kept.is_none() {
            let Self { durable, damages, torn, .. } = self.clone();
            self.kept = Some(RealContent { durable, damages, torn, reported: 0 });
        }
    }

    /// The number of writes that the disk has reported as durable, and that a crash would lose.
    pub(crate) fn reported(&self) -> usize {
        self.kept.as_ref().map_or(0, |kept| kept.reported)
    }

    /// A disk that lies about its syncs loses power. It loses all writes since it began to lie.
    pub(crate) fn lose_reported(&mut self) {
        if let Some(kept) = &mut self.kept {
            kept.reported = 0;
            let RealContent { durable, damages, torn, .. } = kept.clone();
            (self.durable, self.damages, self.torn) = (durable, damages, torn);
            self.set_back = true;
        }
    }

    pub(crate) fn image(&self) -> Option<&Engines> {
        self.image.as_ref()
    }

    /// Removes all faults of the disk. The writes that it falsely reported as durable become
    /// durable, damaged records get their original bytes back, and a torn write is undone.
    fn mend(&mut self) {
        self.kept = None;
        (self.sync, self.full) = (None, false);
        (self.fails_write, self.fails_sync, self.tears_next_write) = (false, false, false);
        if let Some(Torn { undo, .. }) = self.torn.take() {
            self.write(undo);
        }
        for Damage { side, key, written, .. } in std::mem::take(&mut self.damages) {
            self.durable.write(&side.put(key, written));
        }
    }

    /// Flips a bit of one record. `record` is its position among the records of both engines,
    /// modulo their number. A record that is already damaged does not change.
    fn damage(&mut self, record: u64) {
        let count = (self.durable.raft.len() + self.durable.kv.len()) as u64;
        let position = record.checked_rem(count).and_then(|at| usize::try_from(at).ok());
        let found = position.and_then(|at| records(&self.durable).nth(at));
        let Some((side, key, value)) = found.filter(|(side, key, _)| !self.is_damaged(*side, key))
        else {
            return;
        };
        let (key, value) = (key.clone(), value.clone());
        let mut bytes = value.to_vec();
        let middle = bytes.len() / 2;
        match bytes.get_mut(middle) {
            Some(byte) => *byte ^= 0x10,
            None => bytes.push(0x10),
        }
        let returned = Bytes::from(bytes);
        self.durable.write(&side.put(key.clone(), returned.clone()));
        let checksum = fingerprint(&value);
        self.damages.push(Damage { side, key, written: value, checksum, returned });
    }

    /// Returns true if a write is not synced yet.
    pub(crate) fn is_behind(&self) -> bool {
        !self.unsynced.is_empty()
    }

    /// Checks the checksums of the last write and of all records.
    ///
    /// # Errors
    /// Returns the first difference.
    pub(crate) fn verify(&self) -> Result<(), DiskError> {
        if self.inconsistent {
            return Err(DiskError::Inconsistent);
        }
        if let &Some(Torn { there, of, .. }) = &self.torn {
            return Err(DiskError::Torn { there, of });
        }
        for damage in &self.damages {
            let found = damage.side.of(&self.durable).get(&damage.key);
            let found = found.map(|value| fingerprint(value)).unwrap_or_default();
            if found != damage.checksum {
                let record = damage.side.name(&damage.key);
                return Err(DiskError::Damaged { record, found, written: damage.checksum });
            }
        }
        Ok(())
    }
}

impl Side {
    fn of(self, engines: &Engines) -> &MemEngine {
        match self {
            Self::Raft => &engines.raft,
            Self::Kv => &engines.kv,
        }
    }

    fn of_batches(self, batches: &mut Batches) -> &mut WriteBatch {
        match self {
            Self::Raft => &mut batches.raft,
            Self::Kv => &mut batches.kv,
        }
    }

    fn put(self, key: Key, value: Bytes) -> Batches {
        let mut batches = Batches::default();
        self.of_batches(&mut batches).put(key, value);
        batches
    }

    fn name(self, key: &[u8]) -> String {
        match (self, key_layout::raft_log_index(key), key_layout::user_key(key)) {
            (Self::Raft, Some(index), _) => format!("log entry {index}"),
            (Self::Raft, None, _) => "the state of the log".into(),
            (Self::Kv, _, Some((_, key))) => format!("key {}", String::from_utf8_lossy(key)),
            (Self::Kv, ..) => "the state of the region".into(),
        }
    }
}

fn records(engines: &Engines) -> impl Iterator<Item = (Side, &Key, &Bytes)> {
    let raft = engines.raft.iter().map(|(key, value)| (Side::Raft, key, value));
    raft.chain(engines.kv.iter().map(|(key, value)| (Side::Kv, key, value)))
}

/// Returns the writes that turn `old` into `new`.
pub(crate) fn difference(old: &Engines, new: &Engines) -> Batches {
    let of = |old: &MemEngine, new: &MemEngine| {
        let mut batch = WriteBatch::default();
        let gone = old.iter().filter(|(key, _)| new.get(key).is_none());
        gone.for_each(|(key, _)| batch.delete(key.clone()));
        let other = new.iter().filter(|(key, value)| old.get(key) != Some(value));
        other.for_each(|(key, value)| batch.put(key.clone(), value.clone()));
        batch
    };
    Batches { raft: of(&old.raft, &new.raft), kv: of(&old.kv, &new.kv) }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn write(key: &'static str, value: &'static str) -> Batches {
        let key = key_layout::data("default", key.as_bytes());
        Side::Kv.put(key, Bytes::from_static(value.as_bytes()))
    }

    fn value(disk: &Disk, key: &str) -> Option<Bytes> {
        disk.durable().kv.get(&key_layout::data("default", key.as_bytes())).cloned()
    }

    #[test]
    fn a_power_cut_loses_only_a_suffix_of_the_unsynced_writes() {
        let mut seen = std::collections::BTreeSet::new();
        for seed in 0..100 {
            let mut disk = Disk::default();
            disk.write(write("synced", "1"));
            disk.buffer(write("first", "1"));
            disk.buffer(write("second", "1"));
            let survivors = disk.power_off(Some(write("third", "1")), &mut WorldRng::new(seed));
            assert_eq!(survivors.kept.len() + survivors.lost, 3);
            survivors.kept.iter().for_each(|batches| disk.write(batches.clone()));
            let has = ["synced", "first", "second", "third"].map(|key| value(&disk, key).is_some());
            assert!(has.is_sorted_by(|a, b| a >= b), "{has:?}");
            assert_eq!(has.iter().filter(|has| **has).count(), 1 + survivors.kept.len());
            seen.insert(survivors.lost);
        }
        assert_eq!(seen.len(), 4, "each cut is possible");
    }

    #[test]
    fn a_disk_lies_until_it_is_mended() {
        let mut disk = Disk::default();
        disk.write(write("before", "1"));
        disk.set(DiskFault::Lie);
        for _ in 0..2 {
            disk.write(write("since", "1"));
            assert_eq!(disk.reported(), 1);
            assert!(value(&disk, "since").is_some(), "nobody notices before a crash");
            disk.lose_reported();
            assert_eq!(disk.reported(), 0);
            assert!(value(&disk, "before").is_some() && value(&disk, "since").is_none());
        }
        disk.write(write("since", "1"));
        disk.set(DiskFault::Mend);
        disk.lose_reported();
        assert!(value(&disk, "since").is_some());
    }

    #[test]
    fn a_damaged_record_is_named_until_it_is_overwritten_or_mended() {
        let mut disk = Disk::default();
        disk.write(write("a", "one"));
        disk.write(write("b", ""));
        assert_eq!(disk.verify(), Ok(()));
        disk.set(DiskFault::Corrupt { record: 2 });
        assert!(disk.verify().unwrap_err().to_string().starts_with("key a on its disk is damaged"));
        disk.write(write("a", "two"));
        assert_eq!(disk.verify(), Ok(()), "written anew");
        disk.set(DiskFault::Corrupt { record: 1 });
        assert!(disk.verify().unwrap_err().to_string().starts_with("key b"), "an empty value, too");
        disk.set(DiskFault::Mend);
        assert_eq!((disk.verify(), value(&disk, "b")), (Ok(()), Some(Bytes::new())));
        assert_eq!(value(&disk, "a").as_deref(), Some(&b"two"[..]));
    }

    #[test]
    fn of_a_torn_write_half_is_there_until_it_is_taken_back() {
        let mut disk = Disk::default();
        disk.write(write("a", "old"));
        disk.set(DiskFault::Tear);
        assert!(disk.accept().is_err() && disk.will_tear_next_write());
        let mut both = write("a", "new");
        both.kv.put(key_layout::data("default", b"b"), Bytes::from_static(b"new"));
        disk.write_half(&both, false);
        let has = |disk: &Disk| ["a", "b"].map(|key| value(disk, key));
        assert_eq!(has(&disk), [Some(Bytes::from_static(b"new")), None]);
        assert!(disk.verify().unwrap_err().to_string().contains("1 of 2 records"));
        disk.set(DiskFault::Mend);
        assert_eq!((disk.verify(), disk.accept()), (Ok(()), Ok(())));
        assert_eq!(has(&disk), [Some(Bytes::from_static(b"old")), None]);
        disk.write_half(&both, true);
        let new = Bytes::from_static(b"new");
        assert_eq!(has(&disk), [Some(Bytes::from_static(b"old")), Some(new)]);
        disk.set(DiskFault::Mend);
        disk.write_half(&write("a", "new"), true);
        assert_eq!((disk.verify(), has(&disk)[0].clone()), (Ok(()), Some("old".into())));
    }

    #[test]
    fn a_difference_makes_one_of_the_other() {
        let engines = |keys: &[&'static str], value| {
            let mut engines = Engines::default();
            keys.iter().for_each(|key| engines.write(&write(key, value)));
            engines
        };
        let (mut old, new) = (engines(&["a", "b"], "1"), engines(&["b", "c"], "2"));
        old.write(&difference(&old, &new));
        assert_eq!(old, new);
    }
}
