//! The command line of `record`.

use std::ffi::OsString;
use std::num::NonZeroUsize;
use std::path::PathBuf;

const EXAMPLES: &str = "\
The flags of `go test` work with one dash, too. No file of the lab changes.

Examples:
  raft-sim record ./src/raft -run 3B                 6.824 or 6.5840
  raft-sim record ./src/raft -run Figure8 -count 50  until it fails
  raft-sim record . -run 2AB                         TinyKV";

#[derive(Debug, clap::Args)]
#[command(after_help = EXAMPLES)]
pub(crate) struct RecordArgs {
    /// The folder with raft.go, or the repository
    #[arg(default_value = ".")]
    pub(crate) folder: PathBuf,
    /// Only the tests whose names match
    #[arg(long, value_name = "REGEX")]
    pub(crate) run: Option<String>,
    /// Repeat each test until it fails or breaks a rule, at most so often
    #[arg(long, value_name = "N", default_value = "1")]
    pub(crate) count: NonZeroUsize,
    /// Stop each test after this time
    #[arg(long, default_value = "10m")]
    pub(crate) timeout: String,
    /// Stop after the first test that fails
    #[arg(long)]
    pub(crate) failfast: bool,
    /// Build with Go's race detector
    #[arg(long)]
    pub(crate) race: bool,
    /// Build with these tags; other build flags go into GOFLAGS
    #[arg(long)]
    pub(crate) tags: Option<String>,
    /// Show all that a test has printed
    #[arg(long, short)]
    pub(crate) verbose: bool,
    /// The folder for the recordings; other files that a test writes are removed
    #[arg(long, value_name = "FOLDER", default_value = "recordings")]
    pub(crate) out: PathBuf,
}

/// Gives long flags after `record` a second dash, because Go's users type `-run`.
pub(crate) fn with_go_flags(words: impl Iterator<Item = OsString>) -> Vec<OsString> {
    let mut words: Vec<_> = words.collect();
    for word in words.iter_mut().skip_while(|word| *word != "record") {
        let flag = word.to_str().and_then(|word| word.strip_prefix('-'));
        if let Some(flag) = flag.filter(|flag| flag.len() > 2 && !flag.starts_with('-')) {
            *word = format!("--{flag}").into();
        }
    }
    words
}
