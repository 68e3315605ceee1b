//! The world in the middle of an event, between two phases of a peer's `Ready`.
//!
//! A peer sends, replies and advances within one event, so no moment of a run lies between these
//! phases. A breakpoint copies the world when the peer passes such a place. The copy is only for
//! looking at: the rest of its event is missing.

use raft_kv::Engines;
use raft_model::scenario::Moment;

use super::World;
use super::hardware::node::{Node, REGION};
use super::ready_loop::ReadyLoop;
use super::ready_loop::summary::{Phase, Position, StateRecords};

#[derive(Clone, Debug)]
pub(super) struct Breakpoint {
    peer: u64,
    position: Position,
    hit: Option<World>,
}

impl World {
    /// The loop of machine `id`. None unless the world listens, and in a recording.
    pub fn ready_loop(&self, id: u64) -> Option<&ReadyLoop> {
        self.node(id).filter(|_| self.playing.is_none())?.ready_loop.as_deref()
    }

    /// What a crash of machine `id` surely leaves on its disk. If the disk has further writes that
    /// a crash may lose, the second value is its content with them.
    pub fn disk_contents(&self, id: u64) -> Option<(&Engines, Option<Engines>)> {
        let node = self.node(id)?;
        // Otherwise `power_off` always loses the write in progress.
        let may_survive = self.scenario.settings.write_back_us > 0 || self.driver_bugs.torn_batches;
        let mut written = (node.disk.reported() > 0).then(|| node.disk().clone());
        for batches in node.unsynced().filter(|_| may_survive) {
            written.get_or_insert_with(|| node.disk().clone()).write(batches);
        }
        Some((node.disk.surviving(), written))
    }

    /// Asks for a copy of the world when `peer` first reaches `position` or a later one.
    pub(crate) fn set_breakpoint(&mut self, peer: u64, position: Position) {
        (self.observer, self.journal) = (None, None);
        self.breakpoint = Some(Box::new(Breakpoint { peer, position, hit: None }));
    }

    /// Removes the breakpoint and returns its copy, if the peer has reached it.
    pub(crate) fn take_breakpoint_hit(&mut self) -> Option<Self> {
        self.breakpoint.take_if(|breakpoint| breakpoint.hit.is_some())?.hit
    }

    /// Begins to follow the loop of a peer that has just started.
    pub(super) fn start_ready_loop(&mut self, id: u64) {
        let now = Moment { events: self.events_handled, at_us: self.now_us };
        let Some(node) = self.nodes.get_mut(id).filter(|_| self.listens) else { return };
        // The world may begin to listen when the peer has already taken its first `Ready`s.
        let saved = node
            .disk
            .unsynced()
            .fold(StateRecords::of(node.disk(), REGION), |it, write| it.after(write, REGION));
        let mut started =
            ReadyLoop::start(node.ready_loop.as_deref(), now, saved, REGION, node.peer());
        if let Some(work) = node.work() {
            started.note_ready(work, node.peer());
        }
        node.ready_loop = Some(Box::new(started));
        self.check_breakpoint(id);
    }

    /// Updates the loop of machine `id`, if the world listens.
    #[inline]
    pub(super) fn note_in_loop(&mut self, id: u64, note: impl FnOnce(&mut ReadyLoop, &Node)) {
        if !self.listens {
            return;
        }
        let Some(node) = self.nodes.get_mut(id) else { return };
        let Some(mut ready_loop) = node.ready_loop.take() else { return };
        ready_loop.set_now(Moment { events: self.events_handled, at_us: self.now_us });
        note(&mut ready_loop, node);
        node.ready_loop = Some(ready_loop);
        self.check_breakpoint(id);
    }

    pub(super) fn note_finished(&mut self, id: u64, phase: Phase) {
        self.note_in_loop(id, |it, _| it.note_finished(phase));
    }

    fn check_breakpoint(&mut self, id: u64) {
        let Some(mut breakpoint) = self.breakpoint.take() else { return };
        let is_there =
            self.ready_loop(id).is_some_and(|it| it.last.position() >= breakpoint.position);
        if is_there && breakpoint.peer == id && breakpoint.hit.is_none() {
            breakpoint.hit = Some(self.clone());
        }
        self.breakpoint = Some(breakpoint);
    }
}
