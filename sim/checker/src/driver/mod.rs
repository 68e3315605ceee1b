//! Runs the user's Raft program under the simulator's network, disks, clients and faults. The
//! program, called "the child" in this module, is a process or a script in an engine. The result is a
//! [`Recording`](raft_recording::Recording), which is checked against the rules of Raft.
//! `docs/peer-protocol.md` describes the questions to the child and its answers.
//!
//! | file | content |
//! | --- | --- |
//! | `protocol.rs` | questions and answers |
//! | `process.rs`, `prints.rs` | the child process, its watchdog and its own output |
//! | `stored.rs`, `replay.rs` | the answers of a run, which replay it without the child |
//! | `cluster/` | virtual time, network, disks, crashes and clients around the child's peers |
//! | `plan.rs`, `directed/` | the faults of a run: random, or aimed at a classic mistake |
//! | `awaited.rs` | why a directed scenario has not reached its situation |
//! | `recovery.rs` | the end of each run: a healed majority must elect and commit |
//! | `run.rs` | runs a plan, judges it and makes it smaller |
//! | `check.rs` | the protocol checker, and the scenarios that fit a program |
//! | `javascript/`, `mistake.rs` | a student's classes in JavaScript as a child, and its errors |
//! | `stages/` | the scenarios in the order in which a student passes them |

mod awaited;
#[cfg(not(target_arch = "wasm32"))]
mod check;
mod cluster;
mod directed;
mod error;
pub mod javascript;
mod mistake;
mod plan;
#[cfg(not(target_arch = "wasm32"))]
mod prints;
#[cfg(not(target_arch = "wasm32"))]
pub mod process;
mod protocol;
mod recovery;
mod replay;
pub(crate) mod run;
pub mod stages;
mod stored;
mod text;

#[cfg(not(target_arch = "wasm32"))]
pub use self::check::Check;
pub use self::directed::{Directed, Feature, all_scenarios};
pub use self::error::ChildError;
pub use self::mistake::Mistake;
pub use self::plan::{Faults, Plan};
pub use self::replay::ReplayDifference;
pub use self::run::{Defect, Run};
pub use self::stored::StoredRun;
pub use self::text::Text;
