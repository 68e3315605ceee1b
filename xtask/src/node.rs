//! Node.js. It runs the end-to-end tests and the linter, bundles the editor, and its npm installs
//! `wasm-opt`.

use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, bail};

use crate::packages::Package;
use crate::sh;

/// The oldest version that works with Playwright and with the options of the test runner.
const OLDEST: u32 = 20;

const NODE: Package = Package {
    name: "Node.js with npm",
    debian: &["nodejs", "npm"],
    lines: &[
        (
            "apt-get",
            "sudo apt-get install -y nodejs npm (before Debian 13 and Ubuntu 24.10 that is too old: see https://nodejs.org/en/download)",
        ),
        ("dnf", "sudo dnf install -y nodejs npm"),
        ("pacman", "sudo pacman -S nodejs npm"),
        ("brew", "brew install node"),
        ("winget", "winget install OpenJS.NodeJS.LTS"),
    ],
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
}

/// Finds Node.js. Installs it first if it is missing and that is possible.
///
/// # Errors
/// It is missing and cannot be installed here, or it is too old.
pub(crate) fn ensure() -> Result<Node> {
    let found = NODE.ensure(find)?;
    let version = sh::read(sh::command(&found.node, Path::new(".")).arg("--version"))?;
    let major = major(&version).with_context(|| format!("`{version}` is no version of Node.js"))?;
    if major < OLDEST {
        bail!(
            "Node.js {OLDEST} or newer is needed, and {} is {version}; get one from https://nodejs.org/en/download",
            found.node.display()
        );
    }
    Ok(found)
}

fn find() -> Option<Node> {
    Some(Node { node: sh::which("node")?, npm: sh::which("npm")? })
}

/// Returns 20 for `v20.19.2`.
fn major(version: &str) -> Option<u32> {
    version.strip_prefix('v')?.split('.').next()?.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_major_version_is_the_first_number() {
        assert_eq!(major("v20.19.2"), Some(20));
        assert_eq!(major("20.19.2"), None);
        assert_eq!(major("v"), None);
    }
}
