//! Runs the module proxy in `tests/labs/proxy`.

use std::io::{BufRead as _, BufReader, Lines};
use std::path::Path;
use std::process::{Child, ChildStdout, Command, Stdio};

use raft_labs::toolchain::DOWNLOADED;
use tempfile::TempDir;

pub(super) const CHECKSUMS: &str = "RAFT_PLAYGROUND_GO_SUM";

/// It ends when this value is dropped, which closes its input.
pub(super) struct Proxy {
    process: Child,
    lines: Lines<BufReader<ChildStdout>>,
    url: String,
    database: String,
    /// Go remembers there what a checksum database has signed.
    go_path: TempDir,
}

impl Proxy {
    /// Serves `toolchain` as the release that `get-go` asks for, whatever its own patch level is.
    pub(super) fn of(toolchain: &Path) -> Self {
        let (mut go, go_path) = (Command::new("go"), TempDir::new().unwrap());
        go.args(["run", "."]).arg(toolchain).arg(go_path.path().join("go.sum")).arg(DOWNLOADED);
        go.stdin(Stdio::piped()).stdout(Stdio::piped());
        go.current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/labs/proxy"));
        let mut process = go.spawn().unwrap();
        let mut lines = BufReader::new(process.stdout.take().unwrap()).lines();
        let [url, database] = [(); 2].map(|()| lines.next().unwrap().unwrap());
        Self { process, lines, url, database, go_path }
    }

    /// The command, with this proxy as Go's only source, and its toolchain pinned.
    pub(super) fn serve(&self, mode: &str, mut command: Command) -> Command {
        command.env("GOPROXY", format!("{}/{mode}", self.url)).env("GOSUMDB", &self.database);
        command.env("GONOPROXY", "none").env("GOPATH", self.go_path.path());
        command.env(CHECKSUMS, self.go_path.path().join("go.sum"));
        command
    }

    pub(super) fn wait_until_stalled(&mut self) {
        assert!(self.lines.any(|line| line.unwrap() == "stalled"));
    }

    /// Ends the proxy, and returns the paths that were asked for.
    pub(super) fn requests(mut self) -> Vec<String> {
        assert!(self.process.wait().unwrap().success());
        self.lines.map(Result::unwrap).collect()
    }
}
