//! Messages in flight. They wait until the scene delivers, drops or holds them.

use raft_core::describe::{self, message_type};
use raft_core::eraftpb::{Entry, Message, MessageType};
use raft_core::{Ballot, PersistConfirmation, Response};

use crate::script::Call;
use crate::{Result, nonsense};

/// Messages between peers, and confirmations from the threads of a peer, in the order in which they
/// were sent.
#[derive(Debug, Default)]
pub(crate) struct Network {
    under_way: Vec<Packet>,
    held: Vec<Packet>,
}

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

    fn matches(&self, to: u64, packet: &Packet) -> bool {
        packet.to == to
            && self.kind.is_none_or(|kind| kind == packet.kind())
            && self.from.is_none_or(|from| packet.from() == Some(from))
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
            PersistConfirmation::Stored { .. } => return CONFIRMATIONS[0],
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
    fn is_local(&self) -> bool {
        self.from().is_none_or(|from| from == self.to)
    }

    pub(crate) fn describe(&self) -> String {
        match &self.cargo {
            Cargo::Response(response) => describe::response(self.to, response),
            Cargo::Applied(entries) => describe::storage_applied(self.to, entries),
        }
    }
}

impl Network {
    pub(crate) fn send(&mut self, packet: Packet) {
        self.under_way.push(packet);
    }

    /// Returns true if there is a packet for peer `to`.
    pub(crate) fn has_for(&self, to: u64) -> bool {
        self.under_way.iter().any(|packet| packet.to == to)
    }

    /// Removes and returns the matching packets, oldest first. With `lose`, local packets do not
    /// match.
    pub(crate) fn take(&mut self, to: u64, filter: &Filter, lose: bool) -> Vec<Packet> {
        let mut left = filter.limit.unwrap_or(usize::MAX);
        let mut taken = Vec::new();
        self.under_way.retain(|packet| {
            let wanted = left > 0 && filter.matches(to, packet) && !(lose && packet.is_local());
            if wanted {
                left -= 1;
                taken.push(packet.clone());
            }
            !wanted
        });
        taken
    }

    /// Copies the matching packets. Local packets do not match, because they cannot be duplicated.
    pub(crate) fn copy(&mut self, to: u64, filter: &Filter) -> Vec<Packet> {
        let matching = |packet: &&Packet| filter.matches(to, packet) && !packet.is_local();
        let copies =
            self.under_way.iter().filter(matching).take(filter.limit.unwrap_or(usize::MAX));
        copies.cloned().collect()
    }

    /// Holds `packet` until [`release`](Self::release).
    pub(crate) fn hold(&mut self, packet: Packet) {
        self.held.push(packet);
    }

    /// Returns all held packets to the end of the network.
    pub(crate) fn release(&mut self) -> Vec<Packet> {
        let held = std::mem::take(&mut self.held);
        self.under_way.extend(held.iter().cloned());
        held
    }

    /// Removes the local packets of peer `id`, because it has crashed.
    pub(crate) fn forget_local(&mut self, id: u64) {
        self.under_way.retain(|packet| packet.to != id || !packet.is_local());
    }
}
