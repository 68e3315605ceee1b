//! What another Raft did, and what is wrong with it.
//!
//! A [`Recording`] has one line for each message, applied entry and change of state. It is the only
//! way in which the checker and the playground see another Raft. Its checks look for two events
//! that contradict each other, and explain a run that made no progress.
//!
//! | folder | content |
//! | --- | --- |
//! | `recording/` | the format, its checks and their wording; its items are at the root of this crate |
//! | [`log_import`] | converts debug logs and etcd's traces to recordings |
//! | [`go_test`] | reads the output of `go test` |

#![allow(missing_docs, reason = "nobody publishes this crate")]

pub mod go_test;
pub mod log_import;
mod recording;

pub use self::recording::*;
