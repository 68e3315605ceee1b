//! The links between the peers.

use raft_world::World;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct LinkDirection {
    pub(crate) open: bool,
    pub(crate) loss_permille: u32,
    /// Messages wait at the sender.
    pub(crate) clogged: bool,
    /// Some messages are duplicated, replayed later, or delayed much longer than the others.
    pub(crate) disturbed: bool,
    /// The longest travel time of a message. `None` unless a fault has changed the link's delay.
    pub(crate) delay_ms: Option<u64>,
}

/// The link between two peers. `a` is the lower id.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Link {
    pub(crate) a: u64,
    pub(crate) b: u64,
    /// From `a` to `b`.
    pub(crate) there: LinkDirection,
    /// From `b` to `a`.
    pub(crate) back: LinkDirection,
}

impl Link {
    /// Returns true if at least one direction is cut.
    pub(crate) fn cut(&self) -> bool {
        !self.there.open || !self.back.open
    }

    /// Returns true if both directions are cut.
    pub(crate) fn is_off(&self) -> bool {
        !self.there.open && !self.back.open
    }

    pub(crate) fn loss_permille(&self) -> u32 {
        self.there.loss_permille.max(self.back.loss_permille)
    }

    pub(crate) fn delay_ms(&self) -> Option<u64> {
        self.there.delay_ms.max(self.back.delay_ms)
    }

    pub(crate) fn clogged(&self) -> bool {
        self.there.clogged || self.back.clogged
    }

    pub(crate) fn disturbed(&self) -> bool {
        self.there.disturbed || self.back.disturbed
    }
}

pub(super) fn link_direction(world: &World, from: u64, to: u64) -> LinkDirection {
    let link = world.link(from, to);
    let delayed = link.filter(|link| link.delay != link.usual_delay);
    LinkDirection {
        open: world.is_connected(from, to),
        loss_permille: link.map_or(0, |link| link.loss_permille),
        clogged: link.is_some_and(|link| link.clogged),
        disturbed: link.is_some_and(|link| {
            link.duplicate_permille + link.replay_permille + link.tail_permille > 0
        }),
        delay_ms: delayed.map(|link| link.delay.max_us / 1_000),
    }
}
