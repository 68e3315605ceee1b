//! The arguments of `compare`.

use std::str::FromStr;

use raft_sim::timeline::comparison::SettingChange;
use raft_sim::{Reads, Span};

use super::{RunSelection, bug};

const FORMS: &str = "pre_vote, check_quorum, follower_reads, fifo, sessions or broadcast_commit with \
                     =true or =false; reads=index, =lease or =log; loss_permille=100; \
                     latency_us=80000..160000; bug=4 or =none";

#[derive(Debug, clap::Args)]
#[command(after_help = format!("\
Examples:
  raft-sim compare scenario.json                       try every change the playground offers
  raft-sim compare scenario.json --with pre_vote=true
  raft-sim compare --seed 17 --with bug=4 --json

Valid changes: {FORMS}.
The exit code is 1 if any run violates an invariant."))]
pub(crate) struct CompareArgs {
    #[command(flatten)]
    pub(crate) which: RunSelection,
    /// Compare with a run in which this setting is changed; each --with adds one run
    #[arg(long, value_name = "CHANGE", value_parser = change)]
    pub(crate) with: Vec<SettingChange>,
}

fn change(text: &str) -> Result<SettingChange, String> {
    fn parsed<T: FromStr>(text: &str) -> Option<T> {
        text.parse().ok()
    }
    let (name, value) = text.split_once('=').unwrap_or_default();
    let change = match name {
        "pre_vote" => parsed(value).map(SettingChange::PreVote),
        "check_quorum" => parsed(value).map(SettingChange::CheckQuorum),
        "follower_reads" => parsed(value).map(SettingChange::FollowerReads),
        "fifo" => parsed(value).map(SettingChange::Fifo),
        "sessions" => parsed(value).map(SettingChange::Sessions),
        "broadcast_commit" => parsed(value).map(SettingChange::BroadcastCommit),
        "reads" => {
            Reads::ALL.map(SettingChange::Reads).into_iter().find(|&way| written(way) == text)
        }
        "loss_permille" => parsed(value).map(SettingChange::Loss),
        "latency_us" => value.split_once("..").and_then(|(min, max)| {
            Some(SettingChange::Latency(Span { min_us: parsed(min)?, max_us: parsed(max)? }))
        }),
        "bug" if value == "none" => Some(SettingChange::Bug(None)),
        "bug" => Some(SettingChange::Bug(Some(bug(value)?.id))),
        _ => None,
    };
    change.ok_or_else(|| format!("invalid change {text:?}, expected {FORMS}"))
}

/// A change as `--with` takes it.
pub(crate) fn written(change: SettingChange) -> String {
    match change {
        SettingChange::PreVote(on) => format!("pre_vote={on}"),
        SettingChange::CheckQuorum(on) => format!("check_quorum={on}"),
        SettingChange::FollowerReads(on) => format!("follower_reads={on}"),
        SettingChange::Fifo(on) => format!("fifo={on}"),
        SettingChange::Sessions(on) => format!("sessions={on}"),
        SettingChange::BroadcastCommit(on) => format!("broadcast_commit={on}"),
        SettingChange::Reads(way) => format!("reads={}", raft_sim::judge::name_of(&way)),
        SettingChange::Loss(permille) => format!("loss_permille={permille}"),
        SettingChange::Latency(Span { min_us, max_us }) => format!("latency_us={min_us}..{max_us}"),
        SettingChange::Bug(Some(id)) => format!("bug={id}"),
        SettingChange::Bug(None) => "bug=none".into(),
    }
}

#[cfg(test)]
mod tests {
    use raft_sim::Scenario;

    use super::*;

    #[test]
    fn every_change_of_the_page_is_read_as_it_is_written() {
        let scenario = Scenario { bug: Some(4), ..Scenario::new(1) };
        for offered in SettingChange::choices(&scenario) {
            assert_eq!(change(&written(offered)), Ok(offered));
        }
    }
}
