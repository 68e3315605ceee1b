//! Sharing runs: links, files, lessons, traces and reports.

pub(crate) mod lesson;
pub(crate) mod link;
pub(crate) mod origin;
pub mod report;
pub mod trace;
