//! Finds a place in a peer's Ready loop, before or after the cursor. The cursor does not move.

use raft_model::scenario::{Command, CrashPoint, Moment};

use super::Timeline;
use crate::world::World;
use crate::world::hardware::Node;
use crate::world::ready_loop::{Phase, Position};

/// A search gives up this many events after the cursor, so that the page stays responsive.
const EVENTS_AHEAD_MAX: u64 = 50_000;

/// The world at a place in a peer's loop.
#[derive(Debug)]
pub struct AtPosition {
    /// The world, perhaps in the middle of an event. It must not run on.
    pub world: World,
    /// True if the peer is still there after all events of this microsecond.
    pub lasts: bool,
}

impl Timeline {
    /// The world when `peer` first reaches `position` or a later one. None if that does not happen
    /// until `until_us`.
    pub fn world_at_position(
        &self,
        peer: u64,
        position: Position,
        until_us: u64,
    ) -> Option<AtPosition> {
        let position_in = |world: &World| world.ready_loop(peer).map(|it| it.last.position());
        let (mut start, path) = (&self.world, self.path());
        while position_in(start)? >= position {
            let Some(events) = start.events_handled().checked_sub(1) else {
                return Some(AtPosition { world: start.clone(), lasts: true });
            };
            start = &self.checkpoints.before(&path, Moment { events, ..start.moment() })?.world;
        }
        let mut copy = self.copy_to_replay(start);
        copy.set_breakpoint(peer, position);
        let last_event = self.moment().events + EVENTS_AHEAD_MAX;
        while copy.events_handled() < last_event && self.replay_event(&mut copy, until_us) {
            if let Some(world) = copy.take_breakpoint_hit() {
                while self.replay_event(&mut copy, world.now_us()) {}
                let is_up = |world: &World| world.node(peer).map(Node::is_up);
                let lasts =
                    position_in(&copy) == position_in(&world) && is_up(&copy) == is_up(&world);
                return Some(AtPosition { world, lasts });
            }
        }
        None
    }
}

/// The command for `now` that crashes `peer` exactly where `shown` has it. `shown` is `now`, or
/// lies just ahead of it. A copy tries the command, because a crash point belongs to the next
/// write, which may be an earlier `Ready` of the same event.
pub fn crash_at_position(now: &World, shown: &World, peer: u64) -> Option<Command> {
    let wanted = &shown.ready_loop(peer)?.last;
    let point = match wanted.position().phase {
        Phase::Persist => CrashPoint::BeforeWrite,
        Phase::Send => CrashPoint::AfterWrite,
        Phase::Answer => {
            CrashPoint::AfterSending { messages: wanted.messages.len().try_into().ok()? }
        }
        Phase::Advance => CrashPoint::AfterAnswers,
        Phase::Done => return None,
    };
    let is_there = now.ready_loop(peer)?.last.position() == wanted.position();
    let command = if is_there { Command::Crash { peer } } else { Command::CrashAt { peer, point } };
    let mut copy = now.clone();
    copy.apply(command.clone()).ok()?;
    copy.run_until(shown.now_us());
    let reached = &copy.ready_loop(peer)?.last;
    let is_same = (reached.serial, reached.input, reached.next_phase(), reached.sent)
        == (wanted.serial, wanted.input, wanted.next_phase(), wanted.sent);
    (is_same && reached.is_interrupted).then_some(command)
}
