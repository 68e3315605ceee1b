//! The files of the page: those that `sim/build.rs` has put into the program, or those of a folder.

use std::collections::BTreeMap;
use std::path::{MAIN_SEPARATOR, Path};
use std::{env, fs, io};

use bytes::Bytes;
use raft_server::INDEX;
use walkdir::WalkDir;

use crate::output::Output;

/// Contents by their paths in a URL.
pub(super) type Files = BTreeMap<String, Bytes>;

#[cfg(feature = "page")]
const CARRIED: &[(&str, &[u8])] = include!(concat!(env!("OUT_DIR"), "/page.rs"));
#[cfg(not(feature = "page"))]
const CARRIED: &[(&str, &[u8])] = &[];

/// The variable that names the folder of a built page, to serve in place of the program's own.
const DIST: &str = "RAFT_PLAYGROUND_DIST";

const HOW_TO_GET: &str = "\
this raft-sim was built without the playground. In a clone of the repository, either
  reinstall with it:       cargo install --locked --path sim --features page
  or build it separately:  cargo xtask dist, and set RAFT_PLAYGROUND_DIST to the dist folder";

/// # Errors
/// There is no page. The message says how to get it.
pub(super) fn files(out: &Output) -> Result<Files, String> {
    if let Some(folder) = env::var_os(DIST).filter(|folder| !folder.is_empty()) {
        let folder = Path::new(&folder);
        if !folder.join(INDEX).is_file() {
            return Err(format!(
                "{DIST} is set to {}, which does not contain {INDEX}",
                folder.display()
            ));
        }
        return files_in(folder).map_err(|error| format!("{DIST}: {error}"));
    }
    let files: Files = CARRIED.iter().map(|&(name, bytes)| (name.into(), bytes.into())).collect();
    if !files.is_empty() {
        return Ok(files);
    }
    Err(match out.hosted_page() {
        Some(url) => format!("{HOW_TO_GET}\nOr open {url} and drop your file there."),
        None => HOW_TO_GET.into(),
    })
}

fn files_in(folder: &Path) -> io::Result<Files> {
    let mut files = Files::new();
    for entry in WalkDir::new(folder) {
        let path = entry?.into_path();
        if path.is_file() {
            let name = path.strip_prefix(folder).unwrap_or(&path).to_string_lossy();
            files.insert(name.replace(MAIN_SEPARATOR, "/"), fs::read(&path)?.into());
        }
    }
    Ok(files)
}
