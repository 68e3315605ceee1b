//! Answers four questions about any logs: can they occur, who can win, which entries are safe, and
//! how does a leader repair a follower?
//!
//! The answers are about the Raft of the paper, in a cluster in which nobody leads, no message is
//! under way and the members never change. Each "it can happen" comes with the rounds that
//! make it happen, and each "it cannot" rests on an argument at the top of its file.
//!
//! | file | content |
//! | --- | --- |
//! | `logs.rs`, `parse/` | the logs and their text |
//! | `round.rs` | the model: what one term can do to logs |
//! | `conflict.rs`, `history.rs` | can they occur? |
//! | `safety.rs` | which entries are safe? |
//! | `repair/` | how does a leader repair a follower? |
//! | `answers.rs`, `wording.rs` | the first three answers, and their sentences |
//! | `claims.rs`, `run.rs`, `narration.rs` | play an answer on the real core, as a lesson |
//! | `exercise.rs` | random logs with a trap |
//! | `worksheet/` | what the page shows, and what its clicks and keys do |

#![allow(missing_docs, reason = "nobody publishes this crate")]

mod answers;
mod claims;
mod conflict;
mod exercise;
mod history;
mod logs;
mod narration;
pub mod parse;
pub mod repair;
mod round;
mod run;
mod safety;
#[cfg(test)]
mod tests;
mod wording;
pub mod worksheet;

pub use self::answers::Answers;
pub use self::logs::{ENTRIES_MAX, Logs};
pub use self::wording::{AnswerText, assumptions};
