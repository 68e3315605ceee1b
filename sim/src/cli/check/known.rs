//! The causes of earlier checks: one file for each, in the folder `known` beside their recordings.

use std::fs::{self, File};
use std::io::{BufReader, Read as _};
use std::path::{Path, PathBuf};

use raft_checker::verdict::Baseline;
use raft_labs::Noise;
use serde::{Deserialize, Serialize};

use super::search::Command;
use crate::output::Output;
use crate::summary::save;

const VERSION: u32 = 1;
const FILE_BYTES_MAX: u64 = 64 << 10;
const NAME_CHARS_MAX: usize = 60;
/// The files that a check writes for a cause.
const ENDINGS: [&str; 3] = ["jsonl", "answers", "log"];
/// Seeds this far apart have the same kind of noise, and no search gets from one to the next.
const SEED_DISTANCE: u64 = 1_000_000 * Noise::KINDS;
/// The number of runs that decide whether a cause is fixed.
pub(super) const RERUNS: u64 = 20;
/// A new cause is rerun so often before it is printed. If it shows each time, that is enough to prove
/// its fix later, so Ctrl-C loses nothing.
pub(super) const CONFIRMATIONS: usize = 3;

/// The run that shows a cause.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Reproducer {
    pub(super) command: Command,
    pub(super) package: String,
    /// The name of the test or scenario.
    pub(super) test: String,
    pub(super) seed: u64,
}

#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Known {
    pub(super) name: String,
    /// The part up to which the lab was checked.
    pub(super) part: Option<String>,
    pub(super) reproducer: Reproducer,
    pub(super) baseline: Baseline,
    pub(super) is_fixed: bool,
}

#[derive(Serialize, Deserialize)]
struct Stored {
    version: u32,
    lab: String,
    cause: Known,
}

/// The folder of `--out`, as one lab uses it.
#[derive(Clone)]
pub(super) struct Folder {
    path: PathBuf,
    /// The way from there to the lab. Several labs may share a folder, and both may move together.
    lab: String,
}

impl Reproducer {
    /// Its own seed, and others like it.
    pub(super) fn seeds(&self) -> impl Iterator<Item = u64> {
        (0..RERUNS).map(|step| self.seed.wrapping_add(step * SEED_DISTANCE))
    }
}

impl Folder {
    pub(super) fn new(path: &Path, lab: &Path) -> Self {
        let (from, to) = (resolved(path), resolved(lab));
        let shared = from.iter().zip(&to).take_while(|(one, other)| one == other).count();
        let up = from.iter().skip(shared).map(|_| "..".into());
        let way = Vec::from_iter(up.chain(to.iter().skip(shared).map(|it| it.to_string_lossy())));
        Self { path: path.into(), lab: way.join("/") }
    }

    /// This lab's causes, by name. A file that cannot be read gets a warning, and stays as it is.
    pub(super) fn read(&self, out: &Output) -> Vec<Known> {
        let paths = fs::read_dir(self.known()).into_iter().flatten().flatten().map(|it| it.path());
        let mut causes = Vec::new();
        for path in paths.filter(|path| path.extension().is_some_and(|it| it == "json")) {
            match self.read_file(&path) {
                Ok(stored) => causes.extend((stored.lab == self.lab).then_some(stored.cause)),
                Err(reason) => out.warn(&format!("ignoring {}: {reason}", path.display())),
            }
        }
        causes.sort_by(|one, other| one.name.cmp(&other.name));
        causes
    }

    fn read_file(&self, path: &Path) -> Result<Stored, String> {
        let file = File::open(path).map_err(|error| error.to_string())?.take(FILE_BYTES_MAX);
        match serde_json::from_reader::<_, Stored>(BufReader::new(file)) {
            Ok(stored) if stored.version != VERSION => {
                Err("it was written by a different version of raft-sim".into())
            }
            Ok(stored) if self.file_of(&stored.cause.name) != path => Err("it was renamed".into()),
            result => result.map_err(|error| error.to_string()),
        }
    }

    /// Returns true if a file has this name, perhaps for another lab.
    pub(super) fn has(&self, name: &str) -> bool {
        self.file_of(name).exists()
    }

    pub(super) fn write(&self, cause: Known, out: &Output) {
        let path = self.file_of(&cause.name);
        let stored = Stored { version: VERSION, lab: self.lab.clone(), cause };
        save(&path, &serde_json::to_vec_pretty(&stored).unwrap_or_default(), out);
    }

    /// Deletes the recording of a cause, with the files that belong to it.
    pub(super) fn delete_recording(&self, name: &str) {
        for file in recording_files(name) {
            // Most of these do not exist.
            let _ = fs::remove_file(self.path.join(&file));
            let _ = fs::remove_file(self.known().join(&file));
        }
    }

    /// Moves them to where `raft-sim open` does not look.
    pub(super) fn archive_recording(&self, name: &str) {
        for file in recording_files(name) {
            let _ = fs::rename(self.path.join(&file), self.known().join(&file));
        }
    }

    fn known(&self) -> PathBuf {
        self.path.join("known")
    }

    fn file_of(&self, name: &str) -> PathBuf {
        self.known().join(format!("{}.json", file_stem(name)))
    }
}

fn recording_files(name: &str) -> [String; 3] {
    ENDINGS.map(|ending| format!("{}.{ending}", file_stem(name)))
}

/// A name that is short enough for a file, also with a number behind it.
pub(super) fn shortened(name: &str) -> String {
    name.chars().take(NAME_CHARS_MAX).collect()
}

/// The name of a cause as that of its files.
pub(super) fn file_stem(name: &str) -> String {
    let safe = |letter: char| match letter {
        '/' => '.',
        _ if letter.is_alphanumeric() || letter == '-' => letter,
        _ => '_',
    };
    name.chars().map(safe).collect()
}

/// The absolute path without links, also if its end does not exist yet.
fn resolved(path: &Path) -> PathBuf {
    let path = std::path::absolute(path).unwrap_or_else(|_| path.into());
    let resolve =
        |start: &Path| Some(start.canonicalize().ok()?.join(path.strip_prefix(start).ok()?));
    path.ancestors().find_map(resolve).unwrap_or(path)
}
