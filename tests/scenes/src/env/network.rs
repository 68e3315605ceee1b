//! The packets in the network. They wait until the scene delivers, drops or holds them.

use raft_core::describe::{self, message_type};
use raft_core::eraftpb::{Entry, Message, MessageType};
use raft_core::{Ballot, PersistConfirmation, Response};

use crate::script::Call;
use crate::{Result, nonsense};

/// A message or confirmation for a peer.
#[derive(Clone, Debug)]
pub(crate) struct Packet {
    /// The receiver.
    pub(crate) to: u64,
    pub(crate) cargo: Cargo,
}

/// The content of a packet.
#[derive(Clone, Debug)]
pub(crate) enum Cargo {
    /// A message, or a confirmation that the log was written.
    Response(Response),
    /// A confirmation that entries were applied.
    Applied(Vec<Entry>),
}

/// Selects packets for a command.
#[derive(Clone, Debug, Default)]
pub(crate) struct Filter {
    kind: Option<&'static str>,
    from: Option<u64>,
    limit: Option<usize>,
}

/// The names of confirmations, which are not real message types.
const CONFIRMATIONS: [&str; 2] = ["MsgStorageAppendResp", "MsgStorageApplyResp"];

impl Filter {
    /// Reads `type=`, `from=` and `n=` from the command. A missing argument matches everything.
    pub(crate) fn take(call: &mut Call) -> Result<Self> {
        let kind = match call.find::<String>("type")? {
            None => None,
            Some(name) => {
                let message = describe::message_type_of(&name).map(message_type);
                let confirmation = || CONFIRMATIONS.into_iter().find(|known| *known == name);
                match message.or_else(confirmation) {
                    Some(kind) => Some(kind),
                    None => return nonsense(format!("there is no message type `{name}`")),
                }
            }
        };
        Ok(Self { kind, from: call.find("from")?, limit: call.find("n")? })
    }

    /// Returns a predicate that accepts the matching packets for peer `to`, up to the limit. With
    /// `skip_local`, local packets do not match.
    pub(crate) fn select(&self, to: u64, skip_local: bool) -> impl FnMut(&Packet) -> bool {
        let mut left = self.limit.unwrap_or(usize::MAX);
        move |packet| {
            let matches = left > 0
                && packet.to == to
                && self.kind.is_none_or(|kind| kind == packet.kind())
                && self.from.is_none_or(|from| packet.from() == Some(from))
                && !(skip_local && packet.is_local());
            left -= usize::from(matches);
            matches
        }
    }
}

impl Packet {
    /// Creates a packet for a message to another peer.
    pub(crate) fn message(message: Message) -> Self {
        Self { to: message.to, cargo: Cargo::Response(Response::Send(message)) }
    }

    /// Creates a packet for a response that waited for a write of peer `id`.
    pub(crate) fn response(id: u64, response: Response) -> Self {
        let to = match &response {
            Response::Send(message) => message.to,
            Response::Own(_) => id,
        };
        Self { to, cargo: Cargo::Response(response) }
    }

    /// Creates a packet for the confirmation that peer `id` has applied these entries.
    pub(crate) fn applied(id: u64, entries: Vec<Entry>) -> Self {
        Self { to: id, cargo: Cargo::Applied(entries) }
    }

    /// The name of its type in etcd.
    fn kind(&self) -> &'static str {
        let confirmation = match &self.cargo {
            Cargo::Response(Response::Send(message)) => return describe::message_name(message),
            Cargo::Response(Response::Own(confirmation)) => confirmation,
            Cargo::Applied(_) => return CONFIRMATIONS[1],
        };
        message_type(match confirmation {
            PersistConfirmation::Append { .. } => MessageType::MsgAppendResponse,
            PersistConfirmation::Vote { ballot: Ballot::Vote, .. } => {
                MessageType::MsgRequestVoteResponse
            }
            PersistConfirmation::Vote { ballot: Ballot::PreVote, .. } => {
                MessageType::MsgRequestPreVoteResponse
            }
            PersistConfirmation::Stored { .. } | PersistConfirmation::Commit { .. } => {
                return CONFIRMATIONS[0];
            }
            PersistConfirmation::Applied { .. } => return CONFIRMATIONS[1],
        })
    }

    /// The peer that sent it, or `None` for a thread.
    fn from(&self) -> Option<u64> {
        let confirmation = match &self.cargo {
            Cargo::Response(Response::Send(message)) => return Some(message.from),
            Cargo::Response(Response::Own(confirmation)) => confirmation,
            Cargo::Applied(_) => return None,
        };
        matches!(
            confirmation,
            PersistConfirmation::Append { .. } | PersistConfirmation::Vote { .. }
        )
        .then_some(self.to)
    }

    /// Returns true if the packet never leaves its peer and therefore cannot be lost.
    pub(crate) fn is_local(&self) -> bool {
        self.from().is_none_or(|from| from == self.to)
    }

    pub(crate) fn describe(&self) -> String {
        match &self.cargo {
            Cargo::Response(response) => describe::response(self.to, response),
            Cargo::Applied(entries) => describe::storage_applied(self.to, entries),
        }
    }
}
