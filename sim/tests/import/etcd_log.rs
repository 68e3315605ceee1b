//! The ordinary log of etcd raft, under each logger.

use raft_recording::log_import::{Patterns, propose_patterns};
use raft_recording::{Recording, Symptom};

use crate::import::logs::symptoms;

/// One id has only digits, and one needs all 64 bits.
const IDS: [u64; 3] = [0x1234_5678_9012_3456, 0x6aa1_c0de_11aa_22bb, 0xfade_0f17_55ee_66ff];
/// `#` stands for a second, and `@` for the sentence.
const LOGGERS: [&str; 8] = [
    "raft2026/03/01 10:00:0# INFO: @",
    "2026-03-01 10:00:0#.000000 I | raft: @",
    r#"{"level":"info","ts":"2026-03-01T18:00:0#.000+0800","caller":"v3/raft.go:1","msg":"@"}"#,
    r#"{"level":"info","ts":177235920#.5,"msg":"@"}"#,
    "2026-03-01T10:00:0#.000Z\tinfo\traft\traft/raft.go:1\t@",
    "1.77235920#5e+09\tinfo\t@",
    "Mar 01 10:00:0# host1 etcd[77]: @",
    r#"{"log":"2026-03-01T10:00:0#Z\tINFO\t@\n","stream":"stderr"}"#,
];
const WINS: &str = "became candidate at term 2
    [logterm: 1, index: 3] sent MsgVote request to <0> at term 2
    received MsgVoteResp from <0> at term 2
    became leader at term 2";

fn votes_for(candidate: usize) -> String {
    format!(
        "became follower at term 2\n[logterm: 1, index: 3, vote: 0] cast MsgVote for \
         <{candidate}> [logterm: 1, index: 3] at term 2\n"
    )
}

fn restart(term: u64) -> String {
    format!("became follower at term {term}\nnewRaft <0> [peers: [], term: {term}, commit: 0]\n")
}

fn log(logger: &str, member: usize, sentences: &str) -> String {
    let line = |(second, text): (usize, &str)| {
        let subject =
            if text.starts_with("newRaft") { String::new() } else { format!("<{member}> ") };
        logger.replace('#', &second.to_string()).replace('@', &(subject + text.trim())) + "\n"
    };
    let log: String = sentences.lines().enumerate().map(line).collect();
    (0..3).fold(log, |log, at| log.replace(&format!("<{at}>"), &format!("{:x}", IDS[at])))
}

fn read(logs: &[String]) -> Recording {
    let logs: Vec<_> = ["a", "b", "c"].into_iter().zip(logs.iter().map(String::as_str)).collect();
    let runs = Patterns::read(&propose_patterns(&logs).unwrap()).translate_logs(&logs);
    assert_eq!(runs.len(), 1);
    Recording::read(&runs[0].text).unwrap()
}

#[test]
fn each_logger_gives_the_same_members_messages_and_findings() {
    for logger in LOGGERS {
        let correct = read(&[log(logger, 0, &votes_for(1)), log(logger, 1, WINS)]);
        assert_eq!(symptoms(&correct), [], "{logger}");
        assert_eq!(correct.end_us() / 1_000_000, 3, "{logger}");
        let sent = correct.events().iter().filter_map(|event| event.action.sent());
        assert_eq!(sent.map(|(from, ..)| from).collect::<Vec<_>>(), [IDS[1], IDS[0]], "{logger}");
        let voter = log(logger, 0, &(votes_for(1) + &votes_for(2)));
        let broken = read(&[voter + &log(logger, 1, WINS) + &log(logger, 2, WINS)]);
        assert_eq!(broken.header().peers, IDS);
        assert_eq!(symptoms(&broken), [Symptom::TwoVotes, Symptom::TwoLeaders], "{logger}");
    }
}

#[test]
fn members_in_different_time_zones_are_one_cluster() {
    let recording = read(&[log(LOGGERS[2], 0, &votes_for(1)), log(LOGGERS[4], 1, WINS)]);
    assert_eq!(recording.end_us() / 1_000_000, 3);
}

#[test]
fn a_crash_may_lose_a_vote_only_if_nobody_has_received_it() {
    for (term, symptom) in [(1, Symptom::TermLost), (2, Symptom::TwoVotes)] {
        let voter = log(LOGGERS[0], 0, &(votes_for(1) + &restart(term) + &votes_for(2)));
        assert_eq!(symptoms(&read(&[voter.clone(), log(LOGGERS[0], 2, WINS)])), []);
        assert_eq!(symptoms(&read(&[voter, log(LOGGERS[0], 1, WINS)]))[0], symptom);
    }
}

#[test]
fn the_log_of_one_member_gets_no_verdict() {
    let (code, said) =
        crate::import::play(&[], &[("member.log", log(LOGGERS[0], 1, WINS).as_bytes())]);
    assert_eq!(code, 3, "{said}");
}

#[test]
fn a_lab_that_copies_a_sentence_still_gets_a_guess() {
    let log = "10:00:00 1 became leader at term 2\n10:00:00 S1 applies 1: x";
    assert!(propose_patterns(&[("log", log)]).unwrap().contains("=> apply"));
}
