//! The state machine. A snapshot contains it in encoded form. For a service of your own, replace
//! `commands` and `execute`.
//!
//! A request that is repeated after a time-out may be in the log twice. The state machine therefore
//! keeps a *session* for each peer: the id and the result of its last request (thesis 6.3). A peer
//! has one request at a time and its request ids grow, so any other than a higher id is a
//! repetition. The session also tells a peer the result of its request, whichever leader appended
//! it, and even if the peer gets a snapshot instead of the entry.

use raft_core::eraftpb::{ConfChangeType, ConfChangeV2, ConfState, Entry};
use raft_core::prost::{self, Message as _};
use raft_core::{MemStorage, RawNode, conf_change_of};

use crate::Result;
use crate::contacts::Contact;
use crate::network::MAX_ENVELOPE_BYTES;

/// A snapshot must fit into one envelope. A larger state must be sent in chunks, as in `raft-kv`.
const MAX_STATE_BYTES: usize = MAX_ENVELOPE_BYTES / 16 * 15;

/// No two requests have the same id, not even across restarts.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, prost::Message)]
#[prost(prost_path = "raft_core::prost")]
pub(crate) struct RequestId {
    #[prost(uint64, tag = "1")]
    pub(crate) peer: u64,
    /// How often the peer had started.
    #[prost(uint64, tag = "2")]
    pub(crate) starts: u64,
    /// Counts the requests since that start.
    #[prost(uint64, tag = "3")]
    pub(crate) sequence: u64,
}

/// The context of a command or a membership change.
#[derive(Clone, PartialEq, prost::Message)]
#[prost(prost_path = "raft_core::prost")]
pub(crate) struct Context {
    #[prost(message, optional, tag = "1")]
    pub(crate) request: Option<RequestId>,
    /// With `:add`, the contacts of the new member and of all others. The log would otherwise not
    /// tell the new member where the first members are.
    #[prost(message, repeated, tag = "2")]
    pub(crate) contacts: Vec<Contact>,
}

impl Context {
    pub(crate) fn of(entry: &Entry) -> Result<Self> {
        let context = conf_change_of(entry)?.map_or(entry.context.clone(), |change| change.context);
        Ok(Self::decode(context)?)
    }
}

#[derive(Clone, PartialEq, prost::Message)]
#[prost(prost_path = "raft_core::prost")]
pub(crate) struct Session {
    #[prost(message, required, tag = "1")]
    pub(crate) request: RequestId,
    /// The reason why the request had no effect.
    #[prost(string, optional, tag = "2")]
    pub(crate) refusal: Option<String>,
}

/// It has lists instead of maps, because the macro of `prost` ignores `prost_path` for a map.
#[derive(Clone, PartialEq, prost::Message)]
#[prost(prost_path = "raft_core::prost")]
pub(crate) struct Machine {
    #[prost(string, repeated, tag = "1")]
    pub(crate) commands: Vec<String>,
    /// The last applied index.
    #[prost(uint64, tag = "2")]
    pub(crate) applied: u64,
    #[prost(message, repeated, tag = "3")]
    pub(crate) sessions: Vec<Session>,
    /// The contacts of present and former members.
    #[prost(message, repeated, tag = "4")]
    pub(crate) contacts: Vec<Contact>,
}

/// What an entry has done.
pub(crate) enum Effect {
    Command(String),
    Members(ConfState),
    Refused(String),
    None,
}

impl Machine {
    /// Applies a committed entry. The effect must be the same on every peer, so it depends only on
    /// the entries before this one.
    pub(crate) fn apply(
        &mut self,
        entry: &Entry,
        raft: &mut RawNode<MemStorage>,
    ) -> Result<Effect> {
        self.applied = entry.index;
        let (change, Context { request, contacts }) = (conf_change_of(entry)?, Context::of(entry)?);
        let is_repeated = request.is_some_and(|request| {
            self.session(request.peer).is_some_and(|last| request <= last.request)
        });
        let effect = match &change {
            _ if is_repeated => Effect::None,
            Some(change) => self.change_members(change, contacts, raft)?,
            // The first entry of a new leader is empty.
            None if entry.data.is_empty() => Effect::None,
            // Version 1 had neither request ids nor this limit, and its commands must stay.
            None if request.is_some()
                && self.encoded_len() + entry.data.len() > MAX_STATE_BYTES =>
            {
                Effect::Refused("the state machine is full".into())
            }
            None => self.execute(String::from_utf8_lossy(&entry.data).into_owned()),
        };
        if change.is_some() && !matches!(effect, Effect::Members(_)) {
            raft.refuse_conf_change();
        }
        if let Some(request) = request.filter(|_| !is_repeated) {
            let refusal = if let Effect::Refused(why) = &effect { Some(why.clone()) } else { None };
            self.sessions.retain(|session| session.request.peer != request.peer);
            self.sessions.push(Session { request, refusal });
        }
        Ok(effect)
    }

    pub(crate) fn session(&self, peer: u64) -> Option<&Session> {
        self.sessions.iter().find(|session| session.request.peer == peer)
    }

    fn execute(&mut self, command: String) -> Effect {
        self.commands.push(command.clone());
        Effect::Command(command)
    }

    fn change_members(
        &mut self,
        change: &ConfChangeV2,
        contacts: Vec<Contact>,
        raft: &mut RawNode<MemStorage>,
    ) -> Result<Effect> {
        for single in &change.changes {
            let id = single.node_id;
            let is_member = raft.raft().tracker().configuration().contains(id);
            let problem = match single.change_type() {
                ConfChangeType::AddNode if is_member => "is already a member",
                ConfChangeType::RemoveNode if !is_member => "is not a member",
                _ => continue,
            };
            return Ok(Effect::Refused(format!("peer {id} {problem}")));
        }
        for contact in contacts {
            match self.contacts.iter_mut().find(|known| known.id == contact.id) {
                Some(known) => known.update(&contact),
                None => self.contacts.push(contact),
            }
        }
        // From now on the core uses the majorities of the new members.
        Ok(Effect::Members(raft.apply_conf_change(change)?))
    }
}
