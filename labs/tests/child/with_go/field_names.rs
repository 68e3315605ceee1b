//! `raft-sim record` and `raft-sim peers` understand the same names of fields.

use std::sync::atomic::AtomicBool;

use raft_labs::Lab;
use raft_labs::record::{Recorder, TestOptions};
use serde_json::{Value, json};

use crate::run::Run;
use crate::student::Student;

fn recorded_events(student: &Student) -> Vec<Value> {
    let options = TestOptions { run: "BasicAgree".to_owned(), ..TestOptions::default() };
    let recorder = Recorder::build(&Lab::find(&student.raft).unwrap(), &options).unwrap();
    let run = recorder.run(&recorder.tests()[0], &AtomicBool::new(false)).unwrap();
    run.recording.unwrap().lines().map(|line| serde_json::from_str(line).unwrap()).collect()
}

fn events_of_child(student: &Student) -> Vec<Value> {
    let program = student.build();
    let mut run = Run::new(&program, 1);
    run.propose("x=1");
    run.events.clone()
}

fn has_fields(event: &Value, pattern: &Value) -> bool {
    pattern.as_object().unwrap().iter().all(|(key, value)| event[key] == *value)
}

#[test]
#[ignore = "needs Go: cargo xtask test labs"]
fn the_recorder_and_the_child_read_the_same_unusual_names() {
    let student = Student::new("mit", None);
    // The old name, the new name, and an event that needs the field.
    let renames = [
        ("role", "mode", json!({"role": "candidate"})),
        ("votedFor", "voted", json!({"do": "state", "vote": -1})),
        ("commitIndex", "curCommitIndex", json!({"do": "state", "commit": 1})),
        ("PrevLogIndex", "LeaderPrevLogIndex", json!({"type": "append", "index": 1})),
        ("PrevLogTerm", "TermBefore", json!({"type": "append", "log_term": 0})),
        ("VoteGranted", "Agreed", json!({"type": "vote_response", "reject": false})),
    ];
    for (old, new, _) in &renames {
        student.replace_everywhere(old, new);
    }
    let mut missed = Vec::new();
    for (reader, events) in
        [("recorder", recorded_events(&student)), ("child", events_of_child(&student))]
    {
        for (_, name, pattern) in &renames {
            if !events.iter().any(|event| has_fields(event, pattern)) {
                missed.push((reader, name));
            }
        }
    }
    assert!(missed.is_empty(), "{missed:?}");
}
