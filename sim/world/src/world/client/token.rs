//! The token by which a peer's reply finds its request.

use raft_kv::Token;

/// Packs a request id, an attempt number and a delivery number into a token. The peer returns the
/// token with its answer. The delivery tells the copies of an attempt apart, which a peer may
/// answer in any order.
pub(crate) fn token(request: u64, attempt: u32, delivery: u16) -> Token {
    Token((request << 32) | (u64::from(delivery) << 16) | u64::from(attempt & 0xFFFF))
}

/// Unpacks a token into the request id and the attempt number.
pub(crate) fn attempt_of(Token(token): Token) -> (u64, u32) {
    (token >> 32, (token & 0xFFFF) as u32)
}
