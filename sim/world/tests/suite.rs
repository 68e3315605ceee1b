//! The tests of the world that need no program of their own. One program links in a fraction of the
//! time of thirty.

#![cfg(test)]
#![cfg(not(target_arch = "wasm32"))]
#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, reason = "a test may panic")]

mod aim;
mod answers;
mod blind;
mod causes;
mod checkers;
mod cluster;
mod end_rule;
mod faults;
mod invariants_page;
mod lesson_checks;
mod lesson_texts;
mod link;
mod listening;
mod liveness;
mod members;
mod operator;
mod seeds;
mod settings;
mod shrink;
mod start;
#[path = "../../tests/support/mod.rs"]
mod support;
mod timeline;
mod tinykv;
mod trace;
mod world;
mod zoo;
