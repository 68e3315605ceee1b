//! The tests of the simulator that need no program of their own. One program links in a fraction of
//! the time of twenty.

#![cfg(not(target_arch = "wasm32"))]
#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, reason = "a test may panic")]

mod aim;
mod answers;
mod blind;
mod causes;
mod checkers;
mod cli;
mod docs;
mod end_rule;
mod export;
mod faults;
mod invariants_page;
mod lesson_checks;
mod lesson_texts;
mod linear;
mod link;
mod listening;
mod liveness;
mod members;
mod open;
mod released;
mod settings;
mod shell;
mod shrink;
mod start;
mod support;
mod timeline;
mod trace;
mod world;
mod zoo;
