//! Runs the scripts of `tests/browser` on the built page.

use std::path::PathBuf;
use std::process::Command;

use anyhow::{Result, bail};

use crate::browser;
use crate::dist;
use crate::node;
use crate::project::Project;
use crate::sh;

/// The folder of the page.
///
/// # Errors
/// It has not been built.
pub(crate) fn dir(project: &Project) -> Result<PathBuf> {
    let dist = dist::dir(project);
    if !dist.join("index.html").is_file() {
        bail!("the playground is not built yet; run `cargo xtask dist`");
    }
    Ok(dist)
}

/// The folder of the scripts.
pub(crate) fn scripts(project: &Project) -> PathBuf {
    project.root.join("tests").join("browser")
}

/// Like [`script_without_page`], and names the built page in `DIST`.
///
/// # Errors
/// There is no page, or what the script needs cannot be installed.
pub(crate) fn script(project: &Project, name: &str) -> Result<Command> {
    let dist = dir(project)?;
    let mut script = script_without_page(project, name)?;
    script.env("DIST", dist);
    Ok(script)
}

/// Returns the command that runs the npm script `name` of `tests/browser/package.json`. Installs
/// the npm packages first, and sets `CHROMIUM` for the script.
///
/// # Errors
/// What the script needs cannot be installed.
pub(crate) fn script_without_page(project: &Project, name: &str) -> Result<Command> {
    let (browser, node) = (browser::ensure()?, node::ensure()?);
    node.install_packages(&scripts(project))?;
    let mut script = sh::command(&node.npm, &scripts(project));
    script.args(["run", name, "--silent"]).env("CHROMIUM", browser.for_flows());
    Ok(script)
}
