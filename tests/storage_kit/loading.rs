//! The function with which `docs/library.md` loads a `MemStorage`.

use raft_core::eraftpb::{ConfState, Entry, HardState, Snapshot};
use raft_core::{EntryId, MemStorage, Storage as _, StorageError};

/// What the application has read from its disk.
pub(crate) struct Files {
    snapshot: Option<Snapshot>,
    /// Those of `first_start`. A new peer has none.
    first_members: ConfState,
    entries: Vec<Entry>,
    hard_state: HardState,
    /// The latest result of `apply_conf_change`, and the index of its entry.
    members: Option<(u64, ConfState)>,
}

pub(crate) fn load(files: Files) -> Result<MemStorage, StorageError> {
    let mut storage = MemStorage::new();
    match files.snapshot {
        Some(snapshot) => storage.apply_snapshot(snapshot)?,
        None => storage.set_first_members(files.first_members),
    }
    storage.append(&files.entries)?;
    storage.set_hard_state(files.hard_state);
    if let Some((index, members)) = files.members {
        storage.set_members(index, members);
    }
    Ok(storage)
}

impl Files {
    pub(crate) fn of(storage: &MemStorage) -> Self {
        let (state, snapshot) = (storage.initial_state().unwrap(), storage.snapshot().unwrap());
        Self {
            snapshot: Some(snapshot).filter(|it| EntryId::of_snapshot(it).index > 0),
            first_members: storage.earlier_members(0).unwrap_or_default().1,
            entries: storage.all_entries().to_vec(),
            hard_state: state.hard_state,
            members: storage.members_index().map(|index| (index, state.conf_state)),
        }
    }
}

#[test]
fn the_manual_shows_this_function() {
    let (_, manual) = include_str!("../../docs/library.md").split_once("## Loading a").unwrap();
    let code = manual.split("```rust\n").nth(1).and_then(|rest| rest.split("```").next()).unwrap();
    assert!(code.contains("fn load"));
    assert!(include_str!("loading.rs").replace("pub(crate) ", "").contains(code));
}
