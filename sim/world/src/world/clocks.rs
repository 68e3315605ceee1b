//! Clock faults: a changed rate, a freeze and a jump.

use raft_model::scenario::ClockFault;

use super::{ScheduledEvent, World};
use crate::world::events::HappeningKind;
use crate::world::hardware::node::FROZEN;

impl World {
    pub(super) fn set_clock(&mut self, id: u64, fault: ClockFault) {
        let (now_us, tick_us) = (self.now_us, self.scenario.settings.tick_us);
        let Some(node) = self.nodes.get_mut(id) else { return };
        match fault {
            ClockFault::Rate { permille } => {
                let was_frozen = node.is_frozen();
                let period_us = (tick_us * 1_000 / u64::from(permille.max(1))).max(1);
                if period_us == node.period_us {
                    return;
                }
                node.period_us = period_us;
                if was_frozen && node.is_up() {
                    node.next_tick_us = now_us + period_us;
                    let tick = ScheduledEvent::Tick { peer: id, incarnation: node.incarnation };
                    self.queue.push(node.next_tick_us, tick);
                }
            }
            ClockFault::Freeze => {
                // The tick that is scheduled already will be ignored, because its time has changed.
                (node.period_us, node.next_tick_us) = (FROZEN, FROZEN);
            }
            ClockFault::Jump { ticks } => {
                self.note(HappeningKind::ClockSet { peer: id, fault });
                return self.jump(id, ticks);
            }
        }
        self.note(HappeningKind::ClockSet { peer: id, fault });
    }

    fn jump(&mut self, id: u64, ticks: u32) {
        match self.nodes.get_mut(id).and_then(|node| node.paused_input.as_mut()) {
            Some(paused_input) => paused_input.tick(ticks),
            None => self.ticks(id, ticks),
        }
    }
}
