//! The tests of recordings that use only public items. Those of imported logs also run the command,
//! so they are in `sim/tests/import/`.

#![cfg(test)]
#![cfg(not(target_arch = "wasm32"))]
#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, reason = "a test may panic")]

mod rearranged_logs;
mod recording;
#[path = "../../tests/support/mod.rs"]
mod support;
