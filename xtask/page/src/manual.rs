//! Adds the manual. Its pages are rendered again only if a Markdown file has changed.

use std::fmt::Write as _;
use std::fs;
use std::path::Path;
use std::time::Instant;

use anyhow::Result;

use crate::page::Files;
use crate::{program, reuse};

/// The files of the manual in the current folder. The rendered pages are kept beside `linked`.
///
/// # Errors
/// A file cannot be read or written, or the list of contents is malformed.
pub(crate) fn files(linked: &Path) -> Result<Files> {
    let (root, kept) = (Path::new("."), linked.with_file_name("manual.txt"));
    let (sources, repository) = (raft_manual::sources(root)?, raft_manual::repository());
    let mut inputs = format!("{}{repository:?}", reuse::listing::<&str>(&[])?);
    sources.iter().try_for_each(|(path, text)| write!(inputs, "\0{path}\0{text}"))?;
    reuse::make_once(&kept, &inputs, || {
        let (start, mut text) = (Instant::now(), String::new());
        for (name, html) in raft_manual::pages(&sources, repository.as_deref())? {
            // HTML has no null character.
            write!(text, "{name}\n{html}\0")?;
        }
        program::done("rendered the manual", start);
        Ok(fs::write(&kept, text)?)
    })?;
    let text = fs::read_to_string(kept)?;
    let pages = text.split_terminator('\0').filter_map(|page| page.split_once('\n'));
    let files = raft_manual::files(root, pages)?;
    Ok(files.into_iter().map(|(name, bytes)| (name, bytes.into())).collect())
}
