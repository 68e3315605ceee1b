//! The commands in the documentation are valid and complete.

use std::{env, fs};

use raft_model::scenario::{
    ClientFault, ClockFault, Command, CrashPoint, DiskFault, FlightFault, LinkFault, Links,
    ProcessFault, TextStyle, sentence,
};

/// The first line of each table of faults.
const HEAD: &str = "| verb | in a scenario | in a report |";

/// The verbs and commands of each table, in the order of the page.
fn tables() -> [Vec<(String, Command)>; 7] {
    const STYLE: TextStyle = TextStyle::English;
    let (peer, id) = (1, 17);
    let link = |&fault: &LinkFault| (fault.verb(STYLE), Command::Link { on: Links::All, fault });
    let flight = |&fault: &FlightFault| (fault.verb(STYLE), Command::Flight { id, fault });
    let process = |&fault: &ProcessFault| (fault.verb(STYLE, peer), fault.command(peer));
    let crash = |&point: &CrashPoint| (point.verb(STYLE), Command::CrashAt { peer, point });
    let clock = |&fault: &ClockFault| (fault.verb(STYLE), Command::Clock { peer, fault });
    let disk = |&fault: &DiskFault| (fault.verb(STYLE), Command::Disk { peer, fault });
    let clients = |&fault: &ClientFault| (fault.verb(STYLE), Command::Clients { fault });
    [
        LinkFault::ALL.iter().map(link).collect(),
        FlightFault::ALL.iter().map(flight).collect(),
        ProcessFault::ALL.iter().map(process).collect(),
        CrashPoint::ALL.iter().map(crash).collect(),
        ClockFault::ALL.iter().map(clock).collect(),
        DiskFault::ALL.iter().map(disk).collect(),
        ClientFault::ALL.iter().map(clients).collect(),
    ]
}

#[test]
fn the_tables_list_every_fault() {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs/faults.md");
    let page = fs::read_to_string(path).unwrap();
    let mut tables = tables().into_iter();
    let mut expected = String::new();
    let mut in_table = false;
    for line in page.lines() {
        in_table &= line.starts_with('|');
        if line == HEAD {
            in_table = true;
            expected += &format!("{HEAD}\n| --- | --- | --- |\n");
            for (verb, command) in tables.next().expect("the page has too many tables") {
                let json = serde_json::to_string(&command).unwrap();
                let sentence = sentence(&command);
                expected += &format!("| {verb} | `{json}` | {sentence} |\n");
            }
        } else if !in_table {
            expected += &format!("{line}\n");
        }
    }
    assert_eq!(tables.len(), 0, "the page has too few tables");
    if env::var_os("UPDATE_FAULTS").is_some() {
        return fs::write(path, expected).unwrap();
    }
    assert!(
        page == expected,
        "docs/faults.md is out of date. To regenerate its tables: \
         UPDATE_FAULTS=1 cargo test -p raft-world --test suite tables"
    );
}

#[test]
fn every_command_in_the_documentation_is_one() {
    let page = include_str!("../../../../docs/faults.md");
    let mut shown: Vec<_> = tables().iter().flatten().map(|(_, command)| name(command)).collect();
    let mut inside = false;
    for line in page.lines() {
        if line.starts_with("```") {
            inside = line == "```json";
        } else if inside {
            let command: Command = serde_json::from_str(line).expect(line);
            assert_eq!(command.validate(5), Ok(()), "{line}");
            let again = serde_json::to_string(&command).unwrap();
            assert_eq!(serde_json::from_str::<Command>(&again).unwrap(), command);
            shown.push(name(&command));
        }
    }
    shown.sort_unstable();
    shown.dedup();
    assert_eq!(shown, ALL);
}

/// The names of all commands, sorted.
const ALL: &[&str] = &[
    "add_peer",
    "campaign",
    "clear_rules",
    "clients",
    "clock",
    "configure",
    "crash",
    "crash_at",
    "disk",
    "flight",
    "heal",
    "heal_all",
    "link",
    "only_links",
    "partition",
    "pause",
    "request",
    "restart",
    "resume",
    "rule",
    "set_loss",
    "write_every",
];

/// The name of a command. A new command does not compile until it is listed here.
fn name(command: &Command) -> &'static str {
    match command {
        Command::Campaign { .. } => "campaign",
        Command::ClearRules { .. } => "clear_rules",
        Command::Clients { .. } => "clients",
        Command::Clock { .. } => "clock",
        Command::Crash { .. } => "crash",
        Command::CrashAt { .. } => "crash_at",
        Command::Disk { .. } => "disk",
        Command::Flight { .. } => "flight",
        Command::Heal => "heal",
        Command::HealAll => "heal_all",
        Command::Link { .. } => "link",
        Command::OnlyLinks { .. } => "only_links",
        Command::Partition { .. } => "partition",
        Command::Pause { .. } => "pause",
        Command::Request { .. } => "request",
        Command::Restart { .. } => "restart",
        Command::Resume { .. } => "resume",
        Command::Rule { .. } => "rule",
        Command::SetLoss { .. } => "set_loss",
        Command::AddPeer { .. } => "add_peer",
        Command::Configure(_) => "configure",
        Command::WriteEvery { .. } => "write_every",
    }
}
