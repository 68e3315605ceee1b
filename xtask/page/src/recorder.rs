//! Adds the recorder for 6.824, which has many sources and which students save as one file.

use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result};

// As a dependency, `raft-labs` would add a quarter to the time that this tool takes to compile.
#[allow(unreachable_pub, dead_code, reason = "`raft-labs` uses the rest")]
#[path = "../../../labs/src/mit_recorder.rs"]
mod joined;

pub(crate) const PATH: &str = "mit/recorder.go";

/// Reads the sources below `root`, as they may have changed since the server started.
///
/// # Errors
/// A source cannot be read.
pub(crate) fn text(root: &Path) -> Result<String> {
    let mut texts = joined::SOURCES.map(|_| String::new());
    for (text, (name, _)) in texts.iter_mut().zip(joined::SOURCES) {
        let path = root.join("labs/go/recorder/mit").join(name);
        *text = fs::read_to_string(&path).with_context(|| format!("cannot read {name}"))?;
    }
    Ok(joined::join(texts.each_ref().map(String::as_str)))
}
