//! Runs `xtask/page`, the tool that builds the page. It is a separate program, so that the other
//! commands do not have to wait until it is compiled.

use std::process::Command;
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};

use crate::optimised;
use crate::project::Project;
use crate::rust;
use crate::sh;

const TOOL: [&str; 2] = ["--package", "raft-page"];

/// The command that runs the tool. cargo compiles the tool first if necessary.
pub(crate) fn tool(project: &Project) -> Command {
    if !is_compiled(project) {
        println!("compiling the playground's build tool (about a minute, first run only)");
    }
    let mut cargo = project.cargo();
    cargo.args(["run"]).args(TOOL).arg("--");
    cargo
}

/// Like [`tool`], but compiles the tool now, from the dependencies that the tests use.
///
/// # Errors
/// The tool does not compile.
pub(crate) fn tool_with_tests(project: &Project) -> Result<Command> {
    Ok(sh::command(optimised::program(project, "raft-page")?, &project.root))
}

/// If the tool is not compiled yet, compiles it and the page's wasm program in parallel. That is
/// faster than one after the other, because neither build uses two cores all the time.
///
/// # Errors
/// The tool does not compile. Errors in the wasm program are ignored here: the tool compiles it
/// again and reports them.
pub(crate) fn prepare(project: &Project) -> Result<()> {
    if is_compiled(project) {
        return Ok(());
    }
    println!("compiling the playground and its build tool (a few minutes, first run only)");
    let start = Instant::now();
    let mut page = project.cargo();
    page.args(["build", "--package", "raft-web", "--bin", "raft-web"]);
    page.args(["--target", rust::WASM, "--profile", "page-dev"]);
    let mut page = page.spawn().context("cannot start cargo")?;
    let tool = project.cargo().arg("build").args(TOOL).status()?;
    println!("compiled the tool in {} s", start.elapsed().as_secs());
    // One crate can take minutes.
    for tick in 1_u32.. {
        if page.try_wait()?.is_some() {
            break;
        }
        if tick % 300 == 0 {
            println!("  still compiling after {} s", start.elapsed().as_secs());
        }
        thread::sleep(Duration::from_millis(100));
    }
    ensure!(tool.success(), "failed to compile the playground's build tool");
    Ok(())
}

fn is_compiled(project: &Project) -> bool {
    sh::executable(&project.target_dir().join("debug"), "raft-page").is_file()
}
