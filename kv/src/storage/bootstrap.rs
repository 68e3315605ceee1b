//! Creation of a store and its first region (TinyKV `bootstrap`).

use raft_core::EntryId;
use raft_core::eraftpb::HardState;
use raft_core::proto::metapb::Region;
use raft_core::proto::raft_serverpb::{
    PeerState, RaftApplyState, RaftLocalState, RaftTruncatedState, RegionLocalState, StoreIdent,
};

use crate::engine::{Batches, Engines};
use crate::error::Result;
use crate::error_detail::ErrorDetail;
use crate::key_layout;

/// The index before the first entry of a new region. It is not 0, so that a peer of a new region
/// differs from an empty peer that a membership change has added.
pub const INIT_LOG_INDEX: u64 = 5;
/// The term of the entry at [`INIT_LOG_INDEX`].
pub const INIT_LOG_TERM: u64 = 5;

/// Writes the identity of a new store (TinyKV `BootstrapStore`).
///
/// # Errors
/// Returns [`Error::Invalid`](crate::Error::Invalid) if the engines are not empty.
pub fn bootstrap_store(engines: &Engines, cluster_id: u64, store_id: u64) -> Result<Batches> {
    if !engines.raft.is_empty() || !engines.kv.is_empty() {
        return Err(ErrorDetail::StoreNotEmpty.into());
    }
    let mut batches = Batches::default();
    let ident = StoreIdent { cluster_id, store_id };
    batches.kv.put_message(key_layout::STORE_IDENT.into(), &ident);
    Ok(batches)
}

/// The identity of the store, or `None` if it was never written.
///
/// # Errors
/// Returns [`Error::Corrupt`](crate::Error::Corrupt) if the record cannot be decoded.
pub fn store_ident(engines: &Engines) -> Result<Option<StoreIdent>> {
    engines.kv.get_message(&key_layout::STORE_IDENT)
}

/// Writes the records of a new region. Its log is empty and starts after index 5 of term 5.
///
/// # Errors
/// Returns [`Error::Invalid`](crate::Error::Invalid) if the engines already contain the region.
pub fn bootstrap(engines: &Engines, region: &Region) -> Result<Batches> {
    bootstrap_after(engines, region, EntryId::new(INIT_LOG_TERM, INIT_LOG_INDEX))
}

/// Like [`bootstrap`], but the log starts after the entry `last`. For example, if `last` has index
/// 0 and term 0, the first entry gets index 1.
///
/// # Errors
/// See [`bootstrap`].
pub fn bootstrap_after(engines: &Engines, region: &Region, last: EntryId) -> Result<Batches> {
    if engines.kv.get(&key_layout::region_state(region.id)).is_some() {
        return Err(ErrorDetail::AlreadyBootstrapped.into());
    }
    let hard_state = HardState { term: last.term, vote: 0, commit: last.index };
    let raft_state = RaftLocalState {
        hard_state: Some(hard_state),
        last_index: last.index,
        last_term: last.term,
    };
    let truncated_state = Some(RaftTruncatedState { index: last.index, term: last.term });
    let apply_state = RaftApplyState { applied_index: last.index, truncated_state };
    let mut batches = Batches::default();
    batches.raft.put_message(key_layout::raft_state(region.id), &raft_state);
    batches.kv.put_message(key_layout::apply_state(region.id), &apply_state);
    batches.kv.put_message(key_layout::region_state(region.id), &region_state(region));
    Ok(batches)
}

/// Like [`bootstrap`], with a mark that the region is not final. If several stores start together,
/// each of them prepares a region, and all but one withdraw theirs (TinyKV `PrepareBootstrap`).
///
/// # Errors
/// See [`bootstrap`].
pub fn prepare_bootstrap(engines: &Engines, region: &Region) -> Result<Batches> {
    let mut batches = bootstrap(engines, region)?;
    batches.kv.put_message(key_layout::PREPARE_BOOTSTRAP.into(), &region_state(region));
    Ok(batches)
}

/// Deletes a prepared region, because another store was first (TinyKV `ClearPrepareBootstrap`).
pub fn clear_prepare_bootstrap(region_id: u64) -> Batches {
    let mut batches = clear_prepare_bootstrap_state();
    batches.raft.delete(key_layout::raft_state(region_id));
    batches.kv.delete(key_layout::apply_state(region_id));
    batches.kv.delete(key_layout::region_state(region_id));
    batches
}

/// Makes a prepared region final (TinyKV `ClearPrepareBootstrapState`).
pub fn clear_prepare_bootstrap_state() -> Batches {
    let mut batches = Batches::default();
    batches.kv.delete(key_layout::PREPARE_BOOTSTRAP.into());
    batches
}

fn region_state(region: &Region) -> RegionLocalState {
    let state = PeerState::Normal.into();
    RegionLocalState { state, region: Some(region.clone()), ..Default::default() }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::region::single_region;

    /// TinyKV's TestBootstrapStore.
    #[test]
    fn a_store_is_set_up_once_and_a_prepared_region_can_be_withdrawn() {
        let mut engines = Engines::default();
        assert_eq!(store_ident(&engines), Ok(None));
        engines.write(&bootstrap_store(&engines, 7, 1).unwrap());
        assert_eq!(store_ident(&engines), Ok(Some(StoreIdent { cluster_id: 7, store_id: 1 })));
        assert!(bootstrap_store(&engines, 7, 1).is_err(), "only once");

        let region = single_region(1, [1]);
        engines.write(&prepare_bootstrap(&engines, &region).unwrap());
        let has = |engines: &Engines| {
            [
                engines.kv.get(&key_layout::PREPARE_BOOTSTRAP).is_some(),
                engines.kv.get(&key_layout::region_state(1)).is_some(),
                engines.kv.get(&key_layout::apply_state(1)).is_some(),
                engines.raft.get(&key_layout::raft_state(1)).is_some(),
            ]
        };
        assert_eq!(has(&engines), [true; 4]);
        let mut final_one = engines.clone();
        final_one.write(&clear_prepare_bootstrap_state());
        assert_eq!(has(&final_one), [false, true, true, true]);
        assert!(bootstrap(&final_one, &region).is_err(), "only once");
        engines.write(&clear_prepare_bootstrap(1));
        assert_eq!(has(&engines), [false; 4]);
    }
}
