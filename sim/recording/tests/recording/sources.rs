//! A finding quotes the user's lines, and its advice fits the peer's role and the course.

use raft_model::scenario::TextStyle::English;
use raft_recording::{Recording, Symptom};

use crate::recording::{HEALTHY, made_by, recorded};

fn advice(course: &str, script: &str) -> (Symptom, String) {
    let recording = made_by(course, &format!("{HEALTHY}{}", script.replace('|', "\n")));
    let finding = &recording.findings()[0];
    (finding.symptom, recording.advice_on(finding, English))
}

#[test]
fn a_fact_quotes_the_line_that_made_it_true_and_the_file_keeps_only_such_lines() {
    let mut recording = recorded(
        "1 state term=2 commit=5 source='raft.go:10'
         1 state term=3 commit=5 source='raft.go:20'
         1 state term=3 commit=4 source=['raft.go:30','raft.go:40']",
    );
    let file: String = (1..50).map(|number| format!("\tline {number}\r\n")).collect();
    recording.add_quotes("raft", &|name| (name == "raft.go").then(|| file.clone()));
    let text = recording.to_string();
    assert!(!text.contains("line 20") && !text.contains("line 13"), "{text}");
    let saved = Recording::read(&text).unwrap();
    assert_eq!(saved, recording);
    let quotes = saved.quotes_of(&saved.findings()[0]).map(Option::unwrap);
    assert_eq!(quotes.each_ref().map(|quote| quote.text()), [Some("line 10"), Some("line 30")]);
    assert_eq!(quotes[1].around.len(), 5);
}

#[test]
fn a_fact_without_a_source_borrows_none_and_a_strange_source_is_no_damage() {
    let recording =
        recorded("1 state commit=4 source='a.go:1'\n1 state commit=5\n1 state commit=3 source=7");
    assert_eq!(recording.quotes_of(&recording.findings()[0]), [None, None]);
}

#[test]
fn advice_fits_the_role_the_history_and_the_course() {
    assert!(advice("6.5840", "0 state commit=0").1.contains("matchIndex"));
    assert!(advice("6.5840", "1 state commit=1 | 1 state commit=0").1.contains("a follower"));
    assert!(advice("TinyKV", "0 state commit=0").1.contains("RaftLog.committed"));
    let again = "1 crash | 1 start; state term=1 vote=0 | 1 send id=9 to=2 type='vote_response' term=1 reject=false";
    assert!(advice("6.5840", again).1.contains("restore votedFor"));
    assert!(advice("TinyKV", again).1.contains("HardState"));
}

#[test]
fn a_candidate_that_gives_up_and_votes_again_is_told_that_this_vote_is_harmless() {
    let (symptom, text) = advice(
        "6.5840",
        "2 state term=2 role='candidate'; send id=8 to=1 type='vote' term=2 | 1 receive id=8 \
         | 2 state role='follower' | 2 send id=9 to=1 type='vote_response' term=2 reject=false",
    );
    assert!(symptom == Symptom::OwnVoteGivenAway && text.contains("harmless"), "{text}");
}

#[test]
fn a_majority_is_one_of_the_members() {
    let script = "0 members voters=? \n 0 log after=1 entries=[1] \n 0 state commit=2";
    let findings =
        |voters| recorded(&format!("{HEALTHY}{}", script.replace('?', voters))).findings().len();
    assert_eq!((findings("[0]"), findings("[0,1]")), (0, 1));
}

#[test]
fn a_second_vote_quotes_the_line_that_has_cleared_the_first_unless_a_restart_has() {
    let is_quoted = |between: &str| {
        let recording = recorded(&format!(
            "{HEALTHY}{between}
             1 state vote=-1 source='a.go:2'
             1 state vote=2; send id=9 to=2 type='vote_response' term=1 reject=false"
        ));
        let facts = recording.quoted_facts(&recording.findings()[0]);
        facts.into_iter().filter_map(|fact| fact.quote).any(|quote| quote.number == 2)
    };
    assert!(is_quoted(""));
    assert!(is_quoted("1 crash \n 1 start; state term=1 vote=0"));
    assert!(!is_quoted("1 crash \n 1 start; state term=1"));
}
