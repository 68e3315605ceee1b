//! The world before the last event, to see what the event changed.

use raft_model::scenario::Moment;

use super::Timeline;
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
        let mut world = self.copy_to_replay(&copy.world);
        while world.events_handled() < events {
            if !self.replay_event(&mut world, u64::MAX) {
                return None;
            }
        }
        Some(world)
    }

    /// Copies a world of the current branch, with the commands that a checkpoint lacks.
    pub(super) fn copy_to_replay(&self, world: &World) -> World {
        let mut copy = world.clone();
        copy.set_commands(self.commands(self.branch().commands_until(world.events_handled())));
        copy
    }

    /// Lets such a copy handle the next event of the branch. Returns false if there is none until
    /// `until_us`.
    pub(super) fn replay_event(&self, copy: &mut World, until_us: u64) -> bool {
        let handled = copy.events_handled();
        let command = self.branch().done.get(self.branch().commands_until(handled));
        let is_due = match command.filter(|done| done.event == handled + 1) {
            Some(done) => done.timed.at_us <= until_us && copy.plan((*done.timed).clone()).is_ok(),
            None => copy.next_event_us().is_some_and(|next_us| next_us <= until_us),
        };
        if is_due {
            copy.step();
        }
        copy.events_handled() > handled
    }
}

#[cfg(test)]
mod tests {
    use raft_model::scenario::{Command, Scenario};

    use super::*;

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
