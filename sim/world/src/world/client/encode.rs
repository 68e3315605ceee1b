//! Encodes the requests of clients for the store.

use raft_core::eraftpb::ConfChangeType;
use raft_core::proto::metapb::{Peer, Region};
use raft_core::proto::raft_cmdpb::{AdminRequest, RaftCmdRequest, Request as StoreRequest};
use raft_kv::command;
use raft_model::scenario::{MemberChange, Op, Role};

use super::Request;

impl Request {
    /// Builds the command that sends this request to `peer` of `region`.
    pub(crate) fn command(
        &mut self,
        region: &Region,
        peer: Peer,
        follower_reads: bool,
    ) -> RaftCmdRequest {
        if let Some(admin) = admin_of(&self.op, region) {
            return command::admin(region, peer, admin);
        }
        let mut requests = std::mem::take(&mut self.refused_requests);
        if requests.is_empty() {
            requests = self.store_requests();
        }
        let mut command = command::command(region, peer, requests);
        if let (Some(header), true) = (&mut command.header, follower_reads) {
            header.replica_read = self.only.is_some();
        }
        match self.session {
            Some((client, sequence)) => command::in_session(command, client, sequence),
            None => command,
        }
    }

    /// Converts the operations of this request to requests of the store.
    pub(crate) fn store_requests(&self) -> Vec<StoreRequest> {
        match &self.op {
            Op::Batch { ops } => ops.iter().map(request_of).collect(),
            op => vec![request_of(op)],
        }
    }
}

/// Converts `op` to the store's administrative request, for the region's present members. Returns
/// none if `op` is not administrative.
///
/// The id of a new peer is computed from its store's number and `conf_ver`. Each membership change
/// raises `conf_ver`, so no earlier peer had this id. A retry with the same `conf_ver` computes the
/// same id.
fn admin_of(op: &Op, region: &Region) -> Option<AdminRequest> {
    let version = region.region_epoch.unwrap_or_default().conf_ver;
    let on = |store: u64| region.peers.iter().find(|peer| peer.store_id == store).copied();
    let new = |store: u64| Peer { id: store + 10 * version, store_id: store, role: 0 };
    match op {
        Op::TransferLeader { to } => {
            Some(command::transfer_leader(on(*to).unwrap_or_else(|| new(*to))))
        }
        Op::Members { changes } => {
            let change = |change: &MemberChange| {
                let kind = match change.role {
                    Role::Voter => ConfChangeType::AddNode,
                    Role::Learner => ConfChangeType::AddLearnerNode,
                    Role::Gone => ConfChangeType::RemoveNode,
                };
                (kind, on(change.store).unwrap_or_else(|| new(change.store)))
            };
            Some(match changes.as_slice() {
                [only] => {
                    let (kind, peer) = change(only);
                    command::change_peer(kind, peer)
                }
                several => command::change_peers(several.iter().map(change)),
            })
        }
        _ => None,
    }
}

/// Converts one operation on keys to a request of the store.
fn request_of(op: &Op) -> StoreRequest {
    match op {
        Op::Put { key, value } => command::put("", key.clone(), value.clone()),
        Op::Get { key } => command::get("", key.clone()),
        Op::Delete { key } => command::delete("", key.clone()),
        Op::Scan { start, end, limit } => command::scan("", start.clone(), end.clone(), *limit),
        Op::DeleteRange { start, end } => command::delete_range("", start.clone(), end.clone()),
        Op::Cas { key, expected, new } => {
            let bytes = |value: &Option<String>| value.clone().map(Into::into);
            command::compare_and_swap("", key.clone(), bytes(expected), bytes(new))
        }
        Op::OpenSession => command::open_session(),
        // Validation refuses nested batches. `admin_of` handles the other two operations.
        Op::Batch { .. } | Op::Members { .. } | Op::TransferLeader { .. } => {
            StoreRequest::default()
        }
    }
}
