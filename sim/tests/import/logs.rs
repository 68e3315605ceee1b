//! Plain logs as they come: with colours, several tests, all kinds of clocks and half of each
//! message.

use raft_model::scenario::TextStyle;
use raft_recording::log_import::Patterns;
use raft_recording::{Action, Recording, Symptom};

const PATTERNS: &str = "\
{time} S{peer} is a {role} in term {term} => state
{time} S{peer} applies {index}: {command} => apply
{time} S{peer} installs {index} => apply snapshot=true
{time} S{peer} calls S{to} in term {term} => send type=RequestVote
{time} S{peer} hears {granted} from S{from} in term {term} => reply type=vote
{time} S{peer} grants S{to} => send type=vote_reply granted=true
{time} S{peer} feels S{from} => receive type=heartbeat";

fn read(log: &str) -> Recording {
    let patterns = Patterns::read(PATTERNS);
    assert_eq!(patterns.errors(), []);
    Recording::read(&patterns.translate(log)).unwrap()
}

pub(crate) fn symptoms(recording: &Recording) -> Vec<Symptom> {
    recording.findings().iter().map(|finding| finding.symptom).collect()
}

pub(crate) fn doubts(recording: &Recording) -> String {
    recording.doubts(TextStyle::English).concat()
}

/// Asserts that the recording stores this doubt, and shows it with its place and this key term.
#[track_caller]
pub(crate) fn assert_doubt(recording: &Recording, key: &str, place: &str, term: &str) {
    let stored = recording.to_string();
    assert!(stored.contains(&format!(r#""{key}":"{place}""#)), "{stored}");
    let shown = recording.doubts(TextStyle::English);
    assert!(shown.iter().any(|it| it.contains(place) && it.contains(term)), "{shown:?}");
}

fn count(recording: &Recording, is: fn(&Action) -> bool) -> usize {
    recording.events().iter().filter(|event| is(&event.action)).count()
}

#[test]
fn colour_codes_change_no_verdict() {
    let correct = "\x1b[32m1 S0 applies 1: 101\x1b[0m\n2 S1 applies 1: 101\x1b(B\x1b[m";
    assert_eq!(symptoms(&read(correct)), []);
    let broken =
        "1 \x1b[1;31mS0\x1b[K is a leader in term 1\n2 \x1b[38;5;9mS1 is a leader in term 1";
    assert_eq!(symptoms(&read(broken)), [Symptom::TwoLeaders]);
}

#[test]
fn each_test_has_its_own_cluster() {
    for title in ["=== RUN   TestB", "Test (3A): next ...", "Test: next ...", "PASS"] {
        // The second test's clock starts again.
        let log = format!("900 S0 is a leader in term 1\n{title}\n300 S1 is a leader in term 1");
        assert_eq!(symptoms(&read(&log)), [], "{title}");
        let broken = read(&format!("{log}\n400 S2 is a leader in term 1"));
        assert_eq!(symptoms(&broken), [Symptom::TwoLeaders], "{title}");
    }
}

#[test]
fn a_peer_of_the_last_test_may_still_print() {
    let log = "1 S0 is a follower in term 7\n=== RUN TestB\n5 S0 is a candidate in term 8\n\
               300 S0 is a follower in term 1";
    assert_eq!(symptoms(&read(log)), []);
}

#[test]
fn logs_of_the_same_peers_are_separate_runs() {
    let (first, second) = ("1 S0 is a leader in term 1", "2 S1 is a leader in term 1");
    let runs = |other| Patterns::read(PATTERNS).translate_logs(&[("a", first), ("b", other)]).len();
    assert_eq!((runs(second), runs(first)), (1, 2));
}

#[test]
fn every_kind_of_time_is_read() {
    for (first, second, passed_us) in [
        ("04:59.900", "05:00.200", 300_000),
        ("59:59.900", "00:00.200", 300_000),
        ("850µs", "150ms", 149_150),
        ("150ms", "1.2s", 1_050_000),
        ("59.5s", "1m2.5s", 3_000_000),
        ("1750000000", "1750000001", 1_000_000),
        ("1750000000000000", "1750000001000000", 1_000_000),
        ("1750000000000000000", "1750000001000000000", 1_000_000),
        ("11:59:59.9 AM", "12:00:00.1 PM", 200_000),
        ("2025/03/01 12:59:59.9pm", "2025/03/01 1:00:00.1pm", 200_000),
        ("12:59:59.9", "01:00:00.1", 200_000),
        ("10:00:00:900", "10:00:01:100", 200_000),
    ] {
        let log = format!("{first} S0 is a leader in term 1\n{second} S0 is a leader in term 2");
        let recording = read(&log);
        assert_eq!(recording.end_us(), passed_us, "{log}");
        assert_eq!((symptoms(&recording), doubts(&recording)), (vec![], String::new()), "{log}");
    }
}

#[test]
fn a_pattern_may_spell_out_the_unit() {
    for (time, first, second, passed_us) in [
        ("{time}ms", "100ms", "130ms", 30_000),
        ("{time}{*}", "150ms", "1.2s", 1_050_000),
        ("{time} {*}", "11:59:59 AM", "12:00:01 PM", 2_000_000),
        ("{time:10us}", "100", "130", 300),
    ] {
        let patterns = Patterns::read(&format!("{time} S{{peer}} => timeout"));
        let text = patterns.translate(&format!("{first} S0\n{second} S0"));
        assert_eq!(Recording::read(&text).unwrap().end_us(), passed_us, "{time}");
    }
}

#[test]
fn a_time_that_jumps_back_is_named_and_reorders_nothing() {
    let recording = read("59.9 S0 is a follower in term 2\n0.2 S0 is a leader in term 3");
    assert_eq!(symptoms(&recording), []);
    assert_doubt(&recording, "time_jumps_back", "log:2", "jump");
    let two_runs = "0.3 S0 is a leader in term 1\n5.0 S0 is a follower in term 2\n\
                    0.3 S0 is a follower in term 1\n0.4 S1 is a leader in term 1";
    assert_eq!(symptoms(&read(two_runs)), []);
}

#[test]
fn a_reply_at_the_caller_shows_the_vote() {
    let log = "1 S0 calls S2 in term 1\n2 S1 calls S2 in term 1\n\
               3 S0 hears true from S2 in term 1\n4 S1 hears true from S2 in term 1";
    assert_eq!(symptoms(&read(log)), [Symptom::TwoVotes]);
    assert_eq!(symptoms(&read(&log.replacen("true", "false", 1))), []);
}

#[test]
fn a_snapshot_fills_a_gap_among_the_applies() {
    let log = "1 S0 applies 1: a\n2 S0 applies 2: b\n3 S1 applies 1: a\n4 S1 installs 2\n\
               5 S1 applies 3: c";
    assert_eq!(symptoms(&read(log)), []);
    let unmatched = read(&log.replace("installs", "loads"));
    assert_eq!(symptoms(&unmatched), [Symptom::AppliesOutOfOrder]);
    assert!(doubts(&unmatched).contains("false positive"));
}

#[test]
fn a_message_with_one_printed_end_is_not_lost() {
    let recording = read(
        "1 S0 is a candidate in term 1\n2 S1 is a candidate in term 1\n\
         3 S2 is a follower in term 1\n4 S2 grants S0\n5 S2 grants S1\n900 S2 feels S0",
    );
    assert_eq!(count(&recording, |action| matches!(action, Action::Lost { .. })), 0);
    assert_eq!(count(&recording, |action| matches!(action, Action::Send { .. })), 3);
    assert_eq!(symptoms(&recording), [Symptom::TwoVotes]);
    assert_doubt(&recording, "arrivals_assumed", "", "delivered");
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_finding_quotes_its_lines_also_in_a_long_or_shared_recording() {
    for others in [1, 20_000] {
        let log = "1 S2 is a follower in term 1\n".repeat(others)
            + "2 S0 is a leader in term 1\n\n3 S1 is a leader in term 1";
        let shared = Recording::read(&read(&log).to_string()).unwrap();
        let [first, second] = shared.quotes_of(&shared.findings()[0]).map(Option::unwrap);
        assert_eq!(first.text(), Some("2 S0 is a leader in term 1"));
        assert_eq!(second.number, others as u64 + 3);
        let lines = shared.log_lines_of(shared.end().events);
        assert_eq!(lines, [format!("log:{}  3 S1 is a leader in term 1", second.number)]);
    }
}

#[test]
fn json_counts_the_lines_that_no_pattern_matches() {
    let log = b"1 S0 is a leader in term 1\n2 S0 sleeps";
    let files = [("json.patterns", PATTERNS.as_bytes()), ("json.log", log)];
    let (_, said) = crate::import::play(&["--json", "--patterns"], &files);
    let json: serde_json::Value = serde_json::from_str(&said).unwrap();
    assert_eq!(json["log"]["unmatched"], 1);
    assert!(json["problems"][0].as_str().unwrap().contains("1 of 2 lines"));
}

#[test]
fn a_wrong_field_is_refused_with_the_right_ones() {
    let patterns = Patterns::read("{peer} {to} => send type=vote ok=true");
    assert!(patterns.errors()[0].to_string().contains("reject, success"));
}
