//! Node.js. It runs the end-to-end tests and the linter, bundles the editor, and its npm installs
//! `wasm-opt`.

use std::path::{Path, PathBuf};

use anyhow::Result;

use crate::packages::{Package, System};
use crate::sh;

/// What the build of the page needs.
const NODE: Package = Package {
    name: "Node.js 20 or newer, with npm",
    packages: &[
        (System::Debian, "nodejs npm"),
        (System::Ubuntu, "nodejs npm"),
        (System::Fedora, "nodejs npm"),
        (System::Arch, "nodejs npm"),
        (System::Mac, "node"),
        (System::Windows, "OpenJS.NodeJS.LTS"),
    ],
    elsewhere: None,
    note: Some("If your system's Node.js is too old, get one from https://nodejs.org/en/download."),
    is_present: || version().is_some_and(|(major, _)| major >= 20),
};

/// What the tests need.
pub(crate) const FOR_TESTS: Package = Package {
    name: "Node.js 20.19+, 22.13+ or 24+, with npm",
    is_present: || version().is_some_and(suits_the_linter),
    ..NODE
};

#[derive(Debug)]
pub(crate) struct Node {
    pub(crate) node: PathBuf,
    pub(crate) npm: PathBuf,
}

impl Node {
    /// Installs the packages that the lock file in `folder` names.
    ///
    /// # Errors
    /// npm fails.
    pub(crate) fn install_packages(&self, folder: &Path) -> Result<()> {
        sh::run(sh::command(&self.npm, folder).args(["ci", "--ignore-scripts", "--prefer-offline"]))
    }

    /// Installs the packages that the editor imports, unless they are installed already.
    ///
    /// # Errors
    /// npm fails.
    pub(crate) fn install_editor_packages(&self, root: &Path) -> Result<()> {
        sh::run(sh::command(&self.node, &root.join("web/editor")).arg("install.mjs"))
    }
}

/// Finds Node.js. Installs it first if it is missing and that is possible.
///
/// # Errors
/// It is missing and cannot be installed here, or it is too old.
pub(crate) fn ensure() -> Result<Node> {
    NODE.ensure(find)
}

fn find() -> Option<Node> {
    Some(Node { node: sh::which("node")?, npm: sh::which("npm")? })
}

fn version() -> Option<(u32, u32)> {
    major_and_minor(&sh::read(sh::command(find()?.node, Path::new(".")).arg("--version")).ok()?)
}

/// Returns `(20, 19)` for `v20.19.2`.
fn major_and_minor(version: &str) -> Option<(u32, u32)> {
    let mut numbers = version.strip_prefix('v')?.split('.').map(|it| it.parse().ok());
    numbers.next()?.zip(numbers.next()?)
}

/// The narrowest `engines` in `xtask/scripts/package-lock.json`. npm refuses any other version.
fn suits_the_linter(version: (u32, u32)) -> bool {
    matches!(version, (20, 19..) | (22, 13..) | (24.., _))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_tests_accept_the_versions_that_the_linter_does() {
        let lock = include_str!("../scripts/package-lock.json");
        assert!(lock.contains("\"^20.19.0 || ^22.13.0 || >=24\""));
        let suits = |text: &str| major_and_minor(text).is_some_and(suits_the_linter);
        assert!(["v20.19.0", "v22.13.1", "v24.0.0", "v26.1.0"].into_iter().all(suits));
        assert!(
            !["v18.20.4", "v20.0.0", "v22.12.0", "v23.11.0", "20.19.2", "v"].into_iter().any(suits)
        );
    }
}
