//! The verdict on a key-value service. Each check fails on a wrong run, and passes on a right one
//! that looks alike.

use raft_model::scenario::TextStyle::{Chinese, English};
use raft_recording::Symptom::{self, *};
use raft_recording::clients::Cause;
use raft_recording::{Content, Recording};

use crate::recording::{HEALTHY, file, recorded};

fn run(script: &str) -> Recording {
    recorded(&format!("{HEALTHY}{}", script.replace('|', "\n")))
}

/// Peer 0 applies a write as this entry, and confirms it.
fn write(id: u64, op: &str, value: &str, index: u64) -> String {
    format!(
        "- request id={id} client=1 op='{op}' key='k' value='{value}' | - call id={id} request={id} to=0
         0 apply index={index} command='k:{value}' | 0 result id={id} | - answer id={id} |"
    )
}

fn read(id: u64, peer: u64, value: &str) -> String {
    format!(
        "- request id={id} client=2 op='get' key='k' | - call id={id} request={id} to={peer}
         {peer} result id={id} | - answer id={id} value='{value}' |"
    )
}

/// Returns the cause, and the ids of the requests that show the fault.
#[track_caller]
fn tells_apart(symptom: Symptom, script: &str, wrong: &str, right: &str) -> (Cause, Vec<u64>) {
    assert_eq!(run(&script.replace('?', right)).findings(), []);
    let recording = run(&script.replace('?', wrong));
    let finding = &recording.findings()[0];
    assert_eq!(finding.symptom, symptom);
    assert_eq!(Recording::read(&recording.to_string()).unwrap(), recording);
    assert_ne!(recording.advice_on(finding, English), recording.advice_on(finding, Chinese));
    let found = recording.client_finding(finding).unwrap();
    let needed = found.requests.iter().filter(|it| !it.is_context);
    (found.cause, needed.map(|it| it.request.id).collect())
}

#[test]
fn an_append_takes_effect_once() {
    let (first, last) = (write(1, "append", "x", 2), read(2, 0, "?"));
    let retried = format!("{first} 0 apply index=3 command='k:x' | {last}");
    let cause = Cause::RetryApplied { first: 2, second: 3 };
    assert_eq!(tells_apart(WriteTwice, &retried, "xx", "x"), (cause, vec![1, 2]));
    let restart =
        "0 crash | 0 start; snapshot index=2; state term=1 | 0 apply index=3 command='k:x'";
    let cause = Cause::RetryAppliedAfterSnapshot { first: 2, second: 3, peer: 0 };
    assert_eq!(tells_apart(WriteTwice, &format!("{first} {restart} | {last}"), "xx", "x").0, cause);
    let cause = Cause::EntryAppliedTwice { index: 2 };
    assert_eq!(tells_apart(WriteTwice, &format!("{first} {last}"), "xx", "x").0, cause);
}

#[test]
fn a_repeated_put_brings_no_old_value_back() {
    let script = format!(
        "- request id=9 client=3 op='put' key='k' value='x' | 0 apply index=2 command='k:x' | {} {}
         0 apply index=4 command='k:x' | - answer id=9 | {}",
        read(1, 0, "x"),
        write(2, "put", "y", 3),
        read(3, 0, "?"),
    );
    let cause = Cause::RetryApplied { first: 2, second: 4 };
    assert_eq!(tells_apart(WriteTwice, &script, "x", "y"), (cause, vec![9, 1, 2, 3]));
}

#[test]
fn a_read_sees_each_acknowledged_write() {
    let writes = write(1, "put", "x", 2) + &write(2, "append", "y", 3);
    let at = |peer, before: &str| {
        tells_apart(WriteMissed, &format!("{writes} {before} | {}", read(3, peer, "?")), "x", "xy")
    };
    assert_eq!(at(1, ""), (Cause::ReadWithoutEntry { peer: 1, applied: 0, index: 3 }, vec![2, 3]));
    assert_eq!(at(0, "").0, Cause::AppliedWithoutEffect { peer: 0, index: 3 });
    let installs = "1 snapshot index=3; apply index=3 snapshot=true";
    assert_eq!(at(1, installs).0, Cause::SnapshotLacksWrite { peer: 1, index: 3 });
}

#[test]
fn a_read_may_miss_a_write_that_overlaps_it_or_has_no_answer() {
    let (asks, read) = ("- request id=1 client=1 op='append' key='k' value='x'", read(2, 0, ""));
    assert_eq!(run(&format!("{asks} | {read} - answer id=1")).findings(), []);
    assert_eq!(run(&format!("{asks} | - answer id=1 outcome='maybe' | {read}")).findings(), []);
}

#[test]
fn a_write_without_an_entry_is_lost_only_if_other_entries_show_their_values() {
    let lost = "- request id=2 client=1 op='append' key='k' value='y' | - answer id=2";
    let script = format!("{} {lost} | {}", write(1, "put", "x", 2), read(3, 0, "?"));
    assert_eq!(tells_apart(WriteLost, &script, "x", "xy"), (Cause::NeverCommitted, vec![2, 3]));
    assert_eq!(tells_apart(WriteMissed, &script.replace("k:x", "1"), "x", "xy").0, Cause::Unknown);
}

#[test]
fn a_read_returns_only_what_was_written() {
    let script = write(1, "put", "x", 2) + &read(2, 0, "?");
    assert_eq!(tells_apart(ValueNeverWritten, &script, "z", "x").1, [2]);
}

#[test]
fn two_reads_agree_on_the_order_of_appends() {
    let script = format!(
        "- request id=1 client=1 op='append' key='k' value='x'
         - request id=2 client=3 op='append' key='k' value='y' | {} {}",
        read(3, 0, "xy"),
        read(4, 0, "?"),
    );
    assert_eq!(tells_apart(AnswersContradict, &script, "yx", "xy").1, [3, 4]);
}

#[test]
fn a_put_that_may_have_taken_effect_is_not_called_refused() {
    let script = "- request id=1 client=1 op='put' key='k' value='x' version=0
        0 apply index=2 command='k:x' | 0 apply index=3 command='k:x' | - answer id=1 outcome='?'
        - request id=2 client=2 op='get' key='k' | - answer id=2 value='x' version=1";
    let found = tells_apart(RefusedPutTakesEffect, script, "wrong_version", "maybe");
    assert_eq!(found, (Cause::RefusedOnRetry, vec![1]));
}

#[test]
fn one_version_has_one_successor_and_one_value() {
    let puts = "- request id=1 client=1 op='put' key='k' value='x' version=0
        - request id=2 client=2 op='put' key='k' value='y' version=0 | - answer id=1";
    let both = format!("{puts} | - answer id=2 outcome='?'");
    assert_eq!(tells_apart(AnswersContradict, &both, "ok", "wrong_version").1, [1, 2]);
    let reads = format!("{puts} | - request id=3 client=3 op='get' key='k' | - answer id=3 ?");
    tells_apart(AnswersContradict, &reads, "value='y' version=1", "value='x' version=1");
    tells_apart(WriteMissed, &reads, "outcome='no_key' version=0", "value='x' version=1");
}

#[test]
fn a_put_that_nobody_has_seen_may_explain_a_refusal() {
    let script = "- request id=1 client=1 op='put' key='k' value='x' version=0 | - answer id=1 outcome='maybe'
        - request id=2 client=2 op='put' key='k' value='y' version=0 | - answer id=2 outcome='wrong_version'
        - request id=3 client=2 op='put' key='k' value='z' version=1 | - answer id=3";
    assert_eq!(run(script).findings(), []);
}

#[test]
fn a_clerk_returns_no_error_that_it_should_handle() {
    let script = "- request id=1 client=1 op='get' key='k' | - answer id=1 ?";
    tells_apart(RequestFails, script, "outcome='error' value='ErrWrongLeader'", "");
}

#[test]
fn a_client_gets_its_answer_by_the_deadline() {
    let waits = |calls: &str| {
        let script = format!(
            "- request id=1 client=1 op='get' key='k' | {calls} | @20000 | ?
             - expect since=20 peers=[0,1]"
        );
        tells_apart(ClientWaits, &script, "", "- answer id=1").0
    };
    assert_eq!(waits("- call id=1 request=1 to=0"), Cause::HandlerNeverReturns { peer: 0 });
    assert_eq!(waits("- call id=1 request=1 to=0 | 0 result id=1"), Cause::ClerkStopsCalling);
    let calls = |to| format!("@19000 | - call id=1 request=1 to={to} | {to} result id=1");
    assert_eq!(waits(&calls(1)), Cause::LeaderNeverAsked { leader: 0, calls: 1 });
    assert_eq!(waits(&calls(0)), Cause::LeaderAskedInVain { leader: 0, calls: 1 });
    assert_eq!(waits("0 blocked how='service_waits'"), Cause::ServiceWaits { peer: 0 });
}

#[test]
fn a_failed_test_is_a_deadline_only_after_a_long_wait_on_a_whole_network() {
    let script = "- request id=1 client=1 op='get' key='k' | ? | - end passed=false";
    tells_apart(ClientWaits, script, "@12000", "@3000");
    tells_apart(ClientWaits, script, "@12000", "- partition groups=[[0,1],[2]] | @12000");
}

#[test]
fn the_first_finding_decides_whose_fault_it_is() {
    let wrong = write(1, "put", "x", 2) + &read(2, 0, "z");
    let blames = |script: &str| {
        let recording = run(script);
        let blame = |it| recording.blame_for(it, English).unwrap().contains("in your service");
        recording.findings().iter().map(blame).collect::<Vec<_>>()
    };
    assert_eq!(blames(&wrong), [true]);
    assert_eq!(blames(&format!("2 state term=1 role='leader' | {wrong}")).last(), Some(&false));
}

#[test]
fn each_case_has_a_new_store() {
    let script = format!("{} - case | {}", write(1, "put", "x", 2), read(2, 0, ""));
    assert_eq!(run(&script).findings(), []);
}

#[test]
fn answers_in_a_damaged_file_are_not_judged_and_the_verdict_says_so() {
    let whole = file(
        &format!("{HEALTHY}{}{}", write(1, "put", "x", 2), read(2, 0, "x")).replace('|', "\n"),
    );
    assert!(Recording::read(&whole).unwrap().has(Content::Clients));
    let damaged = Recording::read(&whole.replace("\"op\":\"put\"", "\"op\":\"pat\"")).unwrap();
    assert!(damaged.findings().is_empty() && !damaged.has(Content::Clients));
    assert_eq!((damaged.problems().len(), damaged.coverage().met.undecided), (1, 1));
}
