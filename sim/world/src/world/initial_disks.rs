//! The disks that one run leaves and another one starts from.

use std::collections::BTreeMap;

use raft_kv::Engines;
use raft_model::scenario::{DiskContents, DiskDamage, InitialDisks};
use raft_model::sorting;

use super::hardware::Node;
use super::{Resume, World};

impl World {
    /// The disks after a power cut at this moment.
    pub fn disks_after_power_cut(&self) -> InitialDisks {
        let disk = |node: &Node| DiskContents::of(&node.repaired_disk(), node.disk_damage());
        InitialDisks {
            now_us: self.now_us(),
            epoch: self.epoch() + 1,
            last_request: self.last_request(),
            disks: self.nodes().map(|(_, node)| disk(node)).collect(),
        }
    }

    /// Gives a machine the damage that its disk had before the power cut.
    pub(super) fn restore_damage(&mut self, id: u64, damage: &DiskDamage) {
        let Some(node) = self.nodes.get_mut(id) else { return };
        node.disk.restore(damage);
        if damage.untrusted {
            self.checker.disable();
        }
    }
}

impl Resume {
    /// The initial disks of `stores` stores, so that a scenario describes the whole run. A store
    /// that is missing here gets an empty disk.
    pub fn initial_disks(&self, stores: u64) -> InitialDisks {
        let empty = Engines::default();
        let disk = |id| {
            let damage = self.damage.get(&id).cloned().unwrap_or_default();
            DiskContents::of(self.disks.get(&id).unwrap_or(&empty), damage)
        };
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
        let damage = sorting::inserted((1..).zip(start.disks.iter().map(|it| it.damage.clone())));
        let InitialDisks { now_us, epoch, last_request, .. } = *start;
        Self { now_us, epoch, last_request, disks, damage }
    }
}
