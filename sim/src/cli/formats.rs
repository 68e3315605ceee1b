//! Recognises the project's files by their start, so that a command can name the one that reads them.

use raft_model::input::text::DecodedText;
use raft_recording::log_import::{self, Patterns};
use raft_what_if::parse::parse;
use raft_world::sharing::{SharedRun, looks_like_link};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Format {
    Trace,
    StoredAnswers,
    /// A scenario, a lesson or a link.
    Scenario,
    /// Also a state trace of etcd raft.
    Recording,
    History,
    SweepPart,
    Patterns,
    EtcdLog,
    TypedLogs,
    ExportedCluster,
    NodeBackup,
    NativeStore,
}

/// Adds the likely command to the reason why a file of no known format is refused.
pub(crate) fn or_debug_log(reason: &str) -> String {
    format!("{}. If this is a debug log, use `raft-sim play`", reason.trim_end_matches('.'))
}

impl Format {
    /// `start` is the whole file if `is_whole`. `None` for any other file, such as a lab's log.
    pub(crate) fn of(start: &[u8], is_whole: bool) -> Option<Self> {
        let binary = [
            (&b"raft-playground disk\n"[..], Self::ExportedCluster),
            (b"RAFTBAK", Self::NodeBackup),
            (b"redb\x1a\n", Self::NativeStore),
        ];
        if let Some((_, format)) = binary.into_iter().find(|(mark, _)| start.starts_with(mark)) {
            return Some(format);
        }
        let text = DecodedText::decode(start).ok()?.lossy();
        let text = text.trim_start();
        let first_key = text.strip_prefix('{').and_then(|rest| rest.trim_start().split('"').nth(1));
        let first_line = text.lines().next()?;
        let has = |key: &str| text.contains(&format!("\"{key}\":"));
        let is_link = looks_like_link(text) && !text.trim().contains(char::is_whitespace);
        let is_scenario = match is_whole {
            true => (first_key.is_some() || is_link) && SharedRun::from_text(text).is_ok(),
            false => {
                matches!(first_key, Some("version" | "scenario")) && has("seed") && has("settings")
            }
        };
        let is_invocation = ["\"invoke\"", ":invoke"].iter().any(|it| first_line.contains(it));
        Some(match first_key {
            Some("trace") if has("scenario") => Self::Trace,
            Some("answers") if has("plan") => Self::StoredAnswers,
            _ if is_scenario => Self::Scenario,
            _ if log_import::is_recording(text) => Self::Recording,
            _ if is_invocation && first_line.contains("process") => Self::History,
            Some(_) if has("shard") && has("range") && has("seeds") => Self::SweepPart,
            _ if Patterns::is_file(text) => Self::Patterns,
            _ if raft_recording::log_import::is_etcd_log(text) => Self::EtcdLog,
            // Any text with a few numbers reads as logs somehow, so most lines must be logs.
            _ if parse(text).is_ok_and(|it| it.lines.len() > it.skipped.len().max(1)) => {
                Self::TypedLogs
            }
            _ => return None,
        })
    }

    /// What the file is, and what reads it.
    pub(crate) fn advice(self, name: &str) -> String {
        let (what, reader) = match self {
            Self::Trace => ("a trace of a simulated run", "`raft-sim verify` or `raft-sim open`"),
            Self::StoredAnswers => ("an .answers file", "`raft-sim peers --replay`"),
            Self::Scenario => ("a scenario or a link", "`raft-sim run` or `raft-sim open`"),
            Self::Recording => ("a recording", "`raft-sim play` or `raft-sim open`"),
            Self::History => ("a client history", "`raft-sim check-history`"),
            Self::SweepPart => ("a sweep result", "`raft-sim merge`"),
            Self::Patterns => ("a patterns file", "`raft-sim play --patterns` with a log"),
            Self::EtcdLog => ("an etcd raft log", "`raft-sim play` or `raft-sim open`"),
            Self::TypedLogs => ("a table of Raft logs", "`raft-sim logs`"),
            Self::ExportedCluster => ("an exported cluster", "Clusters > Import in the playground"),
            Self::NodeBackup => ("a node backup", "the node's --restore option"),
            Self::NativeStore => ("a node's data file", "the node's --data option with its folder"),
        };
        format!("{name} is {what}: use {reader}")
    }
}
