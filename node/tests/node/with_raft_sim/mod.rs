//! Tests that the program in `RAFT_SIM` judges. `cargo xtask test node` runs them.

mod clients;
mod cluster;

use std::path::Path;
use std::process::Command;
use std::sync::mpsc::channel;
use std::sync::{Arc, Mutex};
use std::{env, fs, thread};

use raft_node::Rng;
use serde_json::{Value, json};

use self::cluster::{Cluster, FAULTS};
use crate::findings::{Planted, check};
use crate::process::{HANG, PROGRAM};

const CLIENTS: u64 = 12;
/// Each fault lasts for this many successful requests, and so does the time after it.
const PHASE_REQUESTS: usize = 200;

fn raft_sim(command: &str, file: &Path) -> String {
    let program = env::var_os("RAFT_SIM").expect("RAFT_SIM names the program");
    let output = Command::new(program).arg(command).arg(file).output().unwrap();
    String::from_utf8([output.stdout, output.stderr].concat()).unwrap()
}

fn judge(history: &[Value], name: &str) -> String {
    let file = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
    fs::write(&file, String::from_iter(history.iter().map(|line| format!("{line}\n")))).unwrap();
    format!("{}in {}", raft_sim("check-history", &file), file.display())
}

#[test]
#[ignore = "needs raft-sim: cargo xtask test node"]
fn real_processes_under_faults_are_linearizable() {
    run_under_faults(PROGRAM, &[]);
}

#[test]
#[ignore = "needs a released server: cargo xtask test long-node"]
fn a_rolling_upgrade_from_the_release_under_faults_is_linearizable() {
    let old = &crate::released::program();
    // One member is also rolled back.
    run_under_faults(old, &[(0, PROGRAM), (0, old), (1, PROGRAM), (2, PROGRAM), (0, PROGRAM)]);
}

/// Starts three members with `first`, and spreads the `installs` over the first half of the run.
fn run_under_faults(first: &str, installs: &[(usize, &str)]) {
    let requests = env::var("NODE_REQUESTS").map_or(0, |it| it.parse().unwrap());
    let rounds = (FAULTS.len() * (1 + installs.len())).max(requests / (2 * PHASE_REQUESTS));
    let (mut cluster, rng) = (Cluster::start(first), &mut Rng::new(0));
    let (history, (progress, successes)) = (Arc::new(Mutex::new(Vec::new())), channel());
    let clients = Vec::from_iter((0..CLIENTS).map(|client| {
        let (addresses, history, progress) =
            (cluster.addresses.clone(), history.clone(), progress.clone());
        thread::spawn(move || clients::run(client, &addresses, &history, &progress))
    }));
    let phase = || {
        successes.try_iter().count();
        (0..PHASE_REQUESTS).for_each(|_| successes.recv_timeout(HANG).expect("requests succeed"));
    };
    let (period, mut installs) = (rounds / 2 / installs.len().max(1), installs.iter());
    for (round, &fault) in (1..=rounds).zip(FAULTS.iter().cycle()) {
        if round % period == 0
            && let Some(&(machine, program)) = installs.next()
        {
            cluster.install(machine, program);
        }
        cluster.inject(fault, rng, phase);
        phase();
    }
    drop(successes);
    clients.into_iter().for_each(|client| client.join().unwrap());
    for status in cluster.statuses() {
        assert_eq!((&status["format"], &status["differs_from"]), (&json!(2), &json!([])));
    }

    let mut history = history.lock().unwrap();
    let [ok, fail, info] =
        ["ok", "fail", "info"].map(|it| history.iter().filter(|line| line["type"] == it).count());
    let verdict = judge(&history, "node-history.jsonl");
    println!("{rounds} faults; {ok} requests done, {fail} failed, {info} unknown: {verdict}");
    assert!(verdict.starts_with("linearizable"), "{verdict}");

    // The check must be able to fail: let the last read of a key return what the first one did.
    let mut reads = history
        .iter_mut()
        .filter(|it| it["type"] == "ok" && it["key"] == "0" && it["value"].is_string());
    let first = reads.next().unwrap()["value"].clone();
    reads.next_back().unwrap()["value"] = first;
    assert!(judge(&history, "node-history-stale.jsonl").starts_with("not linearizable"));
}

#[test]
#[ignore = "needs raft-sim: cargo xtask test node"]
fn the_recording_of_a_finding_plays_with_its_message() {
    let finding = check(Planted::Count).unwrap_err();
    let output = raft_sim("play", &finding.recording.unwrap());
    assert!(output.contains("never 4") && !output.contains("warning"), "{output}");
}
