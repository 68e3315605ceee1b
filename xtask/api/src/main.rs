//! Reads the JSON in which rustdoc describes a library. `cargo xtask` calls it in two ways:
//!
//! - `raft-api list NOW.json` prints the public items, one in a line.
//! - `raft-api lost RELEASE.json NOW.json DEPENDENCY.json…` prints the items of the release that
//!   are gone or have another type. It also sees hidden items, which `cargo semver-checks` skips.

mod library;
#[cfg(test)]
mod tests;

use std::env;
use std::path::Path;

use anyhow::{Result, bail};

use library::Library;

fn main() -> Result<()> {
    let args: Vec<String> = env::args().skip(1).collect();
    let read = |file: &String| Library::read(Path::new(file));
    let lines = match args.as_slice() {
        [command, now] if command == "list" => read(now)?.listing(),
        [command, release, now, dependencies @ ..] if command == "lost" => {
            let mut now = read(now)?;
            for dependency in dependencies {
                now.follow_renames_of(&read(dependency)?);
            }
            now.lost_since(&read(release)?)
        }
        _ => bail!("usage: raft-api list NOW | raft-api lost RELEASE NOW [DEPENDENCY…]"),
    };
    lines.iter().for_each(|line| println!("{line}"));
    Ok(())
}
