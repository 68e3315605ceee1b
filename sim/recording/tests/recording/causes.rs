//! Which failures of many runs are listed, and in which order.

use raft_checker::verdict::{Cause, Causes, FailedRun, Failure, Group, Harm, TestFacts, Verdict};
use raft_model::scenario::TextStyle;
use raft_recording::{Recording, read_recorded};

use crate::recording::{HEALTHY, recorded};

const COMMIT_FALLS: &str = "0 state commit=0";
const TERM_FALLS: &str = "1 state term=0";
const EARLY_COMMIT: &str = "0 log after=1 entries=[[1,'b']]; state commit=2";
const WRONG_APPLY: &str = "0 apply index=2 command='x'
    1 state commit=1; apply index=1 command='a'; apply index=2 command='y'";

/// The causes of a run with these further lines, in which the tester may have printed a failure.
fn judged(lines: &[&str], failure: Option<&str>) -> (Recording, Vec<Cause>) {
    let facts = TestFacts {
        failure,
        unit_test: None,
        is_skipped: false,
        is_interrupted: false,
        is_stuck: false,
        has_heavy_noise: false,
        is_of_tester: |_| false,
    };
    let mut recording = recorded(&format!("{HEALTHY} {}", lines.join("\n")));
    let (_, causes) = facts.judge(Some(&mut recording));
    (recording, causes)
}

fn failed_run(failure: Option<&str>) -> FailedRun {
    FailedRun {
        name: "Test".into(),
        seed: 0,
        failure: Failure::Violation,
        fails_test: failure.is_some(),
        has_pauses: false,
        has_virtual_time: true,
        reproduces: None,
    }
}

fn grouped<'a>(runs: impl IntoIterator<Item = (&'a [&'a str], Option<&'a str>)>) -> Vec<Group<()>> {
    let mut causes = Causes::default();
    for (lines, failure) in runs {
        causes.add(&judged(lines, failure).1, &failed_run(failure), &());
    }
    causes.by_harm()
}

#[test]
fn wrong_members_come_before_the_step_that_has_counted_them() {
    let commits = "0 log after=1 entries=[[1,'b']]; state commit=2";
    let note = "- note kind='members_differ' text='x' about={'peer':0}";
    let keys = Vec::from_iter(judged(&[TERM_FALLS, commits, note], None).1.iter().map(Cause::key));
    assert_eq!(keys, ["term-falls", "members_differ", "commit-without-majority"]);
}

/// The harm and the number of runs of each cause.
fn listed(runs: &[&[&str]]) -> Vec<(Harm, usize)> {
    let groups = grouped(runs.iter().map(|lines| (*lines, None)));
    groups.iter().map(|group| (group.harm, group.runs.len())).collect()
}

fn panic_from(caller: u32) -> String {
    format!(r"2 crash error='boom' source=['a.go:1\u0020entry','a.go:{caller}']")
}

#[test]
fn a_chain_is_one_cause_with_the_harm_of_its_end() {
    assert_eq!(listed(&[&[EARLY_COMMIT]]), [(Harm::Latent, 1)]);
    assert_eq!(listed(&[&[EARLY_COMMIT], &[EARLY_COMMIT, WRONG_APPLY]]), [(Harm::WrongResult, 2)]);
}

#[test]
fn a_later_failure_without_a_known_link_is_a_cause_and_the_test_fails_by_that() {
    let groups = grouped([(&[TERM_FALLS, WRONG_APPLY][..], Some("get wrong value"))]);
    let found = Vec::from_iter(groups.iter().map(|it| (it.harm, it.failed_test())));
    assert_eq!(found, [(Harm::WrongResult, Some("Test")), (Harm::Latent, None)]);
    let unsaved = "- note kind='raft_state_unsaved' text='entry'";
    assert_eq!(listed(&[&[EARLY_COMMIT, unsaved]]), [(Harm::Latent, 1); 2]);
}

/// The causes of one failed test, each with true if it is said to fail that test.
fn blamed(lines: &[&str], failure: &str) -> Vec<(String, bool)> {
    let groups = grouped([(lines, Some(failure))]);
    for group in &groups {
        assert_eq!(group.also_in.is_some(), group.failed_test().is_none());
    }
    groups.iter().map(|it| (it.cause.name("Test"), it.failed_test().is_some())).collect()
}

fn names<const N: usize>(all: [(&str, bool); N]) -> [(String, bool); N] {
    all.map(|(name, fails)| (name.into(), fails))
}

const NO_AGREEMENT: &str = "one(7) failed to reach agreement";
const EARLY: &str = "commit-without-majority";
/// Peer 1 catches up. Peer 2 refuses all that comes after entry 2, which it lacks.
const PEER_2_REFUSES: &str = "1 log after=1 entries=[[1,'b']]
    - heal
    @7000
    0 send id=31 to=2 type='append' term=1 index=2 log_term=1 entries=1
    2 receive id=31; send id=32 to=0 type='append_response' answers=31 term=1 reject=true
    0 send id=33 to=2 type='append' term=1 index=2 log_term=1 entries=1
    2 receive id=33; send id=34 to=0 type='append_response' answers=33 term=1 reject=true
    0 send id=35 to=2 type='append' term=1 index=2 log_term=1 entries=1
    2 receive id=35; send id=36 to=0 type='append_response' answers=35 term=1 reject=true
    @9000
    - end passed=false";

#[test]
fn a_violation_does_not_hide_a_deadlock() {
    let deadlock = "1 blocked how='took_lock'\n@9000\n- end passed=false";
    let found = blamed(&[EARLY_COMMIT, deadlock], NO_AGREEMENT);
    assert_eq!(found, names([("stall/deadlock", true), (EARLY, false)]));
}

#[test]
fn a_follower_stays_behind_by_an_early_commit_only_if_its_reply_was_counted() {
    let found = blamed(&[EARLY_COMMIT, PEER_2_REFUSES], NO_AGREEMENT);
    assert_eq!(found, names([("stall/refused-log-ends", true), (EARLY, false)]));
    let counted = "0 send id=20 to=2 type='append' term=1 index=0 entries=0
        0 log after=1 entries=[[1,'b']]
        2 receive id=20; state term=1; send id=21 to=0 type='append_response' answers=20 term=1 reject=false
        0 receive id=21; state commit=2";
    assert_eq!(blamed(&[counted, PEER_2_REFUSES], NO_AGREEMENT), names([(EARLY, true)]));
}

#[test]
fn a_violation_fails_a_test_only_if_the_run_connects_them() {
    let other_entry = "1 state commit=1; apply index=1 command='b'";
    let wrong = "apply error: commit index=1";
    assert_eq!(blamed(&[EARLY_COMMIT, WRONG_APPLY], wrong), names([(EARLY, true)]));
    assert_eq!(
        blamed(&[EARLY_COMMIT, other_entry], wrong),
        names([("applies-differ", true), (EARLY, false)])
    );
    assert_eq!(
        blamed(&[EARLY_COMMIT], "too many RPCs"),
        names([("test/Test", true), (EARLY, false)])
    );
    let found = blamed(&[EARLY_COMMIT, &panic_from(7)], "panic: boom");
    assert_eq!(found, names([("panic/entry", true), (EARLY, false)]));
}

#[test]
fn a_damaged_log_explains_nothing_in_a_later_term_or_in_another_peers_applies() {
    let cut = "1 log after=0 entries=[]\n1 log after=0 entries=[[1,'a']]";
    let differ = |term| {
        let leads =
            format!("0 state term={term} role='leader'; log after=1 entries=[[{term},'b']]");
        format!("{leads}\n1 state term={term}; log after=1 entries=[[{term},'c']]")
    };
    assert_eq!(listed(&[&[cut, &differ(1)]]).len(), 1);
    assert_eq!(listed(&[&[cut, &differ(2)]]).len(), 2);
    let repeats = |peer| format!("{peer} apply index=1\n{peer} apply index=1");
    assert_eq!(listed(&[&[cut, &repeats(1)]]).len(), 1);
    assert_eq!(listed(&[&[cut, &repeats(2)]]).len(), 2);
}

#[test]
fn replicas_differ_by_a_damaged_log_only_if_it_has_reached_a_state_machine() {
    let (differ, wrong) = ("- note kind='replicas_differ' text='x'", "get wrong value");
    let found = blamed(&["1 log after=0 entries=[]", differ], wrong);
    assert_eq!(found, names([("replicas_differ", true), ("committed-entry-cut", false)]));
    assert_eq!(blamed(&[EARLY_COMMIT, WRONG_APPLY, differ], wrong), names([(EARLY, true)]));
}

#[test]
fn wrong_data_fails_only_a_test_that_has_seen_data() {
    let differ = "- note kind='replicas_differ' text='x'";
    let fails = |waits_for: &str, failure: &str| {
        let text = format!("The test timed out waiting for {waits_for}.").replace(' ', r"\u0020");
        let gives_up = format!("- note kind='gives_up' text='{text}'");
        blamed(&[differ, &gives_up], failure).contains(&("replicas_differ".into(), true))
    };
    let panic = |words| format!("panic: {words}\nkv/test_raftstore/cluster.go:7");
    assert!(!fails("[Put]", &panic("request timeout")));
    assert!(fails("[Get]", &panic("expected value a, but got b")));
    assert!(fails("a store to have the expected value", &panic("can't get value 76 for key 6b")));
}

#[test]
fn a_wrong_region_explains_only_the_panic_of_its_store() {
    for (store, fails) in [(2, true), (1, false)] {
        let note = format!("- note kind='store_meta_differs' text='x' about={{'peer':{store}}}");
        let found = blamed(&[&note, &panic_from(7)], "panic: boom");
        assert!(found.contains(&("store_meta_differs".into(), fails)), "{found:?}");
    }
}

#[test]
fn an_entry_with_another_index_is_the_cause_of_what_its_log_does_later() {
    let lines =
        ["1 log after=1 entries=[[1,'a',{'stated_index':1}]]", "0 log after=1 entries=[[1,'b']]"];
    assert_eq!(grouped([(&lines[..], None)])[0].cause.key(), "indexes-out-of-order");
    assert_eq!(listed(&[&lines]).len(), 1);
    let recording = judged(&lines, None).0;
    assert_eq!(Recording::read(&recording.to_string()).unwrap().events(), recording.events());
}

#[test]
fn a_failure_that_also_comes_alone_is_a_cause_of_its_own() {
    let runs: [&[&str]; 3] = [&[EARLY_COMMIT], &[EARLY_COMMIT, WRONG_APPLY], &[WRONG_APPLY]];
    assert_eq!(listed(&runs), [(Harm::WrongResult, 1), (Harm::Latent, 2)]);
}

#[test]
fn a_run_would_be_shown_only_for_a_new_cause_or_as_a_better_example() {
    let (mut found, run) = (Causes::default(), failed_run(None));
    let causes = |lines: &[&str]| judged(lines, None).1;
    let known = causes(&[TERM_FALLS]);
    found.add(&known, &FailedRun { reproduces: Some(false), ..run.clone() }, &());
    assert!(found.would_show(&known, &run));
    found.add(&known, &FailedRun { reproduces: Some(true), ..run.clone() }, &());
    assert!(!found.would_show(&known, &run) && !found.would_show(&[], &run));
    assert!(found.would_show(&causes(&[COMMIT_FALLS, TERM_FALLS]), &run));
    assert!(found.would_show(&causes(&[TERM_FALLS, WRONG_APPLY]), &run));
}

#[test]
fn a_minor_violation_hides_nothing() {
    let runs: [&[&str]; 2] = [&[COMMIT_FALLS], &[COMMIT_FALLS, WRONG_APPLY]];
    assert_eq!(listed(&runs), [(Harm::WrongResult, 1), (Harm::Minor, 2)]);
}

#[test]
fn panics_are_told_apart_by_their_callers_and_never_hidden() {
    let (one, other) = (panic_from(7), panic_from(9));
    let runs: [&[&str]; 3] = [&[TERM_FALLS, &other], &[&one], &[&one]];
    assert_eq!(listed(&runs), [(Harm::Crash, 2), (Harm::Crash, 1), (Harm::Latent, 1)]);
}

#[test]
fn a_request_that_changes_while_it_is_sent_is_a_race_and_keeps_its_stored_key() {
    let error =
        "panic: data race: Entries changed before Call had encoded it".replace(' ', r"\u0020");
    let cause = judged(&[&panic_from(7).replace("boom", &error)], None).1.remove(0);
    assert!(cause.is_race() && cause.key() == "race/entry" && cause.has_key("panic/entry"));
    assert!(!judged(&[&panic_from(7)], None).1[0].has_key("race/entry"));
}

#[test]
fn the_advice_on_unsaved_state_names_only_the_file_that_the_facts_leave() {
    let files = |facts: &str| {
        let text = facts.replace(' ', r"\u0020");
        let recording =
            judged(&[&format!("- note kind='raft_state_unsaved' text='{text}'")], None).0;
        let advice = recording.raftstore_findings()[0].advice(TextStyle::English);
        ["Ready and RaftLog", "peer_storage.go", "rawnode.go"].map(|it| advice.contains(it))
    };
    assert_eq!(
        files("X. The Ready passed to SaveReadyState did not include this update."),
        [false, false, true]
    );
    assert_eq!(
        files("X. The Ready included this update, but SaveReadyState did not persist it."),
        [false, true, false]
    );
    assert_eq!(files("X."), [true, true, false]);
}

#[test]
fn the_depth_of_a_recursion_does_not_tell_panics_apart() {
    let at_depth = |depth: usize, caller: u32| {
        let recursion = r",'a.go:5\u0020send'".repeat(depth);
        format!(
            r"2 crash error='boom' source=['a.go:1\u0020entry','a.go:4\u0020send'{recursion},'a.go:{caller}']"
        )
    };
    let panics = [at_depth(0, 7), at_depth(1, 7), at_depth(9, 7), at_depth(9, 8)];
    let runs = panics.each_ref().map(|it| [it.as_str()]);
    assert_eq!(listed(&runs.each_ref().map(|it| &it[..])), [(Harm::Crash, 3), (Harm::Crash, 1)]);
}

#[test]
fn an_explained_failure_of_a_test_comes_before_a_worse_and_more_frequent_message() {
    let bare = (&[][..], Some("get wrong value"));
    let names = |failure| {
        let groups = grouped([bare, bare, (&[EARLY_COMMIT], failure)]);
        Vec::from_iter(groups.iter().map(|group| group.cause.name("Test")))
    };
    assert_eq!(
        names(Some("1 committed but no majority")),
        ["commit-without-majority", "test/Test"]
    );
    assert_eq!(names(None), ["test/Test", "commit-without-majority"]);
}

#[test]
fn a_recording_opens_at_the_cause_that_it_was_saved_for() {
    let (recording, causes) = judged(&[COMMIT_FALLS, WRONG_APPLY, &panic_from(7)], None);
    assert_eq!(causes.len(), 3);
    for cause in causes {
        let saved = read_recorded(&cause.name_in(&recording.to_string()));
        let moment = cause.finding.map_or(recording.end(), |at| recording.findings()[at].moment());
        assert_eq!(saved.opening_moment(), Some(moment));
        assert_eq!(saved.is_saved_for_panic(), cause.harm == Harm::Crash);
        assert_eq!(Cause::named_in(&saved), Some(cause));
    }
}

#[test]
fn a_harmless_message_before_a_finding_makes_no_cause_of_its_own() {
    let entry = "0 log after=1 entries=[[1,'b']]";
    let habit = "0 send id=20 to=1 type='append' term=1 index=1 entries=1
        1 receive id=20; send id=21 to=0 type='append_response' answers=20 reject=false";
    let commit = "0 state commit=2";
    assert_eq!(listed(&[&[entry, habit, commit], &[entry, commit]]), [(Harm::Latent, 2)]);
}

#[test]
fn notes_with_the_same_text_keep_their_kinds() {
    let (lost, remark) =
        ("- note text='disk' kind='lines_lost'", "- note text='disk' kind='remark'");
    let exit_codes = [&[remark][..], &[lost, remark], &[remark, lost]].map(|notes| {
        let recording = judged(notes, None).0;
        let saved = Recording::read(&recording.to_string()).unwrap();
        assert_eq!(saved.events(), recording.events());
        Verdict::of(&recording).exit_code()
    });
    assert_eq!(exit_codes, [0, 3, 3]);
}
