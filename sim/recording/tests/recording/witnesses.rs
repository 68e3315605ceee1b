//! Messages and applies refute or confirm the logs that a recorder has guessed.

use raft_checker::verdict::Verdict;
use raft_recording::{Content, Recording, Symptom};

use crate::recording::{HEALTHY, made_by};

fn run(course: &str, script: &str) -> Recording {
    made_by(course, &format!("{HEALTHY}{}", script.replace('|', "\n")))
}

/// With `refuting` in the place of `?` there is no verdict, and with `confirming` the run fails.
#[track_caller]
fn tells_apart(script: &str, refuting: &str, confirming: &str) {
    let refuted = run("6.5840", &script.replace('?', refuting));
    let verdict = Verdict::of(&refuted);
    assert!(matches!(verdict, Verdict::Inconclusive(_)), "{:?}", refuted.findings());
    assert_eq!(Verdict::of(&Recording::read(&refuted.to_string()).unwrap()), verdict);
    for (course, witness) in [("6.5840", confirming), ("a recorder that does not guess", refuting)]
    {
        let kept = run(course, &script.replace('?', witness));
        assert!(kept.has(Content::Logs) && !kept.findings().is_empty(), "{course}");
    }
}

const ENTRY_OF_TERM_0: &str = "0 log after=1 entries=[[0,'b'],[1,'c']] | 1 log after=1 entries=[[1,'b']] \
    | 0 send id=20 to=1 type='append' term=1 index=2 log_term=1 entries=1 \
    | 1 receive id=20; send id=21 to=0 type='append_response' answers=20 reject=?";

#[test]
fn a_leader_and_its_follower_together_refute_an_entry() {
    tells_apart(ENTRY_OF_TERM_0, "false", "true");
}

#[test]
fn a_candidate_and_its_former_leader_together_refute_the_end_of_a_log() {
    let script = "0 log after=1 entries=[[1,'b'],[1,'c']] \
        | 1 state term=2 role='leader'; log after=1 entries=[[2,'d']]; \
            send id=20 to=0 type='append' term=2 index=1 log_term=1 entries=1 \
        | 0 receive id=20; state term=2 role='follower'; log after=1 entries=[[2,'d'],[1,'c']]; \
            send id=21 to=1 type='append_response' answers=20 reject=false \
        | 0 state term=3 role='candidate'; send id=22 to=1 type='vote' term=3 ?";
    tells_apart(script, "index=2 log_term=2", "index=3 log_term=1");
}

#[test]
fn equal_applies_refute_different_commits() {
    let script = "2 log after=0 entries=[[2,'z']]; state commit=1; apply index=1 command=?";
    tells_apart(script, "'a'", "'z'");
}

#[test]
fn a_snapshot_that_seems_to_drop_entries_needs_a_witness() {
    let script = "0 log after=1 entries=[[1,'b']] | 1 log after=1 entries=[[1,'b']] | 0 state commit=2 \
        | 0 snapshot index=1; log after=1 entries=[] | 0 send id=20 to=1 type='append' term=1 entries=0 index=?";
    tells_apart(script, "2", "1");
}

#[test]
fn a_restart_that_seems_to_lose_the_offset_needs_a_witness() {
    let script = "1 state commit=1 | 1 snapshot index=1 | 1 crash \
        | 1 start; state term=1 role='follower' vote=0 commit=0; log after=0 entries=[] \
        | 0 send id=20 to=1 type='append' term=1 index=1 log_term=1 entries=0 \
        | 1 receive id=20; send id=21 to=0 type='append_response' answers=20 reject=?";
    tells_apart(script, "false", "true");
}

#[test]
fn a_witness_must_come_before_a_snapshot_replaces_the_doubtful_log() {
    let script = "2 crash \
        | 2 start; state term=1 role='follower' commit=0; snapshot index=24; log after=24 entries=[] \
        | 2 state term=2 role='candidate'? | 0 state term=3 role='leader' \
        | 0 send id=20 to=2 type='snapshot' term=3 index=1 log_term=1 \
        | 2 receive id=20; state term=3 role='follower'; snapshot index=1; log after=1 entries=[]; \
            send id=21 to=0 type='snapshot_response' answers=20 \
        | 0 send id=22 to=2 type='append' term=3 index=1 log_term=1 entries=0 \
        | 2 receive id=22; send id=23 to=0 type='append_response' answers=22 reject=false";
    let findings = |witness| run("6.5840", &script.replace('?', witness)).findings().len();
    assert_eq!(findings(""), 0);
    assert_ne!(findings("; send id=19 to=1 type='vote' term=2 index=24"), 0);
}

#[test]
fn a_refuted_reading_excuses_no_wrong_apply() {
    let script = ENTRY_OF_TERM_0.replace('?', "false | 1 apply index=1 command='z'");
    let symptoms = Vec::from_iter(run("6.5840", &script).findings().iter().map(|it| it.symptom));
    assert_eq!(symptoms, [Symptom::AppliesDiffer]);
}

#[test]
fn only_a_guessed_field_is_doubted() {
    let is_believed = |kinds: &[&str], script: &str| {
        let notes = kinds.iter().map(|it| format!("- note kind='{it}_named' text='{it}' |"));
        let recording = run("6.5840", &(Vec::from_iter(notes).concat() + script));
        assert_eq!(
            Recording::read(&recording.to_string()).unwrap().findings(),
            recording.findings()
        );
        recording.has(Content::Logs) && !recording.findings().is_empty()
    };
    let by_messages = ENTRY_OF_TERM_0.replace('?', "false");
    assert!(is_believed(&["snapshot_index"], &by_messages));
    assert!(is_believed(&["log"], &by_messages));
    assert!(!is_believed(&["commit"], &by_messages));
    assert!(!is_believed(&["log"], &format!("0 snapshot index=1 | {by_messages}")));
    let by_applies = "2 log after=0 entries=[[2,'z']]; state commit=1; apply index=1 command='a'";
    assert!(is_believed(&["snapshot_index", "commit"], by_applies));
    assert!(!is_believed(&["snapshot_index"], by_applies));
}

#[test]
fn a_named_field_does_not_prevent_a_pass() {
    let script = "- note kind='commit_named' text='x' | - end passed=true";
    assert!(matches!(Verdict::of(&run("6.5840", script)), Verdict::Pass(_)));
}

#[test]
fn an_entry_that_only_a_message_has_does_not_discard_the_logs() {
    let script = "0 send id=20 to=1 type='append' term=1 index=1 log_term=1 entries=1 \
        | 1 receive id=20; ?send id=21 to=0 type='append_response' answers=20 reject=false \
        | 1 log after=0 entries=[]";
    tells_apart(script, "log after=1 entries=[[1,'b']]; ", "");
}
