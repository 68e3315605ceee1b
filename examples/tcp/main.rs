//! A replicated list of the lines that are typed into any peer, on `raft-node`. For a service of
//! your own, begin with `docs/node.md`.
//!
//! ```text
//! cargo run --example tcp                                    # five peers and a demonstration
//! cargo run --example tcp -- --new 1 127.0.0.1:7001 127.0.0.1:7002 127.0.0.1:7003      # once
//! cargo run --example tcp -- 1 127.0.0.1:7001 127.0.0.1:7002 127.0.0.1:7003      # one of three
//! cargo run --example tcp -- --join 4 127.0.0.1:7004                             # a new member
//! ```
//!
//! # Starting a peer
//!
//! The arguments are the id of the peer and the addresses of all first members, in the order of
//! their ids. A single address is the peer's own. With port 0 the system chooses the peer's own
//! port; for another peer it means that the address is unknown.
//!
//! A peer stores its journal in `raft-data/`, or in the folder after `--data`. If the journal
//! exists, the peer continues from it. Otherwise it joins through the other addresses, or, with
//! `--join`, waits until a member adds it. Start a new member before you add it.
//!
//! Only `--new` creates a cluster: it writes the journal of peer 1, and exits. The cluster serves
//! once a majority of that peer's list has joined.
//!
//! # Typing
//!
//! | line | effect |
//! | --- | --- |
//! | `:show` | prints all commands, including each that any peer has answered with `done` |
//! | `:add 4 127.0.0.1:7004` | adds a member; `:add 4` is enough if this peer's list has the address |
//! | `:remove 3` | removes a member, which then ends |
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
//! A peer also prints `listens ADDRESS`, `leads TERM`, `applied NUMBER COMMAND`, `members [IDS]`
//! and, for a snapshot from the leader, `installed INDEX`.
//!
//! # Limits
//!
//! A peer with a damaged or lost journal cannot be the same member again: `:remove` it, start a peer
//! with `--join` and a new id, and `:add` that one. Peers trust each other, on any address: there is
//! no TLS.

mod arguments;
mod demo;
mod list;
mod processes;
#[cfg(test)]
mod tests;
mod upgrade;

use std::error::Error;
use std::io::{self, BufRead, Read as _};
use std::process::{Command, ExitCode};
use std::{env, thread};

use raft_node::Node;
use tokio::sync::mpsc::{Sender, channel};
use tracing_subscriber::filter::LevelFilter;

use crate::arguments::{Arguments, USAGE};
use crate::list::{Append, MAX_LINE_BYTES, Printer, answer};

type Result<T, E = Box<dyn Error + Send + Sync>> = std::result::Result<T, E>;

fn main() -> ExitCode {
    let args: Result<Vec<_>, _> =
        env::args_os().skip(1).map(std::ffi::OsString::into_string).collect();
    let result = match args {
        Err(arg) => Err(format!("{arg:?} is not valid UTF-8").into()),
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

/// Runs one peer in this process.
#[tokio::main(flavor = "current_thread")]
async fn run_peer(args: &[String]) -> Result<()> {
    let arguments = Arguments::parse(args).map_err(|error| format!("{error}\n{USAGE}"))?;
    let log = tracing_subscriber::fmt().with_max_level(LevelFilter::WARN).with_writer(io::stderr);
    log.without_time().with_level(false).with_target(false).init();
    let _lock = upgrade::run(&arguments)
        .map_err(|error| format!("{}: {error}", arguments.journal().display()))?;
    if arguments.new {
        let serving = args.iter().filter(|it| *it != "--new").map(String::as_str);
        let advice =
            format!("start the peer with these arguments: {}", Vec::from_iter(serving).join(" "));
        let created = Node::<Append>::create(arguments.options()?).await;
        created.map_err(|error| format!("{error}; {advice}"))?;
        println!("created the cluster; {advice}");
        return Ok(());
    }
    let node = Node::start(arguments.options()?).await?;
    println!("listens {}", node.address());
    if !node.address().ip().is_loopback() {
        eprintln!("anyone who can reach this address can read and modify the data");
    }
    let (sender, mut lines) = channel(1);
    thread::spawn(move || read_lines(io::stdin().lock(), &sender));
    let (mut printer, served) = (Printer::new(&node).await?, node.clone());
    let mut end = tokio::spawn(async move { served.serve().await });
    loop {
        let reply = tokio::select! {
            end = &mut end => return Ok(end??),
            Some(line) = lines.recv() => Some(answer(&node, &arguments, &line).await),
            Ok(_) = node.applied_after(printer.status.applied) => None,
        };
        // If the node has stopped, `end` says why.
        let _ = printer.print_news(&node).await;
        reply.inspect(|reply| println!("{reply}"));
    }
}

/// Reads until the input ends. Of a line that is too long it keeps just enough to refuse it.
fn read_lines(mut input: impl BufRead, lines: &Sender<Vec<u8>>) -> Result<()> {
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
        if !line.is_empty() {
            lines.blocking_send(line)?;
        }
    }
}
