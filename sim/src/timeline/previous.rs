//! The world before the last event, to see what the event changed.

use super::{Moment, Timeline};
use crate::world::World;

/// Maximum number of events to replay. A longer replay would be too slow to be useful.
const EVENTS_MAX: u64 = 4_096;

impl Timeline {
    /// The world before its last event, replayed from the nearest copy. The cursor does not move.
    /// Returns none at the beginning, and if no copy is near enough.
    pub fn previous_world(&self) -> Option<World> {
        let events = self.world.events_handled().checked_sub(1)?;
        let target = Moment { events, at_us: self.world.now_us() };
        let copy = self.checkpoints.before(&self.path(), target)?;
        if events - copy.moment.events > EVENTS_MAX {
            return None;
        }
        let mut world = (*copy.world).clone();
        let mut next = self.branch().commands_until(copy.moment.events);
        world.set_commands(self.commands(next));
        while world.events_handled() < events {
            let number = world.events_handled() + 1;
            if let Some(done) = self.branch().done.get(next).filter(|done| done.event == number) {
                world.plan((*done.timed).clone()).ok()?;
                next += 1;
            }
            if !world.step() {
                return None;
            }
        }
        Some(world)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Command, Scenario};

    #[test]
    fn the_previous_world_is_the_one_that_a_step_back_leads_to() {
        let mut timeline = Timeline::new(World::new(&Scenario::new(7)).unwrap());
        assert!(timeline.previous_world().is_none());
        timeline.run_until(2_000_000, || true);
        timeline.apply(Command::Crash { peer: 1 }).unwrap();
        timeline.run_until(2_100_000, || true);
        for _ in 0..40 {
            let events = timeline.moment().events;
            let previous = timeline.previous_world().unwrap();
            timeline.step_back();
            assert_eq!(previous.events_handled(), events - 1);
            assert_eq!(
                previous.node(1).unwrap().is_up(),
                timeline.world().node(1).unwrap().is_up()
            );
            let raft = |world: &World| world.node(2).unwrap().peer().unwrap().raft().hard_state();
            assert_eq!(raft(&previous), raft(timeline.world()));
        }
    }
}
