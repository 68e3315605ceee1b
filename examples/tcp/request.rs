//! What a typed line asks for, and how it is handed to Raft.

use raft_core::eraftpb::{ConfChange, ConfChangeType};
use raft_core::prost::Message as _;
use raft_core::{MemStorage, RawNode};

use crate::Result;
use crate::arguments::{parse_id, port_of};
use crate::contacts::Contacts;
use crate::machine::{Context, RequestId};
use crate::network::MAX_ENVELOPE_BYTES;

/// A command must fit into an envelope, together with other entries.
pub(crate) const MAX_LINE_BYTES: usize = MAX_ENVELOPE_BYTES / 16;

pub(crate) enum Request {
    Command(String),
    Change(ConfChange),
    Read,
}

impl Request {
    pub(crate) fn parse(line: &[u8], id: RequestId, contacts: &Contacts) -> Result<Self> {
        if line.len() > MAX_LINE_BYTES {
            return Err(format!("the line is longer than {MAX_LINE_BYTES} bytes").into());
        }
        let line = str::from_utf8(line).map_err(|_| "the line is not UTF-8")?;
        if !line.starts_with(':') {
            return Ok(Self::Command(line.to_owned()));
        }
        let mut context = Context { request: Some(id), ..Context::default() };
        let (kind, node_id) = match line.split_whitespace().collect::<Vec<_>>().as_slice() {
            [":show"] => return Ok(Self::Read),
            [":remove", peer] => (ConfChangeType::RemoveNode, parse_id(peer)?),
            [":add", peer, address @ ..] if address.len() <= 1 => {
                let peer = parse_id(peer)?;
                let mut contact = contacts.get(peer);
                if let [address] = address {
                    contact.address = (*address).to_owned();
                }
                if contact.address.is_empty() || port_of(&contact.address)? == 0 {
                    return Err(format!("where is peer {peer}? Write :add {peer} HOST:PORT").into());
                }
                let others = contacts.ids().into_iter().filter(|&id| id != peer);
                context.contacts = others.map(|id| contacts.get(id)).chain([contact]).collect();
                (ConfChangeType::AddNode, peer)
            }
            _ => return Err("write :show, :add ID [ADDRESS] or :remove ID".into()),
        };
        let (change_type, context) = (kind.into(), context.encode_to_vec().into());
        Ok(Self::Change(ConfChange { change_type, node_id, context, ..ConfChange::default() }))
    }

    /// Success promises nothing: a follower forwards the request, and it may be lost on the way or
    /// with the leader. After an error this attempt has no effect.
    pub(crate) fn submit(
        &self,
        id: RequestId,
        raft: &mut RawNode<MemStorage>,
    ) -> raft_core::Result<()> {
        match self {
            Self::Command(command) => {
                let context = Context { request: Some(id), ..Context::default() };
                raft.propose_with_context(command.clone(), context.encode_to_vec()).map(drop)
            }
            Self::Change(change) => raft.propose_conf_change(change.clone()).map(drop),
            // If an earlier read had the same context, its late answer could confirm this read with
            // an old index. All attempts of one read can share a context.
            Self::Read => raft.read_index(id.encode_to_vec()),
        }
    }
}
