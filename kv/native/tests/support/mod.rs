//! Functions for several tests: a disk, and a group of peers whose data can be checked.

#![allow(dead_code, reason = "no test needs all of it")]

pub(crate) mod disk;
pub(crate) mod writer;
