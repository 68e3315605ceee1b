//! A deterministic world for [`raft_kv`]: clock, network, disks, clients, faults and checkers.
//!
//! A [`World`] is a value. It is made from a [`Scenario`] and moves from one event to the next. It
//! can be cloned, and compared by its [`World::digest`]. It reads no clock, and its seed is its
//! only source of randomness. So the same scenario gives the same run on every platform, natively
//! and in a browser.
//!
//! | folder | content |
//! | --- | --- |
//! | `scenario/` | everything that describes a run: settings, commands, faults |
//! | `world/` | the simulated cluster: events, clocks, network, disks, clients |
//! | `invariants/` | what must hold after every event |
//! | `linearizability/` | the check of what clients saw |
//! | `judge/` | runs a scenario and checks it, also after its faults are healed |
//! | `nemesis/`, `search/`, `shrink.rs` | random scenarios, and the smallest one that fails |
//! | `bugs/` | the bug zoo: clusters with one deliberate bug each |
//! | `recording/` | what another Raft did, and the invariants that it broke |
//! | `foreign/` | runs another Raft as a child process, and records it |
//! | `timeline/` | going back in time, and branches |
//! | `workload.rs`, `comparison/` | clients that send requests to a timeline, and a second run with one setting changed |
//! | `sharing/`, `lesson/` | links, files, traces and reports, and lessons in links |
//! | `input/` | reading files and links from strangers |
//! | `describe/` | commands and events in English sentences |
//! | `cli/` | the command `raft-sim` |
//!
//! ```
//! use raft_sim::{Command, Op, Outcome, Reply, Scenario, World};
//!
//! let mut world = World::new(&Scenario::new(42))?;
//! world.run_until(2_000_000);
//! world.apply(Command::request(Op::Put { key: "k".into(), value: "v".into() }))?;
//! world.run_until(4_000_000);
//! let request = world.requests().last().ok_or("no request")?;
//! assert_eq!(request.outcome, Some(Outcome::Done(Reply::Written)));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

pub mod bugs;
pub mod comparison;
mod compat;
mod describe;
#[cfg(not(target_arch = "wasm32"))]
pub mod foreign;
mod input;
mod invariants;
pub mod judge;
pub mod lesson;
pub mod linearizability;
mod nemesis;
pub mod recording;
mod rng;
mod scenario;
pub mod search;
pub mod sharing;
mod shrink;
#[doc(hidden)]
pub mod sorting;
pub mod timeline;
pub mod workload;
mod world;

pub use bugs::driver_bugs::{DriverBugs, SendOrder, StoreBug};
pub use bugs::variant::ClusterVariant;
pub use compat::*;
pub use input::json::{JsonError, JsonKind, JsonProblem, from_json};
pub use input::text;
pub use invariants::{Evidence, Invariant, Violation, evidence};
pub use nemesis::{FaultClass, Nemesis, NemesisSettings};
pub use scenario::command::Command;
pub use scenario::condition::{DiskState, LinkState, MachineState};
pub use scenario::faults::{
    ClientFault, ClockFault, CrashPoint, DiskFault, FlightFault, LinkFault, Links, ProcessFault,
};
pub use scenario::initial_disks::{DiskContents, InitialDisks, Records};
pub use scenario::message_filter::{ActiveFilter, FilterAction, MessageFilter, MessageKind};
pub use scenario::moment::Moment;
pub use scenario::outcome::{Outcome, Refusal, Reply};
pub use scenario::values::abridged;
pub use scenario::wording::TextStyle;
pub use scenario::{
    COMMANDS_MAX, MemberChange, Op, Quantity, Reads, Role, Scenario, ScenarioError, Settings, Span,
    TimedCommand, VERSION,
};
pub use sharing::link::{
    ContentError, FILE_BYTES_MAX, INFLATED_BYTES_MAX, LINK_BYTES_MAX, LINK_VERSION, LinkError,
    SharedRun, looks_like_link,
};
pub use sharing::origin::{Difference, Origin, PROGRAM_VERSION, Rerun};
pub use shrink::{Shrunk, shrink};
pub use timeline::{Timeline, TimelineError};
pub use world::client::{ClientMessage, Request};
pub use world::events::{EventKind, Failure, Happening, HappeningKind, NextEvent};
pub use world::hardware::disk::DiskError;
pub use world::hardware::network::MessageInFlight;
pub use world::hardware::node::{EventRecorder, Node};
pub use world::{Resume, World};
