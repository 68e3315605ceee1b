//! The options of `stress`.

use std::num::NonZeroUsize;
use std::ops::Range;
use std::path::PathBuf;
use std::time::Duration;

use raft_labs::FieldName;

use super::{duration, seeds, shard, threads};

const EXAMPLES: &str = "\
Flags work with one dash or two, as for `go test`. No file of the lab changes. More: docs/stress.md

Examples:
  raft-sim stress ./src/raft -run 3C                       search for a minute
  raft-sim stress ./src/raft --time 1h                     search longer, with all tests
  raft-sim stress ./src/raft -run Backup --seed 17 -v      that run again, with your prints
  raft-sim stress ./src/raft -run Backup --seed 17 --debug that run in Delve";

#[derive(Clone, Debug, clap::Args)]
#[command(after_help = EXAMPLES)]
pub(crate) struct StressArgs {
    /// The folder of your lab, such as ./src/raft or ./src/shardkv
    #[arg(default_value = ".")]
    pub(crate) folder: PathBuf,
    /// Only the tests whose names match
    #[arg(long, value_name = "REGEX")]
    pub(crate) run: Option<String>,
    /// Check a lab up to this part, such as 3B or all [default: as far as it is written]
    #[arg(long)]
    pub(crate) part: Option<String>,
    /// Leave out the tests whose names match
    #[arg(long, value_name = "REGEX")]
    pub(crate) skip: Option<String>,
    /// Start no run after this time, once each test has run [default: 1m, or none with --seeds]
    #[arg(long, value_name = "TIME", value_parser = duration)]
    pub(crate) time: Option<Duration>,
    /// Run each test with each of these seeds [default: from 0 on]
    #[arg(long, value_name = "A..B", value_parser = seeds)]
    pub(crate) seeds: Option<Range<u64>>,
    /// The same as --seeds 0..N
    #[arg(long, value_name = "N", conflicts_with = "seeds")]
    pub(crate) count: Option<NonZeroUsize>,
    /// Only part K of N of the seeds, for one of N machines; K counts from 0
    #[arg(long, value_name = "K/N", default_value = "0/1", value_parser = shard)]
    pub(crate) shard: (u64, u64),
    /// Reproduce the run of this seed, and keep its files even if it passes
    #[arg(long, conflicts_with_all = ["seeds", "count", "shard", "time", "real_time"])]
    pub(crate) seed: Option<u64>,
    /// Show each cause in full; with --seed, also all that the test has printed
    #[arg(long, short)]
    pub(crate) verbose: bool,
    /// Start the run of --seed in Delve, or with --debug=COMMAND in another debugger; the program, -- and its flags follow the command
    #[arg(long, value_name = "COMMAND", requires = "seed", num_args = 0..=1, require_equals = true)]
    #[arg(default_missing_value = "dlv exec --check-go-version=false")]
    pub(crate) debug: Option<String>,
    /// Stop at the first failure
    #[arg(long)]
    pub(crate) failfast: bool,
    /// Build with Go's race detector
    #[arg(long)]
    pub(crate) race: bool,
    /// Build with these tags; other build flags go into GOFLAGS
    #[arg(long)]
    pub(crate) tags: Option<String>,
    /// Fail a test after this much of its own time; the course allows 120s
    #[arg(long, value_name = "TIME", default_value = "150s", value_parser = duration)]
    pub(crate) timeout: Duration,
    /// Run the tests in real time, without noise; no run can be reproduced then
    #[arg(long)]
    pub(crate) real_time: bool,
    /// Runs at the same time [default: one for each core; in real time, four]
    #[arg(long, short, value_name = "N", value_parser = threads)]
    pub(crate) jobs: Option<NonZeroUsize>,
    /// Name a field of your Raft that is not found, such as vote=favourite
    #[arg(long = "field", value_name = "PART=NAME")]
    pub(crate) fields: Vec<FieldName>,
    /// At the end, show the failures in a browser, as `raft-sim open` does
    #[arg(long)]
    pub(crate) open: bool,
    /// The folder for the recordings and the output of failed runs
    #[arg(long, value_name = "FOLDER", default_value = "recordings")]
    pub(crate) out: PathBuf,
    /// Set by `check`, for a course whose tests are in several packages.
    #[arg(skip)]
    pub(crate) only_raft_package: bool,
    /// Set by `check --run`: all tests are built, and the search runs those that match.
    #[arg(skip)]
    pub(crate) only: Option<regex_lite::Regex>,
}

impl StressArgs {
    /// The default of `--timeout`.
    pub(crate) const TIMEOUT: Duration = Duration::from_secs(150);
}
