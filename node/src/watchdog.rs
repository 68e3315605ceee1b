//! The thread that acts for a busy driver: it sends heartbeats, logs stalls and ends long commands.

use std::sync::{Arc, Weak};
use std::thread;
use std::time::{Duration, Instant};

use crate::activity::{Activity, lock};
use crate::driver::{RunningRound, Watched};
use crate::error::{Error, Result};
use crate::transport::Links;
use crate::wire::Call;

/// A stall is logged after this time, and again whenever its length has doubled.
const LOGGED_STALL: Duration = Duration::from_secs(1);

struct Watchdog {
    command_timeout: Duration,
    stall_logged_at: Instant,
}

/// The thread ends when the result is dropped.
pub(crate) fn spawn(
    links: Links,
    activity: &Arc<Activity>,
    command_timeout: Duration,
) -> Result<Arc<Watched>> {
    let shared = Arc::new(Watched {
        links: links.into(),
        activity: activity.clone(),
        round: Weak::new().into(),
    });
    let (period, watched) = (2 * activity.tick, Arc::downgrade(&shared));
    let watchdog = Watchdog { command_timeout, stall_logged_at: Instant::now() };
    let thread = thread::Builder::new().name("raft-watchdog".into());
    let spawned = thread.spawn(move || watchdog.run(&watched, period));
    spawned.map(|_| shared).map_err(|error| Error::io("cannot start a thread", &error))
}

impl Watchdog {
    fn run(mut self, watched: &Weak<Watched>, period: Duration) {
        loop {
            thread::sleep(period);
            let Some(watched) = watched.upgrade() else { return };
            if !watched.activity.is_busy() {
                continue;
            }
            lock(&watched.links).send_keepalives();
            let running = lock(&watched.round).upgrade();
            // Without the heartbeats, a long command would depose each leader that runs it. A leader
            // that waits for its disk sends none, so the others replace it.
            if watched.activity.needs_heartbeats() {
                lock(&watched.links).repeat_heartbeats();
                watched.activity.note_long_round();
            }
            self.log_stall(&watched, running.as_deref());
            running.inspect(|running| self.supervise(&watched, running));
        }
    }

    fn log_stall(&mut self, watched: &Watched, running: Option<&RunningRound>) {
        let Some((work, since)) = watched.activity.stall() else { return };
        let (time, logged) =
            (since.elapsed(), self.stall_logged_at.saturating_duration_since(since));
        if time >= LOGGED_STALL.max(2 * logged) {
            self.stall_logged_at = Instant::now();
            let call = running.and_then(|it| it.round.calls().nth((*lock(&it.call))?.0));
            let name = call.map(|it| format!(": {}", it.name())).unwrap_or_default();
            tracing::warn!(
                "this member has been blocked on {work} for {} ms{name}",
                time.as_millis()
            );
        }
    }

    fn supervise(&self, watched: &Watched, running: &RunningRound) {
        // The lock keeps the round from moving on to another call.
        let call = lock(&running.call);
        let Some((position, since)) = *call else { return };
        let mut slot = lock(&running.driver);
        let name = || running.round.calls().nth(position).map(Call::name).unwrap_or_default();
        if let Some(driver) = slot.take_if(|_| watched.activity.is_shutdown_overdue()) {
            tracing::warn!("shutting down without waiting for the command {}", name());
            driver.shut_down();
        } else if let Some(driver) = slot.take_if(|_| since.elapsed() >= self.command_timeout) {
            let limit_ms = self.command_timeout.as_millis();
            let error = format!("the command exceeded the time limit of {limit_ms} ms");
            tracing::warn!("{error} (--command-timeout-ms): {}", name());
            let mut round = running.round.clone();
            round.timed_out.insert(position, error);
            if let Err(error) = driver.spawn(Some(round)) {
                tracing::error!("stopped: {error}");
            }
        } else if let Some(driver) = &*slot {
            for (address, packet) in driver.member.progress_reports(&running.round) {
                lock(&watched.links).send(&address, packet);
            }
        }
    }
}
