//! The end of a run: the faults stop, and a client waits for one write.

use bytes::Bytes;
use raft_test_support::Fatal;

use super::{Cluster, FOREVER, Packet};
use crate::counts::Count;
use crate::node::{Node, PROBE};
use crate::peer::Call;
use crate::plan::RECOVERY_TICKS;

impl Cluster {
    /// Ends the faults, and counts the ticks until a new write is applied.
    pub(super) fn recover(&mut self) -> Result<(), Fatal> {
        let hung = self.leader().filter(|_| self.shared.plan.hangs_leader);
        self.shared.plan = self.shared.plan.recovered();
        self.network.heal();
        self.running.values_mut().for_each(Node::speed_up);
        let in_flight = self.network.take_all(|_| true);
        self.network
            .send_all(in_flight.into_iter().map(|packet| Packet { arrives_at: 0, ..packet }));
        if let Some(leader) = hung {
            self.shared.note(leader, format_args!("the disk hangs"));
            (self.slow_disks, self.shared.plan.flush_ticks) = (vec![leader], (FOREVER, FOREVER));
            self.call(leader, Call::HangDisk)?;
        }
        let under_load = self.shared.counts;
        while !self.shared.has_recovered && self.shared.counts[Count::Wait] < RECOVERY_TICKS {
            self.tick()?;
            self.shared.counts[Count::Wait] += 1;
        }
        // A core that recovers later must not get more time for these.
        for count in [Count::WritesApplied, Count::ReadsAnswered, Count::EntriesRead] {
            self.shared.counts[count] = under_load[count];
        }
        Ok(())
    }

    pub(super) fn probe(&mut self) -> Result<(), Fatal> {
        let Some(leader) = self.leader() else { return Ok(()) };
        self.call(leader, Call::Propose(Bytes::from_static(PROBE)))
    }
}
