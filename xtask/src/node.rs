//! Node.js. It runs the end-to-end tests and the linter, bundles the editor, and its npm installs
//! `wasm-opt`.

use std::path::{Path, PathBuf};

use anyhow::Result;

use crate::packages::{Package, System};
use crate::sh;

/// The `engines` of each `package.json`. npm refuses an older version.
const OLDEST: u32 = 26;

/// What the tests and the build of the page need.
pub(crate) const NODE: Package = Package {
    name: "Node.js 26 or newer, with npm",
    // The packages of Debian, Ubuntu and Fedora are older.
    packages: &[
        (System::Arch, "nodejs npm"),
        (System::Mac, "node"),
        (System::Windows, "OpenJS.NodeJS"),
    ],
    elsewhere: None,
    note: Some("Get Node.js from https://nodejs.org/en/download."),
    is_present: || version().is_some_and(|major| major >= OLDEST),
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

fn version() -> Option<u32> {
    major(&sh::read(sh::command(find()?.node, Path::new(".")).arg("--version")).ok()?)
}

/// Returns 26 for `v26.15.1`.
fn major(version: &str) -> Option<u32> {
    version.strip_prefix('v')?.split_once('.')?.0.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_packages_require_the_same_version() {
        let manifests = [
            include_str!("../scripts/package.json"),
            include_str!("../../tests/browser/package.json"),
            include_str!("../../web/editor/package.json"),
        ];
        for manifest in manifests {
            assert!(manifest.contains(&format!("\"node\": \">={OLDEST}\"")), "{manifest}");
        }
        assert!(NODE.name.contains(&OLDEST.to_string()));
        assert_eq!(["v26.15.1", "26.15.1", "v"].map(major), [Some(26), None, None]);
    }
}
