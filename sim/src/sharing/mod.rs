//! Sharing runs: links, files, lessons, traces and reports.

pub mod csv;
pub mod lesson;
pub(crate) mod link;
pub(crate) mod origin;
pub mod report;
pub mod trace;
