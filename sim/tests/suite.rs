//! The tests of the command `raft-sim`, and of the tests that it exports.

#![cfg(test)]
#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, reason = "a test may panic")]

mod cli;
#[allow(unreachable_pub, reason = "several crates include this file")]
#[path = "../../tests/labs/copy.rs"]
mod copy;
mod docs;
mod export;
mod import;
mod open;
#[cfg(unix)]
mod peers;
mod play;
mod record;
mod released;
mod shell;
mod stages;
#[path = "../../tests/labs/student.rs"]
mod student;
mod support;
