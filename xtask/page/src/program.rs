//! Builds the page's wasm program. cargo compiles it, wasm-bindgen generates its JavaScript
//! bindings, and for a release `wasm-opt` makes it smaller.

use std::env;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, bail, ensure};
use bytes::Bytes;
use wasm_bindgen_cli_support::Bindgen;

use crate::checksum::Checksum;
use crate::reuse;
use crate::split::split;

const TARGET: &str = "wasm32-unknown-unknown";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Profile {
    /// Quick to build.
    Development,
    /// Small and fast.
    Release,
    /// For `cargo install`. It is served on loopback, so it is optimised, but not for its size.
    Installed,
}

/// The program as a browser loads it.
#[derive(Clone, Debug)]
pub(crate) struct Program {
    /// The JavaScript module that starts the wasm.
    pub(crate) script: Bytes,
    /// The wasm.
    pub(crate) wasm: Bytes,
    /// The checksum of the wasm. It takes long, so an edit of a style does not calculate it again.
    pub(crate) checksum: Checksum,
    /// The code that is loaded on first use. None if `wasm` has it.
    pub(crate) deferred_wasm: Option<Bytes>,
}

impl Program {
    pub(crate) fn new(script: Bytes, wasm: Bytes) -> Self {
        Self { script, checksum: Checksum::new(&wasm), wasm, deferred_wasm: None }
    }
}

/// What cargo compiles.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Parts {
    FirstScreen,
    /// Also the workers' program and the editor's checks, which then lie beside the page's program.
    All,
}

impl Profile {
    /// The profile's name in `Cargo.toml`.
    fn name(self) -> &'static str {
        match self {
            Self::Development => "page-dev",
            Self::Release => "page",
            Self::Installed => "page-installed",
        }
    }
}

/// Compiles the program, and returns the file that the linker has written.
///
/// # Errors
/// The program does not compile; cargo has printed why.
pub(crate) fn compile(profile: Profile, parts: Parts) -> Result<PathBuf> {
    let mut cargo = Command::new(env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    cargo.args(["build", "--package", "raft-web"]).args(match parts {
        Parts::FirstScreen => ["--bin", "raft-web"],
        Parts::All => ["--package", "raft-checks"],
    });
    cargo.args(["--target", TARGET, "--profile", profile.name()]);
    if profile != Profile::Development {
        cargo.arg("--locked");
    }
    // Panic messages have the paths of dependencies. A hook must keep trunk's flags, to reuse its build.
    if profile == Profile::Release
        && env::var_os("TRUNK_STAGING_DIR").is_none()
        && let Some(home) = env::home_dir()
    {
        let flag = format!("--remap-path-prefix={}=~", home.display());
        cargo.arg("--config").arg(format!("target.{TARGET}.rustflags=[{flag:?}]"));
    }
    let status = with_progress("compiling", || cargo.status()).context("cannot start cargo")?;
    ensure!(status.success(), "failed to compile the playground");
    // Find cargo's target folder: this executable is in `<target>/<profile>/`.
    let own = env::current_exe()?;
    let target = own.ancestors().nth(2).context("this program is not in cargo's target folder")?;
    Ok(target.join(TARGET).join(profile.name()).join("raft-web.wasm"))
}

/// Turns the output of [`compile`] into a script and a wasm file that a browser can load. Writes
/// them into the folder `page` beside `linked`.
///
/// # Errors
/// A file cannot be read or written, or one of the tools fails.
pub(crate) fn join_to_javascript(linked: &Path, profile: Profile) -> Result<Program> {
    let folder = linked.with_file_name("page");
    bind(linked, &folder, profile)?;
    let whole = read(&folder.join("raft-web_bg.wasm"))?;
    let shrink = |name: &str, wasm: Vec<u8>| {
        fs::write(folder.join(name), wasm)?;
        read(&optimise(&folder.join(name))?)
    };
    let (wasm, deferred_wasm) = if profile == Profile::Release {
        let [first, deferred] = split(&whole)?;
        (shrink("first.wasm", first)?, Some(shrink("deferred.wasm", deferred)?))
    } else {
        (whole, None)
    };
    Ok(Program { deferred_wasm, ..Program::new(read(&folder.join("raft-web.js"))?, wasm) })
}

/// Like [`join_to_javascript`], for the workers' program.
///
/// # Errors
/// As [`bind`].
pub(crate) fn worker(linked: &Path, profile: Profile) -> Result<Program> {
    let folder = linked.with_file_name("page");
    bind(&linked.with_file_name("raft-worker.wasm"), &folder, profile)?;
    let [script, wasm] = ["raft-worker.js", "raft-worker_bg.wasm"].map(|it| read(&folder.join(it)));
    Ok(Program::new(script?, wasm?))
}

/// Writes the bindings of a linked file into `folder`: `NAME.js` and `NAME_bg.wasm`.
///
/// # Errors
/// A file cannot be read or written, or wasm-bindgen fails.
pub(crate) fn bind(linked: &Path, folder: &Path, profile: Profile) -> Result<()> {
    let name = linked.file_stem().unwrap_or_default().display();
    let inputs = format!("{profile:?} {}", reuse::listing(&[linked])?);
    reuse::make_once(&folder.join(format!("{name}_bg.wasm")), &inputs, || {
        let start = Instant::now();
        with_progress("generating bindings", || generate_bindings(linked, folder, profile))?;
        done(&format!("generated the bindings of {name}"), start);
        Ok(())
    })
}

fn generate_bindings(linked: &Path, folder: &Path, profile: Profile) -> Result<()> {
    let mut output = Bindgen::new()
        .input_path(linked)
        .web(true)?
        .typescript(false)
        // The names of functions serve stack traces in development, and `wasm-opt` in a release.
        .remove_name_section(profile == Profile::Installed)
        .omit_default_module_path(true)
        .generate_output()?;
    let has_snippets = output.snippets().values().any(|snippets| !snippets.is_empty());
    if has_snippets || !output.local_modules().is_empty() {
        bail!("a dependency includes JavaScript files, which this tool does not copy");
    }
    output.emit(folder)
}

/// The options of `wasm-opt`, chosen for the smallest compressed size. Sorting by name puts the
/// copies of a generic function next to each other, so that brotli compresses them well. Higher
/// levels than `-O1` take longer and make the download no smaller.
const OPTIMISATIONS: [&str; 2] = ["-O1", "--reorder-functions-by-name"];

/// Runs `wasm-opt` and returns the path of its output. `cargo xtask` puts the tool on the `PATH`. A
/// run takes a minute or more, so the last output is reused if the input and the options are the
/// same.
pub(crate) fn optimise(wasm: &Path) -> Result<PathBuf> {
    let small = wasm.with_extension("small.wasm");
    let inputs = format!("{} {OPTIMISATIONS:?}", Checksum::new(&read(wasm)?).hex());
    reuse::make_once(&small, &inputs, || {
        let start = Instant::now();
        // On Windows, npm installs it as a script.
        let mut tool = Command::new(if cfg!(windows) { "wasm-opt.cmd" } else { "wasm-opt" });
        tool.args(OPTIMISATIONS).arg(wasm).arg("-o").arg(&small);
        let status = with_progress("optimising", || tool.status());
        ensure!(status.context("cannot start wasm-opt")?.success(), "wasm-opt failed");
        done("optimised for size", start);
        Ok(())
    })?;
    Ok(small)
}

/// Does `work`, and prints a line every half minute, because one crate can take several.
fn with_progress<T>(doing: &str, work: impl FnOnce() -> T) -> T {
    let (start, (working, ended)) = (Instant::now(), mpsc::channel::<()>());
    thread::scope(|scope| {
        scope.spawn(move || {
            while ended.recv_timeout(Duration::from_secs(30)) == Err(RecvTimeoutError::Timeout) {
                println!("  still {doing} after {} s", start.elapsed().as_secs());
            }
        });
        let _working = working;
        work()
    })
}

pub(crate) fn read(path: &Path) -> Result<Bytes> {
    let bytes = fs::read(path).with_context(|| format!("cannot read {}", path.display()))?;
    Ok(bytes.into())
}

/// Prints what was done and how long it took.
pub(crate) fn done(what: &str, start: Instant) {
    println!("  {what} in {:.1} s", start.elapsed().as_secs_f64());
}
