//! The node from outside: as a library, under its simulation, and as real processes on loopback.
#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, reason = "helpers of tests")]

mod findings;
mod heavy_commands;
#[cfg(unix)]
mod learners;
mod library;
mod long_commands;
#[cfg(unix)]
mod process;
#[cfg(unix)]
mod proxy;
#[cfg(unix)]
mod released;
#[cfg(unix)]
mod retries;
#[cfg(unix)]
mod server;
mod tls;
#[cfg(unix)]
mod with_raft_sim;

#[test]
fn the_manual_shows_the_tested_example() {
    assert!(include_str!("../../../docs/node.md").contains(include_str!("../../examples/bank.rs")));
}

#[test]
fn every_option_of_the_released_server_is_still_there() {
    let kept = concat!(
        include_str!("../../../tests/samples/0.4.0/commands.txt"),
        include_str!("../../../tests/samples/0.5.0/commands.txt"),
        include_str!("../../../tests/samples/0.6.0/commands.txt"),
    );
    let lines: Vec<_> = kept.lines().filter_map(|it| it.strip_prefix("raft-kv-server ")).collect();
    assert!(!lines.is_empty());
    for line in lines {
        // The program checks its arguments before it prints the help.
        let mut server = std::process::Command::new(env!("CARGO_BIN_EXE_raft-kv-server"));
        let output = server.args(line.split(' ')).arg("--help").output().unwrap();
        assert!(output.status.success(), "{line}: {output:?}");
    }
}
