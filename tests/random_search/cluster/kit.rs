//! The storage kit's verdict on each storage of the search. The search demands more of a cluster
//! whose storages pass, so it also notices a kit that accepts too much.

use std::sync::OnceLock;

use raft_core::bytes::Bytes;
use raft_core::eraftpb::{ConfState, Entry};
use raft_core::storage_kit::{self, Fixture};
use raft_core::{Ready, StorageError};
use raft_test_support::{App, Disk, Liberty, Methods, Write};

type Result<T = ()> = std::result::Result<T, StorageError>;

pub(crate) fn passes_the_kit(liberty: Liberty) -> bool {
    static VERDICTS: [OnceLock<bool>; Liberty::ALL.len()] = [const { OnceLock::new() }; _];
    *VERDICTS[liberty as usize]
        .get_or_init(|| storage_kit::check(&mut Plain(liberty), 0).is_empty())
}

struct Plain(Liberty);

impl Fixture for Plain {
    type Storage = Disk;
    type Error = StorageError;

    fn create(&mut self, members: &ConfState) -> Result<Disk> {
        let mut disk = Disk::plain(members.clone(), self.0);
        disk.methods =
            if self.0 == Liberty::MembersIndex { Methods::All } else { Methods::Required };
        Ok(disk)
    }

    fn write(&mut self, disk: &mut Disk, ready: &Ready) -> Result {
        if let Some(snapshot) = &ready.snapshot {
            disk.app = App::of(snapshot);
        }
        if let Some(members) = ready.first_members.clone() {
            disk.set_first_members(*members);
        }
        disk.write(0, Write::all_of(ready))
    }

    fn apply(&mut self, disk: &mut Disk, entry: &Entry, members: Option<&ConfState>) -> Result {
        disk.app.apply(entry);
        members.into_iter().for_each(|members| disk.set_members(members.clone()));
        Ok(())
    }

    fn create_snapshot(&mut self, disk: &mut Disk, _: u64, _: Bytes) -> Result {
        disk.store_app(None)
    }

    fn compact(&mut self, disk: &mut Disk, index: u64) -> Result {
        disk.write(0, vec![Write::Compact(index)])
    }

    fn reopen(&mut self, disk: Disk) -> Result<Disk> {
        Ok(disk)
    }

    fn wait_for_snapshot(&mut self, disk: &mut Disk) -> Result {
        if disk.is_creating_snapshot() { disk.store_app(None) } else { Ok(()) }
    }

    fn keeps_snapshot_data(&self) -> bool {
        false
    }
}
