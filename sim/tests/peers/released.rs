//! The `.answers` files of version 0.2.0, in `tests/samples`, still replay and repeat.
//!
//! A test imitates a version that runs a plan differently by changing the stored questions.

use std::fs;
use std::path::Path;

use raft_world::sharing::PROGRAM_VERSION;
use serde_json::{Value, json};

use crate::peers::{Folder, PYTHON, assert_has};

const DIRECTED: &str = "voter-restarts-0.answers";
const REPLAY: [&str; 2] = ["--replay", "edited.answers"];
const REPEAT: [&str; 4] = ["--exec", PYTHON, "--repeat", "edited.answers"];
/// The second question, as it is stored and as another version could have asked it.
const START: &str = r#"{"ask":2,"at":137,"do":"start","peer":0}"#;
const LATER_START: &str = r#"{"ask":2,"at":150,"do":"start","peer":0}"#;
/// Appears only if a difference is blamed on the user's Raft.
const RAFT_IS_BLAMED: &str = "replies differ";

fn sample(name: &str) -> String {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/samples/0.2.0");
    fs::read_to_string(folder.join(name)).unwrap()
}

/// A folder with these answers, and with the Raft that gave those of the samples.
fn folder(answers: &str) -> Folder {
    let folder = Folder::new();
    fs::write(folder.file("raft.py"), sample("raft.py")).unwrap();
    fs::write(folder.file("edited.answers"), answers).unwrap();
    folder
}

fn header(answers: &str) -> Value {
    serde_json::from_str(answers.lines().next().unwrap()).unwrap()
}

/// The directed sample, with one text replaced.
fn edited(old: &str, new: &str) -> String {
    let answers = sample(DIRECTED);
    assert!(answers.contains(old), "{old}");
    answers.replacen(old, new, 1)
}

/// The first lines of the directed sample, with a header that announces this many questions.
fn first_lines(lines: usize, questions: usize) -> String {
    let answers = edited("\"questions\":52", &format!("\"questions\":{questions}"));
    answers.split_inclusive('\n').take(lines).collect()
}

/// If a change of the simulator makes this test fail, released files no longer give their runs.
/// That is allowed, but the changelog must say so, and this test must then expect the difference.
#[test]
fn a_replay_gives_the_stored_run() {
    for (name, events, violation, parts) in [
        (DIRECTED, 53, json!(["I2", 2]), &["Peer 2", "forgets its vote"][..]),
        ("seed-0.answers", 154, json!(["I2", 0]), &["Peer 0", "forgets its vote"]),
        ("died.answers", 10, json!([null, null]), &["exit status: 0", "{\"ask\":13,"]),
    ] {
        let answers = sample(name);
        let replayed = folder(&answers).json(&REPLAY, 1);
        assert_eq!(
            json!([replayed["same"], replayed["digest"], replayed["events"]]),
            json!([true, header(&answers)["digest"], events]),
            "{name}"
        );
        let first = &replayed["violations"][0];
        assert_eq!(json!([first["invariant"], first["peer"]]), violation, "{name}");
        assert_has(first["headline"].as_str().or(replayed["error"].as_str()).unwrap(), parts);
    }
}

#[test]
#[ignore = "needs Python: cargo xtask test slow"]
fn the_raft_of_the_samples_repeats_them_until_it_is_mended() {
    for name in [DIRECTED, "seed-0.answers"] {
        let folder = folder(&sample(name));
        let again = folder.json(&REPEAT, 1);
        assert_eq!(again["violations"][0]["invariant"], "I2", "{name}");
        assert_eq!(again["repeats"], true, "{name}");
        let (broken, mended) = ("dumps([self.term, -1,", "dumps([self.term, self.vote,");
        crate::copy::replace_once(&folder.file("raft.py"), broken, mended);
        assert_has(&folder.text(&REPEAT, 0), &[RAFT_IS_BLAMED]);
    }
}

#[test]
#[ignore = "needs Python: cargo xtask test slow"]
fn another_question_is_named_with_both_versions() {
    let folder = folder(&edited(START, LATER_START));
    let (writer, reader) = ("by version 0.2.0", format!("version {PROGRAM_VERSION}"));
    let difference = format!("request 2\n  was: {LATER_START}\n  is:  {START}");
    assert_has(&folder.text(&REPLAY, 3), &[writer, &reader, &difference, "edited.jsonl"]);
    let expected = json!({ "in": "question", "number": 2, "was": LATER_START, "is": START });
    assert_eq!(
        folder.json(&REPLAY, 3),
        json!({ "same": false, "program": "0.2.0", "difference": expected })
    );
    assert!(!folder.file("recordings").exists(), "half a run is not written");

    // The Raft still meets the faults, and is not blamed for the difference.
    let text = folder.text(&REPEAT, 1);
    assert_has(&text, &[writer, &reader, &difference, "one vote a term"]);
    assert!(!text.contains(RAFT_IS_BLAMED), "{text}");
}

#[test]
fn every_other_kind_of_difference_is_named() {
    let more = "{\"ask\":53,\"at\":900000,\"do\":\"tick\",\"peer\":0}\n{\"answer\":53}\n";
    for (answers, place, parts) in [
        (
            first_lines(21, 10),
            json!(["question", 11]),
            ["request 11\n  was: none", "is:  {\"ask\":11,"],
        ),
        (
            first_lines(105, 53) + more,
            json!(["question", 53]),
            ["request 53\n  was: {", "is:  none"],
        ),
        (
            edited("{\"answer\": 3,", "{\"answer\": 9,"),
            json!(["answer", 3]),
            ["reply 3", "`answer` must be 3"],
        ),
        (
            edited("\"log_term\": 0", "\"log_term\": 7"),
            json!(["digest", null]),
            ["events", "digest 487b522dc0e6ebe3"],
        ),
    ] {
        let folder = folder(&answers);
        let difference = &folder.json(&REPLAY, 3)["difference"];
        assert_eq!(json!([difference["in"], difference["number"]]), place);
        assert_has(&folder.text(&REPLAY, 3), &parts);
    }
}

#[test]
#[ignore = "needs Python: cargo xtask test slow"]
fn a_new_file_names_its_version_and_a_difference_in_it_is_an_error() {
    let folder = folder(&sample(DIRECTED));
    let again = folder.json(&REPEAT, 1);
    let answers = fs::read_to_string(folder.file(again["answers"].as_str().unwrap())).unwrap();
    assert_eq!(header(&answers)["program"], PROGRAM_VERSION);
    let changed = answers.replacen("\"at\":0,\"do\":\"hello\"", "\"at\":1,\"do\":\"hello\"", 1);
    fs::write(folder.file("edited.answers"), changed).unwrap();
    assert_has(&folder.text(&REPLAY, 2), &["modified", "request 1\n"]);
}

#[test]
#[ignore = "needs Python: cargo xtask test slow"]
fn a_damaged_or_cut_file_is_refused_with_the_place() {
    let whole = sample(DIRECTED);
    for (answers, parts) in [
        (whole[..40].into(), ["header", "first line"]),
        (whole[..whole.len() - 5].into(), ["last reply", "truncated"]),
        (first_lines(22, 52), ["expected 52", "found 10"]),
        (edited(&format!("{START}\n"), ""), ["request 2 ", "corrupt"]),
        (edited(START, "\x1b[2J"), ["request 2 ", "corrupt"]),
        (edited("487b522d", "487b522x"), ["invalid", "digest"]),
        (format!("{whole}rest\n"), ["last reply", ": rest"]),
        ("{\"answers\":2,\"plan\":\"new\"}\n".into(), ["format", "version 2 "]),
    ] {
        let folder = folder(&answers);
        for args in [&REPLAY[..], &REPEAT] {
            let text = folder.text(args, 2);
            assert_has(&text, &["edited.answers"]);
            assert_has(&text, &parts);
            assert!(!text.contains('\x1b'), "{text}");
        }
    }
}

#[test]
fn a_new_field_and_a_missing_last_line_break_are_no_damage() {
    let answers = edited("{\"answers\":1,", "{\"answers\":1,\"program\":\"9.0.0\",\"new\":[1],");
    assert_eq!(folder(answers.trim_end()).json(&REPLAY, 1)["same"], true);
}
