//! The storage of the page in a real browser. The tests share it, so each has a database of its own,
//! named after the test.

#![allow(clippy::expect_used, clippy::unwrap_used, reason = "a test fails by panicking")]

mod browsers;
mod clusters;
mod disk;
mod helpers;
mod keep;
