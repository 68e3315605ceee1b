//! Gestures: several commands that a person means as one, such as the cuts of one drawn line.

use std::ops::RangeInclusive;

use raft_model::scenario::Command;

use super::{Timeline, TimelineError};

impl Timeline {
    /// Executes commands in order, as [`Timeline::apply`] does. One [`Timeline::undo`] takes all of
    /// them back.
    ///
    /// # Errors
    /// A command cannot be executed. If it does not fit the cluster, none of them is executed.
    pub fn apply_gesture(&mut self, commands: &[Command]) -> Result<(), TimelineError> {
        commands.iter().try_for_each(|command| self.world.validate(command))?;
        let before = self.next;
        let outcome = commands.iter().try_for_each(|command| self.apply(command.clone()).map(drop));
        let (after, last) = (self.next, self.world.events_handled());
        let done = &mut self.branch_mut().done[before..after];
        let Some(first) = done.first().map(|first| first.event) else { return outcome };
        done.iter_mut().for_each(|done| done.gesture = first..=last);
        // The gesture has succeeded even if its first part has already broken an invariant.
        outcome.or_else(|error| if error == TimelineError::Broken { Ok(()) } else { Err(error) })
    }

    /// The events of the gesture that `event` belongs to: its commands, and what they caused in the
    /// same microsecond. For any other event, that event alone.
    pub fn gesture_around(&self, event: u64) -> RangeInclusive<u64> {
        let branch = self.branch();
        let last = branch.done[..branch.commands_until(event)].last();
        let gesture = last.map(|done| done.gesture.clone());
        gesture.filter(|gesture| gesture.contains(&event)).unwrap_or(event..=event)
    }
}
