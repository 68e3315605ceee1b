//! The folders of the project and of its cache.

use std::env;
use std::ffi::OsString;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context as _, Result};

use crate::sh;

/// The folders that every command needs.
#[derive(Clone, Debug)]
pub(crate) struct Project {
    /// The root of the repository.
    pub(crate) root: PathBuf,
    /// The cache of this user, for all clones: built tools, and the build artefacts of CI.
    pub(crate) cache: PathBuf,
    /// False if cargo must not compile incrementally.
    incremental: bool,
}

impl Project {
    /// Finds the folders from the environment.
    ///
    /// # Errors
    /// The environment names no home folder, or this file is not built inside the repository.
    pub(crate) fn find() -> Result<Self> {
        Ok(Self { root: root()?, cache: cache(|name| env::var_os(name))?, incremental: true })
    }

    /// The project for a run that compiles everything. Incremental compilation makes that a quarter
    /// slower and twice as large on disk, and only pays back in later edits. So it stays off, unless
    /// the simulator has been compiled incrementally here and that work can be reused.
    pub(crate) fn for_whole_run(&self) -> Self {
        let kept = fs::read_dir(self.target_dir().join("debug").join("incremental"));
        let mut crates = kept.into_iter().flatten().flatten().map(|folder| folder.file_name());
        let incremental = crates.any(|name| name.to_string_lossy().starts_with("raft_world-"));
        Self { incremental, ..self.clone() }
    }

    /// The folder for cargo's output.
    pub(crate) fn target_dir(&self) -> PathBuf {
        let set = std::env::var_os("CARGO_TARGET_DIR").filter(|dir| !dir.is_empty());
        set.map_or_else(|| self.root.join("target"), |dir| self.root.join(dir))
    }

    /// The cargo that started this command, so that both use one toolchain.
    pub(crate) fn cargo(&self) -> Command {
        let cargo = env::var_os("CARGO").unwrap_or_else(|| "cargo".into());
        let mut cargo = sh::command(cargo, &self.root);
        if !self.incremental && env::var_os("CARGO_INCREMENTAL").is_none() {
            cargo.env("CARGO_INCREMENTAL", "0");
        }
        cargo
    }

    /// The version of `package` in `Cargo.lock`.
    ///
    /// # Errors
    /// There is no such file, or it does not hold the package.
    pub(crate) fn locked_version(&self, package: &str) -> Result<String> {
        let path = self.root.join("Cargo.lock");
        let lock =
            fs::read_to_string(&path).with_context(|| format!("cannot read {}", path.display()))?;
        let version = find_locked(&lock, package);
        version.with_context(|| format!("`{package}` not found in Cargo.lock"))
    }
}

/// The root of the repository. Prefers the `CARGO_MANIFEST_DIR` that `cargo run` sets, because the
/// repository may have moved since the build. Without cargo, it uses the value from compile time.
fn root() -> Result<PathBuf> {
    let manifest_dir = env::var_os("CARGO_MANIFEST_DIR")
        .map_or_else(|| PathBuf::from(env!("CARGO_MANIFEST_DIR")), PathBuf::from);
    let root = manifest_dir.parent().context("xtask is not inside the repository")?;
    Ok(root.to_owned())
}

/// The cache folder: `RAFT_PLAYGROUND_CACHE`, or else a folder in the system's folder for caches.
fn cache(variable: impl Fn(&str) -> Option<OsString>) -> Result<PathBuf> {
    let set = |name| variable(name).filter(|value| !value.is_empty()).map(PathBuf::from);
    if let Some(dir) = set("RAFT_PLAYGROUND_CACHE") {
        return Ok(dir);
    }
    let base = set("XDG_CACHE_HOME")
        .or_else(|| set("HOME").map(|home| home.join(".cache")))
        .or_else(|| set("LOCALAPPDATA"))
        .context(
            "home folder not found: set RAFT_PLAYGROUND_CACHE to a folder for the tool cache",
        )?;
    Ok(base.join("raft-playground"))
}

/// Finds the version of a package in the text of a `Cargo.lock`. cargo writes the version on the
/// line after the name.
fn find_locked(lock: &str, package: &str) -> Option<String> {
    let name = format!("name = \"{package}\"");
    let mut lines = lock.lines();
    lines.find(|line| *line == name)?;
    let version = lines.next()?.strip_prefix("version = \"")?;
    Some(version.strip_suffix('"')?.to_owned())
}

/// Formats a path for messages. A path inside the current folder is shown relative to that folder.
pub(crate) fn shown(path: &Path) -> String {
    let here = env::current_dir().unwrap_or_default();
    path.strip_prefix(&here).unwrap_or(path).display().to_string()
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;

    const LOCK: &str = "\
version = 4

[[package]]
name = \"wasm-bindgen-macro\"
version = \"9.9.9\"

[[package]]
name = \"wasm-bindgen\"
version = \"0.2.126\"
source = \"registry\"
";

    #[test]
    fn a_locked_version_is_that_of_the_exact_name() {
        assert_eq!(find_locked(LOCK, "wasm-bindgen").as_deref(), Some("0.2.126"));
        assert_eq!(find_locked(LOCK, "wasm"), None);
        assert_eq!(find_locked("", "wasm-bindgen"), None);
    }

    /// All source files of the repository.
    pub(crate) fn sources() -> Vec<PathBuf> {
        let endings = ["rs", "css", "js", "mjs", "proto", "go"];
        let skipped = ["node_modules", "target", "dist", ".git"];
        let entries = walkdir::WalkDir::new(root().unwrap()).min_depth(1).into_iter();
        let entries = entries.filter_entry(|it| skipped.iter().all(|name| it.file_name() != *name));
        let paths = entries.map(|entry| entry.unwrap().into_path());
        paths.filter(|it| endings.iter().any(|end| it.extension() == Some(end.as_ref()))).collect()
    }

    /// A longer file should be split.
    #[test]
    fn no_file_has_more_than_800_lines() {
        let found = sources();
        assert!(found.len() > 200, "only {} files were found", found.len());
        for path in found {
            let lines = fs::read_to_string(&path).unwrap().lines().count();
            assert!(lines <= 800, "{} has {lines} lines", path.display());
        }
    }

    #[test]
    fn this_repository_locks_wasm_bindgen() {
        let version = Project::find().unwrap().locked_version("wasm-bindgen").unwrap();
        assert!(version.starts_with("0.2."), "{version}");
    }

    #[test]
    fn the_cache_folder_follows_its_own_variable_then_the_systems() {
        let find = |set: &[(&str, &str)]| {
            let found = |name: &str| set.iter().find(|(key, _)| *key == name);
            cache(|name| found(name).map(|(_, value)| OsString::from(value)))
        };
        let home = ("HOME", "/home/ada");
        assert_eq!(find(&[home]).unwrap(), Path::new("/home/ada/.cache/raft-playground"));
        assert_eq!(
            find(&[home, ("XDG_CACHE_HOME", "/c")]).unwrap(),
            Path::new("/c/raft-playground")
        );
        assert_eq!(find(&[home, ("RAFT_PLAYGROUND_CACHE", "/mine")]).unwrap(), Path::new("/mine"));
        assert!(find(&[("HOME", "")]).is_err());
    }
}
