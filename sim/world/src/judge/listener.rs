//! Runs a world and reports its happenings.

use crate::world::{Happening, World};

/// A callback that gets each happening, in order.
pub(super) type Listener<'a> = &'a mut dyn FnMut(&Happening);

/// Runs a world and reports its happenings to a listener, if there is one.
pub(super) struct ListenedRun<'a> {
    /// Number of the last happening that was reported.
    told: u64,
    listener: Option<Listener<'a>>,
}

impl<'a> ListenedRun<'a> {
    pub(super) fn new(listener: Option<Listener<'a>>) -> Self {
        Self { told: 0, listener }
    }

    /// Must be called before the world runs. Without a listener the world need not remember
    /// happenings.
    pub(super) fn prepare(&self, world: &mut World) {
        if self.listener.is_none() {
            world.remember_nothing();
        }
    }

    /// As [`World::run_until`].
    pub(super) fn run_until(&mut self, world: &mut World, time_us: u64) {
        if self.listener.is_some() {
            while world.next_event_us().is_some_and(|next| next <= time_us) && world.step() {
                self.report(world);
            }
        }
        world.run_until(time_us);
        self.report(world);
    }

    /// Reports the happenings since the last call.
    pub(super) fn report(&mut self, world: &World) {
        let told = std::mem::replace(&mut self.told, world.happened());
        if let Some(listener) = &mut self.listener {
            world.happenings().filter(|h| h.number > told).for_each(listener);
        }
    }
}
