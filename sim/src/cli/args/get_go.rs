//! The options of `get-go`.

use std::path::PathBuf;

const EXAMPLES: &str = "\
Your own Go downloads it and verifies its checksum. Only raft-sim uses the copy, and only if it does
not know your Go. More: docs/install.md

Examples:
  raft-sim get-go                                       download it
  raft-sim get-go --from go1.27.3.linux-amd64.tar.gz    without a network";

#[derive(Debug, clap::Args)]
#[command(after_help = EXAMPLES)]
pub(crate) struct GetGoArgs {
    /// Copy the Go in this folder or archive, and download nothing
    #[arg(long, value_name = "PATH")]
    pub(crate) from: Option<PathBuf>,
}
