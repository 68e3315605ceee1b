//! The command line of `cargo xtask releases`, whose help describes the options.

use std::num::NonZeroU64;
use std::process::ExitCode;

use clap::Parser;
use clap::builder::PossibleValuesParser;

use crate::comparison::Comparison;
use crate::peer::Core;
use crate::workloads::WORKLOADS;

#[derive(Parser)]
#[command(bin_name = "cargo xtask releases")]
struct Options {
    #[arg(long)]
    today: Option<String>,
    #[arg(long)]
    against: Option<String>,
    #[arg(long, value_parser = PossibleValuesParser::new(WORKLOADS.iter().map(|it| it.name)))]
    workload: Option<String>,
    #[arg(long, default_value = "0")]
    start: u32,
    #[arg(long, default_value = "100")]
    seeds: NonZeroU64,
    #[arg(long)]
    trace: bool,
}

/// Compares `tree` with `latest`, or the cores among `others` that the options name in their place.
/// Unless the options name a release, clusters also upgrade from `earlier`.
pub fn main(tree: Core, latest: Core, earlier: Core, others: &[Core]) -> ExitCode {
    let Options { today, against, workload, start, seeds, trace } = Options::parse();
    let named = |name: Option<String>| others.iter().find(|it| Some(it.name) == name.as_deref());
    let against = named(against).copied();
    let comparison = Comparison {
        release: against.unwrap_or(latest),
        upgrades_from: against.map_or(vec![latest, earlier], |release| vec![release]),
        today: Core { name: "today", ..*named(today).unwrap_or(&tree) },
        seeds: start.into()..seeds.get().saturating_add(start.into()),
        trace,
    };
    let chosen = WORKLOADS.iter().filter(|it| workload.as_ref().is_none_or(|name| it.name == name));
    let findings = Vec::from_iter(chosen.flat_map(|workload| comparison.judge(workload)));
    println!();
    for finding in &findings {
        println!("FAILED: {finding}");
    }
    println!("clearly worse: {}", findings.len());
    if findings.is_empty() {
        return ExitCode::SUCCESS;
    }
    println!("to see one seed: cargo xtask releases --workload W --start S --seeds 1 --trace");
    ExitCode::FAILURE
}
