//! Builds the parts of a development page that the first screen does not need: the workers' program,
//! the editor and the manual. Their names have no checksum, so the page can name them before they exist.

use std::path::Path;

use anyhow::Result;

use crate::editor::Editor;
use crate::manual;
use crate::page::Files;
use crate::program::{self, Profile};

/// `linked` is the result of [`program::compile`] with the editor's checks.
///
/// # Errors
/// A part does not build.
pub(crate) fn files(linked: &Path, profile: Profile) -> Result<Files> {
    let worker = program::worker(linked, profile)?;
    let mut files = manual::files(linked)?;
    files.insert("raft-worker.js".into(), worker.script);
    files.insert("raft-worker_bg.wasm".into(), worker.wasm);
    files.extend(Editor::build(linked, profile)?.files_in("editor"));
    Ok(files)
}
