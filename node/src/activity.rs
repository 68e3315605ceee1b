//! What a member's thread is doing. Other threads can read it while that one hangs.

use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use crate::limits::{ELECTION_TICKS, REQUEST_TICKS};
use crate::status::Status;

/// Work that takes longer is reported as a stall.
pub(crate) const STALL: Duration = Duration::from_millis(250);

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Work {
    Idle,
    Flush,
    Commands,
    Other,
}

#[derive(Clone, Copy)]
struct Current {
    work: Work,
    since: Instant,
    /// The commands of a round are one piece of work. This is when the last of them began.
    command_since: Instant,
}

pub(crate) struct Activity {
    current: Mutex<Current>,
    pub(crate) tick: Duration,
}

impl Activity {
    pub(crate) fn new(tick: Duration) -> Self {
        let since = Instant::now();
        Self {
            current: Mutex::new(Current { work: Work::Other, since, command_since: since }),
            tick,
        }
    }

    pub(crate) fn begin(&self, work: Work) {
        self.begin_at(work, Instant::now());
    }

    fn begin_at(&self, work: Work, now: Instant) {
        let mut current = self.current();
        let continues_round = work == Work::Commands && current.work == work;
        let since = if continues_round { current.since } else { now };
        *current = Current { work, since, command_since: now };
    }

    fn current(&self) -> MutexGuard<'_, Current> {
        self.current.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns true if the current work has taken a tick or more.
    pub(crate) fn is_busy(&self) -> bool {
        let Current { work, since, .. } = *self.current();
        work != Work::Idle && since.elapsed() >= self.tick
    }

    /// Returns true while the leader is in a slow round, unless one command outlasts a request.
    pub(crate) fn needs_heartbeats(&self) -> bool {
        let Current { work, since, command_since } = *self.current();
        work == Work::Commands
            && since.elapsed() >= self.tick
            && command_since.elapsed() < REQUEST_TICKS * self.tick
    }

    /// Adds a stall to a status from before the current work.
    pub(crate) fn amend(&self, mut status: Status) -> Status {
        let Current { work, since, .. } = *self.current();
        let time = since.elapsed();
        let work = match work {
            _ if time < STALL => return status,
            Work::Idle => return status,
            Work::Flush => "a flush of its disk",
            Work::Commands => "a command",
            Work::Other => "a read or its log",
        };
        status.stalled_on = Some(work.into());
        status.stalled_ms = u64::try_from(time.as_millis()).unwrap_or(u64::MAX);
        // The others may have elected another leader by now.
        status.leader.take_if(|_| time > ELECTION_TICKS * self.tick && !self.needs_heartbeats());
        status
    }
}

#[test]
fn a_stalled_member_names_its_work_and_claims_no_leadership_that_it_may_have_lost() {
    let after = |work, seconds| {
        let activity = Activity::new(Duration::from_millis(200));
        activity.begin_at(work, Instant::now() - Duration::from_secs(seconds));
        let status = activity.amend(Status { leader: Some(1), ..Status::default() });
        (status.stalled_on.is_some(), status.leader)
    };
    assert_eq!(after(Work::Idle, 3), (false, Some(1)));
    assert_eq!(after(Work::Flush, 3), (true, None));
    assert_eq!(after(Work::Commands, 3), (true, Some(1)));
    assert_eq!(after(Work::Commands, 41), (true, None));
}

#[test]
fn heartbeats_go_on_through_a_long_round_of_short_commands() {
    let activity = Activity::new(Duration::from_millis(200));
    activity.begin_at(Work::Commands, Instant::now() - Duration::from_secs(41));
    assert!(!activity.needs_heartbeats());
    activity.begin(Work::Commands);
    assert!(activity.needs_heartbeats());
}
