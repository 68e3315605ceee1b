//! Executes those commands of a scenario that need no access to a peer's internals.

use raft_model::scenario::{ClockFault, Command, DiskFault, LinkFault, Links, sentence};

use super::calls::CALL_LATENCY;
use super::{Cluster, Input, Task};
use crate::driver::error::ChildError;

impl Cluster<'_> {
    /// Executes a command that is valid for a cluster of this size.
    pub(in crate::driver) fn apply(&mut self, command: &Command) -> Result<(), ChildError> {
        match *command {
            Command::Crash { peer } => self.crash(peer)?,
            Command::Restart { peer } => self.start(peer)?,
            Command::Partition { ref groups } => self.partition(groups),
            Command::Heal => {
                self.reconnect();
                self.release(|_| true);
            }
            Command::Request { .. } if self.has_store() => self.draw_requests(),
            // Every peer that believes that it leads gets a command, even a deposed leader. The
            // labs' tests do the same.
            Command::Request { .. } => {
                for peer in self.ids() {
                    if self.leads(peer) {
                        let command = self.new_command();
                        self.propose(peer, &command)?;
                    }
                }
            }
            Command::Clock { .. } if self.history.hello.tick_us.is_none() => {}
            _ => {
                self.note_fault(command);
                self.set_fault(command)?;
            }
        }
        Ok(())
    }

    /// Executes a fault for which a recording has no line of its own.
    fn set_fault(&mut self, command: &Command) -> Result<(), ChildError> {
        match *command {
            Command::Link { on, fault } => {
                self.network.set(on, fault);
                if matches!(fault, LinkFault::Burst | LinkFault::Mend) {
                    self.release(|flight| on.contain(flight.from, flight.to));
                }
            }
            Command::Rule { ref rule } => {
                let (id, _) = self.filters.add(rule, self.now_us);
                if let Some(for_us) = rule.for_us {
                    self.schedule(self.now_us + for_us, Task::FilterEnd { id });
                }
            }
            Command::Disk { peer, fault: DiskFault::Slow { sync } } => {
                self.peer_mut(peer).slow_sync = Some(sync);
            }
            Command::Disk { peer, fault: DiskFault::Mend } => self.peer_mut(peer).slow_sync = None,
            Command::Clock { peer, fault: ClockFault::Rate { permille } } => {
                self.peer_mut(peer).clock_permille = Some(permille);
            }
            Command::Clock { peer, fault: ClockFault::Jump { ticks } } => {
                (0..ticks).try_for_each(|_| self.offer(peer, Input::Tick))?;
            }
            _ => {
                let reason = format!("external peers do not support \"{}\"", sentence(command));
                return Err(ChildError::Plan(reason));
            }
        }
        Ok(())
    }

    /// Ends all faults of the network, of disks, clocks and services, and makes the network fast.
    pub(in crate::driver) fn end_faults(&mut self) -> Result<(), ChildError> {
        self.network.heal_all();
        // The course's network has no delay, so a server's patience may be very short.
        let span = if self.has_store() { CALL_LATENCY } else { super::FAST_LATENCY };
        self.network.set(Links::All, LinkFault::Delay { span });
        self.end_client_faults();
        (self.gate, self.compacts) = (None, false);
        self.queue.retain(|_, task| !matches!(task, Task::Order(_) | Task::Request(_)));
        self.end_filters(None);
        self.reconnect();
        self.release(|_| true);
        for peer in &mut self.peers {
            (peer.slow_sync, peer.clock_permille) = (None, None);
        }
        self.end_service_delays()
    }
}
