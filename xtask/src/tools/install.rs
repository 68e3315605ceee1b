//! Installs a tool. The tool is built in a temporary folder, and moved to its own folder when it
//! has proved that it runs. So an interrupted install leaves no broken tool. The compiled
//! dependencies stay for the next try.

use std::fs::{self, File};
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Instant;

use anyhow::{Context as _, Result, bail};

use super::{Source, Tool};
use crate::node;
use crate::packages::{Package, System};
use crate::project::{Project, shown};
use crate::sh;

/// Compile the tools with little optimisation. Their own release profiles take twice as long to
/// compile, and the tools run too briefly to win that time back.
const QUICK_RELEASE: [(&str, &str); 3] = [
    ("CARGO_PROFILE_RELEASE_LTO", "off"),
    ("CARGO_PROFILE_RELEASE_CODEGEN_UNITS", "16"),
    ("CARGO_PROFILE_RELEASE_OPT_LEVEL", "1"),
];

pub(crate) const PIP: Package = Package {
    name: "Python's pip",
    packages: &[
        (System::Debian, "python3-pip"),
        (System::Ubuntu, "python3-pip"),
        (System::Fedora, "python3-pip"),
        (System::Arch, "python-pip"),
        (System::Mac, "python"),
        (System::Windows, "Python.Python.3.13"),
    ],
    elsewhere: None,
    note: None,
    is_present: || sh::is_on_path("pip3"),
};

impl Tool {
    /// Installs the tool into `home`, its folder in the cache.
    ///
    /// # Errors
    /// The network, the compiler or the disk fails, or the tool does not run here.
    pub(super) fn install(&self, project: &Project, home: &Path) -> Result<()> {
        let tools = home.parent().context("the cache folder has no parent")?;
        fs::create_dir_all(tools).with_context(|| format!("cannot create {}", tools.display()))?;
        // A second `cargo xtask` waits here, and then finds the installed tool.
        let lock = File::create(tools.join(format!("{}.lock", self.id())))?;
        lock.lock().context("cannot lock the tool cache")?;
        if self.in_home(home).is_some() {
            return Ok(());
        }
        println!("{} not found; installing it (takes about {})", self.id(), self.takes);
        println!("  into {}", shown(home));
        let start = Instant::now();
        let stage = Stage::new(home)?;
        self.fill(project, &stage)?;
        stage.publish(home)?;
        println!("{} installed in {} s", self.id(), start.elapsed().as_secs());
        Ok(())
    }

    fn fill(&self, project: &Project, stage: &Stage) -> Result<()> {
        match self.source {
            Source::Npm => sh::run(&mut self.npm_install(project, stage)?)?,
            Source::Wheel | Source::GoWheel => sh::run(&mut self.pip_install(project, stage)?)?,
            Source::Crate { flags } => {
                if self.binstall(project, stage) {
                    return Ok(());
                }
                sh::run(&mut self.cargo_install(project, stage, flags))?;
            }
        }
        if !self.runs(&self.bin_dir(&stage.root), &project.root) {
            bail!("{} was installed but does not run on this machine", self.id());
        }
        Ok(())
    }

    fn cargo_install(&self, project: &Project, stage: &Stage, flags: &[&str]) -> Command {
        let mut cargo = project.cargo();
        // `--force` replaces a downloaded program that does not run.
        cargo.args(["install", "--locked", "--force"]);
        cargo.args(["--version", &format!("={}", self.version)]);
        cargo.arg("--root").arg(&stage.root).arg("--target-dir").arg(&stage.build);
        cargo.args(flags).arg(self.package).envs(QUICK_RELEASE);
        // These variables are meant for the project. They could make cargo compile the tool for
        // another target.
        cargo.env_remove("CARGO_BUILD_TARGET").env_remove("RUSTFLAGS");
        cargo
    }

    /// Tries to download a compiled program, if `cargo binstall` is installed. If there is none, or
    /// it does not run here, the tool is compiled instead.
    fn binstall(&self, project: &Project, stage: &Stage) -> bool {
        if !sh::is_on_path("cargo-binstall") {
            return false;
        }
        let mut cargo = project.cargo();
        cargo.args(["binstall", "--no-confirm", "--disable-strategies", "compile", "--root"]);
        cargo.arg(&stage.root).arg(format!("{}@{}", self.package, self.version));
        if let Err(error) = sh::run(&mut cargo) {
            println!("{error:#}; building from source instead");
            return false;
        }
        let dir = self.bin_dir(&stage.root);
        let usable = self.has_programs(&dir) && self.runs(&dir, &project.root);
        if !usable {
            println!(
                "the prebuilt {} does not run on this machine; building from source instead",
                self.id()
            );
        }
        usable
    }

    fn pip_install(&self, project: &Project, stage: &Stage) -> Result<Command> {
        let mut pip = sh::command(PIP.ensure(|| sh::which("pip3"))?, &project.root);
        pip.args(["install", "--quiet", "--no-deps", "--only-binary=:all:", "--target"]);
        pip.arg(&stage.root).arg(format!("{}=={}", self.package, self.version));
        Ok(pip)
    }

    fn npm_install(&self, project: &Project, stage: &Stage) -> Result<Command> {
        let mut npm = sh::command(node::ensure()?.npm, &project.root);
        npm.args(["install", "--no-audit", "--no-fund", "--ignore-scripts", "--prefix"]);
        npm.arg(&stage.root).arg(format!("{}@{}", self.package, self.version));
        Ok(npm)
    }
}

/// The temporary folders of an install.
struct Stage {
    /// The install writes here. `publish` renames this folder at the end, so a half-installed tool
    /// is never used.
    root: PathBuf,
    /// cargo's target folder. It stays after an interrupted build, so that the next try can reuse
    /// it.
    build: PathBuf,
}

impl Stage {
    fn new(home: &Path) -> Result<Self> {
        let stage = Self {
            root: home.with_added_extension("new"),
            build: home.with_added_extension("build"),
        };
        remove(&stage.root)?;
        fs::create_dir_all(&stage.root)
            .with_context(|| format!("cannot create {}", stage.root.display()))?;
        Ok(stage)
    }

    fn publish(self, home: &Path) -> Result<()> {
        remove(home)?;
        fs::rename(&self.root, home)
            .with_context(|| format!("cannot move the tool to {}", home.display()))?;
        remove(&self.build)
    }
}

/// Removes the folder `dir` with its content, if it exists.
fn remove(dir: &Path) -> Result<()> {
    match fs::remove_dir_all(dir) {
        Err(error) if error.kind() != ErrorKind::NotFound => {
            Err(error).with_context(|| format!("cannot remove {}", dir.display()))
        }
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tools::trunk;

    #[test]
    fn an_unfinished_install_is_not_a_tool() {
        let dir = tempfile::tempdir().unwrap();
        let home = dir.path().join("trunk-1");
        let stage = Stage::new(&home).unwrap();
        let bin = trunk().bin_dir(&stage.root);
        fs::create_dir_all(&bin).unwrap();
        fs::write(sh::executable(&bin, "trunk"), "").unwrap();
        assert_eq!(trunk().in_home(&home), None);
        stage.publish(&home).unwrap();
        assert_eq!(trunk().in_home(&home), Some(home.join("bin")));
    }
}
