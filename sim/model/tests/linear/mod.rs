//! Tests of the linearizability checker through its public functions. It is compared with a checker
//! that tries every order, on legal and on damaged histories. There is also an example for each
//! kind of violation.

#![allow(clippy::cast_possible_truncation, reason = "small numbers")]

mod brute;
mod format;
mod jepsen_log;
mod random;
mod truth;
mod unique_values;
mod violations;
