//! Each check fails on a wrong run, and passes on a right one that looks alike.

use raft_model::invariants::Invariant;
use raft_model::invariants::evidence::Evidence;
use raft_model::scenario::TextStyle;
use raft_recording::Symptom::{self, *};
use raft_recording::{Content, Recording};

use crate::recording::{HEALTHY, file, recorded};

/// The first symptom if the healthy run goes on like this. `|` separates changes.
fn first(script: &str) -> Option<Symptom> {
    let recording = recorded(&format!("{HEALTHY}{}", script.replace('|', "\n")));
    let finding = recording.findings().first()?;
    for fact in finding.violation.evidence.iter().map(|it| it.in_english(&recording)) {
        let words = Vec::from_iter(fact.split(' '));
        assert!(words.windows(2).all(|pair| pair[0] != pair[1]), "a word is doubled: {fact}");
    }
    Some(finding.symptom)
}

/// Plays the script with `wrong` and with `right` in the place of `?`.
#[track_caller]
fn tells_apart(symptom: Symptom, script: &str, wrong: &str, right: &str) {
    assert_eq!(first(&script.replace('?', wrong)), Some(symptom));
    assert_eq!(first(&script.replace('?', right)), None);
}

#[test]
fn a_term_has_one_leader_and_one_vote_of_each_peer() {
    tells_apart(TwoLeaders, "0 crash | 1 state term=? role='leader'", "1", "2");
    tells_apart(TwoVotes, "1 send id=9 to=2 type='vote_response' term=1 reject=?", "false", "true");
    tells_apart(TwoVotes, "0 send id=9 to=2 type='vote_response' term=? reject=false", "1", "2");
    tells_apart(TermFalls, "1 state term=?", "0", "2");
    assert_eq!(first("1 state vote=-1 | 1 state vote=2"), None, "nobody has heard of this vote");
    assert_eq!(first("1 state term=2 role='leader' | 0 state term=2"), None, "its role is unknown");
}

#[test]
fn a_yes_with_a_later_term_is_no_vote_in_the_term_of_its_request() {
    let late = "2 send id=8 to=1 type='vote' term=1 | 1 state term=2 vote=2 \
        | 1 receive id=8; send id=9 to=2 type='vote_response' answers=8 term=? reject=false";
    tells_apart(TwoVotes, late, "0", "2");
}

#[test]
fn an_old_yes_that_is_sent_again_is_no_vote_in_the_term_of_what_has_just_arrived() {
    let again = "2 send id=8 to=1 type=? term=1 \
        | 1 receive id=8; send id=9 to=2 type='vote_response' answers=8 term=0 reject=false";
    tells_apart(TwoVotes, again, "'vote'", "'vote_response' reject=true");
}

#[test]
fn without_messages_the_state_tells_the_votes() {
    let twice = recorded("1 state term=1 vote=0 \n 1 state vote=2");
    assert_eq!(twice.findings()[0].symptom, TwoVotes);
    let notes_the_leader =
        "1 state term=1 vote=0 \n 2 state term=1 role='leader' \n 1 state vote=2";
    assert_eq!(recorded(notes_the_leader).findings(), []);
}

#[test]
fn a_vote_that_was_never_sent_is_none_although_the_run_has_no_other() {
    let votes_twice = |origin: &str, sent: &str| {
        let script = format!(
            "0 state term=1 role='candidate' vote=0; send id=1 to=1 type='vote' term=1
             1 receive id=1; state term=1 vote=0 {sent}
             1 crash
             1 start; state term=0 role='follower' vote=-1
             1 state term=1 role='candidate' vote=1; send id=3 to=0 type='vote' term=1"
        );
        let text = format!("{{\"recording\":1{origin}}}\n{}", file(&script));
        Recording::read(&text).unwrap().findings().iter().any(|it| it.symptom == TwoVotes)
    };
    let of_driver = ",\"hidden_faults\":true";
    let response = "; send id=2 to=0 type='vote_response' term=1";
    assert!(!votes_twice(of_driver, ""));
    assert!(!votes_twice(of_driver, &format!("{response} reject=true")));
    assert!(votes_twice(of_driver, &format!("{response} reject=false \n 0 receive id=2")));
    assert!(votes_twice(of_driver, response), "the response does not say what it is");
    assert!(votes_twice("", ""), "another recording may leave responses out");
}

#[test]
fn a_crash_may_lose_only_what_nobody_has_heard_of() {
    tells_apart(TermLost, "1 crash | 1 start; state term=?", "0", "1");
    tells_apart(VoteLost, "1 crash | 1 start; state term=1 vote=?", "-1", "0");
    tells_apart(EntriesLost, "1 crash | 1 start; state term=1; log after=0 entries=?", "[]", "[1]");
    let unsent = "1 state term=5 vote=2; log after=1 entries=[5]";
    assert_eq!(
        first(&format!(
            "{unsent} | 1 crash | 1 start; state term=1 vote=0; log after=0 entries=[1]"
        )),
        None
    );
}

#[test]
fn logs_match_and_lose_nothing_that_must_stay() {
    tells_apart(LogsDiffer, "2 log after=0 entries=[[1?]]", ",'b'", "");
    tells_apart(LogsDiffer, "1 log after=1 entries=[3] | 2 log after=0 entries=[?,3]", "2", "1");
    tells_apart(TermsOutOfOrder, "2 log after=0 entries=[3,?]", "2", "3");
    for harmless in ["{'stated_index':2}", "1", "'client'", "null"] {
        let line = "1 log after=1 entries=[[1,null,?]]";
        tells_apart(IndexesOutOfOrder, line, "{'stated_index':1}", harmless);
    }
    let cut = "0 log after=1 entries=[1] | 0 log after=1 entries=[]; state ?";
    tells_apart(LeaderCutsLog, cut, "term=1", "term=2 role='follower'");
    tells_apart(CommittedEntryCut, "1 log after=0 entries=[]?", "", "; snapshot index=1");
    tells_apart(LeaderLacksEntry, "? state term=2 role='leader'", "2", "1");
    assert_eq!(
        first("2 log after=4 entries=[1]; state term=2 role='leader'"),
        None,
        "a gap is unknown"
    );
}

#[test]
fn an_entry_is_committed_by_a_majority_in_its_own_term() {
    let alone = "0 log after=1 entries=[1] | 1 log after=1 entries=? | 0 state commit=2";
    tells_apart(CommitWithoutMajority, alone, "[]", "[1]");
    tells_apart(FollowerCommitsAlone, "1 log after=1 entries=[1]; state commit=?", "2", "1");
    let both =
        "0 log after=1 entries=[1,3]; state term=3 role='leader' | 1 log after=1 entries=[1,3]";
    tells_apart(OldTermCommitted, &format!("{both} | 0 state commit=?"), "2", "3");
    assert_eq!(
        first(&format!("{both} | 2 log after=0 entries=[1,1] | 0 state commit=2")),
        None,
        "all have it"
    );
    tells_apart(CommitsDiffer, "2 log after=0 entries=[?]; state commit=1", "2", "1");
    tells_apart(CommitFalls, "0 ? state term=1 commit=0", "", "crash; start;");
}

#[test]
fn all_apply_the_same_in_order() {
    tells_apart(AppliesDiffer, "1 apply index=1 command='?'", "b", "a");
    tells_apart(AppliesOutOfOrder, "0 ? apply index=1", "", "crash; start;");
    tells_apart(AppliesOutOfOrder, "1 apply index=? | 0 apply index=3", "2", "1");
}

#[test]
fn in_the_part_on_elections_a_leader_counts_unless_its_term_is_over() {
    // A correct leader may hold a second lock for as long as it leads.
    for (line, symptom) in [("0 blocked how='took_lock'", None), ("1 state term=2", Some(NoLeader))]
    {
        let script = format!("{HEALTHY}{line}\n- expect since=0 peers=[0,1]");
        let mut recording = recorded(&script);
        recording.expect_only_elections();
        assert_eq!(recording.findings().first().map(|it| it.symptom), symptom);
    }
}

#[test]
fn healthy_peers_elect_and_agree_in_time() {
    tells_apart(NoLeader, "- expect since=0 peers=[?,1]", "2", "0");
    tells_apart(
        NoAgreement,
        "? apply index=1 | - expect since=0 peers=[0,1] command='a'",
        "2",
        "1",
    );
}

#[test]
fn a_case_that_the_test_stages_is_not_judged() {
    let staged = "1 state role='leader' | 2 send id=9 to=1 type='append' by_test=?";
    tells_apart(TwoLeaders, staged, "false", "true");
    let next = staged.replace('?', "true")
        + "| - case | 1 state term=1 role='leader' | 2 state term=? role='leader'";
    tells_apart(TwoLeaders, &next, "1", "2");
}

#[test]
fn a_finding_has_both_moments_and_the_users_numbers() {
    let recording = recorded(&format!("{HEALTHY} 2 apply index=1 command='b'"));
    let finding = &recording.findings()[0];
    assert_eq!((finding.symptom, finding.index), (AppliesDiffer, Some(1)));
    let numbers = |text: &str| text.chars().filter(char::is_ascii_digit).collect::<Vec<_>>();
    assert_eq!(numbers(&recording.headline(finding, TextStyle::English)), ['0', '2', '1']);
    assert_eq!(finding.sightings.each_ref().map(|seen| seen.moment.at_us), [9_000, 10_000]);
    let fact = &finding.violation.evidence[0];
    assert!(matches!(fact, Evidence::AppliesCommand { index: 1, .. }), "{fact:?}");
    let shown = fact.in_english(&recording);
    assert!(numbers(&shown) == ['0', '1'] && shown.contains("\"a\""), "{shown}");
    assert!(finding.sightings[0].peer.leads());
}

#[test]
fn a_rule_that_cannot_be_judged_names_what_is_missing() {
    let sparse = recorded("0 state term=1 role='leader'");
    assert_eq!(sparse.missing_for(Invariant::ElectionSafety), None);
    assert_eq!(sparse.missing_for(Invariant::LogMatching), Some(Content::Logs));
    let alone = file(&format!("{HEALTHY} 0 log after=1 entries=[1]; state commit=2"));
    let changing = Recording::read(&alone.replacen("{", "{\"members_change\":true,", 1)).unwrap();
    assert_eq!(changing.findings(), []);
    assert_eq!(changing.missing_for(Invariant::CommitDurability), Some(Content::Members));
}

#[test]
fn an_invariant_is_judged_from_its_first_event_on() {
    let lines = Vec::from_iter(HEALTHY.lines().filter(|line| !line.trim().is_empty()));
    let restart = ["1 crash error='boom'", "1 start; log after=0 entries=[[1,'a']]"];
    let lines = [&lines[..], &restart].concat();
    for (invariant, needed, missing) in [
        (Invariant::VoteOnce, 4, Content::CastVotes),
        (Invariant::ElectionSafety, 6, Content::Leaders),
        (Invariant::LogMatching, 7, Content::Entries),
        (Invariant::CommitDurability, 9, Content::CommittedEntries),
        (Invariant::Outbox, 11, Content::Restarts),
    ] {
        let after = |count: usize| recorded(&lines[..count].join("\n")).missing_for(invariant);
        assert_eq!([after(needed - 1), after(needed)], [Some(missing), None], "{invariant}");
    }
}

#[test]
fn a_mistake_shows_whoever_is_first_and_however_far_it_goes() {
    tells_apart(AppliesOutOfOrder, "0 apply index=3 | 1 apply index=?", "2", "3");
    tells_apart(CommitWithoutMajority, "0 log after=1 entries=[1]; state commit=?", "3", "1");
    let call = "0 send id=9 to=2 type='vote' term=1 | 2 receive id=9 | 2 state term=1 | 0 reply id=9 reject=false";
    tells_apart(TermLost, &format!("{call} | 2 crash | 2 start; state term=?"), "0", "1");
}

#[test]
fn unknown_facts_accuse_nobody() {
    for script in [
        "1 start | 2 start | 0 log after=0 entries=[1]; state term=1 role='leader' commit=1",
        "0 state term=1 | - expect since=0 peers=[0,1]",
        "0 apply index=5 command='a' | - case | 0 apply index=1 command='a' | - expect since=0 peers=[0] command='a'",
    ] {
        assert_eq!(recorded(&script.replace('|', "\n")).findings(), [], "{script}");
    }
    let staged =
        recorded("0 state term=1 role='leader'; send id=1 to=1 type='append' by_test=true");
    assert_eq!(staged.missing_for(Invariant::ElectionSafety), Some(Content::OwnCluster));
}
