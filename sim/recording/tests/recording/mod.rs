//! Recordings of other Rafts: reading, judging and playing them.

mod causes;
mod checks;
mod clients;
mod damage;
mod files;
mod messages;
mod playing;
mod readys;
mod script;
mod snapshots;
mod sources;
mod stalls;
mod witnesses;

use raft_recording::Recording;

use self::script::{HEALTHY, file};

fn recorded(script: &str) -> Recording {
    let recording = Recording::read(&file(script)).unwrap();
    assert_eq!(recording.problems(), []);
    recording
}

fn made_by(course: &str, script: &str) -> Recording {
    let header = format!("{{\"recording\":1,\"made_by\":\"{course}\"}}\n");
    let recording = Recording::read(&(header + &file(script))).unwrap();
    assert_eq!(recording.problems(), []);
    recording
}
