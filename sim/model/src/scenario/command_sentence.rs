//! Commands as English sentences, without the full stop.

use crate::scenario::command::Command;
use crate::scenario::faults::{Millis, ProcessFault};
use crate::scenario::wording::TextStyle;

/// The sentence for a command.
pub fn sentence(command: &Command) -> String {
    let process = |fault: ProcessFault, peer: &u64| fault.sentence(TextStyle::Terminal, *peer);
    match command {
        Command::Crash { peer } => process(ProcessFault::Crash, peer),
        Command::CrashAt { peer, point } => format!("n{peer} will crash {point}"),
        Command::Pause { peer } => process(ProcessFault::Pause, peer),
        Command::Resume { peer } => process(ProcessFault::Resume, peer),
        Command::Clock { peer, fault } => format!("the clock of n{peer} {fault}"),
        Command::Disk { peer, fault } => format!("the disk of n{peer} {fault}"),
        Command::Restart { peer } => process(ProcessFault::Restart, peer),
        Command::Partition { groups } => {
            format!("the network is partitioned into {}", groups_of(groups))
        }
        Command::OnlyLinks { ways } => {
            let ways: Vec<_> = ways.iter().map(|(from, to)| format!("n{from} → n{to}")).collect();
            match ways.is_empty() {
                true => "every link is cut".into(),
                false => format!("every link is cut except {}", ways.join(", ")),
            }
        }
        Command::Heal => "all links are healed".into(),
        Command::HealAll => "all faults are cleared".into(),
        Command::Campaign { peer } => process(ProcessFault::Campaign, peer),
        Command::SetLoss { permille } => format!("{permille}‰ of all messages are lost"),
        Command::Link { on, fault } => format!("{on}: {fault}"),
        Command::Flight { id, fault } => format!("message {id} is {fault}"),
        Command::Rule { rule } => rule.to_string(),
        Command::ClearRules { id: None } => "all message filters are removed".into(),
        Command::ClearRules { id: Some(id) } => format!("message filter {id} is removed"),
        Command::Clients { fault } => fault.to_string(),
        Command::Request { client, op, to: None } => format!("client {client} sends: {op}"),
        Command::Request { client, op, to: Some(to) } => {
            format!("client {client} sends to n{to} only: {op}")
        }
        Command::AddPeer { peer } => format!("n{peer} is to join the cluster"),
        Command::Configure(new) => format!("the settings change: {new}"),
        Command::WriteEvery { every_us: 0, .. } => "the regular client stops writing".into(),
        Command::WriteEvery { every_us, .. } => {
            format!("the regular client writes a key every {}", Millis(*every_us))
        }
    }
}

fn groups_of(groups: &[Vec<u64>]) -> String {
    let group = |group: &Vec<u64>| {
        let peers: Vec<_> = group.iter().map(|peer| format!("n{peer}")).collect();
        format!("{{{}}}", peers.join(" "))
    };
    let groups: Vec<_> = groups.iter().map(group).collect();
    match groups.is_empty() {
        true => "one group".into(),
        false => format!("{} and the rest", groups.join(", ")),
    }
}
