//! Peers that are paused, and peers that crash during a write.

use raft_model::scenario::CrashPoint;

use super::World;
use crate::world::events::HappeningKind;
use crate::world::hardware::Node;
use crate::world::hardware::paused_input::{DeferredInput, PausedInput};

impl World {
    fn running(&mut self, id: u64) -> Option<&mut Node> {
        self.nodes.get_mut(id).filter(|node| node.is_up())
    }

    pub(super) fn pause(&mut self, id: u64) {
        let Some(node) = self.running(id).filter(|node| !node.is_paused()) else { return };
        node.paused_input = Some(PausedInput::default());
        self.note(HappeningKind::Paused { peer: id });
    }

    /// Resumes a paused peer. The peer handles the waiting inputs in the order of arrival.
    pub(super) fn wake(&mut self, id: u64) {
        let Some(paused_input) = self.running(id).and_then(|node| node.paused_input.take()) else {
            return;
        };
        self.note(HappeningKind::Resumed { peer: id, waiting: paused_input.messages() });
        for input in paused_input.into_items() {
            if self.running(id).is_none() {
                // The peer has stopped while it handled the input.
                self.lose(input);
                continue;
            }
            match input {
                DeferredInput::Ticks(ticks) => self.ticks(id, ticks),
                DeferredInput::Message(flight) => self.deliver(flight),
                DeferredInput::Asked { request, attempt } => self.propose(request, attempt, id),
                DeferredInput::Written => self.write_done(id),
                DeferredInput::WriteFailed(reason) => self.write_failed(id, reason),
            }
        }
    }

    /// Lets a peer tick several times at once.
    pub(super) fn ticks(&mut self, id: u64, ticks: u32) {
        for _ in 0..ticks {
            self.tick_store(id);
        }
    }

    fn lose(&mut self, input: DeferredInput) {
        if let DeferredInput::Message(flight) = input {
            self.note_lost(flight);
        }
    }

    /// Cleans up after a process has stopped: cancels its planned crash, and drops the input that
    /// waited while it was paused.
    pub(super) fn forget_process(&mut self, id: u64) {
        let Some(node) = self.nodes.get_mut(id) else { return };
        node.armed = None;
        let paused_input = node.paused_input.take().unwrap_or_default();
        paused_input.into_items().into_iter().for_each(|input| self.lose(input));
    }

    pub(super) fn arm(&mut self, id: u64, point: CrashPoint) {
        let Some(node) = self.running(id) else { return };
        node.armed = Some(point);
        self.note(HappeningKind::Armed { peer: id, point });
    }

    pub(super) fn disarm(&mut self, id: u64) {
        if let Some(node) = self.nodes.get_mut(id) {
            node.armed = None;
        }
    }

    pub(super) fn is_armed_with(&self, id: u64, point: CrashPoint) -> bool {
        self.nodes.get(id).is_some_and(|node| node.armed == Some(point))
    }

    pub(super) fn crash_at(&mut self, id: u64, point: CrashPoint) {
        self.note(HappeningKind::Reached { peer: id, point });
        self.crash(id);
    }
}
