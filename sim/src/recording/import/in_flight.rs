//! Finds the departure of a message that arrives, in logs whose messages have no ids.

/// The number of the latest messages that may still arrive.
const WINDOW: usize = 5_000;

/// The sent messages, each with a flag that tells if it has arrived.
pub(super) struct InFlight<M>(Vec<(M, bool)>);

impl<M> Default for InFlight<M> {
    fn default() -> Self {
        Self(Vec::new())
    }
}

impl<M> InFlight<M> {
    /// Returns the id of the message.
    pub(super) fn send(&mut self, message: M) -> u64 {
        self.0.push((message, false));
        self.0.len() as u64
    }

    /// The newest matching message that has not arrived, with its id. If all have arrived, the
    /// arrival is a copy of the newest. Taking the oldest would delay every heartbeat after a lost
    /// one.
    pub(super) fn receive(&mut self, matches: impl Fn(&M) -> bool) -> Option<(u64, &M)> {
        let mut matching =
            (0..self.0.len()).rev().take(WINDOW).filter(|&at| matches(&self.0[at].0));
        let newest = matching.clone().next()?;
        let at = matching.find(|&at| !self.0[at].1).unwrap_or(newest);
        self.0[at].1 = true;
        Some((at as u64 + 1, &self.0[at].0))
    }
}
