//! A network with the properties of the lab's `labrpc`, for messages in one direction.
//!
//! | messages | treated as |
//! | --- | --- |
//! | `MsgRequestVote`, `MsgRequestPreVote`, `MsgAppend`, `MsgHeartbeat`, `MsgSnapshot`, `MsgTimeoutNow` | requests. Each of them counts as one RPC. |
//! | the responses | replies to the request that the peer is handling |
//!
//! A reliable network delivers messages within a tenth of a millisecond, in any order. An
//! unreliable network needs 0 to 26 ms for a request and loses a tenth of the requests and of the
//! replies. With long reordering, two thirds of the replies are 200 to 2,200 ms late. A request
//! from or to a disconnected server fails after 0 to 7 s. Requests and replies can therefore always
//! overtake each other.
//!
//! The network decides about a request when it is sent, and about a reply when it is created. For a
//! reply the link must still exist, and the server that sent the request must not have restarted.
//! The number of bytes includes encoded requests and replies.
//!
//! This is not a `raft_test_support::Network`, because it holds no messages: it only computes
//! delays, and each arrival waits in the same time queue as the ticks and the sleeping tasks.

use prost::Message as _;
use raft_core::eraftpb::{Message, MessageType};
use raft_test_support::Rng;

/// The result of a request.
pub(crate) enum Delivery {
    /// It arrives after this number of microseconds.
    Arrives(u64),
    /// It fails, and its sender notices this after the given number of microseconds.
    Fails(u64),
}

/// The settings, links and counters of the network.
pub(crate) struct Network {
    pub(crate) reliable: bool,
    pub(crate) long_reordering: bool,
    connected: Vec<bool>,
    /// The number of requests to each server.
    requests: Vec<u64>,
    /// The size of all delivered messages in bytes.
    pub(crate) bytes: u64,
}

impl Network {
    pub(crate) fn new(servers: usize, reliable: bool) -> Self {
        Self {
            reliable,
            long_reordering: false,
            connected: vec![false; servers],
            requests: vec![0; servers],
            bytes: 0,
        }
    }

    pub(crate) fn connect(&mut self, server: usize, connected: bool) {
        self.connected[server] = connected;
    }

    pub(crate) fn is_connected(&self, server: usize) -> bool {
        self.connected[server]
    }

    pub(crate) fn requests(&self, server: usize) -> u64 {
        self.requests[server]
    }

    fn link(&self, a: usize, b: usize) -> bool {
        self.connected[a] && self.connected[b]
    }

    /// Sends a request from one server to another.
    pub(crate) fn request(
        &mut self,
        rng: &mut Rng,
        from: usize,
        to: usize,
        message: &Message,
    ) -> Delivery {
        if !self.link(from, to) {
            return Delivery::Fails(rng.below(7_000) * 1000);
        }
        self.requests[to] += 1;
        self.bytes += message.encoded_len() as u64;
        let hop = 1 + rng.below(100);
        if self.reliable {
            return Delivery::Arrives(hop);
        }
        let delay = hop + rng.below(27) * 1000;
        if rng.chance(100) { Delivery::Fails(delay) } else { Delivery::Arrives(delay) }
    }

    /// Sends a reply. Returns the microseconds until it arrives, or `None` if it is lost.
    pub(crate) fn reply(
        &mut self,
        rng: &mut Rng,
        from: usize,
        to: usize,
        message: &Message,
    ) -> Option<u64> {
        if !self.link(from, to) || (!self.reliable && rng.chance(100)) {
            return None;
        }
        self.bytes += message.encoded_len() as u64;
        let hop = 1 + rng.below(100);
        let late = self.long_reordering && rng.below(900) < 600;
        let most = if late { 1 + rng.below(2000) } else { 1 };
        let delay = if late { 200 + rng.below(most) } else { 0 };
        Some(hop + delay * 1000)
    }
}

/// Returns true if the message is a reply.
pub(crate) fn is_reply(message: &Message) -> bool {
    use MessageType::*;
    let replies = [
        MsgAppendResponse,
        MsgHeartbeatResponse,
        MsgRequestVoteResponse,
        MsgRequestPreVoteResponse,
    ];
    replies.iter().any(|&kind| message.msg_type == i32::from(kind))
}

/// Returns true if the message contains a snapshot.
pub(crate) fn is_snapshot(message: &Message) -> bool {
    message.msg_type == i32::from(MessageType::MsgSnapshot)
}
