//! Starts the example in `examples/tcp/` with the same arguments.
//!
//! That example is a package of its own, because it needs `raft-node`. As an example of the core,
//! it would make each `cargo test` of the core compile the node.

use std::process::{Command, ExitCode};
use std::{env, io};

fn main() -> io::Result<ExitCode> {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["run", "--manifest-path"]);
    cargo.arg(concat!(env!("CARGO_MANIFEST_DIR"), "/examples/tcp/Cargo.toml"));
    cargo.args((!cfg!(debug_assertions)).then_some("--release"));
    // These describe the core's package. The build script of `ring` watches them, and would run again.
    for (name, _) in env::vars_os() {
        let text = name.to_string_lossy();
        if text.starts_with("CARGO_PKG_") || text.starts_with("CARGO_MANIFEST_") {
            cargo.env_remove(name);
        }
    }
    hand_over(cargo.arg("--").args(env::args_os().skip(1)))
}

/// Replaces this process, so that a signal reaches the peer.
#[cfg(unix)]
fn hand_over(cargo: &mut Command) -> io::Result<ExitCode> {
    Err(std::os::unix::process::CommandExt::exec(cargo))
}

#[cfg(not(unix))]
fn hand_over(cargo: &mut Command) -> io::Result<ExitCode> {
    Ok(if cargo.status()?.success() { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}
