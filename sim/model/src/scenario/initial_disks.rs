//! The disks with which a run starts, if it continues an earlier one.

use std::sync::Arc;

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use bytes::Bytes;
use raft_kv::{Batches, Engines, Key, MemEngine, WriteBatch};
use serde::de::{Error as _, SeqAccess, Visitor};
use serde::ser::SerializeSeq as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::input::bounded;
use crate::scenario::{HOUR_US, Quantity, STORES_MAX, ScenarioError, in_range};

/// Maximum number of records in one engine.
const RECORDS_MAX: usize = 100_000;
const KEY_BYTES_MAX: usize = 1 << 10;
const VALUE_BYTES_MAX: usize = 1 << 20;
/// Maximum number of corrupt records that are listed for a disk. One is enough to stop its peer.
pub const CORRUPT_MAX: usize = 64;
/// Maximum size of all disks together. A shared file is smaller than this limit.
const BYTES_MAX: usize = 4 << 20;
/// The latest start time: a century. The limit keeps sums of times from overflowing.
const NOW_US_MAX: u64 = 100 * 366 * 24 * HOUR_US;
/// The epoch is the upper half of a peer's incarnation.
const EPOCH_MAX: u64 = 0xffff_ffff;
/// Upper bound for the last request id, so that later ids do not overflow.
const REQUEST_MAX: u64 = 1 << 48;

/// The state that an earlier run left after a power cut. Every peer starts from its disk.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct InitialDisks {
    /// Virtual time of the power cut. Earlier commands of the scenario are not repeated.
    pub now_us: u64,
    /// Number of power cuts so far. The world's random numbers depend on this number.
    pub epoch: u64,
    /// Number of the last request.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub last_request: u64,
    /// The disks of the stores, in the order of their ids.
    #[serde(deserialize_with = "bounded::list::<_, _, STORES_MAX>")]
    pub disks: Vec<DiskContents>,
}

/// The content of the disk of one store.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DiskContents {
    /// The engine with the log.
    pub raft: Records,
    /// The engine with the state machine.
    pub kv: Records,
    /// What is wrong with the disk. `raft` and `kv` hold the records that a repair would leave.
    #[serde(default, skip_serializing_if = "DiskDamage::is_none")]
    pub damage: DiskDamage,
}

/// What faults have done to a disk. Unlike the faults themselves, it outlasts a power cut.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct DiskDamage {
    /// If the last write is torn: how many of its records reached the disk, and how many it had.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub torn: Option<(u64, u64)>,
    /// The corrupt records, numbered as in [`DiskFault::Corrupt`](super::DiskFault::Corrupt).
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[serde(deserialize_with = "bounded::list::<_, _, CORRUPT_MAX>")]
    pub corrupt: Vec<u64>,
    /// The records contradict those of the other peers, and no repair can restore them.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub inconsistent: bool,
    /// The disk was wiped or rolled back, or it lies about its syncs.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub untrusted: bool,
}

impl DiskDamage {
    pub fn is_none(&self) -> bool {
        *self == Self::default()
    }
}

/// The records of an engine in the order of their keys. In JSON they are a list in which keys and
/// values alternate, each in base64 with the URL alphabet and without padding. Clones share the
/// records, because a world is cloned often and keeps its initial disks.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Records(Arc<Vec<(Bytes, Bytes)>>);

#[allow(clippy::trivially_copy_pass_by_ref, reason = "serde wants it so")]
fn is_zero(number: &u64) -> bool {
    *number == 0
}

impl InitialDisks {
    /// Refuses disks that are too large, or too many. The records are not checked: a peer that
    /// cannot start from its disk stops by itself.
    pub(crate) fn validate(&self, stores: u64) -> Result<(), ScenarioError> {
        self.validate_numbers()?;
        in_range(Quantity::NumberOfDisks, self.disks.len() as u64, stores, stores)?;
        let engines = || self.disks.iter().flat_map(|disk| [&disk.raft.0, &disk.kv.0]);
        let records = || engines().flat_map(|records| records.iter());
        for (key, value) in records() {
            in_range(Quantity::LengthOfRecordKey, key.len() as u64, 1, KEY_BYTES_MAX as u64)?;
            in_range(Quantity::LengthOfRecord, value.len() as u64, 0, VALUE_BYTES_MAX as u64)?;
        }
        for engine in engines() {
            in_range(Quantity::NumberOfRecords, engine.len() as u64, 0, RECORDS_MAX as u64)?;
        }
        let bytes: usize = records().map(|(key, value)| key.len() + value.len()).sum();
        in_range(Quantity::BytesOfDisks, bytes as u64, 0, BYTES_MAX as u64)
    }

    /// Refuses start values that are so high that they could overflow during the run.
    pub fn validate_numbers(&self) -> Result<(), ScenarioError> {
        in_range(Quantity::TimeOfStart, self.now_us, 0, NOW_US_MAX)?;
        in_range(Quantity::NumberOfPowerCuts, self.epoch, 0, EPOCH_MAX)?;
        in_range(Quantity::NumberOfLastRequest, self.last_request, 0, REQUEST_MAX)
    }
}

impl DiskContents {
    pub fn of(engines: &Engines, damage: DiskDamage) -> Self {
        Self { raft: Records::of(&engines.raft), kv: Records::of(&engines.kv), damage }
    }

    pub fn engines(&self) -> Engines {
        let mut engines = Engines::default();
        engines.write(&Batches { raft: self.raft.batch(), kv: self.kv.batch() });
        engines
    }
}

impl Records {
    fn of(engine: &MemEngine) -> Self {
        let bytes = |(key, value): (&Key, &Bytes)| (key.to_bytes(), value.clone());
        engine.iter().map(bytes).collect()
    }

    fn batch(&self) -> WriteBatch {
        let mut batch = WriteBatch::default();
        for (key, value) in self.iter() {
            batch.put(Key::from(key), value.clone());
        }
        batch
    }

    /// The keys and values of all records.
    pub fn iter(&self) -> impl Iterator<Item = (&Bytes, &Bytes)> {
        self.0.iter().map(|(key, value)| (key, value))
    }
}

impl FromIterator<(Bytes, Bytes)> for Records {
    fn from_iter<I: IntoIterator<Item = (Bytes, Bytes)>>(records: I) -> Self {
        Self(Arc::new(records.into_iter().collect()))
    }
}

impl Serialize for Records {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        let mut list = to.serialize_seq(Some(self.0.len() * 2))?;
        for (key, value) in self.iter() {
            list.serialize_element(&URL_SAFE_NO_PAD.encode(key))?;
            list.serialize_element(&URL_SAFE_NO_PAD.encode(value))?;
        }
        list.end()
    }
}

impl<'de> Deserialize<'de> for Records {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        from.deserialize_seq(Pairs)
    }
}

struct Pairs;

impl<'de> Visitor<'de> for Pairs {
    type Value = Records;

    fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("alternating record keys and values, each in base64")
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut from: A) -> Result<Records, A::Error> {
        let bytes = |text: String| {
            let bytes = URL_SAFE_NO_PAD.decode(&text).ok();
            bytes.map(Bytes::from).ok_or_else(|| A::Error::custom("a record is not valid base64"))
        };
        let mut records = Vec::new();
        while let Some(key) = from.next_element()? {
            let value = from.next_element()?;
            let value = value.ok_or_else(|| A::Error::custom("a record is missing its value"))?;
            if records.len() == RECORDS_MAX {
                return Err(A::Error::custom("too many records"));
            }
            records.push((bytes(key)?, bytes(value)?));
        }
        Ok(Records(Arc::new(records)))
    }
}
