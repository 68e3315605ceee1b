//! Matches the arrival of a message with its send event, in logs whose messages have no ids.

/// The search for the send event of an arrival covers only this many of the latest messages.
const WINDOW: usize = 5_000;

/// The sent messages, each with a flag that tells if it has arrived.
pub(super) struct InFlight<M>(Vec<(M, bool)>);

impl<M> Default for InFlight<M> {
    fn default() -> Self {
        Self(Vec::new())
    }
}

impl<M> InFlight<M> {
    /// Stores a sent message, and returns a new id for it.
    pub(super) fn send(&mut self, message: M) -> u64 {
        self.0.push((message, false));
        self.0.len() as u64
    }

    /// Returns the newest matching message that has not arrived, with its id. If all matching
    /// messages have arrived, the arrival is a duplicate of the newest. Choosing the oldest message
    /// would make every heartbeat after a lost heartbeat look late.
    pub(super) fn receive(&mut self, matches: impl Fn(&M) -> bool) -> Option<(u64, &M)> {
        let mut matching =
            (0..self.0.len()).rev().take(WINDOW).filter(|&at| matches(&self.0[at].0));
        let newest = matching.clone().next()?;
        let at = matching.find(|&at| !self.0[at].1).unwrap_or(newest);
        self.0[at].1 = true;
        Some((at as u64 + 1, &self.0[at].0))
    }
}
