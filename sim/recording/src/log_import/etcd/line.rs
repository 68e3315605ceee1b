//! One line of a state trace.

use raft_model::input::json::{JsonError, JsonKind, Node, Value};

use crate::log_import::time;
use crate::recording::read::{flag, number, optional, required, role, text, unexpected};
use crate::recording::{Message, MessageType, State, Vote};

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Kind {
    /// The node is created. It has not loaded its term and its vote yet.
    Init,
    BecomeFollower,
    /// The application takes the writes and the messages of the preceding lines.
    Ready,
    /// A leader proposes a membership change.
    ChangeMembers,
    Send(Box<Message>),
    /// A message arrives from the peer with this number.
    Receive(u64, Box<Message>),
    Other,
}

pub(super) struct Line {
    pub(super) time_us: Option<u64>,
    pub(super) kind: Kind,
    pub(super) peer: u64,
    pub(super) state: State,
    pub(super) last_index: u64,
    /// The number of voters.
    pub(super) voters: usize,
}

/// The `TracingEvent` of a line. Loggers such as zap put it into a field.
fn event<'a, 'b>(line: &'a Node<'b>) -> &'a Node<'b> {
    line.get("event").unwrap_or(line)
}

impl Line {
    pub(super) fn read(line: &Node<'_>) -> Result<Self, JsonError> {
        let event = event(line);
        let kind = match (required(event, "name", text)?.as_str(), event.get("msg")) {
            ("InitState", _) => Kind::Init,
            ("BecomeFollower", _) => Kind::BecomeFollower,
            ("Ready", _) => Kind::Ready,
            ("ChangeConf", _) => Kind::ChangeMembers,
            (name, Some(node)) if name.starts_with("Send") => Kind::Send(message(node)?),
            (name, Some(node)) if name.starts_with("Receive") => {
                Kind::Receive(required(node, "from", number)?, message(node)?)
            }
            (
                "BecomeCandidate" | "BecomeLeader" | "Commit" | "Replicate" | "ApplyConfChange",
                _,
            ) => Kind::Other,
            _ => {
                let expected = JsonKind::Other("InitState, Ready, …".into());
                return Err(unexpected(event.get("name").unwrap_or(event), expected));
            }
        };
        let hard_state = |name| required(event.get("state").unwrap_or(event), name, number);
        let vote = match &kind {
            // The trace logs the vote response before the vote is set in the state.
            Kind::Send(it) if it.kind == MessageType::VoteResponse && it.reject == Some(false) => {
                it.to
            }
            _ => hard_state("vote")?,
        };
        let state = State {
            term: Some(hard_state("term")?),
            role: optional(event, "role", role)?,
            vote: Some(if vote == 0 { Vote::Nobody } else { Vote::For(vote) }),
            commit: Some(hard_state("commit")?),
        };
        Ok(Self {
            time_us: time_us(line),
            kind,
            peer: required(event, "nid", number)?,
            state,
            last_index: required(event, "log", index)?,
            voters: items(items(event.get("conf")).first()).len(),
        })
    }
}

/// Reads a time whose number counts seconds, unless its digits show another unit.
fn time_us(line: &Node<'_>) -> Option<u64> {
    let text = line.get("ts").or_else(|| line.get("time"))?.text()?;
    Some(time::read(&text, time::unix_places(&text).or(Some(6)))?.us)
}

/// Reads a message. The trace has all fields for every message type, so this keeps only the fields
/// that the type uses.
fn message(node: &Node<'_>) -> Result<Box<Message>, JsonError> {
    let field = |name| required(node, name, index).map(Some);
    let kind = MessageType::from_name(&required(node, "type", text)?);
    let mut it = Message {
        to: required(node, "to", number)?,
        kind,
        term: field("term")?,
        ..Message::default()
    };
    let reject = optional(node, "reject", flag)?;
    match it.kind {
        MessageType::Vote => (it.index, it.log_term) = (field("index")?, field("logTerm")?),
        MessageType::Append => {
            (it.index, it.log_term) = (field("index")?, field("logTerm")?);
            (it.entries, it.commit) = (field("entries")?, field("commit")?);
        }
        MessageType::Heartbeat => it.commit = field("commit")?,
        // The trace writes a snapshot as an append of all its entries.
        MessageType::Snapshot => it.index = field("entries")?,
        MessageType::VoteResponse => it.reject = reject,
        MessageType::AppendResponse => {
            (it.reject, it.index) = (reject, field("index")?.filter(|_| reject == Some(false)));
        }
        _ => {}
    }
    Ok(it.into())
}

/// Reads a number, and caps it so that sums cannot overflow. The recording later reports numbers
/// that are out of range.
fn index(node: &Node<'_>) -> Result<u64, JsonError> {
    Ok(number(node)?.min(u64::MAX / 4))
}

fn items<'a, 'b>(list: Option<&'a Node<'b>>) -> &'a [Node<'b>] {
    match list.map(|list| &list.value) {
        Some(Value::List(items)) => items,
        _ => &[],
    }
}
