//! A leader whose own disk stalls, with `async_persist`.
//!
//! Such a leader can apply nothing, but its heartbeats keep it in office. It hands over only if the
//! others do better: a quorum without it is up, and has committed its entries so much sooner that
//! an election pays off. If all disks are slow, an election would only add to that.
//! But the others may be waiting for this very disk, so the leader's patience has a limit.

use super::Raft;
use crate::storage::Storage;
use crate::trace::{Event, Tracer};
use crate::types::NONE;

/// An election and the first commit after it take about this many writes in a row.
const ELECTION_WRITES: u32 = 4;

/// A lead of this many election time-outs is enough, however long the others took.
const CLEAR_LEAD: u32 = 16;

/// After this many election time-outs it is enough that the others are up. They may need a
/// snapshot from the stalled disk to commit anything.
const MAX_STALL: u32 = 32;

/// The time since a write last completed, in election time-outs.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct DiskStall {
    /// The last entry that was waiting for the disk when the count began.
    index: u64,
    timeouts: u32,
    /// How many of these time-outs a quorum of the others was up and had not committed that entry.
    others_took: u32,
}

impl<S: Storage, T: Tracer> Raft<S, T> {
    /// Counts an election time-out, and steps down after `Config::give_up_disk_after` of them.
    pub(super) fn check_disk(&mut self) {
        let (limit, stall) = (self.settings.give_up_disk_after, &mut self.disk_stall);
        if limit == 0 || self.log.stabled() == self.log.last_index() {
            return;
        }
        // The first count may come directly after a proposal.
        let timeouts = stall.timeouts;
        stall.timeouts = timeouts.saturating_add(1);
        if timeouts == 0 {
            stall.index = self.log.last_index();
        }
        let (index, committed) = (stall.index, self.log.committed());
        let others_are_up = self.tracker.quorum_heard_without(self.id, &self.rules);
        stall.others_took =
            stall.others_took.saturating_add((others_are_up && committed < index).into());
        let election = stall.others_took.saturating_sub(1).min(CLEAR_LEAD) * ELECTION_WRITES + 1;
        let has_lost = timeouts >= stall.others_took.saturating_add(election.min(CLEAR_LEAD));
        let is_overdue = timeouts >= MAX_STALL;
        if timeouts < limit || !has_lost && !is_overdue {
            return;
        }
        // After a change that this leader cannot apply, the others count another quorum.
        let is_outdated =
            committed > self.log.stabled() && self.has_unapplied_conf_change() == Ok(true);
        if others_are_up && (committed >= index || is_overdue) || is_outdated {
            self.trace(|raft| Event::DiskStalled { stabled: raft.log.stabled(), timeouts });
            self.name_successor(index);
            self.become_follower(self.term, NONE);
        }
    }
}
