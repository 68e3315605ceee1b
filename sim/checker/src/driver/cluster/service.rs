//! The services above the peers: how slow they are, and when they take snapshots.

use raft_model::scenario::{WorldRng, mix};

use super::{Cluster, Input, position};
use crate::driver::error::ChildError;
use crate::driver::protocol::Question;

/// Makes the random numbers differ from those of the network.
const SALT: u64 = 0x0053_4552_5649_4345;
const DELAYS_US: [u64; 5] = [0, 0, 2_000, 30_000, 150_000];
const SNAPSHOT_INTERVALS: [u64; 4] = [0, 3, 5, 10];

/// The settings of a peer's service. They outlast its crashes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(in crate::driver) struct Service {
    /// The time that it takes for each entry or snapshot.
    pub(in crate::driver) delay_us: u64,
    /// It takes a snapshot at each index that is a multiple of this, before it reads on. 0 is never.
    pub(in crate::driver) snapshot_every: u64,
}

impl Service {
    /// A delay that lasts until a scenario ends it.
    pub(in crate::driver) const PAUSED: Self = Self { delay_us: 60_000_000, snapshot_every: 0 };
}

impl Cluster<'_> {
    pub(in crate::driver) fn set_service(
        &mut self,
        id: u64,
        service: Service,
    ) -> Result<(), ChildError> {
        let old = std::mem::replace(&mut self.services[position(id)], service);
        if self.history.hello.service && old != service {
            let (peer, Service { delay_us, snapshot_every }) = (self.number(id), service);
            self.ask(self.now_us, Question::Service { peer, delay_us, snapshot_every })?;
        }
        Ok(())
    }

    /// Gives each service random settings.
    pub(in crate::driver) fn draw_services(&mut self) -> Result<(), ChildError> {
        let mut rng = WorldRng::new(mix(self.seed, SALT));
        let snapshots = self.compacts && self.history.hello.snapshots;
        self.ids().try_for_each(|peer| {
            let (delay_us, interval) = (rng.pick(&DELAYS_US), rng.pick(&SNAPSHOT_INTERVALS));
            let snapshot_every = if snapshots { interval } else { 0 };
            self.set_service(peer, Service { delay_us, snapshot_every })
        })
    }

    pub(super) fn end_service_delays(&mut self) -> Result<(), ChildError> {
        self.ids().try_for_each(|peer| {
            self.set_service(peer, Service { delay_us: 0, ..self.services[position(peer)] })
        })
    }

    /// Asks a peer to take a snapshot of what it has applied.
    pub(in crate::driver) fn compact(&mut self, peer: u64) -> Result<(), ChildError> {
        self.offer(peer, Input::Compact)
    }
}
