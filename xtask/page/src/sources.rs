//! Notices that a file of the page has changed.

use std::fs;
use std::path::PathBuf;
use std::time::SystemTime;

use anyhow::{Context as _, Result};

/// All that the page is made of; `Trunk.toml` has the same list.
const SOURCES: [&str; 8] = ["Cargo.toml", "build.rs", "core", "kv", "proto", "sim", "web", "www"];

/// The state of all sources: another one means that a file has changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct State {
    /// The latest modification time of any file or folder.
    latest: SystemTime,
    /// The number of files and folders.
    count: usize,
}

/// Looks at all files below the current folder that the page is made of.
///
/// # Errors
/// A file cannot be looked at; it may have been removed at this moment.
pub(crate) fn look() -> Result<State> {
    let mut state = State { latest: SystemTime::UNIX_EPOCH, count: 0 };
    let mut open: Vec<_> = SOURCES.iter().map(PathBuf::from).collect();
    while let Some(path) = open.pop() {
        let data =
            fs::metadata(&path).with_context(|| format!("cannot read {}", path.display()))?;
        if data.is_dir() {
            for entry in fs::read_dir(&path)? {
                open.push(entry?.path());
            }
        }
        state.latest = state.latest.max(data.modified()?);
        state.count += 1;
    }
    Ok(state)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn trunk_watches_the_same_files() {
        let text = include_str!("../../../Trunk.toml");
        assert!(text.contains(&format!("watch = {SOURCES:?}")), "{text}");
    }
}
