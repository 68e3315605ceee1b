//! Peers in processes of their own, on loopback.

use std::env;
use std::io::{self, Write as _};
use std::net::TcpStream;
use std::process::{self, Command};

use crate::processes::{ANY_PORT, Processes};

/// The environment variable with which a test starts this program as a peer.
const PEER_ARGS: &str = "RAFT_EXAMPLE_PEER";

fn program(args: &[String]) -> io::Result<Command> {
    let mut command = Command::new(env::current_exe()?);
    command.args(["--ignored", "--exact", "tests::processes::one_peer", "--nocapture"]);
    command.env(PEER_ARGS, args.join("\n"));
    Ok(command)
}

#[test]
#[ignore = "a peer of the other tests, in a process of its own"]
fn one_peer() {
    let Ok(args) = env::var(PEER_ARGS) else { return };
    // The test harness may have begun a line.
    println!();
    let error = crate::run_peer(&args.lines().map(str::to_owned).collect::<Vec<_>>()).unwrap_err();
    eprintln!("error: {error}");
    process::exit(1);
}

#[test]
fn the_demonstration_gets_the_answers_that_it_expects() {
    crate::demo::run(program).unwrap();
}

#[test]
fn a_peer_survives_bad_bytes_and_a_second_start() {
    let mut peers = Processes::new(program).unwrap();
    let first = peers.start(1, &format!("1 {ANY_PORT} {ANY_PORT}")).unwrap();
    peers.start(2, &format!("2 {first} {ANY_PORT}")).unwrap();
    assert_eq!(peers.peer(1).unwrap().ask("a").unwrap(), "done: a");

    let error = peers.spawn(&format!("1 {ANY_PORT}")).unwrap().failure().unwrap();
    assert!(error.contains("peer 1 already runs"), "{error}");
    let error = peers.spawn(&format!("3 {ANY_PORT}")).unwrap().failure().unwrap();
    assert!(error.contains("--join") && !peers.journal(3).exists(), "{error}");
    TcpStream::connect(first).unwrap().write_all(&[0xff; 4]).unwrap();
    let peer = peers.peer(1).unwrap();
    assert!(peer.find("a connection is closed: ").unwrap().contains("too long"));
    assert_eq!(peer.ask(":show").unwrap(), "all: a");
}
