//! Builds the editor of "Write your Raft": the checks, compiled to wasm, and what `web/editor/bundle.mjs`
//! makes of our scripts, CodeMirror and QuickJS.
//!
//! That takes Node.js. Only a release insists on it: other builds get a stand-in, by which the page
//! says what to install.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::process::Command;
use std::time::Instant;

use anyhow::{Context as _, Result, ensure};
use bytes::Bytes;

use crate::checksum::Checksum;
use crate::program::{self, Profile};
use crate::reuse;

const FOLDER: &str = "web/editor";
/// What the bundle is made of in that folder.
const SOURCES: [&str; 3] = ["bundle.mjs", "package-lock.json", "src"];

/// Takes the place of `web/editor/src/index.js`.
const STAND_IN: &str = "export const missing = \"Node.js\";\n";

/// The files of the editor by name.
#[derive(Debug)]
pub(crate) struct Editor(BTreeMap<String, Bytes>);

impl Editor {
    /// Builds the editor. `linked` is the result of [`program::compile`].
    ///
    /// # Errors
    /// A script has a mistake, or a release cannot get its tools.
    pub(crate) fn build(linked: &Path, profile: Profile) -> Result<Self> {
        match node("install.mjs", &[]) {
            Ok(()) => {}
            Err(error) if profile == Profile::Release => return Err(error),
            Err(error) => {
                println!("  skipping the editor: {error:#}");
                println!("  to include it, install Node.js 26 or newer with npm and rebuild");
                return Ok(Self([("index.js".into(), STAND_IN.into())].into()));
            }
        }
        let [bindings, bundled] = ["checks", "editor"].map(|name| linked.with_file_name(name));
        program::bind(&linked.with_file_name("raft_checks.wasm"), &bindings, profile)?;
        let sources = SOURCES.map(|name| Path::new(FOLDER).join(name));
        let bound = ["raft_checks.js", "raft_checks_bg.wasm"].map(|name| bindings.join(name));
        reuse::make_once(&bundled, &reuse::listing(&[&sources[..], &bound].concat())?, || {
            let start = Instant::now();
            node("bundle.mjs", &[&bindings, &bundled])?;
            program::done("built the editor", start);
            Ok(())
        })?;
        let mut files = BTreeMap::new();
        for file in fs::read_dir(&bundled)? {
            let file = file?;
            files.insert(file.file_name().display().to_string(), program::read(&file.path())?);
        }
        if profile == Profile::Release {
            let small = program::optimise(&bindings.join("raft_checks_bg.wasm"))?;
            files.insert("checks.wasm".into(), program::read(&small)?);
        }
        Ok(Self(files))
    }

    /// The name of the editor's folder. It has a checksum of all files, so that no cache can mix
    /// those of two versions.
    pub(crate) fn folder(&self) -> String {
        let checksums: String = self.0.values().map(|bytes| Checksum::new(bytes).hex()).collect();
        format!("editor-{}", Checksum::new(checksums.as_bytes()).short())
    }

    pub(crate) fn files_in(self, folder: &str) -> impl Iterator<Item = (String, Bytes)> {
        self.0.into_iter().map(move |(name, bytes)| (format!("{folder}/{name}"), bytes))
    }
}

/// Runs a script of the folder `editor`.
fn node(script: &str, args: &[&Path]) -> Result<()> {
    let status = Command::new("node").arg(Path::new(FOLDER).join(script)).args(args).status();
    ensure!(status.context("cannot start Node.js")?.success(), "{FOLDER}/{script} failed");
    Ok(())
}
