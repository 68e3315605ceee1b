//! A whole replicated service to copy from: peers in separate processes that communicate over TCP
//! and store their logs in files. Its state is the list of all lines typed into any peer.
//!
//! ```text
//! cargo run --example tcp                                    # five peers and a demonstration
//! cargo run --example tcp -- 1 127.0.0.1:7001 127.0.0.1:7002 127.0.0.1:7003      # one of three
//! cargo run --example tcp -- --join 4 127.0.0.1:7004                             # a new member
//! ```
//!
//! # Starting a peer
//!
//! The arguments are the id of the peer and the addresses of all first members, in the order of
//! their ids. A single address is the peer's own. With port 0 the system chooses the peer's own
//! port; for another peer it means that the address is unknown until that peer gets in touch.
//!
//! A peer stores its journal in `raft-data/`, or in the folder after `--data`. If the journal
//! exists, the peer continues from it. Otherwise the peer is a first member of a new cluster, or,
//! with `--join`, waits until a member adds it. Start a new member before you add it, because it
//! counts for the majority at once. If you forget `--join`, the members refuse the new peer: delete
//! its journal and start it again.
//!
//! # Typing
//!
//! | line | effect |
//! | --- | --- |
//! | `:show` | prints all commands, including each that any peer has answered with `done` |
//! | `:add 4 127.0.0.1:7004` | adds a member; `:add 4` is enough if this peer knows the address |
//! | `:remove 3` | removes a member |
//! | any line without a leading `:` | is a command, of at most 1 MiB |
//!
//! Any member takes any line. Each line that is not empty gets one answer, in order:
//!
//! | answer | meaning |
//! | --- | --- |
//! | `done: LINE` | It has taken effect exactly once. |
//! | `all: COMMANDS` | The answer to `:show`. |
//! | `refused: REASON` | It has no effect. |
//! | `unknown: LINE (REASON)` | Ten seconds of retries brought no result. |
//!
//! An `unknown` line takes effect once or never, and not after a later command of the same peer.
//! The same holds for a line that had no answer when its peer crashed.
//!
//! A peer also prints `listens ADDRESS`, `leads TERM`, `applied INDEX COMMAND`, `members [IDS]`
//! and, for a snapshot from the leader, `installed INDEX`. After a restart it applies the entries
//! since its last snapshot again.
//!
//! # A lost or damaged journal
//!
//! A peer cuts a record that a crash has torn. With any other damage it does not start. A peer
//! without its journal has forgotten its votes, so it must not return under its old id: `:remove`
//! it, start a peer with `--join` and a new id, and `:add` that one. If it returns anyway, each
//! peer that has met it refuses it, and it stops. The others cannot notice a journal from a backup,
//! or the loss of one that they never met.
//!
//! # Limits
//!
//! Peers trust each other: there is no authentication and no encryption. The state lives in memory
//! and has at most 15 MiB, because a snapshot is one message. Each write waits for its own flush.
//!
//! # Files
//!
//! | file | job |
//! | --- | --- |
//! | `main.rs`, `arguments.rs`, `event.rs` | the clock, the terminal and the command line |
//! | `peer.rs` | starts and drives Raft, takes and installs snapshots; read it first |
//! | `machine.rs` | the state machine, which applies each request once; replace its commands |
//! | `request.rs`, `client.rs` | proposals and reads, with retries and answers |
//! | `journal.rs` | the disk; needs the crate `crc32fast` |
//! | `network.rs`, `contacts.rs` | the sockets; the addresses and journal ids of the peers |
//! | `demo.rs`, `processes.rs`, `journal_v1.rs`, `tests/` | not needed in a copy |

mod arguments;
mod client;
mod contacts;
mod demo;
mod event;
mod journal;
mod journal_v1;
mod machine;
mod network;
mod peer;
mod processes;
mod request;
#[cfg(test)]
mod tests;

use std::error::Error;
use std::fs::File;
use std::io::{self, BufRead, Read as _};
use std::net::TcpListener;
use std::process::{Command, ExitCode};
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::time::{Duration, Instant};
use std::{env, thread};

use crate::arguments::{Arguments, USAGE, port_of};
use crate::event::Event;
use crate::network::Network;
use crate::peer::Peer;
use crate::request::MAX_LINE_BYTES;

type Result<T, E = Box<dyn Error + Send + Sync>> = std::result::Result<T, E>;

const TICK: Duration = Duration::from_millis(20);
/// With more waiting events, the threads that read the sockets and the terminal pause.
const MAX_EVENTS: usize = 1024;

fn main() -> ExitCode {
    let args: Result<Vec<_>, _> =
        env::args_os().skip(1).map(std::ffi::OsString::into_string).collect();
    let result = match args {
        Err(arg) => Err(format!("{arg:?} is not UTF-8").into()),
        Ok(args) if args.is_empty() => demo::run(|args| {
            let mut command = Command::new(env::current_exe()?);
            command.args(args);
            Ok(command)
        }),
        Ok(args) => run_peer(&args),
    };
    let Err(error) = result else { return ExitCode::SUCCESS };
    eprintln!("error: {error}");
    ExitCode::FAILURE
}

/// Runs one peer in this process, until an error occurs.
fn run_peer(args: &[String]) -> Result<()> {
    let mut arguments = Arguments::parse(args).map_err(|error| format!("{error}\n{USAGE}"))?;
    let _lock = lock_journal(&arguments)
        .map_err(|error| format!("cannot use {}: {error}", arguments.folder.display()))?;
    let address = arguments.addresses.entry(arguments.id).or_default();
    let listener = TcpListener::bind(address.as_str())
        .map_err(|error| format!("cannot listen on {address}: {error}"))?;
    let bound = listener.local_addr()?;
    // The peer tells the others this address. They cannot use 0.0.0.0, and port 0 means "unknown".
    if bound.ip().is_unspecified() {
        *address = "0.0.0.0:0".into();
    } else if port_of(address)? == 0 {
        *address = bound.to_string();
    }
    let peer = Peer::start(&arguments)?;
    println!("listens {bound}");
    let (events, inbox) = sync_channel(MAX_EVENTS);
    let network = Network::start(listener, events.clone());
    thread::spawn(move || read_lines(io::stdin().lock(), &events));
    serve(peer, network, &inbox)
}

/// Keeps a second process from starting the same peer. The lock ends with the process.
fn lock_journal(arguments: &Arguments) -> Result<File> {
    journal::create_folder(&arguments.folder)?;
    let file = File::create(arguments.folder.join(format!("{}.lock", arguments.id)))?;
    file.try_lock().map_err(|error| format!("peer {} already runs ({error})", arguments.id))?;
    Ok(file)
}

fn serve(mut peer: Peer, mut network: Network, inbox: &Receiver<Event>) -> Result<()> {
    let mut next_tick = Instant::now();
    loop {
        // Check the clock before each event, because the inbox may never be empty. Missed ticks are
        // not repeated. Otherwise the peer would campaign right after the machine was suspended.
        if Instant::now() >= next_tick {
            peer.handle(Event::Tick)?;
            next_tick = Instant::now() + TICK;
        } else if let Ok(event) = inbox.recv_timeout(next_tick - Instant::now()) {
            peer.handle(event)?;
        }
        while !peer.outbox.is_empty() {
            for envelope in std::mem::take(&mut peer.outbox) {
                if let Err(failure) = network.send(envelope) {
                    peer.handle(Event::Sent(failure))?;
                }
            }
        }
        peer.output.drain(..).for_each(|line| println!("{line}"));
    }
}

/// Reads until the input ends. Of a line that is too long it keeps just enough to refuse it.
fn read_lines(mut input: impl BufRead, events: &SyncSender<Event>) -> Result<()> {
    loop {
        let mut line = Vec::new();
        let limit = (MAX_LINE_BYTES + "\r\n".len()) as u64;
        if input.by_ref().take(limit).read_until(b'\n', &mut line)? == 0 {
            return Ok(());
        }
        if line.pop_if(|byte| *byte == b'\n').is_some() {
            line.pop_if(|byte| *byte == b'\r');
        } else if line.len() > MAX_LINE_BYTES {
            input.skip_until(b'\n')?;
        }
        events.send(Event::Line(line))?;
    }
}
