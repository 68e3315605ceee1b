//! Downloads a known Go. Go's toolchains are modules, so the user's own Go does it, with the user's
//! proxy, and verifies the files against the checksum database.

use std::fs;
use std::path::{Path, PathBuf};

use super::cache::{KeptGo, Work};
use crate::error::{Error, OLDEST_GO, Result};
use crate::go::Go;

/// The version that [`download()`] gets.
pub const DOWNLOADED: &str = "go1.27.3";

/// Since this version, Go itself takes no toolchain without a checksum.
const GO_THAT_INSISTS: u32 = 21;

const WITHOUT_DOWNLOAD: &str = "Nothing was kept. Try again, or get an archive from \
                                https://go.dev/dl/ and type `raft-sim get-go --from FILE`.";

/// Downloads [`DOWNLOADED`], and makes it the kept Go.
///
/// # Errors
/// There is no Go to download with, the download fails, or its checksum is wrong or unknown.
pub fn download() -> Result<KeptGo> {
    let work = Work::begin()?;
    let root = fetch(work.scratch.path());
    work.keep(&root.map_err(|reason| Error::GetGo(format!("{reason}\n{WITHOUT_DOWNLOAD}")))?)
}

/// Returns the toolchain's folder, in a module cache of its own below `scratch`.
fn fetch(scratch: &Path) -> Result<PathBuf> {
    // Go must not find a `go.mod` further up.
    fs::write(scratch.join("go.mod"), "module download\n").map_err(Error::at(scratch))?;
    let own = Go::find_in(scratch, OLDEST_GO)?;
    let [system, processor, database] =
        own.settings(["GOHOSTOS", "GOHOSTARCH", "GOSUMDB"], scratch)?;
    if database == "off" && own.minor < GO_THAT_INSISTS {
        return Err(Error::GetGo("with GOSUMDB=off, Go cannot verify a download".into()));
    }
    let module = format!("golang.org/toolchain@v0.0.1-{DOWNLOADED}.{system}-{processor}");
    let mut go = own.command();
    go.args(["mod", "download", "-json", &module]).current_dir(scratch);
    go.env("GOMODCACHE", scratch.join("modules")).env("GOFLAGS", "-modcacherw");
    go.envs([("GO111MODULE", "on"), ("GOWORK", "off"), ("GOTOOLCHAIN", "local")]);
    // An empty list would let GOPRIVATE exempt the module from the database.
    go.env("GONOSUMDB", "none");
    let output = go.output().map_err(|error| Error::NoGo(error.to_string()))?;
    let reply: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap_or_default();
    if let Some(root) = reply["Dir"].as_str().filter(|_| output.status.success()) {
        return Ok(root.into());
    }
    let printed = String::from_utf8_lossy(&output.stderr);
    let reason = reply["Error"].as_str().unwrap_or(&printed).trim();
    Err(Error::GetGo(format!("Go cannot download {DOWNLOADED} ({}): {reason}", output.status)))
}
