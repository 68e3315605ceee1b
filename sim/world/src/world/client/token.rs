//! The token by which a peer's reply finds its request.

use raft_kv::Token;

/// Packs a request id and an attempt number into a token. The peer returns the token with its
/// answer.
pub(crate) fn token(request: u64, attempt: u32) -> Token {
    Token((request << 16) | u64::from(attempt & 0xFFFF))
}

/// Unpacks a token into the request id and the attempt number.
pub(crate) fn attempt_of(Token(token): Token) -> (u64, u32) {
    (token >> 16, (token & 0xFFFF) as u32)
}
