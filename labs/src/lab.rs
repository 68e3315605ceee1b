//! Recognises the folder of a course by the content of its files.
//!
//! This looks for words and parses nothing, because it must work without Go and with syntax errors.

use std::fs;
use std::path::{Component, Path, PathBuf};

use strum::VariantArray;

use crate::error::{Error, Result};

/// The name of the module that an overlay makes of a lab without `go.mod`.
const ADDED_MODULE: &str = "lab";
/// Deep enough for `repository/labs/6.824/src/raft`.
const SEARCH_DEPTH: usize = 4;
const SKIPPED_FOLDERS: [&str; 3] = ["vendor", "node_modules", "target"];
/// Parts of the names of 6.824's other labs.
const SERVICES: [&str; 3] = ["kv", "shard", "rsm"];
/// Packages that have tests, and that the Raft's tests use.
const SUPPORT: [&str; 4] = ["labrpc", "labgob", "tester1", "test_raftstore"];

/// Packages of TinyKV, beside its Raft.
pub(crate) const RAFTSTORE: &str = "kv/raftstore";
pub(crate) const STORE_TESTS: &str = "kv/test_raftstore";
pub(crate) const ENGINES: &str = "kv/util/engine_util";

/// Parts of the paths of the course's own files.
const TESTER_FILES: [&str; 16] = [
    "labrpc/",
    "labgob/",
    "tester1/",
    "kvtest1/",
    "/models/",
    "/models1/",
    "/porcupine/",
    "/linearizability/",
    "/shardcfg/",
    "_test.go",
    "/config.go",
    "/persister.go",
    "/proxy.go",
    "/test.go",
    "/raft1/server.go",
    "rsm/server.go",
];

/// True if a file of a 6.824 lab is the course's, not the student's. A line number may follow it.
pub fn is_of_tester(file: &str) -> bool {
    // `kvraft1/server.go` is the student's.
    let file = format!("/{file}");
    TESTER_FILES.iter().any(|part| file.contains(part))
}

/// The skeleton that a Raft is written in.
#[derive(Clone, Copy, Debug, PartialEq, Eq, VariantArray)]
pub enum Course {
    /// TinyKV's project 2.
    TinyKv,
    /// MIT 6.5840 since 2025: `raft1`, with `raftapi` and `tester1` beside it.
    Mit2025,
    /// MIT 6.824/6.5840 until 2024: `Persister`, `ApplyMsg` and the tester are in package `raft`.
    Mit,
}

impl Course {
    /// All courses, in the order in which a folder is tried. A lab of 2025 imports `labrpc` too, so
    /// it comes before the older ones.
    const ALL: [Self; Self::VARIANTS.len()] = *Self::VARIANTS.as_array().unwrap();

    /// The end of an import path by which the course's Raft is recognised.
    fn typical_import(self) -> &'static str {
        match self {
            Self::Mit => "labrpc",
            Self::Mit2025 => "raftapi",
            Self::TinyKv => "eraftpb",
        }
    }

    /// True if the skeleton may have imports from the time of `GOPATH`, such as `"../labrpc"`.
    pub(crate) fn may_predate_modules(self) -> bool {
        match self {
            Self::Mit => true,
            Self::Mit2025 | Self::TinyKv => false,
        }
    }
}

/// A student's Raft. Its packages are named relative to [`Lab::root`], with `/`.
#[derive(Clone, Debug)]
pub struct Lab {
    /// The skeleton.
    pub course: Course,
    /// The absolute folder of `go.mod`. Without that file, the folder above the Raft.
    pub root: PathBuf,
    /// The name of the Go module.
    pub module: String,
    /// The package of the Raft, such as `raft` or `raft1`.
    pub package: String,
}

impl Lab {
    /// Finds the Raft in `path`, below it, or elsewhere in the module or repository of `path`.
    ///
    /// # Errors
    /// `path` cannot be read, or it has no Raft or several.
    pub fn find(path: &Path) -> Result<Self> {
        let mut start = absolute(path)?;
        if start.is_file() {
            start.pop();
        }
        let mut unreadable = None;
        let mut found = search(&start, SEARCH_DEPTH, &mut unreadable);
        for outer in enclosing(&start) {
            if found.is_empty() {
                found = search(outer, SEARCH_DEPTH, &mut unreadable);
            }
        }
        // A backup of raft.go has no tests beside it.
        let has_tests = |(folder, _): &(PathBuf, Course)| {
            go_file_names(folder).any(|name| name.ends_with("_test.go"))
        };
        if found.iter().any(has_tests) {
            found.retain(has_tests);
        }
        match found.as_slice() {
            [] => Err(unreadable.unwrap_or_else(|| Error::NoLab(path.to_owned()))),
            [(folder, course)] => Ok(Self::at(folder, *course)),
            _ => Err(Error::SeveralLabs(found.into_iter().map(|(folder, _)| folder).collect())),
        }
    }

    /// The package that `path` names, if it is another lab than the Raft, such as `kvraft`. A
    /// verdict on the Raft alone would then be a wrong answer.
    pub fn other_lab(&self, path: &Path) -> Option<String> {
        let path = absolute(path).ok()?;
        let folder = if path.is_file() { path.parent()? } else { &path };
        let raft = self.root.join(&self.package);
        if raft.starts_with(folder) || folder.starts_with(&raft) {
            return None;
        }
        let name = folder.strip_prefix(&self.root).ok()?.to_string_lossy().replace('\\', "/");
        let is_service =
            self.course != Course::TinyKv && SERVICES.iter().any(|it| name.contains(it));
        let has_tests = go_file_names(folder).any(|file| file.ends_with("_test.go"));
        let is_support = SUPPORT.iter().any(|support| name.ends_with(support));
        (is_service || has_tests && !is_support).then_some(name)
    }

    /// The package that `path` names, if the Raft only uses it and it has tests of its own, as
    /// `labrpc` does. The Raft's tests say nothing about those.
    pub fn helper_with_tests(&self, path: &Path) -> Option<String> {
        let path = absolute(path).ok()?;
        let folder = if path.is_file() { path.parent()? } else { &path };
        let name = folder.strip_prefix(&self.root).ok()?.to_string_lossy().replace('\\', "/");
        // The tests of TinyKV's raftstore run together with those of its Raft.
        let is_run =
            self.root.join(&self.package).starts_with(folder) || name.ends_with("test_raftstore");
        let is_helper = !is_run && self.other_lab(folder).is_none();
        (is_helper && !self.test_files(&name).is_empty()).then_some(name)
    }

    /// The text of a file in the Raft's package, or of one such as `kvraft/server.go` beside it.
    /// None if `name` leads further out.
    pub fn source(&self, name: &str) -> Option<String> {
        let is_inside = Path::new(name).components().all(|it| matches!(it, Component::Normal(_)));
        let in_raft = self.root.join(&self.package).join(is_inside.then_some(name)?);
        let beside = || read_source(&self.root.join(self.sibling(name))).ok();
        read_source(&in_raft).ok().or_else(|| name.ends_with(".go").then(beside)?)
    }

    /// The package `name` beside the Raft, such as `labrpc` or `proto/pkg/eraftpb`.
    pub fn sibling(&self, name: &str) -> String {
        match self.package.rsplit_once('/') {
            Some((parent, _)) => format!("{parent}/{name}"),
            None => name.to_owned(),
        }
    }

    /// The path by which a file of an overlay imports `package`.
    pub fn import_path(&self, package: &str) -> String {
        format!("{}/{package}", self.module)
    }

    /// The Go files of `package` with its tests, sorted. Empty if there is no such package.
    pub fn go_files(&self, package: &str) -> Vec<String> {
        let names = go_file_names(&self.root.join(package));
        names.map(|name| format!("{package}/{name}")).collect()
    }

    /// The Go files of `package` without its tests.
    pub(crate) fn source_files(&self, package: &str) -> Vec<String> {
        self.go_files(package).into_iter().filter(|file| !file.ends_with("_test.go")).collect()
    }

    pub(crate) fn test_files(&self, package: &str) -> Vec<String> {
        self.go_files(package).into_iter().filter(|file| file.ends_with("_test.go")).collect()
    }

    pub(crate) fn raft_files(&self) -> Vec<String> {
        self.source_files(&self.package)
    }

    /// All that lies beside the Raft's folder.
    pub(crate) fn siblings(&self) -> impl Iterator<Item = String> {
        names(&self.root.join(self.sibling(""))).map(|name| self.sibling(&name))
    }

    fn at(folder: &Path, course: Course) -> Self {
        let root = module_root(folder).or(folder.parent()).unwrap_or(folder);
        let parts = folder.strip_prefix(root).unwrap_or(folder).iter();
        let parts: Vec<_> = parts.map(|part| part.to_string_lossy()).collect();
        let package = if parts.is_empty() { ".".to_owned() } else { parts.join("/") };
        let go_mod = read_source(&root.join("go.mod")).unwrap_or_default();
        let line = go_mod.lines().find_map(|line| line.trim_start().strip_prefix("module"));
        let name = line.and_then(|line| line.split_whitespace().next());
        let module = name.unwrap_or(ADDED_MODULE).trim_matches('"').to_owned();
        Self { course, root: root.to_owned(), module, package }
    }
}

/// Reads a source file, without a byte order mark and with Unix line ends.
pub(crate) fn read_source(path: &Path) -> Result<String> {
    let bytes = fs::read(path).map_err(Error::at(path))?;
    // The byte-order mark decides, because PowerShell's `>` writes UTF-16.
    Ok(encoding_rs::UTF_8.decode(&bytes).0.replace("\r\n", "\n"))
}

/// Go compares the paths of an overlay as text, so links must be resolved.
fn absolute(path: &Path) -> Result<PathBuf> {
    let resolved = fs::canonicalize(path).map_err(Error::at(path))?;
    // Windows resolves to `\\?\C:\…`, which cannot be a program's current folder.
    if cfg!(windows) { std::path::absolute(path).map_err(Error::at(path)) } else { Ok(resolved) }
}

/// The folders around `start` in which the rest of a lab may be, the innermost first.
fn enclosing(start: &Path) -> impl Iterator<Item = &Path> {
    let repository = start.ancestors().find(|folder| folder.join(".git").exists());
    // Before modules, all labs were in one folder with `labrpc`. The course's archive calls it `src`.
    let has_labs = |folder: &&Path| {
        ["labrpc", "src/labrpc"].iter().any(|it| folder.join(it).join("labrpc.go").is_file())
    };
    let is_in_repository = |folder: &&Path| repository.is_none_or(|it| folder.starts_with(it));
    let src = start.ancestors().take_while(is_in_repository).find(has_labs);
    [module_root(start), src, repository].into_iter().flatten()
}

fn module_root(folder: &Path) -> Option<&Path> {
    folder.ancestors().find(|folder| folder.join("go.mod").is_file())
}

/// The sorted names in `folder`, without those that Go ignores.
fn names(folder: &Path) -> impl Iterator<Item = String> + use<> {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    let mut names: Vec<_> =
        entries.filter_map(|entry| entry.file_name().into_string().ok()).collect();
    names.sort();
    names.into_iter().filter(|name| !name.starts_with(['.', '_']))
}

fn go_file_names(folder: &Path) -> impl Iterator<Item = String> + use<> {
    names(folder).filter(|name| name.ends_with(".go"))
}

/// `unreadable` gets the error of a folder or file that may have hidden a Raft.
fn search(folder: &Path, depth: usize, unreadable: &mut Option<Error>) -> Vec<(PathBuf, Course)> {
    if let Some(course) = course_of(folder) {
        return vec![(folder.to_owned(), course)];
    }
    if depth == SEARCH_DEPTH || ["src", "raft", "raft1"].iter().any(|name| folder.ends_with(name)) {
        let of_folder = fs::read_dir(folder).map_err(Error::at(folder)).err();
        let of_file = || go_file_names(folder).find_map(|it| read_source(&folder.join(it)).err());
        *unreadable = unreadable.take().or(of_folder).or_else(of_file);
    }
    let mut found = Vec::new();
    for name in names(folder).filter(|name| !SKIPPED_FOLDERS.contains(&name.as_str())) {
        let inner = folder.join(name);
        if depth > 0 && inner.is_dir() && !inner.is_symlink() {
            found.extend(search(&inner, depth - 1, unreadable));
        }
    }
    found
}

fn course_of(folder: &Path) -> Option<Course> {
    let sources = go_file_names(folder).filter_map(|name| read_source(&folder.join(name)).ok());
    let text = sources.collect::<Vec<_>>().join("\n");
    text.lines().find(|line| {
        let words = line.split([' ', '\t', '{']).filter(|word| !matches!(*word, "" | "type"));
        words.take(2).eq(["Raft", "struct"])
    })?;
    let is_imported = |course: &Course| text.contains(&format!("{}\"", course.typical_import()));
    Course::ALL.into_iter().find(is_imported)
}
