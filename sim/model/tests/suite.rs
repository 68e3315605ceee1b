//! The tests of the model that use only its public items.

#![cfg(test)]
#![cfg(not(target_arch = "wasm32"))]
#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, reason = "a test may panic")]

mod linear;
#[path = "../../tests/support/mod.rs"]
mod support;
