//! Builds the release page in the background, on the cores that the earlier test steps leave idle.

use std::fs::{self, File};
use std::path::PathBuf;
use std::process::Child;

use anyhow::{Context as _, Result, ensure};

use crate::project::Project;
use crate::{dist, node, optimised, sh};

/// A running build, and the file that receives its output.
pub(super) struct PageBuild {
    process: Child,
    output: PathBuf,
}

impl PageBuild {
    /// Starts the build.
    ///
    /// # Errors
    /// A tool is missing and cannot be installed, or the output cannot be written.
    pub(super) fn start(project: &Project) -> Result<Self> {
        // The build and the step `scripts` both need these packages, and must not run npm at once.
        node::ensure()?.install_editor_packages(&project.root)?;
        // The tests beside the build have timeouts, so it must not take their cores.
        let tool = sh::at_low_priority(&optimised::program(project, "raft-page")?, &project.root);
        let mut build = dist::command(project, tool)?;
        let output = project.target_dir().join("page-build.txt");
        let file =
            File::create(&output).with_context(|| format!("cannot write {}", output.display()))?;
        build.stdout(file.try_clone()?).stderr(file);
        Ok(Self { process: build.spawn().context("cannot start raft-page")?, output })
    }

    /// Waits until the page is built, and prints the output of the build.
    ///
    /// # Errors
    /// The build has failed.
    pub(super) fn finish(mut self) -> Result<()> {
        let status = self.process.wait()?;
        print!("{}", fs::read_to_string(&self.output)?);
        ensure!(status.success(), "the playground build failed ({status})");
        Ok(())
    }
}

/// Stops the build if nobody waits for it, because an earlier step has failed.
impl Drop for PageBuild {
    fn drop(&mut self) {
        // Ignore the error: it only means that the build has already ended.
        let _ = self.process.kill();
    }
}
