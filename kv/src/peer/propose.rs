//! Checks a client's request, in the same order as TinyKV, and then proposes it or starts a read.

use raft_core::proto::metapb;
use raft_core::proto::raft_cmdpb::{AdminCmdType, AdminRequest, RaftCmdRequest, Request};
use raft_core::{EntryId, NONE, Proposal, Tracer};

use super::{Peer, ReadPolicy};
use crate::apply::{Op, check_requests};
use crate::error::{Error, Result};
use crate::error_detail::ErrorDetail;
use crate::region::check_epoch;
use crate::token::Token;

/// A peer gives up a read after this many election time-outs. The limit is needed because a
/// follower's request for the read index may be lost.
const READ_TIMEOUTS: u64 = 4;

/// The event that an accepted request waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Accepted {
    /// It waits until this entry is applied.
    Entry(EntryId),
    /// It waits for a read index.
    Read,
    /// It does not wait. Its answer is in the [`Outbox`](super::Outbox).
    Answered,
}

impl<T: Tracer> Peer<T> {
    /// Accepts or refuses a command. An accepted command gets one answer with `token`, in a later
    /// [`DriverWork`](super::DriverWork) or [`Outbox`](super::Outbox), unless the peer crashes.
    ///
    /// # Errors
    /// Returns the reason if the command is refused. The checks have the same order as in TinyKV.
    /// The command then has no effect and gets no other answer.
    pub fn propose(&mut self, request: &RaftCmdRequest, token: Token) -> Result<Accepted> {
        if self.is_leaving() || self.is_destroyed() {
            // The peer may still be the leader during its last write, but it would never answer.
            return Err(Error::RegionNotFound(self.region().id));
        }
        let read = self.check_command(request)?;
        if let Some(admin) = &request.admin_request {
            return self.propose_admin(request, admin, token);
        }
        let through_log = request.header.as_ref().is_some_and(|header| header.through_log);
        if read && !through_log && self.config.reads != ReadPolicy::Log {
            return self.ask_read_index(&request.requests, token);
        }
        if !self.is_leader() {
            return Err(self.not_leader());
        }
        let data = self.encode(request)?;
        match self.node.propose(data)? {
            Proposal::Appended { term, index } => Ok(self.wait_for(term, index, token)),
            Proposal::Forwarded { .. } => Err(self.not_leader()),
        }
    }

    pub(super) fn wait_for(&mut self, term: u64, index: u64, token: Token) -> Accepted {
        let id = EntryId::new(term, index);
        self.proposals.push(id, token);
        Accepted::Entry(id)
    }

    pub(super) fn encode(&self, request: &RaftCmdRequest) -> Result<Vec<u8>> {
        let (bytes, max) = (prost::Message::encoded_len(request), self.config.max_command_bytes);
        if bytes > max {
            return Err(Error::TooLarge { bytes, max });
        }
        let mut data = Vec::with_capacity(bytes);
        prost::Message::encode_raw(request, &mut data);
        Ok(data)
    }

    fn ask_read_index(&mut self, requests: &[Request], token: Token) -> Result<Accepted> {
        let context = self.reads.next_context();
        self.node.read_index(context)?;
        let patience = READ_TIMEOUTS * u64::from(self.config.election_tick);
        self.reads.push(token, requests.to_vec(), self.ticks + patience);
        Ok(Accepted::Read)
    }

    /// Checks a command. Returns true if it only reads.
    fn check_command(&self, request: &RaftCmdRequest) -> Result<bool> {
        let header = request.header.as_ref().ok_or(ErrorDetail::NoHeader)?;
        // In TinyKV the router checks the region before the peer checks the request.
        if header.region_id != self.region().id {
            return Err(Error::RegionNotFound(header.region_id));
        }
        let peer = header.peer.ok_or(ErrorDetail::NoPeer)?;
        if peer.store_id != self.me.store_id {
            let (request, actual) = (peer.store_id, self.me.store_id);
            return Err(Error::StoreNotMatch { request, actual });
        }
        let read = only_reads(request);
        if !(self.is_leader() || read && header.replica_read) {
            return Err(self.not_leader());
        }
        if peer.id != self.me.id {
            return Err(Error::PeerNotMatch { request: peer.id, actual: self.me.id });
        }
        // Refuse a request whose term is two or more behind this peer's term, as TinyKV does. A
        // request that has missed only one election is accepted.
        if header.term != 0 && self.raft().term() > header.term.saturating_add(1) {
            return Err(Error::StaleCommand);
        }
        let admin = request.admin_request.as_deref().map(AdminRequest::cmd_type);
        check_epoch(header.region_epoch.as_ref(), admin, self.region())?;
        match admin {
            None => check_requests(request, self.region())?,
            Some(_) if !request.requests.is_empty() || request.session.is_some() => {
                return Err(ErrorDetail::AdminNotAlone.into());
            }
            Some(AdminCmdType::InvalidAdmin) => {
                return Err(ErrorDetail::UnknownAdmin.into());
            }
            Some(_) => {}
        }
        Ok(read)
    }

    pub(super) fn not_leader(&self) -> Error {
        let leader = Some(self.raft().leader()).filter(|&leader| leader != NONE);
        let known = |id| self.member(id).or_else(|| self.non_members.get(&id).copied());
        let leader: Option<metapb::Peer> = leader.and_then(known);
        Error::NotLeader { region_id: self.region().id, leader }
    }
}

/// Returns true if a command only reads. A read in a session is a write, because the session stores
/// its answer.
fn only_reads(request: &RaftCmdRequest) -> bool {
    let reads = |request| Op::of(request).is_ok_and(|op| op.is_read());
    request.session.is_none() && !request.requests.is_empty() && request.requests.iter().all(reads)
}
