//! `PeerStorage` under the storage kit of the core.

use bytes::Bytes;
use raft_core::storage_kit::{self, Fixture};

use super::*;
use crate::region::{role_in, single_region};

const REGION: u64 = 1;

/// The disk of a peer whose region starts after the entry `start`.
struct Disk {
    engines: Engines,
    start: EntryId,
}

impl Disk {
    fn open(&self) -> Result<PeerStorage> {
        let rules = StoreRules::default();
        match PeerStorage::open(&self.engines, REGION, rules) {
            Err(Error::NotBootstrapped(_)) => {
                PeerStorage::uninitialized(&self.engines, REGION, RegionEpoch::default(), rules)
            }
            opened => opened,
        }
    }

    fn change(&mut self, change: impl FnOnce(&mut Batches) -> Result<()>) -> Result<()> {
        let mut batches = Batches::default();
        change(&mut batches)?;
        self.engines.write(&batches);
        Ok(())
    }
}

fn peers_of(members: &ConfState) -> Vec<Peer> {
    let mut ids = [&members.voters[..], &members.voters_outgoing, &members.learners].concat();
    ids.sort_unstable();
    ids.dedup();
    let peer = |id| Peer { id, store_id: id, role: role_in(members, id).unwrap().into() };
    ids.into_iter().map(peer).collect()
}

impl Fixture for Disk {
    type Storage = PeerStorage;
    type Error = Error;

    fn create(&mut self, members: &ConfState) -> Result<PeerStorage> {
        self.engines = Engines::default();
        if !members.voters.is_empty() {
            let region = single_region(REGION, members.voters.clone());
            self.engines.write(&bootstrap_after(&self.engines, &region, self.start)?);
        }
        self.open()
    }

    fn write(&mut self, storage: &mut PeerStorage, ready: &Ready) -> Result<()> {
        let Some(snapshot) = &ready.snapshot else {
            return self.change(|batches| storage.save(ready, batches));
        };
        let members = snapshot.metadata.as_ref().and_then(|metadata| metadata.conf_state.as_ref());
        let region = Region { peers: peers_of(members.unwrap()), ..single_region(REGION, []) };
        let installation = Installation { region, former_peers: Vec::new(), records: Vec::new() };
        self.change(|batches| storage.install(snapshot, installation, ready, batches))
    }

    fn apply(
        &mut self,
        storage: &mut PeerStorage,
        entry: &Entry,
        members: Option<&ConfState>,
    ) -> Result<()> {
        self.change(|batches| {
            if let Some(members) = members {
                storage.set_members(members.clone(), &peers_of(members), 1, &mut batches.kv);
            }
            storage.set_applied(entry.index, &mut batches.kv);
            Ok(())
        })
    }

    fn create_snapshot(&mut self, _: &mut PeerStorage, _: u64, _: Bytes) -> Result<()> {
        Ok(())
    }

    fn compact(&mut self, storage: &mut PeerStorage, index: u64) -> Result<()> {
        self.change(|batches| {
            assert!(storage.compact(EntryId::new(storage.term(index)?, index), batches));
            storage.set_applied(storage.applied_index(), &mut batches.kv);
            Ok(())
        })
    }

    fn reopen(&mut self, _: PeerStorage) -> Result<PeerStorage> {
        self.open()
    }

    fn writes_atomically(&self) -> bool {
        true
    }

    fn keeps_snapshot_data(&self) -> bool {
        false
    }
}

fn assert_passes(seeds: u64) {
    for start in [EntryId::new(INIT_LOG_TERM, INIT_LOG_INDEX), EntryId::default()] {
        for seed in 0..seeds {
            let mut disk = Disk { engines: Engines::default(), start };
            if let Some(failure) = storage_kit::check(&mut disk, seed).first() {
                panic!("start {start}, seed {seed}: {failure}");
            }
        }
    }
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn the_storage_of_a_peer_passes_the_kit() {
    assert_passes(5);
}

#[test]
fn the_storage_of_a_peer_passes_the_kit_with_one_seed() {
    assert_passes(1);
}
