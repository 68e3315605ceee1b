//! The program `raft-scenes DIR… [--semantic] [--rewrite]`, which plays all scenes in these
//! folders.

use std::path::{Path, PathBuf};
use std::process::ExitCode;

use clap::Parser;
use raft_scenes::{Mode, play, play_folder, read, replace, scenes_in};

/// Plays every .txt file in the folders, and compares what it prints.
#[derive(Parser)]
struct Options {
    /// Folders or files
    #[arg(required = true)]
    folders: Vec<PathBuf>,
    /// Leave log lines out of the comparison
    #[arg(long)]
    semantic: bool,
    /// Write what the scenes print now into the files
    #[arg(long)]
    rewrite: bool,
}

fn main() -> ExitCode {
    let options = Options::parse();
    let mode = if options.semantic { Mode::Semantic } else { Mode::Strict };
    let mut clean = true;
    for folder in &options.folders {
        let done = if options.rewrite { rewrite(folder) } else { compare(folder, mode) };
        clean &= done.unwrap_or_else(|error| {
            eprintln!("{}: {error}", folder.display());
            false
        });
    }
    if clean { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

/// Prints all differences and a summary. Returns true if there are no differences.
fn compare(folder: &Path, mode: Mode) -> std::io::Result<bool> {
    let report = play_folder(folder, mode)?;
    for failure in &report.failures {
        println!("{failure}");
    }
    let (folder, scenes, steps) = (folder.display(), report.scenes, report.steps);
    println!("{folder}: {} of {scenes} scenes as expected, {steps} steps", report.passed);
    if scenes == 0 {
        println!("{folder}: no .txt file was found");
    }
    Ok(report.passed == scenes && scenes > 0)
}

/// Writes the actual output into the scenes. Returns true if all scenes could be played.
fn rewrite(folder: &Path) -> std::io::Result<bool> {
    let mut clean = true;
    for path in scenes_in(folder)? {
        let text = read(&path)?;
        match play(&path.display().to_string(), &text, Mode::Strict) {
            Ok(played) if played.rewritten == text => {}
            Ok(played) => {
                replace(&path, &played.rewritten)?;
                println!("{}: rewritten", path.display());
            }
            Err(error) => {
                println!("{error}");
                clean = false;
            }
        }
    }
    Ok(clean)
}
