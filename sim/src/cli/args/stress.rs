//! The options of `stress`.

use std::num::NonZeroUsize;
use std::ops::Range;
use std::path::PathBuf;
use std::time::Duration;

use raft_labs::FieldName;

use super::{duration, seeds, shard, threads};

const EXAMPLES: &str = "\
Flags work with one dash or two, as in `go test`. Your lab's files are not modified.
See docs/stress.md.

Examples:
  raft-sim stress ./src/raft -run 3C                       search for a minute
  raft-sim stress ./src/raft --time 1h                     search longer, with all tests
  raft-sim stress ./src/raft -run Backup --seed 17 -v      reproduce a run and show its output
  raft-sim stress ./src/raft -run Backup --seed 17 --debug debug that run in Delve";

#[derive(Clone, Debug, clap::Args)]
#[command(after_help = EXAMPLES)]
pub(crate) struct StressArgs {
    /// Your lab folder, such as ./src/raft or ./src/shardkv
    #[arg(default_value = ".")]
    pub(crate) folder: PathBuf,
    /// Run only the tests whose names match, regardless of their part
    #[arg(long, value_name = "REGEX")]
    pub(crate) run: Option<String>,
    /// Check a lab up to this part, such as 3B or all [default: the last part implemented]
    #[arg(long)]
    pub(crate) part: Option<String>,
    /// Skip the tests whose names match
    #[arg(long, value_name = "REGEX")]
    pub(crate) skip: Option<String>,
    /// Start no new runs after this long; each test runs at least once [default: 1m, or no
    /// limit with --seeds]
    #[arg(long, value_name = "TIME", value_parser = duration)]
    pub(crate) time: Option<Duration>,
    /// Run each test with each of these seeds [default: 0 upwards]
    #[arg(long, value_name = "A..B", value_parser = seeds)]
    pub(crate) seeds: Option<Range<u64>>,
    /// The same as --seeds 0..N
    #[arg(long, value_name = "N", conflicts_with = "seeds")]
    pub(crate) count: Option<NonZeroUsize>,
    /// Run only shard K of N (zero-based), to split the seeds across N machines
    #[arg(long, value_name = "K/N", default_value = "0/1", value_parser = shard)]
    pub(crate) shard: (u64, u64),
    /// Reproduce the run with this seed, and keep its files even if it passes
    #[arg(long, conflicts_with_all = ["seeds", "count", "shard", "time", "real_time"])]
    pub(crate) seed: Option<u64>,
    /// Show each cause in full; with --seed, also show the full test output
    #[arg(long, short)]
    pub(crate) verbose: bool,
    /// Debug the --seed run in Delve, or in another debugger with --debug=COMMAND; the test binary,
    /// -- and its flags are appended to the command
    #[arg(long, value_name = "COMMAND", requires = "seed", num_args = 0..=1, require_equals = true)]
    #[arg(default_missing_value = "dlv exec --check-go-version=false")]
    pub(crate) debug: Option<String>,
    /// Stop at the first failure
    #[arg(long)]
    pub(crate) failfast: bool,
    /// Build with Go's race detector
    #[arg(long)]
    pub(crate) race: bool,
    /// Build with these tags; pass other build flags in GOFLAGS
    #[arg(long)]
    pub(crate) tags: Option<String>,
    /// Timeout for each test, measured on the test's clock; the course allows 120s
    #[arg(long, value_name = "TIME", default_value = "150s", value_parser = duration)]
    pub(crate) timeout: Duration,
    /// Run the tests in real time, without noise; these runs are not reproducible
    #[arg(long)]
    pub(crate) real_time: bool,
    /// Number of parallel runs [default: one per core, or four per core in real time]
    #[arg(long, short, value_name = "N", value_parser = threads)]
    pub(crate) jobs: Option<NonZeroUsize>,
    /// Specify a Raft field that was not detected automatically, such as vote=favourite
    #[arg(long = "field", value_name = "PART=NAME")]
    pub(crate) fields: Vec<FieldName>,
    /// Open the failures in a browser when done, like `raft-sim open`
    #[arg(long)]
    pub(crate) open: bool,
    /// Folder for the recordings and output of failed runs
    #[arg(long, value_name = "FOLDER", default_value = "recordings")]
    pub(crate) out: PathBuf,
    /// Set by `check`, for a course whose tests are in several packages.
    #[arg(skip)]
    pub(crate) packages: Packages,
    /// Set by `check`: the real time that each test gets with `-race`.
    #[arg(skip)]
    pub(crate) race_limit: Option<Duration>,
    /// Set by `check --run`: all tests are built, and the search runs those that match.
    #[arg(skip)]
    pub(crate) only: Option<regex_lite::Regex>,
}

/// The packages whose tests run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Packages {
    #[default]
    All,
    /// TinyKV's package `raft`, with the time that each of the course's tests gets.
    UnitTests(Duration),
    WithoutUnitTests,
}

impl StressArgs {
    /// The default of `--timeout`.
    pub(crate) const TIMEOUT: Duration = Duration::from_secs(150);
}
