//! A recorded message, and the names of its type.

use raft_core::eraftpb::MessageType as CoreType;

/// A message between peers. None means that the field was not recorded.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Message {
    pub to: u64,
    pub kind: MessageType,
    pub term: Option<u64>,
    pub index: Option<u64>,
    pub log_term: Option<u64>,
    pub entries: Option<u64>,
    pub commit: Option<u64>,
    pub reject: Option<bool>,
    /// The id of the request, if this is its response.
    pub answers: Option<u64>,
    /// True if the test wrote the message in the sender's name.
    pub by_test: bool,
}

/// The type of a recorded message.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum MessageType {
    Vote,
    VoteResponse,
    PreVote,
    PreVoteResponse,
    #[default]
    Append,
    AppendResponse,
    Heartbeat,
    HeartbeatResponse,
    Snapshot,
    SnapshotResponse,
    TimeoutNow,
    /// Any other type, with the user's name for it.
    Other(Box<str>),
}

impl MessageType {
    /// The type that has this name in the format, the paper, TinyKV or etcd.
    pub(crate) fn from_name(name: &str) -> Self {
        let method = name.rsplit('.').next().unwrap_or(name);
        let mut word = method.to_ascii_lowercase();
        word.retain(|letter| !matches!(letter, '_' | '-' | ' '));
        let word = word.trim_start_matches("msg").trim_start_matches("request");
        let request = ["response", "resp", "reply"].iter().find_map(|end| word.strip_suffix(end));
        let kind = match request.unwrap_or(word) {
            "vote" => Self::Vote,
            "prevote" => Self::PreVote,
            "app" | "append" | "appendentries" | "appendentry" => Self::Append,
            "heartbeat" => Self::Heartbeat,
            "snap" | "snapshot" | "installsnapshot" => Self::Snapshot,
            "timeoutnow" => Self::TimeoutNow,
            _ => return Self::Other(name.into()),
        };
        if request.is_some() { kind.response() } else { kind }
    }

    /// The name in the format.
    pub fn name(&self) -> &str {
        match self {
            Self::Vote => "vote",
            Self::VoteResponse => "vote_response",
            Self::PreVote => "pre_vote",
            Self::PreVoteResponse => "pre_vote_response",
            Self::Append => "append",
            Self::AppendResponse => "append_response",
            Self::Heartbeat => "heartbeat",
            Self::HeartbeatResponse => "heartbeat_response",
            Self::Snapshot => "snapshot",
            Self::SnapshotResponse => "snapshot_response",
            Self::TimeoutNow => "timeout_now",
            Self::Other(name) => name,
        }
    }

    /// The type of the response to a request of this type.
    #[must_use]
    pub(crate) fn response(&self) -> Self {
        match self {
            Self::Vote => Self::VoteResponse,
            Self::PreVote => Self::PreVoteResponse,
            Self::Append => Self::AppendResponse,
            Self::Heartbeat => Self::HeartbeatResponse,
            Self::Snapshot => Self::SnapshotResponse,
            other => Self::Other(format!("{}_response", other.name()).into()),
        }
    }

    /// The nearest type of the core; none for a type of the user's own.
    pub fn in_core(&self) -> Option<CoreType> {
        Some(match self {
            Self::Vote => CoreType::MsgRequestVote,
            Self::VoteResponse => CoreType::MsgRequestVoteResponse,
            Self::PreVote => CoreType::MsgRequestPreVote,
            Self::PreVoteResponse => CoreType::MsgRequestPreVoteResponse,
            Self::Append => CoreType::MsgAppend,
            Self::AppendResponse | Self::SnapshotResponse => CoreType::MsgAppendResponse,
            Self::Heartbeat => CoreType::MsgHeartbeat,
            Self::HeartbeatResponse => CoreType::MsgHeartbeatResponse,
            Self::Snapshot => CoreType::MsgSnapshot,
            Self::TimeoutNow => CoreType::MsgTimeoutNow,
            Self::Other(_) => return None,
        })
    }
}

impl Message {
    /// The index of the last entry of an append.
    pub fn last_index(&self) -> Option<u64> {
        self.index?.checked_add(self.entries?)
    }
}
