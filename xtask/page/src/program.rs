//! The page's program: compiled by cargo, joined to JavaScript by wasm-bindgen and, for a release, made
//! smaller by `wasm-opt`.

use std::env;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Instant;

use anyhow::{Context as _, Result, bail, ensure};
use bytes::Bytes;
use wasm_bindgen_cli_support::Bindgen;

use crate::checksum::Checksum;

const TARGET: &str = "wasm32-unknown-unknown";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Profile {
    /// Quick to build.
    Development,
    /// Small and fast.
    Release,
}

/// The program as a browser loads it.
#[derive(Clone, Debug)]
pub(crate) struct Program {
    /// The JavaScript module that starts the wasm.
    pub(crate) script: Bytes,
    /// The wasm.
    pub(crate) wasm: Bytes,
}

impl Profile {
    /// The profile's name in `Cargo.toml`.
    fn name(self) -> &'static str {
        match self {
            Self::Development => "page-dev",
            Self::Release => "page",
        }
    }
}

/// Compiles the program and returns the file that the linker has written.
///
/// # Errors
/// The program does not compile; cargo has printed why.
pub(crate) fn compile(profile: Profile) -> Result<PathBuf> {
    let start = Instant::now();
    let mut cargo = Command::new(env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    cargo.args(["build", "--package", "raft-web", "--target", TARGET, "--profile", profile.name()]);
    if profile == Profile::Release {
        cargo.arg("--locked");
    }
    let status = cargo.status().context("cannot start cargo")?;
    ensure!(status.success(), "the page's program does not compile");
    done("compiled the program", start);
    // This program itself is in <target>/<profile>/.
    let own = env::current_exe()?;
    let target = own.ancestors().nth(2).context("this program is not in cargo's target folder")?;
    Ok(target.join(TARGET).join(profile.name()).join("raft-web.wasm"))
}

/// Makes of the file that [`compile`] returned what a browser can load. The files stand beside it.
///
/// # Errors
/// A file cannot be read or written, or one of the tools fails.
pub(crate) fn join_to_javascript(linked: &Path, profile: Profile) -> Result<Program> {
    let start = Instant::now();
    let folder = linked.with_file_name("page");
    let mut output = Bindgen::new()
        .input_path(linked)
        .web(true)?
        .typescript(false)
        .omit_default_module_path(true)
        .generate_output()?;
    let has_snippets = output.snippets().values().any(|snippets| !snippets.is_empty());
    if has_snippets || !output.local_modules().is_empty() {
        bail!("a dependency brings JavaScript files, which this tool does not copy");
    }
    output.emit(&folder)?;
    done("made its JavaScript", start);
    let mut wasm = folder.join("raft-web_bg.wasm");
    if profile == Profile::Release {
        wasm = optimise(&wasm)?;
    }
    Ok(Program { script: read(&folder.join("raft-web.js"))?, wasm: read(&wasm)? })
}

/// For the size after compression. In the order of their names, the copies of a generic function stand
/// together, where brotli finds them. Higher levels take longer and make the download no smaller.
const OPTIMISATIONS: [&str; 2] = ["-O1", "--reorder-functions-by-name"];

/// Runs `wasm-opt`, which `cargo xtask` puts on the `PATH`, and returns the file that it has written. It takes
/// a minute or more, so the same program is not optimised twice.
fn optimise(wasm: &Path) -> Result<PathBuf> {
    let start = Instant::now();
    let small = wasm.with_file_name("raft-web_small.wasm");
    let source = wasm.with_file_name("raft-web_small.source");
    let present = format!("{} {}", Checksum::new(&read(wasm)?).hex(), OPTIMISATIONS.join(" "));
    if small.is_file() && fs::read_to_string(&source).is_ok_and(|last| last == present) {
        return Ok(small);
    }
    // Until it is done, the last result counts for nothing.
    let _ = fs::remove_file(&source);
    let status =
        Command::new("wasm-opt").args(OPTIMISATIONS).arg(wasm).arg("-o").arg(&small).status();
    ensure!(status.context("cannot start wasm-opt")?.success(), "wasm-opt failed");
    fs::write(&source, present)?;
    done("made it smaller", start);
    Ok(small)
}

fn read(path: &Path) -> Result<Bytes> {
    let bytes = fs::read(path).with_context(|| format!("cannot read {}", path.display()))?;
    Ok(bytes.into())
}

/// Prints what was done and how long it took.
pub(crate) fn done(what: &str, start: Instant) {
    println!("  {what} in {:.1} s", start.elapsed().as_secs_f64());
}
