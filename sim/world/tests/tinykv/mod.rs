//! The cluster tests of TinyKV's projects 2B, 2C and 3B (`kv/test_raftstore`) that need no split, in
//! virtual time.
//!
//! The tests were written from a description of each original, not translated. `generic.rs` has
//! their common steps, and `scripted.rs` the tests with their own steps. All checkers of the
//! [`World`](raft_world::World) are active in every test.
//!
//! Each test runs 5 seeds. `TINYKV_SEEDS=500 cargo test --release -p raft-world --test suite
//! tinykv:: -- --include-ignored --skip with_go` runs more, and `TINYKV_SEEDS=7..8` runs only the
//! seed 7.
//!
//! The seed also selects some settings. Odd seeds read through the log, as TinyKV does, and the
//! others by read index. Every other pair of seeds has sessions, which TinyKV does not have.

mod calls;
mod chaos;
mod clients;
mod cluster;
mod generic;
mod scripted;

use std::ops::Range;

/// The seeds to run: the first 5, or the value of the variable `TINYKV_SEEDS`.
fn seeds() -> Range<u64> {
    let Ok(wanted) = std::env::var("TINYKV_SEEDS") else { return 0..5 };
    let number = |text: &str| text.parse().unwrap_or_else(|_| panic!("TINYKV_SEEDS={wanted}"));
    match wanted.split_once("..") {
        Some((first, end)) => number(first)..number(end),
        None => 0..number(&wanted),
    }
}

/// Prints the seed when a test fails.
struct Trial(u64);

impl Drop for Trial {
    fn drop(&mut self) {
        if std::thread::panicking() {
            eprintln!("it was seed {0}: TINYKV_SEEDS={0}..{1}", self.0, self.0 + 1);
        }
    }
}

/// Runs a test with each seed.
fn with_every_seed(test: impl Fn(u64)) {
    for seed in seeds() {
        let trial = Trial(seed);
        test(trial.0);
    }
}
