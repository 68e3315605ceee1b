//! The present moment of a world, and moving a world to another moment.

use super::World;
use crate::scenario::moment::Moment;

impl Moment {
    /// The present moment of a world.
    pub fn of(world: &World) -> Self {
        Self { events: world.events_handled(), at_us: world.now_us() }
    }

    /// Moves a world one event towards this moment. Returns false when there is nothing more to do.
    /// A world that is already past this moment does not change.
    pub fn approach(&self, world: &mut World) -> bool {
        let due = world.next_event_us().is_some_and(|next_us| next_us <= self.at_us);
        if due && world.events_handled() < self.events {
            return world.step();
        }
        if !due {
            world.run_until(self.at_us);
        }
        false
    }

    /// Moves a world to this moment, however many events that takes.
    pub fn reach(&self, world: &mut World) {
        while self.approach(world) {}
    }
}
