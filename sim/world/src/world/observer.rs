//! A reader of the world that looks at each event when it happens.
//!
//! Happenings do not hold the state in which they happened. An observer sees that state. It is
//! copied with the world, so after a step back in time it knows exactly what it knew then.

use std::any::Any;
use std::fmt::Debug;
use std::panic::{RefUnwindSafe, UnwindSafe};

use super::{ScheduledEvent, World};
use crate::world::events::NextEvent;

/// Looks at the world after each event. It cannot change the run.
pub trait Observer: Any + Debug + Send + Sync + UnwindSafe + RefUnwindSafe {
    /// `world` has just handled `event`.
    fn after_event(&mut self, world: &World, event: NextEvent);

    /// A copy for a copy of the world.
    fn copy(&self) -> Box<dyn Observer>;

    /// An observer of the same kind for another run, which begins with `world`.
    fn for_other_run(&self, world: &World) -> Box<dyn Observer>;
}

impl Clone for Box<dyn Observer> {
    fn clone(&self) -> Self {
        self.copy()
    }
}

impl World {
    /// Gives a world its observer.
    pub fn set_observer(&mut self, observer: Box<dyn Observer>) {
        self.observer = Some(observer);
    }

    /// The observer of a world, if it has one of this type.
    pub fn observer<T: Observer>(&self) -> Option<&T> {
        let observer: &dyn Any = self.observer.as_deref()?;
        observer.downcast_ref()
    }

    /// Gives this world an observer of the kind that `other` has, and the same checks.
    pub(crate) fn observe_like(&mut self, other: &Self) {
        if other.answers.is_some() {
            self.compare_answers();
        }
        self.observer = other.observer.as_ref().map(|observer| observer.for_other_run(self));
    }

    pub(super) fn handle_observed(&mut self, event: ScheduledEvent) {
        let Some(mut observer) = self.observer.take() else { return self.handle(event) };
        let (kind, peer, subject) = self.describe(&event);
        let (number, at_us, cause) = (self.events_handled, self.now_us, self.cause);
        self.handle(event);
        observer.after_event(self, NextEvent { number, at_us, cause, kind, peer, subject });
        self.observer = Some(observer);
    }
}
