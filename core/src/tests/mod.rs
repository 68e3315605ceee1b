//! Tests of the protocol with access to internal state.
//!
//! `paper`, `raft`, `rawnode` and `removed` reproduce the tests of TinyKV. `direct` contains
//! additional tests. `tests/conformance.md` lists all of them. `edges` tests single lines. The tests of the log and of the
//! storage are next to their code.
//!
//! Miri looks for undefined behaviour in the core's unit tests. This takes six minutes, and without
//! the `--skip`s more than half an hour:
//!
//! ```text
//! rustup toolchain install nightly --component miri
//! MIRIFLAGS=-Zmiri-disable-isolation PROPTEST_CASES=4 \
//!     cargo +nightly miri test -p raft-core --lib -- \
//!     --skip tests::direct --skip tests::edges --skip tests::paper --skip tests::raft
//! ```

mod direct;
mod edges;
pub(crate) mod harness;
mod paper;
mod raft;
mod rawnode;
mod removed;
pub(crate) mod timed;
