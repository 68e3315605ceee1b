//! Runs the same seeded workloads on two versions of `raft-core`, and compares their counts.
//! `cargo xtask releases` links this library with the cores that it takes from git.
//!
//! Time passes in ticks, so that progress can be counted while a fault lasts, and the wait for a
//! write after it.
//!
//! | file | content |
//! | --- | --- |
//! | `workloads.rs`, `plan.rs` | the kinds of runs, and the choices of a seed |
//! | `peer.rs` | the interface to a core, which `../adapter/` implements for each version |
//! | `node.rs` | the application around a core: its disk and its state machine |
//! | `cluster/` | the network, the clients and the faults of a run |
//! | `counts.rs` | the result of a run, and the rule for "clearly worse" |
//! | `comparison.rs`, `cli.rs` | the runs of a workload, the table, and the command line |

#![allow(missing_docs, reason = "nobody publishes this crate")]

mod cli;
mod cluster;
mod comparison;
mod counts;
mod node;
pub mod peer;
mod plan;
mod workloads;

pub use cli::main;
pub use cluster::{Setup, run};
pub use counts::{Count, Counts};
pub use plan::{Plan, Settings};
pub use workloads::{WORKLOADS, Workload};
