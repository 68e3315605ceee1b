//! The state apart from its cluster, as a backup file.
//!
//! A backup is `MAGIC`, a `RaftSnapshotData` with the records, an [`Origin`], and a checksum of
//! all three. Release 0.4.0 writes no origin, and skips it as unknown fields.

use prost::Message;
use raft_core::proto::raft_serverpb::{KeyValue, RaftSnapshotData};
use raft_kv::{MemEngine, Record, key_layout};

use crate::error::{Error, Result};
use crate::state::{IDEMPOTENCY_FAMILY, USER_FAMILY};

/// Its last byte is the version of the format.
const MAGIC: &[u8] = b"RAFTBAK1";

/// Where records come from. Its tags are far from those of `RaftSnapshotData`.
#[derive(Clone, Message)]
pub(crate) struct Origin {
    #[prost(string, optional, tag = "1000")]
    pub(crate) program: Option<String>,
    #[prost(fixed64, optional, tag = "1001")]
    pub(crate) cluster: Option<u64>,
    /// The last entry that they include.
    #[prost(uint64, tag = "1002")]
    pub(crate) index: u64,
    /// True if no majority has confirmed them, so they may lack acknowledged writes.
    #[prost(bool, tag = "1003")]
    pub(crate) is_stale: bool,
}

/// The user's tables and the idempotency keys. Values are shared, not copied.
pub(crate) fn records(stored: &MemEngine) -> Vec<Record> {
    let ranges = [USER_FAMILY, IDEMPOTENCY_FAMILY].map(key_layout::family);
    let records = ranges.iter().flat_map(|(start, end)| stored.range(start, end));
    records.map(|(key, value)| (key.clone(), value.clone())).collect()
}

pub(crate) fn encode(records: Vec<Record>, origin: &Origin) -> Vec<u8> {
    let data = records.into_iter().map(|(key, value)| KeyValue { key: key.to_bytes(), value });
    let mut file = MAGIC.to_vec();
    RaftSnapshotData { data: data.collect(), ..Default::default() }.encode_raw(&mut file);
    origin.encode_raw(&mut file);
    file.extend(crc32fast::hash(&file).to_be_bytes());
    file
}

pub(crate) fn decode(file: &[u8]) -> Result<(Vec<Record>, Origin)> {
    if !file.starts_with(MAGIC) {
        return Err(Error::Config(
            "the file is not a backup, or was written by a newer version".into(),
        ));
    }
    let content =
        file.split_last_chunk().filter(|(rest, sum)| crc32fast::hash(rest).to_be_bytes() == **sum);
    let body = content.and_then(|(rest, _)| rest.strip_prefix(MAGIC));
    let parts = body.and_then(|it| RaftSnapshotData::decode(it).ok().zip(Origin::decode(it).ok()));
    let (data, origin) = parts
        .ok_or_else(|| Error::Damaged("the backup is incomplete or has been modified".into()))?;
    Ok((data.data.into_iter().map(|pair| (pair.key.into(), pair.value)).collect(), origin))
}
