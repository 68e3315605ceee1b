//! The stages of "Write your Raft", with the Rafts of `tests/labs/javascript`. Most tests give jobs
//! to the code that the page's worker runs.

mod errors;
mod harness;
mod live;
mod mutants;
mod mutate;
mod planted;
mod slips;
mod solutions;
mod store;
mod styles;

use raft_checker::driver::javascript::QuickJs;
use raft_checker::driver::stages::{Job, JobUpdate, Outcome, StageCheck};
use raft_recording::Recording;

use self::harness::*;

const SKELETON: &str = include_str!("../../../../web/editor/src/skeleton.js");
