//! `cargo xtask dist`: builds the release page.

use std::path::PathBuf;
use std::process::Command;

use anyhow::{Result, bail};

use crate::node;
use crate::page;
use crate::project::{Project, shown};
use crate::rust;
use crate::sh;
use crate::tools;

/// The range of simulator seeds that the `sweep` step of CI runs. The page shows it.
pub(crate) const SWEPT_SEEDS: &str = "0..5000";

/// Builds the release page into `dist/` and prints the size of every file.
///
/// # Errors
/// A tool is missing and cannot be installed, the build fails, or the page is far too large.
pub(crate) fn dist(project: &Project) -> Result<()> {
    sh::run_quietly(&mut command(project, page::tool(project))?)?;
    sizes(project)
}

/// Prints the size of each file that the page needs to start, and compares their sum with its limit.
///
/// # Errors
/// There is no page, node is missing, or the page is far too large.
pub(crate) fn sizes(project: &Project) -> Result<()> {
    let dir = dir(project);
    if !dir.join("index.html").is_file() {
        bail!("the playground is not built yet; run `cargo xtask test page`");
    }
    // The script uses Node.js for gzip and brotli. The build already needs Node.js to install
    // wasm-opt.
    let script = project.root.join("xtask").join("sizes.mjs");
    println!("\n{}", shown(&dir));
    sh::run_quietly(sh::command(node::ensure()?.node, &project.root).arg(script).arg(&dir))
}

/// The folder of the release page.
pub(crate) fn dir(project: &Project) -> PathBuf {
    project.root.join("dist")
}

/// The command that makes the page's `tool` build the release page. The end-to-end tests use that
/// page, so that they test what is published.
///
/// # Errors
/// A tool is missing and cannot be installed.
pub(crate) fn command(project: &Project, mut tool: Command) -> Result<Command> {
    rust::ensure_target(project, rust::WASM)?;
    sh::prefix_path(&mut tool, &[tools::wasm_opt().ensure(project)?])?;
    tool.arg("dist").arg(dir(project)).arg(SWEPT_SEEDS);
    Ok(tool)
}
