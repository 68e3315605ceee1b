//! Tests of the example: `cargo test -p raft-tcp-example`.

mod input;
mod journal;
mod processes;
