//! Warnings that a client or a peer can cause at any rate.

use std::sync::Mutex;
use std::time::{Duration, Instant};

const PAUSE: Duration = Duration::from_secs(10);

/// Logs a warning, unless this line of the source has done so within ten seconds.
macro_rules! warn_throttled {
    ($($message:tt)*) => {{
        static THROTTLE: $crate::throttle::Throttle = $crate::throttle::Throttle::new();
        if THROTTLE.admits(std::time::Instant::now()) {
            tracing::warn!($($message)*);
        }
    }};
}
pub(crate) use warn_throttled;

pub(crate) struct Throttle(Mutex<Option<Instant>>);

impl Throttle {
    pub(crate) const fn new() -> Self {
        Self(Mutex::new(None))
    }

    pub(crate) fn admits(&self, now: Instant) -> bool {
        let Ok(mut last) = self.0.lock() else { return true };
        let is_due = last.is_none_or(|last| now >= last + PAUSE);
        if is_due {
            *last = Some(now);
        }
        is_due
    }
}

#[test]
fn a_lasting_cause_is_logged_once_in_each_pause() {
    let (throttle, start) = (Throttle::new(), Instant::now());
    let admitted = (0..25).filter(|&second| throttle.admits(start + Duration::from_secs(second)));
    assert_eq!(Vec::from_iter(admitted), [0, 10, 20]);
}
