//! The present moment of a world, and moving a world to another moment.

use raft_model::scenario::Moment;

use super::World;

impl World {
    /// The present moment.
    pub fn moment(&self) -> Moment {
        Moment { events: self.events_handled(), at_us: self.now_us() }
    }

    /// Moves one event towards `moment`. Returns false when there is nothing more to do. A world
    /// that is already past it does not change.
    pub fn approach(&mut self, moment: Moment) -> bool {
        let due = self.next_event_us().is_some_and(|next_us| next_us <= moment.at_us);
        if due && self.events_handled() < moment.events {
            return self.step();
        }
        if !due {
            self.run_until(moment.at_us);
        }
        false
    }

    /// Moves to `moment`, however many events that takes.
    pub fn reach(&mut self, moment: Moment) {
        while self.approach(moment) {}
    }
}
