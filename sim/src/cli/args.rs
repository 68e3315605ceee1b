//! The command line.

mod check;
mod compare;
mod get_go;
mod help;
mod logs;
mod open;
mod peers;
mod record;
mod stress;
mod workload;

use std::num::NonZeroUsize;
use std::ops::Range;
use std::path::PathBuf;
use std::time::Duration;

use clap::{ColorChoice, Parser, Subcommand};
use raft_sim::bugs::Bug;
use raft_sim::{FaultClass, NemesisSettings};

pub(crate) use self::check::CheckArgs;
pub(crate) use self::compare::{CompareArgs, written};
pub(crate) use self::get_go::GetGoArgs;
pub(crate) use self::help::{CompletionsArgs, parse};
pub(crate) use self::logs::LogsArgs;
pub(crate) use self::open::OpenArgs;
pub(crate) use self::peers::PeersArgs;
pub(crate) use self::record::{RecordArgs, with_go_flags};
pub(crate) use self::stress::StressArgs;
pub(crate) use self::workload::WorkloadArgs;

const THREADS_MAX: usize = 1_024;

/// The port of `open`: RAFT on the keys of a telephone. It is none that other servers like, such as
/// 8080, because the browser keeps saved clusters by port.
pub(crate) const PORT: u16 = 7238;

const EXAMPLES: &str = "\
Examples:
  raft-sim check                              in your lab: what is wrong with it, the worst first
  raft-sim open                               the playground, in your browser
  raft-sim record ./src/raft -run 3B --open   what did your Raft do in the test that failed?
  raft-sim stress ./src/raft -run 3C          which test fails once in fifty runs?
  raft-sim peers ./src/raft --open            is there a run that breaks it?
  raft-sim sweep --seeds 0..10000             run 10,000 simulated clusters on all cores
  raft-sim help record                        the options of a command
  raft-sim open --manual                      the manual, which the help calls docs/

Exit codes:
  0  no violation found
  1  a violation, a stall, a panic or a failed test;
     zoo: a bug was not caught; verify: the run differs
  2  wrong arguments, a file that cannot be used, or a lab that cannot be built
  3  no verdict: no violation found, but coverage is too low or a recording is incomplete
docs/command-line.md lists them for each command.";

/// See what a Raft cluster does and find its mistakes: in your own Raft, or in a simulated one
#[derive(Debug, Parser)]
#[command(name = "raft-sim", version, after_help = EXAMPLES)]
pub(crate) struct Args {
    #[command(subcommand)]
    pub(crate) action: Action,
    /// Print JSON: one object, or one a line where there are several
    #[arg(long, global = true)]
    pub(crate) json: bool,
    /// Show no progress
    #[arg(long, short, global = true)]
    pub(crate) quiet: bool,
    /// Use colours; auto does on a terminal, unless NO_COLOR is set
    #[arg(long, global = true, value_name = "WHEN", default_value_t)]
    color: ColorChoice,
    /// A hosted page for links to open, in place of `raft-sim open`
    #[arg(long, global = true, value_name = "URL")]
    pub(crate) page: Option<String>,
}

#[derive(Debug, Subcommand)]
pub(crate) enum Action {
    /// Find the bugs in your lab (6.824, 6.5840, TinyKV), in about a minute
    Check(CheckArgs),
    /// Show the playground, or a file at its violation, in a browser
    Open(OpenArgs),
    /// Run the tests of your lab and record each
    Record(RecordArgs),
    /// Run those tests many times in virtual time, and reproduce a flaky one
    Stress(StressArgs),
    /// Judge a recording of your own Raft, and tell what happened
    Play(PlayArgs),
    /// Inject faults into your own Raft until a run fails
    Peers(PeersArgs),
    /// Run a scenario and judge it
    Run(RunArgs),
    /// Run a scenario and tell what happened
    Replay(ReplayArgs),
    /// Add clients to a scenario, and judge it
    Workload(WorkloadArgs),
    /// Run a scenario with one setting changed, and find what differs
    Compare(CompareArgs),
    /// Minimise a failing scenario
    Shrink(ShrinkArgs),
    /// Run many seeds: faults of all kinds, then healing
    Sweep(SweepArgs),
    /// Add up the parts of a sweep that ran on many machines
    Merge(MergeArgs),
    /// Plant known bugs, and see whether the checks catch them
    Zoo(ZooArgs),
    /// Write the trace of a run
    Trace(TraceArgs),
    /// Run a trace again and compare it line by line
    Verify(VerifyArgs),
    /// Export a run as a bug report, or as a test in Rust
    Report(ReportArgs),
    /// Measure how much virtual time a core runs in a second
    Bench(BenchArgs),
    /// Say whether a history of clients is linearizable
    CheckHistory(HistoryArgs),
    /// Say whether logs can occur, who can win, what is safe, and how a log is repaired
    Logs(LogsArgs),
    /// Get a Go that virtual time works with, if yours is too old or too new
    GetGo(GetGoArgs),
    /// Print the script that completes commands in your shell
    Completions(CompletionsArgs),
}

#[derive(Debug, clap::Args)]
pub(crate) struct PlayArgs {
    /// Recordings, state traces of etcd raft or plain logs; - is the standard input. Files of
    /// different peers are one run
    #[arg(value_name = "FILE", required = true)]
    pub(crate) files: Vec<PathBuf>,
    /// Read plain logs by the patterns in this file, not by guessed ones (docs/other-rafts.md)
    #[arg(long, value_name = "FILE")]
    pub(crate) patterns: Option<PathBuf>,
    /// How many events to show before the first violation, or before the end
    #[arg(long, value_name = "N", default_value_t = 20)]
    pub(crate) last: usize,
    /// Show all events, also heartbeats and lost messages
    #[arg(long, conflicts_with = "last")]
    pub(crate) all: bool,
}

/// The options that select a run.
#[derive(Debug, clap::Args)]
pub(crate) struct RunSelection {
    /// A file or a link; - is the standard input
    #[arg(value_name = "SCENARIO", required_unless_present = "seed")]
    pub(crate) scenario: Option<PathBuf>,
    /// What this seed draws, as in a sweep with --plain
    #[arg(long, conflicts_with = "scenario")]
    pub(crate) seed: Option<u64>,
    /// Aim the faults as a sweep does, in the style of this seed; a sweep prints it with each
    /// failure
    #[arg(long, value_name = "SEED", requires = "seed", conflicts_with = "scenario")]
    pub(crate) style: Option<u64>,
    /// An honest cluster, whatever bug of the zoo the scenario has
    #[arg(long, conflicts_with = "bug")]
    pub(crate) honest: bool,
    #[command(flatten)]
    pub(crate) drawn: SeedOptions,
}

impl RunSelection {
    /// The arguments that select the same run.
    pub(crate) fn words(&self) -> String {
        let mut drawn = self.drawn.words();
        if let Some(style) = self.style {
            drawn.insert_str(0, &format!(" --style {style}"));
        }
        if self.honest {
            drawn.insert_str(0, " --honest");
        }
        match (&self.scenario, self.seed) {
            (Some(path), _) => format!("{}{drawn}", path.display()),
            (None, seed) => format!("--seed {}{drawn}", seed.unwrap_or(0)),
        }
    }
}

/// The options for runs from seeds.
#[derive(Clone, Debug, clap::Args)]
pub(crate) struct SeedOptions {
    /// A cluster with this bug of the zoo [default: the scenario's own, if it has one]
    #[arg(long, value_name = "ID", value_parser = bug)]
    pub(crate) bug: Option<&'static Bug>,
    /// How long there are faults, for seeds; at most 1h [default: 2,000 ticks; in a sweep without
    /// --plain mostly 600 or fewer]
    #[arg(long, value_name = "TIME", value_parser = at_most_an_hour)]
    pub(crate) faults_for: Option<Duration>,
    /// Number of peers, for seeds [default: drawn]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..=9))]
    pub(crate) peers: Option<u64>,
    /// Requests of all clients in a second, for seeds [default: drawn]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=1_000))]
    pub(crate) requests: Option<u32>,
    /// Classes of faults, for seeds: crashes,loss,... [default: all that Raft survives]
    #[arg(long, value_name = "CLASSES", value_delimiter = ',', value_parser = class)]
    pub(crate) faults: Vec<FaultClass>,
}

impl SeedOptions {
    /// Applies the options to the settings of a nemesis.
    pub(crate) fn adapt(&self, mut settings: NemesisSettings) -> NemesisSettings {
        if let Some(time) = self.faults_for {
            settings.faults_us = Some(u64::try_from(time.as_micros()).unwrap_or(u64::MAX));
        }
        if !self.faults.is_empty() {
            settings.classes.clone_from(&self.faults);
        }
        settings.peers = self.peers.or(settings.peers);
        settings.requests_per_second = self.requests.or(settings.requests_per_second);
        settings
    }

    /// The first option that is only valid for seeds, if there is one.
    pub(crate) fn first_of_seeds(&self) -> Option<&'static str> {
        let given = [
            (self.faults_for.is_some(), "--faults-for"),
            (self.peers.is_some(), "--peers"),
            (self.requests.is_some(), "--requests"),
            (!self.faults.is_empty(), "--faults"),
        ];
        given.into_iter().find_map(|(given, name)| given.then_some(name))
    }

    /// The same options as arguments, each after a space.
    pub(crate) fn words(&self) -> String {
        let bug = self.bug.map(|bug| format!(" --bug {}", bug.id));
        let peers = self.peers.map(|peers| format!(" --peers {peers}"));
        let requests = self.requests.map(|requests| format!(" --requests {requests}"));
        let time = self.faults_for.map(|time| match (time.as_secs(), time.subsec_millis()) {
            (secs, 0) => format!(" --faults-for {secs}s"),
            _ => format!(" --faults-for {}ms", time.as_millis()),
        });
        let names: Vec<_> = self.faults.iter().map(raft_sim::judge::name_of).collect();
        let faults = (!names.is_empty()).then(|| format!(" --faults {}", names.join(",")));
        [bug, peers, requests, time, faults].into_iter().flatten().collect()
    }
}

#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  raft-sim run scenario.json
  raft-sim run --seed 17
  raft-sim run --seed 17 --style 17               with aimed faults, as in a sweep
  raft-sim run --seed 17 --bug 4 --json
  raft-sim run --seed 17 --out seed-17.json       what is it that this seed draws?")]
pub(crate) struct RunArgs {
    #[command(flatten)]
    pub(crate) which: RunSelection,
    /// Write what is run to this file
    #[arg(long, value_name = "FILE")]
    pub(crate) out: Option<PathBuf>,
}

#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  raft-sim replay scenario.json
  raft-sim replay scenario.json --last 200 --inside
  raft-sim replay scenario.json --digest 0123456789abcdef")]
pub(crate) struct ReplayArgs {
    #[command(flatten)]
    pub(crate) which: RunSelection,
    /// Tell only the last so many events; 0 is all
    #[arg(long, value_name = "N", default_value_t = 40)]
    pub(crate) last: usize,
    /// Tell what goes on inside the peers, too
    #[arg(long)]
    pub(crate) inside: bool,
    /// The digest that it must have: anything else is another run
    #[arg(long, value_name = "HEX", value_parser = digest)]
    pub(crate) digest: Option<u64>,
}

#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  raft-sim shrink seed-17.json --out small.json
  raft-sim shrink --seed 17 --bug 4")]
pub(crate) struct ShrinkArgs {
    #[command(flatten)]
    pub(crate) which: RunSelection,
    /// Runs at most
    #[arg(long, value_name = "N", default_value_t = 2_000)]
    pub(crate) tries: usize,
    /// Write the minimised scenario to this file [default: print it]
    #[arg(long, value_name = "FILE")]
    pub(crate) out: Option<PathBuf>,
}

#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  raft-sim trace scenario.json > run.jsonl
  raft-sim trace --seed 17 --inside --out run.jsonl

Lines are JSON with and without --json. docs/scenario.md has the format.")]
pub(crate) struct TraceArgs {
    #[command(flatten)]
    pub(crate) which: RunSelection,
    /// Tell what goes on inside the peers, too
    #[arg(long)]
    pub(crate) inside: bool,
    /// Events between two digests
    #[arg(long, value_name = "N", default_value_t = 1_000,
          value_parser = clap::value_parser!(u64).range(1..=10_000))]
    pub(crate) every: u64,
    /// Write to this file [default: print]
    #[arg(long, value_name = "FILE")]
    pub(crate) out: Option<PathBuf>,
}

#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  raft-sim verify run.jsonl
  raft-sim trace --seed 17 | raft-sim verify -

A trace is never trusted: its scenario is run again. The exit code is 1 if a line differs.")]
pub(crate) struct VerifyArgs {
    /// A file of JSON lines; - is the standard input
    #[arg(value_name = "FILE")]
    pub(crate) file: PathBuf,
}

#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  raft-sim report seed-17.json > seed-17.md
  raft-sim report seed-17.json --rust >> tests/failures.rs

A report tells of the run up to where a rule breaks, or some election time-outs after the last
command, and of what was found to be broken later.")]
pub(crate) struct ReportArgs {
    #[command(flatten)]
    pub(crate) which: RunSelection,
    /// A test in Rust that fails when the run's result changes
    #[arg(long)]
    pub(crate) rust: bool,
}

#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  raft-sim sweep --seeds 0..1000
  raft-sim sweep --seeds 0..1000000 --shard 3/64 --jobs 4 --json
  raft-sim sweep --seeds 0..1000 --faults crashes,partitions --peers 5 --faults-for 60s
  raft-sim sweep --seeds 0..100 --bug 4

A sweep of 1,000 seeds and more fails with code 3 if some class of faults, type of message or outcome
of a rule was met fewer than --least times, and any sweep if more than one history in 200 was too
hard to judge. docs/sweeping.md shows sweeps on clusters.")]
pub(crate) struct SweepArgs {
    /// The seeds, without the last one
    #[arg(long, value_name = "A..B", value_parser = seeds)]
    pub(crate) seeds: Range<u64>,
    /// One of N equal parts of them, counted from 0
    #[arg(long, value_name = "K/N", default_value = "0/1", value_parser = shard)]
    pub(crate) shard: (u64, u64),
    /// Threads [default: one for each core]
    #[arg(long, short, value_name = "N", value_parser = threads)]
    pub(crate) jobs: Option<NonZeroUsize>,
    /// Begin no new seed after that time: 90s, 5m, 1h
    #[arg(long, value_name = "TIME", value_parser = duration)]
    pub(crate) time: Option<Duration>,
    /// Stop after so many seeds with a violation
    #[arg(long, value_name = "N", default_value = "10")]
    pub(crate) stop_after: NonZeroUsize,
    /// Write scenarios that fail to this folder
    #[arg(long, value_name = "DIR")]
    pub(crate) out: Option<PathBuf>,
    /// The most runs that minimising a scenario may take; 0 leaves it as it is
    #[arg(long, value_name = "N", default_value_t = 2_000)]
    pub(crate) shrink_tries: usize,
    /// How often everything must be met [default: 100 from 1,000 seeds on, else 0]
    #[arg(long, value_name = "N")]
    pub(crate) least: Option<u64>,
    /// Run each seed twice and compare: the same seed must give the same run
    #[arg(long)]
    pub(crate) twice: bool,
    /// Draw all faults before each run, and learn nothing from earlier runs
    #[arg(long)]
    pub(crate) plain: bool,
    #[command(flatten)]
    pub(crate) drawn: SeedOptions,
}

#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  raft-sim merge sweep-*.json
  raft-sim merge sweep-*.json --json
  kubectl logs -l job-name=raft-sweep --tail=-1 | raft-sim merge -

Failures that break the same rule by the same kinds of commands are shown once, with the smallest run.
The exit code is 1 if a rule is broken, and 3 if parts are missing or too little was tested.")]
pub(crate) struct MergeArgs {
    /// What `sweep --json` printed for each part; - is the standard input
    #[arg(value_name = "FILE", required = true)]
    pub(crate) files: Vec<PathBuf>,
}

#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  raft-sim zoo
  raft-sim zoo --id 4 --id 21
  raft-sim zoo --starts 5 --json
  raft-sim zoo --starts 5 --markdown              a table of all bugs, with their explanations
  raft-sim zoo --out scenarios                    what is the least that shows each bug?")]
pub(crate) struct ZooArgs {
    /// Only this bug; may be given again [default: all]
    #[arg(long, value_name = "N", value_parser = bug)]
    pub(crate) id: Vec<&'static Bug>,
    /// Seeds to try at most, from each start
    #[arg(long, value_name = "N", default_value_t = 1_000)]
    pub(crate) seeds: u64,
    /// The first seed
    #[arg(long, value_name = "SEED", default_value_t = 0)]
    pub(crate) from: u64,
    /// Draw all faults before each run, and learn nothing from earlier runs
    #[arg(long)]
    pub(crate) plain: bool,
    /// Print one table, in Markdown
    #[arg(long, conflicts_with = "json")]
    pub(crate) markdown: bool,
    /// Hunt so often, each time from another first seed; the median counts
    #[arg(long, value_name = "N", default_value = "1")]
    pub(crate) starts: NonZeroUsize,
    /// Threads [default: one for each core]
    #[arg(long, short, value_name = "N", value_parser = threads)]
    pub(crate) jobs: Option<NonZeroUsize>,
    /// Write to this folder, for each bug, its minimal scenario as story-NN.json and what caught
    /// it, shrunk, as bug-NN.json
    #[arg(long, value_name = "DIR")]
    pub(crate) out: Option<PathBuf>,
    /// The most runs that minimising a scenario may take
    #[arg(long, value_name = "N", default_value_t = 2_000)]
    pub(crate) tries: usize,
}

#[derive(Debug, clap::Args)]
#[command(after_help = "\
Five peers with ticks of 50 ms, 200 operations a second of 50 clients and all faults, on one core.
All invariants are checked, but unlike in a sweep no reference store checks the answers. Time counts
while there is load; that the cluster then has to recover only costs time.

Examples:
  raft-sim bench
  raft-sim bench --time 30s --json
  raft-sim bench --seeds 20 --no-faults")]
pub(crate) struct BenchArgs {
    /// How long to measure
    #[arg(long, value_name = "TIME", default_value = "5s", value_parser = duration)]
    pub(crate) time: Duration,
    /// Measure these many seeds instead, however long they take
    #[arg(long, value_name = "N", conflicts_with = "time")]
    pub(crate) seeds: Option<u64>,
    /// Leave the faults out, to see what they cost
    #[arg(long)]
    pub(crate) no_faults: bool,
}

#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  raft-sim check-history history.jsonl
  raft-sim check-history - --json < history.jsonl

docs/histories.md has the formats. The exit code is 3 if there are too many orders to try, or no
operation has a reply.")]
pub(crate) struct HistoryArgs {
    /// A file of JSON lines, or one of Jepsen or porcupine; - is the standard input
    #[arg(value_name = "FILE")]
    pub(crate) file: PathBuf,
    /// Print an order of the operations that explains their replies
    #[arg(long)]
    pub(crate) witness: bool,
    /// The store returns an empty value where there is no such key
    #[arg(long)]
    pub(crate) empty_is_missing: bool,
}

fn seeds(text: &str) -> Result<Range<u64>, String> {
    let wrong = || format!("{text:?} is no range of seeds like 0..1000");
    let (start, end) = text.split_once("..").ok_or_else(wrong)?;
    let number = |text: &str| text.replace('_', "").parse().map_err(|_| wrong());
    let range: Range<u64> = number(start)?..number(end)?;
    if range.is_empty() { Err(format!("there is no seed in {text}")) } else { Ok(range) }
}

fn shard(text: &str) -> Result<(u64, u64), String> {
    let parts = text.split_once('/').and_then(|(k, n)| Some((k.parse().ok()?, n.parse().ok()?)));
    let (part, parts): (u64, u64) =
        parts.ok_or_else(|| format!("{text:?} is no part like 3/64"))?;
    match parts.checked_sub(1) {
        None => Err("there is at least one part: 0/1".into()),
        Some(last) if part > last => {
            Err(format!("parts count from 0: the last of {parts} is {last}/{parts}"))
        }
        Some(_) => Ok((part, parts)),
    }
}

fn duration(text: &str) -> Result<Duration, String> {
    let split = text.find(|c: char| !c.is_ascii_digit()).unwrap_or(text.len());
    let (number, unit) = text.split_at(split);
    let unit_ms = match unit {
        "ms" => 1,
        "" | "s" => 1_000,
        "m" => 60_000,
        "h" => 3_600_000,
        _ => 0,
    };
    let time = number.parse::<u64>().ok().and_then(|number| number.checked_mul(unit_ms));
    let time = time.filter(|&time_ms| time_ms > 0).map(Duration::from_millis);
    time.ok_or_else(|| format!("{text:?} is no time like 500ms, 90s, 5m or 1h"))
}

/// The longest run of a nemesis.
fn at_most_an_hour(text: &str) -> Result<Duration, String> {
    let time = duration(text)?;
    if time > Duration::from_secs(3_600) { Err("a run has at most 1h".into()) } else { Ok(time) }
}

/// More threads than cores only use memory.
fn threads(text: &str) -> Result<NonZeroUsize, String> {
    let count = text.parse().ok().filter(|count: &NonZeroUsize| count.get() <= THREADS_MAX);
    count.ok_or_else(|| format!("{text:?} is no number from 1 to {THREADS_MAX}"))
}

fn digest(text: &str) -> Result<u64, String> {
    u64::from_str_radix(text, 16).map_err(|_| format!("{text:?} is no digest"))
}

fn bug(text: &str) -> Result<&'static Bug, String> {
    let bug = text.parse().ok().and_then(Bug::by_id);
    bug.ok_or_else(|| format!("there is no bug {text:?}: see raft-sim zoo"))
}

fn class(text: &str) -> Result<FaultClass, String> {
    let known = |class: &FaultClass| raft_sim::judge::name_of(class);
    FaultClass::ALL.into_iter().find(|class| known(class) == text).ok_or_else(|| {
        let all: Vec<_> = FaultClass::ALL.iter().map(known).collect();
        format!("{text:?} is none of {}", all.join(", "))
    })
}
