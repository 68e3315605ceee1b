//! The program `raft-interop --seeds N [--start S] [--jobs J] [--trace]`, which runs mixed clusters
//! and prints the failed seeds.

use std::io::{self, Write as _};
use std::panic;
use std::process::ExitCode;
use std::thread;
use std::time::Instant;

use clap::Parser;
use raft_core::rules::RuleBook;
use raft_interop::{Batch, trace_of};

/// `cargo xtask help` describes the options.
#[derive(Parser)]
#[command(bin_name = "cargo xtask interop")]
struct Options {
    #[arg(long, default_value_t = 2_000)]
    seeds: u64,
    #[arg(long, default_value_t = 0)]
    start: u64,
    #[arg(long, default_value_t = thread::available_parallelism().map_or(1, usize::from))]
    jobs: usize,
    #[arg(long)]
    trace: bool,
}

fn main() -> ExitCode {
    let Options { seeds, start, jobs, trace: is_traced } = Options::parse();
    // A panic is reported with its seed after the run.
    panic::set_hook(Box::new(|_| {}));
    let batch = Batch { start, seeds, jobs, rules: RuleBook::default() };
    if is_traced { trace(&batch) } else { run(&batch) }
}

/// Prints the events of every seed.
fn trace(batch: &Batch) -> ExitCode {
    let mut out = io::stdout().lock();
    for seed in batch.start..batch.start.saturating_add(batch.seeds) {
        for line in trace_of(seed) {
            // The reader has closed the output.
            if writeln!(out, "{line}").is_err() {
                return ExitCode::SUCCESS;
            }
        }
    }
    ExitCode::SUCCESS
}

fn run(batch: &Batch) -> ExitCode {
    let begin = Instant::now();
    let report = batch.run();
    for failure in &report.failures {
        let seed = failure.seed;
        println!("seed {seed} failed: {}", failure.what);
        println!("  again: cargo xtask interop --start {seed} --seeds 1 --trace");
    }
    let gaps = report.gaps(batch.seeds);
    println!("{}", report.coverage);
    for gap in &gaps {
        println!("too rare: {gap}");
    }
    let seconds = begin.elapsed().as_secs_f64();
    let (seeds, failed) = (batch.seeds, report.failures.len());
    println!("{seeds} seeds, {} events, {failed} failed, {seconds:.1} s", report.events);
    if report.failures.is_empty() && gaps.is_empty() {
        ExitCode::SUCCESS
    } else {
        ExitCode::FAILURE
    }
}
