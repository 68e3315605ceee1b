//! The options of `check`.

use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};
use std::time::Duration;

use raft_labs::FieldName;
use regex_lite::Regex;

use super::{PeersArgs, StressArgs, duration, threads};

/// Minimising takes a few seconds with so many runs.
const TRIES: usize = 40;
const SEARCH_TIME: Duration = Duration::from_secs(60);

const EXAMPLES: &str = "\
Detects which parts you have implemented, runs TinyKV's unit tests, retries the causes from your \
last check, then runs `peers` and `stress`. In the Raft folder, only Raft is checked; anywhere else \
in the lab, the key-value service is checked too. Your lab's files are not modified. See \
docs/your-raft.md.

Examples:
  raft-sim check                    in any folder of your lab
  raft-sim check --part 3B          only up to log replication
  raft-sim check --run two-votes    only one cause from the last check
  raft-sim check --time 10m         before you hand it in
  raft-sim check submissions/* --tests handout >all.csv";

#[derive(Debug, clap::Args)]
#[command(after_help = EXAMPLES)]
pub(crate) struct CheckArgs {
    /// Any folder in your lab (6.824, 6.5840, TinyKV). With several labs, prints a CSV with one row
    /// per lab
    #[arg(default_value = ".", value_name = "FOLDER")]
    pub(crate) folders: Vec<PathBuf>,
    /// Check up to this part, such as 3B or all [default: the last part implemented]
    #[arg(long)]
    pub(crate) part: Option<String>,
    /// Run only the tests, scenarios and known causes whose names match
    #[arg(long, value_name = "REGEX")]
    pub(crate) run: Option<Regex>,
    /// How long to search. Builds, retries, the first run of each test and scenario, and the race
    /// detector can take longer. With --count or CSV output, this is a hard limit per lab [default:
    /// 1m, or 10m for CSV]
    #[arg(long, value_name = "TIME", value_parser = duration)]
    pub(crate) time: Option<Duration>,
    /// Run each test and scenario with N seeds, without retrying known causes [default for CSV: 3]
    #[arg(long, value_name = "N")]
    pub(crate) count: Option<NonZeroUsize>,
    /// Use the tests and tester from the course handout in this folder, and print a CSV
    #[arg(long, value_name = "FOLDER")]
    pub(crate) tests: Option<PathBuf>,
    /// Show full details of every search, its coverage and every cause
    #[arg(long, short)]
    pub(crate) verbose: bool,
    /// Number of parallel runs [default: one per core]
    #[arg(long, short, value_name = "N", value_parser = threads)]
    pub(crate) jobs: Option<NonZeroUsize>,
    /// Specify a Raft field that was not detected automatically, such as vote=favourite
    #[arg(long = "field", value_name = "PART=NAME")]
    pub(crate) fields: Vec<FieldName>,
    /// Open the cause that the last screen explains in a browser when done
    #[arg(long)]
    pub(crate) open: bool,
    /// Output folder for recordings and the known causes that the next check retries
    #[arg(long, value_name = "FOLDER", default_value = "recordings")]
    pub(crate) out: PathBuf,
    /// Check one lab, as the child of a `raft-sim` that enforces the time limit
    #[arg(long, hide = true, requires = "count")]
    pub(crate) as_child: bool,
}

impl CheckArgs {
    /// The first folder.
    pub(crate) fn folder(&self) -> &Path {
        self.folders.first().map_or(Path::new("."), PathBuf::as_path)
    }

    /// The time for all searches. None if `--count` says how much to run.
    pub(crate) fn search_time(&self) -> Option<Duration> {
        self.count.is_none().then(|| self.time.unwrap_or(SEARCH_TIME))
    }

    /// Returns true if `--run` allows the test, scenario or cause with this name.
    pub(crate) fn selects(&self, name: &str) -> bool {
        self.run.as_ref().is_none_or(|run| run.is_match(name))
    }

    pub(crate) fn for_peers(&self, folder: PathBuf, time: Option<Duration>) -> PeersArgs {
        let (part, fields, out) = (self.part.clone(), self.fields.clone(), self.out.clone());
        let (folder, only) = (Some(folder), self.run.clone());
        let Self { jobs, count, .. } = *self;
        let (tries, keep_going) = (TRIES, true);
        PeersArgs {
            folder,
            part,
            time,
            tries,
            keep_going,
            jobs,
            fields,
            out,
            only,
            count,
            ..defaults()
        }
    }

    pub(crate) fn for_stress(&self, folder: PathBuf, time: Option<Duration>) -> StressArgs {
        let (part, fields, out) = (self.part.clone(), self.fields.clone(), self.out.clone());
        let (Self { jobs, count, .. }, only) = (self, self.run.clone());
        StressArgs {
            folder,
            part,
            time,
            jobs: *jobs,
            count: *count,
            fields,
            out,
            only,
            ..defaults()
        }
    }
}

/// The options of a command that is typed without any.
fn defaults<A: clap::Args>() -> A {
    let matches = A::augment_args(clap::Command::new("raft-sim")).get_matches_from(["raft-sim"]);
    A::from_arg_matches(&matches).unwrap_or_else(|error| error.exit())
}
