//! A deterministic world for [`raft_kv`]: clock, network, disks, clients and faults.
//!
//! A [`World`] is a value. It is made from a [`Scenario`](raft_model::scenario::Scenario) and moves
//! from one event to the next. It can be cloned, and compared by its [`World::digest`]. It reads no
//! clock, and its seed is its only source of randomness. So the same scenario gives the same run on
//! every platform, natively and in a browser.
//!
//! | folder | content |
//! | --- | --- |
//! | `world/` | the simulated cluster; its items are at the root of this crate |
//! | [`bugs`] | the bug zoo: clusters with one deliberate bug each |
//! | [`judge`] | runs a scenario and checks it, also after its faults are healed |
//! | [`timeline`] | going back in time, branches, and a second run with one setting changed |
//! | [`search`] | runs seeds until one breaks an invariant |
//! | [`sharing`] | links, files, lessons, traces and reports |
//!
//! ```
//! use raft_model::scenario::{Command, Op, Outcome, Reply, Scenario};
//! use raft_world::World;
//!
//! let mut world = World::new(&Scenario::new(42))?;
//! world.run_until(2_000_000);
//! world.apply(Command::request(Op::Put { key: "k".into(), value: "v".into() }))?;
//! world.run_until(4_000_000);
//! let request = world.requests().last().ok_or("no request")?;
//! assert_eq!(request.outcome, Some(Outcome::Done(Reply::Written)));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

#![allow(missing_docs, reason = "nobody publishes this crate")]

pub mod bugs;
pub mod judge;
pub mod search;
pub mod sharing;
pub mod timeline;
mod world;

pub use self::world::*;
