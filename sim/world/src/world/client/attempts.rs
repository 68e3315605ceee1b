//! What peers did with the attempts of one request: the entries that they made, and their replies.

use raft_core::EntryId;
use raft_core::proto::raft_cmdpb::RaftCmdResponse;
use raft_model::scenario::Moment;

/// The content of a peer's reply.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReplyKind {
    /// The result of the request.
    Result,
    /// The error NotLeader.
    NotLeader,
    /// The error StaleCommand.
    StaleCommand,
    /// Any other error.
    OtherError,
}

impl ReplyKind {
    pub(crate) fn of(response: &RaftCmdResponse) -> Self {
        match response.header.as_ref().and_then(|header| header.error.as_ref()) {
            None => Self::Result,
            Some(error) if error.not_leader.is_some() => Self::NotLeader,
            Some(error) if error.stale_command.is_some() => Self::StaleCommand,
            Some(_) => Self::OtherError,
        }
    }
}

/// A reply as it leaves its peer. The network may still lose it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PeerReply {
    /// The id of the peer's store.
    pub peer: u64,
    /// The moment just after the peer has replied.
    pub moment: Moment,
    /// The content.
    pub kind: ReplyKind,
}

/// An attempt that a leader has appended to its log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Proposal {
    pub(crate) attempt: u32,
    /// The entry.
    pub id: EntryId,
    /// The reply of that leader, once it has sent one.
    pub reply: Option<PeerReply>,
}

/// A read that a peer has served without an entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ServedRead {
    /// The id of the peer's store.
    pub peer: u64,
    /// The index that the peer had to apply first.
    pub read_index: u64,
    /// The index that it had applied.
    pub applied: u64,
}

/// The record of a request's attempts.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Attempts {
    /// The oldest comes first.
    pub proposals: Vec<Proposal>,
    /// The latest reply to any attempt.
    pub last_reply: Option<PeerReply>,
    /// The latest attempt that was served as a read before the request ended.
    pub read: Option<ServedRead>,
    /// An attempt was copied, or came to a paused peer. A peer may get it after the request's end.
    pub may_arrive_late: bool,
    /// The attempts that a peer has taken, and for which the client has received no error.
    pub(crate) unanswered: Vec<u32>,
    /// A peer has replied StaleCommand without knowing the fate of the entry: it had installed a
    /// snapshot, or was removed.
    pub(crate) is_in_doubt: bool,
    /// The only peer to ask has refused an attempt, so the client sends no more.
    pub(crate) is_refused: bool,
}

impl Attempts {
    /// Records a reply. Returns the entry that it is about, if there is one.
    pub(crate) fn replied(&mut self, attempt: u32, reply: PeerReply) -> Option<EntryId> {
        self.last_reply = Some(reply);
        let is_awaited = |it: &&mut Proposal| it.attempt == attempt && it.reply.is_none();
        let is_of_entry = matches!(reply.kind, ReplyKind::Result | ReplyKind::StaleCommand);
        let proposal = self.proposals.iter_mut().find(is_awaited).filter(|_| is_of_entry)?;
        proposal.reply = Some(reply);
        Some(proposal.id)
    }
}
