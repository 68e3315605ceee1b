//! Reads the files that the user has named, and refuses those that the page cannot show.

use std::fs;
use std::path::{Path, PathBuf};

use raft_checker::verdict::Colour;
use raft_recording::log_import::{self, Patterns};
use raft_world::sharing::{SharedRun, looks_like_link};

use super::simulated;
use crate::files;
use crate::formats::Format;
use crate::output::Output;

/// The largest file that the page reads.
const FILE_BYTES_MAX: u64 = 200 << 20;
const FORMATS: &[Format] =
    &[Format::Recording, Format::EtcdLog, Format::Patterns, Format::Scenario, Format::Trace];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    Recording,
    Log,
    Patterns,
    /// A scenario, a trace or a link.
    Simulated,
}

/// A file for the page.
#[derive(Debug)]
pub(super) struct Input {
    /// The name without its folder.
    pub(super) name: String,
    pub(super) kind: Kind,
    pub(super) text: String,
}

/// # Errors
/// A file cannot be read or is invalid, or the files cannot be shown together.
pub(super) fn read(paths: &[PathBuf], out: &Output) -> Result<Vec<Input>, String> {
    let mut inputs = Vec::new();
    for path in paths {
        let paths = if path.is_dir() { recordings_in(path)? } else { vec![path.clone()] };
        for path in paths {
            inputs.push(read_one(&path, out)?);
        }
    }
    let first = |kind| inputs.iter().find(|input| input.kind == kind);
    if let Some(run) = first(Kind::Simulated).filter(|_| inputs.len() > 1) {
        return Err(format!(
            "the playground shows one simulated run at a time; open {} separately",
            run.name
        ));
    }
    if let (Some(log), None) = (first(Kind::Log), first(Kind::Patterns)) {
        let note = format!("{} is not a recording; opening it as a plain log", log.name);
        out.say(&out.paint(Colour::Yellow, &note));
    }
    Ok(inputs)
}

fn recordings_in(folder: &Path) -> Result<Vec<PathBuf>, String> {
    let files = fs::read_dir(folder).map_err(|error| format!("{}: {error}", folder.display()))?;
    let mut paths: Vec<_> = files.flatten().map(|file| file.path()).collect();
    paths.retain(|path| {
        path.extension().is_some_and(|extension| extension.eq_ignore_ascii_case("jsonl"))
    });
    paths.sort();
    if paths.is_empty() {
        return Err(format!("no recordings (*.jsonl) found in {}", folder.display()));
    }
    Ok(paths)
}

fn read_one(path: &Path, out: &Output) -> Result<Input, String> {
    // The argument may be a link, unless a file has this name.
    if let Some(link) = path.to_str().filter(|text| looks_like_link(text) && !path.exists()) {
        let text = simulated::of_scenario(link, out)
            .map_err(|why| format!("cannot open the link: {why}"))?;
        return Ok(Input { name: "the link".into(), kind: Kind::Simulated, text });
    }
    let (kind, text) = recognise(files::read_log(path, FORMATS, FILE_BYTES_MAX)?, path, out)
        .map_err(|why| format!("{}: {why}", files::name(path)))?;
    let name = files::name(path.file_name().map_or(path, Path::new));
    Ok(Input { name: name.replace(char::is_control, " "), kind, text })
}

/// Tells what a file is. Returns its kind, and its text for the page.
fn recognise(text: String, path: &Path, out: &Output) -> Result<(Kind, String), String> {
    let is_json = path.extension().is_some_and(|extension| extension.eq_ignore_ascii_case("json"));
    let is_link = looks_like_link(&text) && !text.trim().contains(char::is_whitespace);
    if text.trim().is_empty() {
        Err("the file is empty".into())
    } else if text.trim_start().starts_with("{\"trace\"") {
        Ok((Kind::Simulated, simulated::of_trace(&text, out)?))
    } else if log_import::is_recording(&text) {
        Ok((Kind::Recording, text))
    } else if Patterns::is_file(&text) {
        Ok((Kind::Patterns, text))
    } else if is_json || is_link || SharedRun::from_text(&text).is_ok() {
        Ok((Kind::Simulated, simulated::of_scenario(&text, out)?))
    } else {
        Ok((Kind::Log, text))
    }
}
