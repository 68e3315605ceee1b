//! The command line of `open`.

use std::path::PathBuf;

const EXAMPLES: &str = "\
It serves the page to this machine until you press Ctrl-C. The variable BROWSER names another
browser than the system's.

Examples:
  raft-sim open                                      the playground
  raft-sim open recordings/TestRejoin3B-failed.jsonl a recording, at its first broken rule
  raft-sim open recordings                           all recordings of a folder
  raft-sim open seed-17.json                         a scenario, a trace or a link
  raft-sim open raft.patterns test.log               a plain log, read by these patterns
  raft-sim open --manual                             the manual";

#[derive(Debug, Default, clap::Args)]
#[command(after_help = EXAMPLES)]
pub(crate) struct OpenArgs {
    /// Recordings or their folder, logs and their patterns, or one scenario, trace or link; - is
    /// the standard input
    #[arg(value_name = "FILE")]
    pub(crate) files: Vec<PathBuf>,
    /// Open the manual
    #[arg(long, conflicts_with = "files")]
    pub(crate) manual: bool,
    /// Listen on this port; 0 is any free one. The browser saves clusters for each port apart
    /// [default: 7238, or the next free one]
    #[arg(long, value_name = "N")]
    pub(crate) port: Option<u16>,
    /// Listen on all addresses, as a container's published port needs. Other machines can then
    /// reach the page, and with the printed address your files
    #[arg(long)]
    pub(crate) all_interfaces: bool,
    /// Only print the address
    #[arg(long)]
    pub(crate) no_browser: bool,
}
