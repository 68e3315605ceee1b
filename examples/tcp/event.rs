//! What the other threads tell the peer.

use raft_core::eraftpb::MessageType;

use crate::contacts::Envelope;

pub(crate) enum Event {
    Tick,
    /// A line that the user has typed, without its line break.
    Line(Vec<u8>),
    Received(Envelope),
    /// A connection has delivered something other than an envelope, and was closed.
    BadInput(String),
    /// The result of sending a snapshot, or the failure to send anything else.
    Sent(Delivery),
}

pub(crate) struct Delivery {
    pub(crate) to: u64,
    pub(crate) is_snapshot: bool,
    pub(crate) succeeded: bool,
}

impl Delivery {
    pub(crate) fn failure(envelope: &Envelope) -> Self {
        let kind = envelope.message.as_ref().map(|message| message.msg_type());
        let is_snapshot = kind == Some(MessageType::MsgSnapshot);
        Self { to: envelope.receiver.id, is_snapshot, succeeded: false }
    }
}
