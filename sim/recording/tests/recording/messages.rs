//! Each rule for messages names a wrong one, and accepts a right one that looks alike.

use raft_model::scenario::TextStyle::{Chinese, English};
use raft_recording::MessageRule::{self, *};
use raft_recording::{Recording, Symptom};

use crate::recording::{HEALTHY, file, made_by, recorded};

/// The healthy run of a lab, continued. `|` separates changes.
fn lab(script: &str) -> Recording {
    made_by("6.5840", &format!("{HEALTHY}{}", script.replace('|', "\n")))
}

fn rule_in(script: &str) -> Option<MessageRule> {
    let recording = lab(script);
    let message = recording.main_finding()?.wrong_message.as_ref()?;
    assert_ne!(message.headline(&recording, English), message.headline(&recording, Chinese));
    Some(message.rule)
}

/// Plays the script with `wrong` and with `right` in the place of `?`.
#[track_caller]
fn tells_apart(rule: MessageRule, script: &str, wrong: &str, right: &str) {
    assert_eq!(rule_in(&script.replace('?', wrong)), Some(rule));
    assert_eq!(lab(&script.replace('?', right)).findings(), []);
}

const DEPOSED: &str = "1 state term=2 role='leader' | 0 state term=2 role='follower'";
const ASKS: &str = "1 state term=2 role='candidate' vote=1";
const SECOND_ENTRY: &str = "0 log after=1 entries=[[1,'b']]";
const YES: &str = "send id=21 to=0 type='append_response' answers=20 reject=false";

#[test]
fn a_request_describes_its_sender_as_it_was_in_that_term() {
    let append = "send id=20 to=2 type='append' entries=0";
    tells_apart(SenderDoesNotLead, &format!("{DEPOSED} | 0 {append} term=?"), "2", "1");
    let early = format!("{ASKS} | 1 {append} term=2 | 1 state role='leader'");
    assert_eq!(lab(&early).findings(), []);
    let leaderless = format!(
        "{ASKS}; send id=19 to=0 type='vote' term=2 | 0 state term=2 role='follower' \
         | ? {append} term=2"
    );
    tells_apart(SenderDoesNotLead, &leaderless, "0", "1");

    let late = format!("{ASKS} | 1 state term=3 role='follower'; log after=1 entries=[[3,'c']]");
    let script = format!("{late} | 1 send id=20 to=2 type='vote' term=2 index=1 log_term=?");
    tells_apart(WrongLastLogTerm, &script, "2", "1");
    assert_eq!(lab(&script.replace('?', "3")).findings(), [], "built late, under a second lock");

    let script = format!(
        "{SECOND_ENTRY}; send id=20 to=1 type='append' term=1 index=1 log_term=0 entries=?"
    );
    tells_apart(WrongPrevLogTerm, &script, "1", "0");
}

#[test]
fn a_handler_rejects_an_older_term_and_takes_a_newer_one() {
    let sent = format!("{SECOND_ENTRY}; send id=20 to=1 type='append' term=1 index=1 entries=1");
    let script =
        format!("{sent} | 1 state term=? | 1 receive id=20; log after=1 entries=[[1,'b']]; {YES}");
    tells_apart(OldTermAccepted, &script, "2", "1");
    let script = "0 send id=20 to=2 type='snapshot' term=1 index=1 | 2 receive id=20; state ?; \
        snapshot index=1; send id=21 to=0 type='snapshot_response' answers=20";
    tells_apart(NewerTermIgnored, script, "term=0", "term=1");
    tells_apart(RoleKept, script, "term=1 role='leader'", "term=1");
}

#[test]
fn a_wrong_message_explains_nothing_in_a_term_that_begins_after_it() {
    let rules = |term| {
        let recording = lab(&format!(
            "{SECOND_ENTRY}; send id=20 to=1 type='append' term=1 index=1 entries=1 | 1 state term=2 \
             | 1 receive id=20; log after=1 entries=[[1,'b']]; {YES} \
             | 1 state term={term}; log after=2 entries=[[{term},'c']] \
             | 0 state term={term} role='follower'; log after=2 entries=[[{term},'d']]"
        ));
        let differ = recording.findings().iter().find(|it| it.symptom == Symptom::LogsDiffer);
        differ.unwrap().wrong_message.as_ref().map(|it| it.rule)
    };
    assert_eq!([rules(2), rules(3)], [Some(OldTermAccepted), None]);
}

#[test]
fn a_lease_and_a_pre_vote_may_ignore_a_newer_term() {
    for (kind, reject) in [("vote", true), ("pre_vote", false), ("vote", false)] {
        let request = format!("1 send id=20 to=0 type='{kind}' term=2 index=1 log_term=1");
        let reply = format!("send id=21 to=1 type='{kind}_response' answers=20 reject={reject}");
        assert_eq!(lab(&format!("{request} | 0 receive id=20; {reply}")).findings(), []);
    }
}

#[test]
fn a_vote_needs_a_log_that_is_up_to_date_and_a_leader_needs_votes() {
    let asks = format!("{ASKS}; send id=20 to=0 type='vote' term=2 index=1 log_term=1");
    let votes = "0 receive id=20; state term=2 role='follower' vote=1; \
        send id=21 to=1 type='vote_response' answers=20 reject=false";
    tells_apart(VoteForOlderLog, &format!("? | {asks} | {votes}"), SECOND_ENTRY, "");
    let again = "1 state term=3 role='candidate'; send id=22 to=0 type='vote' term=3";
    let script = format!("{asks} | {votes} | ? | 1 receive id=21; state role='leader'");
    tells_apart(TooFewVotes, &script, again, "");
}

#[test]
fn an_older_snapshot_is_ignored() {
    let script = "0 send id=20 to=1 type='snapshot' term=1 index=1 | 1 snapshot index=2 \
        | 1 receive id=20; snapshot index=?; send id=21 to=0 type='snapshot_response' answers=20";
    tells_apart(OlderSnapshotInstalled, script, "1", "2");
}

#[test]
fn a_breach_that_a_correct_raft_may_have_only_explains_a_failure() {
    let sent = format!("{SECOND_ENTRY}; send id=20 to=1 type='append' term=1 index=1 entries=1");
    let script = format!("{sent} | 1 receive id=20; {YES} | 0 receive id=21; state commit=?");
    tells_apart(EntriesNotStored, &script, "2", "1");

    let both = format!("{SECOND_ENTRY} | 1 log after=1 entries=[[1,'b']]");
    let script = format!(
        "{both} | 0 send id=20 to=1 type='snapshot' term=1 index=1 log_term=1 \
        | 1 receive id=20; snapshot index=1; log after=1 entries=[]; \
        send id=21 to=0 type='snapshot_response' answers=20 | 0 state commit=?"
    );
    tells_apart(MatchingEntriesDropped, &script, "2", "1");
}

/// An append that lands where it says, which shows that the indexes of messages can be trusted.
fn second_entry_copied() -> String {
    format!(
        "{SECOND_ENTRY}; send id=20 to=1 type='append' term=1 index=1 entries=1 \
        | 1 receive id=20; log after=1 entries=[[1,'b']]; {YES}"
    )
}

#[test]
fn a_follower_that_commits_alone_leads_to_the_sender_or_to_the_handler() {
    let (start, beat) = (second_entry_copied(), "send id=30 to=1 type='append' term=1 entries=0");
    let script = format!(
        "{start} | 1 state term=2; log after=2 entries=[2] \
        | 0 log after=2 entries=[1]; {beat} commit=? | 1 receive id=30; state commit=?"
    );
    tells_apart(WrongLeaderCommit, &script, "3", "1");
    let script = |request: &str| {
        format!(
            "{start} | 1 log after=2 entries=[1] | 0 {beat} {request} | 1 receive id=30; \
            state commit=?; send id=31 to=0 type='append_response' answers=30 reject=false"
        )
    };
    tells_apart(CommitBeyondRequest, &script("index=2 log_term=1 commit=1"), "3", "1");
    tells_apart(MismatchAccepted, &script("index=4 log_term=1 commit=1"), "3", "1");
}

#[test]
fn a_restarted_follower_may_commit_its_own_snapshot_in_any_handler() {
    let rule_with = |snapshot: u64| {
        let script = format!(
            "{HEALTHY}{} | 0 state commit=2 | 1 crash \
            | 1 start; state term=1 role='follower' commit=0; snapshot index={snapshot}; \
                log after={snapshot} entries=[1] \
            | 0 send id=30 to=1 type='append' term=1 index=2 log_term=1 entries=0 commit=1 \
            | 1 receive id=30; state commit=2; \
                send id=31 to=0 type='append_response' answers=30 reject=false",
            second_entry_copied()
        );
        let text = file(&script.replace('|', "\n"));
        let recording =
            Recording::read(&format!("{{\"recording\":1,\"tasks\":true}}\n{text}")).unwrap();
        recording.main_finding().map(|it| it.wrong_message.as_ref().map(|it| it.rule))
    };
    assert_eq!([rule_with(1), rule_with(2)], [Some(Some(CommitBeyondRequest)), None]);
}

/// The rule behind a failed test in which `round` recurs. It gets a number for terms and ids.
fn rule_behind_stall(start: &str, round: impl Fn(u64) -> String) -> Option<MessageRule> {
    let rounds: String = (3..23).map(|n| format!("@{} | {} |", n * 500, round(n))).collect();
    let recording = lab(&format!("{start} | {rounds} @11100 | - end passed=false"));
    recording.stall().and_then(|it| it.wrong_message.as_ref()).map(|message| message.rule)
}

#[test]
fn rejected_votes_lead_to_the_candidate_or_to_the_voter() {
    for (index, vote, rule) in
        [(9, -1, Some(WrongLastLogIndex)), (1, -1, Some(VoteRefused)), (1, 0, None)]
    {
        let round = |n| {
            format!(
                "1 state term={n} role='candidate' vote=1; \
                send id={n}0 to=0 type='vote' term={n} index={index} log_term=1 \
                | 0 receive id={n}0; state term={n} vote={vote}; \
                send id={n}1 to=1 type='vote_response' answers={n}0 term={n} reject=true \
                | 1 receive id={n}1"
            )
        };
        assert_eq!(rule_behind_stall("0 state role='follower'", round), rule);
    }
}

#[test]
fn a_follower_that_keeps_rejecting_leads_to_the_wrong_term() {
    for (kind, log_term, own, told, rule) in [
        ("append", 1, 5, 1, Some(ReplyHidesTerm)),
        ("append", 1, 5, 5, Some(TermOfReplyIgnored)),
        ("snapshot", 7, 1, 1, Some(WrongSnapshotTerm)),
        ("snapshot", 1, 1, 1, None),
    ] {
        let round = |n| {
            format!(
                "0 send id={n}0 to=2 type='{kind}' term=1 index=1 log_term={log_term} \
                | 2 receive id={n}0; \
                send id={n}1 to=0 type='{kind}_response' answers={n}0 term={told} reject=true \
                | 0 receive id={n}1"
            )
        };
        let start = format!("2 state term={own} | {}", second_entry_copied());
        assert_eq!(rule_behind_stall(&start, round), rule);
    }
}

#[test]
fn the_advice_on_the_harm_leads_to_the_line_that_sent_the_message() {
    let wrong = format!(
        "{DEPOSED} | 0 send id=20 to=1 type='append' term=2 entries=0 source=['raft.go:7']"
    );
    let alone = lab(&wrong);
    assert!(alone.is_harmless(&alone.findings()[0]));
    assert_eq!(alone.findings()[0].symptom, Symptom::WrongMessage(SenderDoesNotLead));
    let sparse = recorded(&format!("{HEALTHY}{}", wrong.replace('|', "\n")));
    assert_eq!(sparse.findings(), [], "an unknown recorder may leave changes out");

    let harmed =
        lab(&format!("{wrong} | 1 receive id=20; state role='follower'; log after=0 entries=[]"));
    let [finding] = harmed.findings() else { panic!("{:?}", harmed.findings()) };
    assert_eq!(finding.symptom, Symptom::CommittedEntryCut);
    let advice = harmed.advice_on(finding, English);
    let message = finding.wrong_message.as_ref().unwrap();
    assert_eq!(message.rule, SenderDoesNotLead);
    let headline = message.headline(&harmed, English);
    assert!(
        ["Peer 0", "AppendEntries", "term 2"].iter().all(|it| headline.contains(it)),
        "{headline}"
    );
    assert!(advice.contains("raft.go:7") && advice.contains(&headline), "{advice}");
}

#[test]
fn a_harmless_finding_hides_no_other_of_its_invariant() {
    let recording = lab("0 state commit=0 | 1 state term=0");
    assert_eq!(recording.main_finding().unwrap().symptom, Symptom::TermFalls);
}

#[test]
fn an_apply_needs_a_majority_whatever_the_commit_index_and_the_numbering() {
    let entries = "log after=1 entries=[[1,''],[1,'b']]";
    let script = |copy: &str| lab(&format!("0 {entries} | 1 {copy} | 0 apply index=2 command='b'"));
    let recording = script("log after=1 entries=[[1,'']]");
    assert_eq!(recording.findings()[0].symptom, Symptom::CommitWithoutMajority);
    assert_eq!(script(entries).findings(), []);
}

#[test]
fn endless_elections_lead_to_the_vote_that_restarted_no_timer() {
    let election = |term: u64, pause_ms: u64| {
        let (winner, voter, at) = (1 - term % 2, term % 2, term * pause_ms);
        format!(
            "@{at} | {winner} state term={term} role='candidate' vote={winner}; \
             send id={term}0 to={voter} type='vote' term={term} \
             | {voter} receive id={term}0; state term={term} role='follower' vote={winner}; \
             send id={term}1 to={winner} type='vote_response' answers={term}0 reject=false \
             | {winner} receive id={term}1; state role='leader' |"
        )
    };
    let script = |pause_ms| (2..8).map(|term| election(term, pause_ms)).collect::<String>();
    assert_eq!(rule_in(&script(50)), Some(TimerNotReset));
    assert_eq!(rule_in(&script(400)), None, "the voter has waited for a whole timeout");
}

#[test]
fn a_wrong_message_is_quoted_among_the_facts_of_its_effect() {
    let recording = lab(&format!(
        "{SECOND_ENTRY}; send id=20 to=1 type='append' term=1 index=1 entries=1 \
        | 1 receive id=20; {YES} source='a.go:1' | 0 receive id=21; state commit=2 source='a.go:2'"
    ));
    let facts = recording.quoted_facts(&recording.findings()[0]);
    let lines = Vec::from_iter(facts.iter().map(|it| Some(it.quote.as_ref()?.number)));
    assert_eq!(lines, [Some(1), None, Some(2)]);
}

#[test]
fn the_advice_on_an_entry_without_a_term_is_about_the_peer_that_appends_it() {
    for (peer, is_follower) in [(0, false), (1, true)] {
        let recording =
            made_by("TinyKV", &format!("{HEALTHY}{peer} log after=1 entries=[[0,'b']]"));
        let advice = recording.advice_on(&recording.findings()[0], English);
        assert_eq!(advice.contains("follower"), is_follower, "{advice}");
    }
}
