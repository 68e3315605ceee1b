//! Installs `raft-sim` in each way that the README names, outside the checkout, and follows each
//! program from a lab with a mistake to its picture in Chromium.

use std::env;
use std::path::{Path, PathBuf};

use anyhow::{Result, ensure};

use crate::args::PackageOptions;
use crate::package::{LICENCES, package};
use crate::project::Project;
use crate::{built_page, sh, tools};

/// # Errors
/// A way to install fails, or its program does not show the finding.
pub(crate) fn check(project: &Project) -> Result<()> {
    let folder = tempfile::tempdir()?;
    let programs = install(project, folder.path())?;
    let mut script = built_page::script(project, "installed")?;
    sh::prefix_path(&mut script, &[tools::go().ensure(project)?])?;
    sh::run(script.env("PROGRAMS", env::join_paths(programs)?))
}

/// Returns the paths of the installed programs.
fn install(project: &Project, folder: &Path) -> Result<[PathBuf; 3]> {
    let options = PackageOptions { page: Some(built_page::dir(project)?), target: None };
    let package = package(project, &options)?;
    sh::run(sh::command("tar", folder).arg("-xf").arg(&package.archive))?;

    let mut pip = sh::command("pip3", folder);
    sh::run(pip.args(["install", "--no-index", "--target", "wheel"]).arg(&package.wheel))?;
    let about = format!("wheel/raft_sim-{}.dist-info/licenses", env!("CARGO_PKG_VERSION"));
    for licence in LICENCES {
        ensure!(folder.join(licence).is_file(), "the archive is missing {licence}");
        ensure!(folder.join(&about).join(licence).is_file(), "the wheel is missing {licence}");
    }

    // This installs the last commit. It shares no build with the checkout, as on a user's machine.
    let url = format!("file://{}", project.root.display());
    let mut cargo = project.cargo();
    cargo.args(["install", "--locked", "--git", &url, "raft-sim", "--features", "page"]);
    sh::run(cargo.args(["--root", "cargo"]).current_dir(folder).env_remove("CARGO_TARGET_DIR"))?;

    Ok(["", "wheel/bin", "cargo/bin"].map(|bin| sh::executable(&folder.join(bin), "raft-sim")))
}
