//! Searching for seeds that break an invariant, in the terminal and on the page.
//!
//! | file | what it does |
//! | --- | --- |
//! | `seed_runner.rs` | runs seeds, plain or aimed, and shrinks a run that fails |
//! | `aim/` | the search of a sweep: faults that aim at rare states |
//! | `bug_search.rs` | runs seeds until one breaks an invariant |
//! | `first_detection.rs` | the first seed on which a bug of the zoo is caught |
//! | `run_verdict.rs` | the verdict on one run, as a value for other threads |
//! | `pinned_seeds.rs` | seeds with known digests |

mod aim;
mod bug_search;
mod first_detection;
mod pinned_seeds;
mod run_verdict;
mod seed_runner;

pub use self::aim::{AimedRun, Guide, Round};
pub use self::bug_search::{
    BugSearch, BugSearchSettings, FailingRun, SearchStep, SearchTotals, ShrunkRun,
};
pub use self::first_detection::{Detection, first_aimed_detection, first_detection};
pub use self::pinned_seeds::{PINNED_SEEDS, ReplayedSeed, replay_seed};
pub use self::run_verdict::{
    PlayedRun, RunVerdict, judge_run, loses_durable_data, with_final_heal,
};
pub use self::seed_runner::{AimedSearch, SeedRunner};
