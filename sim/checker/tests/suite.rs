//! The tests of the checker that need no child process. The others run the command, and are in
//! `sim/tests/peers/`.

#![cfg(test)]
#![cfg(not(target_arch = "wasm32"))]
#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, reason = "a test may panic")]

mod stages;
