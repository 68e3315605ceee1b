//! `cargo xtask interop`: runs clusters that mix our nodes with those of raft-rs.

use anyhow::Result;

use crate::project::Project;
use crate::{raft_rs, sh};

/// Runs `raft-interop` with these arguments.
///
/// # Errors
/// `raft-interop` does not compile or reports a failure.
pub(crate) fn interop(project: &Project, args: &[String]) -> Result<()> {
    raft_rs::ensure()?;
    let mut cargo = project.cargo();
    // This profile is optimised, but keeps the assertions of the core and catches panics.
    cargo.args(["run", "--quiet", "--profile", "interop", "-p", "raft-interop"]);
    cargo.args(["--features", "raft-rs", "--"]).args(args);
    sh::run(&mut cargo)
}
