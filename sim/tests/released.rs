//! Files and links of released versions still open without loss. `tests/samples` contains them and
//! explains how they were made.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use raft_checker::verdict::Cause;
use raft_model::linearizability::{Verdict, check, read_history, write_history};
use raft_model::scenario::Op;
use raft_recording::RaftstoreRule::SentBeforeSaved;
use raft_recording::Recording;
use raft_world::sharing::trace::{TraceError, verify};
use raft_world::sharing::{PROGRAM_VERSION, SharedRun};
use serde_json::{Value, json};

use crate::support::assert_mentions;

/// The samples of all versions whose file names have this ending.
fn samples(ending: &str) -> Vec<(PathBuf, String)> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/samples");
    let versions = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let files = versions.filter(|path| path.is_dir()).flat_map(|path| fs::read_dir(path).unwrap());
    let paths = files.map(|entry| entry.unwrap().path());
    let ours = paths.filter(|path| path.to_str().unwrap().ends_with(ending));
    let samples: Vec<_> =
        ours.map(|path| (path.clone(), fs::read_to_string(path).unwrap())).collect();
    assert!(!samples.is_empty(), "there is no *{ending}");
    samples
}

/// The version that wrote a sample is the name of its folder.
fn version(path: &Path) -> &str {
    path.parent().unwrap().file_name().unwrap().to_str().unwrap()
}

/// The content of a sample of version 0.2.0.
fn sample_0_2_0(name: &str) -> String {
    fs::read_to_string(folder_0_2_0().join(name)).unwrap()
}

fn folder_0_2_0() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/samples/0.2.0")
}

/// Runs `raft-sim` among the samples of 0.2.0, checks its exit code, and returns its output.
#[track_caller]
fn output(args: &[&str], code: i32) -> String {
    let mut program = Command::new(env!("CARGO_BIN_EXE_raft-sim"));
    let output = program.current_dir(folder_0_2_0()).args(args).output().unwrap();
    assert_eq!(output.status.code(), Some(code), "{output:?}");
    String::from_utf8(output.stdout).unwrap()
}

fn parsed(text: &str) -> Value {
    serde_json::from_str(text).unwrap()
}

/// The lines of a recording, with those of its header merged into the first.
fn lines_of_recording(text: &str) -> Value {
    let (header, events): (Vec<_>, Vec<_>) =
        text.lines().map(parsed).partition(|line| line["do"].is_null());
    let fields = header.into_iter().flat_map(|line| line.as_object().unwrap().clone());
    [Value::Object(fields.collect())].into_iter().chain(events).collect()
}

/// Asserts that all written values are still there. A later version may add fields.
fn assert_holds(now: &Value, written: &Value, place: &str) {
    match (now, written) {
        (Value::Object(now), Value::Object(written)) => {
            for (name, written) in written {
                let now = now.get(name).unwrap_or_else(|| panic!("{place}.{name} is lost"));
                assert_holds(now, written, &format!("{place}.{name}"));
            }
        }
        (Value::Array(now), Value::Array(written)) => {
            assert_eq!(now.len(), written.len(), "{place}");
            for (at, (now, written)) in now.iter().zip(written).enumerate() {
                assert_holds(now, written, &format!("{place}[{at}]"));
            }
        }
        _ => assert_eq!(now, written, "{place}"),
    }
}

/// The content of a link, decoded independently of the program: a letter, then base64 of a checksum
/// and of compressed JSON.
fn inflated(link: &str) -> Value {
    const ALPHABET: &[u8; 64] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
    let (mut bytes, mut held, mut bits) = (Vec::new(), 0_u32, 0);
    for letter in link.trim().bytes().skip(1) {
        held =
            held << 6 | u32::try_from(ALPHABET.iter().position(|&l| l == letter).unwrap()).unwrap();
        bits += 6;
        if bits >= 8 {
            bits -= 8;
            bytes.push((held >> bits & 0xff) as u8);
        }
    }
    serde_json::from_slice(&miniz_oxide::inflate::decompress_to_vec(&bytes[4..]).unwrap()).unwrap()
}

#[test]
fn every_link_opens_with_all_that_it_holds_and_runs() {
    for (path, link) in samples(".link") {
        let shared =
            SharedRun::from_link(&link).unwrap_or_else(|error| panic!("{path:?}: {error}"));
        let now = serde_json::to_value(&shared).unwrap();
        assert_holds(&now, &inflated(&link), &path.display().to_string());
        assert_eq!(shared.clone().signed_by_somebody().origin().program.unwrap(), version(&path));
        let world = shared.play().unwrap();
        assert!(world.events_handled() > 0 || shared.moment.is_some_and(|at| at.events == 0));
    }
}

#[test]
fn every_run_and_scenario_opens_from_its_file() {
    for (path, text) in samples(".json") {
        let written: Value = serde_json::from_str(&text).unwrap();
        let shared = match SharedRun::from_file(&text) {
            Ok(shared) => serde_json::to_value(shared).unwrap(),
            // Skip files that only the tests of the page use.
            Err(_) if written.get("scenario").or(written.get("seed")).is_none() => continue,
            Err(error) => panic!("{path:?}: {error}"),
        };
        let now = if written.get("scenario").is_some() { &shared } else { &shared["scenario"] };
        assert_holds(now, &written, &path.display().to_string());
    }
}

#[test]
fn every_trace_is_the_same_run_or_said_to_be_another_versions() {
    for (path, text) in samples(".trace.jsonl") {
        match verify(&mut text.as_bytes()) {
            Ok(totals) => {
                let last: Value = serde_json::from_str(text.lines().last().unwrap()).unwrap();
                assert_eq!(json!({ "end": totals }), last, "{path:?}");
            }
            Err(TraceError::OtherRun { program, line, was, is, .. }) => {
                let number = usize::try_from(line).unwrap();
                assert_eq!(text.lines().nth(number - 1).unwrap(), was, "{path:?}");
                assert!(program == version(&path) && was != is);
            }
            Err(error) => panic!("{path:?}: {error}"),
        }
    }
}

#[test]
fn every_history_is_read_whole_and_judged_as_it_was() {
    for (path, text) in samples(".history.jsonl") {
        let history =
            read_history(text.lines()).unwrap_or_else(|error| panic!("{path:?}: {error}"));
        let values = |lines: &[String]| -> Vec<Value> {
            lines.iter().map(|line| serde_json::from_str(line).unwrap()).collect()
        };
        let written = values(&text.lines().map(str::to_owned).collect::<Vec<_>>());
        let now = values(&write_history(&history).unwrap());
        assert_holds(&json!(now), &json!(written), &path.display().to_string());
        let is_linearizable = matches!(check(&history), Verdict::Linearizable { .. });
        assert_eq!(is_linearizable, !path.to_str().unwrap().contains("broken"), "{path:?}");
    }
}

#[test]
fn a_recording_is_read_whole_and_breaks_the_same_rules() {
    for (name, events) in [("voter-restarts-0.jsonl", 53), ("plain.recording.jsonl", 10)] {
        let text = sample_0_2_0(name);
        let recording = Recording::read(&text).unwrap();
        assert_eq!((recording.events().len(), recording.problems()), (events, &[][..]), "{name}");
        assert_holds(&lines_of_recording(&recording.to_string()), &lines_of_recording(&text), name);
    }
    let now = parsed(&output(&["play", "voter-restarts-0.jsonl", "--json"], 1));
    let then = parsed(&sample_0_2_0("voter-restarts-0.findings.json"));
    // The wording may change, and so may the list of rules that are not judged.
    let facts = |verdict: &Value| {
        let place = |it: &Value| json!([it["invariant"], it["peer"], it["at_us"]]);
        let places: Value = verdict["violations"].as_array().unwrap().iter().map(place).collect();
        json!([places, verdict["peers"], verdict["events"], verdict["passed"]])
    };
    assert_eq!(facts(&now), facts(&then));
    assert_eq!(facts(&now)[0], json!([["I2", 2, 870_548], ["I1", 1, 874_791]]));
}

#[test]
fn a_failed_stage_of_0_4_0_is_read_whole_and_replays() {
    let text = fs::read_to_string(folder_0_2_0().join("../0.4.0/stage.jsonl")).unwrap();
    let recording = Recording::read(&text).unwrap();
    assert_eq!(recording.problems(), []);
    assert_holds(
        &lines_of_recording(&recording.to_string()),
        &lines_of_recording(&text),
        "stage.jsonl",
    );
    output(&["play", "../0.4.0/stage.jsonl"], 1);
    let out = tempfile::tempdir().unwrap();
    output(
        &["peers", "--replay", "../0.4.0/stage.answers", "--out", out.path().to_str().unwrap()],
        1,
    );
}

#[test]
fn the_recordings_of_check_are_read_whole_and_show_their_causes() {
    for version in ["0.7.0", "0.8.0"] {
        assert_recordings_of_check(version);
    }
}

fn assert_recordings_of_check(version: &str) {
    let read = |name: &str| {
        let text = sample_0_2_0(&format!("../{version}/{name}.jsonl"));
        let recording = Recording::read(&text).unwrap();
        assert_eq!(recording.problems(), [], "{name}");
        assert_eq!(Recording::read(&recording.to_string()).unwrap(), recording, "{name}");
        recording
    };
    for key in ["vote-lost", "wrong-last-log-term/sendRequestVote"] {
        let name = key.replace('/', ".");
        assert_eq!(Cause::named_in(&read(&name)).unwrap().key(), key);
        let (answers, out) = (format!("../{version}/{name}.answers"), tempfile::tempdir().unwrap());
        output(&["peers", "--replay", &answers, "--out", out.path().to_str().unwrap()], 1);
    }
    let assertion = read("test.TestUnitCommit2AB").failed_assertion().unwrap();
    assert_eq!((assertion.peer, assertion.facts.len()), (1, 6));
    let raftstore = read("raftstore");
    let finding = &raftstore.raftstore_findings()[0];
    let phase = finding.phase.map(|(ready, position)| (ready.number, position));
    assert_eq!((finding.rule, finding.peer, phase), (SentBeforeSaved, Some(3), Some((1, 0))));
}

#[test]
fn typed_logs_get_the_answers_that_they_got() {
    for (path, text) in samples(".logs.json") {
        let now =
            parsed(&output(&["logs", path.with_extension("").to_str().unwrap(), "--json"], 0));
        let mut then = parsed(&text);
        // These are sentences, whose wording may change.
        for key in ["answers", "history"] {
            assert!(now[key].is_array() && then.as_object_mut().unwrap().remove(key).is_some());
        }
        assert_holds(&now, &then, version(&path));
    }
}

#[test]
fn patterns_make_the_same_recording_of_their_log() {
    let play = ["play", "plain.log", "--patterns", "raft.patterns"];
    assert!(output(&play, 1).contains(" 9 of 10 lines"));
    let now = parsed(&output(&[&play[..], &["--json"]].concat(), 1));
    let then = parsed(&output(&["play", "plain.recording.jsonl", "--json"], 1));
    // Only the log itself can tell its lines, and how many of them no pattern matches.
    for field in ["digest", "peers", "events", "not_judged"] {
        assert_eq!(now[field], then[field], "{field}");
    }
    let first = &now["violations"][0];
    assert_eq!(
        json!([now["events"], first["invariant"], first["peer"], first["at_us"]]),
        json!([10, "I1", 2, 200_000])
    );
}

#[test]
fn parts_of_a_sweep_add_up_as_they_did_and_their_version_is_named() {
    for (sweep, code, seeds, violations) in [("bug", 1, 12, 8), ("honest", 3, 4, 0)] {
        let [first, second] = [0, 1].map(|part| format!("{sweep}.part-{part}.json"));
        let now = parsed(&output(&["merge", &first, &second, "--json"], code));
        let mut then = parsed(&sample_0_2_0(&format!("{sweep}.merged.json")));
        // The shortfall is in words, and depends on what this version demands of a sweep.
        let short = |merged: &Value| !merged["shortfall"].as_array().unwrap().is_empty();
        assert_eq!(short(&now), short(&then));
        then.as_object_mut().unwrap().remove("shortfall");
        assert_holds(&now, &then, sweep);
        assert_eq!(json!([now["seeds"], now["violations"]]), json!([seeds, violations]));
        assert_eq!(now["programs"], json!({ "0.2.0": ["0/2", "1/2"] }));
        assert_mentions(
            &output(&["merge", &first, &second], code),
            &["version 0.2.0", "0/2, 1/2;"],
        );
    }
}

/// Writes a part of a sweep into a temporary file, and returns its path.
fn write_part(name: &str, part: &str) -> String {
    let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
    fs::write(&path, part).unwrap();
    path.display().to_string()
}

#[test]
fn a_lost_part_is_run_by_this_version_and_added_with_a_warning() {
    let sweep = "sweep --seeds 0..4 --shard 1/2 --faults-for 2s --least 1 --json";
    let sweep: Vec<_> = sweep.split(' ').collect();
    let new = write_part("released-new-part.json", &output(&sweep, 3));
    let merged = parsed(&output(&["merge", "honest.part-0.json", &new, "--json"], 3));
    assert_eq!(merged["programs"], json!({ "0.2.0": ["0/2"], PROGRAM_VERSION: ["1/2"] }));
    assert_eq!(json!([merged["seeds"], merged["parts_lost"]]), json!([4, []]));
    assert!(output(&["merge", "honest.part-0.json", &new], 3).contains("version 0.2.0 ran 0/2;"));
    assert!(!output(&["merge", &new], 3).contains("version"));
}

#[test]
fn parts_need_not_cover_what_their_version_did_not_count() {
    let shortfall = |file: &str| parsed(&output(&["merge", file, "--json"], 3))["shortfall"].take();
    let mut part = parsed(&sample_0_2_0("honest.part-0.json"));
    assert_eq!(part["coverage"]["effects"].as_object_mut().unwrap().remove("failed").unwrap(), 0);
    let older = write_part("released-older-part.json", &part.to_string());
    let [counted, unknown] = ["honest.part-0.json", &older].map(shortfall);
    assert_eq!(counted.as_array().unwrap().len(), unknown.as_array().unwrap().len() + 1);
}

/// Plays a lesson with its solutions. Returns the number of its tasks.
fn solve(shared: &SharedRun) -> usize {
    const TASK_US_MAX: u64 = 10_000_000;
    let (mut world, mut tasks) = (shared.play().unwrap(), 0);
    for (number, step) in (1..).zip(&shared.scene.as_ref().unwrap().steps) {
        if let Some(scenario) = &step.scenario {
            let scenario = (**scenario).clone();
            world = SharedRun { scenario, moment: step.moment, ..shared.clone() }.play().unwrap();
        }
        for command in &step.commands {
            world.apply(command.clone()).unwrap();
        }
        world.run_until(world.now_us() + step.play_us.unwrap());
        let Some(check) = &step.check else { continue };
        assert!(!check.holds(&world), "the task of step {number} is done before its solution");
        for action in &step.solution {
            world.apply(action.command.clone()).unwrap();
            world.run_until(world.now_us() + action.wait_us);
        }
        let end_us = world.now_us() + TASK_US_MAX;
        while !check.holds(&world) {
            assert!(world.now_us() < end_us && world.step(), "step {number} is not solved");
        }
        tasks += 1;
    }
    tasks
}

#[test]
fn the_solutions_of_a_lesson_solve_its_tasks() {
    let from_file = |name| SharedRun::from_file(&sample_0_2_0(name)).unwrap();
    let written = SharedRun::from_link(&sample_0_2_0("task.link")).unwrap();
    assert_eq!(written, from_file("task.lesson.json"));
    assert_eq!([solve(&written), solve(&from_file("late-vote.lesson.json"))], [1, 3]);
}

#[test]
fn a_regular_client_writes_the_keys_that_its_command_names() {
    for (_, text) in samples("named-keys.json") {
        let world = SharedRun::from_file(&text).unwrap().play().unwrap();
        let keys = world.requests().filter_map(|request| match &request.op {
            Op::Put { key, .. } => Some(key.as_str()),
            _ => None,
        });
        assert_eq!(BTreeSet::from_iter(keys), ["größe", "x2"].into());
    }
}

#[test]
fn the_present_version_is_not_a_released_one() {
    for (path, _) in samples(".json") {
        assert_ne!(PROGRAM_VERSION, version(&path));
    }
}
