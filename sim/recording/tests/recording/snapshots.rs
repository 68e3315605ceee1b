//! The checks of snapshots. Each fails on a wrong run, and passes on a right one that looks alike.

use raft_model::scenario::TextStyle::English;
use raft_recording::Recording;
use raft_recording::Symptom::{self, *};

use crate::recording::{HEALTHY, made_by};

/// Peers 0 and 1 have entries 1 to 4 of term 1, and peer 0 has applied them.
const FOUR_ENTRIES: &str = "
    0 log after=1 entries=[[1,'b'],[1,'c'],[1,'d']]
    1 log after=1 entries=[[1,'b'],[1,'c'],[1,'d']]
    0 state commit=4; apply index=2; apply index=3; apply index=4
";

fn lab(script: &str) -> Recording {
    made_by("6.5840", &format!("{HEALTHY}{FOUR_ENTRIES}{}", script.replace('|', "\n")))
}

#[track_caller]
fn tells_apart(symptom: Symptom, script: &str, wrong: &str, right: &str) -> String {
    assert_eq!(lab(&script.replace('?', right)).findings(), []);
    let recording = lab(&script.replace('?', wrong));
    let finding = &recording.findings()[0];
    assert_eq!(finding.symptom, symptom);
    format!("{} {}", recording.headline(finding, English), recording.advice_on(finding, English))
}

#[test]
fn a_snapshot_never_takes_the_service_back() {
    tells_apart(SnapshotGoesBack, "0 apply index=? snapshot=true", "3", "4");
    let restarts = "0 crash | 0 start; state term=1; apply index=2 snapshot=true | 0 apply index=3";
    assert_eq!(lab(restarts).findings(), []);
}

#[test]
fn entries_go_on_right_after_a_snapshot() {
    let installs = "1 snapshot index=2; apply index=2 snapshot=true | 1 apply index=?";
    tells_apart(AppliesBehindSnapshot, installs, "2", "3");
    tells_apart(AppliesOutOfOrder, installs, "4", "3");
    let forgets = "1 apply index=1 | 1 snapshot index=3? | 1 apply index=4";
    tells_apart(SnapshotNotApplied, forgets, "", "; apply index=3 snapshot=true");
}

#[test]
fn another_recorder_may_leave_out_the_snapshots_that_a_service_gets() {
    let script =
        format!("{HEALTHY}{FOUR_ENTRIES}1 apply index=1\n1 snapshot index=3\n1 apply index=4");
    assert_eq!(made_by("mine", &script).findings(), []);
}

#[test]
fn a_restart_needs_the_snapshot_before_its_log() {
    let restarts = "1 crash | 1 start; snapshot index=3; state term=1; apply snapshot=true index=";
    let text = tells_apart(SnapshotNotSaved, &format!("{restarts}? | 1 apply index=4"), "0", "3");
    assert!(text.contains("empty snapshot"), "{text}");
    let text =
        tells_apart(AppliesBehindSnapshot, &format!("{restarts}3 | 1 apply index=?"), "1", "4");
    assert!(text.contains("startup"), "{text}");
}

#[test]
fn a_snapshot_replaces_the_entries_that_contradict_it() {
    let script = "0 state term=3 role='leader'; log after=4 entries=[3] | 1 log after=4 entries=[3] \
        | 0 state commit=5 | 2 log after=0 entries=[1,1,1,1,2,2] | 2 snapshot index=5?";
    tells_apart(TailKept, script, "", "; log after=5 entries=[]");
    assert_eq!(lab("1 snapshot index=2").findings(), [], "a tail that fits may stay");
}

#[test]
fn wrong_bytes_are_blamed_on_the_peer_that_lost_them() {
    let bytes = |place| format!("snapshot_bytes index=4 holds=0 in='{place}'");
    let sends = "0 snapshot index=4; send id=9 to=2 type='snapshot' index=4 | 2 receive id=9";
    let text =
        tells_apart(WrongSnapshotSent, &format!("{sends}?"), &format!(";{}", bytes("message")), "");
    assert!(text.starts_with("Peer 0 ") && text.contains("empty"), "{text}");
    tells_apart(WrongSnapshotApplied, &format!("{sends}?"), &format!(";{}", bytes("service")), "");
    let erases = format!("| 0 {}", bytes("disk"));
    assert!(
        tells_apart(SnapshotErased, "0 snapshot index=4 ?", &erases, "").contains("persistence")
    );
    let loaded = "0 crash | 0 start; snapshot index=4; state term=1 ?";
    assert!(tells_apart(SnapshotErased, loaded, &erases, "").contains("ReadSnapshot"));
}

#[test]
fn snapshots_that_are_made_installed_and_loaded_count_apart() {
    let recording =
        lab("0 snapshot index=4 | 2 snapshot index=4 | 0 crash | 0 start; snapshot index=4");
    let met = recording.coverage().met;
    assert_eq!(
        (met.snapshots_made, met.snapshots_installed, met.crashes, met.elections),
        (1, 1, 1, 1)
    );
}

#[test]
fn logs_that_the_recorder_has_given_up_accuse_nobody() {
    let note = r"- note text='Recorder:\u0020logs\u0020are\u0020not\u0020read\u0020after'";
    tells_apart(LeaderLacksEntry, "? | 2 state term=2 role='leader'", "", note);
}
