//! The arguments of `workload`.

use std::path::PathBuf;

use clap::value_parser;
use raft_world::timeline::workload::{CLIENTS_MAX, WorkloadKind, WorkloadSettings};

use super::RunSelection;

#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  raft-sim workload scenario.json --kind counter
  raft-sim workload scenario.json --clients 8 --every-ms 50 --out busy.json

Clients start at the beginning of the run, and each waits for a reply before its next request. They
stop after 2,000 requests, when the scenario is full, or before a final command that heals all
faults. The requests are added to the scenario as commands, and the resulting run is checked.")]
pub(crate) struct WorkloadArgs {
    #[command(flatten)]
    pub(crate) which: RunSelection,
    /// Workload type: conflict (half the clients write one key, half read it), counter (all
    /// increment one key), readers or writers
    #[arg(long, value_name = "KIND", default_value = "conflict", value_parser = kind)]
    kind: WorkloadKind,
    /// Number of clients
    #[arg(long, value_name = "N", default_value_t = WorkloadSettings::default().clients,
          value_parser = value_parser!(u64).range(1..=CLIENTS_MAX))]
    clients: u64,
    /// Interval between a client's requests, in virtual milliseconds
    #[arg(long, value_name = "N", default_value_t = WorkloadSettings::default().every_ms,
          value_parser = value_parser!(u64).range(20..=60_000))]
    every_ms: u64,
    /// Virtual seconds until the clients stop
    #[arg(long, value_name = "N", default_value_t = WorkloadSettings::default().seconds,
          value_parser = value_parser!(u64).range(1..=600))]
    seconds: u64,
    /// Write the scenario, including the requests, to this file
    #[arg(long, value_name = "FILE")]
    pub(crate) out: Option<PathBuf>,
}

impl WorkloadArgs {
    pub(crate) fn settings(&self) -> WorkloadSettings {
        let Self { kind, clients, every_ms, seconds, .. } = *self;
        WorkloadSettings { kind, clients, every_ms, seconds }
    }
}

fn kind(text: &str) -> Result<WorkloadKind, String> {
    match text {
        "conflict" => Ok(WorkloadKind::Conflict),
        "counter" => Ok(WorkloadKind::Counter),
        "readers" => Ok(WorkloadKind::Readers),
        "writers" => Ok(WorkloadKind::Writers),
        _ => Err(format!(
            "unknown workload {text:?}, expected conflict, counter, readers or writers"
        )),
    }
}
