//! `cargo xtask …`: the commands that build, test, serve and publish the playground.
//!
//! A new machine needs only rustup and a package manager. If a command needs another program, it
//! installs the program and says so, or it fails and prints the install command. It never skips
//! anything silently.

use std::env;
use std::io::{self, Write as _};
use std::process::ExitCode;

use anyhow::Result;

use crate::args::Command;
use crate::project::Project;

mod args;
mod bench;
mod browser;
mod built_page;
mod dist;
mod engines;
mod installs;
mod interop;
mod labs;
mod mutants;
mod node;
mod optimised;
mod package;
mod packages;
mod page;
mod platforms;
mod project;
mod raft_rs;
mod releases;
mod rust;
mod scenes;
mod screenshots;
mod scripts;
mod serve;
mod sh;
mod test;
mod tools;
mod world;

fn main() -> ExitCode {
    match run() {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("error: {error:#}");
            ExitCode::FAILURE
        }
    }
}

fn run() -> Result<()> {
    let command = args::parse(env::args_os().skip(1))?;
    let project = Project::find()?;
    match command {
        Command::Help => help(),
        Command::Serve(options) => serve::serve(&project, &options),
        Command::Test(options) => test::test(&project, &options),
        Command::Scenes(options) => scenes::scenes(&project, &options),
        Command::Bench(args) => bench::bench(&project, &args),
        Command::Interop(args) => interop::interop(&project, &args),
        Command::Releases(args) => releases::releases(&project, &args),
        Command::Mutants(args) => mutants::mutants(&project, &args),
        Command::Dist => dist::dist(&project),
        Command::Package(options) => package::package(&project, &options).map(drop),
        Command::Screenshots(names) => screenshots::screenshots(&project, &names),
    }
}

/// Prints the help. Avoids `println!`, which panics if the reader closes the pipe, as `head` does.
fn help() -> Result<()> {
    let text = format!("{}\n{}", args::HELP, test::list_steps());
    Ok(io::stdout().write_all(text.as_bytes())?)
}
