//! Peers in processes of their own, on loopback.

use std::io::{self, Write as _};
use std::net::{TcpListener, TcpStream};
use std::process::{self, Command};
use std::{env, fs};

use crate::list::MAX_LINE_BYTES;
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
    let result = crate::run_peer(&args.lines().map(str::to_owned).collect::<Vec<_>>());
    process::exit(result.inspect_err(|error| eprintln!("error: {error}")).is_err().into());
}

#[test]
fn the_demonstration_gets_the_answers_that_it_expects() {
    crate::demo::run(program).unwrap();
}

#[test]
fn a_peer_survives_bad_bytes_and_a_second_start() {
    let mut peers = Processes::new(program).unwrap();
    peers.create_cluster().unwrap();
    let first = peers.start(1, &format!("1 {ANY_PORT} {ANY_PORT}")).unwrap();
    peers.start(2, &format!("2 {first} {ANY_PORT}")).unwrap();
    assert_eq!(peers.peer(1).unwrap().ask("a").unwrap(), "done: a");

    let error = peers.spawn(&format!("1 {ANY_PORT}")).unwrap().failure().unwrap();
    assert!(error.contains("already running"), "{error}");
    let error = peers.spawn(&format!("3 {ANY_PORT}")).unwrap().failure().unwrap();
    assert!(error.contains("--join") && !peers.journal(3).exists(), "{error}");
    TcpStream::connect(first).unwrap().write_all(b"RAFTNOD1\xff\xff\xff\xff").unwrap();
    let peer = peers.peer(1).unwrap();
    assert!(peer.find("connection closed: ").unwrap().contains("too large"));
    assert_eq!(peer.ask(":show").unwrap(), "all: a");
}

#[test]
fn each_bad_line_is_refused_with_a_reason_and_changes_nothing() {
    let mut peers = Processes::new(program).unwrap();
    peers.create_cluster().unwrap();
    let first = peers.start(1, &format!("1 {ANY_PORT} {ANY_PORT}")).unwrap();
    peers.start(2, &format!("2 {first} {ANY_PORT}")).unwrap();
    assert_eq!(peers.peer(2).unwrap().ask(":show").unwrap(), "all: ");
    for (line, reason) in [
        (":shwo", ":show"),
        (":add 0", "id \"0\""),
        (":add 3", ":add 3 HOST:PORT"),
        (":add 3 nowhere", "address \"nowhere\""),
        (":add 1", "already a member"),
        (&format!(":add 3 {first}"), "member 1 "),
        (":remove 3", "not a member"),
        (&"x".repeat(MAX_LINE_BYTES + 1), "longer than"),
    ] {
        let answer = peers.peer(2).unwrap().ask(line).unwrap();
        assert!(answer.starts_with("refused: ") && answer.contains(reason), "{answer}");
    }
    assert_eq!(peers.peer(1).unwrap().ask(":show").unwrap(), "all: ");
    assert_eq!(peers.peer(2).unwrap().ask(":remove 2").unwrap(), "done: :remove 2");
    assert!(peers.running.remove(&2).unwrap().failure().unwrap().contains("removed"));
}

/// Starts peers 1, 2, ... from old journals, and expects `first`, the numbers to `count`, and `last`.
fn continues_from(journals: &[&[u8]], voters: u64, first: &str, count: u64) {
    let mut peers = Processes::new(program).unwrap();
    let numbers = Vec::from_iter((1..=count).map(|number| number.to_string())).join("; ");
    let mut expected = format!("all: {first}{numbers}; last");
    (1..).zip(journals).for_each(|(id, bytes)| fs::write(peers.journal(id), bytes).unwrap());
    // These replace the addresses in the journals, which are not this test's.
    let silent = Vec::from_iter((0..voters).map(|_| TcpListener::bind(ANY_PORT).unwrap()));
    for _ in 0..2 {
        peers.running.clear();
        let mut list = Vec::from_iter(silent.iter().map(|it| it.local_addr().unwrap().to_string()));
        for (id, position) in (1..).zip(0..journals.len()) {
            list[position] = ANY_PORT.into();
            list[position] = peers.start(id, &format!("{id} {}", list.join(" "))).unwrap();
        }
        assert_eq!(peers.peer(2).unwrap().ask("new").unwrap(), "done: new");
        expected += "; new";
        for peer in peers.running.values_mut() {
            assert_eq!(peer.ask(":show").unwrap(), expected);
            assert_eq!(peer.find("members ").unwrap(), format!("{:?}", Vec::from_iter(1..=voters)));
        }
    }
    assert_eq!(fs::read(peers.journal(1).with_added_extension("old")).unwrap(), journals[0]);
}

#[test]
fn a_cluster_continues_from_journals_of_version_1() {
    continues_from(&[include_bytes!("v1/1.journal"), include_bytes!("v1/2.journal")], 3, "", 25);
}

/// Peer 4 has joined, peer 3 is far behind, and no journal knows that `last` is committed.
#[test]
fn a_cluster_continues_from_journals_of_version_2() {
    let journals: [&[u8]; 4] = [
        include_bytes!("v2/1.journal"),
        include_bytes!("v2/2.journal"),
        include_bytes!("v2/3.journal"),
        include_bytes!("v2/4.journal"),
    ];
    continues_from(&journals, 4, "a1; a2; a3; four; ", 30);
}
