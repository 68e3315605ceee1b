//! The state apart from its cluster: as a backup file, or from the survivors of a lost majority.
//!
//! A backup is `MAGIC`, a `RaftSnapshotData` with the records, an [`Origin`], and a checksum of
//! all three. Release 0.4.0 writes no origin, and skips it as unknown fields.

use prost::Message;
use raft_core::eraftpb::Entry;
use raft_core::proto::raft_serverpb::{KeyValue, RaftSnapshotData};
use raft_core::{EntryId, RaftLog};
use raft_kv::{Engines, MemEngine, PeerStorage, Record, StoreRules, WriteBatch, key_layout};

use crate::bootstrap::REGION;
use crate::error::{Error, Result};
use crate::identity::Identity;
use crate::lineage::LastRound;
use crate::machine::{self, Program};
use crate::state::{IDEMPOTENCY_FAMILY, State, USER_FAMILY};
use crate::wire::Call;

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

/// Applies the whole log of the best survivor: the newest one that has every entry known to be
/// committed. `docs/library.md` gives the reasons.
pub(crate) fn recover(survivors: &[Engines], program: Program) -> Result<Vec<Record>> {
    let damaged = |error: &dyn std::error::Error| Error::Damaged(error.to_string());
    let (mut cluster, mut committed, mut logs) = (None, EntryId::default(), Vec::new());
    for engines in survivors {
        let identity = Identity::load(engines)?;
        if identity.cluster == 0
            || identity.removed
            || *cluster.get_or_insert(identity.cluster) != identity.cluster
        {
            return Err(Error::Config(
                "the surviving members do not all belong to the same cluster".into(),
            ));
        }
        if identity.lost_by_leader.is_some() && survivors.len() > 1 {
            return Err(Error::Config(format!(
                "member {} has acknowledged writes that later leaders have lacked: recover from \
                 its folder alone to keep them, or leave it out to keep the later ones",
                identity.id
            )));
        }
        let storage = PeerStorage::open(engines, REGION, StoreRules::default())?;
        let index = storage.hard_state().commit;
        let log = RaftLog::new(storage).map_err(|it| damaged(&it))?;
        committed = committed.max(EntryId::new(log.term(index).map_err(|it| damaged(&it))?, index));
        logs.push((log, identity.differs_at.is_none()));
    }
    let complete = logs.iter().map(|(log, _)| log).filter(|log| log.holds(committed));
    let none = || Error::Config("no surviving members specified".into());
    let log = complete.max_by_key(|log| log.last_id().ok()).ok_or_else(none)?;
    let first = log.first_index().map_err(|it| damaged(&it))?;
    // The log can continue the state of any survivor that reaches up to it.
    let states = logs.iter().map(|(log, is_intact)| (*is_intact, log.storage()));
    let (is_intact, base) = states
        .filter(|(_, it)| it.applied_index() + 1 >= first)
        .max_by_key(|(is_intact, it)| (*is_intact, it.applied_index()))
        .ok_or_else(none)?;
    if !is_intact {
        tracing::warn!("the only usable state had diverged from the majority");
    }
    let (mut state, mut last) = (base.kv().clone(), base.applied_index());
    for entry in log.all_entries().map_err(|it| damaged(&it))? {
        if entry.index <= last {
            continue;
        }
        let writes = replay(&entry, entry.index <= committed.index, program, &state)?;
        if !follows(&state, &writes) {
            tracing::warn!("entry {} is of a leader that has lacked earlier writes", entry.index);
            break;
        }
        state.write_owned(writes);
        last = entry.index;
    }
    tracing::info!(
        "recovered the log up to entry {last}; the survivors' highest known commit index was {}",
        committed.index
    );
    Ok(records(&state))
}

/// Returns false for the writes of a leader that has lacked some of `stored`. A member logs them
/// before it notices that.
fn follows(stored: &MemEngine, writes: &WriteBatch) -> bool {
    let mut state = State::new(stored, 0, 0);
    let last = LastRound::of(&state);
    writes.iter().for_each(|(key, value)| state.write(key.to_vec(), value.cloned()));
    last.is_none_or(|it| it.leads_to(&state))
}

/// Release 0.4.0 has logged commands before they ran, so a panic may be what ended the cluster.
/// But a member without a backlog applies entries before it stores their commit index. So a command
/// that is known to be committed counts as acknowledged, and is never left out.
fn replay(
    entry: &Entry,
    is_committed: bool,
    program: Program,
    state: &MemEngine,
) -> Result<WriteBatch> {
    let Some(payload) = machine::payload(entry) else { return Ok(WriteBatch::default()) };
    let run = |call: &Call, state: &mut State<'_>| match (program.execute)(&call.json, state) {
        Err(reason) if is_committed => Err(format!(
            "{reason}. It may have been acknowledged: recover with a version that can run it"
        )),
        Err(panic) if (program.decodes)(&call.json) => {
            tracing::warn!("skipped: {panic}");
            Ok(Err(panic))
        }
        result => result,
    };
    machine::apply(entry.index, &payload, state, &run).map_err(Error::Apply)
}
