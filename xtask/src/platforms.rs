//! What Linux can show of macOS, Windows and arm64. `nightly.yml` also uses real machines.

use anyhow::Result;

use crate::packages::{Package, System};
use crate::project::Project;
use crate::{labs, rust, sh};

/// The GNU target has the same `cfg(windows)` as that of the releases, and needs no tools of MSVC.
const CHECKED: [&str; 2] = ["aarch64-apple-darwin", "x86_64-pc-windows-gnu"];

pub(crate) const QEMU: Package = Package {
    name: "qemu-aarch64",
    packages: &[
        (System::Debian, "qemu-user"),
        (System::Ubuntu, "qemu-user"),
        (System::Fedora, "qemu-user"),
        (System::Arch, "qemu-user"),
    ],
    elsewhere: None,
    note: None,
    is_present: || !cfg!(target_os = "linux") || sh::is_on_path("qemu-aarch64"),
};

/// Type-checks the Rust with its tests, and builds the Go overlays, for macOS and Windows. Then runs
/// a seed of `stress` on an emulated arm64.
///
/// # Errors
/// A tool cannot be installed, something does not compile, or a digest differs.
pub(crate) fn check(project: &Project) -> Result<()> {
    check_types(project)?;
    labs::test(project, "long-platforms")
}

fn check_types(project: &Project) -> Result<()> {
    let mut cargo = project.cargo();
    cargo.args(["check", "--workspace", "--all-targets"]);
    for target in CHECKED {
        rust::ensure_target(project, target)?;
        // Nothing is linked, so the C and C++ code of dependencies need not be compiled.
        let tools = ["CC", "CXX", "AR"]
            .map(|tool| (format!("{tool}_{}", target.replace('-', "_")), "true"));
        cargo.args(["--target", target]).envs(tools);
    }
    sh::run(&mut cargo)
}
