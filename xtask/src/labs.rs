//! Checks the Go sources, and runs the tests that need Go.

use std::env;
use std::path::PathBuf;

use anyhow::{Result, bail};

use crate::packages::{Package, System};
use crate::project::Project;
use crate::{optimised, sh, tools};

/// The tests of the peer protocol run their example with it, except on Windows.
pub(crate) const PYTHON: Package = Package {
    name: "Python 3",
    packages: &[
        (System::Debian, "python3"),
        (System::Ubuntu, "python3"),
        (System::Fedora, "python3"),
        (System::Arch, "python"),
        (System::Mac, "python"),
    ],
    elsewhere: None,
    note: None,
    is_present: || cfg!(windows) || sh::is_on_path("python3"),
};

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

/// Runs the ignored tests of `step` with Go on `PATH`.
///
/// # Errors
/// Go cannot be installed, or a test fails.
pub(crate) fn test(project: &Project, step: &str) -> Result<()> {
    let go = [tools::go().ensure(project)?];
    optimised::run_ignored(project, step, |tests| sh::prefix_path(tests, &go))
}

/// Like [`test()`], for the tests that find the known versions of Go in `GO_FOLDERS`, and old ones
/// in `OLD_GO_FOLDERS`.
///
/// # Errors
/// One of them cannot be installed, or a test fails.
pub(crate) fn test_with_all_versions(project: &Project, step: &str) -> Result<()> {
    let go = [tools::go().ensure(project)?];
    let known: Result<Vec<_>> = tools::known_gos().map(|go| go.ensure(project)).collect();
    let known = env::join_paths(known?)?;
    let old = env::join_paths([tools::old_go().ensure(project)?].into_iter().chain(go_of_2022()))?;
    optimised::run_ignored(project, step, |tests| {
        sh::prefix_path(tests.env("GO_FOLDERS", &known).env("OLD_GO_FOLDERS", &old), &go)
    })
}

/// The folder of the programs of Go 1.17, if the user has one. No wheel is that old.
pub(crate) fn go_of_2022() -> Option<PathBuf> {
    let root = env::var_os("GO_1_17").filter(|root| !root.is_empty())?;
    Some(PathBuf::from(root).join("bin"))
}

fn modules(project: &Project) -> Result<Vec<PathBuf>> {
    let mut git = sh::command("git", &project.root);
    let files = sh::read(git.args(["ls-files", "*labs/*go.mod"]))?;
    Ok(files.lines().map(|file| project.root.join(file).with_file_name("")).collect())
}
