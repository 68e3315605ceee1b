//! The Readys of a raftstore, and what other recordings show in their place.

use raft_recording::log_import::runs_in;
use raft_recording::{Reaction, RecordedInput, Recording};

use super::file;

const READY: &str = "ready recording=1 counted=false number=7 inputs=1 disk=[1,0,0,0,0,0] phases=[\
    {'is':'send','messages':[['MsgAppendResponse',0]],'source':'a.go:3'},\
    {'is':'persist','entries':[1,1],'snapshot':1,'hard_state':true,'disk':[1,0,1,1,0,0]},\
    {'is':'apply'},{'is':'answer','index':1,'error':'StaleCommand'},{'is':'advance'}]";

/// Each line is one event.
fn run(ready: &str) -> String {
    file(&format!(
        "0 propose command='x'; send id=1 to=1 type='append'
        1 receive id=1; send id=2 to=0 type='append_response'
        - note kind='sent_before_saved' text='early' about={{'peer':1,'ready':7,'phase':0}}
        1 apply index=1; {ready}
        0 receive id=2
        1 crash
        1 start
        - case"
    ))
}

fn read(text: &str) -> Recording {
    Recording::read(text).unwrap()
}

fn events_with_a_ready(recording: &Recording) -> Vec<u64> {
    (0..=8).filter(|at| matches!(recording.reaction_of(1, *at), Reaction::Ready(_))).collect()
}

#[test]
fn a_finding_has_its_peer_its_phase_and_the_disk_of_that_time() {
    let recording = read(&run(READY));
    let finding = &recording.raftstore_findings()[0];
    let (ready, wrong) = finding.phase.unwrap();
    assert_eq!((finding.peer, ready.phases[wrong].work.word()), (Some(1), "send"));
    assert_eq!([1, 2, 5].map(|count| ready.disk_after(count).unwrap().last_index), [0, 1, 1]);
    assert!(matches!(recording.inputs_of(ready)[..], [RecordedInput::Message(0, _)]));
}

#[test]
fn a_finding_that_points_to_nothing_stays_a_finding() {
    for (old, new, peer) in [
        (r#""phase":0"#, r#""phase":5"#, Some(1)),
        (r#""ready":7"#, r#""ready":8"#, Some(1)),
        (r#"{"peer":1"#, r#"{"peer":9"#, None),
        (r#""about":"#, r#""about":3,"other":"#, None),
    ] {
        let recording = read(&run(READY).replace(old, new));
        let finding = &recording.raftstore_findings()[0];
        assert_eq!((finding.peer, finding.phase), (peer, None), "{new}");
    }
}

#[test]
fn readys_are_shared_with_the_recording_and_change_none_of_its_events() {
    let recording = read(&run(READY));
    assert_eq!(read(&recording.to_string()), recording);
    for text in [run(READY), recording.to_string()] {
        assert_eq!(runs_in(&[("run.jsonl", &text)]).len(), 1);
    }
    // This is how versions without Readys take the line.
    let skipped = read(&run(&READY.replacen("ready", "unknown", 1)));
    assert_eq!((skipped.header(), skipped.events()), (recording.header(), recording.events()));
    let damaged = read(&run(&READY.replace("[1,0,0,0,0,0]", "[1]")));
    assert_eq!((damaged.problems().len(), damaged.events()), (1, recording.events()));
}

#[test]
fn a_ready_is_shown_from_its_end_to_the_next_start_on_any_clock() {
    for text in [run(READY), run(READY).replace(r#""at":"#, r#""at":17000000"#)] {
        assert_eq!(events_with_a_ready(&read(&text)), [4, 5, 6]);
    }
    for flag in ["sparse", "outside"] {
        assert!(events_with_a_ready(&read(&run(&format!("{READY} {flag}=true")))).is_empty());
    }
}

#[test]
fn without_a_ready_a_peer_has_its_last_input_and_what_followed() {
    let recording = read(&run("state"));
    let seen = |peer, events| match recording.reaction_of(peer, events) {
        Reaction::Lines { input, outputs } => (input, outputs.len()),
        Reaction::Ready(ready) => panic!("{ready:?}"),
    };
    assert_eq!(seen(0, 0), (None, 0));
    assert_eq!(seen(0, 4), (Some(RecordedInput::Proposal("x")), 1));
    assert!(matches!(seen(1, 3), (Some(RecordedInput::Message(0, _)), 1)));
    assert!(matches!(seen(1, 4), (Some(RecordedInput::Message(0, _)), 2)));
    assert_eq!(seen(1, 7), (Some(RecordedInput::Start), 0));
    assert_eq!(seen(0, 8), (None, 0));
}

#[test]
fn the_facts_of_a_finding_are_translated_with_their_values() {
    use raft_model::scenario::TextStyle::{Chinese, English};
    let known = "On store 1, the log ends at 7, but entry 6 (term 5) is not on disk.";
    let translated = "在 store 1 上，日志止于 7，但条目 6（任期 5）不在磁盘上。";
    for texts in [[known, translated], ["Of a later version."; 2]] {
        let recording = read(&run(READY).replace("early", texts[0]));
        let finding = &recording.raftstore_findings()[0];
        assert_eq!([English, Chinese].map(|style| finding.facts_in(style)), texts);
    }
}
