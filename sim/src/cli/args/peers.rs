//! The options of `peers`.

use std::num::NonZeroUsize;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::ArgGroup;
use clap::builder::{PossibleValue, PossibleValuesParser};
use raft_checker::driver::{Directed, all_scenarios};
use raft_labs::FieldName;

use super::{duration, seeds, threads};

#[derive(Clone, Debug, clap::Args)]
#[command(group(ArgGroup::new("raft").args(["folder", "exec", "replay"])))]
#[command(group(ArgGroup::new("task").args(["seeds", "scenario", "check", "repeat", "replay"])))]
pub(crate) struct PeersArgs {
    /// A 6.824, 6.5840 or TinyKV Raft folder (./src/raft), a key-value lab built on it
    /// (./src/kvraft), or a JavaScript Raft (peer.js) [default: .]
    pub(super) folder: Option<PathBuf>,
    /// A shell command that speaks the peer protocol, such as "python3 raft.py"
    #[arg(long, value_name = "COMMAND")]
    pub(crate) exec: Option<String>,
    /// Check a lab up to this part, such as 3B or all [default: the last part implemented]
    #[arg(long, conflicts_with_all = ["exec", "replay", "stage"])]
    pub(crate) part: Option<String>,
    /// Run the "Write your Raft" checks up to this stage; requires JavaScript or --exec [default
    /// for JavaScript: 8, or 11 with a store]
    #[arg(long, value_name = "1-11", value_parser = clap::value_parser!(u8).range(1..=11))]
    #[arg(conflicts_with = "replay")]
    pub(crate) stage: Option<u8>,
    /// Serve the peer protocol from the script, as a child process of another `raft-sim`
    #[arg(long, hide = true, requires = "folder")]
    pub(crate) as_child: bool,
    /// With --as-child, skip source line tracking, which halves the run time
    #[arg(long, hide = true, requires = "as_child")]
    pub(crate) no_sources: bool,
    /// Run only random scenarios, with these seeds [default: all directed scenarios, then 0..200]
    #[arg(long, value_name = "A..B", value_parser = seeds)]
    pub(crate) seeds: Option<Range<u64>>,
    /// Run only this directed scenario
    #[arg(long, value_name = "NAME", value_parser = scenarios())]
    pub(crate) scenario: Option<String>,
    /// Check that the program speaks the peer protocol, instead of searching
    #[arg(long)]
    pub(crate) check: bool,
    /// Rerun the faults from this .answers file against your current code
    #[arg(long, value_name = "FILE")]
    pub(crate) repeat: Option<PathBuf>,
    /// Replay this .answers file without running your Raft, and report the first difference, if any
    #[arg(long, value_name = "FILE")]
    pub(crate) replay: Option<PathBuf>,
    /// Require snapshots (lab 3D, project 2C) [default: enabled if your Raft implements them]
    #[arg(long)]
    pub(crate) snapshots: bool,
    /// Disable snapshots
    #[arg(long, conflicts_with = "snapshots")]
    pub(crate) no_snapshots: bool,
    /// Specify a Raft field that was not detected automatically, such as vote=favourite
    #[arg(long = "field", value_name = "PART=NAME", conflicts_with_all = ["exec", "replay"])]
    pub(crate) fields: Vec<FieldName>,
    /// Run the random seeds even after a failure, and show each cause in full
    #[arg(long)]
    pub(crate) keep_going: bool,
    /// Search for this long, even after a failure; each directed scenario runs at least once
    #[arg(long, value_name = "TIME", value_parser = duration)]
    pub(crate) time: Option<Duration>,
    /// Maximum number of runs to spend minimising a failure
    #[arg(long, value_name = "N", default_value_t = 300)]
    pub(crate) tries: usize,
    /// Wall-clock timeout for each reply from the program
    #[arg(long, value_name = "TIME", default_value = "10s", value_parser = duration)]
    pub(crate) timeout: Duration,
    /// Number of parallel runs [default: one per core]
    #[arg(long, short, value_name = "N", value_parser = threads)]
    pub(crate) jobs: Option<NonZeroUsize>,
    /// Open the recording in a browser when done, like `raft-sim open`
    #[arg(long)]
    pub(crate) open: bool,
    /// Output folder for recordings and .answers files
    #[arg(long, value_name = "FOLDER", default_value = "recordings")]
    pub(crate) out: PathBuf,
    /// Set by `check --run`: only the directed scenarios that match.
    #[arg(skip)]
    pub(crate) only: Option<regex_lite::Regex>,
    /// Set by `check --count`: the seeds of each directed scenario, and of the random runs.
    #[arg(skip)]
    pub(crate) count: Option<NonZeroUsize>,
}

impl PeersArgs {
    /// The file of a Raft in JavaScript.
    pub(crate) fn script(&self) -> Option<&Path> {
        let is_script = |path: &&Path| {
            path.extension().is_some_and(|it| it.eq_ignore_ascii_case("js")) && !path.is_dir()
        };
        self.folder.as_deref().filter(is_script)
    }

    /// The folder of the lab. None if a program, a script or a stored run takes its place.
    pub(crate) fn lab_folder(&self) -> Option<&Path> {
        let is_lab = self.exec.is_none() && self.replay.is_none() && self.script().is_none();
        is_lab.then(|| self.folder.as_deref().unwrap_or(Path::new(".")))
    }
}

fn scenarios() -> PossibleValuesParser {
    let value =
        |it: &Directed| PossibleValue::new(it.name).help(it.about).hide(it.is_only_for_tasks());
    all_scenarios().map(value).into()
}
