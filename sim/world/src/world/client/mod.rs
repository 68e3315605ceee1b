//! Clients: they look for the leader, wait, and ask another peer after a time-out.
//!
//! A request may need several attempts. The request is done when any attempt gets a result. The
//! outcome is unknown if an attempt reached a peer and the deadline passes without a result.
//!
//! In a scenario of version 2, a request to one peer is not sent again once that peer has refused
//! it. It ends when the peer has replied to all its attempts, or else with the next time-out.
//!
//! With sessions, a client first opens one and then sends one request at a time. The store executes
//! each write at most once, however many attempts and copies arrive (thesis 6.3).
//!
//! | file | what it does |
//! | --- | --- |
//! | `clients.rs` | all clients and their requests: the order of sending, and finished requests |
//! | `request.rs` | one request: the targets of its attempts, and its outcome |
//! | `attempts.rs` | the entries and replies that peers made of the attempts |
//! | `encode.rs` | converts a request to a command of the store |
//! | `response.rs` | decides what a client does after an answer |

mod attempts;
mod clients;
mod encode;
mod request;
mod response;
#[cfg(test)]
mod tests;
pub(crate) mod token;

pub use self::attempts::{Attempts, PeerReply, Proposal, ReplyKind, ServedRead};
pub(crate) use self::clients::{Clients, NextStep};
pub(crate) use self::request::Trip;
pub use self::request::{ClientMessage, Request};
pub(crate) use self::response::{Next, read_reply, read_result};
