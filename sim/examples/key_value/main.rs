//! A key-value service on `raft-core` that speaks the peer protocol, so that `raft-sim peers` judges
//! its answers. `docs/key-value.md` explains the steps.
//!
//! ```sh
//! cargo build -p raft-sim --example key_value
//! raft-sim peers --exec target/debug/examples/key_value
//! raft-sim peers --exec "target/debug/examples/key_value --local-reads"
//! ```
//!
//! With `--local-reads` a leader answers reads without asking a majority, which the search finds.

mod cluster;
mod server;
mod store;

use std::error::Error;
use std::io::{self, BufRead, Write};

use serde_json::json;

use self::cluster::{Cluster, Question};

type Result<T = ()> = std::result::Result<T, Box<dyn Error>>;

fn main() -> Result {
    let mut cluster = Cluster::new(std::env::args().any(|arg| arg == "--local-reads"));
    let mut out = io::stdout().lock();
    for line in io::stdin().lock().lines() {
        let question: Question = serde_json::from_str(&line?)?;
        let answer =
            cluster.answer(&question).unwrap_or_else(|it| json!({ "error": it.to_string() }));
        // An answer must begin with its number.
        let fields = answer.to_string();
        writeln!(out, "{{\"answer\":{},{}", question.ask, &fields[1..])?;
        out.flush()?;
    }
    Ok(())
}
