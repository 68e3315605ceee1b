//! The environment of the peers in a test: disks, a network and random numbers.
//!
//! A test connects them to peers of `raft-core`, decides what happens next, and checks the results,
//! for example with a [`SafetyChecker`].
//!
//! With a [`BrokenRule`], it shows that its checks notice a wrong Raft.

#![allow(missing_docs, reason = "nobody publishes this crate")]
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

mod app;
mod bare;
mod broken_rules;
mod disk;
mod network;
mod peer;
mod plain;
mod rng;
mod safety;

pub use app::{App, hash};
pub use broken_rules::BrokenRule;
pub use disk::{Disk, Methods, Snapshots, Write, persist};
pub use network::Network;
pub use peer::{Change, Fatal, Role, View, Work};
pub use plain::Liberty;
pub use rng::{Rng, mix};
pub use safety::{SafetyChecker, all_members};
