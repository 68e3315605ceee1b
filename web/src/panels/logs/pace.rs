//! Tells whether the logs grow faster than the colour of a committed entry fades in.
//!
//! Then the fading is switched off. Otherwise committed entries would leave the window while they are still
//! pale, and the browser would paint the logs in every frame.

/// Twice the time of the fading in `logs.css`.
const CALM_MS: f64 = 400.0;

/// When the logs grew.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Pace {
    newest: u64,
    /// The last time, and the time before it.
    grew_ms: [Option<f64>; 2],
}

impl Pace {
    /// Notes the highest index of all logs. Returns true if it has changed twice within a short time.
    pub(super) fn is_busy(&mut self, newest: u64, now_ms: f64) -> bool {
        if std::mem::replace(&mut self.newest, newest) != newest {
            self.grew_ms = [Some(now_ms), self.grew_ms[0]];
        }
        self.grew_ms[1].is_some_and(|grew_ms| now_ms - grew_ms < CALM_MS)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn logs_are_busy_only_while_entries_follow_each_other_quickly() {
        let mut pace = Pace::default();
        let steps = [(1, 0.0), (1, 50.0), (2, 900.0), (3, 950.0), (3, 1_000.0), (3, 1_400.0)];
        let busy = steps.map(|(newest, now_ms)| pace.is_busy(newest, now_ms));
        assert_eq!(busy, [false, false, false, true, true, false]);
    }
}
