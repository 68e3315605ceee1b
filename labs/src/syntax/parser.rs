//! Runs the program in `go/syntax`.

use std::collections::BTreeMap;
use std::fs;
use std::io::{BufRead as _, BufReader, Write as _};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::Arc;

use super::tree::File;
use crate::error::{Error, Result};
use crate::toolchain::Toolchain;

const PROGRAM: &str = include_str!("../../go/syntax/main.go");

/// One process parses all files of a build. It starts with the first of them.
#[derive(Debug)]
pub(crate) struct Parser {
    lab: PathBuf,
    temporary: PathBuf,
    process: Option<Child>,
    latest: BTreeMap<String, Arc<File>>,
}

impl Parser {
    /// Go runs in the folder `lab`, where a version manager may select it.
    pub(crate) fn new(lab: &Path, temporary: &Path) -> Self {
        let (lab, temporary) = (lab.into(), temporary.into());
        Self { lab, temporary, process: None, latest: BTreeMap::new() }
    }

    pub(crate) fn parse(&mut self, name: &str, text: String) -> Result<Arc<File>> {
        if let Some(file) = self.latest.get(name).filter(|file| file.text == text) {
            return Ok(Arc::clone(file));
        }
        let mut process = self.process.take().map_or_else(|| self.start(), Ok)?;
        let reply = ask(&mut process, name, &text);
        let Some(file) = reply.and_then(|reply| File::from_reply(name, text, &reply)) else {
            let output = process.wait_with_output().map_err(Error::at(Path::new("go")))?;
            return Err(Error::NoParser(String::from_utf8_lossy(&output.stderr).trim().into()));
        };
        let file = Arc::new(file);
        self.process = Some(process);
        self.latest.insert(name.into(), Arc::clone(&file));
        Ok(file)
    }

    /// What the compiler says about a file with a syntax error. Students know its words, which
    /// differ from those of `go/parser`.
    pub(crate) fn compiler_message(&self, name: &str) -> Option<String> {
        let mut go = self.go().ok()?;
        go.args(["tool", "compile", "-p", "lab", "-o"]).arg(self.temporary.join("syntax.o"));
        let output = go.arg(name).output().ok()?;
        let text = String::from_utf8_lossy(&output.stdout);
        text.contains("syntax error").then(|| text.trim_end().to_owned())
    }

    /// Ends the process, and frees the trees.
    pub(crate) fn stop(&mut self) {
        self.latest.clear();
        if let Some(process) = self.process.take() {
            // This closes its input. All replies are in, so its status does not matter.
            drop(process.wait_with_output());
        }
    }

    fn start(&self) -> Result<Child> {
        let (source, list) = (self.temporary.join("syntax.go"), self.temporary.join("syntax.json"));
        // Go finds the program in its cache only if the source has the same path each time.
        let path = self.temporary.with_file_name("raft_sim_syntax.go");
        let overlay =
            serde_json::json!({ "Replace": { path.to_string_lossy(): source.to_string_lossy() } });
        fs::write(&source, PROGRAM).map_err(Error::at(&source))?;
        fs::write(&list, overlay.to_string()).map_err(Error::at(&list))?;
        let mut go = self.go()?;
        go.args(["run", "-overlay"]).arg(list).arg(path);
        go.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
        go.spawn().map_err(|error| Error::NoGo(error.to_string()))
    }

    /// The program needs no module, and runs on this machine whatever the lab is built for.
    fn go(&self) -> Result<Command> {
        let mut go = Toolchain::for_parsing(&self.lab)?.command();
        go.current_dir(&self.lab).env("GO111MODULE", "off");
        go.env_remove("GOFLAGS").env_remove("GOOS").env_remove("GOARCH");
        Ok(go)
    }
}

impl Drop for Parser {
    fn drop(&mut self) {
        self.stop();
    }
}

/// None if the process has ended.
fn ask(process: &mut Child, name: &str, text: &str) -> Option<String> {
    let request = format!("{} {}\n{text}", text.len(), name.replace('\n', " "));
    process.stdin.as_mut()?.write_all(request.as_bytes()).ok()?;
    let (mut output, mut reply) = (BufReader::new(process.stdout.as_mut()?), String::new());
    while !reply.ends_with("\n\n") {
        output.read_line(&mut reply).ok().filter(|bytes| *bytes > 0)?;
    }
    Some(reply)
}
