//! Reads the lines of Readys, and what a violation's note points to.
//!
//! Lines with `"do":"ready"` are not events. Like the lines of a header, they must include
//! `"recording":1`, and `"counted":false`.
//!
//! | field | meaning |
//! | --- | --- |
//! | `at`, `peer` | when and where the Ready finished; it follows all events up to that time |
//! | `number` | unique among the Readys of the peer |
//! | `inputs` (optional) | how many of the peer's latest `receive`, `propose` and `timeout` lines it handles |
//! | `disk` (optional) | the disk before it, as `[term, vote, commit, last index, applied index, truncated index]` |
//! | `phases` | a list of objects, in the order of the calls. Each has `is`, `source` (optional), and `disk` (optional) if it has changed that |
//! | `outside` (optional) | true if the phases ran outside `HandleRaftReady` |
//! | `sparse` (optional) | true if later Readys of the peer may be missing |
//!
//! | `is` | further fields | meaning |
//! | --- | --- | --- |
//! | `persist` | `entries`, `snapshot`, `hard_state` (optional) | `SaveReadyState` gets the entries `[first, last]`, a snapshot up to an index, a `HardState` (true); or another write to raftdb |
//! | `send` | `messages` | the transport gets this list of `["type", to]` |
//! | `apply` | | a write to kvdb |
//! | `answer` | `index`, `error` (optional) | the callback of that entry gets its response |
//! | `advance` | | `RawNode.Advance` |
//!
//! The TinyKV raftstore recorder uses additional kinds of `note`. `gives_up` says what the tester
//! was waiting for when it timed out. The name of a raftstore invariant reports a violation. Its
//! `about` field, such as `{"peer":1,"ready":38,"phase":0}`, identifies the peer and, if a single
//! call was responsible, the Ready and its phase, counted from 0.

use raft_model::input::json::{JsonKind, Node, Value};

use super::{
    Result, flag, list, number, numbers, optional, required, text, time, unexpected, unknown, word,
};
use crate::recording::MessageType;
use crate::recording::ready::{Culprit, PhaseWork, RecordedDisk, RecordedPhase, RecordedReady};

const PHASES: &[&str] = &["persist", "send", "apply", "answer", "advance"];

pub(super) fn is_ready(node: &Node<'_>) -> bool {
    node.get("do").and_then(Node::text).as_deref() == Some("ready")
}

pub(super) fn ready(node: &Node<'_>) -> Result<RecordedReady> {
    Ok(RecordedReady {
        at_us: required(node, "at", time)?,
        peer: required(node, "peer", number)?,
        number: required(node, "number", number)?,
        inputs: optional(node, "inputs", number)?.unwrap_or(0),
        is_outside: optional(node, "outside", flag)? == Some(true),
        is_sparse: optional(node, "sparse", flag)? == Some(true),
        disk: optional(node, "disk", disk)?,
        phases: required(node, "phases", |all| list(all, phase))?,
    })
}

fn phase(node: &Node<'_>) -> Result<RecordedPhase> {
    let work = match required(node, "is", word)?.as_str() {
        "persist" => PhaseWork::Persist {
            entries: optional(node, "entries", first_numbers)?,
            snapshot: optional(node, "snapshot", number)?,
            has_hard_state: optional(node, "hard_state", flag)? == Some(true),
        },
        "send" => {
            PhaseWork::Send { messages: required(node, "messages", |all| list(all, message))? }
        }
        "apply" => PhaseWork::Apply,
        "answer" => PhaseWork::Answer {
            index: optional(node, "index", number)?,
            error: optional(node, "error", text)?,
        },
        "advance" => PhaseWork::Advance,
        other => return Err(unknown(node, other, PHASES)),
    };
    let (disk, source) = (optional(node, "disk", disk)?, optional(node, "source", text)?);
    Ok(RecordedPhase { work, disk, source })
}

fn message(node: &Node<'_>) -> Result<(MessageType, u64)> {
    match &node.value {
        Value::List(pair) if pair.len() >= 2 => {
            Ok((MessageType::from_name(&text(&pair[0])?), number(&pair[1])?))
        }
        _ => Err(unexpected(node, JsonKind::List)),
    }
}

fn disk(node: &Node<'_>) -> Result<RecordedDisk> {
    let [term, vote, commit, last_index, applied, truncated] = first_numbers(node)?;
    Ok(RecordedDisk { term, vote, commit, last_index, applied, truncated })
}

/// A later version may add numbers at the end.
fn first_numbers<const N: usize>(node: &Node<'_>) -> Result<[u64; N]> {
    numbers(node)?.first_chunk().copied().ok_or_else(|| unexpected(node, JsonKind::List))
}

/// A recording up to 0.4.0 may have anything in this field, so another form is no damage.
pub(super) fn culprit(note: &Node<'_>) -> Option<Culprit> {
    let field = |name| number(note.get("about")?.get(name)?).ok();
    let position = field("phase").and_then(|position| usize::try_from(position).ok());
    Some(Culprit { peer: field("peer")?, phase: field("ready").zip(position) })
}
