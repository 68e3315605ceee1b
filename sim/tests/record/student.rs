//! A copy of a lab that a test may edit and record.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use raft_sim::recording::Recording;
use tempfile::TempDir;

use crate::copy::{copy_lab, replace_once};

/// Files are named relative to the package of the Raft.
pub(crate) struct Student {
    home: TempDir,
    pub(crate) raft: PathBuf,
}

impl Student {
    pub(crate) fn new(lab: &str, mistake: Option<&str>) -> Self {
        let home = TempDir::new().unwrap();
        let raft = copy_lab(lab, mistake, &home.path().join("my 实验"));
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

    pub(crate) fn command(&self, flags: &str) -> Command {
        self.subcommand("record", flags)
    }

    pub(crate) fn subcommand(&self, name: &str, flags: &str) -> Command {
        self.subcommand_in(name, "", flags)
    }

    /// `folder` is relative to the student's repository.
    pub(crate) fn subcommand_in(&self, name: &str, folder: &str, flags: &str) -> Command {
        let folder = format!("my 实验/{folder}");
        let mut command = Command::new(env!("CARGO_BIN_EXE_raft-sim"));
        command
            .current_dir(&self.home)
            .args([name, folder.trim_end_matches('/')])
            .args(flags.split_whitespace());
        command
    }

    /// Records, checks the exit code and that no file has changed, and returns the output.
    pub(crate) fn record(&self, flags: &str, code: i32) -> String {
        let before = self.files();
        let text = output(&mut self.command(flags), code);
        assert!(self.files() == before, "the lab has changed");
        text
    }

    pub(crate) fn go(&self, args: &str) {
        output(Command::new("go").current_dir(&self.raft).args(args.split(' ')), 0);
    }

    pub(crate) fn recording(&self, name: &str) -> String {
        fs::read_to_string(self.home.path().join(format!("recordings/{name}.jsonl"))).unwrap()
    }

    fn files(&self) -> BTreeMap<PathBuf, String> {
        files_in(&self.home.path().join("my 实验"))
    }
}

fn files_in(path: &Path) -> BTreeMap<PathBuf, String> {
    match fs::read_dir(path) {
        Ok(entries) => entries.flat_map(|entry| files_in(&entry.unwrap().path())).collect(),
        Err(_) => [(path.to_owned(), fs::read_to_string(path).unwrap())].into(),
    }
}

pub(crate) fn output(command: &mut Command, code: i32) -> String {
    let output = command.output().unwrap();
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    assert_eq!(output.status.code(), Some(code), "{text}");
    text
}

pub(crate) fn refusal(command: &mut Command) -> String {
    output(command, 2)
}

/// Checks that the recording is undamaged, breaks no rule, and contains all `parts`.
pub(crate) fn assert_clean(text: &str, parts: &[&str]) {
    let recording = Recording::read(text).unwrap();
    assert!(recording.problems().is_empty(), "{:?}", recording.problems());
    assert!(recording.findings().is_empty(), "{:?}", recording.findings());
    for part in parts {
        assert!(text.contains(part), "{part} is not in\n{text}");
    }
    // A source may name a function that handles a response.
    let events = text.lines().filter_map(|line| line.split(r#""source""#).next());
    for line in events.filter(|line| line.contains("esponse")) {
        assert!(line.contains(r#""reject":"#) && line.contains(r#""term":"#), "{line}");
    }
}
