//! The parts of the Rust toolchain that a command needs: targets and components.

use std::path::Path;
use std::process::Command;

use anyhow::{Result, bail};

use crate::project::Project;
use crate::sh;

/// The target of the page.
pub(crate) const WASM: &str = "wasm32-unknown-unknown";
/// A target without an operating system. It proves that the core does not need one.
pub(crate) const BARE_METAL: &str = "x86_64-unknown-none";

/// Adds the standard library of `target` if the toolchain lacks it.
///
/// # Errors
/// It is missing and there is no rustup to add it, or rustup fails.
pub(crate) fn ensure_target(project: &Project, target: &str) -> Result<()> {
    // Ask rustc whether the target is installed, because rustup may be missing.
    let mut rustc = sh::command("rustc", &project.root);
    let lib_dir = sh::read(rustc.args(["--print", "target-libdir", "--target", target]))?;
    if Path::new(&lib_dir).is_dir() {
        return Ok(());
    }
    println!("installing missing target {target} (takes a few seconds)");
    sh::run(rustup(project, target)?.args(["target", "add", target]))
}

/// Adds `component` if `cargo <subcommand>` does not work without it.
///
/// # Errors
/// It is missing and there is no rustup to add it, or rustup fails.
pub(crate) fn ensure_component(project: &Project, subcommand: &str, component: &str) -> Result<()> {
    if sh::succeeds(project.cargo().args([subcommand, "--version"])) {
        return Ok(());
    }
    println!("installing missing component {component} (takes a few seconds)");
    sh::run(rustup(project, component)?.args(["component", "add", component]))
}

fn rustup(project: &Project, wanted: &str) -> Result<Command> {
    match sh::which("rustup") {
        Some(rustup) => Ok(sh::command(rustup, &project.root)),
        None => bail!("{wanted} is missing and cannot be added without rustup; install rustup"),
    }
}
