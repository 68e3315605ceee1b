//! Clients: they look for the leader, wait, and ask another peer after a time-out.
//!
//! A request may need several attempts. It is done when one of them is answered with a result. If
//! an attempt reached a peer and the deadline passes, its outcome is unknown.
//!
//! With sessions, a client first opens one and then sends one request at a time. The store executes
//! each write at most once, however many attempts and copies arrive (thesis 6.3).
//!
//! | file | what it does |
//! | --- | --- |
//! | `clients.rs` | all clients and their requests: whose turn it is, and which are remembered |
//! | `request.rs` | one request: whom its attempts go to, and how it ends |
//! | `encode.rs` | what a store is asked |
//! | `response.rs` | what a client makes of an answer |

mod clients;
mod encode;
mod request;
mod response;
#[cfg(test)]
mod tests;

pub(crate) use self::clients::{Clients, NextStep};
pub(crate) use self::request::Trip;
pub use self::request::{ClientMessage, Request};
pub(crate) use self::response::{Next, read_reply, read_result};
