//! Puts the course's own tests and tester into a copy of a submission.

use std::fs;
use std::path::Path;

use tempfile::TempDir;

use crate::error::{Error, Result};
use crate::lab::{Course, Lab, STORE_TESTS, is_of_tester};

/// Larger files are old logs and programs, unless they are Go.
const COPIED_BYTES_MAX: u64 = 1 << 20;

/// A lab in a temporary folder, which is removed with this value.
#[derive(Debug)]
pub struct CopyOfLab {
    /// The lab in that folder.
    pub lab: Lab,
    _folder: TempDir,
}

impl CopyOfLab {
    /// Copies `submission` without its tests, and puts the tests and the tester of `handout` over it.
    ///
    /// # Errors
    /// The two have different skeletons, or a file cannot be copied.
    pub fn with_tests_of(submission: &Lab, handout: &Lab) -> Result<Self> {
        if submission.course != handout.course {
            return Err(Error::NotRecordable("the lab and --tests have different skeletons"));
        }
        let temporary = std::env::temp_dir();
        let folder = TempDir::with_prefix("raft-sim-").map_err(Error::at(&temporary))?;
        let is_test = |file: &str| file.ends_with("_test.go");
        copy(&submission.root, folder.path(), "", &|file| !is_test(file))?;
        let is_of_course = |file: &str| match handout.course {
            Course::Mit | Course::Mit2025 => is_of_tester(file),
            Course::TinyKv => is_test(file) || file.starts_with(STORE_TESTS),
        };
        let from = handout.root.join(handout.sibling(""));
        copy(&from, &folder.path().join(submission.sibling("")), "", &is_of_course)?;
        Ok(Self { lab: Lab::find(&folder.path().join(&submission.package))?, _folder: folder })
    }
}

/// Copies the wanted files below `folder`, which is empty or ends with `/`. It follows no link.
fn copy(from: &Path, to: &Path, folder: &str, is_wanted: &dyn Fn(&str) -> bool) -> Result<()> {
    let (source, target) = (from.join(folder), to.join(folder));
    for entry in fs::read_dir(&source).map_err(Error::at(&source))?.flatten() {
        let name = entry.file_name();
        let Some(name) = name.to_str().filter(|name| !name.starts_with('.')) else { continue };
        let (path, file) = (entry.path(), format!("{folder}{name}"));
        let metadata = entry.metadata().map_err(Error::at(&path))?;
        let is_needed = name.ends_with(".go") || metadata.len() <= COPIED_BYTES_MAX;
        if metadata.is_dir() {
            copy(from, to, &format!("{file}/"), is_wanted)?;
        } else if metadata.is_file() && is_needed && is_wanted(&file) {
            // `fs::copy` would keep a file read-only, and the course's could not replace it.
            let bytes = fs::read(&path).map_err(Error::at(&path))?;
            let written =
                fs::create_dir_all(&target).and_then(|()| fs::write(target.join(name), bytes));
            written.map_err(Error::at(&target))?;
        }
    }
    Ok(())
}
