//! Builds the page. `cargo xtask serve` and `cargo xtask dist` run it in the folder of the
//! repository:
//!
//! - `raft-page serve PORT [--open] [--release]` serves the page on this machine and builds it
//!   again when a file changes;
//! - `raft-page dist FOLDER SEEDS` writes the release into `FOLDER`. `SEEDS` is the range of
//!   simulator seeds that CI tests; the page shows it.
//! - `raft-page trunk`, the hook of `Trunk.toml`, adds the parts that trunk does not build.
//!
//! `sim/build.rs` runs `raft-page install FOLDER`, which is like `dist`, but quicker, and needs only Rust.

use std::env;
use std::path::Path;
use std::process::ExitCode;

use anyhow::{Result, bail};

use crate::program::Profile;

mod checksum;
mod editor;
mod gallery;
mod later;
mod manual;
mod page;
mod program;
mod recorder;
mod release;
mod reuse;
mod serve;
mod split;
mod trunk;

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
    let args: Vec<_> = env::args().skip(1).collect();
    let args: Vec<_> = args.iter().map(String::as_str).collect();
    match args[..] {
        ["serve", port, ref flags @ ..] => {
            let has = |flag| flags.contains(&flag);
            let profile = if has("--release") { Profile::Release } else { Profile::Development };
            serve::serve(port.parse()?, profile, has("--open"))
        }
        ["dist", folder, seeds] => release::build(Path::new(folder), seeds, Profile::Release),
        ["install", folder] => release::build(Path::new(folder), "", Profile::Installed),
        ["trunk"] => trunk::add_parts(),
        _ => bail!("use `cargo xtask serve` or `cargo xtask dist`"),
    }
}
