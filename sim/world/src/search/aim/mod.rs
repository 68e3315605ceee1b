//! The search of a sweep. It aims faults at rare states of the cluster, in two ways.
//!
//! - **Within a run.** A plain seed draws all faults before the run, so few of them hit the short
//!   moments in which Raft is delicate. An aimed run looks at the cluster, makes a move, and looks
//!   again. Each move becomes commands of the scenario, so the scenario alone repeats the run.
//! - **From run to run.** A run has a *style*: its peers, settings, requests, plain faults and mix of
//!   moves. The [`Guide`] counts what the runs have met. It gives some seeds the style of an earlier
//!   run that met something rare.
//!
//! | file | what it does |
//! | --- | --- |
//! | `run.rs` | runs one seed in one style |
//! | `style.rs` | draws a style |
//! | `mover.rs` | makes the moves of a run, and ends its faults |
//! | `moves.rs` | the moves, and how often a style makes each |
//! | `plan/` | the commands of each move |
//! | `situation.rs` | describes a cluster by a few facts, without ids and indices |
//! | `guide.rs` | learns from runs, and chooses the styles of later ones |

mod guide;
mod mover;
mod moves;
mod plan;
mod run;
mod situation;
mod style;

pub use self::guide::{Guide, Round};
pub use self::run::AimedRun;
