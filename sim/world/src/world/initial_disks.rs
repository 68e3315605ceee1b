//! The disks that one run leaves and another one starts from.

use std::collections::BTreeMap;

use raft_kv::Engines;
use raft_model::scenario::{DiskContents, InitialDisks};
use raft_model::sorting;

use super::{Resume, World};

impl World {
    /// The disks after a power cut at this moment.
    pub fn disks_after_power_cut(&self) -> InitialDisks {
        InitialDisks {
            now_us: self.now_us(),
            epoch: self.epoch() + 1,
            last_request: self.last_request(),
            disks: self.nodes().map(|(_, node)| DiskContents::of(node.disk())).collect(),
        }
    }
}

impl Resume {
    /// The initial disks of `stores` stores, so that a scenario describes the whole run. A store
    /// that is missing here gets an empty disk.
    pub fn initial_disks(&self, stores: u64) -> InitialDisks {
        let empty = Engines::default();
        let disk = |id| DiskContents::of(self.disks.get(&id).unwrap_or(&empty));
        InitialDisks {
            now_us: self.now_us,
            epoch: self.epoch,
            last_request: self.last_request,
            disks: (1..=stores).map(disk).collect(),
        }
    }

    /// What a world starts from, if its scenario has these disks.
    pub(crate) fn of(start: &InitialDisks) -> Self {
        let disks: BTreeMap<u64, Engines> =
            sorting::inserted((1..).zip(start.disks.iter().map(DiskContents::engines)));
        let InitialDisks { now_us, epoch, last_request, .. } = *start;
        Self { now_us, epoch, last_request, disks }
    }
}
