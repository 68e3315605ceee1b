//! Adds the recorder for 6.824, which has many sources and which students save as one file.

// As a dependency, `raft-labs` would add a quarter to the time that this tool takes to compile.
#[allow(unreachable_pub, reason = "it is public in `raft-labs`")]
#[path = "../../../labs/src/mit_recorder.rs"]
mod joined;

pub(crate) use joined::mit_recorder as text;

pub(crate) const PATH: &str = "mit/recorder.go";
