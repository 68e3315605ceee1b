//! A command that gets the file of another names that one.

use super::run_with;

/// Each command that reads a file, with a released sample that it reads.
const COMMANDS: [(&[&str], &str); 8] = [
    (&["run"], "0.1.0/scenario.json"),
    (&["run"], "0.1.0/run.link"),
    (&["verify"], "0.2.0/bug.trace.jsonl"),
    (&["play"], "0.2.0/voter-restarts-0.jsonl"),
    (&["check-history"], "0.1.0/clients.history.jsonl"),
    (&["merge"], "0.2.0/bug.part-0.json"),
    (&["peers", "--replay"], "0.2.0/seed-0.answers"),
    (&["logs"], "0.4.0/three.logs"),
];

fn sample(name: &str) -> String {
    format!("{}/../tests/samples/{name}", env!("CARGO_MANIFEST_DIR"))
}

#[test]
fn each_command_names_the_one_that_reads_a_foreign_file() {
    for (owner, file) in COMMANDS {
        for (command, _) in COMMANDS.iter().filter(|(command, _)| *command != owner) {
            let run = run_with(&[command, &[&*sample(file)][..]].concat(), "");
            let advice = format!("`raft-sim {}`", owner.join(" "));
            assert!(run.code == 2 && run.err.contains(&advice), "{command:?} {file}: {run:?}");
        }
    }
    for (file, advice) in [
        ("0.2.0/raft.patterns", "--patterns"),
        ("0.1.0/cluster.raft", "Import"),
        ("0.2.0/store.redb", "--data"),
    ] {
        let run = run_with(&["play", &sample(file)], "");
        assert!(run.code == 2 && run.err.contains(advice), "{file}: {run:?}");
    }
}

#[test]
fn check_names_the_command_for_a_file_that_is_in_no_lab() {
    // The folders around a file are searched for a lab, and this repository has some.
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("history.jsonl");
    std::fs::copy(sample("0.1.0/clients.history.jsonl"), &file).unwrap();
    let run = run_with(&["check", file.to_str().unwrap()], "");
    assert!(run.code == 2 && run.err.contains("`raft-sim check-history`"), "{run:?}");
}

/// The file is a hole, which takes no disk. Elsewhere it might.
#[cfg(unix)]
#[test]
fn a_file_beyond_the_limit_is_refused_with_the_limit() {
    let path = super::folder("formats").join("huge.log");
    std::fs::File::create(&path).unwrap().set_len(600_000_000).unwrap();
    for (command, limit) in
        [("play", "512 MiB"), ("run", "32 MiB"), ("merge", "512 MiB"), ("logs", "32 KiB")]
    {
        let run = run_with(&[command, path.to_str().unwrap()], "");
        assert!(run.code == 2 && run.err.contains(limit), "{run:?}");
    }
    std::fs::remove_file(path).unwrap();
}

#[test]
fn each_command_that_refuses_a_debug_log_names_play() {
    let file = super::folder("debug-log").join("debug.log");
    for lines in [20, 5_000] {
        std::fs::write(&file, "10:00:01 VOTE S1 grants its vote to 2\n".repeat(lines)).unwrap();
        for command in ["logs", "run", "verify", "merge", "check-history", "peers --replay"] {
            let refused = run_with(&Vec::from_iter(command.split(' ').chain(file.to_str())), "");
            assert!(refused.code == 2 && refused.err.contains("raft-sim play"), "{refused:?}");
        }
    }
}

#[test]
fn members_of_etcd_keep_their_hexadecimal_ids_except_in_the_numbers_of_json() {
    let log = "raft2026/03/01 10:00:01 INFO: 3c1f9a7b became leader at term 2\n\
               raft2026/03/01 10:00:02 INFO: ff became leader at term 2\n";
    let said = run_with(&["play", "-"], log).out;
    assert!(said.contains("3c1f9a7b and ff") && !said.contains(&0x3c1f_9a7b.to_string()), "{said}");
    assert_eq!(run_with(&["play", "-", "--json"], log).json()["peers"][0], 255);
}

#[test]
fn the_time_zone_of_tikv_is_no_peer() {
    let line = |it| {
        format!(
            "[2026/03/01 10:00:0{it}.000 +08:00] [INFO] [\"became leader at term {it}\"] [raft_id={it}]\n"
        )
    };
    let played = run_with(&["play", "-", "--json"], &String::from_iter((1..4).map(line)));
    assert_eq!(played.json()["peers"], serde_json::json!([1, 2, 3]));
}

#[test]
fn a_number_that_is_read_back_as_a_string_gets_a_warning() {
    for (read, warns) in [("4", false), ("\"4\"", true)] {
        let events = [
            ("invoke", "write", "4"),
            ("ok", "write", "4"),
            ("invoke", "read", "nil"),
            ("ok", "read", read),
        ];
        let lines = events.map(|(kind, f, value)| {
            format!("{{:process 0, :type :{kind}, :f :{f}, :value {value}}}\n")
        });
        let checked = run_with(&["check-history", "-", "--json"], &lines.concat());
        assert_eq!((checked.code, checked.json()["warning"].is_string()), (0, warns));
    }
}
