//! Input that waits for a paused process.

use std::sync::Arc;

use raft_model::network::MessageInFlight;

use crate::world::hardware::disk::DiskError;

/// Maximum number of messages and requests that wait. Further ones are lost, as with a full socket
/// buffer.
const MESSAGES_MAX: usize = 1_000;
/// Maximum number of ticks that wait.
const TICKS_MAX: u32 = 100;

/// One input that waits.
#[derive(Clone, Debug)]
pub(crate) enum DeferredInput {
    /// Several ticks in a row.
    Ticks(u32),
    /// A message from a peer.
    Message(Arc<MessageInFlight>),
    /// A client's attempt.
    Asked { request: u64, attempt: u32 },
    /// The write under way is durable.
    Written,
    /// The write in progress failed with this error.
    WriteFailed(DiskError),
}

/// All input that waits, in the order in which it arrived.
#[derive(Clone, Debug, Default)]
pub(crate) struct PausedInput {
    items: Vec<DeferredInput>,
    messages: usize,
    ticks: u32,
}

impl PausedInput {
    /// Adds ticks. Ticks beyond `TICKS_MAX` are dropped.
    pub(crate) fn tick(&mut self, ticks: u32) {
        let new = ticks.min(TICKS_MAX - self.ticks);
        self.ticks += new;
        match self.items.last_mut() {
            Some(DeferredInput::Ticks(ticks)) => *ticks += new,
            _ if new > 0 => self.items.push(DeferredInput::Ticks(new)),
            _ => {}
        }
    }

    /// Adds a message or a request. Returns false if there is no room.
    pub(crate) fn receive(&mut self, input: DeferredInput) -> bool {
        let fits = self.messages < MESSAGES_MAX;
        if fits {
            self.messages += 1;
            self.items.push(input);
        }
        fits
    }

    /// Adds the result of a write.
    pub(crate) fn written(&mut self, input: DeferredInput) {
        self.items.push(input);
    }

    /// Number of messages and requests that wait.
    pub(crate) fn messages(&self) -> usize {
        self.messages
    }

    pub(crate) fn into_items(self) -> Vec<DeferredInput> {
        self.items
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_is_bounded_and_keeps_the_order() {
        let mut paused_input = PausedInput::default();
        paused_input.tick(30);
        paused_input.tick(30);
        assert!(paused_input.receive(DeferredInput::Asked { request: 1, attempt: 1 }));
        paused_input.tick(1_000);
        for request in 2..=1_000 {
            assert!(paused_input.receive(DeferredInput::Asked { request, attempt: 1 }));
        }
        assert!(!paused_input.receive(DeferredInput::Asked { request: 1_001, attempt: 1 }));
        paused_input.written(DeferredInput::Written);
        assert_eq!(paused_input.messages(), 1_000);
        let items = paused_input.into_items();
        assert!(matches!(
            items[..3],
            [
                DeferredInput::Ticks(60),
                DeferredInput::Asked { request: 1, .. },
                DeferredInput::Ticks(40)
            ]
        ));
        assert!(matches!(items.last(), Some(DeferredInput::Written)));
    }
}
