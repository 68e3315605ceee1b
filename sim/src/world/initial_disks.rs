//! The disks that one run leaves and another one starts from.

use std::collections::BTreeMap;

use raft_kv::Engines;

use super::{Resume, World};
use crate::scenario::initial_disks::{DiskContents, InitialDisks};
use crate::sorting;

impl InitialDisks {
    /// The disks of this world after a power cut at this moment.
    pub fn of(world: &World) -> Self {
        Self {
            now_us: world.now_us(),
            epoch: world.epoch() + 1,
            last_request: world.last_request(),
            disks: world.nodes().map(|(_, node)| DiskContents::of(node.disk())).collect(),
        }
    }

    /// Builds the initial disks of `stores` stores from `resume`, so that the scenario describes
    /// the whole run. A store that `resume` lacks gets an empty disk.
    pub fn of_resume(resume: &Resume, stores: u64) -> Self {
        let empty = Engines::default();
        let disk = |id| DiskContents::of(resume.disks.get(&id).unwrap_or(&empty));
        Self {
            now_us: resume.now_us,
            epoch: resume.epoch,
            last_request: resume.last_request,
            disks: (1..=stores).map(disk).collect(),
        }
    }

    /// Converts the disks to a [`Resume`], from which a world can start.
    pub(crate) fn to_resume(&self) -> Resume {
        let disks: BTreeMap<u64, Engines> =
            sorting::inserted((1..).zip(self.disks.iter().map(DiskContents::engines)));
        let Self { now_us, epoch, last_request, .. } = *self;
        Resume { now_us, epoch, last_request, disks }
    }
}
