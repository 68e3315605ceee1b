//! Scenes in files and folders.

use std::ffi::OsStr;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use walkdir::WalkDir;

use crate::runner::{Mode, play};

/// The result of playing a folder of scenes.
#[derive(Clone, Debug, Default)]
pub struct Report {
    /// The number of scenes.
    pub scenes: usize,
    /// The number of their steps.
    pub steps: usize,
    /// The number of scenes without a failure.
    pub passed: usize,
    /// All steps with different output, and all scenes that could not be played.
    pub failures: Vec<String>,
}

/// All `.txt` files in `folder` and its subfolders, sorted by path. `folder` may also be a file.
///
/// # Errors
/// Returns an error if a folder cannot be read.
pub fn scenes_in(folder: &Path) -> io::Result<Vec<PathBuf>> {
    if folder.is_file() {
        return Ok(vec![folder.to_owned()]);
    }
    let mut scenes = Vec::new();
    for entry in WalkDir::new(folder).follow_links(true).sort_by_file_name() {
        scenes.extend(
            Some(entry?.into_path()).filter(|it| it.extension() == Some(OsStr::new("txt"))),
        );
    }
    Ok(scenes)
}

/// Reads a scene in UTF-8 or UTF-16, with any line ends.
///
/// # Errors
/// Returns an error if the file cannot be read or is not a text.
pub fn read(path: &Path) -> io::Result<String> {
    match encoding_rs::UTF_8.decode(&fs::read(path)?) {
        (text, _, false) => Ok(text.replace("\r\n", "\n").replace('\r', "\n")),
        _ => Err(io::Error::other(format!("{}: save the file as UTF-8", path.display()))),
    }
}

/// Plays all scenes of a folder.
///
/// # Errors
/// Returns an error if a file or folder cannot be read. Failed scenes are in the report.
pub fn play_folder(folder: &Path, mode: Mode) -> io::Result<Report> {
    let mut report = Report::default();
    for path in scenes_in(folder)? {
        let text = read(&path)?;
        report.scenes += 1;
        match play(&path.display().to_string(), &text, mode) {
            Ok(played) => {
                report.steps += played.steps;
                report.passed += usize::from(played.mismatches.is_empty());
                report.failures.extend(played.mismatches);
            }
            Err(error) => report.failures.push(error.to_string()),
        }
    }
    Ok(report)
}

/// Writes a new file and renames it, so that a reader never sees an incomplete scene.
///
/// # Errors
/// Returns an error if the file cannot be written.
pub fn replace(path: &Path, text: &str) -> io::Result<()> {
    let fresh = path.with_extension("new");
    fs::write(&fresh, text)?;
    fs::rename(fresh, path)
}

#[cfg(test)]
mod tests {
    use super::*;

    const SCENE: &str = "\
add-nodes 1 voters=(1) index=2
----
INFO 1 switched to configuration voters=(1)
INFO 1 became follower at term 0
INFO newRaft 1 [peers: [1], term: 0, commit: 2, applied: 2, lastindex: 2, lastterm: 1]
";

    #[test]
    fn a_scene_that_was_saved_on_windows_is_played() {
        let temporary = tempfile::tempdir().unwrap();
        let folder = temporary.path();
        let text = format!("\u{feff}{}", SCENE.replace('\n', "\r\n"));
        fs::write(folder.join("utf8.txt"), &text).unwrap();
        let utf16: Vec<u8> = text.encode_utf16().flat_map(u16::to_le_bytes).collect();
        fs::write(folder.join("utf16.txt"), utf16).unwrap();
        let report = play_folder(folder, Mode::Strict).unwrap();
        assert_eq!((report.scenes, report.passed), (2, 2), "{:?}", report.failures);
    }
}
