//! Names of released versions. Programs that use them still compile.

use raft_core::Rules;

use crate::invariants::{Invariant, Violation};
use crate::judge::RunConfig;
use crate::scenario::message_filter::ActiveFilter;
use crate::scenario::{Scenario, ScenarioError};
use crate::timeline::{Leadership, Tape};
use crate::world::World;
use crate::world::driver_bugs::DriverBugs;

pub use crate::judge::liveness;
pub use crate::linearizability as linear;
pub use crate::network::MessageInFlight as Flight;
pub use crate::scenario::initial_disks::{DiskContents as StartDisk, InitialDisks as Start};
pub use crate::scenario::message_filter::{
    ActiveFilter as ActiveRule, FilterAction as RuleFault, MessageFilter as MessageRule,
};
pub use crate::sharing::link::SharedRun as Shared;
pub use crate::sharing::{report as export, trace};
pub use crate::world::driver_bugs::{
    DriverBugs as Flaws, SendOrder as Order, StoreBug as StoreFlaw,
};
pub use crate::world::events::{HappeningKind as What, NextEvent as Upcoming};
pub use crate::world::hardware::node::{EventBuffer as Ear, EventBuffer as EventRecorder};
pub use crate::world::variant::ClusterVariant as Variant;

/// The old name of [`lesson`](crate::lesson).
pub mod scene {
    pub use crate::sharing::lesson::Lesson as Scene;
    pub use crate::sharing::lesson::*;
}

/// The old name of [`judge`](crate::judge).
pub mod trial {
    pub use crate::judge::*;
    pub use crate::judge::{RuleOutcome as Branch, RunConfig as Trial};
}

/// The old module for [`bugs`](crate::bugs) and for parts of [`judge`](crate::judge) and
/// [`search`](crate::search).
pub mod zoo {
    pub use crate::bugs::*;
    pub use crate::bugs::{
        BrokenCluster as Broken, Implementation as Make, MinimalScenario as Directed,
    };
    pub use crate::judge::judge_with_named_bug as play;
    pub use crate::search::{Detection as Kill, first_detection as hunt};
}

impl Invariant {
    /// The invariants of version 0.5.0. [`TABLE`](Self::TABLE) has all.
    pub const ALL: [Self; 24] = *Self::TABLE.first_chunk().unwrap();
}

impl RunConfig {
    /// The old name of [`reproduces_by_replay`](Self::reproduces_by_replay).
    pub fn breaks_alone(&self, scenario: &Scenario, violation: &Violation) -> bool {
        self.reproduces_by_replay(scenario, violation)
    }
}

impl Tape {
    /// The old name of [`leaderships_between`](Self::leaderships_between).
    pub fn reigns_between(&self, from_us: u64, to_us: u64) -> impl Iterator<Item = &Leadership> {
        self.leaderships_between(from_us, to_us)
    }
}

impl World {
    /// The old name of [`with_driver_bugs`](Self::with_driver_bugs).
    ///
    /// # Errors
    /// See [`with_driver_bugs`](Self::with_driver_bugs).
    pub fn with_flaws(
        scenario: &Scenario,
        rules: Rules,
        flaws: DriverBugs,
    ) -> Result<Self, ScenarioError> {
        Self::with_driver_bugs(scenario, rules, flaws)
    }

    /// The old name of [`message_filters`](Self::message_filters).
    pub fn message_rules(&self) -> impl Iterator<Item = &ActiveFilter> {
        self.message_filters()
    }
}

mod directed {
    use crate::checker::driver::Directed;

    impl Directed {
        /// The scenarios of version 0.2.0. [`TABLE`](Self::TABLE) has all.
        #[doc(hidden)]
        pub const ALL: [Self; 13] = [
            row("two-candidates"),
            row("voter-restarts"),
            row("late-candidate"),
            row("all-restart"),
            row("late-append"),
            row("late-answer"),
            row("late-vote"),
            row("old-entries"),
            row("stale-candidate"),
            row("old-leader-returns"),
            row("stale-tail"),
            row("answer-of-old-term"),
            row("deaf-leader"),
        ];
    }

    /// A name that has left the table stops the build.
    const fn row(name: &str) -> Directed {
        let mut at = 0;
        while !Directed::TABLE[at].name.eq_ignore_ascii_case(name) {
            at += 1;
        }
        Directed::TABLE[at]
    }
}
