//! The state of a cluster from the files of its stopped members.

use raft_core::eraftpb::Entry;
use raft_core::{EntryId, RaftLog};
use raft_kv::{Engines, MemEngine, PeerStorage, Record, StoreRules, WriteBatch, key_layout};

use crate::bootstrap::REGION;
use crate::error::{Error, Result};
use crate::identity::Identity;
use crate::lineage::LastRound;
use crate::machine::{self, Program};
use crate::state::{CLUSTER_FAMILY, State};
use crate::wire::Call;
use crate::{backup, writes};

struct Survivor {
    identity: Identity,
    log: RaftLog<PeerStorage>,
    committed: EntryId,
    /// The cluster's own tables at `committed`.
    lineage: MemEngine,
}

/// The records with every write that a survivor knows to be committed.
pub(crate) fn recover(disks: &[Engines], program: Program) -> Result<Vec<Record>> {
    let survivors = disks.iter().map(Survivor::open).collect::<Result<Vec<_>>>()?;
    let survivors = Vec::from_iter(&survivors);
    let clusters = Vec::from_iter(survivors.iter().map(|it| it.identity.cluster));
    if clusters.windows(2).any(|it| it[0] != it[1]) {
        return Err(not_one_cluster());
    }
    let mut pairs = survivors.iter().flat_map(|one| survivors.iter().map(move |it| (one, it)));
    if let Some((one, _)) = pairs.find(|(a, b)| !a.is_in(&b.lineage) && !b.is_in(&a.lineage)) {
        return Err(forked(one));
    }
    // After a start from an old copy, the log with the highest term may lack writes.
    let has_all = |state: &MemEngine| survivors.iter().all(|it| it.is_in(state));
    let mut state = apply_best_log(&survivors, program)?;
    if !has_all(&state)
        && let Some(&complete) = survivors.iter().find(|it| has_all(&it.lineage))
    {
        tracing::warn!("that log lacks writes, so only member {} counts", complete.identity.id);
        let given_up = LastRound::of(&State::new(&state, 0, 0));
        state = apply_best_log(&[complete], program)?;
        if given_up.is_some_and(|it| !it.leads_to(&State::new(&state, 0, 0))) {
            return Err(forked(complete));
        }
    }
    Ok(backup::records(&state))
}

impl Survivor {
    fn open(engines: &Engines) -> Result<Self> {
        let identity = Identity::load(engines)?;
        if identity.cluster == 0 || identity.removed {
            return Err(not_one_cluster());
        }
        let storage = PeerStorage::open(engines, REGION, StoreRules::default())?;
        let (index, applied) = (storage.hard_state().commit, storage.applied_index());
        let (start, end) = key_layout::family(CLUSTER_FAMILY);
        let rows = storage.kv().range(&start, &end).map(|(key, it)| (key.clone(), it.clone()));
        let mut lineage = MemEngine::from_iter(rows);
        let log = RaftLog::new(storage).map_err(damaged)?;
        let entries = log.all_entries().map_err(damaged)?;
        let due = entries.iter().filter(|it| it.index > applied && it.index <= index);
        for payload in due.filter_map(machine::payload) {
            lineage.write_owned(writes::apply(&payload, &lineage).unwrap_or_default());
        }
        let committed = EntryId::new(log.term(index).map_err(damaged)?, index);
        Ok(Self { identity, log, committed, lineage })
    }

    /// Returns true if `state` has every write that this member knows to be committed.
    fn is_in(&self, state: &MemEngine) -> bool {
        let last = LastRound::of(&State::new(&self.lineage, 0, 0));
        last.is_none_or(|it| it.leads_to(&State::new(state, 0, 0)))
    }
}

/// Applies the whole log of the best survivor: the newest one that has every entry known to be
/// committed. `docs/library.md` gives the reasons.
fn apply_best_log(survivors: &[&Survivor], program: Program) -> Result<MemEngine> {
    let committed = survivors.iter().map(|it| it.committed).max().unwrap_or_default();
    let complete = survivors.iter().filter(|it| it.log.holds(committed));
    let none = || Error::Config("no surviving members specified".into());
    let best = complete.max_by_key(|it| it.log.last_id().ok()).ok_or_else(none)?;
    let (log, first) = (&best.log, best.log.first_index().map_err(damaged)?);
    // The log can continue the state of any survivor that reaches up to it, unless the members have
    // forked. Its own state is certain, but commands of release 0.4.0 should not run again.
    let rank = |it: &Survivor| {
        let is_own = it.identity.id == best.identity.id && it.identity.logs_writes;
        (it.identity.differs_at.is_none(), is_own, it.log.storage().applied_index())
    };
    let states = survivors.iter().filter(|it| it.log.storage().applied_index() + 1 >= first);
    let base = states.max_by_key(|it| rank(it)).ok_or_else(none)?;
    let (is_intact, base) = (base.identity.differs_at.is_none(), base.log.storage());
    if !is_intact {
        tracing::warn!("the only usable state had diverged from the majority");
    }
    let (mut state, mut last) = (base.kv().clone(), base.applied_index());
    for entry in log.all_entries().map_err(damaged)? {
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
    Ok(state)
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

fn forked(one: &Survivor) -> Error {
    Error::Config(format!(
        "member {} and another each have writes that the other lacks, because a member has started \
         from an old copy. Recover from its folder alone, or from the others",
        one.identity.id
    ))
}

fn not_one_cluster() -> Error {
    Error::Config("the surviving members do not all belong to the same cluster".into())
}

fn damaged(error: impl std::error::Error) -> Error {
    Error::Damaged(error.to_string())
}
