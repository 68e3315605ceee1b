//! Checks the Go sources, and runs the tests that need Go.

use std::path::PathBuf;
use std::process::Command;

use anyhow::{Result, bail};

use crate::packages::Package;
use crate::project::Project;
use crate::{sh, tools};

const PYTHON: Package = Package {
    name: "Python 3",
    debian: &["python3"],
    lines: &[
        ("apt-get", "sudo apt-get install -y python3"),
        ("dnf", "sudo dnf install -y python3"),
        ("pacman", "sudo pacman -S python"),
        ("brew", "brew install python"),
    ],
};

/// Installs Python if it is missing. The tests of the peer protocol need it to run their example,
/// except on Windows.
///
/// # Errors
/// Python is missing and cannot be installed.
pub(crate) fn ensure_python() -> Result<()> {
    PYTHON.ensure(|| (cfg!(windows) || sh::is_on_path("python3")).then_some(()))
}

/// Checks the Go sources with `gofmt` and `go vet`. Overlay files compile only after they are added
/// to a lab, so the tests of `raft-labs` vet those.
///
/// # Errors
/// Go cannot be installed, or it has a complaint.
pub(crate) fn lint(project: &Project) -> Result<()> {
    let go = tools::go().ensure(project)?;
    let mut gofmt = sh::command(sh::executable(&go, "gofmt"), &project.root);
    let files = sh::read(gofmt.args(["-l", "labs/go", "tests/labs"]))?;
    if !files.is_empty() {
        bail!("run `gofmt -w` on:\n{files}");
    }
    for module in modules(project)? {
        sh::run(sh::command(sh::executable(&go, "go"), &module).args(["vet", "./..."]))?;
    }
    Ok(())
}

/// Returns the command that runs the ignored tests in all Rust modules named `module`, with Go on
/// `PATH`.
///
/// # Errors
/// Go cannot be installed.
pub(crate) fn tests(project: &Project, module: &str) -> Result<Command> {
    let mut cargo = project.ignored_tests(module);
    sh::prefix_path(&mut cargo, &[tools::go().ensure(project)?])?;
    Ok(cargo)
}

/// Returns the command that runs the long tests, which find the known versions of Go in
/// `GO_FOLDERS`, and old ones in `OLD_GO_FOLDERS`.
///
/// # Errors
/// One of them cannot be installed.
pub(crate) fn long_tests(project: &Project) -> Result<Command> {
    let folders: Result<Vec<_>> = tools::known_gos().map(|go| go.ensure(project)).collect();
    let mut cargo = tests(project, "with_go_long")?;
    cargo.env("GO_FOLDERS", std::env::join_paths(folders?)?);
    let old = [tools::old_go().ensure(project)?].into_iter().chain(go_of_2022());
    cargo.env("OLD_GO_FOLDERS", std::env::join_paths(old)?);
    Ok(cargo)
}

/// The folder of the programs of Go 1.17, if the user has one. No wheel is that old.
pub(crate) fn go_of_2022() -> Option<PathBuf> {
    let root = std::env::var_os("GO_1_17").filter(|root| !root.is_empty())?;
    Some(PathBuf::from(root).join("bin"))
}

fn modules(project: &Project) -> Result<Vec<PathBuf>> {
    let mut git = sh::command("git", &project.root);
    let files = sh::read(git.args(["ls-files", "*labs/*go.mod"]))?;
    Ok(files.lines().map(|file| project.root.join(file).with_file_name("")).collect())
}
