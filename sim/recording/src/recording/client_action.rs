//! The lines of a recording about the clients of a key-value service.
//!
//! A *request* is what a client's program asks for, such as one `Append`. Its clerk makes *calls*
//! to peers until one has a *result* that satisfies it, and then gives the program an *answer*.
//!

use std::sync::Arc;

use strum::{EnumString, IntoStaticStr, VariantNames};

/// One line about a client. `docs/recording.md` explains the fields.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ClientAction {
    /// A client begins a request.
    Request(Request),
    /// A call for a request leaves for a peer.
    Call { id: u64, request: u64, to: u64 },
    /// A peer has handled the call.
    Result { id: u64, peer: u64, text: Arc<str> },
    /// The call ends without a result for the client.
    CallFailed { id: u64 },
    /// The request ends.
    Answer(Answer),
}

/// What a client asks for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Request {
    /// Unique among the requests.
    pub id: u64,
    /// The number of the client.
    pub client: u64,
    /// What to do with the key.
    pub op: RequestOp,
    /// The key.
    pub key: Arc<str>,
    /// What a write writes.
    pub value: Arc<str>,
    /// The version that the key must have for a put to take effect. A missing key has version 0.
    pub version: Option<u64>,
}

/// The operations of a key-value service.
#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumString, IntoStaticStr, VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum RequestOp {
    Get,
    Put,
    Append,
}

/// What a client is told.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Answer {
    /// The id of the request.
    pub id: u64,
    /// How the request has ended.
    pub outcome: AnswerOutcome,
    /// What a get has read, or the text of an error.
    pub value: Arc<str>,
    /// The version that a get has read.
    pub version: Option<u64>,
}

/// How a request ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumString, IntoStaticStr, VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum AnswerOutcome {
    /// It was done.
    Ok,
    /// The key is missing, so nothing was written.
    NoKey,
    /// The key has another version, so nothing was written.
    WrongVersion,
    /// It may have taken effect, may do so later, or never.
    Maybe,
    /// An error that the clerk should have handled by trying again.
    Error,
}
