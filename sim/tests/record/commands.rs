//! Runs `raft-sim` on a student's lab.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use raft_recording::Recording;

use crate::student::{REPOSITORY, Student};

/// Appears if `peers` has to run without its patches to Go's runtime.
#[cfg(unix)]
pub(crate) const NOT_REPRODUCIBLE: &str = "exactly reproducible";

impl Student {
    pub(crate) fn command(&self, flags: &str) -> Command {
        self.subcommand("record", flags)
    }

    pub(crate) fn subcommand(&self, name: &str, flags: &str) -> Command {
        self.subcommand_in(name, "", flags)
    }

    /// `folder` is relative to the student's repository.
    pub(crate) fn subcommand_in(&self, name: &str, folder: &str, flags: &str) -> Command {
        let folder = format!("{REPOSITORY}/{folder}");
        let mut command = self.raft_sim();
        command.args([name, folder.trim_end_matches('/')]).args(flags.split_whitespace());
        command
    }

    /// The program in the student's home, with a cache of its own and without a network.
    pub(crate) fn raft_sim(&self) -> Command {
        let mut command = Command::new(env!("CARGO_BIN_EXE_raft-sim"));
        command.current_dir(&self.home).env("GOPROXY", "off");
        command.env("RAFT_PLAYGROUND_CACHE", self.home.path().join("cache"));
        command
    }

    /// Records, checks the exit code and that no file has changed, and returns the output.
    pub(crate) fn record(&self, flags: &str, code: i32) -> String {
        self.assert_unchanged_by(|| output(&mut self.command(flags), code))
    }

    pub(crate) fn go(&self, args: &str) {
        output(Command::new("go").current_dir(&self.raft).args(args.split(' ')), 0);
    }

    pub(crate) fn recording(&self, name: &str) -> String {
        fs::read_to_string(self.home.path().join(format!("recordings/{name}.jsonl"))).unwrap()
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

/// The folders of the programs of some versions of Go.
pub(crate) fn gos_in(variable: &str) -> Vec<PathBuf> {
    let folders = std::env::var_os(variable).expect("`cargo xtask test long-labs` sets it");
    std::env::split_paths(&folders).collect()
}

/// The command with this folder first on its `PATH`.
pub(crate) fn with_go_of(folder: &Path, mut command: Command) -> Command {
    let path = std::env::var_os("PATH").unwrap();
    let folders = [folder.to_owned()].into_iter().chain(std::env::split_paths(&path));
    command.env("PATH", std::env::join_paths(folders).unwrap());
    command
}

/// A `go` that answers one question wrongly, and leaves all others to the real one.
#[cfg(unix)]
pub(crate) fn lying_go(question: &str, answer: &str) -> tempfile::TempDir {
    let folder = tempfile::TempDir::new().unwrap();
    let script = format!(
        "if [ \"$1\" = {question} ] && [ \"$2\" != GOTMPDIR ]; then printf '{answer}'; exit; fi\nPATH=${{PATH#*:}} exec go \"$@\""
    );
    write_program(&folder.path().join("go"), &script);
    folder
}

#[cfg(unix)]
pub(crate) fn write_program(path: &Path, script: &str) {
    use std::os::unix::fs::PermissionsExt as _;

    fs::write(path, format!("#!/bin/sh\n{script}\n")).unwrap();
    fs::set_permissions(path, fs::Permissions::from_mode(0o755)).unwrap();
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
