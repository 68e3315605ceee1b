//! Longer election time-outs while votes arrive too late.
//!
//! If storing and sending a vote takes longer than a candidate waits, every vote is for a campaign
//! that is over, and no election ends. A peer that sees such a vote doubles its time-out, until it
//! applies an entry of its current term, or no vote has arrived for the longest possible time-out.
//! A failed campaign alone changes nothing, so a partition does not slow down the next election.

use alloc::boxed::Box;
use core::ops::RangeInclusive;

/// A long time-out outlasts the slowness that caused it, and then delays the next election.
const MAX_DOUBLINGS: u8 = 2;

/// The memory is allocated when a campaign times out.
#[derive(Clone, Debug, Default)]
pub(super) struct Backoff(Option<Box<Campaigns>>);

#[derive(Clone, Debug, Default)]
struct Campaigns {
    /// The terms of the campaigns that timed out since the last doubling. Votes for earlier ones
    /// say nothing about the current time-out.
    timed_out: Option<RangeInclusive<u64>>,
    doublings: u8,
    /// The ticks of the time-outs that have passed since a vote of another peer arrived.
    silence: u32,
}

impl Backoff {
    #[inline]
    pub(super) fn is_active(&self) -> bool {
        self.0.is_some()
    }

    pub(super) fn extend(&self, timeout: u32) -> u32 {
        timeout.saturating_mul(1 << self.0.as_ref().map_or(0, |campaigns| campaigns.doublings))
    }

    pub(super) fn note_timeout(&mut self, term: u64) {
        let terms = &mut self.0.get_or_insert_default().timed_out;
        *terms = Some(terms.as_ref().map_or(term, |terms| *terms.start())..=term);
    }

    /// Counts the `ticks` before a new campaign.
    pub(super) fn note_campaign(&mut self, ticks: u32, timeout: u32) {
        let Some(campaigns) = &mut self.0 else { return };
        campaigns.silence = campaigns.silence.saturating_add(ticks);
        if campaigns.silence > timeout.saturating_mul(2 << MAX_DOUBLINGS) {
            (campaigns.silence, campaigns.doublings) = (0, 0);
        }
    }

    /// Handles another peer's reply to a vote request of `term`.
    pub(super) fn note_reply(&mut self, term: u64) {
        self.0.iter_mut().for_each(|campaigns| campaigns.silence = 0);
        self.note_vote(term);
    }

    /// Handles the `ticks` that a candidate needed to store its vote. Nobody hears of the campaign
    /// before that. If it takes much of the range of the random time-outs, the others campaign
    /// meanwhile and the votes split again and again, so the vote counts as too late.
    pub(super) fn note_own_write(&mut self, term: u64, ticks: u32, timeout: u32) {
        if ticks > timeout / 2 {
            self.note_timeout(term);
        }
    }

    /// Handles a granted or refused vote of `term`, also the peer's own.
    pub(super) fn note_vote(&mut self, term: u64) {
        if let Some(campaigns) = &mut self.0
            && campaigns.timed_out.take_if(|terms| terms.contains(&term)).is_some()
        {
            campaigns.doublings = MAX_DOUBLINGS.min(campaigns.doublings + 1);
        }
    }
}
