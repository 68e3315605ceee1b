//! Makes recordings from the traces and logs of other programs (`docs/other-rafts.md`).
//!
//! | file | what it does |
//! | --- | --- |
//! | `etcd/` | reads the state trace of etcd raft |
//! | `plain_log.rs` | reads a plain log by a file of patterns |
//! | `pattern.rs`, `template.rs`, `pattern_error.rs` | one pattern |
//! | `time.rs`, `in_flight.rs` | order the lines, and match arrivals with departures |

mod etcd;
mod in_flight;
mod pattern;
mod pattern_error;
mod plain_log;
mod template;
mod time;

pub use self::pattern_error::{PatternError, PatternProblem};
pub use self::plain_log::{LineMeaning, Patterns};
use super::{Recording, RecordingError};
use crate::input::json;

/// The number of lines used to detect the kind of a file.
const LINES_SNIFFED: usize = 1_000;

/// Reads a recording, or a state trace of etcd raft.
///
/// # Errors
/// The text has no events of peers, or has another version of the format.
pub fn read(text: &str) -> Result<Recording, RecordingError> {
    if text.lines().take(LINES_SNIFFED).any(etcd::is_line) {
        etcd::read(text)
    } else {
        Recording::read(text)
    }
}

/// Returns true if a text is meant for [`read`], even if it is damaged.
pub fn is_recording(text: &str) -> bool {
    text.lines().take(LINES_SNIFFED).any(|line| {
        let has = |name| line.contains(name);
        has("\"recording\":") || has("\"do\"") && has("\"at\"") || etcd::is_line(line)
    })
}

/// Returns true if the texts are parts of one run: each text has the events of a different peer.
pub fn are_parts(texts: &[&str]) -> bool {
    let mut owners = Vec::new();
    for text in texts {
        let mut peers = text.lines().filter_map(|line| {
            let node = json::parse(line).ok()?;
            node.get("peer").or_else(|| etcd::event(&node).get("nid"))?.number()?.whole()
        });
        match peers.next() {
            Some(owner) if !owners.contains(&owner) && peers.all(|peer| peer == owner) => {
                owners.push(owner);
            }
            _ => return false,
        }
    }
    owners.len() > 1
}
