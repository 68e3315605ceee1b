//! For each bug the smallest scenario that shows it, written by hand and without random events.
//!
//! A search proves that the invariants notice a bug among random faults. A minimal scenario
//! explains the purpose of the broken rule to a reader. It is also the regression test of the
//! invariant that catches the bug. An honest cluster breaks no invariant in the same scenario.
//! Every command is necessary: if one is removed, the bug does not show in time.
//!
//! | file | contents |
//! | --- | --- |
//! | `builder.rs` | a short way to write scenarios |
//! | `elections.rs` | votes, terms, time-outs |
//! | `logs.rs` | appends, conflicts, commit indices |
//! | `clients.rs` | reads, leases, sessions |
//! | `stores.rs` | disks, snapshots, members |
//! | `answers.rs` | what a store executes, answers and keeps |

mod answers;
mod builder;
mod clients;
mod elections;
mod logs;
mod stores;

use raft_model::invariants::Invariant;
use raft_model::scenario::{Scenario, TextStyle};

use self::builder::ScenarioBuilder;
use super::table::bug_explanation;

/// The smallest scenario that shows a bug, with its explanation.
#[derive(Clone, Copy, Debug)]
pub struct MinimalScenario {
    /// Number of the bug.
    pub bug: u32,
    /// The invariant that catches the bug.
    pub invariant: Invariant,
    /// The bug's explanation in English: what happens, and why it breaks the invariant.
    pub story: &'static str,
    build: fn() -> ScenarioBuilder,
}

impl MinimalScenario {
    /// Builds the scenario, with [`Scenario::bug`] set to this bug.
    pub fn scenario(&self) -> Scenario {
        Scenario { bug: Some(self.bug), ..(self.build)().scenario() }
    }

    /// All minimal scenarios, in the order of the files.
    pub fn all() -> impl Iterator<Item = &'static Self> {
        let files = [
            elections::SCENARIOS,
            logs::SCENARIOS,
            clients::SCENARIOS,
            stores::SCENARIOS,
            answers::SCENARIOS,
        ];
        files.into_iter().flatten()
    }

    /// The scenario for this bug.
    pub fn of(bug: u32) -> Option<&'static Self> {
        Self::all().find(|scenario| scenario.bug == bug)
    }
}

#[allow(clippy::panic, reason = "only constants call this, so the panic is a compile error")]
const fn minimal(
    bug: u32,
    invariant: Invariant,
    build: fn() -> ScenarioBuilder,
) -> MinimalScenario {
    let Some(story) = bug_explanation(bug, TextStyle::Terminal) else {
        panic!("table.rs has no bug with this number");
    };
    MinimalScenario { bug, invariant, story, build }
}
