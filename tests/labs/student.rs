//! A copy of a lab that a test may edit. Tests include this file by `#[path]`, beside `copy.rs`, and
//! add the methods that run it.

#![allow(dead_code, reason = "each test program uses a part")]

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use tempfile::TempDir;

use crate::copy::{copy_lab, numbered_temp_dir, replace_once};

/// The lab's folder in the student's home. Real ones have blanks and Chinese in their names, too.
pub(crate) const REPOSITORY: &str = "my 实验";

/// Files are named relative to the package of the Raft.
pub(crate) struct Student {
    pub(crate) home: TempDir,
    pub(crate) raft: PathBuf,
}

impl Student {
    pub(crate) fn new(lab: &str, mistake: Option<&str>) -> Self {
        let home = numbered_temp_dir();
        let raft = copy_lab(lab, mistake, &home.path().join(REPOSITORY));
        Self { home, raft }
    }

    pub(crate) fn read(&self, file: &str) -> String {
        fs::read_to_string(self.raft.join(file)).unwrap()
    }

    pub(crate) fn write(&self, file: &str, text: &str) {
        let path = self.raft.join(file);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    }

    pub(crate) fn remove(&self, file: &str) {
        fs::remove_file(self.raft.join(file)).unwrap();
    }

    pub(crate) fn replace(&self, file: &str, old: &str, new: &str) {
        replace_once(&self.raft.join(file), old, new);
    }

    pub(crate) fn replace_everywhere(&self, old: &str, new: &str) {
        assert!(self.files().values().any(|text| text.contains(old)), "{old}");
        for (path, text) in self.files() {
            fs::write(path, text.replace(old, new)).unwrap();
        }
    }

    pub(crate) fn repository(&self) -> PathBuf {
        self.home.path().join(REPOSITORY)
    }

    /// Asserts that the message names the line with this code.
    pub(crate) fn assert_names(&self, message: &str, file: &str, code: &str) {
        let line = self.read(file).lines().position(|line| line.contains(code)).unwrap() + 1;
        assert!(message.contains(&format!("raft/{file}:{line}")), "not {file}:{line}: {message}");
    }

    pub(crate) fn assert_unchanged_by<T>(&self, action: impl FnOnce() -> T) -> T {
        let before = self.files();
        let result = action();
        assert!(self.files() == before, "the lab has changed");
        result
    }

    fn files(&self) -> BTreeMap<PathBuf, String> {
        files_in(&self.repository())
    }
}

fn files_in(path: &Path) -> BTreeMap<PathBuf, String> {
    let paths = walkdir::WalkDir::new(path).into_iter().map(|entry| entry.unwrap().into_path());
    paths
        .filter(|it| it.is_file())
        .map(|it| (it.clone(), fs::read_to_string(it).unwrap()))
        .collect()
}
