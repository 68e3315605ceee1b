//! Files as people save, join, cut and damage them.

use raft_recording::{Problem, Recording, RecordingError};

use crate::recording::{HEALTHY, file, recorded};

#[test]
fn line_ends_marks_and_unknown_fields_change_nothing() {
    let text = file(HEALTHY);
    for variant in [
        text.replace('\n', "\r\n"),
        text.replace('\n', "\r"),
        text.replace('\n', "\n\n"),
        text.replace('\n', ""),
        format!("\u{feff}{text}"),
        format!("```json\n{text}```"),
        format!("[\n{}]", text.replace('\n', ",\n")),
        text.replace("000,", "000.4,\"goroutine\":[7],"),
        text.lines().skip(1).collect::<Vec<_>>().join("\n"),
    ] {
        assert_eq!(Recording::read(&variant), Ok(recorded(HEALTHY)), "{variant}");
    }
}

#[test]
fn files_of_single_peers_are_joined_by_time() {
    let text = file(HEALTHY);
    let mut lines: Vec<&str> = text.lines().collect();
    lines.sort_by_key(|line| line.split(',').nth(1));
    assert_eq!(Recording::read(&lines.join("\n")), Ok(recorded(HEALTHY)));
}

#[test]
fn a_damaged_or_cut_line_loses_only_itself() {
    let (text, all) = (file(HEALTHY), recorded(HEALTHY).events().len());
    let damaged = Recording::read(&text.replacen("\"term\":0", "\"term\":\"x\"", 1)).unwrap();
    assert_eq!(damaged.events().len(), all - 1);
    let said = damaged.problems()[0].to_string();
    assert!(["line 3: term", "\"x\"", "integer"].iter().all(|it| said.contains(it)), "{said}");
    let cut = Recording::read(&text[..text.len() - 9]).unwrap();
    assert_eq!(cut.events().len(), all - 1);
    assert_eq!(cut.problems(), [Problem::Cut { line: text.lines().count() }]);
}

#[test]
fn what_cannot_be_shown_is_named() {
    let problems = |script: &str| Recording::read(&file(script)).unwrap().problems().to_vec();
    assert_eq!(problems("0 receive id=7"), [Problem::NeverSent { count: 1 }]);
    assert_eq!(
        problems(&format!("0 log after={} entries=[1]", u64::MAX)),
        [Problem::OutOfRange { count: 1 }]
    );
    let many: Vec<String> = (0..11).map(|peer| format!("{peer} start")).collect();
    assert_eq!(problems(&many.join("\n")), [Problem::TooManyPeers { peers: 11 }]);
    assert_eq!(Recording::read(""), Err(RecordingError::NoEvents(None)));
    assert_eq!(Recording::read("{\"recording\":2}"), Err(RecordingError::Version(2)));
}

#[test]
fn times_of_a_wall_clock_begin_at_zero() {
    let text = file(HEALTHY).replace("\"at\":", "\"at\":179800000000");
    assert_eq!(Recording::read(&text).unwrap().end_us(), 8_000);
}

#[test]
fn the_example_of_the_manual_is_a_recording() {
    let example = include_str!("../../../../docs/recording.md").split("```").nth(1).unwrap();
    let recording = Recording::read(example.trim_start_matches("json")).unwrap();
    assert!(recording.problems().is_empty() && recording.findings().is_empty());
}

#[test]
fn messages_order_the_lines_of_joined_files_with_a_coarse_clock() {
    let text = recorded(HEALTHY).to_string();
    let mut lines: Vec<&str> =
        text.lines().skip(1).map(|line| line.split_once(',').unwrap().1).collect();
    lines.sort_by_key(|line| line.split(',').next());
    let joined: String = lines.iter().map(|line| format!("{{\"at\":0,{line}\n")).collect();
    let recording = Recording::read(&joined).unwrap();
    let saved = recording.to_string();
    assert!(saved.rfind("[[1,").unwrap() < saved.find("\"commit\":1").unwrap(), "{saved}");
    assert!(recording.findings().is_empty() && recording.problems().is_empty());
}

#[test]
fn a_damaged_file_keeps_its_verdict_when_it_is_saved() {
    let text = file("0 apply index=2 \n 1 apply index=1 \n 1 apply index=? \n 1 apply index=3");
    let saved = Recording::read(&text).unwrap().to_string();
    assert_eq!(Recording::read(&saved).unwrap().findings(), []);
}
