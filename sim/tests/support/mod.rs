//! Functions that the test suites of several crates in `sim/` include.

#![allow(dead_code, reason = "each suite uses a part")]

use proptest::test_runner::{Config, RngSeed};

/// Makes a property test try the same `cases` inputs in every run.
pub(crate) fn fixed_cases(cases: u32) -> Config {
    Config { cases, rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..Config::default() }
}

/// Asserts that a message contains each of these values and key terms, in any order.
#[track_caller]
pub(crate) fn assert_mentions(message: &str, parts: &[&str]) {
    for part in parts {
        assert!(message.contains(part), "{part:?} is missing from: {message}");
    }
}
