//! Separate runs are never judged as one, and the parts of one run are.

use raft_recording::log_import::runs_in;

use crate::import::play;

const TRACE: &str = include_str!("etcd.ndjson");

/// The lines of some peers in a run whose term 1 has this leader.
fn recording(test: &str, leader: u64, peers: &[u64], start_us: u64) -> String {
    let mut text = format!("{{\"recording\":1,\"test\":\"{test}\"}}\n");
    for peer in peers {
        let (role, at_us) = (if *peer == leader { "leader" } else { "follower" }, start_us + 900);
        text += &format!("{{\"at\":{start_us},\"peer\":{peer},\"do\":\"start\"}}\n");
        text += &format!(r#"{{"at":{at_us},"peer":{peer},"do":"state","term":1,"role":"{role}"}}"#);
        text.push('\n');
    }
    text
}

fn count(texts: &[&str]) -> usize {
    runs_in(&texts.iter().map(|text| ("file", *text)).collect::<Vec<_>>()).len()
}

#[test]
fn recordings_of_two_runs_are_judged_apart_also_in_one_file() {
    let first = recording("A", 0, &[0, 1, 2], 0);
    for (test, start_us) in [("B", 0), ("A", 0), ("A", 5_000)] {
        let second = recording(test, 1, &[0, 1, 2], start_us);
        assert_eq!(count(&[&first, &second]), 2);
        assert_eq!(count(&[&(first.clone() + &second)]), 2);
        assert_eq!(count(&[&(first.trim_end().to_owned() + &second)]), 2);
    }
    let second = recording("B", 1, &[0, 1, 2], 0);
    let (code, said) = play(&[], &[("a.jsonl", first.as_bytes()), ("b.jsonl", second.as_bytes())]);
    assert!(code == 0 && said.contains("2 runs"), "{said}");
    let broken = second.replace("follower", "leader");
    let (code, said) = play(&["--json"], &[("ab.jsonl", (broken + &first).as_bytes())]);
    assert_eq!((code, said.lines().count()), (1, 2), "{said}");
}

#[test]
fn files_of_single_peers_are_sorted_into_their_runs() {
    let parts = [0, 1, 2].map(|peer| recording("A", 0, &[peer], 0));
    assert_eq!((count(&[&parts[0], &parts[1], &parts[2]]), count(&[&parts.concat()])), (1, 1));
    assert_eq!(count(&[&parts.concat().repeat(2)]), 2);
    assert_eq!(count(&[&parts[0], &recording("B", 1, &[1], 0)]), 2);
}

#[test]
fn a_restart_an_addition_and_a_cut_begin_no_run() {
    let lives = recording("A", 0, &[0], 0) + &recording("A", 1, &[0], 5_000);
    assert_eq!(count(&[&lives, &recording("A", 1, &[1], 0)]), 1);
    let (first, rest) = (recording("A", 0, &[0, 1], 0), r#"{"at":999,"peer":1,"do":"timeout"}"#);
    assert_eq!(count(&[&first, rest]), 1);
    assert_eq!(count(&[&format!("{first}{{\"recording\":1,\"members_change\":true}}\n{rest}")]), 1);
}

#[test]
fn traces_of_two_clusters_are_judged_apart() {
    assert_eq!((count(&[TRACE]), count(&[TRACE, TRACE]), count(&[&TRACE.repeat(3)])), (1, 2, 3));
    let node = |id| {
        let lines = TRACE.split_inclusive('\n');
        lines.filter(|line| line.contains(&format!(r#""nid":"{id}""#))).collect::<String>()
    };
    let parts = [1, 2, 3].map(node);
    assert_eq!(count(&[&parts[0], &parts[1], &parts[2]]), 1);
    assert_eq!((count(&[&parts.concat()]), count(&[&parts.concat().repeat(2)])), (1, 2));
}

#[test]
fn a_file_that_cannot_be_played_is_refused_with_the_cause() {
    for (name, bytes, cause) in [
        ("a.gz", &b"\x1f\x8b\x08\0\0"[..], "compressed"),
        ("a.zip", b"PK\x03\x04\x14\0", "compressed"),
        ("words.log", b"2025/03/01 10:00:00 nothing of Raft", "--patterns"),
    ] {
        let (code, said) = play(&[], &[(name, bytes)]);
        assert!(code == 2 && said.contains(cause), "{said}");
    }
}

#[test]
fn a_long_command_is_shortened_and_still_compared() {
    let apply = |peer: u64, end: char| {
        let command = "x".repeat(100_000);
        format!(r#"{{"at":1,"peer":{peer},"do":"apply","index":1,"command":"{command}{end}"}}"#)
            + "\n"
    };
    for (end, expected) in [('a', 3), ('b', 1)] {
        let (code, said) =
            play(&[], &[("long.jsonl", (apply(0, 'a') + &apply(1, end)).as_bytes())]);
        assert!(code == expected && said.len() < 10_000, "{code}, {} bytes", said.len());
    }
}
