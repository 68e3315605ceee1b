//! The present condition of a machine or a link. It decides which faults apply.

use crate::scenario::Span;

/// The condition of a machine and of the peer on it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MachineState {
    /// The machine runs, with or without a peer.
    pub is_up: bool,
    /// The machine runs and has a peer.
    pub has_peer: bool,
    /// The peer is stalled.
    pub is_paused: bool,
    /// The peer runs, may become leader, and is not leader yet.
    pub may_campaign: bool,
    /// The clock is frozen.
    pub is_frozen: bool,
    /// The clock runs at the right speed.
    pub is_on_time: bool,
    /// The condition of the machine's disk.
    pub disk: DiskState,
}

/// The condition of a disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DiskState {
    /// The number of writes that wait for a sync. A crash may lose them.
    pub unsynced: usize,
    /// The duration of a sync, if a fault has changed it.
    pub sync: Option<Span>,
    /// The disk is full.
    pub full: bool,
    /// A fault will affect the next write or sync, or the disk lies about its syncs.
    pub failing: bool,
    /// The number of damaged records.
    pub damaged: usize,
    /// The last write was torn: only half of it is on the disk.
    pub torn: bool,
    /// There is a copy of the disk to roll back to.
    pub has_image: bool,
}

impl DiskState {
    /// Returns true if the disk has a fault that `DiskFault::Mend` repairs.
    pub fn is_faulty(&self) -> bool {
        self.full || self.failing || self.torn || self.damaged > 0 || self.sync.is_some()
    }
}

/// The condition of a link from one peer to another. It applies to messages that are sent now.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LinkState {
    /// The link is cut, so every message is lost.
    pub cut: bool,
    /// A partition or a topology separates the two peers, so every message is lost.
    pub apart: bool,
    /// The link is clogged: messages wait until it is freed.
    pub clogged: bool,
    /// The share of messages that are lost, in thousandths.
    pub loss_permille: u32,
    /// The share of messages that arrive twice, in thousandths.
    pub duplicate_permille: u32,
    /// The share of messages that arrive a second time much later, in thousandths.
    pub replay_permille: u32,
    /// The share of messages that take much longer, in thousandths.
    pub tail_permille: u32,
    /// The time from sending to arrival.
    pub delay: Span,
    /// The delay of the link without a fault.
    pub usual_delay: Span,
}
