//! Sharing runs: links, files, lessons, traces and reports.

pub mod csv;
pub mod lesson;
mod link;
mod origin;
pub mod report;
pub mod trace;

pub use self::link::{
    ContentError, INFLATED_BYTES_MAX, LINK_BYTES_MAX, LINK_VERSION, LinkError, SharedRun,
    looks_like_link,
};
pub use self::origin::{Difference, Origin, PROGRAM_VERSION, Rerun};
