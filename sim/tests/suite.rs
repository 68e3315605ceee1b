//! The tests of the simulator that need no program of their own. One program links in a fraction of
//! the time of thirty.

#![cfg(test)]
#![cfg(not(target_arch = "wasm32"))]
#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, reason = "a test may panic")]

mod aim;
mod answers;
mod blind;
mod causes;
mod checkers;
mod cli;
#[allow(unreachable_pub, reason = "several crates include this file")]
#[path = "../../tests/labs/copy.rs"]
mod copy;
mod docs;
mod end_rule;
mod export;
mod faults;
mod import;
mod invariants_page;
mod lesson_checks;
mod lesson_texts;
mod linear;
mod link;
mod listening;
mod liveness;
mod members;
mod open;
mod operator;
#[cfg(unix)]
mod peers;
mod record;
mod recording;
mod released;
mod seeds;
mod settings;
mod shell;
mod shrink;
mod stages;
mod start;
#[path = "../../tests/labs/student.rs"]
mod student;
mod support;
mod timeline;
mod tinykv;
mod trace;
mod world;
mod zoo;
