//! A cluster of nodes from the crate `raft` 0.7 and from `raft-core`. They exchange encoded
//! messages.
//!
//! The seed of a run selects the implementation of each node, the settings and the faults. After
//! every event the safety properties of Raft are checked. At the end all faults stop, and the nodes
//! must agree.
//!
//! | file | content |
//! | --- | --- |
//! | `plan.rs` | the choices of a seed |
//! | `peer.rs` | the interface to a node, implemented by `raft_core_peer.rs` and `raft_rs_peer.rs` |
//! | `world/` | the events of a run |
//! | `coverage.rs` | the events that a batch must contain |
//! | `batch.rs` | many runs on all cores of the machine |

#![cfg(feature = "raft-rs")]
#![allow(missing_docs, reason = "nobody publishes this crate")]

mod batch;
mod coverage;
mod peer;
mod plan;
mod raft_core_peer;
mod raft_rs_peer;
mod world;

pub use batch::{Batch, Failure, Report, digest_of, trace_of};
pub use coverage::Coverage;
