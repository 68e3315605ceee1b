//! What a member's thread is doing. Other threads can read it while that one hangs.

use std::sync::{Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::{Duration, Instant};

use crate::limits::{ELECTION_TICKS, SHUTDOWN_TICKS};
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
}

pub(crate) struct Activity {
    current: Mutex<Current>,
    /// When a long round was last known to run, here or with this member's writes at the leader.
    long_round_at: Mutex<Instant>,
    shutdown_at: OnceLock<Instant>,
    pub(crate) tick: Duration,
}

/// Ignores poison: the member stops after a panic of its own, and needs these locks to do so.
pub(crate) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Activity {
    pub(crate) fn new(tick: Duration) -> Self {
        let since = Instant::now();
        Self {
            current: Mutex::new(Current { work: Work::Other, since }),
            long_round_at: Mutex::new(since),
            shutdown_at: OnceLock::new(),
            tick,
        }
    }

    pub(crate) fn begin(&self, work: Work) {
        self.begin_at(work, Instant::now());
    }

    fn begin_at(&self, work: Work, since: Instant) {
        *lock(&self.current) = Current { work, since };
    }

    pub(crate) fn note_long_round(&self) {
        *lock(&self.long_round_at) = Instant::now();
    }

    pub(crate) fn time_since_long_round(&self) -> Duration {
        lock(&self.long_round_at).elapsed()
    }

    pub(crate) fn note_shutdown(&self) {
        self.shutdown_at.get_or_init(Instant::now);
    }

    pub(crate) fn is_shutdown_overdue(&self) -> bool {
        self.shutdown_at.get().is_some_and(|at| at.elapsed() >= SHUTDOWN_TICKS * self.tick)
    }

    /// Returns true if the current work has taken a tick or more.
    pub(crate) fn is_busy(&self) -> bool {
        let Current { work, since } = *lock(&self.current);
        work != Work::Idle && since.elapsed() >= self.tick
    }

    /// Returns true while the leader is in a long round.
    pub(crate) fn needs_heartbeats(&self) -> bool {
        let Current { work, since } = *lock(&self.current);
        work == Work::Commands && since.elapsed() >= self.tick
    }

    /// The work that has stalled the member, and when it began.
    pub(crate) fn stall(&self) -> Option<(&'static str, Instant)> {
        let Current { work, since } = *lock(&self.current);
        let work = match work {
            Work::Idle => return None,
            Work::Flush => "a flush of its disk",
            Work::Commands => "a command",
            Work::Other => "a read or its log",
        };
        (since.elapsed() >= STALL).then_some((work, since))
    }

    /// Adds a stall to a status from before the current work.
    pub(crate) fn amend(&self, mut status: Status) -> Status {
        let Some((work, since)) = self.stall() else { return status };
        let time = since.elapsed();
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
    assert_eq!(after(Work::Commands, 41), (true, Some(1)));
}
