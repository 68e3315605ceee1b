//! Joins the built-in lessons and puzzles into one file, which the page loads after its start.

use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::{env, fs};

use anyhow::{Context as _, Result};

pub(crate) const NAME: &str = "gallery.txt";

/// Returns a line for each lesson and puzzle below `sources`: its path, a space, and its JSON.
///
/// # Errors
/// A file cannot be read.
pub(crate) fn text(sources: &Path) -> Result<String> {
    let mut text = String::new();
    for folder in ["lessons/gallery", "puzzles/gallery"] {
        let mut names = Vec::new();
        for file in fs::read_dir(sources.join(folder))? {
            names.push(file?.file_name().display().to_string());
        }
        // The files of the tests have the solutions of the puzzles.
        names.retain(|name| !name.ends_with(".test.json"));
        names.sort();
        for name in names {
            let json = fs::read_to_string(sources.join(folder).join(&name))
                .with_context(|| format!("cannot read {folder}/{name}"))?;
            // No string of JSON goes over the end of a line.
            let line: String = json.lines().map(str::trim_ascii).collect();
            writeln!(text, "{folder}/{name} {line}")?;
        }
    }
    Ok(text)
}

/// Writes the file into the folder in which trunk assembles the page.
///
/// # Errors
/// As [`text`], or trunk has not started this program.
pub(crate) fn add_for_trunk() -> Result<()> {
    let page = env::var_os("TRUNK_STAGING_DIR").context("only a hook of trunk can run this")?;
    Ok(fs::write(PathBuf::from(page).join(NAME), text(Path::new("web/src"))?)?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_lesson_and_puzzle_has_one_line_and_no_solution_has() {
        let text = text(&Path::new(env!("CARGO_MANIFEST_DIR")).join("../../web/src")).unwrap();
        assert!(text.starts_with("lessons/") && text.contains("\npuzzles/gallery/figure-8.json {"));
        assert!(text.lines().all(|line| line.ends_with('}') && !line.contains(".test.json")));
    }
}
