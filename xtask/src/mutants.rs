//! `cargo xtask mutants`: finds the changes of the core that its quick tests do not notice.

use std::fs;

use anyhow::Result;

use crate::project::Project;
use crate::{sh, tools};

/// Tests the mutants that cargo-mutants lists. `args` may have a text that selects some of them.
///
/// # Errors
/// The survivors differ from `tests/surviving-mutants.txt`.
pub(crate) fn mutants(project: &Project, args: &[String]) -> Result<()> {
    let tool = sh::executable(&tools::cargo_mutants().ensure(project)?, "cargo-mutants");
    let list = sh::read(sh::command(tool, &project.root).args(["mutants", "--list", "--json"]))?;
    let work = project.target_dir().join("mutants");
    fs::create_dir_all(&work)?;
    let file = work.join("mutants.json");
    fs::write(&file, list)?;
    let mut cargo = project.cargo();
    sh::run(
        cargo.args(["run", "--quiet", "-p", "raft-mutants", "--"]).args([file, work]).args(args),
    )
}
